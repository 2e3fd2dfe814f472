# Tests that explain without -v fits one screen, names each fault once, and hides no failure, caveat or warning.
. tests/cli/lib/claims.sh

# Use a short path to raftsim, so that the suggested commands are as short as a user would see them.
ln -s "$(realpath "$program")" "$folder/raftsim"
# Runs explain in $folder at a width of 80 columns, and saves its output.
run_explain() { (cd "$folder" && COLUMNS=80 ./raftsim explain --runs 1 --jobs 1 "$@" >out 2>err); }
# Generates a scenario with `raftsim new`, and runs explain on it. Arguments: preset, fault.
explain_generated_scenario() { "$program" new --preset "$1" --fault "$2" >"$folder/s.json" && run_explain s.json; }
# Prints the last output, and succeeds if it fits 40 lines of 80 columns and suggests -v.
fits_screen_and_suggests_v() { cat "$folder/out" && fits "$folder/out" && [ "$(wc -l <"$folder/out")" -le 40 ] && says "Add -v"; }
# Succeeds if a phrase occurs exactly once in the last output.
says_once() { [ "$(tr -s ' \n' ' ' <"$folder/out" | grep -oF -- "$1" | wc -l)" -eq 1 ]; }

for preset in etcd-3.6 kraft-4.3; do
    for fault in crash partition loss slow-disk zone rolling-restart; do
        every_nth_row 3 || continue
        explain_generated_scenario $preset $fault
        holds "$preset, $fault: the page fits a screen" fits_screen_and_suggests_v
    done
done

explain_generated_scenario kraft-4.3 crash
holds "a fault is named once, in words and with its line" eval 'says_once "b1 crashed (line 22)" && says_once "(line"'
holds "the timeline runs from the crash to the first acknowledgement" \
    says_like "b1 crashed .* 40.8[0-9]* s b1's session expired.* was elected.* A write was acknowledged"
holds "the suggested instant is in the partition's outage" says_like "--at 364[0-9]{2}ms"

sed -n '/^<!-- file mine.json/,/^```$/{/^[{ }]/p; /^```$/q}' docs/tutorial.md >"$folder/mine.json"
run_explain mine.json --seed 6
holds "the tutorial's worst seed fits a screen" fits_screen_and_suggests_v
holds "its timeline has the split vote and the winner" says_like "The vote of term 2 was split .* term 3, and won with 3 of 5"
holds "connections and the versions that reconnect slowly are left out" lacks -E "lost a connection|longer to reconnect"
run_explain mine.json --seed 6 -v
tells "-v has them, and the voters" "was held up for" "cluster.raft.version=X.Y.Z" "won with 3 of 5 ("

run_explain "$PWD/scenarios/incidents/i6-persist-after-send.json"
tells "a broken rule keeps its evidence" "the safety rule" "<- broken here"

plan gone '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}},
 "timeline": [{"at": "5s", "do": "destroy", "node": "followers"}]}'
# Prints the recovery steps that explain gives for gone.json. Arguments: flags.
recovery_steps() { run_explain gone.json "$@" && sed -n '/^HOW TO GET/,/^$/p' "$folder/out"; }
holds "the recovery steps and their warnings are the same as with -v" [ "$(recovery_steps -v)" = "$(recovery_steps)" ]
tells "and include the dangerous one" "--force-new-cluster"

# Runs explain on a three-node etcd cluster over TCP. Arguments: timeline entries.
explain_timeline()
{
    plan s '{"duration": "24s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
        "network": {"transport": "tcp"}, "timeline": ['"$1"']}'
    run_explain s.json
}
explain_timeline '{"at": "4s", "do": "crash", "node": "leader", "for": "4s"}, {"at": "23.7s", "do": "crash", "node": "leader"}'
tells "a PASS has the timeline of its longest outage" "The leader n3 crashed" "after 1.61 s without a working leader"
run_explain s.json --set duration=200s --set 'timeline=[{"at": "4s", "do": "pause", "node": "all", "for": "150s"},
    {"at": "199s", "do": "loss", "probability": "99%"}]'
tells "an outage that never ends is shown" "199.059 s The leader n3 stopped" "The run ended after 23.2 s without a working leader."
tells "  and so is a longer one that adds to the total" "n3 resumed 150 s later"
explain_timeline '{"at": "4s", "do": "isolate", "node": "follower"}'
tells "a follower's failed campaigns are one row" "n2 asked for pre-votes without success 11 times"
explain_timeline '{"at": "4s", "do": "block-dial", "from": "n2", "both": true, "by": "certificate"}, {"at": "5s", "do": "restart", "node": "n2"}'
tells "the reason for failed connections is named" "the certificate was rejected"
explain_timeline '{"at": "4s", "do": "partition", "sides": [["n1", "n2"], ["n3"]], "one_way": true}, {"at": "4s", "do": "crash", "node": "n1"}'
tells "a one-way partition has its direction" "from n1 and n2 to n3"
run_explain "$PWD/scenarios/kraft-data-disk-hangs.json"
tells "a hung disk is named as the place where writes waited" "For 20 s, writes waited for b1's disk"

# ---- the timeline is about the outage in the verdict ----

