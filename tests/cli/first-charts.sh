# Tests that a page's first chart shows the subject of its verdict, and that a chart with one value becomes a sentence.
. tests/cli/lib/claims.sh

# Puts the name of the first chart of the page in `$folder/page`, and then the page's text, where `says` looks.
read_page()
{
    python3 - "$folder/$1/index.html" >"$folder/out" <<'END'
import html, re, sys
page = re.sub(r"(?s)<(style|script).*?</\1>", "", open(sys.argv[1]).read())
charts = re.findall(r'(?s)<figure.*?aria-label="([^"]*)"', page)
print("first chart:", html.unescape(charts[0]) if charts else "none")
print(html.unescape(re.sub(r"<[^>]*>", " ", re.sub(r"(?s)<svg.*?</svg>", "", page))))
END
}
first_chart_is() { head -1 "$folder/out" | grep -qiE -- "$1"; }

etcd='"duration": "30s", "network": {"latency": {"uniform": ["1ms", "5ms"]}}, "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}}'
plan rejoin "{$etcd"', "timeline": [{"at": "5s", "do": "isolate", "node": "follower", "for": "10s"}]}'
plan crash "{$etcd"', "clients": [{"propose": {"every": "100ms"}}], "timeline": [{"at": "10s", "do": "crash", "node": "leader"}]}'

expect "turning pre-vote off is compared" 0 \
    "$program" compare "$folder/rejoin.json" --set cluster.raft.pre_vote=false --runs 20 --out "$folder/churn"
read_page churn
holds "its first chart is about the replaced leaders" first_chart_is "churn|leader|terms"
holds "its cards set no cold start beside a failover" lacks "A: cold start"
holds "the files of its curves are still written" eval 'test -s "$folder"/churn/*-curves.dat'

expect "a report misses a limit on a count that every run shares" 1 \
    "$program" report "$folder/crash.json" --runs 10 --objective 'leader_changes<=0' --out "$folder/count"
read_page count
tells "the page says so in a sentence" "In every run, leader_changes was"
holds "and opens with the worst run" first_chart_is "worst run"
holds "the chart's file is still written" test -s "$folder/count/verdict.dat"

expect "a study misses its second objective" 1 "$program" report "$folder/crash.json" --runs 10 --matrix network.loss=0,5% \
    --objective 'client.wait_ms<=60s' --objective 'failover_ms<=500ms' --out "$folder/study"
read_page study
holds "and opens with that objective" first_chart_is "failover_ms <= 500ms"
