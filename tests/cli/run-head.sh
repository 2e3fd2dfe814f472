# Tests the head of the commands that judge: it says what was run and what changed, and each fact once.
. tests/cli/lib/claims.sh

holds "every head states the deciding measure once" \
    python3 -B tests/drawn/head_law.py "$program" "$folder" "$(few_or_all 14 1)" "$(few_or_all 19 100)"

plan quiet '{"duration": "8s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}}'
quiet=$folder/quiet.json
while IFS='|' read -r action words; do
    "$program" sweep "$quiet" --runs 1 --set "timeline=[{\"at\": \"4s\", \"do\": $action}]" >"$folder/out"
    tells "a sweep names the fault $words" "faults $words at 4 s"
done <<'EOF'
"loss", "probability": 0.3|loss between all nodes (30 %)
"delay", "from": "leader", "to": "n2", "both": true, "add": "500ms"|delay between leader and n2 (+500 ms)
"disk-slow", "node": "followers", "fsync": {"uniform": ["1s", "2s"]}|disk-slow followers (fsync 1-2 s)
"slow", "node": "n1", "factor": 2.5|slow n1 (factor 2.5)
"clock-jump", "node": "n1", "by": "-3s"|clock-jump n1 (-3 s)
"clock-drift", "node": "n1", "ppm": 200|clock-drift n1 (+200 ppm)
"drop", "kinds": ["vote"], "to": "n3"|drop from all nodes to n3 (vote messages)
"flap", "node": "n1", "down": "1s", "up": "2s"|flap n1 (down 1 s, up 2 s)
"propose", "count": 3, "size": "1MB"|propose (3 times, 1 MB)
EOF
"$program" run "$quiet" --set 'timeline=[{"at": "4s", "do": "loss", "probability": 0.3}]' >"$folder/out"
holds "a run lists a fault with its size under ACTIONS, and not in its head" eval 'says "4 s loss all > all (30 %)" && ! said ^faults'
"$program" sweep "$quiet" --runs 1 --set "timeline=$(jq -nc '[{at: "1s", do: "campaign", node: "n1"}] +
    [range(3; 7) | {at: "\(.)s", do: "pause", node: "n2", for: "1ms"}]')" >"$folder/out"
tells "a head names three faults, and counts the other actions" "faults pause n2 at 3 s for 1 ms;" "at 5 s for 1 ms; and 2 more actions"
expect "a network that loses everything fails a run" 1 "$program" run "$quiet" --set network.loss=1 --set duration=60s
tells "  and the head names the loss, and what would decide" "100 % loss" 'add "no-leader"'
holds "  without repeating the reason" lacks -E "no working leader.*no working leader|lossy.*lossy"

plan crash "$(jq '.duration = "20s" | .cluster.raft.election_ticks = 20 | .timeline = [{at: "8s", do: "crash", node: "leader"}]' "$quiet")"
crash=$folder/crash.json
expect "too few runs leave a percentile undecided" 6 "$program" sweep "$crash" --runs 3 --objective 'failover_ms.p90<=30s'
command=$(unwrapped | sed -E 's/.* decide (.* --runs [0-9]+) .*/\1/')
expect "  and the head's command decides it" 0 eval "$command"

"$program" baseline save "$crash" --runs 40 >/dev/null
holds "a new baseline has format 5" jq -e '.format == "raftsim-baseline/5"' "$folder/crash.baseline"
sed -i 's/"election_ticks": 20/"election_ticks": 30/' "$crash"
edit="election-timeout: 2000 ms → 3000 ms"
expect "a longer timeout fails the baseline" 1 "$program" baseline check "$crash"
tells "  which names the edit" "$edit"
expect "test fails it too" 1 "$program" test "$crash" --out "$folder/page"
tells "  and names the edit" "$edit"
holds "  and the regression once" lacks -E "(rises from [0-9.]+ s to [0-9.]+ s).*\1"
holds "  and its page has the edit and a timeline" eval 'grep -qF "$edit" "$folder/page/index.html" && grep -q worst-run.svg "$folder/page/index.html"'
expect "a shorter timeout passes" 0 "$program" test --skip standard-faults "$crash" --set cluster.raft.election_ticks=10
tells "  and test says what became better" "better than the baseline" "falls from"

plan zones '{"duration": "8s", "cluster": {"nodes": 4, "zones": {"east": ["n1", "n2"], "west": ["n3", "n4"]}},
    "topics": [{"name": "t", "partitions": 1}], "timeline": [{"at": "4s", "do": "pause", "node": "zone:east", "for": "1ms"},
    {"at": "5s", "do": "reassign", "topic": "t", "to": ["n4", "n3", "n2"]}]}'
"$program" sweep "$folder/zones.json" --runs 1 >"$folder/out"
tells "a head names a zone, and a partition's new replicas" "pause zone:east (n1 n2)" "reassign t to n4, n3 and n2"
rm "$folder/crash.baseline"
expect "a lost quorum fails a strict test" 1 "$program" test "$crash" --strict --runs 40 --set 'timeline[0].node=all'
holds "  whose head does not count its runs twice" lacks "also all 40 runs"
"$program" compare "$crash" --runs 20 --set cluster.raft.election_ticks=5 --objective 'failover_ms<=2s' >"$folder/out"
holds "a comparison states the objective that it now meets once" eval 'says "is now met" && lacks -E "A missed|B met"'
