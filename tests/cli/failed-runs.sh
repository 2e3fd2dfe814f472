# Which runs a failed sweep counts and names.
. tests/cli/lib/claims.sh

plan crash '{"duration": "8s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}},
    "clients": [{"propose": {"every": "100ms"}, "timeout": "5s"}],
    "windows": {"fault": ["2s", "8s"]},
    "timeline": [{"at": "3s", "do": "crash", "node": "leader"}]}'
crash=("$folder/crash.json" --runs 40)
"$program" sweep "${crash[@]}" --format csv >"$folder/runs.csv"
awk -F, 'NR == 1 { while ($column != "failover_ms") column++; next } { print $column, $1 }' \
    "$folder/runs.csv" | sort -rn >"$folder/times"
runs_above() { awk -v limit="$1" '$1 > limit' "$folder/times" | wc -l; }
slowest=$(awk 'NR == 1 { print $2 }' "$folder/times")

expect "a sweep misses an objective" 1 "$program" sweep "${crash[@]}" --objective 'failover_ms <= 1300ms'
tells "  and counts the runs above its limit" " $(runs_above 1300) failed a check or objective"
tells "  its table says what it covers" "n = 40 (failovers with this cause)"
expect "runs fail both a check and an objective" 1 "$program" sweep "${crash[@]}" \
    --objective 'failover_ms <= 1300ms' --set 'expect={"failover_ms": "<= 1500ms"}'
tells "  and count once" " $(runs_above 1300) failed a check or objective"
expect "a median meets its objective" 0 "$program" sweep "${crash[@]}" --objective 'failover_ms.p50 <= 1600ms'
tells "  so the slower runs do not count" " 0 failed a check"
expect "a report misses an objective" 1 "$program" report "${crash[@]}" --objective 'failover_ms <= 1300ms' --out "$folder/report"
holds "  and does not count those runs as passed" \
    grep -rq "$((40 - $(runs_above 1300))) of 40 runs passed their checks and objectives" "$folder/report"

test_with_check() { "$program" test "${crash[@]}" --set "sweep={\"expect\": {\"$1\": \"$2\"}}"; }
expect "test fails a check of the sweep" 1 test_with_check failover.total_ms.max '<= 1300ms'
tells "  and names the slow runs, their phases and the worst" " $(runs_above 1300) runs (" "detect " "--seed $slowest #"
expect "test fails a check on a window" 1 test_with_check 'failover.total_ms.max@fault' '<= 1300ms'
tells "  and names the same runs" " $(runs_above 1300) runs (" "--seed $slowest #"
expect "test fails a check on requests" 1 test_with_check request.latency_ms.max '<= 100ms'
holds "  and names a seed" says_like "had requests above the limit\. worst .*--seed [0-9]+ #"
