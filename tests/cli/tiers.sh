# Tests how tests/tiers.txt selects and orders test files, and limits each tier, in a small temporary tree.
. tests/cli/lib/claims.sh

mkdir -p "$folder"/tree/{scripts/checks,sim/cli,tests/cli,tests/unit}
cp scripts/checks/{cli,tiers.py,measure-tests} "$folder/tree/scripts/checks"
cd "$folder/tree" || exit 1
printf 'ROW(%s, "")\n' run explain >sim/cli/commands.def
for name in run advice explain-new long; do echo "echo ok $name" >"tests/cli/$name.sh"; done
printf '# expect "a status" %s \n' 0 1 2 3 4 5 6 70 74 130 143 >>tests/cli/run.sh
rows=("check 1.0 tests/cli/run.sh run" "check 2.0 tests/cli/advice.sh explain" "ci 50.0 tests/cli/long.sh explain")
write_list() { printf '%s\n' "# a comment" "$@" >tests/tiers.txt; }
write_list "${rows[@]}"

selects() # names of files in their order, words of tiers.py ...
{
    diff <(tr ' ' '\n' <<<"$1") <(scripts/checks/tiers.py "${@:2}" | xargs basename -s .sh)
}
holds "check has the files that are listed for it, the longest first" selects "advice run" check tests/cli
holds "a file that is not listed goes to CI, and starts first" selects "explain-new long" ci tests/cli
holds "the cheap files of check cost at most a second each" selects run cheap tests/cli
holds "a command selects the files about it, and those named after it" selects "explain-new long advice" about explain
holds "a file's name selects that file" selects "long run" about run.sh long
expect "an unknown name is refused" 2 scripts/checks/tiers.py about explian
holds "  with the nearest one" complained "did you mean 'explain'"

list_errors() # rows ...
{
    write_list "$@"
    PYTHONPATH=scripts/checks python3 -B -c 'import tiers; print(*tiers.list_errors(), sep="\n", end="")' >"$folder/out"
}
list_errors "${rows[@]}" "check 157.0 tests/cli/explain-new.sh"
holds "files that cost exactly the budget are accepted" test ! -s "$folder/out"
list_errors "${rows[@]}" "check 157.1 tests/cli/explain-new.sh"
tells "more is refused" "cost 160.1 CPU s, at most 160"
list_errors "${rows[@]}" "ci 1100.0 tests/cli/explain-new.sh"
holds "the tier ci has a budget of its own" test ! -s "$folder/out"
list_errors "${rows[@]}" "ci 1100.1 tests/cli/explain-new.sh"
tells "  and more is refused there too" "the tier ci cost 1150.1 CPU s, at most 1150"
list_errors "${rows[@]}"
tells "so is a file without a cost" "tests/cli/explain-new.sh has no recorded cost"
list_errors "${rows[@]}" "ci 1.0 tests/cli/gone.sh" "${rows[0]}" "nightly 1.0 tests/cli/long.sh" "ci 1.0 tests/cli/explain-new.sh rnu"
tells "so are a missing file, a repeated one, and an unknown tier or command" "tiers.txt:8: unknown command rnu" \
    "tiers.txt:5: tests/cli/gone.sh does not exist" "tiers.txt:6: tests/cli/run.sh is listed twice" "tiers.txt:7: expected"
list_errors "${rows[@]:1}"
tells "check must have every command and exit status" "about the command run" "the exit status 143"

write_list "${rows[@]}"
expect "costs are measured again" 0 scripts/checks/measure-tests
# All these files only print a line, so each costs about as much as advice.sh, whose recorded cost is 2 s.
holds "  on the scale of the recorded costs" awk '$3 ~ /long/ { cost = $2 } END { exit !(cost > 0.5 && cost < 10) }' tests/tiers.txt
holds "  which changes neither a tier nor a command" grep -qE '^ci +[0-9]\.[0-9] tests/cli/long.sh +explain$' tests/tiers.txt
holds "  and lists a new file for CI" grep -qE '^ci +[0-9.]+ tests/cli/explain-new.sh$' tests/tiers.txt

cat >tests/cli/long.sh <<END
. "$OLDPWD/tests/cli/lib/claims.sh"
for row in 1 2 3 4; do ! every_nth_row 3 || echo "ok row \$row"; done
beyond_sample || exit 0
echo ok costly
END
SAMPLE=1 expect "a sample of a costly file passes" 0 scripts/checks/cli none tests/cli/{run,long}.sh
holds "  with fewer claims, and says so" said '^tests/cli/long.sh: 2 ok, .* (a sample)$'
tells "  also before the total" "sampled: 1 of 2 files"
SAMPLE='' expect "the whole file passes" 0 scripts/checks/cli none tests/cli/long.sh
holds "  with all claims" eval 'says "long.sh: 5 ok" && lacks sample'

# The longer test can end only after the line of the shorter one was printed.
write_list "${rows[@]}"
cat >tests/cli/long.sh <<END
. "$OLDPWD/tests/cli/lib/claims.sh"
holds "the line appears" wait_until grep -q '^tests/cli/run.sh: 1 ok' "$folder/out"
END
expect "each file prints its line when it ends" 0 scripts/checks/cli none tests/cli/{run,long}.sh
echo 'echo not ok a wrong answer' >>tests/cli/run.sh
expect "a failed claim fails the stage" 1 scripts/checks/cli none tests/cli/{run,advice}.sh
holds "  and is named again before the total" grep -q '^FAILED tests/cli/run.sh: a wrong answer' <(tail -n 2 "$folder/out")
