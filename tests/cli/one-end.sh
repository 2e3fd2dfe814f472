# Tests that a run continues until it has settled, and that all results come from its one list of outages.
. tests/cli/lib/claims.sh

plan etcd '{"duration": "30400ms", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
    "network": {"transport": "tcp", "latency": "1ms"},
    "clients": [{"propose": {"every": "100ms", "ask": "leader"}, "timeout": "8s"}],
    "timeline": [{"at": "30s", "do": "pause", "node": "leader"}]}'
plan kafka '{"duration": "80s", "network": {"transport": "tcp", "latency": "1ms"},
    "cluster": {"nodes": ["b1", "b2", "b3", "c1", "c2", "c3"], "controllers": ["c1", "c2", "c3"], "raft": {"preset": "kraft-4.3"}},
    "topics": [{"name": "t", "partitions": 1, "replication_factor": 3, "min_insync_replicas": 2}],
    "timeline": [{"at": "15s", "do": "pause", "node": "leader", "for": "10s"}, {"at": "50s", "do": "stop", "node": "b1"}]}'
etcd=$folder/etcd.json kafka=$folder/kafka.json
# Prints a part of a command's JSON, and fails if that is false or null. Arguments: jq filter, command and flags.
query() { "$program" "${@:2}" --format json | jq -ce "$1"; }

# ---- one end ----

figures='[.outages, .metrics["failover_ms", "convergence_ms", "terms.begun", "client.wait_ms"]]'
for fault in crash pause disk-stall isolate; do
    late=(run "$etcd" --set "timeline[0].do=$fault")
    holds "a late $fault gives the results of a longer run" \
        diff <(query "$figures" "${late[@]}") <(query "$figures" "${late[@]}" --set duration=100s)
    expect "  and misses a limit of 1 s" 1 "$program" "${late[@]}" --objective 'failover_ms<=1s'
done
holds "shares of time are taken at the duration" query '.metrics.leaderless_share * 30400 | round == 400' run "$etcd"
holds "the trace goes on to the end" jq -e '.record == "end" and .at_ns > 38e9' \
    <("$program" run "$etcd" --format trace | tail -n 1)
holds "no fault begins in the extra time" query '.metrics | .["outage.count"] == 1 and .["timeline.not_fired"] == 1' \
    run "$etcd" --set 'timeline=[{"at": "30s", "do": "pause", "node": "leader"},
        {"when": {"record": "became_leader", "count": 2}, "after": "1s", "do": "crash", "node": "leader"}]'
holds "but a planned repair happens" query '.metrics.failover_ms > 90000' run "$etcd" \
    --set 'timeline=[]' --set 'chaos=[{"every": "30s", "do": "crash", "node": "all", "for": "90s"}]'
expect "both runs of --verify have the same end" 0 "$program" run "$etcd" --verify

# ---- gates ----

expect "a gate sees a wait that grows after the duration" 1 \
    "$program" compare "$etcd" --set 'clients[0].timeout=14s' --strict --runs 20
"$program" compare "$etcd" --runs 20 --both 'timeline[0].node=all' --set election-timeout=1500 >"$folder/out"
holds "two outages that never end are equally long" judged SAME "under A and B alike"
expect "a long planned outage does not hide slower elections" 1 "$program" compare "$etcd" --runs 30 --strict \
    --set election-timeout=1500 --both duration=120s --both 'expected_harms=["not-survived"]' \
    --both 'timeline=[{"at": "40s", "do": "crash", "node": "all", "for": "60s"},
        {"at": "10s", "do": "pause", "node": "leader", "for": "5s"}, {"at": "20s", "do": "pause", "node": "leader", "for": "5s"}]'
expect "an outage that never ends does not hide a longer wait before it" 6 "$program" compare "$etcd" --runs 20 --strict \
    --set 'clients[0].timeout=12s' --both 'timeline=[{"at": "10s", "do": "pause", "node": "leader", "for": "15s"},
        {"at": "30s", "do": "crash", "node": "all"}]'
