# Tests that the cells of every mode's table agree with their runs, their CSV and their JUnit cases.
. tests/cli/lib/claims.sh

holds "on a random table of each mode" python3 -B tests/drawn/cells_law.py "$program" "$folder" 1 12
beyond_sample && holds "and on 188 more" python3 -B tests/drawn/cells_law.py "$program" "$folder" 13 200

"$program" report scenarios/leader-crash.json --matrix network.loss=30%,35% --runs 12 --jobs 1 --out "$folder/loss" --format json \
    >"$folder/out" 2>"$folder/err"
worst=$("$program" sweep scenarios/leader-crash.json --set network.loss=30% --runs 12 --jobs 1 --format csv 2>/dev/null | python3 -c '
import csv, sys
failed = [row for row in csv.DictReader(sys.stdin) if row["verdict"] == "expectation"]
worst = max(failed, key=lambda row: float(row["outage.longest_ms"]))
assert worst is not failed[0]
print(worst["seed"])')
holds "a row that fails its checks opens the failed run with the longest outage" test -s "$folder/loss/runs/side-A-seed$worst.html"
holds "a chart of one cause says so" grep -q "It counts only failovers with the cause" "$folder/loss/index.html"

"$program" sweep scenarios/leader-crash.json --runs 2 --store "$folder/part.db" >/dev/null 2>&1
"$program" merge "$folder/part.db" --store "$folder/joined.db" --junit "$folder/none/j.xml" >/dev/null 2>&1
holds "merge checks its outputs before it joins anything" test $? -ne 0 -a ! -e "$folder/joined.db"
