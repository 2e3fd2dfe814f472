# Tests that the fast path for undisturbed TCP connections changes no result, and that simulated connections behave
# like those of real servers.
. tests/cli/lib/claims.sh

if at_full_speed; then
    holds "drawn scenarios give the same distributions on calm routes and on routes that stay awake" \
        python3 -B tests/drawn/calm_routes.py "$program" "$folder" 1 "$(few_or_all 5 16)"
    holds "a stall counts also if no event falls between its limit and the commit that ends it" \
        python3 -B tests/drawn/calm_routes.py "$program" "$folder" 18 18
    holds "an append that left on a calm route takes its place in the pipeline" \
        python3 -B tests/drawn/calm_routes.py "$program" "$folder" 47 47 20
    holds "a fault meets no acknowledgement that had arrived before it" \
        python3 -B tests/drawn/calm_routes.py "$program" "$folder" 138 138
    holds "a latency that varies widely gives the same retransmission timeouts" \
        python3 -B tests/drawn/calm_routes.py "$program" "$folder" 72 72
    holds "a spike deposes a hashicorp/raft leader equally often on calm routes and on routes that stay awake" \
        python3 -B tests/drawn/calm_routes.py "$program" "$folder" 1000 "$(few_or_all 1000 1015)" 300
fi

# Succeeds if a metric's mean over 100 seeds is within bounds.
# Arguments: metric, minimum, maximum, scenario name, flags.
mean_within()
{
    "$program" sweep "$folder/$4.json" --runs 100 --jobs 1 --format csv "${@:5}" | python3 -c '
import csv, statistics, sys
metric, least, most = sys.argv[1:]
mean = statistics.fmean(float(row[metric]) for row in csv.DictReader(sys.stdin))
print("the mean is", mean)
sys.exit(not float(least) <= mean <= float(most))' "$1" "$2" "$3"
}

# ---- loss on the fast path, which ends at 10 % ----

# Succeeds if a metric's p70 at 2 % loss differs by less than a share between the fast path and simulated packets.
# A negligible rate of duplicates turns the fast path off. Arguments: metric, share, scenario name, number of runs, flags.
same_on_both_paths()
{
    local sweep=("$program" sweep "$folder/$3.json" --runs "$4" --jobs 1 --format csv --set network.loss=2% "${@:5}")
    "${sweep[@]}" >"$folder/fast.csv"
    "${sweep[@]}" --set network.duplicate=0.000000001 >"$folder/slow.csv"
    python3 -c '
import csv, statistics, sys
metric, share, *files = sys.argv[1:]
fast, slow = (statistics.quantiles((float(row[metric]) for row in csv.DictReader(open(file))), n=10)[6] for file in files)
print("the values are", fast, "and", slow)
sys.exit(abs(fast - slow) >= float(share) * slow)' "$1" "$2" "$folder/fast.csv" "$folder/slow.csv"
}
plan fetches '{"duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "kraft-4.3"}},
  "network": {"transport": "tcp", "latency": "1ms"}, "disk": {"fsync": "2ms"}}'
holds "a lost fetch waits as long for its retransmission on the fast path as with packets" \
    same_on_both_paths followers.lag_ms 0.03 fetches 200
plan reads '{"duration": "8s", "cluster": {"nodes": 3, "raft": {"preset": "nomad"}},
  "network": {"transport": "tcp", "latency": {"exponential": "10ms"}}, "disk": {"fsync": "30ms"},
  "clients": [{"propose": {"every": "160ms", "from": "3s"}}, {"read": {"every": "160ms", "from": "3s"}}]}'
holds "Nomad's reads wait as long for a full pipeline on the fast path as with packets" \
    same_on_both_paths read.latency_ms 0.06 reads 100
plan idle '{"duration": "6s", "cluster": {"nodes": 3, "raft": {"preset": "nomad"}},
  "network": {"transport": "tcp", "latency": "1ms"}, "disk": {"fsync": "0s"}}'
holds "Nomad's leader sends its separate heartbeats on the fast path too" \
    same_on_both_paths messages.sent 0.05 idle 60 --set network.loss=10%
