# Tests the headline of a parameter study (`report --matrix`). It must name the metric by which the parameter's values
# are ranked, such as the client wait. It must also name the values at which that metric changes, and any trade-off.
. tests/cli/lib/claims.sh

# Runs `report` without gnuplot, to save time. Arguments: those of `report`.
run_study() { PATH=/none "$program" report "$@" --out "$folder/page" >"$folder/out" 2>&1; }
# Checks a jq condition on the study's results.json. Arguments: test name, condition.
check_results() { holds "$1" jq -e "$2" "$folder/page/results.json"; }
etcd='"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "network": {"latency": "1ms"},
    "clients": [{"propose": {"every": "200ms"}}]'

plan disk "{$etcd"', "timeline": [{"at": "4s", "do": "disk-slow", "node": "leader", "fsync": "1s", "for": "10s"}]}'
run_study "$folder/disk.json" --runs 20 --matrix 'timeline[0].fsync=3200ms,50ms,400ms,1600ms'
tells "a slower disk makes clients wait longer" "Client wait rises with disk-slow fsync" "The leader survives up to 400ms."
check_results "the fastest disk is best, and JSON keeps the path" \
    '.main_result == "client_wait" and .rows[.best].keys == {"timeline[0].fsync": "50ms"}'
holds "the chart has a readable title" grep -q "client wait by disk-slow fsync" "$folder/page/disk-client_wait.gp"
run_study "$folder/disk.json" --runs 20 --matrix 'timeline[0].fsync=50ms,1600ms,3200ms' --metric terms.begun
check_results "report ranks by a named metric" '.main_result == "terms.begun" and .best == 0'
refused "a metric needs a study" "--metric needs --matrix" report "$folder/disk.json" --metric terms.begun

plan cut "{$etcd"', "timeline": [{"at": "4s", "do": "cut", "from": "others", "to": "follower", "for": "10s"}]}'
run_study "$folder/cut.json" --runs 20 --matrix cluster.raft.pre_vote=true,false --matrix cluster.raft.check_quorum=true,false
tells "removing every failover is a change" "Client wait depends on pre-vote" "The leader survives with pre-vote on." "Best: pre-vote on."
holds "switches have readable labels" lacks -E "(true|false) / "

run_study scenarios/unclean-election.json --runs 12 --matrix unclean.leader.election.enable=true,false
tells "a trade-off names both sides" "lost acknowledged data" "from on to off" "falls from 12 to 0, but longest partition outage p50 rises"
check_results "the row that loses data is not the best" '.best != 0 and .worst != 1'

run_study scenarios/split-vote.json --runs 20 --matrix 'cluster.raft.election_timeout=["150ms","155ms"],["150ms","300ms"]'
tells "a range has a readable label" "Worst: 150ms-155ms."

plan crash "{$etcd"', "timeline": [{"at": "4s", "do": "crash", "node": "leader"}]}'
run_study "$folder/crash.json" --runs 20 --set network.latency=60ms --set heartbeat-interval=10 --matrix election-timeout=100,1000,3000
tells "a trend may turn" "falls and rises with election-timeout" "at 1000 ms, then to"

"$program" new --preset etcd-3.6 --zones 3 --fault zone |
    jq 'del(.timeline[].until_repaired) | .objectives = {"client.wait_ms": "<= 500s", "failover_ms": "<= 10s"}' >"$folder/zone.json"
run_study "$folder/zone.json" --runs 12 --matrix cluster.nodes=3,4,5
check_results "harm comes before any trend" '(.judgement.reason | test("^1 of 3 rows fails.*missed failover_ms")) and (.summary | startswith("Harm with 4 nodes: "))'
tells "an objective that all rows meet has no list" "<= 500s is met in every row."
holds "strict is not named as a check" lacks -E "check \(?strict"
"$program" report "$folder/zone.json" --runs 12 --matrix cluster.nodes=3,4,5 --out "$folder/drawn" >"$folder/out" 2>&1
holds "a missed objective has the first chart" grep -q objective-2 <(grep -o '[a-z0-9_-]*\.pdf' "$folder/drawn/index.html" | head -n 1)

"$program" new --preset etcd-3.6 --fault slow-disk --client leader --client-timeout 8s >"$folder/slow.json"
run_study "$folder/slow.json" --runs 12 --matrix 'timeline[0].fsync=50ms,500ms,3s'
check_results "a harmed row is not said to survive" '.summary | contains("A leader is lost at 3s.") and (contains("leader survives") | not)'

"$program" new --preset vault --fault rolling-restart >"$folder/roll.json"
run_study "$folder/roll.json" --runs 12 --matrix performance_multiplier=1,5
check_results "no row is best if nothing changes" '.best == null and (.summary | test("[Bb]est|veto") | not)'

"$program" new --preset etcd-3.6 --fault loss >"$folder/loss.json"
run_study "$folder/loss.json" --runs 12 --matrix 'timeline[0].probability=0%,1%'
check_results "no loss does not rank below some loss" '.best == null and .worst == null'

"$program" new --preset etcd --nodes 3 --fault zone --client leader --client-timeout 7s >"$folder/masked.json"
"$program" compare "$folder/masked.json" --matrix election-timeout=500,5000 --runs 60 >"$folder/out"
holds "a slower failover is named when the client's timeout hides it" says_like ", and failover p50 rises from [0-9]+ ms to [0-9.]+ s"

plan stall "{$etcd"', "timeline": [{"at": "4s", "do": "pause", "node": "leader", "for": "1s"}]}'
"$program" compare "$folder/stall.json" --both 'clients=[]' --runs 30 --matrix 'timeline[0].for=300ms,700ms,3s' >"$folder/out"
tells "a rise in failover includes the outages that ended without an election" "p50 goes from 300 ms at 300ms"

counts_failed_rows() { judged FAIL "$1 of 3 rows" && [ "$(grep -cE '^[0-9]+ +FAIL ' "$folder/out")" = "$1" ]; }
rows=("$folder/crash.json" --runs 20 --matrix 'election-timeout=1000,2000,4000')
run_study "${rows[@]}" --set 'expect={"failover_ms": "<= 4s"}' --set 'sweep.expect={"failover_ms.p50": "<= 1500ms"}'
holds "the verdict counts the rows that the table shows as failed" counts_failed_rows 1
holds "  and a row that misses only sweep.expect is a warning" said '^2000  *WARN '
"$program" compare "${rows[@]}" --strict >"$folder/out"
holds "a gate counts its failed rows too" counts_failed_rows 2

plan two-cuts '{"duration": "70s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
    "timeline": [{"at": "10s", "do": "isolate", "node": "leader", "for": "30s"},
                 {"at": "20s", "do": "isolate", "node": "leader", "for": "30s"}]}'
run_study "$folder/two-cuts.json" --runs 20 --matrix 'timeline[0].for=15s,30s'
failover_at() { awk -v row="$1" '$1 == row && $2 == "WARN" { print $(NF - 1), $NF }' "$folder/out"; }
tells "the headline has the table's failover, the longest of each run" \
    "p50 goes from $(failover_at 15s) at 15s to $(failover_at 30s) at 30s" "Best: 15s"
