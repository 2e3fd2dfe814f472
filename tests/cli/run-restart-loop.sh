# Tests the harm of a voter that keeps going down before it has caught up.
. tests/cli/lib/claims.sh

# n1 needs 9 s to restore a snapshot, and is restarted at 12, 18 and 24 s.
plan loop '{"duration": "45s", "clients": [{"propose": {"every": "200ms"}}],
    "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6", "snapshot": {"every": 10, "keep": 2, "restore": "9s"}}},
    "timeline": [{"at": "10ms", "do": "campaign", "node": "n2"}, {"at": "1s", "do": "crash", "node": "n1", "for": "5s"}],
    "chaos": [{"do": "restart", "node": "n1", "every": "6s", "from": "6s", "until": "25s"}]}'
# Checks whether the run has the harm. Arguments: claim, true or false, flags.
behind()
{
    "$program" run "$folder/loop.json" --format json "${@:3}" >"$folder/out" 2>"$folder/err"
    holds "$1" json_has "any(.harms[]; .name == \"followers-behind\") == $2 and .metrics.\"snapshots.sent\" > 0"
}
behind "three interrupted catch-ups in a row are a harm" true
holds "  although nobody is behind at the end" json_has '.metrics."followers.behind" == 0'
behind "two are not" false --set 'chaos[0].until=19s'
behind "nor are restarts that leave time to catch up" false --set cluster.raft.snapshot.restore=3s
behind "a node that never runs for an election timeout is merely down" false --set 'chaos[0].every=500ms'
behind "a catch-up that a fault holds does not count" false \
    --set 'timeline[2]={"at": "8s", "do": "isolate", "node": "n1", "for": "18s"}'
behind "  but a brief fault hides nothing" true --set 'timeline[2]={"at": "8s", "do": "pause", "node": "n1", "for": "100ms"}'
behind "  nor does a fault of another node" true --set 'timeline[2]={"at": "8s", "do": "apply-stall", "node": "n3", "for": "18s"}'
behind "a catch-up that finishes ends the series" false --set 'chaos[0].until=19s' --set duration=70s \
    --set 'timeline[2]={"at": "35s", "do": "crash", "node": "n1", "for": "10s"}' \
    --set 'timeline[3]={"at": "51s", "do": "restart", "node": "n1"}'

expect "the harm fails a strict run" 1 "$program" run "$folder/loop.json" --strict
tells "  and is described" "n1 began 3 catch-ups in"
"$program" explain "$folder/loop.json" >"$folder/out"
tells "explain names the restarts" "n1 kept going down because of a restart"

behind "a rare drop hides nothing" true --set 'timeline[2]={"at": "1s", "do": "drop", "kinds": ["append"], "probability": 0.01}'
behind "nor does a rare flap" true --set 'timeline[2]={"at": "1s", "do": "flap", "node": "n1", "down": "10ms", "up": "10s"}'
for fault in pause apply-stall; do
    behind "lag during a lasting $fault is no harm" false --set 'timeline[2]={"at": "11s", "do": "'$fault'", "node": "n1", "for": "2s"}'
done

# Without snapshots, n1 needs over 30 s to receive the log.
plan log '{"duration": "90s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
    "network": {"transport": "messages", "links": [{"to": "n1", "bandwidth": "1Mbit/s"}]},
    "timeline": [{"at": "10ms", "do": "campaign", "node": "n2"}, {"at": "1s", "do": "crash", "node": "n1", "for": "5s"},
                 {"at": "3s", "do": "propose", "node": "leader", "count": 80, "size": "50kB"}],
    "chaos": [{"do": "restart", "node": "n1", "every": "6s", "from": "6s", "until": "25s"}]}'
"$program" run "$folder/log.json" --set cluster.raft.max_entries=1 --set cluster.raft.max_inflight=1 >"$folder/out"
tells "catch-ups from the log count too" "n1 began 3 catch-ups in"
