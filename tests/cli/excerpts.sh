# Tests that diagnose, given an excerpt of one member's log, states only what the lines prove.
. tests/cli/lib/claims.sh

a=1111111111111111 b=2222222222222222 c=3333333333333333
log=$folder/one.log
# Appends a line in etcd's format to the log. Arguments: seconds, text.
log_etcd() { printf '2026-12-17 09:20:%s I | %s\n' "$1" "$2" >>"$log"; }
# Appends a line in HashiCorp's format to the log. Arguments: seconds, text.
log_hashicorp() { printf '2026-12-17T09:20:%sZ [INFO]  %s\n' "$1" "$2" >>"$log"; }
# Appends a line from Kafka's RaftManager to the log. Arguments: seconds, text.
log_kafka() { printf '[2026-12-17 09:20:%s] INFO [RaftManager id=1] %s\n' "$1" "$2" >>"$log"; }
clear_log() { : >"$log"; }
# Succeeds if the last output has a text and does not match a pattern. Arguments: text, pattern.
says_but_not() { says "$1" && if says_like "$2"; then cat "$folder/out" && false; fi; }
# Runs diagnose on the log and checks its answer. Arguments: test name, required text, forbidden pattern (optional).
check_diagnosis()
{
    "$program" diagnose -v --advice-seeds 1 "$log" >"$folder/out" 2>"$folder/err"
    holds "$1" says_but_not "$2" "${3:-^$}"
}

# ---- there is no leader ----

# Logs a campaign in which both peers refuse the connection. Arguments: seconds, votes needed (empty if not logged).
log_nomad_campaign()
{
    log_hashicorp "$1.000" 'nomad.raft: entering candidate state: node="Node at 10.0.0.3:1 [Candidate]" term=5'
    for peer in 1 2; do
        log_hashicorp "$1.001" "nomad.raft: failed to make requestVote RPC: target=\"{Voter x 10.0.0.$peer:1}\" error=\"connection refused\""
    done
    [ -z "$2" ] || log_hashicorp "$1.002" "nomad.raft: pre-vote campaign failed, waiting for election timeout: votesNeeded=$2"
}
# Starts a new log in which a Nomad server loses its leader and campaigns in vain.
# Arguments: votes needed, then the second of each campaign.
log_nomad_leader_loss()
{
    clear_log
    log_hashicorp 10.000 "nomad.raft: heartbeat timeout reached, starting election: last-leader-addr=10.0.0.1:1"
    for second in "${@:2}"; do log_nomad_campaign "$second" "$1"; done
}
log_nomad_leader_loss "" 10 12 14 16
check_diagnosis "two dead peers are no majority while the voters are unknown" "10.0.0.3 has no leader" "There is no leader"
log_nomad_leader_loss 2 10 12 14 16
check_diagnosis "they are if a quorum is two, and the failure lasts" "There is no leader"
log_nomad_leader_loss 2 10
check_diagnosis "one failed campaign does not last" "has no leader" "There is no leader"
log_nomad_leader_loss 3 10
log_hashicorp 10.300 'nomad.raft: entering follower state: follower="Node at 10.0.0.3:1 [Follower]" leader-address='
log_hashicorp 30.000 "nomad: an idle line"
check_diagnosis "a follower that stops campaigning probably has a leader" "probably follows a leader" "There is no leader|has no leader"
log_hashicorp 31.000 "agent.server: New leader elected: payload=east-4"
check_diagnosis "Consul's announcement names it" "east-4 is the leader" "show no new leader"
for line in "[INFO]  nomad.raft: running as a candidate again" "[ERROR] nomad.raft: the ballot went astray"; do
    log_nomad_leader_loss 3 10
    echo "2026-12-17T09:20:40.000Z $line" >>"$log"
    check_diagnosis "an unrecognised line is not silence: $line" "${line##*: }" "probably follows a leader"
done
clear_log
for second in 10 50; do
    log_hashicorp $second.000 "raft: Node at 10.0.0.3:1 [Candidate] entering Candidate state"
    log_hashicorp $second.001 "raft: Failed to make RequestVote RPC to 10.0.0.2:1: no route to host"
