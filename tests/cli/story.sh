# Tests that diagnose checks its conclusions against all logs, and does not become certain just because a line is
# missing or unreadable.
. tests/cli/lib/claims.sh

a=aaaaaaaaaaaaaaa1 b=bbbbbbbbbbbbbbb2 c=ccccccccccccccc3
log=$folder/all.log
# Appends a line in etcd's format to the log. Arguments: member, seconds, text.
log_etcd() { printf '%s | 2026-05-11 14:30:%s I | %s\n' "$@" >>"$log"; }
# Appends a line in HashiCorp's format to the log. Arguments: member, seconds, text.
log_hashicorp() { printf '%s | 2026-05-11T14:30:%sZ [INFO]  %s\n' "$@" >>"$log"; }
# Appends a line in Kafka's format to the log. Arguments: member, seconds, text.
log_kafka() { printf '%s | [2026-05-11 14:30:%s] INFO %s\n' "$@" >>"$log"; }
clear_log() { : >"$log"; }
# Succeeds if the last output has a text and does not match a pattern. Arguments: text, pattern.
says_but_not() { says "$1" && if says_like "$2"; then cat "$folder/out" && false; fi; }
# Runs diagnose on the log and checks its answer. Arguments: test name, required text, forbidden pattern (optional).
check_diagnosis()
{
    "$program" diagnose -v --advice-seeds 1 "$log" >"$folder/out" 2>"$folder/err"
    holds "$1" says_but_not "$2" "${3:-^$}"
}

# ---- a leader that never won ----

# Starts a new log in which m1 takes m3 for the leader, although m3 logs no win.
# Arguments: type of the message that m1 receives from m3.
log_unconfirmed_leader()
{
    clear_log
    log_etcd m1 01.000 "raft: $a became leader at term 2"
    log_etcd m2 01.002 "raft: raft.node: $b elected leader $a at term 2"
    log_etcd m3 20.000 "raft: $c became candidate at term 3"
    log_etcd m3 21.500 "raft: $c became candidate at term 4"
    log_etcd m1 22.000 "raft: $a [term: 2] received a $1 message with higher term from $c [term: 4]"
    log_etcd m1 22.000 "raft: $a became follower at term 4"
    log_etcd m1 22.000 "raft: raft.node: $a changed leader from $a to $c at term 4"
}
# Logs that m2 wins the election of term 5.
log_m2_win()
{
    log_etcd m2 23.200 "raft: $b became candidate at term 5"
    log_etcd m1 23.202 "raft: raft.node: $a lost leader $c at term 5"
    log_etcd m3 23.202 "raft: $c became follower at term 5"
    log_etcd m2 23.205 "raft: $b became leader at term 5"
}
log_unconfirmed_leader MsgAppResp && log_m2_win
check_diagnosis "a member whose own log shows no win was not elected" "m3 had been campaigning on its own" "m3 was elected|leader twice"
log_unconfirmed_leader MsgAppResp && log_etcd m3 23.100 "raft: $c is starting a new election at term 4"
check_diagnosis "nor does it lead at the end" "m3 had been campaigning on its own" "m3 was elected|m3 is the leader|m3 leader since"
log_unconfirmed_leader MsgHeartbeat && log_m2_win
check_diagnosis "a heartbeat proves a win whose line is missing" "m3 was elected"
clear_log
log_etcd m1 01.000 "raft: $a became leader at term 2"
log_etcd m3 20.000 "raft: $c became candidate at term 3"
log_etcd m2 20.010 "raft: raft.node: $b changed leader from $a to $c at term 3"
log_etcd m3 40.000 "etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 9ms, to $b)"
check_diagnosis "so does its own warning of a late heartbeat" "m3 was elected" "show no new leader"

# ---- a member that replicates ----

