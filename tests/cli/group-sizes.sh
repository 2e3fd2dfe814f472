# Tests that the voters of a system with many Raft groups are those of the smallest group in its files.
. tests/cli/lib/deployments.sh

crash() { "$program" test --only crash --runs 1 --jobs 1 --preset "$@"; }
gate() { "$program" compare --only crash --runs 1 --jobs 1 --preset "$1" --settings "$2" --settings "$3" "${@:4}"; }
stream() { echo "{\"name\": \"$1\", \"subjects\": [\"$1.>\"], \"storage\": \"file\"${2:+, \"num_replicas\": $2}}"; }
# Arguments: claim, voters, preset, file or folder, flags.
has_voters()
{
    "$program" new --preset "$3" --settings "$4" "${@:5}" >out 2>err
    holds "$1" json_has ".cluster.nodes == $2"
}

# ---- where the size comes from ----

while IFS='|' read -r voters preset file claim text; do
    printf '%b\n' "$text" >"$file"
    has_voters "$claim" "$voters" "$preset" "$file"
done <<'END'
2|nats|a.json|a stream's replicas are its voters|{"name": "a", "subjects": ["a"], "num_replicas": 2}
1|nats|a.json|  by default one|{"name": "a", "subjects": ["a"]}
1|nats|a.json|  which 0 asks for too|{"name": "a", "subjects": ["a"], "num_replicas": 0}
2|nats|a.json|  also in a stream's report|{"config": {"name": "a", "num_replicas": 2}, "state": {"messages": 1}}
2|nats|a.yaml|  in NACK's resource|apiVersion: jetstream.nats.io/v1beta2\nkind: Stream\nmetadata: {name: a}\nspec: {subjects: [a], replicas: 2}
1|nats|a.yaml|  in its bucket|apiVersion: jetstream.nats.io/v1beta2\nkind: KeyValue\nmetadata: {name: a}\nspec: {bucket: a}
2|nats|a.tf|  in Terraform|resource "jetstream_stream" "a" {\n  subjects = ["a"]\n  replicas = 2\n}
2|nats|a.sh|  in a command|nats -s nats://n1 stream add a --subjects a --replicas 2
1|nats|a.sh|  in a command without flags|nats kv add a
2|nats|a.sh|  after an edit|nats str add a --replicas=3\nnats str edit a --replicas=2 -f
2|nats|a.yaml|  in a job's script|services:\n  init: {image: natsio/nats-box, command: [sh, -c, "nats stream add a --replicas=2"]}
3|nats|a.sh|a consumer does not set the voters|nats stream add a --replicas 3\nnats consumer add a b --replicas 1
1|nats|a.yaml|a stream has no more voters than servers|config: {cluster: {enabled: false}}\nstreams: [{name: a, subjects: [a], replicas: 3}]
3|rabbitmq|a.yaml|a queue has three members in a larger cluster|kind: RabbitmqCluster\nmetadata: {name: a}\nspec: {replicas: 5}
2|rabbitmq-silent|a.conf|  unless the servers set another size|quorum_queue.initial_cluster_size = 2
2|rabbitmq|a.json|  or its definition does|{"queues": [{"name": "a", "arguments": {"x-queue-type": "quorum", "x-quorum-initial-group-size": 2}}]}
3|rabbitmq|a.json|  which leaves other queues their three|{"queues": [{"name": "a", "arguments": {"x-quorum-initial-group-size": 5}}, {"name": "b", "arguments": {"x-queue-type": "quorum"}}]}
5|rabbitmq|a.yaml|  or its resource|kind: RabbitmqCluster\nmetadata: {name: a}\nspec: {replicas: 7}\n---\nkind: Queue\nmetadata: {name: b}\nspec: {name: b, type: quorum, arguments: {x-quorum-initial-group-size: 5}}
2|rabbitmq|a.tf|  or Terraform|resource "rabbitmq_queue" "a" {\n  name = "a"\n  settings {\n    arguments_json = jsonencode({\n      "x-queue-type" = "quorum"\n      "x-quorum-initial-group-size" = 2\n    })\n  }\n}
1|tikv|a.toml|PD's max-replicas sets TiKV's voters|[replication]\nmax-replicas = 1
2|tikv|a.yaml|  also in TiUP's topology|server_configs: {pd: {replication.max-replicas: 2}}\ntikv_servers: [{host: a}, {host: b}, {host: c}]
2|tikv|a.yaml|  in the operator's resource|kind: TidbCluster\nmetadata: {name: a}\nspec:\n  tikv: {replicas: 5}\n  pd:\n    replicas: 3\n    config: |\n      [replication]\n      max-replicas = 2
2|tikv|a.sh|  and in a command|pd-ctl config set max-replicas 2
3|tikv|a.yaml|an autoscaler's maxReplicas does not|kind: TidbCluster\nmetadata: {name: a}\nspec: {tikv: {replicas: 5}}\n---\nkind: HorizontalPodAutoscaler\nmetadata: {name: b}\nspec: {maxReplicas: 2}
3|tikv|a.yaml|  nor another container's flag|kind: TidbCluster\nmetadata: {name: a}\nspec: {tikv: {replicas: 5}}\n---\nkind: Pod\nmetadata: {name: b}\nspec: {containers: [{name: b, image: scaler, args: [--max-replicas=1]}]}
3|yugabytedb|a.yaml|  or variable|services:\n  a: {image: yugabytedb/yugabyte, command: [yb-master, --replication_factor=3]}\n  b: {image: metrics, environment: [REPLICATION_FACTOR=1]}
2|tikv|a.yaml|a job's pd-ctl still counts|kind: TidbCluster\nmetadata: {name: a}\nspec: {tikv: {replicas: 5}}\n---\nkind: Pod\nmetadata: {name: b}\nspec: {containers: [{name: b, image: tools, command: [pd-ctl, config, set, max-replicas, "2"]}]}
1|kudu|a.yaml|so does the flag of a file's only container|kind: Pod\nmetadata: {name: b}\nspec: {containers: [{name: b, image: db, args: [--default_num_replicas=1]}]}
1|kudu|a.yaml|  also if only its pod is named after the system|kind: Pod\nmetadata: {name: kudu-master}\nspec: {containers: [{name: b, image: db, args: [--default_num_replicas=1]}]}
3|pd|a.toml|max-replicas does not set PD's own voters|initial-cluster = "a=http://a:1,b=http://b:1,c=http://c:1"\n[replication]\nmax-replicas = 1
1|redpanda|a.yaml|Redpanda's default for topics sets its voters|statefulset: {replicas: 3}\nconfig: {cluster: {default_topic_replications: 1}}
1|redpanda|a.sh|  as does a topic|rpk cluster config set default_topic_replications 3\nrpk topic create a -p 6 -r 1
1|redpanda|a.yaml|  or its resource|apiVersion: cluster.redpanda.com/v1alpha2\nkind: Topic\nmetadata: {name: a}\nspec: {replicationFactor: 1}
1|kudu|a.conf|Kudu's default for tables sets its voters|--default_num_replicas=1
1|yugabytedb|a.sh|YugabyteDB's replication factor sets its voters|yb-master --replication_factor 1
3|yugabytedb|a.yaml|  but not that of Kafka beside it|replicas: {tserver: 4}\nkafka: {replication_factor: 1}
1|cockroachdb|a.sql|a zone's replicas set CockroachDB's voters|ALTER RANGE default CONFIGURE ZONE USING num_replicas = 1, gc.ttlseconds = 600;
3|cockroachdb|a.sh|  unless fewer of them vote|cockroach sql -e "ALTER DATABASE a CONFIGURE ZONE USING num_replicas = 5, num_voters = 3;"
3|cockroachdb|a.sql|a comment sets nothing|ALTER TABLE a CONFIGURE ZONE USING num_replicas=3;\n-- USING num_replicas=1;\n-- USING num_replicas = 1;
1|yugabytedb|a.yaml|YugabyteDB's chart has as many voters as masters|replicas: {master: 1, tserver: 3}
3|yugabytedb|a.yaml|  unless it describes one of several zones|isMultiAz: true\nreplicas: {master: 1, tserver: 1}\ngflags: {master: {replication_factor: 3}}
1|redpanda|a.sh|rpk's short flag may hold its value|rpk topic create -r1 a
1|nats|a.json|a mirror is a stream too|{"name": "b", "mirror": {"name": "a"}}
3|nats|a.sh|a command may span lines|nats stream add --subjects a \\\n  a --replicas 3\nnats stream add b --config b.json
2|kudu|a.yaml|a StatefulSet with fewer pods limits the voters|kind: StatefulSet\nmetadata: {name: kudu}\nspec: {replicas: 2, template: {spec: {containers: [{name: kudu, image: kudu, args: [--default_num_replicas=3]}]}}}
END
printf '%s\n' 'kind: Cluster' 'spec:' '  etcdClusters:' '  - {name: main, etcdMembers: [{name: a, instanceGroup: a}]}' \
    '  - {name: events, etcdMembers: [{name: a, instanceGroup: a}]}' >kops.yaml
