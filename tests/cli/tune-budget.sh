# Tests that `tune` with a small --budget does little work on timeouts that it cannot recommend, and on checks.
. tests/cli/lib/claims.sh

plan lossy '{"duration": "10s", "cluster": {"nodes": 3, "raft": {"preset": "swarm", "election_ticks": 100}},
  "network": {"rtt": "1ms", "transport": "tcp", "loss": 0.2}}'
expect "heavy loss rules out even a long timeout" 1 "$program" tune "$folder/lossy.json" --needless --budget 10ms --format json
holds "which takes few events to show" jq -e '[.. | .events? | numbers] | add | 0 < . and . < 500000' "$folder/out"

plan long '{"duration": "40s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}}, "clients": [{"propose": {"every": "50ms"}}]}'
small=("$program" tune "$folder/long.json" --runs 100 --budget 20ms)
for limit in 'sweep.expect={"terms.begun.mean": "<= 3"}' 'objectives={"leader_changes": "<= 3"}' 'objectives={"terms.begun.p99": "<= 3"}'; do
    expect "a small budget is enough with $limit" 0 "${small[@]}" --set "$limit" --format json
    holds "  which gets few seeds, and does not count as met" jq -e '.light == "amber" and all(.objectives[]?; .answer != "met") and
        all(.candidates[]; .checked_seeds < 50) and (.candidates[] | select(.recommended) | .test_seeds >= 1000)' "$folder/out"
done
expect "the text" 0 "${small[@]}" --objective 'leader_changes<=3'
tells "  says so too" "Limits were checked on only" "run raftsim test"
expect "a budget that covers all seeds" 0 "${small[@]}" --objective 'leader_changes<=3' --set sweep.seeds=1..4 --format json
holds "  decides the objective" jq -e '.objectives[0].answer == "met"' "$folder/out"
expect "a miss on a few seeds still fails" 1 "${small[@]}" --objective 'terms.begun<=0'

plan far '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "network": {"rtt": "120ms"}, "sweep": {"seeds": "1..200"}}'
far=("$program" tune "$folder/far.json" --runs 20 --budget 100ms --format json)
expect "a timeout below etcd's minimum is replaced" 0 "${far[@]}" --objective 'leader_changes<=9'
holds "  and only the new one gets all seeds" jq -e '(.candidates[] | select(.present) | .checked_seeds < 200) and
    (.candidates[] | select(.recommended) | .checked_seeds == 200)' "$folder/out"
expect "if no setting passes" 1 "${far[@]}" --objective 'terms.begun<=0'
holds "  the current one gets all seeds too" jq -e '.candidates[] | select(.present) | .checked_seeds == 200' "$folder/out"
rare=(--set sweep.seeds=90..190 --set 'chaos=[{"every": {"exponential": "4000s"}, "until": "20s", "do": "wipe", "node": "all"}]')
expect "a safety violation that only the checks' seeds reach still fails" 3 "${far[@]}" "${rare[@]}" \
    --set 'sweep.expect={"terms.begun.mean": "<= 30"}'
holds "  and rules out each new setting that has it" json_has 'any(.candidates[]; .adds_harms == ["safety"] and (.recommended | not))'
