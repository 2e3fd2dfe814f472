#include "sim/cluster/world/disk.h"

#include <string.h>

#include "sim/backends/ability.h"
#include "sim/cluster/hindrances.h"
#include "sim/cluster/world/broker_hooks.h"
#include "sim/cluster/world/database.h"
#include "sim/cluster/world/effect.h"
#include "sim/cluster/world/host.h"
#include "sim/cluster/world/net.h"
#include "sim/cluster/world/node.h"
#include "sim/cluster/world/plan.h"
#include "sim/cluster/world/snapshot.h"

/* Draws of a crash are apart from those of writes, which count up from 0. */
#define CRASH_DRAWS (UINT64_C(1) << 40)
/* So are those of a write's second and later syncs. */
#define FURTHER_SYNCS (UINT64_C(1) << 44)

/* Brings `durable` up to date after a change of the log. */
static void describe_log(struct disk *disk)
{
    const struct raft_log *log = &disk->log;
    disk->durable.first = log->first;
    disk->durable.previous_term = log->previous_term;
    disk->durable.count = log->last + 1 - log->first;
    disk->durable.shared = log->shared;
    disk->durable.entries = log->entries;
}

static void put_entries(struct disk *disk, uint64_t from, const struct raft_entry *entries,
                        size_t count)
{
    must(from <= disk->log.last + 1);
    if (from <= disk->log.last)
        log_cut(&disk->log, from);
    log_append(&disk->log, entries, count);
    describe_log(disk);
}

static void put_members(struct disk *disk, const struct raft_members *members)
{
    if (!disk->members)
        disk->members = allocate(1, sizeof *disk->members);
    *disk->members = *members;
}

static void make_durable(struct disk *disk, const struct raft_write *write)
{
    disk->durable.ticket = write->ticket;
    disk->durable.term = write->term;
    disk->durable.vote = write->vote;
    disk->durable.commit = write->commit;
    if (write->snapshot) {
        put_members(disk, &write->snapshot->members);
        log_restore(&disk->log, write->snapshot->index, write->snapshot->term);
    }
    if (write->from != 0)
        put_entries(disk, write->from, write->entries, write->entry_count);
}

/* A write will never be durable: from where it changed the log, the disk has another than the node
 * had. */
static void lose(struct disk *disk, const struct raft_write *write)
{
    if (write->from != 0 && write->from <= disk->durable.unchanged)
        disk->durable.unchanged = write->from - 1;
}

void disk_wipe(struct disk *disk)
{
    log_restore(&disk->log, 0, 0);
    disk->durable = (struct raft_durable){.first = 1};
}

void disk_open(struct world *world, struct node *node)
{
    const struct node_plan *plan = &world->state.scenario->nodes[node->state.id];
    struct disk *disk = &node->state.disk, kept = *disk;
    *disk = (struct disk){.log = kept.log,
                          .members = kept.members,
                          .queue = kept.queue,
                          .room = kept.room,
                          .lied = kept.lied,
                          .lied_room = kept.lied_room};
    disk->blocks = plan->backend.lacks >> ABILITY_INPUT_WHILE_WRITING & 1;
    disk_wipe(disk);
    disk->durable.term = plan->first_term;
    for (uint32_t i = 0; i < plan->first_count; i++) {
        /* Id 0 is what a new leader appends of its own: the entry is the same wherever it stands
         * with the same term and index, also where a term of the plan's elects a leader again. */
        struct raft_entry entry = {.term = plan->first_terms[i], .id = 0};
        put_entries(disk, i + 1, &entry, 1);
    }
}

static void free_pending(struct pending *items, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        deallocate(items[i].entries);
        deallocate(items[i].snapshot);
    }
    deallocate(items);
}

void disk_free(struct disk *disk)
{
    free_pending(disk->queue, disk->room);
    free_pending(disk->lied, disk->lied_room);
    log_close(&disk->log);
    deallocate(disk->members);
}

static struct pending *at(const struct disk *disk, size_t position)
{
    must(position < disk->count);
    return &disk->queue[(disk->head + position) & (disk->room - 1)];
}

