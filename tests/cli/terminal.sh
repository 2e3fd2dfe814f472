# Tests output to a terminal: its width, its colours, and the progress line of long commands.
. tests/cli/lib/claims.sh

# These first checks cover --quick and `list`, and need no terminal.
expect "a quick test" 0 "$program" test --quick scenarios/split-vote.json
holds "runs each scenario's own seed" said "^1 run in"
refused "a quick test of many seeds" "expected --quick or --runs, got both" \
    test --quick --runs 5 scenarios/split-vote.json
expect "scenarios are listed" 0 "$program" list scenarios
holds "by the names that commands take" said "^  incidents/i1-no-transport  "
expect "metrics are listed" 0 "$program" list metrics
holds "with one line for all kinds of message" [ "$(grep -c 'messages.*sent ' "$folder/out")" -eq 2 ]
"$program" list metrics --format json >"$folder/out"
holds "and one row each for programs" said '"messages.vote.sent"'

if ! python3 -c 'import pty; pty.openpty()' 2>"$folder/err"; then
    echo "skipped: the claims about terminals: none can be opened, as in a chroot without /dev/pts"
    exit
fi
cat >"$folder/at.py" <<'END_PYTHON'
"""at.py TERM COLUMNS COMMAND...: what the command prints at such a terminal."""
import fcntl, os, pty, struct, sys, termios
child, terminal = pty.fork()
if child == 0:
    fcntl.ioctl(1, termios.TIOCSWINSZ, struct.pack("HHHH", 50, int(sys.argv[2]), 0, 0))
    os.environ.pop("NO_COLOR", None)
    os.environ["TERM"] = sys.argv[1]
    os.execvp(sys.argv[3], sys.argv[3:])
while True:
    try:
        part = os.read(terminal, 65536)
    except OSError:
        break
    if not part:
        break
    sys.stdout.buffer.write(part.replace(b"\r\n", b"\n"))
sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
END_PYTHON
# Runs a command in a pseudo-terminal. Arguments: value of TERM, width in columns, command.
run_in_terminal() { python3 "$folder/at.py" "$@"; }
longest_line_length() { awk '{ if (length > most) most = length } END { print most + 0 }' "$folder/out"; }
# Succeeds if the length of the longest output line is within bounds. Arguments: minimum, maximum.
width_is_between() { [ "$(longest_line_length)" -ge "$1" ] && [ "$(longest_line_length)" -le "$2" ]; }
# Succeeds if the last output has an escape character or a carriage return.
has_control_codes() { grep -q "$(printf '[\033\r]')" "$folder/out"; }
has_no_control_codes() { ! has_control_codes; }

expect "a wide terminal" 0 run_in_terminal dumb 160 "$program" run scenarios/split-vote.json
holds "has wider pictures" width_is_between 120 160
expect "the widest page" 0 run_in_terminal dumb 500 "$program" run scenarios/split-vote.json
holds "has 200 columns" width_is_between 120 200
for plan in random-kafka detect-chronik-2.2.7 split-vote leader-crash; do
    expect "$plan at a narrow terminal" 0 run_in_terminal dumb 60 "$program" run "scenarios/$plan.json"
    holds "fits it" width_is_between 40 60
    run_in_terminal dumb 60 "$program" run "scenarios/$plan.json" -v >"$folder/out"
    holds "also with -v" width_is_between 40 60
done
holds "and says why a node campaigned" said "^ *leader lost$"
expect "a terminal with colours" 0 run_in_terminal xterm 80 "$program" run scenarios/split-vote.json
holds "shows them" has_control_codes
for words in "compare scenarios/leader-crash.json --set cluster.raft.pre_vote=false" \
    "compare scenarios/leader-crash.json --set cluster.raft.pre_vote=false -v" \
    "sweep scenarios/leader-crash.json -v" "sweep scenarios/leader-crash.json" "test scenarios/leader-crash.json"; do
    # shellcheck disable=SC2086
    run_in_terminal dumb 60 "$program" $words --runs 400 >"$folder/out"
    holds "${words%% *} fits a narrow terminal" width_is_between 30 60
done
sed -n '/^<!-- file etcd.log/,/^\$ /{/^etcd[123]  | /p}' docs/incident.md >"$folder/etcd.log"
expect "a diagnosis at a narrow terminal" 0 run_in_terminal dumb 60 "$program" diagnose "$folder/etcd.log" \
    --runs "$(few_or_all 2 200)"
holds "fits it" width_is_between 40 60
run_in_terminal dumb 60 "$program" diagnose "$folder/etcd.log" -v --runs "$(few_or_all 2 200)" >"$folder/out"
holds "also with -v" width_is_between 40 60
holds "and keeps the phases of the election" said "^ *detect [0-9]* vote 6$"
run_in_terminal dumb 60 "$program" tune scenarios/leader-crash.json --runs 20 --budget "$(few_or_all 100ms 1s)" | sed '/^again/,$d' >"$folder/out"
holds "tune fits a narrow terminal" width_is_between 40 60
expect "an explanation" 0 run_in_terminal xterm 80 "$program" explain scenarios/leader-crash.json
holds "says how far it is" said "of [0-9]* runs"
holds "and adds up its batches" said "reruns ([1-9][0-9]* in all, [0-9]* s so far)"
for ms in 1000 2000; do echo "etcd --election-timeout=$ms" >"$folder/$ms.txt"; done
expect "a comparison under the standard faults" 6 run_in_terminal xterm 80 "$program" compare --preset etcd \
    --settings "$folder/1000.txt" --settings "$folder/2000.txt" --only crash,pause --runs 1 --jobs 1
holds "names each fault, and adds them up" said "of 1 seeds of pause (1 in all"
for words in "run scenarios/split-vote.json" "sweep scenarios/leader-crash.json --runs 400" \
    "compare scenarios/leader-crash.json --set cluster.raft.pre_vote=false --runs 100" \
    "test scenarios/split-vote.json --runs 200"; do
    # shellcheck disable=SC2086
    expect "${words%% *} at a dumb terminal" 0 run_in_terminal dumb 80 "$program" $words
    holds "has neither colours nor a line that is written again" has_no_control_codes
done
expect "a comparison" 0 run_in_terminal xterm 80 "$program" compare scenarios/random-faults.json \
    --set cluster.raft.pre_vote=false --runs 100 --jobs 1
holds "says how far it is" said "of 100 seeds"
expect "a test" 0 run_in_terminal xterm 80 "$program" test scenarios/random-reads.json --runs 30 --jobs 1
holds "names what is running" said "now random-reads"
