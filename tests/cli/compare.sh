# Comparisons: what is found, what is refused, and that workers make no difference.
. tests/cli/lib/claims.sh
plan=scenarios/leader-crash.json

compare() { expect "$1" "$2" "$program" compare "$plan" "${@:3}"; }
json() # Python that is to be true; c: the first comparison
{
    python3 -c "
import json, sys
page = json.load(open('$folder/out'))
c = page['comparisons'][0]
sys.exit(not ($1))"
}

compare "two settings are compared" 0 --set cluster.raft.pre_vote=false --seeds 1..1000
holds "the verdict comes in words" judged WORSE "failover p99 rises from 1.69 s to 2.5 s"
holds "the page fits 80 columns" fits
# Every write 1/3 ms slower: 3 of them lie on the way to a new leader's first commit.
slower=(--format json --set 'disk.fsync={"uniform": ["1.334ms", "4.334ms"]}')
if at_full_speed; then
    compare "a millisecond is found" 0 --runs "$(few_or_all 2000 10000)" "${slower[@]}"
    holds "the change of the median is 1 ms" json "0.8 <= c['changes']['p50']['change'] <= 1.2"
    holds "by pairs it is significant" json "0 < c['changes']['p50']['low'] and c['changes']['p50']['high'] < 2"
    holds "without pairs it would not be" \
        json "c['changes']['p50']['unpaired_low'] < 0 < c['changes']['p50']['unpaired_high']"
fi
compare "slower writes are compared" 0 --seeds 1..200 "${slower[@]}"
command=$(python3 -c "
import json
print(json.load(open('$folder/out'))['comparisons'][0]['most_changed'][0]['why_b'])")
holds "the most changed seed is told of by a command that works as printed" sh -c "$command"
holds "phases add up to what the mean moved by" \
    json "abs(sum(c['moved'][p] for p in ('detect', 'prevote', 'vote', 'commit')) - c['moved']['mean']) < 1e-4"

compare "nothing changes nothing" 0 --set cluster.raft.pre_vote=true --seeds 1..200 --format json
holds "and that is the verdict" json "c['verdict'] == 'same' and c['changes']['p50']['change'] == 0"
holds "both sides gave the same runs" \
    json "page['sides'][0]['trace_hash'] == page['sides'][1]['trace_hash']"

compare "the same in the terminal" 0 --set cluster.raft.pre_vote=true --seeds 1..20
holds "says that the runs are identical" judged SAME "identical runs"

compare "the pairs that got faster and slower" 0 -v --seeds 8001..10000 --set cluster.raft.pre_vote=false
holds "add up to all pairs" python3 -c "
import re
counts = re.findall(r'in ([0-9]+) of 2000 pairs', open('$folder/out').read().replace(',', ''))
assert len(counts) == 2 and sum(map(int, counts)) == 2000, counts"

matrix() # workers
{
    "$program" compare "$plan" --seeds 1..60 --jobs "$1" --format json \
        --matrix cluster.raft.pre_vote=false,true \
        --matrix 'network.latency={"uniform": ["1ms", "5ms"]},"3ms"' --metric term.last \
        --metric 'failover[crash].total_ms'
}
for jobs in 1 2 5; do
    matrix $jobs >"$folder/$jobs"
done
holds "a matrix is the same from 1 and 2 workers" cmp "$folder/1" "$folder/2"
holds "and from 5" cmp "$folder/1" "$folder/5"
cp "$folder/1" "$folder/out"
holds "it has all combinations of all metrics" json "len(page['comparisons']) == 8"
compare "two settings are a table too" 0 --seeds 1..60 --matrix cluster.raft.pre_vote=false,true \
    --matrix cluster.raft.check_quorum=false,true
holds "that fits 80 columns" fits

compare "without B nothing is compared" 2 --seeds 1..9
holds "and that is said" complained "nothing to compare with"
compare "a metric that is none is refused" 2 --set seed=1 --metric failover.total_m
holds "with the nearest name" complained "failover.total_ms"
compare "a value that is none is refused" 2 --set cluster.raft.pre_vote=maybe
compare "an axis without values is refused" 2 --matrix cluster.raft.pre_vote=
compare "too many combinations are refused" 2 \
    --matrix cluster.nodes=1,2,3,4,5,6,7,8 --matrix seed=1,2,3,4,5,6,7,8
expect "a file as B" 0 "$program" compare "$plan" --with scenarios/leader-crash-no-pre-vote.json \
    --seeds 1..50
expect "broken safety is the exit status" 3 "$program" compare scenarios/incidents/i4-early-proposals.json \
    --with scenarios/incidents/i6-persist-after-send.json --both 'expect={}' --seeds 1..40
expect "a full disk exits 74" 74 sh -c "'$program' compare '$plan' --set seed=1 --seeds 1..9 >/dev/full"

compare_outages() { "$program" compare scenarios/deaf-leader.json --runs 100 --set "cluster.raft.check_quorum=$1" >"$folder/out"; }
compare_outages true
holds "a shorter outage is better, though a leader is deposed for it" \
    says_like "^BETTER [0-9]+ of 100 runs went a long time without a working leader, compared with all 100 under A.* Better: time without a working leader falls from (99|100)[.0-9]* s to [56][.0-9]* s"
expect "a leader that waits 5 s for its disk is an outage under any election timeout" 0 \
    "$program" compare scenarios/stalled-disk-leader.json --set cluster.raft.election_ticks=60 --seeds 1..20 \
    --both 'clients[0].propose.ask=leader'
holds "so a longer one is worse" judged WORSE
"$program" compare scenarios/stalled-disk-leader.json --set cluster.raft.election_ticks=60 --seeds 1..20 >"$folder/out"
holds "  or a trade-off, if fewer requests of the usual client fail" judged UNDECIDED "client wait rises" "failed requests falls"
holds "  and its longer outage is not called a symptom that is gone" lacks "is gone"

begins() { head -n 1 "$1" | grep -q "$2"; } # file, pattern

# ---- broken safety comes first ----

plan unsafe '{"duration": "6s", "cluster": {"nodes": 3, "raft": {"persist_after_send": true}},
    "disk": {"fsync": "5ms"}, "timeline": [{"at": "3s", "do": "crash", "node": "leader"}]}'
