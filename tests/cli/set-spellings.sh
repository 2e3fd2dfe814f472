# Tests that commands treat all spellings of the same --set change alike.
. tests/cli/lib/claims.sh
program=$(realpath "$program")
cd "$folder" || exit

# Prints one of the random scenarios of `test swarm`. Arguments: its number, values for --set.
print_random_scenario()
{
    local number=$1
    shift
    rm -f "swarm-$number.json"
    "$program" test --schedule "$number" --max-events 100 "${@/#/--set=}" >&2
    jq -S 'del(.description)' "swarm-$number.json"
}
# Checks a jq condition on a random scenario. Arguments: condition, scenario number, values for --set.
scenario_satisfies() { print_random_scenario "${@:2}" >drawn && jq -e "$1" drawn; }
# Succeeds if two --set values give the same random scenario.
# Arguments: the two values, then values to set before either.
is_same_scenario_with() { print_random_scenario 2 "${@:3}" "$1" >one && print_random_scenario 2 "${@:3}" "$2" >other && diff one other; }

expect "the swarm runs with a preset that is not KRaft's" 0 "$program" test swarm --runs 6 --set cluster.raft.preset=etcd-3.6
holds "a KRaft preset selects KRaft" scenario_satisfies '.cluster.backend == "kraft"' 2 cluster.raft.preset=kraft
holds "an option that KRaft lacks selects the other core" scenario_satisfies '.cluster.backend != "kraft"' 1 cluster.raft.read=lease
for change in 'cluster.backend="kraft"' '$.cluster.backend=kraft' 'cluster["backend"]=kraft'; do
    holds "$change selects the backend" is_same_scenario_with cluster.backend=kraft "$change"
done
holds "a backend that is removed again selects none" scenario_satisfies '.cluster.raft.preset == "paper"' 2 cluster.backend=kraft cluster.backend=null
holds "Kafka's name for an elector's option selects partitions" is_same_scenario_with elector.elr=true eligible.leader.replicas.version=1
holds "times are drawn for the changed timeouts" is_same_scenario_with cluster.raft.election_ticks=40 '$.cluster.raft.election_ticks=40'
holds "  also under a system's name" is_same_scenario_with cluster.raft.election-timeout=4000 election-timeout=4000 cluster.raft.preset=etcd
echo 'election-timeout: 4000' >etcd.yaml
holds "the swarm reads a settings file" scenario_satisfies '.cluster.raft.election_ticks == 40' 2 cluster.raft.preset=etcd cluster.raft.settings=etcd.yaml
expect "  and refuses one that changes nothing" 2 "$program" test swarm --runs 2 --settings etcd.yaml
holds "strict mode has any spelling" is_same_scenario_with strict=true '$.strict=true'

plan etcd '{"duration": "3s", "max_events": 9, "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}}}'
expect "a limit of events can be removed" 0 "$program" run etcd.json --set max_events=null --format json
expect "  also by the command that replays the run" 0 eval "$(replay)"
refused "a matrix refuses two spellings of one key" "given twice" \
    compare etcd.json --matrix cluster.nodes=3,5 --matrix '$.cluster.nodes=3,7'
expect "explore takes a limit of events from --set" 6 "$program" explore --swarm --runs 2 --set max_events=5
refused "  and checks accepted rules" "accept" explore --swarm --runs 2 --set 'accept=["no-such-rule"]'
