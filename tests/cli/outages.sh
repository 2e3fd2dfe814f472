# Tests the kinds of outage that users report: lost machines, stalled state machines, and snapshots that overload a
# disk.
. tests/cli/lib/claims.sh

# Runs `explain -v` with three seeds, and saves its output in $folder/out.
run_explain() { "$program" explain -v "$@" --seeds 3 --jobs 1 >"$folder/out"; }
# Runs a scenario and checks a Python condition on its metrics `m` and its `harms`.
# Arguments: test name, condition, arguments of `run`.
check_run()
{
    "$program" run "${@:3}" --format json >"$folder/out"
    holds "$1" python3 -c "import json; page = json.load(open('$folder/out')); m = page['metrics']
harms = [harm['name'] for harm in page['harms']]
assert $2, (harms, {key: m.get(key) for key in ('apply.stall_ms', 'client.outage_ms', 'data.lost', 'leaders.count')})"
}
# Writes the scenario incident.json: three etcd nodes, n1 as first leader, and a write to the leader every 100 ms.
# Arguments: timeline entries.
write_etcd_scenario()
{
    plan incident '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}},
 "network": {"transport": "tcp", "latency": "1ms"}, "clients": [{"propose": {"every": "100ms", "ask": "leader"}}],
 "timeline": [{"at": "1ms", "do": "campaign", "node": "n1"},
'"$1"']}'
}
file=$folder/incident.json

# ---- lost machines ----

run_explain scenarios/machines-destroyed.json
tells "two of three machines are lost: only a forced cluster is left" "n1 and n2 lost their disks" \
    "Too few voters still have their data" "--force-new-cluster"
holds "  no lost machine is to be started" eval 'lacks " again. A quorum" && lacks -E "[Ss]tart or replace"'
holds "  the first should have been replaced" advised "Replace n" "before the next fault" '"remove-node"' '"add-node"'
write_etcd_scenario '{"at": "10s", "do": "destroy", "node": "n2"}, {"at": "10s", "do": "crash", "node": "n3"}'
run_explain "$file"
tells "a machine that only crashed is started, not the lost one" "n2 lost its disk. Do not start it" "Start n3 again"
write_etcd_scenario '{"at": "10s", "do": "wipe", "node": ["n2", "n3"]}'
run_explain "$file"
holds "nor are wiped members that panicked" eval 'says "n2 and n3 lost their disks" && lacks " again. A quorum"'
write_etcd_scenario '{"at": "10s", "do": "destroy", "node": "n1"}'
check_run "one lost machine of three costs a failover and no data" "harms == [] and m['leaders.count'] == 2" "$file"
write_etcd_scenario '{"at": "5050ms", "do": "isolate", "node": "n3"}, {"at": "10050ms", "do": "destroy", "node": ["n1", "n2"]}'
check_run "the 50 writes that the survivor missed are lost" \
    "harms[0] == 'data-lost' and m['data.lost'] == 50" "$file"
run_explain "$file"
tells "  and explain says where they were" "50 acknowledged writes were stored only on disks that were lost" \
    "n1 and n2 lost their disks, and no other node has that data"
check_run "  empty machines that come at the end break safety in the extra time" "harms[0] == 'safety'" "$file" --set 'timeline[2].for=19900ms'
check_run "  a crash as long loses none" "m['data.lost'] == 0" "$file" --set 'timeline[2].for=19900ms' --set 'timeline[2].do=crash'
write_etcd_scenario '{"at": "10s", "do": "destroy", "node": "all"}'
run_explain "$file"
holds "without any disk only the backup is left" eval 'says "Restore the latest snapshot" && lacks "--force-new-cluster"'
plan brokers '{"duration": "45s", "cluster": {"nodes": ["b1", "b2", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-3.9"}},
 "topics": [{"name": "t", "partitions": 1, "replication_factor": 2, "min_insync_replicas": 1}], "elector": {"rules": "kraft"},
 "clients": [{"produce": {"topic": "t", "every": "200ms"}}],
 "timeline": [{"at": "5s", "do": "crash", "node": "b2"}, {"at": "25s", "do": "destroy", "node": "b1"}]}'
run_explain "$folder/brokers.json"
holds "the last replica in sync is not started once it is lost" \
    eval 'says "The records on b1 were lost with the disk" "Then start b2, which was not in sync" && lacks "first start b1"'

# ---- state machines that stall ----

write_etcd_scenario '{"at": "10s", "do": "apply-stall", "node": "all", "for": "5s"}'
check_run "while no node applies, no write is answered and no election begins" \
    "harms == ['apply-stalled', 'not-survived'] and m['apply.stall_ms'] == 5000 and 4900 < m['client.outage_ms'] < 5100 and m['term.last'] == 1" "$file"
expect "  a strict run fails" 1 "$program" run "$file" --strict
expect "  and a sweep" 1 "$program" sweep "$file" --runs 5 --strict
expect "  which shrink keeps" 0 "$program" shrink "$file" --strict --out "$folder/small.json"
holds "  with the stall" grep -q apply-stall "$folder/small.json"
"$program" run "$file" --set 'clients=[{"read": {"every": "100ms"}, "timeout": "9s"}]' >"$folder/out"
tells "reads wait too, although nothing is written" "clients waited up to 5 s"
write_etcd_scenario '{"at": "10s", "do": "apply-stall", "node": "n2", "for": "5s"}'
check_run "a follower that no client asks stalls without harm" "harms == [] and m['apply.stall_ms'] == 0" "$file"
check_run "  but not if a client asks each node in turn" "harms == ['apply-stalled'] and m['apply.stall_ms'] > 4600" \
    "$file" --set 'clients[0].propose.ask=any'
