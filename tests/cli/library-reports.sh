# Tests the state that a Raft library reports and the features that it requests. Every correct way to report must pass,
# and a wrong one must break the matching rule.
. tests/cli/lib/libraries.sh

# Prints a sed script that makes the library run some C code after it fills in its state. Arguments: the code.
sed_script_for_state_report() { printf 's/^    \\*state = .*/&\\n    struct node *node = (struct node *)self;\\n    %s/' "$1"; }
build_library minimal ''

# ---- commits ----

# This library reports entries as committed only once they are on its own disk, even after a snapshot from the leader.
build_library late "s/^    uint64_t now_ns, heard_leader_ns;/&\\n    uint64_t handed;/
$(sed_script_for_state_report 'uint64_t to = state->commit < node->stored ? state->commit : node->stored;\
    state->commit = state->applied = node->handed = to > node->handed ? to : node->handed;')
s/^    uint64_t index = node->state.applied < node->stored .*/    uint64_t index = node->handed;/"
plan slow-disk '{"duration": "2s", "cluster": {"nodes": 3}, "disk": {"fsync": "2ms"},
 "timeline": [{"at": "1ms", "do": "campaign", "node": "n1"}, {"at": "500ms", "do": "cut", "to": "n1", "for": "100ms"},
              {"at": "510ms", "do": "propose", "node": "n1"}, {"at": "550ms", "do": "campaign", "node": "n2"},
              {"at": "553ms", "do": "disk-stall", "node": "n2", "for": "120ms"}]}'
expect "a leader may hand out the part of its commit that ends in an older term" 0 "$program" run \
    "$folder/slow-disk.json" --backend "$folder/liblate.so"
plan behind '{"duration": "3s", "cluster": {"nodes": 3}, "disk": {"fsync": "2ms"}, "clients": [{"propose": {"every": "5ms"}}],
 "timeline": [{"at": "500ms", "do": "crash", "node": "follower", "for": "1500ms"}]}'
expect "a follower may apply the leader's snapshot once it is durable" 0 "$program" run "$folder/behind.json" \
    --backend "$folder/liblate.so"

# This edit makes a membership change take effect when it is applied, as in etcd.
applied='s/index <= node->last; index\+\+/index <= node->state.commit; index++/
s/members_index = node->last/members_index = node->state.commit/
s/^        node->state.commit = node->state.applied = index;/&\n    update_members(node);/'
plan grows '{"duration": "2s", "cluster": {"nodes": 4, "voters": 3}, "disk": {"fsync": "2ms"},
 "timeline": [{"at": "1ms", "do": "campaign", "node": "n1"}, {"at": "400ms", "do": "crash", "node": "n3", "for": "600ms"},
              {"at": "500ms", "do": "add-node", "node": "n4"}], "expect": {"members.changed": ">= 1"}}'
build_library applied "$applied"
expect "a change that is committed and applied in one step is judged by the old members" 0 "$program" run \
    "$folder/grows.json" --backend "$folder/libapplied.so"
check_bug_breaks_rule "  but not without their quorum" committed-on-quorum "$applied
s/!has_quorum\\(node, node->match, index\\)/at(node, index)->kind != RAFTSIM_MEMBERS \\&\\& &/" "$folder/grows.json"

build_library parts "$applied
s/^    uint64_t now_ns, heard_leader_ns;/&\\n    uint64_t handed;/
$(sed_script_for_state_report 'state->commit = state->applied = node->handed = node->changed_at > node->handed ? node->changed_at : state->commit;')"
sed 's/{"at": "500ms"/{"at": "490ms", "do": "cut", "from": "n1", "to": "n2", "for": "30ms"},\
 {"at": "510ms", "do": "propose", "node": "n1"}, &/' "$folder/grows.json" >"$folder/both.json"
expect "  and so are entries that were committed with it, and are handed out later" 0 "$program" run \
    "$folder/both.json" --backend "$folder/libparts.so"

build_library hasty 's/^        receive\(node, input->message\);/        uint64_t was = node->changed_at;\n&\
        if (node->start.id == 2 \&\& node->changed_at != was)\n            campaign(node, 1);/'
