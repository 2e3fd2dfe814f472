# Tests that diagnose's default output fits one screen, and still has the answer, every recovery step and every warning.
. tests/cli/lib/claims.sh

for archive in tests/logs/*.tar.xz; do tar -C "$folder" -xf "$archive"; done
python3 tests/cli/lib/log_screen.py "$program" "$folder" || echo "not ok all recorded clusters are diagnosed"

for day in 1 2 3; do
    echo "m$day | 2025-06-1$day 08:00:00.100 I | raft: abc$day became candidate at term $day"
    echo "m$day | 2025-06-1$day 08:00:00.200 I | raft: abc$day became leader at term $day"
done >"$folder/days.log"
echo "m3 | 2025-06-13 08:00:01.000 W | wal: sync duration of 0.2s, expected less than <b>" >>"$folder/days.log"
"$program" diagnose "$folder/days.log" --page "$folder/days.html" >"$folder/out"
tells "the first date follows the header of the outages" "next leader 2025-06-1"
holds "the web page has the known warnings" \
    grep -qzP 'KNOWN WARNINGS</h2>\n<p>1 line about slow disk writes.*\n.*&lt;b&gt;' "$folder/days.html"
"$program" diagnose -v "$folder/days.log" >"$folder/out"
tells "the first date follows the headers of the elections and the terms" "leader 2025-06-11" "result 2025-06-11"

"$program" diagnose --runs 1 "$folder/miswired/kafka-cluster" --out "$folder/steps.html" >"$folder/out"
holds "the web page quotes the evidence" grep -qzP '<h2>Evidence</h2>\n<p>.*INCONSISTENT_CLUSTER_ID' "$folder/steps.html"
holds "  and lists the steps, with a warning before the commands that lose data" \
    grep -qE '^<li><strong>Warning: This loses.*<code><span>kafka-storage.sh' "$folder/steps.html"

"$program" diagnose --runs 1 "$folder/miswired/kafka-certificate" >"$folder/out"
tells "the first unrecognised error is quoted beside a known cause" "PKIX path building failed"
"$program" diagnose --runs 20 "$folder/history/etcd-3.4-json-21" >"$folder/out"
tells "if the longest outage has no advice, another one's is shown" "ADVICE for the outage at" "--pre-vote"
"$program" diagnose --runs 1 "$folder/history/kafka-partitions-1" >"$folder/out"
tells "a fenced broker is named" "Broker 1 is still fenced"
