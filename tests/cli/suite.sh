# `raftsim test`: exit statuses, the page, JUnit, the summary, and what interrupts it.
. tests/cli/lib/claims.sh
program=$(realpath "$RAFTSIM")
schema=$(realpath tests/junit.xsd)
check=$(realpath scripts/ci/raftsim-check)
top=$PWD
cd "$folder" || exit 1

valid() # of the schema; without xmllint: XML at all
{
    if command -v xmllint >/dev/null; then
        xmllint --noout --schema "$schema" "$1" 2>/dev/null
    else
        python3 -c 'import sys, xml.dom.minidom as dom; dom.parse(sys.argv[1])' "$1"
    fi
}
printed() { # label: the first command that stands behind it in `out`, in one line
    sed -n "/^    $1  /{:a;/\\\\\$/{N;s/\\\\\n *//;ba};s/^    $1  //p}" out | head -n 1
}

crash='"cluster": {"nodes": 5}, "timeline": [{"at": "3s", "do": "crash", "node": "leader"}]'
plan held "{\"duration\": \"9s\", $crash, \"sweep\": {\"seeds\": \"1..40\"}}"
plan missed "{\"duration\": \"9s\", $crash,
  \"expect\": {\"failover[crash].total_ms.max\": \"<= 5ms\"}}"
plan slow "{\"duration\": \"9s\", $crash,
  \"sweep\": {\"seeds\": \"1..60\", \"expect\": {\"failover[crash].total_ms.p90\": \"<= 150ms\"}}}"
plan nobody '{"duration": "1s", "cluster": {"nodes": 3, "raft": {"election_timeout": ["5s", "6s"],
  "heartbeat": "1s"}},
  "timeline": [{"at": "0.5s", "do": "crash", "node": "leader"}]}'
plan refused '{"duration": "9s", "cluster": {"nodse": 3}}'
plan endless '{"duration": "2000h", "cluster": {"nodes": 5},
  "chaos": [{"every": "2s", "do": "crash", "node": "leader", "for": "1s"}]}'
unsafe=$top/scenarios/incidents/i26-three-leaders.json
absent=$top/scenarios/incidents/i1-no-transport.json

expect "what holds passes" 0 "$program" test held.json
holds "  and says so first" judged PASS "held (40 seeds)"
holds "and the last line counts it" sh -c '[ "$(tail -n 1 out)" = "1 passed, 0 failed" ]'
holds "with all runs of its sweep" grep -q '^41 runs' out
holds "what passed is listed only when asked for" sh -c "! '$program' test held.json missed.json | grep '^PASS' &&
    '$program' test -v held.json missed.json | grep '^PASS  held (40 seeds)'"
expect "an expectation missed exits 1" 1 "$program" test missed.json
holds "  with the value and the limit" judged FAIL "failover[crash].total_ms.max was" "<= 5ms"
holds "and says where it stands in the file" grep -q 'missed.json:2:46  \$.expect' out
expect "an expectation missed by all runs together exits 1" 1 "$program" test slow.json
holds "and says where it stands" grep -q 'slow.json:2:74  \$.sweep.expect' out
holds "how many runs are to blame, against all" says_like '[0-9]+ runs \(.*Mean time per phase in these runs'
worst=$(printed worst)
holds "which was the worst" sh -c "echo '$worst' | grep -q ' run slow.json --seed [0-9]'"
expect "in a command that works as printed" 0 sh -c "$worst"
expect "an item that hits nothing exits 6" 6 "$program" test nobody.json
holds "and says where it stands" grep -q 'nobody.json:3:16' out
expect "safety broken exits 3" 3 "$program" test "$unsafe" --set 'expect={}'
holds "with the rule and the records that contradict each other" \
    sh -c "grep -q 'rule read-never-lost' out && grep -q 'broken here' out"
