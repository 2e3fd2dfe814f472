# Tests settings with which the real system would not start: raftsim must refuse or flag them, and never advise them.
. tests/cli/lib/claims.sh
plan crash '{"duration": "60s", "cluster": {"nodes": 3, "raft": {"preset": "tikv"}},
  "network": {"latency": {"uniform": ["1ms", "3ms"]}}, "timeline": [{"at": "30s", "do": "crash", "node": "leader"}]}'
crash=$folder/crash.json

refused "k3s inherits the rules of etcd" "at least 5 heartbeat intervals in k3s" new --preset k3s --election-timeout 1000
refused "a unit that etcd does not take" "does not accept a unit; write 5000" new --preset etcd --election-timeout 5s
expect "MongoDB takes heartbeats that are rarer than its timeout" 0 "$program" new --preset mongodb --heartbeatIntervalMillis 20000
expect "a flag of the program around Raft" 0 "$program" new --initial-election-tick-advance=false
holds "becomes its option" said '"skip_first_ticks": false'

printf '[raftstore]\nraft-election-timeout-ticks = 6\n' >"$folder/short.toml"
{ cat "$folder/short.toml" && echo 'raft-store-max-leader-lease = "5s"'; } >"$folder/whole.toml"
refused "a file with a timeout below TiKV's lease" "raft-store-max-leader-lease is 9000 ms" \
    run "$crash" --set cluster.raft.settings="$folder/short.toml"
refused "is not compared" "raft-store-max-leader-lease is 9000 ms" \
    compare "$crash" --settings "$folder/whole.toml" --settings "$folder/short.toml"
expect "with a shorter lease it runs" 0 "$program" run "$crash" --set cluster.raft.settings="$folder/whole.toml"
holds "without a warning" lacks "would not start"
holds "but with what the preset leaves out" says "hibernating regions are not simulated"
printf '[raftstore]\nraft-store-max-leader-lease = "9s"\n' >"$folder/lease.toml"
"$program" run -v "$crash" --settings "$folder/lease.toml" --set cluster.raft.election_ticks=5 >"$folder/out"
tells "a file's lease that is too long for the scenario's timeout is named" "would not start without raft-store-max-leader-lease = 4000 ms or less"

expect "options that the system would refuse still run" 0 "$program" run "$crash" \
    --set cluster.raft.preset=pd --set cluster.raft.election_ticks=4
holds "and the page names the rule" says "pd would not start: election-interval must be at least 5 heartbeat intervals"
holds "within 80 columns" fits
expect "the options of one node" 0 "$program" run "$crash" --format json --set 'cluster.overrides={"n2": {"election_ticks": 5}}'
holds "are named with what else they need" says "tikv would not start on n2 without raft-store-max-leader-lease = 4000 ms or less"
expect "compare takes such options" 0 "$program" compare "$crash" --set cluster.raft.election_ticks=5 --runs 5 --jobs 1
holds "and names the side" says "Under B, tikv would not start without raft-store-max-leader-lease"

expect "tune shortens TiKV's timeout" 0 "$program" tune "$crash" --seeds 1..20 --budget 20ms --jobs 1
holds "and its lease" says ", raft-store-max-leader-lease = "
expect "tune takes timers with which Consul would not start" 0 "$program" tune "$crash" --seeds 1..20 --budget 20ms --jobs 1 \
    --set cluster.raft.preset=consul --set 'cluster.raft.election_timeout=["1s", "2s"]'
holds "and does not keep them" says "consul raft_multiplier = 1"
expect "tune takes Nomad with a stall to outlast" 0 "$program" tune "$crash" --seeds 1..20 --budget 20ms --jobs 1 \
    --set cluster.raft.preset=nomad --stall 1200ms
holds "and raises its multiplier until the leader's lease outlasts it too" says "nomad raft_multiplier = 3"
pause=(--set cluster.raft.preset=nomad --set expect=null --set duration=30s --objective 'leader_changes<=0' --seeds 1..20 --jobs 1
    --set 'timeline=[{"at": {"uniform": ["15s", "16s"]}, "do": "pause", "node": "leader", "for": "1200ms"}]')
expect "  which keeps the leader" 0 "$program" sweep "$crash" "${pause[@]}" --set raft_multiplier=3
expect "  whereas the next lower one does not" 1 "$program" sweep "$crash" "${pause[@]}" --set raft_multiplier=2

# ---- misconfigurations that start ----

