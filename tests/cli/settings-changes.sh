# Tests which edits of a deployment stop a comparison, and that harmless ones pass.
. tests/cli/lib/deployments.sh

# Starts a deployment in the folder "old". Arguments: preset, file name, its lines.
begin() { preset=$1 && rm -rf old && mkdir old && printf '%s\n' "${@:3}" >"old/$2"; }
# Runs a command in a copy of "old", and compares the two. Arguments: claim, exit status, part of the output, command.
edit()
{
    rm -rf new && cp -r old new && (cd new && "${@:4}")
    expect "$1" "$2" "$program" compare --preset "$preset" --settings old --settings new --runs 1 --jobs 1 --only crash
    tells "  and the output explains it" "$3"
}
replace() { sed "$2" "../old/$1" >"$1"; }
append() { mkdir -p "$(dirname "$1")" && echo "$2" >>"$1"; }

begin etcd db.yaml 'kind: StatefulSet' 'metadata: {name: etcd}' \
    'spec: {replicas: 5, selector: {}, volumeClaimTemplates: [{metadata: {name: state}}],' \
    ' template: {metadata: {labels: {tier: db}}, spec: {affinity: {podAntiAffinity: {a: b}},' \
    ' topologySpreadConstraints: [{maxSkew: 1}],' \
    ' containers: [{name: etcd, image: etcd, args: [--data-dir=/srv/db, --quota-backend-bytes=6000000000],' \
    ' volumeMounts: [{name: state, mountPath: /srv}]}]}}}' \
    '--- {kind: PodDisruptionBudget, spec: {selector: {matchLabels: {tier: db}}, maxUnavailable: 1}}' \
    '--- {kind: Job, spec: {template: {spec: {affinity: {podAntiAffinity: {a: b}}}}}}'
edit "zero replicas are a contradiction" 6 "starts no server" replace db.yaml 's/replicas: 5/replicas: 0/'
edit "a smaller quota is dangerous" 6 "is lowered" replace db.yaml s/=6/=3/
edit "so is a deleted budget" 6 "--accept-change disruptions" replace db.yaml /Budget/d
edit "so is data beside its volume" 6 "data-volume is removed" replace db.yaml s,/srv/db,/db,
reads "  which is lost with the pod" etcd new "ephemeral *read"
edit "a renamed claim is dangerous" 6 "data-volume is changed" replace db.yaml s/state/disk/
edit "so is a moved directory" 6 "data-directory is changed" replace db.yaml s,/srv/db,/srv/new,
edit "so is a directory that is no longer given" 6 "data-directory is changed" replace db.yaml 's|--data-dir=/srv/db,||'
edit "so is a renamed StatefulSet" 6 "data-volume is changed" replace db.yaml '2s/etcd/etcd-main/'
edit "unseen variables are undecided" 6 "envFrom more" replace db.yaml 's/args:/envFrom: [{secretRef: {name: more}}], &/'
edit "so are Kustomize's replicas" 6 "5 to unknown" append kustomization.yaml 'replicas: [{name: etcd, count: 2}]'
edit "so is its patch of the servers" 6 "Kustomize patch" append kustomization.yaml 'patches: [{target: {name: etcd}, patch: x}]'
strict=("$program" test --preset etcd --settings new --runs 1 --jobs 1 --only crash --strict)
expect "  which a strict test does not pass" 6 "${strict[@]}"
edit "a dangerous switch is undecided" 6 "turned on" replace db.yaml 's/args: ./&--force-new-cluster, /'
expect "  also in a strict test" 6 "${strict[@]}"
sed 's/replicas: 5/replicas: 1/' old/db.yaml | tee new/db.yaml.bk new/db.yaml.20240131 >new/b.yaml
echo 'resources: [db.yaml] # b.yaml' >new/kustomization.yaml
reads "backups and manifests that Kustomize does not list are skipped" etcd new "(read db.yaml)"
edit "a patch of another object passes" 0 "unknown key" append kustomization.yaml 'patches: [{target: {name: web}, patch: x}]'
edit "a job may go" 0 "not simulated" replace db.yaml '/Job/d'
edit "another chart's values are only named" 0 "values.yaml (not read)" append values.yaml 'replicaCount: 2'
echo 'Keep election-timeout low.' >old/README
seq 200000 >old/large.yaml
reads "notes and large unrelated files are skipped" etcd old "(read db.yaml)"

