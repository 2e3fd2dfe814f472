# Tests that equivalent ways to write a scenario get the same verdicts and advice.
. tests/cli/lib/claims.sh

last=1
! at_full_speed || last=$(few_or_all 2 10)
holds "equal runs get equal verdicts and advice from every command" \
    python3 -B tests/drawn/spellings.py "$program" "$folder/pairs" 1 "$last"

plan away '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
    "timeline": [{"at": "9s", "do": "crash", "node": "n1"}]}'
for fault in '"isolate", "node": "n3"' '"cut", "from": "n3", "to": ["n1", "n2"], "both": true' \
    '"partition", "sides": [["n1", "n2"], ["n3"]]'; do
    "$program" explain "$folder/away.json" --set "timeline[1]={\"at\": \"5s\", \"do\": $fault}" \
        --seeds 3 --format json >"$folder/out"
    holds "more voters are advised for a node that is lost to ${fault%%,*}" \
        reruns_have 'any(changes[]; .set[0] == "cluster.nodes=5")'
done
