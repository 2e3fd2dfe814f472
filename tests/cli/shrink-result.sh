# Tests that shrink writes a scenario with the same failure, even if the run also has other problems.
. tests/cli/lib/claims.sh
start=$folder/start.json min=$folder/min.json
check='failover[crash].total_ms.max'
# Prints the scenario in which the seeds below have their situations.
three_nodes() { jq '.cluster = {nodes: 3, raft: {preset: "etcd-3.6"}}' tests/cli/schedules/released-starter.json; }
three_nodes | jq --arg check "$check" 'del(.objectives) | .expect[$check] = "<= 10s"' >"$start"
# Shrinks the scenario $start into the file $min. Arguments: flags.
run_shrink() { rm -f "$min" && "$program" shrink "$start" --out "$min" --jobs 1 "$@"; }

expect "a strict run whose slow failover ends after its duration is reduced" 0 run_shrink --set network.loss=0.45 --seed 1
expect "  to a scenario that passes" 0 "$program" run "$min"
expect "  and misses the original check" 1 "$program" run "$min" --set "expect.$check=<= 10s"

# The remaining checks do not depend on how far shrink gets, so they use a budget of 1 ms.
for strict in true false; do
    expect "so is a run whose fault never fires, with strict=$strict" 0 \
        run_shrink --set network.loss=0.45 --seed 4 --set strict=$strict --budget 1ms
    expect "  to a scenario that passes" 0 "$program" run "$min"
done
expect "so is a run that misses a check and is then cut off" 0 \
    run_shrink --set 'expect={"campaigns": "<= 0"}' --max-events 100 --budget 1ms
holds "  to a scenario that expects the miss" jq -e '.expect.campaigns == "> 0"' "$min"

three_nodes >"$start"
expect "so is a run that misses an objective because no leader ever works" 0 \
    run_shrink --set network.loss=0.45 --seed 4 --budget 1ms
