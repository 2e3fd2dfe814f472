# Tests that a report's own results file omits each partition's first election, and that no command treats such a file
# as complete.
. tests/cli/lib/claims.sh

plan kafka '{"duration": "8s", "cluster": {"nodes": 3},
    "topics": [{"name": "t", "partitions": 6, "replication_factor": 3}], "elector": {"timeout": "1s", "heartbeat": "200ms"},
    "timeline": [{"at": "4s", "do": "crash", "node": "follower"}]}'
kafka=$folder/kafka.json lean=$folder/page/runs.db whole=$folder/whole.db
limit='partition[start].total_ms<=1h'
# Runs `report` without gnuplot, which is slow. Arguments: test name, exit status, arguments of `report`.
check_report() { expect "$1" "$2" env PATH= "$program" report "${@:3}"; }
# Succeeds if a results file stores exactly N first elections of partitions. Arguments: file, N.
has_first_elections() { [ "$(sqlite3 "$1" "SELECT count(*) FROM partition_episode WHERE cause = 'start'")" = "$2" ]; }
# Prints the partition failovers that a results file stores for seeds up to 3. Arguments: file.
stored_failovers() { sqlite3 "$1" "SELECT * FROM partition_episode WHERE cause <> 'start' AND seed <= 3"; }
# Succeeds if the last command omitted the partitions' first elections and said why on stderr.
omits_first_elections() { lacks 'partition[start]' && complained "a report stored 3 runs without it"; }

check_report "a report runs" 0 "$kafka" --runs 3 --out "$folder/page"
holds "its store has no first elections" has_first_elections "$lean" 0
check_report "a report runs with --store" 0 "$kafka" --runs 5 --out "$folder/named" --store "$whole"
holds "that store has all first elections" has_first_elections "$whole" 30
holds "both stores have the same failovers" cmp <(stored_failovers "$lean" | grep . || echo none) <(stored_failovers "$whole")
expect "a whole store answers an objective on starts" 0 "$program" merge "$whole" --objective "$limit"
check_report "the report's store cannot tell" 6 "$lean" --objective "$limit" --out "$folder/again"
expect "the two kinds merge" 0 "$program" merge "$lean" "$whole" --format json --store "$folder/both.db"
holds "the merge does not summarise a part of the starts" omits_first_elections
expect "the merged store cannot tell" 6 "$program" merge "$folder/both.db" --objective "$limit"
expect "a part of the starts does not prove that a mean is missed" 6 "$program" merge "$lean" "$whole" \
    --objective 'partition[start].total_ms.mean<=1ms'
expect "a sweep resumes the report's store" 0 "$program" sweep "$kafka" --runs 5 --store "$lean" --format json
holds "the sweep does not summarise a part of the starts" omits_first_elections

check_report "a report judges an objective on starts" 0 "$kafka" --runs 3 --objective "$limit" --out "$folder/asked"
holds "its store keeps them" has_first_elections "$folder/asked/runs.db" 18
expect "test judges a check on starts" 1 "$program" test "$kafka" --runs 3 \
    --set 'sweep.expect={"partition[start].total_ms.max": "<= 1ms"}'
tells "all runs count for that check" "3 runs (100 %)"
