# Tests that a change says so if its layout does not survive in every zone, and that a recovery step restores a leader.
. tests/cli/lib/claims.sh
runs=6

# Explains a scenario as JSON. Arguments: preset, cluster keys, timeline entries, flags.
explain_json()
{
    plan s '{"duration": "70s", "cluster": {'"$2"', "raft": {"preset": "'"$1"'"}}, "disk": {"fsync": "3ms"},
        "network": {"transport": "tcp", "rtt": "3ms"}, "clients": [{"propose": {"every": "1s"}}], "timeline": ['"$3"']}'
    "$program" explain "$folder/s.json" --runs "$runs" --jobs 1 --format json "${@:4}" >"$folder/out"
}
# Checks a jq condition, in which `step` is the step that brings voters back.
claim() { holds "$1" reruns_have 'def step: .recovery[] | select(.what == "return").text; '"$2"; }
n1_leads='{"at": "1ms", "do": "campaign", "node": "n1"}'

any_server='clients[0]={"propose": {"every": "1s", "ask": "any"}, "timeout": "3s"}'
explain_json consul '"nodes": 3' "$n1_leads"', {"at": "12s", "do": "block-dial", "to": "n1", "by": "firewall"},
    {"at": "12s", "do": "reset-connection", "to": "n1"}' --set "$any_server"
claim "many failed requests under one leader are traced to the network" \
    'any(.harms[]; .name == "requests-failed") and any(without[]; .is_cause and (.remedy | startswith("Fix the network")))'
explain_json etcd-3.6 '"nodes": 3' '{"at": "8s", "do": "crash", "node": "leader"}' --set "$any_server"
claim "no request timeout ends the failures of a client that keeps asking a dead server" \
    '.harms == [] and (written.this_seed.failed as $failed |
    all(changes[] | select(.text | test("client.*timeout")); warnings != [] or .this_seed.failed == $failed))'

explain_json paper '"nodes": 5, "overrides": {"n4": {"election_timeout": ["90ms", "95ms"]}}' \
    '{"at": "1ms", "do": "set-timeout", "node": "n2", "to": "250ms"}, {"at": "3s", "do": "crash", "node": "n4"}' \
    --set duration=6s --set 'expect={"outage.total_ms": "<= 50ms"}'
claim "timers that only make the crash miss the leader say so" 'all(change("same timers"); warnings != [])'
explain_json tikv '"nodes": 3' '{"at": "22s", "do": "disk-stall", "node": "leader"}'
claim "so does a timeout so long that the fault finds no leader" 'all(change("Lengthen"); warnings != [])'

explain_json etcd-3.6 '"nodes": 4, "zones": ["east", "west"]' '{"at": "9s", "do": "crash", "node": "zone:west"}'
claim "four voters at two sites need a fifth, since moving one leaves a site with half" \
    'changes | (.[0].text | startswith("Run 5 voters")) and all(.text | startswith("Move") | not)'
explain_json etcd-3.6 '"nodes": 6, "zones": ["east", "west"]' '{"at": "9s", "do": "crash", "node": "zone:west"}'
claim "of six voters, each site gives up one" \
    '[change("Spread the voters")][0].set | map(select(startswith("cluster.zones.")) | split("=")[1] | fromjson | length) == [2, 2]'
for fault in '"crash", "node": "zone:east"' '"partition", "sides": [["zone:east"], ["others"]]' \
    '"cut", "from": "zone:east", "both": true'; do
    explain_json etcd-3.6 '"nodes": 4, "voters": 2, "zones": {"east": ["n1"], "north": ["n2"], "west": ["n3", "n4"]}' \
        "$n1_leads"', {"at": "9s", "do": '"$fault}"
    claim "voters that do not survive a ${fault%%,*} of another zone say so" \
        '[change("Promote")][0] | noted("Would not survive the loss of zone west")'
done
explain_json etcd-3.6 '"nodes": 6, "voters": 3, "zones": {"east": ["n1", "n2"], "west": ["n3", "n4", "n5", "n6"]}' \
    "$n1_leads"', {"at": "9s", "do": "crash", "node": "n1"}, {"at": "9.1s", "do": "crash", "node": "n2"}'
claim "  also if the nodes of a zone fail one after the other" \
    '[change("Promote")][0] | noted("Would not survive the loss of zone west")'
