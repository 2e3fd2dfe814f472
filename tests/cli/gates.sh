# Tests the CI gates `compare --settings` and `baseline check`. They must find every harm, list the worst first, and not
# pass when the runs are inconclusive.
. tests/cli/lib/claims.sh
. tests/cli/lib/baselines.sh
echo '# raftsim: defaults' >"$folder/defaults"

# Runs `compare` and checks its exit status. Passes --settings, which makes `compare` fail if B (the changed scenario)
# is worse than A (the original). Both settings files keep the defaults.
# Arguments: test name, exit status, scenario name, flags.
check_compare_exit_status()
{
    expect "$1" "$2" "$program" compare "$folder/$3.json" --settings "$folder/defaults" \
        --settings "$folder/defaults" "${@:4}"
}
# Asserts a Python condition. In the condition, the variable `page` holds the last JSON output.
assert_json()
{
    python3 -c "
import json
page = json.load(open('$folder/out'))
assert $1, [page.get(key) for key in ('harms', 'checks', 'not_judged')]"
}

etcd='"cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}}, "network": {"latency": "1ms"}'
kafka='"cluster": {"nodes": 6, "controllers": 3, "raft": {"preset": "kraft-4.3"}},
    "network": {"latency": "1ms"}, "elector": {"rules": "kraft", "timeout": "2s", "heartbeat": "500ms"},
    "topics": [{"name": "t", "partitions": 1, "min_insync_replicas": 2, "flush_each_record": true}]'
producer='"clients": [{"produce": {"topic": "t", "every": "500ms", "acks": "all"}}]'
proposer='"clients": [{"propose": {"every": "200ms"}}]'
# With these times in a "chaos" entry, a fault fires in about 5 % of the seeds.
rarely='"every": {"exponential": "20s"}, "from": "5s", "until": "6s"'

# ---- each harm must be found when it occurs in only 5 % of the seeds ----

seeds=$(few_or_all 141..380 1..400) # The fault fires in 13 or 25 of them.

