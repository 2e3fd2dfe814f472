# Tests that a fault which overlaps another one neither erases nor invents an outage.
. tests/cli/lib/claims.sh

run() { "$program" run tests/cli/schedules/leader-disk-hangs.json --format json "$@" >"$folder/out" 2>"$folder/err"; }
# Prints a fault. Arguments: start and length in ms, action, target, further keys.
fault() { echo '{"at": "'"$1"'ms", "for": "'"$2"'ms", "do": "'"$3"'", "node": "'"$4"'"'"${5:+, $5}"'}'; }
all_fired='all(.actions[]; .changed)'

run
stall_ms=$(jq .metrics.failover_ms "$folder/out")
holds "a leader whose disk hangs has an outage" json_has '.metrics.failover_ms > 1500 and .metrics.leader_changes == 0'
run --set "timeline=[$(fault 15150 900 disk-stall leader), $(fault 16000 950 disk-stall leader)]"
holds "two overlapping stalls give the same outage" json_has ".metrics.failover_ms == $stall_ms"
holds "  and both have an effect" json_has "$all_fired"
run --set "timeline[1]=$(fault 16000 100 disk-stall leader)"
holds "a stall within another has none" json_has '[.actions[].changed] == [true, false]'
while read -r action keys; do
    run --set "timeline[1]=$(fault 16000 1 "$action" leader "$keys")"
    holds "a short $action during the stall does not end its outage" json_has ".metrics.failover_ms == $stall_ms"
done <<'FAULTS'
disk-slow "fsync": "4ms"
pause
apply-stall
FAULTS
slow=$(fault 15150 3000 disk-slow leader '"fsync": "1500ms"')
run --set "timeline=[$slow]"
slow_ms=$(jq .metrics.failover_ms "$folder/out")
run --set "timeline=[$slow, $(fault 17300 1 pause leader)]"
holds "nor does a pause shorten the second of two slow writes" json_has ".metrics.failover_ms == $slow_ms and .metrics.failover_ms > 1500"
run --set "timeline=[$(fault 15000 2000 disk-full n1), $(fault 16000 3000 disk-full n1)]"
holds "a second full disk that keeps its node down has an effect" json_has "$all_fired"

# ---- not-survived ----

not_survived='any(.harms[]; .name == "not-survived")'
run --set "timeline=[$(fault 15000 3500 disk-stall all)]" --set cluster.raft.preset=consul
holds "a cluster whose disks all hang has no working quorum" json_has "$not_survived"
run --set "timeline=[$(fault 15000 1800 disk-stall all), $(fault 16700 1800 disk-stall all)]" --set cluster.raft.preset=consul
holds "  also if the stall is written in two halves" json_has "$not_survived"
halves=tests/cli/schedules/isolation-in-two-halves.json
expect "an isolation in two halves, on slow disks" 0 "$program" run $halves --format json
holds "  has not ended with its first half" \
    json_has "($not_survived | not) and any(.outages[]; .subject == \"leader\" and .start_ms <= 8000 and .end_ms > 10200 and .end_ms < 14000)"
