# Tests the recovery steps that `diagnose` and `explain` suggest: their order, the evidence that each requires, and each
# system's commands.
. tests/cli/lib/claims.sh

# Runs diagnose on a.log and saves its output. Arguments: flags.
run_diagnose() { "$program" diagnose --advice-seeds 1 "$@" "$folder/a.log" >"$folder/out"; }

# This jq condition requires that steps are ordered from mild to drastic, and that a step that can lose data follows a
# check and says what it loses.
is_safe_order='def rank: . as $rung | ["look", "start", "network", "members", "force"] | index($rung);
    (map(.rung | rank) | . == sort) and
    (. as $all | all(to_entries[] | select(.value.destructive);
        (.value.text | test("This (loses|can lose)")) and
        (.value.rung as $rung | any($all[:.key][]; .what == "check" and .rung == $rung))))'
# Succeeds if diagnose's recovery steps for a.log satisfy the jq filter $is_safe_order and a jq condition.
# Arguments: condition, flags.
diagnose_steps_satisfy() {
    "$program" diagnose --advice-seeds 1 --format json "${@:2}" "$folder/a.log" >"$folder/json"
    jq -en "input | .end.steps | ($is_safe_order) and ($1)" "$folder/json" >/dev/null
}
# Succeeds if explain's recovery steps satisfy $is_safe_order and a jq condition.
# Arguments: preset, timeline for five nodes, condition.
explain_steps_satisfy() {
    plan lost '{"duration": "120s", "cluster": {"nodes": 5, "raft": {"preset": "'"$1"'"}}, "timeline": '"$2}"
    "$program" explain "$folder/lost.json" --seeds 1 --format json >"$folder/out"
    jq -en "input | .recovery | ($is_safe_order) and ($3)" "$folder/out" >/dev/null
}
harmless='all(.destructive | not)'
forces='any(.rung == "force" and .destructive)'

# Prints the log of a hashicorp/raft server that campaigns while neither peer answers. Arguments: logger name.
lone_candidate_log() {
    local voters="" head
    for i in 1 2 3; do voters+="{Suffrage:Voter ID:s$i Address:10.0.0.$i:1} "; done
    echo "2026-03-04T09:00:00.000Z [INFO]  $1: initial configuration: index=1 servers=\"[${voters% }]\""
    for term in 2 3 4; do
        head="2026-03-04T09:00:${term}0.000Z [INFO]  $1:"
        echo "$head entering candidate state: node=\"Node at 10.0.0.1:1 [Candidate]\" term=$term"
        for i in 2 3; do
            echo "$head failed to make requestVote RPC: target=\"{Voter s$i 10.0.0.$i:1}\" error=\"i/o timeout\""
        done
    done
}
lone_candidate_log nomad.raft >"$folder/a.log"
holds "a member that reaches nobody may be cut off, so no step loses data" diagnose_steps_satisfy "length > 0 and $harmless"
holds "a new cluster is forced once the user says that the others are gone" diagnose_steps_satisfy "$forces" --gone
run_diagnose --gone
holds "Nomad reads peers.json below server/" says "to server/raft/peers.json"
holds "Nomad does not follow a majority to new addresses" says "restore their old addresses"
sed -i 's/i.o timeout/x509: certificate has expired/' "$folder/a.log"
run_diagnose
holds "Nomad's certificate names the role and no address" says "trust, and valid for server.REGION.nomad"
holds "members that reject a certificate are not gone" diagnose_steps_satisfy "$harmless" --gone
lone_candidate_log nomad.raft | sed 1d >"$folder/a.log"
holds "without a list of voters nothing is forced" diagnose_steps_satisfy "$harmless" --gone
lone_candidate_log agent.server.raft >"$folder/a.log"
run_diagnose --gone
holds "Consul reads it below raft/" says "to raft/peers.json"
lone_candidate_log storage.raft >"$folder/a.log"
run_diagnose --gone
holds "Vault must be unsealed afterwards" says "Unseal each one."

