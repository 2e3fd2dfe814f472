# Tests the overview page that `test --out` writes, and the same table in the other formats.
. tests/cli/lib/claims.sh

mkdir "$folder/suite"
# Writes a scenario with a leader crash into the suite folder. Arguments: name, additional JSON keys.
write_scenario()
{
    plan "suite/$1" '{"name": "'"$1"'", "duration": "12s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
        "timeline": [{"at": "5s", "do": "crash", "node": "leader"}], '"$2"'}'
}
write_scenario good '"sweep": {"seeds": "1..50"}'
write_scenario limit '"sweep": {"seeds": "1..50", "expect": {"failover.total_ms.max": "<= 1s"}}'
write_scenario slower '"disk": {"fsync": "1ms"}'
"$program" baseline save "$folder"/suite/{good,slower}.json --runs 30 >"$folder/out"
write_scenario slower '"disk": {"fsync": "100ms"}'
write_scenario '=<b>' '"seed": 2'
plan suite/wrong '{"nodes": 3}'

expect "a suite as JSON has its exit status" 2 "$program" test "$folder/suite" --format json --out "$folder/page" \
    --skip standard-faults --summary "$folder/summary.md"
without_folders() { sed 's|[^" ]*/||g' "$1"; }
holds "  and equals the file beside the page" cmp <(without_folders "$folder/out") <(without_folders "$folder/page/results.json")
holds "  which does not reveal the user's folders" test "$(cat "$folder"/page/results.{json,csv} | grep -cF "$folder/")" = 0
env -C "$folder" "$(realpath "$program")" test "$(realpath "$folder")/suite/wrong.json" --out near >"$folder/near.txt" 2>&1
holds "  but keeps the path below the current folder" grep -qF '"suite/wrong.json"' "$folder/near/results.json"
env -C "$folder" "$(realpath "$program")" test "$(realpath "$folder")//suite/wrong.json" --out near >"$folder/near.txt" 2>&1
holds "  also if a slash is doubled" grep -qF '"suite/wrong.json"' "$folder/near/results.json"
cp "$folder/suite/wrong.json" "$folder/=wrong.json"
env -C "$folder" "$(realpath "$program")" test "$(realpath "$folder")/=wrong.json" --out near >"$folder/near.txt" 2>&1
holds "  and no name becomes a spreadsheet formula" grep -q '^/=wrong.json,' "$folder/near/results.csv"
"$program" sweep "$folder/suite/limit.json" --format json >"$folder/sweep.json"
"$program" sweep "$folder/suite/limit.json" --format csv >"$folder/sweep.csv"
# Checks a Python condition. The variable `page` holds the contents of results.json, and `rows` maps each scenario's
# name to its row in that file. Arguments: test name, condition.
check_results()
{
    holds "$1" python3 -c "
import csv, json, os
page = json.load(open('$folder/page/results.json'))
rows = {os.path.basename(row['file'])[:-5]: row for row in page['rows']}
assert $2, page"
}
check_results "failures come first" "list(rows)[:3] == ['wrong', 'limit', 'slower'] and (page['failed'], page['light']) == (3, 'red')"
check_results "each row has its change against the baseline" \
    "[rows[name]['change'] for name in ('slower', 'good', 'limit')] == ['worse', 'identical', None] and 'rises from' in rows['slower']['details']"
check_results "its figures are those of a sweep" \
    "all(rows['limit']['failover'][key] == json.load(open('$folder/sweep.json'))['results']['failover']['causes'][0][key] for key in ('p50_ms', 'p50_interval'))"
check_results "a failure links to its worst seed" "rows['limit']['picture'].endswith('-seed%s.html' % max(csv.DictReader(open('$folder/sweep.csv')),
    key=lambda run: float(run['failover.total_ms.max']))['seed'])"
check_results "  whose picture is there" "all(os.path.exists('$folder/page/' + rows[name]['picture']) for name in ('limit', 'slower'))"
check_results "  and what passed has none" "rows['good']['picture'] is None"
holds "a name stays text on the page" test "$(grep -c '=<b>' "$folder/page/index.html")" = 0
holds "the page names no other host, except in the namespaces of SVG" \
    test "$(sed 's/xmlns[:a-z]*="[^"]*"//g' "$folder/page/index.html" | grep -c 'https\?://')" = 0
holds "Markdown has the same rows" grep -q '^| slower | FAIL | worse | ' "$folder/summary.md"

holds "the page mentions its links" grep -q "underlined verdict" "$folder/page/index.html"
expect "too few runs" 6 "$program" test scenarios/leader-crash.json --runs 3 --format json --out "$folder/few"
holds "  are not called a failure" jq -e '.judgement | .word == "UNDECIDED" and (.reason | test("p99 .* needs 368 runs"))' "$folder/out"
holds "  and a page without links mentions none" test "$(grep -c "underlined verdict" "$folder/few/index.html")" = 0

expect "the CSV" 2 "$program" test "$folder/suite" --skip standard-faults --format csv
holds "  has a row for each scenario" test "$(wc -l <"$folder/out")" = 6
holds "  and no formula" said "^'=<b>,passed,green,"
expect "the table for a terminal" 0 "$program" test "$folder/suite/good.json" --format table
holds "  has intervals below its figures" says_like "good PASS 1\.[0-9]+ s .* identical 1\.[0-9]+-1\.[0-9]+ "
holds "  in 80 columns" fits
expect "a folder that cannot be made is known before the runs" 74 "$program" test "$folder/suite" --out "$folder/suite/good.json/x"
holds "  so nothing is printed" test ! -s "$folder/out"
