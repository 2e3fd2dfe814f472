# Tests `make lint` in a small temporary repository: which files it checks, and what it finds in them.
. tests/cli/lib/claims.sh

tree=$folder/tree
in_tree() { git -C "$tree" -c user.name=test -c user.email=test@example.org "$@"; }
lint() { (cd "${1:-$tree}" && scripts/checks/lint -std=c11) >"$folder/out" 2>"$folder/err"; }
# Succeeds if lint fails and reports the expected problem. Arguments: file, text of the problem.
finds() { ! lint && said "$1" && said "$2"; }
ends_with() { [ "$(tail -n 1 "$folder/out")" = "$1" ]; }
# Succeeds if lint passes with exactly one checked file, which is the lint script itself.
is_clean() { lint "$@" && ends_with '1 passed, 0 failed'; }

wrong_c='int lint_me(int a) { return a == 1 || a == 1; }'
mkdir -p "$tree/scripts/checks" "$tree/tests"
echo build/ >"$tree/.gitignore"
echo "$wrong_c" >"$tree/old.c"
cp .clang-tidy "$tree"
in_tree init -q && in_tree add . && in_tree commit -qm released
echo old.c >"$tree/scripts/lint-exempt.txt"
cp scripts/checks/lint "$tree/scripts/checks"
in_tree add . && in_tree commit -qm lint

holds "a file of the released commit is exempt" is_clean
in_tree mv old.c moved.c
holds "an exempt file that is gone is named" finds lint-exempt.txt: "old.c is gone"
echo moved.c >"$tree/scripts/lint-exempt.txt"
holds "a file that only moved is exempt at its new path" is_clean
echo "$wrong_c" >"$tree/new.c"
holds "a new C file is linted before it is added to git" finds new.c: misc-redundant-expression
rm "$tree/new.c"
echo 'int fine(void);' | tee "$tree/a.h" >"$tree/c.h"
echo "static inline $wrong_c" >"$tree/b.h"
holds "a header is linted although nothing includes it" finds b.h: misc-redundant-expression
holds "  and the others of its folder pass" ends_with '3 passed, 1 failed'
rm "$tree"/[bc].h
echo '#define DIVISOR 1' >"$tree/a.h"
printf '#include "a.h"\nint share(int a) { int by = DIVISOR; return a / by; }\n' >"$tree/new.c"
holds "a clean C file passes" lint
mkdir "$folder/bin"
printf '#!/bin/sh\n[ "$1" = --version ] && exec %s --version\n' "$(command -v clang-tidy)" >"$folder/bin/clang-tidy"
chmod +x "$folder/bin/clang-tidy"
PATH=$folder/bin:$PATH holds "  and clang-tidy does not read it again" lint
echo '#define DIVISOR 0' >"$tree/a.h"
holds "  until a header that it includes changes" finds new.c: DivideZero
rm "$tree"/{new.c,a.h}
printf '#!/bin/sh\necho $1\n' >"$tree/scripts/new"
holds "a new script is linted" finds scripts/new: SC2086
rm "$tree/scripts/new"
echo 'def f(a): return a' | tee "$tree/new.py" >"$tree/tests/new.py"
echo 'def g(a: int) -> int: return a' >"$tree/typed.py"
holds "new Python needs annotations" finds new.py: no-untyped-def
holds "  and only the wrong file of a folder fails" ends_with '3 passed, 1 failed'
rm "$tree"/{new,typed}.py
lint
holds "Python of a test needs none" ends_with '2 passed, 0 failed'
rm "$tree/tests/new.py"

in_tree add . && in_tree commit -qm moved
git clone -q --depth 1 "file://$tree" "$folder/shallow"
holds "a clone without history lints the same files" is_clean "$folder/shallow"
rm -rf "$folder/shallow/.git"
holds "so does a tree without git" is_clean "$folder/shallow"
