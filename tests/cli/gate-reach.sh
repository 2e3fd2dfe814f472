# A baseline judges a heavier load, and adds seeds when it has too few.
. tests/cli/lib/claims.sh

check() { expect "$1" "$2" "$program" baseline check "$folder/etcd.json" "${@:3}"; } # name, exit status, flags
client='{"propose": {"every": "200ms"}}'
plan etcd '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
 "clients": ['"$client"'], "sweep": {"seeds": "1..100"},
 "timeline": [{"at": {"uniform": ["3s", "4s"]}, "do": "crash", "node": "leader"}]}'
expect "a baseline is saved" 0 "$program" baseline save "$folder/etcd.json"

check "a higher rate passes" 0 --set 'clients[0].propose.every=150ms'
check "an added client passes" 0 --set "clients=[$client, $client]"
check "  but does not hide a regression" 1 --set "clients=[$client, $client]" --set election-timeout=1500
for less in every=1s from=7s until=2s; do
    check "a client with $less tests less, and needs a new baseline" 2 --set "clients[0].propose.$less"
done

check "added seeds can prove a regression" 1 --set heartbeat-interval=50

plan etcd "$(jq '.sweep.seeds = "1..5"' "$folder/etcd.json")"
expect "a small baseline is saved" 0 "$program" baseline save "$folder/etcd.json"
close=(--set disk.fsync=2ms)
expect "a close case is undecided on the seeds that the user chose" 6 "$program" test "$folder/etcd.json" \
    "${close[@]}" --runs 5
expect "  and passes when test may add seeds" 0 "$program" test "$folder/etcd.json" "${close[@]}"
check "  as does baseline check" 0 "${close[@]}" --format json
holds "  which reports the added seeds" jq -e '.checks[0].pairs > 5' "$folder/out"
expect "  and compare agrees" 0 "$program" compare "$folder/etcd.json" --strict "${close[@]}"
