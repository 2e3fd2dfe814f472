# Tests the targets that name a partition's followers, and the errors for Kafka's own spellings.
. tests/cli/lib/claims.sh

# The replicas of t/0 are n1, which leads, n2 and n3. The broker n4 has no replica.
plan kafka '{"duration": "45s", "network": {"latency": "1ms"},
    "cluster": {"nodes": 7, "controllers": 3, "raft": {"preset": "kraft"}},
    "topics": [{"name": "t", "partitions": 1, "min_insync_replicas": 2}],
    "clients": [{"produce": {"topic": "t", "every": "500ms"}}]}'
kafka=$folder/kafka.json
isolate_n3='{"at": "5s", "do": "isolate", "node": "n3", "for": "35s"}'

# Prints a crash at 25 s. Arguments: its target, as JSON.
crash() { printf '{"at": "25s", "do": "crash", "node": %s}' "$1"; }
# Succeeds if the last action hits exactly these sets of nodes over 8 seeds. Arguments: the sets, timeline items, flags.
hits()
{
    local seed got
    got=$(for seed in {1..8}; do
        "$program" run "$kafka" --seed "$seed" --format json --set "timeline=[$2]" "${@:3}"
    done | jq -rs 'map(.actions[-1] | first(.sides[0], .nodes, .to | select(length > 0)) | join("+")) | unique | join(" ")')
    echo "$got"
    [ "$got" = "$1" ]
}

holds "a plain follower is a controller, and never a broker that does not vote" hits "n5 n6 n7" "$(crash '"follower"')"
holds "  unless the action needs a broker" hits "n1 n2 n3" '{"at": "25s", "for": "12s", "do": "heartbeat-stop", "node": "follower"}'
plan spares '{"seed": 3, "duration": "30s", "cluster": {"nodes": 5, "voters": 3, "raft": {"preset": "kraft-4.3"}},
    "timeline": [{"at": "10s", "do": "add-node", "node": "follower"}]}'
"$program" run "$folder/spares.json" --format json >"$folder/out"
holds "  or adds a voter" json_has '.actions[0].nodes == ["n5"]'
holds "a follower is any replica but the leader" hits "n2 n3" "$isolate_n3, $(crash '"partition-follower:t/0"')"
holds "an ISR follower is never outside the ISR" hits n2 "$isolate_n3, $(crash '"isr-follower:t/0"')"
holds "a non-ISR follower is never in it" hits n3 "$isolate_n3, $(crash '"non-isr-follower:t/0"')"
holds "a follower listed twice means two" hits n2+n3 "$(crash '["isr-follower:t/0", "isr-follower:t/0"]')"
holds "neither a dead leader nor its successor is a follower" hits n3 \
    '{"at": "5s", "do": "crash", "node": "n1"}, '"$(crash '"partition-followers:t/0"')"
holds "followers change with a reassignment" hits n4 \
    '{"at": "5s", "do": "reassign", "topic": "t", "partition": 0, "to": ["n1", "n4"]}, '"$(crash '"partition-followers:t/0"')"
holds "followers can end a link" hits n2+n3 '{"at": "25s", "do": "cut", "from": "n1", "to": "partition-followers:t/0"}'
holds "a follower can be a side" hits "n2 n3" '{"at": "25s", "do": "partition", "sides": ["isr-follower:t/0", "others"]}'
"$program" run "$kafka" --format json --set "timeline=[$(crash '"partition-followers:t/0"'), $(crash '"partition-leader:t/0"')]" \
    --set 'cluster={"nodes": 3, "raft": {"preset": "chronik"}}' --set elector.rules=chronik-2.2.3 >"$folder/out"
holds "under Chronik's rules too, the followers are all replicas but the leader" \
    jq -e '[.actions[].nodes[]] | sort == ["n1", "n2", "n3"]' "$folder/out"

expect "a timeline target that finds nobody is undecided" 6 "$program" run "$kafka" \
    --set "timeline=[$(crash '"non-isr-follower:t/0"')]"
