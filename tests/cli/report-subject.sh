# A page of many runs that passes has a subject: its first card, chart and sentence show it.
. tests/cli/lib/claims.sh

# Writes the page of a command that passes. Puts its first card, its first sentence after the cards, its first chart
# and then its text where `says` looks.
page() # the claim, then the command
{
    rm -rf "$folder/page"
    expect "$1" 0 "$program" "${@:2}" --out "$folder/page"
    python3 - "$folder/page/index.html" >"$folder/out" <<'END'
import html, re, sys
page = re.sub(r"(?s)<(style|script).*?</\1>", "", open(sys.argv[1]).read())
def text(markup): return " ".join(html.unescape(re.sub(r"(?s)<svg.*?</svg>|<[^>]*>", " ", markup)).split())
after_cards = re.split(r"</section>\s*</div>", page, maxsplit=1)[-1]
print("first card:", *map(text, re.findall(r'(?s)<section class="tile.*?</section>', page)[:1]))
print("first sentence:", *map(text, re.findall(r'(?s)<(?:p|figcaption)>(.*?)</(?:p|figcaption)>', after_cards)[:1]))
print("first chart:", *map(text, re.findall(r'(?s)<figure.*?aria-label="([^"]*)"', page)[:1]))
print(text(page))
END
}
shows() { grep -qF "./$1.svg" "$folder/page/index.html"; }

etcd='"duration": "15s", "network": {"latency": {"uniform": ["1ms", "5ms"]}}, "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}'
plan follower "{$etcd"', "clients": [{"propose": {"every": "200ms", "ask": "leader"}}],
    "timeline": [{"at": "5s", "do": "isolate", "node": "follower", "for": "5s"}]}'
plan controller '{"duration": "25s", "cluster": {"nodes": 6, "controllers": 3, "raft": {"preset": "kraft"}}, "network": {"latency": "1ms"},
    "topics": [{"name": "pay", "partitions": 1, "replication_factor": 3}], "clients": [{"produce": {"topic": "pay", "every": "500ms"}}],
    "timeline": [{"at": "10s", "do": "crash", "node": "controller"}]}'

page "a follower's isolation meets an objective" report "$folder/follower.json" --runs 4 --objective 'client.wait_ms<=3s'
tells "the objective comes first" "first card: Objective client.wait_ms <= 3s" "first chart: Objective: client.wait_ms <= 3s"
holds "  and no table or chart is about the cold start" eval 'lacks "at the start, in ms, n =" && ! shows distribution'
holds "  and the timeline replaces a flat chart of terms" eval 'shows timeline && ! shows terms'

page "it passes without an objective" report "$folder/follower.json" --runs 4
tells "the wait comes first" "first card: Client wait" "first chart: Client wait" "first sentence: No run lost a leader. The longest wait of a client"
wait_of() { "$program" run "$folder/follower.json" --seed "$1" --format json | jq -r '"\(.metrics["client.wait_ms"]) \(.seed)"'; }
longest=$(for seed in 1 2 3 4; do wait_of $seed; done | sort -gr | head -n 1)
holds "  and the timeline has the run with that wait" grep -q "The longest wait, seed ${longest#* }:" "$folder/page/index.html"

"$program" sweep "$folder/follower.json" --runs 4 --objective 'client.wait_ms<=3s' >"$folder/out"
holds "a sweep that meets its objective offers no run to explain" lacks " explain "

page "it passes without a fault" report "$folder/follower.json" --runs 4 --set 'timeline=[]'
tells "only then does the cold start come first" "first card: Convergence" "first chart: First election" "at the start, in ms, n ="

page "it passes with a fault that outlasts the cold start" report "$folder/follower.json" --runs 4 \
    --set 'timeline=[{"at": "0s", "do": "isolate", "node": "n1", "for": "8s"}]'
tells "the wait comes first again" "first card: Client wait"

page "a cluster never elects a leader" report "$folder/follower.json" --runs 2 --set 'expected_harms=["no-leader"]' \
    --set 'clients=[]' --set 'timeline=[{"at": "0s", "do": "crash", "node": ["n1", "n2"]}]'
holds "its page does not say that no leader was lost" lacks "No run lost a leader"

page "the only controller crashes" report "$folder/controller.json" --runs 2 --set cluster.controllers=1 --set expected_harms=no-leader
holds "its page does not sound as if the controller stayed" lacks "only once"

page "a controller's crash passes" report "$folder/controller.json" --runs 4
tells "the failover comes first" "first card: Failover" "first chart: Failover time" "first sentence: The longest failover of the controller"
tells "  and the churn is the controller's" "Term churn 1 leader change controller:"
holds "  and a sentence replaces the chart of brokers" eval 'says "No partition changed its leader in any run" && ! shows brokers && shows terms'

page "a partition's follower crashes, and there are no clients" report "$folder/controller.json" --runs 2 \
    --set 'clients=[]' --set 'timeline=[{"at": "10s", "do": "crash", "node": "partition-follower:pay/0"}]'
tells "the stall comes first" "first sentence: No run lost a leader. At worst, a partition was unavailable for writes for"

page "a study meets an objective in every row" report "$folder/follower.json" --runs 2 --objective 'client.wait_ms<=3s' --matrix network.latency=1ms,20ms
tells "it opens with the row that is closest to the limit" "With network latency = 20ms, client.wait_ms was" "first chart: client.wait_ms <= 3s"

page "a scenario passes its test" test "$folder/controller.json" --runs 4
tells "its page opens with the failover" "first card: Failover" "first chart: A run, seed"
