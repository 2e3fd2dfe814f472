#include "sim/study/table/worst.h"

#include "sim/study/sweep/page.h"

bool objective_singles_out_run(const struct objective_answer *answer)
{
    bool all_zero =
        answer->state == OBJECTIVE_MET && answer->value.known && answer->value.number == 0;
    return answer->has_seed && !all_zero;
}

/* Of the runs that failed any check, returns the one with the longest outage. */
static uint64_t worst_failed_seed(const struct sweep *sweep, struct most_harmed worst)
{
    for (const struct failure_group *group = sweep->groups;
         group < sweep->groups + sweep->group_count; group++)
        if (group->verdict == VERDICT_EXPECTATION && group->harm == HARM_COUNT &&
            group->worst.amount > worst.amount)
            worst = group->worst;
    return worst.seed;
}

struct chosen_run worst_run_of(const struct sweep *sweep)
{
    const struct sweep_grounds grounds = sweep_grounds(sweep);
    bool is_tie = grounds.objective && !objective_singles_out_run(grounds.objective);
    uint64_t seed;
    if (grounds.group && grounds.group->verdict == VERDICT_EXPECTATION &&
        grounds.harm == HARM_COUNT)
        return (struct chosen_run){worst_failed_seed(sweep, grounds.group->worst),
                                   "worst failed run"};
    if (!is_tie && sweep_deciding_seed(sweep, &seed))
        return (struct chosen_run){seed, grounds.group && grounds.harm == HARM_COUNT ? "failed run"
                                                                                     : "worst run"};
    if (sweep->worst_count)
        return (struct chosen_run){sweep->worst[0].seed, "longest outage"};
    return (struct chosen_run){sweep->range.first, NULL};
}
