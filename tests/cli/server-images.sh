# Tests that the servers' image in deployed files selects the model.
. tests/cli/lib/claims.sh

file() { printf '%b\n' "$2" >"$folder/$1"; } # name, text
# Writes a Compose file with three members of etcd. Arguments: name, image, image of the third.
members()
{
    local list=s1=http://s1:2380,s2=http://s2:2380,s3=http://s3:2380 image=$2 n
    echo services: >"$folder/$1"
    for n in 1 2 3; do
        [ $n -lt 3 ] || image=${3-$2}
        printf '  s%s:\n    image: %s\n    command: etcd --name s%s --data-dir /data --initial-cluster %s\n    volumes: ["d%s:/data"]\n' \
            $n "$image" $n $list $n >>"$folder/$1"
    done
}
model_is() # "PRESET VERSION", named preset, file, flags of new
{
    local got
    got=$("$program" new --preset "$2" --settings "$folder/$3" "${@:4}" 2>"$folder/err" |
        sed -nE 's/.*"preset": "([^"]*)"(, "version": "([^"]*)")?.*/\1 \3/p')
    echo "the model is '$got'"
    [ "${got% }" = "$1" ]
}

# ---- tags ----

while read -r preset image model; do
    file pod.yaml "kind: StatefulSet\nmetadata: {name: ${preset%-*}}\nspec:\n  replicas: 3\n  template:\n    spec:
      containers:\n      - name: server\n        image: '$image'"
    holds "$image with $preset is $model" model_is "$model" "$preset" pod.yaml
done <<'END'
etcd quay.io/coreos/etcd:v3.4.27 etcd-3.4 3.4.27
etcd-3.4 registry.k8s.io/etcd:3.5.16-0 etcd-3.5 3.5.16
etcd localhost:5000/bitnami/etcd:3.6.4-debian-12-r3@sha256:abc etcd-3.6 3.6.4
etcd bitnami/etcd:3.5 etcd-3.5 3.5
etcd k8s.gcr.io/etcd:3.3.10 etcd-3.4 3.3.10
etcd-3.5 quay.io/coreos/etcd:v3.8.0 etcd-3.7 3.8.0
etcd-3.5 quay.io/coreos/etcd:latest etcd-3.5
etcd-3.5 quay.io/coreos/etcd@sha256:abc etcd-3.5
etcd-3.5 quay.io/coreos/etcd:${TAG:-v3.4.27} etcd-3.5
etcd-3.5 corp.example/etcd:2.1.0 etcd-3.5
etcd-3.5 corp.example/etcd:2024.3.1 etcd-3.5
kraft confluentinc/cp-kafka:7.9 kraft-3.9 3.9
kraft bitnami/kafka:3.5.1 kraft-3.9 3.5.1
kraft-3.9 confluentinc/cp-server:8.1.0.arm64 kraft-4.1 4.1
kraft quay.io/strimzi/kafka:0.48.0-kafka-4.1.0 kraft-4.1 4.1.0
kraft ghcr.io/banzaicloud/kafka:2.13-3.9.1 kraft-3.9 3.9.1
kraft quay.io/debezium/kafka:3.3 kraft-4.1 4.1.0
kraft debezium/kafka:2.7.3.Final kraft-3.9 3.7.0
kraft-4.0 quay.io/debezium/kafka:4.2 kraft-4.0
kraft-4.0 corp.example/kafka:1.4.0 kraft-4.0
consul hashicorp/consul-enterprise:1.19.2-ent consul-1.19 1.19.2
consul hashicorp/consul:1.20.1 consul-1.19 1.20.1
consul-1.19 hashicorp/consul:1.20 consul 1.20
vault hashicorp/vault:1.17.6-ubi vault-1.17 1.17.6
nomad hashicorp/nomad:1.8.4-alpine nomad-1.8 1.8.4
cockroachdb cockroachdb/cockroach:latest-v24.1 cockroachdb-23.2 24.1
END