has_voters "kOps lists etcd's members" 1 etcd kops.yaml
write_kafka_settings kafka 1 1 1
reads "Kafka's replication factor does not set its controllers" kraft kafka.properties "controllers  *3 "

# ---- test and new ----

mkdir old
printf '%s\n' 'server_name: n1' 'jetstream { store_dir: "/data" }' 'cluster {' '  routes: ["nats://n1", "nats://n2", "nats://n3"]' '}' >old/nats.conf
cp -r old cut
stream orders 2 | tr -d '}' >cut/orders.json
refused "a broken stream in a folder is not skipped" cut/orders.json: new --preset nats --settings cut
stream orders 2 >two.json
stream audit 3 >three.json
expect "a stream of two replicas on three servers fails a crash" 1 crash nats --settings old/nats.conf --settings two.json --settings three.json --nodes 3
tells "  and the output names the stream, and what --nodes counts" "give stream orders at least 3" \
    "2 voters (stream orders, the smallest of 2: num_replicas, two.json:1) among 3 given servers"
holds "  within 80 columns" fits
expect "three replicas pass, with nothing assumed about the size" 0 crash nats --settings three.json --strict
expect "--set overrides the file" 0 crash nats --settings two.json --set num_replicas=3
has_voters "  as does the system's own flag" 3 nats two.json --num_replicas 3
expect "  which hides no change of the file" 6 gate nats three.json two.json --set num_replicas=3
expect "a group may be smaller than the number of zones" 1 crash nats --settings two.json --nodes 3 --zones 3
printf '%s\n' 'kind: RabbitmqCluster' 'metadata: {name: a}' 'spec: {replicas: 5}' >rabbits.yaml
expect "five RabbitMQ servers do not survive the loss of two" 1 \
    "$program" test --preset rabbitmq --settings rabbits.yaml --together 2 --only together --runs 1 --jobs 1
