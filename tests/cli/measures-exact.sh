# Tests that a backlog and a split vote are measured by what happened in them.
. tests/cli/lib/claims.sh

"$program" run tests/cli/incidents/backlog.json >"$folder/out"
holds "a backlog's slowest request is not one of an earlier outage" says "2.43 s"
"$program" run tests/cli/incidents/not-split.json --format json >"$folder/out"
holds "a majority whose votes come too late is no split vote" \
    json_has '.metrics | .split_votes == 0 and .["terms.failed.unreachable"] >= 9'
plan retry '{"duration": "3s", "network": {"latency": "300ms"},
    "cluster": {"nodes": 3, "raft": {"preset": "paper", "election_timeout": ["10s", "11s"], "heartbeat": "50ms"}},
    "timeline": [{"at": "1s", "do": "campaign", "node": ["n1", "n2"]}, {"at": "1100ms", "do": "campaign", "node": "n1"}]}'
"$program" run "$folder/retry.json" --format json >"$folder/out"
holds "  even if the next term has already begun" json_has '.metrics.split_votes == 0'
"$program" run scenarios/split-vote.json --format json >"$folder/out"
holds "candidates that share the votes are a split vote" json_has '.metrics.split_votes > 0'
"$program" run scenarios/figures/kafka-controllers.json --format json >"$folder/out"
holds "a resumed node's vote in an old term leaves that term a split vote" json_has '.metrics.split_votes == 1'
"$program" run scenarios/figures/kafka-controllers.json --format json --set 'cluster.raft.candidate_timeout=["1s", "1001ms"]' \
    --set 'timeline[0].at=20s' --seed 8 >"$folder/out"
holds "a node that resumes before any leader is elected does not undo the split votes that it missed" \
    json_has '.metrics["failover.split_votes"].max == 3'
