# Tests that no edit of the faults, and no other path to the user's code, switches a baseline off.
. tests/cli/lib/libraries.sh

plan raft '{"duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
  "clients": [{"propose": {"every": "200ms"}}], "sweep": {"seeds": "1..12"},
  "timeline": [{"at": "4s", "do": "crash", "node": "leader", "for": "6s"}]}'
raft=$folder/raft.json
slower=(--set cluster.raft.election_ticks=20)
check() { "$program" baseline check --format json --jobs 1 "$@"; }
save() { "$program" baseline save --format json --jobs 1 "$@"; }
suite() { "$program" test --skip standard-faults --format json --jobs 1 "$@"; }
is_identical() { check "$@" >"$folder/out" && json_has '.checks[0].same_runs'; }
expect "a first baseline is saved" 0 save "$raft"
holds "  and replaces nothing" json_has '.saved[0] | has("replaced") and .replaced == null'

# ---- another spelling is no change ----

jq '.disk.blocks = "writes"' "$raft" >"$folder/spelled.json"
spelled=$folder/spelled.json
while IFS='|' read -r name key saved now; do
    save "$spelled" --runs 2 --set "$key=$saved" >"$folder/out"
    holds "$name: the runs are identical to the baseline" is_identical "$spelled" --set "$key=$now"
done <<'END'
sorted keys|timeline[0]|{"do": "crash", "node": "n1", "at": "4s"}|{"at": "4s", "do": "crash", "node": "n1"}
another unit|duration|12s|12000ms
a unit in a distribution|timeline[0].at|{"uniform": ["4s", "5s"]}|{"uniform": ["4000ms", "5s"]}
an item's defaults|timeline[0]|{"at": "4s", "do": "crash", "node": "n1"}|{"at": "4s", "do": "crash", "node": ["n1"], "id": "timeline[0]", "optional": false, "planned": false, "power": false}
an empty list|chaos|null|[]
the order of nodes|timeline[1]|{"at": "11s", "do": "pause", "node": ["n1", "n2"], "for": "1ms"}|{"at": "11s", "do": "pause", "node": ["n2", "n1"], "for": "1ms"}
the defaults of chaos|chaos|[{"every": "5s", "do": "propose"}]|[{"every": "5s", "do": "propose", "from": "0s", "until": "12s", "count": 1, "node": "leader"}]
a link's defaults|chaos|[{"every": "5s", "do": "reorder", "to": "n1", "for": "1s"}]|[{"every": "5s", "do": "reorder", "from": "all", "to": "n1", "for": "1s", "both": false, "probability": "100%", "add": {"uniform": ["0s", "10ms"]}}]
what a disk blocks|timeline[1]|{"at": "1s", "do": "disk-stall", "node": "n1", "for": "1s"}|{"at": "1s", "do": "disk-stall", "node": "n1", "for": "1s", "blocks": "writes"}
a heal of all nodes|timeline[1]|{"at": "8s", "do": "heal"}|{"at": "8s", "do": "heal", "node": "all"}
a condition's defaults|timeline[1]|{"when": {"record": "became_leader"}, "do": "propose"}|{"when": {"record": "became_leader", "count": 1}, "after": "0s", "do": "propose"}
the options of a restart|timeline[1]|{"at": "1s", "do": "restart", "node": "n1", "set": {"tick": "100ms", "pre_vote": true}}|{"at": "1s", "do": "restart", "node": "n1", "set": {"pre_vote": true, "tick": "0.1s"}}
the end of the run|until|{"recovered": "1s"}|{"recovered": "1000ms"}
END

cat >"$folder/written.yaml" <<'END'
timeline:
  - {for: 6000ms, node: leader, do: crash, at: 4s}
sweep: {seeds: 1..12}
clients: [{propose: {every: 200ms}}]
cluster: {raft: {preset: etcd-3.6}, nodes: 3}
duration: 12s
END
cp "$folder/raft.baseline" "$folder/written.yaml.baseline"
holds "YAML means the same as JSON" is_identical "$folder/written.yaml"
expect "  and fails with a doubled timeout" 1 suite "$folder/written.yaml" "${slower[@]}"

