#include "sim/explain/end_state.h"

#include <inttypes.h>
#include <string.h>

#include "sim/cluster/faults.h"
#include "sim/observe/run/account.h"
#include "sim/scenario/epochs.h"

static bool runs_only_user_library(const struct scenario *scenario)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (!scenario->nodes[id].backend.build)
            return false;
    return true;
}

bool run_failed_to_elect(const struct run *run)
{
    if (run->liveness_absent && !run->liveness.partition)
        return run->verdict != VERDICT_PASS;
    return runs_only_user_library(run->scenario) && run->verdict != VERDICT_PASS &&
           !run->cluster->stream->judge.broken && !health_of(run->cluster)->serving &&
           health_quorum_is_connected(run->cluster);
}

bool run_shows_library_bug(const struct run *run)
{
    /* Raft promises no safety if a disk loses what was durable, nor does a lease if clocks jump. */
    const struct fault_query beyond_raft = {
        .effects = EFFECT(ERASES_DISK) | EFFECT(FAKES_DURABILITY) | EFFECT(CHANGES_CLOCK)};
    if (!runs_only_user_library(run->scenario) || run->scenario->layout.partition_count)
        return false;
    return run->verdict == VERDICT_LIVENESS ||
           (run->verdict == VERDICT_SAFETY && !fault_find(run->cluster, beyond_raft));
}

/* ---- words ---- */

static const char *name(const struct standstill *standstill, uint32_t id)
{
    return node_name(standstill->run->cluster, id);
}

static const char *names(const struct standstill *standstill, const struct raft_set *set)
{
    struct strs all = {0};
    for (uint32_t id = 0; (id = raft_set_next(set, id));)
        strs_add(&all, name(standstill, id));
    return all.count ? strs_and(strs_first(all, STANDSTILL_NODES)) : "none";
}

/* "term 3", or "epoch 3" for KRaft. */
static const char *term_text(const struct standstill *standstill, uint64_t term)
{
    return str("%s %" PRIu64, scenario_is_kraft(standstill->run->scenario) ? "epoch" : "term",
               term);
}

static const char *entry_text(const struct standstill *standstill, const struct node_facts *node)
{
    return node->last ? str("last entry %" PRIu64 " of %s", node->last,
                            term_text(standstill, node->last_term))
                      : "empty log";
}

static const char *voters_text(const struct standstill *standstill, uint32_t id)
{
    const struct raft_members *members = &standstill->nodes[id].members;
    return str("voters %s%s", names(standstill, &members->voters),
               IF(raft_set_count(&members->outgoing), ", jointly with %s",
                  names(standstill, &members->outgoing)));
}

/* ---- one request ---- */

/* Returns a positive number if the voter's log is newer than the candidate's, and 0 if equal. */
static int compare_logs(const struct node_facts *voter, uint64_t last, uint64_t last_term)
{
    if (voter->last_term != last_term)
        return voter->last_term > last_term ? 1 : -1;
    return voter->last > last ? 1 : voter->last < last ? -1 : 0;
}

static const char *leader_text(const struct standstill *standstill,
                               const struct vote_request *request)
{
    const struct node_facts *voter = &request->before;
    if (voter->role == RAFT_LEADER)
        return "it was the leader";
    return IF(voter->leader, "it still followed %s, %s", name(standstill, voter->leader),
              voter->heard == voter->leader
                  ? str("last heard %s earlier", str_span(request->delivered_ns - voter->heard_ns))
                  : "never heard");
}

/* Returns what in the voter's state requires a rejection by Raft's rules, or "". */
static const char *grounds_text(const struct standstill *standstill, uint32_t candidate,
                                const struct vote_round *round, uint32_t id)
{
    const struct vote_request *request = &round->requests[id];
    const struct node_facts *voter = &request->after;
    bool is_ahead = request->before.term > round->term ||
                    (round->prevote && request->before.term == round->term);
    bool has_voted =
        !round->prevote && voter->term == round->term && voter->vote && voter->vote != candidate;
    bool is_old =
        voter->vote_term && voter->vote_term < voter->term && voter->vote != voter->leader;
    return strs_and(
        STRS(IF(is_ahead, "it was in %s", term_text(standstill, request->before.term)),
             IF(has_voted, "it %s for %s%s", is_old ? "still held its vote" : "had voted",
                voter->vote == id ? "itself" : name(standstill, voter->vote),
                IF(is_old, " from %s", term_text(standstill, voter->vote_term))),
             IF(compare_logs(&request->before, round->last, round->last_term) > 0,
                "its log was newer")));
}

