# Tests that advice to shorten a timeout names the delays that it rests on, and warns if there is no disk.
. tests/cli/lib/claims.sh

plan typed '{"duration": "10s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}},
    "network": {"latency": {"uniform": ["1ms", "5ms"]}}}'
tune() { "$program" tune "$folder/typed.json" --runs 30 --budget 100ms "$@"; }

expect "a scenario without a disk gets a shorter timeout" 0 tune --format json
holds "  with a warning in the verdict" json_has '.verdict == "change" and .light == "amber" and
    .judgement.word == "WARN" and (.disk_warning as $warning | .judgement.reason | contains($warning))'
holds "  that names its delays" json_has '.assumed_delays | contains("1-5 ms") and contains("fsync 0 s")'
holds "  which are no placeholders" json_has '.placeholder_delays == false'
expect "the text and the page" 0 tune --out "$folder/page"
tells "  say both" "1-5 ms" "disk.fsync"
holds "  in the page too" grep -q "rests on the scenario.*1-5 ms" "$folder/page/index.html"
expect "a disk that takes no time" 0 tune --set disk.fsync=0s --format json
holds "  is no disk" json_has '.disk_warning != null'
expect "a scenario with a disk and one slow link" 0 tune --format json --set disk.fsync=2ms \
    --set 'network.links=[{"from": "n2", "to": "n3", "latency": "9ms"}]'
holds "  passes, and names both" json_has '.judgement.word == "PASS" and .disk_warning == null and
    (.assumed_delays | contains("9 ms") and contains("fsync 2 ms"))'
expect "a timeout that must grow" 0 tune --set cluster.raft.tick=5ms --format json
holds "  gets neither remark" json_has '.verdict == "change" and .assumed_delays == null and .disk_warning == null'

"$program" new --preset etcd --nodes 3 >"$folder/starter.json"
tune_with_disk() { "$program" tune "$folder/starter.json" --runs 5 --budget 20ms --set disk.fsync=3ms "$@"; }
expect "a starter scenario in which only the disk was measured" 0 tune_with_disk
tells "  keeps its timeout, and names what is still a placeholder" "on assumed delays, keep" "jitter and loss in this scenario are placeholders"
expect "  and its rate of needless elections does not pass" 1 tune_with_disk --needless
expect "with a measured network too" 0 tune_with_disk --set 'network={"latency": {"uniform": ["1ms", "2ms"]}}'
tells "  it gets a shorter timeout" "The shorter timeout rests on"
