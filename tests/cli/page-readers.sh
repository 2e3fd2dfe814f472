# Tests that the pages of report, compare and test can be read by someone who has never seen raftsim.
. tests/cli/lib/claims.sh

# Writes a page, and leaves its text and that of its charts in out. Arguments: folder, command ...
page()
{
    "$program" "${@:2}" --jobs 1 --out "$folder/$1" >/dev/null 2>&1
    python3 - "$folder/$1/index.html" >"$folder/out" <<'END'
import html, re, sys
page = re.sub(r"(?s)<(style|script).*?</\1>", "", open(sys.argv[1]).read())
print(html.unescape(re.sub("<[^>]*>", " ", page)).replace("\xa0", " ").replace("\xad", ""))
END
}
phases_add_up()
{
    unwrapped | python3 -c '
import re, sys
sentence = re.findall(r"took (.*?) for the new leader to take over", sys.stdin.read())[0]
total, *parts = [float(n) * {"us": 1e-3, "ms": 1, "s": 1e3}[unit] for n, unit in re.findall(r"([\d.]+) (us|ms|s)\b", sentence)]
assert len(parts) == 3 and abs(sum(parts) - total) < total / 100'
}

page unclean report scenarios/unclean-election.json --runs 3
tells "a report names the real system" "system Kafka 4.0, 3 nodes, simulated with seeds 1..3"
holds "the phases of a partition's failover add up to it" phases_add_up
tells "a wait says that the producer stopped before the outage" "sending stops at 34 s, so this leaves out the crash at 35 s"
tells "the failovers are a table by cause" "n p50 longest Partition failover after the leader's broker crashed 3"
for words in "until an ack" "publish" "; worst run:" "data.lost" "per day" "under-replicated 4"; do
    holds "  and the page does not say '$words'" lacks "$words"
done

plan loss '{"duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "keeper"}},
 "clients": [{"propose": {"every": "200ms", "from": "5s"}}],
 "timeline": [{"at": "6s", "do": "loss", "probability": 0.02, "for": "3s"}]}'
"$program" sweep "$folder/loss.json" --set cluster.nodes=5 --runs 3 --jobs 1 --store "$folder/five.db" >/dev/null
page with report "$folder/loss.json" --with "$folder/five.db" --runs 3
tells "--with compares the clients' wait if the fault costs no leader" "Compared: longest client wait" "ClickHouse Keeper"
holds "  whose clients do not stop early" lacks "sending stops"

page same compare scenarios/reported/each-leader-blocks.json --set cluster.raft.pre_vote=true --runs 2
tells "a comparison says that B changes nothing" "B changes nothing: A already has cluster.raft.pre_vote=true."
holds "  and has no tables of changes" lacks "What changed"
holds "  a bar of several outages says so" grep -q "the longest of [0-9]* in a row" "$folder"/same/*.gp

page study compare scenarios/new-address.json --matrix network.loss=1%,2% --runs 2
tells "a study says what A is" "A, the original scenario (network.loss: not set)"
tells "  and that the limit of a long outage varies" "depends on the row's own timeouts"

page renamed report scenarios/servers-renamed.json --matrix network.rtt=5ms,400ms --runs 1
tells "a page lists the crashes that follow three other actions" "add-node n6 at 14 s; crash"
tells "  and says how long a long time is" "a long time: longer than an ordinary failover (up to 27 s"
tells "  and names an axis in words" "longest outage, median of the runs (s)"

page electors compare scenarios/incidents/i8-three-electors.json --set network.loss=3% --runs 11
tells "a page states the safety rule that was violated" "the rule read-never-lost: every later leader has"
holds "  a few elections that did not converge are not 'never'" lacks "B: never"
tells "  but are counted" "partitions: 1 election did not converge"
holds "  a run in which no request ended has no panel of requests" lacks "Requests sent per second"
holds "  a chart's title does not begin with the warning" lacks "violated: i8"
holds "  and the scenario is described above the verdict" says_like "$(jq -r '.description[:30]' scenarios/incidents/i8-three-electors.json).* A: unchanged.* FAIL"

page lossy compare scenarios/library/restarts-without-writes.json --set network.loss=3% --runs 20
tells "failed requests are drawn as a percentage, and are the worst client's" "Failed requests (worst client)" "mean share (%)"
holds "  the table has the elections that the card has" eval '! says_like "after leader loss  *none  *none"'

page stalls test --preset vault --nodes 3 --only slow-disk --runs 1
holds "a sum of short outages is called a total" says_like "is the total of [0-9]* outages, of which the longest lasted"
page bounded test --preset mongodb --only crash --runs 1
tells "a wait that is a lower bound in the table is one in the chart" "leader crashes: at least"
page dead report scenarios/library/transfer-to-a-dead-node.json --matrix network.loss=0,2% --runs 1
tells "a page names a target by its action, not by its id" "transfer to the target of the crash"
holds "  and has no chart of curves that are all one line" lacks "failover distribution"

page stuck compare scenarios/incidents/i3-no-loop.json --set network.rtt=40ms --runs 20
tells "the bars of a long outage are the controller's if it was the longer" "longest outage, median of the runs (s)"

page idle compare scenarios/new-address.json --set cluster.raft.check_quorum=true --runs 2
tells "a change that no run exercised still gets its result" "A and B give identical runs, with a median failover of"

plan handover '{"duration": "8s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}},
 "timeline": [{"at": "4s", "do": "transfer", "to": "follower"}]}'
page handover compare "$folder/handover.json" --set network.rtt=80ms --runs 8
holds "a planned handover is no deposed leader" lacks "deposed"
holds "  a table of changes has no metric key as its title" eval '! says_like "Change in [^ ]*_ms"'
holds "  and lists nothing that never happened" lacks "safety broken"

page suite test "$folder/loss.json" "$folder/handover.json"
tells "a test says what each scenario simulates" "What was tested" "ClickHouse Keeper, 3 nodes loss"
holds "  and links a run of each" test "$(grep -o 'href="runs/[^"]*"' "$folder/suite/index.html" | sort -u | wc -l)" = 2
