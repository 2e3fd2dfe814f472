# Tests the laws of the results on random incidents. The files in tests/drawn/laws state each law in full.
. tests/cli/lib/claims.sh

# Succeeds if the laws hold, and their situations occur. Arguments: number of seeds, laws or their files.
laws_hold() { python3 -B tests/drawn/check_laws.py "$program" "$folder" 1 "$@"; }

holds "a name has the same value in objectives, checks, JSON, CSV, stores and charts" laws_hold 24 name_has_one_value
if at_full_speed; then
    holds "the length of a run and unrelated changes hide no outage, and the outages agree with the trace" \
        laws_hold "$(few_or_all 30 140)" run_length outage_harms recomputed_outages
    holds "a harmless fault excuses no term churn, and one that deposes the leader causes none" \
        laws_hold "$(few_or_all 6 114)" term_churn
fi
