# Tests the output formats and errors of `compare --preset`, and how it treats settings that are not simulated.
. tests/cli/lib/deployments.sh
write_etcd_settings three 3 'advertise-client-urls: http://m1:2379'
write_etcd_settings one 1 'advertise-client-urls: http://m1:2379'
write_etcd_settings logs 3 '# a comment' 'log-level: debug' 'advertise-client-urls: http://m1:12379'
sed 's/2380/12380/g' three.yaml >peers.yaml
once=(--runs 1 --jobs 1 --only crash)

expect "comments, log levels and the addresses for clients pass" 0 compare_etcd_settings three logs --runs 2
tells "  and the changed key is counted" "1 unknown key"
expect "other addresses in the member list are undecided" 6 compare_etcd_settings three peers "${once[@]}"
holds "  until they are accepted" judged UNDECIDED "--accept-change identity"
expect "one voter in place of three fails" 1 compare_etcd_settings three one --runs 12 --summary comment.md
tells "  with the reason and the change" "FAIL leader crashes:" "voters: 3 → 1"
holds "  in 80 columns" fits
# A printed command counts as one line, because the length of the program's path decides where it wraps.
holds "  on one screen" test "$(grep -cv '\\$' out)" -le 45
holds "  and as Markdown" grep -q '^| leader crashes | FAIL' comment.md
expect "the JSON has the same verdict" 1 compare_etcd_settings three one --runs 12 --format json --only "$(few_or_all crash,zone '*')"
holds "  and a row per fault" assert_comparison_json "d['verdict'] == rows['crash']['result'] == 'worse' and rows['zone']['why_not']"
holds "  and a list of unjudged settings" assert_comparison_json "d['not_judged'] == []"
why=$(python3 -c "import json; print(json.load(open('out'))['faults'][0]['why'])")
eval "$why --runs 1" >out 2>err
tells "  whose command explains the harm" "a cluster of 1 voter, which cannot survive any failure"
expect "a missed objective fails an unchanged cluster" 1 compare_etcd_settings three logs --runs 2 --objective 'client.wait_ms.max<=1s'
holds "  and leads the answer" judged FAIL client.wait_ms.max
expect "a summary that cannot be written has its own status" 74 compare_etcd_settings one one "${once[@]}" --summary /dev/full

# ---- a weakness that every cluster of the system has ----

echo 'bootstrap_expect = 3' >3.hcl && echo 'bootstrap_expect = 1' >1.hcl && echo 'server = true' >unsized.hcl
echo 'log_level = "debug"' | cat 3.hcl - >logs.hcl
weak=(--preset consul --only hung-disk --runs 2)
compare_weak() { "$program" compare "${weak[@]}" --settings "$1.hcl" --settings "$2.hcl" "${@:3}"; }
expect "a weakness of both sides passes" 0 compare_weak 3 logs --summary weak.md --junit weak.xml --out weak
holds "  without a warning, and is named" judged PASS "weakness under hung-disk"
holds "  in a short summary" test "$(wc -w <weak.md)" -le 80
holds "  that counts the changed key" grep -q '1 unknown key' weak.md
holds "  JUnit has no failure" grep -q 'failures="0" errors="0"' weak.xml
holds "  and the page keeps the row" grep -q 'until repaired' weak/index.html
compare_weak 3 logs --verbose >out
tells "  as does --verbose" "until repaired"
"$program" compare --preset consul --only crash,hung-disk --runs 12 --settings 1.hcl --settings 3.hcl --format json >out
holds "it is no warning beside a simulated change either" assert_comparison_json \
    "(d['judgement']['word'], d['light'], rows['hung-disk']['b']['verdict']) == ('PASS', 'green', 'weakness')"
expect "--strict does not blame the change for it" 0 compare_weak 3 logs --strict
holds "  or warn of it" judged PASS
compare_weak unsized unsized >out
holds "a doubt beside the weakness is a warning" judged WARN "(--nodes)"
expect "test still warns of the weakness" 0 "$program" test "${weak[@]}" --settings 3.hcl
tells "  and begins with it" "WARN Leader's disk hangs" "consul with 3 voters has a warning under"

# ---- what is not simulated ----

plan mine '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}}'
# Compares two settings files on mine.json. Arguments: their names without ".yaml", flags.
compare_on_scenario() { "$program" compare mine.json --settings "$1.yaml" --settings "$2.yaml" --runs 4 "${@:3}"; }
expect "a scenario's size does not hide a change of the members" 6 compare_on_scenario three one
holds "  which is named" judged UNDECIDED "initial-cluster"
expect "irrelevant differences pass with a scenario too" 0 compare_on_scenario three logs
tells "  and are counted" "changed, but not simulated: advertise-client-urls and 1 unknown key"
expect "  also as JSON" 0 compare_on_scenario three logs --format json
holds "  in the same field" jq -e '.other_changes | contains("1 unknown key")' out
expect "--nodes does not hide it either" 6 compare_etcd_settings three one "${once[@]}" --nodes 3
write_kafka_settings usual 3 2 3
write_kafka_settings fetches 3 2 3 replica.fetch.wait.max.ms=20000
expect "a relevant setting that raftsim lacks does not pass" 6 compare_kafka_settings usual fetches "${once[@]}"
holds "  and is named" judged UNDECIDED "replica.fetch.wait.max.ms"

# ---- flags that hide a change ----

write_etcd_settings slow 3 'election-timeout: 40000'
for flag in --election-timeout=2000 --set=election-timeout=2000; do
    expect "$flag does not hide a changed timeout" 6 compare_etcd_settings three slow "${once[@]}" "$flag"
    tells "  which is named" "A flag overrides the change to election-timeout."
