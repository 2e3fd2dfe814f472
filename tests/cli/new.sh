# Tests that `raftsim new` writes the requested scenario, and that the scenario works without editing.
. tests/cli/lib/claims.sh

# Runs `new` and saves the scenario as new.json. Arguments: flags of `new`.
generate_scenario() { "$program" new "$@" >"$folder/new.json"; }
# Succeeds if a jq condition is true of new.json.
scenario_satisfies() { jq -e "$1" "$folder/new.json"; }

mkdir "$folder/faults"
for preset in kubeadm etcd-3.4 nomad paper kraft; do
    for fault in partition loss slow-disk zone rolling-restart; do
        "$program" new --preset "$preset" --fault "$fault" >"$folder/faults/$preset-$fault.json"
    done
done
expect "the starter of each fault passes" 0 "$program" test "$folder/faults" --quick
expect "  even Nomad on a slow disk" 0 "$program" run "$folder/faults/nomad-slow-disk.json"
holds "  whose starter names the harm" judged WARN "as expected, there was no working leader"
holds "  and all have different names" test "$(jq -r .name "$folder"/faults/* | sort -u | wc -l)" -eq 25
generate_scenario --preset kubeadm
holds "the default name is preset and fault" scenario_satisfies '.name == "kubeadm-crash"'

expect "a Kafka zone that loses power" 0 "$program" run "$folder/faults/kraft-zone.json"
tells "  stalls producers for their request timeout: the fault does not end first" "orders/0: 30 s without an acknowledgement"
generate_scenario --preset kraft --brokers 4 --zones 3 --rtt 30ms,70ms,100ms --fault partition
expect "a producer that tries a cut-off broker twice" 0 "$program" run "$folder/new.json" --seed 110
tells "  waits for both timeouts before the partition heals, which is a warning" "WARN" "clients waited up to 60"
expect "the zone of a Raft cluster holds the leader in every run" 0 "$program" test \
    "$folder/faults/kubeadm-zone.json" --runs "$(few_or_all 100 400)"
expect "a rolling restart of Kafka waits for no session to end" 0 "$program" run \
    "$folder/faults/kraft-rolling-restart.json" --set 'expect={"produce.stall_ms": "<= 1s"}'
expect "two zones are written" 0 "$program" new --fault zone --zones 2
holds "  with a warning" complained "zone a holds 3 of 5 voters"
cp "$folder/out" "$folder/two.json"
expect "  and fail, since no quorum is left" 1 "$program" run "$folder/two.json"

# ---- zones and round trips ----

regions=(--nodes 3 --zones "us,eu,ap")
generate_scenario "${regions[@]}" --rtt 30ms,70ms,100ms
holds "zones have the names that were given" scenario_satisfies '.cluster.zones == ["us", "eu", "ap"]'
holds "round trips go to the pairs in order, half of each one way" scenario_satisfies '
    [.network.links[] | select(.both) | [.from, .to, .latency.lognormal[0]]] ==
    [["zone:us", "zone:eu", "15ms"], ["zone:us", "zone:ap", "35ms"], ["zone:eu", "zone:ap", "50ms"]]'
expect "pairs can be named, in any order" 0 "$program" new "${regions[@]}" --rtt "ap:eu=100ms, us:eu=30ms, us:ap=70ms"
holds "  which gives the same scenario" cmp "$folder/out" "$folder/new.json"
refused "too few round trips" "between eu and ap is missing" new "${regions[@]}" --rtt 30ms,70ms
refused "too many" "3 zones make 3 pairs" new "${regions[@]}" --rtt 1ms,2ms,3ms,4ms
refused "a pair that is given twice" "eu:us is given twice" new "${regions[@]}" --rtt us:eu=1ms,eu:us=2ms
refused "a pair with an unknown zone" "as in us:eu=70ms, got 'us:af=1ms'" new "${regions[@]}" --rtt us:af=1ms
refused "round trips of pairs without zones" "need --zones" new --rtt 30ms,70ms,100ms
refused "two zones of one name" "two zones are called 'us'" new --zones us,us
refused "a zone without a name" "expected a number, or names" new --zones us,,eu
refused "a zone whose name is a target" "settings: \"leader\" cannot be used as a name" new --zones leader,eu
refused "more zones than nodes" "4 zones need at least as many --nodes, got 3" new --nodes 3 --zones 4
refused "two and a half zones" "try --nodes 1+1+1 --brokers 2+2+0" new --zones 2.5
generate_scenario --zones 3 --fault zone
# Runs new.json with seven nodes, and prints the run's trace hash and elections. Arguments: flags of `run`.
run_with_seven_nodes() { "$program" run "$folder/new.json" --set cluster.nodes=7 --format golden "$@"; }
holds "listed zones take the nodes in turn" test "$(run_with_seven_nodes)" = \
    "$(run_with_seven_nodes --set 'cluster.zones={"a": ["n1", "n4", "n7"], "b": ["n2", "n5"], "c": ["n3", "n6"]}')"
