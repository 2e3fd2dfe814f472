# Tests that a page's first chart shows the subject of its verdict, and that a chart with one value becomes a sentence.
. tests/cli/lib/claims.sh

# Puts the name of the first chart of the page in `$folder/page`, and then the page's text, where `says` looks.
read_page()
{
    python3 - "$folder/$1/index.html" >"$folder/out" <<'END'
import html, re, sys
page = re.sub(r"(?s)<(style|script).*?</\1>", "", open(sys.argv[1]).read())
charts = re.findall(r'(?s)<figure.*?aria-label="([^"]*)"', page)
print("first chart:", html.unescape(charts[0]) if charts else "none")
print(html.unescape(re.sub(r"<[^>]*>", " ", re.sub(r"(?s)<svg.*?</svg>", "", page))))
END
}
first_chart_is() { head -1 "$folder/out" | grep -qiE -- "$1"; }

etcd='"duration": "30s", "network": {"latency": {"uniform": ["1ms", "5ms"]}}, "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}'
plan rejoin "{$etcd"', "timeline": [{"at": "5s", "do": "isolate", "node": "follower", "for": "10s"}]}'
plan crash "{$etcd"', "clients": [{"propose": {"every": "100ms"}}], "timeline": [{"at": "10s", "do": "crash", "node": "leader"}]}'

expect "turning pre-vote off is compared" 0 \
    "$program" compare "$folder/rejoin.json" --set cluster.raft.pre_vote=false --runs 20 --out "$folder/churn"
read_page churn
holds "its first chart is about the replaced leaders" first_chart_is "churn|leader|terms"
tells "no cold start stands beside a failover" "A: not needed" "won in first term none"
holds "the files of its curves are still written" eval 'test -s "$folder"/churn/*-curves.dat'

expect "with shorter timeouts, the churn is a harm" 0 "$program" compare "$folder/rejoin.json" --both cluster.raft.preset=paper \
    --both cluster.raft.pre_vote=true --set cluster.raft.pre_vote=false --runs 20 --out "$folder/harm"