tells "  and says so" "matched no target" "outside the ISR"
for fault in '"crash", "node": "non-isr-follower:t/0"' '"cut", "from": "n1", "to": "non-isr-follower:t/0"' \
    '"partition", "sides": ["n1", "non-isr-follower:t/0"]'; do
    expect "a random ${fault%%,*} that finds nobody fails --strict, even during another fault" 1 "$program" run "$kafka" --strict \
        --set 'timeline=[{"at": "5s", "do": "crash", "node": "n4", "for": "38s"}]' \
        --set "chaos=[{\"every\": \"10s\", \"for\": \"1s\", \"do\": $fault}]"
    tells "  and says so" "never found a target"
done
expect "a random crash that never finds a partition's leader fails --strict" 1 "$program" run "$kafka" --strict \
    --set 'timeline=[{"at": "5s", "do": "crash", "node": "n1"}]' \
    --set 'chaos=[{"from": "5s", "until": "10s", "every": "2s", "for": "1s", "do": "crash", "node": "partition-leader:t/0"}]'
tells "  and says so" "never found a target"

stall=(--set "timeline=[$(crash '"isr-follower:t/0"')]" --objective 'client.wait_ms<=5s')
expect "a dead follower stalls the producer" 1 "$program" run "$kafka" "${stall[@]}"
tells "  and the action names its role" "(a follower of t/0)"
expect "that run can be explained" 0 "$program" explain "$kafka" "${stall[@]}" --runs 2
expect "that run can be shrunk" 0 "$program" shrink "$kafka" "${stall[@]}" --out "$folder/min.json" --budget 1s
holds "  to the broker that was picked" jq -e '.timeline[0].node | test("^n[0-9]$")' "$folder/min.json"

while read -r typed meant; do
    refused "$typed leads to $meant" "$meant" run "$kafka" --set "timeline=[$(crash "\"$typed\"")]"
done <<'END'
partition-leader:t-0 "partition-leader:t/0"
partition-follower:t "partition-follower:t/0"
partition-folower:t/0 "partition-follower:t/0"
leader:t/0 "partition-leader:t/0"
isr:t-0 "isr-follower:t/0"
out-of-sync-replica:t/0 "non-isr-follower:t/0"
t-0 "partition-leader:t/0" or
isr-follower:t/1 from 0 to 0
controllers "n5", "n6", "n7"
c1 "n5", "n6", "n7"
END
refused "a follower with a topic leads to the target" '"partition-follower:t/0"' run "$kafka" \
    --set "timeline=[$(crash '"follower", "topic": "t", "partition": 0')]"
refused "a session timeout is not mistaken for Raft's" '"elector"' run "$kafka" --set cluster.raft.session_timeout=3s
expect "a producer takes Kafka's name for its timeout" 0 "$program" run "$kafka" \
    --set 'clients=[{"produce": {"topic": "t", "every": "1s", "delivery.timeout.ms": "5s"}}]'

# The hints are the same wherever a setting was misplaced.
lag='{"replica.lag.time.max.ms": 10000}'
for place in settings cluster.settings cluster.raft.settings cluster.overrides 'topics[0].config'; do
    jq ".$place = $lag" "$kafka" >"$folder/misplaced.json"
    refused "a broker setting in $place leads to its key" '"replica_lag"' run "$folder/misplaced.json"
done
refused "a rack leads to its zone" '"zone:a"' run "$kafka" --set "timeline=[$(crash '"rack:a"')]"
refused "only consecutive names form a range" 'b1 to b3, witness, c1 to c3' run "$kafka" \
    --set 'cluster.nodes=["b1", "b2", "b3", "witness", "c1", "c2", "c3"]' --set "timeline=[$(crash '"absent"')]"
refused "a list of replicas leads to a reassignment" '"reassign"' run "$kafka" --set 'topics[0].replicas=["n4", "n2"]'
expect "that reassignment runs" 0 "$program" run "$kafka" \
    --set 'timeline=[{"at": "0s", "do": "reassign", "topic": "t", "partition": 0, "to": ["n4", "n2"]}]'
tells "  and its destination is listed in order" "reassign t/0 to n4 n2"
holds "  and the new replica has a row in the chart" said '^  n4  *[o.]*L'
