# Tests which column of a table raftsim reads delay samples from. The scenario may name the column. Otherwise raftsim
# picks the column whose header suits the setting, such as "RTT (ms)" for network.rtt. A table without such a column is
# refused.
. tests/cli/lib/claims.sh
program=$(realpath "$program")
cd "$folder" || exit

plan net '{"duration": "3s", "cluster": {"nodes": 3}, "network": {"rtt": {"empirical": "data"}, "loss": 0}}'
# Writes the samples file "data", expanding backslash escapes. Arguments: contents.
write_samples() { printf '%b' "$1" >data; }
# Prints a run's trace hash, and saves its JSON in "out". Arguments: those of `run`.
trace_hash() { "$program" run "$@" --format json | tee out | jq -r .trace_hash; }
# Succeeds if a run has the reference trace hash, $wanted. Arguments: those of `run`.
matches_reference() { [ -n "$wanted" ] && [ "$(trace_hash "$@")" = "$wanted" ]; }
# Checks that a samples file gives the same run as the reference samples.
# Arguments: test name, file contents, flags of `run`.
check_samples_read() { write_samples "$2" && holds "$1" matches_reference net.json "${@:3}"; }
# Checks that a samples file is refused. Arguments: test name, part of the error, file contents, flags of `run`.
check_samples_refused() { write_samples "$3" && refused "$1" "$2" run net.json "${@:4}"; }
write_samples '0.5ms\n2ms\n31ms\n'
cp data list
wanted=$(trace_hash net.json)

# ---- which column is chosen ----

check_samples_read "the key's name beats another unit" 'Time (s),RTT (ms)\n1,0.5\n2,2\n3,31\n'
for command in run explain "sweep --runs 2" test "compare --runs 2 --set cluster.nodes=5"; do
    # shellcheck disable=SC2086
    "$program" $command net.json >out
    tells "${command%% *} prints the column" 'rtt uses column "RTT (ms)" of data (3 samples'
done
check_samples_read "a related name beats elapsed time" 'time_s,ping\n1,0.5ms\n2,2ms\n3,31ms\n'
check_samples_read "a series may have any name if its cells have units" 'Time,192.0.2.7:2380\n10:01,500 µs\n10:02,2 ms\n10:03,31 ms\n'
check_samples_read "a column that ticks is a clock" 't_s,db\n0,0.5ms\n15,2ms\n30,31ms\n'
check_samples_read "a row number is no sample, whatever its name" 'ping,ttl,time_ms\n1,64,0.5\n2,63,2\n3,64,31\n'
check_samples_read "samples beat their statistics" 'rtt_max_ms,rtt_ms,rtt_stddev_ms\n9,0.5,1\n9,2,1\n31,31,4\n'
check_samples_read "a disk's latency is not the network's" 'disk_latency_ms,delay_ms\n7,0.5\n9,2\n8,31\n'
trace_hash net.json --set 'disk.fsync={"mixture": [[1, {"empirical": "data"}]]}' >/dev/null
tells "each key takes its own column, also in a mixture" 'fsync uses column \"disk_latency_ms\"'
check_samples_read "a disk's column alone is read" 'fsync_ms\n0.5\n2\n31\n'
tells "but with a warning" "seem to measure the disk"

check_samples_refused "jitter is no round trip" "no column looks like" 'host,jitter_ms\na,1\n'
check_samples_refused "a clock alone is no delay" "no column looks like" 'time_s,db\n1,0.5\n2,2\n3,31\n'
check_samples_refused "an uneven clock does not beat numbers without a unit" 'both "time_ms" and "db"' 'time_ms,db\n10,0.5\n25,2\n90,1\n'
check_samples_refused "the key within a longer name does not beat another duration" "both" 'rtt_limit_ms,latency_ms\n90,1\n90,3\n'
check_samples_refused "nor does a name without a unit" "both" 'ping,time_ms\n1,2\n2,3\n5,1\n'
check_samples_read "a count of pings is no round trip" 'ping_tries,latency_ms\n7,0.5\n3,2\n9,31\n'
check_samples_refused "a column that only rises may be a clock, whatever its name" "both" 'heure_ms,mesure\n100,2\n200,3\n300,1\n'
check_samples_refused "a running total is no delay" "no column looks like" 'host,rtt_total_ms\na,1\na,3\na,4\n'
check_samples_refused "a maximum does not beat a mean without a unit" "both" 'max_rtt_ms,mean\n9,2\n7,1\n'
check_samples_refused "a sentence in a comment gives no unit" "missing unit" '# probed twice a second\n2\n3\n'
check_samples_refused "a malformed first sample is no header" "expected a duration" '>40ms\n2ms\n'
check_samples_read "a device is no deviation" 'host,dev_rtt_ms\na,0.5\nb,2\nc,31\n'
check_samples_read "a state S is no unit" 'PID T LAT(ms)\n7 S 0.5\n7 S 2\n7 S 31\n'
check_samples_refused "two series are ambiguous" 'both "a" and "b"' 'Time,a,b\n10:01,1ms,2ms\n'
check_samples_refused "so are several statistics" "both" 'avg_rtt_ms,max_ms\n1,2\n'
check_samples_refused "an empty column is not replaced by another" "at least one sample" 'rtt_ms,setup_ms\nNaN,2\n'
check_samples_refused "percentiles are no samples" '"histogram"' 'percentile,latency_ms\n25,1\n75,2\n'
check_samples_refused "they are recognised by their values too" "percentiles" 'q,rtt_ms\n0.5,1\n0.9,2\n0.99,50\n'
check_samples_refused "or by their labels" "percentiles" 'stat,rtt_ms\np50,1\np99,50\n'
check_samples_refused "buckets are no samples" "counts" 'rtt_ms,n\n1,900\n2,90\n50,1\n'
check_samples_refused "rows of several metrics are not pooled" "different things" 'metric,value_ms\nrtt,1\ncommit,9\n'

