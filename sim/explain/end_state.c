#include "sim/explain/end_state.h"

#include <inttypes.h>
#include <string.h>

#include "sim/cluster/faults.h"
#include "sim/cluster/world/world.h"
#include "sim/scenario/round_trip.h"

bool run_shows_library_bug(const struct run *run)
{
    /* Raft promises no safety if a disk loses what was durable, nor does a lease if clocks jump. */
    const struct fault_query beyond_raft = {
        .effects = EFFECT(ERASES_DISK) | EFFECT(FAKES_DURABILITY) | EFFECT(CHANGES_CLOCK)};
    if (cluster_knows(run->cluster, KNOWS_EVENTS) && world_of(run->cluster)->memory.overflowed)
        return true; /* it sent too many messages, whatever else runs */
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

static const char *leader_text(const struct standstill *standstill,
                               const struct vote_request *request)
{
    const struct node_facts *voter = &request->before;
    if (voter->role == RAFT_LEADER)
        return "it was the leader";
    return IF(voter->leader, "it still followed %s, %s", name(standstill, voter->leader),
              request->leader_silent_ns != NS_MAX
                  ? str("last heard %s earlier", str_span(request->leader_silent_ns))
                  : "never heard");
}

/* Returns the grounds in the voter's term, vote and log, or "". */
static const char *grounds_text(const struct standstill *standstill,
                                const struct vote_request *request,
                                const struct request_findings *found, uint32_t id)
{
    const struct node_facts *voter = &request->after;
    return strs_and(
        STRS(IF(found->is_ahead, "it was in %s", term_text(standstill, request->before.term)),
             IF(found->has_voted, "it %s for %s%s",
                found->vote_is_old ? "still held its vote" : "had voted",
                voter->vote == id ? "itself" : name(standstill, voter->vote),
                IF(found->vote_is_old, " from %s", term_text(standstill, voter->vote_term))),
             IF(found->has_newer_log, "its log was newer")));
}

/* Describes a voter that did not grant the vote. */
static const char *voter_text(const struct standstill *standstill, uint32_t candidate,
                              const struct vote_round *round, uint32_t id)
{
    const struct vote_request *request = &round->requests[id];
    const struct request_findings found = judge_request(standstill, candidate, round, id);
    const struct node_facts *voter = &request->after;
    const char *others = JOIN(
        ", and ", leader_text(standstill, request),
        IF(request->is_stranger, "it did not count %s as a voter", name(standstill, candidate)),
        IF(found.stays_in_old_term, "it stayed in %s", term_text(standstill, voter->term)));
    if (!found.groundless)
        return str(" (%s)", JOIN(", and ", grounds_text(standstill, request, &found, id), others));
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
                                   const struct vote_request *request,
                                   const struct request_findings *found)
{
    const char *term = term_text(standstill, request->reply_term);
    if (found->grants_other_term)
        return str(" with %s in reply to %s", term, term_text(standstill, request->term));
    if (found->hides_term)
        return str(", but replied with %s instead of its own", term);
    return IF(found->term_not_adopted, " and replied with %s, which %s did not adopt", term,
              name(standstill, candidate));
}

static const char *loss_text(const struct vote_request *request)
{
    return record_detail_name(&(struct record){.kind = RECORD_LOST, .detail = request->loss});
}

/* Describes a request that has not reached the voter. */
static const char *undelivered_text(const struct standstill *standstill, uint32_t candidate,
                                    const struct vote_round *round, uint32_t id)
{
    const struct vote_request *request = &round->requests[id];
    const struct request_findings found = judge_request(standstill, candidate, round, id);
    const char *sender = name(standstill, candidate);
    if (found.not_asked)
        return "got no request, as none was sent";
    if (request->stage == ASKING_UNSENT)
        return str("got no request while %s was waiting for its disk", sender);
    if (found.waits_for_disk)
        return str("got no request yet, as it was still waiting for %s's disk", sender);
    if (request->crashed)
        return str("never got the request (%s crashed before it left)", sender);
    if (request->stage == ASKING_HELD)
        return str("got no request yet, as it had not left %s", sender);
    if (!standstill->nodes[id].facts.up)
        return "could not answer (down)";
    return request->lost ? str("never got the request (%s)", loss_text(request))
                         : "did not get it in time";
}

/* Returns why a grant did not count, or "". */
static const char *grant_text(const struct standstill *standstill, uint32_t candidate,
                              const struct vote_request *request,
                              const struct request_findings *found)
{
    if (found->waits_for_disk)
        return ", but the reply was still waiting for its disk";
    if (request->crashed)
        return ", but crashed before the reply left";
    if (request->lost)
        return str(", but the reply was lost (%s)", loss_text(request));
    if (request->stage < ASKING_COMPLETE)
        return ", but the reply had not arrived";
    return IF(request->late, ", but only after %s had left that round",
              name(standstill, candidate));
}

/* Returns the words that follow the voter's name. */
static const char *request_text(const struct standstill *standstill, uint32_t candidate,
                                const struct vote_round *round, uint32_t id)
{
    const struct vote_request *request = &round->requests[id];
    const struct request_findings found = judge_request(standstill, candidate, round, id);
    const char *term = reply_term_text(standstill, candidate, request, &found);
    const char *wait = IF(disk_wait_matters(standstill, request->reply_disk_ns),
                          " (the reply waited %s for its disk)", str_span(request->reply_disk_ns));
    if (request->stage < ASKING_DELIVERED)
        return undelivered_text(standstill, candidate, round, id);
    if (request->stage == ASKING_DELIVERED && request->crashed)
        return "crashed before it answered";
    if (request->stage == ASKING_DELIVERED)
        return found.waits_for_disk
                   ? "had not answered, and was still waiting for its disk"
                   : str("never answered%s", voter_text(standstill, candidate, round, id));
    if (request->rejected)
        return str("refused%s%s%s%s", voter_text(standstill, candidate, round, id), term, wait,
                   IF(found.waits_for_disk, ", in a reply that was still waiting for its disk"));
    return str("granted it%s%s%s", term, grant_text(standstill, candidate, request, &found), wait);
}

/* ---- one round ---- */

/* Voters with the same outcome share a clause. */
static const char *requests_text(const struct standstill *standstill, uint32_t candidate,
                                 const struct vote_round *round)
{
    struct strs outcomes = {0}, clauses = {0};
    struct raft_set *groups = NULL;
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        if (id == candidate ||
            (round->requests[id].stage == ASKING_UNSENT && !members_vote(&round->members, id)))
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
    const struct vote_round *round = failed_round(standstill, candidate);
    const char *claim = "";
    if (!round)
        return "";
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        const struct request_findings found = judge_request(standstill, candidate, round, id);
        if (found.wrong_index)
            claim = str(", claiming last entry %" PRIu64, round->requests[id].index);
        if (found.wrong_term)
            claim = str(", but sent %s", term_text(standstill, round->requests[id].term));
    }
    return SENTENCES(
        str("It asked for %s %s%s%s: %s.", round->prevote ? "pre-votes for" : "votes in",
            term_text(standstill, round->term), claim,
            IF(round->repeats, ", and repeated %s", str_counted(round->repeats, "request")),
            requests_text(standstill, candidate, round)),
        IF(disk_wait_matters(standstill, round->disk_ns), "The requests waited %s for its disk.",
           str_span(round->disk_ns)),
        IF(round_ignored_quorum(round), "With its own vote that is a quorum, but it did not %s.",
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
    uint64_t last_ns =
        node->timeouts ? node->timeout_ns[(node->timeouts - 1) % STANDSTILL_CAMPAIGNS] : 0;
    bool is_overdue = campaign_is_overdue(standstill, id);
    const char *campaigns =
        node->timeouts
            ? JOIN(", ", str("It campaigned %s", str_times(node->timeouts)),
                   is_overdue ? str("but not since %s", str_at(last_ns)) : pace_text(node),
                   IF(node->wins, "and won %s (last at %s)", str_times(node->wins),
                      str_at(node->elected_ns)))
            : IF(node->facts.role != RAFT_LEADER, "It did not campaign");
    return SENTENCES(
        IF(*campaigns, "%s.", campaigns),
        IF(is_overdue && (!node->timeouts || node->restart_ns > last_ns),
           "It has followed no leader and granted no vote since %s.", str_at(node->restart_ns)),
        IF(node->facts.runs && !node->facts.has_timer, "It has no timer running."),
        IF(is_overdue && node->postponed, "It restarted its timer %s on refusing a vote.",
           str_times(node->postponed)));
}

static const char *held_text(const struct standstill_node *node, const struct step_message *message)
{
    return IF(message->label.wait > node->facts.durable,
              " (that message is still waiting for its disk)");
}

/* Describes the node's latest reply to a leader that is still in office. */
static const char *append_reply_text(const struct standstill *standstill, uint32_t id)
{
    const struct standstill_node *node = &standstill->nodes[id];
    const struct raft_message *reply = &node->append_reply.label;
    if (reply->to != node->heartbeat.peer ||
        node->append_reply.at_ns < standstill->nodes[reply->to].elected_ns)
        return node->ticket > node->facts.durable ? "is waiting for its disk"
                                                  : "answered no append";
    return str("%s%s",
               reply->reject ? "rejected its last append"
                             : str("acknowledged entry %" PRIu64 " in %s", reply->index,
                                   term_text(standstill, reply->term)),
               held_text(node, &node->append_reply));
}

/* Describes replication, which matters if a leader is elected but does not work. */
static const char *replication_text(const struct standstill *standstill, uint32_t id)
{
    const struct standstill_node *node = &standstill->nodes[id];
    const struct record *heard = &node->heartbeat;
    const struct standstill_node *leader = &standstill->nodes[heard->peer];
    if (node->facts.role == RAFT_LEADER)
        return str("It was elected at %s, has committed up to %" PRIu64 ", and %s.",
                   str_at(node->elected_ns), node->facts.commit,
                   !node->append.label.from || node->append.at_ns < node->elected_ns
                       ? "has sent no append"
                       : str("last sent an append at %s%s", str_at(node->append.at_ns),
                             held_text(node, &node->append)));
    if (leader->facts.role != RAFT_LEADER || heard->term != leader->facts.term)
        return IF(node->facts.leader && heard->peer == node->facts.leader,
                  "It last heard from %s at %s.", name(standstill, heard->peer),
                  str_at(heard->at_ns));
    return str("It last heard from %s at %s, and %s.", name(standstill, heard->peer),
               str_at(heard->at_ns), append_reply_text(standstill, id));
}

/* Returns the followers whose acknowledgement of that entry has reached the leader. */
static struct raft_set acknowledged_by(const struct standstill *standstill, uint32_t leader,
                                       uint64_t index)
{
    const struct standstill_node *node = &standstill->nodes[leader];
    struct raft_set followers = {{0}};
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        const struct record *highest = &standstill->nodes[id].acknowledged;
        if (highest->peer == leader && highest->term == node->facts.term &&
            highest->index >= index && members_vote(&node->members, id))
            raft_set_add(&followers, id);
    }
    return followers;
}

/* Says whether a leader that cannot commit lacks acknowledgements, or does not count them. */
static const char *acknowledgements_text(const struct standstill *standstill, uint32_t leader)
{
    const struct standstill_node *node = &standstill->nodes[leader];
    struct raft_set best = {{0}};
    uint64_t best_index = node->facts.commit;
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        uint64_t index = standstill->nodes[id].acknowledged.index;
        const struct raft_set followers = acknowledged_by(standstill, leader, index);
        struct raft_set all = followers;
        raft_set_add(&all, leader);
        if (index > best_index && raft_set_has(&followers, id) &&
            members_quorum(&node->members, &all)) {
            best = followers;
            best_index = index;
        }
    }
    if (best_index > node->facts.commit)
        return str("A quorum's acknowledgements of entry %" PRIu64 " arrived (from %s).",
                   best_index, names(standstill, &best));
    struct raft_set alone = {{0}};
    raft_set_add(&alone, leader);
    return IF(node->facts.last > node->facts.commit && !members_quorum(&node->members, &alone),
              "No quorum's acknowledgements of entry %" PRIu64 " arrived.", node->facts.commit + 1);
}

