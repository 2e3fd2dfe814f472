# Tests the GitHub action and its examples by running the scripts in action.yml. They run in a copy of the action whose
# setup script is a stub, so nothing is installed.
. tests/cli/lib/claims.sh
RAFTSIM=$(realpath "$RAFTSIM")
top=$PWD
unset GITHUB_REF GITHUB_STEP_SUMMARY "${!CI_@}"
cd "$folder" || exit 1

mkdir -p action/scripts/ci scenarios deploy base/deploy
cp "$top/action.yml" action
cp "$top/scripts/ci/"{raftsim-check,earlier-settings,build-key} action/scripts/ci
# Writes an executable shell script. Arguments: file, script text.
write_stub() { printf '#!/bin/sh\n%s\n' "$2" >"$1" && chmod +x "$1"; }
write_stub action/scripts/setup 'echo setup ran'

# Runs the raftsim steps of a GitHub workflow. Arguments: workflow file, event name.
run_workflow()
{
    RUNNER_TEMP=$PWD/temp GITHUB_OUTPUT=outputs GITHUB_ACTION_PATH=$PWD/action GITHUB_STEP_SUMMARY=step.md \
        python3 "$top/tests/cli/lib/workflow.py" "$@"
}
# Runs the action as on a push. Arguments: its inputs, as YAML "key: value" pairs.
run_action()
{
    printf -- '- uses: OWNER/raftsim@main\n  with: {%s}\n' "$1" >steps.yml
    run_workflow steps.yml push
}
# Prints the Nth YAML block of docs/ci.md. Arguments: N.
guide_yaml_block() { awk -v n="$1" '/^```/ { inside = /yaml/ && ++seen == n } inside' "$top/docs/ci.md"; }

plan mine '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}},
    "timeline": [{"at": "3s", "do": "crash", "node": "leader"}], "sweep": {"seeds": "1..40"}}'
plan scenarios/quorum-lost '{"duration": "9s", "cluster": {"nodes": 3},
    "timeline": [{"at": "3s", "do": "crash", "node": ["n1", "n2"]}]}'

# ---- installing and caching ----

expect "the action runs" 0 run_action "scenarios: mine.json"
holds "  setup first" said '^setup ran$'

