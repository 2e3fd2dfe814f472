# Tests which settings the commands `explain` and `tune` may advise.
. tests/cli/lib/claims.sh

sed -n '/^<!-- file etcd.log/,/^\$ /{/^etcd[123]  | /p}' docs/incident.md >"$folder/etcd.log"
from_logs=$folder/night.json
expect "diagnose writes a scenario" 0 "$program" diagnose "$folder/etcd.log" --scenario "$from_logs"
trace_hash() { "$program" run "$from_logs" --format golden "$@" | grep trace; }
holds "whose members talk over tcp" [ "$(trace_hash)" = "$(trace_hash --set network.transport=tcp)" ]
expect "explain takes it" 0 "$program" explain -v "$from_logs" --runs "$(few_or_all 4 20)"
holds "and advises pre-vote" says "--set cluster.raft.pre_vote=true"
holds "and shows no shorter timeout on its invented delays without a warning" eval '! advised Halve || advised Halve "Risks needless"'

# Runs a short `tune` on the scenario that diagnose wrote, without the objective that needs pre-vote. Arguments: flags.
tune_scenario_from_logs()
{
    "$program" tune "$from_logs" --set objectives=null --set sweep=null --runs "$(few_or_all 50 200)" --budget 20ms "$@"
}
expect "tune takes invented delays" 0 tune_scenario_from_logs
holds "and keeps the timeout" judged PASS "on assumed delays, keep"
holds "without vouching for it" says "these results may not apply to your cluster"
expect "tune takes measured delays" 0 tune_scenario_from_logs --set invented_delays=false --set 'timeline=[]'
holds "and then recommends another timeout" judged PASS "change to"

expect "the crash of a broker is explained" 0 "$program" explain -v kraft-broker-crash --runs 3
holds "as an ordinary failover" judged PASS
hurry=(--runs 3 --set 'expect={"partition.longest_outage_ms": "<= 6s"}')
"$program" explain -v kraft-broker-crash "${hurry[@]}" >"$folder/out"
holds "where that misses an expectation, a shorter session is advised" advised "broker.session.timeout.ms = 3000"
expect "it is explained on invented delays" 0 "$program" explain -v kraft-broker-crash "${hurry[@]}" --set invented_delays=true
holds "with a warning on that change" advised "elector.timeout=" "Risks needless elections"

# ---- each problem gets its fix ----

# Runs explain on a Raft cluster in which n1 is the first leader.
# Arguments: preset, node count, timeline entries, flags.
explain_raft_scenario()
{
    printf '{"duration": "60s", "network": {"rtt": "2ms", "order": "fifo"}, "disk": {"fsync": "2ms"},
 "cluster": {"nodes": %s, "raft": {"preset": "%s"}}, "clients": [{"propose": {"every": "1s"}}],
 "timeline": [{"at": "1ms", "do": "campaign", "node": "n1"},\n%s]}' "$2" "$1" "$3" >"$folder/incident.json"
    "$program" explain -v "$folder/incident.json" --runs 2 --jobs 1 "${@:4}" >"$folder/out"
}

crash='{"at": "20s", "do": "crash", "node": "n1"}'
explain_raft_scenario etcd-3.5 3 "$crash"
holds "one ordinary failover is no problem" judged PASS
explain_raft_scenario etcd-3.5 3 "$crash" --set cluster.raft.election_ticks=100
holds "but not with timeouts far above the system's default" advised "default timeouts (election-timeout = 1000 ms)"
hurry=(--set 'expect={"failover.total_ms.max": "<= 900ms"}')
explain_raft_scenario etcd-3.5 3 "$crash" "${hurry[@]}"
holds "a failover that is slower than expected gets a shorter timeout" advised "election-timeout = 500 ms"
explain_raft_scenario etcd-3.5 3 "$crash" "${hurry[@]}" --set network.rtt=120ms
holds "one below ten round trips has a warning" eval '! advised election_ticks=5 || advised election_ticks=5 "Risks needless"'
explain_raft_scenario tikv 3 "$crash" "${hurry[@]}"
holds "TiKV starts with a shorter timeout only if its lease is shorter too" advised "raft-store-max-leader-lease = "
explain_raft_scenario etcd-3.5 3 "$crash" "${hurry[@]}" --set 'network={}'
holds "so has a shorter timeout on a network that nobody stated" advised Halve "Risks needless elections" "placeholders"
"$program" new --preset etcd-3.5 --nodes 3 >"$folder/new.json"
"$program" explain -v "$folder/new.json" --runs 3 "${hurry[@]}" >"$folder/out"
holds "or on that of a starter scenario" advised Halve "Risks needless elections" "placeholders"
explain_raft_scenario etcd-3.5 3 '{"at": "9s", "do": "disk-slow", "node": "leader", "fsync": "3s", "for": "8s"},
 {"when": {"record": "became_leader", "count": 2}, "after": "9s", "do": "disk-slow", "node": "leader", "fsync": "3s"}'
