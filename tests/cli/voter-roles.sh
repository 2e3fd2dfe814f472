# Tests arbiters and voters that never lead: in scenarios, in deployed files, and at the gates.
. tests/cli/lib/libraries.sh

members() # name, keys of the second member, keys of the third
{
    printf 'rs.initiate({_id: "shop", members: [\n  {_id: 0, host: "a"},\n  {_id: 1, host: "b"%s},\n  {_id: 2, host: "c"%s}\n]});\n' \
        "$2" "$3" >"$folder/$1.js"
}
members plain '' ''
members arbiter '' ', arbiterOnly: true'
members no-successor ', priority: 0' ', arbiterOnly: true'
members hidden ', priority: 0.5' ', priority: 0, hidden: true'
crash() { "$program" test --only crash --runs 2 --jobs 1 --preset "$1" --settings "$folder/$2"; }

expect "one crash stops the writes of two members with an arbiter" 1 crash mongodb arbiter.js
holds "  which is not called a missing leader" eval 'says "could not commit writes" && lacks "working leader"'
tells "  and the arbiter is listed as read" "n3 is an arbiter read: arbiterOnly, line 4"
expect "so it does if no other member may lead" 1 crash mongodb no-successor.js
tells "  and both roles are listed" "n2 never leads, n3 is an arbiter"
expect "one hidden member leaves a successor, whose priority may be any other" 0 crash mongodb hidden.js
tells "  and only priority 0 is a role" "roles n3 never leads read: priority, line 4"

late=', priority: 0, hidden: true, secondaryDelaySecs: 3600'
members one-delayed '' "$late"
expect "a delayed member is no copy, so one crash stops the writes" 1 crash mongodb one-delayed.js
holds "  and it is not called an arbiter" eval 'says "n3 is delayed" && lacks -i "arbiter"'
members two-delayed "$late" "$late"
members two-arbiters ', arbiterOnly: true' ', arbiterOnly: true'
for roles in two-arbiters:0 two-delayed:1; do
    plan calm '{"duration": "60s", "cluster": {"raft": {"preset": "mongodb", "settings": "'"${roles%:*}"'.js"}},
        "clients": [{"propose": {"every": "1s"}}]}'
    expect "a write needs a majority of the members that are no arbiters: ${roles%:*}" "${roles#*:}" \
        "$program" run "$folder/calm.json"
done
expect "  so the standard faults fail too" 1 crash mongodb two-delayed.js
tells "  and say why" "writes stop even without a fault"

printf 'rs.initiate()\nrs.add("b")\n// rs.add("c")\nrs.addArb("d")\n' >"$folder/added.js"
expect "an arbiter that a script adds counts too" 1 crash mongodb added.js
tells "  but no member in a comment" "3 voters" "n3 is an arbiter read: rs.addArb, line 4"
{ cat "$folder/plain.js"; printf 'c = rs.conf()\nc.members[1].priority = 0\nc.members[2].priority = 0\n'; } >"$folder/edited.js"
expect "priorities that a script changes are undecided" 6 crash mongodb edited.js
members variable '' ', priority: wanted'
expect "a role that is not a literal is undecided" 6 crash mongodb variable.js

keeper() # name, keys of the second server, keys of the third
{
    printf '<clickhouse><keeper_server><raft_configuration><server><id>1</id></server><server><id>2</id>%s</server><server><id>3</id>%s</server></raft_configuration></keeper_server></clickhouse>\n' \
        "$2" "$3" >"$folder/$1.xml"
}
keeper two-zeros '<priority>0</priority>' '<priority>0</priority>'
expect "Keeper takes no writes while only members of priority 0 are up" 1 crash keeper two-zeros.xml
keeper learner '' '<can_become_leader>false</can_become_leader>'
expect "a Keeper server that cannot become leader has no vote" 1 crash keeper learner.xml
tells "  which is said" "2 voters"

# ---- new, explain and the gates ----