begin etcd values.yaml 'image: {repository: example/etcd}' 'replicaCount: 5' 'extraVolumes: [{name: certs, hostPath: {}}]'
edit "values in a subfolder are undecided" 6 "--accept-change unread" append eu/values.yaml 'replicaCount: 2'
edit "clearing a chart's anti-affinity is dangerous" 6 podAntiAffinity append values.yaml 'podAntiAffinityPreset: ""'
echo 'replicaCount: 3' >old/values-trial.yaml
edit "an override does not hide a change" 6 "replicaCount in values.yaml" replace values.yaml s/5/2/
echo 'persistence: {enabled: false}' >old/live.yaml
reads "values of any name count, and an unrelated volume keeps no data" etcd old "ephemeral *read"
echo 'image: etcd' >ours.yaml
echo 'colour: red' >foreign.yaml
expect "a file that is no longer the system's is undecided" 6 compare_etcd_settings ours foreign --runs 1 --only crash

begin etcd compose.yaml 'services: {etcd: {image: etcd, env_file: [./.env]}}'
echo ETCD_ELECTION_TIMEOUT=3000 >old/.env
reads "a hidden file is read if Compose names it" etcd old "3000 (.env:1)"
begin etcd etcd.yaml 'listen-client-urls: http://a:1' 'initial-cluster-state: existing'
expect "a member that rejoins is not alone" 6 "$program" test --preset etcd --settings old --runs 1 --only crash

begin consul all.hcl 'server = true' 'bootstrap_expect = 3' 'datacenter = "east"'
edit "a renamed datacenter is dangerous" 6 "datacenter is changed" replace all.hcl s/east/west/
edit "a later file may turn the server off" 6 last.hcl append last.hcl 'server = false'
reads "  which is a contradiction" consul new/last.hcl "is turned off"
for i in 1 2 3 4; do echo "bind_addr = \"192.0.2.$i\"" >old/host$i.hcl; done
reads "a shared file applies to each address" consul old "voters *4 *read"
echo 'data_dir = "/tmp/state"' >>old/all.hcl
reads "data below /tmp does not last" consul old "ephemeral *read: data_dir"
begin consul run.sh 'consul agent -dev'
reads "nor does a development server's" consul old "ephemeral *read: dev"

begin nats a.conf 'port: 1' 'jetstream {' ' store_dir: "/srv"' '}'
reads "NATS's own syntax is read" nats old "default timers"
echo '{"num_replicas": 3}' >old/stream.json
edit "a stream with fewer replicas fails" 1 "voters: 3 → 2" replace stream.json s/3/2/
begin nats values.yaml 'config: {jetstream: {enabled: true}, cluster: {enabled: false}}'
reads "NATS without clustering is one server" nats old "voters *1 *read"
begin nats values.yaml 'config: {jetstream: {enabled: false}}'
refused "NATS without JetStream is an error" "does not use Raft" new --preset nats --settings old
begin nats values.yaml 'config: {cluster: {enabled: true, replicas: 3}}' 'podTemplate: {merge: {spec: {nodeName: big}}}'
reads "NATS's chart may pin its pods" nats old "down at once *3"

begin kraft 1.properties node.id=1 process.roles=broker,controller controller.quorum.voters=1@a:1,2@b:1,3@c:1 \
    default.replication.factor=3
