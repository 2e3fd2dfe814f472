# Tests that `run --format perfetto` writes what the importer of https://ui.perfetto.dev requires.
. tests/cli/lib/claims.sh

# Validates a Perfetto trace, then checks a Python condition on `names` (slice names by process and thread) and
# `arrows`. Arguments: file, condition.
perfetto_trace_satisfies()
{
    python3 - "$@" <<'END'
import collections, json, sys
trace = json.load(open(sys.argv[1]))
stacks, threads, names, arrows, before = {}, {}, collections.defaultdict(list), {}, 0
for event in trace["traceEvents"]:
    phase, at, thread = event["ph"], event["ts"], (event["pid"], event["tid"])
    assert at >= before, f"goes back in time: {event}"
    before = at
    if phase == "M":
        if event["name"].endswith("_name"):
            threads[thread] = event["args"]["name"]
        continue
    assert thread in threads and (thread[0], 0) in threads, f"a thread without a name: {event}"
    stack = stacks.setdefault(thread, [])
    if phase == "X":
        while stack and stack[-1][1] <= at:
            stack.pop()
        end = at + event["dur"]
        assert not stack or end <= stack[-1][1], f"overlaps {stack[-1]}: {event}"
        stack.append((at, end))
        names[threads[thread[0], 0], threads[thread]].append(event["name"])
    elif phase in "sf":
        assert stack and stack[-1][0] == at, f"an arrow outside of its step: {event}"
        assert phase == "s" or event["id"] in arrows, f"an arrow from nowhere: {event}"
        arrows.setdefault(event["id"], []).append((phase, threads[thread[0], 0]))
    else:
        assert phase == "i" and event["s"] == "t", event
if not eval(f"({sys.argv[2]})"):
    sys.exit(f"{sys.argv[2]}: {dict(names)}")
END
}
trace=$folder/trace.json

expect "a run is written for Perfetto" 0 "$program" run scenarios/split-vote.json --format perfetto
cp "$folder/out" "$trace"
holds "roles are slices" perfetto_trace_satisfies "$trace" "names['n2', 'role'].count('candidate, term 2') == 1"
holds "so are campaigns, with their votes" perfetto_trace_satisfies "$trace" \
    "'asks for votes in term 2: gets 2, needs 3 (split vote)' in names['n2', 'campaigns']"
holds "and why a vote was refused" perfetto_trace_satisfies "$trace" \
    "'n3 refuses to vote for n2 in term 2: voted already' in names['n3', 'messages']"
holds "votes are arrows from node to node" perfetto_trace_satisfies "$trace" \
    "[('s', 'n2'), ('f', 'n4')] in arrows.values() and [('s', 'n4'), ('f', 'n2')] in arrows.values()"
holds "outages have their parts" perfetto_trace_satisfies "$trace" \
    "names['split-vote', 'outages'][-4:] == ['no working leader: crash', 'detect', 'vote', 'commit']"
holds "faults have the scenario's words" perfetto_trace_satisfies "$trace" "'crash n1' in names['split-vote', 'faults']"

expect "faults that overlap" 0 "$program" run scenarios/random-faults.json --format perfetto --out "$trace"
holds "get threads of their own" perfetto_trace_satisfies "$trace" "names['random-faults', 'faults 2']"
holds "and lost messages their reason" grep -q '"append to n[1-9] lost: ' "$trace"
expect "partitions are written" 0 "$program" run scenarios/kraft-broker-crash.json --format perfetto --out "$trace"
holds "with their leaders" perfetto_trace_satisfies "$trace" "names['partitions', 'orders/1'][1:4] ==
    ['n2 leads', 'no leader: its leader\\'s broker crashed', 'n3 leads']"
holds "nothing is printed then" test ! -s "$folder/out"

plan hostile '{"name": "\"}]</script>\u0007\\", "cluster": {"nodes": 3}, "duration": "2s", "expect": {}}'
expect "any name can be written" 0 "$program" run "$folder/hostile.json" --format perfetto --out "$trace"
holds "as it is" perfetto_trace_satisfies "$trace" "names['\"}]</script>\\\\u0007\\\\', 'outages']"

expect "a file that cannot be written exits 74" 74 \
    "$program" run scenarios/split-vote.json --format perfetto --out /no/such/folder/trace.json
holds "and says why" complained "/no/such/folder/trace.json"
