# Tests the behaviour that etcd and the programs built on hashicorp/raft add to Raft. Each behaviour is checked with its
# preset, and again with its option turned off.
. tests/cli/lib/claims.sh

# Writes a scenario with one client that writes every 100 ms. Arguments: name, preset, node count, timeline entries.
write_scenario()
{
    plan "$1" '{"duration": "19s", "cluster": {"nodes": '"$3"', "raft": {"preset": "'"$2"'"}},
        "network": {"latency": "1ms"}, "disk": {"fsync": "0s"},
        "clients": [{"propose": {"every": "100ms", "from": "5s", "ask": "any"}, "timeout": "1s"}],
        "timeline": ['"$4"']}'
}
# Succeeds if a metric's mean over 60 seeds is within bounds. Arguments: metric, minimum, maximum, scenario name, flags.
mean_within()
{
    "$program" sweep "$folder/$4.json" --runs 60 --jobs 1 --format csv "${@:5}" | python3 -c '
import csv, statistics, sys
metric, least, most = sys.argv[1:]
mean = statistics.fmean(float(row[metric]) for row in csv.DictReader(sys.stdin))
print("the mean is", mean)
sys.exit(not float(least) <= mean <= float(most))' "$1" "$2" "$3"
}
# Prints the --set flag for a Raft option. Arguments: NAME=VALUE.
raft_option_flag() { echo "--set=cluster.raft.$1"; }

write_scenario slow nomad 3 '{"at": "6s", "do": "disk-slow", "node": "all", "fsync": "600ms", "for": "8s"}'
write_scenario blackout nomad 3 '{"at": "6s", "do": "cut", "for": "700ms"}'
write_scenario killed nomad 3 '{"at": "6s", "do": "crash", "node": "leader"}'
write_scenario hung etcd-3.6 5 '{"at": "6s", "do": "pause", "node": "follower"},
    {"at": "7s", "do": "stop", "node": "leader"}'
write_scenario returned etcd-3.6 3 '{"at": "4s", "do": "transfer", "to": "n1"},
    {"at": "6s", "do": "crash", "node": "n2", "for": "2s"}, {"at": "10s", "do": "stop", "node": "n1"}'

for transport in messages tcp; do
    over=--set=network.transport=$transport
    holds "slow disks of followers depose no hashicorp leader, over $transport" \
        mean_within leaders.count 1 1 slow "$over"
    holds "a hashicorp leader that stepped down gets its followers' votes at once, over $transport" \
        mean_within outage.total_ms 1700 2200 blackout "$over"
    holds "etcd hands over to a member that hangs in about one run of four, over $transport" \
        mean_within transfers.aborted 0.1 0.4 hung "$over"
done
holds "followers that answer only after their write lose the leader" \
    mean_within leaders.count 1.9 9 slow "$(raft_option_flag separate_heartbeats=false)"
holds "voters that refuse their own leader make it wait for their timeouts" \
    mean_within outage.total_ms 2400 3300 blackout "$over" "$(raft_option_flag votes_for_own_leader=false)"
holds "a leader that chooses the longest log passes the hung member over" \
    mean_within transfers.aborted 0 0 hung "$(raft_option_flag hand_over_to=longest-log)"
holds "etcd knows after 5 s of silence that a member hangs" \
    mean_within transfers.aborted 0 0 hung --set 'timeline[1].at=11500ms'

# Runs returned.json on 20 seeds, and prints the nodes that are the last leader in any of them. Arguments: flags.
final_leaders()
{
    for seed in {1..20}; do
        "$program" run "$folder/returned.json" --seed "$seed" --trace "$folder/trace" "$@" >/dev/null
        grep became_leader "$folder/trace" | tail -n 1 | grep -o '"node": *"n[0-9]"' | grep -o 'n[0-9]'
    done | sort -u | paste -s -d ' '
}
holds "etcd does not hand over to the member that has just restarted" test "$(final_leaders)" = n3
holds "  nor to one that was cut off for 5 s" test "$(final_leaders --set \
    'timeline[1]={"at": "4500ms", "do": "isolate", "node": "n3", "for": "5s"}')" = n2
holds "  but a shorter cut closes no connection" test "$(final_leaders --set \
    'timeline[1]={"at": "5s", "do": "isolate", "node": "n3", "for": "500ms"}')" = "n2 n3"

alone=(--set 'timeline[0].for=0s' --set 'clients[0].propose.ask=leader')
holds "etcd refuses a client's command while it hands over" \
    mean_within command.refused 1 3 hung "${alone[@]}" --set 'timeline[1].at=7050ms'

write_scenario parting vault 3 '{"at": "16s", "do": "stop", "node": "leader"}'
late=(--set 'clients[0].propose.from=15s')
holds "Vault refuses clients for half a second before it hands over" \
    mean_within client.outage_ms 500 750 parting "${late[@]}"
holds "  and one that hands over at once hardly does" \
    mean_within client.outage_ms 0 250 parting "${late[@]}" "$(raft_option_flag hand_over_after=0s)"
holds "  a stop that ends within that half second still replaces the leader" \
    mean_within leaders.count 2 2 parting --set 'timeline[0].for=100ms'

one=(--set 'timeline=[]' --set disk.fsync=10ms --set 'clients[0].propose.ask=leader')
holds "BoltDB syncs an entry twice, at the leader and then at a follower" \
    mean_within command.latency_ms 43 45 slow "${one[@]}"
