# Tests the HTML page that `plot` writes for one run. `make pages` tests its behaviour in a browser.
. tests/cli/lib/claims.sh

# Checks a Python condition on the HTML page just written. The condition can use these variables: `page` (the HTML),
# `facts` (its embedded JSON), `records` (the size of its trace events in bytes), `said` (each event's description) and
# `arrows`. An event can have up to two causes. For each event with a second cause, `arrows` holds the descriptions of
# the event and of that cause.
page_satisfies()
{
    python3 - "$folder/pictures" "$1" <<'END'
import base64, json, pathlib, re, sys, zlib
page = next(pathlib.Path(sys.argv[1]).glob("*.html")).read_text()
packed = re.search(r'<script type="text/plain" id="data">(.*?)</script>', page, re.S).group(1)
line, _, columns = zlib.decompress(base64.b64decode(packed)).partition(b"\n")
facts, records = json.loads(line), len(columns)
if re.search("said|arrows", sys.argv[2]):  # Decoding the events is slow, and most conditions do not read them.
    numbers = [sum((byte & 127) << 7 * i for i, byte in enumerate(number))
               for number in re.findall(rb"[\x80-\xff]*[\x00-\x7f]", columns)]
    sentence, back = (numbers[column * facts["count"]:][:facts["count"]] for column in (8, 10))
    said = [facts["sentences"][number] for number in sentence]
    arrows = [(said[i], said[i + (step >> 1) * (1 if step & 1 else -1)]) for i, step in enumerate(back) if step]
if not eval(f"({sys.argv[2]})"):
    sys.exit(f"{sys.argv[2]}: {list(facts)}")
END
}
# Plots a scenario into an empty $folder/pictures. Arguments: scenario, flags.
plot_scenario()
{
    rm -rf "$folder/pictures"
    "$program" plot "$@" --out "$folder/pictures"
}

expect "a run is written as a page" 0 plot_scenario scenarios/split-vote.json
holds "which is named first" said '^[^ ]*/pictures/split-vote-seed1.html$'
holds "the page says what the candidates got and needed" page_satisfies "[(c['node'], c['term'], c['votes'], c['needs'], c['failure'])
    for c in facts['campaigns'] if c['failure']] == [(2, 2, [2, 4], 3, 'split vote'), (3, 2, [3, 5], 3, 'split vote')]"
holds "what the outage was spent on" page_satisfies "[part[0] for part in facts['outages'][1]['parts']]
    == ['until a node campaigns', 'voting', 'first entry']"
holds "and every record that it draws" page_satisfies "facts['count'] > 500 and records > 11 * facts['count']"
holds "it offers faults of nodes and links, but none that needs connections or topics" page_satisfies "
    {'crash', 'loss', 'transfer'} == {'crash', 'loss', 'transfer', 'block-dial', 'heartbeat-stop'}
    & {offer['name'] for offer in facts['whatIf']['offers']}"
holds "a lost message has a sentence" page_satisfies "'the vote request from n2 to n1 is lost (receiver down)' in said"
holds "a browser is allowed its own script and style, and nothing else" page_satisfies "re.search(
    r\"default-src 'none'; style-src 'sha256-[\w+/]{43}='; script-src 'sha256-[\w+/]{43}='\", page)"
holds "by their hashes" page_satisfies "all(
    base64.b64encode(__import__('hashlib').sha256(part.encode()).digest()).decode() in page.split('<style>')[0]
    for part in (re.search('<style>(.*?)</style>', page, re.S).group(1), re.findall('<script>(.*?)</script>', page, re.S)[-1]))"

expect "a run with a fault added" 0 plot_scenario scenarios/split-vote.json --set name=split-vote-what-if \
    --set 'timeline[2]={"at": "3s", "do": "pause", "node": "n3"}'
holds "gives the next such run another name" page_satisfies "facts['whatIf']['command'].endswith('name=split-vote-what-if-2')"

expect "a run with partitions" 0 plot_scenario scenarios/kraft-broker-crash.json
holds "says which had no leader when the broker crashed" page_satisfies "facts['outages'][1]['cause'].startswith('orders/1, orders/4: ')"
holds "who led each of them, and which replicas were in sync" page_satisfies "[change[1:] for change in
    facts['partitions']['rows'][1]['changes']][:3] == [[2, 2, 3, 1], [3, 3, 1], [3, 2, 3, 1]]"
