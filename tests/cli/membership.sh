# Tests the membership changes that a cluster makes by itself: dqlite's stand-bys, and servers that stay removed.
. tests/cli/lib/claims.sh

# Runs a scenario, and leaves its text in out. Arguments: claim, exit status, keys of "cluster", timeline, flags.
check_run()
{
    plan one '{"duration": "150s", "cluster": {'"$3"'}, "clients": [{"propose": {"every": "1s"}}], "timeline": ['"$4"']}'
    expect "$1" "$2" "$program" run "$folder/one.json" "${@:5}"
}
at() { printf '{"at": "%s", "do": "%s", "node": %s%s}' "$1" "$2" "$3" "${4:+, \"for\": \"$4\"}"; } # time, action, node, length
dqlite() { printf '"nodes": %s, "raft": {"preset": "dqlite"}%s' "$1" "${2:+, $2}"; }               # nodes, more keys

# ---- dqlite ----

together=$(at 30s crash '["leader", "follower"]')
check_run "five dqlite nodes have no leader once two voters crash together" 1 "$(dqlite 5)" "$together"
tells "  and liveness is not required of the stand-bys" "no healthy quorum"
expect "  explain names the stand-bys" 0 "$program" explain "$folder/one.json" --runs 2
tells "  and advises their promotion" "n4 and n5 were up, but are stand-bys" "Promote the non-voting servers"
check_run "five voters survive that, if the scenario names them" 0 "$(dqlite 5 '"voters": 5')" "$together"
holds "  and none of them is demoted" lacks "MEMBERS"
check_run "  or with target_voters" 0 "$(dqlite 5)" "$together" --set cluster.raft.target_voters=5
check_run "cowsql's Raft library has no stand-bys" 0 '"nodes": 5, "raft": {"preset": "cowsql"}' "$together"

in_turn="$(at 30s crash '"n2"'), $(at 75s crash '"n3"')"
plan turn '{"duration": "120s", "cluster": {'"$(dqlite 5)"'}, "timeline": ['"$in_turn"'], "expect": {"members.changed": "== 4"}}'
expect "two voters that crash 45 s apart are both replaced" 0 "$program" sweep "$folder/turn.json" --runs 20 --jobs 1
expect "  but not always if they are 10 s apart" 1 \
    "$program" sweep "$folder/turn.json" --runs 20 --jobs 1 --set expect=null --set 'timeline[1].at=40s'
check_run "a dead voter keeps its vote if no stand-by can take it" 0 "$(dqlite 4)" "$(at 20s crash '["n2", "n4"]')"
holds "  so the members do not change" lacks "MEMBERS"
check_run "a stand-by whose disk hangs is passed over" 0 "$(dqlite 5)" "$(at 20s disk-stall '"n4"'), $(at 30s crash '"n2"')"
tells "  for the next one" "n5 became a voter"
check_run "a demoted voter that restarts takes a missing vote at once" 0 "$(dqlite 4)" \
    "$(at 20s crash '"n2"' 80s), $(at 70s crash '"n3"')"
holds "  without waiting for the leader's timer" says_like "100\.[0-9]+ s n2 became a voter"

check_run "two voters that get SIGTERM together hand their votes over" 0 "$(dqlite 5)" "$(at 30s stop '["leader", "follower"]')" --strict
holds "  within a second" says_like "30\.[0-9]+ s n4 became a voter.* 30\.[0-9]+ s n5 became a voter"
check_run "  but not without stop_hands_over" 1 "$(dqlite 5)" "$(at 30s stop '["n1", "n2"]')" --set cluster.raft.stop_hands_over=false

zones='"zones": {"a": ["n1", "n2", "n3"], "b": ["n4"], "c": ["n5"]}'
check_run "the voters begin in different zones" 0 "$(dqlite 5 "$zones")" "$(at 30s crash '"zone:a"')"
check_run "  and a zone that returns gets its voter back" 0 "$(dqlite 5 "$zones")" "$(at 20s crash '"n5"' 60s)"
holds "  from the zone with two" says_like "n2 became a voter.*n5 became a voter.*n[12] became a non-voter"
check_run "of two nodes, only one votes" 0 "$(dqlite 2)" "$(at 30s crash '"n2"')" --strict

