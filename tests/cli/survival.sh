# Tests the verdict on whether a cluster survived its fault. Long timeouts must not hide a failure, and healthy clusters
# must stay green.
. tests/cli/lib/libraries.sh

common='"duration": "120s", "network": {"transport": "tcp", "latency": "500us"}, "disk": {"fsync": "2ms"}'
plan consul '{'"$common"', "cluster": {"nodes": 3, "raft": {"preset": "consul"}},
    "clients": [{"propose": {"every": "250ms"}, "timeout": "2s"}]}'
plan kafka '{'"$common"', "cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.3"}},
    "topics": [{"name": "t", "partitions": 3, "replication_factor": 3, "min_insync_replicas": 2}],
    "clients": [{"produce": {"topic": "t", "every": "250ms", "acks": "all", "from": "8s"}}]}'
etcd=(--set cluster.raft.preset=etcd-3.6)

# Prints a timeline entry. Arguments: action, node, duration, time (default: 30s).
fault_entry() { echo "{\"do\": \"$1\", \"node\": \"$2\", \"for\": \"$3\", \"at\": \"${4:-30s}\"}"; }
# Checks that a run has exactly the given harms. Write a harm in parentheses, as in "(not-survived)", if raftsim must
# mark it as expected.
# Arguments: test name, space-separated harms, scenario name, timeline entries, flags.
check_harms()
{
    "$program" run "$folder/$3.json" --set "timeline=[$4]" --format json "${@:5}" >"$folder/out" 2>"$folder/err"
    holds "$1" diff <(echo "$2") <(jq -r '[.harms[] | if .expected then "(\(.name))" else .name end] | join(" ")' "$folder/out")
}

# ---- a cluster that recovers only when the fault ends has not survived it ----

two_down="$(fault_entry stop n1 20s), $(fault_entry stop n2 20s)"
check_harms "a lost quorum is a harm, however long the timeouts" not-survived consul "$two_down"
check_harms "  also before the first leader" not-survived consul "$(fault_entry crash n1 20s 1s), $(fault_entry crash n2 20s 1s)"
check_harms "  also if most of it comes after the run" not-survived consul '' \
    --set 'chaos=[{"every": "119s", "do": "crash", "node": ["n1", "n2"], "for": "20s"}]'
check_harms "so is a quorum whose disks hang" not-survived consul "$(fault_entry disk-stall n1 4s), $(fault_entry disk-stall n2 4s)"
check_harms "  or that two different faults take away" not-survived consul "$(fault_entry disk-stall follower 30s 29s), $(fault_entry crash leader 80s)"
check_harms "so is a network that delivers nothing" not-survived consul '{"at": "30s", "do": "hold", "for": "20s"}'
check_harms "so is a stuck leader that is never replaced" not-survived consul "$(fault_entry disk-stall leader 25s)"
check_harms "so is an ISR below its minimum" not-survived kafka "$(fault_entry stop b1 10s)" --set 'topics[0].min_insync_replicas=3'
check_harms "so is the restart of an only replica" not-survived kafka "$(fault_entry stop b1 10s)" \
    --set 'topics[0].replication_factor=1' --set 'topics[0].min_insync_replicas=1'
check_harms "so is a broker whose disk hangs for longer than its session" not-survived kafka "$(fault_entry disk-stall b1 14s)"
check_harms "a follower that stalls writes, but returns before the ISR could shrink, stays within the producer's timeout" "" kafka \
    '{"at": "30s", "do": "hold", "from": "b3", "kinds": ["fetch"], "for": "20s"}'
check_harms "records that expire are a harm" records-dropped kafka "$(fault_entry crash b1 25s)" \
    --set 'clients[0].produce.give_up=3s' --set 'clients[0].produce.timeout=2s'
check_harms "a running replica that never rejoins is a harm" replica-out-of-sync kafka \
    '{"at": "60s", "do": "drop", "from": "b3", "kinds": ["fetch"]}' --set acks=1
check_harms "a power loss every minute is a harm" client-outage kafka '' --set duration=295s \
    --set 'chaos=[{"every": "60s", "do": "crash", "node": "partition-leader:t/0", "for": "20s", "power": true}]'
