/* Describes why a leader was lost. */
#include <inttypes.h>

#include "sim/analysis/explain/campaign.h"
#include "sim/analysis/explain/cause.h"
#include "sim/cluster/sets.h"
#include "sim/scenario/epochs.h"
#include "sim/show/ending.h"

/* Returns the fault that delayed a disk write, or NULL. Searches at the time when the write began,
 * because the write may outlast the fault. */
static const struct deed *fault_delaying_write(const struct explain *explain, uint32_t node,
                                               uint64_t from_ns)
{
    const struct fault_query query = {
        .during = timespan_at(from_ns), .node = node, .effects = EFFECTS_DELAYING_WRITES};
    return from_ns == NONE_NS ? NULL : fault_find(explain->cluster, query);
}

/* Returns the injected fault that caused this outage, or NULL. If the timeline entry fired several
 * times, picks its last firing before the leader was lost. If that firing had already ended, picks
 * the next one, because a fault may hit a leader that is already waiting. */
const struct deed *fault_causing_outage(const struct explain *explain,
                                        const struct episode *episode)
{
    const struct cluster_state *cluster = explain->cluster;
    size_t at = (size_t)(episode - explain->page.episodes);
    const struct deed *found =
        episode->cause == CAUSE_DISK
            ? fault_delaying_write(explain, episode->lost,
                                   explain->watch->lost_leaders[at].write_from_ns)
            : NULL;
    if (found || !episode->item)
        return found;
    const struct fault_query query = {.during = timespan_until(episode->noticed_ns),
                                      .item = episode->item};
    for (const struct deed *deed = NULL; (deed = fault_previous(cluster, &query, deed));) {
        if (deed->began_ns <= episode->begin_ns)
            return !found || fault_end_ns(deed) > episode->begin_ns ? deed : found;
        found = deed;
    }
    return found;
}

/* Names the fault that caused this outage. If the text has already described that fault, only cites
 * its line in the scenario. */
void episode_fault_text(const struct explain *explain, const struct episode *episode,
                        struct text *text)
{
    const struct deed *deed = fault_causing_outage(explain, episode);
    if (!deed)
        return;
    uint64_t evident = episode->cause == CAUSE_REMOVAL ? EFFECT(REMOVES_MEMBER)
                                                       : EFFECTS_ENDING_PROCESS | EFFECT(PAUSES);
    uint32_t subject = episode->cause == CAUSE_QUORUM ? episode->by : episode->lost;
    if (episode->cause == CAUSE_TRANSFER && action_does(deed->action, EFFECT(TRANSFERS))) {
        evident = EFFECT(TRANSFERS);
        subject = explain->watch->lost_leaders[episode - explain->page.episodes].transferee;
    }
    if (!episode->awaited && action_does(deed->action, evident) &&
        raft_set_count(&deed->hit) == 1 && raft_set_has(&deed->hit, subject))
        cite_fault_line(explain, deed, text);
    else
        likely_cause_text(explain, deed, NULL, text);
}

/* Returns how long the write blocked the leader. An unfinished write counts up to the end of the
 * run. */
static uint64_t write_duration_ns(const struct explain *explain, const struct lost_leader *former)
{
    uint64_t end_ns =
        former->write_to_ns == NONE_NS ? explain->run->simulated_ns : former->write_to_ns;
    return former->write_from_ns == NONE_NS ? 0 : end_ns - former->write_from_ns;
}

static bool deed_has_effect(const struct deed *deed, uint64_t effects)
{
    return deed && action_does(deed->action, effects);
}

