# Tests what `raftsim bench` reports and refuses. No claim depends on how fast the machine is.
. tests/cli/lib/claims.sh

small=(--nodes "3,5" --seconds 20 --trials 20 --partitions 10)
expect "bench measures small sizes" 0 "$program" bench "${small[@]}" --format json
holds "  with a rate for each cluster size" jq -e '.steady | map(.nodes) == [3, 5] and all(has("events_per_s"))' "$folder/out"
holds "  and for no more partitions than allowed" jq -e '.partitions | map(.partitions) == [10]' "$folder/out"
expect "bench repeats a scenario for a profiler" 0 "$program" bench --scenario scenarios/leader-crash.json --trials 3
holds "  and counts its events" said '^[1-9][0-9]* events$'
refused "a cluster without nodes is refused" "--nodes: expected sizes from 1 to 99" bench --nodes 0
