# Tests the cases whose right answers are written down: those of tests/known-bugs are wrong, and those of tests/right-answers right.
. tests/cli/lib/claims.sh

python3 -B tests/drawn/known_bugs.py "$program" || echo "not ok all cases can be read"
holds "every exception of a law quotes words that the manual has" python3 -B tests/drawn/manual_quotes.py
holds "the laws' generator draws every action, both transports, several clients, windows and objectives" \
    python3 -B tests/drawn/every_action.py "$program" 140
