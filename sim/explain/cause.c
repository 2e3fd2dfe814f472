/* Describes why a leader was lost. */
#include <inttypes.h>

#include "sim/cluster/sets.h"
#include "sim/explain/campaign.h"
#include "sim/explain/cause.h"
#include "sim/show/ending.h"

bool is_fault_evident(const struct explain *explain, const struct episode *outage,
                      const struct deed *fault)
{
    uint64_t evident = outage->cause == CAUSE_REMOVAL ? EFFECT(REMOVES_MEMBER)
                                                      : EFFECTS_ENDING_PROCESS | EFFECT(PAUSES);
    uint32_t subject = outage->cause == CAUSE_QUORUM ? outage->by : outage->lost;
    if (outage->cause == CAUSE_TRANSFER && action_does(fault->action, EFFECT(TRANSFERS))) {
        evident = EFFECT(TRANSFERS);
        subject = explain->watch->lost_leaders[outage - explain->page.episodes].transferee;
    }
    return !outage->awaited && action_does(fault->action, evident) &&
           raft_set_count(&fault->hit) == 1 && raft_set_has(&fault->hit, subject);
}

const char *cause_with_fault_text(const struct explain *explain, uint32_t outage_index)
{
    const struct episode *outage = &explain->page.episodes[outage_index];
    const struct deed *fault = fault_causing_outage(explain, outage);
    bool is_cited = fault && is_fault_evident(explain, outage, fault);
    return str("At %s %s%s.", str_at(outage->begin_ns), cause_text(explain, outage_index),
               scenario_line_text(explain, is_cited ? fault : NULL));
}

/* Returns how long the write blocked the leader. An unfinished write counts up to the end of the
 * run. */
static uint64_t write_duration_ns(const struct explain *explain, const struct lost_leader *former)
{
    uint64_t end_ns =
        former->write_to_ns == NONE_NS ? explain->run->simulated_ns : former->write_to_ns;
    return former->write_from_ns == NONE_NS ? 0 : end_ns - former->write_from_ns;
}

/* Returns true if the fault has any of these effects. `fault` may be NULL. */
static bool fault_has_any_effect(const struct deed *fault, uint64_t effects)
{
    return fault && action_does(fault->action, effects);
}

/* Returns a clause that says how a slow or hung disk write stopped the leader from working. */
static const char *slow_write_cause_text(const struct explain *explain,
                                         const struct episode *outage,
                                         const struct lost_leader *former)
{
    uint64_t usual_ns = distribution_median(&explain->page.scenario->fsync) *
                        syncs_of_entries(&explain->cluster->nodes[outage->lost]->host);
    const char *lost = name_of(explain, outage->lost);
    if (former->leads && raft_set_count(&former->hung) > 1)
        return str("disk writes on %s hung, so %s could not commit",
                   names_text(explain, &former->hung), lost);
    if (former->write_from_ns == NONE_NS)
        return str("%s was blocked by its disk", lost);
    const char *verb = former->write_to_ns == NONE_NS ? "hung for at least"
                       : former->write_lost           ? "hung for"
                                                      : "took";
    return str("a disk write on %s %s %s%s and %s", lost, verb,
               str_span(write_duration_ns(explain, former)),
               IF(usual_ns, " (normally %s)", str_span(usual_ns)),
               former->leads ? "stalled all commits" : "blocked the node");
}

/* Counts the trace events of one kind during the outage. Only events still in the ring buffer are
 * counted. */
static uint32_t count_events_in_outage(const struct explain *explain, const struct episode *outage,
                                       enum record_kind kind)
{
    uint32_t count = 0;
    for (uint64_t i = 0; i < explain->watch->seen_count; i++) {
        const struct seen *seen = trace_event_at(explain->watch, i);
        count += seen && seen->record.kind == kind && seen->record.at_ns >= outage->begin_ns &&
                 seen->record.at_ns <= outage->end_ns;
    }
    return count;
}

