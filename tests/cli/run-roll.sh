# Tests items that wait for a healthy cluster ("healthy_for"), and the restart of processes that exit ("restart_after").
. tests/cli/lib/libraries.sh
. tests/cli/lib/live.sh

plan raft '{"duration": "30s", "cluster": {"nodes": 3, "warm_start": true, "startup": "45s", "raft": {"preset": "etcd-3.5"}},
 "network": {"transport": "tcp"}, "clients": [{"propose": {"every": "500ms"}, "timeout": "1s"}],
 "timeline": [{"at": "10s", "do": "stop", "node": "each:node", "for": "3s", "healthy_for": "2s"}]}'
plan kafka '{"duration": "40s", "cluster": {"nodes": 3, "warm_start": true, "raft": {"preset": "kraft-4.1"}},
 "network": {"transport": "tcp"}, "topics": [{"name": "t", "partitions": 3, "replication_factor": 3, "min_insync_replicas": 2}],
 "clients": [{"produce": {"topic": "t", "every": "500ms"}}],
 "timeline": [{"at": "20s", "do": "crash", "node": "each:node", "for": "100ms", "healthy_for": "0s"}]}'

# Runs a scenario, and checks its JSON. Arguments: claim, exit status, scenario, jq condition, flags.
claim()
{
    "$program" run "$folder/$3.json" --format json "${@:5}" >"$folder/out" 2>"$folder/err"
    holds "$1" json_has "$? == $2 and ($4)"
}
all_turns='([.actions[].nodes[0]] | sort) == ["n1", "n2", "n3"]'
harm() { echo "any(.harms[]; .name == \"$1\" and (.text | contains(\"$2\")))"; } # name, part of its text
lacks_harm() { echo "all(.harms[]; .name != \"$1\")"; }

# ---- waiting ----

claim "a roll waits for slow starts, and the run grows by the wait" 0 raft \
    "$all_turns and .harms == [] and .actions[1].at_ms >= 60000 and .simulated_ms == 30000 + .lengthened_ms"
claim "the run lasts until the last node is back" 0 raft '.simulated_ms >= .actions[2].end_ms + 45000'
claim "healthy time before an item is due counts" 0 raft '.actions[0].at_ms == 10000'
claim "a restart between two checks interrupts that time" 0 raft '.actions[1].at_ms > 11000' \
    --set cluster.startup=0s --set 'timeline[1]={"at": "9.01s", "do": "restart", "node": "follower"}'
claim "so does an election" 0 raft '.actions[1].at_ms > 11000' \
    --set 'timeline[1]={"at": "9.01s", "do": "transfer", "to": "follower"}'
for action in pause isolate; do
    claim "a short $action makes an idle node unhealthy" 0 raft '.actions[1].at_ms >= 12400' \
        --set clients=null --set 'timeline[1]={"at": "9.9s", "node": "follower", "for": "500ms"}' \
        --set "timeline[1].do=$action"
done
spaced=(--set cluster.startup=0s --set 'timeline[0].every=8s' --set duration=40s)
claim "every is the least spacing" 0 raft '[.actions[].at_ms] == [10000, 18000, 26000]' "${spaced[@]}"
claim "  and a roll that never has to wait is the same run as with fixed pauses" 0 raft \
    ".trace_hash == $(jq .trace_hash "$folder/out")" "${spaced[@]}" --set 'timeline[0].healthy_for=null'
claim "a turn waits for the previous one, even if that does no harm" 0 raft '.actions[1].at_ms >= .actions[0].end_ms' \
    --set 'timeline[0]={"at": "10s", "do": "disk-slow", "fsync": "2ms", "node": "each:node", "for": "5s", "healthy_for": "0s"}'
stop_of() { echo "{\"at\": \"20s\", \"do\": \"stop\", \"node\": \"$1\", \"for\": \"3s\", \"healthy_for\": \"0s\"}"; }
claim "items go in timeline order, and wait until a node that left has its vote again" 0 raft \
    '[.actions[].nodes[0]] == ["n3", "n2", "n1"] and .actions[1].at_ms - .actions[0].end_ms > 10000' \
    --set cluster.startup=0s --set 'cluster.raft={"preset": "consul", "stop_leaves": true}' \
    --set "timeline=[$(stop_of n3), $(stop_of n2), $(stop_of n1)]"
