# Tests that every command blames a failure of the user's program on that program, and quotes its standard error.
. tests/cli/lib/claims.sh

plan raft '{"duration": "1s", "cluster": {"nodes": 3}}'
plan elector '{"duration": "2s", "cluster": {"nodes": 3}, "topics": [{"name": "orders", "partitions": 1, "replication_factor": 3}]}'

# Writes a program that can act as a Raft node or as an elector.
# Arguments: file name, shell commands to run on the fourth call after "hello".
write_failing_program()
{
    cat >"$folder/$1" <<SCRIPT
#!/bin/sh
read -r line
case \$line in
*elector*) echo '{"elector": 1, "name": "mine"}' ;;
*) echo '{"version": 1, "name": "mine"}' ;;
esac
calls=0
while read -r line; do
    calls=\$((calls + 1))
    if [ \$calls -eq 4 ]; then $2; fi
    case \$line in
    *'"start"'*) echo '{"wake": 900000000}' ;;
    *) echo '{}' ;;
    esac
done
SCRIPT
    chmod +x "$folder/$1"
}
# This program closes its input before it fails, so any later call to it would raise SIGPIPE in raftsim.
write_failing_program throws 'exec <&-; printf "TypeError: <oops>\033[31m\n\n    at step\nNode.js v20\n" >&2; exit 1'
write_failing_program prints 'echo "got here"'

# Succeeds if a file has raftsim's quote of the error. Unlike the program's raw output, the quote is indented and
# escaped.
quotes_error()
{
    grep -qF '        TypeError: <oops>\u001b[31m' "$1" && grep -q '^        Node.js v20$' "$1"
}
blames_raftsim='raftsim crashed|seed gave two|the safety rule|a safety rule'

for kind in raft elector; do
    file=$folder/$kind.json
    flag=--backend
    [ $kind = raft ] || flag=--elector
    # Checks that a command reports the program's exception.
    # Arguments: exit status, the stream with the quote (out or err), raftsim's arguments.
    check_exception_reported()
    {
        expect "$3 reports the exception of a user's $kind" "$1" "$program" "${@:3}" $flag "$folder/throws"
        holds "  with the last lines of its standard error" quotes_error "$folder/$2"
    }
    check_exception_reported 3 out run "$file"
    check_exception_reported 3 out run "$file" --verify
    check_exception_reported 3 out test "$file" --runs 3 --junit "$folder/junit.xml"
    holds "  and does not blame raftsim" lacks -E "$blames_raftsim"
    holds "  also in JUnit" grep -qF 'TypeError: &lt;oops&gt;' "$folder/junit.xml"
    check_exception_reported 3 out sweep "$file" --runs 3 --store "$folder/$kind.db"
    check_exception_reported 3 out compare "$file" --runs 3 --set network.latency=2ms
    check_exception_reported 3 err baseline save "$file" --runs 12
    check_exception_reported 3 out explore "$file" --seeds 1..3 --out "$folder/found-$kind"
    # explain, shrink and plot exit with 0, because their job is to describe a failure.
    check_exception_reported 0 out explain "$file" --seeds 1
    check_exception_reported 0 out shrink "$file" --out "$folder/small-$kind.json"
    check_exception_reported 0 err plot "$file" --out "$folder/plot-$kind"
    expect "report does so too" 3 "$program" report "$file" --runs 3 $flag "$folder/throws" --out "$folder/report-$kind"
    holds "  on its page" grep -qF '<pre>TypeError: &lt;oops&gt;' "$folder/report-$kind/index.html"
    "$program" run "$file" $flag "$folder/throws" --format json >"$folder/out" 2>"$folder/err"
    holds "the JSON of a run has the lines" jq -e '.stderr | startswith("TypeError")' "$folder/out"

    for command in "run --verify" test; do
        # shellcheck disable=SC2086 # the command has flags
        expect "$command fails a $kind that prints on standard output" 3 "$program" $command "$file" $flag "$folder/prints"
        tells "  and quotes the line" 'printed the stray line "got here" on standard output'
    done
done

write_failing_program dict "echo \"{'term': 1}\""
expect "a printed Python dict is no answer" 3 "$program" run "$folder/raft.json" --backend "$folder/dict"
tells "  but a stray line" "printed the stray line \"{'term': 1}\""

write_failing_program second ':; fi; if [ $calls -eq 2 ]; then echo KeyError >&2; exit 1'
expect "a failure in only the second of two runs is the program's" 3 "$program" run "$folder/raft.json" --verify \
    --backend "$folder/second"
tells "  and says how to repeat it" 'in the second of two runs side by side (--verify)' 'KeyError'
write_failing_program mute-second ':; fi; if [ $calls -eq 2 ]; then exit 1'
"$program" test "$folder/raft.json" --backend "$folder/mute-second" --runs 1 >"$folder/out" 2>"$folder/err"
tells "  and how to accept it" "raft:crash=ended without an answer when it started, in the second"

write_failing_program chatty 'seq 100000 >&2; exit 1'
expect "a program may print more than a pipe holds" 3 "$program" run "$folder/raft.json" --backend "$folder/chatty"
holds "  of which the last 20 lines are quoted" test "$(grep -c '^        [0-9]*$' "$folder/out")" = 20
holds "  and all are passed on" test "$(wc -l <"$folder/err")" = 100000

write_failing_program varies ':; fi; if [ $calls -le 2 ]; then echo "{\"send\": [{\"to\": $((calls + 1)), \"kind\": \"vote\"}]}"; continue'
expect "a program that answers two runs differently is not deterministic" 5 "$program" run "$folder/raft.json" --verify \
    --backend "$folder/varies"
holds "  and the records show the field that differs" says_like 'first .*, peer 2; then .*, peer 3'

for flag in --backend --elector; do
    refused "$flag suggests a wrapper script for a command" "wrapper script" run "$folder/elector.json" $flag "node e.js"
done
