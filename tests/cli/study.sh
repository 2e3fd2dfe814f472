# Tests parameter studies, which are `report` and `compare` with --matrix.
. tests/cli/lib/claims.sh

plan crash '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "until": {"recovered": "2s"},
    "network": {"latency": {"uniform": ["1ms", "3ms"]}, "transport": "messages"},
    "clients": [{"propose": {"every": "500ms", "ask": "leader"}}],
    "timeline": [{"at": "5s", "do": "crash", "node": "leader"}]}'
crash=$folder/crash.json
# Runs a study, checks its charts and width, and leaves its text in $folder/out.
# Arguments: name, scenario, run count, flags.
run_and_check_study()
{
    "$program" report "$2" --runs "$3" --out "$folder/$1" "${@:4}" >"$folder/err" 2>"$folder/out"
    holds "$1: all that is plotted equals the JSON, the CSV and a sweep" \
        python3 -B tests/cli/lib/studied.py "$folder/$1" "$program" sweep "$2" --runs "$3"
    holds "  and the text fits 80 columns" fits
}
# Prints the values to which a --matrix argument expands.
matrix_values()
{
    "$program" compare "$crash" --runs 1 --matrix "$1" --format json |
        python3 -c "import json, sys; print(*(list(row['keys'].values())[0] for row in json.load(sys.stdin)['study']['rows']))"
}

run_and_check_study timeout "$crash" "$(few_or_all 100 400)" --matrix election-timeout=1000..3000:1000
tells "  its headline has the trend, and the best and worst value" "Client wait rises with election-timeout: p50 goes from" \
    "Best: 1000 ms. Worst: 3000 ms. No harm was found."
tells "  its table has the unit, and the PDF is named" "election-timeout (ms)" "such as crash.pdf."
holds "  the first chart shows the result that decides" test "$(grep -o 'crash[a-z_-]*\.pdf' "$folder/timeout/index.html" | head -n 1)" = crash-client_wait.pdf
holds "  the chart names its bands" grep -q "bands are 95 % confidence" "$folder/timeout/crash.svg"
holds "  the axis has the unit of the setting" grep -q "election-timeout (s)" "$folder/timeout/crash.svg"
for ending in svg png pdf; do
    holds "  the first chart is there as $ending" grep -q "href=.\./crash-client_wait.$ending" "$folder/timeout/index.html"
done
holds "  and the PDF is one" test "$(head -c 4 "$folder/timeout/crash.pdf")" = %PDF

if beyond_sample; then
    run_and_check_study nodes "$crash" 200 --matrix cluster.nodes=7,3,5
    tells "  values may come in any order" "Client wait falls with cluster size" "Best: 7 nodes. Worst: 3 nodes."
    run_and_check_study grid "$crash" 40 --matrix network.loss=1%,10% --matrix disk.fsync=1ms..100ms:x10
    holds "  a percentage can name a tick" grep -q ">10%<" "$folder/grid/crash-map.svg"
    run_and_check_study presets "$crash" 100 --matrix cluster.raft.preset=etcd-3.6,nomad,raft-rs-0.7
    tells "  names have no direction" "Client wait depends on preset" "Best: etcd-3.6."
    run_and_check_study kafka scenarios/kraft-broker-crash.json 12 --matrix broker.session.timeout.ms=9000,18000
    tells "  a row whose checks fail is not the best" "Best: 9000 ms." "1 of 2 rows fails" "the check partition"
fi

# Runs `report` on the crash scenario, with stderr sent to stdout. Arguments: flags.
run_report() { "$program" report "$crash" --out "$folder/any" "$@" 2>&1; }
expect "values that are far apart" 0 run_report --runs 5 --matrix disk.fsync=1ms..64ms:x2
holds "  get a logarithmic axis" grep -q "disk fsync (ms, log scale)" "$folder/any/crash.svg"
tells "  and few runs show no trend" "too few samples to show a trend"
holds "  nor a best value" lacks "Best"
holds "  and the legend leaves out the absent p99" lacks "p99"
expect "a harm" 0 run_report --runs 30 --matrix 'timeline[0].node=leader,all' --set 'timeline[0].for=10s' --set 'until={"recovered": "20s"}'
tells "  is named with its value" "Harm with crash node all: all 30 runs"
holds "  and marked in the chart" grep -q "all (harm in 30 runs)" "$folder/any/crash.svg"
expect "it fails a strict study" 1 run_report --runs 30 --matrix 'timeline[0].node=leader,all' --set 'timeline[0].for=10s' \
    --set 'until={"recovered": "20s"}' --strict
expect "a shorter timeout on invented delays" 0 run_report --runs 100 --matrix election-timeout=500,1000,2000 --set invented_delays=true
tells "  is not the best" "Measured best: 500 ms." "As a precaution, avoid 500 ms" "Best of the rest: 1000 ms." "not advised"

