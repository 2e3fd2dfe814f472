# Tests that a settings file is refused if the program that reads it would refuse it, and only then.
slips=$PWD/tests/drawn/slips.py
. tests/cli/lib/deployments.sh

# Arguments: claim, preset, file, part of the message, lines of the file.
refuses()
{
    printf '%s\n' "${@:5}" >"$3"
    refused "$1" "$4" new --preset "$2" --settings "$3" --nodes 3
}
accepts()
{
    printf '%s\n' "${@:5}" >"$3"
    holds "$1" is_read "$2" "$3" "$4"
}
is_read() { "$program" new --preset "$1" --settings "$2" --nodes 3 >out 2>err && complained "$3"; }

holds "a file with one slip is refused exactly if a real parser refuses it" python3 -B "$slips" "$program" . 1 "$(few_or_all 12 1000)"

# ---- HCL ----
multiplier='performance { raft_multiplier = 2 }'
refuses "an open quote in HCL has its line and column" consul a.hcl "a.hcl:2:12: invalid HCL: this quote is not closed" \
    'server = true' 'data_dir = "/srv' "$multiplier"
cp a.hcl broken.hcl
printf '%s\n' 'server = true' "$multiplier" >good.hcl
refused "  test refuses it" "broken.hcl:2:12" test --preset consul --settings broken.hcl --nodes 3
refused "  and so does the gate" "broken.hcl:2:12" compare --preset consul --settings good.hcl --settings broken.hcl --nodes 3
refuses "  also without an ending" consul pasted "pasted:2:12" 'server = true' 'data_dir = "/srv' "$multiplier"
refuses "a missing sign does not hide the next block" consul a.hcl 'a.hcl:1:11: invalid HCL: expected "="' 'datacenter "a"' "$multiplier"
refuses "an address that Consul looks up does not make a template" consul a.hcl "a.hcl:2:7: invalid HCL" \
    'bind_addr = "{{ GetInterfaceIP \"eth0\" }}"' 'server true' "$multiplier"
accepts "HCL has comments, here-documents and spare commas" consul a.hcl "raft_multiplier = 2" \
    'server = true, /* a */ recursors = ["a",, "b",] // c' 'node_meta { a = <<-END' '  "' '  END' '}' "$multiplier"
refuses "a Nomad job must close its brackets" etcd a.nomad 'a.nomad:3:12: invalid HCL: this "[" is not closed' \
    'job "etcd" {' '  task "etcd" {' '    args = ["--election-timeout=2000"' '  }' '}'
accepts "  but may have expressions" etcd a.nomad "election-timeout = 2000" \
    'job "etcd" {' '  task "etcd" {' '    user = var.root ? "root" : lower(var.user)' '    args = ["--election-timeout=2000"]' '  }' '}'
refuses "HCL in a chart's values has its place in the file" vault a.yaml "a.yaml:8:18: invalid HCL: this quote" \
    'server:' '  ha:' '    enabled: true' '    raft:' '      enabled: true' '      config: |' '        storage "raft" {' '          path = "/srv' '        }'

# ---- JSON ----
refuses "Consul's JSON has no trailing comma" consul a.json "a.json:1:56: invalid JSON: trailing comma" \
    '{"server": true, "performance": {"raft_multiplier": 2},}'
accepts "  but may repeat a key" consul a.json "raft_multiplier = 2" '{"ui": true, "ui": true, "performance": {"raft_multiplier": 2}}'
accepts "Nomad's may have one" nomad a.json "raft_multiplier = 2" '{"server": {"enabled": true, "raft_multiplier": 2,},}'
refuses "  but no comment" nomad a.json "a.json:1:3: invalid JSON: remove this comment" '{ // slow' '"server": {"raft_multiplier": 2}}'
accepts "Vault takes HCL whatever the ending" vault a.json "performance_multiplier = 2" 'storage "raft" { performance_multiplier = 2 }'
accepts "etcd's JSON is YAML" etcd a.json "election-timeout = 2000" "{'name': m1, # slow" '"election-timeout": 2000,}'
refuses "a YAML file is never read as properties" kraft a.yaml ": invalid YAML" 'node.id: 1' 'min.insync.replicas=2'
accepts "  but without an ending, the text decides" kraft pasted "min.insync.replicas = 2" 'node.id: 1' 'min.insync.replicas=2'
printf '%s\n' '{"cluster": {"nodes": 3,}, // three' '"duration": "1s",}' >scenario.json
expect "a scenario keeps comments and trailing commas" 0 "$program" run scenario.json

