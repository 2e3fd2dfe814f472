# Tests which failed requests a fault accounts for, that no fault changes a wait, that a client's idle time is no outage, and which waits needed a repair.
. tests/cli/lib/libraries.sh

lossy=tests/cli/schedules/lossy-follower.json rare=tests/cli/schedules/rare-records.json
plan healthy "$(jq 'del(.network.links)' $lossy)"
healthy=$folder/healthy.json

# Prints what a run shows of its clients. Arguments: scenario, timeline entries, flags.
summary()
{
    "$program" run "$1" --set "timeline=[$2]" --format json "${@:3}" | jq -c '{harms: ([.harms[].name] - ["fault-not-fired"]),
        repaired: [.outages[] | select(.until_repaired) | .subject], waits: ([.outages[] | select(.subject == "client")] | length)} +
        (.metrics | {wait: .["client.wait_ms"], failed: .["client.failed_share"], slowest: .["client.slowest_ms"], failover: .failover_ms})'
}
# Checks a jq condition on that summary. Arguments: test name, condition, scenario, timeline entries, flags.
check()
{
    summary "${@:3}" >"$folder/out"
    holds "$1" jq -en "input | ., ($2)" "$folder/out"
}
# Prints a timeline entry. Arguments: start, action, other keys.
at() { echo '{"at": "'"$1"'", "do": "'"$2"'", '"$3"'}'; }
# Prints faults that hold nothing up, one per line. Argument: the node.
harmless_faults()
{
    at 4s clock-drift '"node": "'"$1"'", "ppm": 1'
    at 4s delay '"from": "'"$1"'", "both": true, "add": "1ms"'
    at 4s slow '"node": "'"$1"'", "add": "10us"'
    at 4s disk-slow '"node": "'"$1"'", "fsync": "2ms"'
    at 4s loss '"from": "'"$1"'", "both": true, "probability": 0.00001'
}
action_of() { jq -r .do <<<"$1"; }
# With seed 1, n3 leads.
paused=$(at 10s pause '"node": "n1", "for": "25s"')
served_elsewhere='.failed > 0.1 and .slowest > 4000 and .wait < 1000 and .harms == []'

check "a request that waits for its node to join is no wait" '.slowest > 3000 and .wait < 1000 and .harms == []' "$healthy" \
    "$(at 12s add-node '"node": "n4"')" --set cluster.nodes=4 --set cluster.voters=3 --set 'clients[0].timeout=20s'

slow_disk() { at 4s disk-slow '"node": "'"$1"'", "fsync": "600ms"'; }
holds "a fault of every node is judged alike if it is written once per node" \
    cmp <(summary "$healthy" "$(slow_disk all)") <(summary "$healthy" "$(slow_disk n1), $(slow_disk n2), $(slow_disk n3)")

# ---- a fault that held nothing up hides nothing ----
messages=(--set network.transport=messages --set duration=90s --set 'clients[0].timeout=1s')
while read -r fault; do
    name=$(action_of "$fault")
    check "with a harmless $name, a lossy link has slow requests and no wait" '.slowest > 2000 and .wait < 300' $lossy "$fault"
    check "  and without TCP its lost requests are a harm" '.harms == ["requests-failed"]' $lossy "$fault" "${messages[@]}"
done < <(harmless_faults n1)
short_pause=$(at 10s pause '"node": "n1", "for": "1s"')
check "a short pause excuses the node's failures for two minutes" '.failed > 0.05 and .harms == []' $lossy "$short_pause" "${messages[@]}"
check "  but not later ones" '.harms == ["requests-failed"]' $lossy "$short_pause" "${messages[@]:0:2}" "${messages[@]:4}" --set duration=400s
check "the isolation of another node excuses none" '.harms == ["requests-failed"]' $lossy "$(at 10s isolate '"node": "n2", "for": "1s"')" "${messages[@]}"
check "a delay hides no request that waited for slow disks" '.wait >= .slowest and .slowest > 1200' "$healthy" "$(at 4s delay '"from": "n1", "both": true, "add": "60ms"')" \
    --set disk.fsync=700ms --set 'clients[0].endpoints=n1'

# ---- nor does it cause a harm ----
while read -r fault; do
    check "a paused node may fail requests despite a harmless $(action_of "$fault") everywhere" "$served_elsewhere" "$healthy" "$fault, $paused"
done < <(harmless_faults all)
check "  also in a cluster with topics" "$served_elsewhere" "$healthy" "$(at 4s clock-drift '"node": "all", "ppm": 1'), $paused" \
    --set 'topics=[{"name": "t", "partitions": 1}]' --set elector.rules=kraft

