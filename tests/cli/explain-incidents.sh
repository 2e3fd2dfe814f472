# Tests the timelines of reported incidents: each has the rows that explain its verdict, and states each fact once.
. tests/cli/lib/claims.sh

before_reruns() # file, flags: keeps the text of explain before its causes and reruns
{
    "$program" explain "$@" --runs 1 --jobs 1 2>"$folder/err" | sed -E '/^(RERUNS|Causes?:|Likely causes?:)/,$d' >"$folder/out"
}
timeline() { before_reruns "tests/cli/incidents/$1.json" "${@:2}"; } # incident, flags
plan_timeline() { plan own "$1" && before_reruns "$folder/own.json"; } # JSON

timeline churn --set 'clients[0].propose.every=2s'
holds "term churn is told with the campaigns of both isolated nodes" \
    says_like "^WARN there was term churn.* n1 and n4 were isolated until 89.400 s .line 10.* n4 campaigned without success [0-9]+ times"
tells "  also those of the second" "n1 campaigned without success"
tells "  and every fault" "22.100 s There was a link failure" "94.600 s n"
holds "  and without the client, which it is not about" lacks -i "client 1"
holds "  or a note on slow syncs" lacks "Note:"

timeline pruned-server
tells "a server that autopilot removed is told with its removal and its return" "n2 got SIGTERM (line 6)." \
    "autopilot on the leader n3 removed it as dead" "Nothing added n2 back" "280.121 s n2 restarted."
holds "  and without a note on failovers, because there was none" lacks "Note:"

beyond_sample || exit 0
timeline churn --set duration=30s --set 'timeline=[{"at": "20s", "do": "disk-slow", "node": "all", "fsync": "1s", "for": "2s"}]'
tells "a run with slow syncs has that note" "Note: NATS syncs its log"
timeline churn --set duration=40s --set 'timeline=[{"at": "20s", "do": "pause", "node": "leader", "for": "12s"}]'
holds "a paused leader has one row, with the end of the pause" \
    eval 'says_like "20.000 s The leader n. was paused until 32.000 s" && lacks -E "was paused\.|ended"'
timeline churn --set duration=40s --set 'timeline=[{"at": "19s", "do": "crash", "node": "n2", "for": "15s"},
    {"at": "20s", "do": "pause", "node": ["n1", "n2"], "for": "12s"}]'
holds "a node that was down is not said to be paused" eval 'says "There was a process pause on n1 and n2" && lacks "were paused"'

plan_timeline '{"seed": 381, "duration": "100s", "cluster": {"nodes": 3, "raft": {"preset": "nomad-1.8"}, "zones": ["a", "b", "c"]},
    "network": {"latency": {"uniform": ["1ms", "4ms"]}}, "clients": [{"propose": {"every": "100ms"}, "timeout": "10s"}],
    "timeline": [{"at": "26s", "do": "cut", "from": "leader", "to": "follower", "both": false, "for": "40s"}]}'
holds "a leader is deposed by its challenger's term, not by a late heartbeat" \
    eval 'says "was deposed although it was healthy. n1 had raised the term to 27." && lacks "held up"'
plan_timeline '{"seed": 685, "duration": "100s", "cluster": {"nodes": 5, "raft": {"preset": "ratis"}}, "network": {"latency":
    {"uniform": ["1ms", "4ms"]}}, "clients": [{"propose": {"every": "250ms"}, "timeout": "10s"}], "timeline": [{"at": "22s",
    "do": "pause", "node": "leader", "for": "25s"}, {"at": "27s", "do": "apply-stall", "node": "leader", "for": "4s"}]}'
tells "a stall that ended during its fault names the other fault that had to end" \
    "the state machine stall on n3 from"
plan_timeline '{"seed": 886, "duration": "100s", "cluster": {"nodes": 3, "raft": {"preset": "kraft-4.0"}}, "network": {"latency":
    {"uniform": ["1ms", "4ms"]}}, "topics": [{"name": "pay", "partitions": 1, "replication_factor": 3,
    "min_insync_replicas": 3}], "elector": {"timeout": "18s"}, "clients": [{"produce": {"topic": "pay", "every": "100ms",
    "acks": "all"}}], "timeline": [{"at": "25s", "do": "crash", "node": "controller", "power": true, "for": "45s"}, {"at":
    "50s", "do": "pause", "node": "partition-leader:pay/0", "for": "15s"}], "objectives": {"failover_ms": "<= 8s"}}'
