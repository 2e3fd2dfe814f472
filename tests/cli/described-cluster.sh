# Tests the standard faults on a scenario's cluster: on request, and in the gate against a baseline.
any_cluster_law=$PWD/tests/drawn/any_cluster_law.py
. tests/cli/lib/deployments.sh

faults() { "$program" test "$1.json" --standard-faults --quick --jobs 1 "${@:2}"; }
figures() { "$program" test "$@" --quick --jobs 1 --format json | jq -ce '[.rows[] | select(.runs > 0) | del(.replay)]'; }
generated() { "$program" new "$1.json" --fault "$2"; }

"$program" new --fault partition >partitioned.json
expect "new FILE without --fault" 0 "$program" new partitioned.json
holds "  says that the file's faults and limits are gone" grep -q "not its faults or limits" "$folder/err"

# ---- flags and a file are two ways to one description ----

same_as_flags() # fault of the starter, flags
{
    "$program" new --fault "$@" >starter.json 2>/dev/null &&
        test "$(figures starter.json --standard-faults)" = "$(figures "${@:2}")"
}
holds "a starter's cluster gives the results of its flags" \
    same_as_flags replace --preset etcd-3.6 --nodes 2+2+1 --rtt 10ms,30ms,20ms
if beyond_sample; then
    for flags in 'kraft --brokers 2+2+0 --nodes 1+1+1 --replicas 4' 'consul --nodes 5 --zones 3' \
        'kraft-3.9 --brokers 4 --replicas 2' 'chronik --brokers 3' 'paper --nodes 4' 'dqlite --nodes 5'; do
        read -ra words <<<"$flags"
        holds "  also for $flags" same_as_flags crash --preset "${words[@]}"
    done
fi

# ---- nothing is dropped ----

plan own '{"duration": "9s", "cluster": {"nodes": ["x", "y", "z", "n4"], "voters": 3,
  "zones": {"east": ["z", "n4"], "west": ["x", "y"]}, "startup": "2s",
  "raft": {"preset": "etcd-3.6", "election-timeout": 2000}, "overrides": {"x": {"pre_vote": false}, "n4": {"start": "never"}}},
  "network": {"links": [{"from": "x", "to": "zone:east", "rtt": "80ms"}, {"from": "n4", "to": "x", "rtt": "9ms"}]},
  "disk": {"fsync": "7ms"}, "clock": {"x": {"drift_ppm": 100}},
  "clients": [{"propose": {"every": "1ms"}, "timeout": "3s", "at": "x"}, {"read": {"every": "1s"}}],
  "timeline": [{"at": "2s", "do": "add-node", "node": "n4"}], "objectives": {"client.wait_ms": "<= 1ms"}}'
expect "a zone with most of the scenario's voters fails" 1 faults own --only zone
tells "  and the output says what ran, and what did not" "zone east fails PASS" "zone west fails FAIL" \
    "voters: 1+2" "disk sync: 7 ms" "objectives (use --objective)" "spare n4"
holds "  in 80 columns" fits
expect "a fault's scenario can be printed" 0 generated own zone:west
holds "  with the scenario's names, zones and overrides" json_has \
    '.cluster | .zones == {east: ["z"], west: ["x", "y"]} and .overrides == {x: {pre_vote: false}}'
holds "  its settings, links, disks and clocks" json_has '.cluster.startup == "2s" and .cluster.raft.election_ticks == 20 and
    [.network.links[].rtt] == ["80ms"] and .disk.fsync == "7ms" and .clock.x.drift_ppm == 100'
holds "  and its clients, at the standard rate" json_has \
    '.clients[0].timeout == "3s" and .clients[0].at == "x" and [.clients[] | (.propose // .read).every] == ["100ms", "100ms"]'

plan roles '{"cluster": {"nodes": ["v", "w", "x", "y", "z"], "never_lead": ["y"], "delayed": ["z"], "raft": {"preset": "mongodb"}}}'
expect "a scenario with roles runs the standard faults" 0 faults roles --only crash
tells "  and the roles are listed" "y never leads, z is delayed"
generated roles crash >"$folder/out"
holds "  and kept in a fault's scenario" json_has '.cluster | .never_lead == ["y"] and .delayed == ["z"]'