pauses='chaos=[{"every": "10s", "do": "pause", "node": "leader", "for": "4s"}]'
check_harms "so are frequent short pauses" "long-outage client-outage" consul '' --set "$pauses" --set cluster.raft.preset=k3s
check_harms "  also without a client" long-outage consul '' --set "$pauses" --set cluster.raft.preset=k3s --set clients=null
check_harms "stopping a stuck leader does not hide that it was stuck" not-survived consul \
    "$(fault_entry disk-stall leader 25s), $(fault_entry stop leader 5s 54s)"
check_harms "another fault does not excuse a client that was cut off" not-survived consul \
    "$(fault_entry isolate n1 35s), $(fault_entry pause n1 1ms 40s)" --set 'clients[0].at=n1'
expect "a partition that never fails over misses a limit on failover" 1 "$program" sweep "$folder/kafka.json" --runs 2 \
    --set 'timeline=[{"at": "30s", "do": "disk-stall", "node": "b1"}]' --objective 'failover_ms<=5s'
expect "data that is found lost in the extra time breaks safety" 3 "$program" run "$folder/consul.json" "${etcd[@]}" \
    --set duration=10s --set "timeline=[$(fault_entry disk-lie all 4s 4s), $(fault_entry crash all 2900ms 7s)]" --objective data.lost==0

# ---- the rerun without the repair ----

hung=(--set "timeline=[$(fault_entry disk-stall leader 4s)]")
expect "a leader's disk hangs briefly" 0 "$program" run "$folder/consul.json" "${hung[@]}" -v
tells "  and the verdict says what the rerun showed" "was still down after 60 s without the repair"
tells "  with the command that repeats it" "--set without_repair.from=34s"
"$program" run "$folder/consul.json" "${hung[@]}" --set without_repair.from=34s --format json >"$folder/out"
holds "  in which the outage never ends" jq -e 'any(.outages[]; .subject == "leader" and .ended == "never")' "$folder/out"
plan patient '{"seed": 14, "duration": "124s", "network": {"latency": "1ms"},
    "cluster": {"nodes": ["b1", "b2", "b3", "c1", "c2", "c3"], "controllers": ["c1", "c2", "c3"], "raft": {"preset": "kraft"}},
    "topics": [{"name": "orders", "partitions": 1, "replication_factor": 2, "min.insync.replicas": 1}],
    "clients": [{"produce": {"topic": "orders", "every": {"exponential": "100ms"}, "acks": "all"}}]}'
check_harms "a producer that would recover after two of its timeouts needs no repair" "" patient \
    "$(fault_entry pause b2 40s 20s), $(fault_entry isolate partition-leader:orders/0 20s 74s)"
hasty=(--set cluster.warm_start=true --set cluster.startup=10s --set duration=60s "${etcd[@]}")
expect "a node stops while another is still starting" 0 "$program" run "$folder/consul.json" "${hasty[@]}" --format json \
    --set "timeline=[$(fault_entry crash n1 1s 10s), $(fault_entry crash n2 20s 14s)]"
tells "  and the verdict does not deny that the cluster recovers by itself" "s, while n1 was still starting"
expect "two nodes stop together, and start slowly" 0 "$program" run "$folder/consul.json" "${hasty[@]}" --format json \
    --set "timeline=[$(fault_entry crash n1 5s 10s), $(fault_entry crash n2 5s 10s)]"
tells "  which does need an operator" "was still down after"
expect "live refuses a rerun" 2 "$program" live "$folder/consul.json" --set without_repair.from=34s
holds "  and says why" grep -q "only a simulated run" "$folder/err"

# All messages are held from 1 s to 4 s, so the terms rise. Only a rerun gets beyond term 60.
plan cut-off '{"duration": "8s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}}, "clients": [{"propose": {"every": "200ms"}}],
    "timeline": [{"at": "1s", "do": "hold", "for": "3s"}]}'