plan=$folder/unsafe.json
compare "both sides break safety, and there is nothing to draw" 3 -v --runs 20 --set 'disk.fsync="4ms"' \
    --summary "$folder/comment.md" --out "$folder/chart"
holds "the page begins with that" judged FAIL "under A in 20 of 20 runs (durable-before-claimed)"
holds "and so does the comment" grep -q '^\*\*FAIL.*safety rule' <(head -n 3 "$folder/comment.md")
holds "neither calls B better" sh -c "! grep -q BETTER '$folder/out' '$folder/comment.md'"
holds "the page still fits 80 columns" fits
compare "the same as JSON" 3 --runs 20 --set 'disk.fsync="4ms"' --format json
holds "has the verdict and the failures" \
    json "c['verdict'] == 'unsafe' and [(f['side'], f['runs']) for f in page['failures']] == [('A', 20), ('B', 20)]"
compare "a matrix with an unsafe setting" 3 --runs 20 --both cluster.raft.persist_after_send=false \
    --matrix cluster.raft.persist_after_send=false,true
holds "begins with it" judged FAIL "With persist after send on," "durable-before-claimed was violated in all 20 runs"
holds "and marks its row" said "^on  *FAIL "

# ---- what the usual failover does not show ----

plan quiet '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.4"}}, "network": {"rtt": "4ms"},
    "timeline": [{"at": "1ms", "do": "campaign", "node": "n2"}]}'
