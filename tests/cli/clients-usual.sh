# Tests that a real system's preset brings its usual client, and that clients are independent.
. tests/cli/lib/claims.sh

plan power '{"duration": "120s", "cluster": {"nodes": 3, "raft": {"preset": "kubespray"}},
    "clients": [{"propose": {"every": "100ms", "from": "30s"}}],
    "timeline": [{"at": "33s", "do": "crash", "node": "follower", "power": true, "for": "70s"}]}'
plan brief '{"duration": "14s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
    "timeline": [{"at": "6s", "do": "crash", "node": "leader", "power": true, "for": "7s"}]}'

# ---- the usual client ----

# Prints the trace hash of a brief power loss. Arguments: preset, client, flags.
hash_of()
{
    "$program" run "$folder/brief.json" --format json --set "cluster.raft.preset=$1" --set "clients=[$2]" "${@:3}" |
        jq -e .trace_hash
}
# Checks that two clients give the same run. Arguments: claim, preset, client, other client, flags.
same() { holds "$1" test "$(hash_of "$2" "$3" "${@:5}")" = "$(hash_of "$2" "$4" "${@:5}" || echo none)"; }
plain='"propose": {"every": "200ms"}'
any='"propose": {"every": "200ms", "ask": "any"}'
leader='"propose": {"every": "200ms", "ask": "leader"}'

same "a plain client of etcd is clientv3" etcd-3.6 "{$plain}" "{$any, \"timeout\": \"5s\", \"reconnect\": \"1s\"}"
same "  also if it reads" etcd-3.6 '{"read": {"every": "200ms"}}' \
    '{"read": {"every": "200ms", "ask": "any"}, "timeout": "5s", "reconnect": "1s"}'
same "  and its own keys win" etcd-3.6 "{$plain, \"timeout\": \"2s\", \"reconnect\": \"0s\"}" \
    "{$any, \"timeout\": \"2s\", \"reconnect\": \"0s\"}"
same "  and it has all endpoints, wherever it is" etcd-3.6 "{$plain, \"at\": \"n1\"}" \
    "{$any, \"at\": \"n1\", \"endpoints\": [\"n1\", \"n2\", \"n3\"], \"timeout\": \"5s\", \"reconnect\": \"1s\"}"
same "  and it follows the leader if followers refuse writes" etcd-3.6 "{$plain}" \
    "{$leader, \"timeout\": \"5s\", \"reconnect\": \"1s\"}" --set cluster.raft.followers=refuse
same "Consul's servers hold a plain client's requests" consul "{$plain}" \
    "{$any, \"timeout\": \"5s\", \"reconnect\": \"0s\", \"hold\": \"7s\"}"
same "a client of Vault may give only its number of retries" vault "{$plain, \"retries\": 1}" \
    "{$any, \"timeout\": \"60s\", \"reconnect\": \"0s\", \"retries\": 1, \"retry_after\": {\"uniform\": [\"1s\", \"1.5s\"]}}"
same "other systems get the generic client" dqlite "{$plain}" \
    "{$leader, \"timeout\": \"5s\", \"reconnect\": \"0s\", \"retry_after\": \"25ms\"}"
same "the paper's preset has no usual client" paper "{$plain}" "{$leader}"
"$program" run "$folder/brief.json" --format json --set "clients=[{$leader}]" >"$folder/out"
holds "a client that says whom to ask needs no replies" json_has '.metrics | ."command.acked" == null and ."request.count" > 0'

"$program" run "$folder/brief.json" -v --set "clients=[{$plain}]" >"$folder/out"
tells "run -v names the usual client" "1 client based on etcd's clientv3"

client_of_new() { "$program" new "$@" | jq -c '.clients[0] | [keys, (.propose | keys)]'; }
holds "new repeats none of the client's defaults" test "$(client_of_new --preset vault)" = '[["propose"],["every"]]'
holds "  but writes another deadline" \
    test "$(client_of_new --preset vault --client-timeout 5s)" = '[["propose","timeout"],["every"]]'
same "  and --client leader keeps the other keys" nomad "$("$program" new --preset nomad --client leader | jq -c '.clients[0]')" \
    '{"propose": {"every": "100ms", "ask": "leader"}, "timeout": "5s", "reconnect": "0s", "hold": "5s"}'

# Prints how many recorded cases have a simulated share of failed requests within five points of the real median.
cases_that_agree()
{
    local preset fault
    for preset in etcd-3.6 nomad; do
        for fault in 'crash:"do": "crash", "node": "leader"' 'power:"do": "crash", "node": "leader", "power": true' \
            'pause:"do": "pause", "node": "leader"' 'partition:"do": "isolate", "node": "leader"' \
            'rejoin:"do": "isolate", "node": "follower"'; do
            plan recorded '{"duration": "100s", "cluster": {"nodes": 3, "raft": {"preset": "'$preset'"}},
                "clients": [{"propose": {"every": "100ms", "from": "10s"}}],
                "timeline": [{"at": "16s", '"${fault#*:}"', "for": "60s"}]}'
            "$program" run "$folder/recorded.json" --format json | jq --argjson real \
                "$(grep "^$preset/${fault%%:*}," reports/data/clients.csv | cut -d, -f5 | sort -n | sed -n 3p)" \
                '.metrics."client.failed_share" - $real | fabs <= 0.05'
        done
    done | grep -c true
}
holds "a plain client fails as often as the real one in 9 of 10 recorded cases" test "$(cases_that_agree)" -ge 9

