# Help starts short: -h fits one screen, and each list begins with what most people need.
. tests/cli/lib/claims.sh

first_names() { sed -nE "s/^$1([a-z][a-z_.-]*)  .*/\1/p" "$folder/out" | head -n "$2" | xargs; } # indent, count
flag_rows() { sed -n '/^  --help/q; /^  -/,$p' "$folder/out"; }
is_one_screen() { fits "$folder/out" && [ "$(wc -l <"$folder/out")" -le 24 ] && [ "$(grep -c '^  -' "$folder/out")" -le 10 ]; }
rows_are_in_full_help() { ! flag_rows | grep -vxFf <("$program" "$1" --help); }

expect "the commands are listed" 0 "$program" -h
holds "  the main ones first" test "$(first_names '  ' 7)" = "new run test compare explain tune diagnose"
for command in $(first_names '  ' 100); do
    expect "$command has a short help" 0 "$program" "$command" -h
    holds "  with at most ten flags in 24 lines of 80 columns" is_one_screen
    holds "  and two examples" test "$(grep -cE "^(example:| {8}) raftsim $command " "$folder/out")" -eq 2
    holds "  and --help describes those flags in the same words" rows_are_in_full_help "$command"
done

expect "the metrics are listed" 0 "$program" list metrics
holds "  the main ones first" test "$(first_names '  ' 6)" = \
    "failover_ms convergence_ms terms.begun leader_changes client.wait_ms data.lost"
expect "the make targets are listed" 0 make -s help
holds "  each one once" test "$(grep -c '^[a-z]' "$folder/out")" -eq "$(grep -cE '^[a-z-]+:.*## ' Makefile)"
