# Tests that a system's own partition elector runs.
. tests/cli/lib/claims.sh

# ---- a scenario that names no elector ----

plan unnamed '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "chronik"}},
    "network": {"latency": {"uniform": ["1ms", "5ms"]}}, "topics": [{"name": "orders", "partitions": 1}],
    "timeline": [{"at": "8s", "do": "crash", "node": "leader", "for": "8s"}], "sweep": {"seeds": "1..20"}}'
unnamed=$folder/unnamed.json
hash_of() { "$program" run "$unnamed" --format json "$@" | jq -er .trace_hash; }
defaults_to() { test "$(hash_of "${@:2}" || echo none)" = "$(hash_of "${@:2}" --set "elector.rules=$1")"; }

holds "Chronik's preset brings its own elector" defaults_to chronik-2.2.3
holds "  also at its latest version" defaults_to chronik-head --set cluster.raft.preset=chronik-2.10
holds "a preset without an elector gets Kafka's" defaults_to kraft --set cluster.raft.preset=etcd
holds "  and so does the paper's" defaults_to kraft --set cluster.raft.preset=paper
holds "  and a scenario without a preset" defaults_to kraft --set cluster.raft=null
expect "an elector that the scenario names wins" 0 "$program" run "$unnamed" --set elector.rules=fixed
tells "  and the title names it" "preset chronik-2.2.3, corrected Chronik elector, seed 1"

plan partition-leader '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "chronik-2.2.3"}},
    "topics": [{"name": "orders", "partitions": 1}], "clients": [{"produce": {"topic": "orders", "every": "100ms"}}],
    "timeline": [{"at": "10s", "do": "crash", "node": "partition-leader:orders/0"}]}'
"$program" sweep "$folder/partition-leader.json" --runs 30 >"$folder/out"
holds "a Chronik preset alone shows that its elector loses data" judged FAIL "acked-never-lost"

# ---- starters and standard faults ----

chronik=(--preset chronik --brokers 3)
expect "Chronik has a starter with brokers" 0 "$program" new --preset chronik --brokers 5
holds "  which leaves the elector to the preset, and whose brokers all vote" jq -e \
    '.elector == null and (.cluster | .controllers == .brokers and (.nodes | length) == 5)' "$folder/out"
expect "it has one without brokers too" 0 "$program" new --preset chronik
holds "  which has no topics" jq -e '.topics == null and .cluster.nodes == 5' "$folder/out"
refused "replicas need brokers" "--replicas needs --brokers" new --preset chronik --replicas 2

expect "Chronik's elector does not survive a broker's crash" 1 \
    "$program" test "${chronik[@]}" --only crash,hung-disk --runs 2 --strict
holds "  and the head names it" says "(elector chronik-2.2.3)" "only after the repair"
tells "  a fault that it cannot simulate is not tested" "Not tested broker's disk hangs: brokers without sessions"
holds "  the table fits 80 columns" fits <(sed '/^Explain/,$d' "$folder/out")
three_faults=(--only "crash,pause,partition" --runs 1) unblocked=(--set cluster.raft.blocking_sends=false)
expect "a missed failover fails without --strict too" 1 "$program" test "${chronik[@]}" "${three_faults[@]}" "${unblocked[@]}"
holds "  after a crash, a pause and a cut" says "failed under 3 of 3 faults" "was in sync and healthy"
expect "a blocked sender, which also leaves Raft without a leader, does not hide it" 4 "$program" test "${chronik[@]}" "${three_faults[@]}"
holds "  under any of these faults" says "failed under 3 of 3 faults"
expect "an elector whose timeouts outlast the fault does not hide it" 1 \
    "$program" test "${chronik[@]}" "${three_faults[@]}" "${unblocked[@]}" --set elector.rules=chronik-head
holds "  under any of them" says "failed under 3 of 3 faults"
expect "Kafka's leader with a hung disk still reaches the controller, so that is a weakness" 0 \
    "$program" test --preset kraft --only hung-disk --runs 1
holds "  which lasts until the repair" judged WARN "only after the repair"
# This elector waits 55 s before it replaces a leader, and the fault lasts 70 s.
sed 's/self.index >= self.role\["index"\]/& and (not any(self.leaders.values()) or call["now"] - self.role["now"] > 55e9)/' \
    examples/own-elector/produce.py >"$folder/slow.py"
chmod +x "$folder/slow.py"
expect "a slow failover fails" 4 "$program" test "${chronik[@]}" --only crash --runs 1 --format json --elector "$folder/slow.py"
holds "  and its reason omits the repair that only the clients waited for" jq -e \
    '.rows[0] | .until_repaired and (.details | test("no working leader for 5") and (test("after the repair") | not))' "$folder/out"
for row in "fixed:corrected Chronik elector" "kraft:elector kraft"; do
    rules=${row%:*}
    expect "the elector $rules survives that crash" 0 \
        "$program" test "${chronik[@]}" --only crash --runs 2 --strict --set "elector.rules=$rules"
    holds "  and the verdict names it" judged PASS "(${row#*:})"
done
expect "a default cluster that never fails over does not excuse a slow failover" 1 \
    "$program" test "${chronik[@]}" --only power --runs 4 "${unblocked[@]}" --set elector.rules=fixed --set elector.timeout=50s
expect "a sound elector does not excuse a sender that a paused broker blocks" 1 \
    "$program" test "${chronik[@]}" --only pause --runs 2 --set elector.rules=fixed
expect "another elector shares Chronik's term churn" 0 \
    "$program" test "${chronik[@]}" --only pause --runs 2 "${unblocked[@]}" --set elector.rules=fixed
tells "  and the output says what was compared and counted" "default settings and the elector chronik-2.2.3 " "controller and partition epochs"
expect "two brokers do not survive a crash" 1 "$program" test --preset chronik --brokers 2 --only crash --runs 2
tells "  and their min ISR is called an assumption" "With min ISR 1, as assumed,"
expect "without --brokers, Chronik's Raft passes" 0 "$program" test --preset chronik --only crash --runs 2
tells "  and its partitions are listed as not tested" "Not tested partitions and their elector: needs --brokers"

echo 'election_tick = 10' >"$folder/a.toml"
echo 'election_tick = 11' >"$folder/b.toml"
"$program" compare "${chronik[@]}" --settings "$folder/a.toml" --settings "$folder/b.toml" --only crash --runs 2 >"$folder/out"
tells "a comparison has the same rows" "broker crashes" "(elector chronik-2.2.3"
echo 'election_tick = 10 # the same' >"$folder/b.toml"
expect "a change that does not cause the missed failover passes" 0 \
    "$program" compare "${chronik[@]}" --settings "$folder/a.toml" --settings "$folder/b.toml" --only crash --runs 2
holds "  with a warning" judged WARN "B still fails under 1 fault"
