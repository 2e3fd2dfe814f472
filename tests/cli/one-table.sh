# Tests that `test`, `compare --preset` and `baseline check` offer the same outputs, and that these agree.
. tests/cli/lib/claims.sh

crash='"timeline": [{"at": "4s", "do": "crash", "node": "leader"}]'
for name in one two three; do
    plan $name '{"duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}}, '"$crash"', "sweep": {"seeds": "1..20"}}'
done
"$program" baseline save "$folder"/{one,two,three}.json --metric availability >"$folder/out"
sed -i 's/"etcd-3.5"/&, "election_ticks": 20/' "$folder/two.json"
echo 'election-timeout: 1000' >"$folder/old.yaml"
echo 'election-timeout: 2000' >"$folder/new.yaml"

# Arguments: the number of failed cases, and the command.
check_outputs()
{
    local failures=$1
    shift
    expect "$1 fails" 1 "$program" "$@" --junit "$folder/j.xml" --summary "$folder/s.md" --color always
    holds "  in colour" grep -q $'^\033.*FAIL' "$folder/out"
    holds "  and so does JUnit" grep -q "failures=\"$failures\" errors=\"0\"" "$folder/j.xml"
    sed '/^<details>/,$d' "$folder/s.md" >"$folder/screen"
    holds "  its summary fits on a screen" test "$(wc -l <"$folder/screen")" -le 24 -a "$(wc -w <"$folder/screen")" -le 250
    holds "  lists only the rows that changed" test "$(grep -c '^| .* | \(PASS\|WARN\|FAIL\) | ' "$folder/screen")" -eq "$failures"
    holds "  and folds the rest once" test "$(grep -c '<details>' "$folder/s.md")" -eq 1
}
check_outputs 1 test "$folder"/{one,two,three}.json --skip standard-faults
check_outputs 1 baseline check "$folder"/{one,two,three}.json
preset=(compare --preset etcd --nodes 3 --settings "$folder/old.yaml" --settings "$folder/new.yaml" --only crash --runs 20)
check_outputs 1 "${preset[@]}"

expect "baseline check prints CSV" 1 "$program" baseline check "$folder"/{one,two}.json --format csv
tells "  with a row for each scenario" "one.json,PASS,0," "two.json,FAIL,1,"
expect "compare --preset prints CSV" 1 "$program" "${preset[@]}" --format csv
holds "  with a row for each side" test "$(grep -c '^crash,.*,[AB].$' "$folder/out")" -eq 2
PATH=/nowhere "$program" test --preset etcd --only crash --runs 2 --format csv --out "$folder/page" >"$folder/out" 2>"$folder/err"
holds "a page has the CSV that test --preset prints" cmp "$folder/out" "$folder/page/results.csv"

plan long '{"duration": "100s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}}, '"$crash"'}'
expect "the tolerance of availability is a share of the unavailable time" 1 \
    "$program" compare "$folder/long.json" --strict --metric availability --set cluster.raft.election_ticks=20 --runs 20

plan stuck '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "raft-rs", "election_ticks": 10}},
  "disk": {"fsync": "2.5s"}, "expected_harms": ["no-leader", "term-churn"], "sweep": {"seeds": "1..3"}}'
expect "a scenario may expect its harms" 0 "$program" test "$folder/stuck.json" --format json
holds "  and then has no warning" json_has '.judgement.word == "PASS" and .light == "green"'
"$program" baseline save "$folder/stuck.json" >"$folder/out"
expect "  and passes its baseline" 0 "$program" baseline check "$folder/stuck.json"
holds "  without one too" judged PASS identical
if beyond_sample; then
    expect "a cluster that never works passes with another timeout" 0 "$program" test "$folder/stuck.json" --set election_tick=12
    tells "  and the warning says why no fault tested that" "both stay down under the standard faults"
fi

printf '%s\n' process.roles=controller controller.quorum.voters=1@k1:9093,2@k2:9093,3@k3:9093 default.replication.factor=3 \
    min.insync.replicas=2 controller.quorum.{election.timeout.ms=60000,fetch.timeout.ms=180000} >"$folder/slow.properties"
expect "a row is judged from its fault on" 0 \
    "$program" test --preset kraft --brokers 3 --settings "$folder/slow.properties" --only crash --runs 1 --format json
holds "  whatever the first election took" json_has '.rows[0].verdict == "survived"'

# ---- what the table and its delivery decide ----

mkdir "$folder/ten" "$folder/bin"
for i in {0..9}; do
    plan "ten/$i" '{"duration": "3s", "cluster": {"nodes": 3}, "expect": {"leaders.count": "== 9"}}'
done
expect "ten scenarios fail" 1 "$program" test "$folder/ten" --summary "$folder/s.md"
sed '/^<details>/,$d' "$folder/s.md" >"$folder/out"
holds "  and the summary lists eight of them" test "$(grep -c '^| .* | FAIL | ' "$folder/out")" -eq 8
tells "  and counts the others" "2 more rows are under Details"

plan disk "$(jq '.disk.fsync = "150ms"' "$folder/one.json")"
"$program" baseline save "$folder/disk.json" >"$folder/out"
sed -i 's/150ms/1ms/' "$folder/disk.json"
expect "a scenario improves" 0 "$program" baseline check "$folder"/{one,disk}.json --summary "$folder/s.md"
holds "  and the summary has its row, although it passed" grep -q '^| .*disk.json | PASS | ' "$folder/s.md"

PATH=/nowhere "$program" report "$folder/one.json" --runs 3 --objective data.lost==0 --out "$folder/tie" >"$folder/out" 2>&1
holds "an objective that all runs meet alike names no worst run" grep -q "explains the longest outage" "$folder/tie/index.html"

"$program" sweep "$folder/one.json" --runs 2 --color always --out "$folder/coloured.txt" >"$folder/out" 2>&1
holds "--color always also applies to a file" grep -q $'^\033' "$folder/coloured.txt"

printf '#!/bin/sh\nexit 3\n' >"$folder/bin/gnuplot"
chmod +x "$folder/bin/gnuplot"
expect "a comparison whose page cannot be drawn exits 74" 74 \
    env PATH="$folder/bin" "$program" compare "$folder/one.json" --set network.loss=1% --runs 3 --out "$folder/undrawn"
