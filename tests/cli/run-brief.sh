# Tests that `run` without -v fits one screen and still shows every failure and caveat.
. tests/cli/lib/claims.sh

# Succeeds if the last output fits 40 lines of 80 columns and suggests exactly one command.
fits_screen_with_one_command() { fits "$folder/out" && [ "$(wc -l <"$folder/out")" -le 40 ] && [ "$(grep -cE "^ *(why|plot|again|details)  " "$folder/out")" = 1 ]; }
for preset in etcd consul pd kraft; do
    for fault in crash partition loss slow-disk zone rolling-restart; do
        "$program" new --preset $preset --fault $fault >"$folder/a.json"
        "$program" run "$folder/a.json" >"$folder/out"
        holds "the $preset $fault starter fits a screen" fits_screen_with_one_command
    done
done
expect "a Kafka run with -v" 0 "$program" run "$folder/a.json" -v
tells "has every section" "one-way latency" PARTITIONS PRODUCE "LEADER AND ISR" ELECTIONS TERMS CHECKS

sed -n '/^<!-- file mine.json/,/^}/p' docs/tutorial.md | sed -n '/^{/,$p' >"$folder/mine.json"
expect "the tutorial's scenario" 0 "$program" run "$folder/mine.json"
holds "fits a screen" fits_screen_with_one_command

expect "a split vote" 0 "$program" run scenarios/split-vote.json
holds "fits a screen" fits_screen_with_one_command
tells "shows the tie" "n2 n4 split vote" "n3 n5 split vote" "votes for n2"
holds "lists no check that passed" lacks CHECKS
expect "a failed check" 1 "$program" run scenarios/split-vote.json --set 'expect={"split_votes": "== 0"}'
tells "is listed" "FAIL split_votes == 0 1"

"$program" new --preset tikv >"$folder/a.json"
expect "a preset that omits part of its system" 0 "$program" run "$folder/a.json"
tells "keeps its caveat" "not simulated"
expect "spurious elections" 0 "$program" run scenarios/detect-chronik-2.2.3.json
tells "are reported" "spurious elections"

plan follower '{"duration": "20s", "clients": [{"propose": {"every": "50ms"}}],
 "cluster": {"nodes": 3, "zones": ["a", "b"], "raft": {"preset": "etcd-3.5", "snapshot": {"every": 10, "keep": 0}}},
 "network": {"links": [{"from": ["zone:b"], "to": ["zone:b"], "latency": "1ms"}]},
 "timeline": [{"at": "5s", "do": "crash", "node": "follower", "for": "5s"}]}'
expect "a zone of one node may have an inner link, written as a list" 0 "$program" run "$folder/follower.json"
tells "a fault that cost no leader is still named" "5 s crash n" "(a follower), until 10 s"
holds "a snapshot that played no part is not mentioned" lacks -E "[Ss]napshot"
"$program" run -v "$folder/follower.json" >"$folder/out"
tells "with -v, a snapshot that takes no time gets a caveat" "Snapshots have no size"
"$program" run "$folder/follower.json" >"$folder/out" \
    --set 'timeline=[{"at": "5s", "do": "partition", "sides": [["zone:leader"], ["others"]]}]'
tells "a zone that holds the quorum is noted for any fault on zone:leader" "Zone a holds 2 of the 3 voters"
"$program" run "$folder/follower.json" --set 'timeline=[]' --set 'measured={"leader_changes": 3, "over": "2160h"}' -v >"$folder/out"
tells "a long period is given in days" "90 days"
"$program" run scenarios/read-local.json --set 'expect={"leaders.count": ">= 1"}' >"$folder/out"
holds "the verdict names a violation" judged FAIL "the safety rule read-never-stale was violated"
"$program" run scenarios/lossy-30-percent-tcp.json >"$folder/out"
tells "a long outage comes before a short wait at the end" "WARN as expected, there was no working leader for 43.1 s"
"$program" new --preset etcd-3.6 --nodes 3 --fault zone |
    jq 'del(.objectives) | .clients = [{propose: {every: "100ms", ask: "leader"}, timeout: "20s"}] |
        .expect["client.outage_ms"] = "<= 26s"' >"$folder/zone.json"
for command in run sweep; do
    "$program" $command "$folder/zone.json" --set seed=11 --set sweep.seeds=11..11 >"$folder/out"
    tells "$command names the limit that makes a harm expected" "limit is client.outage_ms <= 26s"
done
"$program" run scenarios/majority-lost.json >"$folder/out" \
    --set 'expect={"startup.total_ms.max": "<= 5s", "failover.total_ms.max": "<= 100s"}'
holds "  but no limit on another part of the run" lacks "limit is startup"