holds "a paused voter is not said to have granted a vote" eval 'says "n1 was unresponsive" && lacks "the reply was lost"'
plan_timeline '{"seed": 445, "duration": "100s", "cluster": {"nodes": 3, "raft": {"preset": "kubeadm"}}, "network": {"latency":
    {"uniform": ["1ms", "4ms"]}}, "disk": {"fsync": {"lognormal": ["300ms", 0.9]}}, "clients": [{"propose": {"every":
    "100ms"}}, {"read": {"every": "500ms"}, "timeout": "2s"}], "timeline": [{"at": "28s", "do": "delay", "to": "leader",
    "both": true, "add": "1200ms", "for": "8s"}, {"at": "53s", "do": "disk-slow", "node": "leader", "fsync": "1500ms",
    "for": "40s"}], "objectives": {"failover_ms": "<= 3s"}}'
holds "a failover's campaigns are shown before the clients' requests" eval 'says "16.506 s After 2.1 s" "20.822 s n2 asked for pre-votes" && lacks "requests of client"'

timeline not-split
tells "votes that slow disks delayed came too late" "The disks of n1, n2 and n3 were slow until 46.400 s (line 9)." \
    "granted the vote too late" "n1 took over after 28.4 s without a working leader." "Note: A real Redpanda candidate"
holds "  and were not split" lacks "was split"

timeline bystander
tells "a total has both the failover and the stalls" "The leader n4 exited when a disk write failed." "n2 stalled 11 times up to 59.315 s, for 16.5 s." "n3 exited."
holds "  and the leader exits once" lacks "n4 exited."

timeline backlog
holds "a backlog is told with the slow disk behind it" says_like "they took up to 2.43 s.* b1's disk was slow until 57.300 s.* For 19.6 s, most requests were slow"

timeline dead-member -v
tells "the requests that a dead member held are counted" "The leader n3 lost power (line 11)." "18 requests of client 1"
holds "  and it loses power once" lacks "lost power."

timeline lossy-leader
tells "a client's wait for a lossy leader has the verdict's length" "was 3.48 s" "There was packet loss from n3" "after a wait of 3.48 s"

timeline lost-records
holds "lost records follow the leader that was isolated" \
    says_like "b1 was isolated until 84.100 s.* b1 still acted as the leader.* lacked 102 acknowledged records in all.* b1's log was truncated"

timeline no-target
tells "a wait for a hung disk is told although a later fault has no target" "b1's disk was stalled until 85.400 s" "after a wait of 59.8 s"

timeline slow-broker
tells "a record that queued is told with the slow disk" "writes waited for b1's disk" "was acknowledged 23.8 s later"

timeline stale-consumer --seed 1
holds "a consumer waits until the old leader learns that it was replaced" \
    says_like "n2 was elected.* n1 learned that it was no longer the leader.* at 28.000 s reached group app 65.6 s later"

timeline two-replicas
tells "both faults of one long wait are told" "b1 was paused until 80.600 s" "b1's disk was stalled until 140.700 s" "below min.insync.replicas"

plan_timeline '{"duration": "45s", "cluster": {"nodes": 4, "raft": {"preset": "kubeadm"}}, "clients": [{"propose": {"every": "1s"}}],
    "objectives": {"client.wait_ms": "<= 5s"}, "timeline": [{"at": "22s", "do": "slow", "node": "leader", "add": "50ms", "for": "20s"}]}'
holds "a wait counts from the request, although an older one succeeded meanwhile" \
    says_like "client.wait_ms was 18 s.* 27.205 s Client 1 completed.* after a wait of 18 s that began at 24.000 s"
plan_timeline '{"duration": "45s", "cluster": {"nodes": 4, "raft": {"preset": "kubeadm"}}, "clients": [{"propose": {"every": "1s"}}],
    "objectives": {"client.outage_ms": "<= 2s"}, "timeline": [{"at": "22s", "do": "slow", "node": "leader", "add": "50ms", "for": "20s"}]}'
tells "  and does not replace the shorter time that the verdict quotes" "client.outage_ms was 14.8 s" "Client 1 had not been served for 14.8 s"
plan_timeline '{"duration": "40s", "cluster": {"nodes": 6, "raft": {"preset": "consul"}}, "clients": [{"propose": {"every": "500ms"}}],
    "objectives": {"client.wait_ms": "<= 5s"}, "timeline": [{"at": "25s", "do": "disk-full", "node": "leader", "for": "10s"}]}'
holds "a wait that omits the client's pause has one row, at the success" \
    eval 'says "client.wait_ms was 9.37 s" "34.872 s Client 1 completed a command, after a wait of 9.37 s" && lacks "had waited"'
holds "a voter that has not timed out is not said to have heard from the dead leader" \
    eval 'says "were still following the leader n3" && lacks "heard from the leader"'