expect "the standard faults find that two of five dqlite nodes are too many" 1 \
    "$program" test --preset dqlite --nodes 5 --together 2 --only together,replace --runs 3 --jobs 1
tells "  and say why" "3 voters and 2 stand-bys" "Only 3 of the 5 nodes vote"
plan moved '{"duration": "60s", "cluster": {'"$(dqlite 3)"'}, "expect": {"liveness": "holds"}, "expected_harms": "long-outage", "timeline": [
    {"at": "1ms", "do": "campaign", "node": "n1"},
    {"at": "10s", "do": "crash", "node": "n3"}, {"at": "11s", "do": "isolate", "node": "n2", "for": "40s"},
    {"at": "34s", "do": "new-address", "node": "n2", "for": "20s"}]}'
expect "liveness allows for dqlite's 15 minutes on a connection to an old address" 0 "$program" run "$folder/moved.json"
plan five '{"duration": "60s", "cluster": {'"$(dqlite 5)"'}, "clients": [{"propose": {"every": "1s"}}]}'
if beyond_sample; then
    expect "random faults break no rule while roles change" 0 "$program" explore "$folder/five.json" --runs 150 --jobs 1
fi

# ---- servers that stay out ----

vault='"nodes": 4, "raft": {"preset": "vault", "remove_dead_after": "1m", "min_voters": 3}'
away=$(at 30s stop '"follower"' 90s)
check_run "a Vault server that autopilot removed fails a strict run" 1 "$vault" "$away" --strict
tells "  as it runs, but stays out" "has not been a member since the leader removed it as dead" membership-lost
cp "$folder/one.json" "$folder/pruned.json"
expect "  explain names the removal" 0 "$program" explain "$folder/pruned.json" --runs 2
tells "  which is for good" "Nothing added n2 back"
holds "  and Vault's settings" eval 'advised "min_quorum = 4" && advised "cleanup_dead_servers = false)"'
holds "  without denying the minimum that is set" lacks "no matter how few"
check_run "  also after it left on SIGTERM" 1 "$vault" "$(at 30s stop '"follower"' 10s)" --strict --set cluster.raft.stop_leaves=true
check_run "a server that stays down is no harm" 0 "$vault" "$(at 30s stop '"follower"')" --strict
check_run "  nor one that stays frozen" 0 "$vault" "$(at 30s pause '"follower"')" --set 'expect={"members.lost": "== 0"}'
check_run "  nor one that the timeline removes" 0 "$vault" "$(at 30s remove-node '"follower"')" --strict
for preset in consul nomad; do
    check_run "  nor one of $preset, which rejoins" 0 '"nodes": 4, "raft": {"preset": "'$preset'"}' "$away" --strict
done
check_run "  or would, if it were not cut off" 0 '"nodes": 4, "raft": {"preset": "consul"}' "$(at 30s isolate '"follower"')" --strict

on=cleanup_dead_servers=true threshold=dead_server_last_contact_threshold
for setting in cleanup_dead_servers=false $threshold=10m min_quorum=4; do
    check_run "--set $setting keeps the server" 0 "$vault" "$away" --strict --set "$setting"
done
vault='"nodes": 4, "raft": {"preset": "vault"}'
check_run "Vault's clean-up waits for 24 h by default" 0 "$vault" "$away" --strict --set $on
check_run "  and its threshold alone removes nothing" 0 "$vault" "$away" --strict --set $threshold=1m
check_run "  but both together do" 1 "$vault" "$away" --strict --set $on --set $threshold=1m
check_run "  in either order" 1 "$vault" "$away" --strict --set $threshold=60 --set $on
check_run "  except in a cluster of three" 0 "$vault" "$away" --strict --set $on --set $threshold=1m --set cluster.nodes=3
printf 'resource "vault_raft_autopilot" "main" {\n  cleanup_dead_servers = true\n  %s = "1m"\n  min_quorum = 3\n}\n' $threshold >"$folder/main.tf"
check_run "  also from Terraform" 1 "$vault" "$away" --strict --settings "$folder/main.tf"
refused "a threshold that Vault refuses" "from 60000 ms" run "$folder/one.json" --set $threshold=10s
refused "a min_quorum that Vault refuses" "from 3" run "$folder/one.json" --set min_quorum=2
