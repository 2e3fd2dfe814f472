# Tests that the cause and the fixes of `explain` are about what the run failed on, and that an operator can apply the fixes.
. tests/cli/lib/claims.sh

explain() # the scenario's keys, flags ...
{
    plan scenario '{"network": {"transport": "tcp", "latency": "1ms"}, "disk": {"fsync": "2ms"}, '"$1"'}'
    again "${@:2}"
}
again() { "$program" explain "$folder/scenario.json" --runs 2 --jobs 1 "$@" >"$folder/out"; }
etcd='"cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}}, "clients": [{"propose": {"every": "250ms"}, "timeout": "2s"}]'
kafka() # more keys of the topic, more keys of the producer
{
    echo '"cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.1"}},
 "topics": [{"name": "t", "partitions": 1, '"$1"'}], "clients": [{"produce": {"topic": "t", "every": "500ms"'"${2-}"'}}]'
}
three_replicas='"replication_factor": 3, "min_insync_replicas": 2'

explain "$(kafka "$three_replicas")"', "duration": "45s", "objectives": {"client.wait_ms": "<= 7s"},
 "timeline": [{"at": "5s", "do": "crash", "node": "b1", "power": true}]' --format json
holds "JSON names the subject, with its value, interval and partition" json_has '.subject | .kind == "objective" and
    .measure == "client.wait_ms" and .limit == "<= 7s" and .partition == "t/0" and (.to_ms - .from_ms - .value | fabs < 1)'
holds "shortening Kafka's request and session timeouts together meets the objective" reruns_have 'any(changes[];
    .this_seed.measure <= 7000 and (.set | join(" ") | test("produce.timeout") and test("elector.timeout")))'
holds "the cause has the measure without it" reruns_have 'without[0] | .entry == "timeline[0]" and .is_cause and .this_seed.measure < 1000'

two_outages='"duration": "40s", "invented_delays": true, "windows": {"late": ["20s", "40s"]}, "timeline": [
 {"at": "4s", "do": "pause", "node": "all", "for": "10s"},
 {"at": "25s", "do": "disk-stall", "node": "all", "for": "5s"}]'
explain "$etcd, $two_outages"', "objectives": {"client.wait_ms@late": "<= 2s"}'
holds "an objective on a window blames the fault in that window, and not the longer outage" \
    eval 'blamed "the disk stall" && ! blamed pause && advised "Use faster" && says_like "RERUNS [^A]*client.wait_ms@late"'
again --set 'objectives={"client.wait_ms": "<= 2s"}'
holds "a second fault that misses the limit too is named" says_like "ause: the process pause[^.]*\. .*disk stall[^.]* enough alone"
again --set 'objectives={}' --set 'expect={"availability": ">= 99 %"}'
holds "a lower limit of a check is measured as a share" says_like "RERUNS .*availability .*As written [0-9./]+ %"
again --set 'objectives={"client.wait_ms": "<= 2s"}' --set 'timeline[1].for=10s' --format json
holds "faults that are each enough are named as such" reruns_have 'without | map(select(.enough_alone)) | length == 2'
again --set 'objectives={}' --set 'expect={"terms.begun": ">= 50"}' --format json
holds "a check that asks for more trouble is no subject" json_has '.subject.kind == "harm"'

explain "$etcd"', "duration": "30s", "objectives": {"failover_ms": "<= 5s"},
 "timeline": [{"at": "4s", "do": "crash", "node": "follower"}, {"at": "15s", "do": "crash", "node": "leader"}]'
holds "a failover that never ended is measured too" advised "As written" "no end"
holds "a server that stays down is restarted, without a deadline" says_like "Restart n[0-9] before the next fault"
again --set 'timeline[0].for=25s' --set 'timeline[1].for=14s' --format json
holds "a quick repair of a passing crash is no change" reruns_have '[change("Restart")] == []'

explain "$(kafka "$three_replicas")"', "duration": "45s", "objectives": {"client.wait_ms": "<= 2s"}, "elector": {"replica_lag": "10s"},
 "timeline": [{"at": "10s", "do": "delay", "to": "b2", "both": true, "add": "500ms", "for": "30s"}]' --set 'clients[0].produce.every=100ms'
holds "not having a passing network fault is a cause's row" eval 'advised "Without the added latency" && lacks "fix the network"'

explain "$(kafka "$three_replicas" ', "acks": "1"')"', "duration": "25s", "objectives": {"failover_ms": "<= 5s"},
 "timeline": [{"at": "5s", "do": "isolate", "node": "b1", "for": "12s"}]'
tells "lost data is the subject, although an objective on time decided the verdict" "producers that wait only for the leader" "acks = all"

