# Timeouts that are recommended: what they rest on, and that other seeds agree.
. tests/cli/lib/claims.sh
plan=scenarios/leader-crash.json
quick=(--seeds 1..100 --budget 100ms)
# For claims about which timeouts are safe. They do not read the failover times, which need many seeds.
brief=(--runs "$(few_or_all 20 100)" --budget "$(few_or_all 50ms 100ms)")

tune() { expect "$1" "$2" "$program" tune "${@:3}"; }
json() # Python that is to be true; best, now: these candidates
{
    python3 -c "
import json, sys
page = json.load(open('$folder/out'))
best, = [c for c in page['candidates'] if c['recommended']]
now, = [c for c in page['candidates'] if c['present']]
sys.exit(not ($1))"
}

tune "etcd's timeouts are tuned to a local network" 0 $plan -v "${quick[@]}"
holds "the recommendation comes first" sh -c "
    head -n 1 '$folder/out' | grep -q '^[A-Z]*  change to election timeout 150-285 ms, heartbeat 15 ms'"
holds "as flags" said "--set cluster.raft.tick=15ms --set cluster.raft.election_ticks=10"
holds "as JSON" said '"tick": "15ms", "election_ticks": 10, "heartbeat_ticks": 1'
holds "and as etcd has it" said "heartbeat-interval = 15, election-timeout = 150$"
holds "the page fits 80 columns" fits
if at_full_speed && beyond_sample; then
    holds "other seeds agree: the command that it prints finds p99 better" sh -c "
        $(sed -n '/^check /,$p' "$folder/out" | sed 's/^check *//') | grep -q '^BETTER  failover p99 falls'"
fi

tune "after three crashes" 0 $plan -v --seeds 1..3 --budget 100ms
tells "the longest is given" "The longest of 3"
holds "and no p99" lacks "Failover p99"
tune "timeouts of many seconds" 0 $plan -v --runs "$(few_or_all 100 500)" --budget 100ms --set cluster.raft.tick=1s
holds "keep to their columns" python3 -c "
lines = open('$folder/out').read().split('\n')
head = next(i for i, line in enumerate(lines) if line.lstrip().startswith('timeout, ms'))
end, start = lines[head].index('% '), lines[head].index('per month')
rows = lines[head + 1:next(i for i, line in enumerate(lines) if line.startswith('    > best'))]
assert len(rows) > 5
assert all(row[end] != ' ' == row[end + 1] and row[start - 1] == ' ' != row[start] for row in rows), rows"
holds "within 80 columns" fits
tune "one worker finds" 0 $plan "${quick[@]}" --format json --jobs 1
cp "$folder/out" "$folder/one"
tune "what three find" 0 $plan "${quick[@]}" --format json --jobs 3
holds "from the seeds that were asked for" json "
    page['seeds'] == '1..100' and all(c['failover_ms']['count'] == 100 for c in page['candidates'])"
holds "to the byte" cmp "$folder/one" "$folder/out"
holds "no candidate that was passed over is both calm and clearly faster" json "
    all(c['flaw'] != 'none' or c['failover_ms']['p99']['at'] * 1.25 >= best['failover_ms']['p99']['at']
        for c in page['candidates'])"
expect "its replay finds the same" 0 sh -c "$(replay) --format json"
holds "again" cmp "$folder/one" "$folder/out"

tune "what suits already" 0 $plan "${quick[@]}" --set cluster.raft.tick=15ms
holds "is kept" judged WARN "keep election timeout 150-285 ms" "checked in only"
plan constant '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}, "network": {"rtt": "300ms"}}'
tune "a network without jitter" 0 "$folder/constant.json" "${brief[@]}"
holds "gives an answer that is too good, and the page says so" said "^OPTIMISTIC .*no jitter"
holds "and a bound for each setting that had no needless election" said " at most [0-9.]*$"
tune "jitter" 0 "$folder/constant.json" "${brief[@]}" \
    --set 'network={"latency": {"lognormal": ["150ms", 0.2]}, "loss": 0.001}'
