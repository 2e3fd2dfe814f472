# Tests the Makefile and scripts/checks/check in a small temporary source tree.
. tests/cli/lib/claims.sh
unset WERROR BUILD CC CFLAGS OPTIMIZE

mkdir -p "$folder"/tree/{raft,sim,scripts/{compile,checks,package},sim/show/pages,bin}
cp Makefile "$folder/tree"
cp scripts/compile/{build.mk,embed,find-libraries} "$folder/tree/scripts/compile"
cp scripts/checks/check "$folder/tree/scripts/checks"
cp -r sim/show/pages/{report,picture} "$folder/tree/sim/show/pages"
cp --parents sim/live/servers/kafka_client.java "$folder/tree"
cd "$folder/tree" || exit 1
# Every build compiles these templates, and no claim depends on their text.
truncate --size=16 sim/show/pages/*/* sim/live/servers/kafka_client.java

echo 'int main(void) { int unused; return 0; }' >sim/main.c
expect "a warning does not stop a user's build" 0 make
holds "  but is shown" complained 'warning: unused variable'
expect "it stops the checks, although the object is built" 2 make golden
holds "  as an error" complained 'error: unused variable'
echo 'int main(void) { return 0; }' >sim/main.c
expect "without the warning the strict build passes" 0 make WERROR=1
expect "  and is not repeated" 0 make --question WERROR=1 build/raftsim
rm -r build
make &>/dev/null
expect "the checks keep an object that a user's build compiled without a warning" 0 \
    make --question WERROR=1 build/raftsim
rm -r build
make CFLAGS=-O0 &>/dev/null
expect "  unless the user chose the flags" 1 make --question WERROR=1 CFLAGS=-O0 build/raftsim

echo 'int main(void) { return STATUS; }' >sim/main.c
# Builds the program and runs it. Arguments: those of make.
make_and_run() { make "$@" && build/raftsim; }
expect "a program is built with the flags given" 3 make_and_run CPPFLAGS=-DSTATUS=3
expect "  and again when they change" 4 make_and_run "CPPFLAGS=-DSTATUS='(2 + 2)'"
expect "  but not when they stay" 0 make --question "CPPFLAGS=-DSTATUS='(2 + 2)'" build/raftsim
for change in OPTIMIZE=full CC=clang LDFLAGS=-s; do
    expect "  $change counts as a change" 1 make --question "CPPFLAGS=-DSTATUS='(2 + 2)'" $change build/raftsim
done
printf '#!/bin/sh\n"$1"\n' >scripts/package/install && chmod +x scripts/package/install
expect "make install" 2 make install PREFIX="$folder/prefix"
holds "  installs what was built, although the flags are not repeated" complained 'install.*Error 4'
expect "an unknown level of optimization is refused" 2 make OPTIMIZE=fast
holds "  with the known ones" complained "expected quick, default or full"

echo 'int main(void) { return 0; }' >sim/main.c
for number in $(seq 20); do echo "int f$number(void);" >"raft/$number.c"; done
expect "a build of many files" 0 make BUILD=quiet
holds "  prints a line for the first and one for the link" test "$(wc -l <"$folder/out")" -eq 2
rm raft/*.c
expect "a program is linked again when a source is gone" 1 make --question BUILD=quiet quiet/raftsim

mkdir -p prefix/{include/raft,lib} pkgconfig
: >prefix/include/raft/fixture.h
printf 'Name: raft\nDescription:\nVersion: 1\nCflags: -I%s/include\nLibs: -L%s/lib -lraft\n' "$PWD"/prefix{,} >pkgconfig/raft.pc
expect "libraries are looked for" 0 env PKG_CONFIG_LIBDIR="$PWD/pkgconfig" scripts/compile/find-libraries cc -nostdinc
holds "  and one outside the compiler's path is found through pkg-config" \
    said "^raft/fixture.h -isystem$PWD/prefix/include -L$PWD/prefix/lib$"
echo 'int main(void) { return missing; }' >sim/main.c
expect "an error stops a user's build" 2 make BUILD=undeclared
holds "  and is shown once" test "$(grep -c 'error: .*missing' "$folder/err")" -eq 1
echo 'int main(void) { return 0; }' >sim/main.c

mkdir sim/cli
for name in a b c; do echo "int $name(void);" >sim/cli/$name.c; done
expect "clang reads the files that its variant does not build" 0 make CC=clang CFLAGS= WERROR=1 .syntax
for name in a b c; do
    echo 'static int unused;' >>sim/cli/$name.c
    expect "  a warning in $name.c stops it" 2 make CC=clang CFLAGS= WERROR=1 .syntax
    holds "  and is shown" complained "$name.c:.*unused variable"
    sed -i '$d' sim/cli/$name.c
done
rm -r sim/cli

ln -s "$(PATH=/usr/bin:$PATH command -v clang)" bin/cc
expect "a clang that is called cc gets flags that it takes" 0 make CC=bin/cc BUILD=clang WERROR=1
rm bin/cc

# Runs a command as if some tools were not installed. Arguments: space-separated tools, command.
run_without_tools()
{
    rm -f bin/*
    for tool in $1; do
        printf '#!/bin/sh\nexit 127\n' >"bin/$tool"
        chmod +x "bin/$tool"
    done
    PATH=$PWD/bin:$PATH "${@:2}"
}
expect "the build needs neither nproc nor basenc" 0 run_without_tools "nproc basenc" make BUILD=bare
for tools in base64 "sha256sum shasum"; do
    expect "without $tools the build stops" 2 run_without_tools "$tools" make BUILD=unhashed
    holds "  and says what to install" complained 'cannot hash the templates: install'
done

mkdir -p sim/live/member/io
echo 'int io(void); int main(void) { return io(); }' >sim/main.c
echo 'int io(void); int io(void) { return 0; }' >sim/live/member/io/member.c
echo 'int io(void); int io(void) { return 3; }' >sim/live/member/no_io.c
# Builds the program in the folder "optional" and runs it. Arguments: those of make.
make_and_run_optional() { make BUILD=optional CFLAGS=-O0 "$@" && optional/raftsim; }
expect "without libuv and OpenSSL the build takes no_io.c" 3 make_and_run_optional io_libs=-lmissing
if [ -e /usr/include/uv.h ] && [ -e /usr/include/openssl/ssl.h ]; then
    expect "  the next make finds them once they are installed" 0 make_and_run_optional
    expect "  and notices when they are gone" 3 make_and_run_optional io_libs=-lmissing
else
    echo "skipped: a build with libuv1-dev and libssl-dev"
fi

# Succeeds if the program in the folder "optional" loads the shared libarchive.
loads_libarchive() { ldd optional/raftsim | grep libarchive; }
# Writes a program that calls this function of libarchive.
call_libarchive() { printf '#include <archive.h>\nint main(void) { return %s(archive_read_new()); }\n' "$1" >sim/main.c; }
if ! ls /usr/lib/*/lib{archive,nettle,lzma,bz2}.a &>/dev/null; then
    echo "skipped: a build with a static libarchive"