plan idle '{"duration": "600s", "cluster": {"nodes": 3, "raft": {"preset": "hashicorp"}}}'
idle=$folder/idle.json
rare=(--set HeartbeatTimeout=30s --set ElectionTimeout=30s --set CommitTimeout=30s --set LeaderLeaseTimeout=1s)
expect "a lease that expires between heartbeats is simulated" 0 "$program" run "$idle" "${rare[@]}"
holds "and no leader lasts" judged WARN "no working leader"
expect "explain takes that lease" 0 "$program" explain "$idle" "${rare[@]}"
tells "and advises more heartbeats" "heartbeats are 4.5 s apart" "CommitTimeout = 133 ms"
holds "but no longer timeout" lacks "Lengthen the election timeout"
refused "an error quotes the setting at fault, not the last one" "set LeaderLeaseTimeout=2s: " \
    run "$idle" --set LeaderLeaseTimeout=2s --set CommitTimeout=10ms
refused "raftsim's own limit names the user's setting" "performance_multiplier = 2000000000: the timeouts are too long for raftsim" \
    new --preset vault --performance_multiplier 2000000000
expect "a busy client does not hide rare heartbeats from test" 6 "$program" test --preset mongodb --nodes 3 --only crash \
    --set heartbeatIntervalMillis=11000
holds "which says why" judged UNDECIDED "when idle"
"$program" new --preset mongodb >"$folder/busy.json"
expect "nor from compare" 0 "$program" compare "$folder/busy.json" --set heartbeatIntervalMillis=11000 --runs 20 --jobs 1
holds "which says why too" judged UNDECIDED "too rare"
"$program" new --preset kraft >"$folder/kafka.json"
expect "Kafka's default delivery timeout yields to a longer request timeout" 0 "$program" run "$folder/kafka.json" \
    --set request.timeout.ms=180000
expect "test takes a scenario with rare heartbeats" 0 "$program" test "$folder/busy.json" --seeds 1..2 \
    --set heartbeatIntervalMillis=11000
tells "and points them out" "can lose its leadership when idle"
expect "Kudu takes a timeout of half a heartbeat" 0 "$program" new --preset kudu --leader_failure_max_missed_heartbeat_periods 0.5
holds "which is 250 ms" says '"250ms"'
refused "a timeout of 0 is raftsim's limit, not Redpanda's" "raftsim cannot simulate" new --preset redpanda --election_timeout_ms 0
expect "a timeout of hours with many decimals keeps its unit" 0 "$program" new --preset redpanda --election_timeout_ms 10000001

echo 'rqlited -raft-commit-timeout=1s data' >"$folder/rqlite.sh"
plan capped '{"duration": "60s", "cluster": {"nodes": 3, "raft": {"preset": "rqlite", "settings": "rqlite.sh"}}}'
longer=(--set raft-heartbeat-timeout=5s --set raft-election-timeout=5s)
expect "--set lengthens the timeout that capped a file's commit timeout" 0 "$program" run "$folder/capped.json" "${longer[@]}"
tells "and heartbeats become rarer" "heartbeats are 750 ms apart"
expect "the standard faults keep that commit timeout too" 1 "$program" test --preset rqlite --settings "$folder/rqlite.sh" \
    "${longer[@]}" --nodes 3 --only crash --runs 2
expect "an option replaces that commit timeout" 0 "$program" run "$folder/capped.json" --set cluster.raft.heartbeat=75ms "${longer[@]}"
holds "and heartbeats stay frequent" lacks "when idle"

brief=(--seeds 1..20 --budget 20ms --jobs 1)
expect "tune repairs a fetch timeout below KRaft's idle interval" 0 "$program" tune "$folder/kafka.json" "${brief[@]}" \
    --set controller.quorum.fetch.timeout.ms=300
tells "and sees that the harm is gone" "change to fetch timeout" "No run with it had the scenario's harm"
"$program" new --preset paper >"$folder/paper.json"
expect "tune repairs a lease that the preset does not have" 0 "$program" tune "$folder/paper.json" "${brief[@]}" \
    --set cluster.raft.quorum_timeout=10ms
holds "by lengthening it" says '"quorum_timeout": "150ms"'

expect "test takes a cluster with another elector" 0 "$program" test --preset chronik --brokers 3 --nodes 5 --only crash \
    --set elector.rules=fixed
holds "and names it in the verdict" judged PASS "chronik-2.2.3 (corrected Chronik elector)"
tells "controllers beyond the brokers are dedicated" "5 controllers (2 dedicated)"