expect "a failover that never ends" 1 run_report --runs 30 --matrix cluster.nodes=3,2
tells "  is a change, in the order of the values" "Client wait falls with cluster size: p50 goes from >=" "Best: 3 nodes. Worst: 2 nodes."
holds "  and its cold start is not shown as convergence" says_like " 2 FAIL - "
tells "  and the legend explains its mark" '">=" marks a lower bound'
expect "values in falling order" 6 run_report --runs 30 --matrix disk.fsync=900ms,700ms,1ms --set 'until={"recovered": "20s"}'
tells "  have their harms in rising order" "Harm with disk fsync 700ms to 900ms"

# ---- the headline claims only what is significant, and large enough to matter ----

expect "harm in a few runs" 0 run_report --runs 4 --matrix 'timeline[0].node=leader,all' --set 'timeline[0].for=10s' --set 'until={"recovered": "20s"}'
tells "  is named" "Harm with crash node all: all 4 runs"
holds "  but ranks no row" lacks "Worst"
expect "a change that vanishes in rounding" 0 run_report --runs 10 --matrix 'clients[0].timeout=8001ms,8002ms' --set 'timeline[0].power=true' \
    --set 'until={"recovered": "20s"}'
holds "  ranks no row" lacks "Worst"
expect "a timeout that no request reaches" 0 run_report --runs 10 --matrix 'clients[0].timeout=8s,9s' --set 'until={"recovered": "20s"}'
tells "  is no trend" "Every value of client timeout gives the same runs"
expect "a change within the tolerance" 0 "$program" compare "$crash" --runs 30 --matrix election-timeout=1000,2000 --tolerance 1000%
holds "  ranks no row" lacks "Worst"
expect "a named metric that does not change" 0 "$program" compare "$crash" --runs 30 --matrix election-timeout=1000,2000 --metric leader_changes
holds "  keeps the headline" says_like "^SAME .* leader_changes: p50 is 1. leader_changes shows no clear change"
expect "rows that are all better than A" 0 "$program" compare "$crash" --runs 30 --both election-timeout=8000 --matrix disk.fsync=1ms,200ms \
    --both disk.fsync=500ms
holds "  have no worst" lacks "Worst"
expect "rows that cannot be told apart" 0 run_report --runs 30 --matrix disk.fsync=1ms,2ms,300ms
tells "  share the title" "Best: 1ms or 2ms. Worst: 300ms."
expect "nodes outside the zones" 0 run_report --runs 1 --matrix cluster.nodes=3,5,7 --set 'cluster.zones={"a": ["n1", "n2", "n3"]}'
tells "  are noted for each row" "Note on 5 nodes: n4, n5 are not in any zone" "A similar note applies to 7 nodes."

expect "a single value" 0 run_report --runs 10 --matrix cluster.nodes=3
holds "  has no trend" said "^Client wait: p50 is "
expect "expected violations" 0 "$program" compare scenarios/read-local.json --runs 20 --matrix network.loss=0,1%
holds "  still come first" judged UNDECIDED "With network loss = 0 (B), B violates a safety rule"
long=$folder/a-folder-whose-name-is-longer-than-any-label
mkdir "$long" && cp "$crash" "$long/one.json" && cp "$crash" "$long/two.json"
expect "long names" 0 "$program" compare "$crash" --with "$long/one.json" --with "$long/two.json" --runs 5 --out "$folder/long"
holds "  keep their ends in a chart" grep -q 'two.json<' "$folder/long/crash-compared.svg"
expect "an interrupted study" 130 interrupted_by ctrl-c "$program" compare scenarios/leader-crash.json --runs 4000 --both duration=2h \
    --matrix network.loss=0,1% --out "$folder/cut"
holds "  says so first" judged UNDECIDED interrupted
holds "  and writes no page" test ! -e "$folder/cut/index.html"

holds "a range has round steps" test "$(matrix_values network.loss=0..30%)" = "0% 5% 10% 15% 20% 25% 30%"
holds "  and both its ends" test "$(matrix_values disk.fsync=3ms..22ms)" = "3ms 5ms 10ms 15ms 20ms 22ms"
holds "  whole steps between whole numbers" test "$(matrix_values cluster.nodes=3..6)" = "3 4 5 6"
holds "  or its own step, in a list" test "$(matrix_values network.loss=0,0.1..0.3:0.1)" = "0 0.1 0.2 0.3"
holds "  or a factor" test "$(matrix_values disk.fsync=500us..2ms:x2)" = "500us 1ms 2ms"
for bad in "5..3:a range must go from low to high" "1ms..5:same kind of unit" "1..5:0:a step must be above 0" "0..8:x2:a factor must be" \
    "1..1e15:1:at most 63"; do
    refused "the range ${bad%:*} is refused" "${bad##*:}" report "$crash" --matrix "cluster.nodes=${bad%:*}" --out "$folder/none"