# In this log, the leader restarts with a new address.
{
    for host in 1 11; do
        head="2026-03-04T08:59:$((10 + host)).000Z [INFO]  nomad.raft:"
        echo "$head entering follower state: follower=\"Node at 10.0.0.$host:1 [Follower]\""
        lone_candidate_log nomad.raft | sed -n "1s/09:00:00/08:59:$((10 + host))/p"
        [ "$host" = 11 ] || echo "$head entering leader state: leader=\"Node at 10.0.0.1:1 [Leader]\""
    done
    lone_candidate_log nomad.raft | sed '1d; s/Node at 10.0.0.1:/Node at 10.0.0.11:/'
} >"$folder/a.log"
holds "a leader that has moved leads no more, and peers.json can mend that" diagnose_steps_satisfy "$forces" --gone
{
    lone_candidate_log nomad.raft | sed -n 1,2p
    echo '2026-03-04T09:01:00.000Z [ERROR] agent: error starting agent: error="server setup failed: Failed to start Raft: invalid database"'
} >"$folder/a.log"
holds "a server with a damaged database is replaced" diagnose_steps_satisfy 'any(.what == "replace" and .destructive)'

# Prints the log of an etcd member that loses both peers at 09:00:10 and keeps campaigning.
# Arguments: etcd version, the log's last minute.
etcd_survivor_log() {
    local a=aaaa111111111111 b=bbbb222222222222 c=cccc333333333333
    # Prints a log line in etcd's format. Arguments: time as MM:SS, text.
    line() { echo "2026-03-04 09:$1.000000 I | $2"; }
    line 00:00 "etcdmain: etcd Version: $1"
    line 00:00 "raft: $c switched to configuration voters=($(printf "%u %u %u" 0x$a 0x$b 0x$c))"
    line 00:01 "raft: raft.node: $c elected leader $a at term 2"
    for minute in $(seq -w 00 "$2"); do
        for peer in $a $b; do
            line "$minute:10" "rafthttp: health check for peer $peer could not connect: dial tcp 10.0.0.1:2380: connect: connection refused"
        done
        line "$minute:12" "raft: $c became pre-candidate at term 2"
        line "$minute:12" "raft: $c [logterm: 2, index: 9] sent MsgPreVote request to $a at term 2"
        line "$minute:12" "raft: $c [logterm: 2, index: 9] sent MsgPreVote request to $b at term 2"
    done
}
etcd_survivor_log 3.6.1 01 >"$folder/a.log"
holds "a majority that is down for a minute is only started again" diagnose_steps_satisfy "any(.rung == \"start\") and $harmless"
etcd_survivor_log 3.6.1 06 >"$folder/a.log"
holds "so is one that stays down: no log shows that it is gone for good" diagnose_steps_satisfy "any(.rung == \"start\") and $harmless"
holds "with --gone it is started first, and forced last" diagnose_steps_satisfy "any(.rung == \"start\") and $forces" --gone
holds "the released fields have the warning and the last resort" \
    jq -en 'input | .end | (.warning | test("can lose")) and (.last_resort | test("one member only")) and .to_do' "$folder/json"
run_diagnose --gone
holds "etcd is forced on one member, and the others are added again" says "Start this one member only"
holds "etcd 3.6 restores with etcdutl" says "etcdutl snapshot restore"
etcd_survivor_log 3.4.23 06 >"$folder/a.log"
holds "etcd 3.4 has no etcdutl" diagnose_steps_satisfy 'tostring | test("etcdctl snapshot restore") and (test("etcdutl") | not)' --gone
{
    etcd_survivor_log 3.4.23 00
    echo "2026-03-04 09:01:00.000000 C | etcdmain: walpb: crc mismatch"
} >"$folder/a.log"
holds "a damaged member is not replaced while the others are down" diagnose_steps_satisfy "$harmless"
sed -i '/health check/d; /MsgPreVote/d; /pre-candidate/d' "$folder/a.log"
holds "it is if they may have a leader, after a look at its volume" \
    diagnose_steps_satisfy 'map(.what) == ["look", "volume", "check", "replace"]'

# Prints the logs of etcd members that exit because their data is damaged.
# Arguments: voter count, number of damaged members.
damaged_members_log() {
    local ids=(aaaa111111111111 bbbb222222222222 cccc333333333333) voters
    voters=$(for id in "${ids[@]:0:$1}"; do printf "%u " "0x$id"; done)
    for id in "${ids[@]:0:$2}"; do
        printf "${id:0:1}  | 2026-03-04 09:%s\n" \
            "00:00.000000 I | raft: $id switched to configuration voters=(${voters% })" \
            "00:01.000000 I | raft: raft.node: $id elected leader ${ids[0]} at term 2" \
            "01:00.000000 C | etcdmain: walpb: crc mismatch"
    done
}
only_restores='map(select(.destructive).what) == ["restore"] and any(.what == "check" and (.text | test("Copy")))'
damaged_members_log 1 1 >"$folder/a.log"
holds "the only voter keeps a copy and restores a snapshot" diagnose_steps_satisfy "$only_restores"
holds "also with --gone" diagnose_steps_satisfy "$only_restores" --gone
damaged_members_log 1 1 | sed 's/^a  | /Mar 04 09:00:00 host k3s[7]: /' >"$folder/a.log"
holds "k3s does so with its own command" diagnose_steps_satisfy "$only_restores"' and (tostring | test("cluster-reset-restore-path"))'
damaged_members_log 3 3 >"$folder/a.log"
holds "voters that are all damaged can only restore" diagnose_steps_satisfy "$only_restores"
damaged_members_log 3 2 >"$folder/a.log"
holds "a damaged majority is not replaced one by one" diagnose_steps_satisfy "$forces"' and all(.what != "replace")'
damaged_members_log 2 1 >"$folder/a.log"
holds "nor is one voter of two" diagnose_steps_satisfy "$harmless"