done
check_diagnosis "old versions log a campaign without its term" "10.0.0.3 has no leader" "UNRECOGNISED"

clear_log
log_hashicorp 01.000 'nomad.raft: entering follower state: follower="Node at 10.0.0.3:1 [Follower]" leader-address=10.0.0.1:1'
log_hashicorp 50.000 "nomad: an idle line"
check_diagnosis "a follower that logs no change of leader cannot vouch for an old one" "According to 10.0.0.3, the last known leader was 10.0.0.1" " is the leader at"

mkdir "$folder/three"
for member in $a $b $c; do
    log=$folder/three/$member.log
    log_etcd 10.000 "$member switched to configuration voters=(1229782938247303441 2459565876494606882 3689348814741910323)"
    log_etcd 20.000 "an idle line"
done
log_etcd 20.000 "$c became pre-candidate at term 2"
log=$folder/three
check_diagnosis "all logs do not rule out a leader that was elected before they begin" "has no leader" "There is no leader"
log=$folder/one.log

# ---- no leader was lost ----

clear_log
log_etcd 10.000 "sync duration of 1.4s, expected less than 1s"
log_etcd 11.000 "$a stepped down to follower since quorum is not active"
check_diagnosis "a step-down alone is a lost leader" "111111, the leader at the time, stepped down" "No leader was lost"
log_etcd 11.000 "$a became follower at term 4"
log_etcd 15.000 "raft.node: $a elected leader $b at term 5"
check_diagnosis "it stays one beside a successor, and its slow disk may be the cause" "a slow disk, or" "No leader was lost"
clear_log
log_etcd 10.000 "raft.node: $c lost leader $a at term 5"
log_etcd 10.100 "raft.node: $c elected leader $b at term 5"
check_diagnosis "so is a leader whose loss has its successor's term" "111111, the leader at the time, was lost" "No leader was lost"
clear_log
log_etcd 10.100 "raft.node: $c elected leader $b at term 5"
check_diagnosis "a log that begins with a leader does not tell what came before" "cannot tell who led before" "No leader was lost"
log_etcd 40.000 "etcdmain: etcd Version: 3.4.23"
check_diagnosis "a member that starts again knows nothing of the present" "cannot tell" " is the leader at"
clear_log
log_etcd 01.000 "$a became leader at term 2"
log_etcd 20.000 "failed to send out heartbeat on time (exceeded the 100ms timeout for 6s)"
check_diagnosis "nor does a leader that has just woken up" "late by 6 s" " is the leader at"

# ---- a side effect of an outage must not be reported as its cause ----

clear_log
log_etcd 01.000 "raft.node: $c elected leader $a at term 2"
for peer in $a $b; do
    log_etcd 10.000 "failed to dial $peer on stream Message (peer $peer failed to find local node $c)"
done
check_diagnosis "a peer that shuts down is no stranger" "cannot reach" "not a member"
clear_log
log_etcd 01.000 "raft.node: $c elected leader $a at term 2"
log_etcd 10.000 "$c [logterm: 2, index: 9, vote: 0] cast MsgVote for $b [logterm: 2, index: 9] at term 3"
log_etcd 10.010 "raft.node: $c elected leader $b at term 3"
log_etcd 10.100 "failed to read $a on stream Message (EOF)"
check_diagnosis "a leader whose connection closes just after a calm election was shut down" "likely: a shutdown"
clear_log
log_etcd 10.000 "$c became follower at term 2"
log_etcd 10.001 "failed to find member $a in cluster 99"
check_diagnosis "a member may reject its peers for a moment" "cannot tell" "not a member"
log_etcd 14.000 "failed to find member $a in cluster 99"
check_diagnosis "but not for seconds" "not a member"
clear_log
log_etcd 10.000 "$c became pre-candidate at term 2"
log_etcd 10.100 "health check for peer $a could not connect: x509: certificate has expired"
log_etcd 15.100 "health check for peer $a could not connect: dial tcp 10.0.0.1:2380: connect: connection refused"
check_diagnosis "a later reason outranks an earlier mistake" "because connections are refused" "TLS"

