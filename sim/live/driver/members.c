/* Handles membership changes of real servers as an operator would: a node is first added, and then
 * started with an empty folder. */
#include <stdio.h>

#include "sim/base/str.h"
#include "sim/cluster/world/members.h"
#include "sim/live/driver/parts.h"

/* A new member exits unless it reaches a peer that already knows it was added. Restart the member
 * after this time, as an init system would. */
#define JOIN_AGAIN_NS NS_PER_S

bool is_non_member(const struct live *live, uint32_t id)
{
    /* The membership of a server that takes no operator requests cannot change. */
    return live->plan.server->system->operate && !members_have(&live->world->state.members, id);
}

bool must_be_added_first(const struct live *live, uint32_t id)
{
    const struct node_state *node = &live->world->nodes[id].state;
    return live->mirrors[id].joining == JOIN_ADDED ||
           (is_non_member(live, id) && (node->incarnation == 0 || node->disk.wiped));
}

void members_apply_record(struct mirror *mirror, const struct record *record)
{
    struct live *live = mirror->live;
    const struct raft_members before = live->world->state.members;
    if (record->index <= mirror->view.configured)
        return;
    mirror->members = (struct raft_members){.auto_leave = false};
    for (uint32_t id = 1; id <= live->world->state.node_count; id++) {
        if (record->value >> (id - 1) & 1)
            raft_set_add(&mirror->members.voters, id);
        if (record->value >> (id - 1 + LAB_HOSTS_MAX) & 1)
            raft_set_add(&mirror->members.learners, id);
    }
    mirror->view.members = &mirror->members;
    mirror->view.configured = record->index;
    mirror_emit_trace_events(mirror, NULL, 0);
    for (uint32_t id = 1; id <= live->world->state.node_count; id++)
        if (!members_have(&before, id) && members_have(&live->world->state.members, id))
            live->mirrors[id].joining = JOIN_ADDED;
}

/* Restarts a newly added node with an empty disk. If an action keeps the node down, it stays down
 * until the action ends. */
static void restart_with_empty_disk(struct live *live, uint32_t id)
{
    struct world *world = live->world;
    struct mirror *mirror = &live->mirrors[id];
    members_start(world, id);
    node_take_down(world, id);
    node_wipe(world, id);
    mirror->joining = JOIN_STARTS;
    mirror->join_again_ns = world->state.now_ns + JOIN_AGAIN_NS;
    mirror->members = world->state.members;
    mirror->view.members = &mirror->members;
    /* Start the node one membership change behind: it has not applied its own addition yet. */
    mirror->view.configured = world->state.members_from - 1;
    node_let_up(world, id);
}

uint64_t members_start_added(struct live *live)
{
    uint64_t again_ns = NS_MAX;
    for (uint32_t id = 1; id <= live->world->state.node_count; id++) {
        struct mirror *mirror = &live->mirrors[id];
        const struct node *node = &live->world->nodes[id];
        if (mirror->joining == JOIN_STARTS && (node->state.running || is_non_member(live, id)))
            mirror->joining = JOIN_NONE;
        bool failed = mirror->joining == JOIN_STARTS && node->panicked;
        if (mirror->joining == JOIN_ADDED ||
            (failed && mirror->join_again_ns <= live->world->state.now_ns))
            restart_with_empty_disk(live, id);
        else if (failed)
            again_ns = min_u64(again_ns, mirror->join_again_ns);
    }
    return again_ns;
}

void members_report_refused_request(struct live *live, uint32_t id, const char *why)
{
    struct unexpected_event denial = {.node = id, .refusal = DISCONNECT_REFUSED};
    snprintf(denial.words, sizeof denial.words, "refused %s", str_escaped(why));
    live_count_unexpected_event(live, denial);
}
