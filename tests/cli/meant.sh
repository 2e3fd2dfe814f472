# Tests that raftsim warns when a run does not do what its author meant. Covers faults that cannot affect anything,
# operator actions that never complete, and the notes below the verdict.
. tests/cli/lib/claims.sh

etcd='"duration": "20s", "network": {"latency": "1ms"}, "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}'
spare='"duration": "20s", "network": {"latency": "1ms"},
    "cluster": {"nodes": 5, "voters": 3, "raft": {"preset": "etcd-3.6"}}'
kafka='"duration": "50s", "network": {"latency": "1ms"}, "topics": [{"name": "t", "partitions": 3}],
    "cluster": {"nodes": 7, "controllers": 3, "raft": {"preset": "kraft-4.0"}}'
producer='"clients": [{"produce": {"topic": "t", "every": "1s", "from": "5s"}}]'

# Asserts a Python condition. In the condition, the variable `got` holds the last JSON output.
assert_json() { python3 -c "import json; got = json.load(open('$folder/out')); assert $1, got"; }
# Succeeds if a run has exactly these harms, and exits with $status or 0. Arguments: space-separated harms, scenario keys, flags.
has_harms()
{
    plan case "{$2}"
    "$program" run "$folder/case.json" --format json "${@:3}" >"$folder/out"
    [ $? -eq "${status:-0}" ] && assert_json "' '.join(harm['name'] for harm in got['harms']) == '$1'"
}
# Checks that a run's only harm is fault-not-fired. Arguments: description, scenario keys, flags.
check_fault_not_fired() { status=6 holds "$1 is undecided" has_harms fault-not-fired "${@:2}"; }
# Checks that a run's only harm is step-unfinished. Arguments: description, scenario keys, flags.
check_step_unfinished() { holds "$1 is amber" has_harms step-unfinished "${@:2}"; }
# Checks that a run has no harm. Arguments: description, scenario keys, flags.
check_no_harm() { holds "$1 is green" has_harms "" "${@:2}"; }
# Prints a "timeline" key with one entry at 10 s. Arguments: the entry's other keys.
timeline_at_10s() { printf '"timeline": [{"at": "10s", %s}]' "$1"; }

# ---- faults that cannot affect anything ----

check_fault_not_fired "dropping the records of a producer without a place" "$kafka, $producer, $(timeline_at_10s '"do": "drop", "kinds": "produce"')"
expect "  and fails a strict run" 1 "$program" run "$folder/case.json" --strict
tells "  which says why" 'the drop in timeline[0] had no effect' 'clients without "at" bypass the network'
check_no_harm "delaying those of a producer with one" \
    "$kafka, $producer, $(timeline_at_10s '"do": "delay", "add": "5ms", "kinds": "produce"')" --set 'clients[0].at=n5'
check_fault_not_fired "dropping pre-votes without pre-vote" "$etcd, $(timeline_at_10s '"do": "drop", "kinds": "prevote"')" --set cluster.raft.pre_vote=false
check_fault_not_fired "dropping pre-votes that no election happened to send" "$etcd, $(timeline_at_10s '"do": "drop", "kinds": "prevote"')"
check_fault_not_fired "holding snapshots that no node makes" "$kafka, $(timeline_at_10s '"do": "hold", "kinds": "snapshot", "for": "1s"')" \
    --set cluster.raft.snapshot.every=0
check_fault_not_fired "dropping KRaft's messages under etcd" "$etcd, $(timeline_at_10s '"do": "drop", "kinds": "begin_epoch"')"
check_fault_not_fired "dropping fetches between controllers" "$kafka, $(timeline_at_10s '"do": "drop", "kinds": "fetch", "from": "n5", "to": "n6"')"
check_fault_not_fired "dropping heartbeats from followers" "$etcd, $(timeline_at_10s '"do": "drop", "kinds": "heartbeat", "from": "followers"')"
check_fault_not_fired "cutting a link between two nodes that are no members" "$spare, $(timeline_at_10s '"do": "cut", "from": "n4", "to": "n5"')"
check_fault_not_fired "losing 0 % of the packets" "$etcd, $(timeline_at_10s '"do": "loss", "probability": 0')"
check_fault_not_fired "tearing a write at a crash that never comes" "$etcd, $(timeline_at_10s '"do": "disk-tear", "node": "n1"')"
check_fault_not_fired "stopping producers that do not exist" "$kafka, $(timeline_at_10s '"do": "produce-stop", "topic": "t"')"
check_fault_not_fired "stopping the broker heartbeats of a controller" "$kafka, $(timeline_at_10s '"do": "heartbeat-stop", "node": "n7"')"
down='{"at": "5s", "do": "crash", "node": "n2"}'
paused='{"at": "9s", "do": "pause", "node": "n2", "for": "1s"}'
check_fault_not_fired "pausing a node that a crash keeps down" "$etcd, \"timeline\": [$down, $paused]"
check_no_harm "  but after the crash has ended it" "$etcd, \"timeline\": [$down, $paused]" --set 'timeline[0].for=1s'
check_no_harm "an optional fault that could hit nothing" "$etcd, $(timeline_at_10s '"do": "drop", "kinds": "begin_epoch", "optional": true')"
check_no_harm "a loss too rare to hit" "$etcd, $(timeline_at_10s '"do": "loss", "probability": 0.000001')"
check_fault_not_fired "a drop between two heartbeats" "$etcd, $(timeline_at_10s '"do": "drop", "kinds": "heartbeat", "for": "1us"')"
check_no_harm "a heal with nothing to heal" "$etcd, $(timeline_at_10s '"do": "heal"')"

