# Tests that each action makes clients wait alike on both transports, or that a note warns of the default transport.
. tests/cli/lib/claims.sh

for system in raft kafka; do
    python3 -B tests/cli/lib/both_transports.py "$program" "$system" || echo "not ok the actions of $system were compared"
done