"$program" run "$folder/new.json" --set cluster.nodes=6 --format trace >"$folder/trace"
holds "the leader and its neighbour lose power" jq -es '
    ([.[] | select(.record == "became_leader")][0].node[1:] | tonumber % 3) as $zone |
    [.[] | select(.record == "crashed") | .node[1:] | tonumber % 3] == [$zone, $zone]' "$folder/trace"
refused "the leader's zone without zones" "needs cluster.zones" run scenarios/leader-crash.json --set 'timeline[0].node=zone:leader'
"$program" new --nodes 3 --zones 2 --fault zone >"$folder/two.json" 2>/dev/null
"$program" explain "$folder/two.json" --runs 2 >"$folder/out"
tells "advice can move a node out of a listed zone" "Move a voter to a third site"
refused "an unknown fault" "did you mean \"partition\"" new --fault partiton

# ---- a starter does what it says ----

beyond_sample && holds "in every starter, an added fault lasts as long as it says, and the run lasts its duration" \
    python3 -B tests/drawn/starter_laws.py "$program" "$folder" 1
generate_scenario --preset etcd-3.6 --nodes 3
holds "a crash starter is short" test "$(wc -l <"$folder/new.json")" -le 17
expect "a second crash that leaves no quorum fails" 1 "$program" sweep "$folder/new.json" --runs 50 --format json \
    --set duration=30s --set 'timeline[0].for=25s' --set 'timeline[1]={"at":"5s","do":"crash","node":"leader","for":"20s"}'
holds "  because the cluster does not survive it" jq -e '.harms[] | select(.name == "not-survived") | .runs >= 45' "$folder/out"
expect "a share of time is that of the whole duration" 0 "$program" run "$folder/new.json" \
    --set duration=10m --objective 'leaderless_share<=1%'
expect "the crash waits for a leader if the timeouts are much longer" 0 "$program" sweep "$folder/new.json" --runs 50 \
    --set election-timeout=5000 --set 'objectives={}'
"$program" new --preset etcd-3.6 --nodes 3 --fault rejoin | "$program" run - --format json >"$folder/out" \
    --set 'cluster.raft.election_timeout=["10s", "20s"]' --set cluster.raft.heartbeat=100ms
holds "  as does a fault on a follower" jq -e '.actions[0].leader != null' "$folder/out"
expect "the objectives are near enough to notice a much longer timeout" 1 "$program" sweep "$folder/new.json" --runs 100 \
    --set election-timeout=3500

for fault in crash rolling-restart; do
    "$program" new --nodes 2 --fault $fault >/dev/null 2>"$folder/out"
    holds "$fault with two voters is not left to look like a failover" \
        says "with fewer than 3 voters, no quorum is left while one is down." \
        "Such a cluster cannot fail over: it waits until that voter is back."
    generate_scenario --nodes 2 --fault $fault 2>/dev/null
    expect "  and fails, whatever the objectives allow" 1 "$program" run "$folder/new.json" \
        --set 'objectives={"failover_ms": "<= 1h", "client.wait_ms": "<= 1h"}'
    tells "  because the cluster did not survive" "did not survive"
done

"$program" new --rtt 30m >"$folder/slow.json" 2>"$folder/out"
holds "a round trip of minutes is taken for a mistyped unit" \
    says "; for milliseconds, write a time as in 30ms." \
    "On such a slow network, connections time out and each run takes seconds."
"$program" new --nodes 3 --rtt 1h >"$folder/slow.json" 2>/dev/null
expect "a run ends although each dial is under way for half an hour" 1 "$program" run "$folder/slow.json"
"$program" new --nodes 3 --rtt 2s >"$folder/slow.json" 2>"$folder/out"
tells "a round trip as long as the election timeout gets a warning" "may never elect a leader"
expect "a scenario that elects nobody fails its test" 1 "$program" test "$folder/slow.json" scenarios/split-vote.json
tells "without its long sweep, and the next scenario still runs" "seed 1, sweep skipped" "1 passed, 1 failed"
expect "a starter with a usual round trip is written" 0 "$program" new --rtt 200ms
holds "without that warning" test ! -s "$folder/err"

"$program" new --nodes 3 --fault zone >"$folder/zone.json"
beyond_sample && expect "a starter has enough seeds to judge a p99" 0 "$program" sweep "$folder/zone.json" \
    --objective 'failover_ms.p99<=6s'
expect "three runs decide its own objectives" 0 "$program" sweep "$folder/zone.json" --runs 3
holds "starters limit waits by an objective where the timeouts give one" jq -es 'all(.[];
    .objectives["client.wait_ms"] | test("^<= [0-9]+[sm]$"))' "$folder"/faults/{kubeadm,nomad}-{partition,zone}.json \
    "$folder"/faults/{kubeadm,nomad,kraft}-{loss,rolling-restart}.json
holds "a starter does not call it acceptable that Kafka's clients wait for their timeout" jq -es 'all(.[];
    .objectives | keys == ["failover_ms"])' "$folder"/faults/kraft-{partition,zone}.json
holds "and no time by a check" jq -es 'all(.[]; .expect + .sweep.expect == null)' "$folder"/faults/*.json
