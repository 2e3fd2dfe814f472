# Tests that the table of reruns shows what a single figure would hide.
. tests/cli/lib/claims.sh

explain() { "$program" explain "tests/cli/$1.json" --jobs 1 "${@:2}" >"$folder/out"; }

explain incidents/lost-records --runs 3
holds "the usual cure of lost records comes first, although clients wait a little longer" \
    advised_first "acks = all" "replication factor 3" "Harm left: long time without service" "| 0/0 6"
holds "  and a wait that only changes its name is no new harm" eval '! advised "acks = all" "replication factor 3" "New harm"'
holds "half of that cure says what it costs" advised "acks = all for the producer) Worse: longest wait and failed requests"
holds "a setting is a cause" blamed "isolation of b1" "producers that wait only for the leader"
holds "a cause has a row with its flag" advised "Without the network isolation" "timeline[0].skip=true"
holds "rows from few runs say so" says "The rows rest on only 4 runs"
holds "no figure interrupts a row's text" says "median of seeds 7..9" "- Give each partition more replicas (replication factor 3) 102/10"
holds "the table fits 80 columns" fits

explain incidents/two-of-three --runs 2
holds "half a cure says what remains, and a wait without an end has no length" \
    advised "Run 5 controllers instead of 3 Harm left: clients not served" "no end/no end"

explain incidents/backlog --runs 2
holds "an earlier outage is no cause of a backlog" eval 'blamed "disk slowdown" && lacks "Without the full disk"'
holds "  and the cause's remedy is on its row" advised "Without the disk slowdown" "Remedy: use faster"
holds "  and a longer session timeout does not end the backlog" lacks "Lengthen the session timeout"

explain incidents/not-split --runs 2 --format json
holds "a longer client timeout only hides the failures, and comes last" \
    reruns_have 'changes[-1] | (.text | contains("request timeout")) and (warnings | index("hides"))'
holds "failed requests leave out the cold start" reruns_have 'without[0].this_seed | .failed == 0'

explain schedules/fix-lengthens-run --runs 3 --format json
holds "a change that lowers a share only by lengthening the run is no row" \
    reruns_have '[change("one step at a time") | select(.is_pair | not)] == []'

# This leader answers only the newest of the reads that it confirms together.
sed 's/node->host->answer_read(node->sim, node->reads\[done\]/if (done + 1 == node->read_count) &/' examples/own-raft/minimal.c >"$folder/batch.c"
cc -shared -fPIC -Iexamples/own-raft -o "$folder/batch.so" "$folder/batch.c"
explain incidents/stray --backend "$folder/batch.so" --seed 5 --runs 8
holds "a fault long before a lost read is no cause" eval 'says "also occurs without the faults" && lacks -i "cause:"'
explain incidents/stray --backend "$folder/batch.so" --seed 5 --runs 2 --set duration=2s --set timeline=null \
    --set 'clients=[{"read": {"every": {"exponential": "5ms"}, "from": "1s", "until": "1500ms", "ask": "any"}, "timeout": "300ms"}]'
holds "reads that still wait at the end are not cured" eval 'says "No change that raftsim tried" && lacks "request timeout"'

"$program" explain scenarios/split-vote.json --jobs 1 >"$folder/out"
holds "timers that only make the crash miss the leader are no row" eval 'advised pre-vote && lacks -E "same timers|Halve"'
holds "a run that passes is measured by what its verdict names" says_like "failover took 298 ms.*longest failover - As written 298/"

explain incidents/early-bystander --runs 3
holds "a harmless fault before the first leader hides no cure" advised "Lengthen the election timeout" "| 1/1"

explain incidents/stall-and-restart --runs 2
holds "stable addresses are no remedy if the restart is the problem" lacks "stable addresses"
holds "a stalled state machine hides no cure of a missed objective" advised "the election timeout"

explain incidents/two-stalls --runs 2
holds "a fault that only changes the number of stalls is no cause of the longest" \
    eval 'blamed "stall on n1" && ! blamed "link failure" && says "longest stall"'

explain incidents/stall-after-power-loss --runs 2
holds "a fault with a problem of its own is not enough alone" eval 'blamed "disk stall" && lacks "enough alone"'

beyond_sample || exit 0

explain incidents/wiped-controller --runs 2
holds "a procedure that also moves the controller names no cause" eval 'advised "Remove a member" && blamed "disk wipe" && ! blamed "votes again"'

explain incidents/stopped-follower --runs 2
holds "a cause that leaves the wait as it is says what it does end" advised "Without the shutdown" "Ends the harm, but does not cut the longest wait"

explain incidents/two-slow-disks --runs 2
holds "a slower request outside a backlog does not decide its cause" eval 'blamed "(line 8)" && ! blamed "(line 6)"'

explain incidents/slow-and-lossy --runs 2 --format json
holds "more voters that depose a slow leader say so" reruns_have 'any(change("Run 5 voters"); noted("extra change of leader"))'

explain incidents/moved-leader --runs 2 --format json
holds "fewer failed requests are no new harm" reruns_have 'any(change("Halve the election"); (.is_pair | not) and (noted("New harm") | not))'

explain incidents/wiped-follower --runs 4 --format json
holds "a row that loses records only on other seeds says on how many" \
    reruns_have 'any(changes[]; .this_seed.lost == 0 and .median.lost == 0 and noted("data lost in 2 of 5 runs"))'
holds "at most three changes are shown, besides the causes" reruns_have '[changes[] | select(.shown and (.is_cause | not))] | length <= 3'

explain incidents/slow-leader --runs 2 --format json
holds "a reaction that only changes the kind of outage is no row" reruns_have '[change("Move leadership") | select(.is_pair | not)] == []'

explain incidents/spare-controllers --runs 8
holds "more controllers get no credit for a crash that then misses the replicas" eval 'advised "replication factor 4" && ! advised "5 controllers"'

explain incidents/slow-vault --runs 3
holds "a limit that half the timeout misses gets a shorter one" advised "performance_multiplier = 1"

explain incidents/slow-broker --format json
holds "a reaction that helps less if done late is a row, with a note" \
    reruns_have 'any(change("with SIGTERM"); .shown and (.is_pair | not) and .this_seed.wait_ms < 11000 and noted("done late"))'
holds "a reaction that loses records comes last" reruns_have 'changes[-1] | .this_seed.lost > 0 and (warnings | index("risk"))'

explain incidents/two-replicas --format json
holds "a third replica comes before a lower minimum ISR size, which is a risk" reruns_have '
    (changes[0].text | contains("replication factor 3")) and (changes[-1] | (.text | contains("fewer in-sync")) and noted("Risk"))'

explain incidents/bystander --format json
holds "a follower's earlier fault is no cause" reruns_have 'without[0] | .entry == "timeline[0]" and (.is_cause or .shown | not)'

explain incidents/random-stall
holds "a fault on a random node is a cause, although it misses the leader on most other seeds" blamed "disk stall on n4"

explain incidents/lossy-leader --format json
holds "faster heartbeats are not offered without their cost" reruns_have 'all(change("heartbeats twice"); warnings != [])'

explain incidents/dead-member --format json
holds "a change that only cuts the failed requests is a row" reruns_have 'change("one server") | .this_seed.failed < 20'

explain schedules/lucky-seed --format json
holds "a change that ends the problem only on some seeds says so" \
    reruns_have 'all(changes[] | select(.this_seed.measure == 0 and .median.measure > 0); warnings | index("remains"))'

explain incidents/lucky-setting --format json
holds "a setting whose gain shrinks on more seeds is a row, but no cause" \
    reruns_have 'change("pre-vote") | select(.is_pair | not) | .is_cause | not'
