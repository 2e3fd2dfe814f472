# Tests objectives in compare, parameter studies, baselines, tune and explain.
. tests/cli/lib/claims.sh

# Writes an etcd scenario in which the leader crashes. Arguments: name, election ticks, additional JSON keys.
cluster()
{
    plan "$1" '{"duration": "50s", "until": {"recovered": "1s"},
        "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6", "election_ticks": '"$2"'}},
        "network": {"transport": "messages", "latency": {"uniform": ["1ms", "2ms"]}}, "disk": {"fsync": "2ms"},
        "clients": [{"propose": {"every": "200ms"}, "timeout": "1s"}],
        "timeline": [{"when": {"record": "serving"}, "after": "1s", "do": "crash", "node": "leader"}], '"$3"'}'
}
json() { expect "$1" "$2" "$program" "${@:3}" --format json; }
has() { holds "$1" jq -e "$2" "${3:-$folder/out}"; }
limit='{"client.wait_ms.p50": "<= 4s"}'
seeds='"seeds": "1..40"'
ticks=cluster.raft.election_ticks
cluster fast 10 "\"objectives\": $limit, \"sweep\": {$seeds}"
cluster slow 50 "\"objectives\": $limit, \"sweep\": {$seeds}"
cluster checked 10 "\"sweep\": {$seeds, \"expect\": $limit}"
cluster plain 10 "\"sweep\": {$seeds}"
fast=$folder/fast.json slow=$folder/slow.json checked=$folder/checked.json plain=$folder/plain.json

json "a gate fails if B is better but misses an objective" 1 compare "$slow" --strict --set $ticks=40
has "that comparison is red" '.verdict == "better" and .light == "red" and .sides[1].objectives[0].value > 4000'
expect "without --strict, compare only reports the miss" 0 "$program" compare "$slow" --set $ticks=40 \
    --summary "$folder/summary.md" --out "$folder/pair"
holds "a chart has the limit" grep -q '>limit<' "$folder/pair/slow-compared-objective-1.svg"
holds "the miss opens the headline" grep -q '^OBJECTIVE MISSED' <(head -n 1 "$folder/out")
holds "the page has the objective" grep -q 'B: client.wait.*ms.p50' "$folder/pair/index.html"
holds "and so has the summary" grep -q '^- client.wait.*ms.p50.*: missed' "$folder/summary.md"
json "a gate passes if only A misses" 0 compare "$slow" --strict --set $ticks=10
json "an undecided objective leaves a gate undecided" 6 compare "$slow" --strict --set $ticks=10 \
    --objective 'client.wait_ms.p99<=9s'
holds "compare warns that the seeds are too few" complained "368 runs"
json "a failed sweep check keeps compare's exit status" 0 compare "$checked" --strict --both $ticks=50 --set $ticks=40
has "but B is not green" '.light == "amber" and (.sides[1].misses | contains("client.wait_ms.p50"))'
json "a sweep check may ask for a failure" 0 compare "$checked" --both $ticks=50 --set $ticks=10 \
    --both 'sweep.expect={"client.wait_ms.p50": ">= 4s"}'
has "it does not count against a better B" '.light == "green"'

expect "a study fails if a row misses an objective" 1 "$program" report "$fast" --matrix $ticks=10,50 --out "$folder/study"
has "only that row is red" '[.rows[] | .light, .objectives[0].answer] == ["green", "met", "red", "missed"]' \
    "$folder/study/results.json"
json "a study runs a sweep check" 0 compare "$checked" --matrix $ticks=10,50
has "the row that fails it is not green" '[.study.rows[].light] == ["green", "amber"]'
json "a study as a gate fails if all rows miss" 1 compare "$slow" --strict --matrix $ticks=40,50
has "no row is called best" '.study.best == null and (.study.headline | contains("Best") | not)'

json "saving a baseline reports a missed objective" 1 baseline save "$slow"
json "an identical baseline does not excuse it" 1 baseline check "$slow"
has "that check is red" '.checks[0] | .same_runs and .light == "red" and .objectives[0].answer == "missed"'
json "editing an objective keeps a baseline valid" 0 baseline check "$slow" --objective 'client.wait_ms.p50<=20s'
json "a baseline is saved without objectives" 0 baseline save "$plain" --runs 3
json "an added objective gets the seeds that it needs" 0 baseline check "$plain" --objective 'client.wait_ms.p90<=9s'
has "and the runs are still the saved ones" '.checks[0].same_runs'

for row in "fast 1 red" "checked 0 amber"; do
    read -r file wanted light <<<"$row"
    json "tune finds a conflict in $file.json" "$wanted" tune "$folder/$file.json" --stall 3500ms --budget 100ms --runs 20
    has "it recommends nothing, and is $light" ".verdict == \"missed\" and .light == \"$light\""
    has "it names both requirements of $file.json" '.conflict | test("conflict.*client.wait_ms.p50.*--stall")'
done
json "tune fixes a missed objective" 0 tune "$slow" --budget 100ms --runs 20 --objective 'needless_per_month<=3'
has "it takes its limit from the objective" '.allowed_a_day == 0.1 and all(.objectives[]; .answer == "met")'
read -ra advice < <(jq -r .recommended.flags "$folder/out")
json "a sweep passes that advice" 0 sweep "$slow" "${advice[@]}"
json "tune does not pass an undecided objective" 6 tune "$fast" --budget 100ms --runs 20 --objective 'client.wait_ms.p99<=9s'
json "needless elections are undecided if recurring long cuts are left out" 6 baseline save "$fast" \
    --objective 'needless_per_month<=1' --set 'chaos=[{"do": "isolate", "node": "random", "every": "10m", "for": "20s"}]'

json "explain runs a scenario that misses an objective" 0 explain "$slow" --runs 4
has "its failover is not ordinary, and a fix is advised" \
    '.objectives[0].beyond_limit and .light != "green" and (.ordinary | not) and any(.advice[]; .helps)'
json "explain runs with an objective that no fix meets" 0 explain "$slow" --runs 4 --objective 'failover.total_ms.max<=1ms'
has "it advises nothing, and names that objective" \
    'all(.advice[]; .helps | not) and (.advice_words | tostring | contains("misses the objective"))'
