# Tests `raftsim test` on a Raft library that has several bugs: one block per cause, and --accept for each kind of cause.
. tests/cli/lib/libraries.sh
# Turn off leak detection, because raftsim never frees a node whose library has crashed.
export ASAN_OPTIONS=${ASAN_OPTIONS-}:detect_leaks=0

# Prints a sed script that makes the library run some C code in every step. Arguments: the code.
in_every_step() { printf 's/^    node->now_ns = input->now_ns;/& %s/\n' "$1"; }
# Prints the flags that the last output offers, as a shell would get them if they were pasted.
offered_flags() { sed -nE 's/^ +(known +)?(--accept .*)/\2/p' "$folder/out" | sed 's/ \\$//' | tr '\n' ' '; }
has_blocks() { [ "$(grep -cE '^[0-9]+\. ' "$folder/out")" = "$1" ]; }
# Tests libbuggy.so with the flags in $flags. Arguments: claim, exit status, other arguments of `test`.
test_buggy() { eval "expect \"\$1\" \"\$2\" \"\$program\" test \"\${@:3}\" --backend \"\$folder/libbuggy.so\" $flags"; }

calm='"duration": "2s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}}'
crash='"timeline": [{"at": "1s", "do": "crash", "node": "leader"}]'
plan calm "{$calm, \"seed\": 1}"
plan one "{$calm, $crash, \"sweep\": {\"seeds\": \"1..3\"}}"
plan two "{$calm, $crash, \"seed\": 1}"
three=("$folder/calm.json" "$folder/one.json" "$folder/two.json")

# ---- a library's own message ----

flags=
# The messages differ only after 150 bytes, and the first would run a command if a shell saw it unquoted.
build_library buggy "s/^#include <stdlib.h>/#include <stdio.h>\\n&/
$(in_every_step 'char why[300]; sprintf(why, "%0150d it\\047s $(touch '"${folder//\//\\/}"'\/ran) at %llu: %s", 0, (unsigned long long)node->now_ns, node->start.check_quorum ? "other" : "known"); memset(why, 120, 150); if (node->state.term > 1 \&\& node->now_ns > 1000000000) node->host->fail(node->sim, why);')"
test_buggy "a library fails with one message in two scenarios" 3 "${three[@]}" --junit "$folder/junit.xml"
holds "  which is one block" has_blocks 1
tells "  with the count and the scenarios" '4 runs in one and two. The shortest is seed'
holds "  while JUnit keeps an entry for each" test "$(grep -c '<failure ' "$folder/junit.xml")" = 2
flags=$(offered_flags)
test_buggy "the printed flag accepts it" 0 "${three[@]}"
holds "  and stays text in a shell" test ! -e "$folder/ran"
holds "  the verdict counts the untested runs" judged PASS '5 of 6 runs ended at an accepted cause'
test_buggy "a message that differs only at its end still fails" 3 "${three[@]}" --set cluster.raft.check_quorum=true
test_buggy "a test whose runs all end at an accepted cause fails" 3 "$folder/one.json" "$folder/two.json"
holds "  and says so" judged FAIL 'every run ended at an accepted cause'
build_library buggy ''
test_buggy "a fixed library passes with the flag" 0 "${three[@]}"
tells "  which is named as needless" 'Accepted, but did not occur in this test:' 'known'

flags=
build_library buggy "s/^#include <stdlib.h>/#include <assert.h>\\n&/
$(in_every_step 'assert(node->state.term < 2 || node->now_ns < 1000000000);')"
test_buggy "an assertion is a message" 3 "${three[@]}"
flags=$(offered_flags | sed -E 's/buggy.c:[0-9]+/buggy.c:N/')
test_buggy "  whose line number may be written as N" 0 "${three[@]}"

