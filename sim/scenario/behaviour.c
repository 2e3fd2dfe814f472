#include "sim/scenario/behaviour.h"

#include <string.h>

#include "sim/scenario/scenario.h"
#include "sim/scenario/system_rows.h"

static const struct {
    const char *name;
    /* The phrase for a preset that does not state the behaviour. It is NULL for failure detection,
     * because every preset has a source for its election timeout. */
    const char *unstated;
} behaviours[BEHAVIOURS] = {
    [BEHAVIOUR_DISK] = {"disk", "the preset has no source for what a slow disk write blocks"},
    [BEHAVIOUR_HANDOVER] = {"handover", "the preset has no source for what a stopping leader does"},
    [BEHAVIOUR_DETECTS_CRASH] = {"detects-crash", NULL},
    [BEHAVIOUR_DETECTS_SILENCE] = {"detects-silence", NULL},
    [BEHAVIOUR_DURABILITY] = {"durability", "the preset has no source for when writes are synced"},
};

/* A behaviour that does not follow from the preset's HOST and SETTING rows. These rows override
 * those, and are never inherited. Each has either `source` or `unknown`. */
static const struct behaviour_row {
    const char *systems;
    enum behaviour behaviour;
    const char *source;  /* why the simulation's default is right, and where that was read */
    const char *unknown; /* a phrase that says why the preset does not cover the behaviour */
} rows[] = {
#define BEHAVIOUR(whose, id, ...) {.systems = whose, .behaviour = BEHAVIOUR_##id, __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

/* The most time that the preset's GAP adds after a leader fails. */
static const struct gap_delay {
    const char *systems;
    uint32_t seconds;
    /* The election itself takes longer, but only if a node is silent. Otherwise the delay follows
     * every election, and only clients notice it. */
    bool is_in_silent_failover;
} gap_delays[] = {
#define GAP_DELAY(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

const char *behaviour_name(enum behaviour behaviour)
{
    return behaviours[behaviour].name;
}

/* Returns the behaviours that a Raft option decides, a bit each. */
static uint32_t behaviours_of_option(const char *key)
{
    if (strcmp(key, "sync_blocks") == 0 || strcmp(key, "leader_writes_first") == 0 ||
        strcmp(key, "async_storage") == 0)
        return 1u << BEHAVIOUR_DISK;
    return strcmp(key, "stop_hands_over") == 0 ? 1u << BEHAVIOUR_HANDOVER : 0;
}

/* ---- presets ---- */

static const struct behaviour_row *find_row(const char *preset, enum behaviour behaviour)
{
    for (size_t i = 0; i < countof(rows); i++)
        if (rows[i].behaviour == behaviour && preset_is_of(rows[i].systems, preset))
            return &rows[i];
    return NULL;
}

/* Returns the behaviours that the preset's HOST and SETTING rows state, a bit each. */
static uint32_t stated_behaviours(const char *preset)
{
    uint32_t stated = 0;
    for (const struct preset_host *row = NULL; (row = preset_host_next(preset, row));)
        stated |= behaviours_of_option(row->option);
    /* A row on what waits for the sync of an entry also shows that entries are synced. */
    if (stated & 1u << BEHAVIOUR_DISK)
        stated |= 1u << BEHAVIOUR_DURABILITY;
    /* A setting such as leave_on_terminate was read together with its default. */
    if (recommended_setting_for(preset, LEAVES))
        stated |= 1u << BEHAVIOUR_HANDOVER;
    return stated;
}

const char *preset_why_unknown(const char *preset, enum behaviour behaviour)
{
    const struct preset *found = preset ? preset_find(preset) : NULL;
    if (!found)
        return NULL;
    const struct behaviour_row *row = find_row(found->name, behaviour);
    if (row)
        return row->unknown;
    return stated_behaviours(found->name) & 1u << behaviour ? NULL : behaviours[behaviour].unstated;
}

const char *preset_why_waits_unknown(const char *preset)
{
    const struct preset *found = preset ? preset_find(preset) : NULL;
    const struct preset_gap *gap = found ? preset_gap_of(found->name) : NULL;
    return gap ? gap->why_waits_unknown : NULL;
}

struct missing_delays preset_missing_delays(const char *preset, bool has_silent_node)
{
    const struct preset *found = preset ? preset_find(preset) : NULL;
    for (size_t i = 0; found && i < countof(gap_delays); i++) {
        const struct gap_delay *row = &gap_delays[i];
        uint64_t delay_ns = row->seconds * NS_PER_S;
        if (preset_is_of(row->systems, found->name) &&
            (has_silent_node || !row->is_in_silent_failover))
            return (struct missing_delays){row->is_in_silent_failover ? delay_ns : 0, delay_ns};
    }
    return (struct missing_delays){0};
}

const char *preset_source_of_default(const char *preset, enum behaviour behaviour)
{
    const struct behaviour_row *row = find_row(preset, behaviour);
    return row ? row->source : NULL;
}

/* ---- scenarios ---- */

static bool is_set_explicitly(const struct host_options *host, enum behaviour behaviour)
{
    for (size_t i = 0; i < option_count(); i++)
        if (option_is_explicit(host, i) &&
            behaviours_of_option(option_at(i)->name) & 1u << behaviour)
            return true;
    return false;
}

const char *scenario_why_unknown(const struct scenario *scenario, enum behaviour behaviour)
{
    if (behaviour == BEHAVIOUR_DISK && scenario->elector && !scenario->elector->epochs)
        return "brokers without sessions have no simulated data disk";
    if (behaviour == BEHAVIOUR_DISK && scenario->fsync_blocks_given)
        return NULL;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct node_plan *node = &scenario->nodes[id];
        if (!node->backend.context && !is_set_explicitly(&node->host, behaviour))
            return preset_why_unknown(scenario->preset, behaviour);
    }
    return NULL;
}

static bool is_switched_on(const struct item *item, const char *name)
{
    const bool *value = item_param(item, name, FIELD_BOOL);
    return value && *value;
}

/* Returns the behaviours that decide the outcome of a fault, a bit each. */
static uint32_t behaviours_of_fault(const struct item *item)
{
    const struct action *action = item->action;
    if (action_does(action, EFFECTS_DELAYING_WRITES))
        return item_param_is_given(item, "blocks") ? 0 : 1u << BEHAVIOUR_DISK;
    if (action_does(action, EFFECT(SHUTS_DOWN)))
        return 1u << BEHAVIOUR_HANDOVER;
    if (is_switched_on(item, "power"))
        return 1u << BEHAVIOUR_DETECTS_SILENCE | 1u << BEHAVIOUR_DURABILITY;
    if (action_does(action, EFFECTS_ENDING_PROCESS | EFFECT(RESETS)) ||
        is_switched_on(item, "reset"))
        return 1u << BEHAVIOUR_DETECTS_CRASH;
    if (action_does(action, EFFECT(PAUSES) | EFFECT(LOSES_PACKETS) | EFFECTS_SEPARATING |
                                EFFECTS_ON_SOME_LINKS))
        return 1u << BEHAVIOUR_DETECTS_SILENCE;
    return 0;
}

bool scenario_depends_on(const struct scenario *scenario, enum behaviour behaviour)
{
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (behaviours_of_fault(&scenario->items[i]) & 1u << behaviour)
            return true;
    return false;
}
