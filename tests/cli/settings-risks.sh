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
reads "a NATS StatefulSet has a size" nats a.yaml "have 5 voters" --num_replicas 3
echo 'services: {left: {image: nats, command: -js}, right: {image: nats, command: [-js]}}' >a.yaml
reads "a container that passes flags to the system's image is a server" nats a.yaml "voters *2 *read"
echo 'config: {jetstream: {fileStore: {pvc: {enabled: false}}}}' >a.yaml
reads "NATS's chart may give up its volumes" nats a.yaml "ephemeral *read"
write_pods a etcd --data-dir=/srv/db 'volumes: [{name: state, emptyDir: {}}]'
reads "data on an emptyDir is lost" etcd a.yaml "ephemeral *read: emptyDir"
write_pods a etcd --data-dir=/srv/db 'volumes: [{name: scratch, emptyDir: {}}]' "$(budget web 'maxUnavailable: 3')"
reads "a file may have other volumes and budgets" etcd a.yaml "voters *5 *read"
holds "  which do not count" test "$(grep -c "ephemeral\|down at once" err)" = 0
write_pods a etcd '' '' "$(budget db 'minAvailable: 30%')"
reads "a budget says how many pods go down together" etcd a.yaml "down at once *3"
write_pods a etcd '' 'nodeSelector: {kubernetes.io/hostname: big}'
reads "so does a shared host" etcd a.yaml "down at once *5"
write_pods a etcd '' 'affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms:
 [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [left, right]}]}]}}}'
reads "and so do too few hosts" etcd a.yaml "down at once *3"
echo 'services: {etcd: {image: etcd, command: etcd --data-dir /srv, tmpfs: [/srv]}}' >a.yaml
reads "data on a tmpfs is lost" etcd a.yaml "ephemeral *read: tmpfs"
echo '{kind: KafkaNodePool, spec: {replicas: 3, roles: [broker], storage: {type: ephemeral}}}' >a.yaml
reads "a pool's storage counts for its role" kraft a.yaml "ephemeral on brokers"
refused "--storage has two values" "persistent or ephemeral" new --storage none
refused "--together is at most the cluster" "at most 5" new --together 6

write_pods a consul 'agent, -server' '' '--- {kind: DaemonSet, metadata: {name: consul}, spec: {template: {spec: {' \
    ' containers: [{name: consul, image: consul}], volumes: [{configMap: {name: consul-extra}}]}}}}' \
    "--- {kind: ConfigMap, metadata: {name: consul-extra}, data: {a.hcl: 'leave_on_terminate = true'}}"
reads "a client's setting is not the servers'" consul a.yaml "not used: leave_on_terminate"
holds "  and the summary says so" complained "applies to a client"
for values in 'ha: {enabled: false, replicas: 5}' 'dataStorage: {size: 1Gi}'; do
    echo "server: {$values}" >a.yaml
    refused "Vault's chart defaults to file storage with $values" "does not use Raft" test --preset vault --settings a.yaml --nodes 3
done
mkdir layers && cp a.yaml layers/override.yaml
echo 'server: {ha: {enabled: true, raft: {enabled: true}}}' >layers/values.yaml
reads "  unless other values turn Raft on" vault layers "voters *3 *read"
echo "server: {ha: {enabled: false, replicas: 5}, standalone: {config: 'storage \"raft\" {}'}}" >a.yaml
reads "Vault without HA is one server" vault a.yaml "voters *1 *read"
echo 'zookeeper.connect=zk:2181' >a.properties
refused "ZooKeeper mode is an error" "a.properties:1: zookeeper.connect" new --preset kraft --settings a.properties
echo 'image: {repository: example/etcd}' >a.yaml
reads "the system's chart needs no comment" etcd a.yaml "default timers"
echo 'kafka-topics.sh --create --topic mail --replication-factor 2 --config min.insync.replicas=2' >a.sh
reads "a command declares a topic" kraft a.sh "2 replicas, min ISR 2 *read: mail"
printf 'controller: {replicaCount: 3}\nprovisioning: {topics: [{name: mail, replicationFactor: 4}]}\n' >a.yaml
reads "more replicas than brokers are a contradiction" kraft a.yaml "a.yaml:2: topic mail needs 4 replicas"