check_run "a leader's stall is a harm without any client" "harms == ['apply-stalled']" "$file" \
    --set 'timeline[1].node=n1' --set clients=null
check_run "  unless it is short" "harms == [] and m['apply.stall_ms'] == 900" "$file" \
    --set 'timeline[1].node=n1' --set 'timeline[1].for=900ms'
run_explain scenarios/leader-defragments.json
tells "explain names the stall" "the state machine of n3 stalled for 20 s" "cause: the state machine stall on n3" \
    "For 20 s, n3 applied no entries"
holds "  and advises to move the leadership first" advised "Transfer leadership before maintenance" "etcdctl move-leader"
holds "  and no timeout" eval '! advised timeout'
refused "live cannot stall a state machine" 'live cannot do "apply-stall"' live "$file"

# ---- which harm comes first ----

write_etcd_scenario '{"at": "3s", "do": "apply-stall", "node": "n1", "for": "2s"},
 {"at": "16s", "do": "crash", "node": ["n1", "n2"], "for": "7s"}'
# Succeeds if the first pattern appears before the second in the last output.
says_in_order() { says_like "$1.*$2"; }
check_run "an outage of 7 s comes before a stall of 2 s" "harms == ['long-outage', 'apply-stalled', 'not-survived']" "$file"
check_run "  but after one of 12 s" "harms == ['apply-stalled', 'long-outage', 'not-survived']" "$file" \
    --set 'timeline[1].for=12s'
check_run "  or five of 2 s" "harms == ['apply-stalled', 'long-outage', 'client-outage', 'not-survived']" "$file" \
    --set "timeline=[$(printf '{"at": "%ss", "do": "apply-stall", "node": "all", "for": "2s"}, ' 1 4 7 10 13)
           {\"at\": \"16s\", \"do\": \"crash\", \"node\": \"all\", \"for\": \"7s\"}]"
check_run "  and after a follower that never catches up" "harms == ['followers-behind', 'long-outage', 'not-survived']" "$file" \
    --set 'timeline[1]={"at": "27s", "do": "apply-stall", "node": "follower"}'
run_explain "$file"
holds "explain has the outage in its headline, and the stall later" \
    says_in_order "^WARN there was no working leader for" "the state machine of n1 stalled"
"$program" sweep "$file" --runs 3 --jobs 1 --store "$folder/both.db" >"$folder/out"
holds "a sweep names the outage first" says_in_order "WARN all 3 runs went a long time without a working leader" "had a stalled state machine"
"$program" merge "$folder/both.db" >"$folder/out"
holds "  and so does its store" says_in_order "WARN all 3 runs went a long time without a working leader" "had a stalled state machine"
"$program" compare "$file" --runs 3 --jobs 1 --set network.latency=2ms >"$folder/out"
holds "  and compare" says_in_order "runs with harm A B long time without a leader" "state machine stalled"
"$program" test "$file" --quick --jobs 1 >"$folder/out"
holds "  and test" says_in_order "no working leader for" "the state machine of n1 stalled"
"$program" shrink "$file" --out "$folder/first.json" --jobs 1 >"$folder/out"
tells "  and shrink keeps the outage" "Reduced: long-outage"

# ---- a leader that cannot keep up ----

plan overload '{"duration": "60s", "cluster": {"nodes": 3, "step": "60ms", "raft": {"preset": "etcd-3.6"}}}'
expect "a leader whose steps are too slow for its heartbeats is no fault of the protocol" 1 \
    "$program" run "$folder/overload.json"
tells "  but it is a harm, with its reason" "FAIL there was no working leader for the last" "the leader cannot keep up"
expect "  which fails a strict run" 1 "$program" run "$folder/overload.json" --strict

# ---- two controllers, and one is wiped ----

plan pair '{"duration": "40s", "cluster": {"nodes": 2, "raft": {"preset": "kraft-4.3", "snapshot": {"every": 10, "keep": 0}}},
 "network": {"transport": "tcp", "latency": "1ms"}, "timeline": [{"at": "15s", "do": "wipe", "node": "n1"}]}'
expect "one of two controllers is wiped, and catches up" 0 "$program" sweep "$folder/pair.json" --runs 20 --jobs 1 --strict
expect "if the other was removed before, the protocol is not blamed" 1 "$program" run "$folder/pair.json" \
    --set 'timeline[1]={"at": "5s", "do": "remove-node", "node": "n2"}'
tells "  but no leader can be elected, and the run says why" "FAIL" "no working leader for the last" \
    "a voter has lost its disk, so its configuration still lists removed members"

# ---- snapshots that load the log's disk ----

snapshots=scenarios/snapshot-loads-disk.json
check_run "on its own disk the log costs no leader" "m['leaders.count'] == 1" $snapshots \
    --set cluster.raft.snapshot.delays_syncs=0s --set expect=null
check_run "a sync is delayed at most until the snapshot is made" "m['leaders.count'] == 1 and 400 < m['client.outage_ms'] < 520" \
    $snapshots --set cluster.raft.snapshot.make=500ms --set expect=null
run_explain $snapshots
holds "explain blames the snapshots" blamed "snapshots that delay log syncs"
holds "  and advises another disk" advised "Give the Raft log its own disk"
write_etcd_scenario '{"at": "2s", "do": "crash", "node": "n3", "for": "8s"}, {"at": "11s", "do": "crash", "node": "n2"}'
restores=(--set 'cluster.raft.snapshot={"every": 20, "keep": 0, "restore": "5s"}')
check_run "a follower that restores a snapshot keeps the quorum" "m['client.outage_ms'] < 200" "$file" "${restores[@]}"
check_run "  but delays commits if that loads its disk" "m['client.outage_ms'] > 600" "$file" "${restores[@]}" \
    --set cluster.raft.snapshot.delays_syncs=700ms
