# Tests the options and disk faults that `raftsim live` can apply to a server. The server is a script that logs like
# etcd. Times are checked only against lower bounds.
. tests/cli/lib/claims.sh
. tests/cli/lib/live.sh

# ---- options ----

write_fake_etcd broken '' 'exit 3'
broken=(--server "etcd=$folder/broken")
# Writes the scenario options.json. Arguments: keys of cluster.raft, other top-level keys (optional).
write_options_scenario()
{
    plan options "{\"duration\": \"9s\", \"cluster\": {\"nodes\": 3, \"raft\": {$1}}, ${2:-\"seed\": 1}}"
}
# Succeeds if live accepts options.json and gets as far as starting the (broken) server. Arguments: flags.
live_reaches_server_start()
{
    "$program" live "$folder/options.json" "${broken[@]}" "$@" 2>&1 | tee /dev/stderr | grep -q '^raftsim live: '
}
# Checks that live refuses options.json and suggests flags, and that it accepts those flags.
# Arguments: test name, the expected flags.
check_suggested_flags()
{
    refused "$1" "The scenario would run with $2" live "$folder/options.json" "${broken[@]}"
    holds "and those flags are accepted" eval "live_reaches_server_start $(sed 's/.*The scenario would run with//' "$folder/err")"
}
stop='"timeline": [{"at": "1s", "do": "stop", "node": "n1"}]'
stall='"timeline": [{"at": "1s", "do": "disk-stall", "node": "n1", "for": "1s"}]'
etcd='"preset": "etcd-3.6"'

write_options_scenario "$etcd"', "read": "lease", "stop_hands_over": false, "async_storage": true, "exit_on_removal": "1h"'
holds "options that nothing in the scenario can use are accepted" live_reaches_server_start
write_options_scenario "$etcd"', "stop_hands_over": false' "$stop"
check_suggested_flags "a switch that matters is named with its other value" "--set cluster.raft.stop_hands_over=true"
write_options_scenario "$etcd"', "sync_blocks": "node"' "$stall"
check_suggested_flags "what waits for a sync matters once a disk is slow" "--set cluster.raft.sync_blocks=null"
write_options_scenario "$etcd"', "exit_on_removal": "1h"' '"timeline": [{"at": "1s", "do": "remove-node", "node": "n1"}]'
check_suggested_flags "what a removed member does matters once one is removed" "--set cluster.raft.exit_on_removal=null"
write_options_scenario "$etcd" "${stall/\"for\"/\"blocks\": \"node\", \"for\"}"
check_suggested_flags "a fault cannot choose what waits for a sync" "--set 'timeline[0].blocks=null'"
write_options_scenario '"preset": "paper", "election_timeout": ["1s", "2s"], "heartbeat": "100ms"'
check_suggested_flags "all changes are named at once" "--set cluster.raft.preset=etcd-3.6 --set cluster.raft.election_timeout=null"
write_options_scenario "$etcd" '"timeline": [{"at": "1s", "do": "restart", "node": "n1", "set": {"check_quorum": false}}]'
check_suggested_flags "so are those of an item" "--set 'timeline[0].set=null'"
write_options_scenario '"preset": "raft-rs-0.7", "priority": 2'
check_suggested_flags "options that need their preset go with it" "--set cluster.raft=null --set cluster.raft.preset=etcd-3.6"
write_options_scenario '"preset": "paper"' '"timeline": [{"at": "1s", "do": "campaign", "node": "n1"}]'
refused "what no change removes is refused first" 'cannot do "campaign" to etcd: choose a leader with "transfer"' \
    live "$folder/options.json" "${broken[@]}"

# ---- disks ----

write_live_scenario stalls '"clients": [{"propose": {"every": "20ms"}}], "disk": {"fsync": "1ms"}, "timeline": [
{"when": {"record": "serving"}, "do": "disk-stall", "node": "all"}],
"until": {"record": "disk_hung", "count": 2}'
if ! "$program" live "$folder/stalls.json" --keep "$folder/stalled" >"$folder/out" 2>"$folder/err" &&
    grep -qE 'namespace|libuv|kernel|seccomp|headers' "$folder/err"; then
    echo "skipped: live faults: $(cat "$folder/err")"
    exit 0
