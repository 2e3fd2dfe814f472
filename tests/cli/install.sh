# Tests that an installed raftsim works without its source tree.
. tests/cli/lib/claims.sh

# Runs the installed raftsim outside the source tree and checks its exit status.
# Arguments: test name, exit status, raftsim's arguments.
check_installed()
{
    local name=$1 status=$2
    shift 2
    (cd "$folder/elsewhere" && HOME=$folder/elsewhere "$folder/root/bin/raftsim" "$@") >"$folder/out" 2>"$folder/err"
    [ $? -eq "$status" ]
    holds "$name" test $? -eq 0
}
# Checks that the program, header, manual pages, docs and bash completion installed in $folder/root all work.
# Arguments: a label for the test name, such as "the Debian package".
check_installation()
{
    mkdir -p "$folder/elsewhere"
    check_installed "$1 finds a scenario by its name" 0 run split-vote
    holds "  and prints its elections" said '^ELECTION 2'
    check_installed "  writes a starter" 0 new
    holds "  which names no installed file" lacks "$folder"
    holds "  although editors can find the schema" test -s "$folder/root/share/raftsim/scenario.schema.json"
    check_installed "  sweeps a scenario" 0 sweep leader-crash --runs 400
    check_installed "  tests it" 0 test "$folder/root/share/raftsim/scenarios/split-vote.json" --runs 10
    check_installed "  and says what is wrong with a name" 2 run split-votes
    holds "  its header builds a Raft library" "${CC:-cc}" -shared -fPIC -I"$folder/root/include" \
        -o "$folder/elsewhere/libminimal.so" "$folder/root/share/raftsim/examples/own-raft/minimal.c"
    check_installed "  which it runs" 0 run leader-crash --backend ./libminimal.so
    check_installed "  and tests on the installed scenarios" 0 test --quick --backend ./libminimal.so -v
    holds "  which are those for libraries" said '^PASS .* storm-of-cuts'
    holds "  the manual is that of the program" grep -q 'RAFTSIM SWEEP' <(zcat -f "$folder"/root/share/man/man1/raftsim.1*)
    zcat -f "$folder"/root/share/man/man5/raftsim-scenario.5* >"$folder/out"
    holds "  a second manual page has the scenario format, with actions and keys" \
        says "$(sed -n '1s/^# //p' docs/scenario.md | tr '[:lower:]' '[:upper:]')" \
        '.SS "partition"' '\fBsides\fR (required)' '.SS "network.links[]"'
    holds "  the docs are there, with all that they link to" diff -r docs "$folder/root/share/doc/raftsim/docs"
    holds "  and have no dead link or image" env -C "$folder/root/share/doc/raftsim" PYTHONPATH="$PWD/scripts/docs" \
        python3 -B -c 'import links, sys; sys.exit("\n".join(links.dead_links()) or 0)'
    holds "  bash completes commands" completion_offers bash "swe" sweep
}
# Succeeds if tab completion offers exactly the expected words.
# Arguments: shell, text typed after "raftsim", expected words.
completion_offers()
{
    local share=$folder/root/share offered
    cd "$folder/elsewhere" || return
    # shellcheck disable=SC2016 # the shell that completes expands these
    case $1 in
    bash) offered=$(PATH=$folder/root/bin:$PATH bash -c '. "$1"; read -ra COMP_WORDS <<<"raftsim $2"
        COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _raftsim; echo "${COMPREPLY[*]}"' - "$share/bash-completion/completions/raftsim" "$2") ;;
    fish) offered=$(PATH=$folder/root/bin:$PATH HOME=$folder fish -N -c 'source $argv[1]; complete -C "raftsim $argv[2]"' \
        "$share/fish/vendor_completions.d/raftsim.fish" "$2" | cut -f 1 | grep "^${2##* }" | xargs) ;;
    esac
    cd "$OLDPWD" || return
    echo "offered: $offered"
    [ "$offered" = "$3" ]
}
list_installed_files() { (cd "$folder/root" && find . | sort); }

