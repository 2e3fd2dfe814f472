# Tests the repairs restart, resume and reconnect, the list of actions that `run` prints, and the notes on actions.
. tests/cli/lib/claims.sh

# Runs a timeline on five etcd nodes, of which n1 leads at first. Arguments: the timeline's entries, flags.
run_timeline()
{
    plan case "{\"duration\": \"30s\", \"cluster\": {\"nodes\": 5, \"raft\": {\"preset\": \"etcd-3.6\"}},
        \"network\": {\"latency\": \"1ms\"}, \"clients\": [{\"propose\": {\"every\": \"500ms\"}}],
        \"timeline\": [{\"at\": \"10ms\", \"do\": \"campaign\", \"node\": \"n1\"}, $1]}"
    "$program" run "$folder/case.json" "${@:2}"
}
# Checks a jq condition on that run's JSON, without the first action. Arguments: name, entries, condition, flags.
check()
{
    run_timeline "$2" --format json "${@:4}" >"$folder/out"
    holds "$1" jq -en "input | .actions |= .[1:] | $3" "$folder/out"
}
# Prints a timeline entry. Arguments: seconds, action, its node as JSON, more keys (optional).
entry() { printf '{"at": "%ss", "do": "%s", "node": %s%s}' "$1" "$2" "$3" "${4:+, $4}"; }
quiet='.light == "green" and .notes == []'
notes='(.notes | map(.name))'

# ---- repairs ----