holds "with dial_ahead, no vote waits for a dial on either path" \
    same_on_both_paths startup.total_ms 0.02 idle 60 --set network.connections.dial_ahead=true --set network.latency=50ms

# Succeeds if one large command crosses a path with round trips of 50 ms within 20 % of the rate that Linux reached.
# Arguments: loss, size in MB, Linux's MB/s. It takes the median of 11 seeds.
as_fast_as_linux()
{
    plan transfer '{"duration": "120s",
      "cluster": {"nodes": 2, "raft": {"preset": "paper", "election_timeout": ["200s", "300s"], "heartbeat": "100s"}},
      "network": {"transport": "tcp", "rtt": "50ms", "loss": "'"$1"'"},
      "timeline": [{"at": "1ms", "do": "campaign", "node": "n1"},
                   {"at": "5s", "do": "propose", "node": "n1", "size": "'"$2"'MB"}]}'
    local seed
    for seed in $(seq 11); do
        "$program" run "$folder/transfer.json" --seed "$seed" --format trace | grep '"record":"commit.*"node":"n1"' | tail -n 1
    done | python3 -c '
import json, statistics, sys
size, real = map(float, sys.argv[1:])
rate = statistics.median(size / (json.loads(line)["at_ns"] / 1e9 - 5) for line in sys.stdin)
print("the median is", rate, "MB/s")
sys.exit(abs(rate - real) > 0.2 * real)' "$2" "$3"
}
holds "at 1 % loss, a transfer is as fast as on Linux" as_fast_as_linux 1% 15 0.30
if beyond_sample; then
    holds "also at 0.1 % loss" as_fast_as_linux 0.1% 60 1.23
fi

# ---- flapping links: the bounds are 99 % confidence intervals from 20 and 35 runs of real servers ----

# Writes a scenario in which the leader's links go down and up repeatedly.
# Arguments: name, preset, time down, time up, total time, client timeout.
write_flapping_scenario()
{
    plan "$1" '{"duration": "17s", "cluster": {"nodes": 3, "raft": {"preset": "'"$2"'"}},
        "network": {"transport": "tcp", "latency": {"uniform": ["500us", "2ms"]}}, "disk": {"fsync": "0s"},
        "clients": [{"propose": {"every": "100ms", "from": "3s"}, "timeout": "'"$6"'"}],
        "timeline": [{"at": {"uniform": ["4s", "4.5s"]}, "do": "flap", "from": "leader", "to": "others",
                      "both": true, "down": "'"$3"'", "up": "'"$4"'", "for": "'"$5"'"}]}'
}
write_flapping_scenario nomad nomad 300ms 700ms 7s 1s
holds "links that are down for 0.3 s each second sometimes depose Nomad's leader" \
    mean_within leaders.count 1.05 1.65 nomad
write_flapping_scenario etcd etcd-3.6 700ms 700ms 9s 8s
holds "links that are down half of the time depose etcd's leader as often as a real one" \
    mean_within leaders.count 1.17 1.6 etcd

# ---- peer_backoff, in an old Vault: no pre-vote, and no longer timeout after a restart ----

plan returns '{"duration": "80s",
  "cluster": {"nodes": 3, "raft": {"preset": "vault", "pre_vote": false}},
  "network": {"transport": "tcp", "latency": "1ms"}, "disk": {"fsync": "2ms"},
  "timeline": [{"at": "20s", "do": "stop", "node": "follower", "for": {"uniform": ["15s", "45s"]}}]}'
old='--set=cluster.raft.peer_backoff=["10ms", "10240ms"]'
holds "a follower that returns hears a heartbeat before its timeout" mean_within leaders.disrupted 0 0 returns
holds "but sometimes deposes the leader if heartbeats back off as appends do" \
    mean_within leaders.disrupted 0.1 0.4 returns "$old"
expect "that is explained" 0 "$program" explain "$folder/returns.json" --seed 2 -v "$old"
tells "by the back-off" "was deposed although it was healthy" "the next connection attempt was not yet due"
holds "and the first advice is pre-vote" advised "cluster.raft.pre_vote=true"
