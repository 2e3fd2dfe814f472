# Tests a program with embedded scenarios, alone in an empty folder. `make same` and `make release` run this.
. tests/cli/lib/claims.sh
top=$PWD
mkdir -p "$folder/alone"
cp "$program" "$folder/alone/raftsim"
cc -shared -fPIC -o "$folder/minimal.so" examples/own-raft/minimal.c
tar -C "$folder" -xf tests/logs/etcd.tar.xz miswired/etcd-certificate
(cd "$folder" && tar -cJf logs.tar.xz miswired && python3 -m zipfile -c logs.zip miswired)
cd "$folder/alone" || exit 1
program=./raftsim

expect "a scenario runs by its name" 0 "$program" run split-vote --format golden
holds "  and gives the accepted run" cmp "$folder/out" "$top/tests/golden/split-vote.txt"
expect "so it does by the path that --help shows" 0 "$program" run scenarios/split-vote.json --format json
holds "  its replay runs" eval "./$(replay)"
expect "a scenario of a subfolder runs" 0 "$program" run i26-three-leaders
expect "a sweep runs" 0 "$program" sweep leader-crash --runs 400 --jobs 2
expect "a library is tested with the scenarios for libraries" 0 \
    "$program" test library --quick --backend "$folder/minimal.so"
holds "  all of them, and the swarm" says "$(($(find "$top/scenarios/library" -name '*.json' | wc -l) + 1)) scenarios" \
    "raftsim's own built-in:scenarios/library"
refused "they do not replace a missing folder" "no such file or folder" test --quick scenarios/
for archive in logs.tar.xz logs.zip; do
    expect "logs are read from $archive" 6 "$program" diagnose --advice-seeds 1 "$folder/$archive"
    holds "  and explained" says "TLS certificate"
done
expect "the scenarios are listed" 0 "$program" list scenarios --format json
holds "  all of them" test "$(jq length "$folder/out")" -eq "$(find "$top/scenarios" -name '*.json' | wc -l)"
refused "a misspelled name gets the nearest" "did you mean built-in:scenarios/split-vote.json?" run split-vot
refused "a baseline cannot be saved beside a built-in scenario" "is built into raftsim" baseline save split-vote
holds "nothing was written" test "$(ls -A)" = raftsim

# Plots split-vote without gnuplot, and prints the path of the HTML page. Arguments: flags of `plot`.
print_plot_path() { PATH=/none "$program" plot split-vote "$@" 2>/dev/null | head -n 1; }
holds "a built-in scenario keeps its page when a setting changes" test "$(print_plot_path)" = "$(print_plot_path --set duration=5s)"

mkdir scenarios
sed 's/"split-vote"/"my-own"/' "$top/scenarios/split-vote.json" >scenarios/split-vote.json
expect "a file of the user's comes first" 0 "$program" run split-vote
holds "  by its name" said '^my-own:'