expect "its replay works as printed" 3 sh -c "$(printed again)"
expect "liveness absent exits 4" 4 "$program" test "$absent" --set 'expect={}' --set 'sweep={}'
expect "a scenario that is refused exits 2" 2 "$program" test held.json refused.json
holds "and costs only itself" sh -c '[ "$(tail -n 1 out)" = "1 passed, 1 failed" ]'
expect "no such file exits 2" 2 "$program" test no-such.json
mkdir empty
expect "a folder without scenarios exits 2" 2 "$program" test empty
cp "$program" empty/raftsim
expect "a program without any scenarios at hand has nothing to test" 2 empty/raftsim test
expect "no workers at all is a mistake" 2 "$program" test held.json --jobs 0

"$program" new >mine.json
holds "a starter is strict" grep -q '"strict": true' mine.json
mkdir starters
for preset in $("$program" list presets | awk '/^  [a-z]/ { print $1 }'); do
    "$program" new --preset "$preset" --name "$preset" >"starters/$preset.json"
    "$program" new --preset "$preset" --name "$preset-zones" --zones 3 >"starters/$preset-zones.json"
done
"$program" new --preset kraft --brokers 6 --zones 3 >starters/brokers.json
expect "the starters of all presets pass, with and without zones" 0 "$program" test starters --quick
holds "and there are many" grep -qE '^[0-9]{2,} passed, 0 failed$' out
if at_full_speed; then
    expect "a first scenario passes beside those of this repository" 0 \
        sh -c "cd '$top' && '$program' test '$PWD/mine.json'"
fi
mkdir -p tests/golden
cp "$top/scenarios/split-vote.json" .
"$program" run split-vote.json --format golden >tests/golden/split-vote.txt
expect "the run that was accepted passes" 0 "$program" test split-vote.json
sed -i '1s/trace ./trace f/;1s/trace f\(.*\)/trace 0\1/;$s/at [0-9.]*/at 9.999/' tests/golden/split-vote.txt
expect "another run than the accepted one exits 1" 1 "$program" test split-vote.json
expect "also under --strict" 1 "$program" test split-vote.json --strict
holds "as a change of behaviour" judged FAIL "saved trace hash"
holds "and says where they part" grep -qE '^        accepted  term .* 9\.999' out

holds "without blaming an upgrade" lacks "The upgrade"
sed -i '1s/ raftsim .*//' tests/golden/split-vote.txt
expect "a golden of an older release fails too" 1 "$program" test split-vote.json
tells "and says that it is older" "accepted with an earlier raftsim"

golden=kept/tests/golden/plain.txt
mkdir -p kept/tests/golden kept/in/depth
echo '{"duration": "3s", "seed": 4, "cluster": {"nodes": 3}}' >kept/in/depth/plain.json
"$program" run kept/in/depth/plain.json --format golden >accepted
sed '1s/trace [0-9a-f]*/trace 1/' accepted >other
test_kept() { "$program" test kept/in/depth/plain.json "$@"; }
for encode in cat "sed 1s/^/\xef\xbb\xbf/" "iconv -t UTF-16" 'sed s/$/\r/'; do
    $encode <other >$golden
    expect "a golden above the scenario is compared, after $encode" 1 test_kept
    tells "  line by line" "The summaries are identical"
    $encode <accepted >$golden
    expect "  and passes if it is of this run" 0 test_kept
done
cp other tests/golden/plain.txt
expect "the golden above the scenario comes before that of the current folder" 0 test_kept
rm $golden
expect "  which counts if there is no other" 1 test_kept
: >$golden
expect "an empty golden is refused" 2 test_kept
tells "  by name" "plain.txt:1:1: this golden is empty"
expect "  but not by run, whose output may be that file" 0 "$program" run kept/in/depth/plain.json
expect "  nor if settings change the run" 0 test_kept --set duration=2s
{ head -n 1 accepted && echo '<<<<<<< HEAD'; } >$golden
expect "a golden with conflict markers is refused" 2 test_kept
tells "  with their line" "plain.txt:2:1: this golden has conflict markers"
iconv -t UTF-16BE accepted >$golden
expect "so is one that is no text" 2 test_kept
for change in 's/hash [0-9]*/hash 99/' 's/seed 4/seed 5/'; do
    sed "1$change" other >$golden
    expect "a golden of another hash version or seed does not fail: $change" 0 test_kept --strict
    holds "  but warns" judged WARN "plain.txt was not compared"
