# A sweep as a page: what it says, that it is the same whoever made the runs, and what is refused.
. tests/cli/lib/claims.sh
plan=scenarios/leader-crash.json

report() { "$program" report "$@" >"$folder/out" 2>"$folder/err"; }
# Most of a report's time is gnuplot's. The text of the page and the data files are written without it too.
undrawn() { PATH=/nowhere report "$@"; }
has() { grep -qF -- "$2" "$folder/$1/index.html"; } # folder, words
charts() { (cd "$folder/$1" && echo *.png); }
# What a browser would stumble over, or fetch: false, and it is named.
sound()
{
    python3 - "$folder/$1/index.html" <<'CHECK'
import html.parser, sys
class Page(html.parser.HTMLParser):
    def __init__(self):
        super().__init__()
        self.open, self.ids, self.wrong, self.scripts = [], set(), [], 0
    def handle_starttag(self, tag, attributes):
        if tag not in ("meta", "path", "circle", "use", "rect", "polygon"):
            self.open.append(tag)
        self.handle_startendtag(tag, attributes)
    def handle_startendtag(self, tag, attributes):
        for key, value in attributes:
            if key == "id" and value in self.ids:
                self.wrong.append(f"id {value} twice")
            if key in ("src", "onerror") or (key == "href" and not value.startswith(("#", "runs/", "./", "results.csv"))):
                self.wrong.append(f"{tag} {key}")
            if key == "id":
                self.ids.add(value)
        self.scripts += tag == "script"
        if tag in ("img", "link") or self.scripts > 1:
            self.wrong.append(tag)
    def handle_endtag(self, tag):
        if tag in ("path", "circle", "use", "rect", "polygon"):
            return
        if not self.open or self.open.pop() != tag:
            self.wrong.append(f"</{tag}> at {self.getpos()}")
page = Page()
page.feed(open(sys.argv[1], encoding="utf-8").read())
print("\n".join(page.wrong + page.open))
sys.exit(bool(page.wrong or page.open))
CHECK
}

linked() # folder: every link leads to a page, and there is one
{
    local links link
    links=$(grep -o 'href="runs/[^"]*' "$folder/$1/index.html" | cut -d '"' -f 2)
    for link in $links; do grep -q '<canvas id="picture"' "$folder/$1/$link" || return 1; done
    [ -n "$links" ]
}

holds "a scenario becomes a page" report $plan --seeds 1..600 --jobs 1 --out "$folder/one"
holds "whose path is all that programs read" test "$(cat "$folder/out")" = "$folder/one/index.html"
holds "while people read the verdict" grep -q '^PASS  .* 600 runs' "$folder/err"
holds "with a file of each chart that has something to show" test \
    "$(charts one)" = "distribution.png failed-terms.png histogram.png phases.png runs.png terms.png timeline.png"
holds "which a browser can read without a network" sound one
holds "the runs with the longest outages are drawn, and linked" linked one
holds "it begins with the verdict" has one "<strong>PASS</strong> <span>every check passed, and no harm was found in 600 runs"
holds "above a line that names the cluster" \
    sh -c "grep '<dt>system<' '$folder/one/index.html' | grep -qF 'etcd 3.5, 5 nodes'"
holds "the chart of terms says why it highlights a run" grep -q 'longest outage, seed [0-9]' "$folder/one/terms.svg"
holds "and no chart calls it the worst, since no run decided the verdict" \
    sh -c "! grep -i 'worst run' '$folder'/one/*.svg"
holds "and tells how to make it again" has one "report scenarios/leader-crash.json --seeds 1..600<"
report $plan --seeds 1..600 --jobs 3 --out "$folder/three"
holds "three workers make the same page" cmp "$folder/one/index.html" "$folder/three/index.html"
report "$folder/one/runs.db" --out "$folder/store"
holds "and so does their store" cmp "$folder/one/index.html" "$folder/store/index.html"
cp -r "$folder/one" "$folder/kept"
holds "another plan takes the folder over" undrawn $plan --seeds 1..400 --set cluster.nodes=3 --out "$folder/kept"
holds "with runs of its own" has kept "found in 400 runs"

