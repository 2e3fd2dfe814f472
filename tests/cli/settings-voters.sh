# Tests which of the deployed servers count as voters, and what is said if their number is assumed.
. tests/cli/lib/deployments.sh

# Checks a row of the table of facts. Arguments: claim, preset, file or folder, the row's words, flags.
fact()
{
    "$program" new --preset "$2" --settings "$3" "${@:5}" >/dev/null 2>out
    tells "$1" "$4"
}
service() # name, image, command, volume
{
    printf '  %s:\n    image: %s\n    command: %s\n    volumes: ["%s"]\n' "$1" "$2" "$3" "${4:-./$1:/data}"
}

# ---- NATS: only servers with JetStream vote ----

mkdir mixed
echo services: >mixed/compose.yaml
for name in a b c d e; do
    service "nats-$name" nats:2.10 "-c /conf/$name.conf" "./$name.conf:/conf/$name.conf:ro" >>mixed/compose.yaml
    printf 'server_name: %s\ncluster {\n  name: shop\n  port: 6222\n}\n' "$name" >"mixed/$name.conf"
done
refused "NATS services without JetStream are refused" "no service turns on JetStream" new --preset nats --settings mixed
printf 'jetstream {\n  store_dir: /data\n}\n' | tee -a mixed/{a,b}.conf >>mixed/c.conf
echo 'jetstream: disabled' >>mixed/d.conf
echo '{"name": "a", "subjects": ["a"], "num_replicas": 5}' >five.json
fact "only the services whose files have JetStream vote" nats mixed "only 3 servers" --settings five.json
cp mixed/e.conf mixed/f.conf
reads "  and a long list of files ends in one count" nats mixed "d.conf, e.conf and 1 more):"
fact "without those files, the voters are unknown" nats mixed/compose.yaml "voters 5" --settings five.json
rm mixed/e.conf
fact "so they are if one file is missing" nats mixed "voters 5" --settings five.json
flags() { echo services:; for i in 1 2 3 4; do service "nats-$i" nats:2.10 "--cluster_name shop ${*:i:1}"; done; }
flags -js --jetstream >flags.yaml
fact "a flag turns JetStream on too" nats flags.yaml "voters 2 read: services"
{ echo services:; for i in 1 2 3; do service "nats-$i" nats:2.10 "-c /n.conf" ./n.conf:/n.conf; done; } >shared.yaml
fact "services that share one file all vote" nats shared.yaml "only 3 servers" --settings five.json

# ---- Kafka ----

printf 'kraft:\n  enabled: false\nbroker:\n  replicaCount: 3\n' >off.yaml
refused "a chart with KRaft turned off is refused" "off.yaml:1: kraft is turned off" new --preset kraft --settings off.yaml
printf 'controller:\n  replicaCount: 0\nexternalZookeeper:\n  servers: [zk]\n' >external.yaml
refused "so is one with an external ZooKeeper" "selects ZooKeeper" new --preset kraft --settings external.yaml
printf 'kraft:\n  enabled: true\ncontroller:\n  replicaCount: 5\nexternalZookeeper:\n  servers: []\n' >on.yaml
fact "with KRaft turned on, the chart's size is read" kraft on.yaml "controllers 5 read: replicaCount, line 4"

printf 'Topic: pay\tTopicId: x\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: %s\n\tTopic: pay\tPartition: 0\tLeader: 1\n' \
    cleanup.policy=compact,delete,min.insync.replicas=3,segment.ms=9 >described.txt
fact "the output of kafka-topics --describe declares a topic" kraft described.txt "3 replicas, min ISR 3 read: pay"
printf 'Topic:pay\tPartitionCount:1\tReplicationFactor:2\tConfigs:\n' >older.txt
fact "  also in its older form" kraft older.txt "2 replicas read: pay"
printf '%s\n' 'kafka-topics.sh --create --topic pay --replication-factor 3' \
    'kafka-configs.sh --alter --topic pay --add-config min.insync.replicas=3,retention.ms=9' >alter.sh
fact "--add-config takes a list" kraft alter.sh "3 replicas, min ISR 3 read: pay"
echo 'kafka-producer-perf-test.sh --topic load --replication-factor 1' >>alter.sh
fact "a benchmark declares no topic" kraft alter.sh "replicas 3 read"
echo 'rpk topic create mail -r 1' >>alter.sh
fact "rpk declares one" kraft alter.sh "1 replica read: mail"

# ---- Consul, Keeper and start commands ----

agents() # the client's volume
{
    echo services:
    for i in 1 2 3; do service "consul$i" consul:1.15 "agent -server -retry-join=consul1"; done
    service consul4 consul:1.15 "agent -retry-join=consul1" "$1"
}
agents ./d:/consul/data >agents.yaml
fact "a Consul agent that mounts only its data is a client" consul agents.yaml "voters 3 read"
agents ./c:/consul/config >agents.yaml
fact "one that mounts settings may be a server" consul agents.yaml "add --nodes"

printf '%s\n' 'kind: ClickHouseKeeperInstallation' 'metadata: {name: shop}' \
    'spec: {configuration: {clusters: [{name: main, layout: {replicasCount: 2}}]}}' >keeper.yaml
fact "the layout of Altinity's operator gives Keeper's voters" keeper keeper.yaml "voters 2 read: replicasCount, line 3"
sed s/Keeper// keeper.yaml >database.yaml
refused "that of the database does not" "no setting of keeper" new --preset keeper --settings database.yaml

echo 'default_topic_replications: 3' >three.yaml
broker() { echo "docker run -d --name $1 redpandadata/redpanda:v24.2.7 redpanda start ${*:2}"; }
{ broker a; broker b --seeds a:33145; broker b --seeds a:33145; } >two.sh
fact "a script's docker run commands are counted, each name once" redpanda two.sh "voters 2 read: start, line 1"
{ broker a; broker b; } >apart.sh
fact "but not servers that do not join each other" redpanda apart.sh "voters 3 read" --settings three.yaml
{ broker a; echo 'for i in 1 2; do'; broker b --seeds a:33145; echo 'done'; } >loop.sh
fact "nor those of a loop" redpanda loop.sh "voters 3 read" --settings three.yaml
{ broker a --seeds a,b,c; broker b --seeds a,b,c; } >part.sh
fact "nor a part of a cluster" redpanda part.sh "voters 3 read" --settings three.yaml
{ echo services:; for i in 1 2; do service "roach$i" cockroachdb/cockroach:v24.1.0 "start --join=roach1,roach2"; done; } >roach.yaml
fact "the start commands of Compose services are counted too" cockroachdb roach.yaml "voters 2 read"

# ---- MongoDB ----

printf 'services:\n  mongo:\n    image: mongo\n' >mongo.yaml
printf 'rs.initiate({members: [\n  {host: "a"}, {host: "b"},\n  {host: "c", arbiterOnly: true}\n]});\n' >init.js
expect "two members and an arbiter fail" 1 "$program" test --preset mongodb --settings mongo.yaml --settings init.js \
    --only crash --runs 1 --jobs 1
tells "  because of majority writes, and the role has its own file's line" \
    'Clients are assumed to write with w: "majority"' "init.js:3"