done

mkdir -p many/deep
cp held.json many/b.json
cp slow.json nobody.json refused.json many
cp missed.json many/deep/a.json
expect "of many the gravest is the status" 2 "$program" test many
holds "  and gives the reason" judged FAIL "3 of 5 scenarios failed, and 1 more is undecided; many/refused.json"
holds "cases are listed most serious first" says_like ' FAIL many/refused.json.* FAIL a .* FAIL slow .* UNDECIDED nobody '
holds "the page fits 80 columns" fits <(grep -v "$folder" out | grep -v refused.json)
for jobs in 1 3; do
    "$program" test many --jobs $jobs --junit $jobs.xml --summary $jobs.md |
        sed -E 's/ runs in .*//; s/[0-9.]+ s|[0-9]+ workers?|[0-9].(xml|md)//g' >$jobs.out
    sed -i -E 's/(time|timestamp)="[^"]*"//g' $jobs.xml
    sed -i -E 's/in [0-9.]+ m?s//' $jobs.md
done
holds "any number of workers says the same" cmp 1.out 3.out
holds "in XML too" cmp 1.xml 3.xml
holds "and in Markdown" cmp 1.md 3.md

"$program" test many --junit j.xml --summary s.md --set 'description="<&\">"' >out
holds "JUnit's XML is valid" valid j.xml
holds "folders are walked in the order of names" test "$(grep -o ' file="[^"]*' j.xml | cut -d/ -f2- | xargs)" = \
    "b.json deep/a.json nobody.json refused.json slow.json"
holds "and counts failures and errors apart" \
    grep -q 'tests="5" failures="2" errors="2" skipped="0"' j.xml
holds "a summary has a row for each failure" sh -c '[ "$(grep -c "^| .*raftsim" s.md)" -eq 4 ]'
holds "and the details folded" sh -c "sed -n '/^<details>/,\$p' s.md | grep -q '^FAIL  slow'"
holds "each case names the file" grep -q ' file="many/deep/a.json" line="2"' j.xml
holds "and the line of the expectation of all runs" grep -q ' file="many/slow.json" line="2"' j.xml
holds "or of the item that hit nothing" grep -q ' file="many/nobody.json" line="3"' j.xml
holds "or the first" grep -q ' file="many/b.json" line="1"' j.xml

mkdir lost
plan lost/sweep "{\"duration\": \"9s\", $crash, \"sweep\": {\"seeds\": \"1..40\"}}"
plan lost/own "{\"duration\": \"9s\", $crash, \"seed\": 1}"
plan lost/for-ever "{\"duration\": \"9s\", \"seed\": 1, \"expected_harms\": [\"no-leader\"], \"cluster\": {\"nodes\": 3},
  \"timeline\": [{\"at\": \"3s\", \"do\": \"crash\", \"node\": \"all\"}]}"
expect "what loses its leader may pass" 0 "$program" test lost --summary lost.md
holds "but the summary tells the failovers of its sweep" \
    grep -q '^| sweep | PASS | .* m\?s ([0-9.]*-[0-9.]*)|.* 40 seeds' lost.md
holds "or of its own seed" grep -q '^| own | PASS | .* [0-9.]* m\?s | seed 1' lost.md
holds "also one without an end" grep -q '^| for-ever | .* | &#62;=6 s | .*1 election did not converge' lost.md

# ---- harms ----

last_line_is() { [ "$(tail -n 1 out)" = "$1" ]; }
quorum_lost() # name, more keys
{
    plan "$1" '{"duration": "9s", "cluster": {"nodes": 3},
      "timeline": [{"at": "3s", "do": "crash", "node": ["n1", "n2"]}]'"${2:+, $2}}"
}
mkdir harms
cp held.json harms
quorum_lost harms/stated '"expected_harms": ["no-leader"], "seed": 1'
plan harms/late '{"duration": "9s", "cluster": {"nodes": 3}, "sweep": {"seeds": "3..6"},
  "timeline": [{"at": "3s", "do": "crash", "node": "all", "for": "3s"}]}'