# Compares two YAML files. Arguments: preset, their names without ".yaml", flags.
compare_files() { "$program" compare --preset "$1" --settings "$2.yaml" --settings "$3.yaml" --runs 1 --only crash "${@:4}"; }
write_pods plain etcd --name=a
write_pods forced etcd '--force-new-cluster, --name=a'
write_pods secret etcd '--name=a, --auth-token=hunter2'
expect "a dangerous flag needs no value to be noticed" 6 compare_files etcd plain forced
tells "  and comes with its reason" "forms a new cluster" "--accept-change force-new-cluster"
expect "removing it passes" 0 compare_files etcd forced plain
expect "another difference passes" 0 compare_files etcd plain secret
tells "  and is counted, as only one file has the key" "not simulated: 1 unknown key"
write_pods rotated etcd '--name=a, --auth-token=hunter3, -phunter4'
compare_files etcd secret rotated >out
tells "a key that both files have is named" "args.auth-token and 1 unknown key"
holds "  without its value" lacks hunter
echo "server: {ha: {enabled: true, replicas: 3, raft: {enabled: true, config: 'seal \"transit\" {}'}}}" >auto.yaml
sed 's/seal/listener/' auto.yaml >manual.yaml
expect "removing auto-unseal is dangerous" 6 compare_files vault auto manual
expect "adding it passes" 0 compare_files vault manual auto
write_pods five consul 'agent, -server, -bootstrap-expect=5'
write_pods eager consul 'agent, -server, -bootstrap-expect=1'
expect "several servers that each expect only themselves are dangerous" 6 compare_files consul five eager

write_pods a etcd --initial-cluster=a=http://a:1
test_with_size() { "$program" test --preset etcd --settings a.yaml --nodes 3 --runs 1 --only crash "$@"; }
expect "--nodes lets contradictory files be tested" 0 test_with_size
holds "  with a warning that names the contradiction" judged WARN "initial-cluster gives 1, but replicas on line 3 gives 5"
expect "  which is undecided under --strict" 6 test_with_size --strict
sed 's/image: etcd/&:v3.6.1/' a.yaml >b.yaml
expect "  and stops no harmless change" 0 compare_files etcd a b --nodes 3

for system in cockroachdb keeper kudu mongodb pd tikv yugabytedb redpanda; do
    write_pods a $system '' 'volumes: [{name: data, hostPath: {path: /disk}}]'
    sed 's/replicas: 5/replicas: 2/' a.yaml >b.yaml
    expect "$system may not shrink to two pods" 6 compare_files $system a b
done
expect "  unless that is accepted" 0 compare_files redpanda a b --accept-change redundancy
expect "  but may grow" 0 compare_files redpanda b a
sed 's/name: state/name: data/; s/hostPath: {[^}]*}/emptyDir: {}/' a.yaml >b.yaml
reads "its disks are read too" redpanda b.yaml "ephemeral *read: emptyDir"

mkdir chart scripted base patched
echo 'kafka-topics.sh --create --topic mail' >chart/topics.sh
reads "a topic without a factor is declared" kraft chart "default replicas *read: mail"
echo 'controller: {replicaCount: 3}' >chart/values.yaml
reads "  and gets Kafka's default from a chart" kraft chart "replicas *1 *read"
echo 'extraConfig: default.replication.factor=3' >>chart/values.yaml
reads "  unless the chart sets another" kraft chart "replicas *3 *read"
echo 'server: {resources: {limits: {cpu: 1}}}' >a.yaml
reads "values may describe only the servers' pods" consul a.yaml "default timers"
echo "server: {standalone: {config: 'storage \"file\" {}'}}" >a.yaml
refused "Vault's default storage comes with the way to Raft" "server.ha.raft.enabled" new --preset vault --settings a.yaml
sed 's/name: etcd/name: shop-db/; s/args: [^ ]*//' plain.yaml >a.yaml
reads "a StatefulSet of the stock image may have any name" etcd a.yaml "voters *5 *read"

