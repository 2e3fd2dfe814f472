# Which settings explain and tune may advise.
. tests/cli/lib/claims.sh

says() { tr -s ' \n' ' ' <"$folder/out" | grep -qF -- "$1"; }
lacks() { [ -s "$folder/out" ] && ! says "$1"; }

grep '^etcd[123]  |' docs/logs.md >"$folder/etcd.log"
night=$folder/night.json
expect "diagnose writes a scenario" 0 "$program" diagnose "$folder/etcd.log" --scenario "$night"
holds "whose members talk over tcp" grep -q '"transport": "tcp"' "$night"
expect "explain takes it" 0 "$program" explain "$night"
holds "and advises pre-vote" says "--set cluster.raft.pre_vote=true"
holds "but tries no shorter timeout on its invented delays" lacks "election_ticks=5"
holds "and says so" says "not tried Shorter timeouts. The delays of this scenario are invented"
expect "explain takes it with measured delays" 0 "$program" explain "$night" --set invented_delays=false
holds "and then advises the shorter timeout" says "--set cluster.raft.election_ticks=5"

tune() { "$program" tune "$night" --runs 200 --budget 20ms "$@"; }
expect "tune takes invented delays" 0 tune
holds "and keeps the timeout" said "^KEEP"
holds "without vouching for it" says "cannot show that a timeout suits the real cluster"
expect "tune takes measured delays" 0 tune --set invented_delays=false
holds "and then recommends another timeout" said "^RECOMMENDED"

expect "the crash of a broker is explained" 0 "$program" explain kraft-broker-crash --seeds 5
holds "with a shorter session as advice" says "elector.timeout="
expect "it is explained on invented delays" 0 "$program" explain kraft-broker-crash --seeds 5 --set invented_delays=true
holds "without that advice" lacks "elector.timeout="

same_advice() # scenario: with one worker and with five
{
    "$program" explain "$1" --seeds 8 --format json --jobs 1 >"$folder/one" &&
        "$program" explain "$1" --seeds 8 --format json --jobs 5 >"$folder/five" &&
        grep -q 'median_before_ms\|cured' "$folder/one" && cmp "$folder/one" "$folder/five"
}
holds "advice on an outage does not depend on --jobs" same_advice split-vote
holds "nor does advice on partitions" same_advice kraft-broker-crash
holds "nor advice on a broken safety rule, whose trials stop early" same_advice i6-persist-after-send
refused "explain needs a worker" "--jobs" explain split-vote --jobs 0
