# Tests that a partition's leader is judged for term churn like Raft's.
. tests/cli/lib/claims.sh

plan idle '{"duration": "90s", "cluster": {"nodes": 3, "raft": {"preset": "chronik-2.2.3"}},
    "topics": [{"name": "t", "partitions": 5}], "elector": {"rules": "chronik-2.2.3"}}'
plan kafka '{"duration": "200s", "topics": [{"name": "t", "partitions": 3}], "elector": {"rules": "kraft"},
    "cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.3"}}}'
idle=$folder/idle.json kafka=$folder/kafka.json
churn='any(.harms[]; .name == "term-churn" and (.text | contains("had term churn")))'

# Succeeds if a run meets a jq condition. Arguments: condition, scenario, flags.
run_has() { "$program" run "${@:2}" --format json | jq -en "input | $1"; }

expect "re-electing idle partition leaders fails --strict" 1 "$program" run "$idle" --strict
holds "  and the verdict names a partition" judged FAIL "t/0 had term churn" "as did 4 other partitions"
holds "three elections of each of five partitions are not churn" \
    run_has ".metrics[\"partition.spurious\"] == 15 and ($churn | not)" "$idle" --set duration=33s
holds "four elections of each are" run_has ".metrics[\"partition.spurious\"] == 20 and $churn" "$idle" --set duration=45s
if at_full_speed; then
    holds "four elections in more than an hour are not" run_has ".metrics[\"partition.spurious\"] >= 20 and ($churn | not)" \
        "$idle" --set duration=90m --set elector.timeout=21m
fi
holds "fencing healthy brokers is churn" run_has "$churn" "$kafka" --set elector.timeout=2050ms \
    --set 'network.latency={"uniform": ["1ms", "300ms"]}'
# The faults are 50 s apart, because TCP's backoff keeps the broker out of the ISR for 27 s.
for fault in crash pause isolate stop heartbeat-stop; do
    holds "elections forced by a repeated $fault, or requested by an operator, are not churn" \
        run_has ".metrics[\"partition.leader_changes\"] >= 8 and ($churn | not)" "$kafka" --set duration=300s --set "chaos=[
        {\"every\": \"50s\", \"do\": \"$fault\", \"node\": \"b1\", \"for\": \"14s\"}, {\"every\": \"11s\", \"do\": \"elect\", \"topic\": \"t\"}]"
done
for fault in '"hold"' '"delay", "add": "13s"' '"loss", "probability": 0.99'; do
    holds "each repetition of $fault on a broker's links excuses the election that it forces" \
        run_has ".metrics[\"partition.leader_changes\"] >= 8 and ($churn | not)" "$kafka" --set elector.rebalance=11s \
        --set duration=300s --set "chaos=[{\"every\": \"50s\", \"do\": $fault, \"from\": \"b1\", \"for\": \"14s\"}]"
done
silent='timeline=[{"at": "10s", "do": "drop", "kinds": ["broker_heartbeat"], "from": "b3", "probability": 0.7}]'
holds "repeatedly fencing a broker that works but misses heartbeats is churn" run_has "$churn" "$kafka" --set "$silent" --set duration=40m --set elector.rebalance=11s
holds "  also if it leads only the offsets topic" run_has ".metrics[\"partition.spurious\"] == 0 and $churn" "$kafka" --set "$silent" --set duration=40m \
    --set elector.rebalance=11s --set 'topics[0].partitions=1' --set 'clients=[{"produce": {"topic": "t", "every": "1s"}}, {"consume": {"topic": "t", "group": "g"}}]'
expect "a limit on Raft's terms does not excuse a partition's churn" 1 "$program" run "$idle" --strict --set 'expect={"terms.begun": "<= 50"}'
expect "naming the harm does" 0 "$program" run "$idle" --strict --set 'expected_harms=["term-churn"]'
expect "explain handles partition churn" 0 "$program" explain "$idle"
holds "  and does not blame Raft's campaigns" lacks "campaigned most often"
holds "  and confirms the fix on other seeds" eval 'advised elector.rules=fixed && lacks "only 1 run"'

expect "compare fails on more churn, although a timeout changed" 1 "$program" compare "$idle" --runs 12 --strict --set elector.timeout=5s
tells "  and names the metric that shows it" "partition.spurious"
expect "compare passes the fix" 0 "$program" compare "$idle" --runs 12 --strict --set elector.rules=fixed
holds "a gate never passes new term churn" python3 -B tests/drawn/churn_law.py "$program" "$folder" 1 10

cp tests/cli/schedules/idle-partitions.baseline "$folder/idle.baseline"
expect "churn that raftsim 0.7.0 did not measure does not fail its baseline" 0 "$program" baseline check "$idle"
expect "  but more churn does" 1 "$program" baseline check "$idle" --set elector.timeout=5s

# Writes an elector that keeps replacing healthy leaders. Argument: the number of its timer's wakeups between elections.
write_restless_elector()
{
    sed "/def on_time/a\\
        self.wakeups = getattr(self, 'wakeups', 0) + 1\\
        if self.wakeups % $1 == 0:\\
            self.propose([self.change(n, min(set(p['isr']) - {p['leader']}), p['isr']) for n, p in self.partitions.items() if p['isr'][1:]])" \
        examples/own-elector/elector.py >"$folder/elector.py"
    chmod +x "$folder/elector.py"
}
plan own "$(jq '.duration = "40s" | .accept = ["leader-stays"] | .topics[0].partitions = 1' "$kafka")"
own=("$folder/own.json" --elector "$folder/elector.py")
write_restless_elector 6
expect "a baseline is saved for an elector that has churn" 0 "$program" baseline save "${own[@]}" --runs 20
echo "# A comment." >>"$folder/elector.py"
expect "  an edit that keeps the churn passes" 0 "$program" baseline check "${own[@]}"
write_restless_elector 2
expect "  and one that triples it fails" 1 "$program" baseline check "${own[@]}"
holds "  because of the churn" judged FAIL "term churn"

for fixed in scenarios/incidents/*-fixed.json; do
    grep -q '"topics"' "$fixed" || continue
    holds "$fixed has no partition churn" run_has "$churn | not" "$fixed"
    holds "  and the incident expects its harms" run_has 'all(.harms[]; .expected)' "${fixed%-fixed.json}.json"
done
