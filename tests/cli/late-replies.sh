# Tests pauses and slow disks in programs built on hashicorp/raft, and outages in which a leader only stops replying to
# clients.
. tests/cli/lib/claims.sh

# Runs a scenario and checks a jq condition on its metrics. Arguments: test name, condition, scenario name, flags.
check_metrics()
{
    "$program" run "$folder/$3.json" --format json "${@:4}" >"$folder/out"
    holds "$1" jq -en "input.metrics | $2" "$folder/out"
}
# Writes a three-node scenario with one fault at 20.05 s. Arguments: name, preset, the fault's keys.
write_scenario()
{
    plan "$1" '{"duration": "32s", "cluster": {"nodes": 3, "raft": {"preset": "'"$2"'"}},
        "network": {"latency": "1ms"}, "disk": {"fsync": "0s"},
        "clients": [{"propose": {"every": "100ms", "from": "18s", "ask": "leader"}, "timeout": "9s"}],
        "timeline": [{"at": "20050ms", '"$3"'}]}'
}
slow='"do": "disk-slow", "node": "leader", "for": "8s", "fsync"'

write_scenario paused nomad '"do": "pause", "node": "leader", "for": "900ms"'
for transport in messages tcp; do
    for seed in 1 2 3; do
        check_metrics "a resumed leader's last heartbeats delay the election ($transport, seed $seed)" \
            '."outage.total_ms" > 1900' paused --seed $seed --set network.transport=$transport
    done
done

write_scenario vault vault "$slow"': "100ms"'
rarely=(--set 'clients[0].propose.every=1s')
check_metrics "a write to Vault takes two syncs of the log and two of the database" \
    '."client.outage_ms" | . > 400 and . < 410' vault "${rarely[@]}"
check_metrics "  and without apply_syncs only the first two" \
    '."client.outage_ms" | . > 200 and . < 210' vault "${rarely[@]}" --set cluster.raft.apply_syncs=false
check_metrics "  and no follower answers before the leader does" '."client.outage_ms" > 7500' vault \
    --set 'clients[0].propose.ask=any' --set 'clients[0].timeout=350ms'

write_scenario nomad nomad "$slow"': "300ms"'
check_metrics "a Nomad leader's replies wait for its next write, which makes an outage" \
    '."client.outage_ms" >= 1200 and ."outage.total_ms" >= 1200' nomad
check_metrics "  but not without applies_between_writes" \
    '."client.outage_ms" < 700 and ."outage.total_ms" == 0' nomad --set cluster.raft.applies_between_writes=false
always=(--set 'timeline=[]' --set 'clients[0].propose.every=20ms')
check_metrics "  and both syncs of a write count towards its 25 ms" '."client.outage_ms" > 160' nomad "${always[@]}" --set disk.fsync=20ms
"$program" explain "$folder/nomad.json" --runs 1 "${always[@]}" --set disk.fsync=150ms >"$folder/out"
holds "explain advises a faster disk for such outages" advised "Use faster, healthy disks"

write_scenario etcd etcd-3.6 "$slow"': "800ms"'
check_metrics "etcd is down while its database delays all replies for over a second" '."outage.total_ms" > 6000' etcd
check_metrics "  but not while its followers reply" '."outage.total_ms" < 2000' etcd --set 'clients[0].propose.ask=any'
check_metrics "  nor if the delay is shorter" '."outage.total_ms" == 0' etcd --set 'timeline[0].fsync=400ms'
"$program" explain "$folder/etcd.json" --runs 1 >"$folder/out"
tells "explain says what that leader stopped doing" "stopped applying entries"

write_scenario removed etcd-3.6 '"do": "remove-node", "node": "leader"'
check_metrics "a removed etcd leader does not hold off the election for a second" '."outage.total_ms" < 1900' removed