holds "ends the warning" sh -c "! grep -q 'OPTIMISTIC' '$folder/out'"
plan consul '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"preset": "consul"}}, "network": {"latency": {"uniform": ["1ms", "3ms"]}}}'
tune "Consul, which multiplies all timeouts by a whole number" 0 "$folder/consul.json" "${quick[@]}"
holds "gets the least that it takes" said "^  consul     raft_multiplier = 1$"
tells "and the search ends at its least multiplier" "The search stopped at 1-2 s, the shortest timeout that consul allows."
tune "a system whose timeouts are built in" 0 "$folder/consul.json" "${quick[@]}" --set cluster.raft.preset=nats
holds "keeps them" says "keep election timeout 4-9 s"
holds "and the page says why" said "Timeouts are not configurable in nats"
beyond_sample || exit 0
tune "over a wide area" 0 scenarios/wan-five-regions.json "${brief[@]}" --format json
holds "etcd's timeout is at least ten of the slowest round trips, also if the current one is not" json "
    best['timeout_ms'] >= 2600 and now['flaw'] == 'floor' and 'between n3 and n5' in page['why_not_shorter']"
tune "with hosts that stand still for up to 2.5 s" 0 scenarios/migration-pauses.json "${brief[@]}" \
    --format json
holds "timeouts outlast them" json "best['timeout_ms'] > 2500 and best['unplanned']['count'] == 0"
holds "and the present ones do not" json "now['flaw'] == 'unplanned' and now['needless']['low'] > 3000"
tune "a longer pause to be outlasted" 0 $plan "${brief[@]}" --stall 2s --format json
holds "asks for longer timeouts" json "best['timeout_ms'] > 2000"

# Messages come late so often that a heartbeat of half the timeout is not enough.
tune "late heartbeats" 0 $plan "${quick[@]}" --format json --set cluster.raft.preset=paper \
    --set 'network.latency={"lognormal": ["5ms", 1.2]}' --set cluster.raft.heartbeat=100ms --budget 1s
holds "are calculated as often as they are seen" json "
    now['unplanned']['low'] * 0.8 < now['unplanned']['calculated_a_day'] < now['unplanned']['high'] * 1.25
    and now['unplanned']['count'] > 20"

plan slow '{"cluster": {"nodes": 3, "raft": {"election_timeout": ["150ms", "300ms"], "heartbeat": "50ms"}},
  "network": {"latency": "160ms"}}'
tune "timeouts under which no leader ever rose are replaced" 0 "$folder/slow.json" "${brief[@]}"
holds "how often their votes split is not known" said "^\*nd  *150-300 .* never  *- "
plan pair '{"cluster": {"nodes": 2}}'
refused "two nodes have no timeout that helps" "at least 3 voters" tune "$folder/pair.json"
refused "a target without unit is refused" "--spurious" tune $plan --spurious 30
expect "a full disk exits 74" 74 sh -c "'$program' tune '$plan' --seeds 1..9 --budget 10ms >/dev/full"

tune "a disk whose writes hold the leader for up to 2 s" 0 $plan "${brief[@]}" \
    --set 'clients=[{"propose": {"every": "100ms"}}]' \
    --set 'disk={"fsync": {"mixture": [[0.97, "8ms"], [0.03, {"uniform": ["300ms", "2s"]}]]}, "blocks": "node"}'
holds "asks for timeouts that outlast them" says_like "^WARN .*The nearest is election timeout [2-5]-"
holds "on the condition that hosts do not stall for longer" says_like "provided that no host stalls for more than [1-4][.0-9]* s"
"$program" new --rtt 300ms --preset etcd-3.5 >"$folder/new.json"
tune "a scenario made by raftsim new" 0 "$folder/new.json" --set 'objectives={}' "${brief[@]}" --format json
holds "gets ten round trips, although its delays are placeholders" json "
    page['placeholder_delays'] and best['timeout_ms'] >= 3000"

