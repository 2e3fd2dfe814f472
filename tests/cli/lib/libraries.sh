# Claims as in claims.sh, about variants of the minimal Raft library and the rules that they break.
. tests/cli/lib/claims.sh
example=examples/own-raft

library() # name, sed script: the minimal library with that change
{
    sed -E "$2" $example/minimal.c >"$folder/$1.c"
    if [ -n "$2" ] && cmp -s "$folder/$1.c" $example/minimal.c; then
        echo "not ok $1: its change changes nothing"
    fi
    "${CC:-cc}" -shared -fPIC -I$example -include unistd.h -include signal.h -include locale.h -o "$folder/lib$1.so" "$folder/$1.c"
}
breaks() # rule, scenario: within 100 seeds
{
    for seeds in 1..4 5..20 21..50 51..100; do
        "$program" sweep "$2" --seeds $seeds --backend "$folder/libbug.so" --format json 2>"$folder/err" |
            grep -o '"rule":.*' | sort -u | tee "$folder/out"
        ! said "\"$1\"" || return 0
    done
    return 1
}
finds() # bug, rule, sed script, scenario
{
    library bug "$3"
    holds "$1: $2" breaks "$2" "${4:-tests/mutants/storm.json}"
}
