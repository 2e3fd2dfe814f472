# Tests that objectives, checks and expected harms only judge a run, and what they make of a run without a failover.
. tests/cli/lib/claims.sh

plan dead '{"duration": "25s", "network": {"transport": "tcp", "latency": "1ms"},
    "cluster": {"nodes": ["b1", "b2", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.3"}},
    "topics": [{"name": "t", "partitions": 2, "replication_factor": 1, "min_insync_replicas": 1}],
    "clients": [{"produce": {"topic": "t", "every": "1s", "from": "5s"}}],
    "timeline": [{"at": "15s", "do": "crash", "node": "b1"}]}'
plan calm '{"duration": "10s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "network": {"latency": "1ms"}}'
dead=$folder/dead.json calm=$folder/calm.json
# Prints a part of a command's JSON, and fails if that is false or null. Arguments: jq filter, command and flags.
query() { "$program" "${@:2}" --format json | jq -ce "$1"; }

# ---- the end of a run ----

holds "objectives, checks and expected harms change no count and no finished outage" \
    python3 -B tests/drawn/check_laws.py "$program" "$folder" 9 24 judging
holds "sweep, test, report and a study of one row agree in status and results" \
    python3 -B tests/drawn/one_tally.py "$program" "$folder" 1 10
figures='[.metrics["produce.unknown"], .harms[].name]'
holds "a loose objective adds no dropped records" \
    diff <(query "$figures" run "$dead") <(query "$figures" run "$dead" --objective 'cold_start_ms<=5m')
two_crashes=(run "$calm" --set duration=20s --set 'clients=[{"propose": {"every": "100ms", "ask": "leader"}}]'
    --set 'timeline=[{"at": "5s", "do": "crash", "node": "leader"}, {"at": "15s", "do": "crash", "node": "leader"}]')
holds "  and hides no lost commands" \
    query '.metrics | .["client.failed_share"] > 0.1' "${two_crashes[@]}" --objective 'failover_ms<=2m'
expect "but a long limit is still awaited" 1 "$program" run "$dead" --objective 'client.wait_ms<=5m'
lossy=(run "$calm" --seed 5 --set network.transport=messages --set 'timeline=[{"at": "9s", "do": "loss", "probability": 0.72}]')
holds "heavy loss causes an outage that outlasts the extra time" query '.metrics.not_converged == 1' "${lossy[@]}"
holds "  if it ends within a limit, its election counts" \
    query '.metrics | .not_converged == 0 and .["leaders.count"] > 1' "${lossy[@]}" --objective 'failover_ms<=5m'
mute=(run "$calm" --set cluster.raft.no_transport=true)
expect "a leader is required in the extra time" 4 "$program" "${mute[@]}"
expect "  unless none is expected" 0 "$program" "${mute[@]}" --set 'expected_harms=["no-leader"]'
expect "  which excuses no violation within the duration" 4 \
    "$program" "${mute[@]}" --set 'expected_harms=["no-leader"]' --set duration=200s

# ---- counts that keep growing ----

expect "a dead partition meets no limit on dropped records" 1 "$program" run "$dead" --objective 'produce.unknown==0'
tells "  and the answer says why" "at least 0" "never ended"
expect "  unless it comes back" 0 "$program" run "$dead" --objective 'produce.unknown==0' --set 'timeline[0].for=5s'
"$program" sweep "$dead" --runs 2 --store "$folder/dead.db" >/dev/null
expect "  a results file agrees" 1 "$program" merge "$folder/dead.db" --objective 'produce.unknown==0'
split=(run "$calm" --set 'timeline=[{"at": "9s", "do": "crash", "node": "majority"}]' --objective 'terms.begun<=100')
expect "endless elections meet no limit on terms" 1 "$program" "${split[@]}" --set cluster.raft.pre_vote=false
tells "  which is undecided" "undecided terms.begun"
expect "  but pre-votes begin no terms" 0 "$program" "${split[@]}" --set expected_harms=no-leader

# ---- no failover ----

short=(--objective 'convergence_ms<=10ms')
follower=(--set 'timeline=[{"at": "5s", "do": "crash", "node": "follower"}]')
holds "without a failover, convergence is the cold start" \
    query '.metrics | .convergence_ms > 0 and .convergence_ms == .cold_start_ms' run "$calm" "${follower[@]}"
expect "a check sees it" 0 "$program" run "$calm" --set 'expect={"convergence_ms": "<= 5s"}'
expect "a gate sees it get slower" 1 \
    "$program" compare "$calm" --runs 30 --strict --metric convergence_ms --set election-timeout=2000
for command in run sweep test; do
    expect "$command judges an objective on it" 1 "$program" $command "$calm" "${short[@]}" --set sweep.seeds=1..3
done
expect "after a fault, an objective leaves the cold start out" 0 "$program" run "$calm" "${short[@]}" "${follower[@]}"
tells "  and says so" "the cold start is left out"
expect "but not if the fault never fired" 1 "$program" run "$calm" "${short[@]}" \
    --set 'timeline=[{"when": {"record": "became_leader", "count": 5}, "do": "crash", "node": "leader", "optional": true}]'
holds "an objective on failover is untested without a fault" \
    query '.judgement.word == "UNDECIDED" and .exit_status == 6' run "$calm" --strict --objective 'failover_ms<=5s'
holds "  and passes with one" query '.judgement.word == "PASS"' run "$calm" --objective 'failover_ms<=5s' "${follower[@]}"

"$program" sweep "$calm" --runs 2 --store "$folder/calm.db" >/dev/null
"$program" sweep "$calm" --runs 2 --store "$folder/follower.db" "${follower[@]}" >/dev/null
"$program" sweep "$calm" --runs 2 --store "$folder/older.db" "${short[@]}" >/dev/null
as_release "$folder/older.db" 0.7.0 'UPDATE run SET convergence_ms = NULL; DELETE FROM asked'
expect "a results file is judged on the cold start too" 1 "$program" merge "$folder/calm.db" "${short[@]}"
expect "  unless a fault fired" 0 "$program" merge "$folder/follower.db" "${short[@]}"
holds "  even a file that stored no convergence time" \
    query '.objectives[0].answer == "missed" and .metrics.convergence_ms.count == 2' merge "$folder/older.db"
