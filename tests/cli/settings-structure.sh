# Tests that the cluster's facts come from the structure of its files: not from comments, names or unrendered loops.
. tests/cli/lib/deployments.sh

# Arguments: claim, preset, file name, expected number of voters or "unknown", the file's lines.
counts()
{
    printf '%s\n' "${@:5}" >"$3"
    if [ "$4" = unknown ]; then
        reads "$1" "$2" "$3" "--nodes"
    else
        reads "$1" "$2" "$3" "voters  *$4  *read"
    fi
}

# ---- templates ----

pods=('  selector: {}' '  template: {spec: {containers: [{name: main, image: etcd}]}}')
counts "a block in the comments of a plain file is no block" etcd plain.yaml 4 \
    'kind: StatefulSet' 'spec:' '  # {{ if .Values.big }}' '  replicas: 4' '  # {{ end }}' "${pods[@]}"
counts "  nor is it one in a template" etcd chart.yaml 4 'kind: StatefulSet' 'metadata: {name: "{{ .Release.Name }}"}' \
    'spec:' '  # {{ if .Values.big }}' '  replicas: 4' '  # {{ end }}' "${pods[@]}"
counts "  with or without an end" etcd values.yaml 4 'fullnameOverride: "{{ .Release.Name }}"' '# as in {{ if }}' 'replicaCount: 4'
server='<server><id>1</id><hostname>k</hostname><port>9234</port></server>'
while IFS=';' read -r what before after; do
    counts "$what leaves the number of members unknown" keeper keeper.xml.tpl unknown \
        '<clickhouse><keeper_server><raft_configuration>' "$before" "$server" "$after" '</raft_configuration></keeper_server></clickhouse>'
done <<'END'
Terraform's loop;%{ for k in keepers ~};%{ endfor ~}
Jinja's loop;{% for k in keepers %};{% endfor %}
ERB's loop;<% @keepers.each do |k| -%>;<% end -%>
an included list;;{{ include "others" . }}
a variable among the members;${others};
END
counts "a condition within a list leaves its length unknown" etcd etcd.yml.erb unknown \
    'name: a' 'initial-cluster: a=http://a:2380<% if @big %>,b=http://b:2380,c=http://c:2380<% end %>'

# ---- names ----

values='{server: {ha: {enabled: true, replicas: 2, raft: {enabled: true}}}}'
while IFS='|' read -r what kind spec; do
    counts "$what is known by its chart" vault release.yaml 2 "kind: $kind" 'metadata: {name: consul}' "spec: {$spec}" \
        --- 'kind: OCIRepository' 'metadata: {name: store}' 'spec: {url: "oci://registry/charts/vault"}'
done <<END
a release from an OCI repository|HelmRelease|chartRef: {kind: OCIRepository, name: store}, values: $values
k3s's release|HelmChart|chart: hashicorp/vault, valuesContent: '$values'
an application with two sources|Application|sources: [{ref: values}, {chart: vault, helm: {valuesObject: $values}}]
END
printf '%s\n' 'kind: HelmRelease' 'metadata: {name: etcd}' 'spec: {chart: {spec: {chart: web}}, values: {replicaCount: 3}}' >web.yaml
refused "another chart's release is not the system's, whatever its name" "no setting of" new --preset etcd --settings web.yaml
vault='{image: hashicorp/vault, command: server}'
counts "a service that starts a server counts, and a load balancer does not" vault compose.yaml 2 \
    'services:' "  backup: $vault" "  gateway: $vault" '  vault: {image: nginx}'
printf 'job "db" {\n  group "db" {\n    task "main" {\n      driver = "docker"\n      config { image = "%s" }\n    }\n  }\n}\n' \
    quay.io/coreos/etcd:v3.4.27 >db.nomad
reads "a Nomad task's image gives the version" etcd db.nomad "etcd-3.4"

# ---- folders ----

while IFS='|' read -r name text; do
    rm -rf set && mkdir -p set/scripts
    echo 'services: {a: {image: "mongo:8", command: [mongod, --replSet, set]}}' >set/compose.yaml
    members='{"_id": "set", "members": [{"host": "a:1"}, {"host": "b:1"}, {"host": "c:1", "arbiterOnly": true}]}'
    printf '%b\n' "${text/@/$members}" >"set/$name"
    reads "an arbiter in a folder's $name is read" mongodb set "n3 is an arbiter"
done <<'END'
scripts/init.js|rs.initiate(@)
add.js|rs.initiate()\nrs.add("b:1")\nrs.addArb("c:1")
members.json|@
start.sh|mongosh --eval 'rs.initiate(@)'
map.yaml|kind: ConfigMap\nmetadata: {name: boot}\ndata:\n  init.js: |\n    rs.initiate(@)
END
mkdir set/examples
echo 'print(1)' | tee set/other.js set/setup.py set/compose.yaml.bak >set/README.md
reads "a folder's skipped files are named, except documents" mongodb set "skipped compose.yaml.bak, examples, other.js.* setup.py$"
for id in 1 2 3; do
    mkdir -p "nodes/$id"
    printf '%s\n' redpanda: "  node_id: $id" "  data_directory: /srv/$id" '  default_topic_replications: 3' >"nodes/$id/redpanda.yaml"
done
reads "Redpanda's files with different IDs are the servers of one cluster" redpanda nodes "3  *servers"

# ---- a server's own file ----

printf '%s\n' process.roles=broker node.id=1 >server.properties
reads "a minimal broker's file has one replica" kraft server.properties "replicas  *1 "
printf '%s\n' 'name: a' 'heartbeat-interval: "200"' >quoted.yaml
refused "etcd's own file must not quote a number" "quoted.yaml:2:1" new --preset etcd --settings quoted.yaml
printf '%s\n' 'etcd:' '  extraArgs: {heartbeat-interval: "200"}' >flags.yaml
reads "  but a tool's map of flags may" etcd flags.yaml "heartbeat-interval = 200"
