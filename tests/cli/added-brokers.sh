# Tests that `compare` does not report a regression just because added brokers change where partitions are placed.
. tests/cli/lib/claims.sh

for count in 6 9; do
    "$program" new --preset kraft --brokers "$count" --zones 3 |
        jq '.duration = "28s" | .topics[0].partitions = 6' >"$folder/$count.json"
done
expect "more brokers pass, although the crashed one leads more partitions" 0 \
    "$program" compare "$folder/6.json" --with "$folder/9.json" --strict --runs 24 --tolerance 20%
