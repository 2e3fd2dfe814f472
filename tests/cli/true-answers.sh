# Tests that `explain` and `diagnose` never wrongly report that all is well, and that their output without -v keeps the
# important findings.
. tests/cli/lib/claims.sh

# Runs explain on s.json and saves its output. Arguments: flags.
run_explain() { "$program" explain "$folder/s.json" --runs 2 --jobs 1 "$@" >"$folder/out"; }
# Writes s.json, a three-node scenario with one client. Arguments: preset, timeline entries.
write_scenario()
{
    plan s '{"duration": "40s", "cluster": {"nodes": 3, "raft": {"preset": "'"$1"'"}},
        "network": {"latency": "1ms"}, "disk": {"fsync": "2ms"},
        "clients": [{"propose": {"every": "500ms"}, "timeout": "2s"}], "timeline": ['"$2"']}'
}

# ---- explain ----

write_scenario keeper '{"at": "10s", "do": "destroy", "node": "leader", "for": "10s"}'
run_explain
tells "an empty voter under its old identity is a risk" "came back as a voter" "as a new member"
holds "  and gets no all-clear" lacks "had no harm"
write_scenario keeper '{"at": "10s", "do": "wipe", "node": "follower"}'
run_explain
tells "  even if no leader was lost" "came back as a voter"
write_scenario keeper '{"at": "10s", "do": "destroy", "node": "n2", "for": "20s"},
    {"at": "20s", "do": "remove-node", "node": "n2"}, {"at": "25s", "do": "add-node", "node": "n2"}'
run_explain
holds "a voter that was removed and added again is no risk" lacks "came back as a voter"

write_scenario etcd-3.5 ''
run_explain --set 'measured={"leader_changes": 30, "over": "1min"}'
tells "a calm run does not explain measured elections" "real cluster had 30 leader changes" "do not explain"

write_scenario tikv '{"at": "30s", "do": "disk-slow", "node": "leader", "for": "100s", "fsync": "4s"}'
run_explain --set duration=150s --format json
holds "the wait that a fix leaves excludes the cold start" \
    reruns_have 'written.this_seed.measure > 90000 and without[0].this_seed.measure < 100'

stall='{"at": "10s", "do": "apply-stall", "node": "leader", "for": "20s"}'
write_scenario nomad "$stall" && run_explain -v
holds "a stalled state machine gets advice" advised "Keep the state machine from stalling"
holds "  which does not tell Nomad's users to defragment" lacks efragment
write_scenario etcd-3.6 "$stall" && run_explain -v
holds "  but does tell etcd's" advised "Defragment only followers"

plan s '{"duration": "14s", "network": {"latency": {"lognormal": ["1ms", 0.5]}},
    "cluster": {"nodes": ["b1", "b2", "b3", "b4", "b5", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.3"}},
    "topics": [{"name": "t", "partitions": 40}], "timeline": [{"at": "10s", "do": "stop", "node": "b1"}]}'
run_explain -v
holds "a partition that moved without downtime is not also leaderless" \
    eval 'says "For 27.7 ms, the leader of t/19 was being replaced" && lacks "had no working leader"'

echo 'color: red' >"$folder/other.yaml"
expect "unknown settings are refused" 2 "$program" new --preset kraft --settings "$folder/other.yaml"
holds "  and the long list ends after a whole name" complained ', \.\.\.$'

# ---- diagnose ----

# Prints an etcd log line as journalctl shows it. Arguments: time, message.
journal_line() { echo "2026-05-06T$1+0000 m1 etcd[7]: {\"level\":\"info\",\"ts\":\"2026-05-06T$1.000Z\",\"msg\":\"$2\"}"; }
# Prints the journal lines in which m1 campaigns and becomes leader of term 4.
print_election_lines()
{
    journal_line 08:00:00 "aaaa became candidate at term 4"
    journal_line 08:00:01 "aaaa became leader at term 4"
}
# Runs diagnose on j.log. Arguments: flags.
run_diagnose() { "$program" diagnose "$folder/j.log" "$@"; }
for mark in "-- Reboot --" "-- Boot 5f0c2d --" "2026-05-06T08:30:00+0000 m1 kernel: Linux version 6.1.0"; do
    { print_election_lines && echo "$mark"; } >"$folder/j.log"
    expect "a leader is in doubt after '$mark'" 6 run_diagnose
    tells "  and the reboot is named" "The host of m1 rebooted (j.log:3)"
done
{ print_election_lines && echo "-- Reboot --"; } | tac >"$folder/j.log"
sed -i '1i 2026-05-06T08:30:00+0000 m1 systemd[1]: Started.' "$folder/j.log"
expect "  also if the newest line comes first" 6 run_diagnose
# Prints a line 20,000 times.
repeat_line() { yes "$1" | head -n 20000; }
{
    print_election_lines && repeat_line "$(journal_line 08:10:00 compacted)"
    echo "-- Boot 5f0c2d --" && repeat_line "2026-05-06T08:30:00+0000 m1 cron[3]: tick"
} >"$folder/j.log"
expect "  and in a long journal" 6 run_diagnose
expect "a reboot after --until does not count" 0 run_diagnose --until 08:05:00
{ journal_line 07:00:00 compacted && echo "-- Reboot --" && print_election_lines; } >"$folder/j.log"
expect "nor does one before the election" 0 run_diagnose
{ print_election_lines && echo "-- Boot 5f0c2d --" && echo "2026-05-06T08:00:02+0000 m2 cron[3]: tick"; } >"$folder/j.log"
run_diagnose --format text >"$folder/out"
holds "a mark between the lines of two hosts is no reboot" lacks rebooted

cat >"$folder/j.log" <<'END'
2026-05-06T08:00:00.000Z [INFO]  agent.server.raft: entering leader state: leader="Node at 10.1.1.1:8300 [Leader]"
2026-05-06T08:09:00.000Z [ERROR] agent.server.raft: failed to heartbeat to: peer=10.1.1.3:8300 error="i/o timeout"
2026-05-06T08:09:00.200Z [ERROR] agent.server.raft: peer has newer term, stopping replication: peer="{Voter c 10.1.1.3:8300}"
2026-05-06T08:09:00.201Z [INFO]  agent.server.raft: entering follower state: follower="Node at 10.1.1.1:8300 [Follower]" leader=
END
run_diagnose --format text >"$folder/out"
tells "the summary names the member that deposed the leader" "10.1.1.3, which had been silent, came back with a newer term"
sed -i 2d "$folder/j.log" && run_diagnose --format text >"$folder/out"
tells "  and claims no silence that was not logged" "10.1.1.3 answered it with a newer term"
