# Tests the model of etcd's database: applies and reads wait for the two disk syncs of each database commit.
. tests/cli/lib/claims.sh

# Writes a scenario with one member, so that only its disk takes time. A command is applied at 5.41 s, the database's
# commit timer fires at 5.5 s, and the commit lasts until 6.3 s. The client sends one request at 5.6 s.
# Arguments: name, request kind (propose or read), more timeline entries.
write_one_member_scenario()
{
    plan "$1" '{"duration": "10s", "cluster": {"nodes": 1, "raft": {"preset": "etcd-3.6"}},
        "network": {"latency": "0s"}, "disk": {"fsync": "400ms"},
        "clients": [{"'"$2"'": {"every": "100ms", "from": "5500ms", "until": "5650ms"}, "timeout": "4s"}],
        "timeline": [{"at": "5010ms", "do": "propose", "node": "n1"}'"${3:+, $3}"']}'
}
# Runs a scenario, and succeeds if a Python condition is true. The variable `m` holds the run's metrics.
# Arguments: condition, scenario file, flags.
run_metrics_satisfy()
{
    "$program" run "${@:2}" --format json | python3 -c '
import json, sys
m = json.load(sys.stdin)["metrics"]
print({name: value for name, value in m.items() if name in sys.argv[1]})
sys.exit(not eval(sys.argv[1]))' "$1"
}
# Checks how long the client waits for its answer. Arguments: test name, milliseconds, scenario name, flags.
check_client_wait()
{
    holds "$1" run_metrics_satisfy "round(m['client.outage_ms'] or m['read.slowest_ms'] or 0) == $2" "$folder/$3.json" "${@:4}"
}

write_one_member_scenario write propose
check_client_wait "a write waits for the commit of the database" 700 write
check_client_wait "  and without a database only for the log" 400 write --set cluster.raft.batch_interval=0s
check_client_wait "  which is also so when no entry has changed the database" 400 write --set 'timeline=[]'
check_client_wait "  a longer interval starts the commit later" 950 write --set cluster.raft.batch_interval=1150ms
write_one_member_scenario read read
check_client_wait "a read waits for the commit too" 700 read
write_one_member_scenario stalled read '{"at": "6s", "do": "disk-stall", "node": "n1", "for": "2s"}'
check_client_wait "a commit does not end while the disk is stalled" 2400 stalled
write_one_member_scenario paused read '{"at": "5700ms", "do": "pause", "node": "n1", "for": "1300ms"}'
check_client_wait "a paused node begins the second sync when it resumes" 1800 paused
write_one_member_scenario overlap read '{"at": "5550ms", "do": "apply-stall", "node": "n1", "for": "100ms"}'
check_client_wait "the end of an apply-stall does not end the commit" 700 overlap
check_client_wait "  nor the end of the commit an apply-stall" 950 overlap --set 'timeline[1].for=1s'

plan busy '{"duration": "16s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
    "network": {"latency": "1ms"}, "disk": {"fsync": "2ms"},
    "clients": [{"propose": {"every": "100ms", "from": "3s", "ask": "leader"}, "timeout": "8s"}],
    "timeline": [{"at": "4s", "do": "disk-slow", "node": "leader", "fsync": "400ms", "for": "8s"}]}'
holds "a slow leader answers nobody for a commit interval and two syncs, and stays leader" run_metrics_satisfy \
    "890 < m['client.outage_ms'] < 910 and m['leaders.count'] == 1" "$folder/busy.json"
# Runs busy.json with disk syncs of only 12 ms, and prints the run's trace hash and elections.
# Arguments: flags of `run`.
run_with_fast_disk() { "$program" run "$folder/busy.json" --format golden --set 'timeline[0].fsync=12ms' "$@"; }
holds "commits of up to 25 ms do not change a run" test "$(run_with_fast_disk)" = "$(run_with_fast_disk --set cluster.raft.batch_interval=0s)"