# ---- other faults ----

while IFS='|' read -r name change; do
    expect "$name hides no doubled timeout" 1 check "$raft" --set "$change" "${slower[@]}"
    holds "  which is worse" json_has '.checks[0].change == "worse"'
    refused "  and alone needs a new baseline" "saved with a different \"${change%%[[=]*}\"" \
        baseline check "$raft" --jobs 1 --set "$change"
done <<'END'
a longer duration|duration=13s
a longer fault|timeline[0].for=7s
another kind of fault|timeline[0].do=pause
a flag of a fault|timeline[0].wait_for_leader=true
new chaos|chaos=[{"every": "5s", "do": "pause", "node": "follower", "for": "1ms"}]
an earlier end|until=failover
less load|clients[0].propose.every=250ms
END
refused "the refusal says what differs" "timeline[0].for: 6s → 7s" baseline check "$raft" --set 'timeline[0].for=7s'
new_node=(--set cluster.nodes=5 --set 'timeline[1]={"at": "11s", "do": "crash", "node": "n5"}')
expect "a fault on a new node hides no doubled timeout" 1 check "$raft" "${new_node[@]}" "${slower[@]}"
expect "  and alone needs a new baseline" 2 check "$raft" "${new_node[@]}"
expect "  nor a slower network" 1 check "$raft" "${new_node[@]}" --set network.latency=200ms
save "$spelled" --runs 60 >"$folder/out"
expect "other seeds hide none either" 1 check "$spelled" --seeds 101..160 --set duration=13s "${slower[@]}"
link=(--set 'timeline[1]={"id": "link", "at": "11s", "do": "delay", "to": "n1", "add": "1ms", "for": "1ms"}')
while read -r later; do
    save "$spelled" --runs 2 "${link[@]}" --set "$later" >"$folder/out"
    expect "\"from\": \"all\" is a change if same-as refers to it in ${later%%=*}" 2 \
        check "$spelled" "${link[@]}" --set "$later" --set 'timeline[1].from=all'
done <<'END'
timeline[2]={"at": "11.5s", "do": "pause", "node": "same-as:link", "for": "1ms"}
timeline[2]={"at": "11.5s", "do": "partition", "sides": ["same-as:link", "others"], "for": "1ms"}
END
expect "test fails too" 1 suite "$raft" --set duration=13s "${slower[@]}"
holds "  as worse than the baseline" json_has '.judgement.reason | contains("worse than the baseline")'
expect "test asks for a new baseline if nothing is worse" 2 suite "$raft" --set duration=13s
for command in suite check; do
    expect "$command: that request hides no missed objective" 1 "$command" "$raft" --set duration=13s --objective 'failover_ms<=500ms'
done

mkdir "$folder/two"
cp "$folder/raft.baseline" "$folder/two/a.baseline"
cp "$folder/raft.baseline" "$folder/two/b.baseline"
jq '.duration = "13s"' "$raft" >"$folder/two/a.json"
cp "$raft" "$folder/two/b.json"
expect "one outdated baseline in a folder asks for a new one" 2 check "$folder/two"
jq '.cluster.raft.election_ticks = 20' "$raft" >"$folder/two/b.json"
for command in suite check; do
    expect "$command: it hides no regression of another scenario" 1 "$command" "$folder/two"
done

# ---- saving again ----

cp "$raft" "$spelled"
cp "$folder/raft.baseline" "$folder/spelled.baseline"
expect "a slower scenario with other faults is saved" 0 save "$spelled" "${slower[@]}" --set duration=13s --set 'timeline[0].for=6000ms'
holds "  with its edits, but not the new spelling" json_has '.saved[0].replaced.edits | length == 2 and any(startswith("duration"))'
holds "  and its slower failover" json_has 'any(.saved[0].replaced.results[]; .statistic == "p50" and .now > 1.5 * .saved)'
expect "a new harm is saved" 0 save "$spelled" --set 'timeline[0].node=all' --set 'timeline[0].for=1h'
holds "  and listed" json_has 'any(.saved[0].replaced.harms[]; .saved == 0 and .now == 12)'
expect "the text has the same" 0 "$program" baseline save "$spelled"
tells "  edits and results" 'timeline[0].node: all → leader' 'failover[crash].total_ms p50'
echo damaged >>"$folder/spelled.baseline"
expect "a damaged baseline is replaced" 0 save "$spelled"

