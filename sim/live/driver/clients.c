/* Sends clients' commands to real nodes and handles the answers. Most servers do not log when their
 * leader commits, so commits are inferred from acknowledged writes. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/cluster/world/call.h"
#include "sim/live/driver/parts.h"

#define PROBE_AGAIN_NS (10 * NS_PER_MS)

/* Returns the running or paused leader with the highest term, or 0 if there is none. */
static uint32_t latest_leader(const struct live *live)
{
    uint32_t leader = RAFT_NONE;
    for (uint32_t id = 1; id <= live->world->state.node_count; id++)
        if (live->world->nodes[id].state.role == RAFT_LEADER &&
            (!leader || live->mirrors[id].view.term > live->mirrors[leader].view.term))
            leader = id;
    return leader;
}

/* Returns false while the leader's server keeps writes from its log, because it is still setting
 * itself up or is shutting down. As in the simulation, clients then wait but Raft is not stalled.
 */
static bool appends_writes(const struct live *live, uint32_t leader)
{
    return leader && !live->mirrors[leader].in_leader_setup &&
           node_takes_clients(&live->world->nodes[leader]);
}

/* Has the client's process send a write to node `id`. Remembers the write with the latest leader's
 * term and estimated index, to infer a commit from its answer. Returns false if it could not be
 * sent. */
static bool write_to_server(struct live *live, uint32_t id, uint32_t client, uint64_t command)
{
    const struct cluster_state *cluster = &live->world->state;
    uint32_t leader = latest_leader(live);
    struct raft_view *view = &live->mirrors[leader].view;
    /* Advance the leader's estimated last index if this write should reach the leader. A write that
     * stays uncommitted makes the leader look stalled, but a write to a follower may never be
     * forwarded. So count a write to a follower only if the leader already has uncommitted writes:
     * it can then prolong an apparent stall, but not begin one. */
    bool joins = view->last > view->commit && node_runs(cluster, id) &&
                 link_up(cluster, id, leader) && link_up(cluster, leader, id);
    view->last += (id == leader || joins) && command && appends_writes(live, leader);
    live->writes =
        make_room(live->writes, &live->write_room, live->write_count + 1, sizeof *live->writes);
    live->writes[live->write_count++] = (struct write){.command = command,
                                                       .leader = leader,
                                                       .term = view->term,
                                                       .index = view->last,
                                                       .sent_ns = cluster->now_ns};
    return live_send_write(live, client, live->write_count, id);
}

void clients_propose(void *self, uint32_t id, uint32_t client, uint64_t command)
{
    /* The command goes through the client's process for a server such as etcd, or directly to a
     * built-in node. If that is impossible, the call is refused, except that a built-in node
     * without power gives no answer. */
    struct live *live = self;
    struct world *world = live->world;
    const struct node_state *node = &world->nodes[id].state;
    if (!server_reports_steps(live->plan.server)) {
        bool sent = write_to_server(live, id, client, command);
        if (!sent)
            call_answered(world, command, CALL_REFUSED);
        else if (node_takes_clients(&world->nodes[id]) &&
                 !live->mirrors[latest_leader(live)].in_leader_setup)
            world_emit(world, (struct record){.kind = RECORD_PROPOSED,
                                              .node = id,
                                              .term = node->term,
                                              .index = client,
                                              .value = command});
    } else if (node->running) {
        mirror_send_order(live, id,
                          (struct member_order){.kind = MEMBER_INPUT,
                                                .input = RAFT_PROPOSE,
                                                .awaited = true,
                                                .node = client,
                                                .value = command});
    } else if (!world->nodes[id].unpowered) {
        call_answered(world, command, CALL_REFUSED);
    }
}

void clients_abandon_requests_to(struct live *live, uint32_t id)
{
    struct world *world = live->world;
    if (!world->state.calls || !server_reports_steps(live->plan.server) ||
        world->nodes[id].unpowered)
        return;
    for (uint32_t client = 1; client <= world->state.scenario->client_count; client++) {
        const struct client_calls *caller = &world->state.calls->callers[client];
        for (size_t i = caller->first; i < caller->count; i++)
            if (call_at(&world->state, caller->open[i])->to == id)
                call_answered(world, caller->open[i], CALL_UNKNOWN);
    }
}

/* Returns the term of the leader that new requests reach, or 0 if there is none. A new Vault leader
 * forwards requests to its predecessor until it has set itself up. */
static uint64_t term_of_new_requests(const struct live *live)
{
    const struct mirror *leader = &live->mirrors[live->effective];
    if (!live->effective)
        return 0;
    bool sets_up = leader->committed_term != leader->view.term || leader->in_leader_setup;
    bool forwards = sets_up && live->world->nodes[live->effective].state.host.awaits_proxied;
    return forwards ? 0 : leader->view.term;
}

