# What a person and a program are told of partitions.
. tests/cli/lib/claims.sh
seeds=$(few_or_all 2 20) # on which explain tests its advice

# n1 leads Raft; three idle partitions are elected anew at 3, 15, 27, 39 and 51 s.
cat >"$folder/idle.json" <<'PLAN'
{"duration": "60s", "network": {"latency": "1ms"},
 "cluster": {"nodes": 3, "raft": {"election_timeout": ["1000s", "2000s"], "heartbeat": "100ms"}},
 "topics": [{"name": "orders", "partitions": 3}], "elector": {"rules": "chronik-2.2.3"},
 "timeline": [{"at": "1s", "do": "campaign", "node": "n1"}]}
PLAN
"$program" run -v "$folder/idle.json" >"$folder/out"
holds "spurious elections are said in words" \
    grep -qF "Healthy partitions had 15 spurious elections, one every 12 s per partition" "$folder/out"
holds "the page names rules, topics and copies" \
    grep -qF "elector chronik-2.2.3, topics orders (3" "$folder/out"
holds "the page fits 80 columns" fits
"$program" run "$folder/idle.json" --format json >"$folder/out"
holds "an episode has its phases in JSON" python3 -c "
import json
run = json.load(open('$folder/out'))
one = next(e for e in run['partitions']['episodes'] if e['at_ms'] == 15000)
wanted = {'topic': 'orders', 'partition': 0, 'cause': 'spurious', 'outcome': 'kept', 'at_ms': 15000,
          'lost': 'n1', 'leader': 'n1', 'detect_ms': None, 'elect_ms': 2, 'publish_ms': 101,
          'produce_ms': None, 'total_ms': 2, 'acked_ms': None}
assert one == wanted, one
assert run['metrics']['partition.spurious'] == 15"
"$program" run scenarios/split-vote.json --format json >"$folder/out"
holds "a plan without topics says nothing of them" \
    sh -c "! grep -qE '\"(partitions|partition\.|produce\.|elector\.)' '$folder/out'"

"$program" run -v scenarios/kraft-broker-crash.json >"$folder/out"
holds "the picture shows the leader and the ISR of the worst partitions" \
    grep -qF "LEADER AND ISR, one column" "$folder/out"
holds "and the page fits 80 columns" fits
"$program" explain -v scenarios/kraft-controller-and-broker-crash.json --runs "$seeds" >"$folder/out"
holds "a new controller begins the sessions of brokers anew" \
    says_like "b2's session expired, [0-9.]* s after c[0-9] was elected controller"
holds "no Kafka cluster is told to use other rules" eval '! grep -qF "elector.rules" "$folder/out"'
"$program" explain -v scenarios/kraft-power-failure.json --runs "$seeds" >"$folder/out"
holds "lost records come first" sh -c "head -n 1 '$folder/out' | grep -qF 'acknowledged records were lost'"
holds "Kafka's cure for a power failure is recommended" grep -qF "flush.messages = 1" "$folder/out"
holds "what cannot save a record is not tried" \
    eval '! grep -qE "min_insync_replicas=1|unclean_leader_election=true|elector.timeout=" "$folder/out"'

cat >"$folder/slow.json" <<'PLAN'
{"duration": "60s", "network": {"latency": "1ms"}, "elector": {"rules": "kraft"},
 "cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.0"}},
 "topics": [{"name": "orders", "partitions": 1, "min_insync_replicas": 2}],
 "clients": [{"produce": {"topic": "orders", "every": "20ms", "acks": "all", "from": "5s"}}],
 "timeline": [{"at": "20s", "do": "disk-slow", "node": "b3", "fsync": "120ms", "for": "20s"}]}
PLAN
"$program" explain -v "$folder/slow.json" --runs 1 >"$folder/out"
holds "a follower that is slow but in sync is named" says_like 'writes waited for b3, the slowest replica'
tells "with the fault behind it" "b3's disk was slow until 40.000 s (line 5)."
sed 's/"node": "b3"/"node": "b1"/' "$folder/slow.json" >"$folder/leader.json"
"$program" explain -v "$folder/leader.json" --runs 1 >"$folder/out"
holds "so is a leader with a slow disk" says_like 'writes waited for b1, the slowest replica'
sed 's/"do": "disk-slow", "node": "b3", "fsync": "120ms"/"do": "partition", "sides": [["b1"], ["c1"]]/
    s/"60s"/"90s"/; s/"for": "20s"/"for": "40s"/' "$folder/slow.json" >"$folder/cut.json"
"$program" explain -v "$folder/cut.json" --runs "$seeds" >"$folder/out"
holds "clients of a leader that only the controller cannot reach need a shorter timeout" \
    says "request.timeout.ms ="

"$program" explain scenarios/kraft-data-disk-hangs.json --runs 1 --format json >"$folder/out"
holds "programs are told why a leader acknowledged nothing" python3 -c "
import json
outage = json.load(open('$folder/out'))['partition_outages'][0]
assert any('waited for b1\'s disk' in row['text'] for row in outage['words']), outage"

