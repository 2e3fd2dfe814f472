# Tests that `make adapters` notices each way in which an adapter can be broken. `go` is a stand-in, and the adapter is
# the Python example, so this needs neither Go nor Rust.
. tests/cli/lib/claims.sh
program=$(realpath "$program")

mkdir -p "$folder"/{bin,tree/{scripts/checks,examples/own-raft/mine}}
cp -r --parents scripts/checks/adapters examples/own-raft/scenarios "$folder/tree"
for tool in bash sh python3 basename cp dirname grep jq mkdir realpath rm sed tail; do ln -s "$(type -P $tool)" "$folder/bin"; done
cat >"$folder/bin/go" <<END
#!/bin/sh
[ "\$1" != "\${FAILING-}" ] || exit 1
[ "\$1" != build ] || cp "\${ADAPTER-$PWD/examples/own-raft/minimal.py}" "\$3"
END
chmod +x "$folder/bin/go"
cd "$folder/tree" || exit 1
touch examples/own-raft/mine/{go.mod,main.go}
echo 'func TestMine(t *testing.T) {}' >examples/own-raft/mine/main_test.go
adapters() { PATH=$folder/bin scripts/checks/adapters "$program"; }

expect "a working adapter passes" 0 adapters
holds "  its build, a crash and its own tests" said '^3 passed, 0 failed, 0 skipped$'
FAILING=build expect "one that does not build fails" 1 adapters
holds "  but its tests still run" said '^ok mine passes its own tests'
ADAPTER=$(type -P false) FAILING='test' expect "one that cannot run, or whose tests fail, fails" 1 adapters
tells "  for each reason" "not ok mine elects a new leader" "not ok mine passes its own tests"
rm "$folder/bin/go"
THOROUGH='' expect "a missing go does not fail the stage" 0 adapters
tells "  but counts as skipped" "skipped: mine needs go" "0 passed, 0 failed, 1 skipped"
THOROUGH=1 expect "  except in release-check" 1 adapters