holds "which were in trouble" page_satisfies "any('orders/1 is assigned to the leader n2, which is down' in words for at, words in facts['troubled'])"
holds "and how many each broker led" page_satisfies "[count for at, count in facts['nodes'][1]['leads']] == [2, 0]"

expect "the same run" 0 plot_scenario scenarios/split-vote.json
cp "$folder/pictures/split-vote-seed1.html" "$folder/first.html"
expect "the same run" 0 plot_scenario scenarios/split-vote.json
holds "gives the same page" cmp "$folder/first.html" "$folder/pictures/split-vote-seed1.html"

plan hostile '{"name": "</title><script>alert(1)</script>", "description": "</script><img src=x onerror=alert(1)>",
 "cluster": {"nodes": ["n1", "n2", "n3"]}, "duration": "2s", "expect": {}}'
expect "names of any kind are drawn" 0 plot_scenario "$folder/hostile.json"
holds "as text" page_satisfies "page.count('<script') == 2 and '<img' not in page and page.count('</title>') == 1"

expect "the terminal's picture" 0 "$program" run scenarios/split-vote.json
holds "says in the voters' lanes whom they vote for" said '^  n4  *\.*votes for n2\.*votes for n3\.*$'
expect "a voter that refuses" 0 "$program" run scenarios/cloudflare-2020.json
holds "says why" said '^  n2  *\.*refuses n1: log older\.*C*L*$'

plan healed '{"duration": "8s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}},
  "network": {"transport": "messages", "latency": "1ms"},
  "timeline": [{"at": "100ms", "do": "campaign", "node": "n1"},
    {"at": "2s", "do": "cut", "from": "n1", "to": "all"}, {"at": "6s", "do": "heal"}]}'
plot_scenario "$folder/healed.json" >/dev/null
holds "a lost message leads back to its cut, although a heal ended that later" \
    page_satisfies "any('lost' in effect and 'link failure' in cause for effect, cause in arrows)"

expect "a run with harms is written as a page" 0 plot_scenario i10-election-churn
holds "whose header is amber, with the most serious harm first" page_satisfies "facts['light'] == 'amber' and
    facts['verdict'] == 'WARN' and facts['judged'].startswith('as expected, ' + facts['harms'][0]['text'])"

expect "a run with a stuck partition leader is written as a page" 0 plot_scenario kraft-data-disk-hangs
holds "which does not draw it as no leader" page_satisfies "
    facts['partitions']['rows'][0]['without'] == [[20e6, 40e6, 'leader stuck']]"
holds "and marks its outage as the reason for the verdict" page_satisfies "(facts['focus']['at'], facts['focus']['end']) == (20e6, 40e6)"
holds "plot prints that verdict" grep -q '^WARN .*orders/0' "$folder/err"
holds "the pictures of random scenarios draw the reason for the verdict" \
    python3 -B tests/drawn/picture_law.py "$program" "$folder" 13 24

plan calm '{"duration": "15s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}, "clients": [{"propose": {"every": "100ms"}}]}'
faults='timeline=[{"at": "5s", "do": "crash", "node": "leader", "for": "3s"}, {"at": "10s", "do": "pause", "node": "leader", "for": "3s"}]'
check_marks() # a check that fails, a condition on the page, then flags
{
    plot_scenario "$folder/calm.json" --set "expect={$1}" "${@:3}" >"$folder/out" 2>&1 &&
        page_satisfies "facts['verdict'] == 'FAIL' and $2"
}
holds "a failover that did not happen is not marked" check_marks '"failover_ms": ">= 1ms"' "'focus' not in facts"
holds "a gap between commits is not blamed on the cold start" check_marks '"commit_gap_ms": "<= 1ms"' "'focus' not in facts"
holds "terms with a winner are not marked as split votes" check_marks '"split_votes": ">= 9"' "'focus' not in facts"
for check in '"leader_changes": "<= 0"' '"outage.total_ms": "<= 1ms"'; do
    holds "$check marks both outages, without the cold start" \
        check_marks "$check" "facts['focus']['at'] == 5e6 and facts['focus']['end'] > 10e6" --set "$faults"
