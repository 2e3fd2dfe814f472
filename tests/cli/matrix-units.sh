# Tests that the values of --matrix keep their units.
. tests/cli/lib/claims.sh

plan a '{"duration": "1s", "cluster": {"nodes": 3, "raft": {"snapshot": {"every": 5}}}}'
# Succeeds if a --matrix range expands to the expected values. Arguments: setting, range, space-separated values.
range_expands_to()
{
    "$program" compare "$folder/a.json" --runs 1 --matrix "$1=$2" --format json |
        grep -o "\"$1=[^\"]*" | awk -F= '!seen[$2]++ { print $2 }' | xargs | tee /dev/stderr | grep -qxF "$3"
}
holds "a range may give its percent sign once" range_expands_to network.loss 10..30%:10% "10% 20% 30%"
holds "a range of sizes may mix prefixes" range_expands_to cluster.raft.snapshot.size 256KiB..1MiB:x2 "256KiB 512KiB 1024KiB"
holds "a range of bandwidths has round steps" range_expands_to network.bandwidth 100Mbit/s..1Gbit/s \
    "100Mbit/s 200Mbit/s 400Mbit/s 600Mbit/s 800Mbit/s 1000Mbit/s"
holds "zero needs no percent sign" range_expands_to network.loss 0,1% "0 1%"
refused "any other number among percentages does" "0.5 is ambiguous" compare "$folder/a.json" --matrix network.loss=0,0.5,1%
refused "so does a start that could be a share" "same kind of unit" compare "$folder/a.json" --matrix network.loss=0.1..30%
refused "a size is no bandwidth" "same kind of unit" compare "$folder/a.json" --matrix network.bandwidth=1MB..1Gbit/s
