# Tests settings with which the real system would not start: raftsim must refuse or flag them, and never advise them.
. tests/cli/lib/claims.sh
plan crash '{"duration": "60s", "cluster": {"nodes": 3, "raft": {"preset": "tikv"}},
  "network": {"latency": {"uniform": ["1ms", "3ms"]}}, "timeline": [{"at": "30s", "do": "crash", "node": "leader"}]}'
crash=$folder/crash.json

refused "k3s inherits the rules of etcd" "at least 5 heartbeat intervals in k3s" new --preset k3s --election-timeout 1000
refused "a unit that etcd does not take" "does not accept a unit; write 5000" new --preset etcd --election-timeout 5s
refused "what a system takes but cannot be simulated" '"heartbeat" must be shorter' \
    new --preset mongodb --heartbeatIntervalMillis 20000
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
holds "and raises its multiplier" says "nomad raft_multiplier = 2"
