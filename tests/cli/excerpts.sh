# Tests that diagnose, given an excerpt of one member's log, states only what the lines prove.
. tests/cli/lib/claims.sh

a=1111111111111111 b=2222222222222222 c=3333333333333333
log=$folder/one.log
etcd() { printf '2026-12-17 09:20:%s I | %s\n' "$1" "$2" >>"$log"; }
hclog() { printf '2026-12-17T09:20:%sZ [INFO]  %s\n' "$1" "$2" >>"$log"; }
kafka() { printf '[2026-12-17 09:20:%s] INFO [RaftManager id=1] %s\n' "$1" "$2" >>"$log"; }
afresh() { : >"$log"; }
says_only() { says "$1" && if says_like "$2"; then cat "$folder/out" && false; fi; }
# Runs diagnose on the log and checks its answer. Arguments: claim, required text, forbidden pattern (optional).
claim()
{
    "$program" diagnose -v --advice-seeds 1 "$log" >"$folder/out" 2>"$folder/err"
    holds "$1" says_only "$2" "${3:-^$}"
}

# ---- there is no leader ----

# Logs a campaign in which both peers refuse the connection. Arguments: seconds, votes needed (empty if not logged).
nomad_campaigns()
{
    hclog "$1.000" 'nomad.raft: entering candidate state: node="Node at 10.0.0.3:1 [Candidate]" term=5'
    for peer in 1 2; do
        hclog "$1.001" "nomad.raft: failed to make requestVote RPC: target=\"{Voter x 10.0.0.$peer:1}\" error=\"connection refused\""
    done
    [ -z "$2" ] || hclog "$1.002" "nomad.raft: pre-vote campaign failed, waiting for election timeout: votesNeeded=$2"
}
# Starts a new log in which a Nomad server loses its leader and campaigns in vain.
# Arguments: votes needed, then the second of each campaign.
nomad_loses()
{
    afresh
    hclog 10.000 "nomad.raft: heartbeat timeout reached, starting election: last-leader-addr=10.0.0.1:1"
    for second in "${@:2}"; do nomad_campaigns "$second" "$1"; done
}
nomad_loses "" 10 12 14 16
claim "two dead peers are no majority while the voters are unknown" "10.0.0.3 has no leader" "There is no leader"
nomad_loses 2 10 12 14 16
claim "they are if a quorum is two, and the failure lasts" "There is no leader"
nomad_loses 2 10
claim "one failed campaign does not last" "has no leader" "There is no leader"
nomad_loses 3 10
hclog 10.300 'nomad.raft: entering follower state: follower="Node at 10.0.0.3:1 [Follower]" leader-address='
hclog 30.000 "nomad: an idle line"
claim "a follower that stops campaigning probably has a leader" "probably follows a leader" "There is no leader|has no leader"
hclog 31.000 "agent.server: New leader elected: payload=east-4"
claim "Consul's announcement names it" "east-4 is the leader" "show no new leader"

afresh
hclog 01.000 'nomad.raft: entering follower state: follower="Node at 10.0.0.3:1 [Follower]" leader-address=10.0.0.1:1'
hclog 50.000 "nomad: an idle line"
claim "a follower that logs no change of leader cannot vouch for an old one" "According to 10.0.0.3, the last known leader was 10.0.0.1" " is the leader at"

mkdir "$folder/three"
for member in $a $b $c; do
    log=$folder/three/$member.log
    etcd 10.000 "$member switched to configuration voters=(1229782938247303441 2459565876494606882 3689348814741910323)"
    etcd 20.000 "an idle line"
done
etcd 20.000 "$c became pre-candidate at term 2"
log=$folder/three
claim "all logs do not rule out a leader that was elected before they begin" "has no leader" "There is no leader"
log=$folder/one.log

# ---- no leader was lost ----

