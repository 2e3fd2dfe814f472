#include "sim/show/system.h"

#include <string.h>

#include "sim/scenario/system_settings.h"
#include "sim/show/notes.h"

/* Returns true if the user's settings file mentions `needed`, a setting without which the real
 * system does not start. Only the name is looked for: its value was checked when the file was
 * read. */
static bool is_in_settings_file(const struct scenario *scenario, const char *needed)
{
    struct text name = {0};
    text_bytes(&name, needed, strcspn(needed, " "));
    bool found = scenario->deployed && strstr(scenario->deployed, text_of(&name));
    text_close(&name);
    return found;
}

/* Timers that a library declares are not settings of the system, so its rules do not apply. */
static bool has_own_timers(const struct node_plan *node)
{
    return node->backend.declared.heartbeat_ns > 0;
}

/* If the real system would not start with these options, appends a sentence that says why, and
 * returns true. `node` is the node to name in that sentence, or NULL to name none. */
static bool add_start_problem(const struct scenario *scenario, const struct node_options *options,
                              const char *node, struct text *text)
{
    struct text why = {0};
    enum system_start start = system_start_verdict(scenario->preset, options, &why);
    if (start == SYSTEM_NEEDS_MORE && is_in_settings_file(scenario, text_of(&why)))
        start = SYSTEM_STARTS;
    if (start != SYSTEM_STARTS)
        text_add(text, "%s would not start%s%s%s %s.", scenario->preset, node ? " on " : "",
                 node ? node : "", start == SYSTEM_REFUSES ? ":" : " without", text_of(&why));
    text_close(&why);
    return start != SYSTEM_STARTS;
}

/* Checks the options that a timeline entry gives a restarted node. If the real system would not
 * start with them, appends a sentence that says why, and returns true. */
static bool add_restart_problem(const struct scenario *scenario, const struct item *entry,
                                struct text *text)
{
    for (const struct field *field = entry->action->fields; field && field->name; field++) {
        const void *member = (const char *)entry->params + field->offset;
        const struct option_changes *changes =
            field->kind == FIELD_OPTIONS ? *(struct option_changes *const *)member : NULL;
        struct node_options options = node_options_of(&scenario->nodes[1]);
        if (!changes || changes->preset || has_own_timers(&scenario->nodes[1]))
            continue;
        options_apply(&options, changes);
        if (add_start_problem(scenario, &options, "a restarted node", text))
            return true;
    }
    return false;
}

const char *system_start_warning(const struct scenario *scenario)
{
    struct text *text = &(struct text){0};
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        if (has_own_timers(&scenario->nodes[id]))
            continue;
        const struct node_options options = node_options_of(&scenario->nodes[id]);
        /* Do not name the first node: its options usually apply to all nodes. */
        if (add_start_problem(scenario, &options, id > 1 ? scenario->nodes[id].name : NULL, text))
            return str_take(text);
    }
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (add_restart_problem(scenario, &scenario->items[i], text))
            return str_take(text);
    return str_take(text);
}

const char *describe_system_caveat(const struct scenario *scenario)
{
    struct text *text = &(struct text){0};
    text_add(text, "%s", system_start_warning(scenario));
    notes_describe_model(scenario, text);
    return str_take(text);
}
