# Tests that a trace shows who sent each request, and when it succeeded.
. tests/cli/lib/claims.sh

plan raft '{"duration": "3s", "cluster": {"nodes": 3}, "network": {"latency": "1ms"},
    "clients": [{"propose": {"every": "500ms", "from": "1s", "until": "2600ms"}},
                {"propose": {"every": "700ms", "from": "1s", "until": "2600ms"}}]}'
plan kafka '{"duration": "8s", "cluster": {"nodes": 3, "raft": {"preset": "kraft-4.1"}},
    "topics": [{"name": "a", "partitions": 1}, {"name": "b", "partitions": 2}],
    "clients": [{"produce": {"topic": "a", "every": "1s", "from": "5s", "until": "6500ms", "acks": "0"}},
                {"produce": {"topic": "b", "every": "700ms", "from": "5s", "until": "6500ms"}}]}'
# Checks a jq condition on the list of all records. Arguments: scenario, condition, flags of `run`.
trace_satisfies() { "$program" run "$folder/$1.json" --format trace "${@:3}" | jq -es "$2"; }

holds "the trace shows when a default client sends each command" trace_satisfies raft \
    'map(select(.record == "command_sent") | [.at_ns / 1e6, .client, .command]) ==
        [[1500, 1, 1], [1700, 2, 2], [2000, 1, 3], [2400, 2, 4], [2500, 1, 5]]'
holds "each node's commits list each command once" trace_satisfies raft \
    'map(select(.record == "committed")) | group_by(.node) | map([.[].commands[]]) == [range(3) | [1, 2, 3, 4, 5]]'
holds "one commit may list more than a thousand commands" trace_satisfies raft \
    'map(.commands | length) | max > 1500' --set 'clients[0].propose={"every": "50us", "from": "2s", "until": "2100ms"}' \
    --set 'timeline=[{"at": "2s", "do": "disk-stall", "node": "all", "for": "100ms"}]'
holds "a client that waits for replies has calls instead" trace_satisfies raft \
    'any(.record == "called") and all(.record != "command_sent" and .commands == null)' \
    --set 'clients[0].timeout=1s' --set 'clients[1].timeout=1s'
holds "  which leaves the commands of another client in the trace" trace_satisfies raft \
    'map(select(.record == "command_sent") | [.client, .command]) == [[2, 2], [2, 4]] and any(.commands == [4])' \
    --set 'clients[0].timeout=1s'
holds "a produced record names its client and its partition" trace_satisfies kafka \
    'map(select(.record == "produced") | [.client, .partition_name]) == [[2, "b/0"], [1, "a/0"], [2, "b/1"]]'
holds "a leader names the record that it stores, also with acks=0" trace_satisfies kafka \
    'map(select(.record == "appended") | [.produced, .partition_name]) | sort == [[1, "b/0"], [2, "a/0"], [3, "b/1"]]'

holds "the trace begins with each client's settings" trace_satisfies kafka \
    '.[:2] | map([.record, .client, .kind, .replies, .acks, .topic, .every_ns / 1e6, .until_ns / 1e6]) ==
        [["client", 1, "produce", false, "0", "a", 1000, 6500], ["client", 2, "produce", true, "all", "b", 700, 6500]]'
holds "  and ends with the duration, also after extra time" trace_satisfies raft \
    'last | .at_ns > 3e9 and .duration_ns == 3e9' --set 'timeline=[{"at": "2990ms", "do": "crash", "node": "leader"}]'

plan etcd '{"duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "network": {"latency": "1ms"},
    "clients": [{"propose": {"every": "200ms", "from": "4s", "until": "9s", "ask": "any"}, "timeout": "1s"}]}'
plan topic '{"duration": "25s", "cluster": {"nodes": ["c", "b1", "b2"], "controllers": ["c"], "brokers": ["b1", "b2"],
        "raft": {"preset": "kraft-4.1"}}, "network": {"latency": "1ms"},
    "topics": [{"name": "a", "partitions": 1, "replication_factor": 2, "min_insync_replicas": 2}],
    "clients": [{"produce": {"topic": "a", "every": "500ms", "from": "5s", "until": "12s", "timeout": "1s", "give_up": "3s"}}]}'
# Checks the kinds of failure. Arguments: scenario, record, the sorted kinds, a fault at 6 s, flags of `run`.
kinds_are() {
    trace_satisfies "$1" "map(select(.record == \"$2\").why) | unique == [$3]" --set "timeline=[{\"at\": \"6s\", $4}]" "${@:5}"
}
holds "a call to a paused node times out" kinds_are etcd request_failed '"timeout"' '"do": "pause", "node": "follower"'
holds "a call to a dead node has no connection" kinds_are etcd request_failed '"no connection"' \
    '"do": "crash", "node": "follower"'
holds "  and is retried if the client has retry_after" kinds_are etcd retried '"no connection"' \
    '"do": "crash", "node": "follower"' --set 'clients[0].retry_after=50ms'
holds "a hashicorp/raft follower is not the leader, or has none" kinds_are etcd request_failed \
    '"no connection", "no leader", "not the leader"' '"do": "crash", "node": "leader"' \
    --set 'cluster.raft={"preset": "hashicorp"}'
holds "a record that expires below the minimum ISR has too few replicas" kinds_are topic request_failed \
    '"too few replicas"' '"do": "stop", "node": "partition-follower:a/0"'
holds "  and without retries it fails at once" kinds_are topic retried '' \
    '"do": "stop", "node": "partition-follower:a/0"' --set 'clients[0].produce.retries=0'
holds "a record whose follower hangs times out" kinds_are topic request_failed '"timeout"' \
    '"do": "pause", "node": "partition-follower:a/0", "for": "5s"'
holds "a record for a dead leader has no connection" kinds_are topic request_failed '"no connection"' \
    '"do": "crash", "node": "partition-leader:a/0", "for": "4s"' --set 'clients[0].produce.until=8s'
holds "a record for an offline partition has no leader" kinds_are topic request_failed '"no leader"' \
    '"do": "stop", "node": "partition-leader:a/0"' --set 'topics[0]={"name": "a", "partitions": 1, "replication_factor": 1}'
holds "a dial that times out is no connection" kinds_are topic retried '"no connection", "timeout"' \
    '"do": "pause", "node": "partition-leader:a/0", "for": "3s"' --set 'clients[0].produce.give_up=10s'
holds "a record that finds no room in the buffer says so" kinds_are topic request_failed '"buffer full"' \
    '"do": "stop", "node": "partition-follower:a/0"' --set 'clients[0].produce.buffer=16KiB' --set 'clients[0].produce.give_up=200s' \
    --set duration=70s

# The cold start of a partition that never gets a leader must not hide its failures.
counts_all_failures() {
    "$program" run "$folder/topic.json" --format json --set 'timeline=[{"at": "10ms", "do": "isolate", "node": "b2"}]' \
        --set 'topics[0]={"name": "a", "partitions": 2, "replication_factor": 1}' --set 'clients[0].produce.from=15s' \
        --set 'clients[0].produce.until=20100ms' |
        jq -e '.metrics | .["request.failed.no_leader"] == 5 and .["client.failed_share"] == 0.5'
}
holds "records fail at a partition that never had a leader, while another works" counts_all_failures
