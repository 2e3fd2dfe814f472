# Tests that `test` runs each seed only once for both a sweep and its baseline check. Also tests a changed setting that
# affects no run of one scenario: the verdict is undecided, unless it affects another scenario of the same system.
. tests/cli/lib/claims.sh

mkdir "$folder/suite" "$folder/other"
# Writes a three-node scenario with seeds 11 to 50. Arguments: name, preset, timeline entries.
write_scenario()
{
    plan "$1" '{"duration": "25s", "cluster": {"nodes": 3, "raft": {"preset": "'"$2"'"}},
        "network": {"transport": "messages", "latency": {"uniform": ["1ms", "2ms"]}},
        "timeline": ['"$3"'], "sweep": {"seeds": "11..50"}}'
}
# Prints a timeline entry for a 6 s fault on the leader. Arguments: action, time.
leader_fault() { echo '{"at": "'"$2"'", "do": "'"$1"'", "node": "leader", "for": "6s"}'; }
write_scenario suite/crash nomad "$(leader_fault crash 6s), $(leader_fault crash 16s)"
write_scenario suite/isolate nomad "$(leader_fault isolate 6s)"
write_scenario other/isolate hashicorp "$(leader_fault isolate 6s)"
suite=$folder/suite crash=$folder/suite/crash.json
# Runs raftsim and checks its exit status. Arguments: test name, exit status, raftsim's arguments.
check_exit_status() { expect "$1" "$2" "$program" "${@:3}"; }
check_exit_status "the baselines are saved" 0 baseline save "$suite" "$folder/other"

for flag in --jobs=2 --strict --set=description=edited '--objective=failover_ms<=20s'; do
    check_exit_status "test passes with $flag" 0 test "$crash" "$flag"
    tells "  and runs each seed once" " 41 runs"
done
for seeds in 1..20:51 21..30:41 41..60:51 61..70:51; do
    check_exit_status "the baseline is whole beside seeds ${seeds%:*}" 0 test "$crash" --seeds "${seeds%:*}"
    tells "  and only the missing seeds are added" " ${seeds#*:} runs"
done
check_exit_status "an edited objective is judged" 1 test "$crash" --objective 'failover_ms<=1ms'
check_exit_status "a slower disk fails" 1 test --skip standard-faults "$crash" --set disk.fsync=150ms
holds "  and the count is of seeds, not of failovers" judged FAIL "(40 seeds): worse than the baseline"

lease=cluster.raft.quorum_timeout=450ms
for command in "test --skip standard-faults" "baseline check"; do
    read -ra words <<<"$command"
    check_exit_status "$command: a crash does not exercise the lease" 6 "${words[@]}" "$crash" --set $lease
    check_exit_status "$command: a later scenario does" 0 "${words[@]}" "$suite" --set $lease
    check_exit_status "$command: an earlier one does too" 0 "${words[@]}" "$suite/isolate.json" "$crash" --set $lease
    check_exit_status "$command: another system does not" 6 "${words[@]}" "$crash" "$folder/other" --set $lease
    check_exit_status "$command: a second setting needs its own scenario" 6 "${words[@]}" "$suite" --set $lease \
        --set raft_trailing_logs=5
done

write_scenario once nomad "$(leader_fault crash 9s)"
check_exit_status "a slow baseline is saved" 0 baseline save "$folder/once.json" --set raft_multiplier=2
check_exit_status "a crash exercises raft_multiplier as a whole" 0 test --skip standard-faults "$folder/once.json" --strict
check_exit_status "a lease that was set apart from it is not judged" 6 test --skip standard-faults "$folder/once.json" --set $lease

# ---- a verdict covers the seeds that only the baseline has ----

plan rare '{"duration": "14s", "seed": 1, "cluster": {"nodes": 5, "raft": {"preset": "etcd-3.6"}}, "strict": true,
    "timeline": [{"at": "5s", "do": "crash", "node": ["n1", "n2"], "for": "8s"},
                 {"at": "9s", "do": "pause", "node": "random", "for": {"uniform": ["100ms", "2.3s"]}}]}'