plan=$folder/quiet.json
compare "pre-vote delays the first election by a round trip" 0 --runs 30 --set cluster.raft.pre_vote=true
holds "which is no verdict" judged SAME "median cold-start time goes from 9 ms to 13 ms"
compare "unless that metric is asked for" 0 --runs 30 --set cluster.raft.pre_vote=true --metric startup.total_ms
holds "then it is" judged WORSE
compare "a follower that is cut off" 0 --runs 30 --set cluster.raft.pre_vote=true \
    --both 'timeline[1]={"at": "2s", "do": "isolate", "node": "n1"}'
holds "raises its term only without pre-vote" says "Better: terms keep rising in 0 of 30 runs (30 under A). No leader is lost"
compare "a first election that waits for a longer timeout" 0 --runs 30 --both 'timeline=[]' --set cluster.raft.election_ticks=20
holds "is still worse" judged WORSE
compare "a majority that ends after an ordinary failover" 0 --runs 30 --set 'disk.fsync="1ms"' \
    --both 'timeline[1]={"at": "2s", "do": "crash", "node": "leader", "for": "4s"}' \
    --both 'timeline[2]={"at": "15s", "do": "stop", "node": "all"}' --metric 'failover[crash].total_ms'
holds "is counted, whatever the metric" says "Under B, 30 of 30 runs end without a leader (30 under A)."

plan=scenarios/leader-crash.json
compare "a timeout that is a tick longer" 0 --runs 30 --set cluster.raft.election_ticks=11 --tolerance 30%
holds "is within a tolerance of 30 %" says "typical values rise by at most 30 %"
compare "one that is twice as long" 0 --runs 30 --set cluster.raft.election_ticks=20 --tolerance 30%
holds "is not" judged WORSE

# ---- the three results ----

# B's longer timeout makes compare measure its outages by A's; its results must still be sweep's.
same_as_sweep() # scenario, B's change
{
    local three='^(Convergence|Term churn|Failover) '
    "$program" compare "$1" --set "$2" --runs 3 --jobs 1 | head -n 20 >"$folder/head"
    cat "$folder/head"
    head -n 1 "$folder/head" | grep -qE '^(BETTER|SAME|WORSE|UNDECIDED)  ' || return 1
    fits "$folder/head" || return 1
    [ "$(grep -cE "$three" "$folder/head")" -eq 3 ] || return 1
    "$program" compare "$1" --set "$2" --runs 3 --jobs 1 --format json >"$folder/both"
    "$program" sweep "$1" --runs 3 --jobs 1 --format json >"$folder/A"
    "$program" sweep "$1" --set "$2" --runs 3 --jobs 1 --format json >"$folder/B"
    python3 -c "
import json
read = lambda name: json.load(open('$folder/' + name))['results']
assert read('both') == {'A': read('A'), 'B': read('B')} and read('A') != read('B')"
}
for name in leader-crash half-link cloudflare-2020 kraft-broker-crash kraft-zone-lost; do
    holds "$name: 20 lines hold the head and the three results, which are those of sweep" \
        same_as_sweep "$(find scenarios -name "$name.json")" 'disk.fsync="9ms"'
done
holds "also where a longer timeout hides an outage" \
    same_as_sweep scenarios/stalled-disk-leader.json cluster.raft.election_ticks=60
compare "a summary is written" 0 --runs 30 --set cluster.raft.election_ticks=20 --summary "$folder/comment.md"
holds "with the verdict, the three results and then the sides" test \
    "$(grep -oE '^(\*\*WORSE|\| (Convergence|Term churn|Failover)|A: )' "$folder/comment.md" | tr -d '\n')" = \
    '**WORSE| Convergence| Term churn| FailoverA: '

# ---- CSV ----