/* Returns a clause such as "n1 transferred leadership to n2". */
static const char *leadership_transfer_text(const struct explain *explain,
                                            const struct episode *outage,
                                            const struct lost_leader *former)
{
    const char *lost = name_of(explain, outage->lost),
               *transferee = name_of(explain, former->transferee);
    const char *stop =
        fault_has_any_effect(fault_causing_outage(explain, outage), EFFECT(SHUTS_DOWN))
            ? "got SIGTERM and "
            : "";
    if (former->transferee && scenario_is_kraft(explain->page.scenario))
        return str("%s %sresigned, naming %s as its preferred successor", lost, stop, transferee);
    if (!former->transferee)
        return str("%s %stransferred its leadership", lost, stop);
    if (outage->outcome == OUTCOME_ELECTED && outage->leader == former->transferee)
        return str("%s %stransferred leadership to %s", lost, stop, transferee);
    return str("%s %sbegan to transfer leadership to %s, and accepted no commands %s", lost, stop,
               transferee,
               count_events_in_outage(explain, outage, RECORD_TRANSFER_ABORTED)
                   ? "until it aborted the transfer"
                   : "in the meantime");
}

/* Returns the fault that dropped the lost message, or NULL. */
static const struct deed *fault_that_dropped(const struct cluster_state *cluster,
                                             const struct record *lost)
{
    const struct fault_query query = {.during = timespan_at(lost->at_ns),
                                      .from = lost->node,
                                      .to = lost->peer,
                                      .effects = EFFECT(DROPS_MESSAGES),
                                      .kinds = UINT64_C(1) << lost->message};
    return fault_next(cluster, &query, NULL);
}

/* Returns the fault that dropped a message needed for the transfer, or NULL. It checks the request
 * to campaign first, then the votes, then the entries that the transferee needed to catch up. */
static const struct deed *fault_dropping_transfer_message(const struct explain *explain,
                                                          const struct episode *outage,
                                                          uint32_t transferee)
{
    const uint64_t steps[] = {RAFT_MSG_BIT(TIMEOUT_NOW) | RAFT_MSG_BIT(END_EPOCH),
                              RAFT_MSG_BIT(VOTE) | RAFT_MSG_BIT(VOTE_REPLY) |
                                  RAFT_MSG_BIT(PREVOTE) | RAFT_MSG_BIT(PREVOTE_REPLY),
                              RAFT_MSG_BIT(APPEND) | RAFT_MSG_BIT(APPEND_REPLY) |
                                  RAFT_MSG_BIT(SNAPSHOT) | RAFT_MSG_BIT(HEARTBEAT) |
                                  RAFT_MSG_BIT(HEARTBEAT_REPLY)};
    for (size_t step = 0; step < countof(steps); step++)
        for (uint64_t i = 0; i < explain->watch->seen_count; i++) {
            const struct seen *seen = trace_event_at(explain->watch, i);
            const struct record *lost = seen ? &seen->record : NULL;
            if (!lost || lost->kind != RECORD_LOST || lost->detail != LOSS_PLAN ||
                !(steps[step] >> lost->message & 1) || lost->at_ns < outage->begin_ns ||
                lost->at_ns > outage->end_ns ||
                (lost->node != transferee && lost->peer != transferee))
                continue;
            const struct deed *fault = fault_that_dropped(explain->cluster, lost);
            if (fault)
                return fault;
        }
    return NULL;
}

/* Returns the fault that stopped the leadership transfer, or NULL. That is a fault that made the
 * transferee unavailable, or that dropped a message of the transfer. */
static const struct deed *obstacle_to_transfer(const struct explain *explain,
                                               const struct episode *outage, uint32_t transferee)
{
    const struct cluster_state *cluster = explain->cluster;
    const struct fault_query query = {.during = timespan_at(outage->begin_ns),
                                      .node = transferee,
                                      .from = outage->lost,
                                      .to = transferee,
                                      .effects = EFFECT(KEEPS_DOWN) | EFFECT(FAILS_WRITES) |
                                                 EFFECT(PAUSES) | EFFECT(HANGS_WRITES) |
                                                 EFFECT(PARTITIONS) | EFFECT(CUTS_LINKS),
                                      .lasting = true};
    const struct deed *fault = fault_find(cluster, query);
    return fault ? fault : fault_dropping_transfer_message(explain, outage, transferee);
}