step_of() { echo "{\"at\": \"20s\", \"healthy_for\": \"5s\", $1}"; }
learner=$(step_of '"do": "add-node", "node": "n4", "as": "learner"')
spare=(--set cluster.startup=0s --set cluster.nodes=4 --set cluster.voters=3)
claim "a promotion waits until the cluster has been healthy with the learner" 0 raft \
    '.actions[1].at_ms >= .actions[0].end_ms + 5000' "${spare[@]}" \
    --set "timeline=[$learner, $(step_of '"do": "add-node", "node": "n4"')]"
claim "  and a shutdown waits for the transfer before it, even with no healthy time" 0 raft \
    '.actions[1].at_ms > .actions[0].at_ms' --set cluster.startup=0s \
    --set "timeline=[$(step_of '"do": "transfer", "to": "follower"'), $(stop_of follower)]"
claim "  or for the reassignment before it" 0 kafka '.actions[1].at_ms >= .actions[0].end_ms + 5000' \
    --set cluster.nodes=4 --set 'topics[0].partitions=1' \
    --set "timeline=[$(step_of '"do": "reassign", "topic": "t", "to": ["n2", "n3", "n4"]'), $(step_of '"do": "stop", "node": "n1", "for": "1s"')]"
claim "  and the verdict names an operation that never completes" 6 raft \
    "$(harm fault-not-fired 'waited for the remove-node in timeline[0], which never completed')" \
    --set cluster.nodes=1 --set clients=null \
    --set "timeline=[$(step_of '"do": "remove-node", "node": "n1"'), $(stop_of n1)]"
claim "a roll waits for a snapshot" 0 raft "$all_turns and .metrics.failover_ms < 1000 and .actions[1].at_ms > 50000" \
    --set cluster.startup=0s --set 'timeline[0].for=20s' \
    --set 'cluster.raft.snapshot={"every": 10, "keep": 5, "restore": "20s"}'
claim "a killed broker is not healthy merely because the ISR still lists it" 0 kafka \
    "$all_turns and .metrics[\"partition.under_min_isr_ms\"] == 0"
claim "until waits for the last node" 0 raft "$all_turns and .simulated_ms >= .actions[2].end_ms + 45000" \
    --set duration=null --set 'until={"recovered": "1s"}'
build_library mute 's/state\.leader = leader;/state.leader = 0;/'
claim "a roll finishes on a user's Raft that never reports its leader" 0 raft "$all_turns and $(lacks_harm step-unfinished)" \
    --set cluster.raft.preset=paper --set cluster.startup=1s --backend "$folder/libmute.so"
claim "a roll finishes with a user's elector" 0 kafka "$all_turns and .harms == []" --elector examples/own-elector/elector.py

# ---- shares and rates ----

late=(--set 'timeline[1]={"at": "11s", "do": "pause", "node": "all", "for": "9s", "healthy_for": "0s"}')
claim "failures after the written duration count, as a share of its 60 requests" 0 raft \
    '.actions[3].at_ms > 100000 and (.metrics["client.failed_share"] | . > 0.25 and . < 0.35)' "${late[@]}"
holds "  so does the outage, as a share of its 30 s" json_has '.metrics.leaderless_share * 30000 - .metrics["outage.total_ms"] | fabs < 1'
holds "  and terms per minute" json_has '.metrics["terms.per_minute"] == 2 * .metrics["terms.begun"]'
"$program" sweep "$folder/raft.json" "${late[@]}" --seeds 1..1 --format json >"$folder/sweep.json"
holds "  also in a sweep" jq -e '.metrics.leaderless_share.min > 0.28 and .unplanned.simulated_days * 86400 < 31' "$folder/sweep.json"
claim "  and the longer run does not dilute a percentile" 0 raft '.objectives[0].beyond_limit' "${late[@]}" \
    --objective 'request.latency_ms.p90<=1s'
claim "a share stays between 0 and 1" 0 raft '.metrics | .availability == 0 and .["client.failed_share"] == 1' \
    "${late[@]}" --set 'timeline[1].for=100s' --set 'timeline[1].at=9s'

# ---- a wait that never ends ----

destroy=(--set cluster.startup=0s --set 'timeline[1]={"at": "14s", "do": "destroy", "node": "n3"}')
claim "another fault that stops the roll is named" 6 raft \
    "$(harm fault-not-fired 'the roll stopped after n1, because n3 was down') and $(lacks_harm step-unfinished)" "${destroy[@]}"
