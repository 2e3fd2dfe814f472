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
holds "help ends with the main targets" diff <(echo Main setup sim plot report check regress playground install) \
    <(make --no-print-directory help | tail -n 9 | cut -d ' ' -f 1 | paste -sd ' ')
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
holds "  and with release-check what it would otherwise skip" sets_up "scripts/setup check release-check" setup release-check
stages_of() { make --no-print-directory --dry-run "$1" | tr -s ' ' '\n' | grep -E '^[a-z-]+$' | grep -v -e '^--' | sort; }
stages_are() # target, stage ...
{
    diff <(stages_of "$1") <(printf '%s\n' "${@:2}" | sort)
}
core=(tidy cli units golden transcripts conformance)
rest=(lint cli-long units-long docs gate asan-units asan-commands)
holds "check runs the core of the tests" stages_are check "${core[@]}"
holds "ci-extra runs the stages that check lacks, and no other" stages_are ci-extra "${rest[@]}" {mutants,same}-sample
holds "ci runs both" stages_are ci "${core[@]}" "${rest[@]}" {mutants,same}-sample
holds "release-check runs every stage whole, the repeats, and compares with the last release" \
    stages_are release-check "${core[@]}" "${rest[@]}" mutants same pages wasm-test asan-cli regress compatible adapters \
    live-actions
holds "  those of check before the longest" \
    grep -qE -- '--keep-going --resume .* golden .* units .* cli .* cli-long .* asan-cli$' <(make --dry-run release-check)
holds "  and only there do the laws draw all their scenarios" \
    test "$(make --no-print-directory --dry-run release-check ci | grep -c '^THOROUGH=1 ')" -eq 1
holds "quick runs the unit tests of check, and no test of the command line" grep -qx \
    'PROGRAMS=build/quick scripts/checks/check units tidy golden transcripts' <(make --dry-run --assume-old=build/quick quick)
holds "CI lints what differs from the last release" grep -qE -- '--since [0-9a-f]{40} ' <(make --dry-run THOROUGH= lint)
holds "  and release-check lints everything" grep -qE 'scripts/checks/lint +\\$' <(make --dry-run THOROUGH=1 lint)
holds "the compilation database gives a source file its flags" jq -e \
    'any(.file == "raft/core.c" and .arguments == ["cc", "-DNAME=a b", "-c", .file])' \
    <(scripts/compile/database cc '-DNAME=a b')
holds "cli and cli-long together run each test of the command line once" diff <(printf '%s\n' tests/cli/*.sh | sort) \
    <(with_program --dry-run PROGRAMS="$build" TESTS= cli cli-long | grep -o 'tests/cli/[^ ]*' | sort)
sample_in() { with_program --dry-run PROGRAMS="$build" "$@" | grep -o '^SAMPLE=[^ ]*'; }
holds "only CI takes samples of costly files" test "$(sample_in THOROUGH= cli-long cli) $(sample_in THOROUGH=1 cli-long)" = "SAMPLE=1 SAMPLE="
touch "$build/unit"
holds "so do units and units-long for the unit tests" diff <(printf '%s\n' tests/unit/test_*.c | sort) \
    <(with_program --dry-run --assume-old="$build/unit" io=yes units units-long | grep -o 'tests/unit/[^ ]*' | sort)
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

warns() # how many warnings there are, then words of make: it succeeds
{
    with_program "${@:2}" >"$folder/log" 2>"$folder/err" && test "$(grep -c '^warning: make ' "$folder/err")" -eq "$1"
}
holds "sim warns that it ignores SEEDS, and still passes" warns 1 sim SEEDS=1..100
holds "  and names the target that reads it" complained 'ignores SEEDS; use make report'
holds "  or still fails" fails_with 2 sim SCENARIO="$folder/broken.json" SEEDS=1..100
holds "sim warns of MATRIX too" warns 2 sim SEEDS=1..100 MATRIX=cluster.nodes=3,5
holds "after setup, sim warns once" warns 1 setup sim SEEDS=1..100 MAKE="make --assume-old=$build/raftsim"
SEEDS=1..100 holds "a variable of the environment causes no warning" warns 0 sim
would_warn() { with_program --dry-run "$@" | grep -c 'warning: make '; }
holds "plot warns as sim does" test "$(would_warn plot MATRIX=cluster.nodes=3,5)" -eq 1
holds "neither warns if report is a goal too" test "$(would_warn sim plot report SEEDS=1..100)" -eq 0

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
regress_tests() # what is tested, then words of make
{
    with_program --dry-run regress "${@:2}" | grep -qF " test $1 --strict"
}
holds "regress tests all scenarios" regress_tests scenarios/
holds "  or only the one that is given" regress_tests "'scenarios/split-vote.json'" SCENARIO=split-vote.json
