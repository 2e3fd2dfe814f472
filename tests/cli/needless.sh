# Tests `tune --needless`, which estimates how often a healthy leader is replaced (a needless election). The estimate
# must agree with ordinary runs and with hand calculations. Where raftsim cannot estimate the rate, it must say so.
. tests/cli/lib/claims.sh

plan etcd '{"duration": "1h", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}},
  "network": {"transport": "tcp", "latency": {"uniform": ["1ms", "2ms"]}}, "disk": {"fsync": "1ms"}}'
etcd=$folder/etcd.json
# Estimates needless elections with `tune`, and checks its exit status. Arguments: test name, exit status, flags.
check_needless_estimate() { expect "$1" "$2" "$program" tune "$etcd" --needless --format json "${@:3}"; }
# Succeeds if a Python condition is true. Its variables are the fields of the object "needless" in the last JSON output.
estimate_satisfies()
{
    python3 -c "
import json, sys
page = json.load(open('$folder/out'))
globals().update(page['needless'])
sys.exit(not ($1))"
}
# Prints the leader changes per month, as counted in ordinary one-hour runs. Arguments: flags of sweep.
leader_changes_per_month()
{
    "$program" sweep "$etcd" --format csv "$@" 2>/dev/null | python3 -c "
import csv, sys
rows = list(csv.DictReader(sys.stdin))
print(sum(float(row['leaders.count']) - 1 for row in rows) / len(rows) * 720)"
}
# Prints a --set value that pauses random nodes. Arguments: mean interval, pause length as JSON.
random_pauses_setting() { echo "chaos=[{\"every\": {\"exponential\": \"$1\"}, \"do\": \"pause\", \"node\": \"random\", \"for\": $2}]"; }

check_needless_estimate "short delays" 0
holds "cause none, and need no tilted run" estimate_satisfies "method == 'bound' and high < 0.001 and tilted_runs == 0"

# A 5 s pause of the leader causes an election, and one pause in three hits the leader: 30 / 3 = 10 per month.
check_needless_estimate "a long pause once a day" 1 --set "$(random_pauses_setting 24h '"5s"')"
holds "costs ten leaders per month" estimate_satisfies "method == 'sampled' and low < 10 < high < 20 and 'pause' in cause"
check_needless_estimate "if only one pause in a million is that long" 0 \
    --set "$(random_pauses_setting 24h '{"mixture": [[999999, "10ms"], [1, "5s"]]}')"
holds "it costs a millionth" estimate_satisfies "low < 1e-5 < high < 1e-4"
cp "$folder/out" "$folder/two"
check_needless_estimate "on one worker" 0 --jobs 1 --set "$(random_pauses_setting 24h '{"mixture": [[999999, "10ms"], [1, "5s"]]}')"
holds "the estimate is the same" cmp "$folder/two" "$folder/out"

# The leader syncs once per write, ten times per second.
# Prints a --set value under which one disk sync takes 5 s for every N that take 1 ms. Arguments: N.
slow_syncs_setting() { echo "disk.fsync={\"mixture\": [[$1, \"1ms\"], [1, \"5s\"]]}"; }
check_needless_estimate "one sync in 100 million takes 5 s" 0 --set "$(slow_syncs_setting 100000000)"
holds "and a disk without a client is given one" estimate_satisfies "low < 0.26 < high and cause == 'slow syncs'"
check_needless_estimate "at five times the writes" 1 --set "$(slow_syncs_setting 100000000)" --set 'clients=[{"propose": {"every": "20ms"}}]'
holds "the rate is five times as high" estimate_satisfies "low < 1.3 < high"
check_needless_estimate "at one write in 20 s" 0 --set "$(slow_syncs_setting 1000000)" --set 'clients=[{"propose": {"every": "20s"}}]'
holds "short runs still see the writes" estimate_satisfies "low < 0.13 < high"

if at_full_speed && beyond_sample; then
    tail=(--set 'network.latency={"mixture": [[500, "2ms"], [1, {"uniform": ["500ms", "4s"]}]]}')
    check_needless_estimate "with pre-vote, where two links must stall at once" 1 "${tail[@]}"
    holds "the estimate agrees with plain runs" estimate_satisfies "low * 0.85 < $(leader_changes_per_month "${tail[@]}" --runs 16) < high * 1.15"
    for loss in 0.06 0.12; do
        lossy=(--set "network.loss=$loss" --set cluster.raft.preset=etcd-3.4)
        check_needless_estimate "a loss of $loss over TCP" 1 "${lossy[@]}"
        holds "causes no more than its bound" estimate_satisfies "0 < $(leader_changes_per_month "${lossy[@]}" --runs 4) < high"
    done
    for case in "nomad 0.3 its leader lease" "redpanda 0.35 a lease of whole heartbeats" "kraft-3.9 0.00001 one lost fetch" "kraft-4.3 0.001 two lost fetches"; do
        read -r preset loss cause <<<"$case"
        lossy=(--set "network={\"transport\": \"messages\", \"latency\": \"1ms\", \"loss\": $loss}" --set "cluster.raft.preset=$preset" --set 'disk={}')
        check_needless_estimate "without TCP, $preset can lose a leader through $cause" 1 "${lossy[@]}"
        holds "  no more often than the bound says" estimate_satisfies "0 < $(leader_changes_per_month "${lossy[@]}" --runs 40) < high"
    done
    kraft=(--set 'network={"transport": "messages", "latency": "1ms"}' --set cluster.raft.preset=kraft-3.9 --set 'disk={}')
    cuts=("${kraft[@]}" --set 'chaos=[{"every": {"exponential": "1h"}, "do": "isolate", "node": "random", "for": "200ms"}]')
    check_needless_estimate "a brief cut can lose a KRaft fetch too" 1 "${cuts[@]}"
    holds "  as often as in plain runs" estimate_satisfies "low * 0.6 < $(leader_changes_per_month "${cuts[@]}" --runs 80) < high * 1.4"
    check_needless_estimate "a fetch timeout that allows two retries is safe from rare losses" 0 "${kraft[@]}" --set network.loss=0.0003 \
        --set 'cluster.raft.election_timeout=["5s", "5s"]'
    check_needless_estimate "and from bursts of loss that are too short to hit a retry" 0 "${kraft[@]}" \
        --set 'cluster.raft.election_timeout=["10s", "10s"]' \
        --set 'chaos=[{"every": {"exponential": "30s"}, "do": "loss", "probability": 0.05, "for": "500ms"}]'
    holds "a clearly worse disk, link or host never gets a shorter timeout" \
        python3 -B tests/drawn/worse_delays.py "$program" "$folder/drawn" 1 "$(few_or_all 2 8)"
