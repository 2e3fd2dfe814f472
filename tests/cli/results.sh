# The three results that follow the verdict, and a sweep as CSV.
. tests/cli/lib/claims.sh

for name in leader-crash half-link cloudflare-2020 kraft-broker-crash kraft-zone-lost; do
    python3 -B tests/cli/lib/results.py "$program" "scenarios/$name.json" 3 ||
        echo "not ok $name: its results can be calculated from its traces"
done

crash=scenarios/leader-crash.json
json() { python3 -c "import json, sys; r = json.load(open('$folder/out'))['results']; sys.exit(not ($1))"; }

# ---- what the length of a run would distort ----

"$program" new --preset etcd-3.5 >"$folder/new.json"
expect "a starter with a long duration is swept" 0 "$program" sweep "$folder/new.json" --runs 5 --set duration=90s
holds "runs that until ends have no rate and no share of time" lacks -E "a minute|of the time"
tells "but have their counts" "Term churn 2 terms a run, 0 elected nobody; 1 leader change"
"$program" test "$folder/new.json" --runs 5 --summary "$folder/summary.md" >"$folder/out"
holds "the summary for CI has the three results" grep -qx '| scenario | Convergence | Term churn | Failover |' "$folder/summary.md"
holds "of all seeds" grep -q '^| etcd-3.5-crash | p50 .* | 2 terms a run.* | crash.* p50 .*n = 5' "$folder/summary.md"
cp "$folder/summary.md" "$folder/out"
holds "and no share of time" lacks "of the time"
"$program" run "$crash" >"$folder/out"
holds "a run of 12 s has no rate" lacks -E "a minute|of the time"
"$program" run "$crash" --set duration=60s >"$folder/out"
tells "a run of a minute has both" "2 terms (2 a minute)" "no leader 2.5 % of the time"
"$program" sweep "$crash" --runs 99 --until-failover --set 'expect={}' >"$folder/out"
tells "runs that stop at their failover say where convergence ends" "to the first commit"
holds "99 failovers have no p99" said "^Failover  *crash: p50 [0-9.]* s, longest"
"$program" sweep "$crash" --runs 100 --until-failover --set 'expect={}' >"$folder/out"
holds "100 have one" said "^Failover  *crash: p50 [0-9.]* s, p99 [0-9.]* s, longest"

# ---- times that have not ended ----

plan dead '{"duration": "8s", "cluster": {"nodes": 3}, "timeline": [{"at": "2s", "do": "crash", "node": "all"}]}'
"$program" run "$folder/dead.json" >"$folder/out"
tells "a failover without an end is at least its length so far" "1 did not converge" "Failover crash: at least 6 s"
"$program" sweep "$folder/dead.json" --runs 3 --format json >"$folder/out"
holds "and is marked in the JSON" json "r['convergence']['not_converged'] == 3 and r['failover']['causes'] == [dict(cause='crash',
    count=3, p50_ms=6000, p50_at_least=True, p99_ms=None, longest_ms=6000, longest_at_least=True, not_ended=3)]"
"$program" run scenarios/kraft-zone-lost.json --set duration=30s --set 'expect={}' --set 'timeline[0].for=15s' >"$folder/out"
holds "so is the wait of a producer" said "producers waited at least 1[67]"

"$program" run scenarios/split-vote.json >"$folder/out"
tells "the settings are the cluster's, not those of an override" "(election 150-300 ms, heartbeat 50 ms; other settings on n1)"

plan away '{"duration": "8s", "cluster": {"nodes": 3}, "clients": [{"propose": {"every": "100ms"}}],
  "timeline": [{"at": "2s", "do": "crash", "node": "all", "for": "4s"}]}'
"$program" run "$folder/away.json" >"$folder/out"
tells "a wait that was not seen while all nodes were down is a lower bound" "clients waited at least"

# ---- CSV ----

