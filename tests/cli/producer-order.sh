# Tests that one partition can stall a producer's other partitions, because they share its connections and its buffer.
. tests/cli/lib/claims.sh

# b1 leads two partitions, follows in two, and has no replica of the other two.
plan kill '{"duration": "45s", "network": {"transport": "tcp", "latency": "1ms"},
    "cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.3"}},
    "topics": [{"name": "t", "partitions": 6, "replication_factor": 2}],
    "clients": [{"produce": {"topic": "t", "every": "100ms", "from": "5s"}}],
    "timeline": [{"at": "10s", "do": "crash", "node": "b1"}]}'
# Checks a jq condition on the list of producer records in the trace of kill.json. Arguments: condition, flags of `run`.
trace_satisfies()
{
    "$program" run "$folder/kill.json" --format trace "${@:2}" | grep -E 'produce|acked' | jq -es "$1"
}
# Succeeds if exactly N partitions go at least S seconds without an acknowledgement. Arguments: N, S, flags of `run`.
partitions_stall()
{
    trace_satisfies '[map(select(.record == "acked")) | group_by(.partition)[] |
        [range(1; length) as $i | .[$i].at_ns - .[$i - 1].at_ns] | select(max >= '"$2"'e9)] |
        length == '"$1" "${@:3}"
}
pause=(--set 'timeline[0].do=pause')
small=(--set 'clients[0].produce.buffer=256KiB' --set 'clients[0].produce.size=8kB')

holds "a dead follower stalls all partitions of its leaders" partitions_stall 6 7
holds "it does so without TCP too" partitions_stall 6 7 --set network.transport=messages
holds "with acks=1 no request waits for it" partitions_stall 2 7 --set acks=1
holds "a paused leader stalls only its own partitions until the timeout" partitions_stall 2 15 "${pause[@]}"
holds "a full buffer stalls the others too" partitions_stall 6 15 "${pause[@]}" "${small[@]}"
holds "a connection has five requests in flight, whatever their partitions" \
    trace_satisfies 'map(select(.record == "sent" and .to == "b1" and .at_ns >= 10e9)) | length == 5' "${pause[@]}"
holds "a batch that waits for the old leader blocks the connection to the new one" \
    partitions_stall 6 14 --set replication.factor=3 --set 'timeline=[{"at": "10s", "do": "pause", "node": "b1"},
        {"at": "24s", "do": "stop", "node": "b3"}]'
holds "one record fails after it has waited 60 s for the buffer" \
    trace_satisfies 'map(select(.record == "produce_given_up").at_ns) | length == 1 and .[0] > 70e9' \
    "${small[@]}" --set replication.factor=1 --set duration=100s
refused "a buffer must hold a batch" "at least one batch" \
    run "$folder/kill.json" --set 'clients[0].produce.buffer=1kB'

"$program" explain "$folder/kill.json" --format json --set min.insync.replicas=2 >"$folder/out"
holds "explain names the partition that held up a connection" \
    says_like "waited behind t/[0-5] on the producer's connection"
"$program" explain "$folder/kill.json" -v --set 'clients[0].produce.buffer=64KiB' --set 'clients[0].produce.size=8kB' >"$folder/out"
tells "explain names a full buffer" "the producer's buffer was full"

slow=(--set 'timeline=[{"at": "10s", "do": "disk-slow", "node": "b1", "fsync": "400ms"}]'
    --set 'topics[0].partitions=1')
for node in b1 b2; do
    "$program" run "$folder/kill.json" "${slow[@]}" --set "timeline[0].node=$node" --format json >"$folder/json"
    holds "a record waits for five requests and its own, which each take one write on $node" \
        jq -e '.metrics["produce.latency_p99_ms"] | . > 2000 and . < 2500' "$folder/json"
done
for kind in produce produce_reply; do
    holds "a dropped $kind costs a new connection and no timeout" partitions_stall 0 3 --set 'clients[0].at=c1' \
        --set 'timeline=[{"at": "10s", "for": "50ms", "do": "drop", "kinds": "'$kind'"}]'
done

cut=(--set replication.factor=3 --set duration=62s
    --set 'timeline=[{"at": "10s", "do": "partition", "sides": [["b1"], ["b2", "b3"]]}]')
holds "after a timeout the broker reads one more request of the closed connection" \
    trace_satisfies 'map(select(.kind == "produce" and .at_ns > 39e9))[0].record == "delivered"' "${cut[@]}"
holds "  so one ISR check frees both partitions of each leader" partitions_stall 0 45 "${cut[@]}"
holds "batches that timed out together back off separately" \
    trace_satisfies 'map(select(.record == "sent" and .to == "b1" and .at_ns > 39e9))[:2] | length == 2 and
        (.[0].at_ns < .[1].at_ns or .[0].index == .[1].index)' "${cut[@]}"
holds "a crash just after the last answer does not break a later connection" \
    trace_satisfies 'any(.record == "acked" and .at_ns == 25.002e9) and all(.record != "lost")' \
    --set acks=1 --set replication.factor=1 --set 'topics[0].partitions=1' --set 'clients[0].produce.every=10s' \
    --set network.transport=messages --set 'timeline[0].at=25001500us' --set 'timeline[0].for=1s'

holds "--set takes buffer.memory in bytes" \
    partitions_stall 6 15 "${pause[@]}" --set buffer.memory=262144 --set 'clients[0].produce.size=8kB'
holds "--set takes delivery.timeout.ms" \
    trace_satisfies 'any(.record == "produce_given_up")' --set replication.factor=1 --set delivery.timeout.ms=31000
plan far "$(jq 'del(.timeline) | .network.latency = "40ms"' "$folder/kill.json")"
"$program" explain "$folder/far.json" --set buffer.memory=16KiB >"$folder/out"
holds "explain advises a larger buffer if it was full" advised "buffer.memory = 33554432"
"$program" baseline save "$folder/far.json" --runs 24 >/dev/null 2>&1
expect "a baseline accepts a larger buffer" 0 "$program" baseline check "$folder/far.json" --set buffer.memory=64MiB
expect "  and stops one that is too small" 1 "$program" baseline check "$folder/far.json" --set buffer.memory=16KiB