const char *failed_transfer_text(const struct explain *explain, uint32_t outage_index)
{
    const struct episode *outage = &explain->page.episodes[outage_index];
    if (outage->cause != CAUSE_TRANSFER)
        return "";
    uint32_t transferee = explain->watch->lost_leaders[outage_index].transferee;
    if (!transferee || outage->leader == transferee)
        return "";
    const struct deed *fault = obstacle_to_transfer(explain, outage, transferee);
    uint32_t dropped = count_events_in_outage(explain, outage, RECORD_PROPOSAL_DROPPED);
    return SENTENCES(IF(fault, "%s could not take over because of %s.",
                        name_of(explain, transferee), fault_phrase_text(explain, fault)),
                     IF(dropped, "%s %s dropped.", str_count(dropped),
                        dropped == 1 ? "command was" : "commands were"));
}

const char *host_bugs_text(const struct explain *explain, uint32_t node)
{
    static const char *const helps[] = {
#define X(id, key, help) help,
        HOST_FAULTS(X)
#undef X
    };
    uint32_t bugs = explain->page.scenario->nodes[node].host.faults;
    struct strs sentences = {0};
    for (enum host_fault bug = 0; bug < HOST_FAULT_COUNT; bug++)
        if (bugs >> bug & 1)
            strs_add(&sentences, str("The application has the simulated bug `%s` (%s).",
                                     host_fault_key(bug), helps[bug]));
    return strs_join(sentences, " ");
}

/* Returns a phrase for how the leader stalled, such as "stopped committing". */
static const char *stalled_leader_phrase(const struct episode *outage)
{
    if (outage->awaited == AWAITED_APPLY)
        return "stopped applying entries";
    return outage->awaited == AWAITED_COMMIT ? "stopped committing"
                                             : "stopped getting answers from a quorum";
}

/* The leader stalled or lost its quorum because one follower failed. Returns a phrase for what
 * happened to that follower, such as "was cut off", or "" if nothing was seen to happen. */
static const char *follower_failure_phrase(const struct episode *outage,
                                           const struct lost_leader *former,
                                           const struct deed *fault)
{
    if (fault_has_any_effect(fault, EFFECT(KILLS)))
        return ending_words(how_fault_ends_process(fault))->past;
    if (fault && fault->action->cause == CAUSE_ISOLATE)
        return "was cut off";
    if (!former->by_up)
        return fault_has_any_effect(fault, EFFECT(FAILS_WRITES))
                   ? "could not write to its disk"
                   : ending_words(how_fault_ends_process(fault))->past;
    if (raft_set_has(&former->hung, outage->by))
        return outage->awaited ? "waited for its disk" : "could not write to its disk";
    return former->by_held ? "stopped responding" : "";
}

/* Returns a clause such as "n1 lost its quorum when n2 crashed". */
static const char *quorum_loss_cause_text(const struct explain *explain,
                                          const struct episode *outage,
                                          const struct lost_leader *former)
{
    const struct deed *fault = fault_causing_outage(explain, outage);
    /* The outage may be charged to a fault of another follower, which says nothing of this one. */
    const struct deed *ending =
        outage->by && !former->by_up
            ? fault_that_ended_process(explain->cluster, outage->by, outage->begin_ns)
            : NULL;
    const char *failure =
        outage->by ? follower_failure_phrase(outage, former, ending ? ending : fault) : "";
    const char *when = fault_has_any_effect(fault, EFFECTS_ON_MEMBERS)
                           ? "when the membership changed"
                           : IF(*failure, "when %s %s", name_of(explain, outage->by), failure);
    struct raft_set hung = former->hung;
    raft_set_remove(&hung, outage->by);
    return str("%s%s",
               JOIN(" ", name_of(explain, outage->lost),
                    outage->awaited ? stalled_leader_phrase(outage) : "lost its quorum", when),
               IF(!set_empty(&hung), ", while disk writes on %s hung", names_text(explain, &hung)));
}

