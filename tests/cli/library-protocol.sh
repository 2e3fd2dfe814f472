# Tests a library's longest round trip, its synced commit index, and the role in which it joins.
. tests/cli/lib/libraries.sh
program=$(realpath "$program")

# Prints a sed script that adds fields to raftsim_library.
exports() { echo "s/^    .crash = crash,/& $1,/"; }
# Prints a sed script that logs a C expression at each start.
logs_at_start() { printf '%s\n' "s/^    node->now_ns = start->now_ns;/& host->log(sim, $1);/"; }
# Prints "n1=TEXT n2=TEXT .." for the lines that the nodes logged. Arguments: scenario and library.
logged()
{
    "$program" run "$folder/$1.json" --backend "$folder/$2" --format trace 2>"$folder/err" |
        jq -r 'select(.text) | "\(.node)=\(.text)"' | paste -sd' '
}
# Writes a program that answers every start with the given keys. Arguments: name, keys of hello, keys of start.
write_program()
{
    cat >"$folder/$1" <<END
#!/usr/bin/env python3
import json, sys
for call in map(json.loads, sys.stdin):
    answers = {"hello": lambda: dict(version=1, name="$1", $2), "start": lambda: dict($3)}
    print(json.dumps(answers.get(call["call"], dict)()), flush=True)
END
    chmod +x "$folder/$1"
}

# ---- the longest round trip ----

# This leader ignores a reply that comes later than one heartbeat, as openraft does.
impatient="$(declares 450e6 600e6 50e6)
s/^    if \(body->sent_ns > node->answered\[peer\]\)/if (node->now_ns - body->sent_ns > node->start.heartbeat_ns) return; &/"
build_library silent "$impatient"
build_library declared "$impatient; $(exports '.round_trip_max_ns = 50e6')"
plan far '{"duration": "30s", "seed": 1, "cluster": {"nodes": 3, "raft": {"preset": "paper"}}, "network": {"latency": "37.5ms"}}'

expect "a leader that ignores late replies fails on a slow link" 4 "$program" test "$folder/far.json" --quick \
    --backend "$folder/libsilent.so"
tells "  and its block gives the round trip, and the acknowledgements" "no-leader=no-commit" \
    "round trip takes up to 75 ms" "A quorum's acknowledgements of entry 1 arrived"
holds "  within 80 columns" fits <(grep -v "$folder" "$folder/out")
build_library deaf 's/^    commit_to\(node, body->commit < stored/if (message->entry_count) return; &/'
"$program" explain "$folder/far.json" --backend "$folder/libdeaf.so" >"$folder/out"
tells "missing acknowledgements are told apart" "No quorum's acknowledgements of entry 1 arrived"

expect "a scenario beyond the declared round trip does not pass" 1 "$program" run "$folder/far.json" \
    --backend "$folder/libdeclared.so"
tells "  and a note gives both times" "supports round trips of up to 50 ms" "round trip takes up to 75 ms"
holds "  and liveness is not violated" lacks "liveness was violated"
"$program" explain "$folder/far.json" --backend "$folder/libdeclared.so" >"$folder/out"
holds "  nor does explain blame the library" lacks "Fix your library"
"$program" run "$folder/far.json" --backend "$folder/libdeclared.so" --set network.latency=20ms --set disk.fsync=11ms >"$folder/out"
tells "a disk sync counts for the round trip" "supports round trips of up to 50 ms"
"$program" run "$folder/far.json" --backend "$folder/libdeclared.so" --set network.latency=25ms >"$folder/out"
holds "exactly the declared round trip is supported" lacks "supports round trips"
"$program" run "$folder/far.json" --backend "$folder/libdeclared.so" --set network.latency=25ms --set cluster.step=1ms >"$folder/out"
tells "a step at each end counts for the round trip" "round trip takes up to 52 ms"
build_library quick "$(exports '.round_trip_max_ns = 8e6')"
"$program" test "$folder/far.json" --quick --backend "$folder/libquick.so" >"$folder/out"
tells "a test beyond the declared round trip says that it left out liveness" \
    "liveness was not checked, because a round trip can take longer than the library supports"
build_library hasty "$(exports '.round_trip_max_ns = 8e6'); s/!has_quorum\(node, node->match, index\)/0/"
expect "safety is checked beyond the declared round trip" 3 "$program" run "$folder/far.json" --backend "$folder/libhasty.so"

# Succeeds if the milliseconds after some words meet a condition of awk. Arguments: words, condition.
figure_after() { unwrapped | sed -nE "s/.*$1 ([0-9.]+) ms.*/\1/p" | awk "\$1 $2 { met = 1 } END { exit !met }"; }
expect "the suite keeps within the declared round trip" 0 "$program" test storm-of-cuts swarm --runs 12 \
    --backend "$folder/libdeclared.so"
tells "  and says so" "supports round trips of up to 50 ms"
holds "  with the times that it used" figure_after 'they take up to' '<= 50'
if beyond_sample; then
    expect "so it does for a library that takes its timers from the scenario" 0 "$program" test storm-of-cuts swarm --runs 12 \
        --backend "$folder/libquick.so"
    holds "  with the times that it used" figure_after 'they take up to' '<= 8'
    "$program" test reads-without-delay swarm --runs 12 --backend "$folder/libsilent.so" >"$folder/out"
    holds "the footer covers the swarm's links too" figure_after 'round trip takes up to' '> 40'
    expect "explore keeps within it" 0 "$program" explore --swarm --runs 12 --backend "$folder/libdeclared.so"
    tells "  and says so" "supports round trips of up to 50 ms"
