# Tests the cause, the timeline and the advice of Kafka runs in which one fault changes what another one does.
. tests/cli/lib/claims.sh

explain() # min.insync.replicas, more keys of the producer, timeline, flags ...: b1 leads t/0, which is on b1, b2 and b3
{
    plan scenario '{"duration": "80s", "network": {"transport": "tcp", "latency": "1ms"}, "cluster": {"raft": {"preset": "kraft-4.1"},
 "nodes": ["b1", "b2", "b3", "b4", "c1", "c2", "c3"], "controllers": ["c1", "c2", "c3"]}, "clients": [{"produce": {"topic": "t", "every": "500ms"'"$2"'}}],
 "topics": [{"name": "t", "partitions": 1, "replication_factor": 3, "min_insync_replicas": '"$1"'}], "timeline": [
'"$3"']}'
    "$program" explain "$folder/scenario.json" --runs 1 --jobs 1 "${@:4}" >"$folder/out"
}

explain 2 '' '{"at": "5s", "do": "crash", "node": "b4", "for": "55s"},
 {"at": "10s", "do": "reassign", "topic": "t", "partition": 0, "to": ["b4", "b2", "b3"]},
 {"at": "20s", "do": "crash", "node": "b1", "for": "30s", "power": true}' -v
holds "a power loss is a cause" blamed "power loss on b1"
holds "  and ending the crash that held up a reassignment sooner is no change" lacks "Restart b4"
holds "  and the timeline says that the reassignment was stuck" says_like "The replicas did not become b2, b3 and b4 until 6[0-9.]+ s"

explain 2 '' '{"at": "10s", "do": "reassign", "topic": "t", "partition": 0, "to": ["b1", "b2"]},
 {"at": "15s", "do": "stop", "node": "b3"},
 {"at": "20s", "do": "crash", "node": "b2", "for": "35s"}'
tells "a reassignment is in the timeline" "The replicas became b1 and b2."
holds "  and a crash that two other faults each complete is the cause" blamed "the crash of b2"

explain 2 '' '{"at": "8s", "do": "pause", "node": "b1", "for": "6s"},
 {"at": "25s", "do": "pause", "node": "b1", "for": "45s"},
 {"at": "31s", "do": "crash", "node": "controller", "for": "20s"}'
holds "a fault without which the run has no harm is a cause, although a shorter outage remains" \
    blamed "the process pause on b1 (line 5)"
holds "a paused leader does not answer, and the producer waits for it after the failover" \
    says_like "b1 did not answer the producer.* the producer still waited for the old leader b1 \(request.timeout.ms"

explain 3 ', "timeout": "5s", "give_up": "10s"' '{"at": "10s", "do": "stop", "node": "b2", "for": "25s"}'
holds "records that expired during a wait are counted" says_like "The producer had given up on [0-9]+ records"

explain 3 '' '{"at": "10s", "do": "stop", "node": "b4"}, {"at": "10s", "do": "stop", "node": "b1"},
 {"at": "20s", "do": "stop", "node": ["b2", "b3"], "for": "20s"}, {"at": "45s", "do": "restart", "node": "b1"}'
holds "a leader rejects writes only while it leads" eval 'says_like "For [0-9.]+ s, b2 rejected" && lacks -E "For [2-9][0-9][0-9.]* s, b2 rejected"'

explain 2 '' '{"at": "10s", "do": "crash", "node": "zone:east", "for": "50s", "power": true},
 {"at": "30s", "do": "elect", "topic": "t", "type": "unclean"}' \
    --set 'cluster.zones={"east": ["b1", "c1", "c2"], "west": ["b2", "b3", "b4", "c3"]}'
tells "an election cannot be requested without a controller" "changed nothing, because there was no active controller"
holds "a fix that leaves a shorter wait under another harm's name is advised" advised "Move a voter to a third site"

explain 1 '' '{"at": "5s", "do": "isolate", "node": "b2", "for": "30s"}, {"at": "8s", "do": "stop", "node": "b3", "for": "27s"},
 {"at": "25s", "do": "destroy", "node": "b1", "for": "20s"}' --set cluster.raft.preset=kraft-3.9
holds "a change that loses the same records without breaking a rule says so" \
    advised "Turn eligible leader replicas on" "Harm left: acknowledged data lost"
holds "a loss that violates a safety rule has its partition's timeline" \
    eval 'says_like "TIMELINE OF t/0.* The ISR shrank to b1\..* Only b1 was eligible to lead" && lacks "disk write"'

explain 2 '' '{"at": "5s", "do": "stop", "node": "b3", "for": "30s"}, {"at": "10s", "do": "pause", "node": "b2", "for": "55s"},
 {"at": "25s", "do": "crash", "node": "b1", "for": "15s", "power": true}' -v
tells "a partition without a leader names the replicas that it waits for" "Only b1 and b2 were eligible to lead." \
    "b1 left the eligible leader replicas (ELR) after an unclean shutdown."
holds "  and a leader fails to answer only until it loses power" says_like "18\.[0-9]+ s For 6\.[0-9]+ s, b1 did not answer"

explain 2 ', "timeout": "5s"' '{"at": "15s", "do": "flap", "node": "b2", "down": "12s", "up": "6s", "for": "60s"},
 {"at": "40s", "do": "crash", "node": "b3", "for": "30s"}' --set 'topics[0].partitions=3' --set 'cluster.nodes=["b1", "b2", "b3", "c1", "c2", "c3"]' \
    --set 'clients[0].produce.every=1s' # Fewer packets leave the budget for a second seed, which must agree.
holds "a flapping broker is a cause" blamed "the intermittent link failure"

explain 2 '' '{"at": "14s", "do": "drop", "for": "16s", "kinds": ["produce"], "to": "b1", "both": true},
 {"at": "30s", "do": "crash", "node": "controller", "for": "12s"}, {"at": "31s", "do": "crash", "node": "b3", "for": "25s"}' \
    --set 'topics[0].partitions=2' --set 'topics[0].replication_factor=2' --set 'cluster.nodes=["b1", "b2", "b3", "c1", "c2", "c3"]'
holds "a fix that ends the harm is advised, although another fault leaves a longer wait than that harm" \
    advised "Give each partition more replicas"

explain 2 '' '{"at": "10s", "do": "stop", "node": "b1", "for": "45s"}, {"at": "25s", "do": "pause", "node": "follower", "for": "20s"}' \
    --set 'topics[0].partitions=3' --set 'cluster.nodes=["b1", "b2", "b3"]' --set cluster.controllers=null
holds "the row without the controller's outage shows that clients still wait" \
    says_like "RERUNS .*time without a controller .*longest wait.* Without [^/]* 0/0 ms [0-9./]+ s"

plan scenario '{"duration": "90s", "cluster": {"nodes": 3, "raft": {"preset": "hashicorp-1.6"}},
 "network": {"transport": "tcp", "latency": "1ms", "bandwidth": "50Mbit/s"}, "clients": [{"propose": {"every": "200ms"}}],
 "chaos": [{"do": "propose", "count": 10, "size": "900kB", "every": "15s", "from": "5s"}]}'
"$program" explain "$folder/scenario.json" --runs 1 --jobs 1 -v >"$folder/out"
holds "advice on a run with very many packets is based on its beginning" \
    says_like "The reruns end after [0-9]+ s.*provide more bandwidth"
