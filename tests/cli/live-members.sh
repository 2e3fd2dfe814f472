# Tests membership changes in a live run of the etcd in PATH. It is not in `make check`, because a test cannot
# control a real etcd's timers.
. tests/cli/lib/claims.sh
. tests/cli/lib/live.sh

write_live_scenario builtin '"timeline": [{"at": "1s", "do": "remove-node", "node": "n1"}]'
refused "built-in nodes do not change their members" 'cannot do "remove-node" to builtin' live "$folder/builtin.json"

if ! command -v etcd >/dev/null; then
    echo "skipped: changes of members: no etcd in PATH"
    exit 0
fi
write_live_scenario brief '"until": {"record": "started"}'
etcd=(--server etcd --set "cluster.raft.preset=etcd-$(etcd --version | grep -om1 '[0-9]*\.[0-9]*' | head -n 1)")
if ! "$program" live "$folder/brief.json" "${etcd[@]}" >"$folder/out" 2>"$folder/err" &&
    grep -qE 'namespace|kernel' "$folder/err"; then
    echo "skipped: live runs: $(cat "$folder/err")"
    exit 0
fi
plan members '{"duration": "60s", "cluster": {"nodes": 3, "voters": 2, "raft": {"tick": "200ms"}}, "timeline": [
{"when": {"record": "serving"}, "do": "transfer", "to": "follower"},
{"when": {"record": "serving", "count": 3}, "do": "add-node", "node": "n3", "as": "learner"},
{"when": {"record": "members", "node": "n3"}, "do": "add-node", "node": "n3"},
{"when": {"record": "members", "count": 6}, "do": "remove-node", "node": "n3"}],
"until": {"record": "crashed"}, "expect": {"members.changed": "== 3"}}'
expect "a real etcd adds a learner, promotes it and removes it" 0 "$program" live "$folder/members.json" "${etcd[@]}"
tells "its page shows each change" "transfer n" "n3 joined as a non-voter" "n3 became a voter" "n3 was removed"
holds "the exit of a removed member is no incident" eval '! said "exited with"'
