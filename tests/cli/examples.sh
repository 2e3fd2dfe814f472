# Tests the complete output of `run`, `explain`, `sweep`, `compare` and `diagnose` against the files in
# tests/outputs.
. tests/cli/lib/claims.sh

if scripts/docs/examples "$program" compare >"$folder/differences" 2>&1; then
    echo "ok the commands in tests/outputs print what was accepted"
else
    echo "not ok the commands in tests/outputs print what was accepted"
    sed 's/^/    /' "$folder/differences"
fi

tree=$folder/tree
mkdir -p "$tree/scripts/docs" "$tree/tests/outputs"
cp scripts/docs/{examples,typed_commands.py} "$tree/scripts/docs"
ln -s "$PWD/scenarios" "$tree"
grep -v '^PASS' tests/outputs/run-split-vote.txt >"$tree/tests/outputs/short.txt"
expect "an output with a line more than was accepted fails" 1 "$tree/scripts/docs/examples" "$program" compare
holds "the diff shows that line" said '^+PASS'
expect "accepting writes the line" 0 "$tree/scripts/docs/examples" "$program" accept
expect "then the output passes" 0 "$tree/scripts/docs/examples" "$program" compare