"$program" sweep $plan --seeds 1..1000000 --budget 100ms --set 'sweep.expect={}' --store "$folder/part.db" >/dev/null
undrawn "$folder/part.db" --out "$folder/part"
holds "a sweep that was ended early has not passed" has part "</strong> <span>the sweep has only"
holds "and says how much there is" has part " of 1,000,000 runs; "

cat >"$folder/equal.json" <<'PLAN'
{"name": "equal", "duration": "5s", "network": {"latency": "2ms"},
 "cluster": {"nodes": 3, "raft": {"election_timeout": ["300ms", "300ms"], "heartbeat": "50ms"}},
 "timeline": [{"at": "10ms", "do": "campaign", "node": "n1"}, {"at": "1s", "do": "crash", "node": "n1"},
              {"at": "1100ms", "do": "campaign", "node": "n2"}]}
PLAN
undrawn "$folder/equal.json" --seeds 1..100 --out "$folder/equal"
holds "runs that all took the same time share a bar" test "$(grep -c '^[0-9.]* [0-9.]* [0-9.]* [0-9.]*$' \
    "$folder/equal/phases.dat")" = "$(grep -c '^[0-9]' "$folder/equal/phases.dat")"

"$program" sweep $plan --seeds 1..600 --set cluster.raft.pre_vote=false --store "$folder/plain.db" >/dev/null
report $plan --seeds 1..600 --with "$folder/plain.db" --out "$folder/one"
holds "another store is drawn beside it" test -s "$folder/one/compared.svg"
holds "with the settings that differ" has one '"words">cluster.raft.pre_vote=false</td>'
undrawn $plan --seeds 1..600 --out "$folder/one"
holds "and leaves nothing when it is gone" test ! -e "$folder/one/compared.dat"

runs=$(few_or_all 6 60)
report scenarios/kraft-broker-crash.json --runs "$runs" --out "$folder/brokers"
holds "the outages of partitions are told" has brokers "Partition failover after the leader"
holds "brokers have their chart" test -s "$folder/brokers/brokers.svg"

charted() # scenario, runs, flag ...: the data of each chart agree with the sweep's JSON
{
    local out=$folder/charted-$1-$2
    undrawn "scenarios/$1.json" --runs "${@:2}" --out "$out"
    "$program" sweep "scenarios/$1.json" --runs "${@:2}" --format json >"$out.json"
    python3 tests/cli/lib/report_charts.py "$out.json" "$out"
}
holds "the charts of crashes show the sweep's quantiles and counts" charted leader-crash 400 --set cluster.raft.pre_vote=false
holds "so do those of a churning cluster" charted half-link 5
holds "those of partitions" charted kraft-zone-lost 6
holds "those of a cold start" charted cold-start 120
holds "and those of failovers that do not all end" charted leader-crash 120 --set duration=6200ms \
    --set 'timeline=[{"at": "5s", "do": "crash", "node": "leader"}]' --set 'expect={}' --set 'sweep={}'
undrawn scenarios/leader-crash.json --runs 2 --out "$folder/lost" --set cluster.nodes=3 --set 'expect={}' --set 'sweep={}' \
    --set 'timeline=[{"at": "5s", "do": "crash", "node": "leader"}, {"at": "9s", "do": "crash", "node": "leader"}]'
holds "if no run recovers, earlier failovers are not charted as the failover time" \
    grep -q "Failovers of one cause" "$folder/lost/distribution.gp"

cat >"$folder/many.json" <<'PLAN'
{"name": "many", "duration": "1200ms", "cluster": {"nodes": 3, "raft": {"preset": "paper"}},
 "timeline": [{"at": "600ms", "do": "crash", "node": "leader"}]}
