# Tests the three figures of stability, and what each gate does with them.
. tests/cli/lib/libraries.sh

plan crash '{"duration": "8s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}, "backend_jitter": "100ms"},
    "network": {"latency": {"lognormal": ["2ms", 1.2]}},
    "timeline": [{"at": "3s", "do": "crash", "node": "leader"}], "sweep": {"seeds": "1..8"}}'
cp "$folder/crash.json" "$folder/own.json"
few=(--nodes 3 --only stability --runs 2)

# ---- the figures ----

expect "the standard faults measure stability" 0 "$program" test --preset etcd "${few[@]}" --format json
holds "  etcd survives most of a timeout, begins no term under a cut, and seldom splits votes" json_has '.stability |
    (.pause_ms.value | . > 750 and . < 1000) and .terms_under_cut.value == 0 and .first_term_share.value > 0.9'
expect "two voters have no such figures" 0 "$program" test --preset etcd --nodes 2 --only loss,stability --runs 2
tells "  and the output says so" "not measured: the cluster has fewer than three voters"
expect "--only can leave stability out" 0 "$program" test --preset etcd --only crash --runs 2 --format json
holds "  and it is then not reported" json_has 'has("stability") | not'
refused "stability alone needs more than one run" "needs at least 2 runs" test --preset etcd --only stability --quick

# ---- the user's code ----

build_library old ''
cp "$folder/libold.so" "$folder/libnew.so"
expect "a baseline of a library is saved" 0 "$program" baseline save "$folder/own.json" --backend "$folder/libnew.so"
holds "  with its figures" jq -e '.stability.pause_ms.value > 750' "$folder/own.baseline"
test_own() { "$program" test "$folder/own.json" --backend "$folder/libnew.so" "$@"; }

is_stopped() # edit, words, sed script
{
    build_library new "$3"
    expect "$1 fails against the baseline" 1 test_own
    tells "  because of $2" "less stable" "$2"
    every_nth_row 4 || return 0
    expect "  and fails compare --preset" 1 "$program" compare --preset etcd "${few[@]}" \
        --backend "$folder/libold.so" --with-backend "$folder/libnew.so" --junit "$folder/junit.xml"
    holds "  also in JUnit" grep -q '<failure.*less stable' "$folder/junit.xml"
}
is_stopped "a pre-vote that ignores the leader" "terms that begin while one link is cut" 's/ && !has_leader\(node\);/;/'
is_stopped "a narrow range of timeouts" "won in the first term" 's/start.election_max_ns\);/start.election_min_ns * 21 \/ 20);/'
is_stopped "a hasty check of the quorum" "longest pause" 's/limit_ns = node->start.election_max_ns/& \/ 6/'
is_stopped "a quarter of the timeouts" "longest pause" 's/(start.election_m.._ns)(,|\);)$/\1 \/ 4\2/'

cp "$folder/libnew.so" "$folder/libquarter.so"
expect "a slightly shorter timer does not excuse what the code loses" 1 test_own --set cluster.raft.election_ticks=9
tells "  and the pause is the reason" "less stable" "longest pause"
expect "nor does a faster failover" 1 "$program" compare "$folder/own.json" --strict --runs 2 \
    --backend "$folder/libold.so" --with-backend "$folder/libnew.so" --summary "$folder/summary.md"
holds "  and the summary has a row for the pause" grep -q '^| longest pause survived | .* | lower |' "$folder/summary.md"
cp "$folder/own.baseline" "$folder/whole"
jq '.stability.pause_ms = {value: null, runs: 0}' "$folder/whole" >"$folder/own.baseline"
"$program" baseline check "$folder/own.json" --backend "$folder/libnew.so" >"$folder/out"
holds "a baseline that lacks one figure does not pass that code" test $? -ne 0
cp "$folder/whole" "$folder/own.baseline"
expect "unchanged code may lose what its timers lose" 0 "$program" compare "$folder/own.json" --strict --runs 8 \
    --backend "$folder/libold.so" --set cluster.raft.election_ticks=5 --accept-change timers

# This library aborts only if a new leader finds no client's entry in its log.
build_library idle '/^static void reset_timer.*\)$/,+1 s/^\{/&\n    if (node->state.role == RAFTSIM_LEADER \&\& node->state.term > 1 \&\& node->last == 2 \&\& node->log[1].term < node->log[2].term) abort();/'
idle=(--backend "$folder/libidle.so")
expect "a crash on the idle cluster fails the standard faults" 3 "$program" test --preset etcd "${few[@]}" "${idle[@]}" --junit "$folder/junit.xml"
tells "  and names the run" "idle cluster's run with" "on seed" "crashed (Aborted)"
holds "  also in JUnit" grep -q '<failure.*idle cluster' "$folder/junit.xml"
expect "  and fails compare --preset" 3 "$program" compare --preset etcd "${few[@]}" \
    --backend "$folder/libold.so" --with-backend "$folder/libidle.so" --format csv
holds "  whose CSV has a row for it" grep -q '^stability,failed,red,.*,FAIL,' "$folder/out"
plan busy '{"duration": "8s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}, "clients": [{"propose": {"every": "100ms"}}],
    "timeline": [{"at": "5s", "do": "crash", "node": "leader"}], "sweep": {"seeds": "1..2"}}'
expect "  and compare --strict" 3 "$program" compare "$folder/busy.json" --strict --runs 2 \
    --backend "$folder/libold.so" --with-backend "$folder/libidle.so"
