# Tests that "skip" leaves out one action and moves no other, and that explain goes on past a fault without a target.
. tests/cli/lib/claims.sh

run_timeline() # timeline, flags
{
    plan case '{"duration": "20s", "cluster": {"nodes": 5, "raft": {"preset": "etcd-3.6"}}, "timeline": ['"$1"']}'
    "$program" run "$folder/case.json" --format json "${@:2}" >"$folder/out"
}
actions() { jq -c "[.actions[] | select(.id != \"${1-}\") | del(.effect)]" "$folder/out"; }
others_stay() # name, timeline whose first entry has the id "a"
{
    local before
    run_timeline "$2"
    before=$(actions a)
    run_timeline "$2" --set 'timeline[0].skip=true'
    holds "$1" test "$before" = "$(actions)" -a "$before" != "[]"
    holds "  and nothing is reported" json_has '.verdict == "pass" and .harms == []'
}

first='{"id": "a", "at": "5s", "do": "crash", "node": "follower", "for": "2s"}'
others_stay "later faults keep their random times and targets" \
    "$first"', {"at": {"uniform": ["9s", "15s"]}, "do": "pause", "node": "follower", "for": {"uniform": ["100ms", "500ms"]}}'
others_stay "same-as means the node that the skipped fault would have hit" \
    "$first"', {"at": "12s", "do": "isolate", "node": "same-as:a", "for": "500ms"}'
others_stay "a fault that waits for the start of a skipped one keeps its time" \
    "$first"', {"when": {"record": "action_begin"}, "after": "6s", "do": "pause", "node": "leader", "for": "200ms"}'
others_stay "so does one that waits for its end" \
    "$first"', {"when": {"record": "action_end"}, "after": "6s", "do": "pause", "node": "leader", "for": "200ms"}'

repaired='{"id": "a", "at": "5s", "do": "crash", "node": "leader"}, {"at": "10s", "do": "restart", "node": "same-as:a"}'
run_timeline "$repaired" --set 'timeline[0].skip=true'
holds "the restart after a skipped crash kills no process" json_has '.metrics["terms.begun"] == 1 and .harms == []'
run_timeline "$repaired"', {"at": "15s", "do": "restart", "node": "same-as:a"}' --set 'timeline[0].skip=true'
holds "  but the next restart does" json_has '.metrics["terms.begun"] > 1'
run_timeline "" --set 'chaos=[{"do": "crash", "node": "leader", "every": "3s", "for": "1s", "skip": true}]'
holds "a skipped random fault never fires, and that is no harm" json_has '.actions == [] and .harms == []'

incident=tests/cli/incidents/no-target.json
"$program" run $incident >"$folder/out"
tells "run reports a fault that finds no target" "matched no target"
"$program" explain $incident --runs 2 --jobs 1 >"$folder/out"
holds "explain goes on past that fault" lacks "cannot tell"
holds "  and its commands do too" says_like "timeline\[[12]\].optional=true"
"$program" explain $incident --runs 2 --jobs 1 --set 'timeline[0].at=1ms' >"$folder/out"
tells "explain stops if the first fault finds no target" "matched no target"
