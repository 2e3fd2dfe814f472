# Tests that raftsim warns when a run does not do what its author meant: a fault that cannot affect anything, an
# operator's step that never completes, and the notes below the verdict.
. tests/cli/lib/claims.sh

etcd='"duration": "20s", "network": {"latency": "1ms"}, "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}'
spare='"duration": "20s", "network": {"latency": "1ms"},
    "cluster": {"nodes": 5, "voters": 3, "raft": {"preset": "etcd-3.6"}}'
kafka='"duration": "50s", "network": {"latency": "1ms"}, "topics": [{"name": "t", "partitions": 3}],
    "cluster": {"nodes": 7, "controllers": 3, "raft": {"preset": "kraft-4.0"}}'
producer='"clients": [{"produce": {"topic": "t", "every": "1s", "from": "5s"}}]'

json() { python3 -c "import json; got = json.load(open('$folder/out')); assert $1, got"; }
# Succeeds if a run passes with exactly the expected harms. Arguments: space-separated harms, scenario keys, flags.
has_harms()
{
    plan case "{$2}"
    "$program" run "$folder/case.json" --format json "${@:3}" >"$folder/out" &&
        json "' '.join(harm['name'] for harm in got['harms']) == '$1'"
}
idle() { holds "$1 is amber" has_harms fault-not-fired "${@:2}"; }
stuck() { holds "$1 is amber" has_harms step-unfinished "${@:2}"; }
green() { holds "$1 is green" has_harms "" "${@:2}"; }
at() { printf '"timeline": [{"at": "10s", %s}]' "$1"; }

# ---- faults that could hit nothing ----

idle "dropping the records of a producer without a place" "$kafka, $producer, $(at '"do": "drop", "kinds": "produce"')"
expect "  and fails a strict run" 1 "$program" run "$folder/case.json" --strict
tells "  which says why" 'the drop in $.timeline[0] had no effect' 'clients without "at" bypass the network'
green "delaying those of a producer with one" \
    "$kafka, $producer, $(at '"do": "delay", "add": "5ms", "kinds": "produce"')" --set 'clients[0].at=n5'
idle "dropping pre-votes without pre-vote" "$etcd, $(at '"do": "drop", "kinds": "prevote"')" --set cluster.raft.pre_vote=false
green "dropping pre-votes that no election happened to send" "$etcd, $(at '"do": "drop", "kinds": "prevote"')"
idle "holding snapshots that no node makes" "$kafka, $(at '"do": "hold", "kinds": "snapshot", "for": "1s"')" \
    --set cluster.raft.snapshot.every=0
idle "dropping KRaft's messages under etcd" "$etcd, $(at '"do": "drop", "kinds": "begin_epoch"')"
idle "dropping fetches between controllers" "$kafka, $(at '"do": "drop", "kinds": "fetch", "from": "n5", "to": "n6"')"
idle "dropping heartbeats from followers" "$etcd, $(at '"do": "drop", "kinds": "heartbeat", "from": "followers"')"
idle "cutting a link between two nodes that are no members" "$spare, $(at '"do": "cut", "from": "n4", "to": "n5"')"
idle "losing 0 % of the packets" "$etcd, $(at '"do": "loss", "probability": 0')"
idle "tearing a write at a crash that never comes" "$etcd, $(at '"do": "disk-tear", "node": "n1"')"
idle "stopping producers that do not exist" "$kafka, $(at '"do": "produce-stop", "topic": "t"')"
idle "stopping the broker heartbeats of a controller" "$kafka, $(at '"do": "heartbeat-stop", "node": "n7"')"
down='{"at": "5s", "do": "crash", "node": "n2"}'
idle "restarting a node that a crash keeps down" "$etcd, \"timeline\": [$down, {\"at\": \"9s\", \"do\": \"restart\", \"node\": \"n2\"}]"
green "  but after the crash has ended it" "$etcd, \"timeline\": [$down, {\"at\": \"9s\", \"do\": \"restart\", \"node\": \"n2\"}]" \
    --set 'timeline[0].for=1s'
green "an optional fault that could hit nothing" "$etcd, $(at '"do": "drop", "kinds": "begin_epoch", "optional": true')"
green "a loss too rare to hit" "$etcd, $(at '"do": "loss", "probability": 0.000001')"
green "a drop between two heartbeats" "$etcd, $(at '"do": "drop", "kinds": "heartbeat", "for": "1us"')"
green "a heal with nothing to heal" "$etcd, $(at '"do": "heal"')"

