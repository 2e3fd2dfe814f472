# Tests that explain takes a reason from the event that decided, and not from a later state or an overlapping fault.
. tests/cli/lib/claims.sh

explain() # preset, timeline, flags ...: n1 is the first leader
{
    plan scenario '{"duration": "60s", "network": {"latency": "1ms"}, "clients": [{"propose": {"every": "500ms"}}],
 "cluster": {"nodes": 3, "raft": {"preset": "'"$1"'"}}, "timeline": [{"at": "1ms", "do": "campaign", "node": "n1"}, '"$2"']}'
    "$program" explain "$folder/scenario.json" --runs 1 --jobs 1 "${@:3}" >"$folder/out"
}

plan zone '{"seed": 23, "duration": "70s", "cluster": {"nodes": 3, "raft": {"preset": "k3s"}},
 "network": {"transport": "tcp", "latency": {"lognormal": ["1ms", 0.2]}}, "disk": {"fsync": {"uniform": ["1ms", "4ms"]}},
 "clients": [{"propose": {"every": "200ms"}}],
 "timeline": [{"at": "25s", "do": "crash", "node": ["n1", "n2"], "power": true, "for": "30s"}]}'
"$program" explain "$folder/zone.json" -v --runs 1 --jobs 1 >"$folder/out"
holds "a pre-vote whose requests were lost says so, although a newer term ended it" \
    says_like 'n3 asked for pre-votes, and got only 1 of 3\. n1 and n2 (never got|had not answered|were down)'

explain hashicorp-1.6 '{"at": "8s", "do": "pause", "node": "n2", "for": "5s"},
 {"at": "8s", "do": "disk-slow", "node": "n2", "fsync": "5ms", "for": "20s"}' -v
holds "a pause is not blamed on a disk fault that overlaps it" says_like 'n2 had been blocked from [0-9.]+ s to 13.000 s\.'

explain etcd-3.5 '{"at": "10s", "do": "delay", "from": "n1", "to": "n2", "add": "3s", "for": "5s"},
 {"at": "10.05s", "do": "disk-slow", "node": "n2", "fsync": "5ms", "for": "9s"}, {"at": "10.1s", "do": "transfer", "to": "n2"}' -v
tells "a leadership transfer fails" "began to transfer leadership to n2"

explain etcd-3.5 '{"at": "15s", "do": "crash", "node": "n2", "for": "1s"},
 {"at": "18s", "do": "crash", "node": "n3", "for": "10s"}, {"at": "42s", "do": "wipe", "node": "n2"}' -v \
    --set cluster.startup=10s --set 'timeline[0].at=10.001s'
tells "a node that panics later was simply down while it restarted" "n2 was down. n3 was down"

expect "a leader stops committing while both nodes have slow disks" 0 \
    "$program" explain -v tests/cli/schedules/slow-disks-idle-follower.json --runs 1 --jobs 1
holds "  and a follower without a pending write is not said to wait for its disk" says_like "6.873 s .*A disk write on n2 took"

plan names '{"duration": "10s", "cluster": {"nodes": ["storage-server-alpha", "storage-server-beta", "storage-server-gamma"]},
 "timeline": [{"at": "5s", "do": "crash", "node": "leader"}]}'
"$program" explain "$folder/names.json" --runs 1 --jobs 1 >"$folder/out"
holds "the timeline has whole names" says_like 'storage-server-(alpha|beta|gamma) asked for votes'
holds "  in 80 columns" fits <(sed -n '/^TIMELINE/,/^$/p' "$folder/out")

explain etcd-3.5 '{"at": "10s", "do": "crash", "node": "n1"}'
tells "an ordinary failover names its fault's line, although no cause is printed" "n1 crashed (line 2)."

explain etcd-3.5 '{"at": "1s", "do": "heal"}' --set 'timeline=[{"at": "1ms", "do": "campaign", "node": "n1"},
 {"at": "10s", "do": "crash", "node": "n1"}]'
tells "an entry from --set is named by its position" "n1 crashed (timeline[1])."

