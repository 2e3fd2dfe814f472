# What a person reads fits 80 columns: help, and the page of every scenario.
. tests/cli/lib/claims.sh

"$program" --help >"$folder/help"
holds "the list of commands" fits "$folder/help"
for command in $(sed -nE 's/^  ([a-z]+)  +[a-z].*/\1/p' "$folder/help"); do
    "$program" "$command" --help >"$folder/help.$command"
    holds "help of $command" fits "$folder/help.$command"
done
find scenarios -name '*.json' | sort | while read -r plan; do
    echo "$plan"
    "$program" run "$plan"
    "$program" run "$plan" -v
done >"$folder/pages"
holds "the pages of all $(grep -c '^scenarios/' "$folder/pages") scenarios" fits "$folder/pages"
holds "and all that stands in them is said" sh -c "! grep -F '(null)' '$folder/pages'"

"$program" new --preset paper --fault loss >"$folder/loss.json"
"$program" compare "$folder/loss.json" --set 'timeline[0].probability=0.06' --both network.loss=0 --both duration=8s \
    --both 'clients[0].propose.from=1s' --both 'timeline[0].at=2s' --both 'timeline[0].for=5s' >"$folder/out"
holds "three long times for each side of a comparison fit 80 columns" fits
holds "  and each side has all three" says_like 'clients waited( [0-9.]{3,} ms, [0-9.]{3,} ms, [0-9.]{3,} ms){2}'