chaos() { printf '"timeline": [%s], "chaos": [{%s}]' "${2-}" "$1"; }
idle "chaos that never finds a candidate" "$etcd, $(chaos '"every": "2s", "from": "5s", "do": "crash", "node": "candidate"')"
idle "chaos that always exceeds its max_down" \
    "$etcd, $(chaos '"every": "4s", "do": "crash", "node": "majority", "for": "1s", "max_down": 1')"
idle "chaos whose first turn is always too late" "$etcd, $(chaos '"every": "1h", "do": "restart", "node": "leader"')"
green "chaos that drew no time" "$etcd, $(chaos '"every": {"exponential": "10h"}, "do": "restart", "node": "leader"')"
green "chaos whose only turn fell into an election" "$etcd, $(chaos \
    '"every": "5100ms", "until": "6s", "do": "restart", "node": "leader"' '{"at": "5s", "do": "crash", "node": "leader"}')"
green "chaos that other chaos left no target" "$spare, \"chaos\": [
    {\"every\": \"4s\", \"until\": \"5s\", \"do\": \"add-node\", \"node\": [\"n4\", \"n5\"]},
    {\"every\": \"15s\", \"do\": \"replace-node\", \"node\": \"follower\"}]"

# ---- faults and steps that met no work ----

writer='"clients": [{"propose": {"every": "100ms"}}]'
for fault in '"disk-slow", "fsync": "20ms"' '"disk-stall"' '"disk-full"' '"disk-lie"' '"apply-stall"'; do
    item="\"do\": $fault, \"node\": \"n2\", \"for\": \"500ms\""
    idle "${fault%%,*} without a client" "$etcd, $(at "$item")"
    idle "  or after the client has stopped" "$etcd, $writer, $(at "$item")" --set 'clients[0].propose.until=8s'
    green "  but with writes it" "$etcd, $writer, $(at "$item")"
    [ "$fault" != '"apply-stall"' ] || continue
    green "  on a broker that stores records it" "$kafka, $producer, $(at "$item")" --set 'timeline[0].for=3s'
done
stall='"do": "disk-stall", "node": "all"'
idle "a stall that lasts to the end and meets no write" "$etcd, $(at "$stall")"
expect "  and fails a strict run" 1 "$program" run "$folder/case.json" --strict
tells "  which says what to add" "met no disk write (add a client that writes)"
green "a stall that meets only the first election" "$etcd, $(at "$stall, \"for\": \"2s\"")" --set 'timeline[0].at=0s'
idle "tearing a write at the crash of an idle node" \
    "$etcd, \"timeline\": [{\"at\": \"4s\", \"do\": \"disk-tear\", \"node\": \"n2\"}, $down]"
stalls=$(chaos "\"every\": \"3333ms\", \"for\": \"1us\", $stall")
idle "chaos on disks that nothing writes to" "$etcd, $stalls"
green "chaos on disks that fell between two writes" "$etcd, $writer, $stalls"
idle "adding a node that already votes" "$etcd, $(at '"do": "add-node", "node": "n2"')"
green "making it a learner" "$etcd, $(at '"do": "add-node", "node": "follower", "as": "learner"')"
idle "removing a node that is no member" "$spare, $(at '"do": "remove-node", "node": "n5"')"
idle "a transfer to the leader" "$etcd, $(at '"do": "transfer", "to": "leader"')"

# ---- steps that change nothing ----

first='{"at": "10ms", "do": "campaign", "node": "n1"}'
for step in '"transfer", "to": "n1"' '"campaign", "node": "n1"' '"set-timeout", "node": "n1", "to": "50ms"' \
    '"delay", "add": "0s"' '"slow", "node": "n1", "factor": 1' '"clock-jump", "node": "n1", "by": "0s"' \
    '"clock-drift", "node": "n1", "ppm": 0' '"flap", "node": "n1", "down": "0s", "up": "1s"' '"block-dial"'; do
    steps="$first, {\"at\": \"4s\", \"do\": $step}"
    idle "a ${step%%,*} that changes nothing" "$etcd, \"timeline\": [$steps]" --set network.transport=tcp
    green "  but before a crash it" "$etcd, \"timeline\": [$steps, $down]" --set network.transport=tcp
done
move() { printf '{"at": "%s", "do": "reassign", "topic": "t", "partition": 0, "to": ["n%s", "n%s", "n%s"]}' "$@"; }
idle "a reassignment to the present replicas" "$kafka, \"timeline\": [$(move 10s 1 2 3)]"
idle "  also beside a fault it" "$kafka, \"timeline\": [$(move 10s 1 2 3), {\"at\": \"20s\", \"do\": \"crash\", \"node\": \"n4\"}]"
green "a reassignment that only changes their order" "$kafka, \"timeline\": [$(move 10s 1 3 2)]"
green "a reassignment and its rollback" "$kafka, \"timeline\": [$(move 10s 1 2 4), $(move 20s 1 2 3)]"

# ---- steps that never complete ----

# Prints a timeline with a crash at 6 s and an operator's step at 19 s.
# Arguments: node to crash, the step's keys, more keys for the crash (optional).
after_crash()
{
    printf '"timeline": [{"at": "6s", "do": "crash", "node": "%s"%s}, {"at": "19s", %s}]' "$1" "${3-}" "$2"
}
move='"do": "reassign", "topic": "t", "partition": 0, "to": ["n2", "n3", "n4"]'
stuck "a reassignment to a dead broker" "$kafka, $(after_crash n4 "$move")"
expect "  and fails a strict run" 1 "$program" run "$folder/case.json" --strict
holds "  which names the step" says_like 'reassign[^,;]* at 19\.000 s remained unfinished'
stuck "one that is given up" "$kafka, $(after_crash n4 "$move, \"for\": \"5s\"")"
green "one that completes after the end" "$kafka, $(after_crash n4 "$move" ', "for": "43999ms"')"
green "one that has just begun" "$kafka, \"timeline\": [{\"at\": \"49999ms\", $move}]"
last='"timeline": [{"at": "5s", "do": "remove-node", "node": "n1"}]'
stuck "removing the last voter" "$etcd, $last" --set cluster.nodes=1
expect "  unless a check expects the refusal" 0 "$program" run "$folder/case.json" --strict --set cluster.nodes=1 \
    --set 'expect={"members.changed": "== 0"}'
