# Tests that the results files of every release open whole, and are judged like new files with the same values.
. tests/cli/lib/claims.sh

cp -r tests/released "$folder/released"
old=$folder/released
merge() { "$program" merge "$@"; }

nth=13
beyond_sample && nth=1
for store in "$old"/*/*.db; do
    merge "$store" --format json >"$folder/out" 2>"$folder/err"
    holds "${store#"$old"/} opens with all its runs" json_has ".runs == $(sqlite3 "$store" 'SELECT count(*) FROM run')"
    every_nth_row 6 || continue
    holds "  and ${store##*/} answers as a new file would, or is undecided about what it lacks" \
        python3 -B tests/cli/lib/released_results.py "$program" "$store" "$folder" $nth
done
holds "reading has changed no file" diff -r tests/released "$old"

expect "a new objective on a stored count is missed" 1 merge "$old/1.0.0/runs-10.db" --objective 'terms.begun<=1'
expect "one on lost data is met" 0 merge "$old/1.1.0/partitions-11.db" --objective 'data.lost<=0'
expect "one on a column that the file lacks is undecided" 6 merge "$old/0.9.0/partitions-9.db" --objective 'data.offline<=0'
tells "  for that reason" "the results file cannot tell"
expect "a check with too few runs is undecided in an old file too" 6 merge "$old/0.3.0/runs-3.db"
expect "the output names the version that made the runs" 0 merge "$old/1.0.0/runs-10.db"
tells "  in the head" "run by raftsim 1.0.0"
expect "  and in JSON" 0 merge "$old/1.0.0/runs-10.db" --format json
holds "  as run_by" json_has '.run_by == "1.0.0"'
plan kafka '{"duration": "2s", "cluster": {"nodes": 3, "raft": {"preset": "kraft"}}, "topics": [{"name": "t", "partitions": 1}]}'
"$program" sweep "$folder/kafka.json" --runs 1 --store "$folder/kafka.db" >/dev/null && as_release "$folder/kafka.db" 0.4.1
merge "$folder/kafka.db" >"$folder/out"
tells "a Kafka preset has the elector that its release gave it" "corrected Chronik elector"

cp "$old/1.1.0/power-11.db" "$folder/excused.db"
sqlite3 "$folder/excused.db" "UPDATE run SET excused_harms = 'requests-failed' WHERE seed <= 2"
expect "runs with excused harms still pass" 0 merge "$folder/excused.db" --store "$folder/expected.db"
expect "  also after a merge" 0 merge "$folder/expected.db" --format json
holds "  and those harms are expected ones" \
    json_has '.harms[] | select(.name == "requests-failed") | .runs == 2 and .unexpected_runs == 0'

# ---- merging into a file ----

expect "an old file can be merged into a new one" 0 merge "$old/0.9.0/partitions-9.db" --store "$folder/all.db"
expect "  and again, as a launcher would" 0 merge "$old/0.9.0/partitions-9.db" --store "$folder/all.db"
expect "  and what it lacked stays unknown" 6 merge "$folder/all.db" --objective 'data.offline<=0'
tells "    for that reason" "the results file cannot tell"
expect "  and the new file joins the old one" 0 merge "$folder/all.db" "$old/0.9.0/partitions-9.db"
refused "an old file cannot be the target" "raftsim 0.9.0 made it" merge "$folder/all.db" --store "$old/0.9.0/partitions-9.db"

# A merge by 1.1.0 gave the runs all of its own columns, with nulls for what they lacked.
as_release "$folder/all.db" 0.9.0
expect "a null column of such a merge is still unknown" 6 merge "$folder/all.db" --objective 'data.offline<=0'

# ---- a check on an unknown column ----

plan checked '{"duration": "3s", "cluster": {"nodes": 3}, "sweep": {"expect": {"data.lost.max": "== null"}}}'
"$program" sweep "$folder/checked.json" --runs 2 --store "$folder/checked.db" >/dev/null
sqlite3 "$folder/checked.db" 'ALTER TABLE run DROP COLUMN "data.lost"'
expect "a check on a column that the file lacks is undecided" 6 merge "$folder/checked.db"
tells "  and does not take it for something that did not happen" "the results file lacks this metric"

# ---- the number of the format ----

"$program" sweep "$old/0.7.0/kraft-7.json" --runs 1 --store "$folder/new.db" >/dev/null
sqlite3 "$folder/new.db" "SELECT t.name || '.' || c.name FROM sqlite_schema t, pragma_table_info(t.name) c ORDER BY 1" >"$folder/columns"
holds "a file with other columns has another format number" \
    diff "tests/cli/schedules/results-format-$(sqlite3 "$folder/new.db" 'PRAGMA user_version').txt" "$folder/columns"

# ---- figures with earlier definitions ----

plan delayed '{"duration": "4s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}, "clients": [{"propose": {"every": "200ms"}}],
 "timeline": [{"at": "3s", "do": "delay", "add": "20ms"}]}'
"$program" sweep "$folder/delayed.json" --seeds 1..2 --store "$folder/today.db" >/dev/null
"$program" sweep "$folder/delayed.json" --seeds 3..4 --store "$folder/earlier.db" >/dev/null
sqlite3 "$folder/earlier.db" 'PRAGMA user_version = 3; UPDATE run SET "client.wait_ms" = 777'
expect "a file of format 3 opens" 0 merge "$folder/earlier.db" --store "$folder/copy.db"
expect "  and so does its copy" 0 merge "$folder/copy.db"
tells "  which keeps its values, and says what they are" "longest 777 ms" "earlier definitions"
refused "they are not pooled with today's" "another version" merge "$folder/today.db" "$folder/copy.db"
refused "  nor stored with them" "another version" merge "$folder/copy.db" "$folder/today.db" --store "$folder/mixed.db"
refused "  nor extended" "cannot add runs" sweep "$folder/delayed.json" --seeds 3..5 --store "$folder/copy.db"
refused "  nor compared with them" "defines client.wait_ms differently" report "$folder/today.db" --with "$folder/copy.db" --out "$folder/report"
expect "today's file opens" 0 merge "$folder/today.db"
holds "  without that remark" lacks "earlier definitions"
