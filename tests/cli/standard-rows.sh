# Tests what the rows of `test --preset` claim, and how --only and --skip choose them.
. tests/cli/lib/deployments.sh
# Runs some standard faults, and prints JSON. Arguments: preset, faults, flags.
rows() { "$program" test --preset "$1" --only "$2" --runs 2 --format json "${@:3}"; }
# Succeeds if a jq condition holds for a row of the last output. Arguments: fault, condition.
row() { jq -en --arg fault "$1" "input.rows[] | select(.keys.fault == \$fault) | $2" out; }

# ---- outages that last until the repair ----

for metric in client.wait_ms failover_ms failover.total_ms convergence_ms outage.longest_ms; do
    expect "Nomad's hung leader meets no limit on $metric" 1 rows nomad hung-disk --objective "$metric<=1h"
done
holds "  and has no failover time" row hung-disk '.until_repaired and .failover.p50_until_repaired and .length_ms == 70000'
expect "requests that only the repair saved count as failed" 1 rows vault pause --objective 'client.failed_share<=10%'
expect "  and meet no limit on latency" 1 rows etcd pause --client-timeout 120s --objective 'request.latency_ms<=1h'
expect "a wait that the returning node causes did not last until the repair" 0 \
    "$program" test --preset etcd-3.4 --only rejoin --seeds 3..3 --objective 'client.wait_ms<=1h'
expect "without pre-vote, shorter timeouts do not fail for the terms of an isolated node" 0 rows consul-1.19 partition --raft-multiplier 1
expect "without an objective, a hung disk is a weakness" 0 "$program" test --preset nomad --only hung-disk,crash --runs 2
holds "  whose cells say so" said "^leader's disk hangs .* until repaired .* until repaired"
holds "  in 80 columns" fits
tells "  beside the fault's length and the client" "A fault lasts 70 s" "--client-timeout"
"$program" new --preset nomad --nodes 3 --fault hung-disk |
    jq '.strict = false' >hung.json
expect "one run of that row misses the limit too" 1 "$program" run hung.json --objective 'failover_ms<=1h'
tells "  for the same reason" "failover_ms: until repaired"
"$program" sweep hung.json --runs 2 --store hung.db >/dev/null
for metric in client.wait_ms failover_ms failover.outage_ms; do
    expect "so do stored runs, for $metric" 1 "$program" merge hung.db --objective "$metric<=1h"
done
expect "a fault whose length is meant has a failover time" 0 \
    "$program" run hung.json --set 'timeline[0].until_repaired=false' --objective 'failover_ms<=1h'
for objective in 'request.latency_ms<=1h' 'client.failed_share<=1%'; do
    expect "records that only the repair saved miss $objective" 1 rows kraft hung-disk --objective "$objective"
done
expect "a client whose only node lost power meets no limit" 1 rows etcd zone:a --zones 3 --client one --objective 'client.wait_ms<=1h'
expect "shorter timeouts do not make the usual stalls a failure" 0 rows consul slow-disk --raft-multiplier 1
expect "an election that outlasts the fault is not survived" 1 rows etcd pause --election-timeout 50000 --runs 12

# ---- clients and churn ----

expect "requests that fail at a cut-off follower fail no wait" 0 rows etcd rejoin,crash --strict --objective 'client.wait_ms<=4s'
holds "  but are shown" row rejoin '.failed_share.p50 > 0.2'
holds "  and begin no term" row rejoin '.new_terms == 0'
holds "  unlike a crash" row crash '.new_terms == 1'
expect "they fail an objective on requests" 1 rows etcd rejoin --objective 'client.failed_share<=5%'
expect "a crashed controller" 0 rows kraft controller-crash
holds "  has churn" row controller-crash '.new_terms >= 1'

# ---- what a preset does not know ----

expect "RabbitMQ passes" 0 rows rabbitmq crash,pause,hung-disk
holds "  without a claim about pauses" row pause '.verdict == "not tested" and .failover.p50_ms == null'
holds "  and the headline says so" jq -e '(.headline | contains("not tested")) and .evidence and (.notes | length > 0)' out
expect "a lost quorum is judged anyway" 1 rows rabbitmq pause --nodes 2
expect "a wait that leaves out a lease meets no objective" 6 rows cockroachdb-22.2 crash --objective 'client.wait_ms<=1m'
expect "NATS survives a power loss" 0 rows nats power
holds "  but its data is not called kept" row power '.data_lost == null'

# ---- settings, and the rows that show them ----

write_kafka_settings isr1 3 1 3
expect "min ISR 1 fails when a second broker does" 1 rows kraft second-failure --settings isr1.properties
holds "  by losing data" row second-failure .data_lost
write_kafka_settings slow-isr1 3 1 3 replica.lag.time.max.ms=45000 broker.session.timeout.ms=45000
expect "  whatever its timeouts" 1 rows kraft second-failure --settings slow-isr1.properties
write_kafka_settings unclean 3 2 3 unclean.leader.election.enable=true
expect "so do unclean elections" 1 rows kraft second-failure --settings unclean.properties
sed 's/=broker/=broker,controller/; s/node.id=4/node.id=1/; s/insync.replicas=1/insync.replicas=2/' isr1.properties >combined.properties
expect "min ISR 2 keeps the data, also on combined nodes of Kafka 3.9" 0 rows kraft-3.9 second-failure --settings combined.properties --runs 20
expect "a change of the consumer suits rows without one" 0 rows kraft second-failure --set 'clients[1].consume.until=100s'
write_kafka_settings lag 3 2 3 replica.lag.time.max.ms=120000
expect "a long replica lag fails on a follower's hung disk" 1 rows kraft follower-hung-disk --settings lag.properties
holds "  which exercises it" jq -e '.not_judged == []' out
expect "without that row" 0 rows kraft controller-crash --settings lag.properties
holds "  the setting is listed as not tested" jq -e '[.not_judged[].name] == ["replica.lag.time.max.ms"]' out
write_etcd_settings snapshots 3 'snapshot-count: 5000' 'snapshot-catchup-entries: 9000' 'election-timeout: 1500'
expect "settings of snapshots" 0 rows etcd crash --settings snapshots.yaml
holds "  are listed too" jq -e '[.not_judged[].name] | sort == ["snapshot-catchup-entries", "snapshot-count"]' out
expect "rows beyond the redundancy pass a limit on waits, even strictly" 0 \
    rows kraft second-failure,full-restart,controller-crash --strict --objective 'client.wait_ms<=2s'