green "adding a node just before the end" "$spare, \"timeline\": [{\"at\": \"19999ms\", \"do\": \"add-node\", \"node\": \"n4\"}]"
stuck "a transfer that fails, although a later restart changes the leader" "$etcd, \"timeline\": [
    {\"at\": \"3s\", \"do\": \"drop\", \"kinds\": [\"timeout_now\"]}, {\"at\": \"4s\", \"do\": \"transfer\", \"to\": \"follower\"},
    {\"at\": \"14s\", \"do\": \"crash\", \"node\": \"leader\"}]"
stuck "  a check on another kind of step does not excuse a transfer" "$etcd, $(after_crash n3 '"do": "transfer", "to": "n3"')" \
    --set 'expect={"members.changed": "== 0"}'
stuck "a transfer to a dead node" "$etcd, $(after_crash n3 '"do": "transfer", "to": "n3"')"
expect "  unless a check expects it to be aborted" 0 "$program" run "$folder/case.json" --strict --set duration=30s \
    --set 'expect={"transfers.aborted": ">= 1"}'
green "a transfer just before the end" "$etcd, \"timeline\": [{\"at\": \"19999ms\", \"do\": \"transfer\", \"to\": \"follower\"}]"
elect='"do": "elect", "topic": "t", "type": "preferred"'
stuck "an election of a preferred leader that is dead" "$kafka, $(after_crash n1 "$elect")"
green "an election of one that is back" "$kafka, $(after_crash n1 "$elect" ', "for": "11s"')" --set 'timeline[1].at=30s'
idle "an election of the present leaders" "$kafka, $(at "$elect")"
stop='{"at": "10s", "do": "stop", "node": "n1"}'
stuck "a shutdown that the controller never hears of" \
    "$kafka, \"timeline\": [{\"at\": \"10s\", \"do\": \"drop\", \"kinds\": \"broker_heartbeat\", \"from\": \"n1\"}, $stop]"
green "an ordinary controlled shutdown" "$kafka, \"timeline\": [$stop]"

# ---- Kafka's rules by default ----

plan default "{$kafka, $(at '"do": "crash", "node": "n1"')}"
hash_of() { "$program" run "$folder/default.json" --format json "$@" | grep trace_hash; }
holds "a preset of Kafka has Kafka's rules" test "$(hash_of)" = "$(hash_of --set elector.rules=kraft)"
holds "  also beside other keys of the elector" \
    test "$(hash_of --set elector.timeout=6s)" = "$(hash_of --set elector.timeout=6s --set elector.rules=kraft)"
holds "another preset keeps the rules fixed" test "$(hash_of --set cluster.raft.preset=etcd-3.6)" = \
    "$(hash_of --set cluster.raft.preset=etcd-3.6 --set elector.rules=fixed)"
expect "a timeout below Kafka's heartbeat interval fences no healthy broker" 0 "$program" run "$folder/default.json" \
    --strict --set elector.timeout=1500ms --set 'expect={"partition.spurious": "== 0"}'

# ---- notes ----

plan zones '{"duration": "8s", "network": {"latency": "1ms"}, "sweep": {"seeds": "1..3"},
    "cluster": {"nodes": 4, "zones": {"a": ["n1", "n2"], "b": ["n3"]}, "raft": {"preset": "etcd-3.6"}},
    "timeline": [{"at": "4s", "do": "crash", "node": "leader"}]}'
zones=$folder/zones.json note="n4 is not in any zone"
both() { "$program" "$@" 2>&1; }
# Checks that a command prints the note in both text and JSON. Arguments: those of raftsim.
noted()
{
    both "$@" >"$folder/out"
    tells "$1 notes a node in no zone" "$note"
    both "$@" --format json >"$folder/out"
    tells "  and lists the note in JSON" '"nodes-without-zone"'
}
noted run "$zones"
noted sweep "$zones" --store "$folder/zones.db"
noted merge "$folder/zones.db"
noted explain "$zones"
noted baseline save "$zones"
noted baseline check "$zones"
noted explore "$zones" --runs 2
noted shrink "$zones" --set 'expect={"leaders.count": "== 1"}' --out "$folder/small.json"
noted tune "$zones" --runs 3
noted compare "$zones" --set cluster.raft.pre_vote=false
expect "compare has the notes of each side" 0 "$program" compare "$zones" --set 'cluster.zones.b=["n3", "n4"]' --format json
holds "  and only its own" json "[len(side['notes']) for side in got['sides']] == [1, 0]"
expect "a note fails no strict test" 0 "$program" test "$zones" --strict --quick
tells "  which prints it although the scenario is green" "$note"
expect "report runs" 0 both report "$zones" --out "$folder/page"
tells "  and prints the note" "$note"
holds "  as does its page" grep -qF "$note" "$folder/page/index.html"
expect "plot runs" 0 both plot "$zones" --out "$folder/plot"
tells "  and prints the note" "$note"
expect "run runs" 0 "$program" run "$zones"
holds "  and has the note directly below the verdict" grep -q "Note: $note" <(grep -A1 ^PASS "$folder/out")

notes_of() { "$program" run "$folder/default.json" --format json "${@:2}" >"$folder/out"; json "[n['name'] for n in got['notes']] == $1"; }
for preset in tikv cockroachdb-23.2 redpanda nats rabbitmq-silent kudu yugabytedb; do
    holds "topics under $preset get a note" notes_of "['topics-not-of-system']" --set cluster.raft.preset=$preset
done
holds "topics under Kafka get none" notes_of "[]"
holds "nor under Chronik" notes_of "[]" --set cluster.raft.preset=chronik-2.2.3
nats=("$folder/default.json" --set cluster.raft.preset=nats --set 'timeline=[]')
expect "topics under NATS fail a strict run" 1 "$program" run "${nats[@]}" --strict
tells "  which says what was not tested" "did not test the streams of nats"
expect "  and a strict test" 1 "$program" test "${nats[@]}" --strict --quick
expect "  but not a plain run" 0 "$program" run "${nats[@]}" --format json
holds "  which is amber" json "got['light'] == 'amber'"
holds "TiKV without topics is said to be one group" notes_of "['one-group']" --set cluster.raft.preset=tikv --set topics=null