/* The ring grows by doubling; what wraps around moves behind the old end. */
static void grow(struct disk *disk)
{
    size_t old = disk->room;
    disk->room = old ? old * 2 : 4;
    struct pending *queue = allocate(disk->room, sizeof *queue);
    for (size_t i = 0; i < old; i++)
        queue[i] = disk->queue[(disk->head + i) & (old - 1)];
    deallocate(disk->queue);
    disk->queue = queue;
    disk->head = 0;
}

static void keep_write(struct pending *pending, const struct raft_write *write, uint64_t number)
{
    pending->entries = make_room(pending->entries, &pending->entry_room, write->entry_count,
                                 sizeof *pending->entries);
    if (write->entry_count > 0)
        memcpy(pending->entries, write->entries, write->entry_count * sizeof *write->entries);
    pending->write = *write;
    pending->write.entries = pending->entries;
    if (write->snapshot) {
        if (!pending->snapshot)
            pending->snapshot = allocate(1, sizeof *pending->snapshot);
        *pending->snapshot = *write->snapshot;
        pending->write.snapshot = pending->snapshot;
    }
    pending->number = number;
    pending->done = false;
    pending->waiting = NULL;
    pending->waiting_end = &pending->waiting;
}

static inline void enqueue(struct disk *disk, const struct raft_write *write, uint64_t number)
{
    if (disk->count == disk->room)
        grow(disk);
    disk->count++;
    keep_write(at(disk, disk->count - 1), write, number);
}

static void emit_write(struct world *world, const struct node *node, enum record_kind kind,
                       const struct raft_write *write)
{
    world_emit(world, (struct record){
                          .kind = (uint8_t)kind,
                          .node = node->state.id,
                          .peer = kind == RECORD_WRITE_LOST ? 0 : write->vote,
                          .term = write->term,
                          .index = kind == RECORD_DURABLE ? write->last_index : write->from,
                          .value = write->ticket,
                      });
}

static uint64_t sync_ns(struct world *world, const struct node *node, uint64_t number)
{
    const struct distribution *fsync = &world->state.scenario->fsync;
    uint64_t fsync_ns = fsync->a;
    if (fsync->kind != DISTRIBUTION_CONSTANT)
        fsync_ns = distribution_sample(
            fsync, chance_draw(rng_key(world->seed, RNG_DISK, node->state.id, 0), number));
    if (!(world->state.deed_count | world->state.snapshot_sync_ns))
        return fsync_ns;
    return add_ns(plan_write_ns(world, node->state.id, number, fsync_ns),
                  snapshots_extra_log_sync_ns(world, node));
}

/* What waits for a write in progress: an action may say it, or the plan's disk, or the node's host.
 */
static enum sync_blocks blocks(const struct world *world, const struct node *node)
{
    if (!node->state.running || node->state.disk.batch == 0)
        return SYNC_BLOCKS_WRITES;
    if (node->state.disk.blocks > 0)
        return SYNC_BLOCKS_NODE;
    if (node->state.disk.unblocks > 0)
        return SYNC_BLOCKS_WRITES;
    return sync_blocks_of(world->state.scenario, &node->state.host);
}

static struct hindrance_place wait_of(const struct node *node, enum heartbeats heartbeats)
{
    return (struct hindrance_place){
        .kind = HINDRANCE_WAIT, .node = node->state.id, .heartbeats = heartbeats};
}

/* Notes that these heartbeats of the node wait for the sync in progress. */
static void note_wait(struct world *world, const struct node *node, enum heartbeats heartbeats)
{
    const struct disk *disk = &node->state.disk;
    if (disk->stalls > 0)
        hindrance_begin(&world->state, wait_of(node, heartbeats));
    else if (disk->due_ns > world->state.now_ns)
        hindrance_delay(&world->state, wait_of(node, heartbeats),
                        disk->due_ns - world->state.now_ns);
}

static void end_waits(struct world *world, const struct node *node)
{
    hindrance_end(&world->state, wait_of(node, HEARTBEATS_ALL));
    hindrance_end(&world->state, wait_of(node, HEARTBEATS_OF_RAFT));
}

/* A broker sends its heartbeats from outside the loop around Raft. */
static void note_blocking(struct world *world, const struct node *node, enum sync_blocks what)
{
    if (what != SYNC_BLOCKS_WRITES)
        note_wait(world, node, what == SYNC_BLOCKS_NODE ? HEARTBEATS_ALL : HEARTBEATS_OF_RAFT);
}

