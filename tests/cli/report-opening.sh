# A page of many runs opens with the chart of what decided its verdict.
. tests/cli/lib/claims.sh

cat >"$folder/raft.json" <<'JSON'
{"duration": "15s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}},
 "clients": [{"propose": {"every": "100ms"}}],
 "timeline": [{"at": "5s", "do": "crash", "node": "leader"}]}
JSON
cat >"$folder/kafka.json" <<'JSON'
{"duration": "45s", "cluster": {"nodes": 3, "raft": {"preset": "kafka"}},
 "topics": [{"name": "orders", "partitions": 3, "replication_factor": 3}],
 "clients": [{"produce": {"topic": "orders", "every": "200ms", "acks": 1}}],
 "timeline": [{"at": "10s", "do": "isolate", "node": "partition-leader:orders/0", "for": "20s"}]}
JSON

page() { rm -rf "$folder/page" && "$program" "$@" --out "$folder/page" >"$folder/out" 2>&1; }
charts() { grep -o 'href="\./[^"]*\.svg' "$folder/page/index.html" | sed 's|.*/||; s|\.svg||'; }
opens_with() # chart, then words that it has
{
    local chart=$1 words
    shift
    for words; do grep -qF -- "$words" "$folder/page/$chart.gp" || return 1; done
    [ "$(charts | sed -n 1p)" = "$chart" ]
}

states_one_value() # the page's sentence, then words of the chart that is only saved
{
    local words
    for words in "${@:2}"; do grep -qF -- "$words" "$folder/page/verdict.gp" || return 1; done
    grep -qF -- "$1" "$folder/page/index.html" && ! charts | grep -qx verdict
}

page report "$folder/raft.json" --runs 3 --objective 'failover_ms<=9s'
holds "a passing report draws its limit on the distribution" opens_with distribution '9s: met'
holds "  and shows those times once" test "$(charts | grep -cE 'verdict|distribution|histogram|objectives')" = 1
holds "  but saves the other charts" test -s "$folder/page/objectives.svg" -a -s "$folder/page/histogram.svg"
holds "  and dashes the curve that lies on top" grep -q 'with lines .* dt (' "$folder/page/distribution.gp"
page report "$folder/raft.json" --runs 3 --objective 'failover_ms<=9s' --objective 'client.wait_ms<=100ms'
holds "a missed objective opens the report" opens_with verdict 'client wait per run (' '100ms: missed'
page report "$folder/raft.json" --runs 3 --set 'expect={"terms.begun": "<= 1"}'
holds "a failed check with one value is a sentence" states_one_value 'terms.begun was 2' 'terms per run' 'limit <= 1' 'p50 2'
holds "  whose metric the head explains, without repeating its name" grep -qF '<dt>metric</dt> <dd>terms in which' "$folder/page/index.html"
holds "  and has the first card" grep -qzP '(?s)class="tiles".{1,80}Check.{1,80}terms.begun.{1,80}3 of 3 runs' "$folder/page/index.html"
page report "$folder/raft.json" --runs 3 --set 'sweep.expect={"failover.total_ms.count": "<= 1"}'
holds "a limit on a count is not drawn among times" states_one_value 'failover.total_ms.count' boxxyerror 'limit <= 1'
page report "$folder/raft.json" --runs 2 --set cluster.nodes=2 --set 'expect={"failover.total_ms": "<= 1s"}'
holds "the length of an unfinished failover is marked as a lower bound" states_one_value 'or more if it had not ended' 'max at least'
# Records come at random times, so the runs lose different numbers. Nearly equal numbers would get a sentence instead.
page report "$folder/kafka.json" --runs 2 --set 'clients[0].produce.every={"exponential": "200ms"}'
holds "lost records open the report" opens_with verdict 'lost writes per run'
holds "  whose chart of epochs names the controller" grep -q 'over time: controller' "$folder/page/terms.gp"
page report "$folder/kafka.json" --runs 2 --set cluster.raft.preset=chronik --set elector.rules=chronik-2.2.3 \
    --set 'timeline=[]' --set 'clients=[]' --set duration=90s
