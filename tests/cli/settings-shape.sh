# Tests that a settings file supplies the cluster's size, roles and replication factors if the scenario omits them.
. tests/cli/lib/claims.sh
program=$(realpath "$program")
cd "$folder" || exit

echo 'initial-cluster: a=http://a:2380,b=http://b:2380' >etcd.yaml
plan open '{"duration": "5s", "cluster": {"raft": {"preset": "etcd-3.5", "settings": "etcd.yaml"}}}'
expect "a scenario needs no nodes if its settings list the members" 0 "$program" run open.json
tells "it gets one node per member" "open: 2 nodes" "2 voters (initial-cluster, line 1)"
holds "and no difference is reported" lacks "but the scenario"
expect "a scenario may have other nodes" 0 "$program" run open.json --set cluster.nodes=5
tells "its nodes win, with a note" "open: 5 nodes" "line 1), but the scenario has 5"

printf 'election-timeout: 2000\n' >timers.yaml
plan timers '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5", "settings": "timers.yaml"}}}'
expect "--set may override a setting of the file" 0 "$program" run timers.json --set election-timeout=1500
tells "and the settings line says so" "election-timeout = 2000 (line 1); --set overrides election-timeout"
expect "--set may give a setting that the file lacks" 0 "$program" run timers.json --set heartbeat-interval=50
holds "which overrides nothing" lacks "overrides"
printf 'min.insync.replicas=1\n' >server.properties
plan isr '{"duration": "5s", "cluster": {"nodes": 4, "controllers": 1, "raft": {"preset": "kraft-4.0", "settings": "server.properties"}},
    "topics": [{"name": "a", "partitions": 1, "replication_factor": 3}]}'
expect "--set may override a broker's setting" 0 "$program" run isr.json --set min.insync.replicas=2
tells "and the settings line says that too" "--set overrides min.insync.replicas"

printf 'controller: {replicaCount: 1, controllerOnly: true}\nbroker: {replicaCount: 4}\n' >values.yaml
echo 'config: {default.replication.factor: 2}' >>values.yaml
plan kafka '{"duration": "9s", "cluster": {"raft": {"preset": "kraft-4.0", "settings": "values.yaml"}},
    "topics": [{"name": "a", "partitions": 2}, {"name": "b", "partitions": 2, "replication_factor": 3}]}'
expect "a chart gives Kafka's nodes" 0 "$program" run kafka.json -v
tells "only a topic without a factor gets the file's" "kafka: 5 nodes" "a (2 partitions, RF 2" \
    "b (2 partitions, RF 3" "line 3), but the scenario has 3"
sed -i 's/, controllerOnly: true//' values.yaml
expect "controllers may also be brokers" 0 "$program" run kafka.json
tells "and are simulated that way" "5 brokers (replicaCount, line 1); combined roles (replicaCount, line 1);"
expect "a scenario with too few brokers for the file's factor still runs" 0 "$program" run kafka.json \
    --set cluster.nodes=1 --set 'topics[1].replication_factor=1'

plan offsets '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"preset": "kraft-4.0"}},
    "topics": [{"name": "a", "partitions": 1}, {"name": "__consumer_offsets", "replication_factor": 2}]}'
expect "the offsets topic may be declared without a consumer" 0 "$program" run offsets.json -v
tells "and is simulated" "__consumer_offsets (50 partitions, RF 2"

for i in {1..30}; do echo "app$i.min.insync.replicas=1"; done >long.properties
sed -i s/values.yaml/long.properties/ kafka.json
expect "a file without known settings is refused" 2 "$program" run kafka.json
holds "the long refusal ends between two words" grep -qE '(replicas|\(line|\),) \.\.\.$' err

echo offsets.topic.replication.factor=2 >offsets.properties
expect "new reads the factor of the offsets topic" 0 "$program" new --preset kraft --settings offsets.properties
holds "and lists it as used" complained "offsets.topic.replication.factor = 2 (line 1)"

printf 'process.roles=broker\nlog.dirs=/a\n' >server.properties
plan own '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"preset": "kraft-4.0", "settings": "server.properties"}},
    "topics": [{"name": "a", "partitions": 2}]}'
expect "a broker's file may omit the replication factor" 0 "$program" run own.json -v
tells "the scenario's topic then has Kafka's default of one replica" "a (2 partitions, RF 1"
