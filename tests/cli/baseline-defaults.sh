# Tests that a gate judges only the user's edits after one of raftsim's defaults has changed.
. tests/cli/lib/claims.sh
. tests/cli/lib/baselines.sh
cc -shared -fPIC -Iexamples/own-raft -o "$folder/minimal.so" examples/own-raft/minimal.c
program=$(realpath "$program")
cd "$folder" || exit

check() { "$program" baseline check --jobs 1 "$@"; }
# Saves the baseline that raftsim would save if a key had another default. Arguments: name, key, value, flags.
save_with_default()
{
    "$program" baseline save "$1.json" --jobs 1 "${@:4}" >/dev/null && mv "$1.baseline" unset
    "$program" baseline save "$1.json" --jobs 1 "${@:4}" --set "$2=$3" >/dev/null && mv "$1.baseline" runs
    graft_baseline unset runs >"$1.baseline"
    edit_baseline "$1.baseline" ".defaults[\"$2\"] = \"$3\""
}

plan crash '{"duration": "12s", "cluster": {"nodes": 3, "raft": {"election_timeout": ["1s", "2s"], "heartbeat": "200ms"}},
  "network": {"loss": 0.001}, "timeline": [{"at": "5s", "do": "crash", "node": "leader"}], "sweep": {"seeds": "1..40"}}'
slower='cluster.raft.election_timeout=["2s", "4s"]'
changed='[{key: "network.transport", saved: "tcp", now: "messages"}]'
save_with_default crash network.transport tcp

expect "an untouched scenario passes" 0 check crash.json
holds "  with a warning" judged WARN
tells "  that names the default" 'the default of network.transport changed from "tcp" to "messages"' 'set network.transport to "tcp"'
expect "  also in JSON" 0 check crash.json --format json
holds "  with both values" json_has ".checks[0] | .change == \"same\" and .changed_defaults == $changed"
expect "test passes too" 0 "$program" test crash.json --jobs 1
tells "  and names the default" 'the default of network.transport changed from "tcp" to "messages"'
expect "  also in JSON" 0 "$program" test crash.json --jobs 1 --format json
holds "  with both values" json_has ".rows[0].changed_defaults == $changed"
expect "a doubled election timeout fails" 1 check crash.json --set "$slower"

expect "setting the recorded default passes" 0 check crash.json --set network.transport=tcp --format json
holds "  as identical to the saved results, without the warning" \
    json_has '.checks[0] | .same_runs and .upgrade == null and .changed_defaults == null'
expect "  and hides no regression" 1 check crash.json --set network.transport=tcp --set "$slower"
check crash.json --set network.transport=messages --format json >out
holds "setting today's default is an edit that is judged" \
    json_has '.checks[0] | (.same_runs | not) and .upgrade == null and .changed_defaults == null'

plan clients '{"duration": "9s", "cluster": {"nodes": 3}, "clients": [{"propose": {"every": "200ms"}}],
  "timeline": [{"at": "5s", "do": "crash", "node": "leader"}], "sweep": {"seeds": "1..10"}}'
save_with_default clients 'clients[0].propose.ask' any
expect "a client's default is found although the client has moved" 0 check clients.json --format json \
    --set 'clients=[{"propose": {"every": "4s", "ask": "leader", "until": "4500ms"}}, {"propose": {"every": "200ms"}}]'
holds "  and is named" json_has '.checks[0].changed_defaults[0] | .key == "clients[0].propose.ask" and .saved == "any"'

plan kube '{"duration": "6s", "cluster": {"nodes": 3, "raft": {"preset": "kubeadm"}}, "sweep": {"seeds": "1..3"},
  "clients": [{"propose": {"every": "500ms"}}, {"propose": {"every": "500ms", "ask": "any"}, "timeout": "5s"}]}'
save_with_default kube 'clients[0].propose.ask' leader
check kube.json >out
tells "a client that became the usual one is named" 'clients[0].propose.ask changed from "leader" to "usual"'
save_with_default kube 'clients[1].keepalive' 0s
check kube.json >out
tells "a client that got a keepalive is named" 'set clients[1].keepalive to "0s"'

plan topics '{"duration": "4s", "cluster": {"nodes": 3}, "topics": [{"name": "t", "partitions": 1}], "sweep": {"seeds": "1..3"}}'
save_with_default topics elector.rules fixed
check topics.json --set elector.rules=fixed --format json >out
holds "setting the recorded elector gives the saved results" json_has '.checks[0] | .same_runs and .changed_defaults == null'

plan link '{"duration": "4s", "cluster": {"nodes": 3}, "network": {"links": [{"from": "n1", "rtt": "40ms"}]}, "sweep": {"seeds": "1..3"}}'
save_with_default link 'network.links[0].both' false
check link.json >out
tells "a link that had one direction is named" 'set network.links[0].both to false'
check link.json --set 'network.links[0].both=false' --format json >out
holds "  and setting that gives the saved results" json_has '.checks[0] | .same_runs and .changed_defaults == null'

plan sender '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "chronik-2.2.3"}},
  "timeline": [{"at": "10s", "do": "pause", "node": "follower", "for": "3s"}], "sweep": {"seeds": "1..3"}}'
save_with_default sender cluster.raft.blocking_sends false
check sender.json --set cluster.raft.blocking_sends=false --format json >out
holds "turning a preset's blocking sends off again gives the saved results, and is no gain" \
    json_has '.checks[0] | .same_runs and .change == "same"'

save_with_default crash network.transport tcp --backend ./minimal.so
expect "an untouched library passes" 0 check crash.json --backend ./minimal.so --format json
holds "  with the same warning" json_has ".checks[0].changed_defaults == $changed"
"$program" baseline save crash.json --jobs 1 --backend ./minimal.so --set network.loss=0.01 >/dev/null
graft_baseline unset crash.baseline >other && mv other crash.baseline
edit_baseline crash.baseline '.defaults["network.transport"] = "tcp"'
expect "a library that no longer gives the saved results cannot hide behind a default" 6 check crash.json --backend ./minimal.so
tells "  and the check names the default" network.transport

if beyond_sample; then
    plan lossy '{"duration": "50s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, "network": {"loss": "20%"},
      "clients": [{"propose": {"every": "100ms", "ask": "leader"}, "timeout": "5s"}],
      "timeline": [{"at": "10s", "do": "crash", "node": "leader", "wait_for_leader": true}], "sweep": {"seeds": "1..200"}}'
    save_with_default lossy network.transport messages
    expect "a doubled timeout that ends the term churn of TCP, but leaves clients without service more often, is undecided" 6 \
        check lossy.json --set election-timeout=2000
fi
