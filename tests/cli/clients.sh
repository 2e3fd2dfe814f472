# Tests how Raft clients choose nodes and retry, and which of their failures are the cluster's.
. tests/cli/lib/claims.sh

# Runs three nodes for 100 s, and checks a jq condition on the results.
# Arguments: test name, condition, preset, the client's keys, timeline, flags.
check()
{
    plan case '{"duration": "100s", "cluster": {"nodes": 3, "raft": {"preset": "'"$3"'"}}, "disk": {"fsync": "2ms"},
        "network": {"transport": "tcp", "latency": "1ms"}, "clients": [{'"$4"'}], "timeline": ['"$5"']}'
    "$program" run "$folder/case.json" --format json "${@:6}" | jq -c '{harms: [.harms[].name]} + (.metrics |
        {wait: .["client.wait_ms"], outage: .["client.outage_ms"], failed: .["client.failed_share"], slowest: .["client.slowest_ms"]})' >"$folder/out"
    holds "$1" jq -en "input | ., ($2)" "$folder/out"
}
# Prints a fault that begins at 20 s. Arguments: action, node, length, more keys. With seed 1, n3 leads.
fault() { echo '{"at": "20s", "do": "'"$1"'", "node": "'"$2"'", "for": "'"${3:-60s}"'"'"${4:+, $4}"'}'; }
writes='"propose": {"every": "100ms", "from": "15s", "ask": "any"}'
rotates=$writes', "timeout": "5s"'
grpc=$rotates', "reconnect": "1s"'

# ---- choosing a node ----
check "a rotating client fails at a crashed follower" '.failed > 0.2' etcd-3.6 "$rotates" "$(fault crash n1)"
check "with reconnect, it skips that follower" '.failed == 0' etcd-3.6 "$grpc" "$(fault crash n1)"
check "so do its reads" '.failed == 0' etcd-3.6 "${grpc/propose/read}" "$(fault crash n1)"
check "a kept connection stays silent after a power loss has ended" '.failed > 0.3 and .harms == []' \
    etcd-3.6 "$grpc" "$(fault crash n1 60s '"power": true')"
check "a client with one endpoint uses no other" '.failed == 0' etcd-3.6 "$grpc"', "endpoints": "n2"' "$(fault pause n1)"
check "a request waits for the second redial" '.failed == 0 and .wait > 2280 and .wait < 3100' \
    etcd-3.6 "$grpc"', "endpoints": "n1"' "$(fault crash n1 1200ms)"
check "a node that the operator removed is no longer asked" '.failed < 0.03' etcd-3.6 "$grpc" \
    "$(fault pause n1)"', {"at": "25s", "do": "remove-node", "node": "n1"}'

# ---- retries ----
retries=$rotates', "retry_after": "25ms"'
check "retries bridge a failover" '.failed == 0 and .slowest > 1000' hashicorp "$retries" "$(fault crash leader)"
check "their number can be limited" '.failed > 0' hashicorp "$retries"', "retries": 2' "$(fault crash leader)"
check "they end at the deadline" '.failed > 0.5 and .slowest <= 5000' hashicorp "$retries" "$(fault crash all)"
check "an unanswered request is not retried" '.failed > 0.2' etcd-3.6 "$retries" "$(fault pause n1)"
check "a node without a leader refuses at once" '.slowest < 1000' nomad "$rotates" "$(fault isolate n1 10s)"
check "with hold, it waits for a leader" '.slowest > 4000' nomad "$rotates"', "hold": "5s"' "$(fault isolate n1 10s)"
check "Vault's forwarded requests hang until its keepalive expires, and their retries take longer" '.wait > 30000 and .wait < 32000 and .slowest > 50000' \
    vault "$writes"', "timeout": "60s", "retry_after": "1s"' "$(fault pause leader)"

# ---- idle time ----
slow='"propose": {"every": "10s", "from": "5s", "ask": "leader"}'
check "the pause after a refused request is no wait" '.failed > 0 and .wait < 100' \
    etcd-3.6 "$slow"', "timeout": "2s"' "$(fault crash leader)"
check "nor is the pause after a lost command" '.wait < 3000' \
    etcd-3.6 '"propose": {"every": "10s", "from": "100ms", "ask": "leader"}' "$(fault isolate leader 5s)"
check "pauses between failed requests count" '.wait >= 50000 and .wait < 51000' \
    etcd-3.6 "$slow"', "timeout": "2s"' "$(fault crash all)"
