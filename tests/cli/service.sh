# Tests that a run is green only if its clients were served, apart from waits during ordinary failovers.
. tests/cli/lib/claims.sh

# Checks that a run has exactly the expected harms. Arguments: test name, space-separated harms, scenario name, flags.
check_harms()
{
    "$program" run "$folder/$3.json" "${@:4}" --format json >"$folder/json"
    "$program" run "$folder/$3.json" "${@:4}" >"$folder/out"
    holds "$1" diff <(echo "$2") <(jq -r '[.harms[].name] | join(" ")' "$folder/json")
}
# Checks a jq condition on a metric of the last check_harms run. Arguments: metric, condition.
metric_satisfies() { jq -e ".metrics[\"$1\"] | $2" "$folder/json"; }
# Checks the exit status of a run with --strict. Arguments: test name, exit status, scenario name, flags.
check_strict_run() { expect "$1" "$2" "$program" run "$folder/$3.json" --strict "${@:4}"; }
# Writes a scenario for three etcd nodes in three zones. Arguments: name, duration, clients, additional JSON keys.
write_etcd_scenario()
{
    plan "$1" '{"duration": "'"$2"'", "network": {"latency": "1ms"}, "clients": ['"$3"'],
        "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}, "zones": {"a": ["n1"], "b": ["n2"], "c": ["n3"]}}'"${4:+, $4}"'}'
}
# Writes a scenario for three Kafka brokers and one controller.
# Arguments: name, duration, clients, additional JSON keys.
write_kafka_scenario()
{
    plan "$1" '{"duration": "'"$2"'", "network": {"latency": "1ms"}, "clients": ['"$3"'], "elector": {"rules": "kraft"},
        "cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.3"}},
        "topics": [{"name": "t", "partitions": 2, "replication_factor": 3, "min_insync_replicas": 2}]'"${4:+, $4}"'}'
}
writer='{"propose": {"every": "250ms"}, "timeout": "1s"}'
placed='{"propose": {"every": "250ms", "ask": "leader"}, "timeout": "1s", "at": "zone:b"}'
producer='{"produce": {"topic": "t", "every": "500ms", "from": "5s"}}'

# ---- ordinary failovers ----

write_etcd_scenario crash 30s "$writer" '"timeline": [{"at": "10s", "do": "crash", "node": "leader"}]'
check_harms "an ordinary failover of a leader is no harm" "" crash
write_kafka_scenario broker 90s "$producer" '"timeline": [{"at": "10s", "do": "crash", "power": true, "node": "partition-leader:t/0"}]'
check_harms "nor is that of a silent broker, for which the producer waits its timeout" "" broker
write_etcd_scenario seldom 200s '{"propose": {"every": "40s"}, "timeout": "1s"}' '"timeline": [{"at": "79.5s", "do": "crash", "node": "leader"}]'
check_harms "nor one lost request of a client that sends seldom" "" seldom
plan mute '{"duration": "12s", "cluster": {"nodes": 3}, "clients": [{"propose": {"every": "4s", "ask": "leader"}}],
    "timeline": [{"at": "5s", "do": "crash", "node": "leader"}]}'
expect "  even without replies, when it needs several requests to find the leader" 0 "$program" sweep "$folder/mute.json" --runs 40 --strict
write_etcd_scenario late 40s '{"propose": {"every": "250ms", "from": "25s"}, "timeout": "1s"}'
late='cluster.overrides={"n1": {"start": "15s"}, "n2": {"start": "20s"}}'
check_harms "nor a cluster whose nodes are started one by one" "" late --set "$late"
check_harms "  even if a client sends meanwhile, which is its cold start" "" late --set "$late" --set 'clients[0].propose.from=0s'

# ---- an outage that has healed ----

