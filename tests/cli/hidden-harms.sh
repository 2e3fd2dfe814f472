# Tests that nothing unrelated hides a harm, and that a client which is not served is harmed, even by its own choice of node.
. tests/cli/lib/claims.sh

lan='"network": {"transport": "tcp", "latency": "1ms"}, "disk": {"fsync": "2ms"}'
plan etcd '{"duration": "60s", '"$lan"', "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
    "clients": [{"propose": {"every": "250ms"}, "timeout": "2s"}]}'
plan kafka '{"duration": "100s", '"$lan"', "cluster": {"nodes": ["b1", "b2", "b3", "c1", "c2", "c3"],
    "controllers": ["c1", "c2", "c3"], "raft": {"preset": "kraft-4.3"}},
    "topics": [{"name": "t", "partitions": 1, "replication_factor": 3}]}'

# Checks that a run has exactly the given harms. Arguments: test name, space-separated harms, scenario name, flags.
check_harms()
{
    "$program" run "$folder/$3.json" --format json "${@:4}" >"$folder/out"
    holds "$1" diff <(echo "$2") <(jq -r '[.harms[].name] | join(" ")' "$folder/out")
}
# Prints a setting that repeats a fault. Arguments: action, node, interval, length, end.
repeat() { echo 'chaos=[{"do": "'"$1"'", "node": "'"$2"'", "every": "'"$3"'", "for": "'"$4"'", "from": "10s", "until": "'"$5"'"}]'; }

# ---- frequent outages ----
check_harms "topics do not hide a controller that keeps crashing" long-outage kafka --set "$(repeat crash leader 8s 4s 100s)"
freezes=(--set "$(repeat pause leader 2s 800ms 60s)")
check_harms "neither a client nor quiet time hides frequent freezes" long-outage etcd "${freezes[@]}" --set duration=200s
check_harms "a partition's leader has the same budget" client-outage kafka --set "$(repeat pause partition-leader:t/0 2s 800ms 60s)"
check_harms "short timeouts have a smaller budget" long-outage etcd --set cluster.raft.preset=paper --set clients=null \
    --set "$(repeat crash leader 500ms 100ms 25s)"
thrice=(--set cluster.raft.preset=consul --set duration=100s --set "$(repeat crash leader 20s 5s 75s)")
check_harms "three ordinary failovers are no harm" "" etcd "${thrice[@]}"
check_harms "  even with a blip after them" "" etcd "${thrice[@]}" \
    --set 'timeline=[{"at": "88s", "do": "pause", "node": "leader", "for": "20ms"}]'
rolling=(--set cluster.raft.preset=consul --set cluster.nodes=5 --set duration=190s --set clients=null --seed 193)
# Prints a timeline that takes five nodes down in turn. Argument: the action.
in_turn() { jq -nc --arg action "$1" '[range(1; 6) | {at: "\(30 * .)s", do: $action, node: "n\(.)", for: "5s"}]'; }
check_harms "a rolling restart that keeps hitting the leader is no harm" "" etcd "${rolling[@]}" --set "timeline=$(in_turn stop)"
check_harms "  but as many crashes are" long-outage etcd "${rolling[@]}" --set "timeline=$(in_turn crash)"
check_harms "  and so are endless stops" long-outage etcd "${rolling[@]}" --set "$(repeat stop leader 20s 5s 190s)"
check_harms "a rolling restart of brokers does not hide a controller that keeps crashing" long-outage kafka \
    --set cluster.nodes=15 --set cluster.controllers=3 --set "$(repeat crash leader 5s 2s 57s)" \
    --set "timeline=$(jq -nc '[range(3; 13) | {at: "\(12 + 2 * .)s", do: "stop", node: "n\(.)", for: "1s"}]')"
expect "expecting frequent waits allows the failovers behind them" 0 "$program" run "$folder/etcd.json" --strict \
    --set "$(repeat crash leader 3s 1s 60s)" --set expected_harms=client-outage

# ---- idle topics and objectives ----
from_n1=(--set 'clients[0].at=n1' --set 'clients[0].propose.ask=leader' --set 'clients[0].timeout=9s')
check_harms "a topic does not raise the limit of a Raft client" "client-outage not-survived" etcd \
    --set 'topics=[{"name": "idle", "partitions": 1, "replication_factor": 3}]' --set elector.rules=kraft \
    "${from_n1[@]}" --set 'timeline=[{"at": "20s", "do": "hold", "kinds": ["call"], "for": "18s"}]'
slow=(--set 'timeline=[{"at": "19s", "do": "clock-drift", "node": "all", "ppm": -900000}, {"at": "20s", "do": "crash", "node": "leader"}]')
check_harms "a percentile excuses a run within its limit" "" etcd "${slow[@]}" --objective 'client.wait_ms.p50<=40s'
check_harms "  but no run beyond it" "long-outage client-outage" etcd "${slow[@]}" --objective 'client.wait_ms.p50<=1s'
check_harms "one long failover within an objective does not hide frequent freezes" "long-outage client-outage" etcd "${freezes[@]}" --set duration=100s \
    --set 'timeline=[{"at": "69s", "do": "clock-drift", "node": "all", "ppm": -800000}, {"at": "70s", "do": "crash", "node": "leader"}]' \
    --objective 'failover_ms<=15s'
check_harms "an objective does not allow any number of long waits" "client-outage not-survived" etcd --set duration=100s \
    "${from_n1[@]}" --set 'chaos=[{"every": "12s", "do": "hold", "kinds": ["call"], "for": "8s"}]' --objective 'client.wait_ms<=10s'