holds "  and the run grows by about 10 minutes" json_has '.lengthened_ms | . > 600000 and . < 610000'
claim "  an objective that was not missed is undecided" 6 raft '.objectives[0].answer == "undecided"' "${destroy[@]}" \
    --objective 'client.wait_ms<=1m'
claim "  one that was missed fails" 1 raft '.objectives[0].answer == "missed"' "${destroy[@]}" --objective 'client.wait_ms<=1us'
expect "  a sweep is undecided too" 6 "$program" sweep "$folder/raft.json" "${destroy[@]}" --runs 2 --store "$folder/stuck.db" \
    --objective 'client.wait_ms<=1m'
tells "  and names the obstacle" "on seed 1, the roll stopped after n1, because n3 was down"
expect "  also with an objective that is applied to its results file" 6 "$program" merge "$folder/stuck.db" \
    --objective 'failover_ms<=1m'
expect "  explain names the obstacle" 0 "$program" explain "$folder/raft.json" "${destroy[@]}"
tells "  in its summary" "the roll stopped after n1, because n3 was down"
claim "the roll is not blamed if another fault destroys the node that it stopped" 6 raft \
    "$(harm fault-not-fired 'n1 was down') and $(lacks_harm step-unfinished)" \
    --set 'timeline[1]={"at": "11s", "do": "destroy", "node": "n1"}'
claim "a node that the roll took down and that never returns is step-unfinished" 1 raft \
    "$(harm step-unfinished 'the roll stopped after n1, because n1 was still starting') and $(lacks_harm fault-not-fired)" \
    --set cluster.startup=1h --strict
claim "  also if it is the last node" 6 raft "$(harm step-unfinished 'after n2') and .objectives[0].answer == \"undecided\"" \
    --set cluster.startup=1h --set "timeline=[$(stop_of n2)]" --objective 'client.wait_ms<=1m'
claim "  also if the item is optional" 0 raft "$(harm step-unfinished 'after n1')" --set cluster.startup=1h \
    --set 'timeline[0].optional=true'
claim "a permanent crash that waited is no unfinished roll" 0 raft '.harms == [] and .simulated_ms == 30000' \
    --set 'timeline=[{"at": "10s", "do": "crash", "node": "follower", "healthy_for": "1s"}]'
claim "a roll that never begins names the obstacle" 6 raft "$(harm fault-not-fired 'never began, because n2 was down')" \
    --set 'timeline[1]={"at": "5s", "do": "crash", "node": "n2"}'

# ---- restart_after ----

plan exits '{"duration": "120s", "cluster": {"nodes": ["b1", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.1"}},
 "network": {"transport": "tcp"}, "topics": [{"name": "t", "partitions": 1, "replication_factor": 1}],
 "timeline": [{"at": "0s", "do": "crash", "node": "c1", "for": "65s"}]}'
# Succeeds if b1 starts at these whole seconds. Arguments: JSON list, flags.
b1_starts_at()
{
    "$program" run "$folder/exits.json" --format trace "${@:2}" |
        jq -es "map(select(.record == \"started\" and .node == \"b1\") | .at_ns / 1e9 | floor) == $1"
}
supervised=(--set cluster.restart_after=10s --set cluster.startup=0s)
holds "without a supervisor, a broker that exits stays down" b1_starts_at '[0]'
holds "with one, it starts again" b1_starts_at '[0, 70]' "${supervised[@]}"
claim "  and serves its partition" 0 exits "$(lacks_harm partitions-down) and $(lacks_harm replica-out-of-sync)" "${supervised[@]}"
claim "  also if that is after the duration" 0 exits "$(lacks_harm partitions-down) and $(lacks_harm replica-out-of-sync)" \
    --set cluster.restart_after=300s
claim "a broker that keeps exiting is a harm, although it is running" 1 exits "$(harm replica-out-of-sync 'could not register')" \
    "${supervised[@]}" --set 'timeline[0]={"at": "0s", "do": "isolate", "node": "b1"}'
holds "a node that the scenario stops after its exit stays down" b1_starts_at '[0]' "${supervised[@]}" \
    --set 'timeline[1]={"at": "62s", "do": "stop", "node": "b1"}'
holds "one that the scenario restarts first starts only once" b1_starts_at '[0, 62]' "${supervised[@]}" \
    --set 'timeline[1]={"at": "62s", "do": "restart", "node": "b1"}'
