# Tests diagnose on the logs of real clusters in tests/logs. scripts/diagnose/score-diagnose scores its answers.
. tests/cli/lib/claims.sh

for archive in tests/logs/*.tar.xz; do
    tar -xf "$archive" -C "$folder"
done

histories=(etcd-3.6-{1,4,7,16} nomad-json-{11,17,23} nomad-text-{2,8,14,20} kafka-controllers-6
    kafka-partitions-11 etcd-3.4-text-12 etcd-3.4-json-3 nomad-json-5)
further=(etcd-3.4-text-five-108 etcd-3.6-{stopped-103,wiped-104} nomad-json-{203,five-105,wiped-107}
    nomad-text-{five-114,stopped-115} kafka-controllers-{five-104,wiped-108} kafka-3.9-controllers-stopped-107)
histories+=("${further[@]}")
windows=1
if at_full_speed; then
    windows=$(few_or_all 1 4)
fi
scripts/diagnose/score-diagnose "$program" --windows "$windows" "$folder/miswired" "${histories[@]/#/$folder/history/}" \
    >"$folder/scores" 2>&1

# Succeeds if a cluster's diagnosis was scored as right, and otherwise prints why not. Arguments: cluster name.
was_scored_right()
{
    sed -n "/^$1: /,/^[^ ]/{/^ /p}" "$folder/scores"
    grep -qx "$1: right" "$folder/scores"
}
for cluster in {etcd,nomad,kafka}-{name,port,certificate,cluster,dead} etcd-{allowed,plaintext} \
    nomad-subject kafka-{authorizer,password-3.9}; do
    holds "the first sentence names the mistake in $cluster, also from each single log" was_scored_right "$cluster"
done
for history in "${histories[@]}"; do
    holds "each lost leader of $history is explained, and the leader at the end is told" was_scored_right "$history"
done

# Succeeds if score-diagnose reported no mistake of the given kind in diagnose's answers, and otherwise prints those
# mistakes. Arguments: kind, either "false" (a false statement) or "destructive" (advice that needlessly loses data).
has_no_mistake_of_kind()
{
    grep -q '^| \*\*all excerpts' "$folder/scores" && ! grep -B1 "^    $1: " "$folder/scores"
}
holds "no single log and no window gets a false statement" has_no_mistake_of_kind false
holds "no single log and no window gets a destructive step that its cluster did not need" has_no_mistake_of_kind destructive
holds "of the excerpts that show a cause, 80 % have it named or quoted" \
    grep -qE '^\| \*\*all excerpts.*\(([89][0-9]|100) %\)' "$folder/scores"

# Succeeds if diagnose finds exactly three members in the given log.
has_three_members() { "$program" diagnose --advice-seeds 1 --format json "$1" | jq -e '.members | length == 3'; }
holds "a log of Nomad in JSON is the member that joined its gossip first, not a fourth one" \
    has_three_members "$folder/history/nomad-json-11/n3.log"
grep -h '^{' "$folder"/history/nomad-json-5/*.log | jq -sc 'sort_by(."@timestamp")[]' >"$folder/mixed.log"
"$program" diagnose "$folder/mixed.log" >"$folder/out" 2>&1
echo "exit status $?" >>"$folder/out"
holds "Nomad's JSON lines of several servers, interleaved, are not taken for one server's" said "several members are mixed"
holds "mixed lines are an error, although the unread ones are shown" said "^exit status 2"
for round in 1 2 3 4 5; do
    printf "2026-12-17 20:24:0$round.000 I | a1 %s\n" "became pre-candidate at term 2" \
        "[logterm: 2, index: 9] sent MsgPreVote request to "{b2,c3}" at term 2"
done | cat <(printf '2026-12-17 20:24:00.000 I | a1 %s\n' "switched to configuration voters=(161 178 195)" \
    "became candidate at term 2") - >"$folder/asks.log"
"$program" diagnose "$folder/asks.log" >"$folder/out"
holds "a voter that is asked in five rounds of pre-votes counts once" said "a quorum is 2 of 3 voters"

# Checks that the scorer notices a wrong answer, by editing the recorded truth and leaving the logs unchanged.
# Arguments: test name, expected reason, file to edit, sed command.
check_scorer_notices()
{
    rm -rf "$folder/false-1"
    cp -r "$folder/history/nomad-text-8" "$folder/false-1"
    sed -i "$4" "$folder/false-1/$3"
    scripts/diagnose/score-diagnose "$program" --windows 0 "$folder/false-1" >"$folder/out" 2>"$folder/err"
    holds "$1" said "^    \(sure and \)\?wrong: .*$2"
}
check_scorer_notices "another cause is scored as wrong" "cause stop, but pause" faults.tsv 's/stop/pause/'
check_scorer_notices "another leader at the end is scored as wrong" "at the end is n9" trace.jsonl 's/"n2"/"n9"/g'
check_scorer_notices "another length is scored as wrong" " ms, but " trace.jsonl '/became_leader/s/,/0,/'

# Scores a fake raftsim that gives the same answer for every log. In nomad-text-8, which most calls use, n1 leads first
# and n2 last. Arguments: cluster, jq filter that builds the answer from an empty one.
score_fixed_answer()
{
    jq -n '{answer: "", end: {has_leader: null, leader: null}, losses: []} | '"$2" >"$folder/answer.json"
    printf '#!/bin/sh\ncat "%s"\n' "$folder/answer.json" >"$folder/stand-in"
    chmod +x "$folder/stand-in"
    scripts/diagnose/score-diagnose "$folder/stand-in" --windows 0 "$folder/$1" >"$folder/out" 2>"$folder/err"
}
score_fixed_answer history/nomad-text-8 '.end.last_resort = "Do not write peers.json."'
holds "an answer that tells nothing is not false, and a warning is no destructive step" \
    said '^| single logs | 3 | 0 | 0 |'
score_fixed_answer history/nomad-text-8 \
    '.end.has_leader = false | .answer = "No leader was lost." | .end.to_do = "Write peers.json."'
holds "no leader beside a working one is scored as false" said "false: it says that there is no leader, but n2 worked"
holds "no loss beside a line that reports one is scored as false" said "false: .* no leader was lost, but line"
holds "a needless step that loses data is found by its words" said "destructive: Write peers.json"
score_fixed_answer history/nomad-text-8 \
    '.end = {has_leader: true, leader: "10.77.0.1", steps: [{destructive: true, text: "Go."}]}'
holds "a leader that was lost long before is scored as false" said "false: it says that n1 leads, which was lost"
holds "a needless step that loses data is found by its mark" said "destructive: Go"
score_fixed_answer miswired/kafka-authorizer '.unread = [{text: "AuthorizerNotReadyException", count: 9, line: 1}]'
holds "a quoted line that shows the cause is counted apart from a named cause" \
    said '^| single logs | 3 | 0 | 0 | 0 | 3 | 0 | 3 |'

holds "the kept logs stay below 1 MB" test "$(cat tests/logs/* | wc -c)" -lt 1000000

for disguise in names midnight days addresses; do
    holds "histories keep their causes and scores when disguised: $disguise" \
        python3 tests/cli/lib/disguised_logs.py "$program" $disguise "$folder"/history/{kafka-controllers-6,nomad-text-five-114}
done