static void hold_node(struct world *world, struct node *node)
{
    struct disk *disk = &node->state.disk;
    enum sync_blocks what = blocks(world, node);
    bool holds = what == SYNC_BLOCKS_NODE;
    note_blocking(world, node, what);
    if (node->state.blocked != (what == SYNC_BLOCKS_LOOP))
        host_block(world, node, !node->state.blocked);
    if (holds == disk->holds_node)
        return;
    disk->holds_node = holds;
    if (holds)
        node_hold(world, node->state.id);
    else
        node_release(world, node->state.id);
}

/* Looks at the sync in progress again when it has taken as long as the shortest election timeout.
 * Most are done before, and cost nothing here. */
static void watch_sync(struct world *world, struct node *node)
{
    struct disk *disk = &node->state.disk;
    uint64_t hangs_ns = disk->began_ns + world->state.shortest_timeout_ns;
    if (disk->batch == 0 || disk->watched || (disk->stalls == 0 && disk->due_ns <= hangs_ns))
        return;
    disk->watched = true;
    queue_push(&world->queue, max_u64(hangs_ns, world->state.now_ns),
               (struct event){.kind = EVENT_HANGS, .node = node->state.id, .number = disk->sync});
}

static void say_hung(struct world *world, struct node *node, bool hung)
{
    struct disk *disk = &node->state.disk;
    if (disk->hung == hung)
        return;
    disk->hung = hung;
    world_emit(world, (struct record){.kind = RECORD_DISK_HUNG,
                                      .node = node->state.id,
                                      .term = node->state.term,
                                      .value = hung ? world->state.now_ns - disk->began_ns : 0});
    node_review_held(world, node);
}

void disk_hangs(struct world *world, const struct event *event)
{
    struct node *node = &world->nodes[event->node];
    if (event->number == node->state.disk.sync && node->state.disk.batch > 0)
        say_hung(world, node, true);
}

/* hashicorp/raft commits to BoltDB once for a new term, twice for a vote, once to cut its log and
 * once to extend it. Each commit syncs its pages, and then the page that points to them. */
static uint64_t boltdb_syncs(const struct disk *disk, size_t first)
{
    const struct raft_write *last = &at(disk, disk->count - 1)->write;
    bool term = last->term != disk->durable.term, cuts = false, extends = false;
    bool vote = last->vote && (term || last->vote != disk->durable.vote);
    for (size_t i = first; i < disk->count; i++) {
        const struct raft_write *write = &at(disk, i)->write;
        cuts |= write->from != 0 && write->from <= disk->log.last;
        extends |= write->entry_count > 0;
    }
    return 2 * max_u64(term + 2U * vote + cuts + extends, 1);
}

/* One sync makes durable all writes issued before it began (group commit). `drawn_ns`: its time; 0:
 * not drawn yet. */
static void begin_sync(struct world *world, struct node *node, uint64_t drawn_ns)
{
    struct disk *disk = &node->state.disk;
    size_t first = 0;
    while (first < disk->count && at(disk, first)->done)
        first++;
    disk->batch = disk->count - first;
    disk->overdue = disk->watched = false;
    if (disk->batch == 0)
        return;
    disk->began_ns = world->state.now_ns;
    disk->syncs_left = node->state.host.boltdb ? (uint8_t)(boltdb_syncs(disk, first) - 1) : 0;
    disk->due_ns =
        world->state.now_ns + (drawn_ns ? drawn_ns : sync_ns(world, node, at(disk, first)->number));
    queue_push(
        &world->queue, disk->due_ns,
        (struct event){.kind = EVENT_DURABLE, .node = node->state.id, .number = ++disk->sync});
    watch_sync(world, node);
}

/* hashicorp/raft stores its new term, asks the servers that precede it in the configuration, and
 * only then stores its own vote, which takes four syncs (electSelf). */
static void ask_earlier_servers(struct world *world, struct node *node)
{
    struct disk *disk = &node->state.disk;
    if (node->state.backend.build) /* a library was promised that its messages follow its write */
        return;
    if (!node->state.options.self_vote_durable || node->state.holds > 0 || node->state.blocked ||
        node->state.host.faults)
        return;
    for (size_t i = 0; i < disk->count; i++) {
        struct pending *pending = at(disk, i);
        struct packet **link = &pending->waiting;
        while (*link) {
            struct packet *packet = *link;
            if (packet->label.kind != RAFT_MSG_VOTE || packet->label.to > node->state.id) {
                link = &packet->next;
                continue;
            }
            *link = packet->next;
            net_send(world, &packet->label, packet->body);
            packet_free(world, packet);
        }
        pending->waiting_end = link;
    }
}

