# Tests that `explain` without -v shows every confirmed fix with its evidence and warnings.
. tests/cli/lib/claims.sh

# Runs explain with two seeds, and saves its output in $folder/out.
run_explain() { "$program" explain "$@" --seeds 2 --jobs 1 >"$folder/out"; }
# Succeeds if the advice section of explain's last output has 1 to 20 lines.
advice_has_at_most_20_lines()
{
    awk '/^WHAT WOULD/ { on = 1; next } !NF { on = 0 } on { lines++; print }
         END { exit lines == 0 || lines > 20 }' "$folder/out"
}

for scenario in majority-lost kraft-zone-lost i6-persist-after-send half-link-tcp; do
    run_explain "$scenario"
    holds "the advice for $scenario has at most 20 lines" advice_has_at_most_20_lines
done
holds "the best fix has its evidence and its command" eval 'advised Survive "Turn pre-vote on" "--set" &&
    says_like "RERUNS unnecessary terms .* as written 15 .* with fix 1 0 "'
holds "not having the passing fault is a row, and no fix" eval 'says_like "without line [0-9]+ 0 " && lacks "Fix the network"'
holds "changes that did not help are left out" lacks "did not help"
run_explain half-link-tcp -v
tells "-v shows them" "did not help"
run_explain half-link-tcp --format json
holds "and so does JSON" jq -e '[.advice_words[].what] | index("2") and index("no help")' "$folder/out"
run_explain unclean-election
tells "the setting that would have kept the data is never hidden" "Turn unclean elections off"
run_explain kraft-broker-crash
tells "nor are the limits of the model" "Rebalances and log recovery are not simulated"
