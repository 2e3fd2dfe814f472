# Tests that every sentence of explain's default text about random Kafka runs is true, by checking it against the trace.
. tests/cli/lib/claims.sh

seeds=3
! beyond_sample || seeds=$(few_or_all 9 250)
holds "the verdict, the timeline, the cause and the advice agree with the runs, and no sentence is unchecked" \
    python3 -B tests/sentences/topics.py "$program" "$folder" 1 "$seeds"
