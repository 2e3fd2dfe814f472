# Tests `make lint` in a small temporary repository: which files it checks, and what it finds in them.
. tests/cli/lib/claims.sh

tree=$folder/tree
# Runs git in the temporary repository, as a test user.
git_in_tree() { git -C "$tree" -c user.name=test -c user.email=test@example.org "$@"; }
# Runs the lint script and saves its output. Arguments: folder (default: the temporary repository).
run_lint() { (cd "${1:-$tree}" && scripts/checks/lint -std=c11) >"$folder/out" 2>"$folder/err"; }
# Succeeds if lint fails and reports the expected problem. Arguments: file, text of the problem.
lint_reports() { ! run_lint && said "$1" && said "$2"; }
# Succeeds if the last output ends with exactly the given line.
last_line_is() { [ "$(tail -n 1 "$folder/out")" = "$1" ]; }
# Succeeds if lint passes with exactly one checked file, which is the lint script itself.
is_clean() { run_lint "$@" && last_line_is '1 passed, 0 failed'; }

wrong_c='int lint_me(int a) { return a == 1 || a == 1; }'
mkdir -p "$tree/scripts/checks" "$tree/tests"
echo build/ >"$tree/.gitignore"
echo "$wrong_c" >"$tree/old.c"
cp .clang-tidy "$tree"
git_in_tree init -q && git_in_tree add . && git_in_tree commit -qm released
echo old.c >"$tree/scripts/lint-exempt.txt"
cp scripts/checks/lint "$tree/scripts/checks"
git_in_tree add . && git_in_tree commit -qm lint

holds "a file of the released commit is exempt" is_clean
git_in_tree mv old.c moved.c
holds "an exempt file that is gone is named" lint_reports lint-exempt.txt: "old.c is gone"
echo moved.c >"$tree/scripts/lint-exempt.txt"
holds "a file that only moved is exempt at its new path" is_clean
echo "$wrong_c" >"$tree/new.c"
holds "a new C file is linted before it is added to git" lint_reports new.c: misc-redundant-expression
rm "$tree/new.c"
echo 'int fine(void);' | tee "$tree/a.h" >"$tree/c.h"
echo "static inline $wrong_c" >"$tree/b.h"
holds "a header is linted although nothing includes it" lint_reports b.h: misc-redundant-expression
holds "  and the others of its folder pass" last_line_is '3 passed, 1 failed'
rm "$tree"/[bc].h
echo '#define DIVISOR 1' >"$tree/a.h"
printf '#include "a.h"\nint share(int a) { int by = DIVISOR; return a / by; }\n' >"$tree/new.c"
holds "a clean C file passes" run_lint
mkdir "$folder/bin"
printf '#!/bin/sh\n[ "$1" = --version ] && exec %s --version\n' "$(command -v clang-tidy)" >"$folder/bin/clang-tidy"
chmod +x "$folder/bin/clang-tidy"
PATH=$folder/bin:$PATH holds "  and clang-tidy does not read it again" run_lint
echo '#define DIVISOR 0' >"$tree/a.h"
holds "  until a header that it includes changes" lint_reports new.c: DivideZero
rm "$tree"/{new.c,a.h}
printf '#!/bin/sh\necho $1\n' >"$tree/scripts/new"
holds "a new script is linted" lint_reports scripts/new: SC2086
rm "$tree/scripts/new"
echo 'def f(a): return a' >"$tree/new.py"
echo 'def g(a: int) -> int: return a' >"$tree/typed.py"
holds "new Python needs annotations" lint_reports new.py: no-untyped-def
holds "  and only the wrong file of a folder fails" last_line_is '2 passed, 1 failed'
mv "$tree/new.py" "$tree/tests"
rm "$tree/typed.py"
run_lint
holds "Python of a test needs none" last_line_is '2 passed, 0 failed'
rm "$tree/tests/new.py"
printf '#!/usr/bin/env python3\nimport neighbour\n' >"$tree/scripts/new"
touch "$tree/scripts/neighbour.py"
echo scripts/neighbour.py >>"$tree/scripts/lint-exempt.txt"
holds "a script may import a file that is not linted with it" run_lint
rm "$tree/scripts/new"

git_in_tree add . && git_in_tree commit -qm moved
git clone -q --depth 1 "file://$tree" "$folder/shallow"
holds "a clone without history lints the same files" is_clean "$folder/shallow"
rm -rf "$folder/shallow/.git"
holds "so does a tree without git" is_clean "$folder/shallow"
