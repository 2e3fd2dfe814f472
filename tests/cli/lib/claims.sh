# What all tests of the command line begin with: where things are, and how a claim is put.
# A claim is a line, `ok NAME` or `not ok NAME`; what came instead follows, indented.
set -u
program=$RAFTSIM
folder=$TMP

indented() # file ...: its beginning
{
    cat "$@" 2>/dev/null | head -n 20 | head -c 2000 | awk '{ print "    " $0 }' # ends the last line
}
expect() # name, exit status, command ...: what it says is left in out and err
{
    local name=$1 wanted=$2 got
    shift 2
    "$@" >"$folder/out" 2>"$folder/err"
    got=$?
    if [ "$got" -eq "$wanted" ]; then
        echo "ok $name"
    else
        echo "not ok $name: exit status $got, wanted $wanted"
        indented "$folder/err"
    fi
}
holds() # name, command ...: out and err stay as they are
{
    local name=$1
    shift
    if "$@" >"$folder/why" 2>&1; then
        echo "ok $name"
    else
        echo "not ok $name"
        indented "$folder/why" "$folder/err"
    fi
}
refused() # name, what the sentence holds, words of raftsim ...: one sentence, and nothing done
{
    local name=$1 sentence=$2 got
    shift 2
    "$program" "$@" >"$folder/out" 2>"$folder/err"
    got=$?
    if [ "$got" -eq 2 ] && [ ! -s "$folder/out" ] && [ "$(wc -l <"$folder/err")" -eq 1 ] &&
        grep -qF -- "$sentence" "$folder/err"; then
        echo "ok $name"
    else
        echo "not ok $name: exit status $got, wanted 2 and '$sentence'"
        indented "$folder/err"
    fi
}

# jq 1.6 exits with 0 on empty input, even with -e. A claim must not pass on a command that printed nothing.
jq()
{
    [[ ${1-} =~ ^-[a-z]*e[a-z]*$ ]] || { command jq "$@"; return; }
    local result status
    result=$(command jq "$@")
    status=$?
    [ -n "$result" ] && printf '%s\n' "$result" && return $status
}

# Makes a new results file look like one that an earlier release wrote. Arguments: file, release, further SQL.
as_release()
{
    sqlite3 "$1" "PRAGMA user_version = 1; DROP TABLE unknown; ALTER TABLE sweep DROP COLUMN defaults;
        UPDATE sweep SET raftsim = '$2'; ${3-}"
}

