# Shared by loop-mistakes and tokio-mistakes, which set `example` to a folder of examples/own-raft and
# then source this file. It plants mistakes in a copy of that example's src/server.rs.
program=$1
shift
chosen=$*
examples=$(cd "$(dirname "$0")/../../examples/own-raft" && pwd)
source=$examples/${example:?}
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
mkdir -p "${CARGO_TARGET_DIR:=$folder/target}"
CARGO_TARGET_DIR=$(cd "$CARGO_TARGET_DIR" && pwd)
export CARGO_TARGET_DIR
mkdir "$folder/loop"
cp -R "$source"/{Cargo.lock,src} "$folder/loop"
[ ! -d "$source/.cargo" ] || cp -R "$source/.cargo" "$folder/loop"
# Rename the crate, so that it does not overwrite the example's library in a shared CARGO_TARGET_DIR.
sed "s|\"../rust\"|\"$examples/rust\"|; s|^crate-type.*|name = \"planted\"\ncrate-type = [\"cdylib\"]|" \
    "$source/Cargo.toml" >"$folder/loop/Cargo.toml"
all=0 found=0 explained=0 TIMEFORMAT='%U %S'

# Builds the example with the sed script $1 applied to server.rs, and runs `raftsim test` with the arguments $2... Sets
# $status to the exit status and $seconds to the CPU time.
patch_and_test()
{
    sed -E "$1" "$source/src/server.rs" >"$folder/loop/src/server.rs"
    if [ -n "$1" ] && cmp -s {"$source","$folder/loop"}/src/server.rs; then
        echo "${0##*/}: $1 changes nothing in server.rs" >&2
        exit 2
    fi
    (cd "$folder/loop" && cargo build --quiet --locked --lib) 2>"$folder/cargo" ||
        { cat "$folder/cargo" >&2 && exit 2; }
    status=0
    { time "$program" test --backend "$CARGO_TARGET_DIR/debug/libplanted.so" --jobs 1 \
        "${@:2}" >"$folder/page" 2>&1 || status=$?; } 2>"$folder/time"
    seconds=$(awk '{ printf "%.1f", $1 + $2 }' "$folder/time")
}

# Plants one mistake in a copy of server.rs, runs `raftsim test`, and reports whether it finds and explains the mistake.
# Arguments: name, description, pattern, the sed script that plants the mistake, and optional arguments for `raftsim test`.
# The mistake counts as explained if the pattern matches the ten lines of output that start at the first failed case.
plant()
{
    [[ -z $chosen || " $chosen " = *" $1 "* ]] || return 0
    all=$((all + 1))
    [ $# -gt 4 ] || set -- "$@" library --runs 2
    patch_and_test "${@:4}"
    local result="missed (exit status $status)"
    sed -nE '/^(1\. |(FAIL|UNDECIDED)  [^0-9])/,$p' "$folder/page" | head -10 >"$folder/first"
    if [[ $status = [134] ]] && [ "${seconds%.*}" -lt 10 ]; then
        found=$((found + 1)) result="found, but not explained"
        if tr -s ' \n' ' ' <"$folder/first" | grep -Eq "$3"; then
            explained=$((explained + 1)) result="found and explained"
        fi
    fi
    echo "$1 ($2): $result, $seconds CPU seconds"
    sed 's/^/    | /' "$folder/first"
}

# Tests the example without a mistake, and exits the script if it fails. Does nothing if the user chose mistakes by
# name.
test_unchanged_example()
{
    [ -z "$chosen" ] || return 0
    patch_and_test '' library
    if [ "$status" -ne 0 ]; then
        cat "$folder/page"
        echo "${0##*/}: the correct loop fails" >&2
        exit 1
    fi
    echo "the correct loop: $(grep ' passed, ' "$folder/page"), $seconds CPU seconds"
}

# Prints the totals. Succeeds if mistakes were planted, all were found, and at most one was not explained.
print_totals_and_check()
{
    echo "$found of $all found, $explained explained"
    [ "$all" -gt 0 ] && [ "$found" -eq "$all" ] && [ "$explained" -ge $((all - 1)) ]
}