"$program" test own.json --standard-faults --only crash --seeds 7..7 --set disk.fsync=90ms --format json >row.json
replay=$(jq -r '.rows[0].replay' row.json)
expect "the printed command runs" 0 eval "${replay/ explain / run } --format json"
# shellcheck disable=SC2016  # this is a variable of jq
holds "  and repeats its run" json_has '.results.failover.client_wait.longest_ms | . > 1000 and . == $row[0].rows[0].client_wait.p50_ms' --slurpfile row row.json

plan topics '{"duration": "9s", "cluster": {"nodes": ["k1", "k2", "k3"], "raft": {"preset": "kraft-3.9"}},
  "topics": [{"name": "pay", "partitions": 6, "min_insync_replicas": 2}, {"name": "logs", "partitions": 1, "replication_factor": 1},
    {"name": "fast", "partitions": 1, "min_insync_replicas": 2, "unclean_leader_election": true}],
  "elector": {"timeout": "6s"}, "clients": [{"produce": {"topic": "pay", "every": "1s", "acks": "1"}}]}'
expect "a topic with one replica fails" 1 faults topics --only topic-crash
tells "  and each kind of topic has a row" "RF 1, ISR 1, crash FAIL" "RF 3, ISR 2, crash" "RF 3, ISR 2, unclean"
expect "a kind's scenario can be printed" 0 generated topics topic-crash:3-2-unclean
holds "  with its options, the elector's and the producer's" json_has \
    '.topics[0].unclean_leader_election and .elector.timeout == "6s" and .clients[0].produce.acks == "1" and .timeline[0].node == "k1"'
jq '.topics += [{name: "__consumer_offsets", partitions: 3, min_insync_replicas: 3, flush_each_record: true}]' topics.json >offsets.json
expect "a scenario with an offsets topic can be printed" 0 generated offsets crash
holds "  with that topic's own options" json_has '.topics[1] | .min_insync_replicas == 3 and .flush_each_record'

# ---- every valid cluster gets them ----

plan learner '{"duration": "15s", "cluster": {"nodes": 4, "learners": 1, "raft": {"preset": "etcd"}},
  "clients": [{"propose": {"every": "200ms"}}], "timeline": [{"at": "5s", "do": "stop", "node": "leader", "for": "3s"}], "sweep": {"seeds": "1..20"}}'
expect "a cluster with a learner gets the standard faults" 0 faults learner --only rejoin --only replace
tells "  and the learner is listed" "3 voters and 1 learner" "learners: 1"
generated learner rejoin >"$folder/out"
holds "  and the follower that is cut off is a voter" json_has '.cluster.learners == ["n4"] and [.timeline[] | .to[0] // .node] == ["n1", "n1", "n2"]'
refused "a learner needs a node that does not vote" "every node is a voter" run learner.json --set cluster.nodes=3 --set cluster.voters=3
plan mixed '{"cluster": {"nodes": ["only", "both", "c", "d", "far"], "controllers": ["both", "c", "d"], "brokers": ["only", "both", "far"],
  "never_lead": ["c"], "zones": {"p": ["only", "c"], "q": ["both"]}}, "topics": [{"name": "t", "partitions": 1}],
  "clients": [{"produce": {"topic": "t", "every": "1s"}}, {"propose": {"every": "1s"}, "timeout": "3s"}]}'
expect "so do mixed controllers, nodes without a zone, and topics without a preset" 0 faults mixed --only controller-crash
tells "  and they are listed" "(2 dedicated)" "controllers: 1+1+1" "c never leads" "(2 nodes without a zone)"
generated mixed second-failure >"$folder/out"
holds "  and a fault hits the partition's real leader last, with the Raft client too" json_has '.timeline[-1].node == "far" and .clients[1].timeout == "3s"'
jq '.topics = [range(13) | {name: "t\(.)", partitions: 1, min_insync_replicas: (. % 4 + 1), flush_each_record: (. % 8 > 3), unclean_leader_election: (. > 7)}]
    | .clients = [{produce: {topic: "t0", every: "1s"}}]' topics.json >many.json
expect "too many kinds of topics skip one row" 0 faults many --only controller-crash
tells "  with the reason" "only the first 12 kinds of topics are tested"
holds "every random valid cluster gets the standard faults" python3 -B "$any_cluster_law" "$program" "$folder" "$(few_or_all 30 500)"

