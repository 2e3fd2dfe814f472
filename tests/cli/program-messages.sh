# Tests the answer "fail", with which a program names its failure.
. tests/cli/lib/claims.sh

# Prints the flags that the last output offers, as a shell would get them if they were pasted.
offered_flags() { sed -nE 's/^ +(known +)?(--accept .*)/\2/p' "$folder/out" | sed 's/ \\$//' | tr '\n' ' '; }

# ---- any program ----

plan late '{"duration": "3s", "cluster": {"nodes": 2}, "sweep": {"seeds": "1..2"}}'
# Writes a program that runs some shell commands when the timer of n2 fires. It sets no other timer. Arguments: the commands.
write_program()
{
    cat >"$folder/node" <<SCRIPT
#!/bin/sh
read -r line
echo '{"version": 1, "name": "mine"}'
while read -r line; do
    case \$line in
    *'"id":2,'*) echo '{"wake": 1}' ;;
    *'"time"'*) $1 ;;
    *) echo '{}' ;;
    esac
done
SCRIPT
    chmod +x "$folder/node"
}
# Writes a program with one last answer. Arguments: the answer, shell commands to run after it.
write_answering()
{
    printf '%s\n' "$1" >"$folder/answer"
    write_program "cat '$folder/answer'; ${2-}"
}
run_node() { expect "$1" "$2" "$program" run "$folder/late.json" --backend "$folder/node" "${@:3}"; }
# Arguments: claim, exit status, other arguments of `test`. A test fails if all its runs end at an accepted cause, so it also runs `quiet`.
test_node() { expect "$1" "$2" "$program" test "$folder/late.json" "$folder/quiet.json" --backend "$folder/node" "${@:3}"; }
plan quiet '{"duration": "1s", "cluster": {"nodes": 1}, "expect": {"leaders.count": "== 0"}}'

write_answering '{"log": ["last words"], "send": [{"to": 9, "kind": "vote"}], "fail": "disk 7 is full"}' \
    'cat >/dev/null; sleep 0.1; echo "at Disk.write" >&2'
run_node "the answer fail ends the run" 3
tells "  with its text and the call, not with a mistake in its other keys" 'n2 cannot go on: disk 7 is full when its timer fired'
tells "  and with its log lines" 'last words'
tells "  and what the program prints once its input has ended" 'standard error: at Disk.write'
test_node "each later run gets a new process" 3 --jobs 1 --format json
holds "  so all fail with that message" json_has '[.causes[] | .accept[]] == ["message=disk N is full"]'
test_node "its flag accepts it" 0 --accept 'message=disk N is full'
holds "  without a warning" lacks 'may hide'

write_answering '{"fail": 7}'
run_node "fail needs a text" 3
tells "  and says so" 'answered with "fail": expected a string, got 7'
printf '#!/bin/sh\nread -r line\necho %s\n' "'{\"fail\": \"no class Raft\"}'" >"$folder/node"
refused "a program may fail at hello" 'cannot start: no class Raft' run "$folder/late.json" --backend "$folder/node"

# ---- flags from before a program answered "fail" ----

exited='late:crash=ended without an answer when its timer fired'
write_program 'exit 1'
test_node "a program that only exits has the flag of a crash" 0 --accept "$exited"
tells "  which is called wide" 'may hide other bugs'
write_answering '{"fail": "two leaders"}' 'exit 1'
test_node "that flag still matches once the program answers fail" 0 --accept "$exited"
test_node "  but not at another kind of call" 3 --accept 'late:crash=ended without an answer when it started'
test_node "  nor in another scenario" 3 --accept "${exited/late/quiet}"
holds "  where it is not called wide" lacks 'may hide'
test_node "the narrower flag comes first" 0 --accept "$exited" --accept 'message=two leaders'
tells "  so the wide one is called needless" "did not occur in this test: '$exited'"
write_answering '{"fail": "two leaders"}' 'echo "panic: in term 7" >&2; exit 2'
test_node "the flag of a crash does not begin to cover panics" 3 --accept "$exited"
test_node "  whose own flag still matches" 0 --accept 'message=panic: in term N'

# ---- the text stays text ----

# Succeeds if the files are UTF-8 without control characters or a forged line, and JSON and XML files can be parsed.
are_text()
{
    python3 - "$@" <<'END'
import json, re, sys, xml.dom.minidom
for file in sys.argv[1:]:
    print(file)
    text = open(file, encoding="utf-8", newline="").read()
    assert "forged" in text and not re.search("[\0-\x08\x0b-\x1f\x7f-\x9f\u202e]|^ *::forged", text, re.M)
    if file.endswith(".json"):
        json.loads(text)
    if file.endswith(".xml"):
        xml.dom.minidom.parseString(text)
END
}
# The accents make each limit on the length fall inside a character, for one of the two paddings.
odd='a\u0000\n::forged \u001b[2J\u202e'$'\377'" '\\\" \$(touch $folder/ran) <b>]]>&"
for padding in '' x; do
    write_answering "{\"fail\": \"$odd$padding$(printf 'é%.0s' {1..600})\"}"
    test_node "a text may contain anything" 3 --junit "$folder/junit.xml" --summary "$folder/summary.md"
    "$program" run "$folder/late.json" --backend "$folder/node" --format json >"$folder/run.json"
    "$program" sweep "$folder/late.json" --backend "$folder/node" >"$folder/sweep.txt"
    holds "  and stays text" are_text "$folder"/{out,junit.xml,summary.md,run.json,sweep.txt}
    eval "test_node '  and its printed flag accepts it' 0 $(offered_flags)"
    holds "  without running a command" test ! -e "$folder/ran"
done

# ---- the Python example ----

# The seed decides which node leads, and so which of two bugs shows.
plan first '{"duration": "2s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}}, "sweep": {"seeds": "1..6"}}'
plan quiet '{"duration": "2s", "cluster": {"nodes": 1}}'
# Arguments: Python code to run when n1 is the leader, and when another node is.
write_python()
{
    sed "s/^    def on_append(.*/&\\n        if peer == 1: $1\\n        else: $2/" examples/own-raft/minimal.py >"$folder/node"
}
test_python() { expect "$1" "$2" "$program" test "$folder/first.json" "$folder/quiet.json" --backend "$folder/node" "${@:3}"; }
write_python 'sys.exit("no entry")' 'sys.exit("two leaders")'
test_python "two exits of minimal.py at one kind of call" 3 --format json
holds "  are two causes" json_has '.causes | length == 2'
test_python "accepting one does not hide the other" 3 --accept 'message=SystemExit: no entry (node, line N, in on_append)'
tells "  which is named" 'SystemExit: two leaders'
# raftsim 1.0.0 printed these flags for the same edits of its minimal.py.
test_python "the flag that 1.0.0 printed for both still matches" 0 \
    --accept 'first:crash=ended without an answer when it received append from node N'
write_python 'assert False' 'raise ValueError("two\\nlines")'
line=$(grep -n 'assert False' "$folder/node" | cut -d: -f1)
test_python "so do its flags for exceptions" 0 --accept "message=AssertionError (node, line $line, in on_append)" \
    --accept 'first:crash=ended without an answer when it received append from node N'
