/* Changes of who takes part (thesis chapter 4). A change is an entry of the log. The paper's server
 * uses the latest one in its log, committed or not; the libraries put one in force when they apply
 * it. Either way a leader takes one at a time. */
#include "raft/core.h"

static bool is_paper(const struct core *core)
{
    return core->options.flavor == RAFT_PAPER;
}

static struct raft_change change_at(const struct core *core, uint64_t index)
{
    return raft_change_of(log_entry(&core->log, index).id);
}

/* A change that makes no sense there changes nothing: only a disk that
 * lied can bring one into the log. */
struct raft_members configure_at(const struct core *core, uint64_t index)
{
    struct raft_members members = core->base;
    struct raft_set fresh = {{0}};
    for (size_t i = 0; i < core->log.change_count && core->log.changes[i] <= index; i++) {
        struct raft_change change = change_at(core, core->log.changes[i]);
        members_change(&members, &change, &fresh);
    }
    return members;
}

static uint64_t latest_change(const struct core *core)
{
    const struct raft_log *log = &core->log;
    return log->change_count > 0 ? log->changes[log->change_count - 1] : core->base_from;
}

void configure_open(struct core *core)
{
    core->view.configured = core->base_from;
    if (!is_paper(core) || core->log.change_count == 0)
        return;
    core->members = configure_at(core, core->log.last);
    core->view.configured = latest_change(core);
}

/* Does it know of a committed change that is not in force here yet? Or of a snapshot? */
bool configure_awaits(const struct core *core)
{
    if (core->view.applied + 1 < core->log.first)
        return true;
    return !is_paper(core) && log_changes_within(&core->log, core->view.applied, core->view.commit);
}

/* Paper: a server that its log removes may still be needed as leader until that is committed, for
 * others may lack the entry and be refused for it (thesis section 4.2.2). */
bool configure_lets_campaign(const struct core *core)
{
    if (members_vote(&core->members, core->id) || !is_paper(core))
        return members_vote(&core->members, core->id);
    struct raft_members agreed = configure_at(core, core->view.commit);
    return members_vote(&agreed, core->id);
}

/* What follows from members that have changed. etcd: a leader that does not vote any more goes on
 * leading without counting itself, unless told to step down. */
static void settle(struct core *core)
{
    if (core->view.role != RAFT_LEADER)
        return;
    if (members_vote(&core->members, core->id) || is_paper(core))
        leader_on_members(core);
    else if (raft_steps_down(&core->options))
        role_follower(core, core->view.term, RAFT_NONE);
}

/* raft-rs 0.7 unwraps a leader's own progress when it commits and when its entries become durable
 * (src/raft.rs, lines 943 and 1055). A leader that was removed has none, and panics. */
void configure_require_self(struct core *core)
{
    if (core->options.flavor == RAFT_RAFT_RS && core->view.role == RAFT_LEADER &&
        !core_peer(core, core->id))
        core->output->end = RAFT_PANICKED;
}

void configure_on_change(struct core *core, uint64_t index)
{
    struct raft_set fresh = {{0}};
    if (is_paper(core) || index <= core->view.configured)
        return;
    must(log_knows(&core->log, index) && index <= core->view.commit);
    struct raft_change change = change_at(core, index);
    members_change(&core->members, &change, &fresh);
    core->view.configured = index;
    peers_reseat(core, &fresh);
    settle(core);
}

/* A joint configuration that is to end by itself ends when it is applied: thesis section 4.3. */
static void leave(struct core *core)
{
    uint64_t id = raft_change_id(&(struct raft_change){.count = 0});
    if (configure_allows(core, id))
        leader_on_propose(core, id);
}

void configure_on_applied(struct core *core, uint64_t before)
{
    const struct raft_log *log = &core->log;
    for (size_t i = 0; i < log->change_count && log->changes[i] <= core->view.applied; i++)
        if (log->changes[i] > before)
            configure_on_change(core, log->changes[i]);
    if (core->members.auto_leave && !is_paper(core) && core->view.role == RAFT_LEADER &&
        core->view.applied >= core->pending_change)
        leave(core);
}

/* One change at a time, and none before the leader has committed an entry of its own term: else two
 * leaders may each count a majority that the other's lacks (the single-server bug of 2015). The
 * libraries ask whether all up to the last change, or to the leader's beginning, is applied. A
 * change without steps leaves a joint configuration, so there must be one (etcd, raft-rs). */
bool configure_allows(const struct core *core, uint64_t id)
{
    struct raft_members next = core->members;
    struct raft_set fresh = {{0}};
    struct raft_change change = raft_change_of(id);
    if (core->options.unchecked_changes)
        return true;
    if (change.count == 0 && !members_joint(&core->members))
        return false;
    uint64_t done = is_paper(core) ? core->view.commit : core->view.applied;
    bool own = !is_paper(core) || (done && log_term(&core->log, done) == core->view.term);
    return own && core->pending_change <= done && !members_change(&next, &change, &fresh);
}

void configure_proposed(struct core *core)
{
    core->pending_change = core->log.last;
    if (is_paper(core))
        configure_latest(core);
}

/* Paper: after each step the latest change in the log is in force, and what its commit allows is
 * done: a leader that is no member any more steps down (thesis section 4.2.2), unless its
 * options say otherwise. */
void configure_latest(struct core *core)
{
    uint64_t latest = latest_change(core);
    if (!is_paper(core))
        return;
    if (latest != core->view.configured || core->overwritten) {
        core->overwritten = false;
        core->members = configure_at(core, core->log.last);
        core->view.configured = latest;
        peers_reseat(core, &(struct raft_set){{0}});
        settle(core);
    }
    if (core->view.commit < latest)
        return;
    bool votes = members_vote(&core->members, core->id);
    bool promotable = votes && restricted_has_timer(core);
    core->timer.changed |= core->promotable != promotable;
    core->promotable = promotable;
    core->settled = votes && !core->members.auto_leave;
    if (core->view.role != RAFT_LEADER)
        return;
    if (core->members.auto_leave)
        leave(core);
    else if (!votes && raft_steps_down(&core->options))
        role_follower(core, core->view.term, RAFT_NONE);
}