# ---- a broker that falls silent: partitions come first ----

plan silent '{"duration": "70s", "network": {"latency": "1ms"}, "elector": {"rules": "kraft"},
    "cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft"}},
    "topics": [{"name": "t", "partitions": 1, "min_insync_replicas": 2}],
    "clients": [{"produce": {"topic": "t", "every": "200ms", "from": "5s"}}],
    "timeline": [{"at": "20s", "do": "isolate", "node": "b1"}]}'
silent() { "$program" "$@" "$folder/silent.json" -v | tr -s '\n ' ' ' >"$folder/out"; } # the page as one line
session='\([789]\|10\)[.0-9]* s' timeout='6[01][.0-9]* s' # the leader answers the first timeout
silent run
holds "the results have the time to a new leader, and the producer's wait" \
    said "Failover partitions (isolate): $session Clients .* producers waited up to $timeout"
holds "partitions come before the controller's elections" said 'PARTITIONS.*LEADER AND ISR.*ELECTIONS'
holds "the picture marks the leader that is cut off" said 'b1 LL*!!*l'
silent explain --runs 1 --format json
holds "a leader that is cut off leaves a gap" eval 'said "had no working leader" && lacks "was being replaced"'
silent explain --runs 1 --set 'timeline=[{"at": "20s", "do": "cut", "from": "b1", "to": "c1", "both": true}]' --format json
holds "one that only the controller cannot reach leads until it is replaced" \
    said "For $session, the leader of t/0 was being replaced"
silent sweep --seeds 1..10 --jobs 1 --store "$folder/silent.db"
holds "a sweep begins with the failover of partitions, the producer's wait and the outages" said \
    "Failover partitions (isolate): p50 $session.* producer wait: p50 $timeout.* OUTAGES A partition could not commit writes in 10 of 10 runs"
holds "and names the runs in which they were worst" said "WORST seed [0-9]* $timeout of partition outage or producer wait"
silent sweep --seeds 1..10 --jobs 1 --store "$folder/silent.db" --format json
holds "programs get them beside the outages of the controller" python3 -c "
import json
sweep = json.load(open('$folder/out'))
assert sweep['partition_outages']['runs'] == 10 and sweep['outages']['count'] == 0, sweep
assert 7000 < sweep['partition_outages']['median_ms'] < 11000, sweep"
"$program" report "$folder/silent.db" --out "$folder/report" --jobs 1 >"$folder/out"
holds "so does a report" grep -qz '<h2>Failover[a-z ]*</h2>.*median of .* runs; worst .*<h2>Producer wait</h2>.*Failover in detail' \
    "$folder/report/index.html"
silent sweep --seeds 1..3 --jobs 1 --set 'timeline=[{"at": "20s", "do": "crash", "node": "b2"}]'
holds "a dead follower is an outage, but no failover" eval 'said "in 3 of 3 runs" && said "Failover partitions: none"'
silent sweep --seeds 1..3 --jobs 1 --set 'timeline=[{"at": "20s", "do": "pause", "node": "b1", "for": "2s"}]'
holds "nor has a leader that comes back been replaced" eval 'said "per run: p50 2 s" && said "partitions: 0 leader changes"'
silent compare --seeds 1..20 --jobs 1 --set elector.timeout=5s
holds "compare begins with the failover of partitions" said 'partition\[isolate\].total_ms.*produce.stall_ms'
"$program" baseline save "$folder/silent.json" --seeds 1..30 --jobs 1 >"$folder/out"
expect "a longer session fails the gate" 1 \
    "$program" baseline check "$folder/silent.json" --jobs 1 --set elector.timeout=18s
holds "by what it costs the partitions" says_like 'baseline: median (client wait|longest partition outage|partition failover) '

for words in kraft kraft-3.9 "kraft --brokers 2 --nodes 1" "kraft --brokers 6 --nodes 5 --zones 3 --rtt 80ms"; do
    read -ra flags <<<"$words"
    "$program" new --preset "${flags[@]}" >"$folder/new.json"
    expect "new --preset $words passes" 0 "$program" run -v "$folder/new.json"
    holds "  and shows how long a broker's crash stops a partition" \
        eval 'said "^Failover  *partitions (crash): .*[0-9] s" && said broker.session.timeout.ms && fits'
done
refused "etcd has no brokers" "has no partition elector" new --preset etcd --brokers 3
refused "the number of brokers is limited" "--brokers: expected at most 100" new --preset kraft --brokers 101

