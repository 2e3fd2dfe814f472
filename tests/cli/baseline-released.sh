# Tests that the baselines of every release give the verdicts that new ones give.
. tests/cli/lib/claims.sh
. tests/cli/lib/baselines.sh
cc -shared -fPIC -Iexamples/own-raft -o "$folder/minimal.so" examples/own-raft/minimal.c
released=$PWD/tests/released
program=$(realpath "$program")
cd "$folder" || exit
cp -R "$released" old
mkdir new

check() { "$program" baseline check --jobs 1 "$@"; }
verdict() { check --format json "$@" | jq -e '.checks[0].verdict'; }

for file in old/*/*.baseline; do
    old=${file%.baseline}.json new=new/$(basename "$file" .baseline).json flags=()
    [ "$new" != new/own-10.json ] || flags=(--backend ./minimal.so)
    cp "$old" "$new"
    expect "$file passes its untouched scenario" 0 check "$old" "${flags[@]}"
    every_nth_row 5 || continue
    seeds=$(grep -aoP '"seeds": ?"\K[^"]+' "$file" | head -n 1) # An old baseline is partly binary.
    "$program" baseline save "$new" --jobs 1 --seeds "$seeds" "${flags[@]}" >/dev/null
    flags+=(--set disk.fsync=150ms --seeds "$seeds") # with given seeds, the check adds none
    holds "  and judges a slow disk as a new baseline does" \
        test "$(verdict "$old" "${flags[@]}" || echo refused)" = "$(verdict "$new" "${flags[@]}")"
done

cp old/1.1.0/quorum-11.* new
expect "a baseline of an earlier release is replaced" 0 "$program" baseline save new/quorum-11.json --jobs 1
tells "  and a figure that it lacks is not shown as a change" "client.wait_ms p50:" "(only the new file has it)"

expect "20 s without a quorum do not hide a doubled election timeout" 1 check old/1.1.0/quorum-11.json --set election-timeout=2000
tells "  and the tolerance says so" "not counting the time without a quorum"
expect "  but a few milliseconds more are tolerated, as in any failover" 0 check old/1.1.0/quorum-11.json --set network.latency=6ms
expect "  and a shorter heartbeat interval passes" 0 check old/1.1.0/quorum-11.json --set heartbeat-interval=50

one_controller=(--set 'cluster.nodes=["b1", "b2", "b3", "c1"]' --set 'cluster.controllers=["c1"]')
expect "a baseline without guards stops three controllers becoming one" 6 check old/0.7.0/kraft-7.json "${one_controller[@]}"
tells "  and says so" "the controllers survive the loss of 0 nodes instead of 1"
# The samples of 1.0.0 have only one controller, so this one gets that version.
LC_ALL=C sed -e '1s|/1$|/2|' -e '2s/"raftsim":"0.7.0"/"raftsim":"1.0.0"/' old/0.7.0/kraft-7.baseline >new/kraft-7.baseline
expect "so does a baseline of 1.0.0" 6 check new/kraft-7.json "${one_controller[@]}"

# The client stays with an isolated leader. 1.1.0, which saved this baseline, guessed that the cluster survived.
cp "$released/../cli/schedules"/cut-off-leader.{json,baseline} new
expect "a harm that only a new definition finds in your library's runs is undecided" 6 \
    check new/cut-off-leader.json --backend ./minimal.so

# ---- figures with earlier definitions ----

# This baseline has the waits of a faster network, as if its version had measured them differently.
plan waits '{"duration": "6s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}, "network": {"latency": "60ms"},
 "clients": [{"propose": {"every": "100ms"}, "timeout": "2s"}], "sweep": {"seeds": "1..10"}}'
jq '.network.latency = "1ms"' waits.json >faster.json
"$program" baseline save waits.json faster.json --jobs 1 >/dev/null
graft_baseline waits.baseline faster.baseline | jq '.raftsim = "2.0.0"' >other
cp other waits.baseline
expect "an upgrade that changes a wait passes" 0 check waits.json
tells "  and names the change" "client wait"
jq '.format = "raftsim-baseline/4" | .results |= with_entries(
    select(.key | test("^startup.*_ms") and . != "startup.convergence_ms") | .value |= {p50, p99})' other >waits.baseline
expect "so does a baseline with an earlier definition of the wait" 0 check waits.json
holds "  which is not compared with today's" lacks "client wait"
expect "  but a rerun of its scenario is" 1 check waits.json --set network.latency=120ms
expect "it is saved again" 0 "$program" baseline save waits.json --jobs 1
holds "  without a comparison of the two waits" says_like "because the definition changed: [^ ]*client.wait_ms"

# ---- what the first format did not store ----

plan short '{"duration": "4s", "cluster": {"nodes": 3}, "timeline": [{"at": "2s", "do": "crash", "node": "leader"}], "sweep": {"seeds": "1..5"}}'
echo 1ms >samples
jq '.network.latency.empirical = "samples"' short.json >sampled.json
"$program" baseline save sampled.json --jobs 1 >/dev/null
"$program" baseline save short.json --jobs 1 --set network.latency=20ms >/dev/null
graft_baseline sampled.baseline short.baseline >other
baseline_without_harms other | LC_ALL=C sed '2s/{"empirical":{[^}]*}/{"empirical":"samples"/' >sampled.baseline
expect "other results of samples that were saved only by name do not pass as an upgrade" 6 check sampled.json

jq '.timeline[0].node = ["n1", "n2"]' short.json >harmed.json
"$program" baseline save harmed.json --jobs 1 --backend ./minimal.so >/dev/null
edit_baseline harmed.baseline '.trace_hash = "0000000000000001"'
baseline_without_harms harmed.baseline >first && mv first harmed.baseline
expect "a library's other runs with the same metrics cannot hide a harm that was not saved" 6 check harmed.json --backend ./minimal.so

holds "reading changes no file" diff -r "$released" old
