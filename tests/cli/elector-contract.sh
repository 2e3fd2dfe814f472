# Tests that each rule of the elector contract catches a planted bug, and that valid election policies pass.
. tests/cli/lib/claims.sh
. tests/cli/lib/elector_mistakes.sh
. tests/cli/lib/elector_policies.sh
example=examples/own-elector/elector.py

# Checks that a planted bug breaks the expected rule.
# Arguments: bug name, rule, scenario name, text expected in the first 14 lines of the failure, flags.
check_bug_breaks_rule()
{
    every_nth_row 6 || return 0
    expect "the mistake $1 is caught" 3 "$program" test "scenarios/elector/elector-$3.json" --runs "$(few_or_all 1 4)" \
        --elector "$(write_buggy_elector "$1")" "${@:5}"
    head -n 14 "$folder/out" >"$folder/head" && mv "$folder/head" "$folder/out"
    tells "  by $2, and the first lines have the call and the answer" "rule $2," "$4" '{"call":' "answer {"
}
check_bug_breaks_rule "acts-early" wait-for-index all-restart "but its role call gave index"
check_bug_breaks_rule "never-registers-again" register-on-time broker-restarts-at-once "but was not registered"
check_bug_breaks_rule "registers-stale" register-newer calm "its newest heartbeat has incarnation"
check_bug_breaks_rule "restart-unnoticed" fence-before-register broker-restarts-at-once '"do":"register"'
check_bug_breaks_rule "unfences-stopping" unfence-when-ready broker-stops '"stops" set' --set 'network.latency=300ms'
check_bug_breaks_rule "needs-head" unfence-on-time calm "but was not unfenced" --set 'clients=[{"propose": {"every": "2ms", "until": "6s"}}]'
check_bug_breaks_rule "short-session" fence-not-early broker-stays-down "after its last heartbeat"
check_bug_breaks_rule "long-session" fence-on-time broker-stays-down "sent no heartbeat for"
check_bug_breaks_rule "no-sessions" fence-on-time controller-and-broker-down "was not fenced"
check_bug_breaks_rule "ignores-stops" fence-on-time broker-stops '"stops" set'
check_bug_breaks_rule "keeps-fenced" fenced-not-in-sync broker-stays-down '"do":"fence"'
check_bug_breaks_rule "stale-epoch" fenced-not-in-sync broker-stops "was ignored: its partition_epoch had to be"
check_bug_breaks_rule "fenced-joins" fenced-not-in-sync fenced-broker-asked-into-isr '"call":"alter_isr"'
check_bug_breaks_rule "stale-isr" isr-as-requested late-isr-request "had not requested that"
check_bug_breaks_rule "empty-isr" isr-as-requested last-replica-returns "was emptied"
check_bug_breaks_rule "never-shrinks" isr-request-granted follower-cannot-fetch "requests to shrink"
check_bug_breaks_rule "keeps-isr" isr-request-granted follower-cannot-fetch "keeps the old one"
check_bug_breaks_rule "keeps-leader" election-granted operator-prefers-lagging-replica "a preferred election"
check_bug_breaks_rule "any-replica" elect-from-isr only-a-lagging-replica-is-left "from outside the ISR"
check_bug_breaks_rule "no-unclean" elect-on-time unclean-topic "allows unclean elections"
check_bug_breaks_rule "no-return" elect-on-time last-replica-returns '"do": "unfence"'
check_bug_breaks_rule "ignores-operators" election-granted operator-forces-election '"call":"elect"'
check_bug_breaks_rule "always-rebalances" leader-stays broker-stops "although it was healthy"
check_bug_breaks_rule "no-epoch" new-leader-epoch broker-stays-down '"new_leader_epoch":false'
check_bug_breaks_rule "follower-acts" only-leader-proposes controller-crashes "was not the Raft leader"
check_bug_breaks_rule "re-elects" no-needless-epoch calm "nobody had requested"
check_bug_breaks_rule "stream-elects-dead" no-needless-epoch broker-stays-down '"do":"set_leader"'
check_bug_breaks_rule "stream-elects-once" elect-on-time broker-stays-down "silent for the timeout"
check_bug_breaks_rule "stream-hasty" leader-stays calm "although it was healthy"
check_bug_breaks_rule "stream-acts-early" wait-for-index calm '"do":"assign"'
check_bug_breaks_rule "produce-follower-acts" only-leader-proposes calm "was not the Raft leader"
check_bug_breaks_rule "produce-re-elects" no-needless-epoch calm "nobody had requested"

"$program" list invariants --format json | jq -r '.. | select(.source? == "docs/own-elector.md") | .name' >"$folder/rules"
sed -n '/^## The contract/,/^## B/s/^| `\([a-z-]*\)` |.*/\1/p' docs/own-elector.md | grep -vx fenced-not-in-sync >"$folder/stated"
holds "the guide states exactly the rules of the contract" diff <(sort "$folder/rules") <(sort "$folder/stated")
holds "  and there are some" test -s "$folder/rules"