# ---- the keepalive ----

# Checks the percentage of failed requests. Arguments: claim, least, most, flags.
fails()
{
    "$program" run "$folder/power.json" --format json "${@:4}" | jq '.metrics."client.failed_share" * 100' >"$folder/out"
    holds "$1" jq -en "input | ., (. >= $2 and . <= $3)" "$folder/out"
}
paused=(--set 'timeline[0].do=pause' --set 'timeline[0].power=null')

# Real clientv3 with kube-apiserver's keepalive: 3.9 % and 14.8 %. Without one: 32.3 %.
fails "kube-apiserver leaves a machine without power after 10 s" 3.5 4.3
fails "  also without TCP" 3.5 4.3 --set network.transport=messages
fails "  and a paused process after 40 s" 14.3 15.3 "${paused[@]}"
fails "  and so does a client that asks any node" 3.5 4.3 --set 'clients[0].propose.ask=any' --set 'clients[0].timeout=5s'
fails "a keepalive of 0s turns that off" 31 34 --set 'clients[0].keepalive=0s'
fails "plain etcd's client has none" 30 34 --set cluster.raft.preset=etcd-3.6
fails "  unless it is given one" 6.5 7.5 --set cluster.raft.preset=etcd-3.6 "${paused[@]}" \
    --set 'clients[0].keepalive=15s' --set 'clients[0].keepalive_timeout=4s'
fails "without one, TCP gives up a dead machine after 15 minutes" 15 16.5 --set cluster.raft.preset=etcd-3.6 \
    --set cluster.raft.tick=1s --set duration=2000s --set 'timeline[0].for=null' --set 'clients[0].propose.every=2s'

"$program" run "$folder/power.json" --format trace "${paused[@]}" --set 'timeline[0].node=n3' --set 'timeline[0].for=50s' \
    --set 'clients[0].propose.every=1s' --set 'clients[0].timeout=100s' | grep '"answered"' >"$folder/out"
holds "the requests on a connection fail when its ping times out" jq -es \
    'map(select(.outcome == "unknown" and .from == null).at_ns / 1e9) | length > 10 and min >= 70 and max < 74' "$folder/out"
holds "  and the client returns when the node resumes" jq -es \
    'map(select(.from == "n3" and .outcome == "ok" and .at_ns > 34e9).at_ns / 1e9) | min > 83 and min < 88' "$folder/out"

refused "a keepalive's timeout needs a keepalive" 'requires "keepalive"' \
    run "$folder/brief.json" --set "clients=[{$plain, \"keepalive_timeout\": \"1s\"}]"
refused "a keepalive cannot be tiny" "at least 10" run "$folder/power.json" --set 'clients[0].keepalive=1ns'

# ---- several clients ----

plan delayed '{"duration": "40s", "cluster": {"nodes": 3, "raft": {"election_timeout": ["3s", "6s"], "heartbeat": "300ms"}},
    "clients": [{"propose": {"every": "100ms", "from": "15s"}}],
    "timeline": [{"at": "20s", "do": "delay", "add": "600ms", "for": "10s"}]}'
slow_writer=(--set 'clients[1]={"propose": {"every": "1s", "from": "15s"}, "timeout": "30s"}')
"$program" run "$folder/delayed.json" --format json "${slow_writer[@]}" >"$folder/out"
holds "a client's timeout gives another client no deadline" json_has '.metrics."client.failed_share" == 0 and .harms == []'
"$program" run "$folder/delayed.json" --format json --set 'clients[1]={"read": {"every": "1s", "from": "31s"}}' >"$folder/out"
holds "  and neither do its reads" json_has '.metrics."command.unknown" == 0 and .harms == []'
"$program" run "$folder/delayed.json" --format json "${slow_writer[@]}" --set 'clients[0].expires_after=1s' >"$folder/out"
holds "  but expires_after does" json_has '.metrics."client.failed_share" > 0.3'

# Prints the figures of a leader's slow disk. Arguments: client, flags.
slow_disk()
{
    "$program" run "$folder/brief.json" --format json --set "clients=[$1]" "${@:2}" \
        --set 'timeline=[{"at": "3s", "do": "disk-slow", "node": "leader", "fsync": "900ms", "for": "7s"}]' |
        jq -ec '[.metrics.failover_ms, .metrics."client.wait_ms", [.harms[].name]]'
}
last_read=(--set 'clients[1]={"read": {"every": "1s", "from": "13999ms"}}')
holds "a read at the end of a run changes nothing before it" \
    test "$(slow_disk "{$plain}")" = "$(slow_disk "{$plain}" "${last_read[@]}")"
holds "  also if the writer needs no replies" test "$(slow_disk "{$leader}")" = "$(slow_disk "{$leader}" "${last_read[@]}")"
