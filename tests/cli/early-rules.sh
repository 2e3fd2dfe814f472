# Tests the safety rules that catch a bug at the step where it happens. A library with the bug must break the rule; a
# correct library that only differs from the Raft paper must not.
. tests/cli/lib/libraries.sh

# Checks that a modified library breaks no rule. Arguments: what the library does, sed script that modifies it.
check_variant_passes()
{
    build_library other "$2"
    expect "a library may $1" 0 "$program" sweep tests/mutants/storm.json --runs 6 --backend "$folder/libother.so" \
        --set duration=10s
}

# ---- votes ----

check_bug_breaks_rule "a snapshot of the leader clears the vote" vote-never-back 's/^        node->host->restore.*/& node->state.vote = 0;/'
expect "  and the failure is explained" 0 "$program" explain tests/mutants/storm.json --backend "$folder/libbug.so"
check_bug_breaks_rule "a node starts without its vote" vote-never-back 's/node->state.vote = record.vote;//'
check_bug_breaks_rule "a follower stores its term again, without the vote" vote-never-back \
    's/^    node->state.leader = leader;/& if (leader) node->host->save(node->sim, term, 0);/'
check_variant_passes "leave the vote out of its state" 's/^    \*state = .*/& state->vote = 0;/'
check_variant_passes "store its leader as its vote" \
    's/^    node->state.leader = leader;/& if (!node->state.vote) save(node, term, leader);/'

check_bug_breaks_rule "a candidate claims its own term for its log" vote-up-to-date \
    's/\{.log_term = at\(node, node->last\)->term/{.log_term = node->state.term + 1/'

# ---- terms ----

check_bug_breaks_rule "a leader stays one in a higher term" higher-term-adopted \
    's/^    if \(message->term > node->state.term\)$/& if (node->state.role == RAFTSIM_LEADER) save(node, message->term, 0); else/'

# ---- logs and commits ----

check_bug_breaks_rule "a late append cuts the entries after it" cut-only-at-conflict \
    's/^    if \(same < message->entry_count\)$/    if (before + same >= node->state.commit)/'
check_variant_passes "write entries again that it has" \
    's/^    if \(same < message->entry_count\)$/    if (before >= node->state.commit \&\& before + same == node->last \&\& same < message->entry_count) same = 0;\n&/'

check_bug_breaks_rule "a follower commits before it has checked the previous entry" commit-only-matched \
    's/^    if \(before > node->last \|\| at.*/    commit_to(node, body->commit < node->last ? body->commit : node->last);\n&/'

# n3 starts late, with the right entries. Its leader sends them again, one at a time.
one_by_one='s/^    size_t size = sizeof\(struct body\) \+ count .*/    count = count > 0;\n&/
s/^        node->next\[id\] = node->last \+ 1;/        node->next[id] = 1;/'
plan lucky '{"duration": "3s", "disk": {"fsync": "2ms"},
 "cluster": {"nodes": 3, "overrides": {"n1": {"start": {"log": [1, 1, 1]}},
  "n2": {"start": {"log": [1, 1, 1]}}, "n3": {"start": {"at": "2s", "log": [1, 1, 1]}}}},
 "timeline": [{"at": "1ms", "do": "campaign", "node": "n1"}]}'
build_library other "$one_by_one"
expect "a follower may commit entries that an append repeats" 0 "$program" run "$folder/lucky.json" \
    --backend "$folder/libother.so"
check_bug_breaks_rule "  but none after them, even if they are right" commit-only-matched "$one_by_one
s/body->commit < stored \\? body->commit : stored/body->commit < node->last ? body->commit : node->last/" "$folder/lucky.json"
