/* Evaluates a scenario's objective on the rate of needless elections, which replace a healthy
 * leader. */
#include <math.h>
#include <stdio.h>

#include "sim/study/needless/needless.h"
#include "sim/study/needless/quiet.h"
#include "sim/study/needless/shorter.h"

double needless_limit(const struct scenario *scenario)
{
    double limit = objectives_election_rate_limit(scenario);
    return limit > 0 ? limit / DAYS_A_MONTH : NEEDLESS_PER_DAY;
}

bool mark_rate_unknown_if_unprovable(struct needless *found, const struct scenario *scenario)
{
    if (objectives_election_rate_limit(scenario) == 0)
        return false;
    if (fault_omitted_from_estimate(scenario))
        found->obstacle = "the estimate leaves out a recurring or lasting fault";
    else if (delays_are_placeholders(scenario))
        found->obstacle = "the scenario's delays were not measured";
    else
        return false;
    found->method = NEEDLESS_UNKNOWN;
    found->bounds.high = INFINITY;
    return true;
}

void needless_evaluate_objective(struct objective_answers *answers, const struct scenario *scenario,
                                 uint32_t jobs)
{
    /* The estimate simulates the scenario, so it needs the code that the stored runs had. */
    if (objectives_election_rate_limit(scenario) == 0 || scenario->user_code != USER_CODE_AS_RUN)
        return;
    struct needless found = needless_estimate(
        &(struct needless_request){scenario, scenario->elector != NULL, needless_limit(scenario),
                                   .events = NEEDLESS_EVENTS, .seed = 1, .jobs = jobs});
    const char *reason = mark_rate_unknown_if_unprovable(&found, scenario) ? found.obstacle : NULL;
    objectives_judge_election_rate(
        answers, (struct value){needless_is_measured(&found), found.rate * DAYS_A_MONTH},
        (struct confidence){found.bounds.low * DAYS_A_MONTH, found.bounds.high * DAYS_A_MONTH},
        needless_rate_text(&found, true));
    for (uint32_t i = 0; reason && i < answers->count; i++) {
        struct objective_answer *answer = &answers->items[i];
        if (objective_is_needless(answer->objective) && answer->state == OBJECTIVE_UNDECIDED)
            snprintf(answer->reason, sizeof answer->reason, "%s", reason);
    }
}