expect "a long outage passes if nothing is expected of it" 0 \
    "$program" test harms --junit harms.xml --summary harms.md
holds "but is listed without -v, with its harm and the number of runs" says_like "WARN late \(4 seeds\): all 4 runs"
holds "an expected harm is no warning" eval 'lacks "WARN stated" && judged WARN "1 of 3 scenarios has a warning"'
holds "the verdict names the unexpected harm" judged WARN "late" "all 4 runs"
holds "the last line keeps its form" last_line_is "3 passed, 0 failed"
holds "the page of harms fits 80 columns" fits <(grep -v "$program" out)
expect "the replay of a harm works as printed" 0 sh -c "$(printed again)"
holds "and shows it" judged WARN "no working leader"
holds "XML with harms is valid" valid harms.xml
holds "has no failure for them" grep -q 'failures="0" errors="0"' harms.xml
holds "and lists them, the gravest first" test "$(grep -o '[a-z_]*harm\.[a-z-]*' harms.xml | head -n 2 | xargs)" = \
    "expected_harm.no-leader harm.long-outage"
holds "the summary's verdict is not green" grep -qF '**WARN** 1 of 3 scenarios' harms.md
holds "its first row has the unexpected harm" sh -c "grep -A 1 -m 1 '^|---' harms.md | grep -q '^| late | WARN | all 4 runs'"
"$program" test harms -v >out
holds "-v lists the expected harm" said "^PASS  stated .*as expected"
quorum_lost harms/silent '"sweep": {"seeds": "3..6"}'
expect "a cluster that ends broken fails" 1 "$program" test harms
holds "  but the long outage still passes" last_line_is "3 passed, 1 failed"
expect "--strict fails any unexpected harm" 1 "$program" test harms --strict --junit harms.xml
holds "under the harm's name" judged FAIL "silent (4 of 4 seeds)" "no working leader"
holds "and passes an expected one" last_line_is "2 passed, 2 failed"
holds "the failure in XML has that name too" grep -q '<failure message="[^"]*" type="no-leader">' harms.xml
holds "and is valid" valid harms.xml
why=$(printed why)
expect "the replay of a strict failure fails too" 1 sh -c "$(printed again)"
expect "and its explanation works as printed" 0 sh -c "$why"
expect "a missed expectation stays one under --strict" 1 \
    "$program" test harms/silent.json --strict --set 'expect={"leaders.count": "> 5"}'
tells "and the harm is named before it" "FAIL silent (4 of 4 seeds): leaders.count was" "also all 4 runs ended without a working leader"

unclean=("$top/scenarios/unclean-election.json" --runs 2 --strict --set 'expect={}' --set 'sweep={}')
expect "a scenario with two unexpected harms fails" 1 "$program" test "${unclean[@]}" --set 'expected_harms=[]'
tells "and the advice names both" 'add "data-lost", "long-outage" to'
holds "data that is lost without a violation is named" judged FAIL "acknowledged records were lost"
expect "following the advice is enough" 0 "$program" test "${unclean[@]}" --set 'expected_harms=["data-lost", "long-outage"]'

