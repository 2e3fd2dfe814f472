# Tests that the statements on one page agree with each other.
. tests/cli/lib/claims.sh

# Plots a scenario, and leaves the JSON of its page in out.
facts_of()
{
    rm -rf "$folder/run"
    "$program" plot "$@" --out "$folder/run" >/dev/null 2>&1
    python3 - "$folder"/run/*.html >"$folder/out" <<'END'
import base64, re, sys, zlib
packed = re.search(r'id="data">(.*?)</script>', open(sys.argv[1]).read(), re.S)[1]
print(zlib.decompress(base64.b64decode(packed)).partition(b"\n")[0].decode())
END
}
# Writes a page, and leaves its text in out. Arguments: folder, command ...
page()
{
    "$program" "${@:2}" --jobs 1 --out "$folder/$1" >/dev/null 2>&1
    sed 's/<[^>]*>/ /g; s/\xc2\xa0/ /g' "$folder/$1/index.html" >"$folder/out"
}

facts_of scenarios/reported/snapshot-starves-heartbeats.json
holds "a stall under one leader is not called a failover" json_has '.keptLeaders and (.judged | startswith("the longest outage took"))'
facts_of scenarios/votes-wait-for-disk.json
holds "slow disks are not called a lost connection" json_has '.outages[1].parts[0][0] == "until a majority can vote"'
facts_of scenarios/elector/elector-operator-forces-election.json
holds "the wait for an operator is not called a commit" json_has '[.outages[].parts[][0]] | any(. == "until a leader is elected")'
facts_of scenarios/random-snapshots.json
holds "the head explains a run that outlasts its duration" json_has '.head | tostring | contains("25 s, extended to")'
holds "  and quotes no shorter wait than the one that never ended" json_has '.head | tostring | contains("not served") | not'
holds "  and a note names a random fault in words" json_has '.notes[0].text | startswith("The random disk-stall changed nothing")'
facts_of scenarios/members-change-unsettled.json
holds "a trigger is given in words" json_has '.head | tostring | contains("after election number 2")'
"$program" new --preset etcd-3.4 --nodes 3 --fault one-way >"$folder/churn.json"
facts_of "$folder/churn.json" --seed 4 --set objectives=null
holds "term churn is not marked from the first election" json_has '(.focus.words | contains("term churn")) and .focus.at >= .faults[0].at'

"$program" sweep scenarios/reported/busy-database.json --runs 2 --jobs 1 >"$folder/out"
holds "a pass with many short outages gives their share of the time" judged PASS "short enough to pass, but there was no leader"

page matrix report scenarios/removed-node-returns.json --matrix cluster.raft.election_tick=10,40 --runs 10
tells "a best row with harm says how it was judged" "Best: 10, judged by failover"
holds "  and the row with the least harm is not called the worst" lacks -E "Worst:|The result that the verdict names"

page pair compare scenarios/library/node-down-with-snapshots.json --set network.loss=3% --runs 20
holds "a comparison has one table of changes" test "$(grep -c "Change in " "$folder/out")" = 1
page cold compare scenarios/high-latency.json --set cluster.raft.election_ticks=20 --runs 2
tells "leaders that were deposed before they served are no failovers" "no leader was lost after it began to serve" "deposed a healthy leader"

"$program" compare --preset kraft-3.9 --nodes 3 --nodes 5 --only hung-disk,crash --runs 1 --jobs 1 >"$folder/out"
tells "the verdict on designs names a fault that stops them all" "No design survives \"broker's disk hangs\"."