/* A library may ignore a reply that comes after its own timeout. */
static const char *commit_text(const struct standstill *standstill, uint32_t leader)
{
    return SENTENCES(acknowledgements_text(standstill, leader),
                     str("Apart from faults, %s.",
                         round_trip_and_sync_text(scenario_round_trip(standstill->run->scenario))));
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
             IF(!facts->runs, "blocked"),
             IF(facts->runs && !node->reaches_quorum, "cut off from a quorum"),
             IF(disk_wait_matters(standstill, facts->sync_ns), "in a disk write for %s",
                str_span(facts->sync_ns))));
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
    bool cannot_commit = end_kind_of(standstill) == END_NO_COMMIT;
    lines_add(&lines, "",
              str("At %s, %s%s:", str_at(standstill->at_ns),
                  standstill->led ? str("%s after the last leader stopped working",
                                        str_span(standstill->at_ns - standstill->since_ns))
                                  : "with no working leader so far",
                  IF(*voters, ", all have the %s", voters)))
        ->heading = true;
    for (uint32_t id = 1; id <= standstill->node_count && id <= STANDSTILL_NODES; id++) {
        const struct standstill_node *node = &standstill->nodes[id];
        bool is_told = !node->round.begun || candidate_rank(standstill, id) < candidates;
        bool is_brief = node_is_bystander(standstill, id) ||
                        (!is_told && !node->wins && node->facts.role != RAFT_LEADER &&
                         !campaign_is_overdue(standstill, id));
        const char *text = node->facts.up ? state_text(standstill, id, !*voters) : "down.";
        if (node->facts.up && !is_brief) {
            bool is_stuck_leader = cannot_commit && node->facts.role == RAFT_LEADER;
            text = SENTENCES(text, replication_text(standstill, id),
                             is_stuck_leader ? commit_text(standstill, id) : "",
                             campaigns_text(standstill, id),
                             is_told ? round_text(standstill, id) : "");
        }
        lines_add(&lines, name(standstill, id), text);
    }
    if (standstill->node_count > STANDSTILL_NODES)
        lines_add(&lines, "..",
                  str("The list omits %s.",
                      str_counted(standstill->node_count - STANDSTILL_NODES, "other node")));
    return lines;
}
