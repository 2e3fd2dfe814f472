# Tests that every command counts a stuck partition leader as a failover when it checks objectives.
. tests/cli/lib/deployments.sh

plan hung '{"duration": "60s",
  "cluster": {"nodes": ["b1", "b2", "b3", "c1", "c2", "c3"], "controllers": ["c1", "c2", "c3"], "raft": {"preset": "kraft-4.3"}},
  "topics": [{"name": "orders", "partitions": 3, "replication_factor": 3, "min_insync_replicas": 2}],
  "elector": {"rules": "kraft"},
  "clients": [{"produce": {"topic": "orders", "every": "500ms", "acks": "all", "from": "10s"}}],
  "windows": {"early": ["0s", "11s"], "late": ["11s", "60s"]},
  "timeline": [{"at": "12s", "do": "disk-stall", "node": "b1", "for": "25s"}],
  "objectives": {"failover_ms": "<= 20s"}}'
# Writes a modified copy of hung.json. Arguments: name, jq filter.
write_variant() { jq "$2" hung.json >"$1.json"; }
# Sweeps a scenario on two seeds. Arguments: scenario name, flags.
sweep() { "$program" sweep "$1.json" --runs 2 "${@:2}"; }

# ---- the commands agree ----

expect "run misses the objective" 1 "$program" run hung.json
tells "  by the time for which the leader was stuck" "FAIL failover_ms was 25 s"
tells "  which the results show" "partitions (stall): 25 s"
expect "sweep agrees" 1 sweep hung --store hung.db
tells "  on that time" "missed failover_ms <= 20s; the worst took 25 s"
tells "  and shows it too" "partitions (stall): p50 25 s"
expect "test agrees" 1 "$program" test hung.json --runs 2
expect "compare agrees" 1 "$program" compare hung.json --set network.loss=0.001 --runs 2 --strict
expect "report agrees" 1 "$program" report hung.db --out page
expect "merge agrees, with another limit" 1 "$program" merge hung.db --objective 'failover_ms<=24s'
"$program" baseline save hung.json --runs 2 >/dev/null 2>&1
expect "baseline agrees" 1 "$program" baseline check hung.json
expect "tune agrees" 1 "$program" tune hung.json --runs 2 --budget 100ms
write_kafka_settings a 3 2 3
write_kafka_settings b 3 2 3 broker.heartbeat.interval.ms=1900
expect "compare --preset agrees" 1 compare_kafka_settings a b --runs 2 --objective 'failover_ms<=20s' --format json
holds "  only for the hung disk" assert_comparison_json "[name for name in rows if rows[name]['result'] == 'missed'] == ['hung-disk']"

# ---- what counts ----

write_variant none 'del(.objectives)'
for metric in partition.failover_ms partition.total_ms partition.acked_ms failover_ms@late; do
    expect "$metric counts a stuck leader" 1 sweep none --objective "$metric<=20s"
done
expect "the controller's failovers cannot tell" 6 sweep none --objective 'failover.total_ms<=20s'
for metric in 'partition[crash].total_ms' failover_ms@early; do
    expect "$metric does not" 0 sweep none --objective "$metric<=20s"
done
write_variant crash '.timeline += [{"at": "27s", "do": "crash", "node": "b1"}]'
expect "a crash does not hide the time before it" 1 sweep crash
holds "  which adds to the failover" says_like "the worst took 2[0-9]"
write_variant forever '.timeline = [{"at": "11s", "do": "stop", "node": "b3", "for": "2s"}, (.timeline[0] | .at = "20s" | del(.for))]'
expect "an earlier failover does not hide a leader that stays stuck" 1 sweep forever
tells "  which never ends" "missed failover_ms <= 20s; the worst never ended"

# ---- what passes ----

expect "a longer limit is met" 0 sweep hung --objective 'failover_ms<=26s'
write_variant healthy 'del(.timeline)'
write_variant brief '.timeline[0].for = "3s"'
expect "a cluster without faults does not test a short limit" 6 sweep healthy --objective 'failover_ms<=1s'
tells "  without a failover" "failover_ms: no failover"
expect "a brief stall meets a short limit" 0 sweep brief --objective 'failover_ms<=4s'
tells "  by its own length" "met failover_ms: 3 s in the worst run"
holds "  although only its repair ended it" judged WARN "did not survive the disk stall"
for fault in crash isolate pause; do
    write_variant $fault ".timeline[0].do = \"$fault\""
    expect "a failover after $fault counts once" 0 sweep $fault --objective 'partition.failover_ms.count==2'
