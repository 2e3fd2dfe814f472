# Tests that every preset passes the standard faults. Also tests that each fault's results in `test --preset` match a
# sweep of the scenario that `new` writes for that fault.
. tests/cli/lib/claims.sh
cd "$folder" && program=$(cd "$OLDPWD" && realpath "$program") || exit 1

# Succeeds if each fault's row has the same results as a separate sweep. Arguments: flags that describe the cluster.
rows_equal_sweeps()
{
    local fault count=0 runs
    runs=$(few_or_all 2 4)
    "$program" test "$@" --runs "$runs" --format json >table.json
    for fault in $(jq -r '.rows[] | select(.runs > 0) | .keys.fault' table.json); do
        "$program" new "$@" --fault "$fault" >row.json 2>/dev/null
        "$program" sweep row.json --runs "$runs" --format json >sweep.json
        jq -e --arg fault "$fault" --slurpfile sweep sweep.json \
            '.rows[] | select(.keys.fault == $fault) | .results != null and .results == $sweep[0].results' table.json ||
            { echo "$fault differs" && return 1; }
        count=$((count + 1))
    done
    [ "$count" -gt 10 ]
}
holds "etcd's rows equal sweeps" rows_equal_sweeps --preset kubeadm --nodes 3 --zones 3
beyond_sample && holds "so do those of a cluster that fails" rows_equal_sweeps --preset consul --nodes 2 --raft-multiplier 1
holds "and Kafka's" rows_equal_sweeps --preset kraft --brokers 4 --replicas 2

at_full_speed || exit 0
beyond_sample && holds "the laws of the table hold for the presets" python3 -B "$OLDPWD/tests/drawn/table_laws.py" "$program" . 1 "$(few_or_all 13 1)"
expect "etcd passes strictly" 0 "$program" test --preset etcd --strict
for preset in $("$program" list presets | awk '/^  [a-z]/ { print $1 }'); do
    every_nth_row 6 || continue
    expect "a default cluster of $preset passes" 0 "$program" test --preset "$preset" --runs "$(few_or_all 1 5)"
done