fi

write_program limited 'round_trip_max=50000000' ''
"$program" run "$folder/far.json" --backend "$folder/limited" >"$folder/out"
tells "a program declares its round trip in its hello" "The library limited supports round trips of up to 50 ms"
write_program unitless 'round_trip_max=50' ''
refused "a round trip in another unit is refused" "given in nanoseconds" run "$folder/far.json" --backend "$folder/unitless"
build_library old "s/= RAFTSIM_NODE_VERSION/= 7/; $(exports '.round_trip_max_ns = 1')"
expect "a library of version 7 runs, whatever follows its struct" 0 "$program" run "$folder/far.json" --backend "$folder/libold.so"

# ---- the commit index ----

plan idle '{"duration": "4s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}},
    "timeline": [{"at": "2s", "do": "restart", "node": "n1"}]}'
for call in save_commit sync_commit; do
    build_library $call "$(logs_at_start 'start->commit ? "kept" : "none"')
s/^        (node->state.commit = node->state.applied = index);/node->host->$call(node->sim, \1);/"
done
holds "a saved commit index is lost without a later write" test "$(logged idle libsave_commit.so)" = "n1=none n2=none n3=none n1=none"
holds "a synced one survives a restart" test "$(logged idle libsync_commit.so)" = "n1=none n2=none n3=none n1=kept"

plan slow-disk '{"duration": "1s", "cluster": {"nodes": 2}, "disk": {"fsync": "100ms"}}'
# Succeeds if n1's message and write are at these milliseconds. Arguments: keys of the answer, times.
sends_and_syncs_at()
{
    write_program writer '' "$1"', send=[dict(to=3 - call["id"], kind="other", after_append=True)]'
    "$program" run "$folder/slow-disk.json" --backend "$folder/writer" --format trace >"$folder/out"
    jq -es "map(select(.node == \"n1\" and (.record == \"sent\" or .record == \"durable\")) | .at_ns / 1e6) == [$2]" "$folder/out"
}
holds "a message waits for a saved term" sends_and_syncs_at 'save=[0, 0], sync_commit=0' '100, 100'
holds "but not for a synced commit index" sends_and_syncs_at 'sync_commit=0' '0, 100'
holds "the trace calls a message of another kind 'other'" said '"kind":"other"'

# ---- the role in which a node joins ----

role=$(logs_at_start 'start->joins_as_learner ? "learner" : "voter"')
build_library role "$role; $(exports '.needs = 1 << RAFTSIM_JOIN_ROLE')"
build_library any_role "$role"
plan joins '{"duration": "8s", "cluster": {"nodes": 6, "voters": 3, "raft": {"preset": "paper"}, "overrides": {"n6": {"start": "never"}}},
    "timeline": [{"at": "2s", "do": "add-node", "node": "n4"}, {"at": "3s", "do": "add-node", "node": "n5", "as": "learner"},
                 {"at": "4s", "do": "add-node", "node": "n6", "as": "learner"}, {"at": "5s", "do": "add-node", "node": "n6"},
                 {"at": "6s", "do": "restart", "node": "n6"}]}'
spares="n1=voter n2=voter n3=voter n4=voter n5=voter"
holds "a node starts in the role in which it joins, and a spare restarts to do so" test \
    "$(logged joins librole.so)" = "$spares n5=learner n6=learner n6=learner"
holds "a library that does not need its role is not restarted" test \
    "$(logged joins libany_role.so)" = "$spares n6=learner n6=learner"
build_library first_message "$(exports '.needs = 1 << RAFTSIM_JOIN_ROLE')
s/^        receive\(node, input->message\);/if (node->start.id == 5 \&\& !node->start.joins_as_learner) abort(); &/"
plan spare '{"duration": "4s", "cluster": {"nodes": 5, "voters": 3, "raft": {"preset": "paper"}}, "network": {"latency": "10ms"},
    "timeline": [{"at": "2s", "do": "add-node", "node": "n5", "as": "learner"}]}'
expect "a spare has its role before the leader's first message arrives" 0 \
    "$program" run "$folder/spare.json" --backend "$folder/libfirst_message.so"
expect "explain tells such a run" 0 "$program" explain "$folder/joins.json" --backend "$folder/librole.so"
plan learner '{"duration": "1s", "cluster": {"nodes": 3, "learners": 1}}'
write_program told 'takes=["change"], needs=["join_role"]' 'log=[str(call["joins_as_learner"])]'
holds "a program is told if it needs join_role" test "$(logged learner told)" = "n1=False n2=False n3=True"

# ---- a schedule's description ----

build_library plain ''
env -C "$folder" "$program" test --schedule 2 --backend ./libplain.so >"$folder/out" 2>&1
holds "a schedule's description names a restart without pre-vote" jq -e \
    '.description | test("pre_vote: true.*; at .*, n[0-9] restarts with pre_vote: false")' "$folder/swarm-2.json"