# ---- a column and a unit in the scenario ----

probes='host,avg_rtt,jitter_ms\na,0.5,1\na,2,1\na,31,2\n'
named=(--set network.rtt.column=avg_rtt --set network.rtt.unit=ms)
check_samples_refused "the fitting column needs a unit" 'data:1:6: missing unit for column "avg_rtt"' "$probes"
check_samples_refused "a mistyped column gets a hint" 'did you mean "avg_rtt"' "$probes" --set network.rtt.column=avg_rt
check_samples_refused "so does a mistyped key" 'did you mean "column"' "$probes" --set network.rtt.colum=avg_rtt
check_samples_refused "a position must exist" "no column 4" "$probes" --set network.rtt.column=4
check_samples_refused "a unit must be known" '"us"' "$probes" --set network.rtt.unit=kg
check_samples_refused "a unit cannot contradict the header" "differs" 'rtt_us\n1\n' --set network.rtt.unit=ms
check_samples_refused "a table without a header needs a position" '"column" as a number' '1,5,9\n'
check_samples_read "and is then read" '7, 500, 1\n9, 2000, 1\n12, 31000, 1\n' --set network.rtt.column=2 --set network.rtt.unit=us
check_samples_read "a list of plain numbers takes the unit" '0.5\n2\n31\n' --set network.rtt.unit=ms
check_samples_read "a named column is read" "$probes" "${named[@]}"
holds "the replay command keeps it" test "$(sh -c "$(replay) --format json" | jq -r .trace_hash)" = "$wanted"
"$program" sweep net.json "${named[@]}" --runs 2 --store runs.db >/dev/null
expect "a store holds the samples, not their source" 0 "$program" sweep net.json --set network.rtt.empirical=list --runs 3 --store runs.db
jq '.network.rtt |= {unit: "ms", column: "avg_rtt"} + .' net.json >named.json
"$program" baseline save named.json --runs 3 >/dev/null
expect "a baseline works with a named column" 0 "$program" baseline check named.json
"$program" shrink named.json --set 'expect={"leaders.count": "== 9"}' --budget 1ns --out min.json >/dev/null
rm data
expect "shrink's result needs no table" 0 "$program" run min.json

mkdir sub && cp net.json sub/ && echo 9ms >sub/list
holds "--set prefers the file in the working directory" matches_reference sub/net.json --set network.rtt.empirical=./list
holds "the file may be a pipe" matches_reference net.json --set network.rtt.empirical=<(cat list)

# ---- table formats ----

check_samples_read "spaces may separate columns" ' Time (s)  RTT (ms)\n 1   0.5\n 2   2 ms \n 3   31\n'
check_samples_refused "then no cell may be absent" "data:3:" 'n rtt_ms size\n1 2 64\n2 64\n'
check_samples_read "NaN is no sample" 'n,rtt_ms\n1,NaN\n2,0.5\n3,2\n4,N/A\n5,31\n'
tells "and is counted" "Skipped 2 empty cells"
check_samples_read "a header may repeat" 'n,rtt_ms\n1,0.5\nn,rtt_ms\n1,2\n2,31\n'
check_samples_read "numpy's header is a comment" '# rtt_ms\n5.000000000000000000e-01\n2.0e+00\n# rtt_ms\n3.1e+01\n'
check_samples_read "also above several columns" '# time_s rtt_ms\n1.0e+00 0.5\n2.0e+00 2\n3.0e+00 31\n'
check_samples_refused "it may not change its unit" "data:3:3: this header differs" '# rtt_ms\n1\n# rtt_us\n900\n'
check_samples_refused "not every comment gives a unit" "missing unit" '# taken every second\n1\n'

for unit in 毫秒 ミリ秒 мс; do
    check_samples_read "ping may write ms as $unit" "$(printf "64 db: icmp_seq=%s ttl=64 时间=%s $unit%s\n" 1 0.5 '' 1 9 ' (重复!)' 2 2 '' 3 31 '')"
done
check_samples_read "ping's last line may be cut off" "$(printf '64 bytes from db: seq=%s ttl=64 time=%s\n' 1 '0.5 ms' 2 '2 ms' 3 '31 ms' 4 '1 m')"
tells "a note says so" "which is cut off"
check_samples_read "fping's replies count once" "$(printf 'db : [%s], 64 bytes, %s ms (7.0 avg, 0%% loss)\n' 0 0.5 1 2 2 31)
db : [3], timed out (7.0 avg, 25% loss)\n\ndb : 0.50 2.00 31.0 -\n"
tells "its timeouts are losses" "lost 1 packet out of 4"
check_samples_read "fping's lists are read" '192.0.2.7  : 0.50 -\n192.0.2.17 : 2.00 31.0\n'
check_samples_refused "its averages are not" "run fping with -C" 'db : xmt/rcv/%loss = 3/3/0%, min/avg/max = 1.0/2.0/3.0\n'
check_samples_read "ioping changes its unit" "$(printf '4 KiB >>> . (ext4 /dev/vda): request=%s time=%s\n' 1 '500.0 us' 2 '2 ms' 3 '0.031 s (slow)')"