explain "$(kafka '"replication_factor": 2, "min_insync_replicas": 1, "unclean_leader_election": true')"', "duration": "40s",
 "timeline": [{"at": "3s", "do": "crash", "node": "b2", "for": "22s"}, {"at": "20s", "do": "crash", "node": "b1"}]'
holds "turning unclean elections off says that the records are then on a broker that stays down" \
    advised "Turn unclean elections off" "only on nodes that stay down"

explain "$(kafka "$three_replicas" ', "size": "10kB"')"', "duration": "60s",
 "timeline": [{"at": "10s", "do": "disk-slow", "node": "b1", "fsync": "400ms"}]' --set 'clients[0].produce.every=100ms' --format json
holds "a slow broker is relieved, and not first by SIGKILL" reruns_have 'changes[0].text | test("SIGTERM|Move leadership")'

explain '"cluster": {"nodes": ["k1", "k2", "k3", "old1", "old2"], "voters": 5, "brokers": ["k1", "k2", "k3"], "raft": {"preset": "kraft-3.9"}},
 "topics": [{"name": "t", "partitions": 1, '"$three_replicas"'}], "duration": "60s",
 "timeline": [{"at": "4s", "do": "stop", "node": ["old1", "old2"]}, {"at": "30s", "do": "crash", "node": "k1", "for": "20s"}]'
holds "voters that are no brokers have no replicas to move" eval 'says "Retire servers one at a time" && lacks "Move the replicas"'

plan overlap '{"duration": "75s", "seed": 868, "cluster": {"nodes": 3, "raft": {"preset": "consul"}},
 "network": {"transport": "tcp", "latency": {"uniform": ["1ms", "3ms"]}}, "clients": [{"propose": {"every": "200ms"}, "timeout": "2s"}],
 "timeline": [{"at": "18s", "do": "disk-slow", "node": "leader", "for": "18s", "fsync": "2s"},
              {"at": "25s", "do": "crash", "node": "leader", "for": "13s", "power": true},
              {"at": "32s", "do": "crash", "node": "follower", "for": "5s", "power": true}]}'
expect "overlapping power losses cost the quorum" 1 "$program" run "$folder/overlap.json" --strict
tells "  and the verdict says so" "no working quorum for 5 s"
"$program" run "$folder/overlap.json" --set 'timeline[2]=null' >"$folder/out"
holds "  but the first alone does not: only the slow leader's stall remains" \
    eval 'says_like "was stalled for [0-9.]+ s.* the disk slowdown" && lacks "working quorum"'
"$program" explain "$folder/overlap.json" --runs 3 --jobs 1 >"$folder/out"
holds "  so the second is named as a cause" blamed "power loss on n3"
holds "  and five voters are advised, although a slow leader then still delays the failover" \
    advised "cluster.nodes=5"

explain "$(kafka "$three_replicas")"', "duration": "25s", "objectives": {"client.wait_ms": "<= 8s"},
 "timeline": [{"at": "5s", "do": "cut", "from": "b1", "to": "b2", "both": true, "for": "9s"}]'
holds "the lag time is shortened far enough to meet the limit" advised "replica.lag.time.max.ms = 4000"

explain "$(kafka "$three_replicas")"', "duration": "45s", "objectives": {"client.wait_ms": "<= 5s"},
 "timeline": [{"at": "5s", "do": "crash", "node": "b1", "power": true}]' --format json
holds "a request timeout is tried that does not send the producer back to the dead leader" \
    reruns_have '[changes[].this_seed.measure] | min < 12000'

slow_leader='"duration": "40s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}}, "clients": [{"propose": {"every": "200ms"}, "timeout": "5s"}],
 "timeline": [{"at": "21s", "do": "disk-slow", "node": "leader", "for": "17s", "fsync": "800ms", "id": "the \"slow\" disk"}]'
keeps_timeout='all(change("Shorten the clients"); .is_pair or warnings != [])'
explain "$slow_leader" --format json
holds "an impatient client is no cure for a backlog" reruns_have "any(.harms[]; .name == \"backlog\") and ($keeps_timeout)"
again --set 'clients[0].propose.ask=leader' --format json
holds "  or for the time without a leader" reruns_have "$keeps_timeout"
holds "the node that is stopped is the faulty one on every seed, and the fault keeps its target" \
    reruns_have 'any(changes[].set; length == 1 and (.[0] | contains("stop") and contains("same-as:the")))'

