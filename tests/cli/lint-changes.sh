# Tests which files `make lint` selects by the changes since a commit. The linters are stand-ins that record their files.
. tests/cli/lib/claims.sh

mkdir -p "$folder"/{bin,tree/{scripts/checks,lib,py,go,rust/src}}
cp scripts/checks/{lint,changes.py} "$folder/tree/scripts/checks"
# The PATH has only what the script needs, so that a linter can be missing.
for tool in bash git python3 dirname mkdir mktemp rm cat cp cut du find grep head ln mv nproc renice sed sha256sum sort tail timeout wc; do
    ln -s "$(command -v $tool)" "$folder/bin"
done
for tool in clang-tidy shellcheck mypy go gofmt cargo; do printf '#!/bin/sh\nexit 0\n' >"$folder/bin/$tool" && chmod +x "$folder/bin/$tool"; done
for tool in clang-tidy shellcheck mypy; do
    printf '#!/bin/sh\nfor word; do [ ! -f "$word" ] || echo "$word"; done >>%q\n' "$folder/linted" >"$folder/bin/$tool"
done
printf '#!/bin/sh\n[ "$1" != vet ] || echo go >>%q\n' "$folder/linted" >"$folder/bin/go"
printf '#!/bin/sh\n[ "$2" != --quiet ] || echo rust >>%q\n' "$folder/linted" >"$folder/bin/cargo"

cd "$folder/tree" || exit 1
echo build/ >.gitignore
printf '%s\n' scripts/checks/{lint,changes.py} old.c >scripts/lint-exempt.txt
touch .clang-tidy alone.c old.c script.sh lib/rows.def py/shared.py go/{go.mod,main.go} rust/{Cargo.toml,Cargo.lock,src/lib.rs}
echo '#include "rows.def"' >lib/table.h
echo '#include "lib/table.h"' >user.c
echo 'from shared import name' >py/user.py
commit() { git add . && git -c user.name=test -c user.email=test@example.org commit -qm "$1"; }
git init -q && commit released
released=$(git rev-parse HEAD)
everything=(alone.c user.c lib/table.h script.sh py/shared.py py/user.py go rust)

lint() { rm -rf build && : >"$folder/linted" && PATH=$folder/bin scripts/checks/lint "$@"; }
lints() # commit, the files that must be linted ...
{
    lint --since "$1" >"$folder/out" && diff <(sort "$folder/linted") <(printf '%s\n' "${@:2}" | grep . | sort)
}
edit_lints() # file to edit, the files that must be linted ...
{
    git reset -q --hard "$released" && git clean -qf && echo >>"$1" && lints "$released" "${@:2}"
}
holds "nothing is linted if nothing has changed" lints "$released"
holds "  and the output says that files were left out" said "^sampled: .* since ${released:0:8}"
holds "an untracked file is linted" edit_lints new.c new.c
holds "so is an uncommitted edit" edit_lints alone.c alone.c
commit edit
holds "  and a committed one" lints "$released" alone.c
holds "a C file is linted if it includes a changed file, even indirectly" edit_lints lib/rows.def lib/table.h user.c
holds "so is Python that imports one" edit_lints py/shared.py py/shared.py py/user.py
holds "a changed Go file lints the Go modules" edit_lints go/main.go go
holds "a changed Rust file lints the crates" edit_lints rust/src/lib.rs rust
holds "new settings lint everything" edit_lints .clang-tidy "${everything[@]}"
git reset -q --hard
holds "so does a commit that the history lacks" lints "${released//?/1}" "${everything[@]}"
tells "  and the output says why" "git does not have the commit 11111111"
sed -i /old.c/d scripts/lint-exempt.txt
holds "a file that is no longer exempt is linted" lints "$released" old.c
git reset -q --hard

rm "$folder"/bin/{clang-tidy,shellcheck,mypy,go,cargo}
expect "missing linters do not fail the stage" 0 lint
holds "  but each of their files counts as skipped" said "^0 passed, 0 failed, ${#everything[@]} skipped$"