mkdir -p "$folder/root/bin" "$folder/root/share/man/man1" "$folder/root/include"
touch "$folder/root/bin/other"
list_installed_files >"$folder/before"
# Call the scripts behind make's targets directly, because `make` would rebuild raftsim with other flags.
expect "make install" 0 scripts/package/install "$RAFTSIM" "$folder/root"
cp -R "$folder/root/share" "$folder/usual-share"
check_installation "the program"

touch "$folder/elsewhere/mine.json"
for shell in bash fish; do
    command -v "$shell" >/dev/null || { echo "skipped: the completions of $shell, which is not installed"; continue; }
    holds "$shell completes scenarios" completion_offers "$shell" "run cold" cold-start
    holds "  and files" completion_offers "$shell" "sweep --runs 5 mine" mine.json
    holds "  subcommands" completion_offers "$shell" "baseline sa" save
    holds "  and scenarios after them" completion_offers "$shell" "baseline save cold" cold-start
    holds "  presets" completion_offers "$shell" "new --preset rk" rke2
    holds "  formats" completion_offers "$shell" "run --format per" perfetto
    holds "  tables and their rows" completion_offers "$shell" "list actions parti" partition
done
if command -v groff >/dev/null; then
    holds "the manual pages have no error" test -z "$(cat "$folder"/root/share/man/man?/raftsim* | groff -k -man -Tutf8 -z -wmac 2>&1)"
    groff -k -man -Tutf8 -P-cbou -rLL=78n "$folder"/root/share/man/man?/raftsim* 2>/dev/null |
        LC_ALL=C tr -d '\200-\277' >"$folder/manual" # Keep one byte per UTF-8 character.
    holds "the manual pages fit 80 columns" fits "$folder/manual"
fi

echo "{}" >"$folder/root/share/raftsim/scenarios/mine.json"
expect "make uninstall, with a ~ that the shell has left in PREFIX" 0 env HOME="$folder" make -s uninstall PREFIX=\~/root
holds "keeps a file that a user added" rm "$folder/root/share/raftsim/scenarios/mine.json"
rmdir "$folder/root/share/raftsim/scenarios" "$folder/root/share/raftsim"
holds "and leaves all else as it was before the installation" diff "$folder/before" <(list_installed_files)
expect "it does nothing a second time" 0 scripts/package/uninstall "$folder/root"

beyond_sample || exit 0
if busybox=$(command -v busybox); then
    mkdir "$folder/busybox"
    "$busybox" --install -s "$folder/busybox"
    # Runs a script with BusyBox's shell, and with only $folder/busybox in PATH.
    with_busybox() { PATH=$folder/busybox "$busybox" sh "$@"; }
    prefix="$folder/my \"new\" programs"
    expect "BusyBox's tools alone can install, into a path with spaces and quotes" 0 \
        with_busybox scripts/package/install "$RAFTSIM" "$prefix"
    holds "  the same files as other tools" diff -r -x installed.txt "$folder/usual-share" "$prefix/share"
    expect "  and a program that finds its scenarios" 0 env -C "$folder/elsewhere" "$prefix/bin/raftsim" run split-vote
    expect "  they can uninstall it" 0 with_busybox scripts/package/uninstall "$prefix"
    holds "  which leaves the folder empty" rmdir "$prefix"
else
    echo "skipped: installing with BusyBox's tools, which needs busybox"
fi

if command -v dpkg-deb >/dev/null; then
    [ -n "${THOROUGH-}" ] || export DPKG_DEB_COMPRESSOR_TYPE=none # Compression takes longer than all the rest.
    expect "make deb" 0 scripts/package/deb "$RAFTSIM" "$folder/packages"
    rm -rf "$folder/root" "$folder/unpacked"
    dpkg-deb -x "$folder"/packages/*.deb "$folder/unpacked" && mv "$folder/unpacked/usr" "$folder/root"
    check_installation "the Debian package"
    expect "make uninstall leaves a package to its package manager" 1 scripts/package/uninstall "$folder/root"
fi
