# Tests the table that `compare` prints for several designs of a cluster.
. tests/cli/lib/claims.sh

regions() { "$program" compare --preset etcd-3.6 --zones us,eu,ap --rtt 70ms,190ms,120ms --jobs 1 "$@"; }
four_layouts() { regions --nodes 1+1+1 --nodes 2+2+1 --nodes 2+1 --nodes 2+2 "$@"; }
row_is() # name, the states of its cells
{
    # shellcheck disable=SC2016  # these are variables of jq
    json_has '[.rows[] | select(.name == $row).cells[].state] | join(" ") == $states' --arg row "$1" --arg states "$2"
}

# ---- four layouts of etcd ----

expect "repeated flags give a table of designs" 0 four_layouts --quick --only 'crash,power,two-nodes,maintenance,zone,cut:us:eu' \
    --format json --summary "$folder/summary.md"
holds "  2+1 and 2+2 stop without us" row_is site:us "serves serves down down"
holds "  2+2 also stops without eu" row_is site:eu "serves serves serves down"
holds "  a design is not tested in a site that it leaves empty" row_is site:ap "serves serves absent absent"
holds "  only 2+2+1 survives two nodes down" row_is two-nodes "down serves down down"
holds "  and a failure during maintenance" row_is maintenance "down serves down down"
holds "  a cut stops the clients of one site, or of both halves of 2+2" row_is cut:us:eu "sites_down sites_down sites_down down"
holds "  the verdict is the trade-off, and no design is best" json_has '.schema == "raftsim-designs/1" and .best == null and
    [.verdict[0, 2, 3]] == ["1+1+1 is the smallest design that survives the loss of any site.",
        "2+2+1 also survives two nodes down, and needs two more machines.",
        "Of the chosen faults, 2+2 survives no more than 2+1, and needs one more machine."]'
