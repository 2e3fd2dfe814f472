# Tests the laws of the results on random incidents. The files in tests/drawn/laws state each law in full.
. tests/cli/lib/claims.sh

# Succeeds if the laws hold, and their situations occur. Arguments: first seed, last seed, laws or their files.
laws_hold() { python3 -B tests/drawn/check_laws.py "$program" "$folder" "$@"; }

if at_full_speed; then
    holds "every law of the results holds" laws_hold 1 "$(few_or_all 20 140)"
else
    holds "the figures of one run add up, and have one value everywhere" laws_hold 1 24 one_run name_has_one_value
fi