/* Describes a voter that did not grant the vote. */
static const char *voter_text(const struct standstill *standstill, uint32_t candidate,
                              const struct vote_round *round, uint32_t id)
{
    const struct vote_request *request = &round->requests[id];
    const struct node_facts *voter = &request->after;
    const char *grounds = grounds_text(standstill, candidate, round, id);
    const char *others = JOIN(
        ", and ", leader_text(standstill, request),
        IF(request->is_stranger, "it did not count %s as a voter", name(standstill, candidate)),
        IF(!round->prevote && voter->term < round->term, "it stayed in %s",
           term_text(standstill, voter->term)));
    if (*grounds)
        return str(" (%s)", JOIN(", and ", grounds, others));
    bool is_free = !voter->vote || voter->term < round->term;
    return str(", although its log was %s and it %s%s",
               compare_logs(&request->before, round->last, round->last_term) ? "older" : "equal",
               round->prevote ? str("was a %s in %s", raft_role_name(request->before.role),
                                    term_text(standstill, request->before.term))
               : is_free      ? str("had not voted in %s", term_text(standstill, round->term))
                              : str("had voted for %s", name(standstill, candidate)),
               IF(*others, " (%s)", others));
}

/* Returns what is remarkable about the term of a reply, or "". */
static const char *reply_term_text(const struct standstill *standstill, uint32_t candidate,
                                   const struct vote_request *request)
{
    const struct node_facts *now = &standstill->nodes[candidate].facts;
    const char *term = term_text(standstill, request->reply_term);
    if (!request->rejected)
        return IF(request->reply_term != request->term, " with %s in reply to %s", term,
                  term_text(standstill, request->term));
    if (request->reply_term < request->after.term && request->term < request->after.term)
        return str(", but replied with %s instead of its own", term);
    return IF(request->stage == ASKING_COMPLETE && request->reply_term > now->term &&
                  request->reply_term == request->after.term,
              " and replied with %s, which %s did not adopt", term, name(standstill, candidate));
}

/* Returns the words that follow the voter's name. */
static const char *request_text(const struct standstill *standstill, uint32_t candidate,
                                const struct vote_round *round, uint32_t id)
{
    const struct vote_request *request = &round->requests[id];
    const char *loss =
        IF(request->lost, "%s",
           record_detail_name(&(struct record){.kind = RECORD_LOST, .detail = request->loss}));
    if (request->stage == ASKING_UNSENT)
        return "got no request, as none was sent";
    if (request->stage == ASKING_SENT && !standstill->nodes[id].facts.up)
        return "could not answer (down)";
    if (request->stage == ASKING_SENT)
        return request->lost ? str("never got the request (%s)", loss) : "did not get it in time";
    if (request->stage == ASKING_DELIVERED)
        return str("never answered%s", voter_text(standstill, candidate, round, id));
    if (request->rejected)
        return str("refused%s%s", voter_text(standstill, candidate, round, id),
                   reply_term_text(standstill, candidate, request));
    return str("granted it%s%s", reply_term_text(standstill, candidate, request),
               request->lost                      ? str(", but the reply was lost (%s)", loss)
               : request->stage < ASKING_COMPLETE ? ", but the reply had not arrived"
               : request->late
                   ? str(", but only after %s had left that round", name(standstill, candidate))
                   : "");
}

/* ---- one round ---- */

/* Returns the latest round whose requests have had time to be answered. */
static const struct vote_round *settled_round(const struct standstill *standstill, uint32_t id)
{
    const struct standstill_node *node = &standstill->nodes[id];
    bool is_recent =
        node->round.at_ns + standstill->run->cluster->shortest_timeout_ns > standstill->at_ns;
    return is_recent && node->previous.begun && !node->round.won ? &node->previous : &node->round;
}