else
    call_libarchive archive_read_support_format_zip_streamable
    expect "a program that reads zip files is built" 0 make_and_run_optional
    expect "  and starts without loading libarchive" 1 loads_libarchive
    make_and_run_optional SHARED=1 &>/dev/null
    holds "  unless SHARED=1 is given" loads_libarchive
    call_libarchive archive_read_support_format_xar
    expect "a program is built although the static libarchive needs another library" 0 make_and_run_optional
    holds "  with the shared one" loads_libarchive
fi

cat >Makefile <<'END'
good: ; @echo 2 passed, 0 failed
empty: ; @echo skipped: no input
wrong: ; @echo 1 passed, 3 failed
broken: ; @echo 1 passed, 0 failed; false
out/slow: ; @sleep 0.2; touch built
out/broken: ; @echo no compiler; false
out/waits: ; @for _ in $$(seq 300); do [ ! -e started ] || exit 0; sleep 0.1; done; false
starts: ; @touch started; echo 1 passed, 0 failed
lint: ; @sleep 0.2; echo 0 passed, 1 failed
uses: ; @test -e built && echo 1 passed, 0 failed
END
expect "a stage that checked nothing does not fail the check" 0 scripts/checks/check good empty
holds "  it says skipped" said '^skipped empty '
holds "  and why" said ' skipped: no input'
holds "  the other says ok" said '^ok  *good '
holds "  the last line counts both" said '^2 passed, 0 failed, 1 skipped$'
expect "a check can name the command for the other tests" 0 scripts/checks/check --next 'make more' good
holds "  and does so before the total" diff <(tail -n 2 "$folder/out") - <<<$'To run the rest of the tests: make more\n2 passed, 0 failed'
expect "a failed claim fails the check" 1 scripts/checks/check wrong good
expect "  also in lint, which may end last" 1 scripts/checks/check lint good
expect "so does a stage that ends with an error" 1 scripts/checks/check good broken
holds "  which counts as one failure" said '^3 passed, 1 failed$'
expect "a stage waits for the builds before it" 0 scripts/checks/check out/slow uses
holds "  a build has a line with its elapsed and CPU time" said '^built  *out/slow  *[0-9][0-9]* s  *[0-9][0-9]* CPU s$'
holds "  and is not counted as a claim" said '^1 passed, 0 failed$'
expect "a stage runs beside the builds after it" 0 scripts/checks/check starts out/waits
expect "a build that fails fails the check" 1 scripts/checks/check good out/broken wrong
holds "  its log is shown" said ' no compiler$'
holds "  the stages before it count, and those after it do not run" said '^2 passed, 1 failed$'
