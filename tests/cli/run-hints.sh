# A name that lacks its first or last word is answered with the whole name.
. tests/cli/lib/claims.sh

plan three '{"cluster": {"nodes": 3, "raft": {"preset": "etcd"}}}'
three=$folder/three.json
for verb in add remove; do
    plan "$verb" '{"cluster": {"nodes": 3}, "timeline": [{"at": "1s", "do": "'$verb'", "node": "n1"}]}'
    refused "$verb suggests $verb-node" "did you mean \"$verb-node\"?" run "$folder/$verb.json"
done
refused "a metric without its family suggests the metric" 'did you mean "partition.isr_shrinks"?' \
    run "$three" --objective 'isr.shrinks==0'
refused "a word that begins several metrics suggests none of them" 'common ones are' \
    run "$three" --objective 'snapshots==0'
plan tick '{"cluster": {"nodes": 3, "raft": {"preset": "etcd", "election_tick": 10}}}'
refused "a setting that counts ticks suggests the key that does" 'did you mean "election_ticks"?' run "$folder/tick.json"
