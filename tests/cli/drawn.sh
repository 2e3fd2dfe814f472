# Tests properties that must hold for every scenario, on random and shipped ones. The generator is in tests/drawn.
. tests/cli/lib/claims.sh

holds "run, plot and explain crash on no drawn scenario; most are accepted, with every action and preset" \
    env MAX_EVENTS="$(few_or_all 5000 20000)" python3 -B tests/drawn/no_crash.py "$program" "$folder" 1 "$(few_or_all 15 100)"
holds "every key of the schema and every parameter of an action is drawn" \
    python3 -B tests/drawn/every_key.py "$program"

if at_full_speed; then
    # Each law fails if its scenarios are not varied enough. The short ranges of seeds were chosen to pass that check.
    holds "all commands name the same gravest harm, and no green run ends broken" \
        python3 -B tests/drawn/one_account.py "$program" "$folder/account" "$(few_or_all 17 1)" "$(few_or_all 27 60)"
    holds "both gates judge a drawn change alike, and no advice is worse" \
        python3 -B tests/drawn/one_judge.py "$program" "$folder/judge" "$(few_or_all 4 1)" "$(few_or_all 6 10)"
    holds "no gate passes a share of failed requests that rose beyond the tolerance" \
        python3 -B tests/drawn/failed_requests.py "$program" "$folder/failures" 1 "$(few_or_all 8 24)"
    holds "all commands give the same answer for an objective" \
        python3 -B tests/drawn/one_objective.py "$program" "$folder/objective" 1 "$(few_or_all 12 36)"
    holds "every judgement begins with a verdict and its reason, which agree with the exit status and all formats" \
        python3 -B tests/drawn/verdict_laws.py "$program" "$folder/verdicts" "$(few_or_all 6 1)" 9
    mkdir "$folder"/{advice,shipped}
    # Seed 68 is a regression case: its first advice used to leave nine tenths of the reported client outage.
    holds "advice does not depend on names, order or spelling; on fresh seeds it lowers the harm and adds none" \
        python3 -B tests/drawn/advice.py "$program" "$folder/advice" 68 "$(few_or_all 3 12)"
    holds "on drawn scenarios, what is recommended passes the veto and adds no harm on fresh seeds" \
        python3 -B tests/drawn/tuned.py "$program" "$folder/tuned" 1 "$(few_or_all 2 12)"
    holds "longer timeouts never turn a fault that was not survived into a green run" \
        python3 -B tests/drawn/longer_timeouts.py "$program" "$folder/timeouts" 1 "$(few_or_all 12 60)"
    holds "each shipped scenario has the same hash as block-style YAML and as JSON with comments" \
        python3 -B tests/cli/lib/rewritten.py "$program" "$folder/shipped"
fi
