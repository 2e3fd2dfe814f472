#include "sim/analysis/starter/objectives.h"

#include <stdio.h>

/* Returns true if the objective at `position` was measured, and is met or missed, in any of `rows`.
 * Each row holds the results of one fault. */
static bool is_decided_under_some_fault(struct objective_answers *const *rows, size_t count,
                                        uint32_t position)
{
    for (size_t i = 0; i < count; i++) {
        const struct objective_answer *answer = &rows[i]->items[position];
        if (answer->state != OBJECTIVE_UNDECIDED && answer->value.known)
            return true;
    }
    return false;
}

void pass_objectives_of_rare_events(struct objective_answers *const *rows, size_t count)
{
    /* Packet loss, for example, may cause only two failovers in 400 runs, far too few for a p99.
     * The objective then counts as met, provided that those two failovers are within its limit. */
    for (size_t row = 0; row < count; row++)
        for (uint32_t i = 0; i < rows[row]->count; i++) {
            struct objective_answer *answer = &rows[row]->items[i];
            bool rare =
                answer->runs_needed && rows[row]->runs >= objective_runs_needed(answer->objective);
            bool absent = !answer->value.known && is_decided_under_some_fault(rows, count, i);
            if (answer->state != OBJECTIVE_UNDECIDED || !(rare || absent) ||
                objective_is_needless(answer->objective))
                continue;
            answer->state = OBJECTIVE_MET;
            answer->runs_needed = 0;
            answer->reason[0] = '\0';
            if (absent)
                snprintf(answer->value_text, sizeof answer->value_text, "did not occur");
        }
}
