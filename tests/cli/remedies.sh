# The steps that diagnose and explain advise use the paths and options of each system.
. tests/cli/lib/claims.sh

diagnose() { "$program" diagnose --advice-seeds 1 "$folder/a.log" >"$folder/out"; }

# A server of this module campaigns, and neither peer answers.
alone() {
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
alone nomad.raft >"$folder/a.log"
diagnose
holds "Nomad reads peers.json below server/" says "in server/raft/peers.json"
plan lost '{"duration": "60s", "cluster": {"nodes": 3, "raft": {"preset": "nomad"}},
  "timeline": [{"at": "10s", "do": "crash", "node": "n1"}, {"at": "10s", "do": "crash", "node": "n2"}]}'
"$program" explain "$folder/lost.json" >"$folder/out"
holds "explain names the same path as diagnose" says "server/raft/peers.json"
alone agent.server.raft >"$folder/a.log"
diagnose
holds "Consul reads it below raft/" says "in raft/peers.json"
alone storage.raft >"$folder/a.log"
diagnose
holds "Vault must be unsealed afterwards" says "Unseal each one."

# A controller campaigns, and its requests fail with this error.
rejected() {
    for epoch in 2 3 4; do
        local head="[2026-03-04 09:00:${epoch}0,000] INFO [RaftManager id=1]"
        echo "$head Completed transition to CandidateState(localId=1, epoch=$epoch) from Unattached(epoch=1)"
        echo "$head Unexpected error $1 in VOTE response: InboundResponse(sourceId=2)"
    done
}
rejected INCONSISTENT_CLUSTER_ID >"$folder/a.log"
diagnose
holds "kafka-storage.sh gets the options that it requires" says "format --cluster-id ID --config FILE"
holds "and a warning comes with it" says "loses its data"
rejected INCONSISTENT_VOTER_SET >"$folder/a.log"
diagnose
holds "a broker is not given the id of a voter" says "only a broker needs an id that is not in the list"

# The scenario on which advice is tried has the preset of the logged version.
printf '2026-03-04 09:00:0%s\n' "0.000000 I | etcdmain: etcd Version: 3.7.4" \
    "1.000000 I | raft: 1111111111111111 became candidate at term 2" \
    "1.100000 I | raft: 1111111111111111 became leader at term 2" >"$folder/a.log"
"$program" diagnose "$folder/a.log" --scenario "$folder/logged.json" >"$folder/out"
holds "logs of etcd 3.7 are simulated with its preset" grep -q '"preset": "etcd-3.7"' "$folder/logged.json"
