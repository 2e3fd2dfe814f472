# Tests that a command or statement sets a size or a role only if raftsim knows its verb and scope.
. tests/cli/lib/deployments.sh

# Reads rows of "result|preset and flags|file|claim|text". A result is a number of voters, followed by a letter for each
# arbiter (a) or member that never leads (n); "unknown"; or the words of a refusal.
check_rows()
{
    local result preset file claim text
    while IFS='|' read -r result preset file claim text; do
        printf '%b\n' "$text" >"$file"
        read -ra preset <<<"$preset"
        case $result in
        [0-9]*)
            "$program" new --preset "${preset[@]}" --settings "$file" >out 2>err
            holds "$claim" json_has '.cluster | "\(.nodes)\([(.arbiters[]? | "a"), (.never_lead[]? | "n")] | join(""))" == $r' --arg r "$result"
            ;;
        unknown) expect "$claim" 6 "$program" test --only crash --runs 1 --jobs 1 --preset "${preset[@]}" --settings "$file" ;;
        *) refused "$claim" "$result" new --preset "${preset[@]}" --settings "$file" ;;
        esac
    done
}

# ---- sizes of groups ----

check_rows <<'END'
3|nats --nodes 3|a.sh|kv create writes a key, and makes no bucket|nats kv add a --replicas 3\nnats kv create a b c\nnats kv update a b d 1
3|nats --nodes 3|a.sh|a benchmark or a search sets nothing|nats s add a --replicas 3\nnats bench kv put --replicas 1\nnats stream find --replicas 1
3|nats --nodes 3|a.sh|  nor does a message or a dry run|nats s add a --replicas 3\necho "next: nats s add b"\nnats s edit a --replicas 1 --dry-run
1|nats|a.sh|a flag inside a description is no flag|nats s add a --description "use --replicas 3 later"
1|redpanda --nodes 3|a.sh|a key may follow a short flag at once|rpk topic create a -r3\nrpk topic alter-config a -sreplication.factor=1
unknown|redpanda --nodes 3|a.sh|a key in a variable is undecided|rpk topic create a -r 3\nrpk topic alter-config a --set "$KV"
3|redpanda --nodes 3|a.sh|  but not another key's value|rpk topic create a -r 3\nrpk topic alter-config a --set retention.ms=$MS
3|cockroachdb --nodes 5|a.sh|SQL has comments in a here-document too|cockroach sql <<EOF\nALTER RANGE default CONFIGURE ZONE USING num_replicas = 3 -- was num_replicas = 1\n;\nEOF
unknown|cockroachdb --nodes 5|a.sql|a default zone that is reset is undecided|ALTER RANGE default CONFIGURE ZONE USING num_replicas = 5;\nALTER RANGE default CONFIGURE ZONE USING DEFAULT;
2|nats|a.sh|every alias counts, with flags between the words|$NATS --trace st --context x new --defaults a --replicas=2
2|nats|a.sh|a copy has its own size|nats s add a --replicas 3\nnats s cp a b --replicas 2
1|nats|a.yaml|a container's arguments may begin with the verb|kind: Job\nmetadata: {name: a}\nspec: {containers: [{name: a, image: natsio/nats-box, command: [nats], args: [kv, add, a]}]}
unknown|nats --nodes 3|a.sh|an unknown verb with a size is undecided|nats s add a --replicas 3\nnats stream resize a --replicas 1
unknown|nats --nodes 3|a.sh|  as is a stream from a file that is not given|nats s add a --replicas 3\nnats s add b --config missing.json
unknown|nats --nodes 3|a.sh|  or from a backup|nats s add a --replicas 3\nnats s restore /backup
unknown|nats --nodes 3|a.sh|  or with flags in a variable|nats s add a $FLAGS
unknown|nats --nodes 3|a.conf|servers without a stream are undecided|jetstream {\n  store_dir: "/data"\n}
3|nats --nodes 3 --num_replicas 3|a.conf|  until a flag gives the size|jetstream {\n  store_dir: "/data"\n}
1|redpanda --nodes 3|a.sh|alter-config changes each of its topics|rpk topic create a b -r 3\nrpk topic alter-config a b --set replication.factor=1
unknown|redpanda --nodes 3|a.sh|  but may not run, so more replicas are undecided|rpk topic create a -r 1\nrpk topic alter-config a -s replication.factor=3 --no-confirm
1|redpanda --nodes 3|a.sh|  and it changes no other topic|rpk topic create a b -r 1\nrpk topic alter-config a --set=replication.factor=3
1|redpanda --nodes 3|a.sh|Kafka's tool makes Redpanda's topics too|kafka-topics.sh --bootstrap-server a:1 --create --topic a --replication-factor 1
unknown|redpanda --nodes 3|a.sh|a script alone does not give Redpanda's default|rpk topic create a
unknown|redpanda --nodes 3|a.sh|Redpanda refuses an even factor|rpk topic create a -r 4
1|redpanda --nodes 3|a.yaml|Redpanda's own default is one replica|redpanda: {data_directory: /data}
unknown|redpanda --nodes 3|a.yaml|  which a container does not show|services:\n  a: {image: redpandadata/redpanda, command: redpanda start}
3|redpanda|a.yaml|its chart raises that to three|statefulset: {replicas: 5}
1|redpanda|a.yaml|  but not for two servers|statefulset: {replicas: 2}
3|cockroachdb --nodes 5|a.sql|one table's zone leaves the others at three|ALTER TABLE a CONFIGURE ZONE USING num_replicas = 5;
5|cockroachdb --nodes 5|a.sql|  unlike the default range|alter range default\n  configure zone using\n  gc.ttlseconds = 9, -- num_replicas = 1\n  num_replicas=5;
1|cockroachdb --nodes 5|a.yaml|a statement counts in a job too|kind: Job\nmetadata: {name: a}\nspec: {containers: [{name: a, image: cockroachdb/cockroach, args: [sql, -e, "ALTER INDEX a@b CONFIGURE ZONE USING num_replicas = 1"]}]}
1|cockroachdb --nodes 5|a.sh|  and through a pipe|echo 'ALTER DATABASE a CONFIGURE ZONE USING num_replicas = 1' | cockroach sql
3|cockroachdb --nodes 5|a.sh|  but not in a query or a message|cockroach sql -e 'SELECT a FROM b WHERE num_replicas = 1'\necho 'CONFIGURE ZONE USING num_replicas = 1'
unknown|cockroachdb --nodes 5|a.sh|a zone from a variable is undecided|cockroach sql -e "ALTER TABLE a CONFIGURE ZONE USING $ZONE"
3|cockroachdb --nodes 4|a.sql|five replicas on four nodes are three voters|ALTER RANGE default CONFIGURE ZONE USING num_replicas = 5;
3|tikv --nodes 5|a.toml|TiKV's regions have three voters by default|[raftstore]\nraft-election-timeout-ticks = 10
1|tikv --nodes 3|a.sh|pd-ctl counts behind TiUP|tiup ctl:v8.1.0 pd -u http://a:1 config set max-replicas 1
1|tikv --nodes 3|a.sql|  as does TiDB's statement|SET CONFIG pd `replication.max-replicas` = 1;
3|tikv --nodes 5|a.sh|  but not a search|pd-ctl config set max-replicas 3\npd-ctl config show | grep max-replicas=1
unknown|tikv --nodes 3|a.sh|placement rules are undecided|pd-ctl config placement-rules save --in=rules.json
unknown|tikv --nodes 3|a.sh|  also as a bundle|pd-ctl config placement-rules rule-bundle set pd --in=rules.json
unknown|kudu --nodes 5|a.sh|a Kudu table's own factor is undecided|kudu table set_replication_factor m a 5
unknown|kudu --nodes 5|a.sh|  also in a new table|kudu table create m '{"table_name": "a", "num_replicas": 1}'
unknown|yugabytedb --nodes 3|a.sh|so is yb-admin's placement|yb-admin -master_addresses a:1 modify_placement_info a.b.c 1
1|yugabytedb --nodes 3|a.sql|a tablespace sets the replication factor|CREATE TABLESPACE a WITH (replica_placement='{"num_replicas": 1, "placement_blocks": []}');
1|rabbitmq --nodes 3|a.sh|rabbitmqadmin declares a queue|rabbitmqadmin declare queue name=a queue_type=quorum arguments='{"x-quorum-initial-group-size": 1}'
unknown|rabbitmq --nodes 3|a.sh|shrinking queues is undecided|rabbitmq-queues shrink rabbit@c
unknown|kraft --nodes 3 --brokers 3|a.sh|so is a reassignment in Kafka|kafka-topics.sh --create --topic a --replication-factor 3\nkafka-reassign-partitions.sh --reassignment-json-file a.json --execute
unknown|kraft --nodes 3 --brokers 3|a.sh|  or a topic's flags in a variable|kafka-topics.sh --create --topic a --replication-factor 3\nkafka-topics.sh --create --topic b $FLAGS
END

