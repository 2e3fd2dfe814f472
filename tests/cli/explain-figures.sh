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

runs=1
explain "$kafka"', "duration": "40s", "timeline": [{"at": "10s", "do": "disk-stall", "node": "partition-leader:t/0", "for": "22s"}]'
tells "a partition's outage is not measured by its clients' wait" "longest partition outage"

explain "$kafka"', "duration": "45s", "timeline": [{"at": "10s", "do": "stop", "node": "partition-follower:t/0", "for": "30s"}]' \
    --set 'topics[0].replication_factor=2'
holds "giving up a protection comes later, although clients then wait least" eval 'advised_first "more replicas" && advised "fewer in-sync"'

"$program" explain tests/cli/incidents/stall-and-restart.json --runs 2 --jobs 1 >"$folder/out"
holds "a gain of less than a quarter is no row" eval 'advised "Halve the election timeout" && lacks "Run 5 voters"'

runs=2
etcd='"duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}'
crash='{"at": "5s", "do": "crash", "node": "leader", "for": "3s"}'
explain "$etcd, \"timeline\": [$crash]" --seed 9007199254740990
tells "the seeds go on with 0 after the largest" "seeds 9007199254740991..9007199254740991 and 0..0"

explain "$etcd, \"timeline\": [$crash], \"chaos\": [{\"every\": \"4s\", \"do\": \"pause\", \"node\": \"leader\", \"for\": \"2s\"}]" -v
holds "a recurring fault is left out by its own index" advised "Without the process pause" "chaos[0].skip=true"

explain "$etcd"', "timeline": [{"at": "4s", "do": "crash", "node": "leader"}, {"at": "8s", "do": "crash", "node": "n3", "optional": true}]' -v
holds "a failover that never ends on other seeds does not count as none" advised "As written" "s/no end"

runs=4
explain "$etcd, \"timeline\": [$crash]"', "clients": [{"propose": {"every": "200ms"}}], "objectives": {"availability": ">= 0.87"}' --format json
median=$(for seed in 2 3 4 5; do
    "$program" run "$folder/scenario.json" --seed $seed --set cluster.raft.election_ticks=5 --format json
done | jq -s 'map(.metrics.availability) | sort[1]')
holds "under a lower limit, a row's median is that of its runs' values" reruns_have "change(\"Halve\").median.measure == $median"
holds "  and a higher value is not worse" reruns_have 'all(.reruns.rows[]; noted("Worse") | not)'

runs=2
explain '"duration": "50s", "cluster": {"nodes": 3, "raft": {"preset": "consul"}}, "clients": [{"propose": {"every": "500ms"}}],
 "objectives": {"client.wait_ms": "<= 1s"}, "timeline": [{"at": "25s", "do": "disk-full", "node": "leader", "for": "20s"}]' --format json
holds "a client completes no command before there is a leader" json_has '.timeline.words |
    (map(select(.text | contains("took over")))[-1].at_ms) < (map(select(.text | contains("completed a command")))[-1].at_ms)'

explain '"duration": "50s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}, "clients": [{"propose": {"every": "200ms"}}],
 "timeline": [{"at": "10s", "do": "crash", "node": "n1", "for": "20s"}, {"at": "10s", "do": "pause", "node": "n2", "for": "20s"},
              {"at": "10s", "do": "disk-stall", "node": "n2", "for": "20s"}]'
holds "a cause that is harmless alone says so" says "It needs one of the other faults too"

explain "$etcd, \"timeline\": [$crash]"', "expect": {"failover_ms": ">= 9s"}'
holds "a check that fails because the run went better than expected gets no advice" eval 'judged FAIL failover_ms && lacks RERUNS'

explain "$kafka"', "duration": "35s", "objectives": {"failover_ms": "<= 3500ms"},
 "timeline": [{"at": "10s", "do": "crash", "node": "partition-leader:t/0"}]' --set 'cluster.nodes=["b1", "b2", "b3", "c1"]' --set 'cluster.controllers=["c1"]'
holds "if half a session timeout still misses the limit, a third is offered" advised "broker.session.timeout.ms = 3000"

runs=1
explain '"seed": 14, "duration": "100s", "cluster": {"nodes": ["b1", "b2", "b3", "c1", "c2", "c3"], "raft": {"preset": "kraft"}, "controllers": ["c1", "c2", "c3"]},
 "topics": [{"name": "t", "partitions": 1, "replication_factor": 2, "min.insync.replicas": 1}], "network": {"latency": "1ms"},
 "clients": [{"produce": {"topic": "t", "every": "500ms", "acks": "all"}}],
 "timeline": [{"at": "20s", "do": "pause", "node": "b2", "for": "40s"}, {"at": "74s", "do": "isolate", "node": "partition-leader:t/0", "for": "20s"}]'
holds "a run without a problem gets no change that adds a harm" eval 'advised "Halve the session" && lacks "New harm"'

runs=8
explain '"seed": 55, "duration": "25s", "cluster": {"nodes": 3, "raft": {"preset": "openshift"}}, "network": {"latency": "2ms"},
 "clients": [{"propose": {"every": "100ms"}}], "objectives": {"client.wait_ms": "<= 5s"},
 "timeline": [{"at": "12s", "do": "loss", "from": "n2", "both": true, "probability": "40%", "for": "5s"},
              {"at": "14s", "do": "flap", "node": "follower", "down": "3s", "up": "5s", "for": "10s"}]'
holds "a fault without which no other seed misses the limit is a cause, although this seed still does" blamed "link failure"
