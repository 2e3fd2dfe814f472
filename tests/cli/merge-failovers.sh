# Tests that the shards of a sweep with --until-failover can be merged, although they store fewer metrics.
. tests/cli/lib/claims.sh
plan crash '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}},
"timeline": [{"at": "3s", "do": "crash", "node": "leader"}]}'
# Sweeps crash.json with --until-failover and prints CSV. Arguments: flags.
sweep_until_failover() { "$program" sweep "$folder/crash.json" --runs 6 --until-failover --format csv "$@"; }
sweep_until_failover >"$folder/whole.csv"
for shard in 1 2; do sweep_until_failover --shard $shard/2 --store "$folder/$shard.db" >/dev/null; done

expect "the shards merge into a store" 0 "$program" merge "$folder"/[12].db --store "$folder/all.db"
expect "which can be printed as CSV" 0 "$program" merge "$folder/all.db" --format csv
holds "  with the rows of the whole sweep" cmp "$folder/out" "$folder/whole.csv"
