# Tests objectives in parameter studies, in baselines, and in the commands `compare`, `tune` and `explain`.
. tests/cli/lib/claims.sh

# Writes an etcd scenario in which the leader crashes. Arguments: name, election ticks, additional JSON keys.
write_scenario()
{
    plan "$1" '{"duration": "50s", "until": {"recovered": "1s"},
        "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6", "election_ticks": '"$2"'}},
        "network": {"transport": "messages", "latency": {"uniform": ["1ms", "2ms"]}}, "disk": {"fsync": "2ms"},
        "clients": [{"propose": {"every": "200ms"}, "timeout": "1s"}],
        "timeline": [{"when": {"record": "serving"}, "after": "1s", "do": "crash", "node": "leader"}], '"$3"'}'
}
# Runs raftsim with --format json and checks its exit status. Arguments: test name, exit status, raftsim's arguments.
expect_with_json() { expect "$1" "$2" "$program" "${@:3}" --format json; }
# Checks a jq condition. Arguments: test name, condition, file (default: the last output).
check_json() { holds "$1" jq -e "$2" "${3:-$folder/out}"; }
limit='{"client.wait_ms.p50": "<= 4s"}'
seeds='"seeds": "1..40"'
ticks=cluster.raft.election_ticks
write_scenario fast 10 "\"objectives\": $limit, \"sweep\": {$seeds}"
write_scenario slow 50 "\"objectives\": $limit, \"sweep\": {$seeds}"
write_scenario checked 10 "\"sweep\": {$seeds, \"expect\": $limit}"
write_scenario plain 10 "\"sweep\": {$seeds}"
fast=$folder/fast.json slow=$folder/slow.json checked=$folder/checked.json plain=$folder/plain.json

expect_with_json "a gate fails if B is better but misses an objective" 1 compare "$slow" --strict --set $ticks=40
check_json "that comparison is red" '.verdict == "better" and .light == "red" and .sides[1].objectives[0].value > 4000'
expect "so does a comparison without --strict" 1 "$program" compare "$slow" --set $ticks=40 \
    --summary "$folder/summary.md" --out "$folder/pair"
holds "a chart has the limit" grep -q '>limit<' "$folder/pair/slow-compared-objective-1.svg"
holds "the verdict names the miss" judged FAIL "the objective is <= 4s"
holds "the page has the objective" grep -q 'class="verdict.*client.wait.*ms.p50' "$folder/pair/index.html"
holds "and so has the summary" grep -q 'A missed.* client.wait.*ms.p50' "$folder/summary.md"
expect_with_json "a gate passes if only A misses" 0 compare "$slow" --strict --set $ticks=10
expect_with_json "an undecided objective leaves a gate undecided" 6 compare "$slow" --strict --set $ticks=10 \
    --objective 'client.wait_ms.p99<=9s'
holds "compare warns that the seeds are too few" complained "368 runs"
expect_with_json "a failed sweep check keeps compare's exit status" 0 compare "$checked" --strict --both $ticks=50 --set $ticks=40
check_json "but B is not green" '.light == "amber" and (.sides[1].misses | contains("client.wait_ms.p50"))'
expect_with_json "a sweep check may ask for a failure" 0 compare "$checked" --both $ticks=50 --set $ticks=10 \
    --both 'sweep.expect={"client.wait_ms.p50": ">= 4s"}'
check_json "it does not count against a better B" '.light == "green"'

expect "a study fails if a row misses an objective" 1 env PATH=/nowhere "$program" report "$fast" --matrix $ticks=10,50 \
    --out "$folder/study"
check_json "only that row is red" '[.rows[] | .light, .objectives[0].answer] == ["green", "met", "red", "missed"]' \
    "$folder/study/results.json"
expect_with_json "a study runs a sweep check" 0 compare "$checked" --matrix $ticks=10,50
check_json "the row that fails it is not green" '[.study.rows[].light] == ["green", "amber"]'
expect_with_json "a study as a gate fails if all rows miss" 1 compare "$slow" --strict --matrix $ticks=40,50
check_json "no row is called best" '.study.best == null and (.study.summary | contains("Best") | not)'

expect_with_json "saving a baseline reports a missed objective" 1 baseline save "$slow"
expect_with_json "an identical baseline does not excuse it" 1 baseline check "$slow"
check_json "that check is red" '.checks[0] | .same_runs and .light == "red" and .objectives[0].answer == "missed"'
expect_with_json "editing an objective keeps a baseline valid" 0 baseline check "$slow" --objective 'client.wait_ms.p50<=20s'
expect_with_json "a baseline is saved without objectives" 0 baseline save "$plain" --runs 3
expect_with_json "an added objective gets the seeds that it needs" 0 baseline check "$plain" --objective 'client.wait_ms.p90<=9s'
check_json "and the runs are still the saved ones" '.checks[0].same_runs'

if beyond_sample; then
    for row in "fast 1 red" "checked 0 amber"; do
        read -r file wanted light <<<"$row"
        expect_with_json "tune finds a conflict in $file.json" "$wanted" tune "$folder/$file.json" --stall 3500ms --budget 100ms --runs 20
        check_json "it recommends nothing, and is $light" ".verdict == \"missed\" and .light == \"$light\""
        check_json "it names both requirements of $file.json" '.conflict | test("conflict.*client.wait_ms.p50.*--stall")'
    done
    expect_with_json "tune fixes a missed objective" 0 tune "$slow" --budget 300ms --runs 20 --objective 'needless_per_month<=3'
    check_json "it takes its limit from the objective" '.allowed_a_day == 0.1 and all(.objectives[]; .answer == "met")'
    read -ra advice < <(jq -r .recommended.flags "$folder/out")
    expect_with_json "a sweep passes that advice" 0 sweep "$slow" "${advice[@]}"
    expect_with_json "tune does not pass an undecided objective" 6 tune "$fast" --budget 100ms --runs 20 --objective 'client.wait_ms.p99<=9s'
    expect_with_json "needless elections are undecided if recurring long cuts are left out" 6 baseline save "$fast" \
        --objective 'needless_per_month<=1' --set 'chaos=[{"do": "isolate", "node": "random", "every": "10m", "for": "20s"}]'
fi

expect_with_json "explain runs a scenario that misses an objective" 0 explain "$slow" --runs 4
check_json "its failover is not ordinary, and a fix is advised" \
    '.objectives[0].beyond_limit and .light != "green" and any(.reruns.rows[]; .kind == "change")'
expect_with_json "explain runs with an objective that no fix meets" 0 explain "$slow" --runs 4 --objective 'failover.total_ms.max<=1ms'
check_json "a fix that comes closer to it is still advised" \
    'any(.reruns.rows[]; .kind == "change" and any(.notes[]; .kind == "remains" or .kind == "misses"))'