expect "a node may campaign in the step in which it gets a change of members" 0 "$program" run "$folder/grows.json" \
    --backend "$folder/libhasty.so"
build_library brittle 's/^    node->state.refused = 0;/&\n    if (input->kind == RAFTSIM_CHANGE)\n        abort();/'
# Turn off leak detection, because raftsim never frees a node whose library has crashed.
expect "a crash at a change of members is a failure of the library" 3 env "ASAN_OPTIONS=${ASAN_OPTIONS-}:detect_leaks=0" \
    "$program" run "$folder/grows.json" --backend "$folder/libbrittle.so"
holds "  and is not blamed on a client" says "when it had to change the members"

# ---- next and match index ----

check_bug_breaks_rule "entries count as stored once they are sent" match-on-follower \
    's/^    free\(body\);/&\n    node->match[peer] = node->last;\n    node->next[peer] = node->last + 1;/'
check_bug_breaks_rule "a late reply lowers the match index" match-never-back 's/if \(message->index > node->match\[peer\]\)/if (1)/'
check_bug_breaks_rule "a late refusal lowers the next index" next-above-match 's/ && message->index >= node->match\[peer\]//'
expect "  and the failure is explained" 0 "$program" explain tests/mutants/storm.json --backend "$folder/libbug.so"
holds "  by the indexes of that follower" says 'has next index'
plan wipes '{"duration": "3s", "cluster": {"nodes": 3}, "network": {"latency": "20ms"}, "clients": [{"propose": {"every": "5ms"}}],
 "timeline": [{"at": "1s", "do": "wipe", "node": "follower"}]}'
build_library forgiving 's/^    if \(!message->reject\) \{/    if (message->reject \&\& message->index == 0)\n        node->match[peer] = 0;\n&/'
expect "a follower that lost its disk is not its leader's bug, who may start over" 0 "$program" run "$folder/wipes.json" \
    --backend "$folder/libforgiving.so"

build_library stranger 's/^    node->state.progress_count = count;/&\n    node->progress[0].node = 77;/'
expect "progress of a node that does not exist is a failure of the library" 3 "$program" run "$folder/wipes.json" \
    --backend "$folder/libstranger.so"
holds "  which says so" says 'shows the progress of node 77'

# ---- liveness ----

build_library idle 's/^    propose\(node, .*RAFTSIM_EMPTY.*//'
plan quiet '{"duration": "10s", "cluster": {"nodes": 3}}'
expect "a leader that appends nothing does not work" 4 "$program" run "$folder/quiet.json" --backend "$folder/libidle.so"
holds "  and the verdict says why" says 'was elected but appended no empty entry'

# With this edit, n3 ignores its leader and therefore keeps campaigning.
deaf='s/^    if \(kind == RAFTSIM_PREVOTE\) \{/    if (from_leader \&\& node->start.id == 3 \&\& node->last > 0)\n        return;\n&/'
plan early '{"duration": "20s", "cluster": {"nodes": 3}, "timeline": [{"at": "1s", "do": "isolate", "node": "n3", "for": "1s"}]}'
build_library refusing "$deaf
s/node->start.check_quorum && !body->transfer && //"
"$program" run -v "$folder/early.json" --backend "$folder/librefusing.so" >"$folder/out"
holds "a leader works although a node that it refuses campaigns in higher terms" says 'safety and liveness held'
# With this one too, nobody gets a vote after term 20. The timeouts are so long that the extra time runs out
# before liveness can be judged.
build_library deposing "$deaf
s/^    if \(kind == RAFTSIM_VOTE && /    if (kind == RAFTSIM_VOTE \&\& node->state.term > 20)\n        return;\n&/"
"$program" run "$folder/early.json" --backend "$folder/libdeposing.so" --set duration=4h \
    --set 'timeline[0].at=1000s' --set 'timeline[0].for=1000s' \
    --set 'cluster.raft={"election_timeout": ["150s", "300s"], "heartbeat": "50s"}' >"$folder/out"
holds "a run that ends without a leader does not blame a fault that is long over" says \
    'after the last leader stopped working'

# ---- settings ----

plan compacts '{"duration": "1s", "cluster": {"nodes": 3,
  "raft": {"snapshot": {"every": 7, "keep": 3}, "max_entries": 5, "max_inflight": 9}}}'
