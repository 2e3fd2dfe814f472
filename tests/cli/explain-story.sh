# Tests that explain tells the part of the run that its verdict was measured in.
. tests/cli/lib/claims.sh

explain() { "$program" explain "$folder/s.json" --runs 1 --jobs 1 "$@" >"$folder/out" 2>"$folder/err"; }
raft() # keys of the scenario
{
    plan s '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "network": {"transport": "tcp"}, '"$1"'}'
}
kafka() # keys of the topic, further keys of the scenario
{
    plan s '{"duration": "45s", "cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.1"}},
        "network": {"transport": "tcp"}, "topics": [{"name": "t", "partitions": 1, '"$1"'}], '"$2"'}'
}
producer='{"produce": {"topic": "t", "every": "250ms", "from": "5s"}}'
replicated='"replication_factor": 3, "min_insync_replicas": 2'

raft '"clients": [{"propose": {"every": "250ms", "ask": "leader"}, "timeout": "5s"}], "objectives": {"client.wait_ms": "<= 3s"},
    "timeline": [{"at": "5s", "do": "disk-stall", "node": "leader", "for": "12s"}]'
explain
holds "a wait that is really the client's timeout says so" \
    says_like "requests? of client 1 to n.* timed out after 5 s.* Client 1 completed a command, after a wait of 5"

raft '"objectives": {"failover_ms@late": "<= 100ms"}, "windows": {"late": ["11s", "20s"]},
    "timeline": [{"at": "3s", "do": "pause", "node": "all", "for": "5s"}, {"at": "12s", "do": "crash", "node": "leader", "for": "4s"}]'
explain
holds "the outage that missed the objective is told, although another is longer" \
    eval 'says "12.000 s The leader n3 crashed" "after 1.61 s without a working leader" && lacks resumed'

kafka "$replicated" '"clients": ['"$producer"'], "objectives": {"client.wait_ms": "<= 3s"},
    "timeline": [{"at": "10s", "do": "disk-slow", "node": "partition-leader:t/0", "fsync": "600ms", "for": "10s"}]'
explain
holds "a record that queued is told, with the place" \
    says_like "writes waited for b1, the slowest replica .* A record that was produced for t/0 at .* was acknowledged .* later"
explain --set 'objectives={"client.wait_ms": "<= 60s"}'
tells "  also if it met the objective" "PASS" "writes waited for b1" "was acknowledged"

kafka "$replicated" '"clients": [{"produce": {"topic": "t", "every": "250ms", "from": "5s", "timeout": "10s"}},
        {"consume": {"topic": "t", "group": "etl", "from": "5s"}}], "objectives": {"client.wait_ms": "<= 20s"},
    "timeline": [{"at": "12s", "do": "isolate", "node": "partition-leader:t/0", "for": "40s"}]'
offsets=(--set 'topics[1]={"name": "__consumer_offsets", "partitions": 1, "replication_factor": 3}' --set duration=60s)
explain "${offsets[@]}"
tells "a consumer that waits for a replaced leader gets the time at which that one stepped down" \
    "Group etl received records, after a wait of" "b1 learned that it was no longer the leader"
explain "${offsets[@]}" --set 'timeline[0].do=pause'
holds "a consumer's wait is told, with the fetch that timed out" \
    says_like "group etl waited for a reply from b1 \(request.timeout.ms is 30 s\).* Group etl received records, after a wait of"

kafka '"replication_factor": 3' '"clients": [{"produce": {"topic": "t", "every": "250ms", "acks": "1"}}], "objectives": {"failover_ms": "<= 5s"},
    "timeline": [{"at": "10s", "do": "cut", "from": "b1", "to": ["b2", "b3"], "both": true, "for": "8s"},
        {"at": "16s", "do": "crash", "node": "b1", "for": "20s"}]'
explain
tells "lost data is the subject whatever decided the verdict" "FAIL failover_ms" "This explanation is about the lost data" "log lacked"

kafka '"replication_factor": 2' '"clients": [{"produce": {"topic": "t", "every": "250ms", "acks": "1"}}], "objectives": {"client.wait_ms": "<= 14s"},
    "timeline": [{"at": "5s", "do": "isolate", "node": "partition-leader:t/0", "for": "13s"},
        {"at": "25s", "do": "crash", "node": ["b1", "b2", "b3"], "for": "16s"}]'
explain
tells "a wait that missed its limit long after the loss has a timeline too" "log lacked" "TIMELINE OF t/0, WHERE THE LIMIT WAS MISSED"
explain --set 'objectives={"failover_ms": "<= 5s"}' --set 'timeline[1].skip=true'
holds "  but a failover during the loss is not told twice" eval 'says "FAIL failover_ms" "log lacked" && lacks "WHERE THE LIMIT"'

raft '"objectives": {"failover_ms": "<= 4s"}, "timeline": [{"at": "5s", "do": "crash", "node": "leader", "for": "8s"}, {"at": "5s", "do": "crash", "node": "follower", "for": "8s"}]'
explain -v
holds "two crashes on one line have rows with different labels" \
    test "$(grep -o 'Without the crash (line 1, column [0-9]*)' "$folder/out" | sort -u | wc -l)" -eq 2

kafka '"replication_factor": 2, "min_insync_replicas": 2' '"clients": ['"$producer"'],
    "timeline": [{"at": "10s", "do": "cut", "from": "b1", "to": "b2", "both": true}]'
explain
tells "a leader that reaches no follower is still a leader, and its links are to be repaired" \
    "t/0 had a leader that reached no follower" "HOW TO GET WRITES ACCEPTED AGAIN" "Repair the links of b1 and b2."
explain --set 'timeline=[{"at": "10s", "do": "crash", "node": "b2"}]'
tells "a leader whose follower stays down gets a step too" "t/0 has a leader, but too few followers to accept writes. Start b2 again."

raft '"timeline": [{"at": "5s", "do": "crash", "node": "leader", "for": "10s"}, {"at": "5s", "do": "crash", "node": "follower", "for": "10s"}]'
explain
holds "steps for an outage that is over are left out" lacks "HOW TO GET"
explain -v
tells "  unless -v is given" "HOW TO GET THE QUORUM BACK SOONER NEXT TIME"
explain --set 'timeline[0].for=null'
holds "  even if a dead voter remains" lacks "HOW TO GET"

holds "the timeline covers the subject, its figure and its faults in random incidents" \
    python3 -B tests/drawn/story_law.py "$program" "$folder" 1 "$(few_or_all 4 300)"

# ---- the period holds all that adds to the verdict's figure ----

plan s '{"duration": "60s", "cluster": {"nodes": 5, "raft": {"preset": "etcd-3.4"}}, "network": {"transport": "tcp"},
    "objectives": {"terms.begun": "<= 3"}, "timeline": [{"at": "1ms", "do": "campaign", "node": "n1"},
    {"at": "5s", "do": "isolate", "node": ["n4", "n5"], "for": "30s"}, {"at": "50s", "do": "crash", "node": "leader"}]}'
explain
holds "too many terms are shown as the campaigns of the isolated nodes, each in one row" \
    says_like "n4 and n5 were isolated.* (n4|n5) campaigned without success [0-9]{2} times.* (n4|n5) campaigned without success [0-9]{2} times"

raft '"objectives": {"outage.total_ms": "<= 2s"},
    "timeline": [{"at": "3s", "do": "crash", "node": "leader", "for": "4s"}, {"at": "12s", "do": "crash", "node": "leader"}]'
explain
holds "a total has each of its outages" says_like "3.000 s The leader n. crashed.* took over.* 12.000 s The leader n. crashed.* took over"