/* Returns a clause that says why the leader's process ended, such as "n1 crashed". */
static const char *why_leader_went_down_text(const struct explain *explain,
                                             const struct episode *outage)
{
    const char *lost = name_of(explain, outage->lost);
    const struct deed *fault = fault_causing_outage(explain, outage);
    if (fault_has_any_effect(fault, EFFECT(FAILS_WRITES)))
        return str("%s stopped when a disk write failed", lost);
    if (outage->cause == CAUSE_REMOVAL)
        return str("%s was removed and exited", lost);
    return str("%s %s", lost, ending_words(how_fault_ends_process(fault))->past);
}

const char *wiped_disks_text(const struct explain *explain, uint32_t outage_index)
{
    const struct episode *outage = &explain->page.episodes[outage_index];
    const struct fault_query query = {
        .during =
            timespan(outage->begin_ns, outage->begin_ns + outage_duration_ns(explain->run, outage)),
        .effects = EFFECT(ERASES_DISK)};
    struct raft_set wiped = {{0}}, spared = explain->cluster->members.voters;
    for (const struct deed *fault = NULL;
         outage_index && (fault = fault_next(explain->cluster, &query, fault));)
        if (!action_destroys(fault->action))
            set_add_all(&wiped, &fault->hit);
    set_remove_all(&spared, &wiped);
    return IF(raft_set_count(&wiped) >= 2, "The disks of %s were wiped%s.",
              names_text(explain, &wiped), IF(set_empty(&spared), ", so no voter kept its log"));
}

/* Returns a clause about a leader that stalled, such as "n1 stopped committing". */
static const char *how_leader_stalled_text(const struct explain *explain,
                                           const struct episode *outage,
                                           const struct lost_leader *former)
{
    const char *lost = name_of(explain, outage->lost);
    if (!former->up)
        return str("%s began to wait for a quorum, and later went down", lost);
    return str("%s %s%s", lost, stalled_leader_phrase(outage),
               outage->awaited == AWAITED_COMMIT && former->leads
                   ? " although it was still the leader"
                   : "");
}

/* Returns a phrase such as "stepped down" for a lost leader that was up, and was not stalled
 * waiting for replies, a commit or its state machine. */
static const char *leader_failure_phrase(const struct episode *outage,
                                         const struct lost_leader *former)
{
    enum cause cause = outage->cause;
    bool apart = cause == CAUSE_ISOLATE || cause == CAUSE_PARTITION;
    if (former->paused)
        return cause_info(CAUSE_PAUSE)->verb;
    if (!former->runs || former->silent)
        return cause == CAUSE_PAUSE ? "was blocked by slow processing" : "was blocked";
    if (cause == CAUSE_REMOVAL)
        return outage->item ? "was removed by an operator" : cause_info(cause)->verb;
    if (!former->quorum)
        return apart ? cause_info(cause)->verb : "lost its quorum";
    if (former->quit)
        return "stepped down";
    if (!former->deposing_term)
        return "stopped committing";
    return cause == CAUSE_UNPLANNED || cause == CAUSE_CLOCK ? cause_info(cause)->verb
                                                            : "was deposed";
}

const char *cause_text(const struct explain *explain, uint32_t outage_index)
{
    /* The cause names a kind of fault. The leader's observed state tells what that fault did. */
    const struct episode *outage = &explain->page.episodes[outage_index];
    if (outage->cause == CAUSE_START)
        return "the cluster started";
    const struct lost_leader *former = &explain->watch->lost_leaders[outage_index];
    bool has_working_quorum = former->quorum && !raft_set_count(&former->hung);
    bool writes = former->silent || raft_set_has(&former->hung, outage->lost);
    if (outage->cause == CAUSE_DISK && former->up && writes)
        return slow_write_cause_text(explain, outage, former);
    if (outage->cause == CAUSE_QUORUM && (outage->awaited || !has_working_quorum))
        return quorum_loss_cause_text(explain, outage, former);
    if (outage->awaited)
        return how_leader_stalled_text(explain, outage, former);
    if ((!former->up || (former->quit && !former->silent)) && outage->noticed_ns > outage->begin_ns)
        return str("%s stopped working, and later %s down", name_of(explain, outage->lost),
                   former->up ? "stepped" : "went");
    if (!former->up)
        return why_leader_went_down_text(explain, outage);
    if (outage->cause == CAUSE_CRASH &&
        fault_has_any_effect(fault_causing_outage(explain, outage), EFFECT(SHUTS_DOWN)))
        return str("%s got SIGTERM and began to leave the cluster", name_of(explain, outage->lost));
    if (outage->cause == CAUSE_TRANSFER)
        return leadership_transfer_text(explain, outage, former);
    return str("%s %s", name_of(explain, outage->lost), leader_failure_phrase(outage, former));
}