plan halves '{"duration": "50s", "seed": 772, "network": {"transport": "tcp", "latency": {"uniform": ["1ms", "3ms"]}},
 "cluster": {"nodes": 3, "raft": {"preset": "kraft-4.1"}}, "topics": [{"name": "t", "partitions": 1, "replication_factor": 3}],
 "clients": [{"produce": {"topic": "t", "every": "500ms"}}],
 "timeline": [{"at": "12s", "do": "delay", "for": "11s", "from": "n2", "both": true, "add": "2s"}, {"at": "13s", "do": "pause", "node": "n1", "for": "22s"}]}'
"$program" explain "$folder/halves.json" --runs 3 --jobs 1 >"$folder/out"
holds "a fault that doubles the outage is named, although the clients wait as long without it" \
    blamed "the added latency from n2"
holds "the table has the measure of the verdict, and not only the wait" says_like "RERUNS [^|]*longest partition outage"

plan removed '{"seed": 67, "duration": "125s", "cluster": {"nodes": 3, "zones": ["a", "b", "c"], "raft": {"preset": "k3s"}},
 "network": {"transport": "tcp", "latency": {"lognormal": ["1ms", 0.25]}}, "disk": {"fsync": {"lognormal": ["2ms", 0.4]}},
 "clients": [{"propose": {"every": "250ms"}, "timeout": "5s"}], "expect": {"failover_ms": "<= 6s", "availability": ">= 97 %"},
 "timeline": [{"id": "f0", "at": "26632ms", "do": "remove-node", "node": "n1"},
              {"id": "f1", "at": "36585ms", "do": "isolate", "node": "follower", "for": "12s", "optional": true},
              {"id": "f2", "at": "59065ms", "do": "disk-stall", "node": "leader", "for": "42s", "optional": true}]}'
expect "a failed check is explained although the trial of a zone failure has no checks" 0 "$program" explain "$folder/removed.json" --runs 6 --jobs 1

explain "$etcd"', "duration": "30s", "objectives": {"availability": ">= 99.9 %"},
 "timeline": [{"at": "4s", "do": "crash", "node": ["n1", "n2", "n3"], "for": "3s"}, {"at": "6s", "do": "crash", "node": "leader"}]' -v
holds "a later fault that finds no leader does not stop the explanation" eval 'blamed "the crash of all nodes" && says "timeline[1].optional=true"'

k3s='"cluster": {"nodes": 3, "raft": {"preset": "k3s"}}, "clients": [{"propose": {"every": "250ms"}, "timeout": "2s"}]'
explain "$k3s"', "duration": "40s", "objectives": {"failover_ms": "<= 4s"},
 "timeline": [{"at": "12s", "do": "disk-stall", "node": "leader", "for": "15s"}]'
tells "a shorter timeout is tried for a missed limit, although the stalled leader was still running" "Shorten the election timeout"

explain "$(kafka "$three_replicas")"', "duration": "70s", "timeline": [{"at": "8s", "do": "destroy", "node": "b2", "for": "25s"},
 {"at": "14s", "do": "isolate", "node": "b1", "for": "40s"}, {"at": "23s", "do": "crash", "node": "b1", "power": true, "for": "15s"}]'
holds "the cause of a partition's outage is found although the producer waits as long without it" \
    blamed "disk loss on b2"

explain "$etcd"', "duration": "30s", "objectives": {"client.wait_ms": "<= 5s"},
 "timeline": [{"at": "4s", "do": "crash", "node": "follower", "for": "20s"}, {"at": "6s", "do": "delay", "from": "leader", "add": "3s", "for": "15s"}]'
tells "five voters are advised if a fault on one voter's links costs the quorum" "Run 5 voters instead of 3"

explain '"duration": "45s", "seed": 334, "cluster": {"nodes": 3, "raft": {"preset": "nomad"}}, "clients": [{"propose": {"every": "250ms"}}],
 "objectives": {"failover_ms": "<= 5s"}, "timeline": [{"at": "10ms", "do": "campaign", "node": "n2"}, {"at": "4s", "do": "crash", "node": "n1", "for": "9s"},
 {"at": "5s", "do": "disk-stall", "node": "n3", "for": "9s"}, {"at": "12s", "do": "disk-stall", "node": "n2", "for": "25s"}]'
holds "the row without a later cause shows that the other faults miss the limit too" \
    says_like "Without the disk stall \([^)]*\) ([5-9]|1[0-9])[0-9.]*/"

explain "$(kafka "$three_replicas")"', "duration": "40s", "elector": {"timeout": "18s"}, "objectives": {"failover_ms": "<= 12s"},
 "timeline": [{"at": "5s", "do": "crash", "node": "b1"}]' --format json
holds "undoing a setting and halving it are one change" reruns_have 'changes | map(select(.own_names == "broker.session.timeout.ms = 9000")) | length == 1'