etcd_survivor_log 3.6.1 06 | grep -v "health check" >"$folder/a.log"
holds "voters that never answer a campaign are looked for" diagnose_steps_satisfy "any(.rung == \"start\") and $harmless"
holds "and with --gone left behind" diagnose_steps_satisfy "$forces" --gone
explains_gone="$harmless"' and any(.text | contains("--gone"))'
echo "2026-03-04 09:06:12.100000 I | raft: cccc333333333333 received MsgPreVoteResp rejection from aaaa111111111111 at term 2" >>"$folder/a.log"
holds "if a majority answers, the steps say why --gone forces nothing" diagnose_steps_satisfy "$explains_gone" --gone
etcd_survivor_log 3.6.1 00 | head -3 >"$folder/a.log"
holds "so they do if there is a leader" diagnose_steps_satisfy "$explains_gone" --gone

while read -r name command; do
    etcd_survivor_log 3.6.1 06 | sed "s/^/Mar 04 09:00:00 host ${name}[7]: /; /dockerd/s/$/ module=raft/" >"$folder/a.log"
    holds "$name gets its own commands and not those of etcd" \
        diagnose_steps_satisfy "tostring | contains(\"$command\") and (test(\"etcdctl|--initial-cluster\") | not)" --gone
done <<'END'
k3s k3s server --cluster-reset
rke2 rke2 server --cluster-reset
dockerd docker swarm init --force-new-cluster
pd-server pd-recover --from-old-member
k0s raftsim has no commands for k0s
microshift raftsim has no commands for MicroShift
dgraph raftsim has no commands for Dgraph
cockroach raftsim has no commands for CockroachDB
END
# Prints the log of `etcd_survivor_log` in the format of PingCAP's programs. Arguments: fields to append to each line.
pingcap_survivor_log()
{
    etcd_survivor_log 3.4.21 06 | sed -E 's/^2026-03-04 (.{12})... I . [a-z]+: (.*)/[2026\/03\/04 \1 +08:00] [INFO] [server.go:7] ["\2"]'"$1/"
}
pingcap_survivor_log '' >"$folder/a.log"
holds "PD is recognised by the format of its lines" \
    diagnose_steps_satisfy 'tostring | contains("pd-ctl -u URL member") and contains("pd-recover") and (test("etcd[cu]tl") | not)' --gone
pingcap_survivor_log ' [component="embed etcd"]' >"$folder/a.log"
holds "DM, which has the same format, gets neither PD's commands nor etcd's" \
    diagnose_steps_satisfy "$harmless"' and (tostring | contains("no commands for DM") and (test("pd-|etcd[cu]tl") | not))' --gone
sed -i '1,2s/ .component=.*//' "$folder/a.log"
holds "  also if its first lines do not name it" diagnose_steps_satisfy 'tostring | contains("no commands for DM")' --gone
# Prints a shutdown line from Milvus, an etcd client that uses the same log format as PD. Arguments: time as MM:SS.
print_milvus_shutdown_line() { echo "milvus  | [2026/03/04 09:$1.000 +00:00] [WARN] [grpc/client.go:4] [\"received signal; shutting down\"]"; }
{ print_milvus_shutdown_line 00:00 && etcd_survivor_log 3.5.5 06 | sed 's/^/etcd  | /' && print_milvus_shutdown_line 07:00; } >"$folder/a.log"
holds "a client with that format does not make PD of etcd" \
    diagnose_steps_satisfy 'tostring | contains("etcdctl") and (contains("pd-") | not)' --gone

crash='[{"at": "15s", "do": "crash", "node": "n1"}, {"at": "15s", "do": "crash", "node": "n2"},
    {"at": "15s", "do": "crash", "node": "n3"}]'
