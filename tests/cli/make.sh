# The targets a newcomer types: help, setup, sim.
. tests/cli/lib/claims.sh

fails_with() # status, make's arguments: make fails and the program's own status is said
{
    local status=$1
    shift
    ! with_program "$@" >"$folder/log" 2>&1 && grep -q "exit status $status\$" "$folder/log"
}
lists_every_target()
{
    ! grep -E '^[a-z-]+:' Makefile | grep -v ' ## '
}

# The program is the tested one: make neither builds it again nor writes beside it.
build=$folder/build
mkdir "$build"
ln -s "$(realpath "$RAFTSIM")" "$build/raftsim"
with_program() { make --no-print-directory BUILD="$build" --assume-old="$build/raftsim" "$@"; }
holds "help lists every target" lists_every_target
holds "help fits 80 columns" fits <(make --no-print-directory help)
sets_up() # how setup is run, then words of make
{
    local command=$1
    shift
    make --no-print-directory --dry-run MAKE=: "$@" 2>"$folder/err" | sed 's/ *$//' >"$folder/commands"
    grep -qxF "$command" "$folder/commands"
}
holds "setup alone installs what builds, runs and plots" sets_up "scripts/setup" setup
holds "so does setup with sim" sets_up "scripts/setup" setup sim
holds "setup with check adds what the tests need" sets_up "scripts/setup check" setup check
ci_runs() # stage ...: and every build and stage of check
{
    local word ci
    ci=$(make --no-print-directory --dry-run ci)
    for word in $(make --no-print-directory --dry-run check) "$@"; do
        [[ " $ci " == *" $word "* ]] || return 1
    done
}
holds "ci runs check, lint, the planted bugs and the sanitizers" ci_runs lint cli-long same mutants asan-units asan-commands
holds "ci-extra runs the stages that check lacks, and no other" \
    grep -qE 'check lint( build/\S+)+ cli-long asan-units asan-commands mutants same$' \
    <(make --no-print-directory --dry-run ci-extra)
holds "release-check runs the repeats, and compares with the last release" \
    grep -qE 'check( build/\S+)+ asan-cli regress compatible$' <(make --no-print-directory --dry-run release-check)
holds "the compilation database gives a source file its flags" jq -e \
    'any(.file == "raft/core.c" and .arguments == ["cc", "-DNAME=a b", "-c", .file])' \
    <(scripts/compile/database cc '-DNAME=a b')
holds "cli and cli-long together run each test of the command line once" diff <(printf '%s\n' tests/cli/*.sh | sort) \
    <(with_program --dry-run PROGRAMS="$build" TESTS= cli cli-long | grep -o 'tests/cli/[^ ]*' | sort)
holds "setup has nothing to do if everything is installed" \
    grep -q 'everything is installed' <(make --no-print-directory setup)
holds "sim runs a scenario by its file's name" \
    with_program sim SCENARIO=split-vote.json SEED=7
holds "sim runs a scenario by any path" \
    with_program sim SCENARIO=./scenarios/split-vote.json
mkdir "$folder/My Code"
cp scenarios/split-vote.json "$folder/My Code/it's mine.json"
holds "  also one with blanks and quotes" with_program sim SCENARIO="$folder/My Code/it's mine.json"
HOME=$folder holds "  or a ~ that the shell has left" with_program sim SCENARIO="~""/My Code/it's mine.json"
holds "sim says the real exit status" fails_with 2 sim SCENARIO=no-such-scenario.json
echo '{' >"$folder/broken.json"
holds "sim refuses a broken scenario with status 2" fails_with 2 sim SCENARIO="$folder/broken.json"

conformance=$(dirname "$(realpath "$RAFTSIM")")/conformance
refuses_vectors() # folder: of conformance vectors
{
    ! with_program --assume-old="$build/conformance" conformance VECTORS="$1" >"$folder/log" 2>&1 &&
        grep -q "^conformance: .* $1\$" "$folder/log"
}
if [ -x "$conformance" ]; then
    ln -s "$conformance" "$build/conformance"
    mkdir "$folder/empty"
    holds "conformance without vectors says that it is skipped" grep -q '^skipped: ' <("$conformance")
    holds "conformance refuses a folder that is not there" refuses_vectors "$folder/none"
    holds "conformance refuses a folder without vectors" refuses_vectors "$folder/empty"
else
    echo "skipped: conformance is not built"
fi