holds "faster disks count although the second fault then never comes" advised "faster, healthy disks"
holds "the page of cures fits 80 columns" fits
explain_raft_scenario nomad 3 '{"at": "20s", "do": "slow", "node": "n1", "add": "800ms", "for": "20s"}' --set 'expect={"client.wait_ms": "<= 1s"}'
holds "a starved server gets more CPU" advised "enough CPU"
explain_raft_scenario etcd-3.5 3 '{"at": "20s", "do": "pause", "node": "leader", "for": "4s"}, {"at": "40s", "do": "pause", "node": "leader", "for": "4s"}'
holds "a timeout that outlasts pauses says what it costs in a crash" advised Lengthen "In a single crash, clients wait"
explain_raft_scenario nomad-1.8 3 '{"at": "9s", "do": "flap", "node": "n2", "down": "5s", "up": "9s"}'
holds "a follower that returns and deposes calls for a version with pre-vote" advised "with pre-vote (Nomad 1.9"
holds "and the flapping link is a cause" blamed "link failure"
explain_raft_scenario etcd-3.4 3 '{"at": "9s", "do": "cut", "to": "n2"}'
holds "so does a term that climbs while the leader serves" advised "pre-vote = true"
explain_raft_scenario hashicorp-1.6 3 '{"at": "9s", "do": "pause", "node": "n2", "for": "900ms"}' --set 'cluster.raft.quorum_timeout=100ms' \
    --set 'cluster.raft.election_timeout=["200ms", "400ms"]' --set duration=20s
holds "shortened timeouts go back to the default" advised "default timeouts" "HeartbeatTimeout = 1000 ms"
explain_raft_scenario nomad 3 '{"at": "9s", "do": "delay", "add": "400ms"}'
holds "timeouts that are too short for the distance become longer" advised "The current timeout is too short for this network"
explain_raft_scenario etcd-3.4 3 '{"at": "1s", "do": "propose", "node": "n1"}' --set cluster.overrides.n1.tick=2s --set 'clients=[]'
holds "unequal timers become equal" advised "the same timers" "election-timeout ="
explain_raft_scenario redpanda 3 '{"at": "20s", "do": "restart", "node": "leader"}'
holds "a leader hands over before a restart, by its system's command" advised "rpk cluster maintenance enable"
explain_raft_scenario etcd-3.5 3 '{"at": "20s", "do": "remove-node", "node": "leader"}'
holds "and before it is removed" advised "before you remove the leader (etcdctl move-leader)"
explain_raft_scenario tikv 3 '{"at": "20s", "do": "pause", "node": "n2", "for": "20s"}, {"at": "20.1s", "do": "transfer", "to": "n2"}'
holds "a transfer to a paused node gets another target" advised "Transfer leadership to n3 instead"
explain_raft_scenario swarm 3 '{"at": "20s", "do": "stop", "node": "leader"}'
holds "but not where no such command is known" lacks "stop_hands_over"
explain_raft_scenario etcd-3.5 3 '{"at": "9s", "do": "stop", "node": "n2", "for": "9s"}, {"at": "12s", "do": "stop", "node": "n3", "for": "9s"}'
holds "a hasty rolling restart waits for each server" advised "one step at a time"
explain_raft_scenario etcd-3.5 4 '{"at": "9s", "do": "stop", "node": "n4"}, {"at": "30s", "do": "crash", "node": "n3", "for": "20s"}'
holds "a voter that was stopped for good is removed" advised "Remove each voter that is permanently down (etcdctl member remove)"
explain_raft_scenario etcd-3.5 3 '{"at": "9s", "do": "crash", "node": "n3"}, {"at": "30s", "do": "stop", "node": "n2", "for": "20s"}'
holds "the dead one of three voters is replaced, for removing it would not help" advised "Restart n3 before the next fault"
explain_raft_scenario etcd-3.5 3 '{"at": "20s", "do": "stop", "node": ["n2", "n3"]}'
holds "a change that leaves a single voter says so" advised Retire "a single voter"
explain_raft_scenario etcd-3.5 5 '{"at": "20s", "do": "stop", "node": ["n2", "n3", "n4"]}'
holds "servers that are retired leave first" advised "remove each from the cluster first"
explain_raft_scenario consul 5 '{"at": "15s", "do": "stop", "node": "n3"}, {"at": "18s", "do": "stop", "node": "n2"}, {"at": "21s", "do": "stop", "node": "n4"}'
holds "by a setting, where the system has one" says "(leave_on_terminate = true)"
explain_raft_scenario consul 4 '{"at": "9s", "do": "crash", "node": "n4"}, {"at": "40s", "do": "crash", "node": "n3"}' \
    --set cluster.raft.remove_dead_after=0s
