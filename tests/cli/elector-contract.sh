# Tests that each rule of the elector contract catches a planted bug, and that valid election policies pass.
. tests/cli/lib/claims.sh
. tests/cli/lib/elector_mistakes.sh
example=examples/own-elector/elector.py

# Checks that a planted bug breaks the expected rule.
# Arguments: bug name, rule, scenario name, text expected in the first ten lines of the failure, flags.
finds()
{
    expect "the mistake $1 is caught" 3 "$program" test "scenarios/elector/elector-$3.json" --runs 4 \
        --elector "$(with_mistake "$1")" "${@:5}"
    sed -n '/^not ok/,$p' "$folder/out" | head -n 10 >"$folder/head" && mv "$folder/head" "$folder/out"
    tells "  by $2, and the first lines have the call and the answer" "rule $2," "$4" '{"call":' "answer {"
}
finds "acts-early" wait-for-index all-restart "but its role call gave index"
finds "never-registers-again" register-on-time broker-restarts-at-once "but was not registered"
finds "registers-stale" register-newer calm "its newest heartbeat has incarnation"
finds "restart-unnoticed" fence-before-register broker-restarts-at-once '"do":"register"'
finds "unfences-stopping" unfence-when-ready broker-stops '"stops" set' --set 'network.latency=300ms'
finds "needs-head" unfence-on-time calm "but was not unfenced" --set 'clients=[{"propose": {"every": "2ms", "until": "6s"}}]'
finds "short-session" fence-not-early broker-stays-down "after its last heartbeat"
finds "long-session" fence-on-time broker-stays-down "sent no heartbeat for"
finds "no-sessions" fence-on-time controller-and-broker-down "was not fenced"
finds "ignores-stops" fence-on-time broker-stops '"stops" set'
finds "keeps-fenced" fenced-not-in-sync broker-stays-down '"do":"fence"'
finds "stale-epoch" fenced-not-in-sync broker-stops "was ignored: its partition_epoch had to be"
finds "fenced-joins" fenced-not-in-sync fenced-broker-asked-into-isr '"call":"alter_isr"'
finds "stale-isr" isr-as-requested late-isr-request "had not requested that"
finds "empty-isr" isr-as-requested last-replica-returns "was emptied"
finds "never-shrinks" isr-request-granted follower-cannot-fetch "requests to shrink"
finds "keeps-isr" isr-request-granted follower-cannot-fetch "keeps the old one"
finds "keeps-leader" election-granted operator-prefers-lagging-replica "a preferred election"
finds "any-replica" elect-from-isr only-a-lagging-replica-is-left "from outside the ISR"
finds "no-unclean" elect-on-time unclean-topic "allows unclean elections"
finds "no-return" elect-on-time last-replica-returns '"do": "unfence"'
finds "ignores-operators" election-granted operator-forces-election '"call":"elect"'
finds "always-rebalances" leader-stays broker-stops "although it was healthy"
finds "no-epoch" new-leader-epoch broker-stays-down '"new_leader_epoch":false'

"$program" list invariants --format json | jq -r '.. | select(.source? == "docs/own-elector.md") | .name' >"$folder/rules"
sed -n '/^## The contract/,/^## B/s/^| `\([a-z-]*\)` |.*/\1/p' docs/own-elector.md | grep -vx fenced-not-in-sync >"$folder/stated"
holds "the guide states exactly the rules of the contract" diff <(sort "$folder/rules") <(sort "$folder/stated")
holds "  and there are some" test -s "$folder/rules"

expect "explain" 0 "$program" explain scenarios/elector/elector-broker-stays-down.json --elector "$(with_mistake no-epoch)"
tells "  shows the call and the answer too" '{"call":"time"' '"do":"fence"' "Fix the elector first"
expect "a rule can be accepted" 0 "$program" explain scenarios/elector/elector-broker-stays-down.json \
    --elector "$(with_mistake long-session)" --set accept=fence-on-time
holds "  and the explanation has the session's measured length" says_like 'session expired, 6(\.[0-9]+)? s after'

# ---- valid policies ----

policy() { sed "$2" $example >"$folder/$1.py" && ! cmp -s $example "$folder/$1.py" && chmod +x "$folder/$1.py" && echo "$folder/$1.py"; }
expect "a new leader epoch with every change is no election" 0 "$program" test scenarios/elector/elector-{calm,follower-cannot-fetch}.json \
    --runs 2 --elector "$(policy bump 's/not old or leader != old\["leader"\]/True/')"
expect "any member of the ISR may be elected" 0 "$program" test swarm --runs 8 --elector "$(policy last 's/next(iter(isr), 0)/max(isr, default=0)/')"
retry='s/^        elif kind == "dropped":/&\n            self.commands = [{"do": "change"}] * 5/'
expect "several commands may be proposed again as soon as they are dropped" 0 "$program" run \
    scenarios/elector/elector-broker-stays-down.json --elector "$(policy retry "$retry")" --set 'timeline=[
    {"at": "10s", "do": "crash", "node": "b1"}, {"at": "11s", "do": "drop", "kinds": ["timeout_now"]}]' \
    --set 'chaos=[{"every": "300ms", "from": "11s", "until": "16s", "do": "transfer", "to": "follower"}]'
expect "an operator's unclean request counts as unclean only if the ISR is passed over" 0 "$program" run \
    scenarios/elector/elector-operator-prefers-lagging-replica.json --elector $example --set 'expect={"partition.unclean": "== 0"}'

# ---- random schedules ----

at_full_speed || exit 0
for mistake in keeps-dropped text-incarnation; do
    expect "random schedules find the mistake $mistake" 3 "$program" test swarm --runs 40 --elector "$(with_mistake $mistake)"
done
printf '#!/bin/sh\ntee -a "%s" | %s\n' "$folder/calls" "$(policy ends 's/"takes": \["elect"/&, "log_ends"/')" >"$folder/spy"
chmod +x "$folder/spy"
expect "the example passes random schedules" 0 "$program" test swarm --runs 30 --jobs 1 --elector "$folder/spy"
holds "  which vary every call and field of the protocol" tests/cli/lib/protocol_varies.py docs/own-elector.md "$folder/calls"
