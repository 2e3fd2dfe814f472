# Tests that a cluster may be several files or a folder, which are merged as the system merges them.
. tests/cli/lib/deployments.sh

mkdir agent chart brokers operator empty
printf 'server = true\nbootstrap_expect = 3\nperformance { raft_multiplier = 4 }\n' >agent/a.hcl
echo '{"performance": {"raft_multiplier": 2}}' >agent/b.json
printf 'server = false\nleave_on_terminate = true\n' >agent/client.hcl
echo 'server { bootstrap_expect = 7 }' >agent/scheduler.hcl
echo 'leave_on_terminate = true' >agent/nomad.hcl
reads "the later file of a configuration directory wins" consul agent "raft_multiplier = 2 (b.json:1)"
holds "  and the files of clients and other systems are skipped" complained "(read a.hcl, b.json)"
plan own '{"duration": "20s", "cluster": {"raft": {"preset": "consul", "settings": "agent"}}}'
expect "a scenario's settings may be a folder" 0 "$program" run own.json
cp -r agent single
echo 'bootstrap_expect = 1' >single/z.hcl
expect "compare takes two folders" 1 "$program" compare --preset consul --settings agent --settings single --runs 12 --only crash
expect "test takes a folder" 1 "$program" test --preset consul --settings single --runs 1 --only crash
tells "  and names the file and line of a size" "z.hcl:1"

for i in {1..1000}; do echo "colour: $i" >"agent/other$i.yaml"; done
printf 'a\0b' >agent/logo.png
echo 'a: [' >agent/broken.yaml
echo 'Try raft_multiplier = 9.' >agent/README.md
reads "unrelated, binary and broken files are skipped" consul agent "(read a.hcl, b.json)"
echo '/* bootstrap_expect = 5' >single/y.hcl
refused "a server's broken file is an error" "single/y.hcl:1" new --preset consul --settings single
ln -sf missing single/y.hcl
refused "so is one that cannot be opened" "single/y.hcl" new --preset consul --settings single
refused "a folder without a server's file is refused" "no file in this folder" new --preset consul --settings empty
ln -s . empty/again
refused "a loop of links is an error" "empty/again: the symbolic links form a loop" new --preset consul --settings empty

printf 'replicaCount: 1\npersistence: {enabled: false, size: 1Gi}\n' >chart/values.yaml
printf 'replicaCount: 5\npersistence: {size: 9Gi}\n' >chart/values-live.yaml
mkdir chart/tests
echo 'replicaCount: 2' >chart/tests/override.yaml
reads "other values override values.yaml" etcd chart "voters  *5  *read: replicaCount, values-live.yaml:1"
holds "  key by key" complained "ephemeral  *read: persistence, values.yaml:2"
echo 'replicaCount: 3' >chart/values-trial.yaml
refused "two environments in one folder are refused" "neither file overrides" new --preset etcd --settings chart
reads "repeated --settings gives the order" etcd chart/values-trial.yaml "voters  *5  *read" --settings chart/values-live.yaml
expect "test takes repeated --settings" 1 "$program" test --preset etcd --runs 1 --only crash --format json \
    --settings chart/values-live.yaml --settings chart/values.yaml --storage persistent --together 1
tells "  and its commands repeat the flags" "--settings chart/values.yaml --together 1 --storage persistent"
refused "a scenario takes only one" "several need --preset" test own.json --settings agent --settings agent

for id in 1 2 3 4; do printf 'node.id=%s\nprocess.roles=broker\nlog.dirs=/k\n' $id >brokers/$id.properties; done
printf 'node.id=9\nprocess.roles=controller\n' >brokers/9.properties
echo 'min.insync.replicas=2' >first.properties
echo 'min.insync.replicas=1' >second.properties
refused "a later properties file may be another broker's, so it overrides nothing" "is 1 here, but 2 on" \
    new --preset kraft --settings first.properties --settings second.properties
reads "servers are counted by their files" kraft brokers "brokers  *4  *read: node.id, 1.properties:1"

echo '{kind: KafkaNodePool, metadata: {name: all}, spec: {replicas: 5, roles: [broker, controller]}}' >operator/pool.yaml
echo '{kind: Kafka, metadata: {name: k}, spec: {kafka: {listeners: []}}}' >operator/cluster.yaml
echo '{kind: KafkaTopic, metadata: {name: mail}, spec: {replicas: 2}}' >operator/mail.yaml
reads "an operator's resources form one cluster" kraft operator "replicas, mail.yaml:1"
holds "  with Kafka's default factor" complained "replicas  *1 .*default.replication.factor is not set"
echo '{kind: KafkaNodePool, metadata: {name: all}, spec: {replicas: 3}}' >operator/patch.yaml
reads "a patch changes the resource of its name" kraft operator "brokers  *3  *read: replicas, patch.yaml:1"