holds "the clean-up of dead servers is a setting too" advised "(cleanup_dead_servers = true)"
"$program" explain -v large-transfer --runs 3 >"$folder/out"
holds "heartbeats that wait behind data get more bandwidth" advised "more bandwidth"

# ---- advice must consider every harm, and fit the cluster's state ----

beyond_sample || exit 0
spiky='disk.fsync={"histogram": {"4ms": 5000, "16ms": 9900, "256ms": 9990, "4s": 10000}}'
explain_raft_scenario etcd-3.5 3 "${crash/20s/2s}" --set until=failover --set "$spiky" --set 'clients[0].propose.every=100ms' --runs 10
tells "a disk that costs leaders in a long run is named, although this failover was ordinary" "a dedicated disk"
holds "and a shorter timeout on it has a warning" eval '! advised Halve || advised Halve "Risks needless"'
explain_raft_scenario etcd-3.5 3 "$crash" --set 'disk.fsync={"histogram": {"4ms": 5000, "256ms": 99999, "4s": 100000}}'
tells "spikes that are too rare for this run are still named" "Rare delays can depose a healthy leader"
explain_raft_scenario tikv 3 '{"at": "25s", "do": "disk-stall", "node": "leader"}' --set 'clients=[]'
tells "a hung disk that no client shows needs one that writes" "add a client that writes"
explain_raft_scenario consul-1.19 3 '{"at": "9s", "do": "stop", "node": "n2", "for": "40s"}, {"at": "40s", "do": "crash", "node": "n1"}' \
    --set duration=90s
holds "a voter that autopilot removed calls for a least number of voters" advised "min_quorum = 3"
explain_raft_scenario consul 6 '{"at": "30s", "do": "crash", "node": ["n1", "n2", "n3"], "power": true}' --set cluster.voters=3 --runs 10
holds "half a cure says what it leaves" advised "Promote the non-voting servers" "Harm left: no working leader"
explain_raft_scenario etcd-3.5 3 '{"at": "20s", "do": "crash", "node": "n1", "for": "5s", "planned": true}'
holds "a crash that was planned gets advice on the step" advised "Stop servers with SIGTERM"
explain_raft_scenario etcd-3.5 3 '{"at": "20s", "do": "restart", "node": "n1", "planned": false}'
holds "a restart that was an accident gets none" lacks SIGTERM
explain_raft_scenario etcd-3.5 5 '{"at": "9s", "do": "pause", "node": "n5", "for": "1s"}, {"at": "20s", "do": "crash", "node": ["n2", "n3"]},
 {"at": "30s", "do": "crash", "node": "n4"}'
