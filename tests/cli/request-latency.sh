# Tests request.latency_ms, what an objective says that it counted, and objectives on misleading metrics.
. tests/cli/lib/claims.sh

net='"network": {"latency": {"uniform": ["1ms", "9ms"]}}'
plan raft '{"duration": "20s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}, '"$net"',
  "clients": [{"propose": {"every": "73ms", "from": "6s"}, "read": {"every": "90ms", "from": "6s"}, "timeout": "1s"}],
  "timeline": [{"at": "8s", "do": "crash", "node": "leader"}]}'
plan kafka '{"duration": "40s", '"$net"',
  "cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": "kraft-4.3"}},
  "topics": [{"name": "pay", "partitions": 3, "replication_factor": 3, "min_insync_replicas": 2}],
  "clients": [{"produce": {"topic": "pay", "every": "210ms", "from": "10s"}}],
  "timeline": [{"at": "15s", "do": "crash", "node": "partition-leader:pay/0"}]}'
raft=$folder/raft.json kafka=$folder/kafka.json
latency=request.latency_ms

# Succeeds if a Python condition holds for the last JSON output, `page`. `metric` is the run's request.latency_ms, and
# the fields of the last objective are variables. traced(percent, seeds) computes a percentile and count from traces.
json_satisfies()
{
    python3 -c "
import decimal, json, math, sys
def traced(percent, *seeds):
    times = []
    for seed in seeds:
        sent = {}
        for one in map(json.loads, open(f'$folder/{seed}.trace')):
            kind, key = one.get('record'), one.get('call', one.get('produced'))
            if kind in ('called', 'produced'):
                sent[key] = one['at_ns']
            elif kind in ('answered', 'acked'):
                ns = decimal.Context(3, decimal.ROUND_UP).create_decimal(one['at_ns'] - sent[key])
                times.append(int(ns) / 1e6 if one.get('outcome', 'ok') == 'ok' else math.inf)
    return sorted(times)[math.ceil(len(times) * percent / 100) - 1], len(times)
page = json.load(open('$folder/out'))
page = page.get('rows', [page])[0]
metric = page['metrics'].get('$latency') if isinstance(page.get('metrics'), dict) else None
globals().update(page.get('objectives', [{}])[-1])
print(metric, page.get('objectives'), page['light'])
sys.exit(not ($1))"
}
# Arguments: test name, exit status, condition, raftsim's arguments.
check()
{
    expect "$1" "$2" "$program" "${@:4}" --format json
    holds "  $3" json_satisfies "$3"
}

for file in "$raft" "$kafka"; do
    limit=(--objective "$latency.p50<=1ms")
    for seed in 1 2; do
        check "a run of ${file##*/} agrees with its trace" 0 \
            "(value, samples) == traced(50, $seed) and value == metric['p50'] and sample_unit == 'request'" \
            run "$file" --seed $seed "${limit[@]}" --trace "$folder/$seed.trace"
    done
    check "a sweep pools the requests" 1 "(value, samples) == traced(50, 1, 2)" \
        sweep "$file" --runs 2 "${limit[@]}" --store "$file.db"
    check "merge computes another percentile" 1 "(value, samples) == traced(70, 1, 2)" \
        merge "$file.db" --objective "$latency.p70<=1ms"
done
check "expect has the same value" 1 "page['expectations'][0]['got'] == traced(99, 1)[0]" \
    run "$kafka" --seed 1 --set "expect={\"$latency.p99\": \"<= 1s\"}"
pooled=(--runs 2 --set "sweep={\"expect\": {\"$latency.p99\": \"<= 1s\"}}")
check "so has sweep.expect" 1 "page['expectations'][0]['got'] == traced(99, 1, 2)[0]" sweep "$kafka" "${pooled[@]}"
check "test checks it" 1 "page['light'] == 'red'" test "$kafka" "${pooled[@]}"

every=(--objective "$latency<=1s")
cold=(--set 'clients=[{"propose": {"every": "5ms"}, "timeout": "1s"}]')
check "a failed request misses every limit" 1 "value is None and metric['unended']" run "$raft" --objective "$latency<=1h"
check "the cold start and requests in flight do not" 0 "answer == 'met'" \
    run "$raft" "${cold[@]}" --set 'timeline=[]' "${every[@]}"
check "a cold start that never ends does" 1 "answer == 'missed'" \
    run "$raft" "${cold[@]}" --set 'timeline=[{"at": "1ms", "do": "crash", "node": ["n1", "n2"]}]' "${every[@]}"
check "a record that is never answered counts with its age" 1 "value > 90000" \
    run "$kafka" --set 'timeline[0].node=["b1", "b2", "b3"]' "${every[@]}"
check "requests of the extra time count only in the slowest request" 0 \
    "metric['count'] == 23 and page['metrics']['client.slowest_ms'] > 8000" run "$kafka" --set duration=15001ms
check "with acks=0, a lost record counts as failed" 1 "value is None and metric['unended'] and metric['p50'] < 10" \
    run "$kafka" --set 'clients[0].produce.acks=0' "${every[@]}"
check "so does a lost command of a client without replies" 1 "value is None and metric['unended'] and metric['p50'] < 20" \
    run "$raft" --set 'clients=[{"propose": {"every": "1s", "ask": "leader"}}]' "${every[@]}"
refused "it has no value per run" "no value per run" compare "$raft" --set duration=9s --metric $latency
holds "  and the error names a flag that takes it" grep -qF -e "--objective '$latency.p50<=500ms'" "$folder/err"
refused "a percentile of it gets the same hint" "--objective '$latency.p75<=500ms'" report "$raft" --metric $latency.p75
expect "  and that flag works" 0 "$program" report "$raft" --runs 20 --objective "$latency.p75<=500ms" --out "$folder/charts"
holds "  with a chart of the latency" grep -qr --include='*.gp' "$latency" "$folder/charts"

check "failovers are counted" 0 "(samples, sample_unit, page['light']) == (2, 'failover', 'green')" \
    sweep "$raft" --runs 2 --objective 'failover.outage_ms.max<=1m'
check "so are runs" 0 "(samples, sample_unit, page['light']) == (2, 'run', 'green')" \
    sweep "$kafka" --runs 2 --objective 'failover_ms.max<=1m' --store "$folder/plain.db"
check "a file without the samples cannot tell" 6 "'cannot tell' in reason" merge "$folder/plain.db" "${every[@]}"

is_amber() # raftsim's arguments
{
    check "$1: a maximum of means is amber" 0 "page['light'] == 'amber' and suggested_metric == '$latency'" \
        "$@" --objective 'produce.latency_ms.max<=1m'
    check "$1: the controller alone is undecided" 6 "suggested_metric == 'failover_ms'" \
        "$@" --objective 'failover.outage_ms<=1s'
}
is_amber run "$kafka"
is_amber sweep "$kafka" --runs 2
is_amber test "$kafka" --runs 2
is_amber merge "$folder/plain.db"
check "the controller suffices if no partition failed" 0 "page['light'] == 'green'" \
    sweep "$kafka" --runs 2 --set 'timeline=[{"at": "15s", "do": "crash", "node": "c1", "for": "100ms"}]' \
    --objective 'failover.outage_ms<=10s'
