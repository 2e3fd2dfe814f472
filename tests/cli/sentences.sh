# Tests that explain's sentences about random Raft runs are true, by checking them against the runs' traces.
. tests/cli/lib/claims.sh

# Raise the share and lower the count when you add checks. The count is of sentences in JSON, which has the wording of -v.
least_percent=80
seeds=5
! beyond_sample || seeds=$(few_or_all 11 60)
max_unchecked=$((4 * seeds))
holds "the sentences about random runs are true, and at least $least_percent % of those in the default text are checked" \
    python3 -B tests/sentences/check.py "$program" "$folder" 1 "$seeds" "$least_percent" "$max_unchecked"
