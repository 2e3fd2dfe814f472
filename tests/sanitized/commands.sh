# Uses each command once. `make asan-commands` runs this under the sanitizers.
. tests/cli/lib/claims.sh

# A worker's report would not always change the command's exit status, so collect reports in files.
export ASAN_OPTIONS=log_path=$folder/sanitizer UBSAN_OPTIONS=log_path=$folder/sanitizer
# Claims that a command succeeds. Arguments: the command and its flags.
use()
{
    echo "$1" >>"$folder/used"
    expect "raftsim ${*//$folder\//} succeeds" 0 "$program" "$@"
}
no_sanitizer_report() { ! cat "$folder"/sanitizer.* 2>/dev/null; }

scenario=$folder/crash.json
plan crash '{"duration": "4s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}},
    "clients": [{"propose": {"every": "100ms"}}], "timeline": [{"at": "1s", "do": "crash", "node": "leader"}]}'
tar -xf tests/logs/etcd.tar.xz -C "$folder" history/etcd-3.4-json-15

for one in "$scenario" scenarios/kraft-broker-crash.json; do
    use run "$one" -v
    use run "$one" --format json --trace "$folder/trace.jsonl"
    use explain "$one"
    use plot "$one" --out "$folder/plot"
done
use sweep "$scenario" --seeds 1..20 --store "$folder/a.db"
use sweep "$scenario" --seeds 21..40 --store "$folder/b.db"
use merge "$folder"/{a,b}.db --store "$folder/all.db"
use report "$folder/all.db" --out "$folder/report"
use compare "$scenario" --runs 20 --set cluster.raft.pre_vote=true
use tune "$scenario" --runs 20 --budget 1s
use baseline save "$scenario" --runs 30
use baseline check "$scenario"
use test "$scenario" --junit "$folder/junit.xml"
use explore "$scenario" --runs 5
use shrink scenarios/split-vote.json --set 'expect={"split_votes": "== 0"}' --budget 2s --out "$folder/min.json"
use diagnose "$folder"/history/etcd-3.4-json-15/n?.log
use new --preset etcd-3.6
use list metrics
use schema
use bench --nodes 3 --events 10000

plan start '{"duration": "60s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}},
    "network": {"transport": "tcp"}, "until": {"record": "serving"}}'
claim=$(use live "$folder/start.json")
if [[ $claim != ok* ]] && grep -qE 'namespace|libuv|kernel' "$folder/err"; then
    claim="skipped: live: $(cat "$folder/err")"
fi
echo "$claim"

holds "no sanitizer reported an error" no_sanitizer_report
holds "every command was used" diff <(sort -u "$folder/used") <(sed -nE 's/^ROW\((\w+),.*/\1/p' sim/cli/commands.def | sort)
