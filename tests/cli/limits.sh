# Tests the limits in docs/reference.md: input just above a limit must be refused with an error that states the limit.
. tests/cli/lib/claims.sh
program=$(realpath "$program")
cd "$folder" || exit 1
plan small '{"duration": "1s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}}}'

# Prints a text several times, with & replaced by 1, 2, 3 and so on. Arguments: count, text, separator (default: comma).
repeat_numbered() { seq "$1" | sed "s/.*/$2/" | paste -sd "${3-,}"; }
# Checks that a scenario is refused. Arguments: test name, part of the error, additional JSON keys.
check_keys_refused()
{
    printf '{"duration": "1s", "cluster": {"nodes": 20}, %s}' "$3" >above.json
    refused "$1" "$2" run above.json
}
# Checks that a --set value is refused. Arguments: test name, part of the error, the value.
check_set_refused() { refused "$1" "$2" run small.json --set "$3"; }

head -c $((16 * 1024 * 1024 + 1)) /dev/zero | tr '\0' ' ' >large
refused "a scenario's size" "limit of 16 MiB" run large
check_keys_refused "its depth" "more than 64 deep" "\"name\": $(repeat_numbered 64 '[' '\0')"
check_keys_refused "its values" "more than a million values" "\"name\": [$(yes 0 | head -n 1000000 | paste -sd ,)]"
check_keys_refused "a number's length" "more than 60 characters" "\"seed\": $(repeat_numbered 61 1 '\0')"
check_set_refused "a duration" "up to 146 years" duration=1300000h
check_set_refused "how far a clock is set back" "at most 13 days behind" 'clock={"n1": {"offset": "-14d"}}'
check_set_refused "nodes" "1000" cluster.nodes=1001
check_set_refused "a node's name" "at most 31 letters" "cluster.nodes=[\"$(repeat_numbered 32 a '\0')\"]"
check_keys_refused "a window's name" "at most 31 letters" "\"windows\": {\"$(repeat_numbered 32 a '\0')\": [\"0s\", \"1s\"]}"
check_set_refused "voters" "at most 99 voters" cluster.nodes=100
check_set_refused "ticks" "1000000" cluster.raft.election_ticks=1000001
check_keys_refused "items" "at most 10000" "\"timeline\": [$(repeat_numbered 10001 '{}')]"
check_keys_refused "clients" "at most 1000 items" "\"clients\": [$(repeat_numbered 1001 '{}')]"
check_keys_refused "links" "at most 1000 items" "\"network\": {\"links\": [$(repeat_numbered 1001 '{}')]}"
check_keys_refused "windows" "at most 100 windows" "\"windows\": {$(repeat_numbered 101 '"w&": ["0s", "1s"]')}"
check_keys_refused "bounds" "at most 4" "\"expect\": {\"term.last\": [$(repeat_numbered 5 '"<= &"')]}"
check_keys_refused "topics" "at most 10000" "\"topics\": [$(repeat_numbered 10001 '{}')]"
check_keys_refused "a topic's name" "at most 249" "\"topics\": [{\"name\": \"$(repeat_numbered 250 a '\0')\", \"partitions\": 1}]"
check_keys_refused "partitions" "at most 1000000 partitions" '"topics": [{"name": "a", "partitions": 1000000}, {"name": "b", "partitions": 1}]'
check_keys_refused "replicas" "15" '"topics": [{"name": "a", "partitions": 1, "replication_factor": 16}]'
check_keys_refused "a command's size" "1GiB" '"clients": [{"propose": {"every": "1s", "size": "1025MiB"}}]'
check_set_refused "bandwidth" "1000Gbit/s" network.bandwidth=1001Gbit/s
check_keys_refused "parts of a mixture" "at most 1000 items" "\"disk\": {\"fsync\": {\"mixture\": [$(repeat_numbered 1001 '[1, "1ms"]')]}}"

yes 1s | head -n 1000001 >samples
check_set_refused "samples" "at most 1000000 samples" 'disk.fsync={"empirical": "samples"}'
check_set_refused "the size of their file" "limit of 16 MiB" 'disk.fsync={"empirical": "large"}'
repeat_numbered 1001 'etcd_disk_wal_fsync_duration_seconds_bucket{le="&"} &' '\n' >metrics
check_set_refused "buckets" "at most 1000 buckets" 'disk.fsync={"histogram": "metrics"}'
check_set_refused "the size of their file" "limit of 16 MiB" 'disk.fsync={"histogram": "large"}'
check_set_refused "the size of a file of settings" "limit of 1 MiB" cluster.raft.settings=large
echo "a: $(repeat_numbered 101 '[' '\0')$(repeat_numbered 101 ']' '\0')" >deep.yaml
check_set_refused "its depth" "nested too deeply" cluster.raft.settings=deep.yaml

read -ra changes <<<"$(repeat_numbered 65 '--set clock.n&.offset=1s' ' ')"
refused "changes" "at most 64 changes" run small.json "${changes[@]}"
refused "changes of one side of a comparison" "at most 59 changes" compare small.json "${changes[@]:0:120}"
refused "combinations" "at most 63 combinations" compare small.json --matrix "seed=$(repeat_numbered 64 '&')"
refused "a seed" "2^53" run small.json --seed 9007199254740992
refused "seeds of a sweep" "at most 100,000,000 seeds" sweep small.json --runs 100000001
refused "seeds of a comparison" "at most 100,000,000 seeds" compare small.json --set seed=2 --runs 100000001
refused "seeds of a test" "at most 100,000,000 seeds" test small.json --runs 100000001
refused "seeds of the standard faults" "at most 100,000,000 seeds" test --preset nomad --seeds 5..100000005
expect "seeds in a tested scenario" 2 "$program" test small.json --set sweep.seeds=1..100000001
refused "seeds of tune" "at most 100,000,000 seeds" tune small.json --runs 100000001
for limit in 'availability>=99.9' 'leaderless_share.p90<=2' 'leaderless_share<=150%'; do
    refused "the share in $limit" "a fraction from 0 to 1" run small.json --objective "$limit"
done
refused "seeds of a baseline" "at most 100,000,000 seeds" baseline save small.json --runs 100000001
