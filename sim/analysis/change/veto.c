#include "sim/analysis/change/veto.h"

#include <math.h>

#include "sim/analysis/batch/shorter.h"

/* A timeout that is too short for the scenario's own delays makes failovers faster, and costs
 * elections that are too rare for these runs. */
void veto_weigh(struct change_verdict *verdict, const struct scenario *const plans[2])
{
    bool faster = verdict->worth == WORTH_BETTER; /* the side */
    if ((verdict->worth != WORTH_BETTER && verdict->worth != WORTH_WORSE) ||
        verdict->harms.verdict == verdict->worth || !verdict->decider->tolerance.title ||
        isinf(faster ? verdict->decider->gain : verdict->decider->loss))
        return;
    if (shortens_timeouts(plans[!faster], plans[faster]) &&
        timeouts_are_too_short(plans[faster], &verdict->too_short))
        verdict->worth = WORTH_MIXED;
}

void veto_judge(struct change_verdict *verdict, const struct scenario *before,
                const struct scenario *after)
{
    if (!shorter_is_vetoed(before, after, &verdict->veto) && verdict->of_criteria == WORTH_BETTER)
        text_add(&verdict->veto, "%s", text_of(&verdict->too_short));
}

enum verdict veto_gate(const struct change_verdict *verdict, enum verdict otherwise)
{
    bool only_vetoed = verdict->too_short.count && verdict->of_criteria == WORTH_BETTER &&
                       !verdict->undecided && !verdict->unexercised.count;
    return only_vetoed ? VERDICT_PASS : otherwise;
}
