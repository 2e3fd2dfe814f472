# Tests that the CI step lists the scenarios and baselines that changed since the base commit, and keeps its exit status.
. tests/cli/lib/claims.sh
top=$PWD program=$(realpath "$program")
unset "${!GITHUB_@}" "${!CI_@}"
cd "$folder" || exit 1
mkdir -p action/scripts/ci
cp "$top/action.yml" action && cp "$top/scripts/ci/"{raftsim-check,earlier-settings} action/scripts/ci
write_stub() { printf '#!/bin/sh\n%s\n' "$2" >"$1" && chmod +x "$1"; }
write_stub action/scripts/setup : && write_stub action/scripts/ci/build-key :
echo '- uses: OWNER/raftsim@main' >scenarios.yml
printf -- '- uses: OWNER/raftsim@main\n  with: {preset: etcd-3.6, settings: etcd.yaml, flags: --only crash --runs 2}\n' >settings.yml
export RAFTSIM=$program GITHUB_ACTION_PATH=$PWD/action RUNNER_TEMP=$PWD GITHUB_OUTPUT=$PWD/outputs JUNIT=junit/raftsim.xml

step() { env "$@" "$folder/action/scripts/ci/raftsim-check"; }
github() { BASE_SHA=$2 python3 "$top/tests/cli/lib/workflow.py" "$folder/${3:-scenarios}.yml" "$1"; }
commit_all() { git add . && git commit -q --allow-empty -m change && git rev-parse HEAD; }
undo_changes() { git reset -q --hard "$base" && git clean -qfd; }
edit() { jq "$2" "$1" >"$folder/edited" && cat "$folder/edited" >"$1"; }
save() { "$program" baseline save "$@" --runs 8 >/dev/null; }
summary_has() { grep -qF -- "$1" junit/raftsim.md; }
summary_lacks() { summary_has '## raftsim' && ! summary_has "$1"; }
# Compares the work tree with the base. Arguments: claim, words that the list has.
lists()
{
    "$program" test --changes-since "$folder/base" "${operands[@]}" >"$folder/out" 2>"$folder/err"
    holds "$1" says "${@:2}"
}
lists_nothing()
{
    expect "$1" 0 "$program" test --changes-since "$folder/base" "${operands[@]}"
    holds "  is not listed" test ! -s "$folder/out"
}
operands=()

git init -q -b main origin && cd origin && mkdir scenarios || exit 1
git config user.name test && git config user.email test@example.org
echo junit/ >.gitignore && echo '{}' >scenarios/.hidden.json && echo '{"name": "app"}' >package.json
printf 'initial-cluster: a=https://a:2380,b=https://b:2380,c=https://c:2380\nelection-timeout: 1000\n' >etcd.yaml
plan origin/scenarios/etcd '{"duration": "9s", "cluster": {"raft": {"preset": "etcd-3.6", "settings": "../etcd.yaml"}},
    "timeline": [{"at": "3s", "do": "crash", "node": "leader"}], "strict": true}'
plan origin/scenarios/kafka '{"duration": "3s", "cluster": {"nodes": 3}, "topics": [{"name": "t", "partitions": 1}],
    "clients": [{"produce": {"topic": "t", "every": "200ms", "acks": "all"}}]}'
plan origin/scenarios/plain '{"duration": "5s", "cluster": {"nodes": 5}, "timeline": [{"at": "2s", "do": "isolate", "node": "n2"}]}'
save scenarios/{etcd,kafka}.json
base=$(commit_all) && cp -R . ../base

# ---- the list ----

edit scenarios/etcd.json '.description = "text" | .timeline[0].at = "3000ms"' && echo 'log-level: warn' >>etcd.yaml
cp scenarios/plain.json scenarios/new.json && save scenarios/plain.json && rm package.json
lists_nothing "a description, a log level, a new scenario, a new baseline or another JSON file"
undo_changes
cp etcd.yaml copy.yaml && edit scenarios/etcd.json '.cluster.raft.settings = "../copy.yaml"' && sed -i s/1000/5000/ etcd.yaml
lists "a scenario that reads a copy of the deployed file is listed" "changed scenarios/etcd.json" '"../copy.yaml" instead of "../etcd.yaml"'
undo_changes
sed -i s/1000/2000/ etcd.yaml && save scenarios/etcd.json
lists "a replaced baseline has its settings and results" "replaced scenarios/etcd.baseline" "election-timeout: 1000 ms → 2000 ms" \
    "result failover[crash].total_ms p50" "result failover[crash].convergence_ms p50"
holds "  in 80 columns" fits <(sed 's/→/>/g' "$folder/out") # mawk counts bytes
git checkout -q etcd.yaml
lists "so has one that was saved with other settings than its scenario's" "election-timeout: 1000 ms → 2000 ms"
undo_changes
echo 'unsafe-no-fsync: true' >>etcd.yaml && edit scenarios/etcd.json 'del(.strict)' && edit scenarios/plain.json '.timeline[0].for = "1ms"'
lists "a dangerous setting and a weaker verdict are listed" "changed scenarios/etcd.json" unsafe-no-fsync "strict: true → false"
holds "  without a flag that test lacks" lacks --accept-change
tells "so is a weaker fault in a scenario without a baseline" "changed scenarios/plain.json change timeline[0].for: not set → 1ms"
undo_changes
rm scenarios/{etcd.baseline,plain.json,kafka.*}
lists "a removed baseline is listed" "removed scenarios/etcd.baseline"
tells "so is a removed scenario, with its faults" "removed scenarios/plain.json faults isolate n2"
tells "so is one with its baseline" "removed scenarios/kafka.json" "removed scenarios/kafka.baseline"
for operand in scenarios/etcd.json ./scenarios// "$PWD/scenarios" .; do
    operands=("$operand")
    lists "  also for the operand ${operand#"$PWD"}" "removed scenarios/plain.json"
