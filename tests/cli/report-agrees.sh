# A chart or a table agrees with the text beside it.
. tests/cli/lib/claims.sh

plan raft '{"duration": "10s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}},
 "timeline": [{"at": "4s", "do": "crash", "node": "leader"}]}'
raft=$folder/raft.json
page() { rm -rf "$folder/page" && "$program" "$@" --out "$folder/page" >"$folder/out" 2>&1; }
dots() # series: prints the seeds that the chart "Every run" draws in it
{
    awk -v name="# \"$1\":" '/^# "/ { inside = index($0, name) == 1 } inside && /^[0-9]/ { print $1 }' "$folder/page/runs.dat"
}
marks() { grep -qF -- "$2" "$folder/page/$1.gp"; } # chart, label
named() { unwrapped | grep -oE -- "$1" | head -n 1; }  # prints the first match in the output

page report "$raft" --runs 8 --objective 'failover_ms<=1200ms'
passed=$(grep -oE '[0-9]+ of 8 runs passed' "$folder/page/index.html" | sed -n '1s/ .*//p')
holds "some runs meet the objective, and some miss it" test "$passed" -gt 0 -a "$passed" -lt 8
holds "  and the chart draws as many as passed as the page counts" test "$(dots passed | wc -l)" = "$passed"
expect "  of which the first passes alone" 0 "$program" run "$raft" --objective 'failover_ms<=1200ms' --seed "$(dots passed | head -n 1)"
expect "  and the first other run fails alone" 1 "$program" run "$raft" --objective 'failover_ms<=1200ms' --seed "$(dots 'did not pass' | head -n 1)"

page report "$raft" --runs 40 --objective 'failover_ms.p90<=500ms'
holds "the distribution marks the percentile of the missed objective" marks distribution "p90 $(named 'was [0-9.]+ m?s' | cut -c5-)"
page report "$raft" --runs 40 --objective 'outage.total_ms.p75<=500ms'
holds "so does the chart of another metric" marks verdict "p75 $(named 'was [0-9.]+ m?s' | cut -c5-)"

"$program" baseline save "$raft" --runs 100 >"$folder/out"
page test "$raft" --set election-timeout=1500
tells "a failed baseline names p90" 'p90 rises from'
holds "  and its chart marks p90 as it was" marks baseline-1 "baseline p90 $(named 'from [0-9.]+ m?s' | cut -c6-)"
holds "  and as it is now" marks baseline-1 "now p90 $(named ' to [0-9.]+ m?s' | cut -c5-)"

expect "a sweep of partitions passes" 0 "$program" sweep scenarios/kraft-broker-crash.json --runs 2
holds "  and lists only the parts of the total above it" \
    test "$(grep -oE '^  (detect|elect|publish to all|then until a write|TOTAL|TOTAL until an ack) +[0-9]' "$folder/out" |
        sed -E 's/^ +//; s/ +[0-9]$//' | paste -sd,)" = \
    'detect,elect,TOTAL,publish to all,then until a write,TOTAL until an ack'

plan quorum '{"duration": "25s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}},
 "timeline": [{"at": "4s", "do": "crash", "node": "majority", "for": "10s"}]}'
for strict in false true; do
    page report "$folder/quorum.json" --runs 8 --set strict=$strict
    longest=$(grep -oE 'max [0-9.]+ s' "$folder/page/verdict.gp" | sed -n '1s/max //p')
    holds "with strict=$strict, a harm's timeline is of the chart's longest outage, without the cold start" \
        marks timeline "there was no working leader for $longest\""
done
page plot "$folder/quorum.json" --set cluster.startup=3s \
    --set 'timeline=[{"at": "0s", "do": "partition", "sides": [["n1"], ["n2"], ["n3"]], "for": "12s"}]'
holds "a long cold start is marked from the start of the run" marks quorum-seed1 '"0.000 s to'
"$program" sweep "$folder/quorum.json" --runs 2 --set duration=50s --set 'clients=[{"propose": {"every": "100ms"}}]' \
    --set 'timeline=[{"at": "4s", "do": "crash", "node": "majority", "for": "10s"},
    {"at": "20s", "do": "apply-stall", "node": "all", "for": "20s"}]' >"$folder/out"
tells "a sweep reports the clients' outages beside those of the leader" "left clients without service for a long time"

block() # plot, name: prints the rows of that block of its data
{
    awk -v name="# $2" '/^# / { inside = index($0, name) == 1 } inside && /^[0-9]/' "$folder/page/$1.dat"
}
page plot "$raft" --set 'clients=[{"propose": {"every": "100ms"}}]' --set cluster.raft.tick=1s --set duration=90s \
    --set 'timeline=[{"at": "30s", "do": "drop", "kinds": ["append"], "for": "50s"}]'
holds "a leader that cannot commit is not drawn as effective" \
    awk '$1 < 31 && $2 > 79 { found = 1 } END { exit !found }' <(block raft-seed1 'leader, not effective')