/* Voters with the same outcome share a clause. */
static const char *requests_text(const struct standstill *standstill, uint32_t candidate,
                                 const struct vote_round *round)
{
    struct strs outcomes = {0}, clauses = {0};
    struct raft_set *groups = NULL;
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        if (id == candidate || (round->requests[id].stage == ASKING_UNSENT &&
                                !members_vote(&standstill->nodes[candidate].members, id)))
            continue;
        const char *outcome = request_text(standstill, candidate, round, id);
        size_t at = 0;
        while (at < outcomes.count && strcmp(outcomes.items[at], outcome) != 0)
            at++;
        if (at == outcomes.count) {
            groups = str_scope_grow(groups, at, sizeof *groups);
            strs_add(&outcomes, outcome);
        }
        raft_set_add(&groups[at], id);
    }
    for (size_t i = 0; i < outcomes.count; i++)
        strs_add(&clauses, str("%s %s%s", names(standstill, &groups[i]),
                               IF(raft_set_count(&groups[i]) > 1, "each "), outcomes.items[i]));
    return clauses.count ? strs_join(clauses, "; ") : "there is no other voter";
}

static const char *round_text(const struct standstill *standstill, uint32_t candidate)
{
    const struct vote_round *round = settled_round(standstill, candidate);
    struct raft_set votes = {{0}};
    const char *claim = "";
    if (!round->begun || round->won)
        return "";
    raft_set_add(&votes, candidate);
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        const struct vote_request *request = &round->requests[id];
        if (request->stage == ASKING_COMPLETE && !request->rejected && !request->late)
            raft_set_add(&votes, id);
        if (request->stage != ASKING_UNSENT && request->index && request->index != round->last)
            claim = str(", claiming last entry %" PRIu64, request->index);
        if (request->stage != ASKING_UNSENT && !round->prevote && request->term != round->term)
            claim = str(", but sent %s", term_text(standstill, request->term));
    }
    bool has_quorum = members_quorum(&standstill->nodes[candidate].members, &votes);
    return SENTENCES(
        str("It asked for %s %s%s%s: %s.", round->prevote ? "pre-votes for" : "votes in",
            term_text(standstill, round->term), claim,
            IF(round->repeats, ", and repeated %s", str_counted(round->repeats, "request")),
            requests_text(standstill, candidate, round)),
        IF(has_quorum, "With its own vote that is a quorum, but it did not %s.",
           round->prevote ? "start the election" : "become leader"));
}

/* ---- one node ---- */

static const char *pace_text(const struct standstill_node *node)
{
    uint64_t least_ns = NS_MAX, most_ns = 0;
    for (uint64_t i = 1; i < min_u64(node->timeouts, STANDSTILL_CAMPAIGNS); i++) {
        uint64_t gap_ns = node->timeout_ns[(node->timeouts - i) % STANDSTILL_CAMPAIGNS] -
                          node->timeout_ns[(node->timeouts - i - 1) % STANDSTILL_CAMPAIGNS];
        least_ns = min_u64(least_ns, gap_ns);
        most_ns = max_u64(most_ns, gap_ns);
    }
    if (node->timeouts < STANDSTILL_CAMPAIGNS)
        return "";
    return least_ns == most_ns ? str("exactly every %s", str_span(most_ns))
                               : str("every %s to %s", str_span(least_ns), str_span(most_ns));
}

static const char *campaigns_text(const struct standstill *standstill, uint32_t id)
{
    const struct standstill_node *node = &standstill->nodes[id];
    const struct raft_options *options = &standstill->run->scenario->nodes[id].options;
    uint64_t last_ns =
        node->timeouts ? node->timeout_ns[(node->timeouts - 1) % STANDSTILL_CAMPAIGNS] : 0;
    uint64_t overdue_ns = last_ns + 2 * raft_longest_wait(options) * timer_unit_ns(options);
    bool has_stopped = overdue_ns < standstill->at_ns && node->facts.role != RAFT_LEADER;
    const char *campaigns =
        node->timeouts
            ? JOIN(", ", str("It campaigned %s", str_times(node->timeouts)),
                   has_stopped ? str("but not since %s", str_at(last_ns)) : pace_text(node),
                   IF(node->wins, "and won %s", str_times(node->wins)))
            : IF(node->facts.role != RAFT_LEADER, "It did not campaign");
    return SENTENCES(
        IF(*campaigns, "%s.", campaigns), IF(!node->facts.has_timer, "It has no timer running."),
        IF(has_stopped && node->postponed, "It restarted its timer %s on refusing a vote.",
           str_times(node->postponed)));
}

