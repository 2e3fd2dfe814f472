# Tests that stored runs never stand in for code that has changed, in a report's default file or in a --store file.
. tests/cli/lib/claims.sh
# Turn off leak detection, because raftsim never frees a node whose library has crashed.
export ASAN_OPTIONS=${ASAN_OPTIONS-}:detect_leaks=0
example=examples/own-raft
plan crash '{"duration": "3s", "strict": true, "cluster": {"nodes": 3}, "network": {"latency": "2ms"},
    "timeline": [{"at": "1s", "do": "crash", "node": "leader", "for": "1s"}]}'
crash=$folder/crash.json kafka=scenarios/elector/elector-broker-stays-down.json

# Charts cost more than these runs, so gnuplot is kept out of the path.
mkdir "$folder/bin" && ln -s "$(python3 -c 'import sys; print(sys.executable)')" "$folder/bin/python3"
report() { PATH=$folder/bin PYTHONDONTWRITEBYTECODE=1 "$program" report --jobs 1 "$@"; }
sweep() { PYTHONDONTWRITEBYTECODE=1 "$program" sweep --jobs 1 "$@"; }
has_runs() { [ "$(sqlite3 "$1" 'SELECT count(*) FROM run')" = "$2" ]; } # file, number
warned() { tr -s ' \n' ' ' <"$folder/err" | grep -qF -- "$1"; }

# ---- a report's default file ----

cp "$program" "$folder/same" && cp "$program" "$folder/rebuilt" && echo >>"$folder/rebuilt"
report "$crash" --runs 6 --out "$folder/page" &>/dev/null
program=$folder/same report "$crash" --runs 3 --out "$folder/page" &>/dev/null
holds "a copy of the executable reuses the default file" has_runs "$folder/page/runs.db" 6
program=$folder/rebuilt report "$crash" --runs 3 --out "$folder/page" &>/dev/null
holds "another executable of the same version starts it from scratch" has_runs "$folder/page/runs.db" 3

mkdir "$folder/swept" "$folder/merged"
sweep "$crash" --runs 3 --store "$folder/swept/runs.db" >/dev/null
expect "a default file that sweep wrote is extended" 0 report "$crash" --runs 4 --out "$folder/swept"
"$folder/rebuilt" sweep "$crash" --runs 5 --store "$folder/swept/runs.db" >/dev/null
expect "but not after another executable has added to it" 2 report "$crash" --runs 6 --out "$folder/swept"
holds "and the user's runs are kept" has_runs "$folder/swept/runs.db" 5
"$program" merge "$folder/page/runs.db" --store "$folder/merged/runs.db" >/dev/null
expect "a merge does not hide who made the runs" 2 report "$crash" --runs 3 --out "$folder/merged"
mkdir "$folder/unnamed" && sweep "$crash" --runs 3 --store "$folder/unnamed/runs.db" >/dev/null
sqlite3 "$folder/unnamed/runs.db" 'DROP TABLE executable'
expect "a default file that names no executable is not reused" 2 report "$crash" --runs 3 --out "$folder/unnamed"

# ---- a user's code, changed in a file that raftsim is not given ----

# Arguments: a name, the exit status before and after the change, a function that makes it, raftsim's arguments.
check_change()
{
    local name=$1 before=$2 after=$3 change=$4 store=$folder/$4.db out=$folder/$4
    shift 4
    expect "$name: the report passes" "$before" report "$@" --out "$out"
    sweep "$@" --store "$store" >/dev/null
    expect "  unchanged code may reuse its --store file" "$before" sweep "$@" --store "$store"
    cp "$store" "$folder/before.db"
    "$change"
    expect "  after the change, a fresh sweep fails" "$after" sweep "$@"
    expect "  and so does the same report" "$after" report "$@" --out "$out"
    PYTHONDONTWRITEBYTECODE=1 refused "  sweep refuses the --store file" "now gives another run" sweep "$@" --store "$store"
    expect "  as does report" 2 report "$@" --store "$store" --out "$out"
    expect "  also for other seeds" 2 sweep "$@" --seeds 50..51 --store "$store"
    holds "  the file is unchanged" cmp "$store" "$folder/before.db"
}
importer() { printf '#!/usr/bin/env python3\n%s\n' "$2" >"$folder/$1" && chmod +x "$folder/$1"; } # file, code

cp $example/minimal.py "$folder/myraft.py" && importer adapter.py 'import myraft'
break_module() { sed -i 's|len(self.granted) > len(self.voters) // 2|len(self.granted) > 0|' "$folder/myraft.py"; }
check_change "an imported module" 0 3 break_module "$crash" --seeds 1..2 --backend "$folder/adapter.py"

build_linked() { echo "int is_broken(void) { return $1; }" | "${CC:-cc}" -shared -fPIC -o "$folder/liblinked.so" -x c -; }
build_linked 0
sed '/^static void ask_for_votes/,/^{/s/^{/{ int is_broken(void); if (is_broken()) __builtin_trap();/' $example/minimal.c |
    "${CC:-cc}" -shared -fPIC -I$example -o "$folder/libmine.so" -x c - -L"$folder" -llinked -Wl,-rpath,"$folder"
break_library() { build_linked 1; }
check_change "a linked library" 0 3 break_library "$crash" --seeds 1..2 --backend "$folder/libmine.so"
crashing=("$crash" --seeds 1..2 --backend "$folder/libmine.so" --store "$folder/crashing.db")
sweep "${crashing[@]}" >/dev/null
sqlite3 "$folder/crashing.db" "UPDATE run SET hash = '0000000000000001'"
expect "a library that crashed may crash at another point" 3 sweep "${crashing[@]}"
expect "merge still reads the file from before the change" 0 "$program" merge "$folder/break_library.db" --backend "$folder/libmine.so"

cp examples/own-elector/elector.py "$folder/myelector.py" && importer elector.py 'import myelector; myelector.main()'
break_elector() { sed -i 's|^\( *\)electors\[call\["node"\]\] = Elector(call)|\1sys.exit(1)|' "$folder/myelector.py"; }
check_change "an elector's module" 0 3 break_elector $kafka --seeds 1..1 --elector "$folder/elector.py"

# ---- what is compared, and what the verdict says ----

stored=("$crash" --runs 20 --store "$folder/runs.db")
expect "a new file" 0 sweep "${stored[@]}" --format json
holds "has no reused runs" json_has 'has("reused_runs") | not'
expect "a repeated sweep" 0 sweep "${stored[@]}" --format json
holds "counts the runs that it did not run again" json_has '.reused_runs == 15 and (.judgement.reason | test("15 runs"))'
expect "with CSV" 0 sweep "${stored[@]}" --format csv
holds "stderr has that count" warned "15 runs from the results file"
expect "a report on that file" 0 report "${stored[@]}" --out "$folder/stored"
holds "has it too" warned "15 runs from the results file"
for edit in "hash = '0000000000000001'" "harms = 'term-churn'" "verdict = 'liveness' WHERE seed = 13"; do
    cp "$folder/runs.db" "$folder/edited.db" && sqlite3 "$folder/edited.db" "UPDATE run SET $edit"
    refused "runs with $edit do not repeat" "now gives another run" sweep "$crash" --runs 20 --store "$folder/edited.db"
done
expect "a merge notices a seed with the same hash and another verdict" 5 "$program" merge "$folder/runs.db" "$folder/edited.db"
expect "also in its --store file" 5 "$program" merge "$folder/edited.db" --store "$folder/runs.db"
