# Tests Kafka consumers in scenarios, verdicts, CI gates and explanations. In the scenario below, n2 is the coordinator
# of group g2, but not of g0.
. tests/cli/lib/claims.sh

plan groups '{"duration": "40s", "cluster": {"nodes": 3, "raft": {"preset": "kafka"}},
  "network": {"latency": "1ms"}, "topics": [{"name": "orders", "partitions": 6}],
  "clients": [{"produce": {"topic": "orders", "every": "200ms"}},
    {"consume": {"topic": "orders", "group": "g0"}}, {"consume": {"topic": "orders", "group": "g2"}}],
  "timeline": [{"at": "10s", "do": "crash", "node": "n2"}]}'
file=$folder/groups.json
one=offsets.topic.replication.factor=1

# Runs the scenario and checks a Python condition. The condition can use the variables `light` (the verdict's colour:
# green, amber or red), `harms` (each harm's text by its name) and `m` (the metrics).
# Arguments: test name, condition, values for --set.
check_run()
{
    local change flags=()
    for change in "${@:3}"; do flags+=(--set "$change"); done
    "$program" run "$file" "${flags[@]}" --format json >"$folder/out" 2>"$folder/err"
    holds "$1" python3 -c "import json
run = json.load(open('$folder/out'))
light, m, harms = run['light'], run['metrics'], {harm['name']: harm['text'] for harm in run['harms']}
assert ($2), (light, harms, {name: m[name] for name in m if name.startswith(('consume', 'client'))})"
}

refused "a group has one member" 'duplicate group "g0"' run "$file" --set 'clients[2].consume.group=g0'
refused "a consumer needs a producer" "nothing to read" run "$file" --set 'clients[0]=null'
refused "the offsets topic needs enough brokers" "3 replicas on 2 brokers" run "$file" --set cluster.nodes=2
refused "clients cannot use the offsets topic" "internal topic" \
    run "$file" --set 'clients[1].consume.topic=__consumer_offsets'
refused "an offsets setting needs a consumer" "affects only consumers" run "$file" --set 'clients=[]' --set "$one"

printf '%s\n' offsets.topic.{replication.factor=2,num.partitions=5} min.insync.replicas=2 default.replication.factor=3 \
    >"$folder/server.properties"
expect "a settings file is read" 1 "$program" run "$file" -v --settings "$folder/server.properties"
tells "only min.insync.replicas applies to both topics" "orders (6 partitions, RF 3, min ISR 2)" \
    "__consumer_offsets (5 partitions, RF 2, min ISR 2)"

check_run "the first join is no outage" 'light == "green" and m["consume.stall_ms"] < 100' timeline=null
check_run "a late consumer has not waited for earlier records" 'light == "green" and m["client.wait_ms"] < 2000' \
    timeline=null 'clients[1].consume.from=30s'
check_run "a consumer that has left does not wait" 'light == "green" and m["consume.stall_ms"] < 100' \
    timeline=null 'clients[1].consume.until=8s'
check_run "records of two producers may be stored out of order" 'light == "green" and m["consume.stall_ms"] < 1000' \
    timeline=null 'network.latency={"uniform": ["1ms", "40ms"]}' 'clients[0].produce.until=20s' \
    'clients[3]={"produce": {"topic": "orders", "every": "200ms", "until": "20s"}}'
check_run "records that were never stored keep no consumer waiting" 'm["consume.stopped_groups"] == 0 and
    m["produce.stall_ms"] > 25000' 'clients[0].at=n1' 'timeline[0]={"at": "10s", "do": "drop", "kinds": ["produce"]}'
check_run "an idle offsets partition with an unreachable follower is no outage" '"clients-unserved" not in harms' \
    duration=70s 'timeline[0]={"at": "10s", "do": "cut", "from": "n1", "to": "n2", "both": true}'
check_run "a group that never reads is unserved" '"group g0 never" in harms["clients-unserved"]' \
    timeline=null 'clients[1].consume.until=3s'
check_run "three offsets replicas survive the crash, and add nothing to the partitions' figures" \
    'light == "green" and m["consume.stopped_groups"] == 0 and m["partition.leader_changes"] == 2 and
    m["consume.stalled_partitions"] == m["produce.stalled_partitions"] == 6'
check_run "with one offsets replica, the dead coordinator's group stops reading the moved partitions" \
    '"group g2 received nothing" in harms["clients-unserved"] and m["consume.stopped_groups"] == 1 and
    m["client.wait_ms"] == m["consume.stall_ms"] > 28000' "$one"
