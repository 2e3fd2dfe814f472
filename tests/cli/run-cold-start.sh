# Tests which waits and failures of clients belong to the cold start, and late timeouts.
. tests/cli/lib/claims.sh

net='"network": {"transport": "tcp", "rtt": {"lognormal": ["1ms", 0.3]}}, "disk": {"fsync": {"lognormal": ["2ms", 0.5]}}'
plan kafka '{"duration": "8s", '"$net"',
  "cluster": {"nodes": ["b1", "b2", "b3", "c1", "c2", "c3"], "controllers": ["c1", "c2", "c3"], "raft": {"preset": "kraft-4.1"}},
  "topics": [{"name": "orders", "partitions": 3, "replication_factor": 3, "min_insync_replicas": 2}],
  "clients": [{"produce": {"topic": "orders", "every": "100ms"}}]}'
plan nomad '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "nomad"}}, '"$net"',
  "clients": [{"propose": {"every": "100ms"}, "timeout": "5s"}],
  "timeline": [{"at": "10s", "do": "crash", "node": "leader", "for": "10s"}]}'
kafka=$folder/kafka.json nomad=$folder/nomad.json
limits=(--runs 20 --objective 'client.wait_ms<=100ms' --objective 'request.latency_ms<=100ms')

expect "a new partition's first acknowledgement belongs to the cold start" 0 "$program" sweep "$kafka" "${limits[@]}"
expect "not if a fault came before it" 1 "$program" sweep "$kafka" "${limits[@]}" \
    --set 'timeline=[{"at": "1ms", "do": "pause", "node": "c3", "for": "10ms"}]'
expect "a slowdown that held nothing up is no such fault" 0 "$program" sweep "$kafka" "${limits[@]}" \
    --set 'timeline=[{"at": "1ms", "do": "disk-slow", "node": "c3", "fsync": "3ms"}]'
expect "but no fault makes the first election part of a request's latency" 0 "$program" sweep "$kafka" --runs 5 \
    --objective 'request.latency_ms<=2s' --set 'timeline=[{"at": "0s", "do": "delay", "add": "1ms"}]'

expect "refusals before the first leader do not join those of a failover" 0 "$program" sweep "$nomad" --strict --runs 40
holds "  and the text gives their share" says_like 'of requests failed \([0-9.]+ % in the cold start\)'
expect "a cluster without faults passes" 0 "$program" run "$nomad" --set 'timeline=[]' --strict
tells "  and the text says when its requests failed" "of requests failed (all in the cold start)"
expect "a client that starts later is served" 0 "$program" run "$nomad" --set 'clients[0].propose.from=8s'
holds "  and none of its failures is of the cold start" lacks "in the cold start"

# Forwarded requests hang at the crashed leader, and time out while the new leader answers later ones.
"$program" run "$nomad" --seed 19 --format trace |
    jq -s '[.[] | select(.record == "answered" and .at_ns > 14e9).outcome] | unique' >"$folder/out"
holds "late timeouts do not turn the client away from the leader" jq -e '. == ["ok", "unknown"]' "$folder/out"

plan isolated '{"duration": "25s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "network": {"latency": "1ms"},
  "disk": {"fsync": "2ms"}, "clients": [{"propose": {"every": "100ms", "ask": "any"}, "at": "n1", "timeout": "5s"}],
  "timeline": [{"at": "5s", "do": "isolate", "node": "n1", "for": "6500ms"}]}'
for at in 5s 15s; do
    "$program" run "$folder/isolated.json" --set "timeline[0].at=$at" --format json >"$folder/out"
    holds "the first election excuses no wait at $at" jq -e '[.harms[].name] == ["client-outage"]' "$folder/out"
done
