# Tests that the cells of every mode's table agree with their runs, their CSV and their JUnit cases.
. tests/cli/lib/claims.sh

holds "on a random table of each mode" python3 -B tests/drawn/cells_law.py "$program" "$folder" 1 12
beyond_sample && holds "and on 188 more" python3 -B tests/drawn/cells_law.py "$program" "$folder" 13 200

"$program" report scenarios/leader-crash.json --matrix network.loss=30%,35% --runs 12 --jobs 1 --out "$folder/loss" --format json \
    >"$folder/out" 2>"$folder/err"
worst=$(jq -r '.rows[0].replay | sub(" explain "; " run ")' "$folder/out")
longest=$(jq '.rows[0].failover_ms_percentiles[-1]' "$folder/out")
expect "a row that fails its checks names a run that fails" 1 sh -c "$worst --format json"
holds "  which has its longest failover" json_has "(.metrics.failover_ms - $longest | fabs) < 1"
holds "a chart of one cause says so" grep -q "It counts only failovers with the cause" "$folder/loss/index.html"
