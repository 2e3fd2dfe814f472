# Tests what explain and run tell of a leader that resumes, such as a Kafka controller after the brokers' sessions have ended.
. tests/cli/lib/claims.sh

COLUMNS=80 "$program" explain tests/live/kafka/paused-controller.json --seed 2 --runs 1 --jobs 1 >"$folder/out" 2>"$folder/err"
holds "a dead broker is elected because its waiting heartbeat unfenced it" \
    says_like "n2 crashed .* fenced n2.* A heartbeat from before n2 went down unfenced it.* n2 was elected, although it was down"
holds "  and the live broker is unfenced too" says_like "fenced n1.* n1's heartbeat unfenced it"

plan lossy '{"duration": "40s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "clients": [{"propose": {"every": "1s"}}],
    "network": {"transport": "messages", "latency": "1ms", "loss": 0.45}}'
"$program" explain "$folder/lossy.json" --runs 1 --jobs 1 >"$folder/out" 2>"$folder/err"
holds "a leader that stalls again and again" says_like "resumed [0-9.]+ m?s later, without an election"
holds "  is not said to have been deposed" lacks "deposed"

plan unanswered '{"seed": 4, "duration": "15s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
    "network": {"transport": "tcp", "latency": "1ms"}, "clients": [{"propose": {"every": "200ms", "ask": "any"}, "timeout": "5s"}],
    "timeline": [{"at": "10s", "do": "loss", "from": "leader", "both": true, "probability": 0.3, "for": "40s"}]}'
"$program" run "$folder/unanswered.json" --format json >"$folder/out" 2>"$folder/err"
holds "a fault is blamed for a stall that began when both followers were silent already" \
    json_has '.episodes[1] | .outcome == "resumed" and .cause == "link"'