holds "the causes are the faults without which there is no harm" \
    eval 'blamed "the crash of n2 and n3 (line 4)" "the crash of n4 (line 5)" "dead servers" && ! blamed pause'
zones='cluster.zones={"eu.a": ["n1", "n2"], "eu.b": ["n3"]}'
explain_raft_scenario etcd-3.5 3 '{"at": "20s", "do": "crash", "node": "n1", "for": "20s"}, {"at": "20s", "do": "crash", "node": "n2", "for": "20s"}' --set "$zones"
holds "a zone that fails in two items is no rolling restart, and its name may have a dot" advised "Move a voter to a third site"
explain_raft_scenario etcd-3.5 3 '{"at": "20s", "do": "isolate", "node": ["n2", "n3"]}'
holds "a leader is cut off as well if the others are" judged PASS
explain_raft_scenario etcd-3.5 5 '{"at": "20s", "do": "crash", "node": ["n1", "n2", "n3"]}' --set duration=20m
holds "of a long run, the beginning is searched" eval 'advised "Run 7 voters" && says "duration="'
explain_raft_scenario etcd-3.5 3 "${crash/n1/leader}"', {"at": "9s", "do": "isolate", "node": "n1", "for": "700ms"}' "${hurry[@]}"
holds "a timeout that a short cut would outlast has a warning" advised Halve "Risks needless" "\"isolate\" fault"

# Runs explain on a Kafka cluster with one topic and a producer.
# Arguments: cluster keys, topic keys, timeline entries, flags.
explain_kafka_scenario()
{
    plan kafka '{"duration": "60s", "network": {"transport": "tcp", "latency": "1ms"}, "elector": {"rules": "kraft"},
 "cluster": {'"$1"', "raft": {"preset": "kraft-3.9"}}, "topics": [{"name": "t", '"$2"'}],
 "clients": [{"produce": {"topic": "t", "every": "200ms"}}], "timeline": ['"$3"']}'
    "$program" explain -v "$folder/kafka.json" --runs 3 --jobs 1 "${@:4}" >"$folder/out"
}
explain_kafka_scenario '"nodes": ["left", "right"]' '"partitions": 2, "replication_factor": 2' '{"at": "20s", "do": "crash", "node": "leader"}'
holds "two controllers become three, whatever they are called" advised "Run 3 controllers instead of 2"
explain_kafka_scenario '"nodes": 7, "controllers": 1, "zones": {"x": ["n1", "n4", "n7"], "y": ["n2", "n5"], "z": ["n3", "n6"]}' \
    '"partitions": 6, "min_insync_replicas": 2' '{"at": "25s", "do": "crash", "node": ["n4", "n5", "n6"], "power": true}'
holds "replicas on brokers that never return are moved first" advised "move the replicas off brokers"
holds "flushing does not save them" advised "Flush each record" "Harm left: acknowledged data lost"
explain_kafka_scenario '"nodes": 4, "controllers": 1' '"partitions": 3, "min_insync_replicas": 3' '{"at": "20s", "do": "crash", "node": "n2"}'
holds "a topic that requires all its replicas requires one less" advised "min.insync.replicas = 2"
explain_kafka_scenario '"nodes": 4, "controllers": 1' '"partitions": 3' '{"at": "20s", "do": "crash", "node": ["n1", "n2", "n3"], "power": true, "for": "9s"}'
holds "no broker is added that survives only because the fault cannot name it" lacks "replication factor 4"
explain_kafka_scenario '"nodes": 7, "controllers": 1' '"partitions": 6, "min_insync_replicas": 2' '{"at": "15s", "do": "crash", "node": ["n2", "n3"], "for": "40s"}'
holds "racks are a change" advised "broker.rack"
explain_kafka_scenario '"nodes": 4, "controllers": 1' '"partitions": 3, "replication_factor": 1' '{"at": "15s", "do": "stop", "node": "n2", "for": "35s"}'
holds "one replica becomes three" advised "replication factor 3"
explain_kafka_scenario '"nodes": 4, "controllers": 1' '"partitions": 3' '{"at": "15s", "do": "drop", "to": "n3", "kinds": "produce", "for": "30s"}' \
    --set 'clients[0].at=n1' --format json