# ---- a faulty minority may fail or delay requests ----
for transport in tcp messages; do
    over=(--set "network.transport=$transport")
    check "$transport: the same loss is no harm if a fault causes it" '(.failed > 0.05 or .slowest > 2000) and .wait < 1000 and .harms == []' \
        "$healthy" "$(at 4s loss '"from": "n1", "both": true, "probability": 0.25')" "${over[@]}"
    check "  nor is a long delay" '.slowest > 2900 and .wait < 1000 and .harms == []' \
        "$healthy" "$(at 4s delay '"from": "n1", "to": "others", "add": "3s"')" "${over[@]}"
    check "  also for requests that queue behind it after its end" '.slowest > 2000 and .wait < 1000' \
        "$healthy" "$(at 10s delay '"from": "n1", "add": "3s", "for": "10s"')" "${over[@]}" --set network.order=fifo --set 'clients[0].at=n3' \
        --set 'clients[0].endpoints=["n1", "n2"]'
    check "  and a slow disk" '.slowest > 2000 and .wait < 1000 and .harms == []' \
        "$healthy" "$(at 4s disk-slow '"node": "n1", "fsync": "1500ms"')" "${over[@]}"
    check "  and dropped commands" '.failed > 0.2 and .harms == []' \
        "$healthy" "$(at 4s drop '"from": "n1", "kinds": ["propose"]')" "${over[@]}"
    check "  but not if two faults drop those of both followers" '.harms == ["requests-failed"]' "$healthy" \
        "$(at 4s drop '"from": "n1", "kinds": ["propose"]'), $(at 4s drop '"from": "n2", "kinds": ["propose"]')" "${over[@]}"
done
check "two of five nodes may lose their links to the leader" '.failed > 0.2 and .harms == []' "$healthy" \
    '{"at": "1ms", "do": "campaign", "node": "n1"}, '"$(at 4s cut '"from": "n1", "to": ["n4", "n5"], "both": true')" --set cluster.nodes=5
check "TCP's backoff after a power loss is no harm" '.failed > 0.2 and .wait < 1000 and .harms == []' "$healthy" \
    "$(at 6s crash '"node": "n1", "power": true, "for": "15s"')" --set 'clients[0].reconnect=1s'

build_library plain ''
own=(--backend "$folder/libplain.so" --set 'cluster.raft={}')
check "with a user's library, a drift hides no slow request" '.slowest > 400' $lossy \
    "$(at 4s clock-drift '"node": "all", "ppm": 1')" "${own[@]}" --seed 2
check "  and a client of only a paused follower is harmed" '.wait > 20000 and .harms != []' "$healthy" \
    "$(at 4s clock-drift '"node": "all", "ppm": 1'), $paused" "${own[@]}" --set 'clients[0].endpoints=n1'

# ---- idle time ----
power=$(jq -c '.timeline[0]' $rare)
check "a slow producer's waits for one partition are one outage" '.waits > 5 and .harms == []' $rare "$power"
check "  also with acks=0" '.failover > 5000 and .harms == []' $rare "$power" --set 'clients[0].produce.acks=0'
check "  and beside a consumer" '.failover > 5000 and (.harms | index("client-outage") | not)' $rare "$power" \
    --set 'clients[1]={"consume": {"topic": "t", "group": "g"}}'
for every in 200ms 1s; do
    check "a partition that stalls again and again is a harm, with a record every $every" '.harms | index("client-outage")' $rare "" \
        --set "clients[0].produce.every=$every" --set duration=120s \
        --set 'chaos=[{"every": "9s", "from": "10s", "do": "pause", "node": "partition-leader:t/0", "for": "5s"}]'
done
check "so is a producer that is cut off again and again" '.failover == null and (.harms | index("client-outage"))' $rare "" \
    --set 'clients[0].produce.every=100ms' --set 'topics[0].partitions=60' --set 'clients[0].at=n1' \
    --set 'chaos=[{"every": "8s", "from": "10s", "do": "hold", "kinds": ["produce"], "for": "5s"}]'
check "a partition is idle between a slow producer's records, while those of another producer hang" '.waits > 4 and .wait > 14000 and .harms == ["not-survived"]' \
    $rare "$(at 15s hold '"from": "n2", "kinds": ["produce"], "for": "14s"')" --set 'topics[0].partitions=1' \
    --set 'clients[1]={"produce": {"topic": "t", "every": "1s"}, "at": "n2"}' --set 'clients[0].produce.every=1200ms'
check "a slow producer's idle time between two outages is no backlog" '.waits > 1 and .slowest > 6000 and (.harms | index("backlog") | not)' \
    $rare "$(at 15s pause '"node": "partition-leader:t/0", "for": "8s"'), $(at 25500ms pause '"node": "partition-leader:t/0", "for": "8s"'),
    $(at 36s pause '"node": "partition-leader:t/0", "for": "8s"')" --set 'topics[0].partitions=1'