write_etcd_scenario cut 100s "$placed" '"timeline": [{"at": "10s", "do": "isolate", "node": "zone:b", "for": "60s"}]'
check_harms "a client that was cut off for a minute is a harm" "client-outage not-survived" cut
holds "  in the headline" says_like "WARN the client was not served for (1 min|6[0-9.]+ s)"
holds "  and in its metrics" metric_satisfies client.unserved_ms '. > 59000 and . < 65000'
check_strict_run "  it fails a strict run" 1 cut
check_strict_run "  a check that bounds the wait allows it" 0 cut --set 'expect={"client.wait_ms": "<= 70s"}'
check_strict_run "  a bound on the leader's outages does not" 1 cut --set 'expect={"outage.longest_ms": "<= 70s"}'
check_strict_run "  nor one of a window without it" 1 cut --set 'windows={"end": ["80s", "100s"]}' \
    --set 'expect={"client.wait_ms@end": "<= 70s"}'
check_harms "  a long timeout of the client does not hide it" "client-outage not-survived" cut --set 'clients[0].timeout=90s'
check_harms "  but it adds up to 10 s to the limit" not-survived cut --set 'clients[0].timeout=10s' \
    --set 'timeline=[{"at": "10s", "do": "drop", "kinds": ["call"], "for": "12s"}]'
check_strict_run "  a check that nothing is read does not expect it" 1 cut --set 'expect={"read.count": "== 0"}'
check_harms "  a client that gives up before it heals was never served again" clients-unserved cut --set 'clients[0].propose.until=50s'
check_harms "  a much longer run does not hide it" "client-outage not-survived" cut --set duration=20min
check_harms "reads count like commands" "client-outage not-survived" cut --set cluster.raft.read=index \
    --set 'clients=[{"read": {"every": "250ms", "ask": "leader"}, "timeout": "1s", "at": "zone:b"}]'
tells "  in their own words" "the client could not read for"
check_harms "a long outage of the leader is also one of its clients" "long-outage client-outage not-survived" cut \
    --set 'timeline=[{"at": "10s", "do": "crash", "node": ["n1", "n3"], "for": "40s"}]'
check_harms "  also if one node has a long timeout" "long-outage client-outage not-survived" cut --set 'cluster.overrides={"n2": {"election_ticks": 200}}' \
    --set 'timeline=[{"at": "10s", "do": "crash", "node": ["n1", "n3"], "for": "40s"}]'

write_kafka_scenario below 150s "$producer" '"timeline": [{"at": "10s", "do": "stop", "node": ["b1", "b2"], "for": "100s"}]'
check_harms "a partition below min ISR is a harm" "client-outage not-survived" below
tells "  and is named" "acknowledged no writes for"
check_harms "  also without a producer" "client-outage not-survived" below --set 'clients=[]'
check_harms "  or after its producer has stopped" "client-outage not-survived" below --set 'clients[0].produce.until=8s'
check_harms "  but not for one that needs only the leader" "" below --set 'clients[0].produce.acks=1'
check_harms "a producer with acks=0 is served by a leader that stores its records" "" below --set 'clients[0].produce.acks=0'
check_harms "  and unserved if none reaches one" clients-unserved below --set 'clients[0].produce.acks=0' \
    --set 'clients[0].at=c1' --set 'timeline=[{"at": "10s", "do": "drop", "kinds": ["produce"]}]'
check_strict_run "a bound on the partition's outage allows the harm" 0 below --set 'expect={"partition.longest_outage_ms": "<= 2min"}'

check_harms "a partition that falls below min ISR just before the end is a harm" clients-unserved below --set duration=10100ms \
    --set 'topics[0].min_insync_replicas=3' --set 'timeline=[{"at": "10s", "do": "crash", "node": "b3"}]' \
    --set 'topics[0].partitions=1' --set 'clients=[]'

# ---- many short outages, failures and a backlog ----

write_kafka_scenario loop 400s "" '"chaos": [{"every": "20s", "until": "370s", "do": "crash", "node": "partition-leader:t/0", "for": "12s"}]'
check_harms "many ordinary outages are a harm" client-outage loop
holds "  and are counted" says_like "was unavailable for writes for [0-9.]+ s across [0-9]+ outages"
check_harms "  a few are not" "" loop --set 'chaos[0].every=120s'
check_strict_run "  a bound on the longest does not allow them" 1 loop --set 'expect={"partition.longest_outage_ms": "<= 15s"}'

