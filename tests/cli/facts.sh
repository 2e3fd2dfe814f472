# Tests that each fact of a cluster is read, given or unknown, and that an unknown one is never guessed in its favour.
. tests/cli/lib/claims.sh
program=$(realpath "$program")
cd "$folder" || exit

test_crash() { "$program" test --only crash --seeds 1..1 --preset "$@"; }
has_row() { tr -s ' \n' ' ' <"$folder/err" | grep -qF -- "$1"; } # of the table that `new` prints

# ---- the table ----

printf '%s\n' process.roles=broker,controller controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093 log.dirs=/data \
    default.replication.factor=3 min.insync.replicas=2 >server.properties
expect "a cluster whose facts are read passes" 0 test_crash kraft --settings server.properties --min-isr 1 --storage persistent
tells "  and each fact has its source" "controllers 3 read: controller.quorum.voters, line 2" \
    "replicas 3 read: default.replication.factor, line 4" "min ISR 1 given: --min-isr; the files have 2 min ISR" \
    "disks persistent given: --storage" "acks all assumed" "version kraft-4.3 assumed"
tells "an unknown number of brokers is the smallest that the files allow" "brokers 3 assumed: the fewest"
printf '%s\n' process.roles=broker log.dirs=/data default.replication.factor=2 offsets.topic.replication.factor=2 >two.properties
expect "  also below three" 0 "$program" new --preset kraft --settings two.properties
holds "  which new writes" json_has '.cluster.nodes == ["b1", "b2", "c1", "c2", "c3"]'
holds "  and it names its assumptions" has_row "controllers 3? unknown: add --nodes"
echo KAFKA_DEFAULT_REPLICATION_FACTOR=1 >one.env
expect "  but the offsets topic still needs its usual three" 0 "$program" new --preset kraft --settings one.env
holds "  as the table says" has_row "brokers 3 assumed"

echo KAFKA_BROKER_SESSION_TIMEOUT_MS=9000 >kafka.env
expect "unknown controllers and replicas leave a test undecided" 6 test_crash kraft --settings kafka.env --format json
holds "  and JSON has the flags to add" json_has '[.cluster[].needs // empty] == ["--nodes", "--replicas"]'
expect "  one flag is not enough" 6 test_crash kraft --settings kafka.env --nodes 3
expect "  both are" 0 test_crash kraft --settings kafka.env --nodes 3 --replicas 3
expect "a row may still fail" 1 test_crash kraft --settings kafka.env --replicas 1
echo 'election-timeout: 1000' >timers.yaml
expect "designs of an unknown size are undecided" 6 "$program" compare --preset etcd --only crash --runs 1 \
    --preset kubeadm --settings timers.yaml
printf '%s\n' 'jetstream {store_dir: /data}' 'cluster {name: a, routes: ["nats://a:6222", "nats://b:6222", "nats://c:6222"]}' >nats.conf
plan servers '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"preset": "nats", "settings": "nats.conf"}}}'
expect "a scenario's servers do not give the size of a stream" 6 "$program" run servers.json
expect "  but the system's key does" 0 "$program" run servers.json --set num_replicas=3

mkdir app && cp server.properties app && echo 'theme: dark' >app/site.yaml
expect "a folder" 0 "$program" new --preset kraft --settings app
holds "  names the files that it skipped" has_row "skipped site.yaml"

# ---- roles ----

expect "--arbiters gives the last voters that role" 0 "$program" new --preset mongodb --nodes 5 --arbiters 2
holds "  as new writes" json_has '.cluster.arbiters == ["n4", "n5"]'
refused "  but not all" "expected fewer than the 3 voters" new --preset mongodb --nodes 3 --arbiters 3
refused "  nor in a system without them" "has no arbiters" new --preset etcd --arbiters 1
# shellcheck disable=SC2016 # The variable is the script's.
echo 'rs.initiate({_id: "rs", members: [{_id: 0, host: "a"}, {_id: 1, host: "b"}, {_id: 2, host: "c", arbiterOnly: $THIRD}]})' >init.js
expect "a role that cannot be read is undecided" 6 test_crash mongodb --settings init.js
holds "  and the verdict names the flag" judged UNDECIDED "(--arbiters)"
expect "  which settles it" 0 test_crash mongodb --settings init.js --arbiters 0
plan members '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "mongodb", "settings": "init.js"}}}'
expect "a scenario with that file is undecided too" 6 "$program" run members.json
expect "  until it has roles of its own" 0 "$program" run members.json --set 'cluster.arbiters=[]'
expect "new --follow writes what it assumed" 0 "$program" new --preset mongodb --settings init.js --follow
holds "  as a key" json_has '.cluster.arbiters == []'

# ---- a scenario's topics ----

declare_topic() { echo "{apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaTopic, metadata: {name: $1}, spec: {replicas: $2}}" >app/topic.yaml; }
plan lost '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "kraft", "settings": "app"}},
    "topics": [{"name": "orders", "partitions": 1}], "clients": [{"produce": {"topic": "orders", "every": "100ms"}}],
    "timeline": [{"at": "8s", "do": "destroy", "node": "partition-leader:orders/0"}]}'