plan restart '{"seed": 48, "duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "kraft-4.3"}},
 "network": {"latency": "2ms", "transport": "tcp"}, "disk": {"fsync": {"uniform": ["1ms", "4ms"]}}, "clients": [{"propose": {"every": "250ms"}}],
 "timeline": [{"at": "8186ms", "do": "slow", "node": "n2", "add": "431ms"},
  {"at": "6187ms", "do": "slow", "node": "n3", "add": "2832ms", "for": "3278ms"}, {"at": "7709ms", "do": "restart", "node": "n2"}]}'
"$program" explain "$folder/restart.json" --runs 1 --jobs 1 >"$folder/out"
tells "a follower's restart is named, although the outage is charged to another follower" "lost its quorum when n2 was restarted"

plan rejoin '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.4"}},
 "network": {"transport": "tcp", "latency": {"uniform": ["1ms", "3ms"]}}, "disk": {"fsync": {"uniform": ["1ms", "4ms"]}},
 "clients": [{"propose": {"every": "100ms"}, "timeout": "2s"}], "timeline": [{"at": "5s", "do": "isolate", "node": "follower", "for": "10s"}]}'
"$program" explain "$folder/rejoin.json" --runs 1 --jobs 1 >"$folder/out"
tells "the campaigns of a node that later deposes the leader are listed" \
    "n2 campaigned without success" "The leader n3 was deposed although it was healthy"
holds "  and its heartbeats as the next leader are not those of the deposed one" lacks "kept sending"

# ---- overlapping faults over TCP ----

incident() # preset, seed, timeline, more keys
{
    plan incident '{"duration": "60s", "seed": '"$2"', "network": {"transport": "tcp", "latency": {"uniform": ["1ms", "3ms"]}},
 "cluster": {"nodes": 3, "raft": {"preset": "'"$1"'"}}, "timeline": ['"$3"'],
 '"${4:-\"clients\": [{\"propose\": {\"every\": \"200ms\"\}\}]}"'}'
    "$program" explain "$folder/incident.json" --runs 1 --jobs 1 >"$folder/out"
}

incident nomad 858 '{"at": "20s", "do": "loss", "from": "follower", "both": true, "probability": "50%", "for": "10s"},
 {"at": "22s", "do": "disk-stall", "node": "leader", "for": "24s"}'
tells "a leader with a stalled disk stays because of its heartbeats" "without an election. n3 kept sending heartbeats until 45.9"
holds "  and a follower's lost packets are left out" lacks TCP

incident etcd-3.5 208 '{"at": "20s", "do": "cut", "from": "follower", "to": "others", "both": true, "for": "10s"},
 {"at": "26s", "do": "disk-stall", "node": "leader", "for": "7s"}'
tells "a blocked voter is not said to be cut off" "No two working voters could reach each other"
holds "  and pre-votes that a cut defeated are not blamed on the leader" lacks -E "followed a leader|TCP"

incident vault 606 '{"at": "15s", "do": "disk-stall", "node": "follower", "for": "12s"}, {"at": "19s", "do": "stop", "node": "follower", "for": "22s"}'
holds "a quorum that two faults took names both" says_like "lost its quorum when n. was shut down, while disk writes on n. hung\."

plan gap '{"duration": "75s", "seed": 868,
 "network": {"transport": "tcp", "latency": {"uniform": ["1ms", "3ms"]}},
 "cluster": {"nodes": 3, "raft": {"preset": "consul"}},
 "clients": [{"propose": {"every": "200ms"}, "timeout": "2s"}],
 "timeline": [{"at": "18s", "do": "disk-slow", "node": "leader", "for": "18s", "fsync": "2s"},
  {"at": "25s", "do": "crash", "node": "leader", "for": "13s", "power": true},
  {"at": "32s", "do": "crash", "node": "follower", "for": "5s", "power": true}]}'
"$program" explain "$folder/gap.json" --runs 1 --jobs 1 >"$folder/out"
holds "a stalled leader's heartbeats explain the delay" says_like "kept sending heartbeats until 24\.9"