fi
expect "rare losses" 1 "$program" tune "$etcd" --needless --set network.loss=0.02 --set cluster.raft.preset=etcd-3.4
tells "have a bound, which is called one" "at most" "an upper bound calculated from packet loss"

check_needless_estimate "frequent pauses that are just too short" 1 --set 'chaos=[{"every": "10s", "do": "pause", "node": "random", "for": "700ms"}]'
holds "leave the rate unknown, not zero" estimate_satisfies "method == 'unknown' and per_month is None and why_unknown"
expect "syncs of 10 s during snapshots" 1 "$program" tune "$etcd" --needless \
    --set 'cluster.raft.snapshot={"every": 100000, "make": "20s", "delays_syncs": "10s"}'
holds "are never called safe" judged FAIL "may be above or below" "a sync during a snapshot"

expect "an election is replayed" 1 "$program" tune "$etcd" --needless --set "$(slow_syncs_setting 1000000)"
tells "with the delay that caused it" "FAIL" "The limit is 1 per month." "these delays caused an election: 5 s at" "(slow syncs)"
holds "in the table of elections" said "^  2  "
holds "within 80 columns" fits
refused "it writes no page" "leave out --out" tune "$etcd" --needless --out "$folder/page"

printf '1ms\n2ms\n3ms\n' >"$folder/few.txt"
expect "three samples" 0 "$program" tune "$etcd" --needless --set "network.latency={\"empirical\": \"$folder/few.txt\"}"
tells "are too few" "has 3 samples, too few to estimate a monthly rate"

# ---- risks that short runs cannot show must not be reported as safe ----

check_needless_estimate "delays that are harmless alone, but overlap" 1 \
    --set 'chaos=[{"every": {"exponential": "10m"}, "do": "delay", "add": "150ms", "for": "2m"}]'
check_needless_estimate "the same delays, which never overlap" 0 --set 'chaos=[{"every": "10m", "do": "delay", "add": "150ms", "for": "2m"}]'
check_needless_estimate "long losses that are harmless alone" 1 \
    --set 'chaos=[{"every": {"exponential": "24h"}, "do": "loss", "probability": 0.3, "for": "1h"}]'
check_needless_estimate "a long delay of very few messages" 1 \
    --set 'chaos=[{"every": "1h", "do": "delay", "add": "5s", "probability": 0.000002, "for": "30m"}]'
check_needless_estimate "a large command every hour, on a slow link" 1 --set network.bandwidth=100Mbit/s \
    --set 'clients=[{"propose": {"every": "1h", "size": "50MB"}}]'
check_needless_estimate "losses, where only the first node has long timeouts" 1 --set 'network={"latency": "1ms", "loss": 0.005}' \
    --set cluster.raft.preset=paper --set 'cluster.overrides={"n1": {"election_timeout": ["2s", "4s"]}}'
check_needless_estimate "syncs above a histogram's last bucket" 1 \
    --set 'disk.fsync={"histogram": {"2ms": 900000, "128ms": 999000, "+Inf": 1000000}}'
expect "placeholder delays" 1 "$program" tune "$etcd" --needless --set invented_delays=true
tells "give no verdict" "FAIL the delays were not measured" "invented"
slow='{"at": "0s", "do": "disk-slow", "node": "all", "fsync": {"mixture": [[5000, "1ms"], [1, "800ms"]]}, "for": "60s"}'
expect "a shorter timeout on a disk that the timeline slows throughout" 0 "$program" compare "$etcd" --runs 20 \
    --both duration=60s --both "timeline=[$slow, {\"at\": \"30s\", \"do\": \"crash\", \"node\": \"leader\"}]" \
    --set cluster.raft.tick=30ms
holds "is worse" judged WORSE disk-slow
expect "a shorter broker session on a lossy network" 0 "$program" compare scenarios/elector/elector-broker-stays-down.json \
    --runs 20 --both network.loss=0.002 --set elector.timeout=2200ms
holds "is not advised either" judged UNDECIDED "may depose healthy leaders"