quorum_lost unjudged '"expect": {"liveness": "holds"}'
expect "liveness that could not be judged excuses no missing leader" 1 "$program" test unjudged.json
expect "also in all runs of a sweep" 1 "$program" test unjudged.json --runs 4
holds "which are counted" judged FAIL "4 of 4 seeds"
expect "--seeds gives a range" 1 "$program" test slow.json --seeds 101..130
holds "  and those seeds run" says_like '30 seeds.* --seed 1[0-3][0-9] .*--seeds 101\.\.130'
refused "  but not with --quick" "--quick or --seeds" test missed.json --seeds 11..13 --quick
quorum_lost together '"sweep": {"seeds": "1..4", "expect": {"liveness": "holds"}}'
expect "also if the sweep expects it" 1 "$program" test together.json
holds "with the place in the file" said 'together.json:2:[0-9]*  \$.sweep.expect'
# The crash fires only on some seeds.
plan sometimes '{"duration": "9s", "cluster": {"nodes": 3},
  "timeline": [{"at": {"uniform": ["3s", "15s"]}, "do": "crash", "node": "n2"}]}'
for seed in $(seq 20); do
    if "$program" run sometimes.json --seed "$seed" >out; then healthy=$seed; else broken=$seed; fi
done
expect "a sweep in which only some runs leave a fault untested passes" 0 \
    "$program" test sometimes.json --set "seed=$healthy" --runs 20
holds "in amber" judged WARN "of 20 runs had a fault that never fired"
expect "also if the scenario's own seed is one of them" 0 "$program" test sometimes.json --set "seed=$broken" --runs 20
expect "a sweep of such runs alone is undecided, whatever the own seed does" 6 \
    "$program" test sometimes.json --set "seed=$healthy" --set "sweep.seeds=$broken..$broken"
expect "and names one that replays it" 6 sh -c "$(printed again)"

# ---- baselines ----

mkdir gate
cp held.json gate
"$program" baseline save gate --seeds 1..400 >out
expect "a baseline that is held passes" 0 "$program" test gate -v --summary gate.md
holds "and is named" grep -q '40 seeds, baseline' out
holds "in the summary too" grep -q 'Baselines checked: 1' gate.md
cp -r gate partly
cp harms/silent.json partly
expect "baseline check skips a scenario that has no baseline" 0 "$program" baseline check partly
holds "and says so" complained '^partly: skipped 1 scenario without a baseline$'
slower='network.latency={"uniform": ["8ms", "9ms"]}'
expect "what fails the baseline fails the suite" 1 "$program" test gate --set "$slower" \
    --junit gate.xml --summary gate.md
holds "as worse than the baseline" judged FAIL "than the baseline"
holds "with what became worse" says_like 'baseline: failover (p[0-9]+|median|mean) rises from '
expect "in a command that works as printed" 1 sh -c "$(printed again)"
holds "in XML" grep -q '<failure message="FAIL  held .*failover.* type="worse than baseline"' gate.xml
holds "which is valid" valid gate.xml
holds "and in the summary" grep -q '^| held | FAIL | worse |' gate.md
expect "--strict does not switch the baseline off" 1 "$program" test gate --strict --set "$slower"
holds "which is still worse" judged FAIL "than the baseline"
expect "--tolerance lets the change pass" 0 "$program" test gate --set "$slower" --tolerance 1000%
sed -i 's/"9s"/"8s"/' gate/held.json
expect "--strict does not let an edited scenario through" 2 "$program" test gate --strict
expect "a baseline that cannot be compared exits 2" 2 "$program" test gate
holds "and the reason is said" grep -q 'saved with a different "duration"' out

mkdir odd
cp refused.json "odd/$(printf 'a\001b\377\303\251<&">\n.json')"
"$program" test odd --junit odd.xml >out 2>err
holds "names that XML cannot hold are made harmless" valid odd.xml
expect "XML that cannot be written exits 74" 74 "$program" test held.json --junit no/such/j.xml
expect "XML on a full disk exits 74" 74 "$program" test held.json --junit /dev/full
holds "  and is no pass" judged FAIL "could not write"
expect "a full disk exits 74" 74 sh -c "'$program' test missed.json >/dev/full"
expect "a closed pipe exits 74" 74 sh -c "
    { cat /dev/zero; '$program' test missed.json endless.json 2>err; echo \$? >status; } | head -n 0; exit \$(cat status)"

