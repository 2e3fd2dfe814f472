# Tests that causes and fixes concern the subject of `explain`, on random incidents with objectives.
. tests/cli/lib/claims.sh
at_full_speed || unset THOROUGH # The full size takes minutes even without the sanitizers.

holds "removing a necessary cause lowers the subject's measure, and so does every numbered fix, whose row is that of its run" \
    python3 -B tests/drawn/advice_laws.py "$program" "$folder/laws" 1 "$(few_or_all 6 300)"
