# Tests that the files of Kafka's clients count, and that a scenario accepts a system's own names.
. tests/cli/lib/deployments.sh

write_kafka_settings server 3 2 3
properties() { mkdir -p "$(dirname "$1")" && printf '%s\n' "${@:2}" >"$1"; } # file, lines
hash_of() { "$program" run "$@" --format json 2>err | jq -er .trace_hash || echo "none $RANDOM"; }
same_run() { test "$(hash_of "$1" "${@:3}")" = "$(hash_of "$2")"; } # scenario, expected scenario, flags of the first
starter() { "$program" new --preset kraft-3.9 --brokers 3 "$@" >out 2>err; }
clients_are() { json_has "[.clients[] | (.produce // .consume) | del(.topic, .every, .from, .group)] == $1"; }
kafka=(--preset kraft-3.9 --brokers 3 --runs 1 --jobs 1 --only partition)

properties producer.properties bootstrap.servers=b1:9092 acks=1
expect "a producer's file with acks=1 loses data" 1 "$program" test "${kafka[@]}" --settings server.properties \
    --settings producer.properties
tells "  and is listed with its line" "a producer with acks = 1 (producer.properties:2)" LOST
starter --settings producer.properties --settings server.properties
holds "new writes that producer" clients_are '[{"acks": 1}, {}]'
holds "  and names the servers' file beside it" complained "min.insync.replicas = 2 (server.properties:5)"
starter --settings <(echo acks=1)
holds "a pipe is recognised by its keys" clients_are '[{"acks": 1}, {}]'

properties kinds/producer.properties request.timeout.ms=5000 group.id=copied
properties kinds/billing.properties group.id=billing request.timeout.ms=7000
properties kinds/admin.properties bootstrap.servers=b1:9092 request.timeout.ms=1000
properties kinds/server.properties "$(cat server.properties)" request.timeout.ms=9000
starter --settings kinds
holds "each file sets only its own kind of client" clients_are '[{"timeout": "5000ms"}, {"timeout": "7000ms"}]'
holds "  and a client of no known kind is not used" complained "nothing was used from admin.properties"
properties spring/application.yml 'spring: {kafka: {producer: {acks: 1}, properties: {request.timeout.ms: 4000}}}'
starter --settings spring
holds "Spring's prefixes are understood" clients_are '[{"acks": 1, "timeout": "4000ms"}, {}]'

properties spring/application.yml 'server: {port: 80}' --- 'spring.kafka.producer.acks: 1'
starter --settings spring
holds "  also in a later document" clients_are '[{"acks": 1}, {}]'
properties spring/application.yml 'spring: {kafka: {producer: {acks: all}}}' --- \
    'spring: {config.activate.on-profile: prod, kafka: {producer: {acks: 1}}}'
refused "  but a value that depends on a profile is refused" "application.yml:3: the value of acks depends" new --preset kraft --settings spring
properties spring/application.yml 'spring: {kafka: {producer: {acks: 1}, properties: {acks: all}}}'
starter --settings spring
holds "a producer's own key wins over one for all clients" clients_are '[{"acks": 1}, {}]'
properties connect.properties key.converter=Json group.id=connect request.timeout.ms=4000 producer.acks=1
starter --settings connect.properties
holds "a Connect worker's own keys set none of its clients" clients_are '[{"acks": 1}, {}]'
properties stray/producer.properties acks=1 min.insync.replicas=2
starter --settings stray
holds "a broker's key in a producer's file does not hide acks" clients_are '[{"acks": 1}, {}]'
properties held/app.yaml 'apiVersion: v1' 'kind: ConfigMap' 'metadata: {name: shop}' 'data:' '  producer.properties: |' \
    '    linger.ms=5' '    acks=1'
starter --settings server.properties --settings held/app.yaml
holds "a ConfigMap may hold a producer's file" complained "a producer with acks = 1 (held/app.yaml:7)$"
printf '%s\n' '  server.properties: |' '    process.roles=broker' '    min.insync.replicas=2' | cat held/app.yaml - >both.yaml
starter --settings both.yaml
holds "  beside the servers' file" complained "from both.yaml: min.insync.replicas = 2 .*acks = 1 (both.yaml:7)$"
cp server.properties held
starter --settings held
holds "  also in a folder" clients_are '[{"acks": 1}, {}]'

properties two/logs.properties acks=1 retries=0
properties two/orders.properties linger.ms=5
cp server.properties two
starter --settings two && cp out two.json
holds "two producers' files are two producers" clients_are '[{"acks": 1, "retries": 0}, {}, {}]'
holds "  and both are listed as read" complained "(read server.properties, logs.properties, orders.properties)"
starter --settings two --follow && cp out follows.json
holds "  also in a scenario that reads them" same_run follows.json two.json
holds "  which does not multiply the producers that new wrote" same_run two.json two.json --settings two
expect "a producer without retries drops a record that times out" 1 "$program" run two.json --set 'timeline[0].do=pause' \
    --set request.timeout.ms=2000 --set objectives=null --set acks=all
tells "  and the verdict says so" "producers gave up"
expect "  but not with enough retries" 0 "$program" run two.json --set 'timeline[0].do=pause' \
    --set request.timeout.ms=2000 --set objectives=null --set acks=all --set retries=20
expect "a connection that was closed while idle costs no retry" 0 "$program" run two.json

properties slow.properties "$(cat server.properties)" broker.session.timeout.ms=5000
starter --settings slow.properties --follow && cp out slow.json
jq '.clients[0].produce.acks = 1' slow.json >slow-one.json
holds "a client's file does not replace the scenario's server file" same_run slow.json slow-one.json \
    --settings producer.properties

