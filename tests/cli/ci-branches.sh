# Tests that the CI step compares a branch with the long-lived branch that it came from. Scratch repositories imitate
# GitHub and GitLab.
. tests/cli/lib/claims.sh
top=$PWD program=$(realpath "$program")
unset "${!GITHUB_@}" "${!CI_@}"
cd "$folder" || exit 1
mkdir -p action/scripts/ci
cp "$top/action.yml" action && cp "$top/scripts/ci/"{raftsim-check,earlier-settings} action/scripts/ci
write_stub() { printf '#!/bin/sh\n%s\n' "$2" >"$1" && chmod +x "$1"; }
write_stub action/scripts/setup : && write_stub action/scripts/ci/build-key :
# Drops the page (--out DIR), which takes longer than the runs.
write_stub few-seeds "command=\$1 summary=\$3; shift 5
exec '$program' \$command --summary \$summary \"\$@\" --runs 12 --jobs 1 --only crash --nodes 3"
export RAFTSIM=$PWD/few-seeds GITHUB_ACTION_PATH=$PWD/action RUNNER_TEMP=$PWD GITHUB_OUTPUT=outputs
export JUNIT=junit/raftsim.xml RAFTSIM_PRESET=etcd-3.6 RAFTSIM_SETTINGS=etcd.yaml
none=0000000000000000000000000000000000000000
named='develop release/*'

origin() { git -C "$folder/origin" -c user.name=test -c user.email=test@example.org "$@"; }
# Arguments: the new branch, its start, and its election timeout if that changes.
add_branch()
{
    origin checkout -q -B "$1" "$2" || exit 1
    [ $# -lt 3 ] || echo "election-timeout: $3" >"$folder/origin/etcd.yaml"
    origin add . && origin commit -q --allow-empty -m "$1"
}
# Enters a new clone. Arguments: branch, flags of git clone.
check_out() { cd "$folder" && rm -rf clone && git clone -q --branch "$@" "file://$folder/origin" clone && cd clone || exit 1; }
# These run a push of the checked-out branch. Arguments: the previous commit, further variables.
gitlab()
{
    env CI_DEFAULT_BRANCH=main CI_COMMIT_BRANCH="$(git branch --show-current)" CI_COMMIT_REF_PROTECTED=false \
        CI_PIPELINE_SOURCE=push CI_COMMIT_BEFORE_SHA="$1" RAFTSIM_BRANCHES="$named" "${@:2}" ../action/scripts/ci/raftsim-check
}
github()
{
    printf -- '- uses: OWNER/raftsim@main\n  with: {preset: etcd-3.6, settings: etcd.yaml, branches: %s}\n' "$named" >../step.yml
    env GITHUB_REF="refs/heads/$(git branch --show-current)" GITHUB_REF_PROTECTED=true BASE_SHA="$1" "${@:2}" \
        python3 "$top/tests/cli/lib/workflow.py" ../step.yml "${event:-push}"
}
summary_has() { grep -qF -- "$1" junit/raftsim.md; }
summary_lacks() { [ -s junit/raftsim.md ] && ! summary_has "$1"; }
short() { origin rev-parse --short "$1"; }
# Checks a push to both systems, in shallow clones. Arguments: claim, exit status, branch, previous commit, base, its words.
check_push()
{
    for system in gitlab github; do
        every_nth_row 3 || continue
        check_out "$3" --depth 1
        expect "$1 on $system" "$2" $system "$(origin rev-parse "$4")"
        holds "  and the summary names the base" summary_has "$(short "$5") is $6."
    done
}

git init -q -b main origin && echo 'election-timeout: 3000' >origin/etcd.yaml && origin add . && origin commit -q -m start
add_branch develop main 9000
add_branch readme develop
add_branch release/1.0 main 1000
add_branch hotfix release/1.0 3000
add_branch feature main 9000
add_branch edited feature
add_branch release/2.0 main 9000

check_push "a branch of a release may not return to the timeout of main" 1 hotfix $none release/1.0 "the merge base with release/1.0"
check_push "a branch of develop inherits its accepted slowdown" 0 readme $none develop "the merge base with develop"
check_push "a red branch stays red, protected or not" 1 edited feature main "the merge base with main, develop, release/1.0 and 1 more"
check_push "the first push of a named branch is judged" 1 release/2.0 $none main "the merge base with main, develop and release/1.0"
check_push "a harmful push to a named branch fails" 1 develop main main "the commit before this push to develop"
add_branch develop develop
check_push "the next push to it passes" 0 develop develop^ develop^ "the commit before this push to develop"
check_out develop --depth 1
expect "a scheduled pipeline is no first push" 0 gitlab $none CI_PIPELINE_SOURCE=schedule

check_out readme --depth 1
named='' expect "without the setting, the base is shared with main" 1 gitlab $none
holds "  and the summary says so" summary_has "$(short main) is the merge base with main."
holds "  and mentions the setting" summary_has RAFTSIM_BRANCHES
named=$'typo,\ndevelop' expect "commas and line breaks separate names" 0 gitlab $none
holds "  a name without a branch is reported" summary_has "No branch of origin matches typo."
holds "  and the setting is not advised" summary_lacks RAFTSIM_BRANCHES

# ---- several bases ----

# Arguments: the new branch, its election timeout, the two branches that it merges.
add_merge() { add_branch "$1" "$3" && origin merge -q -s ours --no-edit "$4" && add_branch "$1" "$1" "$2"; }
add_merge between 3000 release/1.0 develop
add_merge above 27000 release/1.0 develop
check_out between --depth 1
expect "a merge passes if it is worse than only one base" 0 gitlab $none
holds "  the summary names both" summary_has "$(short release/1.0) is the merge base with release/1.0."
holds "  and has the results of the other" summary_has "before/$(short develop)"
holds "  as has the JUnit file" grep -q 'failures="0"' junit/raftsim.xml
check_out above --depth 1
expect "it fails if it is worse than each" 1 gitlab $none
beyond_sample || exit 0

add_branch release/empty main && origin rm -q etcd.yaml && origin commit -q -m "no settings"
add_branch release/invalid main nonsense
for other in empty invalid; do
    add_merge "with-$other" 3000 release/1.0 release/$other
    check_out "with-$other" --depth 1
    expect "a base with $other settings excuses nothing" 1 gitlab $none
done

# ---- requests, clones and names ----

check_out hotfix --depth 1
event=pull_request expect "a pull request keeps its target" 0 github "$(origin rev-parse main)" GITHUB_REF=refs/pull/1/merge
holds "  and names it" summary_has "$(short main) is the target branch without this pull request."
expect "so does a merge request" 0 gitlab $none CI_MERGE_REQUEST_DIFF_BASE_SHA="$(origin rev-parse main)"

check_out hotfix && git update-ref refs/remotes/origin/release/deleted HEAD
expect "a reused clone forgets a deleted branch" 1 gitlab $none
git remote set-url origin "file://$folder/absent"
named='release/* support/*' expect "a full clone needs no fetch" 1 gitlab $none
git update-ref -d refs/remotes/origin/develop
expect "  but is refused if it lacks a named branch" 2 gitlab $none
holds "  with the remedy" summary_has "history of develop; check out all history"

# shellcheck disable=SC2016 # the name must stay text
odd='release/$(>made)`>made`<b>'
add_branch "$odd" main 1000 && add_branch odd-fix "$odd" 3000
check_out odd-fix --depth 1
named=$odd expect "a name with shell syntax works" 1 github $none
holds "  runs nothing" test ! -e made
holds "  and is in a code block" summary_has "    $(short "$odd") is the merge base with $odd."
