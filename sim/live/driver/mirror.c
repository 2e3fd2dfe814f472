/* A mirror is a copy of a real node's Raft state, which the simulator reads as if it were a Raft
 * backend. This file implements that backend, and updates mirrors from the reports of built-in
 * nodes. */
#include <inttypes.h>

#include "sim/cluster/calls.h"
#include "sim/cluster/world/call.h"
#include "sim/cluster/world/disk.h"
#include "sim/cluster/world/node.h"
#include "sim/live/driver/parts.h"

static struct node *node_of(const struct mirror *mirror)
{
    return &mirror->live->world->nodes[mirror->id];
}

/* Sends a command to a built-in node's process, if that process is starting or running. */
void mirror_send_order(struct live *live, uint32_t id, struct member_order order)
{
    enum process_phase phase = live->processes[id].phase;
    if (phase == PROCESS_STARTS || phase == PROCESS_RUNS)
        lab_send(live->lab, id, &order, sizeof order);
}

/* ---- the backend ---- */

/* The backend's `open` callback, called when a node starts. Returns raftsim's existing copy of the
 * node's Raft state. Gives the copy the configured members, unless it already tracks its own after
 * a membership change. */
static void *attach_mirror_to_node(void *memory, const struct raft_config *config,
                                   const struct raft_durable *durable)
{
    struct live *live = config->context;
    (void)memory, (void)durable;
    if (live->mirrors[config->id].view.members != &live->mirrors[config->id].members)
        live->mirrors[config->id].view.members = config->members;
    return &live->mirrors[config->id];
}

/* The backend's `step` callback. Forwards a scenario's input, such as a leadership transfer, to the
 * real process. */
static void step_mirror(void *self, const struct raft_input *input, struct raft_output *output)
{
    struct mirror *mirror = self;
    const struct system *system = mirror->live->plan.server->system;
    /* RAFT_RECEIVE is not a real message: mirror_emit_trace_events passes it after the real node
     * has acted. Only copy the events that the node reported, such as a refused vote. */
    for (uint32_t i = 0; input->kind == RAFT_RECEIVE && i < mirror->note_count; i++)
        raft_output_note(output, mirror->notes[i]);
    if (input->kind == RAFT_RECEIVE || input->kind == RAFT_START)
        return;
    if (system->operate)
        system->operate(&mirror->live->deployment, mirror->id, input);
    else
        mirror_send_order(mirror->live, mirror->id,
                          (struct member_order){.kind = MEMBER_INPUT,
                                                .input = (uint8_t)input->kind,
                                                .node = input->node,
                                                .value = input->value});
}

/* Returns the real node's last reported term, role and log indexes. */
static const struct raft_view *mirror_view(const void *self)
{
    return &((const struct mirror *)self)->view;
}

/* Returns the real node's log entry at `index`. For a server whose entries are not visible, such as
 * etcd, returns a placeholder. */
static struct raft_entry mirror_entry(const void *self, uint64_t index)
{
    const struct mirror *mirror = self;
    if (index == 0)
        return (struct raft_entry){0};
    return mirror->log ? mirror->log[index - 1]
                       : (struct raft_entry){.term = mirror->committed_term, .id = index};
}

static void close_mirror(void *self)
{
    (void)self; /* this state is freed with its struct live */
}

/* Returns a Raft backend through which the simulator reads the real nodes' state. */
struct raft_backend mirror_backend(struct live *live)
{
    const struct server *server = live->plan.server;
    for (uint32_t id = 1; id <= LAB_HOSTS_MAX; id++)
        live->mirrors[id] = (struct mirror){.live = live, .id = id, .view = {.first = 1}};
    return (struct raft_backend){.name = server_reports_steps(server) ? raft_core.name
                                                                      : server->system->name,
                                 .context = live,
                                 .open = attach_mirror_to_node,
                                 .step = step_mirror,
                                 .view = mirror_view,
                                 .entry = mirror_entry,
                                 .close = close_mirror};
}

void mirror_emit_trace_events(struct mirror *mirror, const struct raft_note *notes, uint32_t count)
{
    mirror->notes = notes;
    mirror->note_count = count;
    node_step(mirror->live->world, node_of(mirror), &(struct raft_input){.kind = RAFT_RECEIVE});
    mirror->view.changed_from = 0;
}

/* ---- the log and its file ---- */

static bool is_same_entry(struct raft_entry a, struct raft_entry b)
{
    return a.term == b.term && a.id == b.id;
}

/* Copies reported entries into raftsim's copy of the node's log, and notes in `rewritten_from` the
 * first index whose entry changed. */
static void store_entries(struct mirror *mirror, const struct member_entries *entries)
{
    mirror->log = make_room(mirror->log, &mirror->log_room, (size_t)entries->from + entries->count,
                            sizeof *mirror->log);
    for (uint64_t i = 0, index = entries->from; i < entries->count; i++, index++) {
        bool differs =
            index <= mirror->view.last && !is_same_entry(mirror->log[index - 1], entries->items[i]);
        if (differs && (!mirror->rewritten_from || index < mirror->rewritten_from))
            mirror->rewritten_from = index;
        mirror->log[index - 1] = entries->items[i];
    }
}

void mirror_drop_pending_writes(struct mirror *mirror)
{
    /* `must_survive_index` becomes the last durable entry that no pending write could have
     * overwritten. */
    struct disk *disk = &node_of(mirror)->state.disk;
    mirror->must_survive_index = disk->durable.count;
    for (; disk->count > 0; disk_told(disk))
        if (disk->queue[disk->head].write.from > 0)
            mirror->must_survive_index =
                min_u64(mirror->must_survive_index, disk->queue[disk->head].write.from - 1);
}

