# Tests that explain takes a reason from the event that decided, and not from a later state or an overlapping fault.
. tests/cli/lib/claims.sh

explain() # preset, timeline, flags ...: n1 is the first leader
{
    plan scenario '{"duration": "60s", "network": {"latency": "1ms"}, "clients": [{"propose": {"every": "500ms"}}],
 "cluster": {"nodes": 3, "raft": {"preset": "'"$1"'"}}, "timeline": [{"at": "1ms", "do": "campaign", "node": "n1"}, '"$2"']}'
    "$program" explain "$folder/scenario.json" --runs 1 --jobs 1 "${@:3}" >"$folder/out"
}

plan zone '{"seed": 23, "duration": "70s", "cluster": {"nodes": 3, "raft": {"preset": "k3s"}},
 "network": {"transport": "tcp", "latency": {"lognormal": ["1ms", 0.2]}}, "disk": {"fsync": {"uniform": ["1ms", "4ms"]}},
 "clients": [{"propose": {"every": "200ms"}}],
 "timeline": [{"at": "25s", "do": "crash", "node": ["n1", "n2"], "power": true, "for": "30s"}]}'
"$program" explain "$folder/zone.json" --runs 1 --jobs 1 >"$folder/out"
holds "a pre-vote whose requests were lost failed for lack of answers, although a newer term ended it" \
    says_like 'n3 pre-vote 1 of 3 too few voters answered in time [0-9.]+ s n[12] pre-vote 2 of 3 won'

explain hashicorp-1.6 '{"at": "8s", "do": "pause", "node": "n2", "for": "5s"},
 {"at": "8s", "do": "disk-slow", "node": "n2", "fsync": "5ms", "for": "20s"}'
holds "a pause is not blamed on a disk fault that overlaps it" says_like 'n2 had been blocked from [0-9.]+ s to 13.000 s\.'

explain etcd-3.5 '{"at": "10s", "do": "delay", "from": "n1", "to": "n2", "add": "3s", "for": "5s"},
 {"at": "10.05s", "do": "disk-slow", "node": "n2", "fsync": "5ms", "for": "9s"}, {"at": "10.1s", "do": "transfer", "to": "n2"}' -v
tells "a leadership transfer fails" "began to transfer leadership to n2"
holds "  and is not blamed on a harmless disk fault that overlaps it" lacks "could not take over because of the disk"

explain etcd-3.5 '{"at": "15s", "do": "crash", "node": "n2", "for": "1s"},
 {"at": "18s", "do": "crash", "node": "n3", "for": "10s"}, {"at": "42s", "do": "wipe", "node": "n2"}' -v \
    --set cluster.startup=10s --set 'timeline[0].at=10.001s'
tells "a node that panics later was simply down while it restarted" "n2 was down. n3 was down"

expect "a leader stops committing while both nodes have slow disks" 0 \
    "$program" explain -v tests/cli/schedules/slow-disks-idle-follower.json --runs 1 --jobs 1
holds "  and a follower without a pending write is not said to wait for its disk" says "n2 stopped committing although it was still the leader."

plan names '{"duration": "10s", "cluster": {"nodes": ["storage-server-alpha", "storage-server-beta", "storage-server-gamma"]},
 "timeline": [{"at": "5s", "do": "crash", "node": "leader"}]}'
"$program" explain "$folder/names.json" --runs 1 --jobs 1 >"$folder/out"
holds "the table of campaigns has whole names" says_like ' s storage-server-(alpha|beta|gamma) term '
holds "  in 80 columns" fits <(sed -n '/^CAMPAIGNS/,/^$/p' "$folder/out")

explain etcd-3.5 '{"at": "10s", "do": "crash", "node": "n1"}'
tells "an ordinary failover names its fault's line, although no cause is printed" "n1 crashed (line 2)."

explain etcd-3.5 '{"at": "1s", "do": "heal"}' --set 'timeline=[{"at": "1ms", "do": "campaign", "node": "n1"},
 {"at": "10s", "do": "crash", "node": "n1"}]'
tells "an entry from --set is named by its position" "n1 crashed (timeline[1])."

plan restart '{"seed": 48, "duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "kraft-4.3"}},
 "network": {"latency": "2ms", "transport": "tcp"}, "disk": {"fsync": {"uniform": ["1ms", "4ms"]}}, "clients": [{"propose": {"every": "250ms"}}],
 "timeline": [{"at": "8186ms", "do": "slow", "node": "n2", "add": "431ms"},
  {"at": "6187ms", "do": "slow", "node": "n3", "add": "2832ms", "for": "3278ms"}, {"at": "7709ms", "do": "restart", "node": "n2"}]}'
"$program" explain "$folder/restart.json" --runs 1 --jobs 1 >"$folder/out"
tells "a follower's restart is named, although the outage is charged to another follower" "lost its quorum when n2 was restarted"

plan rejoin '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.4"}},
 "network": {"transport": "tcp", "latency": {"uniform": ["1ms", "3ms"]}}, "disk": {"fsync": {"uniform": ["1ms", "4ms"]}},
 "clients": [{"propose": {"every": "100ms"}, "timeout": "2s"}], "timeline": [{"at": "5s", "do": "isolate", "node": "follower", "for": "10s"}]}'
"$program" explain "$folder/rejoin.json" --runs 1 --jobs 1 >"$folder/out"
tells "a term that began before the outage counts with the reason that the table gives" \
    "n1 term 2 1 of 3 a newer term overtook the candidate" "3 elections failed, one of them because"
holds "  and the election is not timed from a campaign that began earlier" lacks "after the first campaign began"