for zones in '"east", "north", "west"' '"east"'; do
    explain_json etcd-3.6 '"nodes": 3, "zones": ['"$zones]" \
        "$n1_leads"', {"at": "9s", "do": "crash", "node": "n2"}, {"at": "15s", "do": "crash", "node": "n3"}'
    claim "two separate crashes in $zones call for five voters" 'changes | any(.text | startswith("Run 5 voters"))'
done
topic=(--set 'topics=[{"name": "t", "partitions": 3, "replication_factor": 1}]' --set duration=30s
    --set 'clients=[{"produce": {"topic": "t", "every": "1s", "from": "5s"}}]')
explain_json kraft-3.9 '"nodes": 4, "voters": 3, "brokers": ["n4"], "zones": {"east": ["n1", "n2"], "west": ["n3", "n4"]}' \
    "$n1_leads"', {"at": "9s", "do": "crash", "node": "zone:east"}' "${topic[@]}"
claim "a zone that already holds all brokers does not rule out a third site" 'changes | any(.text | contains("third site"))'

"$program" explain scenarios/kraft-snapshot-loop.json --runs 2 --jobs 1 --format json >"$folder/out"
claim "a snapshot loop is shown as a time" '.reruns.is_time and changes[0].this_seed.measure < written.this_seed.measure'

runs=1 # The claims below do not read the fixes, which these seeds test.
explain_json nomad '"nodes": 3' "$n1_leads"', {"at": "10s", "do": "crash", "node": "n3"}, {"at": "12s", "do": "stop", "node": "n2"}' \
    --set cluster.raft.stop_leaves=true
claim "a server whose removal the survivor has stored is not worth starting" 'step | startswith("Start n3 again")'
down='{"at": "10s", "do": "crash", "node": ["n2", "n3"]}'
explain_json etcd-3.6 '"nodes": 3' "$down"
claim "either of two crashed voters restores the quorum" 'step | startswith("Start at least one of n2 and n3")'
explain_json etcd-3.6 '"nodes": 3' "$down"', {"at": "11s", "do": "isolate", "node": "n2"}'
claim "  but if one is also cut off, only the other is named" 'step | startswith("Start n3 again")'
explain_json etcd-3.6 '"nodes": 2' '{"at": "10s", "do": "crash", "node": "n2"}, {"at": "11s", "do": "isolate", "node": "n2"}'
claim "a voter that is down and cut off needs both repairs" 'step | startswith("Start and reconnect n2")'
explain_json etcd-3.6 '"nodes": 3' "$down"', {"at": "9s", "do": "partition", "sides": [["n1"], ["n2"], ["n3"]]}'
claim "starting voters does not repair the links between them" 'step | startswith("Start and reconnect")'
for fault in '"disk-stall"' '"disk-slow", "fsync": "40s"'; do
    explain_json etcd-3.6 '"nodes": 3' "$down"', {"at": "9s", "node": ["n2", "n3"], "do": '"$fault}"
    claim "  nor a ${fault%%,*}" 'step | contains("disks need repair too")'
done
explain_json kraft-3.9 '"nodes": 3' '{"at": "9s", "do": "isolate", "node": "n3"}, {"at": "10s", "do": "crash", "node": "n3"}' "${topic[@]}"
claim "starting a broker does not reconnect it" '.recovery[0].text | contains("start n3") and contains("need repair too")'
six_down='{"at": "9s", "do": "crash", "node": ["n2", "n3", "n4", "n5", "n6", "n7"]}'
explain_json etcd-3.6 '"nodes": 9' "$six_down"
claim "of many absent voters, only enough for a quorum are named" 'step | startswith("Start n2 and n3 again")'
explain_json etcd-3.6 '"nodes": 9' "$six_down"', {"at": "10s", "do": "isolate", "node": ["n2", "n7"]}'
claim "  and none that is cut off" 'step | startswith("Start n5 and n6 again")'
"$program" explain "$folder/s.json" --runs 1 --jobs 1 >"$folder/out"
holds "the output says which steps were not simulated" grep -q "can lose data were not simulated" "$folder/out"
explain_json etcd-3.6 '"nodes": 3' "$down" --set network.loss=1
claim "a step that fails in the simulation is not given" 'step | contains("did not restore a leader")'

explain_json etcd-3.6 '"nodes": 3' '{"at": "9s", "do": "crash", "node": "leader"}, {"when": {"record": "became_leader", "count": 9}, "do": "crash", "node": "n1"}'
claim "a run whose fault never fired is not called fine" \
    '.harms[0].name == "fault-not-fired" and .light != "green"'