build_library plain 's/ \| 1 << RAFTSIM_SNAPSHOTS//'
refused "a snapshot interval is refused for a library that does not take it" 'does not support "snapshot"' run \
    "$folder/compacts.json" --backend "$folder/libplain.so"
refused "and what describes the snapshots of raftsim for any" 'supports only "every" and "keep"' run \
    "$folder/compacts.json" --backend "$folder/libminimal.so" --set cluster.raft.snapshot.make=1s

# Writes NAME.py, a Raft program that prints each "start" call to stderr. The program sends "save_commit": 1 together
# with a log write, which makes that index durable. A restart loses the later "save_commit": 2, which has no write.
# Arguments: name, additional keys for its answer to "hello".
write_start_logger()
{
    cat >"$folder/$1.py" <<PYTHON
#!/usr/bin/env python3
import json, sys
for line in sys.stdin:
    call, answer = json.loads(line), {}
    if call["call"] == "hello":
        answer = {"version": 1, "name": "starter", $2}
    elif call["call"] == "start":
        print(line, end="", file=sys.stderr)
        if not call["log"]:
            answer = {"save": [1, 0], "append": {"from": 1, "entries": [[1, None], [1, 5]]}, "save_commit": 1}
    elif call["call"] == "stored":
        answer = {"save_commit": 2}
    print(json.dumps(answer), flush=True)
PYTHON
    chmod +x "$folder/$1.py"
}
write_start_logger taker '"takes": ["snapshot", "append_limits", "step_down_on_removal"]'
"$program" run "$folder/compacts.json" --backend "$folder/taker.py" \
    --set 'timeline=[{"at": "500ms", "do": "restart", "node": "n1"}]' >"$folder/out" 2>"$folder/err"
holds "a program gets the settings that it takes" complained \
    '"max_entries":5,"max_inflight":9,"snapshot_every":7,"snapshot_keep":3,"step_down_on_removal":'
holds "  and the commit index of its last write" complained '"commit":1,'
write_start_logger old ''
"$program" run "$folder/quiet.json" --set cluster.raft.preset=etcd-3.5 --backend "$folder/old.py" >"$folder/out" 2>"$folder/err"
holds "one that takes none gets no new key" complained '"check_quorum":true,"random"'

# ---- tcp ----

# With this edit, the library fails if a sender's appends arrive out of order or twice.
ordered='s/^    uint64_t now_ns, heard_leader_ns;/&\n    uint64_t count, seen[NODES_MAX + 1];/
s/^    memcpy\(body \+ 1, .*/&\n    body->transfer = ++node->count;/
s/^    uint64_t before = message->index;/&\n    if (body->transfer <= node->seen[message->peer])\n        node->host->fail(node->sim, "out of order");\n    node->seen[message->peer] = body->transfer;/'
plan disorder '{"duration": "3s", "cluster": {"nodes": 3}, "clients": [{"propose": {"every": "5ms"}}],
 "network": {"latency": {"uniform": ["1ms", "20ms"]}, "duplicate": 0.1},
 "timeline": [{"at": "1s", "do": "reorder", "probability": 0.3, "add": "50ms", "for": "1s"}]}'
build_library ordered "$ordered"
expect "messages overtake each other and arrive twice" 3 "$program" run "$folder/disorder.json" --backend "$folder/libordered.so"
build_library ordered "$ordered
s/^    \\.crash = crash,/&\\n    .needs = 1 << RAFTSIM_TCP,/"
expect "  unless the library needs tcp" 0 "$program" run -v "$folder/disorder.json" --backend "$folder/libordered.so"
holds "  which the page says" says 'tcp (required by the library'
refused "  and which a scenario cannot turn off" 'the Raft library minimal needs "tcp"' run "$folder/disorder.json" \
    --backend "$folder/libordered.so" --set network.transport=messages
write_start_logger connected '"needs": ["tcp"]'
"$program" run -v "$folder/quiet.json" --backend "$folder/connected.py" >"$folder/out" 2>"$folder/err"
holds "a program may need it too" says 'tcp (required by the library'