holds "  and it says that faults were left out" json_has '.verdict[1] == "This verdict covers only the chosen faults."'
holds "  similar faults share a row" json_has '.folded_rows[0].title == "the leader fails (2 ways)"'
holds "  the summary has the table in Markdown" grep -qF '| two nodes fail | DOWN |' "$folder/summary.md"
cp "$folder/out" "$folder/four.json"
latency_follows_round_trips()
{
    python3 - "$folder/four.json" <<'PYTHON'
import json, sys
trips = {frozenset(pair.split()): ms for pair, ms in [("us eu", 70), ("us ap", 190), ("eu ap", 120)]}
def trip(one, other):
    return trips.get(frozenset([one, other]), 0.5)
checked = 0
for design in json.load(open(sys.argv[1]))["designs"]:
    voters = [site["name"] for site in design["sites"] for _ in range(site["nodes"])]
    for client in design["write_latency"]:
        for one in client["by_leader"]:
            to_quorum = sorted(trip(one["leader"], voter) for voter in voters)[len(voters) // 2]
            wanted = trip(client["from"], one["leader"]) + to_quorum
            assert abs(one["ms"] - wanted) <= max(5, 0.15 * wanted), (design["name"], client["from"], one, wanted)
            checked += 1
assert checked == 9 + 9 + 4 + 4, checked
PYTHON
}
holds "a write takes the round trip to the leader, plus the leader's to its quorum" latency_follows_round_trips
expect "a cell's command explains its run" 0 sh -c "$(jq -r '.rows[] | select(.name == "site:us").cells[2].command' "$folder/four.json")"
tells "  which lost its quorum" "A quorum needs 2 of 3 voters"

if beyond_sample; then
    expect "four designs are compared under every fault" 0 four_layouts --runs 2
    holds "  in 80 columns" fits "$folder/out"
    tells "  with folded rows" "the leader fails (5 ways)" "two sites are cut apart" "the worst of 7 other faults" "No design lost data under these faults." \
        '"1 site DOWN", or a site'"'s name: only the clients there cannot write."
fi

# ---- the verdict ----

sizes() { "$program" compare --preset etcd-3.6 --quick --jobs 1 "$@"; }
sizes --nodes 3 --nodes 5 --only crash,full-restart >"$folder/out" 2>&1
tells "a note says why every design is down when all nodes restart" "No cluster can write while all its nodes are down"
expect "a design with a longer timeout is compared" 0 sizes --election-timeout 5000 --election-timeout 1000 --only crash
tells "  the other is best, because it is no worse in any row" "election-timeout 5000 1000" "B is best"
expect "two equal designs are compared" 0 sizes --nodes 3 --nodes 3 --only crash
tells "  and neither is best" "The designs differ by less than 20 % in every row."
expect "designs with similar timeouts are compared" 0 sizes --heartbeat-interval 500 --election-timeout 5000 \
    --heartbeat-interval 550 --election-timeout 5500 --only crash
tells "  a tenth more wait is no difference" "The designs differ by less than 20 % in every row."
expect "designs at two distances are compared" 0 sizes --rtt 2ms --rtt 10ms --only crash
tells "  slower writes alone make a design worse" "A is best"
expect "three nodes and five are compared" 0 sizes --nodes 3 --nodes 5 --only two-nodes
holds "  five are not best, because they need more machines" lacks "is best"
expect "designs are compared on three seeds" 0 "$program" compare --preset etcd-3.6 --nodes 3 --nodes 5 --only crash,one-way --runs 3 \
    --jobs 1 --format json
holds "  a folded row shows its longest wait" json_has \
    '.folded_rows[0].cells[0].wait_ms > ([.rows[].cells[0].wait_ms] | min)'
median=$(jq '.rows[0].cells[0].wait_ms' "$folder/out")
expect "a cell's run can be repeated" 0 sh -c "$(jq -r '.rows[0].cells[0].command | sub(" explain "; " run ")' "$folder/out") --format json"
holds "  and is worse than the median" json_has ".results.failover.client_wait.longest_ms > $median + 1"
expect "an objective is judged for each design" 0 sizes --nodes 2+2+1 --nodes 2+1 --nodes 1+1+1 --only site:a,two-nodes \
    --objective 'client.wait_ms<=10s'
tells "  it covers a lost site, but not two nodes down" "1+1+1 is the smallest design that meets the objective." \
    '2+1 misses it under "site a is lost"' "The objective does not cover two nodes down."
tells "  the legend explains a single latency" "WRITE LATENCY (median)" "A single write latency is for the slowest placement"
expect "faults are chosen that only the largest design survives" 0 sizes --nodes 3 --nodes 4 --nodes 5 --only maintenance,two-nodes
holds "  which the headline says" says_like '^Only 5 nodes survives the chosen faults\.'
expect "a site is chosen that one design leaves empty" 0 sizes --nodes 1+1+1 --nodes 2+1 --only site:c
tells "  which does that design no harm" "Every design survives the chosen faults." "A dash means that the row does not apply"
expect "the comparison fails if no design meets the objective" 1 sizes --nodes 1 --nodes 2 --only crash --objective 'client.wait_ms<=10s'
tells "  and says so" "No design meets the objective."
expect "a design with ephemeral disks is compared" 0 sizes --storage ephemeral --storage persistent --only crash,lost-disks
tells "  lost data follows the design to choose" \
    'B is the only design that survives the loss of a node and loses no data. A loses data under "pods lose their disks".' "LOSES DATA" "B is best"
expect "a design without sites is compared with one that has some" 0 sizes --nodes 3 --nodes 2+2+1 --only site:a \
    --objective 'client.wait_ms<=10s'
tells "  it is not known to meet the objective" "2+2+1 is the smallest design that meets the objective." "3 nodes is undecided"
expect "a design whose voters fail together is compared" 0 sizes --together 2 --together 1 --only crash,together
tells "  it is worse than one that is spared this fault" "B is best"
expect "designs with more servers than a Raft group has are compared" 0 "$program" compare --preset tikv --max-replicas 3 \
    --nodes 2+2+1 --nodes 3+3+1 --only crash --quick --jobs 1
tells "  every server is a machine" "voters in a+b+c 1+1+1 1+1+1" "machines 5 7" "The faults hit one Raft group"
expect "designs with stand-bys are compared" 0 "$program" compare --preset dqlite --nodes 2+1 --nodes 3+2 --only crash --quick --jobs 1
tells "  which are not called voters" "nodes in a+b"
expect "a follower loses power" 1 sizes --nodes 3 --nodes 5 --only crash,follower-power --objective 'client.wait_ms<=200ms'
holds "  its cells say how many requests fail" says_like 'a follower loses power [^a-z]*s [^a-z]*s 3[0-9] % fail [12][0-9] % fail'
holds "  the value that an objective judged is shown and marked" says_like '<=? ?200ms [0-9.]+ s missed [0-9.]+ s missed'
holds "  and a design that misses it is not best" lacks "is best"
expect "designs with more servers than a default queue are compared" 0 "$program" compare --preset rabbitmq --nodes 3 --nodes 5 \
    --only two-nodes --quick --jobs 1
tells "  which needs a setting" "A larger Raft group needs quorum_queue.initial_cluster_size: by default, rabbitmq keeps 3 replicas"
expect "the CSV is the table" 0 sizes --nodes 3 --nodes 5 --only two-nodes --format csv
holds "  with a column for each design" says_like 'section,row,title,3 nodes,5 nodes.* wait,two-nodes,two nodes fail,DOWN,[0-9.]+ s'

# ---- scenarios as designs ----

kafka() { "$program" new --preset kraft-3.9 --nodes 1+1+1 "$@"; }
kafka --brokers 1+1+1 --name three >"$folder/a.json"
kafka --brokers 2+2+0 --replicas 4 --name stretch >"$folder/b.json"
jq '.name = "few-offsets" | .topics[1].replication_factor = 3' "$folder/b.json" >"$folder/c.json"
expect "scenarios are compared as designs" 0 "$program" compare "$folder"/{a,b,c}.json --standard-faults --quick --jobs 1 \
    --only 'two-*,site:b' --format json
holds "  under their names" json_has '[.designs[].name] == ["three", "stretch", "few-offsets"]'
holds "  four replicas survive two brokers down, unless the offsets have three" row_is two-replicas "down serves down"
holds "  the offsets also decide about a site that holds two of their replicas" row_is site:b "serves serves down"
holds "  without two controllers, writes go on" json_has '[.rows[] | select(.name == "two-controllers").cells[] |
    .state == "serves" and .lacks_controller] | all'