static void slow_write_text(const struct explain *explain, const struct episode *episode,
                            const struct lost_leader *former, struct text *text)
{
    uint64_t usual_ns = distribution_median(&explain->page.scenario->fsync) *
                        syncs_of_entries(&explain->cluster->nodes[episode->lost]->host);
    const char *lost = name_of(explain, episode->lost);
    if (former->leads && raft_set_count(&former->hung) > 1) {
        text_add(text, "disk writes on ");
        names_text(explain, &former->hung, text);
        text_add(text, " hung, so %s could not commit", lost);
        return;
    }
    if (former->write_from_ns == NONE_NS) {
        text_add(text, "%s was blocked by its disk", lost);
        return;
    }
    text_add(text, "a disk write on %s %s %s", lost,
             former->write_to_ns == NONE_NS ? "hung for at least"
             : former->write_lost           ? "hung for"
                                            : "took",
             short_span(write_duration_ns(explain, former)).text);
    if (usual_ns)
        text_add(text, " (normally %s)", short_span(usual_ns).text);
    text_add(text, former->leads ? " and stalled all commits" : " and blocked the node");
}

/* Counts the trace events of one kind during the outage. Only events still in the ring buffer are
 * counted. */
static uint32_t count_events_in_outage(const struct explain *explain, const struct episode *episode,
                                       enum record_kind kind)
{
    uint32_t count = 0;
    for (uint64_t i = 0; i < explain->watch->seen_count; i++) {
        const struct seen *seen = trace_event_at(explain->watch, i);
        count += seen && seen->record.kind == kind && seen->record.at_ns >= episode->begin_ns &&
                 seen->record.at_ns <= episode->end_ns;
    }
    return count;
}

static void leadership_transfer_text(const struct explain *explain, const struct episode *episode,
                                     const struct lost_leader *former, struct text *text)
{
    const char *lost = name_of(explain, episode->lost),
               *transferee = name_of(explain, former->transferee);
    const char *stop = deed_has_effect(fault_causing_outage(explain, episode), EFFECT(SHUTS_DOWN))
                           ? "was shut down and "
                           : "";
    if (former->transferee && scenario_is_kraft(explain->page.scenario))
        text_add(text, "%s %sresigned, naming %s as its preferred successor", lost, stop,
                 transferee);
    else if (!former->transferee)
        text_add(text, "%s %stransferred its leadership", lost, stop);
    else if (episode->outcome == OUTCOME_ELECTED && episode->leader == former->transferee)
        text_add(text, "%s %stransferred leadership to %s", lost, stop, transferee);
    else
        text_add(text, "%s %sbegan to transfer leadership to %s, and accepted no commands %s", lost,
                 stop, transferee,
                 count_events_in_outage(explain, episode, RECORD_TRANSFER_ABORTED)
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
                                                          const struct episode *episode,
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
                !(steps[step] >> lost->message & 1) || lost->at_ns < episode->begin_ns ||
                lost->at_ns > episode->end_ns ||
                (lost->node != transferee && lost->peer != transferee))
                continue;
            const struct deed *deed = fault_that_dropped(explain->cluster, lost);
            if (deed)
                return deed;
        }
    return NULL;
}

/* Returns the fault that stopped the leadership transfer, or NULL. Looks first for faults that
 * always stop a transfer, such as a crash, and then for faults that only might, such as packet
 * loss. */
static const struct deed *obstacle_to_transfer(const struct explain *explain,
                                               const struct episode *episode, uint32_t transferee)
{
    const struct cluster_state *cluster = explain->cluster;
    struct fault_query query = {.during = timespan_at(episode->begin_ns),
                                .node = transferee,
                                .from = episode->lost,
                                .to = transferee,
                                .effects = EFFECT(KEEPS_DOWN) | EFFECT(FAILS_WRITES) |
                                           EFFECT(PAUSES) | EFFECT(HANGS_WRITES) |
                                           EFFECT(PARTITIONS) | EFFECT(CUTS_LINKS),
                                .lasting = true};
    const struct deed *certain = fault_find(cluster, query);
    certain = certain ? certain : fault_dropping_transfer_message(explain, episode, transferee);
    query.effects = EFFECT(SLOWS_STEPS) | EFFECT(SLOWS_WRITES) | EFFECTS_SEPARATING |
                    (EFFECTS_ON_SOME_LINKS & ~EFFECT(DROPS_MESSAGES)) | EFFECT(LOSES_PACKETS);
    return certain ? certain : fault_find(cluster, query);
}