# Saves a changed scenario over its baseline, and tests that the old and the new figure of everything that the gate
# finds changed are in the two files and in the output. Arguments: a metric that must be among them, scenario, flags.
shows_judged_figures()
{
    local baseline=${2%.json}.baseline
    cp "$baseline" "$folder/before"
    check "${@:2}" --seeds "$(jq -r .seeds "$baseline")" >"$folder/checked"
    save "${@:2}" >"$folder/out"
    jq -se --arg metric "$1" '. as [$check, $save, $old, $new] | $check.checks[0].changes | map(select(.statistic)) |
        any(.metric == $metric) and all(. as $change |
            ($old.results[.metric][.statistic] - .saved | fabs) < 0.002 and
            ($new.results[.metric][.statistic] - .now | fabs) < 0.002 and
            ((.metric | test("(quorum|detect|vote|commit)_ms$")) or
                any($save.saved[0].replaced.results[]; .metric == $change.metric and .statistic == $change.statistic)))' \
        "$folder"/{checked,out,before} "$baseline"
}
plan wait '{"duration": "70s", "cluster": {"nodes": 3, "raft": {"preset": "vault"}}, "sweep": {"seeds": "1..40"},
  "clients": [{"propose": {"every": "200ms"}, "timeout": "10s"}],
  "timeline": [{"at": "20s", "do": "pause", "node": "leader", "for": "30s"}]}'
save "$folder/wait.json" >"$folder/out"
holds "a replaced baseline shows a longer wait of the clients" \
    shows_judged_figures client.wait_ms "$folder/wait.json" --set 'clients[0].timeout=25s'
expect "the text of saving again" 0 "$program" baseline save "$folder/wait.json" --jobs 1
tells "  has the wait and the failed requests" "client.wait_ms p50:" client.failed_share
expect "saving the same results" 0 "$program" baseline save "$folder/wait.json" --jobs 1
tells "  says so" "no figure or harm changed"
save "$spelled" --runs 2 --set 'objectives={"client.slowest_ms": "<= 20s", "request.latency_ms.p50": "<= 20s"}' >"$folder/out"
holds "a baseline shows the metric of an objective" jq -e '.results["client.slowest_ms"].p99 > 0 and .results["request.latency_ms"] == null' \
    "${spelled%.json}.baseline"
save "$spelled" --runs 2 --metric 'failover[crash].detect_ms' >"$folder/out"
save "$spelled" --runs 2 --metric 'failover[crash].detect_ms' "${slower[@]}" >"$folder/out"
holds "a phase is listed only if the user gates it" \
    json_has '[.saved[0].replaced.results[].metric] | index("failover[crash].detect_ms") and (index("failover[crash].vote_ms") | not)'
save "$spelled" --runs 2 --set 'timeline=[{"at": "4s", "do": "crash", "node": "all"}]' >"$folder/out"
holds "a baseline shows the amount of a harm" jq -e '.harms["no-leader"] and .results["outage.open_ms"].p50 > 0' "$folder/spelled.baseline"

# ---- topics ----

plan kafka '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "kraft-4.0"}},
  "topics": [{"name": "t", "partitions": 1, "replication_factor": 3}], "sweep": {"seeds": "1..12"},
  "clients": [{"produce": {"topic": "t", "every": "500ms"}}], "elector": {"timeout": "4s"},
  "timeline": [{"at": "8s", "do": "crash", "node": "partition-leader:t/0"}]}'
