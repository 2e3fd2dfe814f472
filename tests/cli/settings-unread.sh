# Tests what raftsim concludes from what a file omits, and from sizes that it cannot read.
. tests/cli/lib/deployments.sh

one='replicas *1 *read: default.replication.factor is not'
printf '%s\n' '# {{ managed }}' '  ! {{ date }}' '{# {{ note }} #}' process.roles=broker node.id=4 log.dirs=/srv >a.properties
reads "a comment does not turn off a broker's defaults" kraft a.properties "$one"
echo 'kafka: {broker: {replicaCount: 4}, existingConfigmap: ""}' >a.yaml
reads "a chart's values have Kafka's defaults" kraft a.yaml "$one"
for other in 'metrics: {jmx: {config: "port: {{ .Values.port }}"}}' 'kafka-ui: {envFrom: [{secretRef: {name: ui}}]}'; do
    printf '%s\n' 'controller: {replicaCount: 3}' "$other" >a.yaml
    reads "  whatever ${other%%:*} refers to" kraft a.yaml "$one"
done
for config in 'extraConfig: "default.replication.factor=2"' 'overrideConfiguration: {default.replication.factor: 2}'; do
    echo "controller: {replicaCount: 3, $config}" >a.yaml
    reads "  unless ${config%%:*} replaces them" kraft a.yaml "replicas *2 *read"
done
for values in 'min.insync.replicas: 2' 'controller: {replicaCount: 3, controllerOnly: true}' \
    'controller: {replicaCount: 3, extraEnvVarsCM: more}' 'controller: {replicaCount: 3, extraConfig: "{{ .Values.more }}"}'; do
    echo "$values" >a.yaml
    expect "$values is accepted" 0 "$program" new --preset kraft --settings a.yaml
    tells "  with an assumed factor" '"replication_factor": 3'
done

restart() { "$program" test --preset vault --settings a.hcl --nodes 3 --only full-restart --runs 2; }
printf '%s\n' 'disable_mlock = true' 'storage "raft" { path = "/srv" }' >a.hcl
expect "a Vault without a seal survives a full restart" 0 restart
holds "  with a warning" judged WARN unseals
cp a.hcl manual.hcl
echo 'seal "awskms" { region = "x" }' >>a.hcl
expect "so does one that unseals itself" 0 restart
holds "  without a warning" judged PASS
holds "  or a word about unsealing" lacks unseals
to_manual() { "$program" compare --preset vault --settings "$@" --settings manual.hcl --nodes 3 --only full-restart --runs 2; }
expect "a seal that both sides lack passes" 0 to_manual manual.hcl
holds "  as a shared weakness" judged PASS "(no seal)"
expect "its removal can be accepted" 0 to_manual a.hcl --accept-change seal
holds "  but is a warning" judged WARN unseals

# Compares two files in a layout that raftsim does not know. Arguments: old line, new line, flags.
change()
{
    printf '%s\n' 'talosVersion: v1' "$1" >a.yaml
    printf '%s\n' 'talosVersion: v1' "$2" >b.yaml
    compare_etcd_settings a b --nodes 3 --only crash --runs 2 "${@:3}"
}
expect "a number that falls from the unread size is undecided" 6 change 'pool: {count: 3}' 'pool: {count: 1}'
tells "  and is named" "pool.count,"
expect "  unless it is accepted" 0 change 'pool: {count: 3}' 'pool: {count: 1}' --accept-change voters
expect "so are two such numbers" 6 change 'pool: {instances: 3, count: 3}' 'pool: {instances: 2, count: 1}'
holds "  and both are named" judged UNDECIDED "pool.instances and pool.count"
expect "so is a shorter list" 6 change 'masters: [a, b, c]' 'masters: [a, b]'
expect "so is a shorter map of hosts" 6 change 'hosts: {a: x, b: y, c: z}' 'hosts: {a: x}'
expect "so is a role that fewer nodes have" 6 change 'all: [{cp: true}, {cp: true}, {cp: true}]' \
    'all: [{cp: true}, {cp: false}, {cp: false}]'
expect "so is a shorter list in a string" 6 change 'masters: a,b,c' 'masters: a'
expect "so is a variable's default" 6 change "count: \${N:-3}" "count: \${N:-1}"
expect "so is a number that falls while another rises" 6 change 'all: {cp: {count: 3}, work: {count: 1}}' \
    'all: {cp: {count: 1}, work: {count: 3}}'
for hosts in 'a\nb\nc' 'a ip=x\nb ip=y\nc ip=z' 'n[1:3]'; do
    printf '[all:vars]\netcd_election_timeout=5000\n[etcd]\n%b\n' "$hosts" >a.ini
    sed '/^c/d; s/:3/:2/' a.ini >b.ini
    expect "so is a host less in the inventory $hosts" 6 \
        "$program" compare --preset kubespray --settings a.ini --settings b.ini --nodes 3 --only crash --runs 2
done
expect "a key that moves from every node to the top passes" 0 change 'all: [{v: a}, {v: a}, {v: a}]' $'v: a\nall: [{}, {}, {}]'
expect "so does a longer list on one node" 0 change 'all: [{v: [a]}, {v: [a]}, {v: [a]}]' 'all: [{v: [a]}, {v: [a]}, {v: [a, b]}]'
expect "a number that grows passes" 0 change 'pool: {count: 3}' 'pool: {count: 5}'
expect "so does a number of something else" 0 change 'pool: {retries: 3}' 'pool: {retries: 1}'
expect "so does a new version for every node" 0 change 'all: [{v: a}, {v: a}, {v: a}]' 'all: [{v: b}, {v: b}, {v: b}]'

echo 'kind: ClusterConfiguration' >a.yaml
reads "kubeadm's file is accepted with --nodes" kubeadm a.yaml "nothing was read" --nodes 3
refused "  but not without" "--nodes" new --preset kubeadm --settings a.yaml
refused "  nor for another system" "no setting of" new --preset consul --settings a.yaml --nodes 3
echo 'etcd: {local: {extraArgs: [{name: election-timout, value: "5000"}]}}' >>a.yaml
refused "  nor with a misspelt setting" "election-timout" new --preset kubeadm --settings a.yaml --nodes 3
for values in 'server: {image: {repository: hashicorp/vault}}' 'injector: {enabled: false}' 'injector: {team: aircraft}' \
    'vault: {ui: {enabled: true}}' 'server: {image: {tag: 1.17.2}} # raftsim: defaults'; do
    echo "$values" >a.yaml
    refused "Vault's chart has file storage with $values" "Raft" new --preset vault --settings a.yaml --nodes 3
done