page plot "$raft" --set 'clients=[{"propose": {"every": "100ms"}}]' --set duration=60s --set 'timeline=[
    {"at": "10s", "do": "drop", "kinds": ["append"], "for": "40s"}, {"at": "10s", "do": "crash", "node": "leader"}]'
holds "nor is a new leader that cannot commit its first entry" \
    awk '$1 < 15 && $2 > 49 { found = 1 } END { exit !found }' <(block raft-seed1 'leader, not effective')
page plot "$raft" --set 'clients=[{"propose": {"every": "100ms"}, "timeout": "200ms"}]' --set cluster.raft.preset=nomad --set duration=40s \
    --set 'timeline=[{"at": "30s", "do": "crash", "node": "leader"}]' --objective 'client.failed_share<=0.1%'
holds "failures at the start and after a late crash are not one span" \
    grep -qE '"30\.000 s to 3[0-9.]+ s: [0-9]+ requests of the client failed' "$folder/page/raft-seed1.gp"

timeline() { python3 -B -c 'import base64, json, re, sys, zlib
packed = re.search(r"id=.data.[^>]*>([^<]*)", sys.stdin.read())[1]
print(json.loads(zlib.decompress(base64.b64decode(packed)).split(b"\n")[0])["timeline"])' <"$folder/page/$1.html"; }
plan kafka '{"duration": "70s", "network": {"transport": "tcp"},
 "cluster": {"nodes": 6, "controllers": 3, "raft": {"preset": "kafka"}},
 "topics": [{"name": "t", "partitions": 1, "replication_factor": 3}],
 "clients": [{"produce": {"topic": "t", "every": "200ms"}}],
 "timeline": [{"at": "15s", "do": "disk-stall", "node": "partition-leader:t/0", "for": "45s"}]}'
kafka=$folder/kafka.json
"$program" run "$kafka" -v >"$folder/out"
tells "a stuck leader counts in the gauge for as long as in the verdict" 'no working leader for 45 s' 'without a working leader: 45 s'
"$program" run "$kafka" -v --set 'timeline=[{"at": "0s", "do": "crash", "node": ["n1", "n2", "n3"]}]' >"$folder/out"
holds "so does a partition that never had a leader" says "without a working leader: $(named 'the entire [0-9.]+ s' | cut -c12-) (1"
page plot "$kafka" --set 'timeline[0].do=isolate' --set 'clients[0].produce.acks=1' --objective 'data.lost==0'
holds "the bar of lost records begins with the first write after the fault" \
    grep -qE 'records lost \(t/0, acks=1\); the oldest was sent at 15\.[0-2]' "$folder/page/kafka-seed1.gp"
page plot "$kafka" --set 'timeline[0].do=pause'
holds "a picture says why a wait outlasted the failover" grep -q 'still waited for the old leader' <(timeline kafka-seed1)
page plot "$kafka" --objective 'client.wait_ms<=10s' --set 'timeline=[{"at": "15s", "do": "disk-stall", "node": "partition-leader:t/0", "for": "25s"},
    {"at": "55s", "do": "crash", "node": "controller", "for": "5s"}]'
timeline kafka-seed1 >"$folder/out"
holds "a picture's timeline names the fault behind the verdict, and no harmless election" eval 'says "disk was stalled" && lacks "lost its controller"'
"$program" explain "$kafka" -v --runs 1 --set 'timeline=[{"at": "15s", "do": "crash", "node": ["n4", "n5"], "for": "35s"},
    {"at": "22s", "do": "crash", "node": "n1"}]' >"$folder/out"
holds "a broker's crash does not move the loss of the quorum" says_like '15.000 s [^0-9]*n4 and n5 crashed.* Only n6 could respond'

short_session=("$kafka" --runs 20 --both 'timeline[0].do=pause' --both 'timeline[0].for=5s' --set broker.session.timeout.ms=3000)
page compare "${short_session[@]}"
tells "a trade-off says what would decide it" UNDECIDED 'decide This is a trade-off. Add an --objective'
holds "  and a timeout that is too short is charted by its cost" grep -q 'leader changes per run' "$folder"/page/kafka-compared-*.gp
expect "  and such an objective does decide it" 1 "$program" compare "${short_session[@]}" --strict --objective 'partition.leader_changes==0'
"$program" compare "$kafka" --runs 20 --both 'timeline[0].do=crash' --set broker.session.timeout.ms=3000 >"$folder/out"
holds "a short timeout that cost nothing in these runs is no trade-off" lacks trade-off

page report scenarios/read-lease-limited-slow-clock.json --runs 4
holds "the card of waits says that unsafe runs stopped early" grep -q 'may be longer, as . runs\? stopped early' "$folder/page/index.html"
"$program" test --preset etcd --quick --objective 'client.wait_ms<=9s' >"$folder/out"
tells "an objective accounts for every standard fault" 'of 12 faults, and does not apply to 1 more'
