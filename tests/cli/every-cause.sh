# Tests that a gate compares every cause of outages, and adds seeds until its intervals decide.
. tests/cli/lib/claims.sh

plan two '{"duration": "200s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "network": {"latency": "1ms"},
    "timeline": [{"at": "5s", "do": "pause", "node": "leader", "for": "300ms"},
        {"at": "20s", "do": "crash", "node": "all", "for": "150s"}], "expected_harms": ["not-survived"]}'
gate=("$program" compare "$folder/two.json" --strict --runs 30)
expect "a long outage does not hide that a short one doubles" 1 "${gate[@]}" --set 'timeline[0].for=600ms'
tells "  and the verdict names its cause" "failover[pause].outage_ms"
expect "nor does it hide slower elections with another cause" 1 "${gate[@]}" --both 'timeline[0].for=5s' --set election-timeout=1400
tells "  and a rise that rounding would hide is given as a difference" "mean failover rises by"
"${gate[@]}" --both 'timeline[0].for=5s' --set election-timeout=1400 --format json >"$folder/out"
holds "  and each cause is rated" \
    jq -e '[.. | objects | select(.metric? == "failover[pause].total_ms" and .verdict? == "worse")] != []' "$folder/out"

plan offsets '{"duration": "60s", "network": {"transport": "tcp", "latency": "1ms"},
    "cluster": {"nodes": 3, "raft": {"preset": "kraft-4.3"}}, "timeline": [{"at": "20s", "do": "stop", "node": "n1", "for": "8s"}],
    "topics": [{"name": "t", "partitions": 1, "replication_factor": 3},
        {"name": "__consumer_offsets", "partitions": 3, "replication_factor": 2, "min_insync_replicas": 2}],
    "clients": [{"produce": {"topic": "t", "every": "500ms", "from": "8s"}}, {"consume": {"topic": "t", "group": "g"}}]}'
gate=("$program" compare "$folder/offsets.json" --strict --runs 12)
expect "a harm that no metric measures stops a gate when it grows" 1 "${gate[@]}" --set 'timeline[0].for=16s'
expect "  even if an unrelated outage gets shorter" 1 "${gate[@]}" --set 'timeline[0].for=16s' --set 'timeline[1].for=600ms' \
    --both 'timeline[1]={"at": "50s", "do": "pause", "node": "leader", "for": "900ms"}'
expect "  and when it is new" 1 "${gate[@]}" --both 'topics[1].replication_factor=3' --set 'topics[1].replication_factor=2'

expect "  and when a second, shorter instance grows" 1 "${gate[@]}" --set 'timeline[1].for=12s' --both duration=90s \
    --both 'timeline=[{"at": "20s", "do": "stop", "node": "n1", "for": "16s"}, {"at": "60s", "do": "stop", "node": "n2", "for": "4s"}]'

# ---- the number of seeds ----

plan crash '{"duration": "8s", "cluster": {"nodes": 3, "raft": {"preset": "nomad"}}, "network": {"latency": "1ms"},
    "timeline": [{"at": {"uniform": ["4s", "6s"]}, "do": "crash", "node": "leader"}], "sweep": {"seeds": "1..40"}}'
crash=$folder/crash.json
redrawn=("$program" compare "$crash" --strict --set 'timeline[0].id=redrawn')
expect "--runs fixes the seeds, even if they cannot decide" 6 "${redrawn[@]}" --runs 40
expect "otherwise an equivalent scenario passes" 0 "${redrawn[@]}" --format json --jobs 1
beyond_sample && holds "  on the same seeds with any number of workers" diff "$folder/out" <("${redrawn[@]}" --format json --jobs 3)

expect "a common cause needs evidence even if another is slower" 6 "${redrawn[@]}" --seeds 101..130 --both duration=200s \
    --both 'timeline=[{"at": {"uniform": ["4s", "6s"]}, "do": "pause", "node": "leader", "for": "8s"},
        {"at": "20s", "do": "crash", "node": "all", "for": "150s"}]'

# The limit is the first 40 seeds' own median, which these meet but cannot confirm.
median=$("$program" sweep "$crash" --format json | jq '.metrics.failover_ms.p50 | ceil')
close=("$crash" --objective "failover_ms.p50<=${median}ms")
expect "an objective whose interval spans its limit keeps its exit status" 0 "$program" sweep "${close[@]}" --format json
holds "  but is not green, and a sweep adds no seeds" jq -e '.light == "amber" and (.objectives[0] | .too_close and .samples == 40)' "$folder/out"
"$program" test "${close[@]}" --runs 40 >"$folder/out"
tells "test says so with --runs" "too close to call"
"$program" test "${close[@]}" >"$folder/out"
tells "and adds seeds without it" "Added "
longest=$("$program" sweep "$crash" --format json | jq '.metrics.failover_ms.max | ceil')
"$program" test "${close[@]}" --set "expect={\"failover_ms\": \"<= ${longest}ms\"}" >"$folder/out"
tells "on which checks count too" "Found after seeds were added: failover_ms"
"$program" sweep "$crash" --objective 'failover_ms.p50<=5s' --format json >"$folder/out"
holds "a limit far away is green" jq -e '.light == "green"' "$folder/out"
if at_full_speed; then
    holds "gates pass equivalent starters and stop slower ones, with or without pauses" \
        python3 -B tests/drawn/gate_rates.py "$program" "$folder" 6 7 100
fi
