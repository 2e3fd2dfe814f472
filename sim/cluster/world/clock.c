#include "sim/cluster/world/clock.h"

enum { MILLION = 1000000, BURST_MAX = 150000 };

void clock_open(struct world *world, struct node *node)
{
    const struct node_plan *plan = &world->state.scenario->nodes[node->state.id];
    must(plan->clock_offset_ns > -(int64_t)CLOCK_EPOCH_NS);
    node->state.clock = (struct clock){
        .base_own_ns = CLOCK_EPOCH_NS + (uint64_t)plan->clock_offset_ns,
        .ppm = plan->drift_ppm,
    };
}

/* a * factor / divisor, at most NS_MAX, where both are at most 10^8. */
static uint64_t scale(uint64_t a, uint64_t factor, uint64_t divisor)
{
    if (a / divisor >= NS_MAX / factor)
        return NS_MAX;
    return a / divisor * factor + a % divisor * factor / divisor;
}

uint64_t clock_drifted(const struct world *world, const struct clock *clock)
{
    uint64_t passed = world->state.now_ns - clock->base_ns;
    return clock->base_own_ns + scale(passed, (uint64_t)(MILLION + clock->ppm), MILLION);
}

uint64_t clock_when(const struct world *world, const struct node *node, uint64_t own_ns)
{
    const struct clock *clock = &node->state.clock;
    if (own_ns <= clock->base_own_ns || own_ns <= clock->highest_own_ns)
        return world->state.now_ns;
    uint64_t wait = own_ns - clock->base_own_ns;
    if (wait >= NS_MAX)
        return NS_MAX;
    if (clock->ppm != 0) {
        uint64_t factor = (uint64_t)(MILLION + clock->ppm);
        wait = scale(wait, MILLION, factor);
        if (wait == NS_MAX)
            return NS_MAX;
        while (scale(wait, factor, MILLION) < own_ns - clock->base_own_ns)
            wait++;
    }
    uint64_t at_ns = clock->base_ns + wait;
    return at_ns < world->state.now_ns ? world->state.now_ns : at_ns < NS_MAX ? at_ns : NS_MAX;
}

uint64_t clock_phase(uint64_t phase_ns, uint64_t tick_ns)
{
    return (CLOCK_EPOCH_NS + phase_ns) % tick_ns;
}

static void rebase(struct world *world, struct node *node)
{
    node->state.clock.base_own_ns = clock_drifted(world, &node->state.clock);
    node->state.clock.base_ns = world->state.now_ns;
}

uint64_t clock_missed_ticks(struct world *world, struct node *node, uint64_t own_ns)
{
    uint64_t tick_ns = node->state.options.tick_ns, phase = node->tick_phase_ns;
    uint64_t kept = node->burst ? BURST_MAX : 1;
    if (tick_ns == 0)
        return 0;
    uint64_t fallen = (clock_own(world, node) - phase) / tick_ns - (own_ns - phase) / tick_ns;
    return fallen > kept ? fallen - kept : 0;
}

void clock_skip_ticks(struct world *world, struct node *node, uint64_t own_ns)
{
    uint64_t missed = clock_missed_ticks(world, node, own_ns);
    if (missed == 0)
        return;
    rebase(world, node);
    node->state.clock.base_own_ns -= missed * node->state.options.tick_ns;
    node->state.clock.skipped_ns += missed * node->state.options.tick_ns;
    node->state.clock.highest_own_ns = own_ns;
}

/* To be called when the clock was changed. */
static void note_standstill(struct world *world, struct node *node)
{
    struct clock *clock = &node->state.clock;
    if (clock->highest_own_ns > clock->base_own_ns)
        clock->stands_until_ns = clock_when(world, node, clock->highest_own_ns + 1);
    else
        clock->stands_until_ns = min_u64(clock->stands_until_ns, world->state.now_ns);
}

/* Never below 0, where a clock set back stands still all the same, and forward to NS_MAX at most.
 */
static uint64_t jumped(uint64_t own_ns, int64_t by_ns)
{
    uint64_t far_ns = by_ns < 0 ? -(uint64_t)by_ns : (uint64_t)by_ns;
    if (by_ns < 0)
        return own_ns > far_ns ? own_ns - far_ns : 0;
    uint64_t most_ns = own_ns < NS_MAX ? NS_MAX - own_ns : 0;
    return own_ns + (far_ns < most_ns ? far_ns : most_ns);
}

/* A ticker that skips missed ticks skips those that the clock jumped over. */
void clock_jump(struct world *world, uint32_t id, int64_t by_ns)
{
    struct node *node = &world->nodes[id];
    if (node->state.host.monotonic)
        return;
    uint64_t before_ns = clock_own(world, node);
    rebase(world, node);
    node->state.clock.base_own_ns = jumped(node->state.clock.base_own_ns, by_ns);
    clock_own(world, node);
    if (node->state.running && node->state.holds == 0)
        clock_skip_ticks(world, node, before_ns);
    note_standstill(world, node);
    node_rearm(world, id);
}

void clock_drift(struct world *world, uint32_t id, int64_t ppm)
{
    struct node *node = &world->nodes[id];
    must(ppm > -MILLION);
    clock_own(world, node);
    rebase(world, node);
    node->state.clock.ppm = ppm;
    note_standstill(world, node);
    node_rearm(world, id);
}

void clock_restart(struct world *world, struct node *node)
{
    struct clock *clock = &node->state.clock;
    if (clock->stands_until_ns <= world->state.now_ns)
        return;
    clock->base_own_ns = clock->highest_own_ns;
    clock->base_ns = clock->stands_until_ns = world->state.now_ns;
}