fi
holds "the syncs of built-in nodes hang in a stall" grep -q '"disk_hung"' "$folder/stalled/trace.jsonl"

# After a restart, this fake server syncs a file and then logs a new term. That line shows when the sync ended.
# shellcheck disable=SC2016 # the script expands it
write_fake_etcd syncs 'restarted || exec sleep 600
sleep 0.3; touch file; sync file; log "a$id became follower at term 7"; exec sleep 600'
# Checks that n1's sync ends no earlier than a given time. Arguments: test name, time in ms, scenario keys, flags.
check_sync_ends_after()
{
    rm -f "$folder/syncs.order"
    write_live_scenario synced "\"until\": {\"record\": \"term\", \"node\": \"n1\"}, $3"
    "$program" live "$folder/synced.json" --set cluster.raft.preset=etcd-3.6 --server "etcd=$folder/syncs" \
        --keep "$folder/synced" "${@:4}" >"$folder/out" 2>"$folder/err"
    holds "$1" jq -en "$(print_n1_event_times_ms "$folder/synced" term)[0] | debug | $2 <= . and . < 30000"
}
# Syncs before time 0 are not delayed, so restart n1 just after time 0.
again='{"at": "1ms", "do": "restart", "node": "n1"}'
# Prints a timeline entry for a fault on n1. Arguments: time, action, duration, more keys (optional).
fault_on_n1() { echo "{\"at\": \"$1\", \"do\": \"$2\", \"node\": \"n1\", \"for\": \"$3\"${4:+, $4}}"; }
check_sync_ends_after "a server's sync takes disk.fsync" 700 "\"disk\": {\"fsync\": \"400ms\"}, \"timeline\": [$again]"
check_sync_ends_after "but not on the disk of --data" 0 "\"disk\": {\"fsync\": \"50s\"}, \"timeline\": [$again]" --data "$folder/disk"
check_sync_ends_after "a stall holds it until its end" 800 "\"timeline\": [$(fault_on_n1 0s disk-stall 800ms), $again]"
check_sync_ends_after "also one that begins during the sync" 1000 \
    "\"disk\": {\"fsync\": \"400ms\"}, \"timeline\": [$(fault_on_n1 500ms disk-stall 500ms), $again]"
check_sync_ends_after "a pause neither ends nor repeats the wait" 800 \
    "\"timeline\": [$(fault_on_n1 0s disk-stall 800ms), $again, $(fault_on_n1 500ms pause 100ms)]"
check_sync_ends_after "a kill ends the wait, and the next process syncs" 800 \
    "\"timeline\": [$(fault_on_n1 0s disk-slow 600ms '"fsync": "50s"'), $again, $(fault_on_n1 500ms crash 100ms)]"

old_kernel=(python3 tests/cli/lib/without_seccomp.py)
if "${old_kernel[@]}" true; then
    expect "without seccomp a disk fault is refused" 2 "${old_kernel[@]}" "$program" live "$folder/stalls.json"
    holds "with what the kernel lacks" complained 'timeline\[0\].do: live cannot slow a disk here: .*Linux 5.19'
    write_live_scenario brief '"disk": {"fsync": "1ms"}, "until": {"record": "started", "count": 3}'
    brief=("${old_kernel[@]}" "$program" live "$folder/brief.json" --set cluster.raft.preset=etcd-3.6)
    expect "built-in nodes still have their disk.fsync" 0 "${brief[@]}" --set disk.fsync=200ms
    expect "a server's long one is refused" 2 "${brief[@]}" --server "etcd=$folder/syncs" --set disk.fsync=200ms
    expect "a short one is left out" 0 "${brief[@]}" --server "etcd=$folder/syncs"
    tells "on both sides" "disk.fsync=0s"
fi
