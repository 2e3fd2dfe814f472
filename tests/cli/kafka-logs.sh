# Tests diagnose on Kafka logs: fenced brokers, the final state of partitions, and outages of the controller quorum.
. tests/cli/lib/claims.sh

id=Zm9vYmFyYmF6cXV4MTIzNA
# Appends a line in Kafka's format to NAME.log. Arguments: name, time as MM:SS,mmm after 10:00, logger, text.
append_log_line()
{
    printf '[2026-03-04 10:%s] INFO [%s] %s (kafka)\n' "$2" "$3" "${*:4}" >>"$folder/$1.log"
}
# Appends a line to the controller's log. Arguments: time, text.
log_controller_line() { append_log_line c "$1" "QuorumController id=9" "${@:2}"; }
# Logs that the controller fenced a broker whose session expired. Arguments: time, broker.
log_broker_fenced() { log_controller_line "$1" "Fencing broker $2 at epoch 7 because its session has timed out."; }
# Logs that the controller unfenced a broker. Arguments: time, broker.
log_broker_unfenced() { log_controller_line "$1" "The request from broker $2 to unfence has been granted because it has caught up."; }
# Prints a PartitionRegistration as Kafka logs it. Arguments: replicas, ISR, leader, leader epoch, partition epoch.
print_partition_registration()
{
    echo "PartitionRegistration(replicas=[$1], directories=[], isr=[$2], removingReplicas=[]," \
        "addingReplicas=[], elr=[], lastKnownElr=[], leader=$3, leaderRecoveryState=RECOVERED," \
        "leaderEpoch=$4, partitionEpoch=$5)"
}
# Logs that the controller created a partition. Arguments: time, partition, replicas.
log_partition_created()
{
    log_controller_line "$1" "Replayed PartitionRecord for new partition $2 with topic ID $id and $(print_partition_registration "$3" "$3" "${3%%,*}" 0 0)."
}
# Logs that a broker became a partition's leader.
# Arguments: broker, time, partition, leader epoch, partition epoch, ISR.
log_became_leader()
{
    append_log_line "b$1" "$2" "Broker id=$1" "Leader $3 with topic id Some($id) starts at leader epoch $4 from offset 5" \
        "with partition epoch $5, high watermark 5, ISR [$6], adding replicas [] and removing replicas [] ."
}
# Logs, as Kafka 3.9 does, that a broker became a follower.
# Arguments: broker, time, partition, leader epoch, partition epoch, leader.
log_became_follower()
{
    append_log_line "b$1" "$2" "Broker id=$1" "Follower $3 starts at leader epoch $4 from offset 5 with partition epoch $5" \
        "and high watermark 5. Current leader is $6. Previous leader Some($6) and previous leader epoch was $4."
}
# Starts new logs with one controller and the partition pay-0 on brokers 0, 1 and 2, with min.insync.replicas=2.
start_new_logs()
{
    rm -f "$folder"/*.log
    append_log_line c 00:00,000 "RaftManager id=9" "Completed transition to Leader(localId=9, epoch=1) from CandidateState(epoch=1)"
    log_controller_line 00:01,000 "Replayed ConfigRecord for ConfigResource(type=TOPIC, name='pay') which set" \
        "configuration min.insync.replicas to 2"
    log_partition_created 00:01,000 pay-0 "0, 1, 2"
    log_became_leader 0 00:01,100 pay-0 0 0 0,1,2
    log_became_follower 1 00:01,100 pay-0 0 0 0
    log_became_follower 2 00:01,100 pay-0 0 0 0
}
# Runs `diagnose -v` and saves its output in $folder/out and $folder/err.
run_diagnose() { "$program" diagnose -v "$@" >"$folder/out" 2>"$folder/err"; }
# Checks a part of diagnose's JSON. Arguments: test name, jq filter, expected result, log files and flags.
check_diagnosis()
{
    "$program" diagnose --format json "${@:4}" 2>"$folder/err" | jq -c "$2" >"$folder/out"
    tells "$1" "$3"
}
causes='[.handovers[] | [.broker, .cause, .new_leaders[].broker]]'
states='[.partitions[] | [.name, .state, .leader, .isr]]'

# ---- brokers ----

start_new_logs
check_diagnosis "a controller's log is no evidence that replicas are still in sync" "$states" '[["pay-0","unknown",null,null]]' \
    "$folder/c.log"
append_log_line b0 00:25,000 "BrokerServer id=0" "Transition from SHUTDOWN to STARTING"
log_broker_fenced 00:20,000 0
log_became_leader 1 00:19,900 pay-0 1 1 1,2
log_became_follower 2 00:20,100 pay-0 1 1 1
run_diagnose "$folder"/*.log
tells "a fenced broker is told with its time, its cause and its successor, whose clock is behind" \
    "Broker 0 was fenced at 10:00:20.000 when its session timed out. It crashed or was killed. pay-0 moved to broker 1." \
    "still fenced at the end" "partition pay-0 has an out-of-sync replica"
expect "without the brokers' logs the cause is open" 6 "$program" diagnose -v "$folder/c.log"
tells "and the page names the logs that would tell" "server.log from broker 0" "state-change.log from the brokers" \
    "do not show whether the partitions have leaders"
run_diagnose "$folder"/b[12].log
tells "without the controller's log the successor is known, and that log is named" \
    "Broker 0 lost its leadership by 10:00:19.900. pay-0 moved to broker 1." "controller.log from the active controller"
check_diagnosis "the old leader's own log shows its crash" "$causes" '[[0,"exit",1]]' "$folder"/b?.log

append_log_line b1 00:30,000 "BrokerLifecycleManager id=1" "Unable to send a heartbeat because the RPC got timed out."
log_broker_fenced 00:35,000 1
log_became_leader 2 00:35,100 pay-0 2 2 2
check_diagnosis "failed heartbeats show a broker that was cut off" "$causes" '[[0,"exit",1],[1,"isolate",2]]' "$folder"/*.log
run_diagnose "$folder"/*.log
tells "one replica in sync is too few where the topic asks for two" \
    "partition pay-0 has too few in-sync replicas for writes with acks=all" "Brokers 0 and 1 are still fenced"
check_diagnosis "--until gives the state at that time" "$states" '[["pay-0","under-replicated",1,[1,2]]]' \
    --until 10:00:28 "$folder"/*.log

append_log_line b2 00:20,000 "BrokerLifecycleManager id=2" "Unable to send a heartbeat because the RPC got timed out."
log_broker_fenced 00:50,000 2
check_diagnosis "a heartbeat that failed half a minute earlier is not the cause" "$causes" '[2,null]' "$folder"/*.log
run_diagnose "$folder"/*.log
tells "a partition whose replicas are all fenced has no leader, although nobody is left to log that" \
    "partition pay-0 has no leader" "can lose acknowledged records"
check_diagnosis "the controller's log alone shows that" "$states" '"no-leader"' "$folder/c.log"
log_broker_unfenced 01:00,000 0
check_diagnosis "whether a replica that returns may lead is unknown without its lines" "$states" '"under-min-isr",null,null' \
    "$folder"/*.log
log_became_follower 0 01:00,100 pay-0 3 3 -1
check_diagnosis "and its line says that there is no leader" "$states" '"no-leader"' "$folder"/*.log

start_new_logs
log_controller_line 00:10,000 "Unfenced broker 0 has requested and been granted a controlled shutdown."
log_became_leader 2 00:10,100 pay-0 1 1 1,2
log_broker_fenced 00:19,000 0
log_broker_unfenced 00:30,000 0
log_became_leader 0 01:00,000 pay-0 2 3 0,1,2
log_controller_line 01:30,000 "Replayed RemoveTopicRecord for topic old with ID b3RoZXJvdGhlcm90aGVyMQ."
log_became_follower 1 01:20,000 pay-0 1 1 2
check_diagnosis "a shutdown counts once, and a move without a fencing is no fault" "$causes" '[[0,"stop",2],[2,"move",0]]' \
    "$folder"/*.log
check_diagnosis "a replica that logs an old state late changes nothing" "$states" '[["pay-0","well",0,[0,1,2]]]' "$folder"/*.log
append_log_line b1 01:40,000 "Broker id=1" "Skipped the become-follower state change for pay-0 with topic id Some($id)" \
    "and partition state LeaderAndIsrPartitionState(topicName='pay', partitionIndex=0, controllerEpoch=-1," \
    "leader=0, leaderEpoch=2, isr=[0, 1], partitionEpoch=4, replicas=[0, 1, 2]) since it is already a follower."
check_diagnosis "a follower of Kafka 3.9 shows a smaller ISR" "$states" '"under-replicated",0,[0,1]' "$folder"/*.log
append_log_line b0 01:45,000 "Partition pay-0 broker=0" "ISR updated to 0 (under-min-isr) and version updated to 5"
check_diagnosis "the leader's log alone shows too few replicas in sync" "$states" '"under-min-isr",0,[0]' "$folder/b0.log"
log_controller_line 01:50,000 "Replayed RemoveTopicRecord for topic pay with ID $id."
check_diagnosis "a deleted topic has no partitions at the end" "$states" '[]' "$folder"/*.log
id=YW5vdGhlcmlkZm9ycGF5MQ log_partition_created 01:55,000 pay-0 "2, 1"
log_became_follower 1 01:55,100 pay-0 0 0 2
check_diagnosis "a new topic of the same name begins with new epochs" "$states" '[["pay-0","well",2,[2,1]]]' "$folder"/*.log

start_new_logs
log_broker_fenced 00:20,000 0
log_became_leader 1 00:20,100 pay-0 1 1 1,2
check_diagnosis "a broker whose log just ends may hang" "$causes" '[[0,null,1]]' "$folder"/*.log
append_log_line b2 00:12,000 "ReplicaFetcher replicaId=2, leaderId=0, fetcherId=0" \
    "Connection to node 0 (b0/10.0.0.5:9092) could not be established."
check_diagnosis "if its followers then fail to connect, it has crashed, although it never starts again" "$causes" \
    '[[0,"exit",1]]' "$folder"/*.log
check_diagnosis "without its own log it may as well be cut off" "$causes" '[[0,null,1]]' "$folder"/{c,b1,b2}.log
append_log_line b0 00:14,000 "LogManager id=0" "Rolled a new segment."
check_diagnosis "and failed connections while it still logs show no crash" "$causes" '[[0,null,1]]' "$folder"/*.log

start_new_logs
long=$(printf 'x%.0s' {1..249})
log_controller_line 00:02,000 "Replayed ConfigRecord for ConfigResource(type=TOPIC, name='$long') which set" \
    "configuration min.insync.replicas to 3"
for i in 1000 1001 1002; do log_partition_created 00:02,000 "$long-$i" "0, 1, 2"; done
log_became_leader 1 00:03,000 "$long-1000" 40 2147483647 1,2,0
append_log_line b0 00:03,000 "Partition $long-1001 broker=0" "ISR updated to 0,2  and version updated to 1"
append_log_line b1 00:03,000 "Broker id=1" "Skipped the become-follower state change for $long-1002 with topic id Some($id)," \
    "partition registration $(print_partition_registration "0, 1, 2" "" -1 1 1) and isNew=false since it is already a follower."
check_diagnosis "topics with the longest names keep their leader, ISR and min.insync.replicas" \
    '[.partitions[1:][] | [(.name | length), .state, .leader, .isr]]' \
    '[[254,"well",1,[1,2,0]],[254,"under-min-isr",0,[0,2]],[254,"no-leader",null,[]]]' "$folder"/*.log

start_new_logs
for standby in 7 8; do
    for change in 20,00$standby:1 30,00$standby:-1; do
        append_log_line "s$standby" "00:${change%:*}" "QuorumController id=$standby" "Replayed BrokerRegistrationChangeRecord" \
            "modifying the registration for broker 1: BrokerRegistrationChangeRecord(brokerId=1, brokerEpoch=7," \
            "fenced=${change#*:}, inControlledShutdown=0)"
    done
done
check_diagnosis "standbys show one fencing, but not its cause" '[.handovers[] | [.broker, .cause, .fetch[8:22]]]' \
    '[[1,null,"controller.log"]]' "$folder"/s?.log

start_new_logs
seq 5000 | while read -r i; do
    log_became_leader 0 00:02,000 "pay-$i" 0 0 0,1,2
    log_became_leader $((1 + i % 2)) 00:20,100 "pay-$i" 1 1 1,2
done
log_broker_fenced 00:20,000 0
run_diagnose "$folder"/*.log
tells "thousands of partitions are counted" "5,000 partitions moved to broker 1 (2,500 of them) and broker 2 (2,500)" \
    "5,000 of 5,001 partitions have an out-of-sync replica"
expect "and their page stays short" 0 test "$(wc -l <"$folder/out")" -lt 50

# ---- controllers ----

# Logs a controller's state transition. Arguments: node, time, new state, old state.
log_transition() { append_log_line "n$1" "$2" "RaftManager id=$1" "Completed transition to $3 from $4"; }
# Prints a FollowerState as Kafka logs it. Arguments: epoch, leader.
follower_state() { echo "FollowerState(fetchTimeoutMs=2000, epoch=$1, leader=$2, voters=[1, 2, 3])"; }
# Prints a ProspectiveState as Kafka logs it. Arguments: epoch, leader.
prospective_state() { echo "ProspectiveState(epoch=$1, leaderId=OptionalInt[$2])"; }
# Starts new logs in which node 1 leads, goes silent at 10:01:00 and is replaced by node 2. Node 3 is briefly cut off
# long before that.
log_controller_outage()
{
    rm -f "$folder"/*.log
    log_transition 1 00:00,000 "Leader(localId=1, epoch=1)" "CandidateState(epoch=1)"
    log_transition 2 00:00,100 "$(follower_state 1 1)" "UnattachedState(epoch=1, leaderId=OptionalInt.empty)"
    log_transition 3 00:00,100 "$(follower_state 1 1)" "UnattachedState(epoch=1, voters=[1, 2, 3])"
    log_transition 3 00:00,100 "UnattachedState(epoch=1, voters=[1, 2, 3])" "$(follower_state 1 1)"
    log_transition 3 00:00,200 "$(follower_state 1 1)" "UnattachedState(epoch=1)"
    log_transition 3 00:10,000 "$(prospective_state 1 1)" "$(follower_state 1 1)"
    log_transition 3 00:11,000 "$(follower_state 1 1)" "$(prospective_state 1 1)"
    log_transition 2 01:01,800 "$(prospective_state 1 1)" "$(follower_state 1 1)"
    log_transition 2 01:01,900 "CandidateState(localId=2, epoch=2)" "$(prospective_state 1 1)"
    log_transition 2 01:02,000 "Leader(localId=2, epoch=2)" "CandidateState(epoch=2)"
    log_transition 3 01:02,100 "$(follower_state 2 2)" "$(follower_state 1 1)"
}
# Logs that node 1 resigns and then follows node 2. Arguments: time of resigning, time of following.
log_resignation()
{
    append_log_line n1 "$1" "RaftManager id=1" "Did not receive fetch request from the majority of the voters within 3000ms."
    log_transition 1 "$1" "ResignedState(localId=1, epoch=1)" "Leader(localId=1, epoch=1)"
    log_transition 1 "$2" "$(follower_state 2 2)" "ResignedState(localId=1, epoch=1)"
}
losses='[.losses[] | [.possible[], (.without_leader_ms / 500 | round) / 2]]'
log_controller_outage
log_resignation 01:03,200 01:20,000
check_diagnosis "a leader that resigns on time was cut off, one fetch timeout before the election" "$losses" '[["isolate",2]]' \
    "$folder"/n?.log
log_controller_outage
log_resignation 01:20,000 01:20,030
check_diagnosis "one that resigns late was blocked" "$losses" '[["disk","pause",2]]' "$folder"/n?.log
log_controller_outage
log_transition 1 01:20,000 "ResignedState(localId=1, epoch=1)" null
check_diagnosis "one that starts again without resigning crashed" "$losses" '[["exit",2]]' "$folder"/n?.log

rm -f "$folder"/*.log
log_transition 1 00:00,000 "Leader(localId=1, epoch=1)" "CandidateState(epoch=1)"
log_transition 2 00:00,100 "$(follower_state 1 1)" "Unattached(epoch=1)"
log_transition 3 00:00,100 "$(follower_state 1 1)" "Unattached(epoch=1)"
log_transition 3 00:10,000 "CandidateState(localId=3, epoch=2)" "$(follower_state 1 1)"
log_transition 3 00:30,000 "CandidateState(localId=3, epoch=9)" "CandidateState(localId=3, epoch=8)"
log_transition 1 00:30,100 "Unattached(epoch=9, voters=[1, 2, 3])" "Leader(localId=1, epoch=1)"
log_transition 1 00:31,000 "CandidateState(localId=1, epoch=10)" "Unattached(epoch=9)"
log_transition 1 00:31,100 "Leader(localId=1, epoch=10)" "CandidateState(epoch=10)"
check_diagnosis "in Kafka 3.9 the outage begins when a lone candidate reaches the leader" "$losses" '[["rejoin",1]]' \
    "$folder"/n?.log
log_transition 2 00:30,100 "Unattached(epoch=9, voters=[1, 2, 3])" "$(follower_state 1 1)"
log_transition 2 00:31,200 "$(follower_state 10 1)" "Unattached(epoch=10)"
check_diagnosis "without the leader's log, the follower that stayed dates the loss" \
    '.losses[0] | [.cause, .without_leader_ms < 3200]' '[null,true]' "$folder"/n[23].log
sed -i '1a [2026-03-04 10:00:08,200] INFO [RaftManager id=3] Node 1 disconnected.' "$folder/n3.log"
check_diagnosis "one closed connection is no crash while another follower's stays open" \
    '.losses[0] | [.cause, any(.possible[]; . == "rejoin")]' '[null,true]' "$folder"/n[23].log

rm -f "$folder"/*.log
for node in 2 3; do
    log_transition $node 00:00,000 "UnattachedState(epoch=0, voters=[1, 2, 3])" null
    log_transition $node 00:02,000 "$(prospective_state 0 '')" "UnattachedState(epoch=0)"
    for peer in 1 $((5 - node)); do
        append_log_line n$node "00:0$((2 + peer)),100" "RaftManager id=$node" "Unexpected error INCONSISTENT_CLUSTER_ID in VOTE response:" \
            "InboundResponse(source=c$peer:9093 (id: $peer rack: null))"
    done
done
run_diagnose "$folder"/n?.log
tells "a voter without a log is called by its node id" "n2 and n3 are rejected by each other and node 1, because the cluster ids"

# ---- real logs ----

tar xf tests/logs/kafka.tar.xz -C "$folder"
real=$folder/history/kafka-partitions-1
check_diagnosis "real nodes in combined mode: a shutdown and a crash, each with its successors" \
    '[.handovers[] | [.broker, .unfenced != null, ([.new_leaders[].partitions] | add)]]' '[[2,true,2],[1,false,3]]' \
    "$real"/n?.log
check_diagnosis "all their partitions lack the dead broker's replica" '[.partitions[] | [.state, (.isr | sort)]] | unique' \
    '[["under-replicated",[2,3]]]' "$real"/n?.log
run_diagnose "$folder"/miswired/kafka-port/n?.log
tells "voters that listen on another port than their peers dial are found" "refused on port 9093"

start_new_logs
echo "[2026-03-04 10:00:20,000] INFO Setting new leader for topicId $id, partition 0 to 1 using an unclean election." \
    "Previous partition: $(print_partition_registration "0, 1, 2" 0 0 0 0) (kafka)" >>"$folder/c.log"
log_controller_line 00:20,002 "UNCLEAN partition change for pay-0 with topic ID $id: isr: [0] -> [1], leader: 0 -> 1," \
    "leaderEpoch: 0 -> 1, partitionEpoch: 0 -> 1"
run_diagnose "$folder"/*.log
tells "an unclean election that Kafka 4.3 logs twice counts once" "lost in 1 unclean election"
holds "  and neither line is unrecognised" lacks "Setting new leader"