flags=
build_library buggy "$(in_every_step 'if (node->state.term > 1) node->host->fail(node->sim, "\\033[2J\\377\\nb");')"
test_buggy "a message may contain control characters" 3 "${three[@]}"
holds "  which never reach the terminal" lacks -P '\x1b'
flags=$(offered_flags)
test_buggy "  and its flag accepts it" 0 "${three[@]}"

# ---- causes of one scenario ----

flags=
build_library buggy "s/^#include <stdlib.h>/#include <stdio.h>\\n&/
$(in_every_step 'if (node->state.term > 1 \&\& node->now_ns > 1000000000) { fputs("chatter\\n", stderr); raise(SIGSEGV); }')"
test_buggy "a library crashes after some unrelated output" 3 "${three[@]}"
holds "  which is no message, so each flag names a scenario" says_like "--accept 'one:crash=crashed .* --accept 'two:crash=crashed "
flags=$(offered_flags | sed -E "s/--accept 'two:[^']*'//g")
test_buggy "  and one scenario's flag does not cover the other" 3 "${three[@]}"
tells "  which alone fails" '2 passed, 1 failed'

flags=
late='node->state.term > 1 \&\& node->now_ns > 1000000000'
# Builds a library that can print, and runs some C code in every step. Arguments: the code.
build_printing() { build_library buggy "s/^#include <stdlib.h>/#include <stdio.h>\\n&/
$(in_every_step "$1")"; }
build_printing 'if (input->kind == RAFTSIM_TIME) fputs("timer\\n", stderr); else if ('"$late"') abort();'
test_buggy "a library aborts after the output of an earlier call" 3 "${three[@]}"
holds "  which is no message" says_like "--accept 'one:crash=crashed "
build_printing 'fprintf(stderr, "step at %llu\\n", (unsigned long long)node->now_ns); if ('"$late"') abort();'
test_buggy "a library aborts after a line that it logs in every call" 3 "${three[@]}"
holds "  which is no message either" says_like "--accept 'one:crash=crashed "
build_printing 'fputs("step\\n", stderr); if ('"$late"') { fputs("disk 7 is full\\n", stderr); exit(1); }'
test_buggy "a library logs, and then exits with a new line" 3 "${three[@]}"
tells "  which is its message" "--accept 'message=disk N is full'"

flags=
build_library buggy 's/return agree > voters \/ 2 /&+ (values == node->granted) /'
plan stuck "{$calm, \"seed\": 1, $crash, \"windows\": {\"early\": [\"0s\", \"900ms\"], \"late\": [\"1500ms\", \"2s\"]},
    \"expect\": {\"liveness\": \"holds\", \"availability@late\": \">= 99%\", \"leaders.count@early\": \"== 0\"}}"
test_buggy "a library elects no leader" 4 "$folder/calm.json" "$folder/stuck.json"
tells "  and its block shows each node" 'all have the voters n1, n2 and n3' 'that is a quorum, but it did not become leader' \
    '--accept stuck:no-leader=quorum-ignored'
flags=$(offered_flags)
test_buggy "accepting that does not hide a check of the same run that failed earlier" 1 "$folder/calm.json" "$folder/stuck.json"
tells "  which gets its own flag" '--accept stuck:leaders.count@early'
flags+=$(offered_flags)
test_buggy "  unlike a check that only lacked the leader" 0 "$folder/calm.json" "$folder/stuck.json"

build_library buggy ''
plan checks "{$calm, \"seed\": 1, \"expect\": {\"leaders.count\": \"== 0\", \"availability\": \"== 0%\"}}"
flags='--accept checks:leaders.count'
test_buggy "an accepted check does not hide another" 1 "$folder/checks.json"
holds "  which is the reason" judged FAIL availability
flags+=' --accept checks:availability'
test_buggy "a missed check ends no run, so a test may pass with it" 0 "$folder/checks.json"
mkdir "$folder/twin"
plan named "{\"seed\": 1, \"name\": \"calm:2\", $calm, \"expect\": {\"leaders.count\": \"== 0\"}}"
cp "$folder/named.json" "$folder/twin"
flags='--accept calm:2:leaders.count'
test_buggy "a scenario's name may contain a colon" 0 "$folder/calm.json" "$folder/named.json"
test_buggy "  and its flag may stay when it is skipped" 0 "$folder/calm.json" "$folder/named.json" --skip named
holds "  without being called needless" lacks 'did not occur'
flags=
test_buggy "two scenarios of one name fail" 1 "$folder/named.json" "$folder/twin/named.json"
flags=$(offered_flags)
test_buggy "  and their printed flags accept that" 0 "$folder/named.json" "$folder/twin/named.json"
refused "a lack of a leader needs a scenario" 'SCENARIO:CAUSE' test "$folder/checks.json" --accept no-leader
refused "an unknown scenario is refused" 'did you mean "checks"' test "$folder/checks.json" --accept cheks:no-leader
refused "so is an unknown check" 'did you mean "availability"' test "$folder/checks.json" --accept checks:availabilty
refused "and an empty message" 'message=TEXT' test "$folder/checks.json" --accept message=

# ---- two different runs ----

flags=
build_library buggy "$(in_every_step 'static int calls; if (input->kind == RAFTSIM_TIME \&\& leads \&\& ++calls % 7 == 0) propose(node, (struct entry){.kind = RAFTSIM_EMPTY});')"
flags='--accept checks:leaders.count --accept checks:availability'
test_buggy "an accepted cause does not excuse two different runs" 5 "$folder/checks.json" "$folder/calm.json" --runs 4 --jobs 1
holds "  whose first difference is shown" says_like 'two different runs: record [0-9,]+ differs'
holds "  without a flag" lacks ' --accept'
flags=
test_buggy "two different runs hide no other failure" 5 "$folder/checks.json" "$folder/calm.json" --runs 4 --jobs 1
tells "  which has its own block" 'the check leaders.count failed'

# Only runs with a second leader vary, and all of those end with the same message.
build_library buggy "$(in_every_step 'static int calls; if (node->state.term > 1 \&\& leads \&\& input->kind == RAFTSIM_TIME \&\& ++calls % 101 < 50) propose(node, (struct entry){.kind = RAFTSIM_EMPTY}); if (node->last > 30) node->host->fail(node->sim, "known");')"
plan varies '{"seed": 1, "duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}}, '"$crash}"
flags='--accept message=known'
test_buggy "an accepted crash does not excuse runs that differ before it" 5 "$folder/calm.json" "$folder/varies.json" --jobs 1
holds "  and is not called needless" lacks 'did not occur'
flags=

# ---- a program's message ----

sed -E 's/^( +)(.*json\.loads.*)/\1\2\n\1assert question.get("term", 0) < 2 or question["now"] < 10**9/' $example/minimal.py >"$folder/node.py"
chmod +x "$folder/node.py"
expect "a program fails with an exception" 3 "$program" test "$folder/calm.json" "$folder/two.json" --backend "$folder/node.py"
holds "  which is its message, with its place" says_like "--accept 'message=AssertionError \(node.py, line [0-9]+"

# Tests a program that runs some Python code late in a run. Arguments: claim, the code.
test_program()
{
    sed -E 's/^( +)(.*json\.loads.*)/\1\2\n\1if question.get("term", 0) > 1 and question["now"] > 10**9: '"$2/" $example/minimal.py >"$folder/node.py"
    expect "$1" 3 "$program" test "$folder/two.json" --backend "$folder/node.py"
}
trace='  File "lib.py", line 3, in f\\nKeyError: handled'
test_program "a program logs an exception, and then answers wrongly" "print('$trace', file=sys.stderr, flush=True); print('x', flush=True)"
holds "  which is no message" says_like "--accept 'two:crash="
test_program "a program logs an exception and another line, and then exits" "sys.exit('$trace\\\\nstill running')"
holds "  which is none either" says_like "--accept 'two:crash="
test_program "a program fails with a Go panic" \
    'sys.exit("panic: nil map\\nmain.f()\\n\\truntime\/map.go:9 +0x1\\n\\t\/src\/log.go:12 +0x1d")'
tells "  whose place tells it from other panics" "--accept 'message=panic: nil map (log.go:12)'"

# ---- the scenarios for transfers and snapshots ----

early_timeout_now='s/^    if \(to && node->match\[to\] == node->last\)/    if (to \&\& node->now_ns == node->transfer_ns)/
s/^    else if \(kind == RAFTSIM_TIMEOUT_NOW && message->term == node->state.term/& \&\& node->stored == node->last/'
keeps_newer_log='s/at\(node, index\)->term == snapshot->body.log_term/at(node, index)->term >= snapshot->body.log_term/'
build_library buggy "$early_timeout_now"
test_buggy "a transfer must succeed under load" 1 transfer-under-load --runs 4
flags=$(offered_flags)
test_buggy "  unless its check is accepted" 0 transfer-under-load --runs 4
flags=
build_library buggy '/^    if \(node->now_ns >= node->transfer_ns/,+1 d'
test_buggy "a transfer to a dead node must be given up" 4 transfer-to-a-dead-node --runs 2
build_library buggy 's/node->start.check_quorum && node->now_ns/0 \&\& &/'
test_buggy "a leader that checks its quorum must step down without one" 1 leader-loses-quorum --runs 2
build_library buggy 's/^    propose\(node, command\);/& reset_timer(node);/'
test_buggy "  also while commands postpone its heartbeats" 1 leader-loses-quorum --runs 2
build_library buggy 's/wake\(node->sim, node->now_ns \+ wait_ns/& * (node->state.term > 9 \&\& !node->state.leader ? 16 : 1)/'
test_buggy "failed elections must not delay the one that can succeed" 1 quorum-returns --runs 6
build_library buggy 's/node->now_ns >= node->elected_ns \+ limit_ns/node->now_ns >= limit_ns/'
test_buggy "a new leader must wait for its first replies" 4 slow-round-trips --runs 2
build_library buggy 's/\(VOTER \| OUTGOING_VOTER\) && id/VOTER \&\& id/'
test_buggy "a candidate must ask the outgoing voters too" 1 leader-crashes-in-a-joint-change --runs 2
build_library buggy "$keeps_newer_log"
test_buggy "a log of a newer term must give way to a snapshot" 3 snapshot-of-an-older-term --runs 4
tells "  or data is lost" 'data was lost'
test_buggy "  which the swarm finds too" 3 swarm --runs 200

# ---- five bugs at once ----

beyond_sample || exit 0

five="s/^#include <stdlib.h>/#include <assert.h>\\n&/
s/^        node->host->restore.*/& assert(index % 16 != 0);/
s/vote->index >= node->last/vote->index >= node->last + (node->state.term > 8)/
s/if \\(message->index > node->match\\[peer\\]\\)//
$early_timeout_now
$keeps_newer_log"
some=(library --runs 2 --only 'snapshot-of-*,snapshots-uneven,members-with-snapshots,voters-demoted,transfer-*,reads-without-*,swarm')
[ -z "${THOROUGH-}" ] || some=(library --runs 4) # The whole suite runs again after each new flag.
build_library buggy "$five"
test_buggy "a library with five bugs fails" 3 "${some[@]}"
holds "  in at most 80 lines" test "$(wc -l <"$folder/out")" -le 80
holds "  whose first screen lists the causes, lost data first" says_like \
    '^FAIL [^.]* 1\. [^.]*data was lost .*the library failed: .*Assertion.* no working leader: .* transfers.done failed .*1\. [0-9]+ runs? in'
for _ in $(seq 30); do
    [ -n "$(offered_flags)" ] || break
    flags+=$(offered_flags)
    eval "\"\$program\" test \"\${some[@]}\" --backend \"\$folder/libbuggy.so\" $flags" >"$folder/out" 2>"$folder/err"
done
test_buggy "  and passes once no printed flag is new" 0 "${some[@]}"
build_library buggy "$five
s/^    append_to_close_peers\\(node\\);\$/& assert(node->read_count == 0);/"
test_buggy "a sixth bug then fails it" 3 "${some[@]}"
tells "  as a new cause" 'read_count == N'
