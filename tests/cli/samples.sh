# Tests that files of measured delays are read as tools and spreadsheets write them, and that no sample is dropped
# silently.
. tests/cli/lib/claims.sh
program=$(realpath "$program")
cd "$folder" || exit

plan net '{"duration": "3s", "cluster": {"nodes": 3}, "network": {"rtt": {"empirical": "data"}, "loss": 0}}'
# Writes the samples file "data", expanding backslash escapes. Arguments: contents.
write_samples() { printf '%b' "$@" >data; }
# Runs net.json and prints its trace hash.
hash_of_run() { "$program" run net.json --format json | jq -r .trace_hash; }
# Succeeds if net.json has the reference trace hash, $wanted, and reports three samples.
matches_reference() { [ -n "$wanted" ] && [ "$(hash_of_run)" = "$wanted" ] && "$program" run -v net.json >out && says "data (3 samples)"; }
# Checks that a file gives the same run as the reference samples. Arguments: test name, file contents.
check_samples_read() { write_samples "${@:2}" && holds "$1" matches_reference; }
# Checks that a file is refused. Arguments: test name, part of the error, file contents.
check_samples_refused() { write_samples "${@:3}" && refused "$1" "$2" run net.json; }

write_samples '0.5ms\n2ms\n31.25ms\n'
wanted=$(hash_of_run)
expect "a list of durations is read" 0 "$program" run -v net.json
tells "run prints the number of samples" "rtt from data (3 samples)"
holds "a complete file gets no note" lacks "Note"

# ---- lines and encodings ----

check_samples_read "lines may end with CR" '0.5ms\r2ms\r31.25ms\r'
check_samples_read "blank lines and comments are skipped" '# time=9 ms\r\n0.5ms\r\n \r\n\t\n2ms\n\n31.25ms'
check_samples_read "a byte order mark is skipped" '\xef\xbb\xbfrtt_ms\n0.5\n2\n31.25\n'
python3 -c "open('data', 'w', encoding='utf-16').write('RTT (\u00b5s)\r\n500\r\n2000\r\n31250\r\n')"
holds "UTF-16 is decoded" matches_reference

# ---- tables ----

check_samples_read "the header gives the column and its unit" 'at,rtt_ms,host\n1,0.5,a\n2,2,a\n3,31.25,b\n'
check_samples_read "cells may be quoted" '"peer; zone","latency (us)"\n"a, ""b""","500"\nc,2000\nd,31250\n'
check_samples_read "tabs separate cells" 'n\trttMs\n1\t0.5\n2\t2\n3\t31.25\n'
check_samples_read "semicolons allow decimal commas" 'n;Dauer [ms]\n1;0,5\n2;2,000\n3;31,250\n'
check_samples_read "numbers may have exponents, and are rounded to nanoseconds" 'rtt_seconds\n5e-04\n0.0020000000001\n0.03125\n'
check_samples_read "cells may have their own unit" 'n,latency\n1,500us\n2,2 ms\n3,31.25ms\n'
check_samples_read "timestamps and rates are not durations" 'timestamp_ms,ops/s,rtt_ms\n7,9,0.5\n8,9,2\n9,9,31.25\n'
check_samples_read "a title may precede the header" 'Probe of rack 4\n\nn,rtt_ms\n1,0.5\n2,2\n3,31.25\n'
check_samples_read "an empty cell is no sample" 'host,rtt_ms\na,\na,0.5\nb,""\nc,2\nd\ne,31.25\n'
tells "empty cells are counted" "data provided 3 samples. Skipped 3 empty cells."
check_samples_read "a quoted empty cell may be a whole line" 'rtt_ms\n0.5\n""\n2\n31.25\n'
tells "it is counted too" "Skipped 1 empty cell."