done
refused "so is a parameter given twice" "given twice" report "$crash" --matrix seed=1,2 --matrix seed=3 --out "$folder/none"
refused "and a store" "cannot be used with results files" report "$crash" --matrix seed=1,2 --store "$folder/x.db" --out "$folder/none"
holds "  with nothing written" test ! -e "$folder/none"

expect "compare's CSV" 0 "$program" compare "$crash" --runs 2 --matrix cluster.nodes=3,5 --matrix network.loss=1% --format csv \
    --both 'clients[0].timeout=2s'
holds "  has a column for each parameter, before the newer columns" \
    says_like "^side,.*,cluster.nodes,network.loss,client.failed_share,failover_ms,convergence_ms,elections.unnecessary. A,.* 2,[^ ]* [^ ]* [^ ]*,5,1%"
expect "a gate over a study fails" 1 "$program" compare "$crash" --runs 30 --strict --matrix election-timeout=1000,2000 \
    --summary "$folder/summary.md"
holds "  and says at which value" judged FAIL "With election-timeout = 2000 ms (B)"
holds "  Markdown has the table" grep -q '^| 2000 | FAIL | worse | 2\.[0-9]* s (2\.' "$folder/summary.md"
expect "several files" 0 "$program" compare scenarios/leader-crash.json --with scenarios/leader-crash-no-pre-vote.json \
    --with "$crash" --runs 20 --format json
holds "  get a row each" python3 -c "
import json
rows = json.load(open('$folder/out'))['study']['rows']
assert [row['keys']['scenario'][-10:] for row in rows] == ['crash.json', '-vote.json', 'crash.json'] and not rows[0]['change']"
"$program" compare "$crash" --runs 30 --matrix election-timeout=1000,2000 --metric produce.lost >"$folder/out"
tells "a metric without values does not hide a slower failover" "no value for --metric" "Client wait: p50 is between 1.01 s and 2.51 s"
holds "  and does not clear the rows" judged UNDECIDED "2 of 2 rows are undecided"
beyond_sample || exit 0
"$program" new --zones 3 --fault zone |
    jq 'del(.objectives) | .clients = [{propose: {every: "100ms", ask: "leader"}, timeout: "8s"}] | .expect["client.outage_ms"] = "<= 26s"' >"$folder/sizes.json"
"$program" compare "$folder/sizes.json" --runs 20 --matrix cluster.nodes=3,4,5 >"$folder/out"
tells "a row with a harm does not tie with a clean one" "Best: 3 nodes"
holds "  so no harm is blamed on the clean one" lacks -E "3 nodes or|harm occurs there too"
tells "a size at which one zone holds half of the voters gets a note" "Note on 4 nodes: Zone a holds 2 of the 4 voters"

# ---- headlines that must not reassure ----

"$program" compare scenarios/leader-crash.json --runs 20 --matrix network.loss=0%,70% --both 'expect={}' >"$folder/out"
holds "undecided runs lead the summary" said "^At 70%, all 20 runs ended undecided"
holds "  and are not called harmless" lacks "No harm was found"
"$program" compare "$crash" --runs 10 --both 'cluster.zones=["a","b","c"]' --set 'cluster.zones=["a","b"]' \
    --both 'timeline[0].node=zone:leader' --matrix cluster.nodes=3,4,5 >"$folder/out" 2>"$folder/err"
holds "a row that is worse is not put down to chance" lacks -E "no clear change|which could be chance"
"$program" compare "$crash" --runs 2 --matrix cluster.nodes=3,5 --both 'accept=["read-never-stale"]' >"$folder/out"
tells "accepted rules are noted" "accepted rules do not fail a run: read-never-stale"
"$program" new --preset etcd-3.6 --fault zone |
    jq 'del(.objectives) | .clients = [{propose: {every: "100ms", ask: "leader"}, timeout: "8s"}] | .expect["client.outage_ms"] = "<= 26s"' >"$folder/zone.json"
"$program" report "$folder/zone.json" --runs "$(few_or_all 30 60)" --matrix election-timeout=1000,1500,5000 --out "$folder/zone" >/dev/null 2>"$folder/out"
tells "a longer timeout raises the limit for the same client outage" "left clients without service"
tells "  which does not make it the best" "Best: 1000 ms"
"$program" report "$folder/zone.json" --runs 30 --matrix network.loss=40%,100% --out "$folder/zone" >/dev/null 2>"$folder/out"
holds "rows that fail in different ways are not ranked by their figures" lacks -E "Best: 100%|Worst: 40%"