echo "nats stream add a --replicas \$N" >unknown.sh
expect "a size from a variable is undecided under --strict" 6 crash nats --settings unknown.sh --settings three.json --strict
printf '%s\n' 'config: {cluster: {enabled: true, replicas: 3}}' 'streams: [{name: a, subjects: [a], replicas: 5}]' >large.yaml
expect "a stream with more replicas than servers is a contradiction" 6 crash nats --settings large.yaml
stream orders 7 >seven.json
expect "  as is one beyond NATS's limit" 6 crash nats --settings seven.json
printf '%s\n' 'rpk topic create a -r 3' 'rpk topic create b' >topics.sh
reads "a topic with an unknown default leaves the size open" redpanda topics.sh "unknown: topic b"

# ---- gates ----

write_size() # preset, size, file
{
    case $1 in
    nats) stream orders "$2" ;;
    rabbitmq) echo "quorum_queue.initial_cluster_size = $2" ;;
    tikv) printf '%s\n' '[replication]' "max-replicas = $2" ;;
    redpanda) echo "default_topic_replications: $2" ;;
    kudu) echo "--default_num_replicas=$2" ;;
    yugabytedb) echo "--replication_factor=$2" ;;
    cockroachdb) echo "ALTER RANGE default CONFIGURE ZONE USING num_replicas = $2;" ;;
    esac >"$3"
}
write_scenario() { echo "{\"duration\": \"20s\", \"cluster\": {$2 \"raft\": {\"preset\": \"$1\"${3:+, $3}}}${4:+, $4}}" >plan.json; }
stops() { "$@" >out 2>err; [[ $? == [16] ]]; }
save() { "$program" baseline save plan.json --runs 2 --jobs 1 >/dev/null; }
check() { "$program" baseline check plan.json --jobs 1; }
trace_hash() { "$program" run plan.json --format json "$@" | jq -e .hash; }

