# Tests that the changes of a fix are what its words say.
. tests/cli/lib/claims.sh

# Explains a cluster of three with this preset and timeline, and any further flags.
explain_timeline()
{
    plan case '{"duration": "40s", "cluster": {"nodes": 3, "raft": {"preset": "'"$1"'"}},
     "network": {"transport": "tcp", "latency": "1ms"},
     "clients": [{"propose": {"every": "200ms"}}], "timeline": ['"$2"']}'
    "$program" explain "$folder/case.json" --runs 2 --jobs 1 --format json "${@:3}" >"$folder/out"
}
claim() { holds "$1" reruns_have "$2"; }

explain_timeline ratis '{"at": "4s", "do": "crash", "node": "follower"}, {"at": "8s", "do": "new-address", "node": "leader"}'
claim "a new address is a cause, and stable addresses are a row" 'any(without[]; .is_cause) and any(change("stable addresses"); .removes_problem)'
holds "voters that cannot dial each other are no quorum" grep -q "A quorum needs 2" "$folder/out"
explain_timeline kraft-4.0 '{"at": "8s", "do": "restart", "node": "each:node", "every": "4s", "set": {"no_voters": true}}'
claim "a bug that an action sets is a cause" 'any(.reruns.rows[]; .is_cause and (.set | index("timeline[0].set.no_voters=false")))'
explain_timeline raft-rs '{"at": "5s", "do": "isolate", "node": "leader", "for": "20s"}' --set 'clients[0].propose.ask=leader'
claim "a client without a timeout gets one" 'written.this_seed.wait_ms > 2 * change("a request timeout").this_seed.wait_ms'

isolation='"do": "isolate", "for": "5s", "node"'
explain_timeline paper '{"at": "5s", '"$isolation"': "n2"}, {"at": "15s", '"$isolation"': "n3"}' --set duration=25s
claim "pre-vote comes before stopping a server" 'changes[0].text | contains("pre-vote")'
explain_timeline redpanda '{"at": "20s", "do": "remove-node", "node": "leader"}' --set cluster.nodes=4 \
    --set 'objectives={"client.wait_ms": "<= 1s", "outage.total_ms": "<= 1ms"}'
claim "leadership is not transferred to the node that is removed next" \
    '[change("before you remove the leader")][0].set | map(split("=")[1] | fromjson) | .[1].to - .[0] | length == 3'
claim "a change names the other objective that it misses" '[change("before you remove the leader")][0] | noted("Misses outage.total_ms")'
explain_timeline nomad '{"at": "8s", "do": "disk-stall", "node": "leader"}' --set 'expect={"terms.begun": "<= 0"}' \
    --set 'objectives={"outage.total_ms": "<= 10s"}'
claim "a change that misses a check says so" 'changes | length > 0 and all(noted("terms.begun <= 0") or noted("Still misses"))'
explain_timeline etcd-3.6 '{"at": "8s", "do": "restart", "node": "each:node", "every": "6s"}'
claim "a rolling restart is changed once" '[changes[].set | select(index("timeline[0].do=stop"))][0] | . and sort == unique'
explain_timeline paper '' --set 'network.links=[{"from": ["n1", "n2"], "latency": "900ms"}]'
claim "only slow links are made faster" 'any(without[]; .set == ["network.links[0].latency=1.5ms"])'
explain_timeline paper '{"at": "0s", "do": "block-dial", "by": "firewall"}'
claim "the remedy for failing dials names the firewall" 'any(without[]; .remedy | contains("firewalls"))'
explain_timeline kraft-3.9 '{"at": "10s", "do": "crash", "node": "partition-leader:t/0"}' \
    --set 'topics=[{"name": "t", "partitions": 1, "replication_factor": 3}]' \
    --set 'clients=[{"produce": {"topic": "t", "every": "200ms", "give_up": "6s"}}]'
claim "a short delivery timeout gets Kafka's default" 'change("two minutes").own_names == "delivery.timeout.ms = 120000"'

explain_timeline nomad '{"at": "8s", "do": "disk-stall", "node": "leader"}'
"$program" explain "$folder/case.json" --runs 2 --set 'expect={"terms.begun": "<= 1"}' >"$folder/out"
holds "a change that breaks a passed check says so without -v" advised "Misses terms.begun <= 1"
