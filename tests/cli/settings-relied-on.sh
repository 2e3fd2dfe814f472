# Tests the real settings whose defaults presets rely on, RabbitMQ's size, and voters that no server runs.
. tests/cli/lib/deployments.sh

# Arguments: preset, file, fault, flags.
try() { "$program" test --preset "$1" --settings "$2" --only "$3" --runs 2 --format json "${@:4}"; }
# Arguments: preset, two files, flags.
gate() { "$program" compare --preset "$1" --settings "$2" --settings "$3" --runs 1 --only crash "${@:4}"; }
# Checks a jq condition on the row of a fault. Arguments: fault, condition.
row_has() { json_has ".rows[] | select(.keys.fault == \"$1\") | $2"; }

# ---- handovers ----

roll() { try "$1" "$2" rolling-restart --nodes 3 --objective 'failover_ms<=3s'; }
for row in 0s:1 800ms:1 10s:0 1m:0; do
    printf '%s\n' '[server]' "graceful-shutdown-timeout = \"${row%:*}\"" >tikv.toml
    expect "TiKV's roll with a graceful-shutdown-timeout of ${row%:*} exits with ${row#*:}" "${row#*:}" roll tikv tikv.toml
done
for row in false:1 true:0; do
    printf '%s\n' 'setParameter:' "  enableElectionHandoff: ${row%:*}" >mongod.conf
    expect "MongoDB's roll with enableElectionHandoff ${row%:*} exits with ${row#*:}" "${row#*:}" roll mongodb mongod.conf
done

# ---- guards ----

echo nacos.core.protocol.raft.data.election_timeout_ms=6000 >a.properties
for row in max_election_delay_ms=30000:6 election_heartbeat_factor=1:6 sync=false:6 max_election_delay_ms=1000:0 \
    max_body_size=1048576:0 sync_meta=false:0; do
    echo "nacos.core.protocol.raft.data.${row%:*}" | cat a.properties - >b.properties
    expect "adding Nacos's ${row%:*} exits with ${row#*:}" "${row#*:}" gate nacos a.properties b.properties --nodes 3
done
printf '%s\n' '[raftstore]' 'prevote = true' >a.toml
for row in 'unsafe-disable-check-quorum = true:6' 'apply-pool-size = 4:0'; do
    echo "${row%:*}" | cat a.toml - >b.toml
    expect "adding TiKV's ${row%:*} exits with ${row#*:}" "${row#*:}" gate tikv a.toml b.toml --nodes 3
done
echo 'election-interval = "3s"' >a.toml
for row in 60:6 3:0; do
    echo "lease = ${row%:*}" | cat a.toml - >b.toml
    expect "a PD lease of ${row%:*} s exits with ${row#*:}" "${row#*:}" gate pd a.toml b.toml --nodes 3
done

# ---- a broker's registration ----

limit=initial.broker.registration.timeout.ms
plan late '{"duration": "130s", "topics": [{"name": "mail", "partitions": 1, "replication_factor": 1}],
    "cluster": {"nodes": ["c1", "b1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.1"}},
    "timeline": [{"at": "0s", "do": "isolate", "node": "b1", "for": "90s"}]}'
exits() { "$program" run late.json --format json "$@" >out; json_has 'any(.harms[]; .name == "replica-out-of-sync")'; }
stays() { ! exits "$@" && json_has '.harms'; }
holds "a broker that is cut off for 90 s gives up registering" exits
write_kafka_settings long 3 2 3 $limit=120000
echo $limit=120000 >limit.properties
holds "  but not with a longer limit in its file" stays --settings limit.properties
refused "a limit of 0 is refused" "above 0" run late.json --set elector.registration=0s
write_kafka_settings usual 3 2 3
expect "raising the limit passes" 0 gate kraft usual.properties long.properties --brokers 3
expect "lowering it is undecided if no run reaches it" 6 gate kraft long.properties usual.properties --brokers 3
expect "  unless it is accepted" 0 gate kraft long.properties usual.properties --brokers 3 --accept-change $limit

# ---- RabbitMQ ----