void failed_transfer_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct episode *episode = &explain->page.episodes[at];
    if (episode->cause != CAUSE_TRANSFER)
        return;
    uint32_t transferee = explain->watch->lost_leaders[at].transferee;
    if (!transferee || episode->leader == transferee)
        return;
    const struct deed *deed = obstacle_to_transfer(explain, episode, transferee);
    if (deed) {
        text_add(text, " %s could not take over because of ", name_of(explain, transferee));
        fault_phrase_text(explain, deed, text);
        text_add(text, ".");
    }
    uint32_t dropped = count_events_in_outage(explain, episode, RECORD_PROPOSAL_DROPPED);
    if (dropped)
        text_add(text, " %s %s dropped.", short_count(dropped).text,
                 dropped == 1 ? "command was" : "commands were");
}

void host_bugs_text(const struct explain *explain, uint32_t node, struct text *text)
{
    static const char *const helps[] = {
#define X(id, key, help) help,
        HOST_FAULTS(X)
#undef X
    };
    uint32_t faults = explain->page.scenario->nodes[node].host.faults;
    for (enum host_fault fault = 0; fault < HOST_FAULT_COUNT; fault++)
        if (faults >> fault & 1)
            text_add(text, " The application has the simulated bug `%s` (%s).",
                     host_fault_key(fault), helps[fault]);
}

/* Returns a phrase for how the leader stalled, such as "stopped committing". */
static const char *stalled_leader_phrase(const struct episode *episode)
{
    if (episode->awaited == AWAITED_APPLY)
        return "stopped applying entries";
    return episode->awaited == AWAITED_COMMIT ? "stopped committing"
                                              : "stopped getting answers from a quorum";
}

/* Returns a phrase for what happened to the follower whose failure cost the quorum. */
static const char *follower_failure_phrase(const struct episode *episode,
                                           const struct lost_leader *former,
                                           const struct deed *deed)
{
    if (deed_has_effect(deed, EFFECT(KILLS)))
        return ending_words(process_ending_of_fault(deed))->past;
    if (deed && deed->action->cause == CAUSE_ISOLATE)
        return "was cut off";
    if (episode->awaited && former->by_up && deed)
        return deed->action->cause == CAUSE_DISK ? "waited for its disk" : "stopped responding";
    if (!former->by_up)
        return deed_has_effect(deed, EFFECT(FAILS_WRITES))
                   ? "could not write to its disk"
                   : ending_words(process_ending_of_fault(deed))->past;
    return former->by_held ? "stopped responding" : "could not write to its disk";
}

/* Adds a clause such as "n1 lost its quorum when n2 crashed". */
static void quorum_cause_text(const struct explain *explain, const struct episode *episode,
                              const struct lost_leader *former, struct text *text)
{
    const struct deed *deed = fault_causing_outage(explain, episode);
    text_add(text, "%s %s", name_of(explain, episode->lost),
             episode->awaited ? stalled_leader_phrase(episode) : "lost its quorum");
    if (deed_has_effect(deed, EFFECTS_ON_MEMBERS))
        text_add(text, " when the membership changed");
    else if (episode->by)
        text_add(text, " when %s %s", name_of(explain, episode->by),
                 follower_failure_phrase(episode, former, deed));
}

static void leader_down_text(const struct explain *explain, const struct episode *episode,
                             struct text *text)
{
    const char *lost = name_of(explain, episode->lost);
    const struct deed *deed = fault_causing_outage(explain, episode);
    if (deed_has_effect(deed, EFFECT(FAILS_WRITES)))
        text_add(text, "%s stopped when a disk write failed", lost);
    else if (episode->cause == CAUSE_REMOVAL)
        text_add(text, "%s was removed and exited", lost);
    else
        text_add(text, "%s %s", lost, ending_words(process_ending_of_fault(deed))->past);
}

