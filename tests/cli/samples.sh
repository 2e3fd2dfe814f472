# Tests that files of measured delays are read as tools and spreadsheets write them, and that no sample is dropped
# silently.
. tests/cli/lib/claims.sh
program=$(realpath "$program")
cd "$folder" || exit

plan net '{"duration": "3s", "cluster": {"nodes": 3}, "network": {"rtt": {"empirical": "data"}}}'
data() { printf '%b' "$@" >data; }
hash_of_run() { "$program" run net.json --format json | jq -r .trace_hash; }
is_same() { [ -n "$wanted" ] && [ "$(hash_of_run)" = "$wanted" ] && "$program" run -v net.json >out && says "data (3 samples)"; }
# Checks that a file gives the same run as the reference samples. Arguments: claim, file contents.
reads() { data "${@:2}" && holds "$1" is_same; }
# Checks that a file is refused. Arguments: claim, part of the error, file contents.
rejects() { data "${@:3}" && refused "$1" "$2" run net.json; }

data '0.5ms\n2ms\n31.25ms\n'
wanted=$(hash_of_run)
expect "a list of durations is read" 0 "$program" run -v net.json
tells "run prints the number of samples" "rtt from data (3 samples)"
holds "a complete file gets no note" lacks "Note"

# ---- lines and encodings ----

reads "lines may end with CR" '0.5ms\r2ms\r31.25ms\r'
reads "blank lines and comments are skipped" '# time=9 ms\r\n0.5ms\r\n \r\n\t\n2ms\n\n31.25ms'
reads "a byte order mark is skipped" '\xef\xbb\xbfrtt_ms\n0.5\n2\n31.25\n'
python3 -c "open('data', 'w', encoding='utf-16').write('RTT (\u00b5s)\r\n500\r\n2000\r\n31250\r\n')"
holds "UTF-16 is decoded" is_same

# ---- tables ----

reads "the header gives the column and its unit" 'at,rtt_ms,host\n1,0.5,a\n2,2,a\n3,31.25,b\n'
reads "cells may be quoted" '"peer; zone","latency (us)"\n"a, ""b""","500"\nc,2000\nd,31250\n'
reads "tabs separate cells" 'n\trttMs\n1\t0.5\n2\t2\n3\t31.25\n'
reads "semicolons allow decimal commas" 'n;Dauer [ms]\n1;0,5\n2;2,000\n3;31,250\n'
reads "numbers may have exponents, and are rounded to nanoseconds" 'rtt_seconds\n5e-04\n0.0020000000001\n0.03125\n'
reads "cells may have their own unit" 'n,latency\n1,500us\n2,2 ms\n3,31.25ms\n'
reads "timestamps and rates are not durations" 'timestamp_ms,ops/s,rtt_ms\n7,9,0.5\n8,9,2\n9,9,31.25\n'
reads "a title may precede the header" 'Probe of rack 4\n\nn,rtt_ms\n1,0.5\n2,2\n3,31.25\n'
reads "an empty cell is no sample" 'host,rtt_ms\na,\na,0.5\nb,""\nc,2\nd\ne,31.25\n'
tells "empty cells are counted" "data provided 3 samples. Skipped 3 empty cells."
reads "a quoted empty cell may be a whole line" 'rtt_ms\n0.5\n""\n2\n31.25\n'
tells "it is counted too" "Skipped 1 empty cell."

rejects "two columns of durations are ambiguous" 'data:1:10: both "min_ms" and "max_ms"' 'n,min_ms,max_ms\n1,2,3\n'
rejects "a delay without a unit beats another column that has one" 'data:1:9: missing unit for column "rtt"' 'time_ms,rtt\n1000,2\n'
rejects "a time column beside values is not taken for the samples" "could contain the samples" 'time_s,value\n0,1.5\n60,1.6\n'
rejects "counts of samples are not ignored" "counts, not samples" 'rtt_ms,count\n1,999\n900,1\n'
rejects "a column needs a fitting name or a unit" "data:1:1: no column looks like" 'n,took\n1,2\n'
rejects "a unit is never guessed" "data:1:3: missing unit" 'n,rtt\n1,2\n'
rejects "a comma that may separate thousands is ambiguous" "data:3:2: this comma" 'rtt_us\n900\n"1,250"\n'
rejects "decimal points and commas cannot be mixed" "data:3:3: some numbers" 'n;rtt_us\n1;1.250\n2;0,5\n'
rejects "an unquoted decimal comma does not cut a number" "data:2:5: this row has more cells" 'n,rtt_ms\n1,2,5\n'
rejects "a row that lacks a cell may have shifted" "data:2:3: this row has fewer" 'n,rtt_ms,size\n2,64\n'
rejects "a spreadsheet's error is not a comment" "data:3:1:" 'rtt_ms\n1\n#N/A\n'
rejects "a total is not a sample" "data:4:1: this row is a summary" 'n,rtt_ms\n1,2\n2,3\nTotal,5\n'
rejects "a line break in a cell does not lose its row" "data:2:1: this quote is not closed" 'host,rtt_ms\n"a\nb",2\n'
rejects "a thousands separator is named" "data:2:3: write this number without" 'n;rtt_us\n1;1.250,5\n'
rejects "a negative time is an error" "data:2:1: -1 is out of range" 'rtt_ms\n-1\n'
rejects "a mistyped first sample is not a header" "data:1:1:" 'about 5 ms\n1ms\n'
rejects "an empty file is an error" "at least one sample" ''