# Writes a scenario for testing one harm. Sets `change` to a --set value that causes this harm and no worse one.
# Arguments: harm name.
write_case_for_harm()
{
    local body
    case $1 in
    safety)
        change=cluster.raft.persist_after_send=true
        body="\"duration\": \"7s\", $etcd, $proposer,
            \"chaos\": [{$rarely, \"do\": \"disk-stall\", \"node\": \"follower\", \"for\": \"500ms\"}]" ;;
    data-lost)
        change='topics[0].flush_each_record=false'
        body="\"duration\": \"14s\", $kafka, $producer, \"chaos\": [{$rarely, \"do\": \"crash\",
            \"node\": [\"n1\", \"n2\", \"n3\"], \"power\": true, \"for\": \"1s\"}]" ;;
    no-leader)
        change=cluster.voters=2
        body="\"duration\": \"9s\", $etcd, \"chaos\": [{$rarely, \"do\": \"crash\", \"node\": \"n1\", \"for\": \"1h\"}]" ;;
    partitions-down)
        change='topics[0].replication_factor=1'
        body="\"duration\": \"10s\", $kafka, \"chaos\": [{$rarely, \"do\": \"crash\", \"node\": \"n1\", \"for\": \"1h\"}]" ;;
    clients-unserved)
        change='topics[0].min_insync_replicas=3'
        body="\"duration\": \"10s\", $kafka, $producer,
            \"chaos\": [{$rarely, \"do\": \"crash\", \"node\": \"n2\", \"for\": \"1h\"}]" ;;
    apply-stalled)
        change=cluster.raft.followers=forward
        body="\"duration\": \"10s\", \"clients\": [{\"propose\": {\"every\": \"200ms\", \"ask\": \"any\"}}],
            \"cluster\": {\"nodes\": 3, \"raft\": {\"preset\": \"etcd-3.5\", \"followers\": \"refuse\"}},
            \"chaos\": [{$rarely, \"do\": \"apply-stall\", \"node\": \"follower\", \"for\": \"2s\"}]" ;;
    followers-behind)
        change='cluster.raft.snapshot={"every": 2, "keep": 0, "restore": "1h"}'
        body="\"duration\": \"10s\", $etcd, $proposer,
            \"chaos\": [{$rarely, \"do\": \"crash\", \"node\": \"follower\", \"for\": \"2s\"}]" ;;
    long-outage)
        change=cluster.voters=2
        body="\"duration\": \"16s\", $etcd,
            \"chaos\": [{$rarely, \"do\": \"crash\", \"node\": \"n1\", \"for\": \"6s\"}]" ;;
    client-outage)
        change='topics[0].min_insync_replicas=3'
        body="\"duration\": \"22s\", $kafka, \"chaos\": [{$rarely, \"do\": \"crash\", \"node\": \"n2\", \"for\": \"10s\"}]" ;;
    not-survived)
        change=cluster.voters=2
        body="\"duration\": \"12s\", $etcd,
            \"chaos\": [{$rarely, \"do\": \"crash\", \"node\": \"n1\", \"for\": \"2500ms\"}]" ;;
    records-dropped)
        change=elector.timeout=5s
        body="\"duration\": \"14s\", $kafka, \"chaos\": [{$rarely, \"do\": \"crash\", \"node\": \"n1\", \"for\": \"1h\"}],
            \"clients\": [{\"produce\": {\"topic\": \"t\", \"every\": \"500ms\", \"from\": \"4s\", \"timeout\": \"500ms\", \"give_up\": \"3500ms\"}}]" ;;
    replica-out-of-sync) # Only the third replica is on the fenced broker.
        change='topics[0].replication_factor=3'
        body="\"duration\": \"12s\", ${kafka/\"partitions\"/\"replication_factor\": 2, \"partitions\"},
            \"chaos\": [{$rarely, \"do\": \"heartbeat-stop\", \"node\": \"n3\", \"for\": \"1h\"}]" ;;
    membership-lost)
        change=cluster.raft.rejoin=false
        body="\"duration\": \"9s\", \"network\": {\"latency\": \"1ms\"},
            \"cluster\": {\"nodes\": 4, \"raft\": {\"preset\": \"hashicorp\", \"stop_leaves\": true}},
            \"chaos\": [{$rarely, \"do\": \"stop\", \"node\": \"follower\", \"for\": \"2s\"}]" ;;
    requests-failed) # A delayed answer misses the client's timeout only if the commit is slow too.
        change=disk.fsync=20ms
        body="\"duration\": \"25s\", $etcd, \"disk\": {\"fsync\": \"1ms\"},
            \"clients\": [{\"propose\": {\"every\": \"100ms\"}, \"timeout\": \"300ms\", \"at\": \"n1\"}],
            \"chaos\": [{$rarely, \"do\": \"delay\", \"kinds\": [\"call_reply\"], \"add\": \"285ms\", \"probability\": 0.5, \"for\": \"1h\"}]" ;;
    backlog)
        change=disk.fsync=50ms
        body="\"duration\": \"18s\", $etcd, \"disk\": {\"fsync\": \"1ms\"},
            \"clients\": [{\"propose\": {\"every\": \"200ms\"}, \"timeout\": \"5s\", \"at\": \"n1\"}],
            \"chaos\": [{$rarely, \"do\": \"delay\", \"kinds\": [\"call_reply\"], \"add\": \"960ms\", \"for\": \"1h\"}]" ;;
    step-unfinished) # A handover can fail only if the leader attempts one.
        change=cluster.raft.stop_hands_over=true
        body="\"duration\": \"25s\", \"network\": {\"latency\": \"1ms\"},
            \"cluster\": {\"nodes\": 3, \"raft\": {\"preset\": \"etcd-3.5\", \"stop_hands_over\": false}},
            \"timeline\": [{\"at\": \"7s\", \"do\": \"stop\", \"node\": \"leader\"}],
            \"chaos\": [{$rarely, \"do\": \"drop\", \"kinds\": [\"timeout_now\"], \"for\": \"1h\"}]" ;;
    term-churn)
        change=cluster.raft.pre_vote=false
        body="\"duration\": \"25s\", $etcd,
            \"chaos\": [{$rarely, \"do\": \"isolate\", \"node\": \"follower\", \"for\": \"1h\"}]" ;;
    fault-not-fired) # The pause waits for a second leader, and pre-vote can block the campaign that elects it.
        change=cluster.raft.pre_vote=true
        body="\"duration\": \"8s\", \"network\": {\"latency\": \"1ms\"},
            \"cluster\": {\"nodes\": 3, \"raft\": {\"preset\": \"etcd-3.4\", \"check_quorum\": false, \"snapshot\": {\"every\": 100}}},
            \"timeline\": [{\"at\": \"7s\", \"do\": \"campaign\", \"node\": \"follower\"},
                {\"when\": {\"record\": \"became_leader\", \"count\": 2}, \"do\": \"pause\", \"node\": \"follower\", \"for\": \"1ms\"}],
            \"chaos\": [{$rarely, \"do\": \"drop\", \"kinds\": [\"prevote\", \"snapshot\"], \"for\": \"1h\"}]" ;; # "snapshot" gives the drop a possible target even without pre-vote.
    *) return 1 ;;
    esac
    plan "$1" "{$body, \"sweep\": {\"seeds\": \"$seeds\"}}"
}

