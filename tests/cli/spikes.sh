# Tests what a latency spike or a rejecting firewall does to Vault and Nomad. tests/unit/test_live_figures.c compares the
# same scenarios with recorded runs of real servers.
. tests/cli/lib/claims.sh

spike=reports/data/spikes/vault-spike.json reset=reports/data/spikes/vault-reset.json

# Succeeds if a metric's median over 40 seeds is within bounds. Arguments: metric, minimum, maximum, scenario, flags.
median_within()
{
    "$program" sweep "$4" --runs 40 --jobs 1 --format json "${@:5}" |
        jq -e --arg name "$1" ".metrics[\$name].p50 | debug | . >= $2 and . <= $3"
}

# ---- Vault's lock ----

expect "a spike of 6 s makes Vault's clients wait for more than 10 s" 1 \
    "$program" sweep $spike --runs 40 --objective 'client.wait_ms<=10s'
holds "  that sleep is downtime, even without clients" median_within outage.total_ms 13000 14500 $spike --set 'clients=[]'
holds "  and without TCP" median_within outage.total_ms 12000 14500 $spike --set network.transport=messages \
    --set 'timeline[0].add=400ms'
holds "  reads wait as well" median_within client.wait_ms 13000 15000 $spike \
    --set 'clients=[{"read": {"every": "100ms", "from": "2s"}, "timeout": "1s"}]'
holds "  without the lock, the outage ends with the spike" \
    median_within outage.total_ms 5000 7000 $spike --set cluster.raft.lock_retry=0s

"$program" run $spike --seed 3 --format trace |
    jq -s 'map(select(.record | test("^(lock_|transferring)")))' >"$folder/out"
holds "a leader that wakes commits its lock, and hands over half a second later" json_has '
    map(.record)[:3] == ["lock_failed", "lock_retried", "transferring"] and
    (.[1].at_ns - .[0].at_ns | . > 10e9 and . < 10.1e9) and .[2].at_ns - .[1].at_ns == 5e8'
holds "  its next attempt fails, because it takes its old election for a new one" \
    json_has '.[-1].record == "lock_failed" and .[-1].node == .[0].node'
holds "  that attempt comes 1 s after the handover" json_has '.[-1].at_ns - .[2].at_ns == 1e9'
expect "the outage is explained" 0 "$program" explain $spike --seed 3
tells "  by the sleep" "could not commit its lock" "slept for 10 s (lock_retry)"

# Prints a flag that adds actions to the spike. At seed 3, n2 sleeps from 7.07 s, and is elected again at 9.2 s.
with() { echo "--set=timeline=[{\"at\": \"3s\", \"do\": \"delay\", \"add\": \"300ms\", \"for\": \"6s\"}, $1]"; }
trace_with() { "$program" run $spike --seed 3 --format trace "$(with "$1")" | jq -s . >"$folder/out"; }
trace_with '{"at": "18s", "do": "pause", "node": "n2", "for": "2s"}'
holds "a paused node tries its lock only when it resumes" json_has 'map(select(.record == "lock_failed"))[-1].at_ns == 20e9'
trace_with '{"at": "17s", "do": "isolate", "node": "n2", "for": "2s"}'
holds "a leader that wakes without a quorum cannot commit its lock" json_has '
    any(.record == "lock_failed") and all(.record != "lock_retried" or .at_ns >= 19e9)'
trace_with '{"at": "12s", "do": "stop", "node": "n2"}'
holds "a sleeping leader does not hand over when it is stopped" json_has '
    any(.record == "lock_failed") and all(.record != "transferring")'
expect "an outage in which the sleeping node restarts is explained" 0 "$program" explain $spike --seed 3 \
    "$(with '{"at": "7100ms", "do": "restart", "node": "n2"}, {"at": "9100ms", "do": "campaign", "node": "n2"}')"
holds "  without the sleep, which the restart ended" lacks "while it slept"
expect "a sleep that outlasts many short election timeouts violates no liveness" 0 \
    "$program" sweep $spike --runs 40 --set duration=40s --set 'timeline[0].for=1500ms' \
    --set 'cluster.raft.election_timeout=["200ms", "400ms"]' --set 'cluster.raft.candidate_timeout=["200ms", "400ms"]' \
    --set cluster.raft.quorum_timeout=100ms --set cluster.raft.heartbeat=20ms --set 'timeline[0].add=60ms'

# ---- forwarded requests ----

cut() { echo "--set=timeline=[{\"at\": \"3s\", \"do\": \"cut\", \"from\": \"$1\", \"to\": \"$2\", \"reset\": true, \"for\": \"9s\"}]"; }
holds "a request that a firewall rejects does not delay the next Vault leader" median_within client.wait_ms 1500 2500 $reset
holds "  also if only the followers' packets are rejected" \
    median_within client.wait_ms 1500 2500 $reset "$(cut others leader)"
holds "  but it hangs if only the leader's are" median_within client.wait_ms 7000 8500 $reset "$(cut leader others)"
reader='clients=[{"read": {"every": "100ms", "from": "2s", "ask": "any"}, "timeout": "6s"}]'
holds "  a rejected read does not hang either" median_within read.unknown 0 2 $reset --set "$reader"
holds "  and a local read, which is not forwarded, succeeds" \
    median_within read.refused 0 0 $reset --set "$reader" --set cluster.raft.read=local --set 'clients[0].read.consistency=eventual'
holds "  Nomad's followers pass the rejection on at once" \
    median_within command.unknown 0 2 $reset --set 'cluster.raft={"preset": "nomad"}'

# ---- separate heartbeats ----

plan busy '{"duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "nomad"}}, "network": {"latency": "1ms"},
    "clients": [{"propose": {"every": "20ms", "from": "4s"}}],
    "timeline": [{"at": "5s", "do": "disk-stall", "node": "followers", "for": "3s"}]}'
holds "frequent appends do not suppress the heartbeats to a follower whose disk hangs" \
    median_within leaders.count 1 1 "$folder/busy.json"