kafka=$folder/kafka.json
save "$kafka" >"$folder/out"
renamed=(--set 'topics[0].name=u' --set 'clients[0].produce.topic=u' --set 'timeline[0].node=partition-leader:u/0')
expect "a renamed topic is no change of the faults" 0 check "$kafka" "${renamed[@]}"
expect "with a later fault, it hides no doubled session" 1 suite "$kafka" "${renamed[@]}" --set 'timeline[0].at=9s' --set elector.timeout=8s
jq '.sweep.seeds = "1..24"' "$kafka" >"$folder/session.json" && save "$folder/session.json" >"$folder/out"
holds "with topics, a replaced baseline shows what the gate judges" \
    shows_judged_figures client.wait_ms "$folder/session.json" --set elector.timeout=8s

# ---- the user's code ----

build_library minimal ''
build_library slow 's/wait_ns = node->host->random_between/wait_ns = 2 * node->host->random_between/'
cp "$folder/libminimal.so" "$folder/libmoved.so"
expect "a library's baseline is saved" 0 save "$raft" --backend "$folder/libminimal.so"
holds "the library may move" is_identical "$raft" --backend "$folder/libmoved.so"
holds "  or get a name" is_identical "$raft" --set cluster.backend=mine --backend "mine=$folder/libmoved.so"
expect "  and a doubled timeout still fails" 1 suite "$raft" --backend "$folder/libmoved.so" "${slower[@]}"
for change in description=Edited 'timeline[0].for=6000ms' duration=13s 'timeline=[]' network.latency=2ms; do
    expect "a slower build fails with $change" 1 suite "$raft" --backend "$folder/libslow.so" --set "$change"
done
if beyond_sample; then
    expect "a setting may make up for a slower build" 0 check "$raft" --backend "$folder/libslow.so" --set cluster.raft.election_ticks=3
    holds "  and its gain is not credited to the baseline" json_has '.judgement.reason | contains("better than the saved scenario")'
fi
jq '.sweep.seeds = "1..24"' "$raft" >"$folder/own.json" && save "$folder/own.json" --backend "$folder/libminimal.so" >"$folder/out"
holds "the baseline of a slower build shows what the gate judges" \
    shows_judged_figures 'failover[crash].convergence_ms' "$folder/own.json" --backend "$folder/libslow.so"
save "$spelled" --runs 5 --backend "$folder/libminimal.so" >"$folder/out"
expect "with too few saved seeds, an edit does not let a slower build pass" 6 \
    check "$spelled" --backend "$folder/libslow.so" --set 'timeline[0].for=6000ms'
refused "the library must be given" "--backend" baseline check "$raft" --set duration=13s

cp examples/own-elector/elector.py "$folder/first.py"
cp examples/own-elector/elector.py "$folder/moved.py"
sed 's/heard > self.timeout/heard > 1.3 * self.timeout/' "$folder/first.py" >"$folder/slow.py"
chmod +x "$folder/slow.py"
cp scenarios/elector/elector-broker-stays-down.json "$folder/down.json"
expect "an elector's baseline is saved" 0 save "$folder/down.json" --runs 10 --elector "$folder/first.py"
holds "the elector may move" is_identical "$folder/down.json" --elector "$folder/moved.py"
if beyond_sample; then
    expect "a slower one fails with a longer duration" 1 check "$folder/down.json" --elector "$folder/slow.py" --set duration=61s
    printf '#!/bin/sh\nexec %s\n' "$folder/first.py" >"$folder/wrapper"
    chmod +x "$folder/wrapper"
    save "$folder/down.json" --runs 10 --elector "$folder/wrapper" >"$folder/out"
    cp "$folder/slow.py" "$folder/first.py"
    expect "so does slower code behind an unchanged wrapper" 1 check "$folder/down.json" --elector "$folder/wrapper" --set duration=61s
fi

holds "no harmless edit of a random scenario hides a regression, or counts as a changed cluster" \
    python3 -B tests/drawn/gate_edits.py "$program" "$folder" 1 "$(few_or_all 6 100)" "$folder/libminimal.so" \
    harmless_edit_hides_no_regression harmless_edit_changes_no_cluster
if beyond_sample && at_full_speed; then
    holds "no harmless edit hides a cluster that is worse under the standard faults" \
        python3 -B tests/drawn/gate_edits.py "$program" "$folder" 1 "$(few_or_all 1 6)" "" harmless_edit_hides_no_worse_cluster
fi