rows() { python3 -c "import csv, sys; rows = list(csv.DictReader(open('$folder/out', newline=''), strict=True)); sys.exit(not ($1))"; }
expect "a sweep is printed as CSV" 0 "$program" sweep "$crash" --runs 30 --jobs 3 --format csv
cp "$folder/out" "$folder/whole.csv"
holds "with a row for each seed, in order" rows "[r['seed'] for r in rows] == [str(n) for n in range(1, 31)]"
holds "and lines that end with CR LF" test "$(grep -c $'\r$' "$folder/out")" = 31
"$program" run "$crash" --seed 15 --format json >"$folder/run.json"
holds "each metric in a row is that of its run" python3 -c "
import csv, json
row, metrics = list(csv.DictReader(open('$folder/out')))[14], json.load(open('$folder/run.json'))['metrics']
for name in list(row)[9:]:
    value = metrics.get(name.removesuffix('.max'))
    value = value['max'] if isinstance(value, dict) else value
    assert (float(row[name]) if row[name] else None) == value, (name, row[name], value)
assert row['verdict'] == 'pass' and row['terms.begun'] == '3'"
for shard in 1 2; do
    "$program" sweep "$crash" --runs 30 --jobs 1 --shard "$shard/2" --store "$folder/$shard.db" >"$folder/out"
done
expect "shards are merged as CSV" 0 "$program" merge "$folder/2.db" "$folder/1.db" --format csv
holds "into the same bytes" cmp "$folder/out" "$folder/whole.csv"
expect "a failed sweep has its exit status in CSV too" 1 "$program" sweep "$folder/dead.json" --runs 2 --strict --format csv
holds "its rows name the harm, and leave the unended failover empty" rows "all((r['verdict'], r['unexpected_harms'].split()[0],
    r['failover.outage_ms.max'], r['outage.longest_ms']) == ('expectation', 'no-leader', '', '6000') for r in rows) and len(rows) == 2"
for first in = + - @ '\t' '\r'; do
    plan named '{"name": "'"$first"'1,\"a\"", "duration": "1s", "cluster": {"nodes": 1}}'
    "$program" sweep "$folder/named.json" --runs 1 --format csv >"$folder/out"
    holds "a name that begins with $first stays text" rows "rows[0]['scenario'] == chr(39) + '${first}1,\"a\"'"
done
refused "an unknown format" "expected text, json or csv" sweep "$crash" --format tsv

# ---- sentences that must not mislead ----

singular() { lacks -E "\b1 (runs|seeds|pairs)\b"; }
"$program" compare "$crash" --set cluster.raft.pre_vote=false --runs 1 >"$folder/out"
holds "compare counts one seed in the singular" singular
"$program" report "$folder/dead.json" --runs 1 --strict --out "$folder/one" >"$folder/out" 2>&1
holds "and so does a report" singular
holds "whose tile says what convergence counts" grep -q "p50 of 1 (cold start)" "$folder/one/index.html"
tells "which calls the failure of a strict run a harm" "1 had an unexpected harm"
"$program" sweep "$folder/dead.json" --runs 2 --strict >"$folder/out"
tells "as a sweep does" "0 failed a check 2 had an unexpected harm"
"$program" run "$folder/dead.json" --strict >"$folder/out"
tells "and a run" "an unexpected harm fails a strict run"
holds "which counts no check that its file lacks" lacks -E "of 1 check"
plan late '{"duration": "5s", "cluster": {"nodes": 3}, "timeline": [{"at": "4.99s", "do": "crash", "node": "leader"}]}'
"$program" sweep "$folder/late.json" --runs 3 >"$folder/out"
tells "a green sweep explains its failovers that had not ended" "PASS, and no run has a harm" "3 not ended" \
    "3 runs ended during an election or a wait" "the cluster recovered"
"$program" sweep "$folder/dead.json" --runs 3 >"$folder/out"
holds "a cluster that stays down has not recovered" lacks -E recovered
"$program" compare "$folder/late.json" --set 'timeline[0].at=2s' --set 'timeline[0].node=["n1", "n2"]' --runs 3 \
    --both 'clients=[{"propose": {"every": "100ms"}}]' --both duration=8s --metric client.outage_ms >"$folder/out"
tells "compare marks a wait that had not ended" "not ended in 3 runs under B and 0 under A: those values are lower bounds"
holds "and names the runs that end without a leader so" said "^  ended without a leader  *0  *100"
"$program" sweep "$folder/late.json" --runs 100 >"$folder/out"
holds "a wide result keeps its count on one line" said "(n = 100, 100 not ended)"