done
operands=()
undo_changes

git mv scenarios/etcd.json scenarios/crash.json
lists "a rename that leaves its baseline behind is listed" "renamed scenarios/etcd.json → scenarios/crash.json" "unused scenarios/etcd.baseline"
git mv scenarios/etcd.baseline scenarios/crash.baseline
lists "a whole rename is listed" renamed
holds "  as nothing else" lacks -E 'removed|replaced|unused'
sed -i s/1000/2000/ etcd.yaml && save scenarios/crash.json
lists "a rename hides no edit" scenarios/etcd.json scenarios/crash.json "1000 ms → 2000 ms" "total_ms p50"
undo_changes
git mv scenarios moved && edit moved/kafka.json '.clients[0].produce.acks = 1' && save moved/kafka.json
operands=(moved)
lists "nor does a rename of the whole folder" "renamed scenarios/kafka.json → moved/kafka.json" "all → 1" "replaced moved/kafka.baseline"
operands=()
undo_changes

truncate -s -9 ../base/scenarios/etcd.baseline && echo '{' >../base/scenarios/plain.json
lists "a damaged baseline in the base is listed" "replaced scenarios/etcd.baseline note raftsim cannot read the old file"
tells "so is an invalid scenario" "changed scenarios/plain.json note the old version is invalid"
cp "$top/tests/cli/schedules/idle-partitions.baseline" ../base/scenarios/etcd.baseline
lists "a baseline of an older release is compared" "replaced scenarios/etcd.baseline" "change raftsim: 0." "result "
refused "the copy must exist" "absent is not a folder" test --changes-since absent
refused "a preset has no files to list" "got both" test --changes-since ../base --preset etcd-3.6

# ---- the step ----

edit scenarios/kafka.json '.clients[0].produce.acks = 1' && save scenarios/kafka.json && git checkout -q -b feature
change=$(commit_all) && commit_all >/dev/null
# Runs the step in a new shallow clone of the change. Arguments: claim, command.
names_change()
{
    cd "$folder" && rm -rf clone && git clone -q --depth 1 "file://$PWD/origin" clone && cd clone || exit 1
    expect "$1 passes" 0 "${@:2}"
    holds "  and its summary lists the change" eval 'summary_has "    replaced  scenarios/kafka.baseline" && summary_has "all → 1"'
}
GITHUB_STEP_SUMMARY=$folder/step.md names_change "a pull request that saves its baseline" github pull_request "$base"
holds "  also on GitHub's page, with the base" grep -q "${base:0:7} is the target branch" "$folder/step.md"
GITHUB_REF=refs/heads/feature names_change "a later push to its branch" github push "$change"
names_change "a merge request on GitLab" step CI_MERGE_REQUEST_DIFF_BASE_SHA="$base"
holds "  as does its log" complained '^| replaced  scenarios/kafka.baseline'
expect "a pipeline without a base passes" 0 step
holds "  without a list" summary_lacks "ase commit"
expect "a base that cannot be fetched keeps the exit status" 0 step CI_MERGE_REQUEST_DIFF_BASE_SHA="${base//?/1}"
holds "  and the summary says that the list is missing" summary_has "are not listed"

GITHUB_EVENT_NAME=pull_request_target expect "a commit that is its own base passes" 0 github pull_request "$(git rev-parse HEAD)"
holds "  but nothing was compared" eval 'summary_has "Nothing was compared" && summary_has pull_request_target'
expect "so it does with a preset" 0 github pull_request "$(git rev-parse HEAD)" settings
holds "  and nothing was compared" eval 'summary_has "Nothing was compared" && summary_has "etcd.yaml is unchanged"'
echo 'log-level: warn' >>etcd.yaml
expect "an uncommitted edit of the settings" 0 github pull_request "$(git rev-parse HEAD)" settings
holds "  is compared" summary_lacks "Nothing was compared"
rm -r scenarios
expect "a change that removes every scenario is refused" 2 step RAFTSIM_BASE=HEAD
holds "  and they are listed" summary_has "removed   scenarios/plain.json"

cd ../origin && undo_changes || exit 1
odd=$'<b>`x`\n::error::a ##[error]b'
cp scenarios/plain.json "scenarios/$odd.json" && commit_all >/dev/null && rm "scenarios/$odd.json"
expect "a file's name may look like markup or a workflow command" 0 step RAFTSIM_BASE=HEAD
holds "  it stays in a code block" test "$(grep -c 'error::a' junit/raftsim.md)/$(grep -c '^    .*<b>.*error::a' junit/raftsim.md)" = 1/1
holds "  and is no command in the log" eval 'complained error::a && ! grep -E "^ *::|##\[" "$folder/out" "$folder/err"'

undo_changes && git checkout -q -b develop && git rm -q scenarios/plain.json && commit_all >/dev/null
git checkout -q main && git rm -q scenarios/kafka.baseline && commit_all >/dev/null
git checkout -q -B feature && git merge -q --no-edit develop && git rm -q scenarios/etcd.baseline && commit_all >/dev/null
cd .. && rm -rf clone && git clone -q --depth 1 "file://$PWD/origin" clone && cd clone || exit 1
expect "a branch with two merge bases passes" 0 step CI_DEFAULT_BRANCH=main CI_COMMIT_BRANCH=feature RAFTSIM_BRANCHES=develop
holds "  and has a list for each" test "$(grep -c '^    Since \|removed   scenarios/etcd.baseline' junit/raftsim.md)" -eq 4