jq '.name = "small-topic" | .topics += [{name: "audit", partitions: 1, replication_factor: 3, min_insync_replicas: 2}]' \
    "$folder/b.json" >"$folder/d.json"
expect "a scenario with several topics is compared" 0 "$program" compare "$folder"/{b,d}.json --standard-faults --quick --jobs 1 \
    --only site:a --format json
holds "  its weakest topic decides" row_is site:a "serves down"
jq '.name = "unreplicated" | .topics += [{name: "logs", partitions: 1, replication_factor: 1}]' "$folder/a.json" >"$folder/e.json"
expect "a scenario with an unreplicated topic is compared" 0 "$program" compare "$folder"/{a,e}.json --standard-faults --quick --jobs 1 \
    --only crash,topic-crash
tells "  that topic decides about the loss of a broker" "three is the only design that survives the loss of a broker." \
    "unreplicated does not survive the loss of a broker." "three is best"

# ---- min ISR and arbiters ----

brokers() { "$program" compare --preset kraft --zones a,b,c --nodes 3 --quick --jobs 1 "$@"; }
expect "two values of min ISR are compared on two sites" 0 brokers --brokers 2+2+0 --replicas 4 --min-isr 2 --min-isr 3 \
    --only two-replicas,second-failure
tells "  with the lower, a write can be in one site only" "With ISR 2, one site holds min ISR replicas."
holds "  so it is not best" lacks "is best"
tells "  the notes say what stops both, what is not tested, and how producers write" \
    'Every design is down under "replicas fail in turn".' "A cut between sites is not tested" "Producers use acks=all."
expect "replicas and min ISR are compared on three sites" 0 brokers --brokers 3 --replicas 3 --min-isr 2 --replicas 3 --min-isr 3 \
    --replicas 2 --min-isr 2 --only crash,loss
holds "  they name the designs" says_like '^RF 3/ISR 2 is the only design that survives the loss of a broker\.'
holds "  no site holds min ISR replicas, and the waits of rejected designs do not matter" lacks -E "one site holds|clients wait"
"$program" new --preset mongodb --zones 3 --nodes 3 --name PSS >"$folder/pss.json"
jq '.name = "PSA" | .cluster.arbiters = ["n3"]' "$folder/pss.json" >"$folder/psa.json"
expect "an arbiter is compared with a third copy" 0 "$program" compare "$folder"/ps{a,s}.json --standard-faults --runs 2 --jobs 1 \
    --only 'crash,*disk*'
tells "  the notes give the write concern, and why only one has a result for a hung disk" \
    'PSA: Clients are assumed to write with w: "majority".' "only because it cannot write without that node's disk" "PSS: none."
holds "  the verdict has no latency that the table lacks, and no note needs a terminal" lacks -E "writes faster|-v says"

# ---- bad input ----

refused "repeated flags must pair up" "--nodes is given 3 times and --rtt 2 times" \
    compare --preset etcd --nodes 3 --nodes 5 --nodes 7 --rtt 1ms --rtt 2ms
refused "seven designs are too many" "at most 6 designs" compare --preset etcd --nodes={1..7}
refused "a bad design is named" "design 2:" compare --preset kraft --brokers 3 --replicas 3 --replicas 4
refused "Kafka and etcd have different faults" "has brokers" compare --preset etcd --preset kraft
refused "one scenario is no comparison" "two to six scenarios" compare "$folder/a.json" --standard-faults
refused "several scenarios need the flag" "--standard-faults" compare "$folder/a.json" "$folder/b.json"
refused "a table is no gate" "--strict does not work" compare --preset etcd --nodes 3 --nodes 5 --strict

# ---- the law ----

holds "cells agree with counting on 8 layouts, in any order" python3 -B tests/drawn/designs_law.py "$program" "$folder" 1 2
if beyond_sample; then
    holds "and on 192 more" python3 -B tests/drawn/designs_law.py "$program" "$folder" 3 50
fi