/* Each further sync of a batch takes as long as the disk does when it begins. */
static void sync_again(struct world *world, struct node *node)
{
    struct disk *disk = &node->state.disk;
    if (disk->syncs_left == 4)
        ask_earlier_servers(world, node);
    uint64_t number = disk->sync + disk->syncs_left-- * FURTHER_SYNCS;
    disk->overdue = false;
    disk->due_ns = world->state.now_ns + sync_ns(world, node, number);
    queue_push(&world->queue, disk->due_ns,
               (struct event){.kind = EVENT_DURABLE, .node = node->state.id, .number = disk->sync});
    watch_sync(world, node);
    note_blocking(world, node, blocks(world, node));
}

static void end_sync(struct world *world, struct node *node)
{
    struct disk *disk = &node->state.disk;
    if (disk->syncs_left > 0) {
        sync_again(world, node);
        return;
    }
    for (size_t i = 0; i < disk->count && disk->batch > 0; i++) {
        struct pending *pending = at(disk, i);
        if (pending->done)
            continue;
        make_durable(disk, &pending->write);
        pending->done = true;
        disk->batch--;
        emit_write(world, node, RECORD_DURABLE, &pending->write);
    }
    if (node->state.blocked) { /* the loop goes on before it saves what came meanwhile */
        hold_node(world, node);
        node_persisted(world, node);
    }
    if (disk->batch == 0)
        begin_sync(world, node, 0);
    hold_node(world, node);
    say_hung(world, node, false);
    node_persisted(world, node);
}

bool disk_stalls_sync(struct world *world, const struct node *node)
{
    if (node->state.disk.stalls == 0)
        return false;
    effect_on_node(world, node->state.id, EFFECT(HANGS_WRITES));
    return true;
}

void disk_event(struct world *world, const struct event *event)
{
    struct node *node = &world->nodes[event->node];
    if (event->number != node->state.disk.sync || node->state.disk.batch == 0)
        return;
    world->state.events++;
    if (disk_stalls_sync(world, node))
        node->state.disk.overdue = true;
    else
        end_sync(world, node);
}

void disk_fail(struct world *world, struct node *node)
{
    effect_on_node(world, node->state.id, EFFECT(FAILS_WRITES));
    node->state.disk.full_down = true;
    node_take_down(world, node->state.id);
}

/* A disk that is full fails the write, and the node stops rather than go on unsafely. */
static void stop_full(struct world *world, struct node *node, const struct raft_write *write)
{
    lose(&node->state.disk, write);
    emit_write(world, node, RECORD_WRITE_LOST, write);
    disk_fail(world, node);
}

static void lie(struct disk *disk, const struct raft_write *write, uint64_t number)
{
    size_t old = disk->lied_room;
    disk->lied = make_room(disk->lied, &disk->lied_room, disk->lied_count + 1, sizeof *disk->lied);
    if (disk->lied_room > old)
        memset(disk->lied + old, 0, (disk->lied_room - old) * sizeof *disk->lied);
    keep_write(&disk->lied[disk->lied_count++], write, number);
}

bool disk_write(struct world *world, struct node *node, const struct raft_write *write)
{
    struct disk *disk = &node->state.disk;
    emit_write(world, node, RECORD_WRITE, write);
    uint64_t number = disk->writes++;
    if (disk->full > 0) {
        stop_full(world, node, write);
        return false;
    }
    if (disk->lies > 0) {
        effect_on_node(world, node->state.id, EFFECT(FAKES_DURABILITY));
        lie(disk, write, number);
        disk->durable_ticket = write->ticket;
        emit_write(world, node, RECORD_DURABLE, write);
        return true;
    }
    bool idle = disk->count == 0 && disk->stalls == 0;
    uint64_t drawn_ns = idle ? sync_ns(world, node, number) : 0;
    if (idle && drawn_ns == 0) {
        make_durable(disk, write);
        disk->durable_ticket = write->ticket;
        emit_write(world, node, RECORD_DURABLE, write);
        return true;
    }
    enqueue(disk, write, number);
    if (disk->batch == 0)
        begin_sync(world, node, drawn_ns);
    hold_node(world, node);
    return false;
}