# Starts a new log in which a Kafka controller first cannot connect to node 2, and then gets an error in reply to its
# vote request. Arguments: Kafka's error code.
log_kafka_vote_error()
{
    clear_log
    for second in 01 02 03; do log_kafka "$second,000" "Connection to node 2 (/10.0.0.2:9093) could not be established."; done
    log_kafka 04,000 "Completed transition to CandidateState(localId=1, epoch=2, voteStates={1=GRANTED, 2=UNRECORDED, 3=UNRECORDED})"
    log_kafka 04,100 "Unexpected error $1 in VOTE response: InboundResponse(source=10.0.0.2:9093 (id: 2 rack: null))"
}
log_kafka_vote_error UNKNOWN_SERVER_ERROR
check_diagnosis "an answer with an unknown error ends 'cannot reach'" "node 1 is rejected by node 2" "cannot reach"
tells "a candidate's ballots list the voters" "a quorum is 2 of 3 voters"
log_kafka_vote_error CLUSTER_AUTHORIZATION_FAILED
check_diagnosis "a refusal of the authorizer is told with its remedy" "super.users" "cannot reach"
log_kafka_vote_error NETWORK_EXCEPTION
check_diagnosis "an error that Kafka's client makes up is no answer" "cannot reach node 2"

# ---- which log line decides the cause ----

clear_log
log_hashicorp 01.000 "nomad: shutting down server"
log_hashicorp 01.001 'agent: error starting agent: error="listen tcp 0.0.0.0:4647: bind: address already in use"'
check_diagnosis "an error outranks the shutdown that it causes" "its port is in use" "was shut down"
clear_log
echo "[2026-12-17 09:20:01,000] ERROR Request OutboundRequest(destinationId=2) failed due to authentication error" >"$log"
echo "org.apache.kafka.common.errors.SslAuthenticationException: SSL handshake failed" >>"$log"
check_diagnosis "Kafka's exception of TLS is read without a line of its Raft client" "because of a TLS certificate error"

# ---- term numbers that start over ----

clear_log
log_kafka 01,000 "Completed transition to Leader(localId=1, epoch=7) from CandidateState(localId=1, epoch=7)"
log_kafka 40,000 "Completed transition to Unattached(epoch=0, voters=[1]) from null"
log_kafka 40,020 "Completed transition to Leader(localId=1, epoch=1) from CandidateState(localId=1, epoch=1)"
check_diagnosis "a cluster whose terms begin again has lost its data" "after it had reached term 7. Term numbers then started over"
"$program" diagnose --format json "$log" >"$folder/out"
holds "and its leaders are in the order of time" \
    jq -e '[.losses[] | .term, .next_term] == [7, 1] and .end.members[0].lost_data' "$folder/out"
clear_log
log_etcd 01.000 "raft.node: $c elected leader $a at term 6"
log_etcd 20.000 "newRaft $c [peers: [], term: 0, commit: 0, applied: 0, lastindex: 0, lastterm: 0]"
log_etcd 21.000 "raft.node: $c elected leader $a at term 6"
check_diagnosis "one wiped follower begins no terms again" "333333 lost its data" "started over|was lost"
clear_log
log_etcd 01.000 "raft.node: $c elected leader $a at term 6"
log_etcd 20.000 "newRaft $c [peers: [], term: 6, commit: 9, applied: 0, lastindex: 9, lastterm: 6]"
check_diagnosis "a restart with its data is no wipe" "No line shows" "lost its data"
clear_log
for second in 01 30; do
    log_hashicorp "$second.000" 'storage.raft: entering leader state: leader="Node at 10.0.0.1:1 [Leader]"'
    [ $second = 30 ] || log_hashicorp 10.000 "storage.raft: failed to contact quorum of nodes, stepping down"
done
check_diagnosis "two wins without a term are two leaderships" "10.0.0.1 was elected again"
clear_log
log_hashicorp 01.000 'nomad.raft: rejecting vote request since we have a leader: from=10.0.0.2:1 leader=10.0.0.1:1'
check_diagnosis "the last word of a sentence is no key" "last known leader was 10.0.0.1" "from=10 "

