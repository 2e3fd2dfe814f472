# Tests that `compare --preset` passes good changes and fails bad ones.
. tests/cli/lib/deployments.sh
etcd_file two 2
etcd_file three 3
etcd_file five 5
etcd_file no-pre-vote 3 'pre-vote: false'
etcd_file five-slow 5 'election-timeout: 2000'
expect "two voters in place of three fail" 1 etcd_change three two --runs 12
etcd_file one 1
expect "a second voter is not excused as growth" 1 etcd_change one two --runs 25
etcd_file four 4
expect "a fourth voter that puts half of them into one zone is not excused either" 6 etcd_change three four --zones 3 --runs 3
echo 'bootstrap_expect = 1' >alone.hcl && echo 'retry_join = ["a", "b"]' >joins.hcl
expect "nor is an assumed third voter" 6 "$program" compare --preset consul --settings alone.hcl --settings joins.hcl --runs 3

at_full_speed || exit 0
expect "five voters in place of three pass" 0 etcd_change three five
expect "  but do not excuse a doubled timeout" 1 etcd_change three five-slow --runs 25
expect "three voters in place of five do not pass at any tolerance" 6 etcd_change five three --runs 25 --tolerance 900%
tells "  because a reserve is lost" "fewer simultaneous failures"
expect "pre-vote passes although it adds a long round trip" 0 etcd_change no-pre-vote three --rtt 80ms --format json
holds "  which is shown as its cost" in_json "rows['crash']['result'] == 'cost'"
expect "turning pre-vote off fails" 1 etcd_change three no-pre-vote --runs 25

echo '{"server": true, "bootstrap_expect": 3}' >consul.json
expect "a weakness of both sides passes" 0 "$program" compare --preset consul --settings consul.json --settings consul.json --runs 3 --format json
holds "  in amber" in_json "d['light'] == 'amber' and any(row['result'] == 'weakness' for row in rows.values())"

kafka_file usual 3 2 3
kafka_file one-replica 1 1 3
kafka_file one-offsets-replica 3 2 1
expect "three replicas in place of one pass" 0 kafka_change one-replica usual --runs 12
expect "one replica in place of three fails" 1 kafka_change usual one-replica --runs 12
expect "one offsets replica fails" 1 kafka_change usual one-offsets-replica --runs 12