for failure in 'abort()' '_exit(1)'; do
    build_library late "s/^    node->now_ns = input->now_ns;/& if (node->state.term > 60) $failure;/"
    expect "a library that calls $failure only in the rerun fails the run" 3 \
        env ASAN_OPTIONS="${ASAN_OPTIONS-}:detect_leaks=0" "$program" run "$folder/cut-off.json" --backend "$folder/liblate.so"
    tells "  which names that rerun" "in the rerun without the repair" "without_repair.from=4s"
done
build_library forgetful 's/^    node->now_ns = input->now_ns;/& static int steps; if (++steps % 101 == 0) return;/'
expect "a library that gives the rerun another past is not deterministic" 5 \
    "$program" run "$folder/cut-off.json" --backend "$folder/libforgetful.so"
expect "a proposal at the instant of the repair is part of the rerun's past" 0 env RAFTSIM_CHECK_LAWS=1 \
    "$program" run "$folder/cut-off.json" --set 'timeline[1]={"at": "4s", "do": "propose", "node": "n1", "optional": true}'

# ---- one limit per outage, however it ended ----

for length in 6s 40s; do
    check_harms "a broker that pauses for $length has an ordinary outage" "" kafka "$(fault_entry pause b1 $length)"
done
check_harms "so has one that resumes within a long session" "" kafka "$(fault_entry pause b1 20s)" --set elector.timeout=60s
check_harms "but no timeout excuses more than a minute" long-outage kafka "$(fault_entry pause b1 61s)" --set elector.timeout=200s --set clients=null
check_harms "six crashes that cost a tenth of the time are a harm" "long-outage client-outage" consul '' --set duration=600s \
    --set 'chaos=[{"do": "crash", "node": "leader", "every": "80s", "for": "10s", "from": "60s"}]'

# ---- healthy clusters ----

# Checks that a strict sweep finds no harm. Arguments: description, scenario name, timeline entries.
check_no_harm()
{
    expect "$1 has no harm" 0 "$program" sweep "$folder/$2.json" --set "timeline=[$3]" --strict --runs 8
}
check_no_harm "a blip of the quorum" consul "$(fault_entry isolate n1 800ms), $(fault_entry isolate n2 800ms)"
check_no_harm "a short pause of the leader" consul "$(fault_entry pause leader 3s)"
check_no_harm "a leader that restarts during its failover" consul "$(fault_entry crash leader 6s)"
check_no_harm "a leader that is reconnected during its failover" consul "$(fault_entry isolate leader 6s)"
check_no_harm "a rolling restart" consul "$(fault_entry stop n1 10s), $(fault_entry stop n2 10s 60s), $(fault_entry stop n3 10s 90s)"
check_no_harm "a rolling restart of brokers" kafka "$(fault_entry stop b1 10s), $(fault_entry stop b2 10s 60s), $(fault_entry stop b3 10s 109s)"
check_no_harm "a broker that restarts within its session" kafka "$(fault_entry crash b1 6s)"
check_no_harm "a broker that stays down" kafka '{"at": "30s", "do": "crash", "node": "b1"}'

# ---- ways to declare the harm as expected ----

check_harms "expected_harms allows it" "(not-survived)" consul "$two_down" --set 'expected_harms=["not-survived"]'
check_harms "  with short timeouts too" "(long-outage) (client-outage) (not-survived)" consul "$two_down" "${etcd[@]}" --set 'expected_harms=["not-survived"]'
check_harms "  and by naming a long outage" "(not-survived)" consul "$two_down" --set 'expected_harms=["long-outage"]'
check_harms "a check that bounds the wait allows it" "(not-survived)" consul "$two_down" --set 'expect={"client.wait_ms": "<= 40s"}'
check_harms "  with short timeouts too" "(long-outage) (client-outage) (not-survived)" consul "$two_down" "${etcd[@]}" --set 'expect={"client.wait_ms": "<= 40s"}'
check_harms "an objective does not allow it" not-survived consul "$two_down" "${etcd[@]}" --objective 'client.wait_ms<=40s'

# ---- an objective replaces the limits that come from timeouts ----