csv=(--runs 5 --set cluster.raft.election_ticks=20 --both 'name="=1+1, \"x\""')
"$program" compare "$plan" "${csv[@]}" --format json >"$folder/both"
compare "runs are written as CSV" 0 "${csv[@]}" --format csv
holds "a row for each, with the values behind the JSON, and a formula as text" python3 -c "
import csv, json
rows = list(csv.DictReader(open('$folder/out', newline='')))
mean = json.load(open('$folder/both'))['comparisons'][0]['changes']['mean']
assert [(r['seed'], r['side']) for r in rows] == [(str(seed), side) for seed in range(1, 6) for side in 'AB']
assert all(r['verdict'] == 'pass' and r['harms'] == '' and r['scenario'] == '\'=1+1, \"x\"' for r in rows), rows
for side in 'ab':
    times = [float(r['failover[crash].total_ms.max']) for r in rows if r['side'] == side.upper()]
    assert abs(sum(times) / 5 - mean[side]) < 1e-3"
expect "runs that broke safety are too" 3 "$program" compare "$folder/unsafe.json" --runs 1 --set seed=2 --format csv
holds "with their verdict and harm" said '^A,[^,]*,,1,safety[a-z_-]*,safety'
compare "another format is refused" 2 --set seed=2 --format xml

# ---- the veto on shorter timeouts ----

"$program" new --preset kubeadm --nodes 3 --zones a,b,c --rtt 30ms,70ms,100ms --fault zone >"$folder/far.json"
shorter=("$program" compare "$folder/far.json" --runs 30 --set election-timeout=500)
expect "a shorter timeout on placeholder delays keeps its exit status" 0 "${shorter[@]}"
holds "  but is not advised" judged UNDECIDED "may depose healthy leaders"
tells "  and the headline says why" "B shortens a timeout" "The delays in this scenario are placeholders"
expect "so it does in a matrix" 0 "$program" compare "$folder/far.json" --runs 30 --matrix election-timeout=500,1000
tells "  whose headline names the setting once" "(B), the change shortens a timeout"
shorter+=(--both network.loss=0)
beyond_sample || exit 0
expect "with delays of the user's own" 0 "${shorter[@]}" --runs 200 --format json --summary "$folder/far.md" --out "$folder/far"
holds "  five round trips are too few, in amber" json \
    "page['light'] == 'amber' and 'at least 10 round trips' in page['vetoes'][0]['sentence'] and page['judgement']['word'] == 'UNDECIDED'"
holds "  in the summary's headline too" grep -q '^\*\*UNDECIDED.*round trips' "$folder/far.md"
holds "  and in that of the HTML page" grep -q 'verdict .*UNDECIDED.*round trips' "$folder/far/index.html"
holds "  the summary tells of more split votes" grep -q '^Worse under B: an election takes more than one term' "$folder/far.md"
expect "a matrix" 0 "$program" compare "$folder/far.json" --runs 30 --matrix election-timeout=500,2000
holds "  calls no vetoed setting better" says_like ' 500 (PASS|WARN) .* not advised .* 2000 '
"$program" baseline save "$folder/far.json" --runs 30 >/dev/null
expect "a baseline holds with the shorter timeout" 0 "$program" baseline check "$folder/far.json" --set election-timeout=500
tells "  but the check objects" "WARN" "A shorter timeout is not advised. The delays"
expect "test passes with it too" 0 "$program" test --skip standard-faults "$folder/far.json" --runs "$(few_or_all 60 400)" --set election-timeout=500 \
    --junit "$folder/far.xml" --summary "$folder/far.md"
tells "  and objects in the same words" "WARN" "A shorter timeout is not advised. The delays" "which is not advised"
holds "  also in both summaries" test "$(cat "$folder/far.xml" "$folder/far.md" | grep -c 'A shorter timeout is not')" -eq 2
holds "  and in the summary's verdict" grep -q '^\*\*WARN.*not advised' "$folder/far.md"

"$program" compare scenarios/leader-crash.json --runs 2 --set network.loss=5% >"$folder/out"
tells "loss under B counts as tested" "paused processes, clock skew"
"$program" compare scenarios/leader-isolated.json --runs 25 --set cluster.raft.check_quorum=true >"$folder/out"
holds "a failed check on a neutral metric is named, but does not count against a fix" judged BETTER "all 25 runs failed a check"
