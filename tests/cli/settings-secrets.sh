# Tests that no output contains a password from a settings file.
. tests/cli/lib/claims.sh

holds "no command prints or stores a password, wherever a random settings file has it" \
    python3 -B tests/drawn/secrets_law.py "$program" "$folder" 0 "$(few_or_all 23 319)"
