# Tests that `sweep --curves` writes the percentiles and worst seeds that the playground draws.
. tests/cli/lib/claims.sh

# Runs a sweep that writes curves.json and prints JSON. Arguments: those of `sweep`.
sweep_with_curves() { "$program" sweep "$@" --curves "$folder/curves.json" --format json; }
# Checks a jq condition on the last JSON output. The condition can read the curves file as $curves.
curves_satisfy() { jq -e --slurpfile file "$folder/curves.json" "\$file[0] as \$curves | $1" "$folder/out"; }

expect "a sweep of leader crashes passes" 0 sweep_with_curves leader-crash --runs 400
holds "  its first curve is the failover, with the sweep's own p50, p99 and maximum" curves_satisfy \
    '.results.failover.causes[0] as $c | $curves.curves[0] | .name == "failover[crash]" and .count == 400 and
     [.percentiles_ms[50, 99, 100]] == [$c.p50_ms, $c.p99_ms, $c.longest_ms]'
holds "  each curve has 101 percentiles in ascending order" curves_satisfy \
    '$curves.curves | length == 2 and all(.percentiles_ms | length == 101 and . == sort)'
longest=$(jq '.curves[0].percentiles_ms[100]' "$folder/curves.json")
"$program" run leader-crash --seed "$(jq '.worst[0].seed' "$folder/curves.json")" --format json >"$folder/out" 2>/dev/null
holds "  its worst seed replays the longest failover" curves_satisfy ".results.failover.causes[0].longest_ms == $longest"

expect "a sweep of a broker's crash passes" 0 sweep_with_curves kraft-broker-crash --runs 3
holds "  its first curve is of partitions" curves_satisfy '$curves.curves[0].name | startswith("partition[")'

plan dead '{"duration": "10s", "cluster": {"nodes": 2}, "timeline": [{"at": "5s", "do": "crash", "node": "leader"}],
            "objectives": {"failover_ms": "<= 1s"}}'
expect "a failover that never ends misses its objective" 1 sweep_with_curves "$folder/dead.json" --runs 3
holds "  and has no percentile" curves_satisfy '$curves.curves[0] | .not_ended == 3 and all(.percentiles_ms[]; . == null)'

refused "the curves never replace the scenario" "--curves" sweep "$folder/dead.json" --curves "$folder/dead.json"
