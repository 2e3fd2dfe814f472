#include "sim/show/system.h"

#include <string.h>

#include "sim/scenario/system_settings.h"
#include "sim/show/notes.h"

/* Timers that a library declares are not settings of the system, so its rules do not apply. */
static bool has_own_timers(const struct node_plan *node)
{
    return node->backend.declared.heartbeat_ns > 0;
}

/* Says why the real system would not start with these options, or returns "". `node` is the node to
 * name in that sentence, or NULL to name none. */
static const char *start_problem(const struct scenario *scenario,
                                 const struct node_options *options, const char *node)
{
    struct text reason = {0};
    enum system_start start =
        system_start_verdict(scenario->preset, options, scenario->deployed_values, &reason);
    const char *why = str_take(&reason);
    if (start == SYSTEM_STARTS)
        return "";
    return str("%s would not start%s%s %s.", scenario->preset, IF(node, " on %s", node),
               start == SYSTEM_REFUSES ? ":" : " without", why);
}

/* Checks the options that a timeline entry gives a restarted node. If the real system would not
 * start with them, returns a sentence that says why. */
static const char *restart_problem(const struct scenario *scenario, const struct item *entry)
{
    const struct option_changes *changes = item_changes(entry);
    if (!changes || changes->preset || has_own_timers(&scenario->nodes[1]))
        return "";
    const struct node_options options = node_options_after(&scenario->nodes[1], changes);
    return start_problem(scenario, &options, "a restarted node");
}

const char *system_start_warning(const struct scenario *scenario)
{
    const char *problem = "";
    for (uint32_t id = 1; !*problem && id <= scenario->node_count; id++) {
        const struct node_options options = node_options_of(&scenario->nodes[id]);
        /* Do not name the first node: its options usually apply to all nodes. */
        if (!has_own_timers(&scenario->nodes[id]))
            problem = start_problem(scenario, &options, id > 1 ? scenario->nodes[id].name : NULL);
    }
    for (uint32_t i = 0; !*problem && i < scenario->item_count; i++)
        problem = restart_problem(scenario, &scenario->items[i]);
    return problem;
}

const char *describe_system_caveat(const struct scenario *scenario)
{
    return SENTENCES(system_start_warning(scenario), idle_leader_warning(scenario),
                     notes_describe_model(scenario));
}

const char *describe_elector(const struct elector_rules *elector)
{
    /* "elector fixed" would read as if the elector never changed. */
    return strcmp(elector->name, "fixed") == 0 ? "corrected Chronik elector"
                                               : str("elector %s", str_escaped(elector->name));
}
