# Tests raftsim on a user's partition elector. raftsim's scenarios must find the elector's bugs. If the elector exits or
# gives an invalid answer, raftsim must report that as the elector's failure.
. tests/cli/lib/claims.sh
. tests/cli/lib/elector_mistakes.sh
example=examples/own-elector/elector.py
down=scenarios/elector/elector-broker-stays-down.json

if at_full_speed; then
    few_runs=(--runs 2)
    [ -z "${THOROUGH-}" ] || few_runs=()
    expect "the example passes the whole suite" 0 "$program" test --elector $example "${few_runs[@]}"
fi
# Checks that a planted bug leaves a partition without a leader. The bug first breaks a safety rule, which would end the
# run, so the test tells raftsim to tolerate that violation (--accept).
# Arguments: bug name, that rule, scenario name, text expected in the first ten lines.
check_stays_leaderless()
{
    expect "the mistake $1 also leaves a partition without a leader" 4 "$program" test \
        "scenarios/elector/elector-$3.json" --runs "$(few_or_all 1 4)" --elector "$(write_buggy_elector "$1")" --accept "$2"
    head -n 10 "$folder/out" >"$folder/head" && mv "$folder/head" "$folder/out"
    tells "  and the first lines point to it" "$4"
}
check_stays_leaderless empty-isr isr-as-requested last-replica-returns "the ISR was emptied"
beyond_sample && check_stays_leaderless no-return elect-on-time last-replica-returns "was not elected"
beyond_sample && check_stays_leaderless no-sessions fence-on-time controller-and-broker-down "the controller did not fence"

expect "a run is the same twice" 0 "$program" run -v $down --elector $example --verify
tells "and names the elector" "elector example (build " "--elector $example"
lazy=$(write_buggy_elector no-sessions)
both=scenarios/elector/elector-controller-and-broker-down.json
expect "a run that ends soon after the crash is judged by going on" 4 "$program" run $both --elector "$lazy" --set duration=22s \
    --accept fence-on-time
expect "explain" 0 "$program" explain $both --elector "$lazy" --set accept=fence-on-time
tells "blames the elector" "the controller did not fence"
tells "and tries no other settings" "Fix the elector first"
expect "no leader is required while no in-sync replica is healthy" 1 "$program" run -v $down --elector $example \
    --set 'timeline=[{"at": "15s", "do": "crash", "node": ["b1", "b2", "b3"]}]' --set 'expect={"safety": "holds"}'
tells "but such a run is not called live" "Raft is live"
expect "a built-in elector that leaves a partition without a leader violates no liveness" 1 "$program" run -v $down \
    --set elector.rules=chronik-head --set 'expect={}' --set duration=3m --set 'clients=[]'
tells "and is not called live either" "should have had a leader by" "Raft is live"

expect "nor does a sweep count it as live" 0 "$program" sweep scenarios/incidents/stale-elector.json --runs 3
tells "  but only its Raft" "3 with Raft live"
expect "a sweep that accepts a rule" 0 "$program" sweep scenarios/elector/elector-all-restart.json --runs 2 \
    --elector "$(write_buggy_elector any-replica)" --set 'accept=["leader-in-isr", "elect-from-isr"]'
tells "  does not call its runs safe" "safe except for accepted rules"
expect "explore does not report partitions whose brokers it leaves broken" 0 "$program" explore \
    scenarios/elector/elector-calm.json --seeds 1..25 --strict --out "$folder/found"
refused "heartbeats that no session survives are refused" "shorter than the timeout" run $down --elector $example \
    --set elector.heartbeat=5s

# ---- a program that fails ----

