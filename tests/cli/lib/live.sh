# Provides functions for the tests of `raftsim live`. Source claims.sh first.
: "${folder:?}"
# Writes a scenario for three nodes over TCP. Arguments: name, additional JSON keys.
write_live_scenario()
{
    plan "$1" "{\"duration\": \"60s\", \"cluster\": {\"nodes\": 3, \"raft\": {\"preset\": \"paper\"}},
\"network\": {\"transport\": \"tcp\"},
$2}"
}
# Writes a shell script that imitates an etcd member; its number is in $id. A live run's clock stays at 0 until all
# members have started, so a member's first start happens at time 0. To act while the clock runs, restart the member in
# the timeline, and guard the commands with `restarted`.
# Arguments: file name, commands to run after Raft has started, commands to run before (optional).
write_fake_etcd()
{
    cat >"$folder/$1" <<SCRIPT
#!/bin/sh
[ "\$1" != --version ] || exec echo 'etcd Version: 3.6.18'
id=\${1#--name=n}
log() { printf '{"level":"info","ts":"2026-01-01T00:00:00.000Z","logger":"raft","msg":"%s"}\n' "\$1"; }
echo "\$id" >>"\$0.order"
restarted() { [ "\$(grep -c "\$id" "\$0.order")" -gt 1 ]; }
${3-}
log "newRaft a\$id [peers: [], term: 0, commit: 0, applied: 0, lastindex: 0, lastterm: 0]"
$2
SCRIPT
    chmod +x "$folder/$1"
}
# Prints the times of n1's trace records of one kind, as a JSON list of milliseconds.
# Arguments: the --keep folder, record kind.
print_n1_event_times_ms()
{
    jq -sc --arg record "$2" 'map(select(.record == $record and .node == "n1") | .at_ns / 1e6)' "$1/trace.jsonl"
}
