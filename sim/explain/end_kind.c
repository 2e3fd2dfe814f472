#include "sim/explain/end_kind.h"

#include "sim/observe/run/run.h"

const char *end_kind_name(enum end_kind kind)
{
#define X(id, name, title) name,
    static const char *const names[] = {END_KINDS(X)};
#undef X
    return names[kind];
}

const char *end_kind_title(enum end_kind kind)
{
#define X(id, name, title) title,
    static const char *const titles[] = {END_KINDS(X)};
#undef X
    return titles[kind];
}

bool run_failed_to_elect(const struct run *run)
{
    if (run->liveness_absent && !run->liveness.partition)
        return run->verdict != VERDICT_PASS;
    return runs_only_user_library(run->scenario) && run->verdict != VERDICT_PASS &&
           !run->cluster->stream->judge.broken && !health_of(run->cluster)->serving &&
           health_quorum_is_connected(run->cluster);
}

/* ---- nodes ---- */

/* No timer or lease of a correct node lasts this long. */
static uint64_t two_timeouts_ns(const struct standstill *standstill, uint32_t id)
{
    const struct raft_options *options = &standstill->run->scenario->nodes[id].options;
    return 2 * raft_longest_wait(options) * timer_unit_ns(options);
}

int compare_logs(const struct node_facts *node, uint64_t last, uint64_t last_term)
{
    if (node->last_term != last_term)
        return node->last_term > last_term ? 1 : -1;
    return node->last > last ? 1 : node->last < last ? -1 : 0;
}

uint32_t candidate_rank(const struct standstill *standstill, uint32_t id)
{
    const struct standstill_node *own = &standstill->nodes[id];
    uint32_t rank = 0;
    for (uint32_t other = 1; other <= standstill->node_count; other++) {
        const struct standstill_node *node = &standstill->nodes[other];
        int order = node->reaches_quorum != own->reaches_quorum
                        ? node->reaches_quorum - own->reaches_quorum
                        : compare_logs(&node->facts, own->facts.last, own->facts.last_term);
        rank += node->facts.up && node->round.begun && (order > 0 || (order == 0 && other < id));
    }
    return rank;
}

bool node_is_bystander(const struct standstill *standstill, uint32_t id)
{
    const struct standstill_node *node = &standstill->nodes[id];
    return !node->round.begun && !members_vote(&node->members, id) &&
           !is_voter(standstill->run->cluster, id);
}

bool campaign_is_overdue(const struct standstill *standstill, uint32_t id)
{
    const struct standstill_node *node = &standstill->nodes[id];
    uint64_t limit_ns = two_timeouts_ns(standstill, id);
    /* A paused node's clock may stand still, so the time must have passed on both clocks. */
    return node->facts.runs && node->facts.role != RAFT_LEADER &&
           node->restart_ns + limit_ns < standstill->at_ns &&
           node->restart_own_ns + limit_ns < node->deadline_own_ns;
}

bool disk_wait_matters(const struct standstill *standstill, uint64_t wait_ns)
{
    return wait_ns > standstill->run->cluster->shortest_timeout_ns / 4;
}

/* ---- rounds ---- */

const struct vote_round *failed_round(const struct standstill *standstill, uint32_t id)
{
    const struct standstill_node *node = &standstill->nodes[id];
    bool is_recent =
        node->round.at_ns + standstill->run->cluster->shortest_timeout_ns > standstill->at_ns;
    const struct vote_round *round =
        is_recent && node->previous.begun && !node->round.won ? &node->previous : &node->round;
    return round->begun && !round->won ? round : NULL;
}

/* A candidate may wait until its own vote is durable. */
bool round_ignored_quorum(const struct vote_round *round)
{
    return round->has_quorum && round->stored;
}

static bool waits_for_disk(const struct standstill *standstill, uint32_t candidate,
                           const struct vote_round *round, uint32_t id)
{
    const struct vote_request *request = &round->requests[id];
    uint32_t sender = request->stage == ASKING_HELD ? candidate : id;
    if (request->stage == ASKING_UNSENT)
        return !round->stored && members_vote(&round->members, id);
    if (request->stage == ASKING_DELIVERED)
        return request->is_writing;
    return (request->stage == ASKING_HELD || request->stage == ASKING_REPLY_HELD) &&
           !request->crashed && request->wait > standstill->nodes[sender].facts.durable;
}

/* Judges a voter that refused, or never answered. */
static void judge_voter(const struct standstill *standstill, uint32_t candidate,
                        const struct vote_round *round, uint32_t id, struct request_findings *found)
{
    const struct vote_request *request = &round->requests[id];
    const struct node_facts *before = &request->before, *after = &request->after;
    found->is_ahead = before->term > round->term || (round->prevote && before->term == round->term);
    found->has_voted =
        !round->prevote && after->term == round->term && after->vote && after->vote != candidate;
    found->has_newer_log = compare_logs(before, round->last, round->last_term) > 0;
    found->has_leader =
        before->role == RAFT_LEADER ||
        (before->leader && request->leader_silent_ns <= two_timeouts_ns(standstill, id));
    found->groundless =
        !found->is_ahead && !found->has_voted && !found->has_newer_log && !found->has_leader;
    found->vote_is_old = found->has_voted && after->vote_term && after->vote_term < after->term &&
                         after->vote != after->leader;
    found->stays_in_old_term = !round->prevote && after->term < round->term;
    found->hides_term =
        request->rejected && request->reply_term < after->term && request->term < after->term;
}

