/* Delays the fsync calls (syncs) of real nodes according to `disk.fsync` and the active faults. As
 * in the simulation, a sync's duration is drawn when it begins, and no sync ends while the disk is
 * stalled. */
#include "sim/base/rng.h"
#include "sim/cluster/world/disk.h"
#include "sim/cluster/world/plan.h"
#include "sim/live/driver/parts.h"
#include "sim/live/servers/possible.h"

/* Returns true if each sync is delayed by the scenario's `disk.fsync`. The exception is a server
 * such as etcd whose files the user put on a real disk (--data): that disk's own sync times
 * apply. */
static bool should_add_fsync_delay(const struct live_plan *plan)
{
    return !plan->data || server_reports_steps(plan->server);
}

bool must_intercept_syncs(const struct live_plan *plan, const struct scenario *scenario)
{
    /* Disk faults always need interception. The `disk.fsync` delay needs it only for a server such
     * as etcd whose files are in memory, not on a real disk (--data). Built-in nodes add that delay
     * themselves. */
    return scenario_has_action_with_effect(scenario, EFFECTS_DELAYING_WRITES) ||
           (!server_reports_steps(plan->server) && !plan->data &&
            distribution_high(&scenario->fsync) > 0);
}

/* Draws the duration of the node's next fsync, including the effect of disk faults, and counts that
 * fsync. */
static uint64_t draw_sync_ns(struct live *live, uint32_t id)
{
    struct world *world = live->world;
    uint64_t number = live->disks[id].syncs++;
    uint64_t bits = chance_draw(rng_key(world->seed, RNG_DISK, id, 0), number);
    uint64_t usual_ns = should_add_fsync_delay(&live->plan)
                            ? distribution_sample(&world->state.scenario->fsync, bits)
                            : 0;
    return plan_write_ns(world, id, number, usual_ns);
}

/* Blocks an intercepted sync until its drawn duration has passed. Syncs are not delayed before time
 * 0, while the processes start up and the run's clock is stopped. Nor are they delayed while a
 * built-in node loads its log, because a simulated node loads its log instantly. */
void disks_handle_sync(struct live *live, const struct lab_event *event)
{
    struct held_syncs *disk = &live->disks[event->host];
    const struct node_process *process = &live->processes[event->host];
    uint64_t now_ns = live->world->state.now_ns;
    if (process->killed)
        return;
    if (!live->zero_ns || event->host > live->world->state.node_count ||
        (process->phase == PROCESS_STARTS && server_reports_steps(live->plan.server))) {
        lab_resume_fsync(live->lab, event->host, event->sync);
        return;
    }
    disk->items = make_room(disk->items, &disk->room, disk->count + 1, sizeof *disk->items);
    disk->items[disk->count++] =
        (struct held_sync){.sync = event->sync,
                           .began_ns = now_ns,
                           .due_ns = now_ns + draw_sync_ns(live, event->host)};
}

/* Releases the node's syncs that are due, and keeps the others in order. Returns when the next one
 * is due. */
static uint64_t release_due_syncs(struct live *live, uint32_t id)
{
    struct held_syncs *disk = &live->disks[id];
    uint64_t next_ns = NS_MAX;
    size_t kept = 0;
    for (size_t i = 0; i < disk->count; i++) {
        if (disk->items[i].due_ns <= live->world->state.now_ns) {
            lab_resume_fsync(live->lab, id, disk->items[i].sync);
        } else {
            next_ns = min_u64(next_ns, disk->items[i].due_ns);
            disk->items[kept++] = disk->items[i];
        }
    }
    disk->count = kept;
    return next_ns;
}

uint64_t disks_update_delayed_syncs(struct live *live)
{
    struct world *world = live->world;
    uint64_t next_ns = NS_MAX;
    for (uint32_t id = 1; id <= world->state.node_count; id++) {
        struct held_syncs *disk = &live->disks[id];
        struct node *node = &world->nodes[id];
        if (live->processes[id].killed || live->processes[id].phase == PROCESS_NONE)
            disk->count = 0;
        if (node->state.disk.stalls == 0)
            next_ns = min_u64(next_ns, release_due_syncs(live, id));
        bool waits = disk->count > 0 && node->state.running;
        next_ns =
            min_u64(next_ns, disk_waits(world, node, waits ? disk->items[0].began_ns : NS_MAX));
    }
    return next_ns;
}
