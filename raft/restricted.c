/* Voters that never lead, and arbiters, which also store no log. enum raft_fallback has the two
 * ways out of the deadlock in which only a voter that never leads has the newest log. */
#include "raft/core.h"

void restricted_open(struct core *core, const struct raft_restrictions *restrictions)
{
    core->restrictions = restrictions;
    if (!restrictions)
        return;
    core->never_leads = raft_set_has(&restrictions->never_lead, core->id);
    core->has_arbiters = raft_set_next(&restrictions->arbiters, 0) != RAFT_NONE;
}

bool restricted_may_lead(const struct core *core, uint32_t id)
{
    return !core->restrictions || !raft_set_has(&core->restrictions->never_lead, id);
}

/* ---- commits ---- */

uint64_t restricted_copied_index(const struct core *core)
{
    /* An arbiter cannot learn of a membership change, so there is none. */
    must(core->view.configured < core->log.first && !members_joint(&core->members));
    size_t arbiters = 0;
    for (uint32_t i = 0; i < core->voter_count; i++)
        arbiters += core->peers[core->voters[i]].arbiter &&
                    !raft_set_has(&core->restrictions->delayed, core->peers[core->voters[i]].id);
    uint64_t copied = 0;
    for (uint32_t i = 0; i < core->voter_count; i++) {
        uint64_t index = core->peers[core->voters[i]].match;
        size_t copies = 0;
        for (uint32_t k = 0; k < core->voter_count; k++) {
            const struct peer *peer = &core->peers[core->voters[k]];
            copies += !peer->arbiter && peer->match >= index;
        }
        if (index > copied && copies >= quorum_copies(core->voter_count, arbiters))
            copied = index;
    }
    return copied;
}

/* ---- standing in (NuRaft: check_cond_for_zp_election, yield_leadership) ---- */

bool restricted_may_stand_in(struct core *core)
{
    must(core->never_leads && restricted_has_timer(core));
    uint64_t silence = timer_now(core) - core->timer.leader_seen;
    return silence / RAFT_STAND_IN_HEARTBEATS >= core->options.heartbeat;
}

void restricted_hand_over(struct core *core, const struct peer *peer)
{
    must(core->never_leads && core->view.role == RAFT_LEADER);
    if (!(peer->part & PEER_VOTER) || !restricted_may_lead(core, peer->id))
        return;
    core->timer.leader_seen = timer_now(core);
    if (core->view.transferee == RAFT_NONE && peer->match == core->log.last)
        leader_on_transfer(core, peer->id);
}

void restricted_check_successors(struct core *core)
{
    must(core->never_leads && core->view.role == RAFT_LEADER);
    if (timer_now(core) - core->timer.leader_seen < core->options.election_max)
        return;
    core->timer.leader_seen = timer_now(core);
    role_follower(core, core->view.term, RAFT_NONE);
}

/* ---- catching up (MongoDB: a secondary syncs from any member that is ahead of it) ---- */

/* Compacted entries come from the ledger, in place of a snapshot. */
static struct raft_entry entry_or_compacted(const struct raft_log *log, uint64_t index)
{
    if (index == 0)
        return (struct raft_entry){0};
    return index < log->first ? ledger_entry(log->ledger, index) : log_entry(log, index);
}

bool restricted_refuse_with_log(struct core *core, const struct raft_message *request)
{
    const struct raft_log *log = &core->log;
    if (!core->never_leads || core->options.fallback != RAFT_FALLBACK_CATCH_UP)
        return false;
    /* A live leader repairs the candidate's log itself. Help from here would only depose it. */
    uint64_t silence = timer_now(core) - core->timer.leader_seen;
    if (core->view.lead != RAFT_NONE && silence < core->options.election_base / 2)
        return false;
    /* Where the logs differ, they agree at least up to the candidate's commit index. */
    uint64_t index =
        log_matches(log, request->index, request->log_term) ? request->index : request->commit;
    bool has_compacted = log->first == 1 || (log->ledger && log->ledger->last + 1 >= log->first);
    if (index >= log->last || !has_compacted)
        return false;
    uint64_t count = log->last - index;
    struct raft_message *refusal = core_send(
        core, request->kind == RAFT_MSG_PREVOTE ? RAFT_MSG_PREVOTE_REPLY : RAFT_MSG_VOTE_REPLY,
        request->from,
        (uint32_t)(sizeof(struct body_catch_up) + count * sizeof(struct raft_entry)));
    refusal->reject = true;
    struct body_catch_up *body = core_body(core, refusal);
    *body = (struct body_catch_up){
        .index = index, .term = entry_or_compacted(log, index).term, .count = count};
    struct raft_entry *entries = (struct raft_entry *)(body + 1);
    for (uint64_t i = 0; i < count; i++)
        entries[i] = entry_or_compacted(log, index + 1 + i);
    return true;
}

/* A log that is more up to date holds every committed entry of this one (paper section 5.4.3), so
 * it may replace it. A real secondary syncs while it waits for its timeout, so no second one
 * follows.
 */
void restricted_catch_up(struct core *core, const struct raft_message *refusal)
{
    const struct raft_log *log = &core->log;
    const struct body_catch_up *body = core->input->body;
    const struct raft_entry *entries = (const struct raft_entry *)(body + 1);
    must(refusal->body_size == sizeof *body + body->count * sizeof *entries);
    uint64_t last = body->index + body->count, last_term = entries[body->count - 1].term;
    bool is_newer =
        last_term > log_last_term(log) || (last_term == log_last_term(log) && last > log->last);
    if (!is_newer || core->view.lead != RAFT_NONE || !log_matches(log, body->index, body->term))
        return;
    uint64_t same = body->index;
    while (same < last && log_matches(log, same + 1, entries[same - body->index].term))
        same++;
    must(same < last);
    if (same < core->view.commit) /* only after a disk has lost entries */
        return;
    if (same < log->last) {
        /* This term's leader may have been sent an acknowledgement of the entries to be cut. */
        role_follower(core, core->view.term + 1, RAFT_NONE);
        core_cut(core, same + 1);
    }
    core_append(core, entries + (same - body->index), last - same);
    configure_latest(core);
    election_hup(core, RAFT_NOTE_CAMPAIGN_TIMEOUT);
}