struct request_findings judge_request(const struct standstill *standstill, uint32_t candidate,
                                      const struct vote_round *round, uint32_t id)
{
    const struct vote_request *request = &round->requests[id];
    struct request_findings found = {.waits_for_disk =
                                         waits_for_disk(standstill, candidate, round, id)};
    if (request->stage == ASKING_UNSENT) {
        found.not_asked = members_vote(&round->members, id) && !found.waits_for_disk;
        return found;
    }
    found.wrong_term = !round->prevote && request->term != round->term;
    found.wrong_index = request->index && request->index != round->last;
    bool is_ignored =
        request->stage == ASKING_DELIVERED && !found.waits_for_disk && !request->crashed;
    if (request->rejected || is_ignored)
        judge_voter(standstill, candidate, round, id, &found);
    else if (request->stage > ASKING_DELIVERED)
        found.grants_other_term = request->reply_term != request->term;
    found.term_not_adopted = request->rejected && request->stays_behind &&
                             request->reply_term > standstill->nodes[candidate].facts.term &&
                             request->reply_term == request->after.term;
    return found;
}

/* ---- the kind ---- */

static enum end_kind kind_of_refusal(const struct vote_request *request,
                                     const struct request_findings *found)
{
    if (request->before.leader)
        return END_OLD_LEADER;
    if (found->stays_in_old_term && !request->is_stranger)
        return END_TERM_IGNORED;
    return request->rejected ? END_VOTE_REFUSED : END_NO_REPLY;
}

static enum end_kind kind_of_request(const struct standstill *standstill, uint32_t candidate,
                                     const struct vote_round *round, uint32_t id)
{
    const struct vote_request *request = &round->requests[id];
    const struct request_findings found = judge_request(standstill, candidate, round, id);
    if (found.not_asked)
        return END_NO_REQUEST;
    if (found.wrong_term || found.wrong_index)
        return END_WRONG_REQUEST;
    if (found.term_not_adopted)
        return END_TERM_IGNORED;
    if (found.vote_is_old)
        return END_OLD_VOTE;
    if (found.groundless)
        return kind_of_refusal(request, &found);
    if (found.hides_term)
        return END_TERM_HIDDEN;
    if (found.waits_for_disk || disk_wait_matters(standstill, round->disk_ns) ||
        disk_wait_matters(standstill, request->reply_disk_ns))
        return END_SLOW_DISK;
    return found.has_voted ? END_SPLIT_VOTE : END_OTHER;
}

static enum end_kind first_of(enum end_kind a, enum end_kind b)
{
    return a < b ? a : b;
}

static enum end_kind kind_of_round(const struct standstill *standstill, uint32_t candidate)
{
    const struct vote_round *round = failed_round(standstill, candidate);
    enum end_kind kind = round && round_ignored_quorum(round) ? END_QUORUM_IGNORED : END_OTHER;
    for (uint32_t id = 1; round && id <= standstill->node_count; id++)
        if (id != candidate)
            kind = first_of(kind, kind_of_request(standstill, candidate, round, id));
    return kind;
}

/* Only the nodes that the end state describes count, and only if they could elect a leader. */
static bool takes_part(const struct standstill *standstill, uint32_t id)
{
    return id <= STANDSTILL_NODES && standstill->nodes[id].reaches_quorum &&
           !node_is_bystander(standstill, id);
}

static bool has_committed_own_log(const struct node_facts *leader)
{
    return leader->commit == leader->last && leader->last_term == leader->term;
}

/* A leader that was just elected, after others had been, is one of a series. An election counts
 * only in the second half of the time without faults, in which the cluster should have settled. */
static enum end_kind kind_of_leaders(const struct standstill *standstill)
{
    uint64_t from_ns = max_u64(standstill->since_ns, standstill->quiet_ns), wins = 0;
    uint64_t half_ns = from_ns + (standstill->at_ns - from_ns) / 2;
    enum end_kind kind = END_OTHER;
    for (uint32_t id = 1; id <= standstill->node_count; id++)
        wins += standstill->nodes[id].wins;
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        const struct standstill_node *node = &standstill->nodes[id];
        bool leads = node->facts.role == RAFT_LEADER;
        bool has_lasted = node->elected_ns + two_timeouts_ns(standstill, id) < standstill->at_ns;
        if (!takes_part(standstill, id))
            continue;
        if (leads && (has_lasted || wins <= 1))
            return has_committed_own_log(&node->facts) ? END_IDLE_LEADER : END_NO_COMMIT;
        if (leads || (node->wins && node->elected_ns > half_ns))
            kind = END_DEPOSED;
    }
    return kind;
}

/* Returns true if every node with the newest log should have campaigned by now. */
static bool newest_logs_are_idle(const struct standstill *standstill)
{
    const struct node_facts *newest = NULL;
    bool are_idle = false;
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        const struct node_facts *facts = &standstill->nodes[id].facts;
        int order = newest ? compare_logs(facts, newest->last, newest->last_term) : 1;
        if (!takes_part(standstill, id) || order < 0)
            continue;
        are_idle = (order > 0 || are_idle) && campaign_is_overdue(standstill, id);
        newest = facts;
    }
    return are_idle;
}

enum end_kind end_kind_of(const struct standstill *standstill)
{
    const struct run *run = standstill->run;
    if (!standstill->ended || !run_failed_to_elect(run))
        return health_quorum_is_connected(run->cluster) ? END_OTHER : END_NO_QUORUM;
    enum end_kind kind = kind_of_leaders(standstill);
    if (newest_logs_are_idle(standstill))
        kind = first_of(kind, END_NO_CAMPAIGN);
    for (uint32_t id = 1; id <= standstill->node_count; id++)
        if (takes_part(standstill, id) && candidate_rank(standstill, id) < END_KIND_CANDIDATES)
            kind = first_of(kind, kind_of_round(standstill, id));
    return kind;
}
