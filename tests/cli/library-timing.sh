# Tests that a library's timers switch off no check of `test` without a word, that scaling is visible, and what an
# interrupted test says.
. tests/cli/lib/libraries.sh
program=$(realpath "$program")

# Tests a library. Arguments: its name, scenarios and flags.
test_library() { "$program" test "${@:2}" --backend "$folder/lib$1.so"; }
# Succeeds if the first 60 schedules pass with all their checks. Argument: the library's name.
passes_with_all_checks() { test_library "$1" swarm --runs 60 >"$folder/out" && judged PASS && lacks "not checked"; }
recovery='recovery (catching up, writes, reads, transfers and joins)'
long=$(declares 1e10 2e10 1e9)

# ---- the swarm checks recovery ----

no_check_quorum='s/if \(node->start.check_quorum && node->now_ns >= node->elected_ns/if (0 \&\& node->now_ns >= node->elected_ns/'
while IFS='|' read -r timers edit; do
    build_library correct "$edit"
    holds "the correct node passes the swarm with $timers" passes_with_all_checks correct
    build_library bug "$edit; $no_check_quorum"
    expect "  and one without its quorum check fails" 1 test_library bug swarm --runs 300
    tells "  because two leaders remain" two_leaders_ms
done <<END
a range of 20 %|$(declares 1e9 12e8 1e8)
a range of 1 %|$(declares 1e9 101e7 1e8)
END
build_library wide "$(declares 1e8 4e9 5e7)"
holds "a very wide range keeps all checks" passes_with_all_checks wide
build_library tcp "$long; s/^    .crash = crash,/& .needs = 1 << RAFTSIM_TCP,/"
holds "so do long timeouts over TCP" passes_with_all_checks tcp

# ---- a check that cannot apply is named ----

build_library plain ''
build_library fixed "$(declares 1e9 1e9 1e8)"
expect "a fixed timeout does not fail the swarm" 0 test_library fixed swarm --runs 4
holds "  but the verdict names the skipped checks" judged WARN "$recovery and liveness were not checked" fixed
test_library fixed swarm --runs 4 --format json >"$folder/out"
holds "  and JSON does not call that green" json_has '.light == "amber" and .rows[0].verdict == "passed, checks skipped"'
plan mine '{"seed": 1, "duration": "10s", "cluster": {"nodes": 1}}'
test_library fixed "$folder/mine.json" >"$folder/out"
holds "a user's own scenario names its skipped check too" judged WARN "liveness was not checked"
expect "links that are too slow do not fail it either" 0 test_library plain swarm --runs 2 --set network.latency=200ms
holds "  and are named too" judged WARN "$recovery" "too slow"
build_library narrow "$(declares 1e9 101e7 1e8)"
expect "a range below the round trip passes a scenario" 0 test_library narrow members-one-by-one swarm --runs 1
holds "  but not its check of liveness" judged WARN "1 of 2 scenarios" "liveness was not checked" "too similar"
test_library fixed members-one-by-one swarm --runs 1 >"$folder/out"
holds "a scenario's warning does not hide the swarm's" judged WARN "in swarm, $recovery"
expect "the built-in swarm passes" 0 "$program" test swarm --runs 2
holds "  without a warning" judged PASS
tells "  and counts the runs with KRaft's fixed timeout" "In swarm, $recovery in 1 run was not checked"

# ---- scaling ----

build_library long "$long"
expect "long timeouts pass the scenarios with reads" 0 \
    test_library long reads-in-a-storm reads-without-delay restarts-without-writes --runs 2
holds "  without a warning" judged PASS
tells "  and the test shows how they were scaled" "3 scenarios were multiplied by 67" "round trip takes up to 2.01 s" \
    "sync up to 268 ms"
