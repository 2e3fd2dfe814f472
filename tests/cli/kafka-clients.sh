# Tests when Kafka's clients give up on a broker, and which broker they ask next.
. tests/cli/lib/claims.sh

# n1 leads the partition, and n4 is the controller.
plan base '{"duration": "90s", "network": {"transport": "tcp", "latency": "1ms"},
    "cluster": {"nodes": 4, "controllers": 1, "raft": {"preset": "kraft-4.3"}},
    "topics": [{"name": "t", "partitions": 1, "replication_factor": 3}],
    "clients": [{"produce": {"topic": "t", "every": "200ms", "from": "5s"}}]}'
# Prints the clients' trace records, with their time in seconds as `s`. Arguments: timeline, flags of `run`.
client_trace()
{
    "$program" run "$folder/base.json" --set "timeline=[$1]" --format trace "${@:2}" |
        grep -E '"(produce|produce_reply|metadata|metadata_reply|group|consume|acked)"' | jq -c '.s = .at_ns / 1e9'
}
# Arguments: a jq condition on the list of those records, timeline, flags of `run`.
trace_satisfies()
{
    client_trace "${@:2}" | jq -es 'def sent($kind): map(select(.record == "sent" and .kind == $kind));
        def after($s): map(select(.s > $s));
        def gaps: [range(1; length) as $i | .[$i].s - .[$i - 1].s] | debug;
        def within($low; $high): . >= $low and . <= $high;'"$1"
}
# Arguments: the least and most seconds of the producer's longest wait, timeline, flags of `run`.
stalls_for()
{
    "$program" run "$folder/base.json" --set "timeline=[$3]" --format json "${@:4}" |
        jq -e ".metrics[\"produce.stall_ms\"] / 1000 | debug | . >= $1 and . <= $2"
}

deposed='{"at": "10s", "do": "cut", "from": "n1", "to": "n4", "both": true}'
holds "a deposed leader's REQUEST_TIMED_OUT keeps a quiet producer for a second timeout" stalls_for 60 61 "$deposed"
holds "  but traffic to other partitions wakes the sender after one" \
    stalls_for 30 32 "$deposed" --set 'topics[0].partitions=3'
holds "  and so do full batches" stalls_for 30 31 "$deposed" --set 'clients[0].produce.size=8kB'
holds "  after which the broker reads one more request from the closed connection" \
    trace_satisfies 'after(40) | map(select(.record == "delivered" and .node == "n1") | .kind) ==
        ["produce"]' "$deposed" --set 'clients[0].produce.size=8kB'
# Five requests and a sixth batch take 1 s. Later records join that batch, and do not wake the sender.
pause='{"at": "10s", "do": "pause", "node": "n1"}'
holds "a sender sleeps for one timeout after its last new batch" stalls_for 9 9.1 "$pause" \
    --set 'clients[0].produce.timeout=8s' --set elector.timeout=4s

first_brokers_asked()
{
    for seed in {1..12}; do
        client_trace "" --seed "$seed" --set duration=6s | jq -s 'map(select(.kind == "metadata"))[0].to'
    done | jq -es 'unique == ["n1", "n2", "n3"]'
}
holds "the seed decides which idle broker is asked for metadata" first_brokers_asked

single=(--set replication.factor=1)
for transport in tcp messages; do
    holds "dials over $transport time out after about 10, 20 and 30 s, whatever the request timeout" \
        trace_satisfies 'sent("metadata") | unique_by(.message) | gaps |
            (.[0] | within(8; 13)) and (.[1] | within(16; 25)) and (.[2] | within(24; 31))' \
        '{"at": "4s", "do": "isolate", "node": "n1"}' "${single[@]}" --set cluster.nodes=2 \
        --set 'clients[0].at=n2' --set 'clients[0].produce.timeout=2s' --set network.transport=$transport
done

restart='{"at": "10s", "for": "1s", "do": "crash", "node": "n1"}'
holds "a restarted broker refuses clients until it is unfenced" \
    trace_satisfies 'after(10.1) | map(select(.record == "sent" and .node == "n1"))[0].s > 17' "$restart" "${single[@]}"

# The producer's last metadata lists only n2, which crashes after n1 and n3 have returned.
turns='{"at": "10s", "for": "25s", "do": "crash", "node": "n1"},
    {"at": "6s", "for": "29s", "do": "crash", "node": "n3"}, {"at": "50s", "do": "crash", "node": "n2"}'
holds "a client of Kafka 3.9 asks only the brokers that were unfenced in its last metadata" \
    trace_satisfies 'after(51) | sent("metadata") | map(.to) | unique == ["n2"]' "$turns" \
    --set cluster.raft.preset=kraft-3.9
holds "  and one of Kafka 4 returns to its bootstrap servers" trace_satisfies 'after(51) | any(.record == "acked")' "$turns"

# Real Kafka 4.3.1 stalls for 30.6 s and 60.8 s (tests/live/kafka/hung-leader*).
hang='{"at": "50s", "do": "pause", "node": "partition-leader:t/0"}'
returned='{"at": "10s", "for": "25s", "do": "crash", "node": "n1"}'
two=(--set cluster.nodes=3 --set 'topics[0].replication_factor=2' --set duration=120s)
for seed in 1 2 3; do
    every_nth_row 3 || continue
    holds "a hung leader costs one request timeout (seed $seed)" stalls_for 30 32 "$hang" "${two[@]}" --seed $seed
    holds "  but two if the producer knows no other broker, and asks it again as a bootstrap server" \
        stalls_for 60 62 "$returned, $hang" "${two[@]}" --seed $seed
done
holds "  and one if it knows a third broker" stalls_for 30 32 "$returned, $hang" --set duration=120s

idle=(--set 'clients[0].produce.every=20s' --set duration=50s)
holds "a producer notices at once that its idle connection was closed" \
    trace_satisfies 'after(30) | sent("metadata")[0].s | within(30; 30.1)' '{"at": "30s", "do": "crash", "node": "n1"}' "${idle[@]}"
holds "  but not that the broker lost its power" trace_satisfies 'after(30) | sent("metadata") | all(.s > 45)' \
    '{"at": "30s", "do": "crash", "node": "n1", "power": true}' "${idle[@]}"

# With long broker sessions, n1 remains the leader and the coordinator while it is paused.
plan base "$(jq '.cluster.nodes = 2 | .topics[0].replication_factor = 1 | .elector.timeout = "200s" |
    .topics += [{name: "__consumer_offsets", partitions: 1, replication_factor: 1}] |
    .clients += [{consume: {topic: "t", group: "g", from: "3s"}}]' "$folder/base.json")"
holds "a consumer waits a whole request timeout on a new connection to a paused broker" \
    trace_satisfies 'after(35) | sent("consume") | gaps[0] | within(30; 31)' "$pause" --set cluster.nodes=3
holds "a consumer forgets a silent coordinator after its session timeout" \
    trace_satisfies 'after(14) | sent("group")[0].s | within(52; 55)' "$pause" --set 'clients[1].consume.timeout=70s'