while read -r preset words; do
    holds "explain says for $preset: $words" explain_steps_satisfy "$preset" "$crash" "$forces and any(.text | contains(\"$words\"))"
done <<'END'
etcd-3.6 Start this one member only
etcd-3.4 etcdctl snapshot restore
k3s On one server only
swarm `docker node demote NAME`, then
nomad server/raft/peers.json
hashicorp RecoverCluster()
kraft If controller.quorum.voters is set, you cannot remove a voter
END
holds "voters that are only paused are not replaced by force" \
    explain_steps_satisfy etcd-3.6 "${crash//crash/pause}" "length > 0 and $harmless"
holds "an outage that is open at the end gets steps, however short it is so far" \
    explain_steps_satisfy tikv "${crash//15s/115s}" 'any(.what == "return")'

# Prints the log of a Kafka controller whose vote requests are rejected. Arguments: error code.
rejected_votes_log() {
    for epoch in 2 3 4; do
        local head="[2026-03-04 09:00:${epoch}0,000] INFO [RaftManager id=1]"
        echo "$head Completed transition to CandidateState(localId=1, epoch=$epoch) from Unattached(epoch=1)"
        echo "$head Unexpected error $1 in VOTE response: InboundResponse(sourceId=2)"
    done
}
rejected_votes_log INCONSISTENT_CLUSTER_ID >"$folder/a.log"
run_diagnose
holds "kafka-storage.sh gets the options that it requires" says "format --cluster-id CLUSTER_ID --config FILE"
holds "it follows a check, and says what it loses" diagnose_steps_satisfy 'any(.destructive)'
rejected_votes_log INCONSISTENT_VOTER_SET >"$folder/a.log"
run_diagnose
holds "a broker is not given the id of a voter" says "broker-only node needs an ID that is not in the list"
holds "different lists of voters are no reason to empty a directory" diagnose_steps_satisfy "$harmless"
printf '%s\n' "[2026-03-04 09:00:00,000] INFO [RaftManager id=1] Completed transition to CandidateState(localId=1, epoch=2) from Unattached(epoch=1)" \
    "[2026-03-04 09:00:00,100] WARN [RaftManager id=1] Error connecting to node two:9093 (id: 2 rack: null)" \
    "java.net.UnknownHostException: two" >"$folder/a.log"
holds "a container without a name may just be stopped" diagnose_steps_satisfy 'map(.what) | index("start") < index("names")'
printf '%s\n' "[2026-03-04 09:00:01,000] ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)" \
    "java.lang.RuntimeException: No readable meta.properties files found." >"$folder/a.log"
holds "without meta.properties, log.dirs and the mount are checked first" \
    diagnose_steps_satisfy '.[1].text | test("log.dirs") and test("mounted")'

# Prints the log of a Kafka controller that can reach neither peer. Arguments: Kafka version.
isolated_controller_log() {
    echo "[2026-03-04 09:00:00,000] INFO Kafka version: $1 (org.apache.kafka.common.utils.AppInfoParser)"
    for epoch in 2 3 4; do
        local head="[2026-03-04 09:00:${epoch}0,000] INFO [RaftManager id=1]"
        echo "$head Completed transition to CandidateState(localId=1, epoch=$epoch, voteStates={1=GRANTED, 2=UNRECORDED, 3=UNRECORDED}) from Unattached(epoch=1)"
        for i in 2 3; do
            echo "$head Connection to node $i (/10.0.0.$i:9093) could not be established. Node may not be available."
        done
    done
}
while read -r version has; do
    isolated_controller_log "$version" >"$folder/a.log"
    holds "Kafka $version is given --bootstrap-controller: $has" \
        diagnose_steps_satisfy "$forces and (tostring | contains(\"--bootstrap-controller\")) == $has" --gone
done <<'END'
3.5.1 false
7.5.1-ccs false
3.7.0 true
END

# diagnose tests its advice on a scenario that it builds from the logs. That scenario's preset must match the etcd
# version in the logs.
printf '2026-03-04 09:00:0%s\n' "0.000000 I | etcdmain: etcd Version: 3.7.4" \
    "1.000000 I | raft: 1111111111111111 became candidate at term 2" \
    "1.100000 I | raft: 1111111111111111 became leader at term 2" >"$folder/a.log"
"$program" diagnose "$folder/a.log" --scenario "$folder/logged.json" >"$folder/out"
holds "logs of etcd 3.7 are simulated with its preset" grep -q '"preset": "etcd-3.7"' "$folder/logged.json"
