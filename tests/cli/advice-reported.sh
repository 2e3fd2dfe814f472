# Tests that `explain` shows, with its default flags, the cure of incidents that users of real systems reported.
. tests/cli/lib/claims.sh

shows_cure() # scenario, words of one row ...
{
    every_nth_row 7 || return 0
    "$program" explain "$1" --jobs 1 >"$folder/out"
    holds "${1##*/} shows: ${*:2}" advised "${@:2}"
}

reports=reports/advice
shows_cure $reports/02-etcd-followers-depose.json "Turn pre-vote on"
shows_cure $reports/03-rke-leader-changes.json "faster disk"
shows_cure $reports/05-consul-second-replacement.json "Remove each voter that is permanently down"
shows_cure $reports/08-weaviate-pod-killed.json "Run 3 voters"
shows_cure $reports/09-vault-redeployed.json "stable addresses"
shows_cure $reports/10-kafka-broker-shut-down.json "more replicas"
shows_cure $reports/11-kafka-rolling-upgrade.json "more replicas"
shows_cure $reports/12-k3s-api-unavailable.json "Run 3 voters"
shows_cure $reports/13-k3s-server-stopped.json "Run 3 voters"
shows_cure $reports/18-pd-throughput-gaps.json "faster, healthy disks"
shows_cure $reports/22-swarm-second-termination.json "Remove each voter that is permanently down"
shows_cure $reports/23-kafka-consumers-halt.json "more replicas"
shows_cure $reports/24-etcd-second-control-plane.json "Keep the disks from filling up"
shows_cure $reports/25-nomad-servers-rolled.json "Remove each"
shows_cure $reports/27-consul-idle-elections.json "enough CPU"

incidents=tests/cli/incidents
shows_cure $incidents/rolling-defrag.json "Transfer leadership before maintenance" "etcdctl move-leader"
shows_cure $incidents/split-votes.json "finer tick" "heartbeat-interval = 20 ms"
shows_cure $incidents/one-controller.json "Run 3 controllers"
shows_cure $incidents/two-of-three.json "Run 5 controllers" "Harm left: clients not served"
shows_cure $incidents/dead-member.json "Keep each client on one server"
shows_cure $incidents/two-of-three.json "Run 5 controllers" "spread each partition over three racks"

"$program" explain $incidents/slow-timers.json --runs 4 --jobs 1 --format json \
    --set HeartbeatTimeout=2s --set ElectionTimeout=2s --set LeaderLeaseTimeout=1s >"$folder/out"
holds "halving the timers and going back to their defaults are one row" \
    reruns_have 'changes | map(select(.own_names // "" | startswith("HeartbeatTimeout = 1000 ms"))) | length == 1'