done
compare_etcd_settings three slow "${once[@]}" --format json >out
holds "a longer warm-up is not listed as a change" assert_comparison_json "len(d['changes']) == 1"

# ---- a size that only one side states ----

echo 'election-timeout: 1000' >unsized.yaml
expect "failing at a size that was unknown before is undecided" 6 compare_etcd_settings unsized one "${once[@]}"
holds "  and names the flag" judged UNDECIDED "(--nodes)" "B may be weaker"
expect "surviving at that size passes" 0 compare_etcd_settings unsized three "${once[@]}"
tells "  with a warning" "WARN " "does not give"
expect "  which is undecided under --strict" 6 compare_etcd_settings unsized three "${once[@]}" --strict
expect "  until the flag confirms the size" 0 compare_etcd_settings unsized one "${once[@]}" --strict --nodes 1
expect "  as another size does not" 6 compare_etcd_settings unsized one "${once[@]}" --nodes 3
expect "removing the size needs to be accepted" 6 compare_etcd_settings one unsized "${once[@]}"
expect "  and then passes" 0 compare_etcd_settings one unsized "${once[@]}" --accept-change voters
tells "  with a warning, and as no improvement" "WARN " "does not give" "(--nodes)"
echo 'retry_join = ["a", "b", "c"]' >joins.hcl && echo 'bootstrap_expect = 1' >alone.hcl
expect "a size below the old lower bound is worse" 1 \
    "$program" compare --preset consul --settings joins.hcl --settings alone.hcl "${once[@]}"
echo process.roles=broker,controller >unsized.properties
echo 'services: {k: {image: kafka, environment: {KAFKA_PROCESS_ROLES: "broker,controller", KAFKA_NODE_ID: 1,
    KAFKA_CONTROLLER_QUORUM_VOTERS: "1@k:1", KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1}}}' >broker.yaml
sized=("$program" compare --preset kraft --settings unsized.properties --settings broker.yaml "${once[@]}")
expect "Kafka's assumed sizes leave a failure undecided too" 6 "${sized[@]}"
tells "  and the flag is named" "(--nodes)"
echo broker.session.timeout.ms=9000 >fragment.properties
"$program" compare --preset kraft --settings fragment.properties --settings broker.yaml "${once[@]}" >out
tells "  as is that of the replicas, if A is not a broker's whole file" "(--nodes)" "(--replicas)"
expect "  and can confirm one broker" 0 "${sized[@]}" --strict --nodes 1 --brokers 1 --replicas 1

# ---- invalid arguments ----

both=(compare --preset etcd --settings three.yaml --settings one.yaml)
refused "a preset needs two files" "--settings OLD --settings NEW" compare --preset etcd --settings one.yaml
refused "a preset excludes a scenario" "got both" "${both[@]}" mine.json
refused "the cluster's flags need a preset" "--nodes needs --preset" compare mine.json --nodes 3
for flag in --with=mine.json --matrix=seed=1,2 --until-failover; do
    refused "a preset refuses $flag" "${flag%%=*}" "${both[@]}" "$flag"
done
echo 'colour: red' >other.yaml
refused "two files without settings are refused" "no setting" compare --preset etcd --settings other.yaml --settings other.yaml
expect "a change may add the first setting" 0 compare_etcd_settings other three --runs 1
echo 'election-timeout: 1' >broken.yaml
refused "an invalid old file is named as such" "cannot simulate the old settings" \
    compare --preset etcd --settings broken.yaml --settings three.yaml

# ---- which differences count ----

expect "removing the members is not judged, although three are assumed" 6 compare_etcd_settings three other "${once[@]}"
tells "  and is named" "initial-cluster: 3 to not set"
for line in 'unsafe-no-fsync: true' 'force-new-cluster: true' 'strict-reconfig-check: false'; do
    write_etcd_settings risky 3 "$line"
    expect "$line is not judged" 6 compare_etcd_settings three risky "${once[@]}"
done
write_etcd_settings tidy 3 'max-snapshots: 9'
expect "keeping more snapshots passes" 0 compare_etcd_settings three tidy --runs 1
write_kafka_settings few-copies 3 2 3 transaction.state.log.replication.factor=1 transaction.state.log.min.isr=1
write_kafka_settings more-copies 3 2 3 transaction.state.log.replication.factor=3 transaction.state.log.min.isr=2
expect "more replicas of a topic that is not simulated pass" 0 compare_kafka_settings few-copies more-copies --runs 1
tells "  and are listed" "not simulated" transaction.state.log
expect "  fewer are not judged" 6 compare_kafka_settings more-copies few-copies "${once[@]}"

# Writes the Docker Compose file NAME.yaml for Kafka.
# Arguments: name, then the extra environment variables of each broker.
write_compose_file()
{
    local id=0 variables
    echo 'services:' >"$1.yaml"
    for variables in "${@:2}"; do
        id=$((id + 1))
        echo "  k$id: {image: kafka, environment: {KAFKA_PROCESS_ROLES: 'broker,controller', $variables}}" >>"$1.yaml"
    done
}
# Compares two Docker Compose files for Kafka. Arguments: their names without ".yaml".
compare_compose_files() { "$program" compare --preset kraft --settings "$1.yaml" --settings "$2.yaml" "${once[@]}"; }
wait='KAFKA_REPLICA_FETCH_WAIT_MAX_MS: 20000'
write_compose_file on-one "$wait" 'A: b' 'A: b'
write_compose_file on-all "$wait" "$wait" "$wait"
expect "giving every broker a setting that one had is not judged" 6 compare_compose_files on-one on-all