holds "  and give the time to recover" row full-restart '.recovery_ms.max > 2000'
expect "an objective on the recovery applies to them" 1 rows etcd crash,full-restart --objective 'failover_ms<=1m' --objective 'fault.recovery_ms<=10ms'
expect "  and can be met" 0 rows etcd crash,full-restart --objective 'failover_ms<=1m' --objective 'fault.recovery_ms<=1m'
expect "min ISR 1 passes without the row that shows it" 0 rows kraft controller-crash --settings isr1.properties
holds "  but is listed as not tested" jq -e 'any(.not_judged[]; .name == "min.insync.replicas")' out
expect "they fail if the cluster does not recover" 1 rows etcd full-restart --set 'chaos=[{"every": "36s", "do": "crash", "node": "majority"}]'

expect "of several failed rows" 1 "$program" test --preset etcd --together 2 --storage ephemeral --only together,lost-disks --quick
holds "  the one that lost data gives the reason" judged FAIL "lost acknowledged data"

# ---- --only and --skip ----

expect "a skipped weakness passes strictly" 0 "$program" test --preset nomad --runs 1 --strict --skip '*-disk' --junit junit.xml
tells "  and is listed" "Skipped slow-disk, hung-disk, follower-hung-disk"
holds "  in JUnit too" test "$(xmllint --xpath 'count(//testcase[@name="hung-disk"]/skipped)' junit.xml)" = 1
expect "zone stands for all zones" 0 rows etcd zone --zones 3 --skip zone:b
holds "  except those skipped" jq -e '[.rows[] | select(.runs > 0).keys.fault] == ["zone:a", "zone:c"]' out
refused "a mistyped fault" 'did you mean "hung-disk"' test --preset etcd --skip hung-dsk
refused "a choice that tests nothing" "needs --zones" test --preset etcd --only zone
refused "an objective that no row would judge" "applies to none" test --preset etcd --only full-restart --objective 'failover_ms<=1s'
refused "a comparison of scenarios has no rows" "need --preset" compare hung.json --skip crash
mkdir suite
echo '{"name": "calm", "duration": "5s", "cluster": {"nodes": 3}}' >suite/good.json
echo '{"duration": "5s", "cluster": {"nodes": 3}, "expect": {"leaders.count": "== 9"}}' >suite/bad.json
echo '{' >suite/broken.json
expect "a suite skips scenarios by their files' names" 0 "$program" test suite --skip bad,broken
tells "  and lists them" "Skipped on request: bad.json, broken.json"
expect "  or chooses one by its own" 0 "$program" test suite --only calm
expect "  and still fails on the rest" 1 "$program" test suite --skip broken
refused "a mistyped scenario" 'did you mean "calm"' test suite --only clam
refused "skipping every scenario" "every scenario would be skipped" test suite --skip '*'

# ---- rows as lines of JSON ----

same_rows() { jq -es --slurpfile all all.json 'map(select(.event == "row") | del(.event, .page, .scenario)) == $all[0].rows and last.judgement == $all[0].judgement' out; }
rows nomad crash,hung-disk >all.json
expect "--format jsonl prints a line for each row" 0 rows nomad crash,hung-disk --format jsonl
holds "  with the verdicts of --format json" same_rows
rows etcd rejoin,hung-disk --objective 'failover_ms<=9s' >all.json
expect "  also if only a later row measures the objective" 0 rows etcd rejoin,hung-disk --objective 'failover_ms<=9s' --format jsonl
holds "  so that the earlier row must wait" same_rows
expect "--format jsonl needs --preset" 2 "$program" test --format jsonl

# ---- a slower row that passes ----

echo 'initial-cluster: a=http://a:2380,b=http://b:2380,c=http://c:2380' >"$folder/three.yaml"
sed 's|$|,d=http://d:2380|' "$folder/three.yaml" >"$folder/four.yaml"
# Arguments: two names of files, flags.
compare_files() { "$program" compare --preset etcd --settings "$folder/$1.yaml" --settings "$folder/$2.yaml" "${@:3}"; }
expect "a change of size passes on two runs" 0 compare_files four three --only crash --runs 2
holds "  which cannot confirm that it is slower" judged WARN "B may be slower" "needed to confirm"
echo 'pre-vote: false' >"$folder/off.yaml"
echo 'pre-vote: true' >"$folder/on.yaml"
expect "pre-vote passes, because it repairs a row" 0 compare_files off on --nodes 3 --rtt 200ms --runs 20 --only crash,rejoin
holds "  and its extra round trip is confirmed" judged WARN "B is slower"