# Give the action a fake Makefile that adds a line to the file "builds" on every build.
mkdir -p action/{raft,sim,scripts/compile,sim/show/pages/{picture,report}}
touch action/{raft/raft.h,scripts/compile/build.mk,scripts/compile/embed,scripts/compile/find-libraries,sim/show/pages/report/page.html}
printf 'build/raftsim:\n\techo >>../builds && mkdir -p build && cp %s $@\n' "$RAFTSIM" >action/Makefile
# Runs the action as on a new machine that has only the cache, then checks the total number of builds.
# Arguments: the expected number.
rerun_and_check_build_count()
{
    rm -rf action/build
    (unset RAFTSIM && run_action "scenarios: mine.json") && [ "$(wc -l <builds)" -eq "$1" ]
}
holds "the first run builds the program" rerun_and_check_build_count 1
holds "the next takes it from the cache" rerun_and_check_build_count 1
echo >>action/raft/raft.h
holds "a change of the sources builds it again" rerun_and_check_build_count 2
holds "  under a new key" test "$(sort -u outputs | wc -l)" -eq 3
holds "  and replaces the cached program" test "$(find temp -type f | wc -l)" -eq 1
echo broken | tee temp/raftsim-cache/* >/dev/null
holds "a cached program that does not start is built again" rerun_and_check_build_count 3
holds "the example for GitLab keeps that folder" \
    test "$(grep -c '\.raftsim-cache' "$top/scripts/ci/gitlab.yml")" -eq 2

# ---- strict ----

expect "by default, a lost quorum fails the step" 1 run_action ""
holds "  and the summary names it" grep -q 'FAIL.*no working leader' step.md
expect "the example workflow fails on it" 1 run_workflow "$top/scripts/ci/github.yml" push
holds "  under its name" grep -q 'type="no-leader"' junit/raftsim.xml
expect "a value of strict that is no boolean is refused" 2 run_action "strict: yes"
holds "the example for GitLab is strict too" grep -q 'raftsim-check --strict' "$top/scripts/ci/gitlab.yml"

# ---- tolerance without settings ----

"$RAFTSIM" baseline save mine.json --seeds 1..200 >out
sed -i 's/^{/{"network": {"latency": "30ms"}, /' mine.json
expect "a scenario that is slower than its baseline fails" 1 run_action "scenarios: mine.json, flags: --skip standard-faults"
expect "  and passes within the tolerance" 0 \
    run_action "scenarios: mine.json, tolerance: 1000%, flags: --skip standard-faults"

# ---- deployed settings with a scenario ----

cp mine.json scenarios
cat >example.yml <<'END'
- uses: OWNER/raftsim@main
  if: github.event_name == 'pull_request'
  with: {scenarios: scenarios/mine.json, settings: deploy/etcd.yaml, settings-before: base/deploy/etcd.yaml, tolerance: 5%}
END
echo 'election-timeout: 1000' >base/deploy/etcd.yaml
echo 'election-timeout: 2000' >deploy/etcd.yaml
expect "a pull request that makes elections slower fails" 1 run_workflow example.yml pull_request
holds "  as worse" says_like 'FAIL.* rises from'
# Succeeds if the JUnit file is well-formed and has a failure.
junit_has_failure() { python3 -c 'import xml.etree.ElementTree as x; assert x.parse("junit/raftsim.xml").findall(".//failure")'; }
holds "  and its JUnit file has the failure" junit_has_failure
holds "  and its page shows the comparison" grep -q 'raftsim compare</title>' junit/raftsim-page/index.html
expect "a push has no base, so the step is skipped and not green" 99 run_workflow example.yml push
expect "strict does not get in the way of settings" 1 run_action \
    "scenarios: mine.json, strict: true, settings: deploy/etcd.yaml, settings-before: base/deploy/etcd.yaml"

# ---- the guide, as typed in an empty repository ----

at_full_speed || exit 0
mkdir repository && cd repository && ln -s ../action . || exit 1
guide_yaml_block 1 >../steps.yml
raftsim() { "$RAFTSIM" "$@"; }
# Runs the script of the shipped GitLab job.
run_gitlab_job() { RAFTSIM_SOURCE=action JUNIT=junit/raftsim.xml sh -c "$(sed -n '/^  script:/{n;s/^ *- //p}' "$top/scripts/ci/gitlab.yml")"; }
# Checks that the guide's steps, the GitHub workflow and the GitLab job all exit with one status.
# Arguments: test name, exit status.
check_all_pipelines()
{
    expect "$1: the guide's steps" "$2" run_workflow ../steps.yml push
    expect "  the complete workflow" "$2" run_workflow "$top/scripts/ci/github.yml" push
    expect "  the job for GitLab" "$2" run_gitlab_job
}
check_all_pipelines "an empty repository fails" 2
if beyond_sample; then
    expect "the guide's baseline example ends with a regression" 1 eval "$(sed -n '/^## Scenarios as/,/^### /s/^\$ //p' "$top/docs/ci.md")"
    check_all_pipelines "the files that it leaves pass" 0
    sed -i "s/1\.\.400/1..$(few_or_all 30 400)/" scenarios/mine.json && raftsim baseline save scenarios/mine.json >/dev/null
    sed -i 's/"preset": "etcd-3.6"/&, "election_ticks": 20/' scenarios/mine.json
    check_all_pipelines "a doubled timeout fails" 1
    holds "  as worse" says 'worse than the baseline'
    rm scenarios/mine.json
    check_all_pipelines "a deleted scenario fails" 2
    echo '{"cluster": {"nodes": 3}}' >scenarios/other.json
    check_all_pipelines "it also fails if another scenario remains" 2
    holds "  and the report names its baseline" grep -q 'scenarios/mine.baseline has no scenario' junit/raftsim.xml
fi

# ---- only a preset and a settings file, in a shallow clone ----

# Commits every file and prints the commit's hash.
commit_all() { git add . && git -c user.name=test -c user.email=test@example.org commit -q --allow-empty -m change && git rev-parse HEAD; }
git init -q ../origin && cd ../origin && mkdir deploy || exit 1
# Prints the settings of three etcd members. Arguments: election timeout.
three_members() { printf '%s\n' 'initial-cluster: a=http://a:2380,b=http://b:2380,c=http://c:2380' "election-timeout: $1"; }
empty=$(commit_all)
three_members 1000 >deploy/etcd.yaml
base=$(commit_all)
three_members 2000 >deploy/etcd.yaml
echo 'election-timeout: 2000' >deploy/unsized.yaml
commit_all >/dev/null
git clone -q --depth 1 "file://$PWD" ../clone && cd ../clone && ln -s ../action . || exit 1
guide_yaml_block 2 >../steps.yml
write_stub ../few-seeds "[ \$1 = new ] || set -- \"\$@\" --runs $(few_or_all 14 20) --only crash; exec '$RAFTSIM' \"\$@\""
RAFTSIM=$PWD/../few-seeds
BASE_SHA=$base expect "a pull request is compared with its base" 1 run_workflow ../steps.yml pull_request
holds "  and the summary names the change" grep -q '1000 ms → 2000 ms' step.md
holds "  and its JUnit file has the failure" junit_has_failure
holds "  and it has a page" test -s junit/raftsim-page/index.html
# Succeeds if the summary says that nothing was compared. Arguments: words of the reason.
not_compared() { grep -A 2 'Nothing was compared' junit/raftsim.md | grep -qF -- "$1"; }
expect "a run without a base tests the file" 0 run_workflow ../steps.yml push
holds "  and writes JUnit XML" test -s junit/raftsim.xml
holds "  and says why nothing was compared" not_compared "no base commit"
BASE_SHA=$empty expect "a new file is tested" 0 run_workflow ../steps.yml pull_request
holds "  and the summary says that it is new" not_compared "deploy/etcd.yaml is new"
BASE_SHA=missing expect "a base that cannot be fetched is an error" 2 run_workflow ../steps.yml pull_request
expect "a file without a size is undecided alone" 6 run_action "preset: etcd-3.6, settings: deploy/unsized.yaml"
expect "  until the flags give it" 0 run_action "preset: etcd-3.6, settings: deploy/unsized.yaml, flags: --nodes 3"
expect "flags reach the test, and a tolerance does not" 1 run_action \
    "preset: etcd-3.6, settings: deploy/unsized.yaml, tolerance: 5%, flags: --nodes=2"
export RAFTSIM_PRESET=etcd-3.6 RAFTSIM_SETTINGS=deploy/etcd.yaml
expect "the job for GitLab tests the file" 0 run_gitlab_job
RAFTSIM_BASE=$base expect "  and compares it in a merge request" 1 run_gitlab_job

git config user.name test && git config user.email test@example.org
three_members 1000 >deploy/fast.yaml && cp deploy/etcd.yaml deploy/slow.yaml
three_members 1 >deploy/repaired.yaml && ln -sf fast.yaml deploy/etcd.yaml
git add deploy && git commit -qm links
ln -sf slow.yaml deploy/etcd.yaml && cp deploy/fast.yaml deploy/repaired.yaml
RAFTSIM_BASE=HEAD expect "a link that leads to another file than in the base is compared with that one" 1 run_gitlab_job
RAFTSIM_BASE=HEAD RAFTSIM_SETTINGS=deploy/repaired.yaml expect "a change that repairs an invalid file passes" 0 run_gitlab_job
holds "  and is tested alone" said 'etcd-3.6 with .* survived'
holds "  and the summary says why" not_compared "cannot simulate the old settings"

# ---- the same flags with and without a base ----

beyond_sample || exit 0
git init -q ../moves && cd ../moves && ln -s ../action . && mkdir deploy || exit 1
printf '%s\n' junit/ step.md outputs >.gitignore
# Runs the CI script against the last commit, or against $BASE. Arguments: settings, flags.
check() { RAFTSIM_BASE=${BASE-HEAD} RAFTSIM_SETTINGS=$1 JUNIT=junit/raftsim.xml action/scripts/ci/raftsim-check "${@:2}"; }
# Writes etcd's settings. Arguments: election timeout, file.
write_timeout() { echo "election-timeout: $1" >"$2"; }
undo_changes() { git reset -q --hard && git clean -qfd; }
write_timeout 1000 deploy/etcd.yaml
seq -f '# comment %g' 20 | cat deploy/etcd.yaml - >long.yaml
echo 'colour: blue' >unrelated.yaml
commit_all >/dev/null
flags=(--nodes 3 --set disk.fsync=20ms --tolerance=5% --both network.loss=0%)
expect "a pull request takes the flags of both test and compare" 0 check deploy/etcd.yaml "${flags[@]}"
BASE='' expect "a test alone takes the same flags" 0 check deploy/etcd.yaml "${flags[@]}"
echo 'force-new-cluster: true' >>deploy/etcd.yaml
expect "a change to a dangerous setting is undecided" 6 check deploy/etcd.yaml
expect "  unless --accept-change names it" 0 check deploy/etcd.yaml --accept-change force-new-cluster
BASE='' expect "a test alone ignores --accept-change" 0 check deploy/etcd.yaml --nodes 3 --accept-change force-new-cluster
undo_changes
expect "an unknown flag is an error" 2 check deploy/etcd.yaml --no-such-flag
holds "  and the summary names it" not_compared --no-such-flag

# ---- untracked and renamed files ----

write_timeout 2000 rendered.yaml
expect "an untracked file is refused" 2 check rendered.yaml
holds "  and the summary names settings-before" not_compared settings-before
holds "  and the JUnit file has a failure" junit_has_failure
RAFTSIM_SETTINGS_BEFORE=long.yaml expect "it is compared with settings-before" 1 check rendered.yaml
RAFTSIM_SETTINGS_BEFORE=typo.yaml expect "a missing settings-before is refused" 2 check rendered.yaml
ln -s rendered.yaml link.yaml && git add link.yaml
expect "a tracked link to an untracked file is refused" 2 check link.yaml
write_timeout 2000 ../outside.yaml
expect "a file outside the repository is refused" 2 check ../outside.yaml
undo_changes
odd='ü $(touch ran) "*".yaml'
git mv long.yaml "$odd" && sed -i s/1000/2000/ "$odd"
expect "a renamed file is compared, whatever its name" 1 check "$odd"
holds "  and the log gives its old name" complained 'was long.yaml'
undo_changes
git rm -q unrelated.yaml && write_timeout 2000 new.yaml && git add new.yaml
expect "a new file is not compared with an unrelated deleted one" 0 check new.yaml --nodes 3
git rm -q deploy/etcd.yaml
expect "a rename is followed even if every line changes" 1 check new.yaml
git rm -q long.yaml
expect "a file that may replace either of two is refused" 2 check new.yaml
holds "  and the summary names both" not_compared 'deploy/etcd.yaml long.yaml'
undo_changes

# ---- folders ----

mkdir deploy/more && ln -s ../../unrelated.yaml deploy/more/link.yaml && echo 'name: one' >deploy/name.yaml
commit_all >/dev/null
cp -RL deploy ../expected
# Succeeds if the last commit's version of the folder is found and copied whole. Arguments: folder.
finds_old_folder() { diff -r ../expected "$(action/scripts/ci/earlier-settings HEAD "$1" junit/old "$program" etcd-3.6)"; }
write_timeout 2000 deploy/etcd.yaml && echo 'colour: red' >unrelated.yaml
holds "a folder and the targets of its links come from the base commit" finds_old_folder deploy/
expect "a doubled timeout in a folder fails" 1 check deploy/
git mv deploy moved
holds "a renamed folder is followed" finds_old_folder moved
undo_changes
write_timeout 2000 deploy/rendered.yaml
expect "a folder with an untracked file is refused" 2 check deploy
holds "  and the summary names that file" not_compared 'deploy/rendered.yaml is not tracked'
expect "a folder that would contain the results is refused" 2 check .
holds "  and the summary names the input to change" not_compared 'set junit'