afresh
etcd 10.000 "sync duration of 1.4s, expected less than 1s"
etcd 11.000 "$a stepped down to follower since quorum is not active"
claim "a step-down alone is a lost leader" "111111, the leader at the time, stepped down" "No leader was lost"
etcd 11.000 "$a became follower at term 4"
etcd 15.000 "raft.node: $a elected leader $b at term 5"
claim "it stays one beside a successor, and its slow disk may be the cause" "a slow disk, or" "No leader was lost"
afresh
etcd 10.000 "raft.node: $c lost leader $a at term 5"
etcd 10.100 "raft.node: $c elected leader $b at term 5"
claim "so is a leader whose loss has its successor's term" "111111, the leader at the time, was lost" "No leader was lost"
afresh
etcd 10.100 "raft.node: $c elected leader $b at term 5"
claim "a log that begins with a leader does not tell what came before" "cannot tell who led before" "No leader was lost"
etcd 40.000 "etcdmain: etcd Version: 3.4.23"
claim "a member that starts again knows nothing of the present" "cannot tell" " is the leader at"
afresh
etcd 01.000 "$a became leader at term 2"
etcd 20.000 "failed to send out heartbeat on time (exceeded the 100ms timeout for 6s)"
claim "nor does a leader that has just woken up" "late by 6 s" " is the leader at"

# ---- a side effect is no cause ----

afresh
etcd 01.000 "raft.node: $c elected leader $a at term 2"
for peer in $a $b; do
    etcd 10.000 "failed to dial $peer on stream Message (peer $peer failed to find local node $c)"
done
claim "a peer that shuts down is no stranger" "cannot reach" "not a member"
afresh
etcd 01.000 "raft.node: $c elected leader $a at term 2"
etcd 10.000 "$c [logterm: 2, index: 9, vote: 0] cast MsgVote for $b [logterm: 2, index: 9] at term 3"
etcd 10.010 "raft.node: $c elected leader $b at term 3"
etcd 10.100 "failed to read $a on stream Message (EOF)"
claim "a leader whose connection closes just after a calm election was shut down" "likely: a shutdown"
afresh
etcd 10.000 "$c became follower at term 2"
etcd 10.001 "failed to find member $a in cluster 99"
claim "a member may reject its peers for a moment" "cannot tell" "not a member"
etcd 14.000 "failed to find member $a in cluster 99"
claim "but not for seconds" "not a member"
afresh
etcd 10.000 "$c became pre-candidate at term 2"
etcd 10.100 "health check for peer $a could not connect: x509: certificate has expired"
etcd 15.100 "health check for peer $a could not connect: dial tcp 10.0.0.1:2380: connect: connection refused"
claim "a later reason outranks an earlier mistake" "because connections are refused" "TLS"

kafka_fails()
{
    afresh
    for second in 01 02 03; do kafka "$second,000" "Connection to node 2 (/10.0.0.2:9093) could not be established."; done
    kafka 04,000 "Completed transition to CandidateState(localId=1, epoch=2, voteStates={1=GRANTED, 2=UNRECORDED, 3=UNRECORDED})"
    kafka 04,100 "Unexpected error $1 in VOTE response: InboundResponse(source=10.0.0.2:9093 (id: 2 rack: null))"
}
kafka_fails UNKNOWN_SERVER_ERROR
claim "an answer with an unknown error ends 'cannot reach'" "node 1 is rejected by node 2" "cannot reach"
tells "a candidate's ballots list the voters" "a quorum is 2 of 3 voters"
kafka_fails CLUSTER_AUTHORIZATION_FAILED
claim "a refusal of the authorizer is told with its remedy" "super.users" "cannot reach"
kafka_fails NETWORK_EXCEPTION
claim "an error that Kafka's client makes up is no answer" "cannot reach node 2"

# ---- the deciding line ----

afresh
hclog 01.000 "nomad: shutting down server"
hclog 01.001 'agent: error starting agent: error="listen tcp 0.0.0.0:4647: bind: address already in use"'
claim "an error outranks the shutdown that it causes" "its port is in use" "was shut down"
afresh
echo "[2026-12-17 09:20:01,000] ERROR Request OutboundRequest(destinationId=2) failed due to authentication error" >"$log"
echo "org.apache.kafka.common.errors.SslAuthenticationException: SSL handshake failed" >>"$log"
claim "Kafka's exception of TLS is read without a line of its Raft client" "because of a TLS certificate error"

# ---- terms that begin again ----

afresh
kafka 01,000 "Completed transition to Leader(localId=1, epoch=7) from CandidateState(localId=1, epoch=7)"
kafka 40,000 "Completed transition to Unattached(epoch=0, voters=[1]) from null"
kafka 40,020 "Completed transition to Leader(localId=1, epoch=1) from CandidateState(localId=1, epoch=1)"
claim "a cluster whose terms begin again has lost its data" "after it had reached term 7. Term numbers then started over"
"$program" diagnose --format json "$log" >"$folder/out"
holds "and its leaders are in the order of time" \
    jq -e '[.losses[] | .term, .next_term] == [7, 1] and .end.members[0].lost_data' "$folder/out"