struct pending *disk_untold(const struct disk *disk)
{
    return disk->count > 0 && at(disk, 0)->done ? at(disk, 0) : NULL;
}

void disk_told(struct disk *disk)
{
    must(disk->count > 0 && disk->queue[disk->head].waiting == NULL);
    disk->head = (disk->head + 1) & (disk->room - 1);
    disk->count--;
}

void disk_wait(struct world *world, struct node *node, uint64_t ticket, struct packet *packet)
{
    struct disk *disk = &node->state.disk;
    if (raft_heartbeat_kinds(&node->state) >> packet->label.kind & 1)
        note_wait(world, node, HEARTBEATS_OF_RAFT);
    for (size_t i = disk->count; i-- > 0;) {
        struct pending *pending = at(disk, i);
        if (pending->write.ticket != ticket)
            continue;
        *pending->waiting_end = packet;
        pending->waiting_end = &packet->next;
        return;
    }
    must(false);
}

/* What was on its way is now said to be durable too, so that what is durable stays in order. */
static void lie_of_pending(struct world *world, struct node *node)
{
    struct disk *disk = &node->state.disk;
    for (size_t i = 0; i < disk->count; i++) {
        struct pending *pending = at(disk, i);
        if (pending->done)
            continue;
        effect_on_node(world, node->state.id, EFFECT(FAKES_DURABILITY));
        lie(disk, &pending->write, pending->number);
        pending->done = true;
        emit_write(world, node, RECORD_DURABLE, &pending->write);
    }
    disk->batch = 0;
    disk->overdue = false;
}

void disk_changed(struct world *world, uint32_t id)
{
    struct node *node = &world->nodes[id];
    struct disk *disk = &node->state.disk;
    if (world->processes) /* their driver looks at the deeds itself */
        return;
    if (disk->stalls == 0)
        end_waits(world, node);
    uint64_t durable_before = disk->durable.ticket;
    if (disk->lies > 0 && disk->count > 0) {
        lie_of_pending(world, node);
    } else if (disk->overdue && disk->stalls == 0) {
        end_sync(world, node);
    }
    if (disk->batch == 0)
        say_hung(world, node, false);
    hold_node(world, node);
    watch_sync(world, node);
    (disk->durable.ticket == durable_before ? node_continue : node_persisted)(world, node);
    database_resume_after_stall(world, node);
    if (world->state.brokers)
        world->broker_hooks->disk_changed(world, node);
    if (disk->full == 0 && disk->full_down) {
        disk->full_down = false;
        node_let_up(world, id);
    }
}

void disk_settle(struct world *world, uint32_t id)
{
    struct disk *disk = &world->nodes[id].state.disk;
    for (size_t i = 0; i < disk->lied_count; i++)
        make_durable(disk, &disk->lied[i].write);
    disk->lied_count = 0;
}

/* The first lost write is torn: what follows the vote in it, the entries, survives in part. */
static void tear(struct disk *disk, struct raft_write *write, uint64_t bits)
{
    if (write->entry_count == 0)
        return;
    write->entry_count = (uint32_t)chance_between(bits, 0, write->entry_count - 1);
    make_durable(disk, write);
}

void disk_crash(struct world *world, struct node *node)
{
    struct disk *disk = &node->state.disk;
    size_t first = 0, survive = 0;
    uint64_t key = rng_key(world->seed, RNG_DISK, node->state.id, 0);
    uint64_t number = CRASH_DRAWS + 2 * (uint64_t)node->state.incarnation;
    while (first < disk->count && at(disk, first)->done)
        first++;
    if ((disk->lose || disk->tear) && disk->count > first)
        survive = (size_t)chance_between(chance_draw(key, number), 0, disk->count - first - 1);
    for (size_t i = 0; i < disk->count; i++) {
        struct pending *pending = at(disk, i);
        packet_free_chain(world, pending->waiting);
        pending->waiting = NULL;
        if (i < first)
            continue;
        if (i < first + survive) {
            make_durable(disk, &pending->write);
            continue;
        }
        lose(disk, &pending->write);
        emit_write(world, node, RECORD_WRITE_LOST, &pending->write);
        if (i == first + survive && disk->tear && !node->state.view->atomic_writes)
            tear(disk, &pending->write, chance_draw(key, number + 1));
    }
    for (size_t i = 0; i < disk->lied_count; i++) {
        lose(disk, &disk->lied[i].write);
        emit_write(world, node, RECORD_WRITE_LOST, &disk->lied[i].write);
    }
    disk->count = disk->lied_count = 0;
    disk->batch = 0;
    disk->overdue = disk->lose = disk->tear = false;
    say_hung(world, node, false);
    hold_node(world, node);
}

