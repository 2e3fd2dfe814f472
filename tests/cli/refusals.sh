# A wrong scenario gets a line for each error, and exit status 2.
. tests/cli/lib/claims.sh

not_run() # name, what the sentence holds; the plan on standard input
{
    cat >"$folder/plan.json"
    refused "$1" "$2" run "$folder/plan.json"
}

with() { printf '{"duration": "9s", "cluster": {"nodes": 3%s}%s}' "$1" "$2"; }

: | not_run "an empty file" "plan.json:1:1"
echo "hello" | not_run "not JSON" "plan.json:1:1"
printf '{"duration": "9s"' | not_run "a truncated file" "plan.json:1:"
head -c 100000000 /dev/zero | tr '\0' ' ' | not_run "100 MB" "plan.json"
awk 'BEGIN { for (i = 0; i < 5000; i++) printf "[" }' | not_run "deep nesting" "plan.json:1:"
with '' ', "seed": 1, "seed": 2' | not_run "a key that stands twice" '$.seed'
with ', "raft": {"preset": "etcd", "electon_ticks": 10}' '' | not_run "a misspelt key" 'did you mean "election_ticks"?'
with '' ', "network": {"latency": 5}' | not_run "a bare number for a duration" '$.network.latency'
with '' ', "network": {"latency": "-5ms"}' | not_run "a negative duration" '$.network.latency'
with '' ', "network": {"latency": "99999999999999999999s"}' | not_run "an overflow" '$.network.latency'
with '' ', "network": {"loss": NaN}' | not_run "NaN" "plan.json:1:"
with '' ', "network": {"loss": 1.5}' | not_run "a probability above 1" '$.network.loss'
with '' ', "timeline": [{"at": "1s", "do": "crash", "node": "n9"}]' |
    not_run "an unknown node" '$.timeline[0].node'
with '' ', "timeline": [{"at": "1s", "do": "crahs", "node": "n1"}]' |
    not_run "an unknown action" 'did you mean "crash"?'
with '' ', "timeline": [{"at": "80s", "do": "crash", "node": "n1"}]' |
    not_run "an action past the end" '$.timeline[0]'
with ', "voters": 0' '' | not_run "a quorum of none" '$.cluster.voters'
with '' ', "network": {"links": [{"from": "n1", "to": "n1", "latency": "1ms"}]}' |
    not_run "a link to itself" '$.network.links[0]'
with '' ', "expect": {"failover.totl_ms.max": "<= 1s"}' |
    not_run "an unknown metric" '$.expect'

refused "a raft option without its place" "did you mean cluster.raft.pre_vote?" \
    run scenarios/leader-crash.json --set raft.pre_vote=true
refused "a misspelt preset" 'did you mean "etcd"?' new --preset etdc
refused "a misspelt metric that ends like a statistic" '"leader.count" (see raftsim list metrics); did you mean "leaders.count"?' \
    run leader-crash --set 'expect={"leader.count": "< 3"}'
refused "a matrix without values" "--matrix: expected PATH=VALUES" compare leader-crash --matrix network.loss
refused "a table that is none" "expected one of scenarios, actions, metrics, " list foo
refused "a comparison with nothing" "raftsim compare: nothing to compare with: give --set, " \
    compare scenarios/leader-crash.json

# Every command lists all errors of a file, in its order.
cat >"$folder/three.scenario.yaml" <<'END'
expect: {nosuch: "< 1"}
timeline: [{at: 1s, do: kill, node: n1}]
cluster: {nodes: 3, raft: {pre_vote: 1}}
END
places() # the arguments of a command; prints its status and the lines of its errors
{
    "$program" "$@" >"$folder/all" 2>&1
    printf %s $?
    sed -n 's/^ *[^ ]*three.scenario.yaml:\([0-9]*\):[0-9]*: .*/ \1/p' "$folder/all" | tr -d '\n'
}
three=$folder/three.scenario.yaml
for command in run sweep explore explain plot tune test "baseline save" "compare --set seed=2" \
    "report --out $folder/report" "report --matrix seed=1,2 --out $folder/report" \
    "shrink --out $folder/min.json"; do
    # shellcheck disable=SC2086
    holds "${command%% --out*} lists all errors" test "$(places $command "$three")" = "2 1 2 3"
done
holds "so does the second file of a comparison" \
    test "$(places compare leader-crash --with "$three")" = "2 1 2 3"
printf '{"duration": "9s", "cluster": {"nodes": 3}, "expect": {"nosuch": "< 1"}}' >"$folder/metric.json"
refused "explore checks the names of metrics" 'unknown metric "nosuch"' explore "$folder/metric.json"
with ', "raft": {"preset": "consull", "settings": "absent.hcl"}' '' |
    not_run "settings for an unknown preset" 'did you mean "consul"?'
with ', "raft": {"preset": "ectd"}' '' >"$folder/preset.json"
refused "a system's setting for an unknown preset" 'unknown preset "ectd"' \
    run "$folder/preset.json" --set election-timeout=2000
holds "nothing is written" test ! -e "$folder/report" -a ! -e "$folder/min.json"
