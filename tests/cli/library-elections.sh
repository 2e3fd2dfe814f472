# Tests what raftsim says about a user's Raft library that fails to elect a leader: each node's state, and what became
# of its requests for votes.
. tests/cli/lib/libraries.sh

# Explains a scenario with a bug planted in the minimal library. Arguments: claim, scenario, sed script.
explain_bug()
{
    build_library buggy "$3"
    expect "$1" 0 "$program" explain "$folder/$2.json" --backend "$folder/libbuggy.so"
}
# n1 has the newer log and n2 the newer term, so n1 wins only after it has learned that term.
plan behind '{"duration": "5s", "cluster": {"nodes": 3, "raft": {"preset": "paper", "pre_vote": true}, "overrides": {
    "n1": {"start": {"term": 3, "log": [1, 3, 3]}}, "n2": {"start": {"term": 5, "log": [1]}}, "n3": {"start": "never"}}}}'
plan pair '{"duration": "5s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}, "overrides": {"n3": {"start": "never"}}}}'
plan failover '{"duration": "5s", "cluster": {"nodes": 3, "raft": {"preset": "paper", "check_quorum": true}},
    "timeline": [{"at": "1s", "do": "crash", "node": "leader"}]}'

explain_bug "a library that hides its term from a pre-candidate is explained" behind \
    's/reply.term = grant \? vote->term : 0/reply.term = vote->term/'
tells "  with each node's role, term, last entry and voters" 'all have the voters n1, n2 and n3' \
    'n1 precandidate in term 3, last entry 3 of term 3' 'n2 precandidate in term 5, last entry 1 of term 1' 'n3 down'
tells "  and the refuser's evidence" 'n2 refused (it was in term 5), but replied with term 3 instead of its own' \
    'n1 refused (its log was newer)'
holds "  each repeated pre-vote is a round" says_like 'pre-votes without success [0-9]{2,3} times.* It campaigned [0-9]{2} times'
holds "  and an operator gets no advice" lacks -E 'RERUNS|Start n3|QUORUM BACK'
expect "JSON has the same" 0 "$program" explain "$folder/behind.json" --backend "$folder/libbuggy.so" --format json
holds "  for each node" json_has '[.end_state[].what] == ["", "n1", "n2", "n3"] and .reruns == null'

explain_bug "a voter that demands a longer log" pair 's/vote->index >= node->last/vote->index > node->last/'
tells "  refuses without grounds" 'n2 refused, although its log was equal and it had not voted in term'
holds "  and no reason is made up" lacks 'log was behind'
plan stubborn '{"duration": "3s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}}}'
build_library buggy 's/int grant = vote->term == node->state.term/& \&\& vote->term > 2/'
expect "a library that refuses votes for a while is explained" 0 "$program" explain "$folder/stubborn.json" -v --runs 1 \
    --backend "$folder/libbuggy.so"
tells "  with what its voters did" 'rejected the request' 'got only 1 of 3'
holds "  and without an invented reason" lacks -E 'was behind|newer log|answered in time'
plan stale '{"duration": "2s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}, "overrides": {"n1": {"start": {"term": 2, "log": [1, 1, 1]}},
    "n2": {"start": {"term": 2, "log": [2]}}, "n3": {"start": "never"}}}, "timeline": [{"at": "10ms", "do": "campaign", "node": "n1"}]}'
expect "a longer log of an older term is refused" 0 "$program" explain "$folder/stale.json" -v --runs 1 --backend "$folder/libbuggy.so"
tells "  as behind" "n2 had a newer log"
explain_bug "a vote that outlives its term" failover 's/term == node->state.term \? node->state.vote : 0/node->state.vote/'
holds "  is dated" says_like 'it still held its vote for [a-z0-9]+ from term [0-9]+'
explain_bug "a candidate that wants every vote" pair 's/return agree > voters \/ 2 /&+ (values == node->granted) /'
tells "  ignores a grant" 'n2 granted it' 'that is a quorum, but it did not become leader'
explain_bug "a lease that never expires" failover 's/node->now_ns < node->heard_leader_ns \+ node->start.election_min_ns/1/
s/^    node->state.leader = 0;//'
holds "  leaves requests unanswered" says_like 'never answered, although .* it still followed n[123], last heard [0-9.]+ s earlier'
explain_bug "timeouts that are not random" pair 's/^ +node->start.election_max_ns\);/node->start.election_min_ns);/'
tells "  split every vote" 'exactly every 150 ms' 'n2 refused (it had voted for itself)'

build_library minimal ''
expect "a correct library elects a leader" 0 "$program" explain "$folder/behind.json" --backend "$folder/libminimal.so" --runs 1
holds "  and its nodes are not listed" lacks 'THE STATE OF EACH NODE'

# ---- the only voter ----

build_library eager 's/^    node->answered\[node->start.id\] = UINT64_MAX;/& if (has_quorum(node, node->match, node->stored)) commit_to(node, node->stored);/'
plan alone '{"duration": "1s", "cluster": {"nodes": 1, "overrides": {"n1": {"start": {"term": 2, "log": [1, 2]}}}}}'
expect "the only voter may commit its stored log when it is elected" 0 "$program" run "$folder/alone.json" \
    --backend "$folder/libeager.so"
build_library counts 's/ && at\(node, index\)->term == node->state.term//;s/^    propose\(node, \(struct entry\)\{.kind = RAFTSIM_EMPTY\}\);//'
plan three '{"duration": "3s", "cluster": {"nodes": 3, "overrides": {"n1": {"start": {"term": 2, "log": [1, 2]}},
    "n2": {"start": {"term": 2, "log": [1, 2]}}, "n3": {"start": {"term": 2, "log": [1, 2]}}}}}'
expect "one of three voters may not" 3 "$program" run "$folder/three.json" --backend "$folder/libcounts.so"
holds "  by the rule of figure 8" judged FAIL own-term-commit