"$program" new --preset mongodb --settings "$folder/no-successor.js" >"$folder/out" 2>/dev/null
holds "new writes the roles" json_has '.cluster.never_lead == ["n2"] and .cluster.arbiters == ["n3"]'
"$program" new --preset mongodb --settings "$folder/arbiter.js" >"$folder/new.json" 2>/dev/null
expect "explain says why an arbiter's leader cannot write" 0 "$program" explain "$folder/new.json" --seeds 1
tells "  and what to change" "3 nodes (1 arbiter)" "n3 is an arbiter, which stores no log. A write needs 2 copies" \
    "Replace each arbiter with a voter that stores the log"
holds "  in 80 columns" fits

expect "compare stops a change to an arbiter" 1 "$program" compare --preset mongodb --only crash --runs 3 --jobs 1 \
    --settings "$folder/plain.js" --settings "$folder/arbiter.js"
tells "  and names it" "roles: none → n3 is an arbiter"
cp "$folder/plain.js" "$folder/deployed.js"
plan quiet '{"duration": "30s", "cluster": {"raft": {"preset": "mongodb", "settings": "deployed.js"}}, "sweep": {"seeds": "1..5"}}'
"$program" baseline save "$folder/quiet.json" --jobs 1 >/dev/null
cp "$folder/arbiter.js" "$folder/deployed.js"
expect "so does a baseline, even of a scenario without faults" 6 "$program" baseline check "$folder/quiet.json" --jobs 1
tells "  because less is survived" "survive the loss of 0 nodes instead of 1"
members one-leader ', priority: 0' ', priority: 0'
cp "$folder/one-leader.js" "$folder/deployed.js"
expect "  as it is if only one member may lead" 6 "$program" baseline check "$folder/quiet.json" --jobs 1
tells "  although all have a log" "survive the loss of 0 nodes instead of 1"

# ---- only a voter that never leads has the newest log ----

plan newest '{"duration": "60s", "cluster": {"nodes": 3, "never_lead": ["n2"]},
 "clients": [{"propose": {"every": "100ms"}}],
 "timeline": [{"at": "50ms", "do": "campaign", "node": "n1"}, {"at": "4.5s", "do": "isolate", "node": "n3", "for": "500ms"},
              {"at": "5s", "do": "crash", "node": "n1"}]}'
newest() { "$program" run "$folder/newest.json" --set "cluster.raft.preset=$1" "${@:2}"; }
expect "plain Raft deadlocks" 1 newest etcd
"$program" explain "$folder/newest.json" --set cluster.raft.preset=etcd --seeds 1 >"$folder/out"
tells "  and explain says why" "only a voter that never leads has the newest log"
expect "in MongoDB, the other member catches up and leads" 0 newest mongodb \
    --set 'expect={"failover_ms": "<= 12s", "leaders.count": "== 2"}'
expect "in Keeper, it leads after 20 heartbeats, and hands over" 0 newest keeper \
    --set 'expect={"failover_ms": [">= 9.5s", "<= 15s"], "leaders.count": "== 3"}'
plan returns '{"duration": "120s", "cluster": {"nodes": 3, "never_lead": ["n1"], "raft": {"preset": "mongodb"}},
 "clients": [{"propose": {"every": "1s"}}], "expect": {"leaders.count": "== 1"},
 "timeline": [{"at": "30s", "do": "isolate", "node": "follower", "for": "70s"}]}'
expect "a member that returns with an old log does not depose a healthy primary" 0 \
    "$program" sweep "$folder/returns.json" --runs 30 --jobs 1
"$program" explain "$folder/newest.json" --seeds 1 --set 'cluster.never_lead=["n2","n3"]' \
    --set 'timeline=[{"at": "5s", "do": "remove-node", "node": "n1"}]' >"$folder/out"
holds "explain does not blame unresponsive members if all respond" lacks "unresponsive members"

plan even '{"cluster": {"nodes": 3, "raft": {"preset": "consul"}}}'
jq '.cluster.never_lead = ["n3"]' "$folder/even.json" >"$folder/witness.json"
"$program" compare "$folder"/{even,witness}.json --standard-faults --only crash --runs 1 --jobs 1 >"$folder/out"
tells "a design that cannot be built is not rated" "? The design has topics or roles that its system lacks"