# Prints the "timeline" and "chaos" keys. Arguments: keys of the chaos entry, timeline entries (optional).
chaos_keys() { printf '"timeline": [%s], "chaos": [{%s}]' "${2-}" "$1"; }
check_fault_not_fired "chaos that never finds a candidate" "$etcd, $(chaos_keys '"every": "2s", "from": "5s", "do": "crash", "node": "candidate"')"
check_fault_not_fired "chaos that always exceeds its max_down" \
    "$etcd, $(chaos_keys '"every": "4s", "do": "crash", "node": "majority", "for": "1s", "max_down": 1')"
check_fault_not_fired "chaos whose first turn is always too late" "$etcd, $(chaos_keys '"every": "1h", "do": "restart", "node": "leader"')"
check_fault_not_fired "chaos on messages that this cluster never sends" \
    "$etcd, $(chaos_keys '"every": "2s", "do": "drop", "kinds": "begin_epoch", "for": "1s"')"
check_no_harm "chaos that met no message in this run" "$etcd, $(chaos_keys '"every": "5s", "do": "drop", "kinds": "vote", "for": "1s"')"
holds "  and gets a note" assert_json "[note['name'] for note in got['notes']] == ['changed-nothing']"
"$program" sweep "$folder/case.json" --runs 3 --objective 'term.last<=5' --format json >"$folder/out"
holds "  and if it met none in any run, no objective is met" says "fired in no run"
check_no_harm "chaos that drew no time" "$etcd, $(chaos_keys '"every": {"exponential": "10h"}, "do": "restart", "node": "leader"')"
check_no_harm "chaos whose only turn fell into an election" "$etcd, $(chaos_keys \
    '"every": "5100ms", "until": "6s", "do": "restart", "node": "leader"' '{"at": "5s", "do": "crash", "node": "leader"}')"