for i in 2 3; do sed s/id=1/id=$i/ old/1.properties >old/$i.properties; done
edit "a repeated node ID is a contradiction" 6 "the same in two files" cp 1.properties 2.properties
edit "a deleted server is undecided" 6 "at least 3" rm 3.properties
edit "transactions need a spare replica" 6 "is raised" append 1.properties transaction.state.log.min.isr=3
edit "and enough brokers" 6 "too few brokers" append 1.properties transaction.state.log.replication.factor=4
begin kraft k.yaml '--- {kind: KafkaNodePool, metadata: {name: p}, spec: {replicas: 4, roles: [broker]}}' \
    '--- {kind: PodDisruptionBudget, spec: {selector: {matchLabels: {strimzi.io/pool-name: p}}, maxUnavailable: 2}}'
reads "a budget may select Strimzi's pods" kraft old "down at once *2"

begin vault values.yaml 'server:' ' ha: {enabled: true, replicas: 3, raft: {enabled: true, config: '\''storage "raft" {}'\''}}'
edit "a label named dev is harmless" 0 "1 unknown key" append values.yaml ' nodeSelector: {dev: "true"}'
sed 's/storage/storage "file" {} # &/' old/values.yaml >file.yaml
refused "a comment does not select Raft" "does not use Raft" new --preset vault --settings file.yaml

begin vault values.yaml 'server: {ha: {enabled: true, raft: {enabled: true}}}'
edit "Vault's chart has three servers by default" 1 "3 → 2" replace values.yaml 's/raft:/replicas: 2, &/'
begin nats values.yaml 'nats: {replicaCount: 1, jetstream: {enabled: true}}'
reads "Bitnami's chart gives the size of NATS" nats old/values.yaml "voters *1 *read"

begin consul s.hcl 'server = true' 'retry_join = ["provider=mdns"]'
edit "an address to join does not change the size" 0 WARN replace s.hcl 's/]/, "a"]/'
edit "a newly stated directory is only listed" 0 data_dir append s.hcl 'data_dir = "/opt/consul"'
edit "the default datacenter may be stated" 0 "no simulated setting" append s.hcl 'datacenter = "dc1"'
edit "another one is dangerous" 6 "datacenter is changed" append s.hcl 'datacenter = "east"'

begin etcd values.yaml 'image: {repository: bitnami/etcd}' 'replicaCount: 3' 'persistence: {enabled: true}'
echo 'persistence: {enabled: false}' >old/values-dev.yaml
edit "an override does not hide the loss of persistence" 6 "persistence in" replace values.yaml s/true/false/
begin etcd pod.yaml 'kind: Pod' 'spec: {volumes: [{name: d, emptyDir: {}}], containers: [{name: etcd, image: etcd,' \
    ' command: [etcd, --data-dir=/d, --listen-client-urls=x], volumeMounts: [{name: d, mountPath: /d}]}]}'
reads "a static Pod's disk is read" etcd old "ephemeral *read"
begin etcd compose.yaml 'services: {etcd: {image: etcd, command: etcd --data-dir=/d, volumes: ["C:/one:/d"]}}'
edit "a volume's source may contain a colon" 6 "data-volume is changed" replace compose.yaml s/one/two/
begin etcd etcd.yaml 'name: n1' 'initial-cluster: n1=http://a:1,n2=http://b:1'
edit "a member may be added" 0 "2 → 3" replace etcd.yaml '2s|$|,n3=http://c:1|'
holds "  and its name is not a setting" lacks "not simulated"

begin kraft values.yaml 'controller: {replicaCount: 3}' 'provisioning: {replicationFactor: 2, topics: [{name: t}]}'
reads "a listed topic inherits the list's factor" kraft old "2 replicas *read: t "
echo 'kafka-configs.sh --alter --entity-type topics --entity-name t --add-config min.insync.replicas=2' >old/alter.sh
reads "a command may alter its min ISR" kraft old "2 replicas, min ISR 2"
begin kraft s.properties process.roles=broker node.id=4 broker.session.timeout.ms=9000
edit "a default broker timer may be removed" 0 "not significantly" replace s.properties /session/d
holds "  and the elector stays the same" lacks elector.rules