properties log4j.properties log4j.rootLogger=INFO
starter --settings log4j.properties --settings server.properties
holds "a file that gives nothing is not listed as read" complained "from server.properties: .*nothing was used from log4j"
refused "a client of no known kind is refused on its own" 'must say "producer" or "consumer"' new --preset kraft \
    --settings kinds/admin.properties
properties idle.properties key.serializer=Plain
"$program" test "${kafka[@]}" --settings idle.properties >out
holds "  nor if it is the only one" says "Not used idle.properties"
properties plain.hcl 'server = true'
"$program" test --preset consul --settings plain.hcl --only crash --runs 1 >out
holds "  nor a server's file that gives nothing" says "Not used plain.hcl"

properties all/producer.properties acks=all && cp server.properties all
cp -r all now
properties none/producer.properties acks=0 && cp server.properties none
expect "compare stops a change from acks=all to acks=0" 1 "$program" compare --preset kraft-3.9 --brokers 3 --only crash \
    --jobs 1 --settings all --settings none
tells "  and names it" "acks of clients[0]: all → 0"
starter --settings now --follow && cp out gate.json
"$program" baseline save gate.json --runs 4 --jobs 1 >out
cp none/* now
expect "so does a baseline" 1 "$program" baseline check gate.json --jobs 1
properties now/producer.properties acks=all max.block.ms=1
expect "a baseline cannot judge a setting that is not simulated" 6 "$program" baseline check gate.json --jobs 1
properties now/producer.properties acks=-1 client.id=web
expect "  but passes a change that changes no run" 0 "$program" baseline check gate.json --jobs 1

properties bad.properties bootstrap.servers=b1:9092 acks=2
refused "an invalid value is refused with its line" "bad.properties:2: invalid value for acks" new --preset kraft --settings bad.properties
properties bad.properties request.timeout.ms=9000 delivery.timeout.ms=8000
refused "so are timeouts with which the producer would not start" bad.properties:2 new --preset kraft --settings bad.properties

etcd() # name, members of cluster.raft, further members
{
    plan "$1" '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"'"$2"'}}'"${3-}"'}'
}
etcd ticks ', "election_ticks": 50'
etcd one ', "election_timeout": "5s"'
etcd plain ''
holds "etcd's election timeout may be one number" same_run one.json ticks.json
holds "  also in --set" same_run plain.json ticks.json --set cluster.raft.election_timeout=5s
holds "  and --set overrides it" same_run one.json plain.json --set election-timeout=1000
etcd timed ', "election_timeout": "4s", "heartbeat": "200ms"'
etcd counted ', "tick": "200ms", "election_ticks": 20'
holds "  and the heartbeat beside it is etcd's" same_run timed.json counted.json
holds "  also in a distribution of etcd" same_run timed.json counted.json --set cluster.raft.preset=k3s
etcd hasty ', "election_timeout": "1s", "heartbeat": "100ms"'
holds "  and --set changes both by the same keys" \
    same_run hasty.json counted.json --set cluster.raft.heartbeat=200ms --set cluster.raft.election_timeout=4s
holds "  also if the scenario gives neither" \
    same_run plain.json counted.json --set cluster.raft.heartbeat=200ms --set cluster.raft.election_timeout=4s
etcd twice ', "election_timeout": "4s", "heartbeat-interval": 100, "heartbeat": "200ms"'
refused "  but a heartbeat cannot be given by both names" '"heartbeat"' run twice.json
etcd ranged ', "election_timeout": ["1s", "3s"], "heartbeat": "700ms"'
holds "  or replaces the ticks with a range" same_run hasty.json ranged.json --set cluster.raft.heartbeat=700ms \
    --set 'cluster.raft.election_timeout=["1s", "3s"]' --set=cluster.raft.{tick,heartbeat_ticks,election_ticks}=null
write_etcd_settings etcd 3 'heartbeat-interval: 200' 'election-timeout: 2000'
etcd both ', "settings": "etcd.yaml", "election-timeout": 4000'
etcd merged ', "tick": "200ms", "election_ticks": 20'
holds "a name in the scenario overrides only that setting of its file" same_run both.json merged.json
"$program" baseline save both.json --runs 2 --jobs 1 >out
write_etcd_settings etcd 3 'heartbeat-interval: 200' 'election-timeout: 3000'
expect "  and a baseline notices a hidden change" 6 "$program" baseline check both.json --jobs 1
restart() { echo "{\"at\": \"$1\", \"do\": \"restart\", \"node\": \"leader\", \"set\": {$2}}"; }
etcd named '' ", \"timeline\": [$(restart 5s '"election-timeout": 300, "heartbeat-interval": 50')]"
etcd keyed '' ", \"timeline\": [$(restart 5s '"election_ticks": 6, "tick": "50ms"')]"
holds "a restart takes the system's names" same_run named.json keyed.json
etcd timed '' ", \"timeline\": [$(restart 5s '"heartbeat": "50ms", "election_timeout": "300ms"')]"
holds "  or two times" same_run timed.json keyed.json
etcd undone '' ", \"timeline\": [$(restart 5s '"election-timeout": 3000'), $(restart 9s '"heartbeat-interval": 50')]"
refused "  unless one would undo another" "must give the same settings" run undone.json
etcd short ', "election-timeout": 100'
refused "a value that etcd refuses is refused at its place" 'short.json:1:' run short.json
jq '.topics[0]["min.insync.replicas"] = 1' two.json >twice.json
refused "a setting under two names is refused" "are the same setting" run twice.json
