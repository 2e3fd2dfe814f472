# Tests that explain tells the outage of the right partition, with its own figures and only the events that occurred.
. tests/cli/lib/claims.sh

# Explains a run of three brokers and three controllers. Arguments: topic keys, timeline entries, flags.
explain_kafka() {
    plan kafka '{"duration": "70s", "network": {"transport": "tcp", "latency": "1ms"},
        "cluster": {"nodes": ["b1", "b2", "b3", "c1", "c2", "c3"], "controllers": ["c1", "c2", "c3"], "raft": {"preset": "kraft-4.3"}},
        "topics": [{"name": "t", '"$1"'}],
        "clients": [{"produce": {"topic": "t", "every": "200ms", "from": "5s"}}], "timeline": ['"$2"']}'
    COLUMNS=80 "$program" explain "$folder/kafka.json" --runs 1 --jobs 1 "${@:3}" >"$folder/out" 2>"$folder/err"
}
crash() { printf '{"at": "%s", "do": "crash", "node": "%s", "for": "%s"}' "$@"; }

explain_kafka '"partitions": 6' "$(crash 10s b1 40s), $(crash 15s b2 40s)" --set acks=1
holds "a second crash is told, with the election of the dead broker" \
    says_like "b1 crashed .* b2 crashed .* b2 was elected, although it was down.* b2's session expired.* b3 was elected"
holds "  the text fits 80 columns" fits
holds "  and leaves out the other partitions' failovers" lacks "being replaced"
"$program" explain "$folder/kafka.json" --runs 1 --jobs 1 --set acks=1 -v >"$folder/out"

explain_kafka '"partitions": 6' "$(crash 10s b1 40s), $(crash 15s b2 40s)" --set acks=1 --format json
holds "  JSON lists apart the partitions that lost one leader but recovered at different times" \
    jq -e '.timeline.partition == "t/0" and .partition_outages[0].partition == "t/0" and ([.partition_outages[] | select(.from_ms == 10000)] | length == 2)' "$folder/out"

explain_kafka '"partitions": 6, "min_insync_replicas": 2' '{"at": "10s", "do": "stop", "node": "b3", "for": "45s"}, '"$(crash 25s b2 15s)"
holds "a broker that was down for longer than its session is not refused" eval 'says "b2 restarted" && lacks "old session"'
tells "  the ISR is too small" "below min.insync.replicas (2)"

explain_kafka '"partitions": 2, "replication_factor": 1' '{"at": "10s", "do": "stop", "node": "b1", "for": "50s"}'
holds "an only replica that is down neither waits for its session nor rejects writes" \
    eval 'says "the replication factor is 1" "b1 restarted" && lacks -E "old session|rejected"'

explain_kafka '"partitions": 4, "min_insync_replicas": 2' '{"at": "10s", "do": "cut", "from": "b1", "to": ["b2", "b3"], "both": true, "for": "20s"}'
holds "the timeline is about the verdict's partition" says_like "^WARN (t/[0-3]) had a leader that reached no follower .* TIMELINE OF \1 "

explain_kafka '"partitions": 3, "min_insync_replicas": 2' '{"at": "10s", "do": "isolate", "node": "b1", "for": "15s"}'
holds "without a harm, it is about the longest wait" \
    says_like "^PASS.* TIMELINE OF t/. .* A write was acknowledged, after a wait of 1[0-9.]* s"
holds "  which the head does not list like a harm" lacks -E "^also"

explain_kafka '"partitions": 3' '{"at": "10s", "do": "stop", "node": "each:broker", "every": "15s", "for": "10s"}' --set duration=90s \
    --set 'clients=[]'
holds "a handover has the verdict's length" \
    says_like "longest failover took ([0-9.]* ms);.* For \1, the leader of t/. was being replaced"

explain_kafka '"partitions": 1, "replication_factor": 1' '{"at": "10s", "do": "reassign", "topic": "t", "to": ["b3"]}' --set 'clients=[]'
holds "a reassignment is no unclean election" eval 'says "b3 was elected to complete the reassignment" && lacks "not in the ISR"'

explain_kafka '"partitions": 1, "replication_factor": 2' \
    '{"at": "10s", "do": "reassign", "topic": "t", "to": ["b3", "b2"]}, {"at": "20s", "do": "crash", "node": ["b2", "b3"], "for": "30s"}'
tells "an earlier reassignment is listed, and so are the sessions of its replicas" "The reassignment of t/0" "b3's session expired"

