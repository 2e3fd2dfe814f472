# Tests what is read about servers, disks, shared failures and topics, and which changes count as dangerous.
. tests/cli/lib/deployments.sh

# Writes NAME.yaml, a StatefulSet of five pods. Arguments: name, system, arguments, keys of the pod, further lines.
write_pods()
{
    printf '%s\n' 'kind: StatefulSet' "metadata: {name: $2}" "spec: {replicas: 5, template: {metadata: {labels: {tier: db}}," \
        " spec: {containers: [{name: $2, image: $2, args: [$3]," \
        " volumeMounts: [{name: state, mountPath: /srv}, {name: scratch, mountPath: /tmp}]}], ${4:-}}}}" "${@:5}" >"$1.yaml"
}
# Prints a disruption budget. Arguments: the tier that it selects, its limit.
budget() { echo "--- {kind: PodDisruptionBudget, spec: {selector: {matchLabels: {tier: $1}}, $2}}"; }

write_pods a nats ''
reads "a NATS StatefulSet has a size" nats a.yaml "5 voters"
echo 'services: {left: {image: nats, command: -js}, right: {image: nats, command: [-js]}}' >a.yaml
reads "a container that passes flags to the system's image is a server" nats a.yaml "2 voters"
echo 'config: {jetstream: {fileStore: {pvc: {enabled: false}}}}' >a.yaml
reads "NATS's chart may give up its volumes" nats a.yaml "lose their disks"
write_pods a etcd --data-dir=/srv/db 'volumes: [{name: state, emptyDir: {}}]'
reads "data on an emptyDir is lost" etcd a.yaml "voters lose their disks (emptyDir, line 5)"
write_pods a etcd --data-dir=/srv/db 'volumes: [{name: scratch, emptyDir: {}}]' "$(budget web 'maxUnavailable: 3')"
reads "a file may have other volumes and budgets" etcd a.yaml "5 voters"
holds "  which do not count" grep -q 'line 3)$' err
write_pods a etcd '' '' "$(budget db 'minAvailable: 30%')"
reads "a budget says how many pods go down together" etcd a.yaml "3 voters can go down together"
write_pods a etcd '' 'nodeSelector: {kubernetes.io/hostname: big}'
reads "so does a shared host" etcd a.yaml "5 voters can go down together"
echo 'services: {etcd: {image: etcd, command: etcd --data-dir /srv, tmpfs: [/srv]}}' >a.yaml
reads "data on a tmpfs is lost" etcd a.yaml "lose their disks (tmpfs"
echo '{kind: KafkaNodePool, spec: {replicas: 3, roles: [broker], storage: {type: ephemeral}}}' >a.yaml
reads "a pool's storage counts for its role" kraft a.yaml "line 1); replaced brokers lose"
refused "--storage has two values" "persistent or ephemeral" new --storage none
refused "--together is at most the cluster" "at most 5" new --together 6

write_pods a consul 'agent, -server' '' '--- {kind: DaemonSet, metadata: {name: consul}, spec: {template: {spec: {' \
    ' containers: [{name: consul, image: consul}], volumes: [{configMap: {name: consul-extra}}]}}}}' \
    "--- {kind: ConfigMap, metadata: {name: consul-extra}, data: {a.hcl: 'leave_on_terminate = true'}}"
reads "a client's setting is not the servers'" consul a.yaml "not used: leave_on_terminate"
echo 'server: {ha: {enabled: false, replicas: 5}}' >a.yaml
reads "Vault without HA is one server" vault a.yaml "1 voter"
echo 'zookeeper.connect=zk:2181' >a.properties
refused "ZooKeeper mode is an error" "a.properties:1: zookeeper.connect" new --preset kraft --settings a.properties
echo 'image: {repository: example/etcd}' >a.yaml
reads "the system's chart needs no comment" etcd a.yaml "default timers"
echo 'kafka-topics.sh --create --topic mail --replication-factor 2 --config min.insync.replicas=2' >a.sh
reads "a command declares a topic" kraft a.sh "topic mail: 2 replicas, min ISR 2"
printf 'controller: {replicaCount: 3}\nprovisioning: {topics: [{name: mail, replicationFactor: 4}]}\n' >a.yaml
reads "more replicas than brokers are a contradiction" kraft a.yaml "a.yaml:2: topic mail needs 4 replicas"

# Compares two YAML files. Arguments: preset, their names without ".yaml".
compare_files() { "$program" compare --preset "$1" --settings "$2.yaml" --settings "$3.yaml" --runs 1 --only crash; }
write_pods plain etcd --name=a
write_pods forced etcd '--force-new-cluster, --name=a'
write_pods secret etcd '--name=a, --auth-token=hunter2'
expect "a dangerous flag needs no value to be noticed" 6 compare_files etcd plain forced
tells "  and comes with its reason" "forms a new cluster" "--accept-change force-new-cluster"
expect "removing it passes" 0 compare_files etcd forced plain
expect "another difference passes" 0 compare_files etcd plain secret
tells "  and is listed" "auth-token"
holds "  without its value" lacks hunter2
echo "server: {ha: {enabled: true, replicas: 3, raft: {enabled: true, config: 'seal \"transit\" {}'}}}" >auto.yaml
sed 's/seal/listener/' auto.yaml >manual.yaml
expect "removing auto-unseal is dangerous" 6 compare_files vault auto manual
expect "adding it passes" 0 compare_files vault manual auto
write_pods five consul 'agent, -server, -bootstrap-expect=5'
write_pods eager consul 'agent, -server, -bootstrap-expect=1'
expect "several servers that each expect only themselves are dangerous" 6 compare_files consul five eager