read_page harm
holds "the chart counts terms, since all runs of B have the harm and none of A" grep -q 'x: terms, median' "$folder"/harm/*-verdict.dat
tells "the first card has the harm, and a run shows it" "Harm term churn A: 0 of 20 runs B: 20 of 20 runs" "A run under B that shows"

expect "a report misses a limit on a count that every run shares" 1 \
    "$program" report "$folder/crash.json" --runs 10 --objective 'leader_changes<=0' --out "$folder/count"
read_page count
tells "the page says so in a sentence" "In every run, leader_changes was"
tells "and in its first card" "Objective leader_changes <= 0 1 in the worst run; missed by all 10 runs"
holds "and opens with the worst run" first_chart_is "worst run"
holds "the chart's file is still written" test -s "$folder/count/verdict.dat"

expect "a study misses its second objective" 1 "$program" report "$folder/crash.json" --runs 10 --matrix network.loss=0,20% \
    --objective 'client.wait_ms<=60s' --objective 'failover_ms<=500ms' --out "$folder/study"
read_page study
holds "and opens with that objective" first_chart_is "failover_ms <= 500ms"
holds "whose bars name the parameter" grep -q 'network loss = 20%' "$folder"/study/*-objective-2.dat
tells "the head says which row it describes" "10 seeds per row; these lines describe the row with network loss = 0"

expect "a study's rows differ in nothing that matters" 1 "$program" report "$folder/crash.json" --runs 4 --matrix duration=30s,31s \
    --set 'clients[0].timeout=200ms' --objective 'client.failed_share<=0.1%' --objective 'leader_changes<=0' --out "$folder/same"
read_page same
tells "so its results are a sentence" "The same in every row: " "gives the same result for leader_changes <= 0"
holds "a share has an axis in percent" grep -qF 'in the worst run (%)' "$folder"/same/*-objective-1.gp

expect "every row of a study misses a failover limit by the same time" 1 "$program" report "$folder/crash.json" --runs 4 \
    --matrix 'clients[0].timeout=200ms,5s' --set network.latency=1ms --set 'timeline[0].power=true' \
    --objective 'failover_ms<=500ms' --out "$folder/flat"
read_page flat
holds "the page still opens with the failovers" first_chart_is "failover distribution"
holds "  and their limit" grep -q 'limit <= 500ms' "$folder"/flat/*-curves.gp
expect "every row of a study meets a failover limit by far" 0 "$program" report "$folder/crash.json" --runs 4 \
    --matrix network.latency=1ms,5ms --objective 'failover_ms<=10m' --out "$folder/far"
holds "  that limit does not squash the curves" awk '/limit/ { exit 1 }' "$folder"/far/*-curves.gp

expect "a leader that pauses briefly is reported" 1 "$program" report "$folder/crash.json" --runs 20 --out "$folder/resumed" \
    --objective 'client.wait_ms<=100ms' --set 'timeline=[{"at": "10s", "do": "pause", "node": "leader", "for": "700ms"}]'
read_page resumed
tells "a curve that would be almost vertical is a sentence" "In every run, client.wait_ms was between"
tells "no phases of the cold start stand in for those of a failover" "No outage ended in an election"
holds "  in a table or a chart" eval '! grep -qE "at the start, in ms, n =|phases.svg" "$folder/resumed/index.html"'
tells "runs that do not differ get a sentence instead of dots" "In every run, the longest outage was 700 ms."

plan acks '{"duration": "40s", "cluster": {"nodes": 3, "raft": {"preset": "kraft"}}, "topics": [{"name": "pay", "partitions": 1, "replication_factor": 3}],
    "clients": [{"produce": {"topic": "pay", "every": "500ms", "acks": 1}}],
    "timeline": [{"at": "10s", "do": "isolate", "node": "partition-leader:pay/0", "for": "15s"}]}'
expect "a scenario that loses data is tuned" 0 "$program" tune "$folder/acks.json" --runs 5 --budget 50ms --out "$folder/tuned"
read_page tuned
holds "its page opens with a run that loses data" first_chart_is "A run with the current fetch timeout"
tells "and tells the controller's failover from the scenario's" "Crash of the controller only" "faults isolate"
tells "a rate that every timeout shares is a sentence" "Needless elections per month, with every timeout"

plan down '{"duration": "40s", "cluster": {"nodes": 6, "controllers": 3, "raft": {"preset": "kraft"}},
    "topics": [{"name": "pay", "partitions": 3, "replication_factor": 3}], "clients": [{"produce": {"topic": "pay", "every": "500ms"}}],
    "timeline": [{"at": "10s", "do": "crash", "node": "partition-leader:pay/0", "for": "20s"}]}'
expect "a sum over partitions misses its objective" 1 \
    "$program" report "$folder/down.json" --runs 2 --objective 'partition.under_replicated_ms<=1s' --out "$folder/summed"
read_page summed
holds "the verdict calls it a sum" says_like "the worst had [0-9.]+ s \(summed over partitions\)"
tells "  and so does the card" "in the worst run, summed over partitions; missed"

expect "no fetch timeout makes a partition's failover fast enough" 1 \
    "$program" tune "$folder/down.json" --runs 5 --budget 50ms --objective 'failover_ms<=3s' --out "$folder/session"
read_page session
tells "so the page names the timeout that was not tuned" "Only the controllers' timeout was tuned" "broker.session.timeout.ms is 9 s"
holds "  and does not say how to set one that fails" lacks "How to set it"

expect "a study misses a limit on the cold start's failed requests" 1 "$program" report "$folder/crash.json" --runs 2 --matrix duration=30s,31s \
    --set 'timeline=[]' --set cluster.raft.preset=nomad --set 'clients[0].timeout=200ms' --objective 'client.cold_start_failed_share<=0.1%' --out "$folder/cold"
read_page cold
tells "its verdict blames the cold start" "all 2 runs missed client.cold_start_failed_share <= 0.1%"

expect "a longer timeout misses an objective" 1 "$program" compare "$folder/crash.json" --set cluster.raft.election_ticks=30 \
    --objective 'failover_ms<=2900ms' --runs 4 --strict --out "$folder/slower"
read_page slower
holds "and the comparison opens with that objective" first_chart_is "failover_ms <= 2900ms"

expect "the standard faults miss their second objective" 1 "$program" test --preset etcd-3.6 --only crash --runs 2 \
    --objective 'leader_changes<=5' --objective 'failover_ms<=500ms' --out "$folder/faults"
read_page faults
holds "and open with that objective" first_chart_is "failover_ms <= 500ms"
