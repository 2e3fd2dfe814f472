#include "sim/show/system.h"

#include <string.h>

#include "sim/scenario/system_settings.h"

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
        if (!changes || changes->preset)
            continue;
        options_apply(&options, changes);
        if (add_start_problem(scenario, &options, "a restarted node", text))
            return true;
    }
    return false;
}

void warn_if_system_would_not_start(const struct scenario *scenario, struct text *text)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct node_options options = node_options_of(&scenario->nodes[id]);
        /* Do not name the first node: its options usually apply to all nodes. */
        if (add_start_problem(scenario, &options, id > 1 ? scenario->nodes[id].name : NULL, text))
            return;
    }
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (add_restart_problem(scenario, &scenario->items[i], text))
            return;
}

/* Returns true if the scenario has a rolling restart of brokers that start instantly. */
static bool has_instant_rolling_restart(const struct scenario *scenario)
{
    uint32_t restarts = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++)
        restarts += !scenario->items[i].chaos && scenario->items[i].for_given &&
                    action_does(scenario->items[i].action, EFFECT(SHUTS_DOWN));
    return restarts > 1 && scenario->layout.topic_count && !distribution_high(&scenario->startup);
}

/* Appends the sentence, after a space if `text` has grown beyond the length `before`. */
static void add_sentence(struct text *text, size_t before, const char *sentence)
{
    text_add(text, "%s%s", text->count > before ? " " : "", sentence);
}

/* Appends warnings about what the preset does not simulate, and about rolling restarts of brokers
 * that start instantly. `before` is the length of `text` before any warning was added. */
static void add_model_limitations(const struct scenario *scenario, size_t before, struct text *text)
{
    const char *gap = scenario->preset ? preset_gap(scenario->preset) : NULL;
    if (gap)
        add_sentence(text, before, gap);
    if (has_instant_rolling_restart(scenario))
        add_sentence(text, before,
                     "Brokers start instantly in this scenario. Real brokers take seconds, and a "
                     "rolling restart that does not wait for them stalls producers. Set "
                     "cluster.startup to simulate that.");
}

void warn_of_unsimulated_behaviour(const struct scenario *scenario, struct text *text)
{
    add_model_limitations(scenario, text->count, text);
}

void warn_of_real_system_differences(const struct scenario *scenario, struct text *text)
{
    size_t before = text->count;
    warn_if_system_would_not_start(scenario, text);
    add_model_limitations(scenario, before, text);
}
