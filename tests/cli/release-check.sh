# Tests how `make release-check` resumes and reports failures. The Makefile is the real one, but its stages are stand-ins.
. tests/cli/lib/claims.sh
unset VECTORS CFLAGS

mkdir -p "$folder"/{bin,vectors,tree/{scripts/{checks,compile},sim,raft}}
cp scripts/checks/{check,fingerprint.py} "$folder/tree/scripts/checks"
cp scripts/compile/{build.mk,find-libraries} "$folder/tree/scripts/compile"
cp Makefile "$folder/tree/real.mk"
cd "$folder/tree" || exit 1
echo build/ >.gitignore
echo one >source
echo one >../vectors/one
# Each stage notes that it started. If ../STAGE.sh exists, the stage runs it instead of passing.
cat >Makefile <<'END'
first second third sanitized:
	@echo $@ >>../started; if [ -e ../$@.sh ]; then sh ../$@.sh; else echo 2 passed, 0 failed; fi
sanitized: out/broken
out/broken: ; @echo no compiler; false
out/fine: ; @:
END
commit() { git add . && git -c user.name=test -c user.email=test@example.org commit -qm "$1"; }
git init -q && commit first
PATH=$folder/bin:$PATH

release_check=(make --no-print-directory -f real.mk release-check static= alone=)
check() { : >../started && "${release_check[@]}" cheapest_first="$stages"; }
started() { diff <(sort ../started) <(printf '%s\n' "$@" | grep . | sort); }
runs() { check >"$folder/out" && started "$@"; } # the stages that must start ...

# The third stage waits until the others are recorded. Then it interrupts its process group, as Ctrl-C does.
cat >../third.sh <<'END'
for _ in $(seq 600); do
    [ ! -s build/check/passed/first ] || [ ! -s build/check/passed/second ] || break
    sleep 0.1
done
echo 2 passed, 0 failed
kill -INT 0
END
# A test is a background job, and so inherits a SIGINT that is ignored.
python3 -c 'import signal, subprocess, sys
signal.signal(signal.SIGINT, signal.default_int_handler)
sys.exit(subprocess.run(sys.argv[1:], start_new_session=True).returncode != 0)' \
    "${release_check[@]}" cheapest_first="first second third" >"$folder/out" 2>&1
holds "an interrupted run fails" test $? -ne 0
rm ../third.sh
stages="first second third"
holds "the next run starts only the stage that was interrupted" runs third
tells "  and says why it omits the others" "omitted first 2 passed in an earlier run on this tree and toolchain" \
    "omitted second" "6 passed, 0 failed"
echo two >source
holds "after an uncommitted edit, every stage runs again" runs first second third
echo three >source && commit edit
holds "so it does after a committed edit" runs first second third

stages=first
touch source
holds "a new modification time alone repeats nothing" runs
echo one >untracked
holds "an untracked file repeats a stage" runs first
printf '#!/bin/sh\n' >../bin/clang && chmod +x ../bin/clang
holds "so does another compiler" runs first
CFLAGS=-O0 holds "  or other flags" runs first
export VECTORS=../vectors
holds "  or a folder of vectors" runs first
echo two >../vectors/one
holds "  or an edit of these vectors" runs first

echo four >source
echo 'echo five >source; echo four >source; echo 2 passed, 0 failed' >../first.sh
check >"$folder/out"
tells "a pass does not count if the tree was edited meanwhile" "changed during this stage"
echo 'echo 2 passed, 0 failed, 1 skipped' >../first.sh
echo 'echo skipped: no tool; echo 2 passed, 0 failed' >../second.sh
echo 'echo FAILED early claim; seq 40; echo 1 passed, 1 failed' >../third.sh
stages="out/broken sanitized out/fine third first second"
expect "a failed build or stage fails the check" 2 check
holds "  and stops only the stages that need it" started first second third
tells "  and all failures are reported" "FAILED out/broken" "no compiler" "skipped sanitized needs out/broken" "built out/fine" \
    "FAILED third" "FAILED early claim" "5 passed, 2 failed, 2 skipped"
rm ../{first,second,third}.sh
stages="first second third"
holds "a stage that failed or skipped a part runs again" runs first second third

rm -r build/check/passed
echo 'cat build/check/counts >../ended; echo skipped: no server; echo 1 passed, 0 failed, 1 skipped' >../third.sh
"${release_check[@]}" cheapest_first="first second" alone=third >"$folder/out"
holds "a stage that runs alone starts when all others have ended" test "$(wc -l <../ended)" -eq 2
tells "  and its skips are shown and counted" "skipped: no server" "5 passed, 0 failed, 1 skipped"
echo false >../third.sh
expect "  and its failure fails the check" 2 "${release_check[@]}" cheapest_first=first alone=third
holds "the real servers run alone" grep -q -- '--alone live-actions' <(make -f real.mk --dry-run release-check)

printf '#!/bin/sh\necho "$1" >>../started\n[ "$1" != build/asan/raftsim ]\n' >scripts/checks/cli
chmod +x scripts/checks/cli
: >../started
expect "asan-cli fails if its first half does" 2 make -f real.mk --assume-old=build/asan{,/fast} asan-cli
holds "  but still runs the second" started build/asan/{,fast/}raftsim
