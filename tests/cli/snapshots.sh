# Tests how the commands `run`, `sweep`, `explain` and `compare` describe followers that need a snapshot.
. tests/cli/lib/claims.sh

loop=scenarios/reported/snapshot-loop.json
starved=scenarios/reported/snapshot-starves-heartbeats.json

expect "a follower that never catches up breaks no rule" 0 "$program" run -v "$loop"
holds "  but the verdict names it" judged WARN "as expected, n3 has not caught up after"
expect "  and an expectation fails the run" 1 "$program" run -v "$loop" --set 'expect.snapshots.behind=== 0'
"$program" sweep -v "$loop" --runs 3 --jobs 1 >"$folder/out"
holds "a sweep counts such followers" says "3 followers had NOT CAUGHT UP"
expect "a leader that holds its log, as etcd does, needs one snapshot" 0 "$program" run -v "$loop" \
    --set cluster.raft.snapshot.hold=30s --set 'expect={"snapshots.sent": "== 1", "snapshots.behind": "== 0"}'
expect "no log is compacted within the interval" 0 "$program" run -v "$loop" \
    --set cluster.raft.snapshot.interval=100s --set 'expect={"snapshots.sent": "== 0"}'

slow_restore=(--set cluster.raft.snapshot.size=2MB --set cluster.raft.snapshot.restore=12s)
for transport in messages tcp; do
    expect "a slow restore alone starts the loop in Consul, over $transport" 0 "$program" run -v "$loop" \
        "${slow_restore[@]}" --set network.transport=$transport
done
expect "  but not where followers take entries meanwhile" 0 "$program" run -v "$loop" "${slow_restore[@]}" \
    --set cluster.raft.restore_blocks=false --set 'expect={"snapshots.sent": "== 1", "snapshots.behind": "== 0"}'

# TCP makes these reruns, and those of `compare` below, six times as slow.
"$program" explain -v "$loop" --set network.transport=messages --seeds 5 >"$folder/out"
holds "explain names the loop of snapshots" says "It was already out of date"
holds "  and advises more trailing logs" advised "raft_trailing_logs = "
holds "  in 80 columns" fits
"$program" explain -v "$starved" --seeds 5 >"$folder/out"
holds "explain names the snapshot that starves heartbeats" says "had not arrived by" "shared the bandwidth with a 4 MB snapshot"
holds "  and advises bandwidth first" advised "network.interfaces[0].bandwidth="

printf 'raft_trailing_logs = 20000\n' >"$folder/long.hcl"
printf 'raft_trailing_logs = 100\n' >"$folder/short.hcl"
expect "fewer trailing logs in a settings file are worse" 1 "$program" compare -v "$loop" --runs 20 \
    --both network.transport=messages --both 'expect={}' \
    --settings "$folder/long.hcl" --settings "$folder/short.hcl" --out "$folder/chart"
holds "  by the time to catch up" says "snapshots.catch_up_ms"
plan quiet '{"duration": "60s", "cluster": {"nodes": 3, "raft": {"preset": "consul"}},
  "timeline": [{"at": "25s", "do": "crash", "node": "leader"}]}'
expect "a scenario without snapshots does not clear them" 6 "$program" compare -v "$folder/quiet.json" \
    --runs 20 --settings "$folder/long.hcl" --settings "$folder/short.hcl" --out "$folder/chart"
holds "  and says so" judged UNDECIDED "no run exercised cluster.raft.snapshot"

printf 'autopilot { cleanup_dead_servers = false }\n' >"$folder/off.hcl"
plan dying '{"duration": "150s", "cluster": {"nodes": 5, "raft": {"preset": "consul"}},
  "timeline": [{"at": "30s", "do": "crash", "node": "n1"}, {"at": "70s", "do": "crash", "node": "n2"},
               {"at": "110s", "do": "crash", "node": "n3"}]}'
expect "Consul's preset removes dead servers, so five survive three deaths in turn" 0 "$program" run -v "$folder/dying.json" --strict
expect "Nomad's too, after 40 s" 0 "$program" run -v "$folder/dying.json" --strict --set cluster.raft.preset=nomad \
    --set 'timeline[2].at=140s'
expect "Vault's does not" 1 "$program" run -v "$folder/dying.json" --strict --set cluster.raft.preset=vault
expect "to switch off the clean-up of dead servers is worse" 1 "$program" compare -v "$folder/dying.json" \
    --runs 20 --settings "$folder/long.hcl" --settings "$folder/off.hcl" --out "$folder/chart"

expect "a doubled command whose first copy came in a snapshot is not taken for lost" 0 \
    "$program" run -v scenarios/random-mixed-libraries.json --seed 269