apart() # command, timeline, flags: on four brokers and three controllers; the page is left in out, as one line
{
    plan apart '{"duration": "140s", "cluster": {"nodes": 7, "controllers": 3, "raft": {"preset": "kafka"}},
        "topics": [{"name": "t", "partitions": 4, "min_insync_replicas": 2}], "elector": {"rules": "kraft"},
        "clients": [{"produce": {"topic": "t", "every": "100ms", "acks": -1}}], "timeline": ['"$2"']}'
    "$program" "$1" "$folder/apart.json" -v "${@:3}" | tr -s '\n ' ' ' >"$folder/out"
}
apart run '{"at": "20s", "do": "disk-stall", "node": "n2", "for": "100s"}'
holds "the verdict names a partition that acknowledges nothing" says_like '^WARN t/[0-3] had no working leader for 100 s.* producers waited up to 99[.0-9]* s'
holds "a broker whose disk hangs is not paused" lacks 'pause'
apart run '{"at": "80s", "do": "crash", "node": "all", "power": true, "for": "20s"}'
holds "the verdict names lost records" says_like '^FAIL [0-9,]* acknowledged records were lost'
apart run '{"at": "10s", "do": "crash", "node": "n4"}, {"at": "40s", "do": "reassign", "topic": "t", "partition": 0, "to": ["n4", "n2", "n3"]}'
holds "a reassignment to a dead broker is listed" said 'Still in progress when the run ended: reassign t/0'
apart run '{"at": "40s", "do": "reassign", "topic": "t", "partition": 0, "to": ["n2", "n3"]}'
holds "a partition that is given fewer replicas is not under-replicated" lacks 'under-replicated'
apart explain '{"at": "20s", "do": "crash", "node": ["n5", "n6"], "for": "100s"}, {"at": "40s", "do": "crash", "node": "n1"}' --runs 1
holds "the ISR cannot shrink without a controller" \
    said 'lost its controller.* 12[0-9][.0-9]* s n[5-7] became the controller.* 1[23][0-9][.0-9]* s [^:]*ISR shrank'
holds "controllers that came back are not to be removed" lacks 'remove-controller'
apart explain '{"at": "20s", "do": "stop", "node": "leader"}' --runs 1
holds "a controller that is stopped has not crashed" said 'got SIGTERM and resigned'
apart run '{"at": "138s", "do": "crash", "node": "n1", "power": true}'
holds "records that followers hold are not lost when the run ends before the failover" said 'unknown, 0 lost'
# A shutdown times out after 5 minutes, during which the brokers keep taking records.
apart run '{"at": "10s", "do": "crash", "node": ["n5", "n6", "n7"], "for": "320s"},
    {"at": "12s", "do": "stop", "node": ["n1", "n2", "n3", "n4"], "for": "320s"},
    {"at": "315s", "do": "crash", "node": ["n1", "n2", "n3", "n4"], "power": true, "for": "5s"}' --set duration=380s
holds "brokers close their logs although no controller answers their shutdown" said 'unknown, 0 lost'

# Lost messages leave holes in the logs of Chronik's followers: about 1 % of 4,000 records reach neither.
expect "a leader that never returns takes only the records that no follower has" 0 \
    "$program" run -v detect-chronik-2.2.7 --set network.transport=messages --set network.loss=10% \
    --set 'expect={"data.lost": [">= 1", "<= 100"]}'

# ---- the timeline says where records waited ----

# explain_faults ITEMS: b1 leads the only partition, and the producer uses the links of c1.
explain_faults() {
    cat >"$folder/faults.json" <<EOF
{"duration": "40s", "network": {"transport": "tcp"}, "elector": {"rules": "kraft"},
 "cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.3"}},
 "topics": [{"name": "t", "partitions": 1, "replication_factor": 3}],
 "clients": [{"at": "c1", "produce": {"topic": "t", "every": "500ms", "acks": "all", "from": "4s"}}],
 "timeline": [$1]}
EOF
    "$program" explain -v "$folder/faults.json" --seeds 1 | tr -s ' \n' ' ' >"$folder/out"
}
explain_faults '{"at": "5s", "do": "drop", "to": "b1", "kinds": ["produce"]},
    {"at": "6s", "do": "drop", "to": "b2", "kinds": ["produce"]}'
holds "dropped requests are not blamed on replication" \
    eval 'says "the producer'"'"'s requests did not reach b1" && lacks "to replicate a write"'
explain_faults '{"at": "5200ms", "do": "partition", "sides": [["b1"], ["b2"]], "for": "9s"},
    {"at": "5s", "do": "delay", "to": "b3", "add": "5ms"}'
holds "a follower that keeps up is not blamed for having a fault" \
    eval 'says "b1 waited for b2 to replicate a write" && lacks -E "waited for (b2 and )?b3"'
explain_faults '{"at": "5s", "do": "crash", "node": "b2", "for": "25s"},
    {"at": "5s", "do": "crash", "node": "b3"}, {"at": "16s", "do": "crash", "node": "b1"}'
holds "a replica that restarts outside the ISR is not elected" \
    eval 'says_like "No replica could be elected\. .*b2 restarted" && lacks "b2 was elected"'

"$program" run scenarios/random-brokers-chronik.json --seed 20 -v >"$folder/out"
holds "overlapping stalls count each of the 9 partitions at most once" says_like "orders/1 and [1-8] more: 121 s"