check_no_harm "chaos that other chaos left no target" "$spare, \"chaos\": [
    {\"every\": \"4s\", \"until\": \"5s\", \"do\": \"add-node\", \"node\": [\"n4\", \"n5\"]},
    {\"every\": \"15s\", \"do\": \"replace-node\", \"node\": \"follower\"}]"

# ---- faults and operator actions with no activity to affect ----

writer='"clients": [{"propose": {"every": "100ms"}}]'
for fault in '"disk-slow", "fsync": "20ms"' '"disk-stall"' '"disk-full"' '"disk-lie"' '"apply-stall"'; do
    item="\"do\": $fault, \"node\": \"n2\", \"for\": \"500ms\""
    check_fault_not_fired "${fault%%,*} without a client" "$etcd, $(timeline_at_10s "$item")"
    check_fault_not_fired "  or after the client has stopped" "$etcd, $writer, $(timeline_at_10s "$item")" --set 'clients[0].propose.until=8s'
    check_no_harm "  but with writes it" "$etcd, $writer, $(timeline_at_10s "$item")"
    [ "$fault" != '"apply-stall"' ] || continue
    harms=
    [ "$fault" != '"disk-stall"' ] || harms=not-survived # Kafka does not replace a leader whose disk hangs.
    holds "  it also fires on a broker that stores records" has_harms "$harms" \
        "$kafka, $producer, $(timeline_at_10s "$item")" --set 'timeline[0].for=3s'
done
stall='"do": "disk-stall", "node": "all"'
check_fault_not_fired "a stall that lasts to the end and meets no write" "$etcd, $(timeline_at_10s "$stall")"
expect "  and fails a strict run" 1 "$program" run "$folder/case.json" --strict
tells "  which says what to add" "met no disk write (add a client that writes)"
check_no_harm "a stall that meets only the first election" "$etcd, $(timeline_at_10s "$stall, \"for\": \"2s\"")" --set 'timeline[0].at=0s'
check_fault_not_fired "tearing a write at the crash of an idle node" \
    "$etcd, \"timeline\": [{\"at\": \"4s\", \"do\": \"disk-tear\", \"node\": \"n2\"}, $down]"
stalls=$(chaos_keys "\"every\": \"3333ms\", \"for\": \"1us\", $stall")
check_fault_not_fired "chaos on disks that nothing writes to" "$etcd, $stalls"
check_no_harm "chaos on disks that fell between two writes" "$etcd, $writer, $stalls"
check_fault_not_fired "adding a node that already votes" "$etcd, $(timeline_at_10s '"do": "add-node", "node": "n2"')"
check_no_harm "making it a learner" "$etcd, $(timeline_at_10s '"do": "add-node", "node": "follower", "as": "learner"')"
check_fault_not_fired "removing a node that is no member" "$spare, $(timeline_at_10s '"do": "remove-node", "node": "n5"')"
check_fault_not_fired "a transfer to the leader" "$etcd, $(timeline_at_10s '"do": "transfer", "to": "leader"')"

# ---- operator actions that change nothing ----

first='{"at": "10ms", "do": "campaign", "node": "n1"}'
for step in '"transfer", "to": "n1"' '"campaign", "node": "n1"' '"set-timeout", "node": "n1", "to": "50ms"' \
    '"delay", "add": "0s"' '"slow", "node": "n1", "factor": 1' '"clock-jump", "node": "n1", "by": "0s"' \
    '"clock-drift", "node": "n1", "ppm": 0' '"flap", "node": "n1", "down": "0s", "up": "1s"' '"block-dial"'; do
    steps="$first, {\"at\": \"4s\", \"do\": $step}"
    check_fault_not_fired "a ${step%%,*} that changes nothing" "$etcd, \"timeline\": [$steps]" --set network.transport=tcp
    case $step in
    # Choosing the leader may only prepare the crash. The peers of the crashed node dial it again.
    '"transfer"'* | '"campaign"'* | '"set-timeout"'* | '"block-dial"')
        check_no_harm "  but before a crash it" "$etcd, \"timeline\": [$steps, $down]" --set network.transport=tcp ;;
    *) check_fault_not_fired "  also before a crash it" "$etcd, \"timeline\": [$steps, $down]" --set network.transport=tcp ;;
    esac
done
# Prints a timeline entry that reassigns partition 0. Arguments: time, three broker numbers.
reassign_entry() { printf '{"at": "%s", "do": "reassign", "topic": "t", "partition": 0, "to": ["n%s", "n%s", "n%s"]}' "$@"; }
check_fault_not_fired "a reassignment to the present replicas" "$kafka, \"timeline\": [$(reassign_entry 10s 1 2 3)]"
check_fault_not_fired "  also beside a fault it" "$kafka, \"timeline\": [$(reassign_entry 10s 1 2 3), {\"at\": \"20s\", \"do\": \"crash\", \"node\": \"n4\"}]"
check_no_harm "a reassignment that only changes their order" "$kafka, \"timeline\": [$(reassign_entry 10s 1 3 2)]"
check_no_harm "a reassignment and its rollback" "$kafka, \"timeline\": [$(reassign_entry 10s 1 2 4), $(reassign_entry 20s 1 2 3)]"

# ---- operator actions that never complete ----

# Prints a timeline with a crash at 6 s and an operator action at 19 s.
# Arguments: node to crash, the action's keys, more keys for the crash (optional).
timeline_after_crash()
{
    printf '"timeline": [{"at": "6s", "do": "crash", "node": "%s"%s}, {"at": "19s", %s}]' "$1" "${3-}" "$2"
}
move='"do": "reassign", "topic": "t", "partition": 0, "to": ["n2", "n3", "n4"]'
check_step_unfinished "a reassignment to a dead broker" "$kafka, $(timeline_after_crash n4 "$move")"
expect "  and fails a strict run" 1 "$program" run "$folder/case.json" --strict
holds "  which names the step" says_like 'reassign[^,;]* at 19\.000 s remained unfinished'
check_step_unfinished "one that is given up" "$kafka, $(timeline_after_crash n4 "$move, \"for\": \"5s\"")"
check_no_harm "one that completes after the end" "$kafka, $(timeline_after_crash n4 "$move" ', "for": "43999ms"')"
check_no_harm "one that has just begun" "$kafka, \"timeline\": [{\"at\": \"49999ms\", $move}]"
last='"timeline": [{"at": "5s", "do": "remove-node", "node": "n1"}]'
check_step_unfinished "removing the last voter" "$etcd, $last" --set cluster.nodes=1
expect "  unless a check expects the refusal" 0 "$program" run "$folder/case.json" --strict --set cluster.nodes=1 \
    --set 'expect={"members.changed": "== 0"}'
