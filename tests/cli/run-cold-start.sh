# Tests which waits and failures of clients belong to the cold start, and late timeouts.
. tests/cli/lib/claims.sh

net='"network": {"transport": "tcp", "rtt": {"lognormal": ["1ms", 0.3]}}, "disk": {"fsync": {"lognormal": ["2ms", 0.5]}}'
plan kafka '{"duration": "8s", '"$net"',
  "cluster": {"nodes": ["b1", "b2", "b3", "c1", "c2", "c3"], "controllers": ["c1", "c2", "c3"], "raft": {"preset": "kraft-4.1"}},
  "topics": [{"name": "orders", "partitions": 3, "replication_factor": 3, "min_insync_replicas": 2}],
  "clients": [{"produce": {"topic": "orders", "every": "100ms"}}]}'
plan nomad '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "nomad"}}, '"$net"',
  "clients": [{"propose": {"every": "100ms", "ask": "leader"}, "timeout": "5s"}],
  "timeline": [{"at": "10s", "do": "crash", "node": "leader", "for": "10s"}]}'
kafka=$folder/kafka.json nomad=$folder/nomad.json
limits=(--runs 20 --objective 'client.wait_ms<=100ms' --objective 'request.latency_ms<=100ms')

expect "a new partition's first acknowledgement belongs to the cold start" 0 "$program" sweep "$kafka" "${limits[@]}"
expect "also if a fault came before it" 0 "$program" sweep "$kafka" "${limits[@]}" \
    --set 'timeline=[{"at": "1ms", "do": "pause", "node": "c3", "for": "10ms"}]'
expect "no fault makes the first election part of a request's latency" 0 "$program" sweep "$kafka" --runs 5 \
    --objective 'request.latency_ms<=2s' --set 'timeline=[{"at": "0s", "do": "delay", "add": "1ms"}]'

expect "refusals before the first leader do not join those of a failover" 0 "$program" sweep "$nomad" --strict --runs 40
holds "  and the text gives the share of the later ones" says_like '[0-9.]+ % failed'
only_cold='.metrics | .["client.failed_share"] == 0 and .["client.cold_start_failed_share"] > 0'
expect "a cluster without faults meets a limit on failed requests" 0 "$program" run "$nomad" --set 'timeline=[]' --strict \
    --objective 'client.failed_share<=1%' --format json
holds "  although some failed in the cold start" json_has "$only_cold"
expect "so does one with topics, whose producer gives up early" 0 "$program" run "$kafka" --set 'clients[0].produce.give_up=500ms' \
    --objective 'client.failed_share<=1%' --format json
holds "  although some records failed in the cold start" json_has "$only_cold"
expect "a client that starts later is served" 0 "$program" run "$nomad" --set 'clients[0].propose.from=8s' --format json
holds "  and none of its failures is of the cold start" json_has '.metrics["client.cold_start_failed_share"] == 0'

late_outage=(--set duration=200s --set cluster.startup=45s)
"$program" run "$nomad" "${late_outage[@]}" --set 'clients=[]' --set 'timeline=[{"at": "100s", "for": "1s", "do": "crash", "node": "all"}]' >"$folder/out"
holds "the verdict's time without a leader leaves out the first boot" says_like '^WARN there was no working leader for [45][0-9.]+ s'
"$program" run "$kafka" "${late_outage[@]}" --set 'clients=[]' --set 'timeline=[{"at": "100s", "for": "1s", "do": "crash", "node": ["c1", "c2"]}]' >"$folder/out"
holds "  and so does the time without a controller" says_like '^WARN there was no working controller for [45][0-9.]+ s'

# Forwarded requests hang at the crashed leader, and time out while the new leader answers later ones.
"$program" run "$nomad" --seed 19 --format trace |
    jq -s '[.[] | select(.record == "answered" and .at_ns > 14e9).outcome] | unique' >"$folder/out"
holds "late timeouts do not turn the client away from the leader" jq -e '. == ["ok", "unknown"]' "$folder/out"

plan isolated '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "network": {"latency": "1ms"},
  "disk": {"fsync": "2ms"}, "clients": [{"propose": {"every": "100ms", "ask": "any"}, "at": "n1", "timeout": "5s"}],
  "timeline": [{"at": "5s", "do": "isolate", "node": "n1", "for": "12s"}]}'
for at in 5s 15s; do
    "$program" run "$folder/isolated.json" --set "timeline[0].at=$at" --format json >"$folder/out"
    holds "the first election excuses no wait at $at" jq -e '[.harms[].name] == ["client-outage", "not-survived"]' "$folder/out"
done
