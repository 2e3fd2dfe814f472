# Round trips and disk times from the histograms of a real cluster.
. tests/cli/lib/claims.sh

fsync=etcd_disk_wal_fsync_duration_seconds
rtt=etcd_network_peer_round_trip_time_seconds
cat >"$folder/metrics.txt" <<END_METRICS
# HELP $fsync The latency distributions of fsync called by WAL.
# TYPE $fsync histogram
${fsync}_bucket{le="0.001"} 0
${fsync}_bucket{le="0.002"} 900
${fsync}_bucket{le="0.004"} 990
${fsync}_bucket{le="+Inf"} 1000
${fsync}_sum 1.7
${fsync}_count 1000
${rtt}_bucket{To="8211f1d0f64f3269",le="0.0001"} 0
${rtt}_bucket{To="8211f1d0f64f3269",le="0.0002"} 30
${rtt}_bucket{To="8211f1d0f64f3269",le="+Inf"} 30
${rtt}_bucket{To="91bc3c398fb3c146",le="0.0001"} 10
${rtt}_bucket{To="91bc3c398fb3c146",le="0.0002"} 10
${rtt}_bucket{To="91bc3c398fb3c146",le="+Inf"} 10
process_resident_memory_bytes 5.2e+07
END_METRICS
plan file '{"cluster": {"nodes": 3}, "duration": "9s", "disk": {"fsync": {"histogram": "metrics.txt"}},
    "network": {"rtt": {"histogram": "metrics.txt"}}}'
plan inline '{"cluster": {"nodes": 3}, "duration": "9s",
    "disk": {"fsync": {"histogram": {"1ms": 0, "2ms": 900, "4ms": 990, "+Inf": 1000}}},
    "network": {"rtt": {"histogram": {"0.0001": 10, "0.0002": 40, "+Inf": 40}}}}'
trace() { "$program" run "$@" --format golden 2>"$folder/err" | head -n 1; }
same() { [ -n "$(trace "$1")" ] && [ "$(trace "$1")" = "$(trace "${@:2}")" ]; }

holds "a scenario takes both from a page of metrics, and adds up the peers" \
    same "$folder/file.json" "$folder/inline.json"
expect "the page says so" 0 "$program" run "$folder/file.json"
holds "  with the median" grep -q "fsync histogram, median 1\.5" "$folder/out"

cat >"$folder/promtool.txt" <<'END_PROMTOOL'
{le="0.002"} => 900.4 @[1700000000.1]
{le="0.004"} => 990 @[1700000000.1]
{le="+Inf"} => 1000 @[1700000000.1]
{le="0.001"} => 0 @[1700000000.1]
END_PROMTOOL
cat >"$folder/answer.json" <<END_ANSWER
{"status":"success","data":{"resultType":"vector","result":[
{"metric":{"__name__":"${fsync}_bucket","instance":"a:2379","le":"0.002"},"value":[1700000000.1,"900"]},
{"metric":{"__name__":"${fsync}_bucket","instance":"a:2379","le":"0.001"},"value":[1700000000.1,"0"]},
{"metric":{"__name__":"${fsync}_bucket","instance":"a:2379","le":"+Inf"},"value":[1700000000.1,"1000"]},
{"metric":{"__name__":"${fsync}_bucket","instance":"a:2379","le":"0.004"},"value":[1700000000.1,"990"]}]}}
END_ANSWER
gzip -k "$folder/metrics.txt"
for file in promtool.txt answer.json metrics.txt.gz; do
    holds "the same from $file, by --set" \
        same "$folder/inline.json" "$folder/file.json" --set "disk.fsync={\"histogram\": \"$folder/$file\"}"
done
holds "a histogram may be named" same "$folder/inline.json" "$folder/file.json" \
    --set "disk.fsync={\"histogram\": [\"$folder/metrics.txt\", \"$fsync\"]}"

wrong() # name, what the sentence holds, the histogram
{
    plan wrong "{\"cluster\": {\"nodes\": 3, \"step\": {\"histogram\": $3}}}"
    refused "$1" "$2" run "$folder/wrong.json"
}
wrong "of several histograms none is guessed" "has 2 histograms: write [FILE, NAME], with one of $fsync" \
    '"metrics.txt"'
wrong "a histogram that is not there" "no histogram \"nosuch\" found; there are $fsync" '["metrics.txt", "nosuch"]'
wrong "a file without histograms" "no histogram found" '"file.json"'
head -c 100 "$folder/metrics.txt.gz" >"$folder/cut.gz"
wrong "a packed file that was cut off" "damaged or cut off gzip file" '"cut.gz"'
wrong "counts of single buckets" "expected a count that includes the buckets before: at least 90" \
    '{"1ms": 90, "2ms": 10}'
wrong "a bound that is none" 'expected a bound such as "1ms", or in seconds, "0.001"' '{"fast": 90}'

expect "a starter scenario holds what was measured" 0 "$program" new --nodes 3 --metrics "$folder/metrics.txt"
cp "$folder/out" "$folder/mine.json"
expect "  and runs without the file" 0 "$program" run "$folder/mine.json"
refused "measured and chosen round trips" "expected --rtt or --metrics, got both" \
    new --metrics "$folder/metrics.txt" --rtt 5ms
