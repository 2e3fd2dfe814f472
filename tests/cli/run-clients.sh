# Tests the fourth result, which says what clients saw, and that availability leaves out the cold start.
. tests/cli/lib/claims.sh

plan crash '{"duration": "10s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}, "network": {"latency": "1ms"},
 "clients": [{"propose": {"every": "20ms"}, "timeout": "500ms"}], "timeline": [{"at": "5s", "do": "crash", "node": "leader", "for": "2s"}]}'
crash=$folder/crash.json calm=(--set 'timeline=[]')

# ---- the figures ----

expect "a run with a client gives JSON" 0 "$program" run "$crash" --format json
holds "  whose kinds of failure add up to the failed share" json_has '.metrics as $m | $m["request.failed_share"] > 0.01 and
    ([$m | to_entries[] | select(.key | startswith("request.failed.")) | .value] | add) == ($m["request.count"] * $m["request.failed_share"] | round)'
holds "  and whose result has the values of the metrics" json_has '.metrics as $m | .results.clients |
    .requests == $m["request.count"] and .failed_share == $m["request.failed_share"] and .slowest.worst_ms == $m["client.slowest_ms"] and
    .failed.timeout == $m["request.failed.timeout"] and .median.worst_ms > 0 and .p99 == {typical_ms: null, typical_failed: true, worst_ms: null, worst_failed: true}'
count=$(jq '.metrics["request.count"]' "$folder/out") kind=$(jq -r '.results.clients.failed | to_entries | max_by(.value).key' "$folder/out")
"$program" run "$crash" >"$folder/out"
holds "the text has the requests and their main kind of failure" says_like "Clients $count requests; [0-9.]+ % failed \((mainly: )?$kind\)"
holds "  and says why there is no p99" says_like 'latency: median [0-9.]+ ms, no p99 \(over 1 % failed\), slowest [0-9.]+ m?s clients waited up to'
"$program" run "$crash" --set 'timeline=[{"at": "3s", "do": "crash", "node": "all"}]' >"$folder/out"
tells "  or no median" "no median (most failed)"
"$program" run "$crash" --set 'clients[1]={"propose": {"every": "20ms", "until": "4s"}, "timeout": "500ms"}' >"$folder/out"
holds "the share of the worst client is named if it is another" says_like '% failed \([^)]*\); [0-9.]+ % for the worst client'
"$program" run "$crash" --set 'clients=[]' >"$folder/out"
holds "a run without a client has no such result" lacks "Clients"

expect "a calm run meets limits on two percentiles" 0 "$program" run "$crash" "${calm[@]}" --format json \
    --objective 'request.latency_ms.p50<=1s' --objective 'request.latency_ms.p99<=1s' --set 'network.latency={"exponential": "5ms"}'
holds "  which are those of the result" json_has '[.objectives[].value] == [.results.clients | .median.worst_ms, .p99.worst_ms]'

# ---- every command prints the same ----

sweep=(sweep "$crash" --runs 5 --set 'network.latency={"exponential": "2ms"}' --store "$folder/crash.db")
"$program" "${sweep[@]}" >"$folder/out"
holds "a sweep has the typical and the worst run" says_like "Clients [0-9]+ requests per run; .* typical: median .* at worst: median .* client wait: p50"
words=$(sed -n '/^Clients/,/^$/p' "$folder/out" | tr -s ' \n' ' ')
"$program" merge "$folder/crash.db" >"$folder/out"
tells "  and so has its results file" "$words"
"$program" report "$folder/crash.db" --out "$folder/report" >/dev/null 2>&1
holds "  and its report" grep -q "Clients: [0-9]* requests per run; .*no p99" "$folder/report/index.html"
"$program" compare "$crash" --runs 5 --set 'clients[0].timeout=100ms' >"$folder/out"
holds "a comparison has the figures of both sides" says_like \
    "Clients requests per run [0-9]+ [0-9]+ requests failed .* main failure .* median latency .* p99 latency failed, failed .* slowest success .* clients waited"

# ---- one slow node ----

plan slow '{"duration": "8s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}, "network": {"latency": "1ms"}, "sweep": {"seeds": "1..2"},
 "clients": [{"propose": {"every": "100ms"}, "timeout": "5s"}], "objectives": {"client.wait_ms": "<= 500ms"},
 "timeline": [{"at": "4s", "do": "pause", "node": "follower", "for": "900ms"}]}'