# What holds of the last command that was expected.
json_has() { jq -en "${@:2}" "input | ($1)" "$folder/out" >/dev/null; } # condition, flags of jq. Empty output fails.
said() { grep -q -- "$1" "$folder/out"; }
# The output as one line. Where a printed command wraps depends on the length of its paths.
unwrapped() { sed 's/ \\$//' "$folder/out" | tr -s ' \n' ' '; }
says() # words ...: all of them, whatever the line breaks
{
    local words
    for words in "$@"; do
        unwrapped | grep -qF -- "$words" || {
            echo "no '$words' in:"
            cat "$folder/out"
            return 1
        }
    done
}
says_like() { unwrapped | grep -qE -- "$1"; } # the same for a regular expression
lacks() # [-E] words: there is output, and the words (-E: a regular expression) are not in it
{
    local syntax=-F words
    [ $# -eq 1 ] || { syntax=$1 && shift; }
    grep -q '[^[:space:]]' "$folder/out" || { echo "no output" && return 1; }
    words=$(printf %s "$1" | tr -s ' \n' ' ') # as in says, line breaks do not matter
    unwrapped | grep -o "$syntax" -- "$words"
    [ "${PIPESTATUS[1]}" -eq 1 ] # 2 is an invalid expression
}
tells() { holds "$1" says "${@:2}"; } # name, words ...: a claim of its own, that it says them
judged() # word, words ...: the output begins with this verdict, whose reason has the words
{
    local words verdict
    verdict=$(awk -v margin=$((${#1} + 2)) '
        NR > 1 && !rest && /^ *also  / { rest = margin = 11; sub(/also/, "    ") } # the rest of a long reason
        NR > 1 && match($0, /[^ ]/) != margin + 1 { exit } { print }' "$folder/out" | tr -s ' \n' ' ')
    echo "the verdict is: $verdict"
    [ "${verdict%% *}" = "$1" ] || return 1
    for words in "${@:2}"; do
        grep -qF -- "$words" <<<"$verdict" || return 1
    done
}
rerun_rows() # Prints each row of explain's table of reruns on one line: its words, notes and flags, and then its cells.
{
    awk '/^RERUNS/ { on = 1; next } !on { next } /^- / { if (row) print row " |" cells; row = " "; cells = "" } !row { next }
        cells && !/^    / { exit } { line = substr($0, 3) }
        !cells && (at = index(line, "  ")) { cells = substr(line, at); line = substr(line, 1, at - 1) }
        { row = row " " line } END { if (row) print row " |" cells }' "$folder/out" | tr -d "\\\\" | tr -s ' ' | cut -c2-
}
has_all_words() # words ...: one line of the input has them all, in any case
{
    local all kept words
    all=$(cat) kept=$all
    for words; do kept=$(grep -iF -- "$words" <<<"$kept"); done
    [ -n "$kept" ] || { printf "no row has '%s' in:\n%s\n" "$*" "$all" && return 1; }
}
advised() { rerun_rows | has_all_words "$@"; } # words ...: one row has them all
advised_first() { rerun_rows | grep -vE '^(As written|Without)' | head -n 1 | has_all_words "$@"; } # so has the first change
blamed() # words ...: explain's line of causes has them
{
    unwrapped | grep -oE '(Causes?|Likely causes?): ([^.]|\.[^ ])*' | has_all_words "$@"
}
# These jq definitions read the JSON of explain: its rows that are changes, and the kinds of a row's notes.
rerun_defs='def changes: [.reruns.rows[]? | select(.kind == "change")]; def change(words): changes[] | select(.text | contains(words));
    def without: [.reruns.rows[]? | select(.kind == "without")]; def written: .reruns.rows[0];
    def warnings: [.notes[].kind] - ["cost"]; def noted(words): any(.notes[].text; contains(words));'
reruns_have() # jq condition with those definitions
{
    jq -en "$rerun_defs input | ($1)" "$folder/out" >/dev/null ||
        { jq -c '.cause, (.reruns.rows[]? | [.text, .this_seed.measure, [.notes[].text]])' "$folder/out" && return 1; }
}
complained() { grep -q -- "$1" "$folder/err"; }
fits() # file, or what was said: 80 columns hold it, and there is something
{
    awk 'length > 80 { print; wide = 1 } END { exit wide || NR == 0 }' "${@:-$folder/out}"
}
replay() { python3 -c "import json; print(json.load(open('$folder/out'))['replay'])"; }

# A test waits for an event, never for a fixed time. The limit only ends a test that has failed.
wait_until() # command ...
{
    for _ in {1..3000}; do
        ! "$@" || return 0
        sleep 0.02
    done
    echo "not ok timed out while waiting for: $*"
    return 1
}
interrupter=$PWD/tests/cli/lib/interrupt.py
interrupted_by() { python3 "$interrupter" "$@"; } # ctrl-c, timeout or kill-worker; command ...

# Guards a claim that needs many runs of code that cheaper claims reach too: `make cli` or
# `make cli-long` checks it, and `make asan-cli` does not check it a second time.
at_full_speed() { [ -z "${SANITIZED-}" ]; }

# Prints how many scenarios or seeds a search takes: the first number, or the second with THOROUGH=1.
few_or_all() { if [ -z "${THOROUGH-}" ]; then echo "$1"; else echo "$2"; fi; }

# Guards costly claims, which CI leaves out: `make cli-long` sets SAMPLE. Every other way to run a file checks them.
beyond_sample()
{
    [ -n "${SAMPLE-}" ] || return 0
    : >"$folder.sampled" # scripts/checks/cli reports this.
    return 1
}
# Guards a row of a long table of claims. The sample has the first row, and then every Nth. Arguments: N.
rows_seen=0
every_nth_row() { [ $((rows_seen++ % $1)) -eq 0 ] || beyond_sample; }

plan() { printf '%s' "$2" >"$folder/$1.json"; } # name, JSON

saved_schedule() # name, file in tests/cli/schedules, jq condition on its metrics, flags: it passes
{
    expect "$1" 0 "$program" run "tests/cli/schedules/$2.json" --format json "${@:4}"
    holds "  and that situation occurs" jq -e ".metrics | $3" "$folder/out"
}
