# Installed, raftsim needs nothing of its checkout.
. tests/cli/lib/claims.sh

outside() # name, exit status, words of raftsim ...: as installed, in a folder of its own
{
    local name=$1 status=$2
    shift 2
    (cd "$folder/elsewhere" && HOME=$folder/elsewhere "$folder/root/bin/raftsim" "$@") >"$folder/out" 2>"$folder/err"
    [ $? -eq "$status" ]
    holds "$name" test $? -eq 0
}
works()
{
    mkdir -p "$folder/elsewhere"
    outside "$1 finds a scenario by its name" 0 run split-vote
    holds "  and prints its elections" said '^ELECTIONS'
    outside "  sweeps it" 0 sweep leader-crash --runs 20
    outside "  tests it" 0 test "$folder/root/share/raftsim/scenarios/split-vote.json" --runs 10
    outside "  and says what is wrong with a name" 2 run split-votes
    holds "  its header builds a Raft library" "${CC:-cc}" -shared -fPIC -I"$folder/root/include" \
        -o "$folder/elsewhere/libminimal.so" "$folder/root/share/raftsim/examples/own-raft/minimal.c"
    outside "  which it runs" 0 run leader-crash --backend ./libminimal.so
    outside "  and tests on the installed scenarios" 0 test --quick --backend ./libminimal.so -v
    holds "  which are those for libraries" said '^ok .* storm-of-cuts'
    holds "  the manual is that of the program" grep -q 'RAFTSIM SWEEP' <(zcat -f "$folder"/root/share/man/man1/raftsim.1*)
    holds "  bash completes commands" sh -c "bash -c '. $folder/root/share/bash-completion/completions/raftsim
        COMP_WORDS=(raftsim swe) COMP_CWORD=1; _raftsim; test \"\${COMPREPLY[*]}\" = sweep'"
}

# `make` would build again with other flags, so the scripts are called as its targets do.
expect "make install" 0 scripts/install "$RAFTSIM" "$folder/root"
works "the program"

if command -v dpkg-deb >/dev/null; then
    expect "make deb" 0 scripts/deb "$RAFTSIM" "$folder/packages"
    rm -rf "$folder/root" "$folder/unpacked"
    dpkg-deb -x "$folder"/packages/*.deb "$folder/unpacked" && mv "$folder/unpacked/usr" "$folder/root"
    works "the Debian package"
fi