/* Checks that a restarted node's log file still holds everything that the node had reported as
 * durable. It may hold more. */
static void check_durability(const struct mirror *mirror, const struct raft_view *file)
{
    const struct cluster_state *cluster = &mirror->live->world->state;
    const struct raft_durable *durable = &cluster->nodes[mirror->id]->disk.durable;
    uint64_t required = min_u64(mirror->must_survive_index, durable->count), found = 0;
    while (found < min_u64(required, file->last) &&
           is_same_entry(mirror->log[found], durable->entries[found]))
        found++;
    bool forgot_vote = file->term < durable->term || (file->term == durable->term &&
                                                      durable->vote && file->vote != durable->vote);
    if (found < required || forgot_vote)
        cluster_break(cluster, "durable-before-claimed", mirror->id, 0,
                      "%s had synced term %" PRIu64 ", its vote and %" PRIu64
                      " entries; its file has term %" PRIu64 ", %s vote and %" PRIu64
                      " of those entries",
                      node_name(cluster, mirror->id), durable->term, required, file->term,
                      forgot_vote ? "a different" : "the same", found);
}

/* Takes over the Raft state that the node reported, except for the members, and resets
 * `rewritten_from`. */
static void copy_reported_view(struct mirror *mirror, const struct raft_view *view)
{
    const struct raft_members *members = mirror->view.members;
    mirror->view = *view;
    mirror->view.members = members;
    mirror->rewritten_from = 0;
}

/* Handles a built-in node's first report after a start: the state that it loaded from its log
 * file. */
static void handle_loaded_state(struct mirror *mirror, const struct raft_view *file)
{
    struct disk *disk = &node_of(mirror)->state.disk;
    uint64_t lost_from = mirror->rewritten_from           ? mirror->rewritten_from
                         : file->last < mirror->view.last ? file->last + 1
                                                          : 0;
    check_durability(mirror, file);
    if (lost_from && !disk->wiped)
        world_emit(mirror->live->world, (struct record){.kind = RECORD_WRITE_LOST,
                                                        .node = mirror->id,
                                                        .term = file->term,
                                                        .index = lost_from});
    disk_found(disk, &(struct raft_write){.term = file->term,
                                          .vote = file->vote,
                                          .commit = file->commit,
                                          .from = 1,
                                          .entries = mirror->log,
                                          .entry_count = (uint32_t)file->last});
    copy_reported_view(mirror, file);
    mirror->view.changed_from = 0;
    live_mark_host_started(mirror->live, mirror->id);
}

/* ---- steps ---- */

/* Completes the client's request for `command`, if that request was sent to this node. */
static void complete_client_request(const struct mirror *mirror, uint64_t command,
                                    enum call_outcome outcome)
{
    struct world *world = mirror->live->world;
    if (world->state.calls && command > 0 && command <= world->state.commands &&
        call_at(&world->state, command)->to == mirror->id)
        call_answered(world, command, outcome);
}

/* Applies a built-in node's report of one Raft step: its new state and any disk write. */
static void handle_step_report(struct mirror *mirror, const struct member_step *step)
{
    struct live *live = mirror->live;
    copy_reported_view(mirror, &step->view);
    mirror_emit_trace_events(mirror, step->notes, step->note_count);
    if (step->has_write && !step->panicked) {
        struct raft_write write = step->write;
        write.entries = write.from ? &mirror->log[write.from - 1] : NULL;
        disk_requested(live->world, node_of(mirror), &write);
    }
}

/* Emits a built-in node's event, or completes a disk write for RECORD_DURABLE. Also answers the
 * clients whose commands were applied or dropped, and counts connections refused with an error such
 * as a bad certificate. */
static void apply_reported_trace_event(struct mirror *mirror, const struct record *record)
{
    struct live *live = mirror->live;
    if (record->kind == RECORD_DURABLE) {
        disk_synced(live->world, node_of(mirror), record->value);
        return;
    }
    if (record->kind == RECORD_APPLIED)
        node_of(mirror)->state.applied = record->index;
    world_emit(live->world, *record);
    if (record->kind == RECORD_APPLIED)
        for (uint64_t index = record->value; index < record->index; index++)
            complete_client_request(mirror, mirror->log[index].id, CALL_OK);
    else if (record->kind == RECORD_PROPOSAL_DROPPED)
        complete_client_request(mirror, record->value, CALL_REFUSED);
    else if (record->kind == RECORD_DISCONNECTED && record->detail >= DISCONNECT_CERTIFICATE)
        live_count_unexpected_event(live, (struct unexpected_event){.node = record->node,
                                                                    .peer = record->peer,
                                                                    .refusal = record->detail});
}

bool mirror_apply_report(struct mirror *mirror, const struct member_report *report)
{
    bool starts = mirror->live->processes[mirror->id].phase == PROCESS_STARTS;
    if (!starts && !node_of(mirror)->state.running)
        return true;
    switch ((enum member_report_kind)report->kind) {
    case MEMBER_ENTRIES:
        store_entries(mirror, &report->entries);
        break;
    case MEMBER_OPENED:
        handle_loaded_state(mirror, &report->step.view);
        break;
    case MEMBER_STEPPED:
        handle_step_report(mirror, &report->step);
        return !report->step.panicked;
    case MEMBER_RECORD:
        apply_reported_trace_event(mirror, &report->record);
        break;
    }
    return true;
}
