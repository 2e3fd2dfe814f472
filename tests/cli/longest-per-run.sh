# Tests that summaries, cards and tables show the times that objectives judge: each run's longest.
. tests/cli/lib/claims.sh

# Every run has two quick failovers, and an outage of 9 s without a quorum.
plan thrice '{"duration": "50s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
    "timeline": [{"at": "5s", "do": "crash", "node": "leader", "for": "4s"},
        {"at": "15s", "do": "crash", "node": "leader", "for": "4s"},
        {"at": "25s", "do": "crash", "node": "all", "for": "9s"}]}'
runs=("$folder/thrice.json" --runs 9 --jobs 1)
# Prints a column of the first row of a CSV file. Arguments: folder, column.
cell() { python3 -c 'import csv, sys; print(next(csv.DictReader(sys.stdin))[sys.argv[1]])' "$2" <"$folder/$1/results.csv"; }

"$program" test "${runs[@]}" --out "$folder/suite" >"$folder/out"
"$program" report "${runs[@]}" --matrix duration=50s,51s --out "$folder/study" >"$folder/out"
for metric in convergence_ms failover_ms; do
    "$program" sweep "${runs[@]}" --objective "$metric.p50<=1s" --format json >"$folder/sweep.json"
    for page in suite study; do
        holds "a $page's CSV has the $metric.p50 that an objective judges" \
            jq -e ".objectives[0].value | . > 9000 and (. - $(cell $page $metric.p50) | fabs) < 0.001" "$folder/sweep.json"
    done
done
holds "the older column still pools all crashes" jq -ne "$(cell suite failover.p50_ms) < 4000"

median=$(jq -r '.objectives[0].value_text' "$folder/sweep.json")
"$program" test "${runs[@]}" --format table >"$folder/out"
holds "a table shows that median" said "^thrice .* $median"
"$program" sweep "${runs[@]}" >"$folder/out"
holds "a sweep begins with it" said "^Failover  *each run's longest: p50 $median,"
"$program" report "${runs[@]}" --out "$folder/report" >"$folder/out"
holds "a report's card shows it" grep -q "<dd>$median</dd>.*median of .* runs; worst" "$folder/report/index.html"

"$program" test "${runs[@]}" --set 'timeline[2]={"at": "25s", "do": "crash", "node": "all"}' --out "$folder/down" >"$folder/out"
for metric in convergence_ms failover_ms; do
    holds "an outage that never ends makes $metric a lower bound" \
        jq -ne "$(cell down $metric.p50) >= 25000 and $(cell down $metric.p50_at_least) == 1"
done