afresh
etcd 01.000 "raft.node: $c elected leader $a at term 6"
etcd 20.000 "newRaft $c [peers: [], term: 0, commit: 0, applied: 0, lastindex: 0, lastterm: 0]"
etcd 21.000 "raft.node: $c elected leader $a at term 6"
claim "one wiped follower begins no terms again" "333333 lost its data" "started over|was lost"
afresh
etcd 01.000 "raft.node: $c elected leader $a at term 6"
etcd 20.000 "newRaft $c [peers: [], term: 6, commit: 9, applied: 0, lastindex: 9, lastterm: 6]"
claim "a restart with its data is no wipe" "No line shows" "lost its data"
afresh
for second in 01 30; do
    hclog "$second.000" 'storage.raft: entering leader state: leader="Node at 10.0.0.1:1 [Leader]"'
    [ $second = 30 ] || hclog 10.000 "storage.raft: failed to contact quorum of nodes, stepping down"
done
claim "two wins without a term are two leaderships" "10.0.0.1 was elected again"
afresh
hclog 01.000 'nomad.raft: rejecting vote request since we have a leader: from=10.0.0.2:1 leader=10.0.0.1:1'
claim "the last word of a sentence is no key" "last known leader was 10.0.0.1" "from=10 "

# ---- what public excerpts have shown ----

afresh
hclog 01.000 'agent.server: New leader elected: payload=one'
hclog 03.000 'agent: Coordinate update error: error="No cluster leader"'
claim "a request may fail just after an election" "one is the leader"
hclog 50.000 'agent: Coordinate update error: error="No cluster leader"'
claim "but one that fails long after it ends that leader's word" "has no leader" "one is the leader|one leader since"
afresh
for second in 01 20 40; do
    for message in '"became pre-candidate at term 8"]' '"broadcasting vote request"] [to="[2, 3]"] [type=MsgRequestPreVote]'; do
        echo "[2026/12/17 09:20:$second.000 +00:00] [INFO] [raft.rs:1] [$message [term=8] [raft_id=1] [region_id=5]" >>"$log"
    done
done
claim "the first voter in a list of requests is not the only one" "has no leader" "There is no leader|2 of 2"
afresh
hclog 01.000 'raft: Failed to contact 10.0.0.2:1 in 988ms'
hclog 09.000 'raft: Rejecting vote request from 10.0.0.2:1 since we have a leader: 10.0.0.1:1'
claim "no term is named that no line has" "asked for votes" "in term [01]"
afresh
etcd 01.000 "$a became leader at term 2"
echo 'panic: runtime error: invalid memory address or nil pointer dereference' >>"$log"
claim "a leader whose log ends in a panic is not said to lead" "panic: runtime error" "is the leader at the end|No leader was lost"
afresh
hclog 00.100 'agent.server.raft: entering leader state: leader="Node at 10.0.0.2:1 [Leader]"'
hclog 00.200 'agent.server: New leader elected: payload=two'
hclog 07.500 'agent.server: New leader elected: payload=one'
claim "a second name is announced for a second election, however soon" "one" "no other leader|10.0.0.2 is the leader|10.0.0.2 leader since"
afresh
hclog 00.200 'agent.server: New leader elected: payload=one'
hclog 20.100 'agent.server.raft: entering leader state: leader="Node at 10.0.0.2:1 [Leader]"'
hclog 20.200 'agent.server: New leader elected: payload=two'
hclog 27.500 'agent.server: New leader elected: payload=one'
claim "  also if it was the first name in the log" "one is the leader" "10.0.0.2 is the leader|10.0.0.2 leader since"
afresh
echo '[2026-12-17 09:20:01,000] INFO [SocketServer listenerType=BROKER, nodeId=1] Failed authentication with /10.9.9.9 (Authentication failed: Invalid username or password)' >>"$log"
kafka 02,000 "Completed transition to CandidateState(localId=1, epoch=2) from Unattached(epoch=1)"
claim "a client's wrong password is no cause" "has no leader" "credentials are rejected"
afresh
etcd 01.000 "raft.node: $a elected leader $b at term 2"
etcd 50.000 "removed member $b from cluster 1"
claim "a leader that was removed is not said to lead" "No line shows" "is the leader at the end|No leader was lost"
afresh
etcd 01.000 "$a became candidate at term 2"
etcd 02.000 "health check for peer $b could not connect: dial tcp 10.0.0.2:2380: i/o timeout"
etcd 03.000 'rejected connection from "10.9.9.9:5" (error "tls: first record does not look like a TLS handshake")'
claim "a stray client does not explain a silent peer" "cannot reach 222222, because connections time out"
sed -i 's/^/Dec 17 09:20:01 host dockerd[9]: /' "$log"
claim "etcd in a container is not Swarm" "etcdctl" "Swarm|docker"
afresh
echo '[2026-12-17 09:20:00,000] INFO Kafka version: 3.6.1 (org.apache.kafka.common.utils.AppInfoParser)' >>"$log"
etcd 01.000 "$a became leader at term 2"
claim "a Kafka client's banner does not hide etcd's lines" "111111 is the leader"
afresh
kafka 01,000 "Completed transition to Unattached(epoch=0, voters=[1, 2, 3]) from null"
kafka 02,000 "Completed transition to Unattached(epoch=1, voters=[1, 2, 3]) from Unattached(epoch=0)"
kafka 06,000 "Completed transition to FollowerState(fetchTimeoutMs=2000, epoch=5, leaderId=3) from Unattached(epoch=1)"
kafka 20,000 "Completed transition to CandidateState(localId=1, epoch=6) from FollowerState(epoch=5, leaderId=3)"
claim "a new member that first campaigns in a late term has lost no data" "has no leader" "lost its data"
afresh
nomad_campaigns 01 2
hclog 03.000 'nomad.raft: entering leader state: leader="Node at 10.0.0.3:1 [Leader]"'
claim "a win ends the failures before it" "10.0.0.3 is the leader" "are down|was lost"

