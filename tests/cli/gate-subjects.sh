# Tests that the gate stops a change to one of its subjects unless the change is known to be safer.
. tests/cli/lib/deployments.sh

# Writes the file that later rows edit. Arguments: preset with flags, file name, its lines.
begin() { read -ra system <<<"$1" && file=$2 && printf '%s\n' "${@:3}" >"old.$file"; }
gate() { "$program" compare --preset "${system[@]}" --settings "$1.$file" --settings "$2.$file" --runs 1 --jobs 1 --only crash "${@:3}"; }
# Reads rows of a name, a claim and a sed script. The edit stops the gate, which asks to accept that name. With "-" it
# passes. With "+" before the name, the opposite edit passes.
edits()
{
    while IFS='|' read -r name claim script; do
        sed "$script" "old.$file" >"new.$file"
        if [ "$name" = - ]; then
            expect "$claim passes" 0 gate old new
            continue
        fi
        expect "$claim is undecided" 6 gate old new
        tells "  as a change of ${name#+}" "--accept-change ${name#+})"
        if [ "$name" != "${name#+}" ]; then expect "  but the opposite passes" 0 gate new old; fi
    done
}
required=requiredDuringSchedulingIgnoredDuringExecution
preferred=preferredDuringSchedulingIgnoredDuringExecution
term='{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {tier: db}}}'
on_nodes='^   affinity: {'
# Prints a node affinity with one term for each value. Arguments: label, values.
nodes_in() { echo "nodeAffinity: {$required: {nodeSelectorTerms: [$(printf "{matchExpressions: [{key: $1, operator: In, values: [%s]}]}, " "${@:2}")]}}"; }

begin etcd yaml 'kind: StatefulSet' 'metadata: {name: etcd, namespace: main}' 'spec:' ' replicas: 3' ' selector: {}' ' serviceName: peers' \
    ' updateStrategy: {type: RollingUpdate}' ' persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain}' \
    ' volumeClaimTemplates: [{metadata: {name: state}, spec: {storageClassName: fast, resources: {requests: {storage: 8Gi}}}}]' \
    ' template:' '  metadata: {labels: {tier: db}}' '  spec:' "   affinity: {podAntiAffinity: {$required: [$term]}}" \
    '   topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule}]' \
    '   nodeSelector: {disk: ssd}' \
    '   containers: [{name: etcd, image: etcd, args: [--initial-cluster-token=one], volumeMounts: [{name: state, mountPath: /srv}]}]' \
    '--- {kind: PodDisruptionBudget, metadata: {}, spec: {selector: {matchLabels: {tier: db}}, maxUnavailable: 1}}' \
    "--- {kind: Deployment, metadata: {name: etcd-ui}, spec: {replicas: 3, template: {spec: {affinity: {podAntiAffinity: {$required: [$term]}}}}}}"