# ---- TOML and scripts ----
ticks='raft-election-timeout-ticks = 12'
refuses "a header of TOML must be closed" tikv a.toml 'a.toml:1:1: invalid TOML: this "[" is not closed' '[raftstore' "$ticks"
refuses "  and unique" tikv a.toml "a.toml:3:1: invalid TOML: this table is already defined" '[raftstore]' "$ticks" '[raftstore]'
refuses "a script must close its quotes" etcd a.sh "a.sh:1:13: invalid shell script: this quote" 'etcd --name "a --election-timeout=2000'
refuses "  also a pasted command" etcd pasted "pasted:1:13" 'etcd --name "a --election-timeout=2000'
mkdir cluster
echo 'election-timeout: 2000' >cluster/etcd.yaml
echo 'run --initial-cluster "a=http://a:2380' >cluster/start.sh
refused "  and a script in a folder" "start.sh:1:23" new --preset etcd --settings cluster --nodes 3
rm cluster/start.sh
echo 'election-timeout: 9000' | gzip | tee cluster/etcd.log.gz >cluster/etcd.yaml.bak.gz
reads "a folder's backups and logs are skipped in gzip too" etcd cluster "(read etcd.yaml): election-timeout = 2000 (etcd.yaml:1); skipped etcd.yaml.bak.gz$"

# ---- tolerant syntaxes: preset, file, lines ----
while IFS='|' read -r preset name first second; do
    accepts "$name is not checked" "$preset" "$name" "settings from" "$first" "$second"
    refuses "  but for conflict markers" "$preset" "$name" "$name:2:1: this is a merge conflict marker" \
        "$first" '<<<<<<< HEAD' "$second" ======= '>>>>>>> topic'
