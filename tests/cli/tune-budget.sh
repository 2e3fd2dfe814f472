# Tests that `tune` with a small --budget does little work on timeouts that it cannot recommend.
. tests/cli/lib/claims.sh

plan lossy '{"duration": "10s", "cluster": {"nodes": 3, "raft": {"preset": "swarm", "election_ticks": 100}},
  "network": {"rtt": "1ms", "transport": "tcp", "loss": 0.2}}'
expect "heavy loss rules out even a long timeout" 1 "$program" tune "$folder/lossy.json" --needless --budget 10ms --format json
holds "which takes few events to show" jq -e '[.. | .events? | numbers] | add | 0 < . and . < 500000' "$folder/out"
