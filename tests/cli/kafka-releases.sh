# Tests the controller's rules in whole runs: those that differ between releases of Kafka, and its arbitrary choices.
. tests/cli/lib/claims.sh

# Writes a scenario with one controller and one partition. Arguments: name, seconds, brokers, keys of the topic, timeline.
write_scenario()
{
    plan "$1" '{"duration": "'"$2"'s", "cluster": {"nodes": '"$(($3 + 1))"', "controllers": 1},
        "network": {"transport": "tcp", "latency": "1ms"},
        "topics": [{"name": "orders", "partitions": 1, '"$4"'}],
        "clients": [{"produce": {"topic": "orders", "every": "200ms"}}], "timeline": ['"$5"']}'
}

# Arguments: scenario, release, flags.
run_on() { "$program" run "$folder/$1.json" --set "cluster.raft.preset=kraft-$2" "${@:3}"; }

# Arguments: scenario, release, metric, minimum, maximum, flags.
metric_within()
{
    run_on "$1" "$2" --format json "${@:6}" | jq -en "input.metrics[\"$3\"] | debug | . >= $4 and . <= $5"
}

# Tests the first record of each leader epoch, whose time in seconds is `at`. Arguments: scenario, release, jq condition.
leader_epochs()
{
    run_on "$1" "$2" --format trace | grep partition_changed |
        jq -es "unique_by(.term) | map(.at = .at_ns / 1e9) | debug | $3"
}

write_scenario quick-roll 40 3 '"min_insync_replicas": 2' '
    {"at": "10s", "do": "stop", "node": "n3", "for": "2s"},
    {"at": "17s", "do": "stop", "node": "n2", "for": "2s"}'
holds "Kafka 3.9 readmits a stopped broker before the next one stops" \
    metric_within quick-roll 3.9 partition.under_min_isr_ms 0 0
for release in 4.0 4.1 4.3; do
    holds "Kafka $release waits for the stopped broker's session, so a quick roll falls below min ISR" \
        metric_within quick-roll $release partition.under_min_isr_ms 2000 9000
done

# Real Kafka 4.3.1 was under-replicated for 46 s.
write_scenario one-stop 70 3 '"min_insync_replicas": 2' '{"at": "10s", "do": "stop", "node": "n3", "for": "2s"}'
holds "a longer session keeps a restarted broker out for longer" \
    metric_within one-stop 4.3 partition.under_replicated_ms 45000 50000 --set elector.timeout=45s

write_scenario drain 90 4 '"min_insync_replicas": 2' '
    {"at": "10s", "do": "crash", "node": "n3"},
    {"at": "25s", "do": "reassign", "topic": "orders", "partition": 0, "to": ["n4", "n2", "n3"]},
    {"at": "50s", "do": "crash", "node": "n2"}'
for release in 3.9 4.0 4.1; do
    holds "Kafka $release does not complete a move to a dead replica" leader_epochs drain $release 'map(.leader) == ["n1"]'
    holds "  so a second crash stalls writes for only one session" metric_within drain $release produce.stall_ms 6000 11000
done
holds "Kafka 4.3 completes it once the added replica is in sync" leader_epochs drain 4.3 'map(.leader) == ["n1", "n4"]'

write_scenario fail-back 600 3 '"replication_factor": 3' '{"at": "260s", "do": "crash", "node": "n1", "for": "20s"}'
holds "Kafka 3.9 restores the preferred leader 300 s after the failover" \
    leader_epochs fail-back 3.9 '.[2].why == "preferred" and (.[2].at - .[1].at | round) == 300'
holds "Kafka 4 restores it 300 s after the controller started" \
    leader_epochs fail-back 4.0 '.[2].why == "preferred" and (.[2].at | round) == 300'

write_scenario rescue 330 2 '"replication_factor": 1, "min_insync_replicas": 1, "unclean_leader_election": true' '
    {"at": "10s", "do": "crash", "node": "n1"},
    {"at": "30s", "do": "reassign", "topic": "orders", "partition": 0, "to": ["n2"]}'
holds "a replica that is added to a leaderless partition waits for the periodic unclean election" \
    leader_epochs rescue 4.3 '.[2] | .leader == "n2" and .why == "unclean" and (.at | round) == 300'

# The new controller starts both sessions at once, and only the replica that it fences last may lead again. Real Kafka
# 3.9.1 and 4.3.1 fenced n2 first, and stayed without a leader.
write_scenario last-in-sync 45 3 '"replication_factor": 2, "min_insync_replicas": 1' '
    {"at": "4s", "do": "crash", "node": "n1"},
    {"at": "5s", "do": "crash", "node": "n2", "for": "20s"},
    {"at": "6s", "do": "restart", "node": "controller"}'
recovers_in_some_seeds()
{
    for seed in {1..12}; do
        run_on last-in-sync "$1" --seed "$seed" --format json
    done | jq -es 'map(.metrics["partition.leaderless"]) | unique == [0, 1]'
}
for release in 3.9 4.3; do
    holds "in Kafka $release, the seed decides which of two tied replicas stays in sync" recovers_in_some_seeds $release
done

write_scenario long-session 150 3 '"min_insync_replicas": 2' '{"at": "10s", "do": "restart", "node": "n1"}'
expect "a broker that exits while it waits for its old session is a harm" 1 \
    run_on long-session 3.9 --set elector.timeout=55s --strict
holds "  and the verdict says so" judged FAIL "n1 exited at 71." "could not register"
expect "  even if it holds no replica" 1 run_on long-session 3.9 --set elector.timeout=55s --strict \
    --set 'topics[0].replication_factor=2' --set 'timeline[0].node=n3'

write_scenario hung-stop 330 3 '"min_insync_replicas": 1' '
    {"at": "10s", "do": "drop", "kinds": "broker_heartbeat", "from": ["n2", "n3"]},
    {"at": "11s", "do": "stop", "node": ["n2", "n3"]},
    {"at": "320s", "do": "crash", "node": ["n2", "n3"], "optional": true}'
holds "a shutdown of two brokers that times out is unfinished" metric_within hung-stop 4.3 steps.unfinished 1 1
holds "  and so is one that a kill cuts short" metric_within hung-stop 4.3 steps.unfinished 1 1 --set 'timeline[2].at=14s'

# By Kafka's source, the broker epoch -1 of an unregistered follower bypasses the check of KIP-903.
write_scenario unregistered-join 100 3 '"replication_factor": 2' '
    {"at": "10s", "do": "cut", "from": "n1", "to": "n2", "both": true, "for": "17s"},
    {"at": "26s", "do": "delay", "from": "n1", "kinds": ["alter_partition"], "add": "20s", "for": "30s"},
    {"at": "27s", "do": "restart", "node": "n2"},
    {"at": "31s", "do": "cut", "from": "n1", "to": "n2", "both": true, "for": "40s"},
    {"at": "32s", "do": "wipe", "node": "n2"},
    {"at": "52s", "do": "crash", "node": "n1", "for": "20s"}'
expect "a late request admits a wiped follower that had caught up before it registered" 3 \
    run_on unregistered-join 4.3 --set elector.replica_lag=10s