for pair in crash:restart stop:restart pause:resume isolate:reconnect; do
    fault=${pair%:*} repair=${pair#*:}
    check "$repair ends a $fault" "$(entry 5 "$fault" '"n2"'), $(entry 10 "$repair" '"n2"')" \
        "$quiet and .actions[0].end_ms == 10000 and all(.actions[]; .changed and .nodes == [\"n2\"])"
    check "  but not that of another node" "$(entry 5 "$fault" '"n2"'), $(entry 6 "$fault" '"n3"'), $(entry 10 "$repair" '"n2"')" \
        '.actions | map(.end_ms)[:2] == [10000, null]'
    check "  and frees one of two nodes at a time" \
        "$(entry 5 "$fault" '["n2", "n3"]'), $(entry 10 "$repair" '"n2"'), $(entry 15 "$repair" '"n3"')" \
        "$quiet and .actions[0].end_ms == 15000 and all(.actions[]; .changed)"
    check "  on the new leader, it gets a note about the old one" "$(entry 5 "$fault" '"leader"'), $(entry 15 "$repair" '"leader"')" \
        ".actions[0].end_ms == null and (.notes[0].text | contains(\"The $fault of n1 at 5.000 s never ended\"))"
    check "  and finds the old one by its id" \
        "$(entry 5 "$fault" '"leader"' '"id": "x"'), $(entry 15 "$repair" '"same-as:x"')" "$quiet and .actions[0].end_ms == 15000"
done
check "restart brings back a lost quorum" "$(entry 5 crash '["n1", "n2", "n3"]'), $(entry 6 restart '"n2"')" \
    '.light == "green" and .metrics["leaders.count"] == 2'
check "restart does not rebuild a destroyed machine" "$(entry 5 destroy '"n2"'), $(entry 10 restart '"n2"')" \
    '.actions[0].end_ms == null and .harms[0].name == "fault-not-fired" and (.actions[1].why | contains("destroyed"))'
check "restart says that it does not end a pause" "$(entry 5 pause '"n2"'), $(entry 10 restart '"n2"')" \
    '.notes[0].text | contains("use \"resume\"")'
check "restarting one named node while another is down for good needs no note" "$(entry 5 crash '"n2"'), $(entry 10 restart '"n3"')" "$quiet"
check "  but it does if the other was chosen by its role" "$(entry 5 crash '"leader"'), $(entry 10 restart '"n3"')" \
    "$notes == [\"fault-left-in-place\"]"
run_timeline "$(entry 5 crash '["n1", "n2", "n3"]'), $(entry 20 restart '["n1", "n2", "n3"]')" >/dev/null
"$program" explain "$folder/case.json" --runs 1 >"$folder/out"
holds "explain blames the crash, and not the restart that ends it" eval 'blamed "the crash of" && ! blamed restart'
run_timeline "$(entry 3 crash '"leader"'), $(entry 8 restart '"all"')" >/dev/null
expect "  and tries its fixes on a restart of down and running nodes" 0 "$program" explain "$folder/case.json" --jobs 1
check "a client without a timeout waits while all nodes are down" "$(entry 5 crash '"all"' '"for": "10s"')" \
    '.exit_status == 1 and .metrics["client.wait_ms"] > 10000' --objective 'client.wait_ms<=5s'
three="$(entry 5 pause '"n2"'), $(entry 5 isolate '"n2"'), $(entry 5 crash '"n3"')"
check "resume without a node ends every pause, and nothing else" "$three, {\"at\": \"10s\", \"do\": \"resume\"}" \
    '.actions | map(.end_ms)[:3] == [10000, null, null]'
check "reconnect without a node ends every cut, and nothing else" "$three, {\"at\": \"10s\", \"do\": \"reconnect\"}" \
    '.actions | map(.end_ms)[:3] == [null, 10000, null]'
check "reconnect ends the partition of one node" \
    "{\"at\": \"5s\", \"do\": \"partition\", \"sides\": [[\"n2\"], \"others\"]}, $(entry 10 reconnect '"n2"')" \
    "$quiet and .actions[0].end_ms == 10000 and .actions[0].sides == [[\"n2\"], [\"n1\", \"n3\", \"n4\", \"n5\"]]"
check "healing one isolated node repairs nothing, and the note names reconnect" "$(entry 5 isolate '"n2"'), $(entry 10 heal '"n2"')" \
    "$notes == [\"changed-nothing\"] and (.notes[0].text | contains(\"reconnect\")) and .actions[1].changed == false"
check "a repair with nothing to repair passes a strict run, with a note" '{"at": "10s", "do": "heal"}' \
    ".exit_status == 0 and $notes == [\"changed-nothing\"]" --strict
"$program" explain "$folder/case.json" --runs 1 >"$folder/out"
tells "  which explain prints too" "there was nothing to repair"
"$program" plot "$folder/case.json" --out "$folder/plot" >"$folder/out" 2>&1
tells "  as does plot" "there was nothing to repair"

# ---- faults that change nothing ----

for fault in crash stop pause isolate disk-stall disk-full apply-stall; do
    twice="$(entry 5 "$fault" '"n2"' '"for": "10s"'), $(entry 7 "$fault" '"n2"' '"for": "1s"')"
    check "a $fault within another is not green" "$twice" \
        '.verdict == "undecided" and any(.harms[]; .name == "fault-not-fired") and (.actions | map(.changed)) == [true, false]'
    check "  unless it is optional" "$twice" 'all(.harms[]; .name != "fault-not-fired")' --set 'timeline[2].optional=true'
    [[ $fault = disk-* ]] && continue # the node's write is already waiting, or has failed
    check "  or outlasts the first" "$twice" 'all(.actions[]; .changed)' --set 'timeline[2].for=12s'
done
for fault in crash isolate pause destroy; do
    check "the same $fault twice is not green" "$(entry 5 "$fault" '"n2"' '"for": "1s"'), $(entry 5 "$fault" '"n2"' '"for": "1s"')" \
        '.actions | map(.changed) == [true, false]'
done
check "isolating a destroyed node changes nothing" "$(entry 5 destroy '"n2"'), $(entry 7 isolate '"n2"')" '.actions[1].changed == false'
check "stopping a node that exited after its removal gets only a note" "$(entry 5 remove-node '"n2"'), $(entry 15 stop '"n2"')" \
    ".light == \"green\" and $notes == [\"changed-nothing\"]"
check "two heals that free a node together both change something" \
    "$(entry 5 isolate '"n2"'), $(entry 7 heal '"n2"'), $(entry 9 heal '["n1", "n3", "n4", "n5"]')" "$quiet and all(.actions[]; .changed)"
check "a fault on a node that was chosen by its role is judged too" \
    "$(entry 5 crash '"follower"' '"id": "x"'), $(entry 7 pause '"same-as:x"')" '.verdict == "undecided" and .actions[1].changed == false'
check "isolating the same follower twice names the way to hit two" \
    "$(entry 5 isolate '"follower"'), $(entry 5.5 isolate '"follower"')" \
    ".verdict == \"undecided\" and $notes == [\"same-follower\"]" --set cluster.nodes=2 \
    --set 'expected_harms=["no-leader", "clients-unserved"]'
check "  which hits two different ones" "$(entry 5 crash '["follower", "follower"]')" \
    "$quiet and (.actions[0].nodes | length == 2 and all(. != \"n1\"))"
check "a crash before the node's start keeps it down" "$(entry 0 crash '"n3"')" "$quiet and .actions[0].changed"
check "a power loss changes a node that has only crashed" "$(entry 5 crash '"n2"'), $(entry 7 crash '"n2"' '"power": true')" "$quiet"

check "with wait_for_leader, a crash of the leader waits until there is one" \
    "$(entry 5 crash '"leader"'), $(entry 5.1 crash '"leader"' '"wait_for_leader": true')" \
    '.actions[1] | .at_ms > 6000 and .nodes == [.leader]'
check "  and without, the run is undecided and names it" "$(entry 5 crash '"leader"'), $(entry 5.1 crash '"leader"')" \
    '.exit_status == 6 and (.why | contains("wait_for_leader"))'
check "  and if none comes, the fault never fired" "$(entry 5 crash '"all"'), $(entry 6 crash '"leader"' '"wait_for_leader": true')" \
    'any(.harms[]; .name == "fault-not-fired")'
postponed="$(entry 5 crash '"leader"'), $(entry 5.1 crash '"leader"' '"wait_for_leader": true, "id": "x"')"
check "an action on the same node as a postponed one waits for it" "$postponed, $(entry 5.2 restart '"same-as:x"')" \
    '.exit_status == 0 and .actions[2].at_ms > .actions[1].at_ms and .actions[2].nodes == .actions[1].nodes'
check "  but not if it was planned before it, and the hint is not about the leader" "$postponed, $(entry 5.05 restart '"same-as:x"')" \
    '.exit_status == 6 and (.why | contains("had hit no node"))'
run_timeline "$(entry 5 remove-node '"n2"'), $(entry 5.05 add-node '"n2"')" -v >"$folder/out"
holds "a node that is added back right after its removal is removed only once" test "$(grep -c 'n2 was removed' "$folder/out")" = 1

# ---- partitions that leave nodes out ----

# Prints a partition at 5 s. Argument: its sides.
partition() { printf '{"at": "5s", "do": "partition", "sides": %s, "for": "5s"}' "$1"; }
check "a partition that leaves nodes out names them" "$(partition '["n2", "n3"]')" \
    ".exit_status == 0 and $notes == [\"nodes-left-out\"] and (.notes[0].text | contains(\"n1, n4, n5\"))" --strict
check "  also if its sides are roles" "$(partition '["leader", "follower"]')" '.notes[0].text | contains("3 nodes")'
for sides in '[["n2", "n3"], "others"]' '["minority", "majority"]' '[["n1", "n2"], ["n3", "n4", "n5"]]'; do
    check "the sides $sides get no note" "$(partition "$sides")" '.notes == []'
done

link='"from": "n1", "to": "n2", "latency": "30ms"'
check "a link without \"both\" gets a note" "$(entry 5 pause '"n2"')" "$notes == [\"one-way-link\"]" --set "network.links=[{$link}]"
for links in "{$link, \"both\": false}" "{$link}, {\"from\": \"n2\", \"to\": \"n1\", \"latency\": \"5ms\"}"; do
    check "  unless its direction is intended" "$(entry 5 pause '"n2"')" '.notes == []' --set "network.links=[$links]"
done

# ---- replacing a member ----

replacement="$(entry 3 crash '"n2"'), $(entry 25 remove-node '"n2"')"
check "removing a server that autopilot has removed passes, with a note" "$replacement" \
    '.verdict == "pass" and any(.notes[]; .text | contains("autopilot had already removed"))' --set cluster.raft.preset=consul
check "  but a second removal is undecided" "$replacement, $(entry 27 remove-node '"n2"')" \
    '.verdict == "undecided"' --set cluster.raft.preset=consul
check "removing a server that left when it was stopped passes too" "$(entry 13 stop '"n2"'), $(entry 25 remove-node '"n2"')" \
    '.verdict == "pass" and any(.notes[]; .text | contains("had already left"))' --set 'cluster.raft={"preset": "consul", "stop_leaves": true}'
expect "adding a voter again is undecided" 6 run_timeline "$(entry 5 add-node '"n4"')"
tells "  and the reason says how to declare a spare" "n4 was a voter from the start" "not in cluster.voters"
holds "  instead of making the step optional" lacks optional

# ---- the list of actions ----

expect "a run with three actions passes" 0 run_timeline "$(entry 5 crash '"leader"' '"for": "3s"'), {\"at\": \"20s\", \"do\": \"heal\"}"
tells "  and lists whom they hit, and which changed nothing" "5 s crash n1 (the leader), until 8 s" "20 s heal all; changed nothing"
holds "  within 80 columns" fits
expect "a run with many actions passes" 0 run_timeline "$(entry 5 pause '"n2"' '"for": "1s"')" \
    --set 'chaos=[{"every": "1s", "do": "pause", "node": "n3", "for": "10ms", "until": "20500ms"}]'
tells "  and lists only the first" "16 more"

holds "an action that reports no change can be left out, and a repair does the same as \"for\"" \
    python3 -B tests/drawn/action_laws.py "$program" "$folder/laws" 1 "$(few_or_all 10 60)"
