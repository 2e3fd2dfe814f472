/* Decides which of a scenario's actions put an objective to the test. */
#ifndef SIM_OBSERVE_RUN_DISTURBANCE_H
#define SIM_OBSERVE_RUN_DISTURBANCE_H

#include "sim/observe/run/state.h"

/* Returns true unless the action only proposes commands or ends other faults. */
static inline bool action_disturbs(const struct action *action)
{
    return !action_does(action, EFFECT(PROPOSES) | EFFECT(HEALS));
}

static inline bool scenario_is_disturbed(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (!scenario->items[i].skip && action_disturbs(scenario->items[i].action))
            return true;
    return false;
}

#endif
