# Tests that long names stay whole in JSON and in sentences, and stay different in tables and pictures.
. tests/cli/lib/claims.sh

holds "long names of topics change nothing else in the JSON, and no text cuts a name without a mark" \
    python3 -B tests/drawn/long_names.py "$program" "$folder" "$(few_or_all 9 1)" "$(few_or_all 10 60)"

prefix=production.inventory.public
plan alike '{"duration": "50s", "cluster": {"raft": {"preset": "kraft"}, "controllers": ["c1"],
        "nodes": ["broker-eu-1a-kafka", "broker-eu-1b-kafka", "broker-eu-1c-kafka", "c1"]},
    "topics": [{"name": "'$prefix'.orders.events", "partitions": 1, "replication_factor": 3},
        {"name": "'$prefix'.refunds.events", "partitions": 1, "replication_factor": 3}],
    "timeline": [{"at": "10s", "do": "crash", "node": "broker-eu-1a-kafka", "for": "12s"},
        {"at": "30s", "do": "crash", "node": "broker-eu-1b-kafka", "for": "12s"}]}'
expect "a run with names that differ only in the middle" 0 "$program" run "$folder/alike.json" -v
tells "  has them whole in sentences" "10 s crash broker-eu-1a-kafka" "30 s crash broker-eu-1b-kafka"
tells "  keeps its topics apart in a table" " ~rs.events/0 " " ~ds.events/0 "
tells "  and its nodes in a picture" " b~a-kafka " " b~b-kafka " " b~c-kafka "
sed -n '/^ACTIONS/,/^seed /p' "$folder/out" >"$folder/tables"
holds "  in 80 columns" fits "$folder/tables"

topic=$prefix.$(printf %0221d 7)
plan lost '{"duration": "40s", "cluster": {"nodes": 3, "raft": {"preset": "kraft"}}, "strict": true,
    "topics": [{"name": "'"$topic"'", "partitions": 1, "replication_factor": 1}],
    "timeline": [{"at": "10s", "do": "crash", "node": "partition-leader:'"$topic"'/0"}]}'
expect "shrink reduces a run in which a topic with the longest name has no leader" 0 \
    "$program" shrink "$folder/lost.json" --jobs 1 --out "$folder/small.json"
tells "  and describes the harm in full" "$topic/0 had no working leader"

cat >"$folder/operator.yaml" <<END
{kind: Kafka, metadata: {name: k}, spec: {kafka: {replicas: 3, config: {default.replication.factor: 3}}}}
---
{kind: KafkaTopic, metadata: {name: $topic}, spec: {replicas: 1}}
END
"$program" test --preset kafka --settings "$folder/operator.yaml" --only 'topic-*' --runs 1 --format json >"$folder/out"
tells "a topic that a settings file declares keeps its name" "\"$topic\""