write_etcd_scenario mixed 120s "" '"chaos": [{"every": "4s", "until": "90s", "do": "crash", "node": "leader", "for": "2s"}],
    "timeline": [{"at": "100s", "do": "pause", "node": "all", "for": "12s"}]'
longest='expect={"outage.longest_ms": "<= 20s"}'
check_strict_run "a bound on the longest outage allows one long outage" 0 mixed --set "$longest" --set 'chaos=[]'
check_strict_run "  but not many short ones beside it" 1 mixed --set "$longest"
check_strict_run "  which a bound on their total allows" 0 mixed --set 'expect={"outage.total_ms": "<= 60s"}'
check_strict_run "a bound on the number of failovers allows no long outage" 1 mixed --set 'expect={"failover.total_ms.count": "<= 200"}'

write_etcd_scenario lossy 60s '{"propose": {"every": "100ms", "ask": "any"}, "timeout": "1s"}' \
    '"timeline": [{"at": "10s", "do": "drop", "kinds": ["propose"], "probability": 0.5}]'
check_harms "a third of the requests failing is a harm" requests-failed lossy
holds "  with their share" metric_satisfies client.failed_share '. > 0.25 and . < 0.35'
check_strict_run "  a bound on that share allows it" 0 lossy --set 'expect={"client.failed_share": "<= 40%"}'
check_harms "  for the time of a failover it is none" "" lossy --set 'timeline[0].for=3s'

write_etcd_scenario bursts 200s '{"propose": {"every": "20ms", "ask": "leader"}, "timeout": "500ms", "at": "zone:a"}' \
    '"chaos": [{"every": "5s", "until": "190s", "do": "drop", "kinds": ["call"], "for": "900ms"}]'
check_harms "so are many bursts of failures that are each too short for an outage" requests-failed bursts

write_etcd_scenario delayed 60s "${placed/1s/9s}" \
    '"timeline": [{"at": "10s", "do": "delay", "kinds": ["call_reply"], "add": "3s", "probability": 0.9, "for": "40s"}]'
check_harms "a few quick answers do not hide that most are slow" backlog delayed
write_kafka_scenario queue 80s '{"produce": {"topic": "t", "every": "100ms", "from": "5s", "size": "1MB"}}'
check_harms "a producer that sends more than the network carries is a harm" backlog queue --set network.bandwidth=20Mbit/s
holds "  and its wait is the latency of its records" metric_satisfies client.wait_ms '. > 15000'
check_harms "  with enough bandwidth it is none" "" queue --set network.bandwidth=1Gbit/s
write_etcd_scenario commits 80s '{"propose": {"every": "50ms", "size": "100kB", "ask": "leader"}}'
check_harms "a backlog of commands is found without answers" backlog commits --set network.bandwidth=14Mbit/s \
    --set cluster.raft.election_ticks=50

# ---- the cold start ----

write_etcd_scenario quiet 20s "$writer"
check_harms "a run without a fault" "" quiet --set cluster.startup=2s
holds "  has the client's wait for the first leader apart" metric_satisfies client.cold_start_wait_ms '. > 500'
holds "  from its later waits" metric_satisfies client.wait_ms '. < 50'

# ---- unplanned elections ----

write_etcd_scenario syncs 600s '{"propose": {"every": "250ms", "ask": "leader"}, "timeout": "1s"}' \
    '"disk": {"fsync": {"mixture": [[0.99, "3ms"], [0.01, "2500ms"]]}}'
check_harms "elections that the cluster's own disks cause are term churn" "long-outage requests-failed term-churn" syncs
tells "  and are called unplanned" "unplanned elections in 600 s"
unplanned=$(jq '.metrics["elections.unplanned"]' "$folder/json")
expect "sweep counts them" 0 "$program" sweep "$folder/syncs.json" --seeds 1..1
tells "  as run does" "UNPLANNED ELECTIONS $unplanned in"
check_harms "elections that chaos causes" "" quiet --set duration=600s \
    --set 'chaos=[{"every": "60s", "do": "crash", "node": "leader", "for": "10s"}]'
holds "  are not unplanned" metric_satisfies elections.unplanned '. == 0'