PLAN
if beyond_sample; then
    report "$folder/many.json" --runs 10000 --out "$folder/many"
    holds "the page of 10,000 seeds is below 3 MB" test "$(wc -c <"$folder/many/index.html")" -lt 3000000
    holds "with a dot for each" test "$(grep -c '^[0-9]' "$folder/many/runs.dat")" -gt 10000
    holds "and its policy allows no request" has many "content=\"default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-"
    undrawn "$folder/many.json" --runs 10001 --out "$folder/many"
    holds "a larger sweep leaves out the dots that others cover, and says so" grep -q "hidden behind other dots" "$folder/many/runs.gp"
fi

cat >"$folder/odd.json" <<'PLAN'
{"name": "</title><script>alert(1)</script> \"odd\" 'one' `x` @y &amp; {{verdict}}",
 "description": "<img src=x onerror=alert(1)> --> id='a'", "duration": "9s", "cluster": {"nodes": 3},
 "timeline": [{"at": "2s", "do": "crash", "node": "leader", "for": "1s"}],
 "expect": {"failover.total_ms.max": "<= 200ms", "term.last": "== 1"}, "sweep": {"expect": {"failover.total_ms.p50": "<= 1ms"}}}
PLAN
expect "what is missed is the exit status" 1 "$program" report "$folder/odd.json" --seeds 1..40 --out "$folder/odd"
holds "and comes first" has odd "<strong>FAIL</strong> <span>the check term.last == 1 failed in"
holds "a failure has the command that replays it" has odd "run odd.json --seed"
holds "and all that was missed, with what was wanted and what came" \
    grep -qE '<td class="missed">FAIL</td><td>term.last</td><td>== 1</td><td>[2-9]</td>' "$folder/odd/index.html"
holds "no words of a plan are obeyed" sound odd
holds "they are shown" has odd "&lt;img src=x onerror=alert(1)&gt;"

holds "without gnuplot it is no failure" env PATH=/nowhere "$BASH" -c '
    "$0" report "$1/one/runs.db" --out "$1/bare" >"$1/out" 2>"$1/err"' "$program" "$folder"
holds "data and scripts are left" test -s "$folder/bare/distribution.dat" -a -s "$folder/bare/distribution.gp"
holds "and the page says what is missing" has bare "gnuplot is not installed"
holds "as does the command" complained "apt-get install gnuplot"

echo "hello" >"$folder/words.db"
refused "what is neither scenario nor store is refused" "neither a scenario nor a results file" \
    report "$folder/words.db" --out "$folder/none"
refused "so is a store that is not there" "cannot read $folder/none.db" \
    report $plan --with "$folder/none.db" --out "$folder/none"
"$program" sweep scenarios/cold-start.json --seeds 1..20 --store "$folder/cold.db" >/dev/null
refused "one without an outage to compare" "cold.db has no failover.total_ms" \
    report "$folder/plain.db" --with "$folder/cold.db" --out "$folder/none"
beyond_sample || exit 0
"$program" sweep scenarios/leader-isolated.json --seeds 1..20 --store "$folder/isolated.db" >/dev/null
expect "outages of another cause" 1 "$program" report "$folder/plain.db" --with "$folder/isolated.db" --out "$folder/causes"
holds "are compared with all of this one" has causes "Compared: all outages"
holds "and each curve says whose it is" grep -q '<title>leader-isolated<' "$folder/causes/compared.svg"
refused "changes to runs that are made" "--set, --strict and --store need a scenario" report "$folder/plain.db" --set seed=2
if command -v sqlite3 >/dev/null; then
    sqlite3 "$folder/cold.db" "PRAGMA user_version = 9"
    refused "a store of another version" "has format 9" report "$folder/cold.db" --out "$folder/none"
fi
expect "a folder that cannot be written exits 74" 74 "$program" report $plan --out "$folder/words.db"
holds "before any run" test "$(cat "$folder/err")" = "raftsim report: cannot write to $folder/words.db: Not a directory"
