# Tests that a fact in explain's text agrees with the measure that owns it.
. tests/cli/lib/claims.sh

explain() { "$program" explain "$folder/$1.json" --runs 1 --jobs 1 "${@:2}" >"$folder/out"; } # name, flags ...

plan lost '{"seed": 3518, "duration": "60s", "disk": {"fsync": {"lognormal": ["3ms", 0.4]}},
 "cluster": {"nodes": ["b1", "b2", "b3", "b4", "b5", "c1", "c2", "c3"], "raft": {"preset": "kraft-3.9"}, "controllers": ["c1", "c2", "c3"], "zones": ["a", "b", "c"]},
 "network": {"transport": "tcp", "latency": {"uniform": ["300us", "2ms"]}, "links": [{"from": "zone:a", "to": "zone:b", "both": true, "rtt": "60ms"}]},
 "topics": [{"name": "pay", "partitions": 6, "replication_factor": 2, "min_insync_replicas": 2}],
 "clients": [{"produce": {"topic": "pay", "every": "100ms", "acks": "1"}}],
 "timeline": [{"at": "19.8s", "do": "isolate", "node": "zone:b", "for": "6s"}, {"at": "22.8s", "do": "pause", "node": "partition-leader:pay/0", "for": "25s"}]}'
explain lost
holds "a partition's lost records are counted whole, although other partitions lost some in between" \
    says_like "136 acknowledged records were lost.* TIMELINE OF pay/. .* lacked [0-9]+ acknowledged records in all"
explain lost --format json
holds "  and each takeover is listed once" jq -e '[.records_lost[].what] | length == 3 and length == (unique | length)' "$folder/out"

plan alone '{"seed": 7331, "duration": "130s", "cluster": {"nodes": ["b1", "b2", "b3"], "raft": {"preset": "kraft-3.9"}, "zones": ["a", "b"]},
 "network": {"transport": "tcp", "latency": {"uniform": ["300us", "4ms"]}, "links": [{"from": "zone:a", "to": "zone:b", "both": true, "rtt": "4ms"}]},
 "disk": {"fsync": {"lognormal": ["1ms", 0.4]}}, "elector": {"timeout": "18s"}, "objectives": {"client.wait_ms": "<= 15s"},
 "topics": [{"name": "pay", "partitions": 1, "replication_factor": 3, "min_insync_replicas": 2, "unclean_leader_election": true}],
 "clients": [{"produce": {"topic": "pay", "every": "100ms", "acks": "all", "timeout": "5s"}}],
 "timeline": [{"at": "15.1s", "do": "crash", "node": "partition-leader:pay/0", "power": true},
  {"at": "35.1s", "do": "isolate", "node": "partition-follower:pay/0", "for": "80s"},
  {"at": "55.1s", "do": "reassign", "topic": "pay", "partition": 0, "to": ["b1", "b3", "b2"]}]}'
explain alone -v
tells "a node that refuses a change of the ISR is not called the controller" "The controller b2 lost its quorum." "b2 refused a change of the ISR."
holds "a reassignment that only reorders the replicas is not said to change them" \
    eval 'says "The reassignment of pay/0" && lacks -E "The replicas (became|did not|never)"'

plan stalled '{"seed": 2080, "duration": "79s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}, "zones": ["a", "b", "c"]},
 "network": {"transport": "tcp", "latency": {"uniform": ["300us", "2ms"]}, "links": [{"from": "zone:a", "to": "zone:b", "both": true, "rtt": "20ms"}]},
 "clients": [{"propose": {"every": "500ms", "ask": "any"}, "timeout": "2s"}],
 "timeline": [{"at": "12.5s", "do": "disk-stall", "node": "follower", "for": "40s"}]}'
explain stalled
tells "failed requests are explained although they are no harm" "26 requests of client 1 to n2 timed out after 2 s"

plan replaced '{"duration": "40s", "network": {"transport": "tcp"},
 "cluster": {"nodes": ["a", "b", "c", "d"], "voters": 3, "raft": {"preset": "etcd-3.5"}},
 "timeline": [{"at": "5s", "do": "remove-node", "node": "a"}, {"at": "10s", "do": "destroy", "node": "a"},
  {"at": "12s", "do": "add-node", "node": "d", "as": "learner"}, {"at": "20s", "do": "destroy", "node": "b"}]}'
explain replaced
holds "a voter that was removed and destroyed is not counted towards a quorum" \
    says_like "a stopped being a voter.* A quorum needs 2 of the voters \(b and c\)\. d was up, but is a learner and cannot vote"
explain replaced --set 'timeline[4]={"at": "15s", "do": "remove-node", "node": "d"}'
holds "a learner that exited after its removal is not said to be up" eval 'says "Only c could respond" && lacks "d was up"'

plan stopped '{"duration": "130s", "network": {"transport": "tcp"}, "topics": [{"name": "t", "partitions": 3, "min_insync_replicas": 2}],
 "cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-3.9"}},
 "timeline": [{"at": "20s", "do": "stop", "node": ["b1", "c1"]}, {"at": "50s", "do": "crash", "node": "b1"},
  {"at": "110s", "do": "restart", "node": ["b1", "c1"]}]}'
"$program" run "$folder/stopped.json" >"$folder/out"
holds "spurious elections at one instant have no rate" says_like "Healthy partitions had [0-9]+ spurious elections\. "

plan rotating '{"seed": 745, "duration": "138s", "cluster": {"nodes": 3, "zones": ["a", "b", "c"], "raft": {"preset": "vault"}},
 "network": {"transport": "tcp", "latency": {"lognormal": ["1ms", 0.2]}}, "disk": {"fsync": {"uniform": ["1ms", "5ms"]}},
 "clients": [{"propose": {"every": "200ms", "ask": "any", "from": "12s"}, "timeout": "5s", "reconnect": "1s"}],
 "timeline": [{"at": "15s", "do": "disk-slow", "node": "n2", "for": "12s", "fsync": "1500ms"},
  {"at": "30s", "do": "loss", "for": "5s", "from": "follower", "both": true, "probability": 0.3},
  {"at": "38s", "do": "crash", "node": "n2", "for": "35s", "power": true}]}'
explain rotating --objective 'client.failed_share<=1%'
tells "a period of failures ends with its last failed request" "requests of client 1 failed, the last at 95.770 s."
tells "  and is not mistaken for the total" "In the whole run, 166 failed."

plan paused '{"duration": "90s", "cluster": {"nodes": 5, "raft": {"preset": "etcd-3.6"}},
 "clients": [{"propose": {"every": "200ms", "ask": "any", "from": "12s"}, "timeout": "5s"}],
 "timeline": [{"at": "20s", "do": "crash", "node": "leader", "for": "1s"}, {"at": "25s", "do": "pause", "node": "follower", "for": "50s"}]}'
explain paused
holds "a run whose requests fail only at a faulty node has no harm" \
    judged PASS