# ---- kinds of file ----

while IFS='|' read -r name preset model text; do
    file "${name##* }" "$text"
    holds "${name% *}" model_is "$model" "$preset" "${name##* }"
done <<'END'
Helm values give repository and tag values.yaml|etcd|etcd-3.4 3.4.27|replicaCount: 3\nimage: {repository: bitnami/etcd, tag: 3.4.27}
a subchart's tag counts, and the application's does not values.yaml|etcd|etcd-3.5 3.5.9|image: {repository: shop, tag: 3.4.0}\netcd: {replicaCount: 3, image: {tag: 3.5.9}}
the sidecars of a chart do not count values.yaml|etcd|etcd-3.7|replicaCount: 3\nsidecars: [{name: a, image: "bitnami/etcd:3.4.1"}]\ninitContainers: |\n  - {name: b, image: "bitnami/etcd:3.4.2"}
Argo CD's values give a tag a.yaml|etcd|etcd-3.4 3.4.31|kind: Application\nmetadata: {name: etcd}\nspec:\n  sources:\n  - helm:\n      values: |\n        replicaCount: 3\n        image: {tag: 3.4.31}
kOps gives the version k.yaml|etcd|etcd-3.4 3.4.13|kind: Cluster\nspec: {etcdClusters: [{name: main, version: 3.4.13}]}
a digest replaces the tag of a chart values.yaml|etcd|etcd-3.7|replicaCount: 3\nimage: {repository: bitnami/etcd, tag: 3.4.27, digest: "sha256:a"}
the servers' image overrides the global one values.yaml|consul|consul 1.21.0|global: {image: "hashicorp/consul:1.17.0"}\nserver: {replicas: 3, image: "hashicorp/consul:1.21.0"}
the image of Vault's agents does not count values.yaml|vault|vault|injector: {agentImage: {repository: hashicorp/vault, tag: 1.15.0}, image: {tag: 1.7.0}}\nserver: {ha: {enabled: true, raft: {enabled: true}}}
Strimzi's resource gives its version k.yaml|kraft|kraft-4.0 4.0.0|kind: Kafka\nspec: {kafka: {replicas: 3, version: 4.0.0}, kafkaExporter: {image: "quay.io/strimzi/kafka:0.45.0-kafka-3.9.0"}}
Confluent's resource gives its image k.yaml|kraft|kraft-3.9 3.9|kind: KRaftController\nspec: {replicas: 3, image: {application: "confluentinc/cp-server:7.9.0", init: "confluentinc/confluent-init-container:2.11.0"}}
kubeadm's configuration gives etcd's tag k.yaml|kubeadm|kubeadm 3.4.13|kind: ClusterConfiguration\napiVersion: v1\netcd: {local: {imageTag: 3.4.13-0}}
the last stage of a Dockerfile counts Dockerfile|etcd|etcd-3.4 3.4.27|FROM --platform=linux/amd64 bitnami/etcd:3.4.27 AS base\nFROM bitnami/etcd:3.6.4 AS tools\nFROM base\nENV ETCD_ELECTION_TIMEOUT=2000
a script runs a server and a client run.sh|etcd|etcd-3.4 3.4.27|docker run --rm bitnami/etcd:3.6.4 etcdctl version\ndocker run -v etcd:/data \\\n  quay.io/coreos/etcd:v3.4.27 etcd --election-timeout 2000
sidecars, init containers and jobs do not count k.yaml|etcd|etcd-3.7|kind: Pod\nmetadata: {name: etcd}\nspec:\n  initContainers: [{name: prepare, image: "etcd:3.4.1", command: [etcd, --version]}]\n  containers:\n  - {name: sync, image: "etcd:3.4.2", command: [sh, -c, "etcdctl defrag"]}\n  - {name: etcd, image: etcd, command: [etcd, --election-timeout=2000]}\n---\nkind: Job\nmetadata: {name: etcd}\nspec: {template: {spec: {containers: [{name: etcd, image: "etcd:3.4.3", command: [etcdctl, defrag]}]}}}
the name of an image that Compose builds is no version c.yaml|etcd|etcd-3.7|services:\n  etcd: {build: ., image: "etcd:3.4.1", command: etcd --election-timeout 2000}
a client's service does not count c.yaml|kraft|kraft-4.1 4.1.0|version: "3.8"\nservices:\n  kafka: {image: "apache/kafka:4.1.0", environment: {KAFKA_PROCESS_ROLES: "broker,controller"}}\n  init: {image: "confluentinc/cp-kafka:7.4.0", command: kafka-topics --list}\n  ui: {image: "provectuslabs/kafka-ui:v0.7.2"}
END