const char *stalled_leader_heard_text(const struct explain *explain, uint32_t outage_index)
{
    if (!outage_index)
        return "";
    const struct episode *outage = &explain->page.episodes[outage_index];
    const struct lost_leader *former = &explain->watch->lost_leaders[outage_index];
    uint64_t length_ns = outage_duration_ns(explain->run, outage);
    uint64_t silence_ns = min_u64(length_ns / 2, longest_timeout_ns(explain->page.scenario));
    /* If the leader waited for its followers, a successor would have fared no better. */
    bool is_own_fault = outage->cause == CAUSE_DISK || outage->cause == CAUSE_PAUSE ||
                        outage->awaited == AWAITED_APPLY;
    if (!former->leads || outage->awaited == AWAITED_ANSWERS || !is_own_fault ||
        outage->outcome == OUTCOME_ELECTED ||
        former->heard_ns + silence_ns < outage->begin_ns + length_ns)
        return "";
    return str("%s kept sending %s, so %s.", name_of(explain, outage->lost),
               leader_heartbeat_noun(explain),
               outage->campaign_count ? "nobody replaced it" : "no follower campaigned");
}

uint32_t deposing_campaign(const struct explain *explain, uint32_t outage_index)
{
    const struct campaign *first =
        outage_index ? first_campaign_of_term(
                           explain, explain->watch->lost_leaders[outage_index].deposing_term)
                     : NULL;
    return first && first->at_ns <= explain->page.episodes[outage_index].noticed_ns
               ? (uint32_t)(first - explain->page.campaigns)
               : NO_CAMPAIGN;
}

/* Returns the candidate's first campaign since it started or last heard from a leader. */
static uint32_t first_campaign_since_contact(const struct explain *explain, uint32_t campaign_index)
{
    const struct campaign *campaigns = explain->page.campaigns;
    const struct campaign_start *start = &explain->watch->starts[campaign_index];
    uint64_t since_ns = start->heard ? start->heard_ns : start->started_ns;
    uint32_t first = campaign_index;
    for (uint32_t i = campaign_index; i-- > 0 && campaigns[i].at_ns >= since_ns;) {
        if (campaigns[i].node != campaigns[campaign_index].node)
            continue;
        if (campaigns[i].won && !campaigns[i].prevote)
            break;
        first = i;
    }
    return first;
}

const char *challenger_text(const struct explain *explain, uint32_t outage_index)
{
    uint32_t deposing = deposing_campaign(explain, outage_index);
    if (deposing == NO_CAMPAIGN || explain->page.episodes[outage_index].awaited)
        return "";
    const struct campaign *campaign = &explain->page.campaigns[deposing];
    uint32_t first = first_campaign_since_contact(explain, deposing);
    const char *started =
        translated(explain, "%s started term %" PRIu64 " at %s", name_of(explain, campaign->node),
                   campaign->term, str_at(campaign->at_ns));
    if (campaign->trigger == TRIGGER_FORCED)
        return str("%s because the scenario forced it to campaign.", started);
    if (is_forced(campaign))
        return str("%s, as the leader's successor.", started);
    const char *since =
        IF(first != first_campaign_of_timeout(explain, deposing), ", after campaigning since %s",
           str_at(explain->page.campaigns[first].at_ns));
    const char *timer = timer_duration_text(explain, first);
    return SENTENCES(str("%s%s.", started, since), timer);
}