done
holds "a limit on a phase marks the failover that it was measured in" check_marks '"failover.detect_ms.last": "<= 1ms"' \
    "10e6 <= facts['focus']['at'] < facts['focus']['end'] < 13e6" --set "$faults"
holds "slow requests are marked where they happened" check_marks '"request.latency_ms.p99": "<= 200ms"' \
    "10e6 <= facts['focus']['at'] < 13e6" --set 'clients[0].timeout=5s' \
    --set 'timeline=[{"at": "10s", "do": "disk-slow", "node": "followers", "fsync": "300ms", "for": "3s"}]'
holds "failed requests get a row" check_marks '"client.failed_share": "<= 1%"' \
    "any(row['name'] == 'failed' for row in facts['symptoms'])" --set 'clients[0].timeout=500ms' --set "$faults"

rows="' '.join(row['what'] + ' ' + row['text'] for row in facts['timeline'])"
# Plots $folder/calm.json, and checks a condition on a page that passes. Arguments: condition, flags.
pass_shows()
{
    plot_scenario "$folder/calm.json" "${@:2}" >"$folder/out" 2>&1 &&
        page_satisfies "facts['verdict'] == 'PASS' and $1"
}
follower='timeline=[{"at": "5s", "do": "crash", "node": "follower", "for": "3s"}]'
holds "a pass with two failovers is about the longer one, although a client waited longer in the other" pass_shows "
    facts['subject']['at'] == 22e6 and '22.000 s The leader' in $rows and
    max(facts['symptoms'][0]['shapes'], key=lambda wait: wait['end'] - wait['at'])['at'] < 9e6" \
    --set duration=40s --set 'cluster={"nodes": 5, "raft": {"preset": "nomad"}, "zones": ["a", "b", "c"]}' \
    --set 'network={"transport": "tcp", "latency": "1ms"}' --set 'disk.fsync={"lognormal": ["3ms", 0.6]}' \
    --set 'clients=[{"propose": {"every": "200ms", "ask": "leader"}, "timeout": "5s"}]' \
    --set 'timeline=[{"at": "8s", "do": "crash", "node": "zone:leader", "power": true, "for": "4s"},
                     {"at": "22s", "do": "crash", "node": "leader", "for": "4s"}]'
holds "the default limit begins with that failover" page_satisfies "
    facts['limit']['at'] == 22e6 and 'by default' in facts['limit']['words']"