# Writes a.yaml, two NATS servers. Arguments: the command of each, and the volume of both.
write_pair() { echo "services: {nats1: {image: nats, command: $1, volumes: [$3]}, nats2: {image: nats, command: $2, volumes: [$3]}}" >a.yaml; }
write_pair '-js -sd /srv' '-js -sd /srv' all:/srv
reads "servers cannot share a data directory" nats a.yaml "gives several servers the same data directory"
write_pair '-js -sd /srv/1' '-js -sd /srv/2' all:/srv
reads "  but may share its volume" nats a.yaml "voters *2 *read"
write_pair -js -js all:/data
reads "  which is in doubt if the directory is unknown" nats a.yaml "volume (line 1)" --num_replicas 3
write_pods a etcd --data-dir=/srv/db 'volumes: [{name: state, persistentVolumeClaim: {claimName: all}}]'
reads "pods cannot share a directory on one claim" etcd a.yaml "gives several servers"
write_pair -js -js ./a.conf:/etc/a.conf
reads "a server that mounts only its configuration loses its data" nats a.yaml "ephemeral *read: no data volume"
echo 'services: {etcd: {build: ., volumes: [a:/data]}}' >scripted/compose.yaml
for value in /srv "\${STATE:-/srv}"; do
    printf '%s\n' "STATE=$value" "exec etcd --data-dir \"\$STATE/db\"" >scripted/start.sh
    reads "a script may put the data beside the volume, in $value" etcd scripted "ephemeral *read: data-dir"
done
write_pods here etcd --data-dir=/srv/db 'volumes: [{name: state, hostPath: {path: /disk}}]'
sed s,/srv,/opt/state, here.yaml >there.yaml
expect "a directory may move with its mount" 0 compare_files etcd here there
sed 's,Path: /srv,&/db,' here.yaml >there.yaml
expect "  but the mount may not move alone" 6 compare_files etcd here there

# Compares a StatefulSet with and without an inline patch, which follows a long comment.
compare_patched()
{
    cp plain.yaml base && cp plain.yaml patched
    printf '#%300s\n%s\n' . "patches: [{target: {name: etcd}, patch: '$1'}]" >patched/kustomization.yaml
    "$program" compare --preset etcd --settings base --settings patched --runs 1 --only crash
}
for row in 0:resources 6:args; do
    expect "a JSON patch of ${row#*:} exits with ${row%:*}" "${row%:*}" \
        compare_patched "[{op: remove, path: /spec/template/spec/containers/0/${row#*:}}]"
    expect "  as does a merge patch" "${row%:*}" compare_patched "spec: {template: {spec: {containers: [{name: etcd, ${row#*:}: null}]}}}"
done

while IFS='|' read -r preset file text reason; do
    printf '%b\n' "$text" >"$file"
    reads "$preset has a dangerous setting: $reason" "$preset" "$file" "$reason"
done <<'ROWS'
kraft|a.properties|num.replica.fetchers=0|cannot copy records
tikv|a.toml|[storage]\nenable-ttl = true|cannot restart
cockroachdb|a.env|COCKROACH_DISABLE_RAFT_LOG_SYNCHRONIZATION_UNSAFE=true|loses acknowledged writes
kudu|a.conf|--never_fsync|lose any write
kudu|a.conf|--noenable_leader_failure_detection|not replaced
yugabytedb|a.conf|--enable_leader_failure_detection=false|not replaced
ROWS