edits <<ROWS
+placement|an optional anti-affinity|/^   affinity/s#$required: .*#$preferred: [{weight: 100, podAffinityTerm: $term}]}}#
placement|an anti-affinity that selects other pods|/^   affinity/s/db/web/
placement|an anti-affinity that becomes an affinity|/^   affinity/s/Anti//
+placement|an optional spread|s/DoNotSchedule/ScheduleAnyway/
+placement|a larger skew|s/maxSkew: 1/maxSkew: 3/
+placement|a selector for one zone|s,disk: ssd,topology.kubernetes.io/zone: a,
+disruptions|a deleted budget|/Budget/d
+disruptions|an update of all pods at once|s/type: RollingUpdate/&, rollingUpdate: {maxUnavailable: 100%}/
+disruptions|a grace period of 0|s/^   nodeSelector/   terminationGracePeriodSeconds: 0\n&/
+data-volume|deleting claims with their owner|s/Retain/Delete/
data-volume|a renamed StatefulSet|2s/etcd/etcd-a/
data-volume|another namespace|s/main/other/
data-volume|a renamed claim|s/state/disk/
identity|another cluster token|s/=one/=two/
placement|an anti-affinity without a selector|/^   affinity/s/, labelSelector.*db}}//
placement|an anti-affinity for another namespace|/^   affinity/s/labelSelector/namespaces: [far], &/
+disruptions|a budget in another namespace|/Budget/s/metadata: {/&namespace: far/
data-volume|another first ordinal|s/^ selector/ ordinals: {start: 5}\n&/
data-volume|another governing service|s/peers/mates/
+placement|a node affinity for two zones|s#$on_nodes#&$(nodes_in a/zone a b), #
-|a node affinity with a term for each of three zones|s#$on_nodes#&$(nodes_in a/zone a b c), #
-|a node affinity for a pool|s#$on_nodes#&$(nodes_in a/pool-id a), #
-|a namespace that is left to Kustomize|s/, namespace: main//
-|a new label on pods and selectors alike|s/tier: db/part: store/
-|a volume's size and class|s/8Gi/4Gi/; s/fast/slow/
-|a selector for a kind of host, with a toleration|s/disk: ssd}/pool: big}\n   tolerations: [{key: zone, value: a}]/
-|the same budget as a minimum|s/maxUnavailable: 1/minAvailable: 2/
-|a change to the pods of a UI|/etcd-ui/s/replicas: 3.*/replicas: 1}}/
ROWS
sed '/^   affinity/d; /Budget/d' old.yaml >new.yaml
expect "the former names accept a change" 0 gate old new --accept-change podAntiAffinity --accept-change PodDisruptionBudget
expect "  but only of their own subject" 6 gate old new --accept-change placement
expect "  and a fact's name accepts no subject" 6 gate old new --accept-change zones --accept-change disruptions
sed '/updateStrategy/d' old.yaml >new.yaml
expect "stating the default update strategy passes" 0 gate new old
sed '$a--- {kind: ConfigMap, metadata: {name: etcd}, tokens: {SEKRET: {role: learner}}}' old.yaml >new.yaml
expect "a role in a new section is undecided" 6 gate old new
gate old new >out
holds "  and the section's name is not printed" test "$(grep -c SEKRET out)" = 0
sed 's/fast/slow/' old.yaml >new.yaml
gate old new >out
tells "another key is listed by its path" spec.volumeClaimTemplates.spec.storageClassName

begin etcd yaml 'kind: HelmRelease' 'metadata: {name: etcd}' 'spec:' ' chart: {spec: {chart: etcd, version: 9.0.0}}' ' values:' \
    '  replicaCount: 3' '  podAntiAffinityPreset: hard' '  pdb: {create: true}' '  persistence: {size: 8Gi}' \
    '  metrics: {enabled: true, podAntiAffinityPreset: hard}'
edits <<'ROWS'
+placement|a chart's soft anti-affinity|s/^\(  podAnti.*\)hard/\1soft/
+disruptions|a chart without its budget|s/create: true/create: false/
data-volume|an existing claim|s/size: 8Gi/existingClaim: old/
data-volume|another name for a chart's objects|$a\  fullnameOverride: store
data-volume|another release name|$a\ releaseName: store
voters|values from elsewhere|$a\ valuesFrom: [{kind: ConfigMap, name: more}]
voters|a patch after rendering|$a\ postRenderers: [{kustomize: {patches: [{patch: "[{op: add, path: /spec/replicas, value: 1}]"}]}}]
-|a password from elsewhere|$a\ valuesFrom: [{kind: Secret, name: more, targetPath: auth.password}]
-|an annotation after rendering|$a\ postRenderers: [{kustomize: {patches: [{patch: "metadata: {annotations: {a: b}}"}]}}]
-|a claim for snapshots|$a\  disasterRecovery: {pvc: {existingClaim: old}}
-|stating the release's name|$a\ releaseName: etcd
-|a chart's version and its exporter|s/9.0.0/9.1.0/; /metrics/s/hard/soft/
ROWS
"$program" new --preset raft-rs --settings old.yaml >out 2>&1
holds "a library's preset refuses a HelmRelease" test $? = 2

begin vault yaml 'server:' ' ha: {enabled: true, replicas: 3, raft: {enabled: true}}' ' auditStorage: {enabled: true}' \
    ' affinity: |' "  podAntiAffinity: {$required: [$term]}" 'injector: {replicas: 3, affinity: ""}'
edits <<ROWS
+placement|an optional anti-affinity in a string|s#$required: .*#$preferred: [{weight: 1, podAffinityTerm: $term}]}#
+disruptions|Vault without its budget|s/replicas: 3, raft/disruptionBudget: {enabled: false}, &/
-|stating the default mount|s#^ auditStorage# dataStorage: {mountPath: /vault/data}\n&#
-|a change to Vault's injector and audit log|/injector/s/3/1/; /audit/s/true/false/
ROWS