refused "a change to the faults that do not run is refused" 'do not use a scenario'\''s "duration"' test own.json --standard-faults --set duration=1s
refused "and flags for a second description" "--nodes needs --preset" test own.json --standard-faults --nodes 5
refused "and several scenarios" "use raftsim compare" test own.json topics.json --standard-faults

# A law: whatever the names, order, zones and roles of the nodes, a fault's scenario has the same ones.
keeps_members()
{
    python3 - "$program" "$(few_or_all 40 1000)" <<'END'
import json, random, subprocess, sys
for seed in range(int(sys.argv[2])):
    draw = random.Random(seed)
    names = draw.sample([f"{letter}{number}" for letter in "nbcx" for number in range(1, 5)], draw.randint(2, 8))
    zones = {}
    for name in draw.sample(names, draw.choice([len(names), draw.randint(1, len(names))])):
        zones.setdefault(draw.choice("pqrs"), []).append(name)
    some = draw.sample(names, draw.randint(1, len(names) - 1))
    others = [name for name in names if name not in some]
    roles = draw.choice([{"never_lead": some}, {"controllers": some}, {"controllers": some, "brokers": names},
                         {"controllers": names, "brokers": others}, {"learners": some}, {"controllers": some, "brokers": [some[0], *others]}])
    scenario = {"cluster": {"nodes": names, "zones": zones, **roles, "raft": {"preset": "etcd"}}}
    if "controllers" in roles:
        scenario["cluster"]["raft"]["preset"] = "kraft"
        scenario["topics"] = [{"name": "t", "partitions": 2}]
    with open("drawn.json", "w") as file:
        json.dump(scenario, file)
    got = json.loads(subprocess.check_output([sys.argv[1], "new", "drawn.json", "--fault", "pause"]))["cluster"]
    if isinstance(got["nodes"], int):
        got["nodes"] = [f"n{number + 1}" for number in range(got["nodes"])]
    if isinstance(got["zones"], list):
        got["zones"] = {zone: got["nodes"][at::len(zones)] for at, zone in enumerate(got["zones"])}
    assert all(set(got[key]) == set(nodes) for key, nodes in {"nodes": names, **roles}.items()), (seed, got)
    assert all(set(got["zones"][zone]) == set(nodes) for zone, nodes in zones.items()), (seed, got)
END
}
holds "random clusters keep their names, zones and roles" keeps_members

# ---- the gate ----

gate() { "$program" test "$@" --jobs 1; }
save_starter() # name, flags
{
    "$program" new --follow "${@:2}" 2>/dev/null | jq '.sweep.seeds = "1..20" | del(.objectives)' >"$1.json"
    "$program" baseline save "$1.json" --jobs 1 >/dev/null
}
write_etcd_settings etcd 3
save_starter a --preset etcd-3.6 --settings etcd.yaml
cp a.json b.json
cp a.baseline b.baseline
expect "an unchanged cluster passes" 0 gate a.json
holds "  without the standard faults" lacks "standard faults"
write_etcd_settings etcd 3 '# a comment'
expect "so does a file with a new comment" 0 gate a.json
holds "  without them too" lacks "standard faults"
plan model '{"duration": "3s", "cluster": {"nodes": 3}, "sweep": {"seeds": "1..20"}}'
"$program" baseline save model.json --jobs 1 >/dev/null
expect "a changed cluster of no real system passes" 0 gate model.json --set disk.fsync=1us
holds "  without them too" lacks "standard faults"

# With three zones, the scenario's crash is no worse. The loss of a zone is.
for name in a b; do
    jq '.cluster.zones = ["p", "q", "r"]' "$name.json" >zoned && mv zoned "$name.json"
    "$program" baseline save "$name.json" --jobs 1 >/dev/null
done
two_zones=(--set 'cluster.zones=["p", "q"]')
expect "a change that is worse only under a standard fault fails" 1 \
    gate a.json b.json "${two_zones[@]}" --format json --junit gate.xml --summary gate.md --out page
holds "  in each scenario, after one comparison" json_has '.failed == 2 and (.standard_faults | length) == 1 and
    .standard_faults[0].result == "worse" and (.standard_faults[0].scenarios | length) == 2'