holds "dropped requests of producers point to the clients' path" reruns_have 'any(without[]; .is_cause and (.remedy | contains("path from clients")))'
holds "and not to the links between servers" lacks -E "[Ff]ix the network"
explain_kafka_scenario '"nodes": 4, "controllers": 1' '"partitions": 3, "min_insync_replicas": 2' '{"at": "10s", "do": "stop", "node": "n2", "for": "5s"},
 {"at": "15s", "do": "isolate", "node": "n2", "for": "30s"}, {"at": "18s", "do": "stop", "node": "n3", "for": "5s"},
 {"at": "23s", "do": "isolate", "node": "n3", "for": "30s"}'
holds "restarts are spaced together with the faults that follow them" eval 'advised "one step at a time" && says "timeline[3].at="'
four='"nodes": 4, "controllers": 1'
explain_kafka_scenario "$four" '"partitions": 1, "unclean_leader_election": true' '{"at": "6s", "do": "crash", "node": "n3", "for": "30s"},
 {"at": "22s", "do": "crash", "node": ["n1", "n2"], "for": "24s"}' --set 'clients[0].produce.acks="1"'
holds "turning unclean elections off keeps the data next time" advised "Turn unclean elections off"
explain_kafka_scenario "$four" '"partitions": 1' '{"at": "25s", "do": "crash", "node": ["n1", "n2", "n3"], "power": true, "for": "12s"}' \
    --set 'clients[0].produce.acks="1"' --set 'expect={"produce.lost": "> 9999"}'
holds "replicated records are not said to be on one broker only" eval 'says "n1 lost records from its page cache" && lacks "only on"'
holds "with acks=1 a flush does not wait for followers" eval 'advised "Flush each record" "waits for a disk write." && lacks "disks of all"'
explain_kafka_scenario "$four" '"partitions": 1' '{"at": "12s", "do": "disk-slow", "node": "n2", "fsync": "1500ms"}'
holds "stopping a slow broker is not dismissed by the longest wait alone" advised "stop the faulty node"
explain_kafka_scenario "$four" '"partitions": 1' '{"at": "12s", "do": "isolate", "node": "n1"}' --set 'clients[0].produce.acks="1"'
holds "an isolated leader is not said to step down" \
    eval 'says_like "n1 was isolated .* n1.s session expired.* n2 was elected" && says "a leader acknowledges a record before any follower" &&
        lacks -E "step(ped|s) down"'
plan empty '{"duration": "80s", "cluster": {"nodes": 3, "raft": {"preset": "nats"}}, "clients": [{"propose": {"every": "1s"}}],
 "timeline": [{"at": "20s", "do": "destroy", "node": ["n2", "n3"], "for": "10s"}, {"at": "22s", "do": "crash", "node": "n1", "for": "35s"}]}'
"$program" explain -v "$folder/empty.json" --runs 5 >"$folder/out"
tells "the voter with the data starts before the empty ones" "Start the servers that still have their data"
"$program" explain -v kraft-zone-lost --runs 3 --set invented_delays=true >"$folder/out"
holds "the clients' timeout is advised on any network" advised "request.timeout.ms = 4000"
"$program" explain -v unclean-election --runs 3 --format json >"$folder/out"
holds "no timer of the servers is a cure for lost data" reruns_have 'all(changes[]; .is_pair or (.set | any(test("timeout=")) | not))'

# Succeeds if explain gives the same advice with one worker and with five. Arguments: scenario.
advice_ignores_job_count()
{
    "$program" explain -v "$1" --runs 8 --format json --jobs 1 >"$folder/one" &&
        "$program" explain -v "$1" --runs 8 --format json --jobs 5 >"$folder/five" &&
        grep -q 'this_seed' "$folder/one" && cmp "$folder/one" "$folder/five"
}
holds "advice on an outage does not depend on --jobs" advice_ignores_job_count half-link-tcp
holds "nor does advice on partitions" advice_ignores_job_count kraft-zone-lost
holds "nor advice on a broken safety rule, whose trials stop early" advice_ignores_job_count i6-persist-after-send
refused "explain needs a worker" "--jobs" explain split-vote --jobs 0