hint="add an objective on client.slowest_ms"
for command in run sweep "test --skip standard-faults"; do
    # shellcheck disable=SC2086 # the command has several words
    expect "${command%% *} meets a limit on the wait although one node is slow" 0 "$program" $command "$folder/slow.json"
    tells "  and names the metric that limits that node" "a successful request took" "$hint"
done
expect "that metric is missed" 1 "$program" run "$folder/slow.json" --objective 'client.slowest_ms<=500ms'
holds "  and not suggested again" lacks "$hint"
for limit in 10ms 2s; do
    "$program" run "$folder/slow.json" --objective "client.wait_ms<=$limit" >"$folder/out"
    holds "nor is it beside a limit of $limit, which is missed or has room for the slow request" lacks "$hint"
done

# ---- no fault excuses a wait ----

plan far '{"duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}, "clients": [{"propose": {"every": "100ms"}}],
 "network": {"latency": "1ms", "links": [{"from": "n3", "rtt": "1200ms"}]}}'
for timeline in '' '{"at": "0s", "do": "loss", "probability": "1%"}'; do
    "$program" run "$folder/far.json" --set "timeline=[$timeline]" --format json >"$folder/out"
    holds "one slow site shows in the slowest request, and not in the wait${timeline:+, also with packet loss}" \
        json_has '.metrics | .["client.slowest_ms"] > 1200 and .["client.wait_ms"] < 500'
done
for seconds in 25 40; do
    "$program" run "$folder/slow.json" --set cluster.raft.preset=vault --set 'clients[0].timeout=60s' --set duration=16s \
        --set "timeline=[{\"at\": \"15s\", \"do\": \"pause\", \"node\": \"follower\", \"for\": \"${seconds}s\"}]" \
        --set 'clients[0].propose.ask=any' --format json >"$folder/out"
    holds "so does a follower that pauses for $seconds s" json_has ".metrics | .[\"client.slowest_ms\"] > ${seconds}e3 - 1000 and .[\"client.wait_ms\"] < 500"
done
plan zone '{"duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "kraft"}}, "network": {"latency": "1ms"},
 "topics": [{"name": "t", "partitions": 3}], "timeline": [{"at": "5s", "do": "delay", "from": "n3", "both": true, "add": "200ms"}],
 "clients": [{"produce": {"topic": "t", "every": "20ms"}}, {"consume": {"topic": "t", "group": "g"}}]}'
plan zones '{"seed": 4, "duration": "40s", "network": {"latency": "1ms"}, "objectives": {"client.wait_ms": "<= 10s"},
 "cluster": {"nodes": ["b1", "b2", "b3", "b4", "b5", "b6", "c1", "c2", "c3"], "controllers": ["c1", "c2", "c3"],
             "zones": ["a", "b", "c"], "raft": {"preset": "kraft"}},
 "topics": [{"name": "orders", "partitions": 12, "replication_factor": 3, "min.insync.replicas": 2}],
 "clients": [{"produce": {"topic": "orders", "every": {"exponential": "20ms"}, "acks": "all"}}],
 "timeline": [{"at": "10s", "do": "delay", "to": "zone:c", "both": true, "add": "200ms"}]}'
expect "writes that are still in flight to a slow zone at the end are no failure" 0 "$program" run "$folder/zones.json"
"$program" run "$folder/zone.json" >"$folder/out"
holds "a consumer's cold start is not called a producer's" lacks "producers waited"

"$program" run "$folder/zone.json" --set 'topics[0]={"name": "t", "partitions": 1, "replication_factor": 1}' --set duration=9s \
    --set 'clients=[{"produce": {"topic": "t", "every": "100ms", "acks": 0}}]' \
    --set 'timeline=[{"at": "7s", "do": "crash", "node": "partition-leader:t/0"}]' >"$folder/out"
holds "records that are never stored are counted as unfinished" says_like "none failed; [0-9]+ more were unfinished at the end"

# ---- availability ----

expect "a cluster without a fault is always available" 0 "$program" sweep "$crash" "${calm[@]}" --runs 5 --objective 'availability>=100%'
expect "a long cold start does not dilute an outage" 0 "$program" run "$crash" --set duration=30s --set cluster.startup=20s --format json \
    --set 'timeline=[{"at": "25s", "do": "pause", "node": "all", "for": "4s"}]'
holds "  so that 4 s of the last 10 s are over 40 %" json_has '.metrics.availability | . > 0.3 and . < 0.6'
expect "one whose first leader comes after the duration never is" 0 "$program" run "$crash" "${calm[@]}" --set 'clients=[]' \
    --set duration=20ms --set 'expect={"availability": "== 0", "leaders.count": "== 1"}'
