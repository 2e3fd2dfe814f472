# Tests when a partition's leader counts as lost. "Partitions" in docs/measures.md has the rule.
. tests/cli/lib/claims.sh

# Runs the schedule lost-partition-leader.json, in which b1 leads t/0. Arguments: acks, replicas, faults, flags.
run()
{
    "$program" run tests/cli/schedules/lost-partition-leader.json --format json --set "clients[0].produce.acks=\"$1\"" \
        --set "topics[0].replication_factor=$2" --set "timeline=[$3]" "${@:4}" >"$folder/out" 2>"$folder/err"
}
# Each also requires that the first fault changed something.
fired='.actions[0].changed'
failover_is() { json_has "$fired and .metrics.failover_ms == $1"; }
partition_stays_led() { json_has "$fired and .metrics.\"partition.unavailable_ms\" == 0 and all(.outages[]; .subject != \"partition\")"; }
writes_blocked_for() { json_has ".metrics.\"partition.longest_outage_ms\" >= $1"; }
isolate() { echo '{"at": "15s", "do": "isolate", "node": "'"$1"'", "for": "'"$2"'"}'; }
cut_from() { echo '{"at": "15s", "do": "cut", "from": "b1", "to": '"$1"', "both": true, "for": "'"$2"'"}'; }
followers='["b2", "b3"]' controllers='["c1", "c2", "c3"]'

for acks in all 1 0; do
    run $acks 3 "$(isolate b1 5s)"
    holds "an isolated leader is lost with acks=$acks" failover_is 5000
done
run 1 3 "$(isolate b1 5s)"', {"at": "16s", "do": "crash", "node": '"$controllers"', "for": "9s"}'
holds "  and stays lost if all controllers crash" json_has '.metrics."partition.unavailable_ms" == 5000'
run all 3 "$(cut_from "$followers" 5s)"
holds "a leader that loses only its followers is lost with acks=all" failover_is 5000
for acks in 1 0; do
    run $acks 3 "$(cut_from "$followers" 5s)"
    holds "  but not with acks=$acks" partition_stays_led
done

for elector in kraft chronik-2.2.3 fixed; do
    run all 2 "$(isolate b2 20s)" --set elector.rules=$elector
    holds "an isolated follower is no lost leader for the elector $elector" partition_stays_led
    holds "  although it blocks writes" writes_blocked_for 20000
done
power_off='{"at": "15s", "do": "crash", "node": "b2", "power": true, "for": "20s"}'
run all 2 "$power_off"', {"at": "16s", "do": "cut", "from": "b1", "to": "b2", "both": true, "for": "10s", "optional": true}'
holds "nor is a cut link to a follower that is down" partition_stays_led
for follower in b2 b3; do # b1 and the other follower remain a quorum
    run all 2 "$(isolate $follower 20s)" --set "cluster.nodes=[\"b1\", \"b2\", \"b3\"]" --set cluster.controllers=null \
        --set 'topics[0].partitions=3'
    holds "with combined nodes, isolating $follower costs only its own partition a leader" \
        json_has "$fired and ([.partitions.episodes[] | select(.cause != \"start\") | .lost] | unique) == [\"$follower\"]"
done

# ---- a leader that loses only the controllers ----

episode='(.partitions.episodes[] | select(.lost == "b1"))'
for acks in all 1 0; do
    run $acks 3 "$(cut_from "$controllers" 20s)"
    holds "its failover counts from the fault, while writes go on with acks=$acks" json_has \
        "$episode as \$e | \$e.at_ms == 15000 and \$e.leader != \"b1\" and .metrics.failover_ms == \$e.total_ms and
         \$e.total_ms - \$e.writes_went_on_ms < 1000 and .metrics.\"partition.unavailable_ms\" < 1000"
done
run all 3 "$(cut_from "$controllers" 20s)" --format text
tells "  and the run says so" "Writes to t/0 went on"
run all 3 "$(cut_from "$controllers" 20s)" --set 'clients[0].produce.until=14s'
holds "  but not if nothing was written" json_has "$episode | .total_ms > 5000 and .writes_went_on_ms == null"
run all 3 "$(cut_from "$controllers" 20s)"', {"at": "16s", "do": "delay", "from": "b1", "to": "b2", "add": "3s", "for": "4s"}'
holds "  or if the writes stalled" json_has "$episode | .total_ms > 5000 and .writes_went_on_ms == null"
run all 3 "$(cut_from "$controllers" 3s)"
holds "it is not lost if it is not replaced" partition_stays_led
run all 1 "$(isolate b1 16s)" --set 'topics[0].min_insync_replicas=1'
holds "if it is elected again, its failover and its downtime end together" \
    json_has '[.outages[] | select(.subject == "partition" or .subject == "writes") | .end_ms] | length == 2 and min == max'

# The controller fences its own broker while it is isolated, and can commit that only after the repair.
plan late '{"duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}}, "network": {"latency": "2ms"},
    "elector": {"timeout": "3s", "heartbeat": "1s", "rules": "kraft"}, "topics": [{"name": "t", "partitions": 3, "replication_factor": 3}],
    "clients": [{"produce": {"topic": "t", "every": "500ms", "acks": "all"}}],
    "timeline": [{"at": "2s", "do": "heartbeat-stop", "node": "leader", "for": "4s"},
                 {"at": "4300ms", "do": "isolate", "node": "leader", "for": "800ms"}]}'
"$program" run "$folder/late.json" --seed 1 --format json >"$folder/out"
holds "a decision that is committed after an outage continues that outage" \
    json_has '[.partitions.episodes[] | select(.cause != "start") | [.outcome, .at_ms]] == [["elected", 4300]]'

# ---- the offsets topic, which b2 leads ----

offsets() { echo 'topics[1]={"name": "__consumer_offsets", "partitions": 1, "replication_factor": '"$1"'}'; }
run all 3 '{"at": "15s", "do": "crash", "node": "b2", "for": "15s"}' --set "$(offsets 3)"
holds "without a consumer, the offsets topic has no failover" \
    json_has '.metrics.failover_ms == null and any(.outages[]; .subject == "coordinator" and .cause == "leader")'
run all 3 '{"at": "15s", "do": "crash", "node": "b2"}' --set "$(offsets 1)"
holds "  but its loss is still a harm" json_has 'any(.harms[]; .name == "clients-unserved")'
run all 3 '{"at": "15s", "do": "crash", "node": "b2", "for": "15s"}' --set "$(offsets 3)" \
    --set 'clients[0].produce.topic="__consumer_offsets"'
holds "if a client produces to it, it is an ordinary topic" json_has '.metrics.failover_ms > 5000'
