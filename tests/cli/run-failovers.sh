# Tests where a failover and its election end: at a leader's brief return, and at a winner's early failure.
. tests/cli/lib/claims.sh
query() { "$program" "${@:2}" --format json | jq -ce "$1"; }

# ---- a leader that resumes for a moment ----

stalls=(run tests/cli/schedules/touching-stalls.json)
expect "two stalls between which no waiting request was served miss a limit together" 1 "$program" "${stalls[@]}" --format json
holds "  as one failover" json_has '.metrics.failover_ms == 2400 and (.episodes | length) == 2'
holds "a request that is served between them makes them two" \
    query '.metrics.failover_ms < 1300 and (.episodes | length) == 3' "${stalls[@]}" --set 'clients[0].timeout=5s'

# Prints a timeline in which a leader hangs for 1 s from 10 s on, and then has another fault.
# Arguments: leader, second action, its time.
two_faults()
{
    echo "timeline=[{\"at\": \"10s\", \"id\": \"first\", \"do\": \"pause\", \"node\": \"$1\", \"for\": \"1s\"},
        {\"at\": \"$3\", \"do\": \"$2\", \"node\": \"same-as:first\", \"for\": \"1s\"}]"
}
plan raft '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6", "election_timeout": ["3s", "4s"], "heartbeat": "100ms"}},
    "clients": [{"propose": {"every": "100ms"}, "timeout": "500ms"}]}'
plan kafka '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "kraft"}}, "topics": [{"name": "t", "partitions": 1}],
    "clients": [{"produce": {"topic": "t", "every": "100ms", "acks": "all"}}]}'
count_is() { query "[.outages[] | select(.subject == \"$1\" and .start_ms >= 10000)] | length == $2" run "${@:3}"; }
for second in pause crash; do
    holds "a $second that follows a pause before anybody is served continues the failover" \
        count_is leader 1 "$folder/raft.json" --set "$(two_faults leader $second 11000.5ms)"
    holds "  also of a partition" \
        count_is partition 1 "$folder/kafka.json" --set "$(two_faults partition-leader:t/0 $second 11000.5ms)"
done
holds "  whose longest outage then covers both" query '.metrics["partition.longest_outage_ms"] > 2000' \
    run "$folder/kafka.json" --set "$(two_faults partition-leader:t/0 pause 11000.5ms)"
holds "a partition that acknowledged in between has two failovers" \
    count_is partition 2 "$folder/kafka.json" --set "$(two_faults partition-leader:t/0 pause 11900ms)"
holds "  also if its reply is still on the way" count_is partition 2 "$folder/kafka.json" --set network.rtt=200ms \
    --set "$(two_faults partition-leader:t/0 pause 11090ms)" --set 'clients[0].produce.acks=1'
holds "so has a leader for which nobody waits" \
    count_is leader 2 "$folder/raft.json" --set "$(two_faults leader pause 11500ms)" --set 'clients[0].propose.until=9s'
holds "and one that outlasts an election timeout after its client has given up" \
    count_is leader 2 "$folder/raft.json" --set "$(two_faults leader pause 15s)" --set 'clients[0].propose.until=10400ms'

# ---- a winner that fails early ----

early=(run tests/cli/schedules/interrupted-election.json)
for fault in crash pause; do
    holds "an election that the winner's $fault interrupts is timed until then" \
        query '.metrics | .not_converged == 0 and (.convergence_ms | round) == 298' "${early[@]}" --set "timeline[2].do=$fault"
done
expect "nor does a sweep count such elections" 0 "$program" sweep "${early[1]}" --runs 20
holds "  as not converged" lacks -E "did not converge|until the first commit"
plan deaf '{"duration": "12s", "cluster": {"nodes": 5, "raft": {"preset": "etcd-3.6"}},
    "timeline": [{"at": "0s", "do": "drop", "to": "n5", "kinds": ["append", "heartbeat"]}]}'
holds "a voter that never follows the winner still shows" query '.metrics.not_converged == 1' run "$folder/deaf.json"
holds "  also if the winner pauses and resumes" query '.metrics.not_converged == 1 and .metrics.failover_ms == 300' \
    run "$folder/deaf.json" --set 'timeline[1]={"at": "5s", "do": "pause", "node": "leader", "for": "300ms"}'
holds "  or if that voter deposes one winner after another" query '.metrics.not_converged > 2' \
    run "$folder/deaf.json" --set cluster.raft.pre_vote=false --set cluster.raft.check_quorum=false