unclean='"partitions": 1, "replication_factor": 2, "unclean_leader_election": true'
explain_kafka "$unclean" "$(crash 10s b2 25s), $(crash 28s b1 40s)" --set acks=1
holds "lost records follow the unclean election" says_like "b2 crashed .* b1 crashed .* not in the ISR.* b2's log lacked [0-9]* acknowledged"
holds "  which is their only stated reason" lacks "With acks=1"

long=payments.settlement.instructions.eu-west-1.v2
explain_kafka "$unclean" "$(crash 10s b2 25s), $(crash 28s b1 40s)" --set "topics[0].name=$long" --set "clients[0].produce.topic=$long" --format json
holds "a long topic name stays whole" jq -e --arg name "$long/0" '.timeline.partition == $name and .records_lost[0].what == $name' "$folder/out"

explain_kafka '"partitions": 1, "min_insync_replicas": 3' '{"at": "10s", "do": "stop", "node": "b3"}' \
    --set 'chaos=[{"from": "13s", "until": "24s", "every": "2s", "do": "pause", "node": "b2", "for": "100ms"}]'
tells "a repeated event is folded" "In all, the process pause (chaos[0]) happened 5 times up to 23.000 s."

beyond_sample || exit 0
explain_kafka '"partitions": 1' '{"at": "10s", "do": "isolate", "node": "b1"}, {"at": "14s", "do": "crash", "node": "leader"},
    {"at": "15s", "do": "crash", "node": "b1"}'
holds "a dead broker does not wait for the old controller" eval 'says "session expired" && lacks "still waiting"'

explain_kafka '"partitions": 1' '{"at": "10s", "do": "cut", "from": "b1", "to": ["b2", "b3"], "both": true, "for": "20s"}'
holds "TCP's retransmission explains the time from a link's return to the first write" \
    says_like "link failure .* until 30.000 s .* 3[67].[0-9]* s The fetch .* because a TCP packet was lost 8 times.* A write was acknowledged"

explain_kafka '"partitions": 1, "replication_factor": 1' '{"at": "10s", "do": "stop", "node": "b1"}' --format json
holds "JSON has the time of each row" \
    jq -e 'any(.timeline.words[]; .at_ms == 10000 and (.text | contains("b1 got SIGTERM")))' "$folder/out"

explain_kafka '"partitions": 1, "replication_factor": 1' '{"at": "10s", "do": "isolate", "node": "b1", "for": "25s"}' \
    --set 'clients[0].at=c1' --set cluster.raft.preset=kraft-4.0
holds "a longer session that only keeps a leader that no client reaches says that the harm is left" \
    advised "Lengthen the session" "Harm left"

explain_kafka '"partitions": 1' '{"at": "10s", "do": "isolate", "node": ["c1", "b1"], "for": "30s"}, '"$(crash 10s c2 25s)" -v
holds "steps for a quorum that has returned are for next time, and name only the absent voters" \
    eval 'says "QUORUM BACK SOONER NEXT TIME" "at least one of c1 and c2" && lacks "QUORUM AGAIN"'

explain_kafka '"partitions": 3' '{"at": "10s", "do": "drop", "kinds": ["produce_reply"], "to": "b1", "both": true, "for": "21s"}' \
    --set 'clients[0].at=c1' --set network.transport=messages
holds "a wait for replies ends with the first acknowledgement" \
    says_like "For 25[.0-9]* s, b1's replies did not reach the producer.* acknowledged, after a wait of 25"

explain_kafka '"partitions": 1, "replication_factor": 1' '{"at": "10s", "do": "cut", "from": "b1", "to": ["c1", "c2", "c3"], "both": true, "for": "40s"},
    {"at": "11s", "do": "pause", "node": "b1", "for": "10s"}'
holds "a fenced leader that acknowledges writes is not said to be absent" \
    says_like "apart from a deposed one.* b1 still acted as the leader, and acknowledged [0-9]+ writes until"

explain_kafka '"partitions": 1' '{"at": "10s", "do": "cut", "from": "b1", "to": ["b2", "b3", "c1", "c2", "c3"], "both": true, "for": "25s"}' --set acks=1
holds "a loss that grows is counted at its start and at its end, and told up to the truncation" \
    says_like "b2's log lacked [0-9]{2} acknowledged records.* b1 still acted .* b2's log lacked [0-9]{3} acknowledged records in all.* b1's log was truncated"

explain_kafka '"partitions": 1, "replication_factor": 2' '{"at": "10s", "do": "crash", "node": "b2"}, {"at": "25s", "do": "crash", "node": "b1"}'
holds "unclean elections are not named if every replica is down" says "No replica could be elected."
explain_kafka '"partitions": 1, "replication_factor": 2' "$(crash 10s b2 17s)"', {"at": "25s", "do": "crash", "node": "b1"}'
tells "  but they are if a replica outside the ISR runs" "No replica could be elected (unclean.leader.election.enable is false)"

