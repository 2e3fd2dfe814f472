# Tests the limits in docs/scenario.md: input just above a limit must be refused with an error that states the limit.
. tests/cli/lib/claims.sh
program=$(realpath "$program")
cd "$folder" || exit 1
plan small '{"duration": "1s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}}}'

# Prints a text several times, with & replaced by 1, 2, 3 and so on. Arguments: count, text, separator (default: comma).
repeated() { seq "$1" | sed "s/.*/$2/" | paste -sd "${3-,}"; }
# Checks that a scenario is refused. Arguments: claim, part of the error, additional JSON keys.
above()
{
    printf '{"duration": "1s", "cluster": {"nodes": 20}, %s}' "$3" >above.json
    refused "$1" "$2" run above.json
}
changed() { refused "$1" "$2" run small.json --set "$3"; }

head -c $((16 * 1024 * 1024 + 1)) /dev/zero | tr '\0' ' ' >large
refused "a scenario's size" "limit of 16 MiB" run large
above "its depth" "more than 64 deep" "\"name\": $(repeated 64 '[' '\0')"
above "its values" "more than a million values" "\"name\": [$(yes 0 | head -n 1000000 | paste -sd ,)]"
above "a number's length" "more than 60 characters" "\"seed\": $(repeated 61 1 '\0')"
changed "a duration" "up to 146 years" duration=1300000h
changed "how far a clock is set back" "at most 13 days behind" 'clock={"n1": {"offset": "-14d"}}'
changed "nodes" "1000" cluster.nodes=1001
changed "a node's name" "at most 31 letters" "cluster.nodes=[\"$(repeated 32 a '\0')\"]"
above "a window's name" "at most 31 letters" "\"windows\": {\"$(repeated 32 a '\0')\": [\"0s\", \"1s\"]}"
changed "voters" "at most 99 voters" cluster.nodes=100
changed "ticks" "1000000" cluster.raft.election_ticks=1000001
above "items" "at most 10000" "\"timeline\": [$(repeated 10001 '{}')]"
above "clients" "at most 1000 items" "\"clients\": [$(repeated 1001 '{}')]"
above "links" "at most 1000 items" "\"network\": {\"links\": [$(repeated 1001 '{}')]}"
above "windows" "at most 100 windows" "\"windows\": {$(repeated 101 '"w&": ["0s", "1s"]')}"
above "bounds" "at most 4" "\"expect\": {\"term.last\": [$(repeated 5 '"<= &"')]}"
above "topics" "at most 10000" "\"topics\": [$(repeated 10001 '{}')]"
above "a topic's name" "at most 249" "\"topics\": [{\"name\": \"$(repeated 250 a '\0')\", \"partitions\": 1}]"
above "partitions" "at most 1000000 partitions" '"topics": [{"name": "a", "partitions": 1000000}, {"name": "b", "partitions": 1}]'
above "replicas" "15" '"topics": [{"name": "a", "partitions": 1, "replication_factor": 16}]'
above "a command's size" "1GiB" '"clients": [{"propose": {"every": "1s", "size": "1025MiB"}}]'
changed "bandwidth" "1000Gbit/s" network.bandwidth=1001Gbit/s
above "parts of a mixture" "at most 1000 items" "\"disk\": {\"fsync\": {\"mixture\": [$(repeated 1001 '[1, "1ms"]')]}}"

yes 1s | head -n 1000001 >samples
changed "samples" "at most 1000000 samples" 'disk.fsync={"empirical": "samples"}'
changed "the size of their file" "limit of 16 MiB" 'disk.fsync={"empirical": "large"}'
repeated 1001 'etcd_disk_wal_fsync_duration_seconds_bucket{le="&"} &' '\n' >metrics
changed "buckets" "at most 1000 buckets" 'disk.fsync={"histogram": "metrics"}'
changed "the size of their file" "limit of 16 MiB" 'disk.fsync={"histogram": "large"}'
changed "the size of a file of settings" "limit of 1 MiB" cluster.raft.settings=large
echo "a: $(repeated 101 '[' '\0')$(repeated 101 ']' '\0')" >deep.yaml
changed "its depth" "nested too deeply" cluster.raft.settings=deep.yaml

read -ra changes <<<"$(repeated 65 '--set clock.n&.offset=1s' ' ')"
refused "changes" "at most 64 changes" run small.json "${changes[@]}"
refused "changes of one side of a comparison" "at most 59 changes" compare small.json "${changes[@]:0:120}"
refused "combinations" "at most 63 combinations" compare small.json --matrix "seed=$(repeated 64 '&')"
refused "a seed" "2^53" run small.json --seed 9007199254740992
refused "seeds of a sweep" "at most 100,000,000 seeds" sweep small.json --runs 100000001
refused "seeds of a comparison" "at most 100,000,000 seeds" compare small.json --set seed=2 --runs 100000001
refused "seeds of a baseline" "at most 100,000,000 seeds" baseline save small.json --runs 100000001
