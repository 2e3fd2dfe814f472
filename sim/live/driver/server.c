/* Updates a server's mirror (raftsim's copy of its Raft state) from the events parsed from its
 * log. */
#include "sim/live/driver/parts.h"

/* Makes the view a follower in `term`, with no vote and no leader. Does nothing if `term` is 0
 * (unknown) or the current one. */
static void enter_term(struct raft_view *view, uint64_t term)
{
    if (term == 0 || term == view->term)
        return;
    view->term = term;
    view->vote = view->lead = RAFT_NONE;
    view->role = RAFT_FOLLOWER;
    view->transferee = RAFT_NONE;
}

/* Resets raftsim's copy of a server's Raft state when the server has started. If the server does
 * not log its term, the copy keeps the term from before the restart, unless the disk was wiped.
 * Also marks the node as started. */
static void reset_mirror_after_start(struct mirror *mirror, uint64_t term)
{
    struct live *live = mirror->live;
    if (live->processes[mirror->id].phase != PROCESS_STARTS)
        return;
    if (term == 0 && !live->world->nodes[mirror->id].state.disk.wiped)
        term = mirror->view.term;
    mirror->view = (struct raft_view){.term = term,
                                      .first = 1,
                                      .members = mirror->view.members,
                                      .configured = mirror->view.configured};
    mirror->probe_ns = 0;
    mirror->takes_over = false;
    live_mark_host_started(live, mirror->id);
}

/* Makes raftsim's copy of the node a candidate or pre-candidate, and emits the campaign with its
 * inferred cause. Ignores a repeated candidacy in the same term. */
static void apply_logged_campaign(struct mirror *mirror, const struct record *record)
{
    struct raft_view *view = &mirror->view;
    bool prevote = record->kind == RECORD_BECAME_PRECANDIDATE;
    if (!prevote && view->role == RAFT_CANDIDATE && record->term == view->term)
        return;
    struct raft_note note = {.kind = RAFT_NOTE_CAMPAIGN_TIMEOUT, .prevote = prevote};
    if (mirror->takes_over)
        note.kind = RAFT_NOTE_CAMPAIGN_TRANSFER;
    else if (!prevote && view->role == RAFT_PRE_CANDIDATE)
        note.kind = RAFT_NOTE_CAMPAIGN_PREVOTE_WON;
    mirror->takes_over = false;
    enter_term(view, record->term);
    view->role = prevote ? RAFT_PRE_CANDIDATE : RAFT_CANDIDATE;
    view->vote = prevote ? view->vote : mirror->id;
    view->lead = view->transferee = RAFT_NONE;
    note.term = view->term + prevote;
    mirror_emit_trace_events(mirror, &note, 1);
}

/* Makes raftsim's copy of the node the leader of `term`. If the server does not log its commits,
 * also schedules a test write. */
static void apply_logged_election_win(struct mirror *mirror, uint64_t term)
{
    const struct live *live = mirror->live;
    enter_term(&mirror->view, term);
    if (mirror->view.role == RAFT_LEADER)
        return;
    mirror->view.role = RAFT_LEADER;
    mirror->view.lead = mirror->view.vote = mirror->id;
    mirror->view.last = mirror->view.commit;
    mirror->in_leader_setup = false;
    if (!live->plan.server->system->shows_commits)
        mirror->probe_ns = max_u64(live->world->state.now_ns, 1);
    mirror_emit_trace_events(mirror, NULL, 0);
}

static void apply_logged_follower_state(struct mirror *mirror, const struct record *record)
{
    struct raft_view *view = &mirror->view;
    enter_term(view, record->term);
    if (record->kind == RECORD_BECAME_FOLLOWER || record->peer) {
        view->role = RAFT_FOLLOWER;
        view->transferee = RAFT_NONE;
    }
    if (record->kind == RECORD_FOLLOWS ? view->role != RAFT_LEADER : view->lead == mirror->id)
        view->lead = record->kind == RECORD_FOLLOWS ? record->peer : RAFT_NONE;
    mirror_emit_trace_events(mirror, NULL, 0);
}

void server_advance_commit_index(struct mirror *leader, uint64_t index)
{
    struct raft_view *view = &leader->view;
    view->commit = max_u64(view->commit + 1, index);
    view->last = max_u64(view->last, view->commit);
    leader->committed_term = view->term;
    leader->probe_ns = 0;
    mirror_emit_trace_events(leader, NULL, 0);
}