# ---- cases from publicly posted log excerpts ----

clear_log
log_hashicorp 01.000 'agent.server: New leader elected: payload=one'
log_hashicorp 03.000 'agent: Coordinate update error: error="No cluster leader"'
check_diagnosis "a request may fail just after an election" "one is the leader"
log_hashicorp 50.000 'agent: Coordinate update error: error="No cluster leader"'
check_diagnosis "but one that fails long after it ends that leader's word" "has no leader" "one is the leader|one leader since"
clear_log
for second in 01 20 40; do
    for message in '"became pre-candidate at term 8"]' '"broadcasting vote request"] [to="[2, 3]"] [type=MsgRequestPreVote]'; do
        echo "[2026/12/17 09:20:$second.000 +00:00] [INFO] [raft.rs:1] [$message [term=8] [raft_id=1] [region_id=5]" >>"$log"
    done
done
check_diagnosis "the first voter in a list of requests is not the only one" "has no leader" "There is no leader|2 of 2"
clear_log
log_hashicorp 01.000 'raft: Failed to contact 10.0.0.2:1 in 988ms'
log_hashicorp 09.000 'raft: Rejecting vote request from 10.0.0.2:1 since we have a leader: 10.0.0.1:1'
check_diagnosis "no term is named that no line has" "asked for votes" "in term [01]"
clear_log
log_etcd 01.000 "$a became leader at term 2"
echo 'panic: runtime error: invalid memory address or nil pointer dereference' >>"$log"
check_diagnosis "a leader whose log ends in a panic is not said to lead" "panic: runtime error" "is the leader at the end|No leader was lost"
clear_log
log_hashicorp 00.100 'agent.server.raft: entering leader state: leader="Node at 10.0.0.2:1 [Leader]"'
log_hashicorp 00.200 'agent.server: New leader elected: payload=two'
log_hashicorp 07.500 'agent.server: New leader elected: payload=one'
check_diagnosis "a second name is announced for a second election, however soon" "one" "no other leader|10.0.0.2 is the leader|10.0.0.2 leader since"
clear_log
log_hashicorp 00.200 'agent.server: New leader elected: payload=one'
log_hashicorp 20.100 'agent.server.raft: entering leader state: leader="Node at 10.0.0.2:1 [Leader]"'
log_hashicorp 20.200 'agent.server: New leader elected: payload=two'
log_hashicorp 27.500 'agent.server: New leader elected: payload=one'
check_diagnosis "  also if it was the first name in the log" "one is the leader" "10.0.0.2 is the leader|10.0.0.2 leader since"
clear_log
echo '[2026-12-17 09:20:01,000] INFO [SocketServer listenerType=BROKER, nodeId=1] Failed authentication with /10.9.9.9 (Authentication failed: Invalid username or password)' >>"$log"
log_kafka 02,000 "Completed transition to CandidateState(localId=1, epoch=2) from Unattached(epoch=1)"
check_diagnosis "a client's wrong password is no cause" "has no leader" "credentials are rejected"
clear_log
log_etcd 01.000 "raft.node: $a elected leader $b at term 2"
log_etcd 50.000 "removed member $b from cluster 1"
check_diagnosis "a leader that was removed is not said to lead" "No line shows" "is the leader at the end|No leader was lost"
clear_log
log_etcd 01.000 "$a became candidate at term 2"
log_etcd 02.000 "health check for peer $b could not connect: dial tcp 10.0.0.2:2380: i/o timeout"
log_etcd 03.000 'rejected connection from "10.9.9.9:5" (error "tls: first record does not look like a TLS handshake")'
check_diagnosis "a stray client does not explain a silent peer" "cannot reach 222222, because connections time out"
sed -i 's/^/Dec 17 09:20:01 host dockerd[9]: /' "$log"
check_diagnosis "etcd in a container is not Swarm" "etcdctl" "Swarm|docker"
clear_log
echo '[2026-12-17 09:20:00,000] INFO Kafka version: 3.6.1 (org.apache.kafka.common.utils.AppInfoParser)' >>"$log"
log_etcd 01.000 "$a became leader at term 2"
check_diagnosis "a Kafka client's banner does not hide etcd's lines" "111111 is the leader"
clear_log
log_kafka 01,000 "Completed transition to Unattached(epoch=0, voters=[1, 2, 3]) from null"
log_kafka 02,000 "Completed transition to Unattached(epoch=1, voters=[1, 2, 3]) from Unattached(epoch=0)"
log_kafka 06,000 "Completed transition to FollowerState(fetchTimeoutMs=2000, epoch=5, leaderId=3) from Unattached(epoch=1)"
log_kafka 20,000 "Completed transition to CandidateState(localId=1, epoch=6) from FollowerState(epoch=5, leaderId=3)"
check_diagnosis "a new member that first campaigns in a late term has lost no data" "has no leader" "lost its data"
clear_log
log_nomad_campaign 01 2
log_hashicorp 03.000 'nomad.raft: entering leader state: leader="Node at 10.0.0.3:1 [Leader]"'
check_diagnosis "a win ends the failures before it" "10.0.0.3 is the leader" "are down|was lost"

