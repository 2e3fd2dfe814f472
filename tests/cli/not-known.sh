# Tests that raftsim says what a preset leaves out or has no source for, and that the presets whose disk or handover
# was read from source behave that way.
. tests/cli/lib/claims.sh

file=$folder/case.json
# Runs a scenario in which one fault hits the leader. Arguments: preset, the fault's keys, flags.
run_fault()
{
    plan case '{"duration": "90s", "network": {"latency": "1ms"}, "disk": {"fsync": "1ms"},
        "cluster": {"nodes": 3, "raft": {"preset": "'"$1"'"}}, "clients": [{"propose": {"every": "200ms"}}],
        "timeline": [{"at": "30s", "node": "leader", "for": "30s", '"$2"'}]}'
    "$program" run "$file" --format json "${@:3}" >"$folder/out" || true
}
is_noted() { run_fault "$@" && json_has 'any(.notes[]; .name == "behaviour-not-known")'; }
is_not_noted() { run_fault "$@" && json_has 'all(.notes[]; .name != "behaviour-not-known")'; }
says_once() { [ "$(tr -s ' \n' ' ' <"$folder/out" | grep -oF -- "$1" | wc -l)" = 1 ]; }
stall='"do": "disk-stall"' stop='"do": "stop"' crash='"do": "crash"' pause='"do": "pause"'

# ---- behaviours that are not known ----

holds "a hung disk gets a note if the preset has no source for it" is_noted nacos "$stall"
holds "  but not if the fault says what it blocks" is_not_noted nacos "$stall"', "blocks": "node"'
holds "  or the disk does" is_not_noted nacos "$stall" --set disk.blocks=loop
holds "  or the scenario chooses the default" is_not_noted nacos "$stall" --set cluster.raft.sync_blocks=writes
holds "a graceful stop gets a note" is_noted rabbitmq "$stop"
holds "  unless the scenario sets the handover" is_not_noted rabbitmq "$stop" --set cluster.raft.stop_hands_over=false
holds "etcd's hung disk gets no note" is_not_noted etcd "$stall"
holds "rabbitmq covers a crash" is_not_noted rabbitmq "$crash"
holds "  but not a pause" is_noted rabbitmq "$pause"
tells "  and names the preset that does" "use the preset rabbitmq-silent"
holds "rabbitmq-silent covers a pause" is_not_noted rabbitmq-silent "$pause"
holds "  but not a crash" is_noted rabbitmq-silent "$crash"
holds "a power loss in NATS gets a note" is_noted nats "$crash"', "power": true'

# ---- what a preset leaves out ----

lease="PD's own leader lease"
run_fault pd "$crash"
holds "a preset's gap is a note, and system_caveat repeats it" \
    json_has '.system_caveat == (.notes[] | select(.name == "not-simulated").text)'
for command in run explain "sweep --runs 3" "test --runs 3" "compare --runs 3 --set network.latency=2ms"; do
    read -ra words <<<"$command"
    "$program" "${words[@]}" "$file" >"$folder/out" 2>"$folder/err" || true
    holds "${words[0]} prints the gap once" says_once "$lease"
done
expect "a study compares three systems" 0 "$program" compare "$file" --runs 3 --matrix cluster.raft.preset=etcd,pd,cockroachdb-22.2
tells "  and prints the gap of each" "$lease" "CockroachDB's range lease"

# Runs the last scenario of run_fault. Argument: an objective.
limited() { "$program" run "$file" --objective "$1"; }
run_fault cockroachdb-23.2 "$crash"
expect "a wait is undecided if the missing lease could take it past its limit" 6 limited 'client.wait_ms<=8s'
tells "  and the verdict says by how much" "the real system can take up to 9 s longer"
expect "  but meets a limit that leaves room for the lease" 0 limited 'client.wait_ms<=20s'
expect "  and misses one that is too low even without it" 1 limited 'client.wait_ms<=1s'
expect "more runs would not decide it" 6 "$program" sweep "$file" --runs 2 --objective 'client.wait_ms.p99<=8s'
tells "  so the verdict names the lease's delay" "the real system can take up to 9 s longer"
expect "the slowest request needs that room too" 6 limited 'request.latency_ms<=8s'
expect "  and so does a percentile that one failover decides" 6 "$program" sweep "$file" --runs 2 --objective 'request.latency_ms.p99<=8s'
tells "  for the same reason" "the real system can take up to 9 s longer"
expect "  and the total of all waits" 6 limited 'client.unserved_ms<=8s'
expect "  but the median request does not" 0 "$program" sweep "$file" --runs 6 --objective 'request.latency_ms.p50<=1s'
"$program" new --preset cockroachdb-23.2 >"$folder/starter.json"
expect "the limits that new suggests leave that room" 0 "$program" run "$folder/starter.json"
expect "the lease does not delay the failover" 0 limited 'failover_ms<=8s'
expect "  or the clients, if only a follower fails" 0 "$program" run "$file" --objective 'client.wait_ms<=8s' \
    --set 'timeline[0].node=follower'
run_fault redpanda "$pause"
expect "Redpanda's failover needs room for the wait for a silent node" 6 limited 'failover_ms<=6s'
expect "  and so does its clients' wait" 6 limited 'client.wait_ms<=6s'
"$program" new --preset redpanda >"$folder/out"
holds "  and the limit that new suggests includes that time" json_has '.objectives.failover_ms == "<= 12s"'
run_fault redpanda "$crash"
expect "  but not after a crash" 0 limited 'failover_ms<=6s'
run_fault rabbitmq "$pause"
expect "a preset that covers only a crash meets no upper limit after a pause" 6 limited 'failover_ms<=1s'
expect "  but it meets a lower one" 0 limited 'failover_ms>=1ms'
run_fault rabbitmq "$crash"
expect "  and it meets an upper one after a crash" 0 limited 'failover_ms<=1s'

expect "list describes a preset" 0 "$program" list presets cockroachdb-22.2
tells "  with its evidence and what is not known" "is an approximation, only read from source" "not known disk:" "waits:"
expect "list describes a measured preset" 0 "$program" list presets etcd-3.6
tells "  as measured" "measured against the real system"
holds "  with nothing unknown" lacks "not known"

# ---- behaviours that were read from source ----

run_fault redpanda "$stall"
holds "a Redpanda leader with a hung disk commits nothing" json_has '.metrics.commit_gap_ms > 29000'
for preset in nats cockroachdb-25.2; do
    run_fault "$preset" "$stall"
    holds "$preset replaces a leader with a hung disk" json_has '.episodes[1].total_ms | . > 2000 and . < 12000'
done
run_fault openraft "$stall"
holds "openraft replaces a leader with a hung disk" json_has '.episodes[1].total_ms | . > 300 and . < 1500'
holds "Chronik's hung disk gets a note" is_noted chronik "$stall"
tells "  with the setting that simulates it" "disk.blocks=node"
plan stale '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "openraft"}},
    "clients": [{"propose": {"every": "100ms"}}], "timeline": [{"at": "1ms", "do": "campaign", "node": "n1"},
    {"at": "2s", "do": "cut", "from": "n1", "to": "n3"}], "expect": {"term.last": [">= 20", "<= 26"]}}'
expect "an openraft candidate with a stale log campaigns every 825 to 900 ms" 0 "$program" run "$folder/stale.json"
expect "  but not without stale_log_waits" 1 "$program" run "$folder/stale.json" --set cluster.raft.stale_log_waits=false
run_fault mongodb "$stop"
holds "a stopping MongoDB primary hands over" json_has '.episodes[1].total_ms < 1000'
