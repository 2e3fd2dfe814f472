# Tests that diagnose gets dates, time zones and the identities of members right.
. tests/cli/lib/claims.sh

# Runs `diagnose -v` and saves its stdout and stderr in $folder/out.
run_diagnose() { "$program" diagnose -v --advice-seeds 1 "$@" >"$folder/out" 2>&1; }
# Prints hashicorp/raft's log line for a new leader. Arguments: timestamp, address.
became_leader_line() { echo "$1 [INFO] raft: entering leader state: leader=\"Node at $2 [Leader]\""; }

hosts=(db-{20-4-100-11,20-4-100-52,20-4-300-11}.ap-southeast-2.compute.internal)
for n in 1 2 3; do
    echo "${hosts[n - 1]}  | 2025-06-1$n 08:00:00.100 I | raft: abc$n became leader at term $n"
done >"$folder/days.log"
run_diagnose "$folder/days.log"
holds "logs that span days are dated" says "2025-06-11 to 2025-06-13" "OUTAGE 2 of 2, 2025-06-1"
holds "similar host names get distinct labels and a key" says "db-20#1 = ${hosts[0]}" "db-20#2 = ${hosts[1]}"
holds "sentences have whole names" says "${hosts[2]} was elected"
run_diagnose "$folder/days.log" --since 2025-06-13
holds "--since takes a date" says "from 2025-06-13 00:00:00"
run_diagnose "$folder/days.log" --since 11:00 --until 11:30
holds "an empty window is reported with its dates" says "from 2025-06-11 11:00:00 until 2025-06-11 11:30:00"

for pair in 127.0.0.1,localhost '[::1],LOCALHOST' 10.1.1.1,alpha alpha.example.org.,alpha; do
    voters="{Suffrage:Voter ID:a Address:${pair#*,}:91} {Suffrage:Voter ID:b Address:beta:92}"
    {
        echo "2025-06-11T08:00:00.000Z [INFO] raft: initial configuration: index=1 servers=\"[$voters]\""
        became_leader_line 2025-06-11T08:00:02.000Z "${pair%,*}:91"
    } >"$folder/alias.log"
    run_diagnose "$folder/alias.log" --format json
    holds "$pair is one member" python3 -c \
        'import json, sys; assert len(json.load(sys.stdin)["members"]) == 2' <"$folder/out"
done

for hour in 17 08; do
    {
        became_leader_line "2025/06/11 $hour:00:01" 10.1.1.1:91
        echo "2025-06-11T17:00:05.000+0900 [INFO] raft: starting snapshot up to: index=4"
    } >"$folder/zones.log"
    run_diagnose "$folder/zones.log"
    holds "a line at $hour:00 without a zone joins the clock of its neighbour" says 08:00:01 08:00:05
done
