# Tests that the rules which count copies count those that existed when they were acknowledged.
. tests/cli/lib/claims.sh

holds "a cluster survives the loss of any one machine" \
    python3 -B tests/drawn/one_machine_law.py "$program" "$folder" 1 "$(few_or_all 28 2000)"

# n2's acknowledgement is on its way from 5.1 s to 5.2 s, and n3 never gets the entry.
plan raft '{"duration": "8s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "network": {"latency": "100ms"},
    "timeline": [{"at": "10ms", "do": "campaign", "node": "n1"}, {"at": "4.9s", "do": "isolate", "node": "n3", "for": "1s"},
                 {"at": "5s", "do": "propose", "node": "n1"}, {"at": "5.15s", "do": "destroy", "node": "n2"}]}'
# Checks the run's metrics. Arguments: claim, scenario, jq condition, flags.
has_metrics()
{
    "$program" run "$folder/$2.json" --format json "${@:4}" >"$folder/out" 2>"$folder/err"
    holds "$1" json_has ".metrics | $3"
}
safe='."rules.broken" == 0 and ."data.lost" == 0'
has_metrics "a leader may count a follower that was destroyed after it acknowledged" raft "$safe"
has_metrics "  or wiped" raft "$safe" --set 'timeline[3].do=wipe'
has_metrics "  or whose lying disk lost the entry" raft "$safe" --set 'timeline[3].do=crash' \
    --set 'timeline[4]={"at": "4s", "do": "disk-lie", "node": "n2"}'
has_metrics "the entry is lost if the leader is destroyed too" raft '."rules.broken" == 0 and ."data.lost" == 1' \
    --set 'timeline[4]={"at": "5.5s", "do": "destroy", "node": "n1"}'

# Only two brokers hold the partition, so the high watermark needs the follower's copy.
plan kafka '{"duration": "12s", "cluster": {"nodes": 3, "controllers": 1, "raft": {"preset": "kraft"}},
    "network": {"latency": "100ms"},
    "topics": [{"name": "orders", "partitions": 1, "replication_factor": 2, "min_insync_replicas": 2}],
    "clients": [{"produce": {"topic": "orders", "every": "50ms"}}],
    "timeline": [{"at": {"uniform": ["10s", "11s"]}, "do": "destroy", "node": "partition-follower:orders/0"}]}'
for fault in '"do": "destroy"' '"do": "wipe"' '"do": "crash", "power": true'; do
    "$program" sweep "$folder/kafka.json" --runs 6 --jobs 1 >"$folder/out" \
        --set "timeline[0]={\"at\": {\"uniform\": [\"10s\", \"11s\"]}, \"node\": \"partition-follower:orders/0\", $fault}"
    holds "a partition leader may count a fetch that was sent before $fault" lacks "safety rule"
done
