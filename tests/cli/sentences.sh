# The sentences of explain about random runs, held against the traces of those runs.
. tests/cli/lib/claims.sh

# Sentences that no claim can judge are not checked. Lower this number when claims are added.
unclaimed=216
holds "the sentences about random runs are true, and no more than $unclaimed of them are unchecked" \
    python3 -B tests/sentences/check.py "$program" "$folder" 1 45 "$unclaimed"

unclaimed=21
holds "so are those about partition outages, with faults on clients' links and on single kinds of message" \
    python3 -B tests/sentences/check.py --partitions "$program" "$folder" 1 11 "$unclaimed"
