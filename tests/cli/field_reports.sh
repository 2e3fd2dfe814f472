# Tests `explain` on outages that users of real systems reported. `explain` must name the same cause and fix as the
# system's maintainers did.
. tests/cli/lib/claims.sh

shows() # phrases ...: each is in a row of the reruns, or in a recovery step
{
    local words
    for words; do advised "$words" >/dev/null || says "$words" || return 1; done
}

# Checks the cause and the fix that explain prints.
# Arguments: description of the outage, scenario name, cause, phrases of the fix.
check_cause_and_fix()
{
    every_nth_row 3 || return 0
    "$program" explain -v "scenarios/$2.json" --runs "$(few_or_all 3 8)" 2>"$folder/err" >"$folder/out"
    case $3 in
    cause:*) holds "$1: the cause" blamed "${3#cause: }" ;;
    *) holds "$1: the cause" says "$3" ;;
    esac
    holds "$1: the cure" shows "${@:4}"
}

check_cause_and_fix "an etcd member that returns costs the cluster its leader" back-from-the-cut "n2 asked for votes in term 3, and got only 1 of 3." \
    "Turn pre-vote on (pre-vote = true)"
check_cause_and_fix "NATS servers come back under new names" servers-renamed "A quorum needs 4 of the voters" \
    "Start at least one of n1, n2 and n3 again. A quorum is 4 of the 6 voters. remove Voters that are permanently gone still count towards the quorum size. Once there is a leader, remove those voters with \`nats server raft peer-remove\`."
check_cause_and_fix "three of five MicroK8s machines run" three-voters-of-five "n4 and n5 were up, but are stand-bys and cannot vote." \
    "Run 5 voters instead of 3"
check_cause_and_fix "CockroachDB removes a live replica" live-voter-removed "n1 stopped being a voter, when an operator removed it" \
    "Remove the dead voter instead of a running one" "timeline[2].node=n3"
check_cause_and_fix "a second etcd member cannot be reached" second-member-unreachable "n1 and n2 were cut off from each other because of a link failure (line 11)." \
    "Reconnect n2. A quorum is 2 of the 2 voters."
check_cause_and_fix "the larger of two sites fails" two-sites "n1, n2 and n3 were down because of a crash (line 10)." \
    "Move a voter to a third site"
check_cause_and_fix "NATS groups queue for the disk to vote" votes-wait-for-disk "Disk writes took up to 29.9 s, longer than the election timeout." \
    "Use faster, healthy disks"
holds "candidates that wait for their disks did not go down" eval 'says "The candidate was blocked" && lacks "candidate went down"'
check_cause_and_fix "a dead peer holds up what is sent to the others" peer-black-holed "the simulated bug \`shared_send_queue\` (" \
    "Fix the loop that drives the Raft library" "cluster.raft.shared_send_queue=false"
check_cause_and_fix "Redpanda servers are short of CPU" cpu-stalls "cause: the recurring process pause" \
    "Give the servers enough CPU" "Lengthen the election timeout (election_timeout_ms = 3000 ms)"
check_cause_and_fix "the disk of a hashicorp/raft leader hangs" leader-disk-hangs "stalled all commits. n1 kept sending heartbeats until" \
    "Stop the faulty node, n1"
check_cause_and_fix "etcd's syncs take seconds" reported/syncs-of-seconds "cause: slow disk writes" \
    "Give the Raft log a dedicated, faster disk"
check_cause_and_fix "Consul servers are starved" reported/starved-servers "cause: the recurring process pause" \
    "Give the servers enough CPU" "Lengthen the election timeout"
check_cause_and_fix "dead Consul servers stay voters" reported/replaced-never-removed "n4 became a voter." \
    "Remove each voter that is permanently down (consul operator raft remove-peer)"
check_cause_and_fix "a restarted follower hears no leader" reported/dead-pooled-connection "cause: the link failure from n1 to n3" \
    "Fix the network"
check_cause_and_fix "a database is busy for seconds" reported/busy-database "cause: the recurring process pause" \
    "Give the servers enough CPU"
check_cause_and_fix "each new leader blocks" reported/each-leader-blocks "cause: the process pause on" \
    "Give the servers enough CPU"
check_cause_and_fix "an upgrade stops the leader" reported/upgrade-kills-leader "was shut down" \
    "Transfer leadership before you stop a leader (LeadershipTransfer())"
check_cause_and_fix "an Ozone server rejoins" reported/slow-link-rejoins "was deposed although it was healthy" \
    "Turn pre-vote on"
check_cause_and_fix "timeouts are not random" reported/timeouts-not-random "The vote of term 2 was split between n2 and n3." \
    "Randomize election timeouts over a wider range"
check_cause_and_fix "a remote TiKV waits 1,000 ticks" reported/remote-waits-1000-ticks "n3 had a newer log" \
    "Give every server the same timers"
