# Tests the rows and verdicts that follow from how a cluster is deployed.
. tests/cli/lib/deployments.sh

write_etcd_set() # name, members, pods, the data volume, pods that may be evicted at once
{
    cat >"$1.yaml" <<END
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: etcd}
spec:
  replicas: $3
  template:
    metadata: {labels: {app: etcd}}
    spec:
      containers:
        - name: etcd
          image: quay.io/coreos/etcd:v3.6.0
          args: [--data-dir=/data, "--initial-cluster=$(seq "$2" | sed 's|.*|e&=http://e&:2380|' | paste -sd,)"]
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, $4}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: etcd}
spec: {maxUnavailable: $5, selector: {matchLabels: {app: etcd}}}
END
}
write_topics() # name, brokers, default replicas, default min ISR, REPLICAS/MIN_ISR ...
{
    local file=$1.yaml number=0 topic
    cat >"$file" <<END
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata: {name: all}
spec: {replicas: $2, roles: [controller, broker]}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: main}
spec:
  kafka:
    config: {default.replication.factor: $3, min.insync.replicas: $4, offsets.topic.replication.factor: $2}
END
    for topic in "${@:5}"; do
        printf -- '---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: {name: t%s}\n' $((number += 1))
        echo "spec: {replicas: ${topic%/*}, config: {min.insync.replicas: ${topic#*/}}}"
    done >>"$file"
}
etcd=(--preset etcd --runs 2 --only "crash,together,lost-disks,full-restart")
kafka=(--preset kafka --runs 2 --only 'crash,topic-crash*')
test_etcd() { "$program" test "${etcd[@]}" --settings "$1.yaml" "${@:2}"; }
compare_etcd() { "$program" compare "${etcd[@]}" --settings "$1.yaml" --settings "$2.yaml" "${@:3}"; }
compare_topics() { "$program" compare "${kafka[@]}" --settings "$1.yaml" --settings "$2.yaml" "${@:3}"; }

lasting='hostPath: {path: /disk}'
write_etcd_set sound 3 3 "$lasting" 1
write_etcd_set ephemeral 3 3 'emptyDir: {}' 1
write_etcd_set two-of-three 3 3 "$lasting" 2
write_etcd_set two-of-five 5 5 "$lasting" 2
write_etcd_set one-pod 3 1 "$lasting" 1
expect "a sound deployment passes strictly" 0 test_etcd sound --strict
holds "  without rows that it does not call for" lacks -E "lose their disks|fail together"
expect "ephemeral disks fail" 1 test_etcd ephemeral
tells "  with the line and the lost data" "Disks are ephemeral (ephemeral.yaml:14)" LOST
expect "  and stop the change that brings them" 1 compare_etcd sound ephemeral --junit change.xml --out page
holds "  in JUnit too" test "$(grep -c '<failure message="FAIL' change.xml)" = 1
holds "  and on the page" grep -q "FAIL</strong> <span>pods lose their disks" page/index.html
holds "  which opens with a run that loses data, not with the waits" \
    eval 'grep -o "aria-label=\"[^\"]*" page/index.html | head -1 | grep -q "A run of .*pods lose their disks.* under B"'
expect "  but not later changes" 0 compare_etcd ephemeral ephemeral
expect "  or the repair" 0 compare_etcd ephemeral sound
expect "a budget that lets the quorum go is worse" 1 compare_etcd sound two-of-three
tells "  and is named" "2 voters can go down at once (two-of-three.yaml:19)"
"$program" new --preset etcd-3.6 --settings two-of-three.yaml --follow >budget.json 2>/dev/null
expect "a scenario that follows such a budget fails too" 1 "$program" test budget.json --standard-faults --only together --quick
expect "five voters survive that budget" 0 test_etcd two-of-five
tells "  in a row of its own" "voters fail together PASS"
expect "one pod for three members is no pass" 6 test_etcd one-pod --junit doubt.xml
holds "  in JUnit either" grep -q 'errors="[1-9]' doubt.xml
expect "  nor in a comparison with itself" 6 compare_etcd one-pod one-pod

echo 'election-timeout: 1000' >timers.yaml && echo 'election-timeout: 9000' >slow.yaml
expect "an unknown size is undecided" 6 test_etcd timers
holds "  and the verdict names the flag" judged UNDECIDED "(--nodes)"
expect "  which settles it" 0 test_etcd timers --strict --nodes 3
expect "a gate judges a change although both sides lack the size" 0 compare_etcd timers timers
expect "  unless it is strict" 6 compare_etcd timers timers --strict
expect "--set changes both sides" 0 compare_etcd timers timers --set network.loss=1%
expect "  but hides no change in the files" 6 compare_etcd timers slow --set election-timeout=2000
expect "  nor does the system's own flag" 6 compare_etcd timers slow --election-timeout 2000

at_full_speed && beyond_sample || exit 0
write_topics one-topic 3 3 2 3/2
write_topics two-topics 3 3 2 3/2 3/2
write_topics single 3 3 2 3/2 1/1
write_topics two-single 3 3 2 3/2 1/1 1/1
write_topics lax 3 3 2 3/2 3/1
expect "a topic with one replica fails" 1 "$program" test "${kafka[@]}" --settings single.yaml
holds "  by name" says_like "Topic t2 \(single.yaml:[0-9]+\) has 1 replica"
expect "a further sound topic passes" 0 compare_topics one-topic two-topics
expect "a topic with one replica is worse" 1 compare_topics one-topic single
expect "  even beside another" 1 compare_topics single two-single
expect "a topic with min ISR 1 is worse" 1 compare_topics two-topics lax --only 'second-failure,topic-*'
expect "  unless it had a single replica" 0 compare_topics single lax --only 'second-failure,topic-*'
write_topics swapped 3 3 2 1/1 3/2
expect "a topic that loses replicas is worse, even if another gains them" 1 compare_topics single swapped
write_topics tight 3 3 2 3/3 3/2
expect "  or if it failed before too" 1 compare_topics tight swapped
write_topics variable 3 3 2 "'\$FACTOR'/2"
expect "a topic whose replicas become unknown is undecided" 6 compare_topics one-topic variable
write_topics weak-default 3 3 2 3/2 && sed -i 's/default.replication.factor: 3, //' weak-default.yaml
expect "a declared topic does not hide that the default factor is gone" 6 compare_topics one-topic weak-default
write_topics by-topic 3 1 1 3/2
write_topics weakened 3 1 1 1/1
expect "a topic that falls back to weak defaults is worse" 1 compare_topics by-topic weakened
write_topics alone 1 1 1
write_topics alone-with-topic 1 1 1 1/1
expect "a single broker may get a topic" 0 compare_topics alone alone-with-topic