holds "  a write-ahead log once" \
    mean_within command.latency_ms 23 25 slow "${one[@]}" "$(raft_option_flag log_store=wal)"
holds "BoltDB syncs a term and its vote six times, at the candidate and then at a voter" \
    mean_within startup.vote_ms 122 122 slow "${one[@]}" \
    --set 'timeline=[{"at": "100ms", "do": "campaign", "node": "n1"}]'

holds "a new Nomad leader holds commands for 1 s while a server is missing" \
    mean_within client.outage_ms 2900 3300 killed
holds "  which other programs on hashicorp/raft do not" \
    mean_within client.outage_ms 1900 2300 killed "$(raft_option_flag preset=rqlite)"
holds "  nor Nomad when all servers answer" mean_within client.outage_ms 1700 2250 blackout

write_scenario restarted vault 3 '{"at": "12s", "do": "restart", "node": "all"}'
holds "after an unseal Vault waits three election timeouts or more" \
    mean_within outage.total_ms 15000 19000 restarted --set duration=60s
holds "  other programs on hashicorp/raft one" \
    mean_within outage.total_ms 5000 7500 restarted --set duration=60s "$(raft_option_flag preset=consul)"

write_scenario spike nomad 3 '{"at": "6s", "do": "delay", "from": "leader", "to": "others", "both": true,
    "add": "350ms", "for": "3s"}'
holds "a deposed hashicorp leader's last append delays its followers' campaigns" \
    mean_within outage.total_ms 2700 3100 spike --set network.transport=tcp
holds "  but it sends none without new entries" \
    mean_within outage.total_ms 2200 2650 spike --set network.transport=tcp --set 'clients=[]'

# ---- how `run` and `explain` describe these behaviours ----

# Runs `explain -v` and saves its output. Arguments: scenario name, flags.
run_explain() { "$program" explain -v "$folder/$1.json" --seeds 1 --jobs 1 "${@:2}" >"$folder/out"; }
idle=(--set 'timeline=[]' --set 'clients=[]')
expect "no leader is required where BoltDB's syncs make a round of votes outlast the timeouts" 1 \
    "$program" run "$folder/slow.json" "${idle[@]}" --set disk.fsync=300ms --set duration=200s
tells "  and says why" "no leader was elected in 200 s" "election timeouts are too short or too similar"
run_explain slow "${idle[@]}" --set disk.fsync=300ms
tells "  and explain finds the timeouts too short for the disk" "The current timeout is too short for this network and disk latency"
run_explain slow --set disk.fsync=2ms --set 'timeline[0].fsync=700ms'
tells "a slow write to BoltDB is compared with two usual syncs" "took 1.4 s (normally 4 ms)"
run_explain killed "$(raft_option_flag new_leader_waits=4s)"
tells "a client's wait that outlasts the election is reported" "11.983 s Client 1 completed a command, after a wait of 5.98 s"
run_explain restarted --set duration=60s
tells "Vault's slow detection is traced to its first timeout" "after its restart was 3 times as long as usual"
holds "each sync of BoltDB is as slow as the disk is when it begins" \
    mean_within outage.total_ms 4400 4500 slow --set \
    'timeline=[{"at": "6050ms", "do": "disk-slow", "node": "leader", "fsync": "1480ms", "for": "4s"}]'
holds "a Nomad follower passes the leader's answer on, and waits for no further append" \
    mean_within command.latency_ms 5 6 slow --set 'timeline=[]'
holds "  unlike one that answers when it has applied the command" \
    mean_within command.latency_ms 20 70 slow --set 'timeline=[]' "$(raft_option_flag followers=forward)"
holds "a new Nomad leader also waits 1 s for a member that has restarted" \
    mean_within client.outage_ms 1700 2400 killed --set 'timeline=[{"at": "5s", "do": "restart", "node": "follower"},
        {"at": "6s", "do": "restart", "node": "leader"}]'
holds "  but not for the former leader, to which it has forwarded since" \
    mean_within client.outage_ms 1200 1600 killed --set 'timeline[0].do=restart'
write_scenario silent vault 3 '{"at": "14s", "do": "pause", "node": "leader"}'
patient=(--set duration=60s --set 'clients[0].timeout=10s')
holds "a new Vault leader waits until the clients of what it forwarded to a silent one give up" \
    mean_within client.outage_ms 18000 22000 silent "${patient[@]}"
holds "  but not if that one's process has ended" \
    mean_within client.outage_ms 9000 12000 silent "${patient[@]}" --set 'timeline[0].do=crash'
holds "a candidate asks the servers before it as soon as its term is stored" \
    mean_within startup.vote_ms 82 82 slow "${one[@]}" \
    --set 'timeline=[{"at": "100ms", "do": "campaign", "node": "n3"}]'

program_of_own=(--backend examples/own-raft/minimal.py --set duration=9s --set 'clients=[]')
expect "a library that takes no transfer just exits at SIGTERM" 0 "$program" run "$folder/hung.json" "${program_of_own[@]}"
expect "  and its vote requests wait for its whole write, also under BoltDB" 0 "$program" run "$folder/slow.json" \
    "${program_of_own[@]}" --set disk.fsync=10ms --set 'expect={"startup.vote_ms": ">= 122ms"}' \
    --set 'timeline=[]' --set 'cluster.overrides={"n3": {"election_timeout": ["200ms", "201ms"]}}'