topic='"topics": [{"name": "t", "partitions": 1, "replication_factor": 3}], "clients": [{"produce": {"topic": "t", "every": "200ms", "acks": "all"}}]'
incident kraft-4.1 772 '{"at": "22s", "do": "delay", "from": "partition-follower:t/0", "both": true, "add": "2s", "for": "11s"},
 {"at": "23s", "do": "pause", "node": "partition-leader:t/0", "for": "22s"}' "$topic"
tells "a paused leader does not wait for a follower" "For 22 s, n1 did not answer the producer."
holds "  and its session is counted from the new controller's election" says_like "n1's session expired, [0-9.]+ s after n. was elected controller"

incident kraft-4.1 59 '{"at": "21s", "do": "isolate", "node": "partition-leader:t/0", "for": "22s"}' "$topic"
tells "a producer waits for an old leader that still waits for followers" "the producer still waited for the old leader n1"

plan lookup '{"duration": "75s", "seed": 275,
 "network": {"transport": "tcp", "latency": {"uniform": ["1ms", "5ms"]}},
 "disk": {"fsync": {"uniform": ["1ms", "4ms"]}},
 "cluster": {"nodes": ["b1", "b2", "b3", "c1", "c2", "c3"], "controllers": ["c1", "c2", "c3"], "raft": {"preset": "kraft"}},
 "topics": [{"name": "pay", "partitions": 2, "replication_factor": 3, "min_insync_replicas": 1}],
 "clients": [{"produce": {"topic": "pay", "every": "250ms", "acks": "all"}}],
 "objectives": {"client.wait_ms": "<= 10s"},
 "timeline": [{"at": "22s", "do": "loss", "for": "22s", "optional": true, "from": "partition-leader:pay/0", "both": true, "probability": "20%"},
  {"at": "30s", "do": "crash", "for": "15s", "optional": true, "node": "partition-leader:pay/0"},
  {"at": "34s", "do": "pause", "for": "11s", "optional": true, "node": "partition-follower:pay/0"}]}'
"$program" explain "$folder/lookup.json" --runs 1 --jobs 1 >"$folder/out"
tells "a producer that asks a paused broker for the leader waits for the reply" "asked b2 for the leader, and got no reply for"
tells "  and a paused successor is named as such" "b2 was elected, although it was paused."
holds "  and a controller that stayed is not said to be lost" lacks "lost its controller"

plan resumed '{"duration": "60s", "seed": 467,
 "network": {"transport": "tcp", "latency": {"uniform": ["1ms", "5ms"]}},
 "disk": {"fsync": {"uniform": ["1ms", "4ms"]}},
 "cluster": {"nodes": 5, "raft": {"preset": "vault"}},
 "clients": [{"propose": {"every": "200ms"}, "timeout": "2s"}],
 "objectives": {"client.wait_ms": "<= 8s"},
 "timeline": [{"at": "15s", "do": "crash", "for": "9s", "optional": true, "node": "random"},
  {"at": "20s", "do": "pause", "for": "6s", "optional": true, "node": "leader"}]}'
"$program" explain "$folder/resumed.json" --runs 1 --jobs 1 >"$folder/out"
tells "a paused leader's heartbeats do not keep arriving" "After its pause, n4 sent heartbeats until 26.0"

plan removal '{"duration": "75s", "seed": 186,
 "network": {"transport": "tcp", "latency": {"uniform": ["1ms", "2ms"]}},
 "disk": {"fsync": {"uniform": ["1ms", "4ms"]}},
 "cluster": {"nodes": 3, "raft": {"preset": "consul"}},
 "clients": [{"propose": {"every": "200ms"}, "timeout": "2s"}],
 "objectives": {"failover_ms": "<= 2s"},
 "timeline": [{"at": "20s", "do": "cut", "for": "19s", "optional": true, "from": "follower", "both": true, "to": "others"},
  {"at": "26s", "do": "pause", "for": "7s", "optional": true, "node": "follower"}]}'
"$program" explain "$folder/removal.json" --runs 1 --jobs 1 >"$folder/out"
tells "a voter whose removal is not yet committed is named as such" "The removal of n1 had already begun."
