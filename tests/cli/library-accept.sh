# Tests that a cause which `raftsim test --accept` lets through hides no other cause of the same run.
. tests/cli/lib/libraries.sh

# Tests a scenario beside one that passes. Arguments: claim, exit status, scenario, other arguments of `test`.
test_beside_calm()
{
    expect "$1" "$2" "$program" test "$folder/calm.json" "$folder/$3.json" --backend "$folder/libbuggy.so" "${@:4}"
}
# Prints a sed script that makes the library fail in a term. Arguments: the term.
fails_in_term() { echo "s/^    node->now_ns = input->now_ns;/& if (node->state.term >= $1) node->host->fail(node->sim, \"known\");/"; }

cluster='"cluster": {"nodes": 3, "raft": {"preset": "paper"}}'
crash='"timeline": [{"at": "1s", "do": "crash", "node": "leader"}]'
plan calm "{\"duration\": \"2s\", $cluster}"
plan failover "{\"duration\": \"2s\", $cluster, $crash}"

build_library buggy "$(fails_in_term 2)"
test_beside_calm "a message is accepted" 0 failover --accept message=known
test_beside_calm "  but not by its beginning" 3 failover --accept message=know
long="RuntimeError: $(printf 'the log is out of order. %.0s' 1 2 3 4 5 6 7)Stop"
build_library talkative "$(fails_in_term 2 | sed "s/known/$long/")"
"$program" test "$folder/calm.json" "$folder/failover.json" --backend "$folder/libtalkative.so" --accept "message=$long" >"$folder/out"
holds "a long message does not end the verdict early" \
    grep -q '^PASS .*message=RuntimeError:.* Stop occurred in' <(sed '/^ *also  /,$d' "$folder/out" | tr -s ' \n' ' ')
plan early "{\"duration\": \"2s\", $cluster, $crash, \"windows\": {\"early\": [\"0s\", \"900ms\"]},
    \"expect\": {\"leaders.count@early\": \"== 0\"}}"
test_beside_calm "an accepted crash hides no check that failed before it" 1 early --accept message=known
tells "  which gets its flag" '--accept early:leaders.count@early'

first_failure=$(for seed in 1 2 3 4; do
    "$program" run "$folder/failover.json" --backend "$folder/libbuggy.so" --seed $seed 2>&1 | grep -oE -m1 'failed at [0-9.]+ s'
done | sort | head -n 1)
test_beside_calm "several seeds fail alike" 3 failover --runs 4
holds "  and their block shows the one that failed first" says_like "The shortest is seed [1-4]: the library $first_failure"

plan failed "{\"duration\": \"20s\", $cluster, \"expect\": {\"leaders.count\": \"== 0\"}}"
test_beside_calm "an accepted check passes" 0 failed --accept failed:leaders.count
plan limited "{\"duration\": \"20s\", $cluster, \"max_events\": 1000, \"expect\": {\"leaders.count\": \"== 0\"}}"
test_beside_calm "  but hides no limit that ended its run" 6 limited --accept limited:leaders.count
tells "  which gets its flag" '--accept limited:limit'

build_library buggy ''
plan outage "{\"duration\": \"9s\", $cluster, \"expect\": {\"leaders.count\": \"== 0\"},
    \"timeline\": [{\"at\": \"1s\", \"do\": \"crash\", \"node\": \"all\", \"for\": \"5s\"}]}"
test_beside_calm "an accepted check hides no harm in strict mode" 1 outage --strict --accept outage:leaders.count
tells "  which gets its flag" '--accept outage:long-outage'

build_library buggy "s/return agree > voters \\/ 2 /&+ (values == node->granted) /
$(fails_in_term 600)"
plan stuck "{\"duration\": \"200s\", $cluster, $crash}"
test_beside_calm "an accepted crash hides no earlier lack of a leader" 4 stuck --accept message=known