holds "churn of partitions is not drawn as Raft's" states_one_value 'that the controller decided: ' 'partition elections per run'
page report "$folder/kafka.json" --runs 2 --set 'clients[0].produce.acks=all' --set duration=60s --set 'topics[0].unclean_leader_election=true' \
    --set cluster.raft.pre_vote=false --set 'timeline=[{"at": "15s", "do": "disk-stall", "node": "partition-leader:orders/0", "for": "35s"}]'
holds "nor is a partition's outage" states_one_value 'its leader waited for followers: ' 'longest outage of a partition per run (s)'
holds "  and the head names the risky settings" grep -qz 'no pre-vote;.*unclean elections for' "$folder/page/index.html"

"$program" baseline save "$folder/raft.json" --runs 30 >"$folder/out"
page test "$folder/raft.json" --runs 30 --set election-timeout=1500
holds "a failed baseline draws the deciding metric of both sides" opens_with baseline-1 'client wait' 'baseline p50' 'now p50'
"$program" baseline save "$folder/raft.json" --runs 3 >"$folder/out" 2>&1
page test "$folder/raft.json" --set seed=1 --set 'clients[0].timeout=2s' --set election-timeout=3000
holds "without a sweep, the table says that its figures are of one run" grep -q 'are from one run' "$folder/page/index.html"
holds "  and the head gives the client's timeout" grep -q 'clients with a timeout of 2 s' "$folder/page/index.html"

echo 'election-timeout: 1000' >"$folder/old.yaml"
echo 'election-timeout: 3000' >"$folder/new.yaml"
page compare --preset etcd-3.6 --nodes 3 --settings "$folder/old.yaml" --settings "$folder/new.yaml" --only crash --runs 8
holds "a fault that got slower is drawn first" opens_with change 'Leader crashes'
holds "  and its wait, which decided, is drawn as failed" grep -qF '"B fails on this wait"' "$folder/page/waits.dat"
holds "  and has the first card" grep -qzP '(?s)class="tiles".{1,80}Client wait' "$folder/page/index.html"
holds "  and the head says which file is A" grep -qE '<dd>.*A is .*old.yaml, and B is .*new.yaml' "$folder/page/index.html"
holds "  and the page gives the fault's reason, and says what PASS means" \
    grep -qzP '(?s)Why the change does not pass.*leader crashes:.*client wait.*judge one cluster' "$folder/page/index.html"
holds "  and its bar gives the old wait" grep -qzP '(?s)\(A had .*thin bar: A' "$folder/page/waits.dat"
holds "  and the cards are that fault's" grep -qF 'B is worse under 1 fault. The cards are for &quot;leader crashes' "$folder/page/index.html"
echo 'storage "raft" { performance_multiplier = 1 }' >"$folder/old.hcl"
sed 's/1/8/' "$folder/old.hcl" >"$folder/new.hcl"
page compare --preset vault --nodes 3 --settings "$folder/old.hcl" --settings "$folder/new.hcl" --only power --runs 8
holds "a slower failover has the first card" grep -qzP '(?s)class="tiles".{1,80}Failover' "$folder/page/index.html"
holds "a wait that did not decide is drawn neither as failed nor as passed" \
    eval 'judged FAIL "failover" && grep -qF \"B\" "$folder/page/waits.dat" && ! grep -qE "passes|fails" "$folder/page/waits.dat"'
page test --preset kraft --quick --only crash,power --objective 'client.wait_ms<=5s'
holds "the verdict names the fault that misses the objective by most" judged FAIL "Broker loses power"
holds "  and does not list the lesser miss again" lacks "FAIL broker crashes:"
page test --preset kraft --quick --only crash,power,hung-disk --objective 'client.wait_ms<=5s'
holds "a wait that lasts until the repair has a bar too" test "$(grep -cE '^0( [0-9.]+){3}$' "$folder/page/objective-1.dat")" = 3
tells "  and a note on several faults quotes the worst" "broker loses power (and 1 more fault)"