slow=(consul '{"at": "30s", "do": "crash", "node": "leader"},
    {"at": "29s", "do": "clock-drift", "node": ["n1", "n2", "n3"], "ppm": -900000}' "${etcd[@]}")
check_harms "a slow failover is a harm" "long-outage client-outage" "${slow[@]}"
check_harms "  but not within an objective on waits" "" "${slow[@]}" --objective 'client.wait_ms<=40s'
check_harms "  even if it ends after the run" "" "${slow[@]}" --objective 'client.wait_ms<=40s' --set duration=38s
check_harms "  while another objective changes nothing" "long-outage client-outage" "${slow[@]}" --objective 'startup.total_ms<=40s'
check_harms "an outage that never ends stays a harm" "no-leader clients-unserved long-outage" consul \
    '{"at": "110s", "do": "crash", "node": ["n1", "n2"]}' --objective 'client.wait_ms<=40s'

"$program" run "$folder/kafka.json" >"$folder/out" 2>&1 \
    --set "timeline=[$(fault_entry stop b1 30s 10s), $(fault_entry crash b2 20s 30s)]"
tells "of two overlapping faults, the verdict names the one that began the outage" "did not survive the crash of b2 at 30.000 s"

# Without the repair, the late reads let the leader work for about 5 ms between stalls of 3 s.
plan stalls '{"seed": 29, "duration": "75509ms", "network": {"transport": "tcp", "latency": {"lognormal": ["400us", 0.25]}},
    "cluster": {"nodes": 4, "zones": ["a", "b"], "raft": {"preset": "vault"}, "voters": 3, "learners": ["n4"]},
    "disk": {"fsync": {"lognormal": ["2ms", 0.4]}},
    "clients": [{"propose": {"every": "200ms", "ask": "leader"}}, {"read": {"every": "1s", "from": "74509ms"}}]}'
for fsync in 1500ms 2000ms 2500ms; do
    check_harms "moments of service between stalls are no recovery, with writes of $fsync" not-survived stalls \
        '{"at": "21999ms", "for": "6s", "do": "disk-slow", "node": "leader", "fsync": "50ms"},
        {"at": "45509ms", "for": "6s", "do": "disk-slow", "node": ["n2", "n3"], "fsync": "'$fsync'"}'
done
plan slow-disks '{"seed": 108, "duration": "50s", "network": {"latency": "1ms"}, "cluster": {"nodes": 3, "raft": {"preset": "vault"}},
    "disk": {"fsync": "2ms"}, "clients": [{"propose": {"every": "200ms", "ask": "leader"}}]}'
check_harms "  also if the last stall is short" not-survived slow-disks \
    '{"at": "20859ms", "for": "8s", "do": "disk-slow", "node": "all", "fsync": "1900ms"}'
holds "  and the harm has the length of all of them" jq -en 'input | .harms[0].text | contains("9.51 s")' "$folder/out"

# ---- reruns belong to one seed ----

plan repairs '{"duration": "20s", "cluster": {"nodes": 5, "raft": {"preset": "etcd"}}, "objectives": {"failover_ms": "<= 1200ms"},
    "timeline": [{"at": "5s", "do": "crash", "node": "leader", "for": "900ms", "until_repaired": true},
        {"at": "5s", "do": "crash", "node": "follower", "for": "300ms", "until_repaired": true}]}'
rows_of() { "$program" sweep "$folder/repairs.json" --seeds "$1" --jobs 1 --format csv | tail -n +2; }
holds "a seed whose outage spans two repairs has the same results alone and after other seeds" \
    diff <(rows_of 1..6) <(for seed in {1..6}; do rows_of "$seed..$seed"; done)

# ---- a green verdict prints the limit on failover time that it applied ----

limit="Limit: 45 s per failover; set yours with --objective 'client.wait_ms<=40s'."
for command in "run -v" "sweep --runs 2 -v" "test -v"; do
    read -ra words <<<"$command"
    "$program" "${words[@]}" "$folder/consul.json" >"$folder/out" 2>&1
    tells "a green ${words[0]} prints its limit" "$limit"
