# A producer's partitions share its connections and its buffer, so one can stall the others.
. tests/cli/lib/claims.sh

# b1 leads two partitions, follows in two, and has no replica of the other two.
plan kill '{"duration": "45s", "network": {"transport": "tcp", "latency": "1ms"},
    "cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.3"}},
    "topics": [{"name": "t", "partitions": 6, "replication_factor": 2}],
    "clients": [{"produce": {"topic": "t", "every": "100ms", "from": "5s"}}],
    "timeline": [{"at": "10s", "do": "crash", "node": "b1"}]}'
traced() # jq condition on all records, flags of run ...
{
    "$program" run "$folder/kill.json" --format trace "${@:2}" | grep -E 'produce|acked' | jq -es "$1"
}
stalls() # how many partitions, for at least how many seconds, flags of run ...
{
    traced '[map(select(.record == "acked")) | group_by(.partition)[] |
        [range(1; length) as $i | .[$i].at_ns - .[$i - 1].at_ns] | select(max >= '"$2"'e9)] |
        length == '"$1" "${@:3}"
}
pause=(--set 'timeline[0].do=pause')
small=(--set 'clients[0].produce.buffer=256KiB' --set 'clients[0].produce.size=8kB')

holds "a dead follower stalls all partitions of its leaders" stalls 6 7
holds "it does so without TCP too" stalls 6 7 --set network.transport=messages
holds "with acks=1 no request waits for it" stalls 2 7 --set acks=1
holds "a paused leader stalls only its own partitions until the timeout" stalls 2 15 "${pause[@]}"
holds "a full buffer stalls the others too" stalls 6 15 "${pause[@]}" "${small[@]}"
holds "a connection has five requests in flight, whatever their partitions" \
    traced 'map(select(.record == "sent" and .to == "b1" and .at_ns >= 10e9)) | length == 5' "${pause[@]}"
holds "a batch that waits for the old leader blocks the connection to the new one" \
    stalls 6 14 --set replication.factor=3 --set 'timeline=[{"at": "10s", "do": "pause", "node": "b1"},
        {"at": "24s", "do": "stop", "node": "b3"}]'
holds "one record fails after it has waited 60 s for the buffer" \
    traced 'map(select(.record == "produce_given_up").at_ns) | length == 1 and .[0] > 70e9' \
    "${small[@]}" --set replication.factor=1 --set duration=100s
refused "a buffer must hold a batch" "at least one batch" \
    run "$folder/kill.json" --set 'clients[0].produce.buffer=1kB'

"$program" explain "$folder/kill.json" -v >"$folder/out"
holds "explain names the partition that held up a connection" \
    says_like "held up by t/[0-5], which waited for b1|waited behind t/[0-5] on the producer's connection"
"$program" explain "$folder/kill.json" -v "${pause[@]}" "${small[@]}" >"$folder/out"
tells "explain names a full buffer" "the producer's buffer was full"

slow=(--set 'timeline=[{"at": "10s", "do": "disk-slow", "node": "b1", "fsync": "400ms"}]'
    --set 'topics[0].partitions=1')
for node in b1 b2; do
    "$program" run "$folder/kill.json" "${slow[@]}" --set "timeline[0].node=$node" --format json >"$folder/json"
    holds "a record waits for five requests and its own, which each take one write on $node" \
        jq -e '.metrics["produce.latency_p99_ms"] | . > 2000 and . < 2500' "$folder/json"
done
for kind in produce produce_reply; do
    holds "a dropped $kind costs a new connection and no timeout" stalls 0 3 --set 'clients[0].at=c1' \
        --set 'timeline=[{"at": "10s", "for": "50ms", "do": "drop", "kinds": "'$kind'"}]'
done
holds "batches that timed out together are retried together, so one ISR check frees all" \
    stalls 0 45 --set replication.factor=3 --set duration=62s \
    --set 'timeline=[{"at": "10s", "do": "partition", "sides": [["b1"], ["b2", "b3"]]}]'
