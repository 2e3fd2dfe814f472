# Tests the mistakes that `make docs` catches, using the README of a small temporary tree.
. tests/cli/lib/claims.sh

tree=$folder/tree
mkdir -p "$tree"/{scripts,docs,scenarios,tests/golden,examples/own-raft,reports/out}
cp -r scripts/{docs,compile} "$tree/scripts"
cp scenarios/split-vote.json "$tree/scenarios"
ln -s "$PWD"/{Makefile,raft,sim} "$tree"
printf '# The `--set` flag, again\n## Twice\n## Twice\n```\n# Fenced\n```\n' >"$tree/docs/a.md"
: >"$tree/reports/out/made.html"
rules() { printf '%s\n' '[README.md]' "$@" >"$tree/tests/inline-examples.txt"; }
rules
# Writes the arguments as the lines of the README, then runs the documentation check on it.
check_readme()
{
    printf '%s\n' "$@" >"$tree/README.md"
    "$tree/scripts/docs/readme" "$program" compare README.md
}

expect "live links and commands that run pass" 0 check_readme \
    '[a](docs/a.md#the---set-flag-again) [b](docs/a.md#twice-1) [c](https://example.org) `x[d](gone)`' \
    '```' '$ make setup sim SCENARIO=split-vote.json SEED=2' \
    '...' 'split-vote: 5 nodes, preset paper, seed 2, 4 s' '...' '```' '`raftsim run`' '`sweep --runs N`'
tells "  and a goal of make that was not run is named" "skipped: README.md: make setup ("

expect "dead links fail" 1 check_readme '[a](docs/b.md)' '[b](docs/a.md#fenced)' '<img src="no.png">' \
    '[c](reports/out/made.html)' '[d](#nowhere)'
tells "  each with its line" "README.md:1: dead link docs/b.md" "README.md:2: dead link docs/a.md#fenced" \
    "README.md:3: dead link no.png" "README.md:4: dead link" "README.md:5: dead link #nowhere"

expect "commands that are not run fail" 1 check_readme '```sh' 'ls' '```' '`git pull`' '' '    git pull -q' '`"seed": 2`'
tells "  in a block, in prose or indented" "README.md:1: not run" "README.md:4: not run" "README.md:6: not run" \
    "README.md:7: not run"

expect "a refused command fails, even if its output is left out" 1 check_readme \
    '```' '$ raftsim run gone.json' '...' '```' '`raftsim fly`, `raftsim run --fast`, `make tea`'
tells "  also in prose" 'gone.json` exits with 2' 'has no fly' 'has no --fast' "no goal tea"

missed="\$ raftsim run split-vote --objective 'failover_ms<=1ms'"
expect "a failing command in the README fails" 1 check_readme '```' "$missed" '...' '```'
expect "  unless it states its status" 0 check_readme '```' "$missed # exits with 1" '...' '```'
expect "  which must be the real one" 1 check_readme '```' '$ raftsim run split-vote # exits with 1' '...' '```'

scenario=('<!-- file two.json -->' '```json'
    '{"cluster": {"nodes": 2}, "duration": "20s", "timeline": [{"at": "2s", "do": "crash", "node": "n1", "for": "10s"}]}' '```')
expect "a scenario that fails a strict sweep fails" 1 check_readme "${scenario[@]}"
tells "  with the sweep" 'raftsim sweep two.json --strict'
rules '`two.json`' '    exits: 1' '    prints: ^FAIL'
expect "  unless that is declared" 0 check_readme "${scenario[@]}"
expect "  and then it must fail" 1 check_readme "${scenario[@]/: 2\}/: 3\}}"
tells "  with the declared status" "exits with 0, not 1"

rules '`"seed"*`' '    run: raftsim run split-vote --set expect=null UNDER()' '`git pull` `git *`' '    skip: needs a server'
expect "a fragment is run by its rule" 1 check_readme '`"seed": "x"` `"seed": x` `git push`'
tells "  and a skip covers only its exact text" 'seed="x"'"'"'` exits with 2' 'is not JSON' 'not run: `git push`' \
    'has no example `git pull`'
rules '`"seed"*`' '    run: raftsim run split-vote --set expect=null UNDER()' '`git pull`' '    skip: needs a server'
expect "a valid fragment passes" 0 check_readme '`"seed": 2` `git pull`'
tells "  and skipped examples are counted" "skipped: README.md: 1 listed in"
rules

expect "a README of 900 words passes" 0 check_readme {1..900}
expect "  and a longer one fails" 1 check_readme {1..901}

seq $((17000 - $(wc -w <"$tree/docs/a.md"))) | tee "$tree/docs/reference.md" >"$tree/docs/long.md"
expect "17,000 words pass, not counting the reference" 0 check_readme ''
echo more >>"$tree/docs/long.md"
expect "one more word fails" 1 check_readme ''
tells "  with the count" "have 17,001 words"
rm "$tree"/docs/{long,reference}.md

touch "$tree"/docs/{1..22}.md
echo '[a](gone.md)' >"$tree/docs/1.md"
expect "a page more than the limit fails" 1 check_readme ''
tells "  and so does a dead link in a page that was not named" "docs/ has 23 pages" "docs/1.md:1: dead link"

holds "the changelog's latest release is this program's version" \
    test "raftsim $(sed -n 's/^## \([0-9][^ ]*\).*/\1/p' CHANGELOG.md | head -n 1)" = "$("$program" --version)"
holds "  and no release is listed twice" test -z "$(grep -o '^## [0-9][0-9.]*' CHANGELOG.md | sort | uniq -d)"

version=$("$program" --version | cut -d ' ' -f 2)
release_notes() { scripts/package/notes "$program" "$1" https://example.org/r; }
printf '%s\n' '# Changes' "## $version - 2027-01-01" '- [a](docs/a.md#b) and' '  [c](https://example.org/c)' \
    '  - [d](#d)' '## 0.1.0' '- old' >"$folder/changes.md"
expect "the tag of this version has release notes" 0 release_notes "v$version" <"$folder/changes.md"
holds "  which are its section, with joined lines and absolute links" diff - "$folder/out" <<EOF
- [a](https://example.org/r/blob/v$version/docs/a.md#b) and [c](https://example.org/c)
  - [d](https://example.org/r/blob/v$version/CHANGELOG.md#d)
EOF
expect "the tag of another version is refused" 2 release_notes v0.1.0 <"$folder/changes.md"
expect "a version without a section is refused" 2 release_notes "v$version" <<<$'## 0.1.0\n- old'
