# One run drawn: what is left in the folder, with gnuplot and without, and what is said.
. tests/cli/lib/claims.sh

drawn() # status wanted, argument ...: the command and what it says
{
    wanted=$1
    shift
    "$program" plot "$@" >"$folder/out" 2>"$folder/err"
    got=$?
    [ "$got" -eq "$wanted" ] || { echo "exit status $got, wanted $wanted"; return 1; }
}
left() # folder, ending ...: those files, none of them empty, are all that is in it
{
    for ending in "${@:2}"; do
        [ "$(find "$1" -name "*.$ending" -size +0 | wc -l)" -eq 1 ] || return 1
    done
    [ "$(find "$1" -type f ! -name '.raftsim-*' ! -name raftsim-files.txt | wc -l)" -eq $(($# - 1)) ]
}
is_said() { grep -qF -- "$1" "$folder/$2"; }
sentences() { [ "$(wc -l <"$folder/err")" -eq "$1" ]; }
only_verdict() { [ "$(grep -vE '^(      |faults |also )|nodes, |seed [0-9]' "$folder/err" | cut -c1-4 | sed s/WARN/PASS/)" = PASS ]; }

plan=scenarios/split-vote.json
holds "gnuplot draws it" drawn 0 $plan --out "$folder/all"
holds "data, script and the pictures are left" left "$folder/all" html dat gp svg png pdf
holds "gnuplot has nothing to say about it" only_verdict
holds "the PNG is one" python3 -c "
import struct, sys
head = open('$folder/all/split-vote-seed1.png', 'rb').read(24)
width, height = struct.unpack('>II', head[16:24])
sys.exit(head[1:4] != b'PNG' or not 800 <= width <= 1000 or height > 1000)"
holds "the SVG names the run" python3 -c "
import sys, xml.etree.ElementTree as tree
words = ''.join(tree.parse('$folder/all/split-vote-seed1.svg').getroot().itertext())
wanted = ['split-vote, seed 1', 'the longest failover took 298 ms', '5 nodes', 'preset paper', 'trace', 'simulated time (s)',
          'crash n1', 'campaign n2 n3', 'leader', 'candidate', '--seed 1']
sys.exit(' '.join(word for word in wanted if word not in words) or 'precandidate' in words)"

titles() { grep -o '<title>[^<]*' "$1" | sort -u; }
holds "which is all that it shows beside the pointer" test "$(titles "$folder/all/split-vote-seed1.svg")" = "<title>split-vote"

holds "without gnuplot it is no failure" env PATH=/nowhere "$BASH" -c '
    "$0" plot "$1" --out "$2/bare" >"$2/out" 2>"$2/err"' "$program" $plan "$folder"
holds "data and script are left" left "$folder/bare" html dat gp
holds "and it says what to do" is_said "gnuplot is not installed" out
holds "they are the same as with gnuplot" diff -r -x raftsim-files.txt -x '*.svg' -x '*.png' -x '*.pdf' "$folder/all" "$folder/bare"

mkdir "$folder/bin"
printf '#!/bin/sh\nexit 3\n' >"$folder/bin/gnuplot"
chmod +x "$folder/bin/gnuplot"
fails() { PATH=$folder/bin:$PATH drawn 74 $plan --out "$folder/failed"; }
holds "a gnuplot that fails exits 74" fails
holds "and is told of" is_said "gnuplot failed with status 3" err
holds "and writes no file" left "$folder/failed"

mkdir "$folder/no-cairo"
cat >"$folder/no-cairo/gnuplot" <<MOCK
#!/bin/sh
sed s/pngcairo/absent/g "\$2" | "$(command -v gnuplot)" -d /dev/stdin
MOCK
chmod +x "$folder/no-cairo/gnuplot"
without_cairo() { PATH=$folder/no-cairo:$PATH "$program" "$1" scenarios/leader-crash.json "${@:2}" --out "$folder/svg-$1"; }
expect "plot works with a gnuplot that lacks cairo" 0 without_cairo plot
holds "and writes all but the PNG" left "$folder/svg-plot" html dat gp svg
tells "and says what is missing" "leader-crash-seed1.svg" "no pngcairo terminal"
holds "and lists no PNG" lacks .png
for command in "report --runs 400" "compare --runs 5 --set cluster.raft.pre_vote=false" "tune --seeds 1..20"; do
    read -ra words <<<"$command"
    expect "${words[0]} works without cairo" 0 without_cairo "${words[@]}"
    holds "  its page has the charts" grep -q 'gnuplot_plot_1' "$folder/svg-${words[0]}/index.html"
    holds "  and it says once what is missing" test "$(grep -c pngcairo "$folder/err")" = 1
done

: >"$folder/file"
holds "a folder that cannot be made exits 74" drawn 74 $plan --out "$folder/file/below"
holds "in a sentence with the folder and the reason" is_said \
    "cannot create the directory $folder/file/below: Not a directory" err
holds "which is one" sentences 1
holds "a folder that cannot be written exits 74" drawn 74 $plan --out "$folder/file"
holds "in a sentence with the file and the reason" is_said \
    "cannot write to $folder/file: Not a directory" err
holds "an unknown flag exits 2" drawn 2 $plan --uot x

cat >"$folder/odd.json" <<'PLAN'
{"name": "it's \"odd\" `touch no` @x ../y\n\\ {/Bold %d} élan",
 "duration": "9s", "cluster": {"nodes": 3},
 "timeline": [{"at": "2s", "do": "crash", "node": "n1", "for": "1s"}]}
PLAN
holds "any name can be drawn" drawn 0 "$folder/odd.json" --out "$folder/odd" \
    --set 'description="it'"''"'s `one` \"two\""'
holds "in files of the folder" left "$folder/odd" html dat gp svg png pdf
holds "quietly" only_verdict
holds "as it is" python3 -c "
import glob, sys, xml.etree.ElementTree as tree
picture = glob.glob('$folder/odd/*.svg')[0]
words = ''.join(tree.parse(picture).getroot().itertext())
sys.exit('''it's \"odd\" \`touch no\` @x ../y\\\\u000a\\\\ {/Bold %d} élan, seed 1''' not in words)"

cat >"$folder/wide.json" <<'PLAN'
{"duration": "20s", "cluster": {"nodes": 50, "voters": 49}, "chaos": [{"every": "500ms",
 "until": "15s", "max_down": 9, "do": "crash", "node": "random", "for": "2s"}]}
PLAN
holds "fifty nodes and many faults are drawn" drawn 0 "$folder/wide.json" --out "$folder/wide"
holds "as the lanes that change most" grep -q "(the 12 of 50 with the most changes)" \
    "$folder/wide/wide-seed1.gp"
holds "and the actions' number" grep -qE '"[0-9]+ scenario actions: [0-9]+ crash"' \
    "$folder/wide/wide-seed1.dat"
holds "quietly, too" only_verdict

cat >"$folder/served.json" <<'PLAN'
{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "etcd"}}, "clients": [{"propose": {"every": "50ms"}}],
 "timeline": [{"at": "10s", "do": "crash", "node": ["n1", "n2"], "for": "8s"}]}
PLAN
holds "a run with a client is drawn" drawn 0 "$folder/served.json" --out "$folder/served"
holds "with the clients' data" left "$folder/served" html dat gp svg png pdf csv
holds "which it lists" is_said served-seed1.clients.csv out
"$program" run "$folder/served.json" --format json >"$folder/served.out"
holds "failures lie under their fault, and the chart has the run's figures" python3 -c "
import csv, json, xml.etree.ElementTree as tree
metrics = json.load(open('$folder/served.out'))['metrics']
rows = [{key: float(cell or 0) for key, cell in row.items()} for row in csv.DictReader(open('$folder/served/served-seed1.clients.csv'))]
failed = [row for row in rows if any(list(row.values())[7:-3])]
assert failed and all(9.5 <= row['sent_from_s'] < 18 for row in failed), failed
assert max(row['slowest_ms'] for row in rows) == metrics['client.slowest_ms']
words = [words.strip() for words in tree.parse('$folder/served/served-seed1.svg').getroot().itertext()]
for wanted in ('longest wait: %.3g s' % (metrics['client.wait_ms'] / 1000), 'failed: timeout', 'succeeded after over 1 s', '10 s'):
    assert wanted in words, wanted
assert not {'clients', 'failed', 'extra time'} & set(words)"

holds "a run with harms is drawn" drawn 0 i10-election-churn --out "$folder/churn"
holds "its subtitle is amber, and names a harm" grep -q "WARN  as expected.*no working leader.*#a86400" "$folder"/churn/*.gp
holds "what one line cannot hold is on a second" grep -q '^set label "[a-z0-9(][a-z0-9.,( ]*winner)".*#a86400' "$folder"/churn/*.gp