for harm in $("$program" list harms | awk '/^  [a-z]/ { print $1 }'); do
    # Skip wrong-model, which affects either all seeds or none. meant.sh tests it.
    [ "$harm" != wrong-model ] || continue
    if ! write_case_for_harm "$harm"; then
        echo "not ok the harm $harm has a case in this file"
        continue
    fi
    every_nth_row 4 || continue
    file=$folder/$harm.json status=1
    [ "$harm" != safety ] || status=3
    in_a=0
    [[ $harm != requests-failed && $harm != backlog ]] || in_a=$(few_or_all 0 1) # Three delays add up in seed 48.
    found="(first := %s['harms'][0])['name'] == '$harm' and first['verdict'] == 'worse'
        and first['a_runs'] == $in_a and $(few_or_all 7 12) <= first['b_runs'] <= $(few_or_all 18 30)"
    found=${found//$'\n'/}
    check_compare_exit_status "$harm in 5 % of the seeds fails compare" $status "$harm" --set "$change" --format json
    holds "  as the gravest harm" assert_json "${found/\%s/page}"
    "$program" baseline save "$file" >"$folder/out"
    expect "  and baseline check" $status "$program" baseline check "$file" --set "$change" --format json
    holds "  as the gravest harm too" assert_json "${found/\%s/page[\"checks\"][0]}"
    seed=$(python3 -c "import json; print(json.load(open('$folder/out'))['checks'][0]['harms'][0]['seed'])")
    expect "  and a strict test of that seed" $status "$program" test "$file" --quick --set strict=true \
        --set "$change" --set "seed=$seed"
done

# ---- harms in only a few runs, or in both A and B ----

lose=(--set 'topics[0].flush_each_record=false')
check_compare_exit_status "records lost in a few runs, and never under A, are undecided" 6 data-lost "${lose[@]}" --runs 80 -v
holds "  and the page opens with that" judged UNDECIDED "lost acknowledged data"
holds "  and calls nothing the same" lacks "SAME"
"$program" baseline save "$folder/data-lost.json" --runs 80 >"$folder/out"
expect "  also for a baseline" 6 "$program" baseline check "$folder/data-lost.json" "${lose[@]}" --runs 80
expect "  unless it may add seeds, which prove the loss" 1 "$program" baseline check "$folder/data-lost.json" "${lose[@]}"

plan power "{\"duration\": \"14s\", $kafka, $producer, \"sweep\": {\"seeds\": \"1..20\"}, \"expect\": {\"produce.lost\": \"== 0\"},
    \"timeline\": [{\"at\": \"5s\", \"do\": \"crash\", \"node\": [\"n1\", \"n2\", \"n3\"], \"power\": true, \"for\": \"1s\"}]}"
check_compare_exit_status "a harm that the scenario expects is compared too" 1 power "${lose[@]}" --both expected_harms=data-lost \
    --metric term.last --summary "$folder/comment.md"
holds "  whatever the metric, and comes first" judged FAIL "lost acknowledged data (in total" "destroyed) (expected)"
holds "  also in the summary" grep -q "^\*\*FAIL\*\* [a-z0-9 ]* runs* lost acknowledged data" "$folder/comment.md"
tells "  with the expectation that B misses" "all 20 runs failed a check (produce.lost == 0), compared with none under A"
holds "  within 80 columns" fits
never='{"when": {"record": "became_leader", "count": 9}, "do": "crash", "node": "leader"}'
plan untested "{\"duration\": \"14s\", $kafka, $producer, \"sweep\": {\"seeds\": \"1..20\"}, \"timeline\": [$never], \"chaos\":
    [{\"every\": \"5s\", \"until\": \"6s\", \"do\": \"crash\", \"node\": [\"n1\", \"n2\", \"n3\"], \"power\": true, \"for\": \"1s\"}]}"
check_compare_exit_status "whole runs of A that are undecided do not excuse lost records" 1 untested "${lose[@]}" --set 'timeline=[]'
check_compare_exit_status "runs of A that stop early cannot" 6 power --both max_events=200 --set max_events=1000000 --both "${lose[1]}" --both 'expect={}'
holds "  and the page says why" judged UNDECIDED "lost acknowledged data"
tells "  in these words" "A's runs stopped too early for a comparison"
check_compare_exit_status "a harm of both sides passes" 0 power --both "${lose[1]}"
holds "  but is named" judged WARN "lost acknowledged data"
expect "a matrix names the setting with the harm" 0 "$program" compare "$folder/power.json" \
    --matrix 'topics[0].flush_each_record=true,false'
tells "  before its tables" "flush each record off (B)" "lost acknowledged data"
"$program" baseline save "$folder/power.json" --set "${lose[1]}" >"$folder/out"
expect "strict and expected_harms change nothing for a baseline" 0 "$program" baseline check "$folder/power.json" \
    "${lose[@]}" --set strict=true --set expected_harms=long-outage
holds "  which names the harm that stays" judged WARN "identical to the baseline" "lost acknowledged data"

plan calm "{\"duration\": \"12s\", $etcd, \"sweep\": {\"seeds\": \"1..30\"}, \"clients\": [{\"propose\":
    {\"every\": \"100ms\", \"one_at_a_time\": true}}], \"timeline\": [{\"at\": \"5s\", \"do\": \"transfer\", \"to\": \"follower\"}]}"
check_compare_exit_status "a missed expectation alone is worse" 1 calm --both 'expect={"command.acked": ">= 60"}' \
    --set network.latency=40ms --tolerance 90%
holds "  and is named" judged FAIL "failed a check (command.acked >= 60)"

expect "a cure of the failure that a scenario expects" 0 "$program" compare scenarios/deaf-leader.json --runs 100 \
    --set cluster.raft.check_quorum=true
holds "  is better, though it misses those expectations" judged BETTER "of 100 runs went a long time without a working leader"

# ---- outage limits that differ because A and B have different timeouts ----

plan down "{\"duration\": \"30s\", $etcd, \"sweep\": {\"seeds\": \"1..30\"},
    \"timeline\": [{\"at\": \"12s\", \"do\": \"crash\", \"node\": \"all\", \"for\": \"2s\"}]}"
check_compare_exit_status "a shorter timeout, by whose limit a shorter outage is long, is not worse" 0 down --set cluster.raft.tick=20ms -v
holds "  though the harm is named" said "long time without a leader  *0  *30"
check_compare_exit_status "a longer timeout does not hide a longer outage" 1 down --both 'timeline[0].for=6s' \
    --set cluster.raft.tick=400ms --metric leaders.count
holds "  whatever the metric" judged FAIL "no run went a long time without a working leader"
plan stall "{\"duration\": \"30s\", $etcd, \"expect\": {\"outage.count\": \"== 0\"},
    \"timeline\": [{\"at\": \"20s\", \"do\": \"delay\", \"kinds\": [\"append_reply\", \"heartbeat_reply\"], \"add\": \"1500ms\", \"for\": \"2s\"}]}"
"$program" sweep "$folder/stall.json" --runs 20 --set cluster.raft.tick=500ms >"$folder/out"
alone=$?
expect "a side is judged as run judges it, not by the yardstick" 0 "$program" compare "$folder/stall.json" \
    --runs 20 --set cluster.raft.tick=500ms --format json
holds "  so it misses nothing that it holds alone" assert_json "$alone == 0 and not any(m['b_runs'] for m in page['missed'])"

# ---- whether a higher or a lower value of a metric is worse ----

expect "fewer acknowledged commands" 0 "$program" compare "$folder/calm.json" --set network.latency=40ms --metric command.acked
holds "  are worse" judged WORSE
expect "more messages" 0 "$program" compare "$folder/calm.json" --set cluster.raft.heartbeat_ticks=2 --metric messages.sent
holds "  only differ" judged UNDECIDED "neither side is better"

# ---- changed settings that affected no run ----

plan broker "{\"duration\": \"12s\", $kafka, $producer, \"sweep\": {\"seeds\": \"1..20\"},
    \"timeline\": [{\"at\": \"5s\", \"do\": \"crash\", \"node\": \"partition-leader:t/0\"}]}"
fetch='cluster.raft.election_timeout=["10min", "10min"]'
check_compare_exit_status "a fetch timeout is not judged where no controller fails" 6 broker --set "$fetch"
holds "  and the page opens with that" judged UNDECIDED "no run exercised cluster.raft.election_timeout"
tells "  and names the fault" "the scenario needs a crash of the leader"
check_compare_exit_status "nor is a setting beside one that is exercised" 6 broker --set elector.timeout=1500ms \
    --set 'topics[0].unclean_leader_election=true' --format json
holds "  which alone is named" assert_json "[one['setting'] for one in page['not_judged']] == ['topics[0].unclean_leader_election']"
check_compare_exit_status "another spelling is no change" 0 broker --set elector.timeout=2000ms --set 'topics[0].unclean_leader_election=false'
holds "  but the same" judged PASS "identical runs"
expect "without --settings compare is no gate" 0 "$program" compare "$folder/broker.json" --set "$fetch"
"$program" baseline save "$folder/broker.json" >"$folder/out"
expect "a baseline does not judge it either" 6 "$program" baseline check "$folder/broker.json" --set "$fetch"
tells "  and says why" "no run exercised cluster.raft.election_timeout"

# ---- changes that a baseline refuses, and data missing from a baseline ----

for change in 'timeline=[]' 'clients=[]' duration=13s 'chaos=[{"every": "9s", "do": "pause", "node": "n1", "for": "1ms"}]'; do
    refused "--set cannot change the ${change%%=*} of a baseline" "saved with a different \"${change%%=*}\"" \
        baseline check "$folder/broker.json" --set "$change"
done
[ -e "$folder/no-leader.baseline" ] || "$program" baseline save "$folder/no-leader.json" >"$folder/out"
expect "runs that a limit cuts short do not pass a baseline" 6 "$program" baseline check "$folder/no-leader.json" --max-events 300
plan interrupted '{"duration": "9s", '"$etcd"', "timeline": [{"at": "5s", "do": "crash", "node": "leader"}], "sweep": {"seeds": "1..40"}}'
"$program" baseline save "$folder/interrupted.json" >"$folder/out"
expect "  and a failover that it interrupts does not fail one" 6 "$program" baseline check "$folder/interrupted.json" --max-events 300
expect "  nor does raising that limit look like a slower failover" 6 \
    "$program" compare "$folder/interrupted.json" --strict --both max_events=300 --set max_events=100000
"$program" baseline save "$folder/power.json" >"$folder/out"
cp "$folder/power.baseline" "$folder/whole"
baseline_without_harms "$folder/whole" >"$folder/power.baseline"
expect "a baseline without harms still finds lost records" 1 "$program" baseline check "$folder/power.json" "${lose[@]}"
tells "  and says what it lacks" "lacks a record of harms and failed checks, so the saved scenario was run again"
"$program" baseline save "$folder/power.json" "${lose[@]}" >"$folder/out"
mv "$folder/power.baseline" "$folder/losing"
graft_baseline "$folder/whole" "$folder/losing" >"$folder/power.baseline"
expect "other harms under the same hashes are another model" 6 "$program" baseline check "$folder/power.json"
graft_baseline "$folder/losing" "$folder/whole" >"$folder/power.baseline"
expect "a new model that loses records fails" 1 "$program" baseline check "$folder/power.json" "${lose[@]}"
holds "  without advice to save that" eval 'says "Fix this first" && lacks "save again"'

# ---- tune ----

beyond_sample || exit 0
plan jam "{\"duration\": \"20s\", $etcd, \"timeline\": [{\"at\": \"5s\", \"do\": \"delay\", \"add\": \"300ms\", \"for\": \"15s\"},
    {\"at\": \"6s\", \"do\": \"crash\", \"node\": \"leader\"}]}"
expect "tune takes a scenario in which short timeouts elect nobody" 0 "$program" tune "$folder/jam.json" \
    --runs 100 --budget 100ms --format json
holds "  and does not recommend those" assert_json "any(c['flaw'] == 'harm' for c in page['candidates']) and \
    [c['timeout_ms'] >= 300 and not c['adds_harms'] for c in page['candidates'] if c['recommended']] == [True]"
expect "tune takes a scenario that loses its quorum" 0 "$program" tune "$folder/calm.json" --runs 100 --budget 100ms \
    --set 'timeline=[{"at": "5s", "do": "crash", "node": ["n1", "n2"]}]'
tells "  and names that" "HARM The scenario already shows harm: no working leader at the end"