rare=$folder/rare.json
"$program" baseline save "$rare" --runs 30 >"$folder/out"
harmed=$(unwrapped | grep -oE '[0-9]+ of 30 runs' | head -n 1)
for flags in "" "--runs 1"; do
    read -ra words <<<"$flags"
    check_exit_status "a harm that only the baseline's seeds have passes test --strict $flags" 0 test --strict "$rare" "${words[@]}"
    holds "  with a warning that counts them" judged WARN "${harmed:-no harm was saved}"
done
plan expected "$(jq '.expected_harms = ["not-survived", "long-outage"]' "$rare")"
"$program" baseline save "$folder/expected.json" --runs 30 >/dev/null
check_exit_status "an expected harm on those seeds passes" 0 test "$folder/expected.json"
holds "  and is named" judged PASS "as expected" "of 30 runs"

plan fast '{"duration": "9s", "seed": 1, "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6", "election_ticks": 20}},
    "network": {"transport": "tcp", "latency": {"lognormal": ["0.8ms", 0.3]}}, "disk": {"fsync": {"lognormal": ["2ms", 0.4]}},
    "timeline": [{"at": "4500ms", "do": "crash", "node": "leader"}]}'
fast=$folder/fast.json
limit=$("$program" run "$fast" --format json | jq '.metrics["failover.total_ms"].max + 1 | floor')
plan checked "$(jq --arg limit "<= ${limit}ms" '.expect = {"failover.total_ms.max": $limit}' "$fast")"
plan promised "$(jq --arg limit "<= ${limit}ms" '.objectives = {failover_ms: $limit} | .sweep.seeds = "1..1"' "$fast")"
"$program" baseline save "$fast" "$folder/checked.json" "$folder/promised.json" --runs 40 >/dev/null
check_exit_status "a check that fails only on those seeds passes" 0 test --strict "$folder/checked.json"
holds "  with a warning" judged WARN "failover.total_ms.max" "of the baseline's 40 seeds"
check_exit_status "so does an objective" 0 test --strict "$folder/promised.json" --runs 1
holds "  with a warning" judged WARN "on the baseline's 40 seeds"

# ---- a gain should be saved ----

plan unmeasured "$(jq 'del(.network, .disk)' "$fast")"
"$program" baseline save "$folder/unmeasured.json" --runs 40 >/dev/null
keep="save the baseline to keep this" gain=cluster.raft.election_ticks=10
for command in "test --strict --skip standard-faults" "baseline check"; do
    read -ra words <<<"$command"
    check_exit_status "$command: a gain passes" 0 "${words[@]}" "$fast" --set $gain
    holds "  with the advice to save it" judged PASS "$keep"
    check_exit_status "$command: an unchanged scenario passes" 0 "${words[@]}" "$fast"
    holds "  without that advice" lacks "$keep"
    check_exit_status "$command: a gain from a timeout that is not advised passes" 0 "${words[@]}" "$folder/unmeasured.json" --set $gain
    holds "  with a warning, and without that advice" eval 'judged WARN && lacks "$keep"'
done
check_exit_status "a gain that misses a check of the sweep fails" 1 test --skip standard-faults "$fast" --set $gain \
    --set 'sweep={"seeds": "1..40", "expect": {"failover.total_ms.p50": "< 1ms"}}'
holds "  without that advice" lacks "$keep"
plan plain '{"duration": "3s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}}'
check_exit_status "a gain in one of two scenarios passes" 0 test --skip standard-faults "$fast" "$folder/plain.json" --set $gain --summary "$folder/gain.md"
holds "  and the summary's verdict has the advice" grep -q "PASS.*fast improved, so $keep" "$folder/gain.md"

# ---- memory; the sanitizers keep what is freed ----

if at_full_speed; then
    mkdir "$folder/many"
    plan many/0 '{"duration": "1s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}},
        "network": {"latency": {"uniform": ["1ms", "5ms"]}}, "sweep": {"seeds": "1..2100"}}'
    "$program" baseline save "$folder/many/0.json" >/dev/null
    for copy in 1 2 3 4 5 6 7; do
        cp "$folder/many/0.json" "$folder/many/$copy.json"
        cp "$folder/many/0.baseline" "$folder/many/$copy.baseline"
    done
    holds "a suite frees the runs of each baseline that passed, and so needs 40 MB instead of 80" python3 -c '
import resource, subprocess, sys
subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL, check=True)
assert resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss < 65000' "$program" test "$folder/many" --jobs 1
fi