# Logs that a member becomes a candidate. Arguments: member number, seconds, term, logger name (optional).
log_campaign() { log_hashicorp "m$1" "$2" "${4:-nomad.raft}: entering candidate state: node=\"Node at 10.1.0.$1:7 [Candidate]\" term=$3"; }
# Logs that a member campaigns and becomes leader. Arguments: member number, seconds, term, logger name (optional).
log_win()
{
    log_campaign "$@"
    log_hashicorp "m$1" "$2" "${4:-nomad.raft}: entering leader state: leader=\"Node at 10.1.0.$1:7 [Leader]\""
}
for line in 'failed to appendEntries to: peer="{Voter x 10.1.0.2:7}" error="no route to host"' \
    'failed to heartbeat to: peer=10.1.0.2:7 error="no route to host"' \
    'pipelining replication: peer="{Voter x 10.1.0.2:7}"'; do
    clear_log
    log_hashicorp m1 10.000 "nomad.raft: $line"
    log_win 1 13.000 9
    check_diagnosis "a member that logs '${line%%:*}' was leading" "m1 was elected again" "no other leader"
done
unreachable='failed to make requestVote RPC: target="{Voter x 10.1.0.1:7}" error="connection refused"'
clear_log
log_hashicorp m2 10.000 "nomad.raft: $unreachable"
log_win 2 13.000 9
check_diagnosis "a member that asks for votes was not" "no other leader"

# ---- a missing shutdown line ----

# Starts a new log in which the leader m1 is replaced and restarts without having logged a shutdown.
# Arguments: logger name.
log_unannounced_restart()
{
    clear_log
    log_win 1 01.000 2 "$1"
    log_campaign 2 20.000 3 "$1"
    log_hashicorp m2 20.001 "$1: $unreachable"
    log_hashicorp m2 20.005 "$1: entering leader state: leader=\"Node at 10.1.0.2:7 [Leader]\""
    log_hashicorp m1 30.000 "$1: initial configuration: index=1"
}
log_unannounced_restart nomad.raft
check_diagnosis "Nomad would have logged a shutdown" "confirmed: a crashed or killed process"
log_unannounced_restart raft
check_diagnosis "an unknown program may have been shut down" "or was shut down" "confirmed:|confirmed "
# Starts a new log in which the etcd leader m1 is replaced and restarts without having logged a shutdown.
# Arguments: etcd version.
log_etcd_restart()
{
    clear_log
    log_etcd m1 01.000 "raft: $a became leader at term 2"
    log_etcd m2 19.000 "rafthttp: failed to read $a on stream Message (unexpected EOF)"
    log_etcd m2 20.200 "raft: $b became candidate at term 3"
    log_etcd m2 20.205 "raft: $b became leader at term 3"
    log_etcd m1 30.000 "etcdmain: etcd Version: $1"
}
log_etcd_restart 3.4.30
check_diagnosis "etcd 3.4 would have logged a shutdown" "confirmed: a crashed or killed process"
for version in 2.3.8 3.40.0; do
    log_etcd_restart $version
    check_diagnosis "etcd $version may have been shut down" "or was shut down" "confirmed:|confirmed "
    holds "and the answer warns about version $version" says "not been tested with etcd $version"
done

# ---- a later leader whose election is not logged ----

for line in "rejecting vote request since we have a leader: from=10.1.0.1:7 leader=10.1.0.2:7" \
    "heartbeat timeout reached, starting election: last-leader-addr=10.1.0.2:7"; do
    clear_log
    log_hashicorp m3 10.000 "nomad.raft: heartbeat timeout reached, starting election: last-leader-addr=10.1.0.1:7"
    log_campaign 3 10.000 5
    log_hashicorp m3 40.000 "nomad.raft: $line"
    check_diagnosis "'${line%%:*}' names a later leader" "last known leader was 10.1.0.2" "no later leader|show no new leader"
done

# ---- misconfiguration ----

# Starts a new log in which m1 listens for peers and campaigns.
# Arguments: its peer's host, then the hosts that m1 listens on.
log_listen_and_campaign()
{
    clear_log
    for host in "${@:2}"; do log_etcd m1 01.000 "embed: listening for peers on http://$host:2380"; done
    log_etcd m1 01.100 "membership: added member $b [http://$1:2381] to cluster 1"
    log_etcd m1 03.000 "raft: $a became candidate at term 2"
}
for host in localhost 127.0.1.1 '[::1]'; do
    log_listen_and_campaign 10.1.0.2 "$host"
    check_diagnosis "a listener on $host is reported" "m1 uses a loopback address"
