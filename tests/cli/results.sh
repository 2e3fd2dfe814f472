# Tests the three results printed after the verdict (convergence, term churn and failover), and a sweep's CSV output.
. tests/cli/lib/claims.sh

for name in leader-crash half-link cloudflare-2020 kraft-broker-crash kraft-zone-lost; do
    python3 -B tests/cli/lib/results.py "$program" "scenarios/$name.json" "$(few_or_all 2 3)" ||
        echo "not ok $name: its results can be calculated from its traces"
done

crash=scenarios/leader-crash.json
# Succeeds if a Python condition is true. The variable `r` holds the object "results" of the last JSON output.
results_satisfy() { python3 -c "import json, sys; r = json.load(open('$folder/out'))['results']; sys.exit(not ($1))"; }

# ---- results that would depend on the run's length ----

cp tests/cli/schedules/released-starter.json "$folder/new.json"
expect "a scenario with until and a long duration is swept" 0 "$program" sweep -v "$folder/new.json" --runs 5 --set duration=90s --set 'sweep={}'
holds "runs that until ends have no rate and no share of time" lacks -E "per minute|of the time"
tells "but have their counts" "Term churn 2 terms per run; 1 leader change"
"$program" test "$folder/new.json" --runs 5 --summary "$folder/summary.md" >"$folder/out"
holds "the summary for CI has the three results" grep -q '^| scenario | verdict | convergence | churn | failover |' "$folder/summary.md"
holds "of all seeds" grep -q '^| etcd-3.5-crash | [A-Z]* | [0-9.]* m\?s | 2[0-9.]* (.* | 5 seeds' "$folder/summary.md"
cp "$folder/summary.md" "$folder/out"
holds "and no share of time" lacks "of the time"
"$program" run -v "$crash" >"$folder/out"
holds "a run of 12 s has no rate" lacks -E "per minute|of the time"
"$program" run "$crash" --set duration=60s >"$folder/out"
tells "a run of a minute has both" "2 terms (2 per minute)" "no leader 2.5 % of the time"
"$program" sweep "$crash" --runs 99 --until-failover --set 'expect={}' >"$folder/out"
holds "runs that stop at their failover measure all of convergence" lacks "until the first commit"
holds "99 failovers have no p99" said "^Failover  *crash: p50 [0-9.]* s, longest"
"$program" sweep "$crash" --runs 100 --until-failover --set 'expect={}' >"$folder/out"
holds "100 have one" said "^Failover  *crash: p50 [0-9.]* s, p99 [0-9.]* s, longest"

# ---- durations that the end of a run cuts short ----

plan dead '{"duration": "8s", "cluster": {"nodes": 3}, "timeline": [{"at": "2s", "do": "crash", "node": "all"}]}'
"$program" run "$folder/dead.json" >"$folder/out"
tells "a failover without an end is at least its length so far" "1 election did not converge" "Failover crash: at least 6 s"
"$program" sweep "$folder/dead.json" --runs 3 --format json >"$folder/out"
holds "and is marked in the JSON" results_satisfy "r['convergence']['not_converged'] == 3 and r['failover']['causes'] == [dict(cause='crash',
    count=3, p50_ms=6000, p50_at_least=True, p99_ms=None, longest_ms=6000, longest_at_least=True, not_ended=3,
    p50_interval=None, p99_interval=None)]"
"$program" run scenarios/kraft-zone-lost.json --set duration=30s --set 'expect={}' --set 'timeline[0].for=15s' >"$folder/out"
holds "a producer's wait that outlasts the duration has its full length" said "producers waited up to [23][0-9]"

"$program" run -v scenarios/split-vote.json >"$folder/out"
tells "the settings are the cluster's, not those of an override" "(election 150-300 ms, heartbeat 50 ms; different settings on n1)"

plan away '{"duration": "8s", "cluster": {"nodes": 3}, "clients": [{"propose": {"every": "100ms"}}],
  "timeline": [{"at": "2s", "do": "crash", "node": "all", "for": "4s"}]}'
"$program" run "$folder/away.json" >"$folder/out"
holds "a client waits while all nodes are down" says_like "clients waited up to 4\.[0-9]+ s"

# ---- every printed result is also a metric, however the run ends ----

python3 -B tests/drawn/results.py "$program" "$folder/random" 1 40 || echo "not ok the results of random scenarios can be read"

"$program" list metrics >"$folder/out"
tells "the results are listed under their printed names" convergence_ms cold_start_ms not_converged first_term_share \
    leader_changes failover_ms leaderless_share partition.convergence_ms partition.reelections

