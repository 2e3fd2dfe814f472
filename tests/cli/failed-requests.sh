# Tests that failed requests are printed and judged, and that a baseline judges edits of clients and topics.
. tests/cli/lib/claims.sh

plan retrying '{"duration": "16s", "cluster": {"nodes": 3, "raft": {"preset": "nomad"}}, "sweep": {"seeds": "1..30"},
 "network": {"transport": "tcp", "latency": "1ms"}, "timeline": [{"at": "7s", "do": "crash", "node": "leader"}],
 "clients": [{"propose": {"every": "200ms"}, "timeout": "9s", "reconnect": "0s", "retry_after": "100ms"}]}'
raft=$folder/retrying.json hasty='clients[0].retry_after=null'

for command in run sweep; do
    expect "$command serves a client that retries" 0 "$program" "$command" "$raft"
    tells "  and says that no request failed" "; none failed"
    expect "$command runs a client without retries" 0 "$program" "$command" "$raft" --set "$hasty"
    holds "  and prints its failures" says_like 'Clients [^;]*; [0-9.]+ % failed'
done
expect "a run gives JSON" 0 "$program" run "$raft" --set "$hasty" --format json
holds "  whose result is the metric" \
    jq -e '.results.failover.failed_share == (.metrics["client.failed_share"] | select(. > 0))' "$folder/out"
expect "a study varies the timeout" 0 "$program" compare "$raft" --matrix 'clients[0].timeout=300ms,9s'
tells "  and shows the failures" "wait failed" "share of failed requests"
holds "  in 80 columns" fits

expect "a baseline is saved" 0 "$program" baseline save "$raft"
for change in "$hasty" 'clients[0].timeout=300ms'; do
    for command in compare "test --skip standard-faults"; do
        read -ra words <<<"$command"
        expect "$command stops $change" 1 "$program" "${words[@]}" "$raft" --strict --set "$change"
        holds "  because requests fail" judged FAIL "share of failed requests rises from 0 %"
    done
done
for duration in 14s 18s; do
    expect "a duration of $duration does not hide failed requests" 1 "$program" compare "$raft" --strict --set "$hasty" --set duration=$duration
    expect "  and is no regression by itself" 0 "$program" compare "$raft" --strict --both "$hasty" --set duration=$duration
done
expect "adding retries passes, although requests then take longer" 0 "$program" compare "$raft" --strict \
    --both "$hasty" --set 'clients[0].retry_after=100ms'
expect "retries that leave most of the failures do not justify longer waits" 6 "$program" compare "$raft" --strict \
    --both "$hasty" --both 'clients[0].propose.every=1s' --both 'clients[0].timeout=20s' --both duration=30s --both 'timeline[0].for=5s' \
    --both 'timeline[1]={"at": "15s", "do": "restart", "node": "leader"}' --set 'clients[0].retry_after=8s' --set 'clients[0].retries=1'
holds "  which is a trade-off" judged UNDECIDED "mixed: median client wait rises"
expect "an objective that is met by failing sooner does not pass" 6 "$program" compare "$raft" --strict \
    --set 'clients[0].timeout=300ms' --objective 'client.slowest_ms<=400ms'
holds "  because requests fail" judged UNDECIDED "share of failed requests rises"
expect "a harmless edit of a client passes" 0 "$program" test --skip standard-faults "$raft" --set 'clients[0].retries=50'
refused "waiting for each reply is less load" "less load" baseline check "$raft" --set 'clients[0].propose.one_at_a_time=true'

plan shop '{"duration": "16s", "cluster": {"nodes": 3, "raft": {"preset": "kraft-4.3"}}, "sweep": {"seeds": "1..20"},
 "network": {"latency": "1ms"}, "timeline": [{"at": "7s", "do": "pause", "node": "partition-leader:orders/0", "for": "1500ms"}],
 "topics": [{"name": "orders", "partitions": 1, "replication_factor": 3}, {"name": "logs", "partitions": 1, "replication_factor": 3}],
 "clients": [{"produce": {"topic": "orders", "every": "200ms", "from": "5s", "timeout": "300ms", "give_up": "8s"}},
             {"produce": {"topic": "logs", "every": "500ms", "from": "5s"}}]}'
shop=$folder/shop.json
expect "a producer gives up early" 1 "$program" run "$shop" --set 'clients[0].produce.give_up=400ms'
holds "  and its failures are printed" says_like "records; [0-9.]+ % failed"
expect "a baseline with topics is saved" 0 "$program" baseline save "$shop"
expect "  and stops that producer" 1 "$program" test --skip standard-faults "$shop" --set 'clients[0].produce.give_up=400ms'
expect "reordered clients pass" 0 "$program" test --skip standard-faults "$shop" --set "clients=$(jq -c '.clients | reverse' "$shop")"
refused "a topic that loses its producer has less load" "less load" baseline check "$shop" --set 'clients[0].produce.topic=logs'
sed -i s/orders/sales/g "$shop"
expect "a renamed topic passes, also if a fault names it" 0 "$program" test --skip standard-faults "$shop"
refused "a fault on another topic is another experiment" '"timeline"' baseline check "$shop" --set 'timeline[0].node=partition-leader:logs/0'

"$program" test --preset etcd --only crash --runs 1 --format json >"$folder/out"
holds "a standard fault's released failed_share has no second key of that name" jq -en --stream \
    '[inputs | select(length == 2) | .[0][2:]] | any(. == ["mean_failed_share"]) and all(. != ["failed_share"])' "$folder/out"

# ---- more voters ----
# A zone holds one of three voters, but two of five, so a rotating client fails more often when it loses power.
plan zones '{"duration": "40s", "strict": true, "sweep": {"seeds": "1..20"}, "disk": {"fsync": "2ms"},
 "cluster": {"nodes": 3, "zones": ["a", "b", "c"], "raft": {"preset": "etcd-3.6"}}, "network": {"transport": "tcp", "latency": "1ms"},
 "clients": [{"propose": {"every": "100ms", "from": "3s", "ask": "any"}, "timeout": "2s", "reconnect": "1s"}],
 "timeline": [{"at": "1s", "do": "campaign", "node": "n3", "optional": true},
              {"at": "5s", "do": "crash", "node": "zone:a", "power": true, "for": "25s"}]}'
zones=$folder/zones.json five=(--set cluster.nodes=5)
plan killed "$(jq 'del(.timeline[1].power)' "$zones")"
plan slow "$(jq '.timeline[1] = {at: "5s", do: "disk-slow", node: "leader", fsync: "200ms", for: "25s"}' "$zones")"
for name in zones killed slow; do "$program" baseline save "$folder/$name.json" >/dev/null; done
for gate in "baseline check" "compare --strict"; do
    read -ra gate <<<"$gate"
    expect "${gate[0]} passes five voters in place of three" 0 "$program" "${gate[@]}" "$zones" "${five[@]}"
    beyond_sample || continue
    expect "  but not with a client that no longer skips a dead node" 1 "$program" "${gate[@]}" "$folder/killed.json" "${five[@]}" \
        --set 'clients[0].reconnect=null'
    expect "  nor with a slower disk" 1 "$program" "${gate[@]}" "$folder/slow.json" "${five[@]}" --set disk.fsync=100ms
    expect "  nor with a deadline that a slow disk misses" 1 "$program" "${gate[@]}" "$folder/slow.json" "${five[@]}" --set 'clients[0].timeout=300ms'
done
