# Compares the usual clients with the recorded runs of the real libraries (reports/reality.md).
. tests/cli/lib/claims.sh

compare=(scripts/real/clients "$program" --runs 10)

expect "etcd's client fails and waits as clientv3 does" 0 \
    "${compare[@]}" etcd-3.6/{crash,power,pause,partition,rejoin,rolling-restart}
expect "Nomad's client fails and waits as its api package does" 0 \
    "${compare[@]}" nomad/{crash,power,pause,partition,rolling-restart}

# A known difference: raftsim does not simulate how long gossip takes to find a removed server.
expect "a removed Nomad follower returns sooner than a real one" 1 "${compare[@]}" nomad/rejoin
holds "  and the table shows the difference" says_like 'follower is cut off .* differs'

expect "an unknown case is refused" 2 "${compare[@]}" nomad/flood

# A known difference: a real member without a quorum takes seconds to exit, which shortens the hasty roll's outage.
expect "a hasty roll of etcd is simulated with a longer wait than the real one" 1 scripts/real/roll "$program" --runs 10
holds "  and a roll that waits for /readyz agrees" says_like 'readyz` [^a-z]*to[^a-z]*to[^a-z]*to[^a-z]* agrees'