/* Tells the clients whether to keep waiting for replies after their timeouts. A request sent under
 * the current leader lingers, because even a late reply proves that this leader commits. All others
 * end at their timeout: a new Vault leader waits for the requests that it forwarded earlier. */
static void update_client_lingering(struct live *live)
{
    const struct cluster_state *cluster = &live->world->state;
    uint64_t term = server_reports_steps(live->plan.server) ? 0 : term_of_new_requests(live);
    const char *order = term ? "linger on\n" : "linger off\n";
    if (term == live->linger_term)
        return;
    live->linger_term = term;
    for (uint32_t i = 0; i < cluster->scenario->client_count; i++)
        if (cluster->scenario->clients[i].kind == CLIENT_PROPOSES)
            lab_send(live->lab, cluster->node_count + i + 1, order, strlen(order));
}

uint64_t clients_probe_new_leader(struct live *live)
{
    const struct cluster_state *cluster = &live->world->state;
    uint32_t leader = latest_leader(live);
    struct mirror *mirror = &live->mirrors[leader];
    update_client_lingering(live);
    if (!leader || !mirror->probe_ns)
        return NS_MAX;
    if (mirror->probe_ns > cluster->now_ns)
        return mirror->probe_ns;
    mirror->probe_ns = 0;
    write_to_server(live, leader, cluster->scenario->client_count + 1, 0);
    return NS_MAX;
}

void clients_observe_leader(void *self, const struct cluster_state *cluster,
                            const struct record *record)
{
    struct live *live = self;
    if (record->kind == RECORD_EFFECTIVE)
        live->effective = record->node;
    else
        live->outage_ns = record->node ? 0 : cluster->now_ns - record->value;
}

/* Returns true if the acknowledgement of `write` shows that its leader can still commit. Returns
 * false if the write was sent before the current outage and is already known to be committed. Such
 * an acknowledgement is merely late, and says nothing about the leader's present state. */
static bool ack_proves_leader_commits(const struct live *live, struct write write)
{
    const struct mirror *leader = &live->mirrors[write.leader];
    return write.sent_ns >= live->outage_ns || write.index > leader->view.commit ||
           leader->committed_term != write.term;
}

/* Handles the answer to a write. Whichever node acknowledges it, the commit is credited to the
 * latest leader, provided that the leader has not changed since the write was sent. */
static void handle_write_answer(struct live *live, struct write write, enum call_outcome outcome)
{
    struct mirror *leader = &live->mirrors[write.leader];
    bool same =
        write.leader && write.leader == latest_leader(live) && leader->view.term == write.term;
    if (same && outcome == CALL_OK && write.sent_ns > leader->transfer_ns)
        /* A leader accepts no writes during a leadership transfer. This write was sent after the
         * transfer began and has succeeded, so the transfer is over. */
        leader->view.transferee = RAFT_NONE;
    leader->in_leader_setup &= !(same && outcome == CALL_OK);
    if (same && outcome == CALL_OK && ack_proves_leader_commits(live, write))
        server_advance_commit_index(leader, write.index);
    else if (same && !write.command && leader->committed_term != write.term)
        leader->probe_ns = live->world->state.now_ns + PROBE_AGAIN_NS;
    if (write.command)
        call_answered(live->world, write.command, outcome);
}

/* Handles one line of a client process's output, such as "ready" or "ok ID". */
void clients_handle_line(struct live *live, uint32_t client, const char *line)
{
    static const char *const words[] = {
        [CALL_OK] = "ok ", [CALL_REFUSED] = "refused ", [CALL_UNKNOWN] = "unknown "};
    if (strcmp(line, "ready") == 0)
        live_mark_host_started(live, live->world->state.node_count + client);
    if (starts_with(line, "consumed "))
        partitions_handle_consumed(live, line + strlen("consumed "));
    if (starts_with(line, "denied ")) {
        char *why;
        uint64_t id = strtoull(line + strlen("denied "), &why, 10);
        if (id >= 1 && id <= live->world->state.node_count && *why)
            members_report_refused_request(live, (uint32_t)id, why + 1);
    }
    for (enum call_outcome outcome = CALL_OK; outcome <= CALL_UNKNOWN; outcome++) {
        if (!starts_with(line, words[outcome]))
            continue;
        uint64_t id = strtoull(line + strlen(words[outcome]), NULL, 10);
        if (live->world->state.brokers)
            partitions_set_produce_outcome(live, id, outcome);
        else if (id >= 1 && id <= live->write_count)
            handle_write_answer(live, live->writes[id - 1], outcome);
    }
}
