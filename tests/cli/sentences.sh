# Tests that explain's sentences about random runs are true, by checking them against the runs' traces.
. tests/cli/lib/claims.sh

# At most this many sentences may match no check. Lower the number when you add checks.
max_unchecked=211
holds "the sentences about random runs are true, and no more than $max_unchecked of them are unchecked" \
    python3 -B tests/sentences/check.py "$program" "$folder" 1 45 "$max_unchecked"

max_unchecked=21
holds "so are those about partition outages, with faults on clients' links and on single kinds of message" \
    python3 -B tests/sentences/check.py --partitions "$program" "$folder" 1 11 "$max_unchecked"