# Arguments: file, lines of the spec.
write_rabbits()
{
    printf '%s\n' 'apiVersion: rabbitmq.com/v1beta1' 'kind: RabbitmqCluster' 'metadata: {name: jobs}' spec: "${@:2}" >"$1"
}
write_rabbits two.yaml '  replicas: 2'
write_rabbits three.yaml '  replicas: 3'
write_rabbits newer.yaml '  replicas: 3' '  image: rabbitmq:4.2'
write_rabbits unset.yaml '  image: rabbitmq:4.2'
write_rabbits five.yaml '  replicas: 5'
expect "a RabbitmqCluster of two fails a crash" 1 try rabbitmq two.yaml crash
expect "  and a silent leader" 1 try rabbitmq-silent two.yaml pause
expect "one of three passes, with nothing assumed about its size" 0 try rabbitmq three.yaml crash --strict
expect "one without replicas has a single server" 1 try rabbitmq unset.yaml crash
reads "one of five has queues of three members" rabbitmq five.yaml "among 5 servers"
expect "shrinking it fails" 1 gate rabbitmq three.yaml two.yaml --runs 10
expect "a new image passes" 0 gate rabbitmq three.yaml newer.yaml

# ---- voters that no server runs ----

# Writes a Compose file of combined Kafka nodes. Arguments: file, voters, services.
write_services()
{
    echo services: >"$1"
    for id in $(seq "$3"); do
        printf '%s\n' "  kafka$id:" '    image: apache/kafka:4.1.0' "    volumes: [\"/srv/$id:/data\"]" '    environment:' \
            "      KAFKA_NODE_ID: $id" '      KAFKA_PROCESS_ROLES: broker,controller' '      KAFKA_LOG_DIRS: /data' \
            "      KAFKA_CONTROLLER_QUORUM_VOTERS: $(seq -s, "$2" | sed 's/[0-9]/&@kafka&:9093/g')" \
            '      KAFKA_DEFAULT_REPLICATION_FACTOR: 3' '      KAFKA_MIN_INSYNC_REPLICAS: 2' >>"$1"
    done
}
loses_quorum='.verdict == "undecided" and (.details | contains("one crash loses the quorum"))'
write_services short.yaml 5 3
expect "five voters on three services are undecided" 6 try kraft short.yaml crash --only loss
holds "  a crash could cost the quorum" row_has crash "$loses_quorum"
holds "  but packet loss stops no voter" row_has loss '.verdict == "survived"'
expect "--nodes does not start the missing voters" 6 try kraft short.yaml crash --nodes 5
holds "  so the crash is still undecided" row_has crash "$loses_quorum"
sed 's/4\.1\.0/4.1.1/' short.yaml >upgraded.yaml
expect "  but a harmless change passes" 0 gate kraft short.yaml upgraded.yaml --nodes 5
write_services spare.yaml 5 4
expect "four of five voters survive one crash" 0 try kraft spare.yaml crash --nodes 5
printf '%s\n' 'kind: StatefulSet' 'metadata: {name: etcd}' 'spec:' '  replicas: 2' \
    '  template: {spec: {containers: [{name: etcd, image: etcd, args: ["--initial-cluster=a=http://a:1,b=http://b:1,c=http://c:1"]}]}}' >etcd.yaml
expect "three etcd members in two pods are undecided" 6 try etcd etcd.yaml crash --nodes 3
holds "  for the same reason" row_has crash "$loses_quorum"

# ---- Keeper's follower that is behind ----

plan behind '{"duration": "60s", "objectives": {"convergence_ms": "<= 7s"},
    "cluster": {"nodes": 3, "raft": {"preset": "keeper", "election_timeout": ["3s", "3500ms"]},
                "overrides": {"n2": {"start": {"log": [1]}}, "n3": {"start": {"log": [1]}}}}}'
noted='any(.notes[]; .name == "starts-in-older-term")'
"$program" sweep behind.json --runs 100 --format json >out
holds "a Keeper node that starts in an older term gets a note" json_has "$noted"
expect "in the same term, it spoils several elections" 1 "$program" sweep behind.json --runs 100 --format json \
    --set cluster.overrides.n1.start.term=1
holds "  without the note" json_has "$noted | not"
