# Tests how scripts/checks/plant-bugs draws bugs, and that each bug changes a sample program as it says.
. tests/cli/lib/claims.sh

listed() { scripts/checks/plant-bugs --list "$@" sim/study/baseline; }
expect "30 bugs are drawn by default" 0 listed
cp "$folder/out" "$folder/thirty"
holds "  and each names a line of the given folder" \
    [ "$(grep -cE '^ +[0-9]+ sim/study/baseline/[a-z_]+\.c:[0-9]+: ' "$folder/thirty")" -eq 30 ]
holds "drawing more bugs with the same seed keeps the first ones" cmp "$folder/thirty" <(listed --count 35 | sed 31,35d)
holds "--only picks bugs by their numbers" cmp <(sed -n '3p;7p' "$folder/thirty") <(listed --only 3,7)
expect "another seed draws bugs too" 0 listed --seed 2
holds "  but not the same ones" [ "$(cat "$folder/out")" != "$(cat "$folder/thirty")" ]
expect "a folder without C files of raftsim is refused" 2 scripts/checks/plant-bugs --list docs
expect "so is a call without a folder or a commit" 2 scripts/checks/plant-bugs --list
expect "  or without a job" 2 listed --jobs 0
expect "  or with a test that does not exist" 2 scripts/checks/plant-bugs --list raft --tests tests/cli/none.sh

cat >"$folder/sample.c" <<'END'
#include <assert.h>
#include <stdio.h>
#define SMALL(x) \
    ((x) < 2 && (x) > 0)
static const int limits[] = {1 < 2 ? 2 : 3};
static int all(int a, int b, int c) { return a && b && c; }
static int mixed(int a, int b, int c) { return a || (b) && !c; }
static int at_least(const int *a, int b)
{
    static const char *const words = 1 ? "if (a < b || c)" : "";
    assert(words && b >= 0); /* if (a > b) */
    if (words[0] != '<')
        return *a + 1 >= b - 1 ? 1 : 0;
    return 9;
}
int main(void)
{
    printf("%d%d%d ", all(0, 1, 1), all(1, 0, 1), all(1, 1, 0));
    printf("%d%d%d ", mixed(1, 0, 0), mixed(0, 0, 0), mixed(0, 1, 1));
    printf("%d ", mixed(0, 1, 0));
    printf("%d%d%d\n", at_least(limits, 3), at_least(limits, 4), at_least(limits, 5));
}
END
# Builds all bugs of the sample into one program, and prints its output with each, in an empty environment.
try_all_bugs()
{
    PYTHONPATH=scripts/checks python3 -B - "$folder" <<'END'
import pathlib, subprocess, sys
import bug_programs, bug_sites

work = pathlib.Path(sys.argv[1])
sample, copies = str(work / "sample.c"), work / "copies"
bugs = dict(enumerate(bug_sites.find_bugs(sample), 1))
(work / "changed.c").write_text(bug_sites.rewritten(sample, bugs))
switch = bug_programs.compile_switch(["cc"], work, len(bugs))
bug_programs.run("cc", "-std=c11", "-o", work / "sample", work / "changed.c", switch)
copies.mkdir()
for number in [0, *bugs]:
    bug_programs.copy_with_switch(work / "sample", copies, number, 5)
    output = subprocess.check_output([copies / "sample"], env={}, text=True).strip()
    print(output, f"{bugs[number].line}: {bugs[number].change}" if number else "no bug")
print("recorded for test 5:", sum(bug_programs.triggers(work, 5, number) for number in bugs))
print("recorded for test 4:", sum(bug_programs.triggers(work, 4, number) for number in bugs))
END
}
expect "all bugs of a file compile into one program, even nested ones" 0 try_all_bugs
tells "without a bug the program is unchanged" "000 100 1 110 no bug"
tells "each operand of && can be dropped" '100 100 1 110 6: drop `a &&`' '010 100 1 110 6: drop `&& b`' \
    '001 100 1 110 6: drop `&& c`'
tells "so can each operand of ||, which binds less tightly" '000 000 1 110 7: drop `a ||`' \
    '000 100 0 110 7: drop `|| (b) && !c`' '000 110 1 110 7: drop `(b) &&`' '000 101 1 110 7: drop `&& !c`'
tells "a moved boundary changes only the result for equal values" '000 100 1 100 13: > for >= in `*a + 1 >= b - 1`'
tells "the conditions of if and ?: can be negated" "000 100 1 999 12: negate \`words[0] != '<'\`" \
    '000 100 1 001 13: negate `*a + 1 >= b - 1`'
holds "comments, strings, assertions, macros and constants get no bug" lacks -E ' ([1-5]|10|11): (drop|negate|[<>])'
tells "a run without a bug records the bugs that would change a value, for its own test only" \
    "recorded for test 5: 10" "recorded for test 4: 0"