for action in crash stop disk-full remove-node; do
    fault=(--set "timeline=[{\"at\": \"10s\", \"do\": \"$action\", \"node\": \"n1\"}]" --set cluster.startup=0s)
    hash=$("$program" run "$folder/raft.json" "${fault[@]}" --format json | jq .trace_hash)
    claim "the supervisor does not undo $action" 0 raft ".trace_hash == $hash" "${fault[@]}" --set cluster.restart_after=1s
done

refused "a broker that would restart thousands of times per second is refused" 'would exit and restart every 1 ms' \
    run "$folder/exits.json" --set cluster.restart_after=0s --set cluster.startup=0s --set elector.registration=1ms

wiped=(--set cluster.startup=0s --set 'timeline=[{"at": "5s", "do": "wipe", "node": "n2"},
    {"at": "8s", "do": "remove-node", "node": "n2"}]')
hash=$("$program" run "$folder/raft.json" "${wiped[@]}" --format json | jq .trace_hash)
claim "  nor restart a node that panicked and was then removed" 0 raft ".trace_hash == $hash" \
    "${wiped[@]}" --set cluster.restart_after=10s

# ---- other commands ----

refused "a roll needs every or healthy_for" 'or "healthy_for"' run "$folder/raft.json" --set 'timeline[0].healthy_for=null'
expect "a baseline of a roll is saved" 0 "$program" baseline save "$folder/raft.json" --runs 10
sed -i 's/"healthy_for": "2s"/"healthy_for": "3s"/' "$folder/raft.json"
expect "  and another healthy_for is another timeline" 2 "$program" baseline check "$folder/raft.json"
sed -i 's/"healthy_for": "3s"/"healthy_for": "2s"/' "$folder/raft.json"
expect "  but the same one passes" 0 "$program" baseline check "$folder/raft.json"
jq '.cluster.restart_after = "10s" | .clients = [{produce: {topic: "t", every: "1s"}}] | .timeline[0].at = "10s" |
    .timeline[1] = {at: "10s", do: "restart", node: "b1"}' "$folder/exits.json" >"$folder/saved.json"
expect "a baseline with a supervisor is saved" 0 "$program" baseline save "$folder/saved.json" --runs 10
expect "  and passes unchanged" 0 "$program" baseline check "$folder/saved.json"
sed -i 's/"restart_after": "10s"/"restart_after": "40s"/' "$folder/saved.json"
expect "  but not with a slower supervisor" 1 "$program" baseline check "$folder/saved.json"
tells "  which it names" "restart_after"
expect "shrink reduces a roll that stopped" 0 "$program" shrink "$folder/raft.json" --strict --set cluster.startup=1h --set clients=null \
    --out "$folder/small.json"
claim "  to a scenario that still has the harm" 0 small "$(harm step-unfinished 'was still starting')"
write_fake_etcd idle 'exec sleep 600'
refused "live refuses to wait for a server whose health it cannot see" 'raft.json:3:77: $.timeline[0].healthy_for: live cannot tell' \
    live "$folder/raft.json" --set cluster.raft.preset=etcd-3.6 --server "etcd=$folder/idle"
"$program" new --preset etcd-3.6 --nodes 3 --fault rolling-restart >"$folder/standard.json"
"$program" live "$folder/standard.json" --server "etcd=$folder/idle" --format json --set duration=1s --set clients=null \
    --set objectives=null --set 'timeline[0].healthy_for=0s' --set 'timeline[0].at=100ms' --set 'timeline[0].every=100ms' \
    >"$folder/out" 2>"$folder/err"
holds "  but runs the standard roll with fixed pauses" json_has 'any(.. | strings; . == "timeline[0].healthy_for=null")'
write_live_scenario builtin '"until": {"recovered": "100ms"},
 "timeline": [{"at": "0s", "do": "crash", "node": "each:node", "for": "100ms", "healthy_for": "0s"}]'
"$program" live "$folder/builtin.json" --format json >"$folder/out" 2>"$folder/err"
holds "live waits for built-in nodes" json_has "$all_turns and .lengthened_ms > 0"

# ---- laws ----

if at_full_speed; then
    holds "the laws of a roll hold on 100 random clusters" python3 -B tests/drawn/rolls.py "$program" "$folder" 1 100
fi