/* ---- snapshots ---- */

const struct raft_members *disk_members(const struct world *world, const struct disk *disk)
{
    return disk->log.first > 1 ? disk->members : &world->state.scenario->members;
}

static bool rewrites(const struct raft_write *write, uint64_t index)
{
    return write->from != 0 && write->from <= index;
}

/* Is the entry durable, with no write on its way that changes the log up to there? */
static bool is_settled(const struct disk *disk, uint64_t index, uint64_t term)
{
    for (size_t i = 0; i < disk->count; i++)
        if (!at(disk, i)->done && rewrites(&at(disk, i)->write, index))
            return false;
    return disk->lied_count == 0 && log_matches(&disk->log, index, term);
}

bool disk_compact(struct world *world, struct node *node, uint64_t index, uint64_t term)
{
    struct disk *disk = &node->state.disk;
    struct raft_log *log = &disk->log;
    if (disk->stalls > 0 || disk->full > 0 || !is_settled(disk, index, term))
        return false;
    put_members(disk, disk_members(world, disk));
    for (size_t i = 0; i < log->change_count && log->changes[i] <= index; i++) {
        struct raft_change change = raft_change_of(log_entry(log, log->changes[i]).id);
        members_change(disk->members, &change, &(struct raft_set){{0}});
    }
    log_compact(log, index);
    describe_log(disk);
    return true;
}

void disk_share(struct disk *disk, struct raft_ledger *ledger, uint64_t index)
{
    log_share(&disk->log, ledger, index);
    disk->durable.ledger = ledger;
    describe_log(disk);
}

/* ---- the disk of a real process ---- */

void disk_requested(struct world *world, struct node *node, const struct raft_write *write)
{
    emit_write(world, node, RECORD_WRITE, write);
    enqueue(&node->state.disk, write, node->state.disk.writes++);
}

void disk_synced(struct world *world, struct node *node, uint64_t ticket)
{
    struct disk *disk = &node->state.disk;
    while (disk->count > 0 && at(disk, 0)->write.ticket <= ticket) {
        struct raft_write write = at(disk, 0)->write;
        make_durable(disk, &write);
        disk_told(disk);
        emit_write(world, node, RECORD_DURABLE, &write);
    }
}

/* A real process does not tell what waits for its sync, but its options do. A follower stores what
 * it has received before it replies, unless its heartbeats or its writes go their own way. */
static void note_real_wait(struct world *world, const struct node *node, bool syncs)
{
    const struct raft_options *options = &node->state.options;
    enum sync_blocks what = sync_blocks_of(world->state.scenario, &node->state.host);
    bool sends_after_write = !options->separate_heartbeats && !options->async_storage &&
                             (node->state.role != RAFT_LEADER || options->leader_writes_first);
    if (syncs && (what != SYNC_BLOCKS_WRITES || sends_after_write))
        hindrance_begin(
            &world->state,
            wait_of(node, what == SYNC_BLOCKS_NODE ? HEARTBEATS_ALL : HEARTBEATS_OF_RAFT));
    else
        end_waits(world, node);
}

uint64_t disk_waits(struct world *world, struct node *node, uint64_t since_ns)
{
    note_real_wait(world, node, since_ns != NS_MAX);
    uint64_t hangs_ns = since_ns == NS_MAX ? NS_MAX : since_ns + world->state.shortest_timeout_ns;
    bool hung = hangs_ns <= world->state.now_ns;
    if (hung && !node->state.disk.hung)
        node->state.disk.began_ns = since_ns;
    say_hung(world, node, hung);
    return hung ? NS_MAX : hangs_ns;
}

void disk_found(struct disk *disk, const struct raft_write *file)
{
    must(file->from == 1);
    make_durable(disk, file);
}
