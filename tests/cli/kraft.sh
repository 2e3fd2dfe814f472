# Tests when a scenario runs on the KRaft backend, and that the explanations use KRaft's vocabulary.
. tests/cli/lib/claims.sh

split=scenarios/kraft-split-vote.json
# Runs a raftsim command with -v on $split and saves its output. Arguments: command, flags.
run_on_scenario() { "$program" "$1" "$split" -v "${@:2}" >"$folder/out" 2>"$folder/err"; }

run_on_scenario explain
holds "explain shows the split vote" says_like 'had already voted for itself.* The vote of epoch 2 was split'
holds "explain names the epoch" says_like 'votes in epoch 3, and won'
holds "explain speaks of neither terms nor heartbeats" lacks -E '\<(terms|term [^c]|heartbeats?\>)' # "term churn" is a harm's name
holds "explain advises nothing that KRaft lacks" lacks -E 'check_quorum|async_storage'

"$program" explain scenarios/figures/kafka-controllers.json --runs 1 >"$folder/out"
holds "a vote that a paused node casts after it resumes is no reason for an earlier campaign" \
    says_like 'n1 asked for votes in epoch 2, and got only 1 of 3. n2 had already voted for itself. n3 was unresponsive'

run_on_scenario run --set 'cluster.raft.election_timeout=["4s", "4s"]'
holds "check quorum follows the fetch timeout" says_like 'fetch timeout 4 s, election 1-2 s, quorum timeout 6 s'
holds "another fetch timeout keeps KRaft's quorum" lacks 'standard Raft core'

while read -r setting lacked; do
    run_on_scenario run --set "$setting"
    holds "$setting keeps the ordinary core, and the page says why" \
        says_like "This scenario runs on the standard Raft core because KRaft has no $lacked"
done <<'END'
cluster.raft.sticky=true "sticky"
cluster.raft.check_quorum=true "check_quorum" option \(it has "quorum_timeout"\)
cluster.raft.election_timeout=["2s","3s"] random "election_timeout"
cluster.overrides={"n1":{"preset":"paper"}} support for mixed protocols
timeline=[{"at":"5s","do":"drop","kinds":"append"}] appends or heartbeats
timeline=[{"at":"5s","do":"restart","node":"n1","set":{"backoff":2}}] "backoff"
END

ignores='These options were not tested, because KRaft ignores them: hand_over_to.'
choice=hand_over_to=longest-connected
for setting in "cluster.raft.$choice" "cluster.overrides.n2.$choice" \
    'timeline=[{"at":"5s","do":"restart","node":"n1","set":{"hand_over_to":"longest-connected"}}]'; do
    run_on_scenario run --set "$setting"
    holds "$setting gets a note" says_like "$ignores"
done
run_on_scenario run --set cluster.raft.step_down_on_removal=true
holds "a value that KRaft has anyway gets none" lacks 'KRaft ignores'
run_on_scenario run --set "cluster.raft.$choice" --set cluster.raft.sticky=true
holds "nor does an option that the standard core then follows" lacks 'KRaft ignores'
for command in "sweep --seeds 1..2" "test --quick" "compare --seeds 1..2" explain; do
    read -ra words <<<"$command"
    run_on_scenario "${words[@]}" --set "cluster.raft.$choice"
    holds "$command names an ignored option" says_like "$ignores"
    run_on_scenario "${words[@]}" --set cluster.raft.sticky=true
    holds "$command says that the standard core runs" says_like 'KRaft has no "sticky" option'
done
run_on_scenario compare --seeds 1..2 --matrix cluster.raft.hand_over_to=longest-log,longest-connected
holds "a study names an ignored option" says_like "$ignores"

refused "the backend kraft is not replaced silently" 'the kraft backend has no "sticky"' \
    run "$split" --set cluster.backend=kraft --set cluster.raft.sticky=true

# Succeeds if `run -v` exits with 0, and saves its output. Arguments: those of `run`.
run_passes() { "$program" run -v "$@" >"$folder/out" 2>"$folder/err"; }
holds "a resigned leader whose timeout ends as a pre-vote arrives breaks no rule" \
    run_passes scenarios/random-kraft-4.0.json --seed 18197

run_passes scenarios/kraft-rolling-restart.json --set cluster.startup=0s
holds "a rolling restart of brokers that start in no time has a caveat" says_like 'Brokers start instantly'
run_passes scenarios/kraft-rolling-restart.json
holds "with the preset's time to start it has none" lacks 'Brokers start instantly'

"$program" new --preset kraft --fault partition >"$folder/cut.json"
expect "a broker is cut off for over a minute" 0 "$program" run -v "$folder/cut.json"
holds "  convergence does not wait for it" said '^Convergence  partitions: 8\.[0-9]* s$'

"$program" new --preset kraft --brokers 6 --zones 3 --fault zone >"$folder/zone.json"
# Prints the trace hash of zone.json with one setting changed. Arguments: value for --set, flags.
trace_hash_with() { "$program" run -v "$folder/zone.json" --set "$@" | grep -o 'trace [0-9a-f]\{16\}'; }
holds "--set request.timeout.ms applies to producers and consumers" test \
    "$(trace_hash_with request.timeout.ms=5000 || echo none)" = \
    "$(trace_hash_with 'clients[0].produce.timeout=5s' --set 'clients[1].consume.timeout=5s')"
while read -r name path; do
    holds "--set $name is --set $path" test "$(trace_hash_with "$name" || echo none)" = "$(trace_hash_with "$path")"
done <<'END'
acks=1 clients[0].produce.acks=1
replication.factor=4 topics[0].replication_factor=4
eligible.leader.replicas.version=0 elector.elr=false
END
refused "a producer's setting needs a producer" "has no producer" run scenarios/leader-crash.json --set acks=1

plan paused '{"duration": "20s", "cluster": {"nodes": 3}, "topics": [{"name": "t", "partitions": 6}],
  "timeline": [{"at": "12s", "do": "pause", "node": "n2", "for": "1900ms"}]}'
# Arguments: transport.
repeats_no_fetch()
{
    "$program" run "$folder/paused.json" --set "network.transport=$1" --format trace |
        jq -es 'map(select(.record == "sent" and .kind == "fetch" and .to == "n2").at_ns / 1e9) |
            any(. < 12) and all(. <= 12.1 or . >= 13.9)'
}
for transport in messages tcp; do
    holds "a follower does not repeat its fetch to a paused leader over $transport" repeats_no_fetch $transport
done
