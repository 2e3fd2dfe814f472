# Tests that a sweep and its baseline check share their runs, and that a setting counts as exercised if any scenario in
# the suite exercises it.
. tests/cli/lib/claims.sh

mkdir "$folder/suite" "$folder/other"
# Writes a three-node scenario with seeds 11 to 50. Arguments: name, preset, timeline items.
cluster()
{
    plan "$1" '{"duration": "25s", "cluster": {"nodes": 3, "raft": {"preset": "'"$2"'"}},
        "network": {"transport": "messages", "latency": {"uniform": ["1ms", "2ms"]}},
        "timeline": ['"$3"'], "sweep": {"seeds": "11..50"}}'
}
fault() { echo '{"at": "'"$2"'", "do": "'"$1"'", "node": "leader", "for": "6s"}'; }
cluster suite/crash nomad "$(fault crash 6s), $(fault crash 16s)"
cluster suite/isolate nomad "$(fault isolate 6s)"
cluster other/isolate hashicorp "$(fault isolate 6s)"
suite=$folder/suite crash=$folder/suite/crash.json
gate() { expect "$1" "$2" "$program" "${@:3}"; }
gate "the baselines are saved" 0 baseline save "$suite" "$folder/other"

for flag in --jobs=2 --strict --set=description=edited '--objective=failover_ms<=20s'; do
    gate "test passes with $flag" 0 test "$crash" "$flag"
    tells "  and runs each seed once" " 41 runs"
done
for seeds in 1..20:51 21..30:41 41..60:51 61..70:51; do
    gate "the baseline is whole beside seeds ${seeds%:*}" 0 test "$crash" --seeds "${seeds%:*}"
    tells "  and only the missing seeds are added" " ${seeds#*:} runs"
done
gate "an edited objective is judged" 1 test "$crash" --objective 'failover_ms<=1ms'
gate "a slower disk fails" 1 test "$crash" --set disk.fsync=150ms
holds "  and the count is of seeds, not of failovers" says_like "40 seeds.*WORSE|WORSE.* 40 seeds"

lease=cluster.raft.quorum_timeout=450ms
for command in test "baseline check"; do
    read -ra words <<<"$command"
    gate "$command: a crash does not exercise the lease" 6 "${words[@]}" "$crash" --set $lease
    gate "$command: a later scenario does" 0 "${words[@]}" "$suite" --set $lease
    gate "$command: an earlier one does too" 0 "${words[@]}" "$suite/isolate.json" "$crash" --set $lease
    gate "$command: another system does not" 6 "${words[@]}" "$crash" "$folder/other" --set $lease
    gate "$command: a second setting needs its own scenario" 6 "${words[@]}" "$suite" --set $lease \
        --set raft_trailing_logs=5
done

cluster once nomad "$(fault crash 9s)"
gate "a slow baseline is saved" 0 baseline save "$folder/once.json" --set raft_multiplier=2
gate "a crash exercises raft_multiplier as a whole" 0 test "$folder/once.json" --strict
gate "a lease that was set apart from it is not judged" 6 test "$folder/once.json" --set $lease