done <<'END'
mongodb|a.js|var tries = 1 + 2;|rs.initiate({settings: {electionTimeoutMillis: 5000}})
nats|nats.conf|jetstream {store_dir: /srv}|port: 4222
tikv|a.ini|[raftstore]|raft-base-tick-interval = 2s
consul|a.tf|count = length(var.hosts)|performance { raft_multiplier = 2 }
consul|a.hcl.j2|retry_join = {{ hosts }}|performance { raft_multiplier = 2 }
consul|b.hcl|retry_join = ${HOSTS}|performance { raft_multiplier = 2 }
etcd|a.service|Description=etcd's (first|ExecStart=etcd --election-timeout=2000
etcd|a.env|ETCD_ELECTION_TIMEOUT=2000|OWNER=Ann (it's hers
etcd|Dockerfile|LABEL note=(a|ENV ETCD_ELECTION_TIMEOUT=2000
kraft|a.properties|node.id=1|log.dirs="/srv
END
accepts "a title's underline is no conflict marker" etcd a.sh "election-timeout = 2000" \
    'cat <<END' Cluster ======= END 'etcd --election-timeout=2000'

# ---- members ----
refuses "etcd's members need their own URLs" etcd a.yaml "a.yaml:2:52: initial-cluster has the address http://b:2380 twice" \
    'name: a' 'initial-cluster: a=http://a:2380,b=http://b:2380,c=http://b:2380'
accepts "  but may share a host, or have two" etcd a.yaml "3 voters" \
    'name: a' 'initial-cluster: a=http://a:2380,a=https://a:2380,b=http://a:238,c=http://a:23800'
accepts "  and a variable's value is unknown" etcd a.sh "election-timeout = 2000" \
    "etcd --election-timeout=2000 --initial-cluster a=http://\$(next):2380,b=http://\$(next):2380"
refuses "so do Kafka's voters" kraft a.properties "address a:9093 twice" 'controller.quorum.voters=1@a:9093,2@a:9093,3@c:9093'
refuses "and MongoDB's members" mongodb a.js "address a:1 twice" 'rs.initiate({members: [{_id: 0, host: "a:1"}, {_id: 1, host: "a:1"}]})'
server() { echo "<server><id>$1</id><hostname>$2</hostname><port>9234</port></server>"; }
refuses "and Keeper's" keeper a.xml "a.xml:3:29: raft_configuration has the address a:9234 twice" \
    '<clickhouse><keeper_server><raft_configuration>' "$(server 1 a)" "$(server 2 a)" '</raft_configuration></keeper_server></clickhouse>'

# ---- misspelled settings: preset, file, text, the right name ----
while IFS='|' read -r preset name text right; do
    refuses "$text is a typo" "$preset" "$name" "did you mean \"$right\"?" "$text"
done <<'END'
etcd|a.yaml|election-timout: 2500|election-timeout
etcd|a.sh|etcd --heartbeat-intervall=200|heartbeat-interval
k3s|a.yaml|etcd-arg: [election-timout=2500]|election-timeout
kraft|a.env|KAFKA_CFG_MIN_INSYNC_REPLICA=2|KAFKA_CFG_MIN_INSYNC_REPLICAS
kraft|a.yaml|{kind: Kafka, spec: {kafka: {config: {min.insync.replica: 2}}}}|min.insync.replicas
consul|a.json|{"leave_on_terminat": true}|leave_on_terminate
tikv|a.toml|raftstore.raft-heartbeat-tick = 3|raftstore.raft-heartbeat-ticks
mongodb|a.js|rs.initiate({settings: {electionTimeoutMilis: 5000}})|electionTimeoutMillis
redpanda|a.yaml|redpanda: {election_timout_ms: 5000}|election_timeout_ms
consul|a.hcl|bootstrap_expct = 3|bootstrap_expect
consul|a.sh|consul agent -server -bootstrap-expct=3|bootstrap-expect
consul|a.yaml|server: {extraConfig: '{"bootstrap_expct": 3}'}|bootstrap_expect
nomad|a.hcl|server { bootstrap_expct = 3 }|bootstrap_expect
etcd|a.yaml|initial-clustr: a=http://a:2380|initial-cluster
etcd|a.env|ETCD_INITIAL_CLUSTR=a=http://a:2380|ETCD_INITIAL_CLUSTER
kraft|a.properties|controller.quorum.voter=1@a:9093|controller.quorum.voters
kraft|a.env|KAFKA_PROCESS_ROLE=broker|KAFKA_PROCESS_ROLES
tikv|a.toml|replication = { max-replica = 5 }|max-replicas
tikv|a.yaml|server_configs: {pd: {replication.max-replica: 5}}|replication.max-replicas
redpanda|a.yaml|redpanda: {default_topic_replication: 3}|default_topic_replications
cockroachdb|a.sql|ALTER RANGE default CONFIGURE ZONE USING num_replcas=5;|num_replicas
mongodb|a.js|rs.initiate({members: [{host: "a"}, {host: "b"}, {host: "c", arbiterOny: true}]})|arbiterOnly
cockroachdb|a.sql|ALTER RANGE default CONFIGURE ZONE USING num_replcas = 5;|num_replicas
tikv|a.sh|pd-ctl config set max-replica 5|max-replicas
nats|a.json|{"name": "a", "subjects": ["a"], "num_replica": 3}|num_replicas
mongodb|a.js|rs.initiate({members: [{host: "a"}, {host: "b"}, {host: "c", arbiter_only: true}]})|arbiterOnly
mongodb|a.js|rs.add({host: "c:27017", "priorty": 0})|priority
mongodb|a.js|cfg.members[2].arbiterOny = true|arbiterOnly
keeper|a.xml|<raft_configuration><server><can_become_leadr>false</can_become_leadr></server></raft_configuration>|can_become_leader
kraft|producer.properties|request.timout.ms=5000|request.timeout.ms
kraft|application.yml|spring: {kafka: {producer: {properties: {delivery.timout.ms: 5000}}}}|delivery.timeout.ms
END
refuses "a typo has its line and column" etcd a.sh 'a.sh:2:5: unknown setting "election-timout"' $'etcd \\' '  --election-timout=2500'
accepts "a short name is only listed" etcd a.yaml "not used: pre-vot " 'data-dir: /srv' 'pre-vot: true'
accepts "a script's own variable may have any name" etcd a.sh "election-timeout = 2000" 'ELECTION_TIMEOUTS=3' 'etcd --election-timeout=2000'
accepts "so may another program's flag" etcd a.sh "election-timeout = 2000" 'probe --election-timeouts=3' 'etcd --election-timeout=2000'
accepts "a real setting with a similar name is no typo" consul a.hcl "raft_multiplier = 2" 'autopilot { max_trailing_logs = 250 }' "$multiplier"
refuses "a typo in a ConfigMap's client has its line and column" kraft a.yaml 'a.yaml:5:5: unknown setting "request.timout.ms"' \
    'kind: ConfigMap' 'data:' '  producer.properties: |' '    acks=1' '    request.timout.ms=5000'
accepts "real keys that resemble a size are no typos" etcd a.sh "election-timeout = 2000" 'ETCD_INITIAL_CLUSTERS=a=http://a:2380' \
    'etcd --election-timeout=2000 --initial-cluster-state=new --initial-cluster-token=a --discovery-key=a' 'echo "${ETCD_INITIAL_CLUSTERS}"'
accepts "nor are other programs' keys in the same manifest" tikv a.yaml "max-replicas" 'kind: TidbCluster' 'metadata: {name: db}' \
    'spec: {tikv: {replicas: 3, maxReplicas: 4}, pd: {config: {replication: {max-replicas: 3, min-replicas: 1}}}}' --- \
    'kind: Deployment' 'metadata: {name: scaler}' 'spec: {containers: [{image: scaler, args: [--max-replica=9]}]}'
accepts "nor are the names of hosts" mongodb a.js "electionTimeoutMillis = 5000" \
    'rs.initiate({settings: {electionTimeoutMillis: 5000}})' 'rs.add("priority1:27017")' 'rs.add("db.priority2:27017")'
accepts "nor are a client's other keys" kraft producer.properties "acks = 1" acks=1 metadata.max.idle.ms=9000 socket.timeout.ms=9000 \
    fetch.max.bytes=9000 transaction.timeout.ms=9000

# ---- files of other systems ----
write_kafka_settings server 3 2 3
refused "Kafka's file is named as such" "looks like a file for Kafka; use the preset kraft" new --preset etcd --settings server.properties
holds "  without advice to mark it" test "$(grep -c 'raftsim: defaults' err)" -eq 0
refused "  also by the gate" "looks like a file for Kafka" compare --preset etcd --settings server.properties --settings server.properties --nodes 3
write_etcd_settings etcd 3
refused "etcd's file is named too" "use the preset etcd" test --preset kraft --settings etcd.yaml
refuses "a file of no known system still gets that advice" etcd a.yaml "raftsim: defaults" 'image: mine'
