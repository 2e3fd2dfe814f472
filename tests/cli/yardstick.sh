# Tests that a comparison simulates each side once, and that a longer election timeout still hides no outage.
. tests/cli/lib/libraries.sh

cluster='"duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5", "tick": "20ms"}},
    "network": {"latency": "1ms"}, "sweep": {"seeds": "1..30"}'
longer=(--set cluster.raft.election_ticks=60)
# Asserts a Python condition on `page`, the last JSON output.
assert_json() { python3 -c "import json; page = json.load(open('$folder/out')); assert $1"; }

# A replaces its leader after about 250 ms. B waits for the disk, which is no outage by its own timeout.
plan stall "{$cluster, \"clients\": [{\"propose\": {\"every\": \"100ms\"}}],
    \"timeline\": [{\"at\": \"6s\", \"do\": \"disk-stall\", \"node\": \"leader\", \"for\": \"700ms\"}]}"
stall=$folder/stall.json
expect "a stall within the timeout is no outage" 0 "$program" sweep "$stall" "${longer[@]}" --set 'expect={"outage.count": "== 0"}'
for metric in availability leaderless_share leaderless_ms outage.longest_ms outage.total_ms; do
    expect "  but fails a gate on $metric" 1 "$program" compare "$stall" "${longer[@]}" --strict --metric $metric --tolerance 2% --format json
done
holds "  with its whole length" assert_json "690 < page['comparisons'][0]['changes']['mean']['b'] < 710"
"$program" compare "$stall" "${longer[@]}" --set 'timeline[0].for=1100ms' --runs 30 --metric outage.total_ms --format json >"$folder/out"
holds "a stall that is an outage on both sides counts once" assert_json "1090 < page['comparisons'][0]['changes']['mean']['b'] < 1110"

plan handover "$(jq '.timeline = [{at: "4s", do: "stop", node: "leader", for: "500ms"}] + .timeline' "$stall")"
for metric in failover_ms failover.outage_ms; do
    expect "a quick handover does not hide the stall from a gate on $metric" 1 \
        "$program" compare "$folder/handover.json" "${longer[@]}" --strict --metric $metric
done

plan slow "{$cluster, \"timeline\": [{\"at\": \"6s\", \"do\": \"slow\", \"node\": \"leader\", \"add\": \"400ms\", \"for\": \"800ms\"}]}"
"$program" compare "$folder/slow.json" "${longer[@]}" --runs 20 --metric outage.total_ms --format json >"$folder/out"
holds "every long step of an idle leader counts" assert_json "770 < page['comparisons'][0]['changes']['mean']['b'] < 810"

"$program" baseline save "$stall" --metric outage.total_ms >"$folder/out"
expect "the stall fails a baseline check" 1 "$program" baseline check "$stall" "${longer[@]}"
holds "  which names it" says_like "to (69|70)[0-9] ms"
expect "and a suite, which reuses the runs of its sweep" 1 "$program" test --skip standard-faults "$stall" "${longer[@]}"
holds "  and names it too" says_like "to (69|70)[0-9] ms"

plan early "{$cluster, \"timeline\": [{\"at\": \"1ms\", \"do\": \"crash\", \"node\": \"leader\", \"wait_for_leader\": true}]}"
"$program" compare "$folder/early.json" --runs 5 --both "${longer[1]}" --set network.latency=2ms --format json >"$folder/alone"
"$program" compare "$folder/early.json" --runs 5 "${longer[@]}" --format json >"$folder/out"
holds "A's timeout does not move a fault that waits for B's leader" assert_json \
    "page['sides'][1]['trace_hash'] == json.load(open('$folder/alone'))['sides'][0]['trace_hash']"

# This library writes one byte whenever n1 starts, which is once per run. The runs that check repeatability do not grow
# with the seeds.
build_library counting "1i #include <stdio.h>
s|node->host = host;|& if (start->id == 1) { FILE *f = fopen(\"$folder/runs\", \"a\"); fputc(0, f); fclose(f); }|"
count_runs()
{
    : >"$folder/runs"
    "$program" compare "$folder/early.json" --backend "$folder/libcounting.so" "${longer[@]}" --jobs 1 --runs "$1" \
        --metric outage.total_ms >"$folder/out"
    wc -c <"$folder/runs"
}
holds "20 more seeds take 20 more runs on each side" test $(($(count_runs 50) - $(count_runs 30))) -eq 40
