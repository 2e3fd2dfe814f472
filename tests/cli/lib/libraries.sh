# Extends claims.sh with functions that build variants of the minimal Raft library and check which rules they break.
. tests/cli/lib/claims.sh
example=examples/own-raft

# Builds libNAME.so from the minimal library after editing its source. Arguments: name, sed script.
build_library()
{
    sed -E "$2" $example/minimal.c >"$folder/$1.c"
    if [ -n "$2" ] && cmp -s "$folder/$1.c" $example/minimal.c; then
        echo "not ok $1: its change changes nothing"
    fi
    "${CC:-cc}" -shared -fPIC -I$example -include unistd.h -include signal.h -include locale.h -o "$folder/lib$1.so" "$folder/$1.c"
}
# Prints a sed script that declares timeouts. Arguments: minimum, maximum and heartbeat, in nanoseconds.
declares() { echo "s/^    .crash = crash,/& .election_min_ns = $1, .election_max_ns = $2, .heartbeat_ns = $3,/"; }
# Succeeds if libbug.so breaks a safety rule within 100 seeds. Arguments: rule, scenario file.
libbug_breaks_rule()
{
    for seeds in 1..4 5..20 21..50 51..100; do
        "$program" sweep "$2" --seeds $seeds --backend "$folder/libbug.so" --format json 2>"$folder/err" |
            grep -o '"rule":.*' | sort -u | tee "$folder/out"
        ! said "\"$1\"" || return 0
    done
    return 1
}
# Plants a bug in the minimal library and checks that a rule catches it.
# Arguments: description of the bug, rule, sed script, scenario file (optional).
check_bug_breaks_rule()
{
    build_library bug "$3"
    holds "$1: $2" libbug_breaks_rule "$2" "${4:-tests/mutants/storm.json}"
}
