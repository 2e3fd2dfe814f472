# Tests the behaviour that sim/base/system.c must have on every operating system. `make same` also runs this test on the
# POSIX fallbacks.
. tests/cli/lib/claims.sh

mkdir -p "$folder/root/bin" "$folder/root/share/raftsim/scenarios"
cp "$program" "$folder/root/bin/raftsim"
cp scenarios/split-vote.json "$folder/root/share/raftsim/scenarios/installed.json"
expect "a raftsim in PATH finds the scenarios installed with it" 0 \
    env PATH="$folder/none::$folder/root/bin" raftsim run installed
mkdir -p "$folder/links/bin"
ln -s ../../root/bin/raftsim "$folder/links/bin/raftsim"
expect "  also through a symbolic link" 0 env PATH="$folder/links/bin" raftsim run installed
mkdir -p "$folder/copied/bin"
cp "$program" "$folder/copied/bin/raftsim"
# Runs a copy of raftsim that has no scenarios installed next to it.
run_copied_program() { (cd "$folder/copied" && PATH=$PWD/bin raftsim "$@"); }
expect "a copy of the program has no scenarios to search" 2 run_copied_program list scenarios churn
holds "  and says so" complained "there are no scenarios"
expect "a sweep without --jobs runs" 0 "$program" sweep leader-crash --runs 400
expect "a user's program runs" 0 "$program" run leader-crash --backend examples/own-raft/minimal.py

# The program and its child both hold the stderr pipe open, so `cat` below ends only when both have exited.
cat >"$folder/parent" <<'END'
#!/usr/bin/env bash
{ sleep 60 && echo "the child survived" >&2; } >/dev/null &
echo "the child started" >&2
{ : >&9; } 2>/dev/null || echo "9 is closed" >&2
END
chmod +x "$folder/parent"
"$program" run leader-crash --backend "$folder/parent" 9>/dev/null 2>&1 | cat >"$folder/out"
holds "a user's program inherits no open file" said "9 is closed"
holds "its children end with it" test "$(grep '^the child' "$folder/out" | sort -u)" = "the child started"
