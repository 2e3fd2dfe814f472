# Tests that the charts that `tune` and `compare` write with --out agree with their JSON.
. tests/cli/lib/claims.sh
plan=scenarios/leader-crash.json
# Succeeds if a folder's index.html contains every phrase. Arguments: folder, phrases.
page_has()
{
    local words
    for words in "${@:2}"; do
        grep -qF -- "$words" "$folder/$1/index.html" || { echo "no $words"; return 1; }
    done
}
# Succeeds if a chart's data agrees with the last JSON output. Arguments: chart kind, data file without ".dat".
chart_matches_json() { python3 tests/cli/lib/charted.py "$1" "$folder/out" "$folder/$2.dat"; }

expect "a network that loses packets is tuned" 0 "$program" tune $plan --runs 50 --budget 200ms --set 'sweep.expect={}' \
    --set network.transport=tcp --set network.loss=0.06 --set cluster.raft.tick=10ms --format json --out "$folder/tune"
holds "the chart of failovers has the quantiles of the JSON" chart_matches_json failover tune/leader-crash-tune-failover
holds "that of needless elections has the measured rates, and the upper bounds of the others" \
    chart_matches_json unplanned tune/leader-crash-tune-unplanned
holds "the page has the recommendation, both charts and the table" page_has tune \
    'election timeout' 'longest recommended' 'needless elections per month' 'split votes (%)'
holds "its tiles and its table name the settings and their flaws in words" page_has tune \
    '<dt>recommended</dt>' ': recommended</th>' ': now' 'unstable</th>' '<p>unstable: may cause more needless elections'
holds "no setting is called best, and no row has a letter code" \
    sh -c "! sed '/<script>/,\$d' '$folder/tune/index.html' | grep -E '\bbest\b|<th[^>]*>(&gt;|[* a-z])+ [0-9]'"

expect "two settings are compared" 0 "$program" compare $plan --runs 200 --set cluster.raft.election_ticks=20 \
    --format json --out "$folder/two"
holds "each curve passes through the quantiles of its side" chart_matches_json curves two/leader-crash-compared-curves
holds "and so does its tail" chart_matches_json tails two/leader-crash-compared
holds "the page has the verdict, its tiles, both charts and the tables" page_has two \
    '<strong>WORSE<' '>Term churn</h2>' '>Failover and convergence</h2>' 'failover p90 rises' 'A p90 ' 'log scale' 'failover[crash].total_ms'

expect "a name with markup is compared" 0 "$program" compare $plan --runs 2 --both 'name="<i>x"' \
    --matrix 'description="<i>y","z"' --out "$folder/marked"
holds "and stays text on the page" sh -c "! grep -F '<i>' '$folder/marked/index.html'"
holds "the last line names the one file to open" test "$(tail -n 1 "$folder/out")" = "Open $folder/marked/index.html"

expect "five runs are compared" 0 "$program" compare $plan --runs 5 --both 'name="a]]>b"' \
    --set cluster.raft.pre_vote=false --out "$folder/few"
holds "gnuplot does not warn of the curves that have too few samples" test ! -s "$folder/err"
holds "the page leaves those curves out" eval '! page_has few "tail of the distribution"'
holds "a name with ]]> leaves the charts well-formed XML" xmllint --noout "$folder"/few/*.svg
