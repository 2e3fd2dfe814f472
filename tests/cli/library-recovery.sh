# Tests that a library restarts from the bytes that it stored itself.
. tests/cli/lib/libraries.sh

expect "the suite finds five bugs in a library's recovery" 0 scripts/own-code/recovery-bugs "$program" c

build_library shortens 's/^ *recover\(node, .*\);/{ & node->last = node->base; }/'
expect "the example checks where its recovered log ends" 3 "$program" run storm-of-crashes --backend "$folder/libshortens.so"
tells "  and says so" "end at different indexes"

# This library aborts unless its own bytes give the term, vote, snapshot and log of raftsim's disk.
build_library compares 's/^    node->stored = node->last;/&\
    if (node->state.term != start->term || node->state.vote != start->vote || node->base != start->snapshot_index ||\
        node->last != node->base + start->entry_count || (start->term > 0) != (start->stored_size > 0))\
        abort();\
    for (uint64_t i = 0; i < start->entry_count; i++)\
        if (node->log[i + 1].term != start->entries[i].term)\
            abort();/'
expect "its bytes match raftsim's disk after lost and torn writes, and in later runs" 0 "$program" test storm-of-crashes \
    --runs 20 --jobs 1 --set cluster.raft.snapshot.every=2 --backend "$folder/libcompares.so"

# Runs a lone node that restarts at 4 s, after the timeline items $1, and prints whether each start had bytes.
starts_with()
{
    echo '{"duration": "4010ms", "cluster": {"nodes": 1}, "timeline": ['"$1"']}' >"$folder/lone.json"
    "$program" run "$folder/lone.json" --backend "$folder/liblogs.so" --format trace | grep -o 'has [a-z]* bytes' | xargs
}
build_library logs 's/^    node->stored = node->last;/& host->log(sim, start->stored_size ? "has its bytes" : "has no bytes");/'
crash='{"at": "3s", "do": "crash", "node": "n1", "for": "1s"}'
holds "a node keeps its bytes over a crash" test "$(starts_with "$crash")" = "has no bytes has its bytes"
holds "  but not over a wipe" test "$(starts_with "$crash"', {"at": "3500ms", "do": "wipe", "node": "n1"}')" = "has no bytes has no bytes"
holds "  or the loss of its machine" test "$(starts_with "${crash/crash/destroy}")" = "has no bytes has no bytes"
holds "  nor those of a disk that lies" test "$(starts_with '{"at": "0s", "do": "disk-lie", "node": "n1"}, '"$crash")" = "has no bytes has no bytes"

printf '#!/bin/sh\ntee -a "%s" | "%s"\n' "$folder/calls" "$PWD/$example/minimal.py" >"$folder/recorder"
chmod +x "$folder/recorder"
echo '{"duration": "5s", "cluster": {"nodes": 3}, "timeline": [{"at": "1s", "do": "crash", "node": "n1", "for": "2s"},
    {"at": "1s", "do": "crash", "node": "n3", "for": "1s"}]}' >"$folder/two.json"
expect "two nodes of a program restart in reverse order" 0 "$program" run "$folder/two.json" --backend "$folder/recorder"
holds "  and each keeps its number" test "$(grep -o '"node":[0-9]*,"id":[0-9]*' "$folder/calls" | sort -u | wc -l)" = 3