for row in nats:json:num_replicas rabbitmq:conf:quorum_queue.initial_cluster_size tikv:toml:max-replicas \
    redpanda:yaml:default_topic_replications kudu:conf:default_num_replicas yugabytedb:conf:replication_factor \
    cockroachdb:sql:num_replicas; do
    IFS=: read -r preset ending key <<<"$row"
    for size in 2 5; do
        [ $size = 2 ] || beyond_sample || continue
        [ "$preset$size" != redpanda2 ] || size=1 # Redpanda refuses even factors.
        write_size "$preset" $size "a.$ending"
        write_scenario "$preset" '"nodes": 5,' "\"settings\": \"a.$ending\""
        hashes=$(trace_hash)
        write_scenario "$preset" '"nodes": 5,' "\"$key\": $size"
        hashes+=" $(trace_hash)"
        write_scenario "$preset" '"nodes": 5,'
        hashes+=" $(trace_hash --set "$key=$size")"
        plain=$(trace_hash --set cluster.nodes=$size)
        holds "$preset's $key=$size gives the same run in a file, a scenario and --set" test "$hashes" = "$plain $plain $plain" -a -n "$plain"
    done
    [ "$preset" = nats ] || beyond_sample || continue
    for change in 3:1 5:1 3:2 5:3; do
        [ "$preset$change" != redpanda3:2 ] || continue
        write_size "$preset" "${change%:*}" "a.$ending"
        write_size "$preset" "${change#*:}" "b.$ending"
        for nodes in '' 3 5; do
            [ "$nodes" = 5 ] || beyond_sample || continue
            holds "compare stops $preset's $change${nodes:+ on $nodes servers}" stops gate "$preset" "a.$ending" "b.$ending" ${nodes:+--nodes $nodes}
            write_size "$preset" "${change%:*}" "c.$ending"
            write_scenario "$preset" "${nodes:+\"nodes\": $nodes,}" "\"settings\": \"c.$ending\""
            save
            cp "b.$ending" "c.$ending"
            holds "  as does a baseline" stops check
        done
    done
    write_size "$preset" 3 "a.$ending"
    write_size "$preset" 5 "b.$ending"
    expect "$preset's group may grow" 0 gate "$preset" "a.$ending" "b.$ending"
done

# Arguments: claim, exit status of both gates, commands that change the folder new.
edit()
{
    rm -rf new
    cp -r old new
    write_scenario nats '"nodes": 5,' '"settings": "new"'
    save
    (cd new && eval "$3")
    expect "$1" "$2" gate nats old new --nodes 5
    expect "  also for a baseline" "$2" check
}
stream audit 3 | sed 's/}/, "max_consumers": 3}/' >old/audit.json
stream orders 5 >old/orders.json
edit "another number of the group's size may fall" 0 "sed -i 's/consumers\": 3/consumers\": 1/' audit.json"
edit "a stream of three replicas may be added" 0 'stream bills 3 >bills.json'
edit "a stream that is not the smallest may not shrink" 6 'stream orders 3 >orders.json'
tells "  and is named" "stream orders, which shrinks from 5 voters to 3"
edit "servers whose number is not read may not get fewer" 6 "sed -i 's|, \"nats://n2.*]|]|' nats.conf"

printf '%s\n' '[raftstore]' 'raft-election-timeout-ticks = 10' >plain.toml
for size in 1 3 5; do write_size tikv $size $size.toml; done
expect "a first max-replicas of 1 is compared with the default" 1 gate tikv plain.toml 1.toml
expect "the default may be written out" 0 gate tikv plain.toml 3.toml --nodes 5
expect "  and left out" 0 gate tikv 3.toml plain.toml
holds "  but a larger size may not" stops gate tikv 5.toml plain.toml

# ---- scenarios ----

write_scenario nats '"nodes": 3,' '"settings": "two.json"' '"timeline": [{"at": "9s", "do": "crash", "node": "n3"}]'
expect "a scenario may name a server outside the group" 0 "$program" run plan.json
write_scenario nats '"nodes": 3,' '"settings": "two.json"' '"timeline": [{"at": "9s", "do": "crash", "node": "leader"}]'
"$program" explain plan.json --set duration=60s --jobs 1 >out
holds "the advice to run three voters also raises the replicas" advised "Run 3 voters" "--set num_replicas=3"
write_scenario nats '"nodes": 3,'
refused "a size must be a number" "a number of replicas from 1 to" run plan.json --set num_replicas=many
refused "a stream needs enough servers" "5 replicas need as many servers" run plan.json --set num_replicas=5
