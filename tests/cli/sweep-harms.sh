# Tests that the commands `sweep`, `merge` and `report` name the harms of their runs, and never give a broken cluster a
# green verdict.
. tests/cli/lib/claims.sh

# Sweeps a scenario in $folder. Arguments: scenario name, flags.
run_sweep() { "$program" sweep "$folder/$1.json" "${@:2}"; }
# Writes a report to $folder/page, with stderr sent to stdout. Arguments: those of `report`.
run_report() { "$program" report "$@" --out "$folder/page" 2>&1; }
# Succeeds if the report's index.html contains the text.
page_contains() { grep -qF -- "$1" "$folder/page/index.html"; }
# Asserts a Python condition. In the condition, the variable `got` holds the last JSON output.
assert_json() { python3 -c "import json; got = json.load(open('$folder/out')); assert $1, got"; }

# ---- a quorum that is lost for good ----

plan lost '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}},
    "network": {"latency": "1ms"}, "timeline": [{"at": "5s", "do": "crash", "node": ["n1", "n2"]}]}'
expect "a sweep without a quorum fails if nothing is expected" 1 run_sweep lost --runs 4
tells "its headline names the harm, and no run is live" \
    "FAIL all 4 runs ended without a working leader lost:" "4 runs 4 safe 0 live" \
    "skipped the liveness check in all 4 runs, which ended in conditions that do not guarantee a leader" "$program run" "--seed 1"
holds "a harm that follows from a graver one is not printed" lacks "long time"
expect "the same as JSON" 1 run_sweep lost --seeds 3..6 --format json
holds "is red, and has all harms, the gravest first" assert_json \
    "got['light'] == 'red' and [h['name'] for h in got['harms']] == ['no-leader', 'long-outage']"
holds "  and the verdict with its reason" assert_json \
    "got['judgement'] == {'word': 'FAIL', 'reason': 'all 4 runs ended without a working leader'}"
holds "with their counts and the command that replays the least seed" assert_json \
    "got['harms'][0]['unexpected_runs'] == 4 and got['harms'][0]['replay'].endswith(' --seed 3')"
for key in expect sweep.expect; do
    expect "liveness in $key does not excuse the missing leader" 1 \
        run_sweep lost --runs 4 --set "$key={\"liveness\": \"holds\"}"
    tells "and the headline says so" "FAIL all 4 runs ended without a working leader"
    expect "liveness in $key passes if the scenario expects that end" 0 \
        run_sweep lost --runs 4 --set "$key={\"liveness\": \"holds\"}" --set 'expected_harms=["no-leader"]' --strict
    tells "whose harm is expected" "WARN as expected, all 4 runs ended without a working leader"
done
expect "its report fails too" 1 run_report "$folder/lost.json" --runs 4 --set 'expect={"liveness": "holds"}'
holds "in red" page_contains '<p class="verdict missed"><strong>FAIL</strong>'

# The two crashes hit one node in some seeds, and two nodes in the others.
plan some '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}},
    "network": {"latency": "1ms"}, "expect": {"liveness": "holds"},
    "timeline": [{"at": "5s", "do": "crash", "node": "leader"},
                 {"at": "6s", "do": "crash", "node": "n1", "optional": true}],
    "sweep": {"seeds": "13..24", "expect": {"liveness": "holds"}}}'
expect "a sweep fails if only some of its runs have a leader" 1 run_sweep some --format json
holds "and counts the others as one kind of failure" assert_json \
    "0 < got['liveness_judged_runs'] == 12 - got['harms'][0]['runs'] < 12 and len(got['failures']) == 1"
grep -v elapsed_s "$folder/out" >"$folder/whole"
for shard in 1 2 3; do run_sweep some --shard $shard/3 --store "$folder/some$shard.db" >/dev/null; done
"$program" merge "$folder"/some{3,1,2}.db --format json | grep -v elapsed_s >"$folder/merged"
holds "merged shards have the same harms and seeds" cmp "$folder/whole" "$folder/merged"

# ---- partitions ----

plan power '{"duration": "50s", "cluster": {"nodes": 6, "controllers": 3, "raft": {"preset": "kraft-4.3"}},
    "network": {"latency": "1ms"}, "elector": {"rules": "kraft"},
    "topics": [{"name": "orders", "partitions": 3, "replication_factor": 3, "min_insync_replicas": 2}],
    "clients": [{"produce": {"topic": "orders", "every": "100ms", "acks": "all"}}],
    "timeline": [{"at": "20s", "do": "crash", "node": ["n1", "n2", "n3"], "power": true, "for": "5s"}]}'
expect "a power failure with flushed records" 0 run_sweep power --runs 3 --set 'topics[0].flush_each_record=true'
tells "is an outage, but loses nothing" "WARN all 3 runs did not survive the power loss" "3 runs 3 safe 3 live 0 undecided"
expect "without flushes" 1 run_sweep power --runs 3 --store "$folder/power.db"
tells "the loss comes first, and is counted beside the live runs" "FAIL all 3 runs lost acknowledged data" "3 live 3 lost data"
holds "the records are counted" said "^LOST  *[0-9,]* acknowledged records, up to [0-9]* per run"
expect "its report" 1 run_report "$folder/power.db"
tells "names the loss first" "FAIL all 3 runs lost acknowledged data" "Lost: "
holds "in red" page_contains '<p class="verdict missed">'
holds "the page counts the lost records" page_contains '<p>Lost: '
holds "and links a run that lost records" grep -qE \
    '<li><a href="runs/[^"]*">seed 1</a>: [0-9]+ acknowledged records were lost' "$folder/page/index.html"
