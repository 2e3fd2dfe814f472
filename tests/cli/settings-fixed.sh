# Tests the settings that the model holds as constants, Kafka's rules for starting, and log stores.
. tests/cli/lib/deployments.sh

# Each of these writes a server's file. Arguments: the file, further lines.
write_broker()
{
    printf '%s\n' process.roles=broker,controller node.id=1 controller.quorum.voters=1@a:1,2@b:1,3@c:1 \
        default.replication.factor=3 min.insync.replicas=2 log.dirs=/srv "${@:2}" >"$1"
}
write_consul() { printf '%s\n' 'server = true' 'bootstrap_expect = 3' 'data_dir = "/srv"' "${@:2}" >"$1"; }
# Arguments: preset, two files, flags.
gate() { "$program" compare --preset "$1" --settings "$2" --settings "$3" --runs 1 --only crash "${@:4}"; }

write_broker a.properties
write_broker b.properties replica.fetch.backoff.ms=20000
write_broker c.properties replica.fetch.backoff.ms=20000 log.retention.hours=1
expect "a change to a fixed setting is undecided" 6 gate kraft a.properties b.properties --brokers 3
expect "  unless it is accepted" 0 gate kraft a.properties b.properties --brokers 3 --accept-change replica.fetch.backoff.ms
expect "a value that both sides share passes" 0 gate kraft b.properties c.properties --brokers 3
tells "  and is listed" "replica.fetch.backoff.ms (line 7: not simulated"
expect "test passes it too" 0 "$program" test --preset kraft --settings b.properties --brokers 3 --runs 1 --only crash
tells "  and lists it" "replica.fetch.backoff.ms (line 7: not simulated"
echo 'controller: {replicaCount: 3}' | tee a.yaml >b.yaml
echo 'overrideConfiguration: {replica: {fetch: {backoff: {ms: 9}}}}' >>b.yaml
expect "a chart may nest the parts of its name" 6 gate kraft a.yaml b.yaml
write_broker b.properties controller.quorum.auto.join.enable=true
for preset in kraft-4.1 kraft-4.3; do
    expect "a setting of Kafka 4.2 is undecided with $preset" 6 gate $preset a.properties b.properties --brokers 3
done
expect "  and passes with kraft-4.0, which lacks it" 0 gate kraft-4.0 a.properties b.properties --brokers 3

write_broker b.properties replica.fetch.backoff.ms=
refused "an empty number is refused" 'b.properties:7: invalid value for replica.fetch.backoff.ms: ""' \
    new --preset kraft --settings b.properties
expect "  by a comparison too" 2 gate kraft a.properties b.properties --brokers 3
write_broker b.properties controller.quorum.auto.join.enable=
expect "  but an empty switch is not" 0 "$program" new --preset kraft --settings b.properties
printf '%s\n' 'election-timeout: 1000' 'backend-batch-interval:' >etcd.yaml
refused "so is an empty time" "invalid value for backend-batch-interval" new --preset etcd --settings etcd.yaml

for line in replica.socket.timeout.ms=499 replica.lag.time.max.ms=499 replica.fetch.wait.max.ms=30001; do
    write_broker b.properties "$line"
    refused "Kafka does not start with $line" "b.properties:7: kraft-4.3 refuses to start" new --preset kraft --settings b.properties
done
write_broker b.properties replica.fetch.wait.max.ms=100
expect "a shorter wait allows a shorter lag limit in --set" 0 "$program" test --preset kraft --settings b.properties \
    --set replica.lag.time.max.ms=499 --runs 1 --only crash
write_broker b.properties replica.{socket.timeout,lag.time.max,fetch.wait.max}.ms=40000
reads "the wait may equal its limits" kraft b.properties "not simulated"
write_broker b.properties replica.{lag.time.max,fetch.wait.max}.ms=40000 "replica.socket.timeout.ms=\${env:LIMIT}"
reads "an unknown limit refuses nothing" kraft b.properties "not simulated"

write_consul a.hcl
for block in 'performance { rpc_hold_timeout = "1s" }' 'autopilot { server_stabilization_time = "1m" }' \
    'autopilot { last_contact_threshold = "1ms" }' 'gossip_lan { suspicion_mult = 9 }'; do
    write_consul b.hcl "$block"
    expect "Consul's $block is undecided" 6 gate consul a.hcl b.hcl
done
write_consul b.hcl 'performance { rpc_hold_timeout = "7000ms" }'
expect "the default in another unit is no change" 0 gate consul a.hcl b.hcl
write_consul b.hcl 'gossip_wan { suspicion_mult = 9 }'
expect "gossip between datacenters is not fixed" 0 gate consul a.hcl b.hcl

# Argument: Consul's log store.
test_slow_disk()
{
    write_consul b.hcl 'performance { raft_multiplier = 1 }' 'leave_on_terminate = false' "raft_logstore { backend = \"$1\" }"
    "$program" test --preset consul --settings b.hcl --runs 5 --only crash --set disk.fsync=150ms
}
expect "Consul's WAL copes with a slow disk" 0 test_slow_disk wal
expect "  but BoltDB does not" 1 test_slow_disk boltdb
expect "another log store is refused" 2 test_slow_disk rocksdb