begin kraft yaml 'kind: KafkaNodePool' 'metadata: {name: pool, labels: {strimzi.io/cluster: bus}}' 'spec: {replicas: 3, roles: [controller, broker],' \
    ' storage: {type: jbod, volumes: [{id: 0, type: persistent-claim, size: 9Gi, deleteClaim: false}]}}' \
    '--- {kind: Kafka, metadata: {name: bus}, spec: {kafka: {config: {default.replication.factor: 3,' \
    ' share.coordinator.state.topic.replication.factor: 3}}}}' \
    '--- {kind: ConfigMap, metadata: {name: shop}, data: {ORDER_ACKS: all}}'
edits <<'ROWS'
+data-volume|deleting an operator's claims|s/deleteClaim: false/deleteClaim: true/
data-volume|another ID for a volume|s/id: 0/id: 1/
data-volume|a renamed Kafka resource|s/bus/tram/
+replicas|fewer replicas of an internal topic|/share/s/3/1/
+acks|any weaker acks|s/ACKS: all/ACKS: "1"/
data-volume|a pool that joins another cluster|2s/bus/tram/
-|leaving acks to its default|s/ORDER_ACKS: all/A: b/
-|a second volume|s/}]}}/}, {id: 1, type: persistent-claim, size: 1Gi}]}}/
ROWS

topic() { echo "--- {kind: KafkaTopic, metadata: {name: $1}, spec: {replicas: 3, config: {min.insync.replicas: $2}}}"; }
(topic orders 2 && topic mail 2 && topic logs 1) >>old.yaml
sed '/orders/s/2/1/' old.yaml >new.yaml
expect "a topic's min ISR may not fall to 1, even if another topic has that" 6 gate old new

member() { echo " $1: {image: etcd, environment: {ETCD_INITIAL_CLUSTER_TOKEN: one, ETCD_INITIAL_CLUSTER: 'a=http://a:1,b=http://b:1,c=http://c:1'}}"; }
begin etcd yaml services: "$(member a)" "$(member b)" "$(member c)" ' sql: {image: postgres, command: [postgres, -c, fsync=on]}'
edits <<'ROWS'
identity|another token on one server|/^ b/s/one/two/
+identity|one server without the token|/^ b/s/ETCD_INITIAL_CLUSTER_TOKEN: one, //
identity|a replaced member|s/c:1/d:1/
-|another program's fsync|s/=on/=off/
ROWS

begin 'etcd --nodes 3' yaml 'services: {a: {image: etcd, command: etcd --data-dir /d, volumes: ["one:/d"]}}' 'volumes: {one: {}}'
edits <<'ROWS'
data-volume|a name for a Compose volume|2s/{}/{name: two}/
-|a label on that volume|2s/{}/{labels: {a: b}}/
ROWS

member() { echo " $1: {image: mongo, command: mongod --replSet rs, volumes: ['$1:/data/db']}"; }
begin 'mongodb --nodes 3' yaml services: "$(member a)" "$(member b)" "$(member c)" ' shell: {image: mongo, command: mongosh}'
edits <<'ROWS'
+voters|a removed server that no list names|/^ c/d
+identity|a server outside the replica set|/^ c/s/ --replSet rs//
data-volume|a volume above the data|s,c:/data/db,c:/data,
data-volume|another server's volume|s,c:/data,b:/data,
-|a removed shell|/shell/d
ROWS
sed '/^ c/d' old.yaml >new.yaml
expect "one name accepts a removed server" 0 gate old new --accept-change voters

begin 'mongodb --nodes 3' yaml 'services:' ' a: {image: mongo, environment: [MONGODB_REPLICA_SET_MODE=secondary],' \
    '  deploy: {placement: {max_replicas_per_node: 1}, update_config: {parallelism: 1}}}' \
    ' shop: {image: shop, environment: {DB_DSN: "mongodb://a/?w=majority"}}'
edits <<'ROWS'
+acks|a weaker write concern in an address|s/=majority/=1/
+acks|an address that turns off the journal|s/=majority/&\&journal=false/
-|leaving the write concern to its default|s/?w=majority//
-|an application's own queue and limit|s/DB_DSN/QUEUE_DURABLE: "false", MAX_PENDING_ACKS: 1000, &/
+placement|Swarm without a limit per host|s/max_replicas_per_node: 1//
+placement|a constraint to one host|s/max_replicas/constraints: [node.hostname == big], &/
+disruptions|an update of all tasks at once|s/parallelism: 1/parallelism: 0/
ROWS
sed s/secondary/arbiter/ old.yaml >new.yaml
gate old new >out
holds "a member that becomes an arbiter does not pass" test $? != 0