expect "brokers that never return" 1 run_sweep power --runs 3 --set 'topics[0].flush_each_record=true' \
    --set 'timeline=[{"at": "20s", "do": "crash", "node": ["n1", "n2", "n3"]}]'
tells "leave no run live, though the controller works" \
    "all 3 runs ended with leaderless partitions" "3 safe 0 live"

# ---- --strict ----

expect "a strict sweep fails on a harm" 1 run_sweep power --runs 3 --strict --store "$folder/strict.db"
tells "which names its group of runs" "Failed in 3 runs: acknowledged data lost" "--strict --seed 1"
expect "a merge is as strict as its stores" 1 "$program" merge "$folder/strict.db"
expect "a strict report fails too" 1 run_report "$folder/power.json" --runs 3 --strict
refused "stored runs cannot be made strict" "--strict and --store need a scenario" report "$folder/power.db" --strict
expect "strict runs with different harms" 1 run_sweep some --strict --format json \
    --set 'timeline[2]={"do": "pause", "node": "n2", "for": "1ms", "when": {"record": "serving", "count": 99}}'
holds "are grouped by their gravest" assert_json \
    "sorted(f['harm'] for f in got['failures']) == ['fault-not-fired', 'no-leader']"

# ---- times that the end of a run cuts short ----

# Sweeps a scenario in which n1 is isolated, with a check on the producer's longest stall. The producer would wait 30 s
# for n1, but the run ends after 22 s of that. Arguments: bound, flags.
sweep_with_stall_bound()
{
    run_sweep power --runs 3 --set duration=42s --set "sweep.expect={\"produce.stall_ms.max\": \"$1\"}" "${@:2}" \
        --set 'timeline=[{"at": "20s", "do": "isolate", "node": "n1"}]'
}
expect "a stall that goes on beyond its bound misses it" 1 sweep_with_stall_bound "<= 25s" -v --store "$folder/stall.db"
holds "  which the verdict names" judged FAIL "produce.stall_ms.max was 30" "<= 25s"
holds "with its whole length" said "FAIL  *produce.stall_ms.max  *<= 25s  *30[0-9][0-9][0-9][0-9.]* ms"
holds "as in the summary" says_like "producer wait: p50 [^,]*, longest 30[.0-9]* s"
holds "and the table too" said "^  producer stall .* 30[0-9][0-9][0-9]$"
expect "its store misses the bound too" 1 "$program" merge "$folder/stall.db" --format json
holds "and has the same maximum" assert_json \
    "30000 < got['metrics']['produce.stall_ms']['max'] < 31000"
expect "a stall that ends within its bound holds it" 0 sweep_with_stall_bound "<= 35s"
# Sweeps a scenario with one check. Arguments: scenario name, metric, bound, flags.
sweep_with_bound() { run_sweep "$1" --set "sweep.expect={\"$2\": \"$3\"}" "${@:4}"; }
expect "an outage that never ends fails below its bound too" 1 sweep_with_bound lost outage.longest_ms.p99 "<= 2h" --runs 2
holds "and is printed as a lower bound" said "?  *outage.longest_ms.p99  *<= 2h  *at least "
expect "and misses a bound that it outlasts" 1 sweep_with_bound lost outage.longest_ms.p99 "<= 40s" --runs 2
expect "a quantile below all open outages is judged" 1 sweep_with_bound some outage.longest_ms.p10 "<= 20s" --runs 40
expect "a mean that includes one is not" 1 sweep_with_bound some outage.longest_ms.mean "<= 2h"
late=(--runs 5 --set duration=5500ms --set 'timeline[0].node=leader')
expect "a failover that ends after the duration is judged by its end" 0 \
    sweep_with_bound lost failover.total_ms.max "<= 10s" "${late[@]}"
expect "also if it is too long" 1 sweep_with_bound lost failover.total_ms.p99 "<= 600ms" "${late[@]}"
expect "and counts once" 0 run_sweep lost "${late[@]}" \
    --set 'sweep.expect={"failover.total_ms.max": "<= 10s", "failover.total_ms.count": "== 5"}'

# ---- results files from a version that did not record harms ----

# Converts a results file to the format of a version that did not record harms. Arguments: file.
convert_to_old_format()
{
    local column
    for column in harms expected_harms unjudged judged open_states data.lost outage.open_ms; do
        sqlite3 "$1" "ALTER TABLE run DROP COLUMN \"$column\""
    done
    as_release "$1" 0.3.0 'ALTER TABLE asked DROP COLUMN kind'
}
run_sweep power --runs 3 --set 'timeline=[]' --store "$folder/quiet.db" >/dev/null
run_sweep lost --runs 3 --store "$folder/lost.db" >/dev/null
for store in quiet power lost; do convert_to_old_format "$folder/$store.db"; done
expect "an older store is reported" 0 run_report "$folder/quiet.db"
tells "with what it lacks" "WARN harms are unknown in all 3 runs"
holds "and not in green" page_contains '<p class="verdict warned">'
expect "an older store with lost records is merged" 1 "$program" merge "$folder/power.db"
tells "and shows the loss" "FAIL all 3 runs lost acknowledged data" "also other harms are unknown" "3 lost data"
expect "one without a leader is merged into a new store" 1 "$program" merge "$folder/lost.db" --store "$folder/all.db"
tells "and shows that end" "all 3 runs ended without a working leader" "skipped the liveness check in all 3 runs, which ended in conditions that do not guarantee a leader"