check "but slow replies to a slow client are one" '.harms | index("backlog")' "$healthy" "" --set 'clients[0].propose.every=2s' \
    --set 'network.links=[{"from": "n1", "both": true, "latency": "600ms"}]' --set 'clients[0].endpoints=n1'
check "a slow rotating client is idle until it tries a node that works" '.waits > 8 and .harms == []' "$healthy" \
    "$(at 10s drop '"kinds": ["propose"], "for": "30s"')" --set 'clients[0].propose.every=1s'

# ---- waits that needed a repair ----
repaired() { at "$1" "$2" "$3"', "for": "'"$4"'", "until_repaired": true'; }
slow=(--set 'clients[0].propose.every=2s')
check "a wait that merely spans the repair did not need it" '.wait > 1900 and .repaired == [] and .harms == []' "$healthy" \
    "$(repaired 6s crash '"node": "n1", "power": true' 8500ms)" "${slow[@]}"
check "a lost quorum needs the repair" '(.repaired | index("client")) and (.harms | index("not-survived"))' "$healthy" \
    "$(repaired 10s crash '"node": ["n1", "n2"]' 4s)"
expect "  and misses a longer limit" 1 "$program" run "$healthy" --objective 'client.wait_ms<=15s' \
    --set "timeline=[$(repaired 10s crash '"node": ["n1", "n2"]' 4s)]"
for length in 4s 700ms; do
    check "so does a client's only node, if it pauses for $length" '.repaired == ["client"]' "$healthy" \
        "$(repaired 10s pause '"node": "n1"' $length)" --set 'clients[0].endpoints=n1'
done
check "  or is cut off until a heal" '.repaired == ["client"]' "$healthy" \
    "$(repaired 10s isolate '"node": "n1"' 20s), {\"at\": \"13s\", \"do\": \"heal\"}" --set 'clients[0].endpoints=n1'
check "a wait beyond its limit needed the repair" '.repaired == ["client"]' "$healthy" \
    "$(repaired 10s pause '"node": "leader"' 25s)" --set 'clients[0].propose.ask=leader' --set 'clients[0].timeout=60s'
check "a producer that would have found the new leader did not" '.wait > 10000 and .repaired == []' $rare \
    "$(repaired 15s pause '"node": "partition-leader:t/0"' 20s)"
check "nor did one whose pause ended before the failover, but its wait is that of the rerun" '.repaired == [] and .wait > 30000 and .slowest < 5000' $rare \
    "$(repaired 15s pause '"node": "partition-leader:t/0"' 4s)"
check "  in which no record fails" '.failed == 0 and .harms == []' $rare "$(repaired 15s pause '"node": "partition-leader:t/0"' 1500ms)" \
    --set 'clients[0].produce.every=200ms'
check "no failover waits for the repair of a fault that held nothing up" '.failover > 500 and .repaired == []' "$healthy" \
    "$(at 10s crash '"node": "leader"'), $(repaired 2s clock-drift '"node": "all", "ppm": 1' 8500ms)"

plan rotating '{"seed": 2, "duration": "60s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "network": {"latency": "1ms"},
    "clients": [{"propose": {"every": "50ms", "ask": "any"}, "timeout": "60ms"}]}'
flapping_follower() { at 5s flap '"node": "follower", "down": "'"$1"'", "up": "'"$2"'"'; } # down, up
for down in 45ms 200ms; do
    check "a flap of $down on one follower accounts for the requests that time out there" '.failed > 0.03 and .harms == []' \
        "$folder/rotating.json" "$(flapping_follower $down 900ms)"
done
check "  and for its slow replies, which are no wait" '.slowest > 150 and .wait < 110' "$folder/rotating.json" \
    "$(flapping_follower 90ms 2s)" --set 'clients[0].timeout=5s'
check "so does a down phase that outlasts many requests" '.failed > 0.2 and .harms == []' "$folder/rotating.json" \
    "$(flapping_follower 10s 2s)" --seed 3
check "so do brief ones that lose half of the messages" '.failed > 0.1 and .harms == []' "$folder/rotating.json" \
    "$(flapping_follower 50ms 50ms)" --seed 1 --set 'clients[0].timeout=1s' --set network.transport=messages
check "failures during each failover belong to that failover" '.failed > 0.3 and .harms == []' "$folder/rotating.json" "" \
    --set 'chaos=[{"do": "disk-stall", "node": "leader", "for": "5s", "every": "6s"}]'
plan chance '{"seed": 16, "duration": "300s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.4"}},
    "network": {"latency": "1ms", "transport": "messages", "loss": 0.01}, "clients": [{"read": {"every": "100ms", "ask": "any"}, "timeout": "1s"}]}'
check "rare failures that fall together by chance are no harm" '.failed > 0.01 and .harms == []' "$folder/chance.json" ""