# In this scenario, messages reach n3 400 ms late. n1 leads first, and then transfers leadership to n2.
plan far '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"election_timeout": ["2s", "3s"]}}, "network": {"latency": "1ms"},
  "timeline": [{"at": "0s", "do": "delay", "to": "n3", "add": "400ms"}, {"at": "1ms", "do": "campaign", "node": "n1"},
    {"at": "3s", "do": "transfer", "to": "n2"}]}'
# Runs a raftsim command on far.json and saves its JSON output. Arguments: command, flags.
run_on_far_scenario() { "$program" "$1" "$folder/far.json" --format json "${@:2}" >"$folder/out"; }
for end in seed=1 until=failover 'until={"record": "became_leader", "count": 2}' duration=3002ms; do
    run_on_far_scenario run --set "$end"
    holds "with $end, convergence waits for the slow follower and failover does not" \
        results_satisfy "400 < r['convergence']['longest_ms'] < 420 and r['failover']['causes'][0]['longest_ms'] < 20"
    run_on_far_scenario sweep --set "$end" --runs 2
    holds "in a sweep too" results_satisfy "400 < r['convergence']['p50_ms'] < 420 and r['convergence']['count'] == 2"
done
expect "a check on convergence sees the time after until" 1 run_on_far_scenario run --set until=failover --set 'expect={"convergence_ms": "<= 300ms"}'
expect "and passes if that is short enough" 0 run_on_far_scenario run --set until=failover --set 'expect={"convergence_ms": "<= 500ms"}'
expect "convergence can be compared" 0 "$program" compare "$folder/far.json" --runs 20 --metric convergence_ms --set 'timeline[0].add=800ms'
holds "and a slower follower is worse" judged WORSE
for name in convergence_ms failover_ms; do
    expect "a cluster that stays down fails a check on $name" 1 "$program" run "$folder/dead.json" --set "expect={\"$name\": \"<= 1h\"}"
    tells "because the time did not end" "it did not end"
    expect "as does its sweep" 1 "$program" sweep "$folder/dead.json" --runs 2 --set "sweep.expect={\"$name.max\": \"<= 1h\"}"
    tells "for the same reason" "it did not end"
done

plan broker '{"duration": "6s", "cluster": {"nodes": 4, "controllers": ["n1"], "raft": {"preset": "kraft-3.9"}}, "network": {"latency": "1ms"},
  "topics": [{"name": "t", "partitions": 1, "replication_factor": 3}], "elector": {"rules": "kraft"},
  "timeline": [{"at": "5s", "do": "crash", "node": "partition-leader:t/0"}]}'
# Prints the partition results of a run of broker.json. Arguments: flags.
partition_results() { "$program" run "$folder/broker.json" --format json "$@" | python3 -c "import json, sys; print(json.load(sys.stdin)['results']['partitions'])"; }
holds "a partition's failover that the duration cuts off has the results of a longer run" [ "$(partition_results)" = "$(partition_results --set duration=30s)" ]

plan split '{"duration": "4s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}}, "network": {"latency": "1ms"},
  "timeline": [{"at": "1ms", "do": "campaign", "node": "n1"}, {"at": "2s", "do": "crash", "node": "n1"},
    {"at": "2010ms", "do": "campaign", "node": "n2"}, {"at": "2010ms", "do": "campaign", "node": "n3"}]}'
"$program" sweep "$folder/split.json" --runs 5 -v >"$folder/out"
holds "the cold start's first term is not pooled with those of failovers" \
    says_like "; 0 % won in the first term cold start: p50 [0-9.]* ms; 100 % won in the first term"
"$program" sweep "$folder/split.json" --runs 5 >"$folder/out"
holds "  and is printed only with -v, as is the default limit" lacks -E "cold start|Limit:"

plan frozen '{"duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "expect": {"failover.total_ms": "<= 3500ms"},
  "timeline": [{"at": "3s", "do": "pause", "node": "all", "for": "4s"}, {"at": "8s", "do": "crash", "node": "leader"}]}'
expect "total_ms does not count a failover that the old leader ends" 0 "$program" run "$folder/frozen.json"
tells "so the results say that the check skips it" "the check on total_ms skips 1 failover" "check failover_ms instead"
expect "failover_ms counts it" 1 "$program" run "$folder/frozen.json" --set 'expect={"failover_ms": "<= 3500ms"}'
"$program" run "$folder/frozen.json" --set 'expect={"failover.total_ms": "<= 5s"}' >"$folder/out"
holds "a skipped failover within the bound is not mentioned" lacks skips

"$program" sweep "$folder/frozen.json" --runs 5 --store "$folder/older.db" --format csv >"$folder/whole.csv"
as_release "$folder/older.db" 1.1.0 "
    $(printf 'ALTER TABLE episode DROP COLUMN %s;' convergence_ms won_in_first_term)
    $(printf 'ALTER TABLE run DROP COLUMN %s;' convergence_ms cold_start_ms not_converged first_term_share leader_changes failover_ms leaderless_share)"