done
log_etcd m1 20.000 "embed: listening for peers on http://0.0.0.0:2380"
check_diagnosis "but not after it was corrected" "no leader" loopback
log_listen_and_campaign 127.0.0.1 127.0.0.1
check_diagnosis "nor in a cluster on one host" "no leader" loopback
log_listen_and_campaign 10.1.0.2 10.1.0.1 127.0.0.1
check_diagnosis "nor beside a reachable listener" "no leader" loopback
# Starts a new log in which m1 campaigns, and lists its peer URLs in a line in etcd's JSON format.
# Arguments: the URLs as comma-separated JSON strings.
log_json_peer_listeners()
{
    log_listen_and_campaign 10.1.0.2
    echo 'm1 | {"level":"info","ts":"2026-05-11T14:30:09.000Z","msg":"configuring peer listeners","listen-peer-urls":['"$1"']}' >>"$log"
}
log_json_peer_listeners '"http://localhost:2380"'
check_diagnosis "a loopback listener in JSON is reported" "m1 uses a loopback address"
log_json_peer_listeners '"http://localhost:2380","http://10.1.0.1:2380"'
check_diagnosis "unless the list has another" "m1" loopback
clear_log
log_hashicorp m2 10.000 'nomad.raft: entering candidate state: node="Node at 127.0.0.1:7 [Candidate]" term=3'
log_hashicorp m2 10.001 "nomad.raft: $unreachable"
check_diagnosis "a server that advertises loopback is reported" "uses a loopback address"
# Starts a new log in which a Kafka controller listens on localhost, campaigns, and cannot reach its peer on port 9093.
# Arguments: the port that it listens on.
log_kafka_loopback_listener()
{
    clear_log
    log_kafka k1 01,000 "Awaiting socket connections on localhost:$1. (kafka.network.DataPlaneAcceptor)"
    log_kafka k1 02,000 "[RaftManager id=1] Completed transition to CandidateState(localId=1, epoch=2) from Unattached(epoch=1)"
    log_kafka k1 02,100 "[RaftManager id=1] Connection to node 2 (k2/10.1.0.2:9093) could not be established."
}
log_kafka_loopback_listener 9093
check_diagnosis "a controller's loopback listener is reported" "uses a loopback address"
log_kafka_loopback_listener 9092
check_diagnosis "one for clients is not" "no leader" loopback

clear_log
log_etcd m1 01.000 "raft: 1 switched to configuration voters=(1 2 3)"
log_etcd m2 01.100 "raft: 2 switched to configuration voters=(1 2)"
log_etcd m1 05.000 "raft: 1 became candidate at term 2"
log_etcd m1 05.100 "rafthttp: health check for peer 3 could not connect: connection refused"
check_diagnosis "a log that ends within its voter lists shows no conflict" "refused" "lists differ"
log_etcd m2 06.000 "raft: 2 became candidate at term 3"
check_diagnosis "different voter lists are reported beside another obstacle" "m2 lists m1, m2."

# ---- lines and addresses that only look alike ----

# Starts a new log in which a server is elected.
# Arguments: the host in the voter list, the host that the server logs as its own.
log_leader_with_hosts()
{
    clear_log
    log_hashicorp s1 01.000 "raft: initial configuration: index=1 servers=\"[$(printf "{Suffrage:Voter ID:v%s Address:$1:900%s} " 1 1 2 2 3 3)]\""
    log_hashicorp s1 02.000 "raft: entering candidate state: node=\"Node at $2:9001 [Candidate]\" term=2"
    log_hashicorp s1 02.010 "raft: entering leader state: leader=\"Node at $2:9001 [Leader]\""
    sed -i 's/^s1 | //' "$log"
}
log_leader_with_hosts 10.2.0.1 ip-10-2-0-8.internal
check_diagnosis "a name that spells another IP address is not merged by its port" "ip-10-2-0-8 is the leader"
log_leader_with_hosts LOCALHOST 127.0.0.1
echo "2026-05-11T14:30:03.000Z [INFO]  http: serving plaintext connections" >>"$log"
check_diagnosis "a local cluster without TLS gets no warning" "is the leader" "loopback|TLS"
