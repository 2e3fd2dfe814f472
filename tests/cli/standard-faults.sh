# Tests `test --preset`: its terminal output, the files that it writes, and its errors.
. tests/cli/lib/deployments.sh
write_etcd_settings three 3
write_etcd_settings two 2
# Run raftsim from PATH, because a long path would wrap the printed commands.
PATH=${program%/*}:$PATH
# Runs the standard faults on the kubeadm preset. Arguments: flags.
test_etcd() { raftsim test --preset kubeadm --runs 3 "$@"; }
# Runs the standard faults on the kraft preset. Arguments: flags.
test_kafka() { "$program" test --preset kraft --runs 1 "$@"; }
# Prints the flag that selects the fault which a claim is about. `make release-check` runs all faults.
only() { echo "--only=$(few_or_all "$1" '*')"; }
# Succeeds if the first ten lines of output contain the given text.
first_lines_contain() { sed '/^$/q' out | head -n 16 | tr -s ' \n' ' ' | grep -F -- "$1"; }
# Succeeds if a jq condition is true. Arguments: condition, file (default: the last output).
json_satisfies() { jq -e "$1" "${2:-out}"; }

expect "three voters survive the standard faults" 0 test_etcd --settings three.yaml
tells "  and the answer says what was read and assumed" "voters 3 read: initial-cluster, line 2" "Assumed zones: none"
holds "  in 80 columns" fits
holds "  on one screen" test "$(wc -l <out)" -le 40
holds "  with the reason why failed requests can pass" says "The client keeps asking a faulty node, so some requests fail"
objective=$(test_etcd --settings three.yaml -v | grep -o "client.wait_ms<=[0-9a-z]*")
expect "  and the objective that it suggests is met" 0 test_etcd --settings three.yaml --objective "$objective"

# ---- flawed clusters ----

expect "two voters fail" 1 test_etcd --settings two.yaml
holds "  and the first lines say why" first_lines_contain "With 2 voters, no quorum is left"
holds "  on one screen" test "$(wc -l <out)" -le 52
expect "three voters in two zones fail" 1 test_etcd --zones 2 "$(only zone)"
holds "  and the first lines say why" first_lines_contain "Zone a holds 2 of 3 voters"
expect "an election timeout below the round trip fails" 1 test_etcd --election-timeout 500 --rtt 700ms "$(only crash)"
holds "  and the first lines say why" first_lines_contain "is not above the round trip"
write_kafka_settings no-spare 2 2 3
expect "a replication factor equal to min ISR fails" 1 test_kafka --settings no-spare.properties "$(only crash)"
holds "  and the first lines say why" first_lines_contain "With replication factor 2 and min ISR 2"
write_kafka_settings one-offsets 3 1 1
expect "one offsets replica fails" 1 test_kafka --settings one-offsets.properties "$(only crash)"
holds "  and the first lines say why" first_lines_contain "The offsets topic has 1 replica"

expect "the JSON has the same verdict" 1 test_etcd --settings two.yaml --format json
holds "  and a command for each failed row" json_satisfies 'all(.rows[] | select(.verdict == "failed"); .replay | contains("explain"))'
why=$(jq -r '.rows[0].replay' out)
eval "$why --runs 1" >out 2>err
tells "  which explains the harm" "a cluster of 2 voters, which cannot survive any failure"

# ---- values that the settings file omits ----

echo 'election-timeout: 1000' >timers.yaml
expect "a file without members is undecided" 6 test_etcd --settings timers.yaml
holds "  and the first lines say so" first_lines_contain "does not give the number of voters (--nodes)"
printf 'server {\n  bootstrap_expect = 3\n}\nleave_on_terminate = true\n' >nomad.hcl
expect "a file without timers" 0 "$program" test --preset nomad --settings nomad.hcl --runs 1 --format json "$(only crash)"
holds "  is not given as their source" json_satisfies '.cluster[] | select(.name == "timers") | .origin == "assumed"'
for id in 1 2 3; do
    echo "  k$id: {image: kafka, volumes: [k$id:/data], environment: {KAFKA_PROCESS_ROLES: 'broker,controller', KAFKA_LISTENERS: 'A://:1'}}"
done | sed '1i services:' >compose.yaml
expect "containers without a replication factor get Kafka's default, and fail" 1 test_kafka --settings compose.yaml "$(only crash)"
holds "  with the way to state another" first_lines_contain "set --replicas"
expect "  which survives any single fault" 0 test_kafka --settings compose.yaml --replicas 3 --skip second-failure
printf 'process.roles=broker,controller\ncontroller.quorum.voters=1@a:1\nmin.insync.replicas=2\ndefault.replication.factor=3\n' >alone.properties
expect "one controller fails" 1 test_kafka --settings alone.properties --format json "$(only hung-disk)"
holds "  and its hung disk is not blamed on the system" json_satisfies '.rows[] | select(.keys.fault == "hung-disk") | .verdict == "failed"'

# ---- known weaknesses of a system, which fail only with --strict ----

# Runs the standard faults on the consul preset. Arguments: flags.
test_consul() { "$program" test --preset consul --runs 2 "$@"; }
expect "Consul's leader with a hung disk does not fail the gate" 0 test_consul
holds "  but is shown first" judged WARN "disk hangs"
expect "  it fails with --strict" 1 test_consul --strict "$(only hung-disk)"
expect "  and if it misses an objective" 1 test_consul --objective 'client.wait_ms<=30s' "$(only hung-disk)"
expect "a stuck partition leader misses an objective on failovers" 1 test_kafka --objective 'failover_ms<=20s' "$(only hung-disk)"
tells "  although it has no failover" "failover_ms: until repaired"
expect "two limits on one metric both apply" 1 test_etcd --objective 'client.wait_ms<=20s' --objective 'client.wait_ms<=1s' "$(only crash)"
printf 'default.replication.factor=3\noffsets.topic.replication.factor=2\n' >no-min-isr.properties
expect "an assumed min ISR lets two offsets replicas survive a fault" 0 test_kafka --settings no-min-isr.properties --nodes 3 --skip second-failure

# ---- files ----

expect "the page, the summary and JUnit are written" 1 test_etcd --settings two.yaml --objective 'client.wait_ms<=9s' \
    --out page --summary summary.md --junit junit.xml
holds "  the page has the chart of the objective, which is that of the waits" test "$(grep -c '<figure' page/index.html)" -eq 1 -a -s page/waits.dat
holds "  and links each tested row to a run" test "$(grep -o 'runs/fault-[a-z-]*-seed[0-9]*.html' page/index.html |
    sort -u | (cd page && xargs ls) | sed 's/-seed.*//' | sort -u | wc -l)" -eq "$(jq '[.rows[] | select(.runs > 0)] | length' page/results.json)"
expect "  whose scenario is saved, and fails too" 1 "$program" run page/runs/fault-crash.json
holds "  the summary has the table" grep -q '^| leader crashes | FAIL' summary.md
holds "  the JUnit report is valid" xmllint --noout --schema "$OLDPWD/tests/junit.xsd" junit.xml
holds "  and has a failure for the crash" test "$(xmllint --xpath 'count(//testcase[@name="crash"]/failure)' junit.xml)" = 1
holds "  and skips the zone" test "$(xmllint --xpath 'count(//testcase[@name="zone"]/skipped)' junit.xml)" = 1
expect "a later test replaces the page" 0 test_etcd --out page "$(only crash)"
holds "  and removes the chart of the old objective" test ! -e page/objective-1.svg
echo ' ' >>page/runs/fault-crash.json
refused "  but not a scenario that was edited" "fault-crash.json" test --preset etcd --out page
expect "a report that cannot be written has its own status" 74 test_etcd --junit /dev/full "$(only crash)"

refused "a preset excludes scenarios" "got both" test --preset etcd three.yaml
refused "the cluster's size cannot be changed behind the headline" "cannot change" test --preset etcd --set cluster.nodes=2
refused "nor can its replicas" "use --replicas" test --preset kraft --set replication.factor=1
refused "etcd has no replicas" "has no partition elector" test --preset etcd --replicas 3
refused "more replicas than brokers" "--replicas: expected at most 3" test --preset kraft --brokers 3 --replicas 4
