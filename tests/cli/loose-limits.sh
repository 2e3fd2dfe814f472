# raftsim does not suggest a loose limit, and warns when a starter has one.
. tests/cli/lib/claims.sh

expect "a run with short timeouts passes" 0 "$program" run scenarios/split-vote.json
tells "  and suggests no more than its limit" "Limit: 900 ms" "failover_ms<=900ms"
expect "new accepts a very long timeout" 0 "$program" new --election-timeout 50000 --heartbeat-interval 5000
holds "  and warns of its objectives" complained "allow a failover of 475 s"
tells "  which have that limit" '"failover_ms": "<= 475s"'
expect "new accepts Consul's defaults" 0 "$program" new --preset consul
holds "  without a warning" test ! -s "$folder/err"
