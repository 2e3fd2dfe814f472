# Tests three safe ways in which openraft differs from the Raft paper. The minimal library must pass with each of them,
# and a similar bug must still break the rule.
. tests/cli/lib/libraries.sh

# Runs a variant of the minimal library. Arguments: claim, exit status, sed script, timeline, further flags.
run_variant()
{
    build_library variant "$3"
    cat >"$folder/scenario.json" <<END
{"duration": "2s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}}, "network": {"latency": "5ms"},
 "disk": {"fsync": "2ms"}, "clients": [{"propose": {"every": "20ms"}}],
 "timeline": [{"at": "10ms", "do": "campaign", "node": "n1"}, $4]}
END
    expect "$1" "$2" "$program" run "$folder/scenario.json" --backend "$folder/libvariant.so" "${@:5}"
}

# ---- votes that are ordered by term and candidate ----

rival='{"at": "11ms", "do": "campaign", "node": "n2"}'
packs='s/node->state.term \+ 1,/(node->state.term \/ RAFTSIM_TERM_SCALE + 1) * RAFTSIM_TERM_SCALE + node->start.id,/
       s/1 << RAFTSIM_SNAPSHOTS,/1 << RAFTSIM_PACKED_TERMS | &/'
run_variant "with packed terms, a node may vote for two candidates, and they count as one term" 0 "$packs" "$rival" \
    --set 'expect={"campaigns": "== 2", "terms.begun": "== 1", "terms.failed": "== 0", "term.last": "== 1"}'
run_variant "a second vote for a lower candidate is a bug" 3 "$packs; s/vote->term == node->state.term && free_to_vote/1/" \
    "${rival/11ms/9ms}"
tells "  that breaks one-vote-per-term" one-vote-per-term
run_variant "without packed terms, any second vote is a bug" 3 's/node->state.vote == 0 /node->state.vote < vote->peer /' "$rival"
tells "  and the message names the declaration" one-vote-per-term RAFTSIM_PACKED_TERMS
run_variant "declaring packed terms without packing them is a bug" 3 "${packs#*$'\n'}" "$rival"
tells "  and the message says how to pack them" "declares packed terms" "term * 10000 + 1"

# ---- a state that lags during a write ----

# n1 misses an election, and then receives the new term and new entries in one message.
misses_election='{"at": "500ms", "do": "isolate", "node": "n1", "for": "1s"}'
lags='s/^    struct raftsim_state state;/& struct raftsim_state shown; int lags;/
      s/^        become_follower\(node, message->term, 0\);/{ node->shown = node->state; node->shown.members_index = 0; node->lags = from_leader; & }/
      s/^    \*state = .*/const struct node *node = self; *state = node->lags ? node->shown : node->state; state->vote = 0;/
      s/^    node->state.leader = leader;/& if (!node->state.vote) save(node, term, leader);/
      s/^        reply_append\(node, message, 1, 0\);//'
catches_up='s/^        node->stored = input->value;/& node->lags = 0;/'
run_variant "a library may report its old term and role until its write is durable" 0 "$lags; $catches_up" "$misses_election"
run_variant "  but no longer" 3 "$lags" "$misses_election"
tells "  or it breaks term-never-back" term-never-back
run_variant "accepting entries without saving their term is a bug" 3 \
    's/^    save\(node, term, term ==/if (!led \&\& !leader) &/; s/^        reply_append\(node, message, 1, 0\);//' "$misses_election"
tells "  that breaks higher-term-adopted" higher-term-adopted

# ---- a leader that resumes after a restart ----

loses_entries='{"at": "500ms", "do": "disk-stall", "node": "n1", "for": "60ms"},
               {"at": "550ms", "do": "crash", "node": "n1", "power": true, "for": "20ms"}'
resumes='s/^    return node;/if (start->vote == start->id \&\& at(node, node->last)->term == start->term) become_leader(node); &/'
run_variant "a restarted leader may replace lost entries that it never sent" 0 \
    "$resumes; s/\.kind = RAFTSIM_APPEND,/& .after_append = 1,/" "$loses_entries" --set 'expect={"campaigns": "== 1"}'
run_variant "replacing entries that it has sent is a bug" 3 "$resumes" "$loses_entries"
tells "  that breaks log-matching" log-matching
run_variant "so is replacing entries that are still in flight" 3 "$resumes" \
    "$loses_entries"', {"at": "500ms", "do": "delay", "from": "n1", "to": "all", "add": "90ms"}'
tells "  which also breaks log-matching" log-matching

# As in openraft, the resumed leader appends no empty entry, so it has nothing new to commit.
resumes_quietly="$resumes"'; s/^    propose\(node, \(struct entry\)\{.kind = RAFTSIM_EMPTY/if (at(node, node->last)->term != node->state.term) &/
                 s/\.kind = RAFTSIM_APPEND,/& .after_append = 1,/'
run_variant "a resumed leader is not expected to commit the entries that it lost" 0 "$resumes_quietly" "$loses_entries" \
    --set 'clients=[{"propose": {"every": "20ms", "until": "540ms"}}, {"read": {"every": "100ms"}}]' \
    --set 'expect={"availability": ">= 80%"}'
run_variant "a resumed leader takes Vault's lock, and serves clients" 0 "$resumes_quietly" "$loses_entries" \
    --set cluster.raft.lock_retry=100ms --set 'expect={"campaigns": "== 1", "availability": ">= 80%"}'
