#include "sim/cluster/world/database.h"

#include "sim/backends/ability.h"
#include "sim/cluster/world/disk.h"
#include "sim/cluster/world/node.h"
#include "sim/cluster/world/plan.h"

enum { COMMIT_SYNCS = 2 };

/* These offsets separate the database's random draws from those of the log's syncs (disk.c). */
#define DATABASE_DRAWS (UINT64_C(1) << 42)
#define SELECT_DRAWS (UINT64_C(1) << 43)

void database_start(struct world *world, struct node *node)
{
    /* A slow disk never delays applying entries for real processes, users' libraries or brokers,
     * which have their own state machines. */
    const struct host_options *host = &node->state.host;
    const struct scenario *scenario = world->state.scenario;
    bool waits = host->batch_interval_ns > 0 || host->apply_syncs || host->applies_between_writes;
    bool always = host->apply_syncs && distribution_high(&scenario->fsync) > 0;
    node->state.applies_late = (always || (waits && syncs_may_be_slow(scenario))) &&
                               !world->processes && !world->state.brokers &&
                               !(node->state.backend.lacks >> ABILITY_LATE_APPLY & 1);
    node->database =
        (struct database){.timer_from_ns = world->state.now_ns, .syncs = node->database.syncs};
}

static void schedule_database_event(struct world *world, const struct node *node, uint64_t ns)
{
    queue_push(&world->queue, add_ns(world->state.now_ns, ns),
               (struct event){.kind = EVENT_DATABASE,
                              .node = node->state.id,
                              .number = node->state.incarnation});
}

/* Returns true if applying the entries up to `to` writes to the database. A new leader's empty
 * entry does not. */
static bool entries_change_database(const struct node *node, uint64_t to)
{
    for (uint64_t index = to; index > node->state.applied; index--)
        if (index < node->state.view->first || node_entry(&node->state, index).id != 0)
            return true;
    return false;
}

/* Draws the duration of a database sync from the scenario's fsync distribution. To find rare
 * elections, an analysis may bias that distribution toward slow syncs (importance sampling,
 * fsync->hook). The bias is left out here: a database sync delays no heartbeat, so it causes no
 * election. */
static uint64_t draw_sync_ns(struct world *world, const struct node *node, uint32_t sync)
{
    const struct distribution *fsync = &world->state.scenario->fsync;
    uint64_t number = DATABASE_DRAWS + sync;
    uint64_t bits = chance_draw(rng_key(world->seed, RNG_DISK, node->state.id, 0), number);
    uint64_t usual_ns =
        distribution_sample(fsync->hook ? distribution_unhooked(fsync) : fsync, bits);
    return plan_write_ns(world, node->state.id, number, usual_ns);
}

/* Starts a commit of two disk syncs, and schedules the end of the first. The commit completes at
 * once if it is fast enough, or if the disk only pretends to sync. */
static void begin_database_commit(struct world *world, struct node *node)
{
    struct database *database = &node->database;
    uint64_t first_ns = draw_sync_ns(world, node, database->syncs++);
    uint64_t both_ns = add_ns(first_ns, draw_sync_ns(world, node, database->syncs));
    uint64_t instant_ns = node->state.host.apply_syncs ? 0 : FAST_COMMIT_NS;
    database->dirty = false;
    if (node->state.disk.lies > 0 || (node->state.disk.stalls == 0 && both_ns <= instant_ns)) {
        database->syncs++;
        return;
    }
    database->syncs_left = COMMIT_SYNCS;
    schedule_database_event(world, node, first_ns);
}

/* Returns true if the leader's main loop is busy with a slow log write, so that it cannot hand
 * committed entries to the state machine. If the write begins at this very instant, chance decides
 * whether the write or the entries go first, as in Go's select. */
static bool is_leader_loop_writing(const struct world *world, const struct node *node)
{
    const struct disk *disk = &node->state.disk;
    /* A write of several syncs is fast if it takes at most FAST_COMMIT_NS in all. While more syncs
     * are to follow, the write may have used only a fraction of that time. */
    uint64_t fast_ns = FAST_COMMIT_NS / (disk->syncs_left + 1U);
    if (!node->state.host.applies_between_writes || node->state.role != RAFT_LEADER ||
        disk->batch == 0 || (disk->stalls == 0 && disk->due_ns - disk->began_ns <= fast_ns))
        return false;
    uint64_t key = rng_key(world->seed, RNG_DISK, node->state.id, 0);
    return disk->began_ns < world->state.now_ns || chance_draw(key, SELECT_DRAWS + disk->sync) & 1;
}

/* Stores the entries up to `index` in a database transaction before they are applied. Returns the
 * last index that may be applied now, or 0 while the transaction is still being synced. */
static uint64_t commit_before_apply(struct world *world, struct node *node, uint64_t index)
{
    struct database *database = &node->database;
    if (database->stored_to > node->state.applied)
        return database->stored_to;
    if (entries_change_database(node, index))
        begin_database_commit(world, node);
    database->stored_to = index;
    return database_is_committing(node) ? 0 : index;
}

uint64_t database_offer_entries(struct world *world, struct node *node, uint64_t index)
{
    struct database *database = &node->database;
    uint64_t interval_ns = node->state.host.batch_interval_ns;
    database->apply_to = max_u64(database->apply_to, index);
    if (is_leader_loop_writing(world, node)) {
        node->apply_later = max_u64(node->apply_later, index);
        index = min_u64(index, database->released_to);
    }
    database->released_to = max_u64(database->released_to, index);
    if (database_is_committing(node) || index <= node->state.applied)
        return 0;
    if (node->state.host.apply_syncs)
        return commit_before_apply(world, node, index);
    if (interval_ns > 0 && !database->dirty && entries_change_database(node, index)) {
        database->dirty = true;
        schedule_database_event(world, node,
                                interval_ns -
                                    (world->state.now_ns - database->timer_from_ns) % interval_ns);
    }
    return index;
}

void database_handle_event(struct world *world, struct event *event)
{
    struct node *node = &world->nodes[event->node];
    struct database *database = &node->database;
    if (!node->state.running || node->state.incarnation != event->number)
        return;
    if (node->state.holds > 0) {
        node_keep(node, event);
    } else if (!database_is_committing(node)) {
        begin_database_commit(world, node);
    } else if (disk_stalls_sync(world, node)) {
        database->overdue = true;
    } else if (--database->syncs_left > 0) {
        schedule_database_event(world, node, draw_sync_ns(world, node, database->syncs++));
    } else {
        database->timer_from_ns = world->state.now_ns;
        node_continue_apply(world, node, database->apply_to);
    }
}

void database_resume_after_stall(struct world *world, struct node *node)
{
    if (!node->database.overdue || node->state.disk.stalls > 0)
        return;
    node->database.overdue = false;
    schedule_database_event(world, node, 0);
}