check_samples_refused "two columns of durations are ambiguous" 'data:1:10: both "min_ms" and "max_ms"' 'n,min_ms,max_ms\n1,2,3\n'
check_samples_refused "a delay without a unit beats another column that has one" 'data:1:9: missing unit for column "rtt"' 'time_ms,rtt\n1000,2\n'
check_samples_refused "a time column beside values is not taken for the samples" "could contain the samples" 'time_s,value\n0,1.5\n60,1.6\n'
check_samples_refused "counts of samples are not ignored" "counts, not samples" 'rtt_ms,count\n1,999\n900,1\n'
check_samples_refused "a column needs a fitting name or a unit" "data:1:1: no column looks like" 'n,took\n1,2\n'
check_samples_refused "a unit is never guessed" "data:1:3: missing unit" 'n,rtt\n1,2\n'
check_samples_refused "a comma that may separate thousands is ambiguous" "data:3:2: this comma" 'rtt_us\n900\n"1,250"\n'
check_samples_refused "decimal points and commas cannot be mixed" "data:3:3: some numbers" 'n;rtt_us\n1;1.250\n2;0,5\n'
check_samples_refused "an unquoted decimal comma does not cut a number" "data:2:5: this row has more cells" 'n,rtt_ms\n1,2,5\n'
check_samples_refused "a row that lacks a cell may have shifted" "data:2:3: this row has fewer" 'n,rtt_ms,size\n2,64\n'
check_samples_refused "a spreadsheet's error is not a comment" "data:3:1:" 'rtt_ms\n1\n#N/A\n'
check_samples_refused "a total is not a sample" "data:4:1: this row is a summary" 'n,rtt_ms\n1,2\n2,3\nTotal,5\n'
check_samples_refused "a line break in a cell does not lose its row" "data:2:1: this quote is not closed" 'host,rtt_ms\n"a\nb",2\n'
check_samples_refused "a thousands separator is named" "data:2:3: write this number without" 'n;rtt_us\n1;1.250,5\n'
check_samples_refused "a negative time is an error" "data:2:1: -1 is out of range" 'rtt_ms\n-1\n'
check_samples_refused "a mistyped first sample is not a header" "data:1:1:" 'about 5 ms\n1ms\n'
check_samples_refused "an empty file is an error" "at least one sample" ''

# ---- ping ----

# Prints a line of ping's output. Arguments: sequence field, milliseconds, suffix (optional).
ping_reply_line() { printf '64 bytes from 192.0.2.7: %s ttl=61 time=%s ms%s\\n' "$1" "$2" "${3-}"; }
linux='PING db (192.0.2.7) 56(84) bytes of data.\n'
check_samples_read "Linux's ping is read" "$linux" "$(ping_reply_line icmp_seq=1 0.500)" "$(ping_reply_line icmp_seq=1 7.00 ' (DUP!)')" \
    'From 192.0.2.1 icmp_seq=2 Destination Host Unreachable\n' "$(ping_reply_line icmp_seq=4 2.00)" "$(ping_reply_line icmp_seq=5 31.25)" \
    '\n--- db ping statistics ---\n6 packets transmitted, 3 received, +1 duplicates, 50% packet loss, time 5007ms\n' \
    'rtt min/avg/max/mdev = 0.500/10.187/31.250/12.396 ms\n'
tells "lost packets and duplicates are counted" "Skipped 1 duplicate." "ping lost 3 packets out of 6" 'the scenario'"'"'s "loss" is used'
expect "a network without a loss of its own" 0 "$program" run net.json --set network.loss=null --set duration=60s
tells "  loses what ping lost, over the two directions" "29.289 % loss" "so the loss is 29 % each way"
expect "so does a link" 0 "$program" run net.json --set 'network={"links": [{"from": "n1", "to": "n2", "rtt": {"empirical": "data"}}]}'
tells "  with the same note" "29 % each way"
check_samples_read "macOS's ping is read" 'PING db (192.0.2.7): 56 data bytes\n' "$(ping_reply_line icmp_seq=0 0.500)" \
    'Request timeout for icmp_seq 1\nRequest timeout for icmp_seq 2\n' "$(ping_reply_line icmp_seq=1 31.250)" "$(ping_reply_line icmp_seq=3 2.000)"
tells "a late reply is not lost" "ping lost 1 packet out of 4"
check_samples_read "BusyBox's ping is read" "$(ping_reply_line seq=65534 0.500)" "$(ping_reply_line seq=65535 2.000)" "$(ping_reply_line seq=1 31.250)"
tells "a gap in the sequence numbers is a loss, also where they wrap around" "ping lost 1 packet out of 4"
check_samples_read "several pings may share a file" "$linux" "$(ping_reply_line icmp_seq=1 0.5)" "$(ping_reply_line icmp_seq=2 2)" "$linux" "$(ping_reply_line icmp_seq=1 31.25)"
holds "and have lost nothing" lacks "Note"
expect "ping may be used as a one-way latency" 0 "$program" run net.json --set 'network={"latency": {"empirical": "data"}}'
tells "but a note says that it measures round trips" "ping measures round trips"
check_samples_refused "a reply that is cut off before the last line is an error" "data:2:1: expected a ping reply" "$(ping_reply_line seq=0 1)" '64 bytes from db: seq=1 ttl=61 time=90\n' "$(ping_reply_line seq=2 1)"

write_samples '1ms\n4ms\n17ms\n'
wanted=$(hash_of_run)
check_samples_read "Windows's ping is read" '\r\nPinging 192.0.2.7 with 32 bytes of data:\r\n' \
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
