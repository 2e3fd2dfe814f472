# Tests which edits of a RabbitmqCluster and of CockroachDB's variables stop the gate, and which pass.
. tests/cli/lib/deployments.sh

# Arguments: preset, two files, flags.
gate() { "$program" compare --preset "$1" --settings "$2" --settings "$3" --runs 1 --only crash "${@:4}"; }

# ---- RabbitMQ ----

# Prints a RabbitmqCluster. Arguments: members of the spec, other members of the metadata, name.
rabbits()
{
    printf '%s\n' 'apiVersion: rabbitmq.com/v1beta1' 'kind: RabbitmqCluster' "metadata: {name: ${3:-jobs}${2:+, $2}}" "spec: {$1}"
}
override() { echo "override: {statefulSet: {spec: {$1}}}"; }
pod() { override "template: {spec: {$1}}"; }
config() { printf 'rabbitmq: {additionalConfig: "log.console = true\\n%s\\n"}' "$1"; }
# Arguments: claim, exit status, members of the old spec and of the new one, flags.
edit()
{
    rabbits "$3" >old.yaml
    rabbits "$4" >new.yaml
    expect "$1" "$2" gate rabbitmq old.yaml new.yaml "${@:5}"
}
# The same for a cluster of three. Arguments: claim, exit status, added members of the spec, flags.
add() { edit "$1" "$2" 'replicas: 3' "replicas: 3, $3" "${@:4}"; }
remove() { edit "$1" "$2" "replicas: 3, $3" 'replicas: 3' "${@:4}"; }
claim() { override "volumeClaimTemplates: [{metadata: {name: $1}, spec: {resources: {requests: {storage: 10Gi}}}}]"; }
spread() { pod "topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: $1}]"; }

add "an override to one pod fails" 1 "$(override 'replicas: 1')"
edit "three pods by an override alone pass" 0 'replicas: 3' "$(override 'replicas: 3')" --strict
edit "  also beside a smaller replicas" 0 'replicas: 3' "replicas: 1, $(override 'replicas: 3')" --strict
add "queues of one member fail" 1 "$(config 'quorum_queue.initial_cluster_size = 1')"
add "  also in advanced.config" 1 'rabbitmq: {advancedConfig: "[{rabbit, [{quorum_cluster_size, 1}]}].\n"}'
add "their default size passes" 0 "$(config 'quorum_queue.initial_cluster_size = 3')" --strict
edit "five members becoming three are undecided" 6 "replicas: 5, $(config 'quorum_queue.initial_cluster_size = 5')" 'replicas: 5'
remove "  unless there are only three servers" 0 "$(config 'quorum_queue.initial_cluster_size = 5')"
add "a log level passes" 0 "$(config 'log.console.level = debug')" --strict

disks=(--only lost-disks)
add "a storage of 0 fails" 1 'persistence: {storage: 0Gi}' "${disks[@]}"
add "  in any spelling, and despite a claim" 1 "persistence: {storage: \"0\"}, $(claim persistence)" "${disks[@]}"
add "claims that replace the data's claim fail" 1 "$(claim logs)" "${disks[@]}"
add "an emptyDir on the data directory fails" 1 "$(pod 'volumes: [{name: fast, emptyDir: {}}],
    containers: [{name: rabbitmq, volumeMounts: [{name: fast, mountPath: /var/lib/rabbitmq/mnesia/}]}]')" "${disks[@]}"
rabbits "replicas: 3, persistence: {storage: 0Gi},
    $(pod 'volumes: [{name: persistence, persistentVolumeClaim: {claimName: jobs}}]')" >claimed.yaml
expect "a storage of 0 loses nothing if the pods name their own claim" 0 \
    "$program" test --preset rabbitmq --settings claimed.yaml --runs 1
add "a larger disk passes" 0 'persistence: {storage: 100Gi}' --strict "${disks[@]}"
add "  as does half a gigabyte" 0 'persistence: {storage: 0.5Gi}' --strict "${disks[@]}"
add "the operator's claim may be written out" 0 "$(claim persistence)" --strict "${disks[@]}"
remove "  and left out again" 0 "$(claim persistence)" --strict "${disks[@]}"
remove "a disk in place of none passes" 0 'persistence: {storage: 0Gi}' "${disks[@]}"
rabbits 'replicas: 3' >three.yaml
rabbits 'replicas: 3' '' tasks >renamed.yaml
expect "a new name, and so new volumes, is undecided" 6 gate rabbitmq three.yaml renamed.yaml

add "no grace period is undecided" 6 'terminationGracePeriodSeconds: 0'
add "  also in the override" 6 "$(pod 'terminationGracePeriodSeconds: 0')"
add "the operator's grace period passes" 0 'terminationGracePeriodSeconds: 604800' --strict
apart='affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname}]}}'
remove "removing the anti-affinity is undecided" 6 "$apart"
edit "  but moving it to the override passes" 0 "replicas: 3, $apart" "replicas: 3, $(pod "$apart")"
remove "removing a required spread is undecided" 6 "$(spread DoNotSchedule)"
remove "  but the operator supplies a preferred one" 0 "$(spread ScheduleAnyway)" --strict
rabbits 'replicas: 3' 'annotations: {rabbitmq.com/disable-default-topology-spread-constraints: "true"}' >unspread.yaml
expect "  unless that is turned off" 6 gate rabbitmq three.yaml unspread.yaml
rabbits "replicas: 3, $(pod 'nodeName: host1')" >pinned.yaml
reads "an override can pin the pods to one host" rabbitmq pinned.yaml "down at once  *3 voters"

# Prints a cluster of three with a disruption budget. Arguments: the budget's limit.
with_budget()
{
    rabbits "replicas: 3, $(config '')"
    printf '%s\n' --- 'apiVersion: policy/v1' 'kind: PodDisruptionBudget' 'metadata: {name: jobs}' \
        "spec: {$1, selector: {matchLabels: {app.kubernetes.io/name: jobs}}}"
}
with_budget 'minAvailable: 2' >budget.yaml
with_budget 'minAvailable: 1' >loose.yaml
expect "adding a disruption budget passes" 0 gate rabbitmq three.yaml budget.yaml --strict
expect "removing it is undecided" 6 gate rabbitmq budget.yaml three.yaml
reads "a loose budget lets two pods go down" rabbitmq loose.yaml "down at once  *2 voters"

# ---- CockroachDB ----

echo COCKROACH_RAFT_ELECTION_TIMEOUT_TICKS=4 >usual.env
# Arguments: claim, exit status, added line, version.
add_variable()
{
    printf '%s\n' COCKROACH_RAFT_ELECTION_TIMEOUT_TICKS=4 "$3" >new.env
    expect "$1" "$2" gate "cockroachdb-${4:-23.2}" usual.env new.env --nodes 3
}
add_variable "a longer lease is undecided" 6 COCKROACH_RANGE_LEASE_DURATION=60s
add_variable "  in any unit and version" 6 COCKROACH_RANGE_LEASE_DURATION=1m30s 25.2
add_variable "the default lease passes" 0 COCKROACH_RANGE_LEASE_DURATION=6000ms
add_variable "a synced log passes" 0 kv.raft_log.synchronization.unsafe.disabled=false
for name in kv.raft_log.synchronization.unsafe.disabled kv.raft_log.disable_synchronization_unsafe \
    COCKROACH_DISABLE_RAFT_LOG_SYNCHRONIZATION_UNSAFE; do
    add_variable "$name is undecided" 6 "$name=true"
done