for file in gate.xml gate.md page/index.html; do
    holds "  $file says so" grep -q "is worse than its baseline under 1 of" "$file"
done
replay=$(jq -r '.standard_faults[0].comparison.faults[] | select(.fault == "zone:p") | .a.replay' "$folder/out")
expect "  and the command for the old cluster runs" 0 eval "${replay%% | *}"
holds "  on the saved zones" json_has '.cluster.zones == ["p", "q", "r"]'
expect "--skip leaves only the doubt about less redundancy" 6 gate a.json "${two_zones[@]}" --skip standard-faults
tells "  and says so" "Skipped on request: the standard faults."
"$program" baseline save learner.json --jobs 1 >/dev/null
expect "a comparison that cannot be made is undecided" 6 gate learner.json --set 'topics=[{"name": "t", "partitions": 1}]'
tells "  with the reason" "could not be compared" "Only one of the two clusters has brokers."
expect "turning pre-vote off fails beside a learner too" 1 gate learner.json --set cluster.raft.pre_vote=false
"$program" baseline save a.json --jobs 1 "${two_zones[@]}" >/dev/null
expect "saving the baseline accepts the change" 0 gate a.json "${two_zones[@]}"

write_kafka_settings kafka 3 2 3
save_starter u --preset kraft-3.9 --settings kafka.properties
write_kafka_settings kafka 3 2 3 unclean.leader.election.enable=true
expect "so is turning on unclean leader election" 6 gate u.json --skip standard-faults
tells "  but its headline names the risk" "unclean leader election is now on, which can lose acknowledged records"

if beyond_sample; then
    # Zones are paired by what they hold.
    five_in() # name, zones
    {
        plan "$1" '{"duration": "6s", "cluster": {"nodes": 5, "zones": '"$2"', "raft": {"preset": "etcd-3.6"}},
          "clients": [{"propose": {"every": "100ms"}}], "timeline": [{"at": "2s", "do": "crash", "node": "leader"}], "sweep": {"seeds": "1..20"}}'
    }
    five_in z '{"a": ["n1", "n4"], "b": ["n2", "n5"], "c": ["n3"]}'
    "$program" baseline save z.json --jobs 1 >/dev/null
    five_in z '{"a": ["n1"], "b": ["n2", "n3"], "c": ["n4", "n5"]}'
    expect "moving from 2+2+1 to 1+2+2 passes" 0 gate z.json
    five_in z '{"x": ["n1", "n2", "n3"], "y": ["n4"], "z": ["n5"]}'
    expect "moving to 3+1+1 fails, also under new names" 1 gate z.json
    tells "  and the old zone is named" '"zone x fails"' "The matching fault of A is zone:a."
    "$program" baseline save z.json --jobs 1 >/dev/null
    five_in z '{"x": ["n1"], "y": ["n2", "n3"], "z": ["n4", "n5"]}'
    expect "evening out 3+1+1 to 1+2+2 passes" 0 gate z.json

    write_etcd_settings old 3
    save_starter s --preset etcd-3.5 --settings old.yaml
    write_etcd_settings old 3 'snapshot-count: 20000'
    expect "a setting that no run exercises is undecided" 6 gate s.json
    tells "  and no fault is blamed" "is not fully tested: no standard fault exercises snapshot-count."

    write_etcd_settings etcd 5
    expect "growing from three voters to five passes" 0 gate b.json
    tells "  after the comparison" "passes the comparison with its baseline under 16 standard faults"
    write_etcd_settings etcd 3 'election-timeout: 50' 'heartbeat-interval: 10'
    expect "an election timeout of 50 ms fails" 1 gate b.json

    write_kafka_settings kafka 3 2 3
    save_starter k --preset kraft-3.9 --settings kafka.properties
    for edit in broker.heartbeat.interval.ms=8500 replica.lag.time.max.ms=120000; do
        write_kafka_settings kafka 3 2 3 "$edit"
        expect "$edit fails" 1 gate k.json
        tells "  under the standard faults" "is worse than its baseline under"
        holds "  and is no improvement" lacks improved
    done
    write_kafka_settings kafka 3 2 3 replica.lag.time.max.ms=20000
    expect "a good setting that only the standard faults exercise passes" 0 gate k.json
fi
