# Tests that explain names the ways in which a Kafka broker can be held up by the controller.
. tests/cli/lib/claims.sh

# Explains a scenario with one partition. Arguments: cluster keys, topic keys, timeline entries, flags.
explain_kafka() {
    plan kafka '{"duration": "130s", "cluster": {"raft": {"preset": "kraft-4.3"}, '"$1"'},
        "topics": [{"name": "orders", "partitions": 1, '"$2"'}],
        "clients": [{"produce": {"topic": "orders", "every": "1s"}}], "timeline": ['"$3"']}'
    "$program" explain "$folder/kafka.json" "${@:4}" >"$folder/out" 2>"$folder/err"
}
one_controller='"nodes": 4, "controllers": 1'
three_controllers='"nodes": 6, "controllers": 3'
replicated='"replication_factor": 3, "min_insync_replicas": 2'

explain_kafka "$one_controller" "$replicated" '{"at": "20s", "do": "crash", "node": "n4", "for": "90s"},
    {"at": "20s", "do": "crash", "node": ["n1", "n2", "n3"], "for": "5s"}' -v
tells "brokers that exited before the controller returned must be started again" \
    "n1 could not register in time (initial.broker.registration.timeout.ms), and exited" "Start n1, n2 and n3 again."
holds "  and nothing else is advised or blamed" lacks -E 'Start n4 again|did not restore|--election-type|its old session'

explain_kafka '"nodes": 3' "$replicated" '{"at": "10s", "do": "crash", "node": "n1", "for": "5s"},
    {"at": "10s", "do": "crash", "node": "n2", "for": "80s"}, {"at": "10s", "do": "crash", "node": "n3", "for": "160s"}' \
    --set duration=250s
tells "combined nodes that each exited alone must be started again" "Start n1, n2 and n3 again."
holds "  and no step loses data" lacks -E 'did not restore|permanently gone|This (can lose|loses the)'

roll='{"at": "10s", "do": "stop", "node": "n3", "for": "2s"}, {"at": "16s", "do": "stop", "node": "n2", "for": "2s"}'
explain_kafka "$one_controller" "$replicated" "$roll" --set duration=40s
tells "a quick rolling restart waits for old sessions" "refused to register n3 until its old session had expired (broker.session.timeout.ms is 9 s)"
explain_kafka "$one_controller" "$replicated" "$roll" --set duration=40s --set cluster.raft.preset=kraft-3.9 -v
holds "  but not in Kafka 3.9" lacks "its old session"
explain_kafka "$one_controller" '"replication_factor": 1' '{"at": "10s", "do": "stop", "node": "n1", "for": "2s"}' \
    --set duration=40s
tells "an only replica waits for its old session too" "refused to register n1 until its old session had expired"

silent='{"at": "5s", "do": "isolate", "node": "controller"}'
cut='{"at": "10s", "do": "cut", "from": "n1", "to": "n2", "both": true}'
explain_kafka "$three_controllers" "$replicated" "$silent, $cut" --set elector.replica_lag=10s --set duration=50s
tells "an ISR change waits for a silent old controller" "n1's request to change an ISR waited 10 s for the old controller"
explain_kafka "$three_controllers" "$replicated" "${silent/isolate/crash}, $cut" --set elector.replica_lag=10s --set duration=50s
holds "  but not for one whose port is closed" lacks "for the old controller"

explain_kafka "$three_controllers" "$replicated" "${silent/5s/10s}"',
    {"at": "10s", "do": "pause", "node": ["n4", "n5", "n6"], "for": "40s"}' --set cluster.raft.preset=kraft-3.9 --set duration=100s -v
tells "Kafka 3.9 fences healthy brokers that miss a new controller" "n1's session expired, 9.01 s after n6 was elected controller"
explain_kafka "$three_controllers" "$replicated" "${silent/5s/7s}" --set elector.heartbeat=8s --set duration=50s -v
tells "a heartbeat can wait for the old controller until the session expires" \
    "heartbeat was still waiting for the old controller"

explain_kafka "$one_controller" '"replication_factor": 1, "unclean_leader_election": true' \
    '{"at": "10s", "do": "crash", "node": "n1"}, {"at": "30s", "do": "reassign", "topic": "orders", "to": ["n2"]}' \
    --set duration=340s
holds "after a reassignment, an unclean election waits for the periodic check" \
    says_like "30.000 s The reassignment .* 300.0[0-9]* s n2 was elected, although it was not in the ISR"

explain_kafka "$one_controller" "$replicated" '{"at": "10s", "do": "crash", "node": "n4", "for": "50s"},
    {"at": "12s", "do": "stop", "node": ["n1", "n2"], "for": "5s"}' -v
holds "a shutdown that waits for a controller is not dated by its handover" \
    says_like "12.000 s n1 and n2 got SIGTERM .* 6[12][.0-9]* s The controller approved n1's shutdown"