begin 'etcd --nodes 3' nomad 'job "etcd" {' ' group "etcd" {' '  count = 3' '  constraint { distinct_hosts = true }' \
    '  spread { attribute = "meta.rack" }' '  update { max_parallel = 1 }' '  ephemeral_disk { sticky = true }' \
    '  volume "data" { source = "one" }' '  task "etcd" {' '   config { image = "etcd:v3.6.1" }' '   resources { cpu = 3 }' '  }' ' }' '}'
edits <<'ROWS'
+placement|a job without distinct hosts|/distinct/d
+placement|a job without its spread|/spread/d
+disruptions|a parallel update|s/parallel = 1/parallel = 3/
+data-volume|a disk that is not sticky|s/sticky = true/sticky = false/
data-volume|another host volume|s/one/two/
-|a task's resources|s/cpu = 3/cpu = 1/
ROWS

begin 'vault --nodes 3' tf 'module "vault" {' ' for_each = ["a", "b", "c"]' ' desired_capacity = 3' ' config = <<END' \
    'storage "raft" { performance_multiplier = 5 }' END '}'
edits <<'ROWS'
+voters|a shorter list of instances|s/, "c"//
+voters|a smaller scaling group|s/= 3/= 2/
ROWS

begin kraft sh 'kafka-topics.sh --create --topic a --replication-factor 3'
edits <<<'+replicas|a reassignment that is not read|1a kafka-reassign-partitions.sh --execute --reassignment-json-file x'
begin 'nats --nodes 3' sh 'nats stream add a --replicas 3'
edits <<<'-|a benchmark with one replica|1a nats bench js pub x --replicas 1'

begin rabbitmq yaml 'kind: RabbitmqCluster' 'spec:' ' replicas: 3' ' rabbitmq:' '  advancedConfig: |' '   [{ra, [{wal_max_size_bytes, 9}]}].'
edits <<'ROWS'
+acks|a log that is not synced, in Erlang's terms|s/wal_max_size_bytes, 9/wal_sync_method, none/
-|another of those terms|s/9/8/
ROWS

begin mongodb yaml 'kind: PerconaServerMongoDB' 'spec:' ' replsets: [{name: a, size: 3}]' ' sharding: {configsvrReplSet: {}, mongos: {}}'
edits <<'ROWS'
+voters|a single config server|s/configsvrReplSet: {/&size: 1/
-|a single router|s/mongos: {/&size: 1/
ROWS

begin consul yaml 'kind: StatefulSet' 'metadata: {name: consul}' 'spec:' ' replicas: 3' ' volumeClaimTemplates: [{metadata: {name: data}}]' \
    ' template: {spec: {containers: [{name: consul, image: consul, args: [agent, -server, -data-dir=/srv],' \
    '  volumeMounts: [{name: data, mountPath: /srv}]}]}}'
edits <<'ROWS'
-|a hook that runs the server's program beside arguments that begin with its verb|s/image: consul,/& lifecycle: {preStop: {exec: {command: [consul, leave]}}},/
-|a data directory that moves with its mount|s/srv/opt/
ROWS

begin 'cockroachdb --nodes 3' yaml 'kind: StatefulSet' 'metadata: {name: db}' 'spec:' ' replicas: 3' ' volumeClaimTemplates: [{metadata: {name: data}}]' \
    ' template: {spec: {containers: [{name: db, image: cockroachdb/cockroach, command: [cockroach, start, --insecure],' \
    '  volumeMounts: [{name: data, mountPath: /srv}]}]}}'
edits <<'ROWS'
+acks|a store in memory|s/--insecure/--store=type=mem/
data-volume|a mount that moves without a known data directory|s/srv/opt/
ROWS
edits <<'ROWS'
+disruptions|an update of two servers at once|s/^ replicas: 3/&\n updateStrategy: {rollingUpdate: {maxUnavailable: 2}}/
ROWS

begin mongodb yaml 'image: {repository: percona/percona-server-mongodb}' 'crVersion: 1' 'replsets:' ' rs0:' '  size: 3' \
    '  affinity: {antiAffinityTopologyKey: kubernetes.io/hostname}' '  volumeSpec: {pvc: {resources: {}}}'
edits <<'ROWS'
+placement|no anti-affinity in a chart with a vendor's image|s/kubernetes.io.hostname/none/
data-volume|an emptyDir in place of its claim|s/pvc: {resources: {}}/emptyDir: {}/
ROWS