test_library plain reads-in-a-storm --quick >"$folder/out"
holds "a test that scales nothing does not mention it" lacks multiplied
build_library hasty "$long"'
s/^    node->host->wake\(node->sim, node->now_ns \+ wait_ns\);/if (node->state.role == RAFTSIM_CANDIDATE || node->state.role == RAFTSIM_PRECANDIDATE) wait_ns = node->host->random_between(node->sim, 5e8, 1e9);\n&/'
test_library hasty members-replaced --quick >"$folder/out"
holds "a retry that is quicker than election_min fails" judged FAIL
tells "  and the round trip shows why" "round trip takes up to 2.01 s"
(cd "$folder" && test_library long --schedule 1 >out 2>err)
holds "the swarm's requests outlast its latencies" jq -e \
    '.clients | length > 1 and all(.timeout or .expires_after == "60s")' "$folder/swarm-1.json"

plan reader '{"duration": "2s", "cluster": {"nodes": 3}, "network": {"latency": "5ms"},
    "clients": [{"read": {"every": "50ms"}}], "timeline": [{"at": "1s", "do": "crash", "node": "leader"}]}'
# Prints the trace hash of that scenario, with the given changes to its client.
hash_with() { "$program" run "$folder/reader.json" --format json "${@/#/--set=clients[0].}" | jq -e .trace_hash; }
holds "expires_after with the default's value changes nothing" test "$(hash_with expires_after=1s)" = "$(hash_with)"
holds "a shorter one does" test "$(hash_with expires_after=5ms)" != "$(hash_with)"
holds "timeout overrides it" test "$(hash_with expires_after=5ms timeout=2s)" = "$(hash_with timeout=2s)"
refused "it must be above 0" "above 0" run "$folder/reader.json" --set 'clients[0].expires_after=0s'
refused "and needs reads" 'requires a client with "read"' run "$folder/reader.json" \
    --set 'clients=[{"propose": {"every": "1s"}, "expires_after": "1s"}]'

# ---- a late node ----

keeps_newer_log='s/at\(node, index\)->term == snapshot->body.log_term/at(node, index)->term >= snapshot->body.log_term/'
late_node=(scenarios/library/snapshot-of-an-older-term.json --runs 4)
build_library bug "$(declares 1e9 2e9 1e8); $keeps_newer_log"
expect "long timers do not let a node return before the snapshot that it needs" 3 test_library bug "${late_node[@]}"
build_library correct "$(declares 5e7 1e8 1e7)"
expect "  and short timers do not end the run before it returns" 0 test_library correct "${late_node[@]}"

# ---- interruptions ----

beyond_sample || exit 0
build_library unsafe 's/^    append\(node, node->last \+ 1, &entry, 1\);/& node->match[node->start.id] = node->last;/'
# Followers often sync before the leader, so the first run already shows the bug.
plan writer '{"duration": "2s", "cluster": {"nodes": 3}, "network": {"latency": "100us"},
    "disk": {"fsync": {"uniform": ["1ms", "10ms"]}}, "clients": [{"propose": {"every": "20ms"}}]}'
endless=("$program" test "$folder/writer.json" --runs 100000000 --jobs 1 --backend "$folder/libunsafe.so")
expect "an interrupted test exits with 130 after a broken rule" 130 interrupted_by ctrl-c "${endless[@]}"
holds "  but says that it failed" judged FAIL interrupted committed-on-quorum
expect "with that rule accepted, SIGTERM gives 143" 143 interrupted_by timeout "${endless[@]}" --accept committed-on-quorum
holds "  and the test is undecided" judged UNDECIDED interrupted
expect "an interrupted test of the standard faults exits with 130" 130 interrupted_by ctrl-c \
    "$program" test --preset paper --runs 1000000 --jobs 1 --backend "$folder/libunsafe.so"
holds "  and fails too" judged FAIL interrupted "violated a safety rule"
build_library stuck 's/vote->index >= node->last/vote->index > node->last/'
expect "an interrupted test exits with 130 after a deadlock" 130 interrupted_by ctrl-c \
    "$program" test storm-of-cuts --runs 100000000 --jobs 1 --backend "$folder/libstuck.so"
holds "  and fails too" judged FAIL interrupted