"$program" merge "$folder/older.db" --format csv >"$folder/out"
holds "a store without these columns gets them from its episodes" cmp "$folder/out" "$folder/whole.csv"

PATH=/nowhere "$program" report "$folder/away.json" --runs 2 --out "$folder/waits" >"$folder/out" 2>&1
holds "a report has a tile for the clients' wait" grep -q "<h2>Client wait</h2>" "$folder/waits/index.html"

# ---- CSV ----

# Succeeds if a Python condition is true of `rows`, the rows of the last CSV output.
csv_satisfies() { python3 -c "import csv, sys; rows = list(csv.DictReader(open('$folder/out', newline=''), strict=True)); sys.exit(not ($1))"; }
expect "a sweep is printed as CSV" 0 "$program" sweep "$crash" --runs 400 --jobs 3 --format csv
cp "$folder/out" "$folder/whole.csv"
holds "with a row for each seed, in order" csv_satisfies "[r['seed'] for r in rows] == [str(n) for n in range(1, 401)]"
holds "and lines that end with CR LF" test "$(grep -c $'\r$' "$folder/out")" = 401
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
    "$program" sweep "$crash" --runs 400 --jobs 1 --shard "$shard/2" --store "$folder/$shard.db" >"$folder/out"
done
expect "shards are merged as CSV" 0 "$program" merge "$folder/2.db" "$folder/1.db" --format csv
holds "into the same bytes" cmp "$folder/out" "$folder/whole.csv"
expect "a failed sweep has its exit status in CSV too" 1 "$program" sweep "$folder/dead.json" --runs 2 --strict --format csv
holds "its rows name the harm, and leave the unended failover empty" csv_satisfies "all((r['verdict'], r['unexpected_harms'].split()[0],
    r['failover.outage_ms.max'], r['outage.longest_ms']) == ('expectation', 'no-leader', '', '6000') for r in rows) and len(rows) == 2"
for first in = + - @ '\t' '\r'; do
    plan named '{"name": "'"$first"'1,\"a\"", "duration": "1s", "cluster": {"nodes": 1}}'
    "$program" sweep "$folder/named.json" --runs 1 --format csv >"$folder/out"
    holds "a name that begins with $first stays text" csv_satisfies "rows[0]['scenario'] == chr(39) + '${first}1,\"a\"'"
done
refused "an unknown format" "expected text, json or csv" sweep "$crash" --format tsv

# ---- sentences that must not mislead ----

# Succeeds if the last output never says "1 runs", "1 seeds" or "1 pairs".
has_no_plural_after_one() { lacks -E "\b1 (runs|seeds|pairs)\b"; }
"$program" compare -v "$crash" --set cluster.raft.pre_vote=false --runs 1 >"$folder/out"
holds "compare counts one seed in the singular" has_no_plural_after_one
"$program" report "$folder/dead.json" --runs 1 --strict --out "$folder/one" >"$folder/out" 2>&1
holds "and so does a report" has_no_plural_after_one
holds "whose tile says what convergence counts" grep -q "1 election did not converge" "$folder/one/index.html"
tells "which calls the failure of a strict run a harm" "FAIL the only run ended without a working leader"
"$program" sweep "$folder/dead.json" --runs 2 --strict >"$folder/out"
tells "as a sweep does" "0 failed a check 2 had an unexpected harm"
"$program" run "$folder/dead.json" --strict >"$folder/out"
tells "and a run" "FAIL there was no working leader"
holds "which counts no check that its file lacks" lacks -E "of 1 check"
plan late '{"duration": "5s", "cluster": {"nodes": 3}, "timeline": [{"at": "4.99s", "do": "crash", "node": "leader"}]}'
"$program" sweep -v "$folder/late.json" --runs 3 >"$folder/out"
holds "a sweep whose failovers outlast the duration is green" judged PASS
holds "and has the lengths of those failovers" lacks -E "unfinished|at least|did not converge"
"$program" sweep "$folder/dead.json" --runs 3 >"$folder/out"
holds "a cluster that stays down has not recovered" lacks -E recovered
"$program" compare -v "$folder/late.json" --set 'timeline[0].at=2s' --set 'timeline[0].node=["n1", "n2"]' --runs 3 \
    --both 'clients=[{"propose": {"every": "100ms"}}]' --both duration=8s --metric client.outage_ms >"$folder/out"
tells "compare marks a wait that had not ended" "lower bounds, because 3 runs under B and 0 under A"
holds "and names the runs that end without a leader so" said "^  ended without a leader (runs)  *0 of 3  *3 of 3"
"$program" sweep "$folder/dead.json" --runs 100 >"$folder/out"
holds "a wide result keeps its count on one line" said "(n = 100, 100 unfinished)"
