# Tests that `explain` gives a rare harm more seeds, and that the checker of its sentences finds a wrong one.
. tests/cli/lib/claims.sh

# Writes a scenario with three controllers and a topic of two replicas. Arguments: name, brokers, producer keys, more keys.
two_replicas()
{
    plan "$1" '{"cluster": {"nodes": ['"$2"', "c1", "c2", "c3"], "controllers": ["c1", "c2", "c3"], "raft": {"preset": "kraft-3.9"}},
 "network": {"latency": {"lognormal": ["1ms", 0.2]}}, "topics": [{"name": "t", "partitions": 1, "replication_factor": 2}],
 "clients": [{"produce": {"topic": "t", "from": "5s", '"$3"'}}], '"$4"'}'
}

two_replicas rare '"b1", "b2"' '"every": "2ms", "acks": 1' '"duration": "6500ms",
 "timeline": [{"at": {"uniform": ["5200ms", "5400ms"]}, "do": "stop", "node": "partition-leader:t/0", "for": "1s"}]'
for seed in {1..30}; do
    if "$program" run "$folder/rare.json" --seed "$seed" --format json | jq -e '.metrics["data.lost"] > 0' >/dev/null; then break; fi
done
"$program" explain "$folder/rare.json" --seed "$seed" --jobs 1 --format json >"$folder/out"
holds "a rare loss gets more seeds, which confirm acks=all and no useless replica" \
    reruns_have '.reruns.seeds_with_problem >= 12 and (changes | map(.set)) == [["clients[0].produce.acks=all"]]'
"$program" explain "$folder/rare.json" --seed "$seed" --jobs 1 --runs 4 --format json >"$folder/out"
holds "--runs adds no seeds, so the cause is only likely" reruns_have '.reruns.seeds == 4 and (.cause | startswith("Likely"))'

two_replicas last '"b1", "b2", "b3"' '"every": "500ms"' '"duration": "60s", "timeline": [
 {"at": "6s", "do": "cut", "from": "partition-leader:t/0", "to": "partition-followers:t/0", "both": true},
 {"at": "55s", "do": "crash", "node": "partition-leader:t/0"}]'
"$program" explain "$folder/last.json" --runs 1 --jobs 1 >"$folder/out"
holds "a minimum of two in-sync replicas comes with a third replica" advised "replication factor 3" "min.insync.replicas = 2"

# Prints how many false and unchecked sentences the last output has after this sed script.
count_flaws()
{
    sed "$1" "$folder/out" | PYTHONPATH=tests/sentences python3 -B -c '
import pathlib, sys, advice_claims
results = [holds for _, holds in advice_claims.check(sys.argv[1], pathlib.Path(sys.argv[2]), sys.stdin.read(), ["--runs", "1"])]
print(results.count(False), results.count(None), len(results) - results.count(None) > 3)' "$program" "$folder/last.json"
}
holds "the checker accepts the cause and the advice" test "$(count_flaws '')" = "0 0 True"
holds "it rejects another setting" test "$(count_flaws 's/replication_factor=3/replication_factor=4/')" != "0 0 True"

"$program" explain tests/cli/schedules/two-crashes-and-message-loss.json --runs 1 --jobs 1 >"$folder/out"
holds "each crash without which the outage of writes is no harm is a cause" blamed "the crash of b2" "the crash of b3"

"$program" explain tests/cli/schedules/zone-and-controller-lost.json --runs 1 --jobs 1 >"$folder/out"
holds "a stuck leader waits for the controllers" judged WARN "no working controller for 25.4 s"
holds "  and a third replica, which would stall writes for as long, is no cure" \
    eval '! advised "replication factor 3" || advised "replication factor 3" "Harm left"'
