# A chart or a table agrees with the text beside it.
. tests/cli/lib/claims.sh

plan raft '{"duration": "10s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}},
 "timeline": [{"at": "4s", "do": "crash", "node": "leader"}]}'
raft=$folder/raft.json
page() { rm -rf "$folder/page" && "$program" "$@" --out "$folder/page" >"$folder/out" 2>&1; }
dots() # series: prints the seeds that the chart "Every run" draws in it
{
    awk -v name="# \"$1\":" '/^# "/ { inside = index($0, name) == 1 } inside && /^[0-9]/ { print $1 }' "$folder/page/runs.dat"
}
marks() { grep -qF -- "$2" "$folder/page/$1.gp"; } # chart, label
named() { unwrapped | grep -oE -- "$1" | head -n 1; }  # prints the first match in the output

page report "$raft" --runs 8 --objective 'failover_ms<=1200ms'
passed=$(grep -oE '[0-9]+ of 8 runs passed' "$folder/page/index.html" | sed -n '1s/ .*//p')
holds "some runs meet the objective, and some miss it" test "$passed" -gt 0 -a "$passed" -lt 8
holds "  and the chart draws as many as passed as the page counts" test "$(dots passed | wc -l)" = "$passed"
expect "  of which the first passes alone" 0 "$program" run "$raft" --objective 'failover_ms<=1200ms' --seed "$(dots passed | head -n 1)"
expect "  and the first other run fails alone" 1 "$program" run "$raft" --objective 'failover_ms<=1200ms' --seed "$(dots 'did not pass' | head -n 1)"

page report "$raft" --runs 40 --objective 'failover_ms.p90<=500ms'
holds "the distribution marks the percentile of the missed objective" marks distribution "p90 $(named 'was [0-9.]+ m?s' | cut -c5-)"
page report "$raft" --runs 40 --objective 'outage.total_ms.p75<=500ms'
holds "so does the chart of another metric" marks verdict "p75 $(named 'was [0-9.]+ m?s' | cut -c5-)"

"$program" baseline save "$raft" --runs 100 >"$folder/out"
page test "$raft" --set election-timeout=1500
tells "a failed baseline names p90" 'p90 rises from'
holds "  and its chart marks p90 as it was" marks baseline-1 "baseline p90 $(named 'from [0-9.]+ m?s' | cut -c6-)"
holds "  and as it is now" marks baseline-1 "now p90 $(named ' to [0-9.]+ m?s' | cut -c5-)"

expect "a sweep of partitions passes" 0 "$program" sweep scenarios/kraft-broker-crash.json --runs 2
holds "  and lists only the parts of the total above it" \
    test "$(grep -oE '^  (detect|elect|publish|produce|TOTAL|acked) +[0-9]' "$folder/out" | awk '{ printf "%s ", $1 }')" = \
    'detect elect publish TOTAL produce acked '