void wiped_disks_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct episode *episode = &explain->page.episodes[at];
    const struct fault_query query = {
        .during = timespan(episode->begin_ns,
                           episode->begin_ns + outage_duration_ns(explain->run, episode)),
        .effects = EFFECT(ERASES_DISK)};
    struct raft_set wiped = {{0}}, spared = explain->cluster->members.voters;
    for (const struct deed *deed = NULL; at && (deed = fault_next(explain->cluster, &query, deed));)
        if (!action_destroys(deed->action))
            set_add_all(&wiped, &deed->hit);
    set_remove_all(&spared, &wiped);
    if (raft_set_count(&wiped) < 2)
        return;
    text_add(text, " The disks of ");
    names_text(explain, &wiped, text);
    text_add(text, " were wiped%s.", set_empty(&spared) ? ", so no voter kept its log" : "");
}

static void stalled_leader_text(const struct explain *explain, const struct episode *episode,
                                const struct lost_leader *former, struct text *text)
{
    const char *lost = name_of(explain, episode->lost);
    if (!former->up)
        text_add(text, "%s began to wait for a quorum, and later went down", lost);
    else
        text_add(text, "%s %s%s", lost, stalled_leader_phrase(episode),
                 episode->awaited == AWAITED_COMMIT && former->leads
                     ? " although it was still the leader"
                     : "");
}

/* Returns a phrase for what happened to a leader that was up and not waiting for anything. */
static const char *leader_failure_phrase(const struct episode *episode,
                                         const struct lost_leader *former)
{
    enum cause cause = episode->cause;
    bool apart = cause == CAUSE_ISOLATE || cause == CAUSE_PARTITION;
    if (former->paused)
        return cause_info(CAUSE_PAUSE)->verb;
    if (!former->runs || former->silent)
        return cause == CAUSE_PAUSE ? "was blocked by slow processing" : "was blocked";
    if (cause == CAUSE_REMOVAL)
        return episode->item ? "was removed by an operator" : cause_info(cause)->verb;
    if (!former->quorum)
        return apart ? cause_info(cause)->verb : "lost its quorum";
    if (former->quit)
        return "stepped down";
    if (!former->deposing_term)
        return "stopped committing";
    return cause == CAUSE_UNPLANNED || cause == CAUSE_CLOCK ? cause_info(cause)->verb
                                                            : "was deposed";
}

/* Adds a clause that says how the leader was lost, such as "n1 crashed". It is based on the
 * leader's observed state, because episode->cause is only a guess at the responsible fault. */
void cause_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct episode *episode = &explain->page.episodes[at];
    if (episode->cause == CAUSE_START) {
        text_add(text, "%s", cause_info(CAUSE_START)->clause);
        return;
    }
    const struct lost_leader *former = &explain->watch->lost_leaders[at];
    bool has_working_quorum = former->quorum && !raft_set_count(&former->hung);
    bool writes = former->silent || raft_set_has(&former->hung, episode->lost);
    if (episode->cause == CAUSE_DISK && former->up && writes)
        slow_write_text(explain, episode, former, text);
    else if (episode->cause == CAUSE_QUORUM && (episode->awaited || !has_working_quorum))
        quorum_cause_text(explain, episode, former, text);
    else if (episode->awaited)
        stalled_leader_text(explain, episode, former, text);
    else if ((!former->up || (former->quit && !former->silent)) &&
             episode->noticed_ns > episode->begin_ns)
        text_add(text, "%s stopped working, and later %s down", name_of(explain, episode->lost),
                 former->up ? "stepped" : "went");
    else if (!former->up)
        leader_down_text(explain, episode, text);
    else if (episode->cause == CAUSE_CRASH &&
             deed_has_effect(fault_causing_outage(explain, episode), EFFECT(SHUTS_DOWN)))
        text_add(text, "%s got SIGTERM and began to leave the cluster",
                 name_of(explain, episode->lost));
    else if (episode->cause == CAUSE_TRANSFER)
        leadership_transfer_text(explain, episode, former, text);
    else
        text_add(text, "%s %s", name_of(explain, episode->lost),
                 leader_failure_phrase(episode, former));
}