/* Describes replication, which matters if a leader is elected but does not work. */
static const char *replication_text(const struct standstill *standstill, uint32_t id)
{
    const struct standstill_node *node = &standstill->nodes[id];
    const struct record *reply = &node->append_reply;
    if (node->facts.role == RAFT_LEADER)
        return str("It was elected at %s, has committed up to %" PRIu64 ", and %s.",
                   str_at(node->elected_ns), node->facts.commit,
                   node->sent_append_ns < node->elected_ns
                       ? "has sent no append"
                       : str("last sent an append at %s", str_at(node->sent_append_ns)));
    const struct node_facts *leader = &standstill->nodes[node->facts.heard].facts;
    if (leader->role != RAFT_LEADER || !leader->up)
        return IF(node->facts.leader && node->facts.heard == node->facts.leader,
                  "It last heard from %s at %s.", name(standstill, node->facts.heard),
                  str_at(node->facts.heard_ns));
    return str("It last heard from %s at %s, and %s.", name(standstill, node->facts.heard),
               str_at(node->facts.heard_ns),
               reply->peer != node->facts.heard ||
                       reply->at_ns < standstill->nodes[node->facts.heard].elected_ns
                   ? "answered no append"
               : reply->reject ? "rejected its last append"
                               : str("acknowledged entry %" PRIu64 " in %s", reply->index,
                                     term_text(standstill, reply->term)));
}

static const char *state_text(const struct standstill *standstill, uint32_t id, bool with_voters)
{
    const struct standstill_node *node = &standstill->nodes[id];
    const struct node_facts *facts = &node->facts;
    return str(
        "%s.",
        JOIN(", ", str("%s in %s", raft_role_name(facts->role), term_text(standstill, facts->term)),
             entry_text(standstill, facts), with_voters ? voters_text(standstill, id) : "",
             IF(!members_vote(&node->members, id), "not a voter itself"),
             IF(!facts->runs, "blocked")));
}

/* Counts the candidates that come before this one: newer logs first, then lower ids. */
static uint32_t rank_of(const struct standstill *standstill, uint32_t id)
{
    const struct node_facts *own = &standstill->nodes[id].facts;
    uint32_t rank = 0;
    for (uint32_t other = 1; other <= standstill->node_count; other++) {
        const struct standstill_node *node = &standstill->nodes[other];
        int order = compare_logs(&node->facts, own->last, own->last_term);
        rank += node->facts.up && node->round.begun && (order > 0 || (order == 0 && other < id));
    }
    return rank;
}

/* Returns the voters if all running nodes agree on them, or else "". */
static const char *common_voters_text(const struct standstill *standstill)
{
    const char *common = "";
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        if (!standstill->nodes[id].facts.up)
            continue;
        if (*common && strcmp(common, voters_text(standstill, id)) != 0)
            return "";
        common = voters_text(standstill, id);
    }
    return common;
}

struct lines end_state_lines(const struct standstill *standstill, uint32_t candidates)
{
    struct lines lines = {0};
    if (!standstill->ended || !run_failed_to_elect(standstill->run))
        return lines;
    const char *voters = common_voters_text(standstill);
    lines_add(&lines, "",
              str("At %s, %s%s:", str_at(standstill->at_ns),
                  standstill->led ? str("%s after the last leader stopped working",
                                        str_span(standstill->at_ns - standstill->since_ns))
                                  : "with no working leader so far",
                  IF(*voters, ", all have the %s", voters)))
        ->heading = true;
    for (uint32_t id = 1; id <= standstill->node_count && id <= STANDSTILL_NODES; id++) {
        const struct standstill_node *node = &standstill->nodes[id];
        bool is_told = !node->round.begun || rank_of(standstill, id) < candidates;
        bool is_idle = !node->round.begun && !members_vote(&node->members, id) &&
                       !is_voter(standstill->run->cluster, id);
        lines_add(&lines, name(standstill, id),
                  !node->facts.up ? "down."
                  : !is_told || is_idle
                      ? state_text(standstill, id, !*voters)
                      : SENTENCES(state_text(standstill, id, !*voters),
                                  replication_text(standstill, id), campaigns_text(standstill, id),
                                  round_text(standstill, id)));
    }
    if (standstill->node_count > STANDSTILL_NODES)
        lines_add(&lines, "..",
                  str("The list omits %s.",
                      str_counted(standstill->node_count - STANDSTILL_NODES, "other node")));
    return lines;
}
