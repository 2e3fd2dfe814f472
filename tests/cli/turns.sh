# Tests the fault targets "same-as:ID" and "each:node".
. tests/cli/lib/claims.sh

# Writes an etcd scenario in which n2 is the first leader.
# Arguments: name, timeline entries, additional JSON keys (optional).
write_scenario()
{
    plan "$1" '{"duration": "60s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}},
      "network": {"latency": "1ms"}, "clients": [{"propose": {"every": "200ms"}}], '"${3-}"'
      "timeline": [{"at": "1ms", "do": "campaign", "node": "n2"}, '"$2"']}'
}
# Succeeds if a timeline entry acts on the expected nodes in order.
# Arguments: space-separated nodes, the entry's index, scenario name, flags.
hits_nodes()
{
    local got
    got=$("$program" run "$folder/$3.json" --format trace "${@:4}" |
        sed -n 's/.*"action_begin","node":"\([^"]*\)".*"item":'"$2"',.*/\1/p' | xargs)
    echo "$got"
    [ "$got" = "$1" ]
}

roll='"do": "stop", "node": "each:node", "every": "8s", "for": "3s"'
write_scenario roll '{"at": "5s", '"$roll"'}' '"until": {"recovered": "1s"},'
expect "a rolling restart in one item does no harm" 0 "$program" run "$folder/roll.json" --strict
holds "the leader is last, and until waits for all turns" hits_nodes "n1 n3 n2" 1 roll
holds "a larger cluster has more turns" hits_nodes "n1 n3 n4 n5 n2" 1 roll --set cluster.nodes=5
holds "a node that never starts has no turn" hits_nodes "n1 n2" 1 roll --set cluster.overrides.n3.start=never
holds "a node that becomes leader between turns is last" hits_nodes "n1 n2 n3" 1 roll \
    --set 'timeline[2]={"at": "11s", "do": "transfer", "to": "n3"}'
refused "turns that do not fit are refused" 'the turns of 9 nodes need a "duration" of more than 69s' \
    run "$folder/roll.json" --set cluster.nodes=9
holds "the last turn may end after the run" hits_nodes "n1 n3 n2" 1 roll --set duration=22s
refused "turns need an interval" 'requires "every"' run "$folder/roll.json" --set 'timeline[1].every=null'
refused "an interval needs turns" 'move it to "chaos"' run "$folder/roll.json" --set 'timeline[1].node=n1'
refused "turns cannot be in a list" 'whole value' run "$folder/roll.json" --set 'timeline[1].node=["each:node"]'
refused "brokers need topics" 'needs "topics"' run "$folder/roll.json" --set 'timeline[1].node=each:broker'
refused "chaos has no turns" 'only in "timeline"' run "$folder/roll.json" --set "chaos=[{$roll}]"

write_scenario late '{"at": "50s", "do": "pause", "node": "n1", "for": "1ms"},
    {"when": {"record": "action_end"}, '"$roll"'}'
expect "a run that ends before the last turn is not a pass" 1 "$program" run "$folder/late.json" --strict
tells "the verdict says that turns were left" "the run ended before their turn"

plan kafka '{"duration": "40s", "cluster": {"nodes": 4, "controllers": 1, "raft": {"preset": "kraft-4.3"}},
  "topics": [{"name": "t", "partitions": 1}], "timeline": [{"at": "5s", '"$roll"'}]}'
holds "each:broker leaves out controllers" hits_nodes "n1 n2 n3" 0 kafka --set 'timeline[0].node=each:broker'
holds "each:controller leaves out brokers" hits_nodes n4 0 kafka --set 'timeline[0].node=each:controller'

write_scenario hasty '{"when": {"record": "serving"}, "after": "5s", "do": "stop", "node": "each:node",
    "every": "2s", "for": "10s"}' '"strict": true,'
"$program" explain "$folder/hasty.json" >"$folder/out"
tells "explain suggests a roll that waits" "Take one step at a time, and wait until" "timeline[1].healthy_for=0s"
tells "explain names all turns as the cause" "of one node after another"
expect "shrink accepts turns" 0 "$program" shrink "$folder/hasty.json" --out "$folder/small.json"
holds "shrink replaces turns by named nodes" grep -q '"stop", "node": "n' "$folder/small.json"

for fault in '"pause", "node": "leader"' '"partition", "sides": [["leader"], ["others"]]' \
    '"cut", "from": "leader"' '"cut", "to": "leader"'; do
    write_scenario again '{"id": "first", "at": "5s", "for": "5s", "do": '"$fault"'},
        {"at": "20s", "do": "crash", "node": "same-as:first"}'
    holds "same-as finds the old leader after $fault" hits_nodes n2 2 again
done
expect "same-as before its item is undecided" 6 "$program" run "$folder/again.json" --set 'timeline[2].at=2s'
refused "a misspelled id gets a suggestion" 'did you mean "first"' \
    run "$folder/again.json" --set 'timeline[2].node=same-as:frist'
refused "an item cannot refer to itself" 'no earlier item' \
    run "$folder/again.json" --set 'timeline[1].to=same-as:first'
