# An operator who searches the reference for a setting of a real system finds it.
. tests/cli/lib/claims.sh

lacking() # Prints each setting that raftsim reads and the reference does not name.
{
    # A row with UNIT_OF_WORD is only named in advice.
    sed -nE '/UNIT_OF_WORD/d; s/^(BROKER_|ELECTOR_)?SETTING\([^,]*, "([^"]*)".*/\2/p' \
        sim/scenario/systems/*.def raft/defaults.def |
        sort -u | tee "$folder/names" | while read -r name; do
        grep -qF -- "$name" docs/reference.md || echo "$name"
    done
}
holds "the reference names every setting that raftsim reads" diff /dev/null <(lacking)
for name in raft_multiplier performance_multiplier heartbeat-interval controller.quorum.fetch.timeout.ms \
    broker.session.timeout.ms; do
    holds "  such as $name" grep -qF -- "$name" "$folder/names"
done
holds "its top says where flags and make's variables are" \
    grep -q 'raftsim COMMAND --help.*make help' <(head docs/reference.md)

plan placed '{"duration": "12s", "cluster": {"nodes": 4, "voters": 3, "raft": {"preset": "etcd-3.6"}},
    "network": {"transport": "tcp", "latency": "20ms"},
    "clients": [{"propose": {"every": "10ms"}, "timeout": "1s", "at": "n4", "endpoints": ["n1", "n2", "n3"]}]}'
wait_under() # timeline
{
    "$program" run "$folder/placed.json" --set "timeline=$1" --format json | jq '.metrics["client.wait_ms"] | floor'
}
calm=$(wait_under '[]')
holds "as it says, reset-connection spares a placed client" \
    test "$(wait_under '[{"at": "10s", "do": "reset-connection", "from": "n4", "both": true}]')" -eq "$calm"
holds "  but isolate does not" \
    test "$(wait_under '[{"at": "10s", "do": "isolate", "node": "n4", "for": "100ms"}]')" -gt "$calm"
