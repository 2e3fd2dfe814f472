# Tests plant-bugs from its flags to its score, on the changes of a tiny repository that has the real Makefile.
. tests/cli/lib/claims.sh
unset WERROR BUILD CC CFLAGS OPTIMIZE

mkdir -p "$folder"/tree/{raft,sim/cli,tests/{cli,unit,transcripts,conformance}}
cp -r --parents Makefile scripts/compile/{build.mk,embed,find-libraries} scripts/checks/{cli,plant-bugs,*.py} \
    sim/show/pages/{report,picture} sim/live/servers/kafka_client.java "$folder/tree"
cd "$folder/tree" || exit 1
truncate --size=16 sim/show/pages/*/* sim/live/servers/kafka_client.java
echo build/ >.gitignore
touch tests/tiers.txt
for file in unit/main transcripts/replay conformance/main; do echo 'int main(void) { return 0; }' >"tests/$file.c"; done
cat >raft/old.c <<'END'
int old(int a);
int old(int a) { return a > 7; }
END
cat >sim/cli/main.c <<'END'
int main(int count, char **words)
{
    int sum = count > 50;
    (void)words;
    return sum;
}
END
commit() { git add . && git -c user.name=test -c user.email=test@example.org commit -qm "$1"; }
git init -q && commit first
first=$(git rev-parse HEAD)
planted_lines() { scripts/checks/plant-bugs --list "$@" | awk '{ print $2 }' | sort -u | xargs; }

expect "an unchanged tree has no place for a bug" 2 scripts/checks/plant-bugs --since "$first"
holds "  and the error says so" complained "no bug fits"
expect "an unknown commit is refused" 2 scripts/checks/plant-bugs --since nosuch
holds "  by name" complained "cannot compare the tree with nosuch"
sed -i '4a\    for (int i = 0; i < count; i++)\n        sum++;' sim/cli/main.c && commit loop
sed -i '6a\    if (count < 9 && count > 0)\n        sum++;' sim/cli/main.c
sed 's/old/added/' raft/old.c >raft/added.c
holds "bugs go on committed, uncommitted and untracked lines, and on no others" \
    test "$(planted_lines --since "$first")" = "raft/added.c:2: sim/cli/main.c:5: sim/cli/main.c:7:"
holds "a folder narrows them" test "$(planted_lines --since "$first" raft)" = "raft/added.c:2:"

# With one word, the program returns 2. This test notices only the loop's bound and the negated condition.
echo '"$RAFTSIM"; [ $? -eq 2 ] && echo ok two' >tests/cli/sum.sh
# A scenario's run has 6 words. Of the missed bugs, only the two that weaken `count < 6` change its exit status.
sed -i 's/count < 9/count < 6/' sim/cli/main.c
mkdir scenarios && touch scenarios/only.json
expect "the bugs are tried on the given tests" 0 scripts/checks/plant-bugs --since "$first" --jobs 1 --tests tests/cli/sum.sh
tells "  and scored by kind" "dropped condition: 0 of 2 caught" "moved boundary: 0 of 3 caught" \
    "moved loop bound: 1 of 1 caught" "negated condition: 1 of 1 caught" "2 of 7 caught;"
listed() { sed -nE 's/^ *[0-9]+ [a-z/]+\.c:[0-9]+: .*: (MISSED|caught)/\1/p' "$folder/out"; }
holds "missed bugs that change an output come first, with the scenario; caught ones come last" \
    test "$(listed | sed -E '/output of/!s/[, ].*//' | uniq -c | xargs)" = \
    "2 MISSED, although it changes the output of scenarios/only.json 3 MISSED 2 caught"
