# Tests that written pages agree with their CSV and their runs, lead with what decided, and can be shared.
. tests/cli/lib/claims.sh

crash=scenarios/leader-crash.json
write() { "$(realpath "$program")" "${@:2}" --jobs 1 --out "$folder/$1"; } # folder, command ...
agrees() { python3 -B tests/cli/lib/page_tables.py "$1" "$folder/$2"; } # kind of check, folder
has() { grep -qF -- "$2" "$folder/$1"; }                               # file, words
has_not() { [ -s "$folder/$1" ] && ! has "$@"; }
first_chart_is() { grep -m1 -o 'href="\./[^"]*svg"' "$folder/$1/index.html" | grep -qF -- "$2"; }
hides_paths() { ! grep -qrF --include='*.html' --include='*.svg' --include='results.*' -e "$folder/" -e "$(realpath "$program")" "$folder/$1"; }
# Arguments: kind of check, folder.
check_page()
{
    holds "  its tables agree with its CSV and with the runs that it links" agrees "$1" "$2"
    holds "  a copy of its folder has no dead link" agrees links "$2"
    holds "  it does not reveal the user's folders" hides_paths "$2"
    holds "  it explains its terms" has "$2/index.html" "<dt>failover</dt>"
}

# ---- a report ----

jq '.name = "=SUM(1,\"2\")" | del(.sweep)' $crash >"$folder/formula.json"
expect "report writes a page" 0 write one report "$folder/formula.json" --runs 20
check_page report one
holds "  a name that looks like a formula stays text in the CSV" has one/results.csv "\"'=SUM(1,\"\"2\"\")\",failover_ms,20,"
holds "  a percentile that no row has gets no column" has_not one/index.html ">p99.9<"
holds "  a chart names the system" has one/distribution.svg "etcd-3.5"
echo mine >"$folder/one/results.csv"
expect "a report does not replace the user's results.csv" 2 write one report "$folder/formula.json" --runs 20
holds "  which stays as it was" has one/results.csv mine

# ---- a study ----

jq '.sweep.expect = {"failover[crash].total_ms.max": "<= 1700ms"}' $crash >"$folder/checked.json"
expect "a study whose second row fails a check writes a page" 0 \
    write study report "$folder/checked.json" --matrix network.rtt=2ms,200ms --runs 8
check_page rows study
holds "  its first chart is of that check" first_chart_is study leader-crash-check-1.svg
holds "  and draws the limit" has study/leader-crash-check-1.dat '"limit <= 1700ms"'
rings() { sed -n '/fails the check/,/^$/p' "$folder/study/leader-crash-check-1.dat" | grep '^[0-9]' | cut -d' ' -f1; }
holds "  and marks only the row that fails" test "$(rings)" = 200
holds "  the line of the median has no mark" has_not study/leader-crash.dat "has a "
holds "  the summary begins with the check" has study/index.html "<p>At 200ms, the check failover[crash].total_ms.max"
holds "  it gives its command" has study/index.html "report checked.json --matrix network.rtt=2ms,200ms --runs 8</code>"

# ---- a comparison ----

expect "a comparison writes a page" 0 write pair compare "$folder/formula.json" --set network.rtt=60ms --runs 40
check_page compare pair

# ---- a test of scenarios ----

expect "test writes a page for two scenarios" 1 \
    write suite test "$folder/formula.json" scenarios/split-vote.json --objective 'failover_ms<=800ms' --runs 5
check_page rows suite

if beyond_sample; then
    expect "a comparison whose tail changes writes a page" 0 write tail compare $crash --set cluster.raft.pre_vote=false --runs 1000
    check_page compare tail
    expect "so does a study of named values" 0 write named compare "$folder/checked.json" \
        --set network.rtt=200ms --matrix cluster.raft.preset=etcd-3.5,etcd-3.6 --runs 8
    check_page rows named
    holds "  whose chart of the check has the limit too" has named/leader-crash-compared-check-1.svg "1700ms"
    write files compare "$folder/checked.json" --with="$folder/formula.json" --runs 8 >/dev/null
    holds "a comparison of two files names the second without its folder" has files/index.html "B: formula.json"
    holds "  and reveals no other folder" hides_paths files
    expect "Kafka's standard faults warn" 0 "$program" test --preset kraft-4.1 --only crash,one-way,full-restart --runs 2 --jobs 1
    tells "  and count each row with a warning" "has a warning under 2 of 3 faults (1 as expected)"
    expect "a comparison on Kafka writes a page" 0 write brokers compare scenarios/kraft-zone-lost.json --set disk.fsync=9ms --runs 10
    holds "  whose tables agree with its CSV" agrees changes brokers
    "$program" new --preset kraft-4.3 --zones 3 --fault zone >"$folder/zone.json"
    expect "a report on Kafka passes" 0 write kafka report "$folder/zone.json" --runs 3
    holds "  but says that its clients waited far longer than the failover" has kafka/index.html "much longer than any failover"
    expect "a report on a broker's crash passes" 0 write broker report scenarios/kraft-broker-crash.json --runs 4
    holds "  without that remark" has_not broker/index.html "much longer than any failover"
    check_page report broker
    expect "the standard faults write a page" 0 write faults test --preset etcd-3.6 --only crash,loss --runs 2
    holds "  a copy of its folder has no dead link" agrees links faults
    holds "  it gives its command" has faults/index.html "test --preset etcd-3.6 --only crash,loss --runs 2</code>"
    expect "so do designs" 0 write designs compare --preset etcd-3.6 --nodes 3 --nodes 5 --only crash --runs 2
    holds "  a copy of its folder has no dead link" agrees links designs
fi

# ---- tune ----

expect "tune writes a page" 0 write tuned tune "$folder/formula.json" --runs 10 --budget 20ms
check_page tune tuned