done
write_variant ending '.duration = "18s" | del(.windows) | .timeline = [{"at": "12s", "do": "isolate", "node": "b1"}]'
jq '.duration = "40s"' ending.json >whole.json
for metric in failover_ms convergence_ms partition.failover_ms partition.total_ms; do
    expect "a leader that is replaced just after the end misses a short limit on $metric" 1 sweep ending --objective "$metric<=5s"
    expect "  and meets a long one" 0 sweep ending --objective "$metric<=12s"
done
# Runs a scenario and prints its failover time in milliseconds. Arguments: scenario name.
failover_of() { "$program" run "$1.json" --format json | jq -e '.metrics.failover_ms'; }
holds "  its failover is as long as in a longer run" test "$(failover_of ending)" = "$(failover_of whole)" -a "$(failover_of whole)" != null
expect "  a gate sees it get slower" 1 "$program" compare ending.json --runs 100 --set disk.fsync=300ms --strict
"$program" run ending.json --format json >out
holds "  the metrics of run have it" jq -e '.metrics["partition[isolate].total_ms"]' out
holds "  and it is not shown as stuck" test -z "$(sweep ending | grep stuck)"
jq '.timeline = [{"at": "12s", "do": "hold", "from": "b1", "both": true}]' ending.json >held.json
expect "so does a leader whose messages are held while producers wait" 1 sweep held --objective 'failover_ms<=5s'

write_variant late '.timeline = [{"at": "50s", "do": "disk-stall", "node": "b1"}, {"at": "58s", "do": "crash", "node": "b1"}]'
expect "a stall that outlasts the run is followed up to the objective's limit" 0 sweep late
tells "  and measured in full" "met failover_ms: 16."
tells "  and blamed on the disk, not on the crash that ended it" "kept the disk stall on b1"

# ---- results that were stored without the objective ----

write_variant hung-crash '.timeline += [{"at": "45s", "do": "crash", "node": "b2"}]'
write_variant stuck-crash '.timeline += [{"at": "27s", "do": "crash", "node": "b1"}]'
write_variant stop '.timeline[0].do = "stop"'
# Sweeps a scenario without its objectives into NAME-plain.db. Then checks the exit status of `merge` when it judges
# those stored runs against a failover limit of 20 s. Arguments: scenario name, exit status.
check_merge_of_stored_runs()
{
    jq 'del(.objectives)' "$1.json" >plain.json
    sweep plain --store "$1-plain.db" >/dev/null 2>&1
    expect "merge of the stored $1 scenario exits $2" "$2" "$program" merge "$1-plain.db" --objective 'failover_ms<=20s'
}
for name in hung hung-crash stuck-crash; do check_merge_of_stored_runs $name 1; done
check_merge_of_stored_runs forever 1
check_merge_of_stored_runs healthy 6
for name in brief isolate pause stop; do check_merge_of_stored_runs $name 0; done
write_variant killed '.timeline[0].do = "crash"'
check_merge_of_stored_runs killed 0
expect "a limit above the longest outage is met" 0 "$program" merge hung-plain.db --objective 'failover_ms<=5m'
write_variant outlasting '.timeline[0].at = "52s" | del(.timeline[0].for)'
check_merge_of_stored_runs outlasting 1
expect "report misses it too" 1 "$program" report hung-plain.db --objective 'failover_ms<=20s' --out page
expect "so does a partition's metric" 1 "$program" merge hung-plain.db --objective 'partition.total_ms<=20s'
expect "the controller's failovers cannot tell here either" 6 "$program" merge hung-plain.db --objective 'failover.total_ms<=20s'
expect "a mean counts the stuck leader too" 1 "$program" merge hung-plain.db --objective 'partition.total_ms.mean<=20s'
expect "and is met if no leader was stuck" 0 "$program" merge isolate-plain.db --objective 'partition.total_ms.mean<=20s'

# ---- files of older versions, whose failovers lack stuck leaders ----

for name in hung killed; do as_release "$name-plain.db" 0.6.0 'UPDATE run SET ran_on_ms = NULL'; done
expect "they cannot tell the longest outage" 6 "$program" merge hung-plain.db --objective 'failover_ms<=20s'
expect "but can judge one cause" 0 "$program" merge killed-plain.db --objective 'partition[crash].total_ms<=20s'
