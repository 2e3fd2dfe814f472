# Tests a user's library in which a node never sends, never replies or never campaigns. raftsim must point out that node
# in the first lines of its output.
. tests/cli/lib/libraries.sh

plan three '{"duration": "3s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}}, "expect": {"liveness": "holds"}}'
three=$folder/three.json
# Builds a library that fails to send some messages. Arguments: name, C condition that selects those messages.
build_dropping_library() { build_library "$1" "s/^    node->host->send\\(node->sim, &message\\);/    if (!($2))\\n    &/"; }
# Succeeds if the first ten lines of output, joined, match a pattern.
first_lines_match() { head -n 10 "$folder/out" | tr -s ' \n' ' ' | grep -qE -- "$1"; }
# Succeeds if a list in the last JSON output has the note "silent-node". Arguments: jq path of the list.
has_silent_node_note() { jq -e "$1"' | any(.name == "silent-node")' "$folder/out"; }

build_dropping_library mute 1
for command in run explain test; do
    "$program" $command "$three" --backend "$folder/libmute.so" >"$folder/out"
    holds "$command begins with a node that sends nothing" first_lines_match 'n[123] campaigned [0-9]+ times and sent no message'
    "$program" $command "$three" --backend "$folder/libmute.so" --format json >"$folder/out"
    holds "  and has it in its JSON" has_silent_node_note '(.notes // .rows[0].notes)'
done

build_dropping_library voter 'message.kind == RAFTSIM_VOTE_REPLY'
"$program" explain -v "$three" --backend "$folder/libvoter.so" >"$folder/out"
holds "a node that never sends its vote is named" first_lines_match 'granted [0-9]+ votes and sent no reply'
tells "  its ballot is unanswered" "got the request but did not reply"
holds "  its disk is not blamed" lacks -E 'disk|written'
tells "  and no setting is tried" "tried no other settings"
holds "  or advised" lacks 'cluster.raft'

# Checks that `run` begins by naming a silent node.
# Arguments: test name, C condition for the unsent messages, expected pattern, flags.
check_silent_node_named()
{
    build_dropping_library some "$2"
    "$program" run "$three" --backend "$folder/libsome.so" "${@:4}" >"$folder/out"
    holds "$1" first_lines_match "$3"
}
check_silent_node_named "so is a node that never acknowledges" 'message.kind == RAFTSIM_APPEND_REPLY' 'received [0-9]+ appends and sent no'
check_silent_node_named "so is a leader that sends no append" 'message.kind == RAFTSIM_APPEND' 'elections? and sent no append or heartbeat'
check_silent_node_named "so is a node that asks for no pre-vote" 1 'pre-votes? and sent no message' --set cluster.raft.pre_vote=true
check_silent_node_named "so is a node that answers no pre-vote" 'message.kind == RAFTSIM_PREVOTE_REPLY' \
    'asked for [0-9]+ pre-votes and sent no reply' --set cluster.raft.pre_vote=true
check_silent_node_named "one silent node is named although the run passes" 'node->start.id == 3' 'PASS.* n3 .* sent no message'

build_library idle 's/^            campaign\(node, 0\);/            reset_timer(node);/'
"$program" run "$three" --backend "$folder/libidle.so" >"$folder/out"
holds "a node that never campaigns is named" first_lines_match 'n1 did not hear from a leader for [3-9][.0-9]* s but never campaigned.* at most 300 ms'

build_library minimal ''
# Checks that explain does not blame the library when a fault silences a node. Arguments: test name, timeline entries.
check_library_not_blamed()
{
    "$program" explain -v "$three" --backend "$folder/libminimal.so" --set "timeline=[$2]" --seeds 1 >"$folder/out"
    holds "$1" lacks 'Check that your code'
}
check_library_not_blamed "a paused node is not silent" '{"at": "1ms", "do": "pause", "node": "n3"}'
check_library_not_blamed "nor is a node that is cut off" '{"at": "0s", "do": "isolate", "node": "n3"}'
check_library_not_blamed "nor is a node whose clock is slow" '{"at": "0s", "do": "isolate", "node": "n3"},
 {"at": "0s", "do": "clock-drift", "node": "n3", "ppm": -990000, "for": "2900ms"}'
check_library_not_blamed "nor is a node whose disk hangs" '{"at": "0s", "do": "disk-stall", "node": ["n2", "n3"], "blocks": "writes"},
 {"at": "1ms", "do": "campaign", "node": "n1"}'
tells "  there the disk is blamed" "had not yet written the vote to disk"