# Checks that a misbehaving elector is reported.
# Arguments: test name, shell command that handles the call "role", expected text, answer to other calls (optional).
check_elector_fails()
{
    printf '#!/bin/sh\nwhile read -r line; do case $line in\n*hello*) echo %s;;\n*role*) %s;;\n*) echo %s;;\nesac; done\n' \
        "'{\"elector\": 1, \"name\": \"bad\"}'" "$2" "'${4:-{\}}'" >"$folder/bad.sh"
    chmod +x "$folder/bad.sh"
    expect "$1" 3 "$program" run $down --elector "$folder/bad.sh"
    tells "  as the elector's failure" "FAIL the elector failed" "$3"
}
check_elector_fails "an exit is reported" "exit 1" 'ended without an answer (in the call "role")'
check_elector_fails "a line that is not JSON is reported" "echo starting" 'printed the stray line "starting"'
check_elector_fails "a misspelled key is reported" "echo '{\"propse\": []}'" 'did you mean "propose"'
check_elector_fails "a leader that is no replica is reported" \
    "echo '{\"propose\": [{\"do\": \"change\", \"changes\": [{\"partition\": 0, \"partition_epoch\": 0, \"leader\": 5, \"isr\": []}]}]}'" \
    "of which it is no replica"
check_elector_fails "its own lines are shown" "echo '{\"log\": [\"first\", \"second\"], \"wake\": -1}'" "second"
check_elector_fails "a timer that stops the clock is reported" "echo '{}'" 'use now + delay' '{"wake": 5}'
for liveness in heartbeat stream produce; do
    every_nth_row 3 || continue
    LIVENESS=$liveness "$program" sweep scenarios/elector/elector-broker-stops.json --runs "$(few_or_all 2 6)" \
        --elector tests/cli/lib/wild_elector.py --set elector.needs=nothing --set continue_after=until-loss >"$folder/out" 2>&1
    holds "nonsense with the liveness $liveness fails the run, not raftsim" grep -q '^[34]$' <<<$?
done

refused "a scenario without topics is refused" 'no "topics"' run scenarios/leader-crash.json --elector $example
refused "a scenario starts no program" "pass --elector" run $down --set elector.rules=./$example
refused "a Raft program is no elector" 'in the call "hello"' run $down --elector examples/own-raft/minimal.py
sed 's/, "takes": \["elect"\]//' $example >"$folder/plain.py" && chmod +x "$folder/plain.py"
refused "an operator's request needs an elector that takes it" 'does not support "elect"' run $down --elector "$folder/plain.py" \
    --set 'timeline=[{"at": "9s", "do": "elect", "topic": "orders"}]'

# ---- results files and baselines ----

cp $example "$folder/mine.py" && cp $down "$folder/down.json"
mine=(--elector "$folder/mine.py")
expect "a sweep is stored" 0 "$program" sweep "$folder/down.json" "${mine[@]}" --runs 3 --store "$folder/runs.db"
expect "and a baseline saved" 0 "$program" baseline save "$folder/down.json" "${mine[@]}" --runs 12
echo "# another build" >>"$folder/mine.py"
expect "another build is not added to the store" 2 "$program" sweep "$folder/down.json" "${mine[@]}" --runs 6 \
    --store "$folder/runs.db"
expect "but is checked against the baseline" 0 "$program" baseline check "$folder/down.json" "${mine[@]}"
sed -i 's/heard > self.timeout/heard > 1.3 * self.timeout/' "$folder/mine.py"
expect "which a slower build fails" 1 "$program" baseline check "$folder/down.json" "${mine[@]}"
cp $example "$folder/mine.py"
expect "compare gives it to one side" 6 "$program" compare "$folder/down.json" --with-elector "$folder/mine.py" --runs 3 --strict

"${CC:-cc}" -shared -fPIC -o "$folder/minimal.so" examples/own-raft/minimal.c
plan both '{"duration": "5s", "cluster": {"nodes": 3}, "topics": [{"name": "t", "partitions": 1}]}'
expect "an elector that restarts for each seed does not disturb the guard of a Raft library" 0 \
    "$program" sweep "$folder/both.json" --backend "$folder/minimal.so" --elector $example --runs 3 --jobs 1