holds "the plot has that limit too" grep -q 'by default, for the one that began at 22.000 s' "$folder"/pictures/*.gp
holds "  and marks a pass in green" grep -q "label .22.000 s to .*'#00694e'" "$folder"/pictures/*.gp
holds "the default limit is not drawn if an objective replaces it" pass_shows "'default' not in facts.get('limit', {}).get('words', '')" \
    --set "$faults" --set 'objectives={"outage.total_ms": "<= 9s"}'
holds "a lower bound is not drawn as a limit" check_marks '"failover_ms": ">= 9s"' "'limit' not in facts" --set "$faults"
holds "a pass is about the objective that it quotes, and draws its limit" pass_shows "
    facts['limit']['at'] == facts['subject']['at'] == facts['limit']['end'] - 9e6 and
    'Client 1 completed' in $rows and 'waited' in facts['focus']['words']" \
    --set "$faults" --set 'objectives={"client.wait_ms": "<= 9s"}'
holds "a limit on a total is not drawn on one of its outages" pass_shows "'outage.total_ms' not in facts.get('limit', {}).get('words', '')" \
    --set "$faults" --set 'objectives={"outage.total_ms": "<= 9s"}'
holds "a pass without a failover is about its fault, and not the cold start" pass_shows "
    facts['subject'] == {'at': 5e6, 'end': 8e6} and 'crashed' in $rows" \
    --set "$follower" --set 'objectives={"convergence_ms": "<= 9s"}'
holds "a short wait is told with the fault that it happened under" pass_shows "'There was added latency' in $rows" \
    --set 'objectives={"client.wait_ms": "<= 9s"}' --set 'timeline=[{"at": "3s", "do": "crash", "node": "follower", "for": "1s"},
        {"at": "6s", "do": "delay", "to": "leader", "add": "100ms", "for": "2s"}]'
holds "no limit begins where a partition's handover ends" pass_shows "facts['subject']['at'] > 9e6 and 'limit' not in facts" \
    --set 'cluster={"nodes": 4, "controllers": 1, "raft": {"preset": "kraft"}}' --set 'clients=[]' \
    --set 'topics=[{"name": "t", "partitions": 3, "replication_factor": 3}]' --set 'timeline=[{"at": "10s", "do": "stop", "node": "n1"}]'
holds "a pass in which nothing happened is about the cold start" pass_shows "facts['subject']['at'] == 0"
holds "a missed limit is drawn inside the wait that missed it" check_marks '"client.wait_ms": "<= 200ms"' \
    "facts['limit']['end'] == facts['subject']['at'] + 2e5 < facts['subject']['end']" --set "$faults"
holds "a wait that rounds to its limit says by how much it missed" check_marks '"client.wait_ms": "<= 5s"' \
    "re.search(r'waited 5 s, [\d.]+ ms over the limit$', facts['focus']['words'])" \
    --set 'clients[0].propose.ask=leader' --set 'clients[0].timeout=5s' --set network.latency=500us --set disk.fsync=500us \
    --set 'timeline=[{"at": "5050ms", "do": "crash", "node": "leader", "power": true}]'
holds "an optional fault that never fired is named" pass_shows "
    {'what': 'also', 'text': 'planned, but never fired: pause leader at 5.1 s for 1 s'} in facts['head']" \
    --set 'timeline=[{"at": "5s", "do": "crash", "node": "leader"}, {"at": "5100ms", "do": "pause", "node": "leader", "for": "1s", "optional": true}]'
holds "a pass that quotes a wait which no fault touched shows the failover, without the wait's limit" pass_shows "
    '14.000 s' in $rows and facts['subject']['at'] == 14e6 and
    'client.wait_ms' not in facts.get('limit', {}).get('words', '')" \
    --set duration=20s --set 'cluster={"nodes": 4, "controllers": 3, "raft": {"preset": "kraft"}}' \
    --set 'topics=[{"name": "t", "partitions": 1, "replication_factor": 1}]' --set 'objectives={"client.wait_ms": "<= 15s"}' \
    --set 'clients=[{"produce": {"topic": "t", "every": "500ms", "from": "8s"}}]' \
    --set 'timeline=[{"at": "14s", "do": "crash", "node": "leader"}]'
holds "the timeline is about lost records, and says so, although a wait missed its limit" check_marks '"client.wait_ms": "<= 1s"' \
    "'With acks=1' in $rows and 'about the lost data' in facts['findings']" \
    --set duration=30s --set 'cluster={"nodes": 3, "raft": {"preset": "kraft"}}' \
    --set 'topics=[{"name": "t", "partitions": 1, "replication_factor": 3}]' \
    --set 'clients=[{"produce": {"topic": "t", "every": "500ms", "acks": 1}}, {"produce": {"topic": "t", "every": "500ms"}}]' \
    --set 'timeline=[{"at": "10s", "do": "isolate", "node": "partition-leader:t/0", "for": "15s"}]'
plot_scenario random-mixed-libraries >/dev/null 2>&1
holds "convergence is not 'never' if every outage ended" page_satisfies "facts['verdict'] == 'PASS' and
    facts['results'][0]['value'].endswith('s') and 'not all nodes followed 1 winner' in facts['results'][0]['caption']"
holds "the wait is not put beside the slowest latency" page_satisfies "'wait' in facts and 'wait' not in facts['clients']['summary']"
holds "a check on a count has its meaning" pass_shows "facts['checks'][-1]['meaning']" --set 'expect={"leaders.count": ">= 1"}'
plot_scenario elector-controller-and-broker-down >/dev/null 2>&1
holds "partitions on etcd's Raft are not called just etcd" page_satisfies "'etcd 3.5 with Kafka-style partitions' in facts['simulated']"
