# Tests the page of a design review, and --title.
. tests/cli/lib/claims.sh

designs() { "$program" compare --jobs 1 "$@"; }
page_has() { grep -qF -- "$2" "$folder/$1"; }
page_lacks() { ! page_has "$@"; }
world=(--preset etcd-3.6 --zones "us,eu,ap" --rtt "70ms,190ms,120ms")
title='Keys <script>alert(1)</script> & "DR"'

# ---- a design review ----

expect "compare writes a page for two designs" 0 designs "${world[@]}" --nodes 1+1+1 --nodes 2+1 \
    --only site:us,site:ap --runs 2 --title "$title" --out "$folder/etcd"
tells "  and says where it is" "etcd/index.html"
holds "  each cell agrees with the CSV and with its run, which links back" python3 tests/cli/lib/design_page.py "$folder/etcd"
holds "  the title is text" page_has etcd/index.html '<h1>Keys &lt;script&gt;alert(1)&lt;/script&gt; &amp; &quot;DR&quot;</h1>'
holds "  and heads the chart" page_has etcd/write-latency.dat "# $title. Write latency"
holds "  which has a dot for a leader in each site" page_has etcd/write-latency.dat '"leader in ap"'
holds "  a drawing has each site's voters and the round trips" page_has etcd/index.html \
    "1 voter in us; 1 voter in eu; 1 voter in ap. Round trips: us to eu 70 ms, us to ap 190 ms, eu to ap 120 ms."
holds "  and no round trip to a site that is not used" page_has etcd/index.html \
    '"2 voters in us; 1 voter in eu. Round trips: us to eu 70 ms."'
holds "  the page gives its command" page_has etcd/index.html "--nodes 1+1+1 --nodes 2+1 --only site:us,site:ap --runs 2</code>"
holds "  but no folder of this machine" page_lacks etcd/index.html "$folder"

"$program" new --preset kraft-3.9 --nodes 1+1+1 --brokers 1+1+1 | jq '.name = "<i>three</i>"' >"$folder/three.json"
"$program" new --preset kraft-3.9 --nodes 1+1+1 --brokers 2+2+0 --replicas 4 | jq '.name = "stretch"' >"$folder/stretch.json"
expect "scenarios of Kafka replace the earlier page" 0 designs "$folder/three.json" "$folder/stretch.json" \
    --standard-faults --only two-replicas --quick --out "$folder/etcd"
holds "  and leave none of its runs" python3 tests/cli/lib/design_page.py "$folder/etcd"
holds "  a design has its scenario's name, as text" page_has etcd/index.html "<h3>&lt;i&gt;three&lt;/i&gt;</h3>"
holds "  which is nowhere markup" page_lacks etcd/index.html "<i>"
holds "  brokers and controllers are drawn apart" page_has etcd/index.html \
    "2 brokers and 1 controller in a; 2 brokers and 1 controller in b; 1 controller in c."
holds "  a caption has the replicas and min ISR" page_has etcd/index.html "<p>4 replicas, min ISR 2</p>"
expect "a design in one of three sites gets a page" 0 designs "${world[@]}" --nodes 3+0+0 --nodes 1+1+1 --only two-nodes \
    --out "$folder/one"
holds "  which gives the default number of runs" page_has one/index.html "with 25 runs per tested fault"
holds "  whose round trip names that site" page_has one/index.html "<p>Round trip within us: 0.5 ms.</p>"

expect "designs that differ in several ways get a page" 0 designs --preset kraft --brokers 3 --replicas 3 --min-isr 2 \
    --brokers 4 --replicas 2 --min-isr 1 --only crash --runs 1 --out "$folder/several"
holds "  whose findings name all that differs" page_has several/index.html "differ in their brokers, replicas and min ISR, so"

designs --preset mongodb --nodes 3 --nodes 5 --only one-way,hung-disk --runs 1 >"$folder/out"
holds "a caveat is no headline" eval '! head -n 1 "$folder/out" | grep -q "This verdict"'
tells "  and a larger design is useless only for the chosen faults" "Of the chosen faults, 5 nodes survives no more than 3 nodes"
designs --preset etcd-3.6 --nodes 3 --nodes 5 --only loss,rolling-restart --runs 1 >"$folder/out"
tells "the only row of a table is not for other faults" "the worst of 2 faults"

expect "designs with untested faults get a page" 0 designs --preset rabbitmq --zones us,eu,ap --nodes 2+2+1 --nodes 2+1 \
    --only crash,pause,maintenance,site:us --runs 1 --out "$folder/gaps"
holds "  which says first how many faults have results" page_has gaps/index.html "<p>There are results for 3 of 4 faults"
holds "  and that the loss of a site is untested" page_has gaps/index.html "unknown whether 2+2+1 survives the loss of a site."
holds "  each reason has its own mark, and lists its faults" \
    grep -q '<p>? \[2\] Not tested: .* This applies to .*site us is lost' "$folder/gaps/index.html"

refused "a title without a page is refused" "--title needs --out" compare --preset etcd --nodes 3 --nodes 5 --title T

# ---- the words of a report ----

plan=scenarios/leader-crash.json
"$program" sweep $plan --runs 5 --jobs 1 --set name="Without pre-vote" --store "$folder/b.db" >/dev/null
PATH=/nonexistent "$program" report $plan --runs 5 --jobs 1 --with "$folder/b.db" --title "Five nodes" \
    --out "$folder/report" >/dev/null 2>&1
holds "--title heads a report" page_has report/index.html "<h1>Five nodes</h1>"
holds "  and its charts" page_has report/compared.dat "# Five nodes. Compared"
holds "  a curve has the name of its scenario" page_has report/compared.dat '"Without pre-vote'
PATH=/nonexistent "$program" report $plan --runs 3 --jobs 1 --matrix network.loss=0,1% --matrix cluster.nodes=3,5 \
    --title "Loss" --out "$folder/study" >/dev/null 2>&1
holds "--title heads a study" page_has study/index.html "<h1>Loss</h1>"
holds "  and its charts" page_has study/leader-crash.dat "# Loss. "
PATH=/nonexistent "$program" report $plan --runs 3 --jobs 1 --matrix network.loss=0,1% --out "$folder/loss" >/dev/null 2>&1
holds "a legend says what its values are" grep -qF '"network loss = 1%"' "$folder"/loss/*.dat