check_no_harm "adding a node just before the end" "$spare, \"timeline\": [{\"at\": \"19999ms\", \"do\": \"add-node\", \"node\": \"n4\"}]"
check_step_unfinished "a transfer that fails, although a later restart changes the leader" "$etcd, \"timeline\": [
    {\"at\": \"3s\", \"do\": \"drop\", \"kinds\": [\"timeout_now\"]}, {\"at\": \"4s\", \"do\": \"transfer\", \"to\": \"follower\"},
    {\"at\": \"14s\", \"do\": \"crash\", \"node\": \"leader\"}]"
check_step_unfinished "  a check on another kind of step does not excuse a transfer" "$etcd, $(timeline_after_crash n3 '"do": "transfer", "to": "n3"')" \
    --set 'expect={"members.changed": "== 0"}'
check_step_unfinished "a transfer to a dead node" "$etcd, $(timeline_after_crash n3 '"do": "transfer", "to": "n3"')"
expect "  unless a check expects it to be aborted" 0 "$program" run "$folder/case.json" --strict --set duration=30s \
    --set 'expect={"transfers.aborted": ">= 1"}'
check_no_harm "a transfer just before the end" "$etcd, \"timeline\": [{\"at\": \"19999ms\", \"do\": \"transfer\", \"to\": \"follower\"}]"
elect='"do": "elect", "topic": "t", "type": "preferred"'
check_step_unfinished "an election of a preferred leader that is dead" "$kafka, $(timeline_after_crash n1 "$elect")"
check_no_harm "an election of one that is back" "$kafka, $(timeline_after_crash n1 "$elect" ', "for": "11s"')" --set 'timeline[1].at=30s'
check_fault_not_fired "an election of the present leaders" "$kafka, $(timeline_at_10s "$elect")"
stop='{"at": "10s", "do": "stop", "node": "n1"}'
unheard="$kafka, \"timeline\": [{\"at\": \"10s\", \"do\": \"drop\", \"kinds\": \"broker_heartbeat\", \"from\": \"n1\"}, $stop]"
check_step_unfinished "a shutdown that the controller never hears of" "$unheard" --set duration=320s
check_step_unfinished "  and one under the rules fixed" "$unheard" --set elector.rules=fixed --set elector.timeout=9s
status=1 holds "  and one that still waits at the end" has_harms "replica-out-of-sync step-unfinished" "$unheard"
check_no_harm "an ordinary controlled shutdown" "$kafka, \"timeline\": [$stop]"

# ---- Kafka's rules by default ----

plan default "{$kafka, $(timeline_at_10s '"do": "crash", "node": "n1"')}"
# Runs default.json and prints the output line that has its trace hash. Arguments: flags of `run`.
trace_hash() { "$program" run "$folder/default.json" --format json "$@" | grep trace_hash; }
holds "a preset of Kafka has Kafka's rules" test "$(trace_hash)" = "$(trace_hash --set elector.rules=kraft)"
holds "  also beside other keys of the elector" \
    test "$(trace_hash --set elector.timeout=6s)" = "$(trace_hash --set elector.timeout=6s --set elector.rules=kraft)"
holds "so has a preset without an elector of its own" test "$(trace_hash --set cluster.raft.preset=etcd-3.6)" = \
    "$(trace_hash --set cluster.raft.preset=etcd-3.6 --set elector.rules=kraft)"
expect "a timeout below Kafka's heartbeat interval fences no healthy broker" 0 "$program" run "$folder/default.json" \
    --strict --set elector.timeout=1500ms --set 'expect={"partition.spurious": "== 0"}'

# ---- notes ----

plan zones '{"duration": "8s", "network": {"latency": "1ms"}, "sweep": {"seeds": "1..3"},
    "cluster": {"nodes": 4, "zones": {"a": ["n1", "n2"], "b": ["n3"]}, "raft": {"preset": "etcd-3.6"}},
    "timeline": [{"at": "4s", "do": "crash", "node": "leader"}]}'
zones=$folder/zones.json note="n4 is not in any zone"
# Runs raftsim with its stderr sent to stdout.
run_with_stderr() { "$program" "$@" 2>&1; }
# Checks that a command prints the note in both text and JSON. Arguments: those of raftsim.
check_note_printed()
{
    run_with_stderr "$@" >"$folder/out"
    tells "$1 notes a node in no zone" "$note"
    run_with_stderr "$@" --format json >"$folder/out"
    tells "  and lists the note in JSON" '"nodes-without-zone"'
}
check_note_printed run "$zones"
check_note_printed sweep "$zones" --store "$folder/zones.db"
check_note_printed merge "$folder/zones.db"
check_note_printed explain "$zones" --runs 1
check_note_printed baseline save "$zones"
check_note_printed baseline check "$zones"
check_note_printed explore "$zones" --runs 2
check_note_printed shrink "$zones" --set 'expect={"leaders.count": "== 1"}' --out "$folder/small.json" --budget 1ns
check_note_printed tune "$zones" --runs 3 --budget 10ms
check_note_printed compare "$zones" --set cluster.raft.pre_vote=false
expect "compare has the notes of each side" 0 "$program" compare "$zones" --set 'cluster.zones.b=["n3", "n4"]' --format json
holds "  and only its own" assert_json "[len(side['notes']) for side in got['sides']] == [1, 0]"
expect "a note fails no strict test" 0 "$program" test "$zones" --strict --quick
tells "  which prints it although the scenario is green" "$note"
expect "report runs" 0 run_with_stderr report "$zones" --out "$folder/page"
tells "  and prints the note" "$note"
holds "  as does its page" grep -qF "$note" "$folder/page/index.html"
expect "plot runs" 0 run_with_stderr plot "$zones" --out "$folder/plot"
tells "  and prints the note" "$note"
expect "run runs" 0 "$program" run "$zones"
holds "  and has the note directly below the verdict and title" grep -q "Note: $note" <(grep -A2 ^PASS "$folder/out")

# Succeeds if a run of default.json has exactly the given notes. Arguments: Python list of note names, flags.
has_notes() { "$program" run "$folder/default.json" --format json "${@:2}" >"$folder/out"; assert_json "[n['name'] for n in got['notes']] == $1"; }
first_note_is() { "$program" run "$folder/default.json" --format json "${@:2}" >"$folder/out"; assert_json "got['notes'][0]['name'] == '$1'"; }
for preset in tikv cockroachdb-23.2 redpanda nats rabbitmq-silent kudu yugabytedb; do
    holds "topics under $preset get a note" first_note_is topics-not-of-system --set cluster.raft.preset=$preset
done
holds "topics under Kafka get none" has_notes "[]"
holds "nor under Chronik" has_notes "[]" --set cluster.raft.preset=chronik-2.2.3 --set elector.rules=fixed
nats=("$folder/default.json" --set cluster.raft.preset=nats --set 'timeline=[]')
expect "topics under NATS fail a strict run" 1 "$program" run "${nats[@]}" --strict
tells "  which says what was not tested" "did not test the streams of nats"
expect "  and a strict test" 1 "$program" test "${nats[@]}" --strict --quick
expect "  and leave a plain run undecided" 6 "$program" run "${nats[@]}" --format json
holds "  for that harm" assert_json "got['harms'][0]['name'] == 'wrong-model'"
holds "TiKV without topics is said to be one group" has_notes "['not-simulated', 'one-group']" --set cluster.raft.preset=tikv --set topics=null

plan thin '{"duration": "12s", "cluster": {"nodes": ["b1", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-3.9"}},
    "network": {"latency": "1ms", "interfaces": [{"node": ["b1"], "bandwidth": "1Mbit/s"}]},
    "topics": [{"name": "t", "partitions": 1, "replication_factor": 1},
               {"name": "__consumer_offsets", "partitions": 1, "replication_factor": 1}],
    "clients": [{"produce": {"topic": "t", "every": "1s", "size": "500kB", "from": "8s"}},
                {"consume": {"topic": "t", "group": "g", "from": "5s"}}]}'
# Arguments: true or false, flags.
notes_consumers()
{
    "$program" run "$folder/thin.json" --format json "${@:2}" | jq -e "any(.notes[]; .name == \"consumer-bandwidth\") == $1"
}
holds "a consumer of sized records on a limited link gets a note" notes_consumers true
holds "  but not without the limit" notes_consumers false --set network.interfaces=null
holds "  or without the size" notes_consumers false --set 'clients[0].produce.size=null'
holds "  or without the consumer" notes_consumers false \
    --set 'clients=[{"produce": {"topic": "t", "every": "1s", "size": "500kB", "from": "8s"}}]'