expect "explain" 0 "$program" explain scenarios/elector/elector-broker-stays-down.json --elector "$(write_buggy_elector no-epoch)"
tells "  shows the call and the answer too" '{"call":"time"' '"do":"fence"' "Fix the elector first"
if beyond_sample; then
    expect "a rule can be accepted" 0 "$program" explain scenarios/elector/elector-broker-stays-down.json \
        --elector "$(write_buggy_elector long-session)" --set accept=fence-on-time --runs 1
    holds "  and the explanation has the session's measured length" says_like 'session expired, 6(\.[0-9]+)? s after'
fi

# ---- valid policies ----

# Writes an edited copy of the example elector and prints its path. Fails if the edit changes nothing.
# Arguments: name, sed script.
write_elector_variant() { sed "$2" $example >"$folder/$1.py" && ! cmp -s $example "$folder/$1.py" && chmod +x "$folder/$1.py" && echo "$folder/$1.py"; }
! beyond_sample || expect "a new leader epoch with every change is no election" 0 "$program" test scenarios/elector/elector-{calm,follower-cannot-fetch}.json \
    --runs 2 --elector "$(write_elector_variant bump 's/not old or leader != old\["leader"\]/True/')"
! beyond_sample || expect "any member of the ISR may be elected" 0 "$program" test swarm --runs 8 --elector "$(write_elector_variant last 's/next(iter(isr), 0)/max(isr, default=0)/')"
retry='s/^        elif kind == "dropped":/&\n            self.commands = [{"do": "change"}] * 5/'
! beyond_sample || expect "several commands may be proposed again as soon as they are dropped" 0 "$program" run \
    scenarios/elector/elector-broker-stays-down.json --elector "$(write_elector_variant retry "$retry")" --set 'timeline=[
    {"at": "10s", "do": "crash", "node": "b1"}, {"at": "11s", "do": "drop", "kinds": ["timeout_now"]}]' \
    --set 'chaos=[{"every": "300ms", "from": "11s", "until": "16s", "do": "transfer", "to": "follower"}]'
expect "an operator's unclean request counts as unclean only if the ISR is passed over" 0 "$program" run \
    scenarios/elector/elector-operator-prefers-lagging-replica.json --elector $example --set 'expect={"partition.unclean": "== 0"}'
! beyond_sample || expect "no elector has to replace a leader whose disk hangs" 0 "$program" test --preset kraft --only hung-disk --runs 2 --elector $example

suite=scenarios/elector
if ! beyond_sample; then
    mkdir "$folder/aimed"
    cp $suite/elector-{late-isr-request,fenced-broker-asked-into-isr,controller-returns}.json "$folder/aimed"
    suite=$folder/aimed
fi
for elector in stream:highest-id elector:highest-id {elector,stream}:{balanced,last-replica,lowest-id}; do
    expect "the suite passes $elector, which chooses other leaders" 0 "$program" test "$suite" \
        --runs "$(few_or_all 1 8)" --elector "$(write_elector_with_policy "${elector%:*}" "${elector#*:}")"
    beyond_sample || break
done

# ---- brokers without sessions ----

for mode in stream produce; do
    [ $mode = stream ] || beyond_sample || break
    expect "the $mode example passes the suite" 0 "$program" test --quick --elector examples/own-elector/$mode.py
    tells "  which lists what it skips" "elector-operator-forces-election" "has no broker sessions"
done
expect "run refuses a scenario that needs sessions" 2 "$program" run elector-broker-stops --elector examples/own-elector/stream.py
holds "  and says how to run it anyway" complained "elector.needs=nothing"
! beyond_sample || expect "--accept adds to the rules that random schedules accept" 0 "$program" test swarm --runs 3 \
    --elector examples/own-elector/stream.py --accept leader-stays
expect "without heartbeats, a dead controller's partitions still need a leader" 4 "$program" run \
    scenarios/elector/elector-brokers-are-controllers.json --elector "$(write_buggy_elector produce-elects-once)"
! beyond_sample || expect "a reordered replication stream loses no records" 0 "$program" run scenarios/elector/elector-broker-stays-down.json \
    --elector examples/own-elector/stream.py --set 'clients[0].produce.every=5ms' --set 'clients[0].produce.until=5s' \
    --set 'network.latency={"uniform": ["1ms", "40ms"]}'

# ---- random schedules ----

at_full_speed && beyond_sample || exit 0
for mode in stream produce; do
    expect "the $mode example passes random schedules" 0 "$program" test swarm --runs 8 --elector examples/own-elector/$mode.py
done
for mistake in keeps-dropped text-incarnation; do
    expect "random schedules find the mistake $mistake" 3 "$program" test swarm --runs "$(few_or_all 10 40)" --elector "$(write_buggy_elector $mistake)"
done
printf '#!/bin/sh\ntee -a "%s" | %s\n' "$folder/calls" "$(write_elector_variant ends 's/"takes": \["elect"/&, "log_ends"/')" >"$folder/spy"
chmod +x "$folder/spy"
expect "the example passes random schedules" 0 "$program" test swarm --runs 30 --jobs 1 --elector "$folder/spy"
holds "  which vary every call and field of the protocol" tests/cli/lib/protocol_varies.py docs/own-elector.md "$folder/calls"