bool is_stalled_leader_still_heard(const struct explain *explain, uint32_t at)
{
    const struct episode *episode = &explain->page.episodes[at];
    const struct lost_leader *former = &explain->watch->lost_leaders[at];
    return at && former->leads && !episode->campaign_count && episode->awaited != AWAITED_ANSWERS &&
           former->heard_ns >= episode->begin_ns + outage_duration_ns(explain->run, episode) / 2;
}

/* Returns the campaign that started the term that deposed the leader, or NO_CAMPAIGN. */
uint32_t deposing_campaign(const struct explain *explain, uint32_t at)
{
    const struct campaign *first =
        at ? first_campaign_of_term(explain, explain->watch->lost_leaders[at].deposing_term) : NULL;
    return first && first->at_ns <= explain->page.episodes[at].noticed_ns
               ? (uint32_t)(first - explain->page.campaigns)
               : NO_CAMPAIGN;
}

/* Returns the candidate's first campaign since it started or last heard from a leader. */
static uint32_t first_campaign_since_contact(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaigns = explain->page.campaigns;
    const struct campaign_start *start = &explain->watch->starts[at];
    uint64_t since_ns = start->heard ? start->heard_ns : start->started_ns;
    uint32_t first = at;
    for (uint32_t i = at; i-- > 0 && campaigns[i].at_ns >= since_ns;) {
        if (campaigns[i].node != campaigns[at].node)
            continue;
        if (campaigns[i].won && !campaigns[i].prevote)
            break;
        first = i;
    }
    return first;
}

/* Describes which node deposed the leader in outage `at`, and why that node campaigned. */
void challenger_text(const struct explain *explain, uint32_t at, struct text *text)
{
    uint32_t deposing = deposing_campaign(explain, at);
    if (deposing == NO_CAMPAIGN || explain->page.episodes[at].awaited)
        return;
    const struct campaign *campaign = &explain->page.campaigns[deposing];
    uint32_t first = first_campaign_since_contact(explain, deposing);
    text_add_translated(text, explain->page.scenario, " %s started term %" PRIu64 " at %s",
                        name_of(explain, campaign->node), campaign->term,
                        short_at(campaign->at_ns).text);
    if (is_forced(campaign)) {
        text_add(text, campaign->trigger == TRIGGER_FORCED
                           ? " because the scenario forced it to campaign."
                           : ", as the leader's successor.");
        return;
    }
    if (first != first_campaign_of_timeout(explain, deposing))
        text_add(text, ", after campaigning since %s",
                 short_at(explain->page.campaigns[first].at_ns).text);
    text_add(text, ".");
    timer_duration_text(explain, first, text);
    separating_fault_text(explain, first, text);
}

/* ---- all outages ---- */

void most_frequent_cause_text(const struct explain *explain, struct text *text)
{
    enum { MANY = 3 };
    uint32_t counts[CAUSE_COUNT] = {0}, most = CAUSE_START;
    uint64_t longest_ns = 0;
    for (uint32_t i = 1; i < explain->page.episode_count; i++) {
        uint32_t cause = explain->page.episodes[i].cause;
        uint64_t held_ns =
            cause == CAUSE_DISK ? write_duration_ns(explain, &explain->watch->lost_leaders[i]) : 0;
        most = ++counts[cause] > counts[most] ? cause : most;
        longest_ns = held_ns > longest_ns ? held_ns : longest_ns;
    }
    if (counts[most] < MANY)
        return;
    if (counts[most] == explain->page.episode_count - 1)
        text_add(text, "In every outage, ");
    else
        text_add(text, "In %s of the outages, ", short_count(counts[most]).text);
    text_add(text, "%s", most == CAUSE_CRASH ? "the leader " : cause_info(most)->clause);
    if (most == CAUSE_CRASH)
        endings_text(leader_endings(explain->run), text);
    if (most == CAUSE_DISK)
        text_add(text, ", for up to %s", short_span(longest_ns).text);
    text_add(text, ". ");
}