declare_topic orders 1
expect "a scenario's topic has the replicas of its declaration" 1 "$program" run lost.json --format json
holds "  so data is lost" json_has 'any(.harms[]; .name == "data-lost")'
expect "  unless the scenario gives them" 0 "$program" run lost.json --set 'topics[0].replication_factor=3'
expect "new writes that topic" 0 "$program" new --preset kraft --settings app
holds "  with its replicas" json_has '.topics[0] | .name == "orders" and .replication_factor == 1'
expect "a standard fault on the brokers' defaults" 0 "$program" new --preset kraft --settings app --fault crash
holds "  does not use its name" json_has '.topics[0] | .name == "other-orders" and .replication_factor == 3'
sed 's/replicas: 1/replicas: 3/' app/topic.yaml | sed 's/name: orders}, spec: {/name: again}, spec: {topicName: orders, /' >app/again.yaml
expect "of two declarations, the one with fewer replicas counts" 1 "$program" run lost.json
rm app/again.yaml
declare_topic logs 1
expect "another topic's declaration changes nothing" 0 "$program" run lost.json
declare_topic orders "\"\$RF\""
expect "a declaration that cannot be read is undecided" 6 "$program" run lost.json
holds "  and the verdict names the key" judged UNDECIDED replication_factor
expect "  but a gate judges a change beside it" 0 "$program" compare lost.json --settings app --settings app --seeds 1..2
grep -v -e default.replication -e min.insync server.properties >plain.properties
expect "a server's own file that omits the factor means one replica" 1 "$program" run lost.json --settings plain.properties
expect "a file that is not the whole configuration leaves the factor unknown" 6 "$program" run lost.json --settings kafka.env
expect "  also for a strict test" 6 "$program" test lost.json --settings kafka.env --strict --runs 2
expect "  but not for a baseline" 0 "$program" baseline save lost.json --settings kafka.env --runs 2
expect "  nor for its check" 0 "$program" baseline check lost.json --settings kafka.env
rm lost.baseline*

# ---- acks ----

write_app() { echo "services: {app: {image: shop, $1}}" >app/compose.yaml; }
rm app/topic.yaml && cp -r app before
write_app 'environment: {SPRING_KAFKA_PRODUCER_ACKS: "0"}'
expect "acks in an application's environment are undecided" 6 test_crash kraft --settings app
holds "  and the verdict names the flag" judged UNDECIDED "--set acks="
expect "  also in a gate" 6 "$program" compare --preset kraft --only crash --seeds 1..1 --settings before --settings app
expect "  and in a scenario" 6 "$program" run lost.json
expect "  until they are given" 0 "$program" run lost.json --set acks=all
expect "  as a test takes them too" 0 test_crash kraft --settings app --set acks=all
write_app 'environment: {SPRING_KAFKA_PRODUCER_ACKS: all}'
expect "acks=all is what raftsim assumes" 0 test_crash kraft --settings app
write_app 'environment: {MAX_PENDING_ACKS: 1000}'
expect "a number of acknowledgements is no such setting" 0 test_crash kraft --settings app
echo 'bridge: {enabled: false, producer: {acks: 0}}' >values.yaml
expect "nor does a disabled section" 0 test_crash kraft --settings server.properties --settings values.yaml
write_app 'command: kafka-producer-perf-test.sh --topic t --producer-props acks=1'
expect "a benchmark sets no acks" 0 test_crash kraft --settings app
rm app/compose.yaml
printf '%s\n' bootstrap.servers=a:9092 mp.messaging.outgoing.prices.acks=1 >app/client.properties
expect "a client's key for acks that raftsim does not know is undecided" 6 test_crash kraft --settings app

# ---- producers that would not start ----

new_with_producer() { tr ' ' '\n' <<<"$1" >producer.properties && "$program" new --preset "${2:-kraft}" --settings producer.properties; }
while IFS='|' read -r settings reason; do
    expect "a producer refuses $settings" 2 new_with_producer "$settings"
    holds "  and the message says why" complained "producer.properties:[0-9]*:1: .*$reason"
done <<'LIST'
delivery.timeout.ms=30004|at least linger.ms (5) plus request.timeout.ms (30000)
delivery.timeout.ms=6000 request.timeout.ms=5000 linger.ms=1001|at least linger.ms (1001)
enable.idempotence=true acks=1|acks must be "all"
enable.idempotence=true retries=0|retries must not be 0
max.in.flight.requests.per.connection=6|at most 5
transactional.id=t enable.idempotence=false|needs enable.idempotence
transactional.id=t acks=0|acks must be "all"
message.timeout.ms=100 linger.ms=100|must exceed linger.ms
LIST
while read -r settings; do
    expect "a producer starts with $settings" 0 new_with_producer "$settings"
done <<'LIST'
delivery.timeout.ms=30005
request.timeout.ms=200000
acks=1 retries=0
max.in.flight.requests.per.connection=5
max.in.flight.requests.per.connection=6 enable.idempotence=false
message.timeout.ms=5000 max.in.flight.requests.per.connection=100
delivery.timeout.ms=5000 request.timeout.ms=5000 linger.ms=${LINGER}
LIST
expect "Kafka 3's producer does not linger, and gives up idempotence" 0 \
    new_with_producer 'delivery.timeout.ms=30000 max.in.flight.requests.per.connection=6' kraft-3.9