etcd='"cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}}, "network": {"latency": "2ms"}'
plan fatal '{"duration": "30s", '"$etcd"', "timeline": [{"at": "5s", "do": "crash", "node": "leader", "for": "3s"},
 {"at": "29.5s", "do": "crash", "node": ["n1", "n2", "n3"]}]}'
run_explain fatal.json
tells "an outage that never ends comes before a longer one" "TIMELINE 29.500 s n1, n2 and n3 crashed" "--at 32372ms"
holds "  and a longer run is not offered as the fix" lacks duration
run_explain fatal.json --set duration=400s --set 'timeline[0]={"at": "5s", "do": "crash", "node": "all", "for": "300s"}' \
    --set 'timeline[1].at=395s'
tells "  however long that one was" "395.000 s n1, n2 and n3 crashed" "The run ended after 5.76 s"
plan slow-start '{"duration": "60s", '"$etcd"', "timeline": [{"at": "40s", "do": "crash", "node": "leader", "for": "3s"},
 {"at": "0s", "do": "partition", "sides": [["n1"], ["n2"], ["n3"]], "for": "20s"}]}'
run_explain slow-start.json
holds "a long startup comes before a normal failover" \
    eval 'says "No two voters could reach each other" "after 20.3 s without a working leader" && lacks crashed'

# Runs explain on a Kafka cluster in which b1 crashes and a second fault follows.
# Arguments: the second fault's timeline entry, flags.
explain_after_broker_crash()
{
    plan kafka '{"duration": "60s", "network": {"latency": "2ms"}, "elector": {"rules": "kraft"},
     "cluster": {"nodes": ["b1", "b2", "b3", "c1", "c2", "c3"], "brokers": ["b1", "b2", "b3"], "raft": {"preset": "kraft-4.0"}},
     "topics": [{"name": "orders", "partitions": 1, "min_insync_replicas": 2}],
     "clients": [{"produce": {"topic": "orders", "every": "100ms", "acks": "all", "from": "5s"}}],
     "timeline": [{"at": "10s", "do": "crash", "node": "b1", "for": "12s"}, '"$1"']}'
    run_explain kafka.json "${@:2}"
}
explain_after_broker_crash '{"at": "45s", "do": "disk-stall", "node": "b3", "for": "7s"}'
holds "a second, shorter stall of a partition is left out" eval 'says "For 8.43 s, orders/0 had no working leader" && lacks "The disk stall"'
explain_after_broker_crash '{"at": "164s", "do": "stop", "node": ["b1", "b3"]}' --set duration=170s \
    --set 'timeline[0]={"at": "10s", "do": "crash", "node": "all", "for": "120s"}'
tells "a stall that never ends comes before a longer failover" "The ISR shrank to b2, below min.insync.replicas (2)" "--at 212052ms"
holds "  and only the run as written ends in an outage" eval 'blamed "the shutdown of b1 and b3" && advised "As written" "no end"'

run_explain "$PWD/scenarios/kraft-broker-crash.json" --max-events 30000
holds "a run that was cut off is not called too long" lacks -E "too long|Raise --runs"

# ---- the head and the notes ----

explain_timeline '{"at": "4s", "do": "crash", "node": "leader", "for": "4s"}'
holds "the head does not repeat the faults that the timeline lists" lacks -E "^faults"
explain_timeline '{"at": "4s", "do": "crash", "node": "leader", "for": "4s"}, {"at": "20s", "do": "crash", "node": "follower"}'
holds "  or one that came after the outage" lacks -E "^faults"
explain_timeline '{"at": "2s", "do": "crash", "node": "follower", "for": "1s"}, {"at": "20s", "do": "crash", "node": "leader"}'
tells "  but lists them if the timeline leaves out an earlier one" "crash follower at 2 s"

plan drains '{"seed": 23, "duration": "60s", "cluster": {"nodes": 3, "raft": {"preset": "vault"}}, "network": {"latency": "500us"},
    "clients": [{"propose": {"every": "100ms"}}], "objectives": {"client.wait_ms": "<= 20s"},
    "timeline": [{"at": "23s", "do": "isolate", "node": "leader"}]}'
run_explain drains.json
holds "a client's wait under a working leader has its reason" says_like "accepted no commands: .*new_leader_drains"

plan hung '{"duration": "30s", "cluster": {"nodes": 4, "raft": {"preset": "kraft-4.1"}, "controllers": ["n4"]},
    "topics": [{"name": "t", "partitions": 1, "replication_factor": 2, "min.insync.replicas": 2}],
    "clients": [{"produce": {"topic": "t", "every": "100ms"}}],
    "timeline": [{"at": "10s", "do": "disk-stall", "node": "partition-leader:t/0", "for": "10s"}]}'
"$program" run "$folder/hung.json" >"$folder/out"
holds "a leader whose disk hangs is no lack of replicas" eval 'says "was stalled for 10 s by the disk stall" && lacks "too few replicas"'

plan slowed '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "clients": [{"propose": {"every": "100ms"}}],
    "timeline": [{"at": "10s", "do": "slow", "node": "leader", "add": "120ms", "for": "10s"}]}'
"$program" run "$folder/slowed.json" >"$folder/out"
holds "a slow leader is not called paused" eval 'says "Failover slowness:" && lacks "pause"'