beyond_sample || exit 0
expect "Ctrl-C exits 130" 130 interrupted_by ctrl-c "$program" test held.json endless.json --quick --jobs 1 --junit early.xml
holds "  and is undecided" judged UNDECIDED interrupted
holds "what had ended is reported" sh -c '[ "$(tail -n 1 out)" = "1 passed, 0 failed" ]'
holds "what had not is said" grep -q '1 of 2 scenarios did not finish' out
holds "and is skipped in XML that is valid" sh -c "grep -q 'skipped=\"1\"' early.xml"
holds "which is valid" valid early.xml

expect "a test that is interrupted after a run has failed" 130 interrupted_by ctrl-c \
    "$program" test missed.json --runs 100000000 --jobs 1
holds "  reports that failure" eval 'judged UNDECIDED "interrupted; missed" "<= 5ms" && last_line_is "0 passed, 1 failed"'
holds "  and that it did not end" says "interrupted: further runs may show other failures"

expect "a worker's death exits 70" 70 interrupted_by kill-worker \
    "$program" test endless.json held.json --quick --jobs 1 --junit died.xml
holds "and names the seed" grep -q 'raftsim crashed on seed 1: signal 9' out
holds "it costs only its scenario" sh -c '[ "$(tail -n 1 out)" = "1 passed, 1 failed" ]'
holds "and is an error in XML" grep -q 'errors="1"' died.xml

expect "the step for CI passes the status on" 1 env RAFTSIM="$program" JUNIT=ci/j.xml \
    GITHUB_STEP_SUMMARY=step.md "$check" missed.json held.json
holds "leaves the XML" valid ci/j.xml
holds "and adds to the step's summary" grep -qF '**FAIL** 1 of 2 scenarios failed' step.md
step() { env RAFTSIM="$program" JUNIT=ci/j.xml GITHUB_STEP_SUMMARY=step.md "$@"; }
: >step.md
expect "a folder that is not there is the user's mistake" 2 step "$check" nosuch/
holds "and no earlier summary is shown" test ! -s step.md
plan deployed '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}},
    "timeline": [{"at": "3s", "do": "crash", "node": "leader"}]}'
echo 'election-timeout: 1000' >before.yaml
echo 'election-timeout: 2000' >after.yaml
prompt=(deployed.json --quick --set 'expect={"failover.total_ms.max": "< 5s"}')
echo 'election-timeout: 50000' >sluggish.yaml
expect "test passes with good deployed settings" 0 "$program" test "${prompt[@]}" --settings before.yaml
holds "and fails with bad ones" eval '"$program" test "${prompt[@]}" --settings sluggish.yaml >out; [ $? != 2 ] && says_like "^(FAIL|UNDECIDED) deployed"'
expect "the step compares deployed settings" 1 step RAFTSIM_SETTINGS=after.yaml RAFTSIM_SETTINGS_BEFORE=before.yaml "$check" deployed.json --runs 30
holds "and shows the verdict" grep -q '^..FAIL.. .*rises from' step.md
expect "but not with themselves" 2 step RAFTSIM_SETTINGS=after.yaml "$check" deployed.json
plan unsafe '{"duration": "3s", "cluster": {"nodes": 3, "raft": {"persist_after_send": true}}, "disk": {"fsync": "5ms"}}'
expect "a suite with broken safety" 3 step "$check" missed.json unsafe.json
holds "says so in the summary's verdict" grep -q '^..FAIL.. 2 of 2 .*safety rule' ci/j.md
holds "and in its first row" sh -c "grep -A 1 -m 1 '^|---' ci/j.md | grep -q '^| unsafe | FAIL'"
holds "nothing is left beside what was written" sh -c '! ls ./*.part-* ci/*.part-* 2>/dev/null | grep -q .'
