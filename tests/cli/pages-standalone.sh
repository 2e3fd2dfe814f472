# Tests that the pages of tune and of the standard faults lead with a result that their own figures explain.
. tests/cli/lib/claims.sh

page_has() { grep -qF -- "$2" "$folder/$1/index.html"; }

plan queue '{"duration": "5s", "cluster": {"nodes": 3, "raft": {"preset": "rabbitmq"}}, "network": {"rtt": "1ms"}}'
expect "a pause that the preset does not model fails no tuning" 0 "$program" tune "$folder/queue.json" --runs 5 --budget 20ms
holds "  and the verdict says that there is nothing to tune" judged WARN "RabbitMQ has no timeout to tune" "does not model a paused leader"

plan slow '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}}, "network": {"rtt": "1ms"},
  "timeline": [{"at": "4s", "do": "crash", "node": "leader"}], "objectives": {"failover_ms": "<= 900ms"}}'
expect "a shorter timeout meets a limit" 0 "$program" tune "$folder/slow.json" --runs 5 --budget 20ms --out "$folder/tune"
holds "  and the row of the current one has the figure that misses it" grep -qE '<td[^>]*>misses .*the worst' "$folder/tune/index.html"
holds "  and the chart does not call the new one undecided" eval "! page_has tune ', undecided'"

expect "a preset leaves some faults untested" 0 "$program" test --preset keeper --runs 1 --out "$folder/test"
holds "  but the verdict leads with the result" said "^WARN  keeper with 3 .*survived"
holds "  and the page names the system" page_has test "Standard faults: ClickHouse Keeper"
tells "  and a dash under data is explained" 'Under data, "-" means unknown'
