# Tests that the output of `sweep`, `merge`, `compare` and `tune` fits one screen without hiding a failure, and that -v
# prints the rest.
. tests/cli/lib/claims.sh
program=$(realpath "$program")
# Use a short path to raftsim, because a long one would wrap the suggested commands.
cd "$folder" && ln -s "$program" raftsim || exit 1

# Runs raftsim and succeeds if its output fits 40 lines and suggests -v. compare may have five more, since it gives each
# of the clients' figures a row. Arguments: those of raftsim.
run_and_check_fits_screen()
{
    ./raftsim "$@" >out
    wc -l out
    local most=40
    [ "$1" != compare ] || most=45
    [ "$(wc -l <out)" -le $most ] && fits out && said "^Add -v "
}
for preset in etcd kraft; do
    for fault in crash zone rolling-restart; do
        ./raftsim new --preset $preset --fault $fault >a.json
        holds "$preset, $fault: sweep fits" run_and_check_fits_screen sweep a.json --runs 6
        holds "$preset, $fault: compare fits" run_and_check_fits_screen compare a.json --runs 6 --set disk.fsync=30ms
    done
    holds "$preset: tune fits" run_and_check_fits_screen tune a.json --runs 10 --budget 10ms
done
tells "  and keeps its caveats" "are placeholders" "This tunes controller elections"

./raftsim new >a.json
failing=(sweep a.json --runs 30 --until-failover --store a.db
    --set 'sweep.expect={"failover.total_ms.max": "<= 1ms", "failover.total_ms.p99": "<= 9s", "failover.total_ms.min": "<= 9s"}')
expect "a sweep misses a check" 1 ./raftsim "${failing[@]}"
tells "  and shows it, the undecided check and the caveat" "FAIL failover.total_ms.max" "needs 368 runs" \
    "1 of 3 sweep checks passed" "Each run stopped"
holds "  but no details" lacks -E "PASS failover|####|same for any --jobs"
holds "merge prints the same" cmp out <(./raftsim merge a.db)
cp out printed && rm a.db
expect "--out keeps the exit status" 1 ./raftsim "${failing[@]}" --out written
holds "  and writes the output to the file" cmp printed written
holds "  only" test ! -s out
expect "an --out that cannot be written is an error" 74 ./raftsim sweep a.json --out nowhere/file
refused "--out does not overwrite a store" "which is a results file" sweep a.json --out a.db
for command in sweep merge; do
    [ $command = sweep ] || failing=(merge a.db)
    expect "$command -v" 1 ./raftsim "${failing[@]}" -v
    tells "  has the details" "PASS failover.total_ms.min" "####" "same for any --jobs"
done

expect "compare -v" 0 ./raftsim compare a.json --runs 30 --set election-timeout=2000 -v --color always
tells "  has the details" "pairs, by" "significant at 99 % confidence"
holds "  and a red verdict" said $'^\e\\[1;31mWORSE'