# ---- ping ----

reply() { printf '64 bytes from 192.0.2.7: %s ttl=61 time=%s ms%s\\n' "$1" "$2" "${3-}"; }
linux='PING db (192.0.2.7) 56(84) bytes of data.\n'
reads "Linux's ping is read" "$linux" "$(reply icmp_seq=1 0.500)" "$(reply icmp_seq=1 7.00 ' (DUP!)')" \
    'From 192.0.2.1 icmp_seq=2 Destination Host Unreachable\n' "$(reply icmp_seq=4 2.00)" "$(reply icmp_seq=5 31.25)" \
    '\n--- db ping statistics ---\n6 packets transmitted, 3 received, +1 duplicates, 50% packet loss, time 5007ms\n' \
    'rtt min/avg/max/mdev = 0.500/10.187/31.250/12.396 ms\n'
tells "lost packets and duplicates are counted" "Skipped 1 duplicate." "ping lost 3 packets out of 6"
reads "macOS's ping is read" 'PING db (192.0.2.7): 56 data bytes\n' "$(reply icmp_seq=0 0.500)" \
    'Request timeout for icmp_seq 1\nRequest timeout for icmp_seq 2\n' "$(reply icmp_seq=1 31.250)" "$(reply icmp_seq=3 2.000)"
tells "a late reply is not lost" "ping lost 1 packet out of 4"
reads "BusyBox's ping is read" "$(reply seq=65534 0.500)" "$(reply seq=65535 2.000)" "$(reply seq=1 31.250)"
tells "a gap in the sequence numbers is a loss, also where they wrap around" "ping lost 1 packet out of 4"
reads "several pings may share a file" "$linux" "$(reply icmp_seq=1 0.5)" "$(reply icmp_seq=2 2)" "$linux" "$(reply icmp_seq=1 31.25)"
holds "and have lost nothing" lacks "Note"
expect "ping may be used as a one-way latency" 0 "$program" run net.json --set 'network={"latency": {"empirical": "data"}}'
tells "but a note says that it measures round trips" "ping measures round trips"
rejects "a reply that is cut off before the last line is an error" "data:2:1: expected a ping reply" "$(reply seq=0 1)" '64 bytes from db: seq=1 ttl=61 time=90\n' "$(reply seq=2 1)"

data '1ms\n4ms\n17ms\n'
wanted=$(hash_of_run)
reads "Windows's ping is read" '\r\nPinging 192.0.2.7 with 32 bytes of data:\r\n' \
    'Reply from 192.0.2.7: bytes=32 time<1ms TTL=125\r\nRequest timed out.\r\n' \
    'Reply from 192.0.2.1: Destination host unreachable.\r\nReply from 192.0.2.7: bytes=32 time=4ms TTL=125\r\n' \
    'Reply from 192.0.2.7: bytes=32 time=17ms TTL=125\r\n\r\nPing statistics for 192.0.2.7:\r\n' \
    '    Packets: Sent = 5, Received = 4, Lost = 1 (20% loss),\r\n    Minimum = 0ms, Maximum = 17ms, Average = 7ms\r\n'
tells "its failures and bounds are counted" "ping lost 2 packets out of 5" 'upper bound for 1 time such as "time<1ms"'

# ---- which files are counted ----

printf 'disk_sync_seconds_bucket{le="%s"} %s\n' 0.001 900 0.004 1200 +Inf 1200 >metrics
mkdir sub && cp net.json sub/
expect "--set finds a file in the working directory" 0 "$program" sweep -v sub/net.json --runs 2 \
    --set network.rtt.empirical=data --set 'disk.fsync={"mixture": [[9, "1ms"], [1, {"histogram": "metrics"}]]}'
tells "sweep counts the samples of each file, also of a histogram" "rtt from data (3 samples)" "fsync from metrics (1,200 samples)"