# ---- the cold start ----
staggered='cluster.overrides={"b1": {"start": "25s"}, "b2": {"start": "30s"}, "b3": {"start": "35s"}}'
check_harms "brokers that start one after another are no fault" "" kafka --set 'topics[0].min_insync_replicas=2' --set "$staggered"
check_harms "  but a long wait for them is an outage" client-outage kafka --set 'topics[0].min_insync_replicas=2' --set "$staggered" \
    --set cluster.overrides.b1.start=0s
check_harms "processes that start slowly harm no client" "" etcd --set cluster.startup=30s
check_harms "  and no producer" "" kafka --set cluster.startup=60s --set 'clients=[{"produce": {"topic": "t", "every": "1s"}}]'
check_harms "  but they excuse no later fault" "long-outage not-survived" etcd --set cluster.startup=8s \
    --set 'timeline=[{"at": "1s", "do": "isolate", "node": "n1", "for": "20s"}, {"at": "1s", "do": "isolate", "node": "n2", "for": "20s"}]'

# ---- a client that keeps asking a faulty node ----
stuck=$folder/stuck.json
jq '.clients[0].endpoints = "n1" | .timeline = [{at: "20s", do: "crash", node: "n1"}]' "$folder/etcd.json" >"$stuck"
expect "a client whose only endpoint is down fails" 1 "$program" run "$stuck" --strict
expect "  also if the node returns" 1 "$program" run "$stuck" --strict --set 'timeline[0].for=20s'
expect "  or only replies slowly" 1 "$program" run "$stuck" --strict --set 'clients[0].timeout=9s' \
    --set 'timeline=[{"at": "20s", "do": "delay", "from": "n1", "to": "others", "add": "1500ms"}]'
rotating=$folder/rotating.json
jq '.clients[0] |= (del(.endpoints) | .propose.ask = "any")' "$stuck" >"$rotating"
"$program" baseline save "$rotating" --runs 2 >/dev/null
for command in run "sweep --runs 2" "test --runs 2" "baseline check"; do
    # shellcheck disable=SC2086 # the command has several words
    "$program" $command "$rotating" >"$folder/out"
    holds "$command passes a client that the other nodes serve" judged PASS ""
done
for command in run "sweep --runs 2" "test --runs 2"; do
    # shellcheck disable=SC2086 # the command has several words
    "$program" $command "$rotating" >"$folder/out"
    holds "$command shows its failed share" says_like "[0-9]+ % (of requests )?failed"
done
"$program" explain "$rotating" --runs 2 >"$folder/out"
holds "explain shows its failed requests" says_like "[0-9]+ requests of client 1 (to n1 |sent by [0-9.]+ s )*failed"
expect "  but an objective judges its failures" 1 "$program" run "$rotating" --objective 'client.failed_share<=5%'
expect "a client that is never served fails" 1 "$program" run "$stuck" --strict --set 'timeline[0].at=1ms'

# ---- an expected harm hides neither another harm nor more of itself ----

plan lossy "$(jq '.clients = [{"propose": {"every": "100ms", "ask": "any"}, "timeout": "1s"}] | .duration = "100s" |
    .expected_harms = ["long-outage"] | .timeline = [{"at": "70s", "do": "crash", "node": "all", "for": "8s"},
    {"at": "5s", "do": "drop", "kinds": ["propose"], "probability": 0.5, "for": "20s"}]' "$folder/etcd.json")"
expect "an expected outage does not allow requests that failed long before it" 1 "$program" run "$folder/lossy.json" --strict
holds "  and the verdict names them" judged FAIL "commands from the client failed"
expect "  also in a suite" 1 "$program" test --skip standard-faults "$folder/lossy.json" --strict
expect "  or if they began with an ordinary failover" 1 "$program" run "$folder/lossy.json" --strict \
    --set 'timeline[2]={"at": "5s", "do": "crash", "node": "leader", "for": "2s"}'
holds "  which the verdict does not blame" judged FAIL "commands from the client failed"
around='timeline[2]={"at": "65s", "do": "drop", "kinds": ["propose"], "probability": 0.5, "for": "18s"}'
expect "  nor if a longer period of failures surrounds it" 1 "$program" run "$folder/lossy.json" --strict \
    --set "$around" --set 'timeline[1].for=12s'
expect "  nor those that go on long after it" 1 "$program" run "$folder/lossy.json" --strict --set 'timeline[1].at=72s'
expect "it allows those that begin and end with it" 0 "$program" run "$folder/lossy.json" --strict \
    --set "$around" --set 'timeline[1].for=1s'
tells "  of which there are many" "% failed"

plan loses "$(jq '.duration = "45s" | .accept = ["fence-on-time", "elect-on-time"] | .expected_harms = ["data-lost"] |
    .clients = [{"produce": {"topic": "t", "every": "200ms", "acks": 1}}] |
    .timeline = [{"at": "10s", "for": "11s"}, {"at": "35s", "for": "4s"} | . + {"do": "isolate", "node": "partition-leader:t/0"}]' \
    "$folder/kafka.json")"
own=("$folder/loses.json" --elector "$folder/elector.py")
install examples/own-elector/elector.py "$folder/elector.py"
sed -i 's/heard > self.timeout/heard > 3 * self.timeout/' "$folder/elector.py"
expect "a baseline is saved for a patient elector, which loses records once" 0 "$program" baseline save "${own[@]}" --runs 20
echo "# A comment." >>"$folder/elector.py"
expect "  a build that loses as many passes" 0 "$program" baseline check "${own[@]}"
install examples/own-elector/elector.py "$folder/elector.py"
expect "  a faster one that loses more fails" 1 "$program" baseline check "${own[@]}"
holds "  because of the lost records" judged FAIL "lost acknowledged data"
