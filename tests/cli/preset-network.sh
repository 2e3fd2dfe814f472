# Tests that a preset brings its system's transport, and that round trips take as long as the scenario says.
. tests/cli/lib/claims.sh
cc -shared -fPIC -Iexamples/own-raft -o "$folder/minimal.so" examples/own-raft/minimal.c

# ---- the transport ----

plan idle '{"duration": "3s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}}'
runs_over() # transport, flags
{
    "$program" run "$folder/idle.json" --format json "${@:2}" | jq -e --arg wanted "$1" '.network.transport == $wanted'
}
for preset in $("$program" list presets --format json | jq -r '.[].name | select(. != "paper")'); do
    every_nth_row 5 || continue
    holds "$preset runs over TCP" runs_over tcp --set "cluster.raft.preset=$preset"
done
holds "the paper's Raft exchanges messages" runs_over messages --set cluster.raft.preset=paper
holds "so does a scenario without a preset" runs_over messages --set cluster.raft=null
holds "  even if one node has a real preset" runs_over messages --set cluster.raft=null --set cluster.overrides.n1.preset=etcd
holds "a transport that the scenario names wins" runs_over messages --set network.transport=messages
holds "the user's library keeps messages under a real preset" runs_over messages --backend "$folder/minimal.so"
plan topic '{"duration": "3s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}, "topics": [{"name": "t", "partitions": 1}]}'
"$program" run "$folder/topic.json" --elector examples/own-elector/produce.py --format json >"$folder/out"
holds "  and so does the user's elector" json_has '.network.transport == "messages"'
sed 's/granted\[reply->peer\] = 1/granted[reply->peer + node->granted[reply->peer]] = 1/' examples/own-raft/minimal.c |
    cc -shared -fPIC -Iexamples/own-raft -o "$folder/twice.so" -x c -
expect "a library that counts a duplicated vote twice is caught under a real preset" 3 "$program" sweep \
    tests/mutants/halves-doubled.json --runs 20 --set cluster.raft.preset=etcd --backend "$folder/twice.so"
"$program" new --preset etcd >"$folder/out"
holds "a starter leaves the transport to the preset" json_has '.network.transport == null'

plan lossy '{"duration": "72s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
    "clients": [{"propose": {"every": "100ms"}}], "timeline": [{"at": "10s", "do": "loss", "probability": "25%", "for": "60s"}]}'
expect "etcd does not pass a strict test at 25 % loss" 1 "$program" test "$folder/lossy.json" --strict --runs 3
plan kafka '{"duration": "40s", "cluster": {"nodes": 3, "raft": {"preset": "kraft"}},
    "topics": [{"name": "t", "partitions": 3, "min_insync_replicas": 2}], "clients": [{"produce": {"topic": "t", "every": "100ms"}}],
    "timeline": [{"at": "10s", "for": "25s", "do": "loss", "probability": "2%"}], "objectives": {"client.wait_ms": "<= 2s"}}'
expect "Kafka's producers wait less than 2 s at 2 % loss" 0 "$program" sweep "$folder/kafka.json" --runs 5

# ---- round trips ----

writes_take() # least and most milliseconds, scenario, flags
{
    "$program" run "$folder/$3.json" --format json "${@:4}" |
        jq -e --argjson least "$1" --argjson most "$2" '.metrics["request.latency_ms"].p50 | debug | . >= $least and . <= $most'
}
plan far '{"duration": "10s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}},
    "network": {"links": [{"from": "n1", "to": ["n2", "n3"], "rtt": "100ms"}, {"from": "n2", "to": "n3", "rtt": "100ms"}]},
    "clients": [{"propose": {"every": "200ms", "from": "5s", "ask": "leader"}, "timeout": "5s"}]}'
holds "a link's rtt is a whole round trip" writes_take 100 110 far
holds "  unless the link is meant for one direction" writes_take 50 60 far \
    --set 'network.links[0].both=false' --set 'network.links[1].both=false'
"$program" run "$folder/far.json" --format json >"$folder/out"
holds "  and it needs no note" json_has '.notes == []'

"$program" new --preset etcd --nodes 3 --zones 3 --rtt 100ms >"$folder/zones.json"
beside_leader=(--set 'cluster.overrides={"n2": {"start": "3s"}, "n3": {"start": "never"}}' --set timeline=null --set objectives=null
    --set 'clients=[{"propose": {"every": "200ms", "from": "10s", "ask": "leader"}, "at": "zone:a", "timeout": "5s"}]'
    --set cluster.overrides.n2.election_ticks=100)
for transport in tcp messages; do
    holds "a client in the leader's zone of one node pays only the commit's round trip, over $transport" \
        writes_take 90 125 zones "${beside_leader[@]}" --set "network.transport=$transport"
done

# ---- stored runs ----

expect "a sweep with such links is stored" 0 "$program" sweep "$folder/far.json" --runs 2 --store "$folder/far.db"
holds "  with their directions" test \
    "$(sqlite3 "$folder/far.db" 'SELECT defaults FROM sweep' | jq -r '.["network.links[1].both"]')" = true

# ---- idle connections ----

# Linux needs 745 ms for 1 MB on a path of 100 ms, each time, unless the connection was kept busy.
plan large '{"duration": "45s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}, "network": {"rtt": "100ms"},
    "timeline": [{"at": "20s", "do": "propose", "node": "leader", "size": "1MB"},
                 {"at": "40s", "do": "propose", "node": "leader", "size": "1MB"}]}'
second_write_takes() # least and most ms, flags
{
    "$program" run "$folder/large.json" --format trace "${@:3}" | jq -es --argjson least "$1" --argjson most "$2" '
        map(select(.record == "committed")) | min_by(-.index).at_ns / 1e6 - 40000 | debug |
        . >= $least and . <= $most'
}
small() { echo "clients=[{\"propose\": {\"every\": \"$1\", \"from\": \"19.9s\", \"until\": \"39.95s\"}}]"; }
holds "a large write on an idle connection begins with slow start again" second_write_takes 700 750
beyond_sample || exit 0
holds "  also after small writes with long pauses" second_write_takes 700 750 --set "$(small 2s)"
holds "  but not after frequent ones" second_write_takes 100 300 --set "$(small 100ms)"
holds "  and a pause of one retransmission timeout only halves the window" \
    second_write_takes 200 400 --set 'timeline[0].at=38.9s'