# ---- wins, writers and first starts ----

campaigns() { hclog "$1" "raft: entering candidate state: node=\"Node at 10.0.0.3:1 [Candidate]\" term=$2"; }
afresh
campaigns 01.000 7
claim "a log that hides votes says nothing about lost messages" "asked for votes" "ever arrived"
for won in "Election won. Tally: 2" "election won: tally=2" "election won: term=7 tally=2"; do
    afresh
    campaigns 01.000 7
    hclog 01.020 "raft: $won"
    claim "a log that ends with '$won' has a leader" "10.0.0.3 is the leader"
done
hclog 01.021 'raft: entering leader state: leader="Node at 10.0.0.3:1 [Leader]"'
claim "two lines about one win are one election" "10.0.0.3 is the leader" "was lost|elected again"
hclog 02.000 "app: will retry on UnknownHostException"
claim "an info line is no headline while there is a leader" "10.0.0.3 is the leader" "reports that"
echo '2026-12-19T08:00:00.000Z [INFO]  raft: entering candidate state: node="Node at 10.0.0.3:1 [Candidate]" term=8' >>"$log"
claim "the table of terms has dates if the logs span days" "2026-12-19 8 08:00:00"

afresh
kafka 01,000 "Completed transition to CandidateState(localId=1, epoch=6) from Unattached(epoch=5)"
echo "[2026-12-17 09:20:02,000] ERROR [BrokerServer id=7] The plugin is broken" >>"$log"
claim "an error belongs to the node that it names" "on node 7" "on node 1"

consul() { printf '%s | 2026/12/17 09:20:%s [INFO] %s\n' "$@" >>"$log"; }
afresh
consul east 01 "consul: New leader elected: east"
consul west 30 "raft: Election timeout reached, restarting election"
claim "a member that announces itself is listed once" "east leader since" "east follower|log is missing"
afresh
consul east 01 "consul: New leader elected: east"
consul east 50 "agent: Coordinate update error: No cluster leader"
claim "its own later failure outweighs that announcement" "no leader" "east is the leader|east leader since"

# Starts a new log in which the only server starts and wins an election. Arguments: term.
starts_and_wins()
{
    afresh
    hclog 00.000 'raft: initial configuration: index=1 servers="[{Suffrage:Voter ID:x Address:10.0.0.3:1}]"'
    campaigns 01.000 "$1"
    hclog 01.020 "raft: election won: term=$1 tally=1"
}
starts_and_wins 2
claim "a start before term 2 may be the first" "is the leader" "restarted"
starts_and_wins 3
claim "a start before a later term is a restart" "All members restarted"