mkdir "$folder/overlay"
members overlay/compose.yaml etcd:3.6.4
file overlay/Dockerfile 'FROM bitnami/etcd:3.4.27\nCMD ["etcdctl", "snapshot", "save"]'
holds "the Dockerfile of a tool does not count" model_is "etcd-3.6 3.6.4" etcd overlay
rm "$folder"/overlay/*
cp examples/etcd.yaml "$folder/overlay"
file overlay/kustomization.yaml 'resources: [etcd.yaml]\nimages:\n- {name: registry.k8s.io/etcd, newTag: 3.5.21-0}'
holds "Kustomize replaces the tag" model_is "etcd-3.5 3.5.21" etcd overlay

# ---- refusals and --set ----

members old.yaml quay.io/coreos/etcd:v3.4.27
members new.yaml quay.io/coreos/etcd:v3.6.18
members newer.yaml quay.io/coreos/etcd:v3.7.5
members mixed.yaml etcd:3.4.27 etcd:3.5.16
members patches.yaml etcd:3.5.16 etcd:3.5.9
members ancient.yaml quay.io/coreos/etcd:v2.3.8
refused "servers that behave differently are refused" "mixed.yaml:11: image etcd:3.5.16 behaves differently from image etcd:3.4.27 (line 3)" \
    test --preset etcd --settings "$folder/mixed.yaml"
members fixed.yaml etcd:3.6.4 etcd:3.6.18
refused "  also patches that only reconnect differently" "image etcd:3.6.18 behaves differently" new --settings "$folder/fixed.yaml"
holds "patches with one model are accepted" model_is "etcd-3.5 3.5.9" etcd patches.yaml
refused "a version without a model is refused" "raftsim has no model of etcd 2" new --settings "$folder/ancient.yaml"
holds "--set overrides the image" model_is etcd-3.5 etcd mixed.yaml --set cluster.raft.preset=etcd-3.5

# ---- runs ----

plan cut '{"duration": "90s", "cluster": {"nodes": 3, "raft": {"preset": "kubeadm"}},
    "clients": [{"propose": {"every": "100ms"}, "timeout": "1s"}], "objectives": {"client.wait_ms": "<= 40s"},
    "timeline": [{"at": "10s", "for": "30s", "do": "partition", "sides": [["n1"], ["n2"], ["n3"]]}]}'
expect "etcd 3.6.4 reconnects too late for the objective" 1 "$program" sweep "$folder/cut.json" --runs 3 --jobs 1 --settings examples/etcd.yaml
tells "the output names the image and the model" "image registry.k8s.io/etcd:3.6.4-0 (line 10) selects kubeadm with connections like etcd-no-timeout"
holds "a known patch needs no caveat" lacks "can take much longer to reconnect"
expect "--set of the version overrides the image" 0 "$program" sweep "$folder/cut.json" --runs 3 --jobs 1 --settings examples/etcd.yaml \
    --set cluster.raft.version=3.6.18
refused "a version that contradicts its preset is refused" "version 3.4.27 needs the preset etcd-3.4, not etcd-3.6" \
    run "$folder/cut.json" --set cluster.raft.preset=etcd-3.6 --set cluster.raft.version=3.4.27

for preset in etcd-3.6 kubeadm; do
    expect "$preset with an image of etcd 3.4 is tested" 0 "$program" test --preset $preset --settings "$folder/old.yaml" --only rejoin --runs 2 --jobs 1
    holds "  and warns of term churn" judged WARN "term churn"
done

expect "test --preset takes --set of the preset over the image" 0 "$program" test --preset etcd --settings "$folder/old.yaml" \
    --set cluster.raft.preset=etcd-3.6 --only rejoin --runs 1
tells "  and says so" "PASS etcd-3.6" "--set overrides image"
file kafka.yaml 'replicaCount: 3\nimage: {repository: bitnami/kafka, tag: 3.5.1}'
"$program" new --preset kraft --settings "$folder/kafka.yaml" --fault controller-partition >"$folder/kafka.json" 2>"$folder/err"
expect "an isolated controller of Kafka 3.5 does not resign" 0 "$program" run "$folder/kafka.json" --set objectives=null \
    --set controller.quorum.fetch.timeout.ms=3000 --set expected_harms=null
expect "  but one of Kafka 3.7 does, and raises the epoch" 1 "$program" run "$folder/kafka.json" --set cluster.raft.version=3.7 \
    --set objectives=null --set expected_harms=null

gate() { "$program" compare --preset etcd-3.5 --settings "$folder/$1" --settings "$folder/$2" --only "$3" --runs 10 --jobs 1; }
expect "an upgrade that changes no run passes" 0 gate new.yaml newer.yaml crash
expect "a downgrade that loses pre-vote is stopped" 1 gate new.yaml old.yaml rejoin
tells "  and the output names the presets" "etcd-3.6 → etcd-3.4" "In B, image quay.io/coreos/etcd:v3.4.27 (line 3) selects etcd-3.4 instead of etcd-3.5"

members latest.yaml quay.io/coreos/etcd:latest
members series.yaml quay.io/coreos/etcd:v3.6
members pinned.yaml quay.io/coreos/etcd:v3.6.4
pin() { "$program" compare --preset "$1" --settings "$folder/$2" --settings "$folder/pinned.yaml" --only partition --runs 10 --jobs 1; }
expect "pinning the version of latest passes" 0 pin etcd-3.6 latest.yaml
tells "  and the output says what is assumed" "the exact version is unknown, so 3.6.4 is assumed"
expect "  also if the assumed preset is another" 0 pin etcd latest.yaml
tells "  which that side keeps" "etcd-3.7 → etcd-3.6" "3.7.0 is assumed"
expect "  and from a tag without a patch" 0 pin etcd series.yaml

for version in 23.2.5 25.2.1; do
    file $version.yaml "services:\n  db:\n    image: cockroachdb/cockroach:v$version"
done
cockroach() { "$program" compare --preset cockroachdb --nodes 3 --settings "$folder/$1.yaml" --settings "$folder/$2.yaml" --only crash --runs 40 --jobs 1; }
expect "an upgrade from a model without the range lease is undecided" 6 cockroach 23.2.5 25.2.1
tells "  and the output says why" "the times cannot be compared" "range lease"
expect "  and the downgrade does not pass as faster" 6 cockroach 25.2.1 23.2.5

plan crash '{"duration": "10s", "cluster": {"raft": {"preset": "etcd", "settings": "live.yaml"}},
    "timeline": [{"at": "5s", "do": "crash", "node": "leader"}]}'
check_baseline() { cp "$folder/$1" "$folder/live.yaml" && "$program" baseline check "$folder/crash.json" --jobs 1; }
cp "$folder/new.yaml" "$folder/live.yaml"
"$program" baseline save "$folder/crash.json" --runs 50 --jobs 1 >"$folder/out"
expect "a baseline passes an upgrade that changes no run" 0 check_baseline newer.yaml
check_baseline old.yaml >"$folder/out"
holds "a baseline stops the loss of pre-vote, although no run isolates a node" [ $? -ne 0 ]
tells "  and says why" "lack of pre-vote"
