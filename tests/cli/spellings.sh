# Equivalent spellings of a scenario.
. tests/cli/lib/claims.sh

last=1
! at_full_speed || last=3
holds "equal runs get equal verdicts and advice from every command" \
    python3 -B tests/drawn/spellings.py "$program" "$folder/pairs" 1 "$last"
