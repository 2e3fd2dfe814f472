# The simulation shows what the logs of real Kafka showed (reports/reality.md).
. tests/cli/lib/claims.sh

scenario=reports/data/kafka-clients.json

first_dial_ends_by() # preset, seconds after the cut
{
    "$program" run "$scenario" --set "cluster.raft.preset=$1" --format trace \
        --set 'timeline=[{"at": "10s", "do": "isolate", "node": "b1"}]' | python3 -c '
import json, sys
heartbeats = 2
ends = [r["at_ns"] for r in map(json.loads, sys.stdin) if r.get("why") == "dial timeout" and r["channel"] == heartbeats]
assert ends[0] / 1e9 <= 10 + float(sys.argv[1]), ends' "$2"
}
holds "a heartbeat of Kafka 4.3 aborts its dial after one interval" first_dial_ends_by kraft-4.3 8
holds "a heartbeat of Kafka 3.9 aborts its dial after half a session" first_dial_ends_by kraft-3.9 12.5

expect "a moved partition waits for the fetch that is parked at its new leader" 0 \
    "$program" run live-kafka --set 'topics[0].partitions=6' --set 'expect={"produce.stall_ms": "> 250ms"}' \
    --set 'timeline=[{"at": "10s", "do": "stop", "node": "n1"}]'
