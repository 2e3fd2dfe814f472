#include "sim/cluster/actions/fields.h"
#include "sim/cluster/hindrances.h"

struct drift {
    struct targets node;
    int64_t ppm;
};

static const struct field fields[] = {
    NODE_FIELD(struct drift),
    {.name = "ppm",
     .kind = FIELD_INTEGER,
     .offset = offsetof(struct drift, ppm),
     .required = true,
     .low = 999999,
     .high = 99000000,
     .help = "clock drift in parts per million; a negative value makes the clock slow"},
    {0},
};

/* A node drifts as the last of the running deeds says that holds it, else as the plan says. */
static void set_drift(struct world *world, uint32_t id)
{
    int64_t ppm = world->state.scenario->nodes[id].drift_ppm;
    for (uint32_t i = world->state.deed_count; i-- > 0;) {
        const struct deed *deed = &world->state.deeds[i];
        if (deed->action->fields != fields || !deed->running || !raft_set_has(&deed->nodes, id))
            continue;
        ppm = ((const struct drift *)deed->params)->ppm;
        break;
    }
    clock_drift(world, id, ppm);
}

/* The hindrance is what the clock gains or loses in one election timeout. */
static void begin(struct world *world, struct deed *deed)
{
    const struct drift *drift = deed->params;
    uint64_t ppm = (uint64_t)(drift->ppm < 0 ? -drift->ppm : drift->ppm);
    enum hindrance_kind kind = drift->ppm < 0 ? HINDRANCE_SLOW_CLOCK : HINDRANCE_FAST_CLOCK;
    hindrance_throughout(&world->state, (struct hindrance_place){.fault = deed, .kind = kind},
                         world->state.shortest_timeout_ns / 1000000 * ppm);
    deed_each(world, deed, set_drift);
}

static void end(struct world *world, struct deed *deed)
{
    deed_each(world, deed, set_drift);
}

static bool has_zero_size(const struct scenario *scenario, const struct deed *deed)
{
    const struct drift *drift = deed->params;
    for (uint32_t id = 0; (id = raft_set_next(&deed->hit, id));)
        if (drift->ppm != scenario->nodes[id].drift_ppm)
            return false;
    return true;
}

const struct action action_clock_drift = {
    .name = "clock-drift",
    .help = "the node's clock runs fast or slow",
    .example = "{\"node\": \"follower\", \"ppm\": 500000, \"for\": \"5s\"}",
    .ends_by = "restoring the clock's original drift",
    .effects = EFFECT(CHANGES_CLOCK),
    .cause = CAUSE_CLOCK,
    .traits = ACTION_BACKGROUND,
    .no_effect = NO_EFFECT_ALREADY_DOWN,
    .fields = fields,
    .params_size = sizeof(struct drift),
    .has_zero_size = has_zero_size,
    .acts = hits_running_node,
    .begin = begin,
    .end = end,
};
