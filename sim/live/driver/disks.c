/* Delays the syncs of real nodes according to `disk.fsync` and the active actions. As in the
 * simulation, a sync's duration is drawn when it begins, and no sync ends while the disk is
 * stalled. */
#include "sim/base/rng.h"
#include "sim/cluster/world/disk.h"
#include "sim/cluster/world/plan.h"
#include "sim/live/driver/parts.h"
#include "sim/live/servers/possible.h"

/* Returns true if each sync is delayed by the scenario's `disk.fsync`. With --data, an external
 * server uses a real disk, whose own sync times apply instead. */
static bool should_add_fsync_delay(const struct live_plan *plan)
{
    return !plan->data || server_reports_steps(plan->server);
}

/* Returns true if the driver must intercept the nodes' fsync calls to delay them. Disk faults
 * always need that. The `disk.fsync` delay needs it only for external servers without --data;
 * built-in nodes add that delay themselves. */
bool must_intercept_syncs(const struct live_plan *plan, const struct scenario *scenario)
{
    return scenario_has_effect(scenario, EFFECTS_DELAYING_WRITES) ||
           (!server_reports_steps(plan->server) && !plan->data &&
            distribution_high(&scenario->fsync) > 0);
}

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

/* Blocks an intercepted sync until its drawn duration has passed. Syncs are not delayed during the
 * warm-up, when the run's clock is stopped. Nor are they delayed while a built-in node loads its
 * log, because a simulated node loads its log instantly. */
void disks_handle_sync(struct live *live, const struct lab_event *event)
{
    struct held_syncs *disk = &live->disks[event->host];
    const struct node_process *process = &live->processes[event->host];
    uint64_t now_ns = live->world->state.now_ns;
    if (process->killed)
        return;
    if (!live->zero_ns || event->host > live->world->state.node_count ||
        (process->phase == PROCESS_STARTS && server_reports_steps(live->plan.server))) {
        lab_release_sync(live->lab, event->host, event->sync);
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
            lab_release_sync(live->lab, id, disk->items[i].sync);
        } else {
            next_ns = min_u64(next_ns, disk->items[i].due_ns);
            disk->items[kept++] = disk->items[i];
        }
    }
    disk->count = kept;
    return next_ns;
}

/* Lets all nodes' delayed fsyncs finish if they are due. Returns when to call it again. */
uint64_t disks_release_due(struct live *live)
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
