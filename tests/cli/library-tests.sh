# Tests `raftsim test` and related commands on a user's Raft library. Covers the scenarios that are skipped, the order
# in which failures are listed, safety rules that break after the first violation, and followers that do not catch up.
. tests/cli/lib/claims.sh
example=examples/own-raft

# Builds libNAME.so from the minimal library after editing its source. Arguments: name, sed script.
build_library()
{
    sed -E "$2" $example/minimal.c >"$folder/$1.c"
    "${CC:-cc}" -shared -fPIC -I$example -o "$folder/lib$1.so" "$folder/$1.c"
}
# Succeeds if a jq condition is true of the last output.
json_satisfies() { jq -e "$1" "$folder/out"; }

# ---- skipped scenarios ----

expect "the built-in core passes the tests for libraries" 0 "$program" test library --quick
build_library plain 's/1 << RAFTSIM_(READ|SNAPSHOTS)/0/'
plain=$folder/libplain.so
expect "so does a library without reads and snapshots" 0 "$program" test library --quick --backend "$plain" \
    --junit "$folder/junit.xml"
tells "  and the summary says so" 'PASS your library passed every scenario that it supports' '21 passed, 0 failed'
holds "  without a list of skipped scenarios or a row of failures" lacks -E 'reads-in-a-storm|WARN'
holds "  what it cannot run is counted" said '^21 passed, 0 failed, 15 skipped$'
holds "  also for JUnit" grep -q 'skipped="15"' "$folder/junit.xml"
tells "  and so is an option that it ignores" 'These options were not tested, because the library ignores them: step_down_on_removal, max_entries.'
holds "  within 80 columns" fits
"$program" test library --quick -v --backend "$plain" >"$folder/out"
holds "-v names what it cannot run" said '^skipped .* reads-in-a-storm'
holds "  with the reason" said 'does not support reads'
holds "  among them the concurrent reads" said '^skipped .* reads-at-once'
expect "a scenario that is named is never skipped" 2 "$program" test reads-in-a-storm --backend "$plain"
mkdir "$folder/some"
cp scenarios/library/reads-in-a-storm.json "$folder/some"
refused "skipping all is no success" "every scenario would be skipped" test "$folder/some" --backend "$plain"
plan some/typo '{"duraton": "1s"}'
expect "a mistake in a folder is still an error" 2 "$program" test "$folder/some" --backend "$plain"

# ---- rules that break after the first violation ----

build_library hasty 's/!has_quorum\(node, node->match, index\)/0/'
hasty=$folder/libhasty.so
plan harmless '{"duration": "1s", "cluster": {"nodes": 3}, "expect": {"safety": "holds"}}'
expect "a library that commits without a quorum fails" 3 "$program" test "$folder/harmless.json" storm-of-cuts \
    --runs 5 --backend "$hasty"
holds "  lost data is listed first" says_like '^FAIL 2 of 2 scenarios failed; [^.]* 1\. [^.]*data was lost 2\. '
holds "  and named at the end" said '^Data was lost in storm-of-cuts$'
holds "  with the command that shrinks the loss" said '--rule leader-completeness'

losses=0
for seed in 1 2 3 4 5 6; do
    "$program" run storm-of-cuts --seed $seed --backend "$hasty" | grep -q 'then rule leader-completeness' &&
        losses=$((losses + 1)) lossy=$seed
done
counted=".later_rules[] | select(.rule == \"leader-completeness\") | .runs == $losses"
expect "a sweep goes on after the first rule" 3 "$program" sweep storm-of-cuts --runs 6 --backend "$hasty" \
    --store "$folder/runs.db" --format json
holds "  and counts the runs in which a later one broke" json_satisfies "$counted"
expect "its store is read again" 3 "$program" sweep storm-of-cuts --runs 6 --backend "$hasty" --store "$folder/runs.db"
holds "  with the same count" said "$losses runs\? also broke leader-completeness"

expect "shrink aims at a later rule" 0 "$program" shrink storm-of-cuts --seed "$lossy" --backend "$hasty" \
    --rule leader-completeness --budget 1s --jobs 1 --out "$folder/min.json"
holds "  the small scenario expects it" grep -q 'broken:leader-completeness' "$folder/min.json"
expect "  and passes while it breaks" 0 "$program" run "$folder/min.json" --backend "$hasty"
expect "  but not once that is fixed" 1 "$program" run "$folder/min.json" --backend "$plain"
plan cut-short '{"duration": "1.1s", "cluster": {"nodes": 3}, "clients": [{"propose": {"every": "100ms"}}],
    "timeline": [{"at": "1s", "do": "isolate", "node": "leader"}]}'
expect "a run that goes on is not rehearsed for a simulated hour" 1 \
    bash -c 'ulimit -t 5 && exec "$@"' - "$program" run "$folder/cut-short.json" --backend "$plain" --format json
holds "  although it does go on" json_satisfies '.ran_on_ms > 0'
refused "a rule that the run does not reach is refused" "continue_after=until-loss" shrink "$folder/harmless.json" \
    --backend "$hasty" --rule leader-completeness --out "$folder/none.json"
refused "so is one that does not exist" 'did you mean "log-matching"' shrink storm-of-cuts --rule log-maching \
    --out "$folder/none.json"

# ---- catching up ----

# Runs a three-node scenario that expects followers.lag_ms to be within bounds, and checks the exit status.
# Arguments: test name, timeline entries, bounds, exit status (default: 0).
check_follower_lag()
{
    plan lag '{"duration": "5s", "cluster": {"nodes": 3, "raft": {"flavor": "etcd"}},
        "clients": [{"propose": {"every": "100ms"}}],
        "timeline": ['"$2"'], "expect": {"followers.lag_ms": '"$3"'}}'
    expect "$1" "${4:-0}" "$program" run "$folder/lag.json"
}
check_follower_lag "a follower that returns catches up at once" '{"at": "1s", "do": "crash", "node": "follower", "for": "2s"}' \
    '["> 0ms", "< 300ms"]'
check_follower_lag "one that is down does not count" '{"at": "1s", "do": "crash", "node": "follower"}' '"< 100ms"'
check_follower_lag "nor does one that is cut off" '{"at": "1s", "do": "isolate", "node": "follower"}' '"< 100ms"'
starved='{"at": "1s", "do": "drop", "kinds": ["append"], "to": "follower"}'
check_follower_lag "one that gets only heartbeats lags to the end" "$starved" '"> 3800ms"'
tells "  including the extra time" "has been lagging for 4.61 s"
check_follower_lag "  and beyond it, so no upper bound holds" "$starved" '"<= 4s"' 1
check_follower_lag "without a leader there is no value" '{"at": "1s", "do": "crash", "node": "follower"},
    {"at": "2s", "do": "crash", "node": "leader"}' '"== null"' 1
holds "  and only the missing leader fails the run" judged FAIL "no working leader"
