# Tests that the facts about a cluster depend only on what the real tools read in its files.
. tests/cli/lib/claims.sh

holds "comments, names and the split into files change no fact, and a missing size never passes" \
    python3 -B tests/drawn/facts_law.py "$program" "$folder/laws" 0 "$(few_or_all 25 389)"
