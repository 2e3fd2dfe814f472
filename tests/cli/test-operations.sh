# Tests how the standard faults operate a cluster: the roll waits, and brokers have a supervisor.
. tests/cli/lib/claims.sh

# Runs standard faults on one seed, and prints JSON. Arguments: preset, faults, flags.
faults() { "$program" test --preset "$1" --only "$2" --runs 1 --format json "${@:3}"; }
# Succeeds if a jq condition holds for all tested rows.
all_rows() { json_has "[.rows[] | select(.verdict != \"not tested\")] | length > 0 and all($1)"; }
# Writes Kafka settings whose first election outlasts the brokers' registration. Arguments: name, roles.
write_slow_election()
{
    printf '%s\n' "process.roles=$2" node.id=1 controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093 \
        default.replication.factor=3 min.insync.replicas=2 controller.quorum.election.timeout.ms=61000 \
        >"$folder/$1.properties"
}

# ---- the roll ----

for preset in etcd-3.5 consul kraft-4.1; do
    expect "$preset survives the roll with a start of 45 s" 0 faults $preset rolling-restart --set cluster.startup=45s
    holds "  without a harm" all_rows '.verdict == "survived"'
done
holds "the roll and the supervisor are listed as assumed" json_has \
    '[.cluster[-2:][] | [.name, .origin]] == [["rolling restart", "assumed"], ["a process that exits", "assumed"]]'
holds "  and so is the warm start" json_has \
    'any(.cluster[]; .name == "startup time" and .origin == "assumed")'
expect "a full restart is judged when the slow starts have ended" 0 \
    faults etcd-3.5 full-restart --set cluster.startup=45s
expect "a start that outlasts the warm-up harms no row" 0 faults kraft-4.1 power,rolling-restart --set cluster.startup=2m
holds "  nor causes a warning" all_rows '.verdict == "survived"'

expect "a roll whose first node does not come back fails" 1 \
    faults etcd-3.6 crash,rolling-restart --set cluster.startup=20m --set 'clients[0].propose.every=1s' \
    --objective 'failover_ms<=10s'
holds "  as an unfinished step, and meets no objective" json_has '.rows[] | select(.keys.fault == "rolling-restart") |
    .verdict == "failed" and .harms[0].name == "step-unfinished" and .objectives[0].answer == "undecided"'

for preset in etcd-3.6 kraft-4.1; do
    expect "$preset does not survive a crash whose node is not back" 1 faults $preset crash --set cluster.startup=1h
    holds "  and the row says so" all_rows '.harms[0].name == "step-unfinished" and (.details | contains("still starting"))'
done
expect "nor a replacement whose new member never starts" 1 faults etcd-3.6 replace --set cluster.startup=1h
"$program" new --preset etcd-3.6 --fault crash | "$program" run - --set cluster.startup=2m --set cluster.warm_start=true \
    --format json >"$folder/out"
holds "a shorter start is awaited, and so is the node's return" json_has \
    '.harms == [] and .simulated_ms + .metrics.ran_on_ms > .actions[0].end_ms + 121000'

for fault in replace full-restart; do
    expect "new writes the fault $fault" 0 "$program" new --preset etcd-3.6 --fault $fault
    holds "  which does not wait" json_has 'all(.timeline[]; has("healthy_for") | not)'
done

# ---- brokers that exit ----

write_slow_election dedicated controller
dedicated=(--settings "$folder/dedicated.properties" --brokers 3 --set 'clients[0].produce.every=10s')
expect "brokers that exit before the first election come back" 0 faults kraft-4.1 crash "${dedicated[@]}"
holds "  and serve" all_rows '.never_started == false and .failed_share.max == 0'
expect "without a supervisor, they fail the test" 1 faults kraft-4.1 crash "${dedicated[@]}" --set cluster.restart_after=null
holds "  because the partitions never start" all_rows '.never_started and (.details | contains("could not register"))'
holds "  and the supervisor is not listed as assumed" json_has '.cluster[-1] | .origin == "flag" and .value == "stays down"'

for supervisor in null 300s; do
    expect "faults that restart brokers which had exited do not pass, with restart_after=$supervisor" 6 \
        faults kraft-4.1 second-failure,full-restart "${dedicated[@]}" --set cluster.restart_after=$supervisor
    holds "  and name such a broker" all_rows '.verdict == "undecided" and (.details | contains("had exited before any fault"))'
done

# ---- a cluster that never starts ----

write_slow_election combined broker,controller
expect "controllers that keep exiting with their brokers fail" 1 \
    faults kraft-4.1 loss --settings "$folder/combined.properties" --set 'clients[0].produce.every=10s'
holds "  and the headline names the setting, but no fault" json_has \
    '.headline | contains("never started") and contains("initial.broker.registration.timeout.ms") and (contains("loss") | not)'

expect "a round trip above the election timeout fails" 1 faults etcd-3.6 crash,replace,rolling-restart --rtt 5s
holds "  in each row, before its fault" all_rows '.verdict == "failed" and .never_started'
expect "the text says so too" 1 "$program" test --preset etcd-3.6 --only crash,replace,rolling-restart --rtt 5s --runs 1
holds "  once" test "$(unwrapped | grep -o 'never started' | wc -l)" = 1

expect "a cluster that starts, but loses its quorum, fails" 1 faults etcd-3.6 crash --nodes 2
holds "  because of the fault" all_rows '.never_started == false'