# ---- copies ----

plan five '{"duration": "20s", "cluster": {"nodes": 5, "arbiters": ["n4", "n5"], "raft": {"preset": "etcd"}},
 "clients": [{"propose": {"every": "100ms", "ask": "any"}, "timeout": "1s"}], "strict": true,
 "expected_harms": ["wrong-model"], "timeline": [{"at": "5s", "do": "crash", "node": ["n4", "n5"]}]}'
five() { "$program" run "$folder/five.json" "$@"; }
expect "three members write without their two arbiters, which no client asks" 0 five
expect "  but each of the three is needed" 1 five --set 'timeline[0].node=n3'
expect "a single member with a log commits alone" 0 five --set 'cluster.arbiters=["n2","n3","n4","n5"]'
expect "  also without a majority, for as long as it leads" 0 five --set 'cluster.arbiters=["n2","n3","n4","n5"]' \
    --set 'timeline[0].node=["n3","n4","n5"]' --set cluster.raft.preset=paper
for to in follower all; do
    expect "a transfer to \"$to\" passes over the arbiters" 0 "$program" sweep "$folder/five.json" --runs 5 --jobs 1 \
        --set 'cluster.arbiters=["n1","n2"]' --set 'timeline=[{"at": "5s", "do": "transfer", "to": "'$to'"}]'
done
expect "so does a stall of a follower's disk" 0 "$program" sweep "$folder/five.json" --runs 5 --jobs 1 \
    --set 'timeline=[{"at": "5s", "do": "disk-stall", "node": "follower", "for": "100ms"}]'
expect "a rolling restart does not wait for an arbiter's log" 0 five --set cluster.nodes=7 --set duration=45s \
    --set 'cluster.arbiters=["n1"]' \
    --set 'timeline=[{"at": "5s", "do": "stop", "node": "each:node", "every": "5s", "for": "1s", "healthy_for": "0s"}]'

# ---- roles that a system lacks ----

plan calm '{"duration": "30s", "cluster": {"nodes": 3}}'
while read -r preset role status; do
    expect "$role with the preset $preset exits with $status" "$status" "$program" run "$folder/calm.json" \
        --set cluster.raft.preset="$preset" --set "cluster.$role=[\"n3\"]" </dev/null
done <<'END'
hashicorp arbiters 0
mongodb arbiters 0
keeper never_lead 0
keeper arbiters 6
etcd arbiters 6
consul never_lead 6
END
tells "  and says why" "consul has no voters that never lead"

# ---- refusals ----

refused "KRaft has no arbiters" 'KRaft does not support "arbiters"' run "$folder/five.json" --set cluster.raft.preset=kraft
refused "  nor voters that never lead" 'KRaft does not support "never_lead"' run "$folder/newest.json" \
    --set cluster.raft.preset=kraft
refused "some voter must be able to lead" "at least one voter that may lead" run "$folder/five.json" \
    --set 'cluster.never_lead=["n1","n2","n3"]'
refused "an arbiter must vote" "n5 is not a voter" run "$folder/five.json" --set cluster.voters=4
refused "members do not change beside an arbiter" 'cannot be combined with "remove-node"' run "$folder/five.json" \
    --set 'timeline[0].do=remove-node'
refused "  nor are stand-bys promoted there" 'cannot be combined with "target_voters"' run "$folder/five.json" \
    --set cluster.raft.preset=dqlite --set 'cluster.arbiters=["n3"]'

build_library plain ''
refused "a user's library has neither role" 'does not support "arbiters"' run "$folder/five.json" --backend "$folder/libplain.so"
refused "  and live runs neither" 'live cannot run "arbiters"' live "$folder/five.json"

expect "random faults break no rule with two arbiters of five" 0 "$program" test swarm --runs "$(few_or_all 10 2000)" \
    --jobs 1 --set cluster.nodes=5 --set 'cluster.arbiters=["n4","n5"]'
