# Tests that the timeline that `diagnose` draws for each member, in HTML and in the terminal, agrees with its findings.
. tests/cli/lib/claims.sh

# Runs diagnose once for each line on stdin, with that line as its arguments. Succeeds if the members' timelines in the
# HTML page always agree with the JSON output.
timelines_match_json() { python3 tests/cli/lib/lanes.py "$program" "$folder/page.html"; }

for archive in tests/logs/*.tar.xz; do
    tar -xf "$archive" -C "$folder"
done
for cluster in "$folder"/{history,miswired}/*/; do
    echo "$cluster"n*.log >>"$folder/whole"
    echo "$cluster"n1.log >>"$folder/single"
done
holds "the page of each real cluster ends as its JSON does, and no lost leader leads on" timelines_match_json <"$folder/whole"
if at_full_speed; then
    holds "so does the page of a single log" timelines_match_json <"$folder/single"
fi

ids=(- 1111111111111111 2222222222222222 3333333333333333)
# Appends a line in etcd's format to a member's log. Arguments: member number, seconds, text.
append_log_line()
{
    printf '2026-12-17 09:00:%s I | %s\n' "$2" "$3" >>"$folder/m$1.log"
}
for n in 1 2 3; do
    append_log_line $n 00.000000 "embed: name = m$n"
    append_log_line $n 00.100000 "raft: newRaft ${ids[n]} [peers: [], term: 1, commit: 0, applied: 0, lastindex: 3, lastterm: 1]"
    append_log_line $n 00.200000 "raft: ${ids[n]} switched to configuration voters=(1229782938247303441 2459565876494606882 3689348814741910323)"
done
append_log_line 1 01.100000 "raft: ${ids[1]} became candidate at term 2"
append_log_line 1 01.105000 "raft: ${ids[1]} became leader at term 2"
for n in 2 3; do
    append_log_line $n 01.110000 "raft: raft.node: ${ids[n]} elected leader ${ids[1]} at term 2"
done
for n in 2 1; do
    append_log_line 3 1$((2 - n)).000000 "rafthttp: failed to read ${ids[n]} on stream Message (unexpected EOF)"
done
for second in 12 14 16; do
    append_log_line 3 $second.500000 "raft: ${ids[3]} became pre-candidate at term 2"
done
holds "members that were killed and never started again are drawn so, with any of the logs and at any --until" timelines_match_json <<EOF
$(echo "$folder"/m[123].log)
$(echo "$folder"/m[13].log)
$(echo "$folder"/m[23].log)
$folder/m3.log
$(echo "$folder"/m[123].log) --until 09:00:05
$(echo "$folder"/m[123].log) --until 09:00:13
$(echo "$folder"/m[123].log) --since 09:00:12
EOF

expect "two of three members have ended" 6 "$program" diagnose -v "$folder"/m[123].log
holds "the terminal shows the leader as down" said '^  m1  *L[Lx]*x$'
holds "and the follower" said '^  m2  *[.x]*x$'
expect "the log of the follower is missing" 6 "$program" diagnose -v "$folder"/m[13].log
holds "its lane is unknown, not healthy" said '  ??* (no log)$'
holds "and the legend explains that" said '? unknown'