check "a failover just after the cold start is a wait" '.wait > 150' paper '"propose": {"every": "100ms"}, "timeout": "1s"' \
    '{"when": {"record": "serving"}, "after": "300ms", "do": "crash", "node": "leader"}'

# ---- requests to a faulty node ----
for action in pause isolate disk-stall; do
    for node in leader follower; do
        check "$action of a $node fails requests, without a harm or a long wait" \
            '.failed > 0.2 and .wait < 3000 and .slowest > 4000 and .harms == []' etcd-3.6 "$grpc" "$(fault $action $node)"
    done
done
expect "they meet an objective on waits" 0 "$program" run "$folder/case.json" --strict --objective 'client.wait_ms<=1s'
expect "they miss an objective on requests" 1 "$program" sweep "$folder/case.json" --runs 20 --objective 'request.latency_ms.p99<=1s'
check "a client of only that node is not served" '.wait > 59000 and .harms == ["client-outage", "not-survived"]' \
    etcd-3.6 "$grpc"', "endpoints": "n1"' "$(fault isolate n1)"
check "the same holds if the node never returns" '.wait > 79000 and (.harms | index("clients-unserved"))' \
    etcd-3.6 "$grpc"', "endpoints": "n1"' '{"at": "20s", "do": "crash", "node": "n1"}'
check "a client beside that node is harmed" '.harms != []' etcd-3.6 "$grpc"', "at": "n1"' "$(fault isolate n1)"
check "a leader that no follower can forward to is a harm" '.harms == ["requests-failed"]' etcd-3.6 "$grpc" \
    '{"at": "20s", "for": "60s", "do": "drop", "kinds": ["propose"], "to": "leader"}'
check "a faulty node does not hide the failures of the others" '.harms | index("client-outage")' etcd-3.6 "$grpc" \
    "$(fault pause n1), $(fault apply-stall all)"
check "nor their refusals" '.harms == ["requests-failed"]' logcabin "$rotates" '{"at": "15s", "do": "crash", "node": "follower"}'
check "nor frequent failovers" '.harms | index("client-outage")' etcd-3.6 "$grpc" "" \
    --set 'chaos=[{"every": "5s", "from": "15s", "do": "pause", "node": "leader", "for": "3s"}]'
check "nor a slow leader" '.harms != []' etcd-3.6 "$grpc"', "endpoints": "n1"' \
    "$(fault disk-slow n3 60s '"fsync": "700ms"'), $(fault disk-slow n1 60s '"fsync": "3ms"')"
check "a client that follows the leader is harmed while it waits for the old one" '.harms != []' \
    etcd-3.6 '"propose": {"every": "100ms", "ask": "leader"}, "timeout": "40s"' "$(fault pause leader)"
check "so is one that does not redial a healthy node" '.harms | index("clients-unserved")' \
    etcd-3.6 "$rotates"', "reconnect": "1h"' "$(fault crash all 1s)" --set duration=400s
check "a command to the crashed leader begins a wait" '.wait > 800' etcd-3.6 '"propose": {"every": "10s", "from": "10ms", "ask": "leader"}' "$(fault crash leader)"

# ---- mistakes ----
refused "retries need a delay" 'requires "retry_after"' run "$folder/case.json" --set 'clients[0].retries=2'
refused "that delay cannot be 0" 'at least 1ms' run "$folder/case.json" --set 'clients[0].retry_after=0s'
refused "an endpoint must exist" n9 run "$folder/case.json" --set 'clients[0].endpoints=n9'
refused "--client lists its choices" 'rotate, one or leader' new --preset etcd --client all
refused "--client is not for Kafka" 'does not apply to brokers' new --preset kraft --client one
refused "--client needs a preset" 'needs --preset' test "$folder/case.json" --client one

# ---- the standard faults ----
expect "the table takes the client's flags" 0 "$program" test --preset etcd --runs 1 --client leader --client-timeout 2s
tells "and names the client" "etcd's clientv3, following the leader (--client), with a deadline of 2 s"
expect "a deadline that no request can meet is no weakness of the system" 1 "$program" test --preset etcd --runs 1 --only crash --client-timeout 1ms
expect "a client with one endpoint fails" 1 "$program" test --preset etcd --runs 1 --zones 3 --only zone:a --client one
tells "  because it is not served" "the client was not served"
