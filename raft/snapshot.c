/* Logs that do not reach back to their beginning (paper section 7). What the forgotten entries came
 * to is the host's; the core knows the last one's index and term, and the members as of it. */
#include "raft/core.h"

#include <string.h>

/* What is applied is what the host can hand over. The libraries: only to those who have been heard
 * of, as heartbeats tell; the paper's leader has nothing else to say to who lacks its log. */
bool snapshot_send(struct core *core, struct peer *peer)
{
    uint64_t index = core->view.applied;
    struct raft_members members = configure_at(core, index);
    bool heard = peer->active || core->options.flavor == RAFT_PAPER;
    if (!heard)
        return false;
    must(index > 0);
    struct raft_message *message = core_send(core, RAFT_MSG_SNAPSHOT, peer->id, sizeof members);
    message->index = index;
    message->log_term = log_term(&core->log, index);
    memcpy(core_body(core, message), &members, sizeof members);
    progress_snapshot(peer, index);
    return true;
}

/* etcd's MsgSnapStatus. Either way the leader waits for the follower's next answer before it sends
 * more, so it does not send snapshot after snapshot to a node that is down. */
void snapshot_on_report(struct core *core, uint32_t id, bool arrived)
{
    struct peer *peer = core_peer(core, id);
    if (core->view.role != RAFT_LEADER || !peer || peer->state != PROGRESS_SNAPSHOT)
        return;
    if (!arrived)
        peer->pending_snapshot = 0;
    progress_probe(peer);
    peer->paused = true;
}

void snapshot_compact(struct core *core, uint64_t index)
{
    const struct raft_log *log = &core->log;
    must(index >= log->first && index <= core->view.applied);
    for (size_t i = 0; i < log->change_count && log->changes[i] <= index; i++)
        core->base_from = log->changes[i];
    core->base = configure_at(core, index);
    log_compact(&core->log, index);
    core->view.first = log->first;
}

static void restore(struct core *core, const struct raft_message *message,
                    const struct raft_members *members)
{
    core->snapshot = (struct raft_snapshot){message->index, message->log_term, *members};
    core->restored = true;
    log_restore(&core->log, message->index, message->log_term);
    core->base = core->members = *members;
    core->base_from = core->view.configured = message->index;
    core->view.first = message->index + 1;
    if (core->stable > message->index)
        core->stable = message->index;
    core->cut_ticket = core->ticket + 1;
    core_log_changed(core, message->index + 1);
    core->view.commit = message->index;
    peers_reseat(core, &(struct raft_set){{0}});
}

/* A log that holds the snapshot's last entry keeps those after it; one that has committed more
 * needs none of it. The libraries: nobody takes one in that it is not a member of. In the paper the
 * entry that makes it one may come after the snapshot, and need its vote. */
void snapshot_on_message(struct core *core, const struct raft_message *message)
{
    struct raft_members members;
    if (!follower_follow(core, message))
        return;
    must(message->body_size >= sizeof members);
    memcpy(&members, core->input->body, sizeof members);
    uint64_t reached = core->view.commit;
    bool meant = members_have(&members, core->id) || core->options.flavor == RAFT_PAPER;
    if (message->index > core->view.commit && meant) {
        if (log_matches(&core->log, message->index, message->log_term)) {
            core_commit(core, message->index);
        } else {
            restore(core, message, &members);
        }
        reached = core->view.commit;
    }
    core_send(core, RAFT_MSG_APPEND_REPLY, message->from, 0)->index = reached;
}