holds "  which is traded against fewer failures" judged UNDECIDED "client wait rises from 8.01 s to 12 s"
lost=(run "$etcd" --set 'timeline[0].node=all')
shares='[.metrics["client.failed_share", "availability", "messages.sent"]]'
holds "a larger limit changes no share" \
    diff <(query "$shares" "${lost[@]}") <(query "$shares" "${lost[@]}" --objective 'client.wait_ms<=5m')

# ---- one meaning ----

holds "a quick partition failover does not hide the controller's" query \
    '.metrics | .failover_ms == .["failover.outage_ms"].max and .["partition.failover_ms"].max < 1000' run "$kafka"
holds "a leader that commits but cannot apply has an outage" query '.metrics.failover_ms > 39000' run "$etcd" \
    --set cluster.raft.preset=tikv --set duration=80s --set 'timeline=[{"at": "30s", "do": "disk-stall", "node": "leader", "for": "40s"}]'
pauses=("$etcd" --runs 30 --both 'timeline[0].do=crash' --both 'chaos=[{"do": "pause", "node": "leader", "every": "4s", "for": "20ms"}]')
expect "short pauses do not hide a slower failover from a gate" 1 "$program" compare "${pauses[@]}" --strict --set election-timeout=1500
holds "nor from a study" query '[.study.rows[].failover.p50_ms] | .[0] > 1000 and .[1] > 2000' \
    compare "${pauses[@]}" --matrix election-timeout=1000,2000

holds "each row of a study shows its own slowest cause" query '[.study.rows[].failover.p50_ms] | .[0] == 8000 and .[1] > 15000' \
    compare "$kafka" --runs 3 --both elector.timeout=6s --matrix elector.timeout=6s,18s --both 'timeline=[
        {"at": "15s", "do": "disk-stall", "node": "b1", "for": "8s"}, {"at": "40s", "do": "crash", "node": "b1"}]'
expect "an outage that never ends does not hide a new one" 1 "$program" compare "$kafka" --runs 20 --strict \
    --set 'topics[0].min_insync_replicas=3' --both 'timeline=[{"at": "15s", "do": "stop", "node": "b2", "for": "30s"},
        {"at": "75s", "do": "crash", "node": ["b1", "b3"]}]'
holds "listing no-leader does not cut an ordinary failover short" query '.metrics.failover_ms > 1000' \
    run "$etcd" --set 'expected_harms=["no-leader"]'
holds "a limit on successful requests is amber after a failover" query '.light == "amber"' \
    run "$etcd" --objective 'client.slowest_ms<=1s'

# ---- a stuck partition leader that is killed ----

killed=(run "$kafka" --set 'timeline=[{"at": "15s", "do": "disk-stall", "node": "b1", "optional": true},
    {"at": "15100ms", "do": "crash", "node": "b1"}]')
holds "it was stuck only until the crash" query '.metrics["partition.longest_stuck_ms"] == 100 and .harms == []' "${killed[@]}"
holds "a limit on another cause is not green" query '.light == "amber"' "${killed[@]}" --objective 'partition[crash].total_ms<=1s'
holds "after 40 s, the cluster did not survive the fault" query '[.harms[].name] == ["not-survived"]' \
    "${killed[@]}" --set 'timeline[1].at=55s' --objective 'client.wait_ms<=60s'
"$program" explain "$kafka" --seeds 1 --set 'timeline=[{"at": "17s", "do": "cut", "from": "b1", "to": "b2", "for": "21s"},
    {"at": "55s", "do": "disk-stall", "node": "b1", "for": "3s"}]' >"$folder/out"
tells "explain describes the longest outage even without a producer" "For 21 s, t/0 was unavailable for writes"

lost=("${killed[@]:1}" --set 'timeline[1].node=["b1", "b2", "b3"]' --runs 1)
expect "a partition that never recovers meets no limit, for any cause" 1 "$program" sweep "${lost[@]}" --objective 'partition[crash].total_ms<=20s'
"$program" sweep "${lost[@]}" --store "$folder/lost.db" >/dev/null
expect "  nor does it in a results file" 1 "$program" merge "$folder/lost.db" --objective 'partition[crash].total_ms<=20s'
