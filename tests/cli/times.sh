# Tests how long a simulated process takes to handle an event, to start and to stop, as set by the scenario or its
# preset.
. tests/cli/lib/claims.sh

plan bare '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "kraft-4.3"}},
"network": {"latency": "1ms"}}'
# Saves the trace of $scenario (default: bare.json) in $folder/out. Arguments: flags.
save_trace() { "$program" run "${scenario:-$folder/bare.json}" --format trace "$@" >"$folder/out" 2>"$folder/err"; }
# Runs the scenario and checks a Python condition on its trace. In the condition, at(record, node) gives the times of
# those records in seconds. Arguments: test name, condition, flags.
check_trace_times()
{
    save_trace "${@:3}"
    holds "$1" python3 -c "import json
records = [json.loads(line) for line in open('$folder/out')]
def at(kind, node=None):
    return [r['at_ns'] / 1e9 for r in records if r.get('record') == kind and node in (None, r.get('node'))]
assert $2"
}
# Prints a --set value for a timeline with one fault at 10 s. Arguments: action, node, duration.
fault_at_10s() { printf 'timeline=[{"at": "10s", "do": "%s", "node": "%s", "for": "%s"}]' "$@"; }

check_trace_times "a preset's start-up delays a restart, but not time 0" \
    "at('started', 'n1')[0] == 0 and 12 < at('started', 'n1')[1] < 13" --set "$(fault_at_10s crash n1 1s)"
check_trace_times "the scenario overrides it" "at('started', 'n1') == [0, 11]" --set "$(fault_at_10s crash n1 1s)" --set cluster.startup=0s
check_trace_times "the scenario's own start-up delays the first start too" "at('started') == [2, 2, 2]" --set cluster.startup=2s
check_trace_times "unless the start is warm" "at('started') == [0, 0, 0]" --set cluster.startup=2s --set cluster.warm_start=true
check_trace_times "a preset without times starts at once" "at('started', 'n1') == [0, 11]" --set "$(fault_at_10s crash n1 1s)" \
    --set cluster.raft.preset=paper

stops=(--set cluster.startup=0s --set cluster.shutdown=3s)
check_trace_times "the next process waits until the stopped one has exited" "at('crashed') == [10] and at('started')[3] == 13" \
    --set "$(fault_at_10s stop follower 1s)" "${stops[@]}"
check_trace_times "a longer stop hides that time" "at('started')[3] == 15" --set "$(fault_at_10s stop follower 5s)" "${stops[@]}"
check_trace_times "a killed process needs no time to exit" "at('started')[3] == 11" --set "$(fault_at_10s crash follower 1s)" "${stops[@]}"
check_trace_times "a stop that ends during the hand-over still restarts the leader" \
    "len(at('crashed')) == 1 and abs(at('started')[3] - at('crashed')[0] - 3) < 1e-6" \
    --set "$(fault_at_10s stop leader 1ms)" "${stops[@]}"
scenario=live-kafka check_trace_times "a broker that leads partitions waits a heartbeat interval before it exits" \
    "12 < at('crashed')[0] < 12.2" --set "$(fault_at_10s stop follower 1s)"

steps=(--set cluster.step=50ms --set cluster.step_in=elections)
check_trace_times "a round of votes takes a round trip and two steps" \
    "0.1019 < at('became_leader')[0] - at('became_candidate')[-1] < 0.2021" "${steps[@]}"
# Runs live-kafka without its timeline and asserts a Python condition on its metrics `m`. Arguments: condition, flags.
kafka_metrics_satisfy() { "$program" run live-kafka --set 'timeline=[]' --format json "${@:2}" |
    python3 -c "import json, sys; m = json.load(sys.stdin)['metrics']; assert $1, m"; }
holds "steps of elections do not slow a producer" kafka_metrics_satisfy "m['produce.stall_ms'] < 100" "${steps[@]}"

check_trace_times "a preset's step needs connections" "at('became_leader')[0] - at('became_candidate')[-1] < 0.0021" \
    --set network.transport=messages
check_trace_times "over tcp it holds" "at('became_leader')[0] - at('became_candidate')[-1] > 0.003" --set network.transport=tcp

# In the next scenario, the leader is paused once. Real Kafka 4.3 had a split vote in 14 of 24 such elections.
expect "controllers that are connected to each other split about half of the votes" 0 "$program" sweep live-pauses --runs 200 \
    --set cluster.raft.preset=kraft-4.3 --set duration=15s --set 'chaos=[]' --set 'expect={}' \
    --set 'timeline=[{"at": "6s", "do": "pause", "node": "leader"}]' \
    --set 'sweep={"expect": {"failover.split_votes.mean": "> 0.4", "failover.split_votes.p10": "== 0"}}'
# In the next scenario, the leader is paused ten times in a row. Real Kafka 4.3 has a split vote in 15 to 21 % of
# such elections, and raftsim in 29 %. If reconnecting to the former leader took no time, half would split.
expect "a controller that must dial the former leader again splits fewer votes" 0 "$program" sweep live-pauses \
    --runs 40 --set cluster.raft.preset=kraft-4.3 --set 'sweep={"expect": {"failover.split_votes.mean": "< 0.36"}}'
