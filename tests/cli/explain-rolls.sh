# Tests the advice to take one step at a time.
. tests/cli/lib/claims.sh

# Explains a scenario as JSON. Arguments: its name, flags.
explain() { "$program" explain "$folder/$1.json" --runs 3 --format json "${@:2}"; }
# Succeeds if a jq condition holds for the rows that take one step at a time.
steps() { reruns_have "[change(\"one step at a time\") | select(.is_pair | not)] | $1"; }
waits='length == 1 and (.[0].set | any(contains("healthy_for")))'
# Writes a scenario whose nodes need about 35 s to catch up after 10 s. Arguments: name, timeline.
write_slow_catch_up()
{
    plan "$1" '{"duration": "130s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5",
        "snapshot": {"every": 5, "keep": 1, "size": "1kB", "restore": "35s"}}}, "network": {"transport": "tcp"},
      "clients": [{"propose": {"every": "1s"}}], "timeline": ['"$2"']}'
}

write_slow_catch_up roll '{"at": "5s", "do": "stop", "node": "each:node", "every": "12s", "for": "10s"}'
expect "a roll that is faster than catching up is explained" 0 explain roll
holds "  and only has to wait" steps 'length == 1 and .[0].set == ["timeline[0].healthy_for=0s"]'

write_slow_catch_up items '{"at": "5s", "do": "stop", "node": "n1", "for": "10s"},
    {"at": "17s", "do": "stop", "node": "n2", "for": "10s"}, {"at": "29s", "do": "stop", "node": "n3", "for": "10s"}'
expect "so is a roll with an item for each node" 0 explain items
holds "  whose items wait" steps "$waits"

plan kafka '{"duration": "50s", "cluster": {"nodes": 3, "startup": "8s", "warm_start": true, "raft": {"preset": "kraft-4.1"}},
  "topics": [{"name": "t", "partitions": 1, "replication_factor": 3, "min_insync_replicas": 2}],
  "clients": [{"produce": {"topic": "t", "every": "1s"}}],
  "timeline": [{"at": "10s", "do": "stop", "node": "each:node", "every": "6s", "for": "20s"}]}'
expect "a hasty roll of Kafka is explained" 0 explain kafka
holds "  and waits until no partition is under-replicated" steps "$waits"' and (.[0].text | contains("under-replicated"))'

plan etcd '{"duration": "60s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}},
  "clients": [{"propose": {"every": "1s"}}],
  "timeline": [{"at": "10s", "do": "stop", "node": "each:node", "every": "6s", "for": "5s"},
               {"at": "16500ms", "do": "crash", "node": "n1", "for": "4s", "planned": false}]}'
expect "an accident during a careful roll is explained" 0 explain etcd
holds "  and no longer pause moves the roll past it" steps 'length == 0'

expect "a hasty roll beside a dead member is explained" 0 explain etcd --set cluster.nodes=5 --set 'timeline[0].every=2s' \
    --set 'timeline[0].node=each:node' --set 'timeline[1]={"at": "3s", "do": "crash", "node": "n5", "planned": false}'
holds "  and gets longer pauses, because no wait would end" steps 'length == 1 and (.[0].set | any(contains(".every=")))'
