# Tests that flags that work alone also work in pairs. This tries a sample; see tests/README.md to try all pairs.
. tests/cli/lib/claims.sh

holds "every flag has test values, and no pair of flags crashes or fails to write its output" \
    python3 -B tests/drawn/flag_pairs.py "$program" "$folder/pairs" 1 "$(few_or_all 20 60)"