uint64_t servers_end_transfers(struct live *live)
{
    const struct cluster_state *cluster = &live->world->state;
    uint64_t next_ns = NS_MAX;
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        struct mirror *mirror = &live->mirrors[id];
        const struct raft_options *options = &cluster->nodes[id]->options;
        if (!mirror->view.transferee || !cluster->nodes[id]->running ||
            server_reports_steps(live->plan.server))
            continue;
        uint64_t end_ns = mirror->transfer_ns + options->election_min * timer_unit_ns(options);
        if (end_ns > cluster->now_ns) {
            next_ns = min_u64(next_ns, end_ns);
            continue;
        }
        mirror->view.transferee = RAFT_NONE;
        mirror_emit_trace_events(mirror, NULL, 0);
    }
    return next_ns;
}

/* Applies a parsed log event other than a start or a role change. */
static void apply_other_record(struct mirror *mirror, struct record record)
{
    struct raft_view *view = &mirror->view;
    struct raft_note note = {.kind = record.detail,
                             .prevote = record.prevote,
                             .peer = record.peer,
                             .term = record.term ? record.term : view->term};
    bool current = record.term == 0 || record.term >= view->term;
    bool leads = view->role == RAFT_LEADER && (record.term == 0 || record.term == view->term);
    if (record.kind == RECORD_DELIVERED) {
        mirror->takes_over |= record.message == RAFT_MSG_TIMEOUT_NOW;
        world_emit(mirror->live->world, record);
    } else if (kinds_have(
                   KINDS(RECORD_SNAPSHOT_SENT, RECORD_SNAPSHOT_FAILED, RECORD_SNAPSHOT_RESTORED),
                   record.kind)) {
        world_emit(mirror->live->world, record);
    } else if (record.kind == RECORD_LOCK_FAILED) {
        record.term = view->term;
        record.value = mirror->live->world->nodes[record.node].state.host.lock_retry_ns;
        world_emit(mirror->live->world, record);
    } else if (record.kind == RECORD_REFUSED) {
        mirror_emit_trace_events(mirror, &note, 1);
    } else if (record.kind == RECORD_STEPPED_DOWN && leads) {
        note.kind = RAFT_NOTE_QUORUM_LOST;
        mirror_emit_trace_events(mirror, &note, 1);
    } else if (record.kind == RECORD_VOTED && current) {
        enter_term(view, record.term);
        view->vote = record.peer;
        mirror_emit_trace_events(mirror, NULL, 0);
    } else if (record.kind == RECORD_FOLLOWS && current && record.peer != mirror->id) {
        apply_logged_follower_state(mirror, &record);
    } else if (record.kind == RECORD_TRANSFERRING && leads) {
        view->transferee = record.peer;
        mirror->transfer_ns = mirror->live->world->state.now_ns;
        mirror_emit_trace_events(mirror, NULL, 0);
    } else if (record.kind == RECORD_COMMITTED && leads) {
        mirror->in_leader_setup = !mirror->live->plan.server->system->shows_commits &&
                                  mirror->committed_term != view->term;
        server_advance_commit_index(mirror, mirror->in_leader_setup ? view->last : 0);
    }
}

void server_apply_record(void *self, struct record record)
{
    /* A role change is applied even if its term is old, so that the safety checks can detect a term
     * that goes backwards. Votes and reports of a leader are ignored if their term is old, because
     * they may come from a peer's log and be out of date. */
    struct live *live = self;
    struct mirror *mirror = &live->mirrors[record.node];
    if (record.kind == RECORD_STARTED)
        reset_mirror_after_start(mirror, record.term);
    else if (!live->world->nodes[record.node].state.running)
        return;
    else if (record.kind >= RECORD_PARTITION_DECIDED && record.kind <= RECORD_PARTITION_LEFT)
        partitions_apply_record(live, record);
    else if (record.kind == RECORD_MEMBERS)
        members_apply_record(mirror, &record);
    else if (record.kind == RECORD_BECAME_FOLLOWER)
        apply_logged_follower_state(mirror, &record);
    else if (record.kind == RECORD_BECAME_PRECANDIDATE || record.kind == RECORD_BECAME_CANDIDATE)
        apply_logged_campaign(mirror, &record);
    else if (record.kind == RECORD_BECAME_LEADER)
        apply_logged_election_win(mirror, record.term);
    else
        apply_other_record(mirror, record);
}