explain_kafka '"partitions": 1' '{"at": "10s", "do": "disk-stall", "node": "b1", "for": "20s"}'
holds "a stalled disk has no row on what the controller might notice" eval "says \"waited for b1's disk\" && lacks notice"

explain_kafka '"partitions": 1, "min_insync_replicas": 2' '{"at": "10s", "do": "stop", "node": ["b2", "b3"], "for": "30s"}' --set 'clients[0].produce.every=7s'
holds "a time without enough replicas is not called a time without acknowledgements" says_like "^WARN t/0 was unavailable for writes for"

explain_kafka '"partitions": 1' '{"at": "10s", "do": "crash", "node": "b1", "power": true}'
holds "a producer's wait for a dead leader is told after the election" \
    says_like "b2 was elected.* the producer still waited for the old leader b1 .request.timeout.ms is 30 s."

pauses=$(for at in 11 12 13 14 15 16 17 30 31 32 33; do printf '{"at": "%ss", "do": "pause", "node": "b3", "for": "100ms"},\n' "$at"; done)
explain_kafka '"partitions": 1, "min_insync_replicas": 3' "$(crash 10s b2 30s), $pauses"'{"at": "24s", "do": "pause", "node": "b1", "for": "100ms"},
    {"at": "26s", "do": "disk-slow", "node": "b3", "fsync": "20ms", "for": "14s"}'
tells "a long timeline keeps every fault, with its end" \
    "rows are left out" "24.000 s b1 was paused until 24.100 s" "26.000 s b3's disk was slow until 40.000 s"

explain_kafka '"partitions": 1' "$(crash 10s b1 20s)" --format json
holds "JSON's timeline names the fault" \
    jq -e '.timeline.words[0] | .at_ms == 10000 and (.text | contains("b1 crashed"))' "$folder/out"

plan flap '{"duration": "120s", "network": {"transport": "tcp", "latency": {"uniform": ["1ms", "3ms"]}}, "elector": {"rebalance": "20s"},
    "cluster": {"nodes": ["b1", "b2", "b3", "b4", "c1", "c2", "c3"], "controllers": ["c1", "c2", "c3"], "raft": {"preset": "kraft-4.3"}},
    "topics": [{"name": "orders", "partitions": 4, "min_insync_replicas": 2}],
    "clients": [{"produce": {"topic": "orders", "every": "200ms"}}, {"consume": {"topic": "orders", "group": "g1"}}],
    "timeline": [{"at": "10s", "do": "flap", "node": "b1", "for": "60s", "down": "12s", "up": "6s"}, {"at": "40s", "do": "elect", "topic": "orders"},
    {"at": "45s", "do": "disk-slow", "node": "b3", "for": "20s", "fsync": "200ms"}]}'
"$program" explain "$folder/flap.json" --runs 1 --jobs 1 >"$folder/out"
holds "of a series of outages, the longest is told" says_like "across [0-9]+ outages.* Group g1 received records, after a wait of"

plan handover '{"duration": "25s", "seed": 3, "disk": {"fsync": {"uniform": ["1ms", "4ms"]}},
    "network": {"transport": "tcp", "latency": {"lognormal": ["1ms", 0.2]}},
    "cluster": {"nodes": ["b1", "b2", "c1", "c2", "c3"], "controllers": ["c1", "c2", "c3"], "raft": {"preset": "kraft-3.9"}},
    "topics": [{"name": "t", "partitions": 1, "replication_factor": 2}],
    "clients": [{"produce": {"topic": "t", "every": "5ms", "from": "10s", "acks": 1}}],
    "timeline": [{"at": {"uniform": ["20s", "22s"]}, "do": "stop", "node": "partition-leader:t/0", "for": "4s"}]}'
"$program" explain "$folder/handover.json" --runs 1 --jobs 1 >"$folder/out"
holds "a handover is told with its whole length" says_like "took ([0-9]+ ms);.* For \1, the leader of t/0"

plan wait '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "clients": [{"propose": {"every": "250ms"}}],
    "timeline": [{"at": "3s", "do": "pause", "node": "follower", "for": "100ms"},
    {"at": "8s", "do": "apply-stall", "node": "all", "for": "4s"},
    {"at": "17s", "do": "isolate", "node": "follower", "for": "100ms"}]}'
"$program" explain "$folder/wait.json" --runs 1 --jobs 1 >"$folder/out"
holds "a client that waits for a working Raft leader gets the faults during its wait" \
    says_like "8.000 s There was a state machine stall on all nodes until 12.000 s .* Client 1 completed a command"
