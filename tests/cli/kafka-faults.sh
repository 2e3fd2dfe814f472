# Tests that the standard faults harm badly configured Kafka clusters, but not well configured ones.
. tests/cli/lib/claims.sh

# Writes server.properties.
# Arguments: process roles, replication factor, min ISR, replication factor of the offsets topic.
write_properties()
{
    printf '%s\n' node.id=1 controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093 "process.roles=$1" \
        "default.replication.factor=$2" "min.insync.replicas=$3" \
        "offsets.topic.replication.factor=$4" >"$folder/server.properties"
}
# Generates row.json with `raftsim new`: a scenario with one fault on the cluster that server.properties describes.
# Arguments: fault, flags of `new`.
write_fault_scenario()
{
    "$program" new --preset kraft --settings "$folder/server.properties" --fault "$@" >"$folder/row.json"
}
# Generates row.json for one fault, and runs that scenario without its objectives. Arguments: fault, flags of `new`.
run_fault() { write_fault_scenario "$@" && "$program" run "$folder/row.json" --set objectives=null; }

for roles in broker broker,controller; do
    write_properties $roles 3 2 3
    for fault in crash power pause partition controller-crash loss zone:b rolling-restart; do
        expect "a sound cluster with roles $roles survives $fault" 0 run_fault $fault --zones 3
    done
    expect "  a controller's slow disk delays records only on a broker" "$([ $roles = broker ] && echo 0 || echo 1)" run_fault slow-disk
    for fault in one-way hung-disk; do
        expect "  but not $fault" 1 run_fault $fault
    done
    expect "  and two controllers do not survive a crash" 1 run_fault controller-crash --nodes 2
    for weak in "2 2 3" "3 2 1" "1 1 3"; do
        read -r replicas min_isr offsets <<<"$weak"
        write_properties $roles "$replicas" "$min_isr" "$offsets"
        expect "  nor do $replicas replicas, min ISR $min_isr and $offsets offsets replicas" 1 run_fault crash
    done
done

write_properties broker,controller 3 2 3
write_fault_scenario controller-crash
expect "commits that time out during one failover are one outage" 0 \
    "$program" sweep "$folder/row.json" --set objectives=null --seeds 20..40
write_fault_scenario controller-partition
"$program" run "$folder/row.json" --set objectives=null --format json >"$folder/out"
holds "other partitions' failovers do not excuse a consumer that waits for the fault to end" \
    jq -e 'any(.harms[]; .name == "not-survived")' "$folder/out"

# A consumer group stops permanently only if it loses both its coordinator and the leader of a partition.
write_properties broker 3 2 1
for shape in 3 7 "4 --zones 3" "5 --zones 2" "9 --zones 3"; do
    read -ra flags <<<"$shape"
    write_fault_scenario crash --brokers "${flags[@]}" 2>/dev/null
    "$program" run "$folder/row.json" --set 'timeline[0].for=null' --set duration=60s --format json >"$folder/out"
    holds "with --brokers $shape, the crashed broker is leader and coordinator" \
        jq -e '.metrics["consume.stopped_groups"] == 1' "$folder/out"
done

write_properties broker 3 2 3
write_fault_scenario power
expect "a shorter request timeout shortens the wait of both clients" 0 "$program" run "$folder/row.json" \
    --set request.timeout.ms=5000 --objective 'client.wait_ms<=16s'
refused "a consumer's timeout cannot be 0" "above 0" run "$folder/row.json" --set 'clients[1].consume.timeout=0s'
