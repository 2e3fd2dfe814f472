#include "sim/cluster/world/until.h"
#include "sim/cluster/faults.h"
#include "sim/cluster/world/roll.h"

static void end_run_unless_extended(struct world *world)
{
    if (!world->extended)
        world->until_met = world->stream.stopped = true;
}

/* Returns true if every timeline entry has begun, and an entry with an "each:" target has begun on
 * all its nodes. Ignores the random faults of the scenario's `chaos` list, and entries with an
 * effect in `except`. */
static bool has_whole_timeline_begun(const struct world *world, uint64_t except)
{
    const struct scenario *scenario = world->state.scenario;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        if (!item->chaos && !action_does(item->action, except) &&
            world->item_turns[i] < max_u64(item->turns, 1))
            return false;
    }
    return true;
}

/* Ends the run when the cluster regains a working leader, but only once the timeline's last fault
 * has begun. An earlier outage is not the failover that the scenario is about. If that result is
 * not final, observe/run/settle.c gives the run extra time. */
static void end_run_after_failover(void *state, const struct cluster_state *cluster,
                                   const struct record *record)
{
    struct world *world = state;
    (void)cluster;
    if (!record->node)
        return;
    if (world->until.served && has_whole_timeline_begun(world, EFFECT(HEALS)))
        end_run_unless_extended(world);
    world->until.served = true;
}

/* Restarts the timer that ends a run with "until": "recovered". Called at each action and each
 * change of the working leader. */
static void restart_recovery_wait(void *state, const struct cluster_state *cluster,
                                  const struct record *record)
{
    struct world *world = state;
    const struct scenario *scenario = cluster->scenario;
    if (record->kind == RECORD_SERVING)
        world->until.served = record->node != 0;
    world->until.at_ns = cluster->now_ns + scenario->recovered_ns;
    for (uint32_t i = 0; i < scenario->window_count; i++)
        world->until.at_ns = max_u64(world->until.at_ns, scenario->windows[i].to_ns);
    if (world->until.served)
        queue_push(&world->queue, world->until.at_ns, (struct event){.kind = EVENT_UNTIL});
}

void until_begin(struct world *world)
{
    const struct scenario *scenario = world->state.scenario;
    world->until = (struct until){0};
    if (scenario->until_failover)
        cluster_subscribe(&world->state, KINDS(RECORD_SERVING),
                          (struct subscription){.observe = end_run_after_failover, .state = world});
    /* Wait for recovery only if the scenario has actions. Do not wait if it has a `chaos` list,
     * whose random faults never stop. */
    bool ends = scenario->recovered_ns > 0 && scenario->item_count > 0;
    for (uint32_t i = 0; ends && i < scenario->item_count; i++)
        ends = !scenario->items[i].chaos;
    if (ends)
        cluster_subscribe(
            &world->state,
            KINDS(RECORD_SERVING, RECORD_ACTION_BEGIN, RECORD_ACTION_END, RECORD_ACTION_SKIPPED),
            (struct subscription){.observe = restart_recovery_wait, .state = world});
}

void until_end_run_if_recovered(struct world *world)
{
    bool recovered = world->until.served && world->state.now_ns == world->until.at_ns &&
                     has_whole_timeline_begun(world, 0) &&
                     !fault_find(&world->state, (struct fault_query){.running = true}) &&
                     !(world->state.scenario->waits_for_health && roll_awaits_recovery(world));
    if (recovered)
        end_run_unless_extended(world);
}

void until_follow_health_wait(struct world *world)
{
    const struct scenario *scenario = world->state.scenario;
    bool has_until = scenario->until.given || scenario->until_failover || scenario->recovered_ns;
    if (has_until && !scenario->duration_given && world->state.health_wait.is_overdue)
        end_run_unless_extended(world);
    if (world->until.at_ns && world->until.at_ns < world->state.now_ns) {
        world->until.at_ns = world->state.now_ns;
        until_end_run_if_recovered(world);
    }
}