mkdir redpanda
echo 'redpanda: {data_directory: /data}' >redpanda/redpanda.yaml
echo 'default_topic_replications: 3' >redpanda/.bootstrap.yaml
reads "a folder includes Redpanda's hidden file" redpanda redpanda ".bootstrap.yaml:1"

# ---- MongoDB's members ----

two='{host: "a"}, {host: "b"}'
check_rows <<END
3a|mongodb|a.yaml|an arbiter counts in the argument of --eval|services:\n  init:\n    image: mongo\n    command: >\n      mongosh --eval 'rs.initiate({members: [\n        $two, {host: "c", arbiterOnly: true}]})'
3a|mongodb|a.sh|  with escaped quotes|mongosh --eval "rs.initiate({members: [{host: \\\\\\\\"a\\\\\\\\"}, {host: 'b'}, {host: 'c', \\\\\\\\"arbiterOnly\\\\\\\\": true}]})"
3a|mongodb|a.sh|  in a here-document|mongosh <<EOF\nuse admin\ndb.runCommand({replSetInitiate: {members: [$two, {host: "c", arbiterOnly: 1}]}})\nEOF
3a|mongodb|a.sh|  through a pipe|echo 'rs.initiate({members: [$two]}); rs.addArb("c")' | mongosh
3|mongodb|a.sh|  but not in a message|mongosh --eval 'rs.initiate({members: [$two, {host: "c", arbiterOnly: false}]})'\necho "never run rs.addArb('d')"
3|mongodb|a.yaml|  or a description|description: rs.addArb("d") is not used\nmembers: [$two, {host: c}]
3|mongodb|a.js|a member that is added twice counts once|rs.initiate({members: [$two]}); rs.add("d"); rs.add("d")
2|mongodb|a.js|a comment needs no blank before it|rs.initiate({members: [$two]})/*rs.add("c")*/// rs.add("d")
2|mongodb|a.sh|  and may be inside --eval|mongosh --eval 'rs.initiate({members: [$two]}) /*rs.add("c")*/ // rs.add("d")'
3a|mongodb|a.sh|a pattern of paths is no comment|case a in\n  /*) ;;\nesac\nmongosh --eval 'rs.initiate(); rs.add("b"); rs.addArb("c")'\nb=\${0##*/}
3|mongodb|a.js|a condition around the whole set changes nothing|if (fresh) { rs.initiate(); rs.add("b"); rs.add("c") }
unknown|mongodb|a.sh|a condition around one member is undecided|mongosh --eval 'rs.initiate({members: [$two]})'\nif true; then mongosh --eval 'rs.add("c")'; fi
unknown|mongodb|a.sh|  also as a test|mongosh --eval 'rs.initiate({members: [$two]})'\n[ -f big ] && mongosh --eval 'rs.add("c")'
unknown|mongodb|a.yaml.j2|  or around a chart's size|architecture: replicaset\n{% if prod %}\nreplicaCount: 3\narbiter: {enabled: false}\n{% endif %}
unknown|mongodb|a.sh|members of two sets are not added up|mongosh a --eval 'rs.initiate(); rs.add("a2")'\nmongosh b --eval 'rs.initiate(); rs.add("b2")'
unknown|mongodb|a.js|a removal is undecided|rs.initiate({members: [$two, {host: "c"}]}); rs.remove("c")
unknown|mongodb|a.js|  also by a filter|rs.initiate({members: [$two, {host: "c"}]}); c = rs.conf(); c.members = c.members.filter(f); rs.reconfig(c)
3|mongodb|a.js|a higher priority is no role|rs.initiate({members: [$two, {host: "c"}]}); c = rs.conf(); c.members[0].priority = 2; rs.reconfig(c)
unknown|mongodb|a.yaml|a member without a service is undecided|services:\n  a: {image: mongo, command: mongod --replSet r}\n  b: {image: mongo, command: mongod --replSet r}\n  c: {image: mongo, command: [mongosh, --eval, 'rs.initiate({members: [$two, {host: "c"}]})']}
unknown|mongodb|a.yaml|an operator may have more than seven members|kind: MongoDBCommunity\nmetadata: {name: a}\nspec: {type: ReplicaSet, members: 9}
3|mongodb|a.js|an application's priority is no role|rs.initiate({members: [$two, {host: "c"}]})\ndb.tasks.insertOne({priority: 0, hidden: true, members: ["x"]})
unknown|mongodb --nodes 3|a.js|a role that belongs to no known member is undecided|const c = {host: "c", arbiterOnly: true}\nrs.initiate({members: [$two, c]})
unknown|mongodb --nodes 3|a.js|  as is one that a loop sets|rs.initiate({members: [$two, {host: "c"}]})\nc = rs.conf(); c.members.forEach(m => { m.priority = 0 }); rs.reconfig(c)
3a|mongodb|a.yaml|Bitnami's image takes the role from a variable|services:\n  a: {image: bitnami/mongodb, environment: [MONGODB_REPLICA_SET_MODE=primary]}\n  b: {image: bitnami/mongodb, environment: [MONGODB_REPLICA_SET_MODE=secondary]}\n  c: {image: bitnami/mongodb, environment: {MONGODB_REPLICA_SET_MODE: arbiter}}
3|mongodb|a.yaml|  and not from the service's name|services:\n  a: {image: bitnami/mongodb, environment: [MONGODB_REPLICA_SET_MODE=primary]}\n  b: {image: bitnami/mongodb, environment: [MONGODB_REPLICA_SET_MODE=secondary]}\n  arbiter: {image: bitnami/mongodb, environment: [MONGODB_REPLICA_SET_MODE=secondary]}
3a|mongodb|a.yaml|its chart has two members and an arbiter by default|architecture: replicaset
3|mongodb|a.yaml|  unless the arbiter is disabled|mongodb: {architecture: replicaset, replicaCount: 3, arbiter: {enabled: false}}
4an|mongodb|a.yaml|Percona's operator has arbiters and hidden members|kind: PerconaServerMongoDB\nmetadata: {name: a}\nspec: {replsets: [{name: a, size: 2, arbiter: {enabled: true, size: 1}, hidden: {enabled: true, size: 1}}]}
3a|mongodb|a.yaml|MongoDB's operator adds arbiters to the members|kind: MongoDBCommunity\nmetadata: {name: a}\nspec: {type: ReplicaSet, members: 2, arbiters: 1}
unknown|mongodb --nodes 3|a.yaml|another tool's arbiter is undecided|mongodb_replication: rs0\nmongodb_arbiter: true
unknown|mongodb --nodes 3|a.sh|  as is the chart's default beside --set|helm install a bitnami/mongodb --set architecture=replicaset,replicaCount=2
unless the member has priority 0|mongodb|a.js|a hidden member needs priority 0|rs.initiate({members: [$two, {host: "c", hidden: true}]})
unless the member has priority 0|mongodb|a.js|  as does one without a vote|rs.initiate({members: [$two]}); rs.add({host: "c", votes: 0, priority: 1})
unless the member has priority 0|mongodb|a.json|  or with a delay|{"members": [{"host": "a"}, {"host": "b", "secondaryDelaySecs": 9}]}
an arbiter without a vote|mongodb|a.js|an arbiter must vote|rs.initiate({members: [$two, {host: "c", arbiterOnly: true, votes: 0}]})
at most 7 voters|mongodb|a.js|eight voters are refused|rs.initiate({members: [$(printf '{host: "%s"},' {a..h})]})
7|mongodb|a.js|  but not eight members|rs.initiate({members: [$(printf '{host: "%s"},' {a..g}) {host: "h", votes: 0, priority: 0}]})
END
