# Runs that end before their duration, and the starter scenario that relies on it.
. tests/cli/lib/claims.sh

"$program" new --preset etcd-3.5 >"$folder/new.json"
# lasts FROM TO FLAG...: each of 5 runs of the starter lasts between so many seconds.
lasts()
{
    rm -f "$folder/runs.db"
    "$program" sweep "$folder/new.json" --runs 5 --jobs 1 --store "$folder/runs.db" "${@:3}" >"$folder/out"
    [ "$(sqlite3 "$folder/runs.db" "SELECT count(*) FROM run WHERE simulated_ms BETWEEN $1 * 1000 AND $2 * 1000")" = 5 ]
}
holds "the starter ends one timeout after the old leader's return" lasts 3.2 4.6
holds "and passes" said "^5 runs   5 safe   5 live   0 undecided   0 missed"
holds "a fault that is added to it is waited for, with its end" \
    lasts 10.9 10.9 --set 'timeline[2]={"at": "8s", "do": "isolate", "node": "follower", "for": "1s"}'
holds "and so is a window" lasts 7 7 --set 'windows.late=["6s", "7s"]'
short=(--set duration=6s --set 'expect={}')
holds "a fault without an end keeps the run going" \
    lasts 6 6 "${short[@]}" --set 'timeline[2]={"at": "3s", "do": "crash", "node": "follower"}'
holds "so does chaos" lasts 6 6 "${short[@]}" --set 'chaos=[{"every": "5s", "do": "restart", "node": "follower"}]'
holds "a run without actions has nothing to recover from" lasts 6 6 "${short[@]}" --set 'timeline=[]'
holds "longer timeouts make the run longer" lasts 6 20 --set cluster.raft.tick=400ms
holds "and do not fail it" said "0 undecided   0 missed"
holds "two nodes wait for the old leader's return" lasts 8 12 --set cluster.nodes=2
refused "an unknown word" 'expected "failover"' run "$folder/new.json" --set until=elected
refused "no time to recover" "more than 0s" run "$folder/new.json" --set until.recovered=0s