expect "  and its baseline is not saved" 3 "$program" baseline save "$folder/busy.json" "${idle[@]}"
holds "  so there is none" test ! -e "$folder/busy.baseline"
cp "$folder/libold.so" "$folder/libnew.so"
"$program" baseline save "$folder/busy.json" --backend "$folder/libnew.so" >/dev/null
cp "$folder/libidle.so" "$folder/libnew.so"
expect "  and it fails against a baseline" 3 "$program" test "$folder/busy.json" --backend "$folder/libnew.so"
tells "  for that reason" "idle cluster's run with"

cp "$folder/libquarter.so" "$folder/libnew.so"
jq 'del(.stability)' "$folder/own.baseline" >"$folder/older" && mv "$folder/older" "$folder/own.baseline"
expect "a baseline without figures cannot pass changed code" 6 test_own
tells "  and says why" "does not record the stability of your code"
cp "$folder/libold.so" "$folder/libnew.so"
expect "  but passes the code that it was saved with" 0 test_own

build_library new 's/(start.election_m.._ns)(,|\);)$/\1 * 3 \/ 4\2/'
expect "timeouts that the code shortens by a quarter fail" 1 "$program" compare --preset etcd "${few[@]}" \
    --backend "$folder/libold.so" --with-backend "$folder/libnew.so"
tells "  because of the pause" "less stable" "longest pause"

build_library new 's/wait_ns = node->start.heartbeat_ns;/wait_ns = node->start.heartbeat_ns * 9 \/ 10;/'
expect "quicker heartbeats pass" 0 "$program" compare --preset etcd --only stability \
    --backend "$folder/libold.so" --with-backend "$folder/libnew.so"

# ---- shorter timers ----

ticks() { "$program" compare "$folder/crash.json" --strict --runs 40 --set "cluster.raft.election_ticks=$1" "${@:2}"; }
expect "timers that survive no pause of 100 ms are undecided" 6 ticks 2
tells "  and the verdict says so" "below 100 ms (--stall)" "--accept-change timers"
expect "  as they are if the measured delays are too long for them" 6 ticks 2 --stall 10ms
expect "  until they are accepted" 0 ticks 2 --accept-change timers
expect "timers with room to spare pass" 0 ticks 8
holds "  and the verdict has both pauses" says_like 'survives goes from [89].. ms to [67].. ms'
expect "  unless --stall asks for more" 6 ticks 8 --stall 800ms --both invented_delays=true
refused "--stall needs a gate" "--stall needs --strict" compare "$folder/crash.json" --set network.loss=1% --stall 1s
refused "  and so does accepting timers" "--accept-change timers needs --strict" \
    compare "$folder/crash.json" --set network.loss=1% --accept-change timers
plan handover '{"duration": "10s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}, "clients": [{"propose": {"every": "200ms"}}],
    "timeline": [{"at": "5s", "do": "stop", "node": "leader", "for": "3s"}]}'
expect "rarer heartbeats pass" 0 "$program" compare "$folder/handover.json" --strict --runs 30 --set cluster.raft.heartbeat_ticks=8
holds "  with a warning" judged WARN "survives goes from"
expect "built-in code fails without pre-vote" 1 "$program" compare "$folder/busy.json" --strict --runs 20 \
    --matrix cluster.raft.pre_vote=true,false --format json
holds "  because of the cut, which is all that is measured" json_has '.stability[-1].b |
    keys == ["terms_under_cut"] and (.terms_under_cut | .runs == 12 and .value > 1 and .new_leaders == 1)'
build_library new 's/kind == RAFTSIM_VOTE && node->start.check_quorum/0 \&\& &/'
expect "more terms that depose no more leaders pass" 0 "$program" compare "$folder/handover.json" --strict --runs 8 \
    --both cluster.raft.pre_vote=false --backend "$folder/libnew.so" --with-backend "$folder/libold.so" --format json
holds "  although a node now campaigns in vain" json_has '.stability | .b.terms_under_cut.value > .a.terms_under_cut.value + 5'

"$program" baseline save "$folder/crash.json" >/dev/null
expect "an unchanged cluster passes its baseline" 0 "$program" baseline check "$folder/crash.json" --format json
holds "  and is not measured" test "$(grep -c terms_under_cut "$folder/out")" -eq 0
expect "a baseline without figures measures its scenario again" 6 \
    "$program" baseline check "$folder/crash.json" --set cluster.raft.election_ticks=8 --stall 800ms
tells "  and names the limit" "below 800 ms (--stall)"

echo '{"performance": {"raft_multiplier": 5}}' >"$folder/consul-5.json"
echo '{"performance": {"raft_multiplier": 1}}' >"$folder/consul-1.json"
expect "Consul's multiplier of 1 passes" 0 "$program" compare --preset consul --nodes 3 --only stability \
    --settings "$folder/consul-5.json" --settings "$folder/consul-1.json"
holds "  with both pauses" says_like 'survives goes from 2\.[0-9]+ s to 4.. ms'

echo 'election-timeout: 1000' >"$folder/slow.yaml"
printf '%s\n' 'election-timeout: 100' 'heartbeat-interval: 20' >"$folder/fast.yaml"
"$program" compare --preset etcd "${few[@]}" --settings "$folder/slow.yaml" --settings "$folder/fast.yaml" \
    --accept-change timers --format json >"$folder/out"
holds "shorter timeouts may split more votes" json_has '(.judgement.reason | contains("less stable") | not) and
    (.stability | .a.first_term_share.value - .b.first_term_share.value > 0.15)'
share=$(jq .stability.b.first_term_share.value "$folder/out")
"$program" test --preset etcd --nodes 3 --only stability --runs 4 --settings "$folder/fast.yaml" --format json >"$folder/out"
holds "further crashes have other seeds" json_has ".stability.first_term_share | .runs == 200 and .value != $share"