# ---- the veto on shorter timeouts ----

"$program" new --preset etcd-3.5 --nodes 3 >"$folder/new.json"
tune "a starter" 0 "$folder/new.json" "${brief[@]}"
holds "first says that its delays are placeholders" judged WARN "on assumed delays"
holds "and keeps its timeout" says "keep election timeout 1-1.9 s"
tune "a scenario without latency" 0 $plan "${quick[@]}" --set 'network={}' --format json
holds "gets no shorter timeout either" json "page['candidates'][0]['present'] and page['verdict'] == 'keep'"

spikes='{"histogram": {"2ms": 2000, "8ms": 90000, "64ms": 99700, "512ms": 99850, "1s": 99950, "4s": 100000, "+Inf": 100000}}'
plan long '{"duration": "90s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.4"}}, "network": {"latency": "1ms"}}'
long() { tune "$1" "$2" "$folder/long.json" --seeds 1..20 --budget 50ms "${@:3}"; }
long "a disk on which one sync in 2,000 takes over a second, and no client" 0 --set "disk.fsync=$spikes"
holds "gets a timeout that outlasts its syncs" said "^[A-Z]*  change to election timeout \(5\|7\|10\)-"
tells "and the disk is named" "A timeout of 1-1.9 s causes" "mostly due to slow syncs."
long "such a disk on one node" 0 --format json \
    --set "timeline=[{\"at\": \"0s\", \"do\": \"disk-slow\", \"node\": \"n2\", \"fsync\": $spikes}]"
holds "forbids shorter timeouts" json "best['timeout_ms'] > 4000 and 'disk-slow' in now['needless']['cause']"
long "a link with rare delays" 0 --format json \
    --set 'network.links=[{"from": "n2", "to": "n3", "latency": {"mixture": [[99999, "1ms"], [1, "400ms"]]}, "order": "fifo"}]'
holds "is named, and outlasted" json "
    best['timeout_ms'] >= 500 and page['candidates'][0]['needless']['cause'] == 'slow messages from n2 to n3'"
bursts='{"every": "5s", "do": "loss", "probability": 1, "for": "400ms"}'
jumps='{"every": "7s", "do": "duplicate", "probability": 0.5, "for": "1s"}'
long "bursts of loss, which no calculation knows" 0 --format json --set "chaos=[$bursts, $jumps]" \
    --set cluster.raft.tick=70ms --spurious 1s
holds "veto a shorter timeout, whatever --spurious allows" json "
    best['timeout_ms'] >= 400 and all(c['veto'] for c in page['candidates'] if 150 <= c['timeout_ms'] <= 400)"
vetoes() { python3 -c "import json; print([c['veto'] for c in json.load(open('$folder/out'))['candidates']])"; }
first=$(vetoes)
long "with the items in another order, other names and other seeds" 0 --format json --set "chaos=[$jumps, $bursts]" \
    --set cluster.raft.tick=70ms --spurious 1s --set 'cluster.nodes=["z", "y", "x"]' --seeds 50..69
holds "the veto is the same" test "$first" = "$(vetoes)"

plan lossy '{"duration": "6s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}},
  "network": {"latency": {"uniform": ["1ms", "2ms"]}}, "disk": {"fsync": "1ms"},
  "timeline": [{"at": "3s", "do": "loss", "probability": 0.9, "for": "500ms"}]}'
tune "half a second of heavy loss, which the present leader outlasts" 0 "$folder/lossy.json" "${quick[@]}" --format json
holds "forbids the timeouts that would depose it" json "best['timeout_ms'] >= 500 and \
    'fault delayed heartbeats by' in page['why_not_shorter']"

# ---- how far it searches ----

long "a stall of 20 s" 0 --stall 20s --set duration=10m
holds "is outlasted" said "^[A-Z]*  change to election timeout 30-57 s"
long "a stall beyond etcd's longest timeout" 1 --stall 2m --set duration=10m
tells "ends the search at the system's limit" "the most that etcd-3.4 allows"
