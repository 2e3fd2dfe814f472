# Tests the advice that `explain` prints without -v. The advice must name the best setting, and must be the same for
# equivalent scenarios. `compare` must not rate a scenario with the advised change as worse than the original.
. tests/cli/lib/claims.sh

# Runs explain on a three-node etcd cluster. Arguments: timeline entries, flags.
explain_timeline()
{
    plan s '{"duration": "30s", "cluster": {"nodes": 3, "step": "1ms", "raft": {"preset": "etcd-3.6"}},
        "network": {"latency": "1ms"}, "disk": {"fsync": "2ms"}, "timeline": ['"$1"']}'
    "$program" explain "$folder/s.json" --runs 3 --jobs 1 "${@:2}" >"$folder/out"
}

"$program" explain scenarios/migration-pauses.json --runs 4 >"$folder/out"
holds "a longer timeout for pauses says that clients then wait longer" advised "election-timeout =" "Worse: longest failover and longest wait"
explain_timeline '{"at": "10s", "do": "stop", "node": "follower", "for": "20s"}, {"at": "28s", "do": "stop", "node": "leader"}' \
    --set 'cluster.raft={"preset": "nomad", "remove_dead_after": "4s"}' --set duration=70s
tells "min_quorum is named without -v" "min_quorum = 3"

holds "compare does not rate the advice for shipped scenarios as worse" \
    python3 -B tests/drawn/shipped_advice.py "$program" 8 scenarios/{flapping-leader-link,cloudflare-2020,leader-paused}.json

# Prints the parts of explain's advice that equivalent scenarios must share. Arguments: timeline entries.
advice_as_json() { explain_timeline "$1" --format json && jq -c '.reruns.rows[]? | select(.kind == "change") | [.text, .own_names]' "$folder/out"; }
# Succeeds if two timelines get the same advice.
have_same_advice() { advice_as_json "$1" >"$folder/first" && advice_as_json "$2" | diff "$folder/first" -; }
# Checks that two ways to write the same fault get the same advice.
# Arguments: name, the first fault, the second (each is a timeline entry without its opening brace and "at").
check_same_advice()
{
    local crash='{"at": "22s", "do": "crash", "node": "leader"}'
    holds "$1 get the same advice" have_same_advice "$crash"', {"at": "5s", '"$2}" "$crash"', {"at": "5s", '"$3}"
}
slow='"do": "slow", "node": "all", "for": "9s"'
check_same_advice '"add" and "factor"' "$slow"', "add": "2499ms"' "$slow"', "factor": 2500'
for length in 700ms 3s 20s; do
    link='"from": "n3", "both": true, "for": "'$length'"'
    check_same_advice "a cut and total loss for $length" '"do": "cut", '"$link" '"do": "loss", "probability": 1, '"$link"
    check_same_advice "a cut and a partition for $length" '"do": "cut", '"$link" \
        '"do": "partition", "sides": [["n3"], ["n1", "n2"]], "for": "'$length'"'
done
for fault in '"pause", "node": "all"' '"delay", "from": "all", "add": "3s"' '"partition", "sides": [["n1"], ["n2"], ["n3"]]'; do
    check_same_advice "${fault%%,*} with \"for\" and with a heal" '"for": "7s", "do": '"$fault" '"do": '"$fault"'}, {"at": "12s", "do": "heal"'
done