check_run "a group that still reads without its coordinator is not green" \
    '"group g2 could not commit" in harms["clients-unserved"]' "$one" 'topics[0].partitions=1'
check_run "an only offsets replica that returns has not survived the crash" '"offsets topic" in harms["not-survived"]' \
    "$one" 'timeline[0].for=15s'
check_run "an offsets partition that no listed group uses is explained" \
    '"groups outside this scenario" in harms["clients-unserved"]' "$one" 'clients[2]=null'
check_run "the offsets topic leaves with the last consumer" 'light == "green"' 'topics[0].partitions=3' 'clients=[]'
check_run "a fault that misses a consumer says how to place it" '"bypass the network" in harms["fault-not-fired"]' \
    'timeline[0]={"at": "10s", "do": "drop", "kinds": ["consume"]}'

# Each fetch brings at most 1 MiB, and takes 800 ms.
far=(network.bandwidth=1Gbit/s 'topics[0].partitions=1' 'clients[2].at=n3'
    'timeline[0]={"at": "10s", "do": "delay", "kinds": ["consume_reply"], "add": "800ms"}')
check_run "a consumer that falls behind has a backlog" '"group g2 lagged" in harms["backlog"] and m["client.wait_ms"] > 10000' \
    "${far[@]}" 'clients[0].produce.size=500kB'
check_run "a distant consumer that keeps up has none" 'light == "green"' "${far[@]}" 'clients[0].produce.size=100kB'

silent=(duration=120s 'clients[2].at=n3' 'timeline[0]={"at": "10s", "do": "drop", "kinds": ["group"]}')
check_run "a group that cannot reach its coordinator is unserved" \
    '"group g2 could not commit" in harms["clients-unserved"]' "${silent[@]}"
check_run "frequent waits for the coordinator are an outage" '"client-outage" in harms' duration=300s 'clients[2].at=n3' \
    'timeline=[]' 'chaos=[{"every": "40s", "until": "250s", "do": "drop", "kinds": ["group"], "for": "30s"}]'
for end in 'timeline[0].for=80s' 'clients[2].consume.until=90s'; do
    check_run "that outage still counts after $end" '"group g2 could not commit" in harms["client-outage"]' "${silent[@]}" "$end"
done
check_run "a brief silence of the coordinator is no harm" 'light == "green"' "${silent[@]}" 'timeline[0].for=8s'

check_run "a partition that stays unwritable keeps its consumers waiting" \
    'm["consume.stall_ms"] > 29000 and m["consume.stalled_partitions"] == 6' 'topics[0].min_insync_replicas=3' 'timeline[0].do=stop'

for at in 25s 37s; do
    check_run "a pause at $at is an ordinary failover, wherever the run ends" 'light == "green"' \
        "timeline[0].at=$at" 'timeline[0].do=pause'
    check_run "after a cut at $at, the extra time names the client that still waits" \
        '"received nothing" in harms["clients-unserved"]' "timeline[0].at=$at" 'timeline[0].do=isolate'
done

expect "a settings file is read without consumers" 0 \
    "$program" run "$file" --set 'clients=[]' --settings "$folder/server.properties"
tells "its offsets settings are listed as unused" "not used: offsets.topic.replication.factor" offsets.topic.num.partitions
sed 's/num.partitions=.*/num.partitions=17/' "$folder/server.properties" >"$folder/changed.properties"
expect "and a change to them is not judged" 6 "$program" compare "$file" --both 'clients=[]' --runs 2 \
    --settings "$folder/server.properties" --settings "$folder/changed.properties"

expect "one offsets replica fails the comparison" 1 "$program" compare "$file" --set "$one" --strict --runs 12
expect "a baseline is saved" 0 "$program" baseline save "$file" --runs 12
expect "one offsets replica fails the test" 1 "$program" test --skip standard-faults "$file" --set "$one" --runs 12
expect "the stopped group is explained" 0 "$program" explain "$file" --set "$one"
tells "the explanation names the coordinator" "for its coordinator" "the leader of __consumer_offsets/"
holds "the advice is to replicate the offsets" advised "offsets.topic.replication.factor = 3"
expect "a dead offsets partition without a group is explained" 0 "$program" explain "$file" --set "$one" --set 'clients[2]=null'
holds "  and more replicas are advised for it" eval 'says "unavailable for the last 95.6 s" && advised "offsets.topic.replication.factor = 3"'
