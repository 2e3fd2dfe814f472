# Tests that a statistic has the same value in every command and output format that shows it.
. tests/cli/lib/claims.sh

# Prints p50, p90, p99 and p99.9 from the last TOTAL row of a sweep's output, followed by their confidence intervals.
print_sweep_total()
{
    grep -A 1 '^  TOTAL' "$folder/out" | tail -n 2 |
        awk '/TOTAL/ { print $3, $4, $5, $6 } /\[/ { gsub(/[][,]/, ""); print }' | xargs
}
# Prints the same values as print_sweep_total, from the last total row of an HTML report. Arguments: HTML file.
# A report has no column for a p99.9 that is unknown, nor for a p99 that repeats the maximum.
print_report_total()
{
    local row
    row=$(grep '<tr class="total">' "$1" | tail -n 1)
    {
        sed -E 's/<small>[^<]*//g; s/<[^>]*>/ /g' <<<"$row" | awk '{ print $3, $4, $5, NF <= 6 ? "-" : $6 }'
        grep -oE '[0-9.]+ to [0-9.]+' <<<"$row" | sed 's/ to//'
    } | xargs
}
# Checks that a sweep and its report show the same totals.
# Arguments: scenario name, run count, scenario file (optional).
check_totals_agree()
{
    expect "a sweep of $1" 0 "$program" sweep -v "${3:-scenarios/$1.json}" --runs "$2" --store "$folder/$1.db"
    "$program" report "$folder/$1.db" --out "$folder/$1" >/dev/null 2>&1
    holds "and its report show the same quantiles and intervals" \
        [ "$(print_sweep_total)" = "$(print_report_total "$folder/$1/index.html")" ]
}
jq 'del(.sweep)' scenarios/leader-crash.json >"$folder/unchecked.json"
check_totals_agree leader-crash 50 "$folder/unchecked.json"
holds "50 failovers have intervals for p50 and p90" [ "$(print_sweep_total | wc -w)" -eq 8 ]
check_totals_agree kraft-broker-crash 6
holds "outages of partitions have no intervals" [ "$(print_sweep_total | wc -w)" -eq 4 ]

# With these seeds, the median is significantly worse at 95 % confidence, but not at 99 %.
expect "a comparison" 0 "$program" compare -v scenarios/leader-crash.json --runs 200 \
    --set cluster.raft.pre_vote=false --summary "$folder/summary.md"
# For each statistic in a comparison table, prints its name and two digits, as in "p50 1 0". The first digit is 1 if the
# statistic is marked worse, and the second if it is marked better. Arguments: file.
significance_marks() { tr -d '|' <"$1" | awk '$1 ~ /^(p[0-9]+|mean)$/ && $2 ~ /^[0-9]/ { print $1, /worse/, /better/ }' | xargs; }
holds "marks the same rows in the terminal and in Markdown" \
    [ "$(significance_marks "$folder/out")" = "$(significance_marks "$folder/summary.md")" ]
holds "leaves a change unmarked that only its 95 % interval shows" said '^  p50 .*\[[0-9.]*, [0-9.]*\]$'
holds "and says in both that a mark needs 99 %" \
    [ "$(grep -l 'at 99 % confidence' "$folder/out" "$folder/summary.md" | wc -l)" -eq 2 ]
holds "which the page explains" grep -q "significant at 99 % confidence" "$folder/out"
"$program" compare scenarios/leader-crash.json --runs 300 --both cluster.raft.pre_vote=false \
    --both 'expect={"failover[crash].total_ms.max": "<= 1s"}' --set cluster.raft.pre_vote=true >"$folder/out"
holds "better times name the checks that still fail" \
    sh -c "tr -s ' \n' ' ' <'$folder/out' | grep -q '^BETTER mean failover falls.* But [a-z0-9 ]* 300 runs failed a check ([a-z][^)]*), [a-z0-9 ]* under A'"

page=$folder/leader-crash/index.html
holds "a report's curve of failover times comes before any section or table" \
    [ "$(grep -oE -m 1 '<h2 id|<table|aria-label="Failover time' "$page")" = 'aria-label="Failover time' ]
holds "and the scenario's settings come last, folded" \
    [ "$(grep -oE '<details[^>]*>|<table|<figure' "$page" | tail -n 2 | tr -d '\n')" = '<details class="settings"><table' ]
