# Tests that the rows of explain show what clients saw, and cannot help by luck.
. tests/cli/lib/claims.sh

explain() # the keys of a scenario, flags ...
{
    plan scenario "{$1}"
    "$program" explain "$folder/scenario.json" --runs "${runs:-2}" --jobs 1 "${@:2}" >"$folder/out"
}
kafka='"cluster": {"nodes": 3, "raft": {"preset": "kraft-4.1"}}, "clients": [{"produce": {"topic": "t", "every": "250ms"}}],
 "topics": [{"name": "t", "partitions": 1, "replication_factor": 3, "min_insync_replicas": 2}]'

explain "$kafka"', "duration": "75s",
 "timeline": [{"at": "12s", "do": "flap", "node": "partition-leader:t/0", "down": "10s", "up": "6s", "for": "40s"}]' --format json
holds "repeated waits are measured by their total" reruns_have '.reruns.metric == "client.unserved_ms"'
holds "  which a longer session, with its higher limit for a harm, does not cut" reruns_have '[change("Lengthen the session")] == []'

explain "$kafka"', "duration": "50s", "timeline": [{"at": "10s", "do": "stop", "node": "partition-leader:t/0", "for": "35s"},
 {"at": "20s", "do": "disk-stall", "node": "partition-leader:t/0", "for": "10s"}]' \
    --set 'cluster.nodes=["b1", "b2", "b3", "c1"]' --set 'cluster.controllers=["c1"]'
holds "a fault without which clients wait as long is no cause" eval 'blamed "disk stall" && ! blamed shutdown'
holds "  and a change that only renames the outage is no row" lacks "min.insync.replicas = 1"

explain '"duration": "100s", "cluster": {"nodes": 3, "raft": {"preset": "kraft", "offsets.topic.replication.factor": 1}},
 "topics": [{"name": "orders", "partitions": 6, "replication_factor": 3}], "objectives": {"client.wait_ms": "<= 40s"},
 "clients": [{"produce": {"topic": "orders", "every": "500ms"}}, {"consume": {"topic": "orders", "group": "billing"}}],
 "timeline": [{"at": "20s", "do": "crash", "node": "n1", "for": "70s"}]'
holds "the group's only offsets replica needs copies" advised_first "offsets.topic.replication.factor = 3"
holds "  and a fourth broker, which only moves it off the crashed one, is no row" lacks "replication factor 4"

explain '"duration": "70s", "cluster": {"nodes": 3, "raft": {"preset": "pd"}}, "clients": [{"propose": {"every": "200ms"}}],
 "timeline": [{"at": "20s", "do": "disk-slow", "node": "leader", "fsync": "500ms", "for": "45s"}]'
holds "of two cures, the one that fails fewer requests comes first" advised_first "Move leadership away"
holds "a cost is printed once" test "$(unwrapped | grep -o 'survives fewer failures' | wc -l)" -eq 1

runs=8
explain '"duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}},
 "timeline": [{"at": "5s", "do": "crash", "node": "leader", "for": "3s"}]' -v
holds "a passing run speaks of no problem" lacks -E "the problem|No clear cause"

explain '"duration": "15s", "seed": 276, "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.4"}}, "network": {"latency": "2ms"},
 "disk": {"fsync": "3ms"}, "clients": [{"propose": {"every": "100ms"}}], "objectives": {"failover_ms": "<= 3s"},
 "timeline": [{"at": {"uniform": ["5s", "6s"]}, "do": "crash", "node": "leader"}]'
holds "a rare split vote is the problem" eval 'judged FAIL failover_ms && says "0 of 8 other seeds have the problem"'
holds "  and its cure says that the other seeds cannot confirm it" advised "pre-vote" "on this seed only"