done
expect "a green report" 0 "$program" report "$folder/consul.json" --runs 2 --out "$folder/report"
holds "  has the limit on its page" grep -q "Limit: 45.*s per failover" "$folder/report/index.html"
expect "a run with an objective" 0 "$program" run -v "$folder/consul.json" --objective 'client.wait_ms<=5s'
holds "  prints no other limit" lacks "Limit:"

plan stalls '{"seed": 49, "duration": "40s", "cluster": {"nodes": 3, "raft": {"preset": "openshift"}, "zones": ["a", "b", "c"]},
 "network": {"latency": "500us"}, "clients": [{"propose": {"every": "100ms"}}],
 "timeline": [{"at": "13s", "do": "slow", "node": "leader", "add": "120ms", "for": "10s"}, {"at": "16.8s", "do": "crash", "node": "same-as:timeline[0]"}]}'
expect "a leader that stalls twice and is then killed" 0 "$program" run "$folder/stalls.json"
holds "  is told with what its rerun kept and left out, and for how long" \
    says_like "stalled for [0-9.]+ s, and was still down after 60 s in a rerun that kept the slow.* on, with no later faults"

plan joined '{"duration": "55s", "cluster": {"nodes": 3, "raft": {"preset": "rke2"}}, "clients": [{"propose": {"every": "200ms"}}],
 "timeline": [{"at": "18s", "do": "disk-full", "node": "leader", "for": "30s"},
              {"at": "32s", "do": "partition", "sides": [["follower"], ["others"]], "for": "10s"}]}'
expect "a second fault costs the quorum" 0 "$program" run "$folder/joined.json"
tells "  and is named, although the first one lasted longer" "did not survive the network partition"
holds "  and the rerun is said to keep both" says_like "in a rerun that kept the full disk on n. and the network partition"

plan held '{"duration": "60s", "cluster": {"nodes": 3, "raft": {"preset": "kraft-3.9"}}, "network": {"transport": "messages"},
 "topics": [{"name": "t", "partitions": 1, "replication_factor": 3}], "clients": [{"produce": {"topic": "t", "every": "100ms"}, "at": "n3"}],
 "timeline": [{"at": "30s", "do": "hold", "kinds": ["produce"], "for": "6s"}]}'
plan stops '{"duration": "25s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "clients": [{"propose": {"every": "1s", "until": "18s"}}],
 "timeline": [{"at": "12s", "do": "disk-stall", "node": "leader", "for": "6s", "until_repaired": true}]}'
results_with() { RAFTSIM_CHECKPOINTS=$1 "$program" sweep "$folder/$2.json" --runs 4 --jobs 1 --format csv; }
holds "a request that is held when a rerun branches stays held" test "$(results_with all held)" = "$(results_with none held)"
holds "a client that is about to stop when a rerun branches goes on" test "$(results_with all stops)" = "$(results_with none stops)"

plan packed '{"duration": "25s", "cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.1"}},
 "topics": [{"name": "t", "partitions": 3, "replication_factor": 3, "min_insync_replicas": 2}],
 "clients": [{"produce": {"topic": "t", "every": "2ms", "from": "5s"}, "at": "b1"}],
 "timeline": [{"at": "8s", "do": "drop", "kinds": ["produce"], "from": "b1", "to": "b2", "for": "15s", "until_repaired": true}]}'
expect "a branch leaves the old records that an observer has read" 0 timeout 120 "$program" explain "$folder/packed.json" --at 24s

repairs=$(jq -nc '[range(70) | {at: "\(5 + 4 * .)s", do: "crash", node: ["n1", "n2"], for: "1s", until_repaired: true}]')
plan repairs '{"duration": "290s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "timeline": '"$repairs"',
 "clients": [{"propose": {"every": "2s", "from": "100s"}, "at": "n3"}]}'
at_last() { RAFTSIM_CHECKPOINTS=$1 "$program" run "$folder/repairs.json" --format json | jq -c .outages; }
holds "with more repairs than checkpoints, branches catch up to the same answers" test "$(at_last all)" = "$(at_last none)"
