# Tests that the simulation reproduces behaviour seen in the logs of real Kafka (reports/reality.md).
. tests/cli/lib/claims.sh

scenario=reports/data/kafka-clients.json

# Isolates b1, and succeeds if its first heartbeat timeout comes within the given seconds.
# Arguments: preset, minimum, maximum.
heartbeat_times_out_within()
{
    "$program" run "$scenario" --set "cluster.raft.preset=$1" --format trace \
        --set 'timeline=[{"at": "10s", "do": "isolate", "node": "b1"}]' | python3 -c '
import json, sys
heartbeats = 2
ends = [r["at_ns"] for r in map(json.loads, sys.stdin) if r.get("why") == "read timeout" and r["channel"] == heartbeats]
assert float(sys.argv[1]) <= ends[0] / 1e9 - 10 <= float(sys.argv[2]), ends' "$2" "$3"
}
holds "a heartbeat of Kafka 4.3 times out after one interval" heartbeat_times_out_within kraft-4.3 2 4
holds "a heartbeat of Kafka 3.9 times out after half a session" heartbeat_times_out_within kraft-3.9 4.5 6.5

expect "a moved partition waits for the fetch that is parked at its new leader" 0 \
    "$program" run live-kafka --set 'topics[0].partitions=6' --set 'expect={"produce.stall_ms": "> 250ms"}' \
    --set 'timeline=[{"at": "10s", "do": "stop", "node": "n1"}]'

isr_after_crash()
{
    "$program" run live-kafka --format trace --set 'timeline=[{"at": "8s", "do": "crash", "node": "n2"}]' |
        jq -es 'map(select(.record == "partition_changed" and .partition == 0).isr) |
            first == ["n1", "n2", "n3"] and last == ["n1", "n3"]'
}
holds "a trace names the members of the ISR" isr_after_crash
