# Tests that the checks of raftsim's results can fail: the right answers, the oracles, the quotations and the conclusions.
. tests/cli/lib/claims.sh
program=$(realpath "$program") top=$PWD

# The scripts run in a small tree with lists of its own.
mkdir -p "$folder"/tree/{tests/right-answers,scenarios}
cp -r tests/drawn "$folder/tree/tests"
ln -s "$top"/{docs,reports} "$folder/tree"
cd "$folder/tree" || exit 1

# Writes the program ./forged, which is raftsim with its JSON passed through a jq filter.
forge()
{
    printf '#!/bin/bash\n[[ $* = *"--format json"* ]] || exec %q "$@"\n%q "$@" | %q %q\n' "$program" "$program" "$(type -P jq)" "$1" >forged
    chmod +x forged
}
# Checks laws. Arguments: program, first seed, last seed, laws.
laws() { python3 -B tests/drawn/check_laws.py "$1" "$folder/laws" "${@:2}"; }
# Writes a case in which two of three nodes crash for 6 s. Arguments: its path in tests, the lines of its .ini file.
write_case()
{
    echo '{"duration": "15s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "clients": [],
        "timeline": [{"id": "two", "at": "5s", "do": "crash", "node": ["n1", "n2"], "for": "6000ms"}]}' >"tests/$1.json"
    printf '%s\n' '[case]' 'right = R' "${@:2}" >"tests/$1.ini"
}

write_case right-answers/right 'check = harms != []'
write_case right-answers/broken 'check = harms == []'
write_case right-answers/unanswered 'check = .no_such_field'
expect "the cases are judged" 0 python3 -B tests/drawn/right_answers.py "$program"
holds "a right answer passes" said '^ok right:'
holds "a right answer that has become wrong fails" said '^not ok broken:'
holds "a check that is neither true nor false fails" said '^not ok unanswered:'

expect "a law that holds passes" 0 laws "$program" 3 3 terms_are_counted
forge '.metrics["terms.begun"] += 1'
expect "a law that is broken on one seed fails" 1 laws ./forged 3 3 terms_are_counted
printf '#!/bin/sh\necho "laws: $RAFTSIM_CHECK_LAWS" >&2\nexit 70\n' >crashing
chmod +x crashing
holds "the tests of the command line turn on the laws of a single run" test "${RAFTSIM_CHECK_LAWS-}" = 1
RAFTSIM_CHECK_LAWS='' expect "a crash breaks a law" 1 laws ./crashing 3 3 terms_are_counted
tells "a law turns on the laws of a single run" "exited with 70: laws: 1"

forge '.metrics["client.failed_share"] = 0'
expect "the reference notices hidden failed requests" 1 laws ./forged 1 5 figures_match_reference
tells "  and gives the right share" "client.failed_share is 0, but should be"
forge '.harms = [] | del(.outages[].until_repaired)'
expect "twins notice a program that never needs a repair" 1 laws ./forged 1 6 against_twin
tells "  in both claims" "survival_matches_twin: false pass" "repairs_match_twin: false pass"
forge '.harms += [{name: "not-survived"}]'
expect "twins notice a program that never survives" 1 laws ./forged 20 20 survival_matches_twin
tells "  as a false failure" "survival_matches_twin: false failure"

# Prints whether the leader's outages needed each of their repairs. Arguments: a jq filter for the case above.
needed_repairs()
{
    jq "$1" tests/right-answers/right.json | PYTHONPATH=tests/drawn python3 -B -c '
import json, subprocess, sys
from twin import Twins
def run(_, scenario):
    command = [sys.argv[1], "run", "-", "--format", "json"]
    return json.loads(subprocess.run(command, input=json.dumps(scenario), text=True, stdout=subprocess.PIPE).stdout)
twins = Twins(run, json.load(sys.stdin))
print(*(repair.was_needed for row in twins.result["outages"] if row["subject"] == "leader" for repair in twins.repairs(row)))
' "$program"
}
holds "a lost quorum needs its repair" test "$(needed_repairs .)" = True
holds "a twin leaves out a later restart" test "$(needed_repairs '.timeline += [{id: "later", at: "12s", do: "restart", node: "n1"}]')" = True
holds "a short crash of the leader needs none" test "$(needed_repairs '.timeline[0] += {node: "leader", for: "500ms"}')" = False

forge 'if type == "array" then . + [{name: "flood"}] else . end'
expect "an action that is never drawn fails" 1 python3 -B tests/drawn/every_action.py ./forged 1
tells "  as does a missing kind of scenario" "no incident has: flood" "no incident has: Kafka over tcp"
forge 'if type == "array" then . else .actions[].at_ms = null end'
expect "an action that never begins is not covered" 1 python3 -B tests/drawn/every_action.py ./forged 1
tells "  and is named" "no incident has: $(python3 -B tests/drawn/incidents.py 1 | jq -r '.timeline[0].do') "

printf '"""docs/measures.md: "Harms never matter." And "nobody wrote these words"."""\n# Nor "these\n# other words".\n' >tests/drawn/quoting.py
expect "a quotation that the manual lacks fails" 1 python3 -B tests/drawn/manual_quotes.py
tells "  with or without its page" "docs/measures.md does not say: Harms never matter." "nobody wrote these words" "these other words"

golden() { "$top/scripts/checks/golden" "$@"; }
cp tests/right-answers/right.json scenarios/two.json
expect "conclusions can be accepted" 0 golden "$program" accept
expect "  and then pass" 0 golden "$program" compare
for change in '.harms = []' '.judgement.word = "PASS"' '.outages[-1].cause = "pause"' '.metrics.leaderless_ms += 1'; do
    forge "$change"
    expect "with the same trace, the conclusions notice $change" 1 golden ./forged compare
done