# ---- election wins, which member wrote a line, and first starts ----

# Logs that the server becomes a candidate. Arguments: seconds, term.
log_campaign() { log_hashicorp "$1" "raft: entering candidate state: node=\"Node at 10.0.0.3:1 [Candidate]\" term=$2"; }
clear_log
log_campaign 01.000 7
check_diagnosis "a log that hides votes says nothing about lost messages" "asked for votes" "ever arrived"
for won in "Election won. Tally: 2" "election won: tally=2" "election won: term=7 tally=2"; do
    clear_log
    log_campaign 01.000 7
    log_hashicorp 01.020 "raft: $won"
    check_diagnosis "a log that ends with '$won' has a leader" "10.0.0.3 is the leader"
done
log_hashicorp 01.021 'raft: entering leader state: leader="Node at 10.0.0.3:1 [Leader]"'
check_diagnosis "two lines about one win are one election" "10.0.0.3 is the leader" "was lost|elected again"
log_hashicorp 02.000 "app: will retry on UnknownHostException"
check_diagnosis "an info line is no headline while there is a leader" "10.0.0.3 is the leader" "reports that"
echo '2026-12-19T08:00:00.000Z [INFO]  raft: entering candidate state: node="Node at 10.0.0.3:1 [Candidate]" term=8' >>"$log"
check_diagnosis "the table of terms has dates if the logs span days" "2026-12-19 8 08:00:00"

clear_log
log_kafka 01,000 "Completed transition to CandidateState(localId=1, epoch=6) from Unattached(epoch=5)"
echo "[2026-12-17 09:20:02,000] ERROR [BrokerServer id=7] The plugin is broken" >>"$log"
check_diagnosis "an error belongs to the node that it names" "on node 7" "on node 1"

# Appends a line in Consul's old format to the log. Arguments: server name, seconds, text.
log_consul() { printf '%s | 2026/12/17 09:20:%s [INFO] %s\n' "$@" >>"$log"; }
clear_log
log_consul east 01 "consul: New leader elected: east"
log_consul west 30 "raft: Election timeout reached, restarting election"
check_diagnosis "a member that announces itself is listed once" "east leader since" "east follower|log is missing"
clear_log
log_consul east 01 "consul: New leader elected: east"
log_consul east 50 "agent: Coordinate update error: No cluster leader"
check_diagnosis "its own later failure outweighs that announcement" "no leader" "east is the leader|east leader since"

# Starts a new log in which the only server starts and wins an election. Arguments: term.
log_start_and_win()
{
    clear_log
    log_hashicorp 00.000 'raft: initial configuration: index=1 servers="[{Suffrage:Voter ID:x Address:10.0.0.3:1}]"'
    log_campaign 01.000 "$1"
    log_hashicorp 01.020 "raft: election won: term=$1 tally=1"
}
log_start_and_win 2
check_diagnosis "a start before term 2 may be the first" "is the leader" "restarted"
log_start_and_win 3
check_diagnosis "a start before a later term is a restart" "All members restarted"
