/* Adds Raft's leaders, campaigns, quorums, members, snapshots and connections to a timeline. */
#include <inttypes.h>

#include "sim/explain/campaign.h"
#include "sim/explain/cause.h"
#include "sim/explain/connections.h"
#include "sim/explain/snapshots.h"
#include "sim/explain/timeline_parts.h"
#include "sim/show/amounts.h"

/* ---- leaders ---- */

static bool shows_outage(const struct timeline *timeline, uint32_t index)
{
    const struct episode *outage = &timeline->explain->page.episodes[index];
    return index == timeline->outage ||
           overlaps_period(timeline->period, outage->begin_ns, outage->end_ns);
}

/* Returns true if the fault's own row says that the leader was killed, paused or isolated. */
static bool fault_row_tells_loss(const struct explain *explain, uint32_t index)
{
    const struct episode *outage = &explain->page.episodes[index];
    const struct deed *fault = fault_causing_outage(explain, outage);
    const uint64_t evident = EFFECT(KILLS) | EFFECT(PAUSES) | EFFECT(PARTITIONS);
    return fault && action_does(fault->action, evident) && !fault->side_count &&
           fault->began_ns == outage->begin_ns && raft_set_count(&fault->hit) == 1 &&
           raft_set_has(&fault->hit, outage->lost);
}

/* Says how the leader was lost, unless the fault's row does. */
static const char *loss_text(const struct explain *explain, uint32_t index)
{
    const struct episode *outage = &explain->page.episodes[index];
    const char *cause = cause_text(explain, index);
    if (fault_row_tells_loss(explain, index))
        return "";
    if (was_stopped_by_write(explain, index))
        return str("%s was the %s. %s.", name_of(explain, outage->lost), leader_noun(explain),
                   str_capital(cause));
    return str("The %s %s.", leader_noun(explain), cause);
}

/* Without -v, only one delayed message is listed, and none that a fault blocked while it lasted. */
static void add_delays(struct timeline *timeline, struct found_delays delays, uint64_t at_ns,
                       const struct deed *fault)
{
    const struct explain *explain = timeline->explain;
    for (uint32_t i = 0; i < delays.count; i++) {
        const struct message_wait *delay = delays.items[i];
        if (is_brief(explain) && fault &&
            (delay->end != WAIT_ARRIVED || delay->stall.at_ns <= fault_end_ns(fault)))
            continue;
        timeline_add(timeline, at_ns, delayed_message_text(explain, delay));
        if (is_brief(explain))
            return;
    }
}

/* Adds what a leader that no longer worked did next. */
static void add_lost_leader(struct timeline *timeline, uint32_t index)
{
    const struct explain *explain = timeline->explain;
    const struct episode *outage = &explain->page.episodes[index];
    const struct lost_leader *former = &explain->watch->lost_leaders[index];
    bool was_heard = former->heard_ns > outage->begin_ns + explain->cluster->shortest_timeout_ns;
    const char *heard =
        str("%s until %s", leader_heartbeat_noun(explain), str_at(former->heard_ns));
    const char *lost = name_of(explain, outage->lost);
    if (was_heard && former->paused && outage->outcome != OUTCOME_RESUMED)
        timeline_add(timeline, outage->begin_ns, str("After its pause, %s sent %s", lost, heard));
    else if (was_heard && former->runs && (former->leads || outage->cause == CAUSE_REMOVAL))
        timeline_add(timeline, outage->begin_ns, str("%s kept sending %s", lost, heard));
    timeline_add(timeline, outage->begin_ns, late_heartbeat_text(explain, index));
    /* No one late message explains a challenger that had campaigned for several terms. */
    uint32_t deposing = deposing_campaign(explain, index);
    if (deposing != NO_CAMPAIGN && former->deposing_term > former->led_term + 1)
        timeline_add(timeline, outage->begin_ns,
                     translated(explain, "%s had raised the term to %" PRIu64,
                                name_of(explain, explain->page.campaigns[deposing].node),
                                former->deposing_term));
    else
        add_delays(timeline, delays_of_lost_leader(explain, index), outage->begin_ns,
                   fault_causing_outage(explain, outage));
    timeline_add(timeline, outage->noticed_ns, step_down_text(explain, index));
}

static const char *outage_end_text(const struct explain *explain, const struct episode *outage)
{
    const char *length = str_span(outage_duration_ns(explain->run, outage));
    if (outage->outcome == OUTCOME_OPEN)
        return str("The run ended after %s without a working %s", length, leader_noun(explain));
    return str("%s took over after %s without a working %s", name_of(explain, outage->leader),
               length, leader_noun(explain));
}

/* A stall that the leader outlasts is one row. Only the main outage has details without -v. */
static void add_outage_start(struct timeline *timeline, uint32_t index)
{
    const struct explain *explain = timeline->explain;
    const struct episode *outage = &explain->page.episodes[index];
    const char *lost = name_of(explain, outage->lost);
    uint64_t length_ns = outage_duration_ns(explain->run, outage);
    bool is_main = index == timeline->outage, has_details = is_main || !is_brief(explain);
    struct timeline_event loss = {.at_ns = outage->begin_ns,
                                  .text = index ? loss_text(explain, index)
                                                : IF(has_details, "The cluster started"),
                                  .essential = is_main};
    if (outage->outcome == OUTCOME_RESUMED) {
        loss.text = SENTENCES(
            loss.text, str("%s resumed %s later, without an election.", lost, str_span(length_ns)));
        loss.repeat = str("%s stalled", lost);
        loss.length_ns = length_ns;
        loss.notable = true;
    }
    timeline_add_event(timeline, loss);
    if (index && has_details)
        add_lost_leader(timeline, index);
}

/* Without -v, the first election is told only if it is the main outage, or never ended. */
static void add_outage_end(struct timeline *timeline, uint32_t index)
{
    const struct explain *explain = timeline->explain;
    const struct episode *outage = &explain->page.episodes[index];
    const char *noun = leader_noun(explain);
    uint64_t length_ns = outage_duration_ns(explain->run, outage);
    bool is_main = index == timeline->outage;
    if (outage->outcome == OUTCOME_RESUMED ||
        (!index && !is_main && outage->outcome != OUTCOME_OPEN && is_brief(explain)))
        return;
    if (is_main || !is_brief(explain))
        add_delays(timeline, delays_of_new_leader(explain, index), outage->elected_ns, NULL);
    bool is_failover = index && outage->outcome == OUTCOME_ELECTED;
    timeline_add_event(
        timeline, (struct timeline_event){
                      .at_ns = outage->begin_ns + length_ns,
                      .text = outage_end_text(explain, outage),
                      .repeat = is_failover ? str("the cluster waited for a new %s", noun) : NULL,
                      .length_ns = length_ns,
                      .essential = is_main || outage->outcome == OUTCOME_OPEN,
                      .notable = true});
}

/* Names the leader of a period in which none was lost. */
static void add_steady_leader(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    uint32_t last = 0;
    for (uint32_t i = 0; i < explain->page.episode_count; i++) {
        if (shows_outage(timeline, i))
            return;
        if (explain->page.episodes[i].end_ns <= timeline->period.from_ns)
            last = i;
    }
    timeline_add(timeline, timeline->period.from_ns,
                 str("%s was the %s", name_of(explain, explain->page.episodes[last].leader),
                     leader_noun(explain)));
}

/* Each failure begins a sleep (see world/lock.h), which ends early if the process does. */
static void add_lock_failures(struct timeline *timeline)
{
    const struct kept_events *events = &timeline->explain->watch->events;
    const struct interval so_far = {0, timeline->period.to_ns};
    for (const struct record *one = NULL;
         (one = next_event(events, KINDS(RECORD_LOCK_FAILED), so_far, one));) {
        uint64_t to_ns =
            min_u64(one->at_ns + one->value, next_exit_ns(events, one->node, one->at_ns));
        const char *text =
            str("%s could not commit its lock, and slept for %s (lock_retry)",
                name_of(timeline->explain, one->node), str_duration(to_ns - one->at_ns));
        if (overlaps_period(timeline->period, one->at_ns, to_ns))
            timeline_add_notable(timeline, one->at_ns, text);
    }
}

/* ---- campaigns ---- */

static bool shows_campaign(const struct timeline *timeline, const struct campaign *campaign)
{
    if (campaign->episode != NO_EPISODE && shows_outage(timeline, campaign->episode))
        return true;
    return campaign->at_ns >= timeline->period.from_ns && campaign->at_ns < timeline->period.to_ns;
}

/* Without -v, a pre-vote that was won quickly shows only as the campaign that followed it. An
 * election that ended another outage than the main one shows only as that end. */
static bool is_routine(const struct timeline *timeline, const struct campaign *campaign)
{
    const struct explain *explain = timeline->explain;
    if (!is_brief(explain) || !campaign->won)
        return false;
    if (campaign->prevote)
        return campaign->ended_ns - campaign->at_ns < explain->cluster->shortest_timeout_ns;
    return campaign->episode != NO_EPISODE && campaign->episode != timeline->outage &&
           explain->page.episodes[campaign->episode].term == campaign->term;
}

static void add_campaign(struct timeline *timeline, uint32_t at)
{
    const struct explain *explain = timeline->explain;
    const struct campaign *campaign = &explain->page.campaigns[at];
    const struct episode *outage =
        timeline->outage == NO_EPISODE ? NULL : &explain->page.episodes[timeline->outage];
    const char *node = name_of(explain, campaign->node), *repeat;
    if (campaign->won)
        repeat = campaign->prevote ? "a pre-vote was won" : "an election was won";
    else
        repeat = str("%s %s without success", node,
                     campaign->prevote ? "asked for pre-votes" : "campaigned");
    bool is_winner = outage && outage->outcome == OUTCOME_ELECTED && campaign->won &&
                     !campaign->prevote && campaign->term == outage->term;
    const char *timeout = is_brief(explain) ? "" : timeout_text(explain, at);
    const char *delay =
        is_brief(explain) ? "" : delayed_message_text(explain, delay_causing_campaign(explain, at));
    timeline_add_event(
        timeline, (struct timeline_event){
                      .at_ns = campaign->at_ns,
                      .text = SENTENCES(delay, timeout, campaign_text(explain, at)),
                      .repeat = repeat,
                      .begins_row = true,
                      .notable = timeline->is_about_terms && !campaign->won && !campaign->prevote,
                      .essential = is_winner ||
                                   (outage && at == deposing_campaign(explain, timeline->outage))});
}

/* Adds the split vote at the term's last candidacy. */
static void add_split_vote(struct timeline *timeline, const struct term_begun *term, uint32_t first)
{
    const struct explain *explain = timeline->explain;
    struct raft_set candidates = {0};
    uint64_t at_ns = term->at_ns;
    for (uint32_t i = first;
         i < explain->page.campaign_count && raft_set_count(&candidates) < term->candidates; i++) {
        const struct campaign *campaign = &explain->page.campaigns[i];
        if (campaign->prevote || campaign->term != explain->page.campaigns[first].term)
            continue;
        raft_set_add(&candidates, campaign->node);
        at_ns = campaign->at_ns;
    }
    timeline_add_event(
        timeline, (struct timeline_event){
                      .at_ns = at_ns,
                      .text = translated(
                          explain, "The vote of term %" PRIu64 " was split between %s",
                          explain->page.campaigns[first].term, names_text(explain, &candidates)),
                      .repeat = "the vote was split",
                      .begins_row = true,
                      .notable = true});
}

static void add_campaigns(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct campaign *campaigns = explain->page.campaigns;
    const struct term_begun *terms;
    uint32_t term_count = measures_terms(explain->run->measures, &terms), first = 0;
    for (uint32_t i = 0; i < explain->page.campaign_count; i++)
        if (shows_campaign(timeline, &campaigns[i]) && !is_routine(timeline, &campaigns[i]))
            add_campaign(timeline, i);
    for (const struct term_begun *term = terms; term < terms + term_count; term++) {
        while (first < explain->page.campaign_count &&
               (campaigns[first].at_ns < term->at_ns || campaigns[first].prevote))
            first++;
        if (first < explain->page.campaign_count && term_failed(term) &&
            term->failure == FAILURE_SPLIT && shows_campaign(timeline, &campaigns[first]))
            add_split_vote(timeline, term, first);
    }
}

/* ---- voters ---- */

/* A hung disk counts as a missing voter only after an election timeout, so such a loss may have
 * begun earlier. */
static const char *quorum_return_text(const struct explain *explain, const struct no_quorum *loss)
{
    return str("A quorum was connected, after %s%s without one",
               IF(quorum_slowest_write_ns(explain, loss), "at least "),
               str_span(loss->to_ns - loss->from_ns));
}

/* Without -v, only the loss that explains the main outage is described, and the others are told
 * once: at their end, if the period has it. Nodes that are still starting are no lost quorum. */
static void add_quorum_losses(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct watch *watch = explain->watch;
    const struct no_quorum *cause =
        timeline->outage == NO_EPISODE ? NULL : quorum_loss_explaining(explain, timeline->outage);
    for (uint32_t i = 0; i < watch->no_quorum_count; i++) {
        const struct no_quorum *one = &watch->no_quorums[i];
        if (one->since_ns == one->to_ns || (!one->from_ns && !(cause && !cause->from_ns)) ||
            !overlaps_period(timeline->period, one->since_ns, one->to_ns))
            continue;
        uint64_t regained_ns = quorum_regained_ns(watch, one);
        bool is_told =
            is_brief(explain) && (one == cause || timeline_covers(timeline, regained_ns));
        if (one->since_ns == one->from_ns && one->from_ns && !is_told)
            timeline_add_event(timeline, (struct timeline_event){.at_ns = one->from_ns,
                                                                 .text = "The quorum was lost",
                                                                 .repeat = "the quorum was lost"});
        if (one == cause)
            timeline_require(timeline, one->since_ns, quorum_loss_text(explain, one));
        if (one->to_ns == regained_ns && timeline_covers(timeline, one->to_ns))
            timeline_add_event(timeline, (struct timeline_event){
                                             .at_ns = one->to_ns,
                                             .text = quorum_return_text(explain, one),
                                             .repeat = "a quorum was missing",
                                             .length_ns = one->to_ns - one->from_ns,
                                             .essential = cause && cause->from_ns == one->from_ns});
    }
}

/* A membership change is permanent, so those before the period are listed too. */
static void add_memberships(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    for (uint32_t i = 0; i < explain->watch->membership_count; i++) {
        const struct membership *change = &explain->watch->memberships[i];
        const char *node = name_of(explain, change->node);
        if (change->at_ns > timeline->period.to_ns)
            break;
        timeline_add_event(timeline,
                           (struct timeline_event){
                               .at_ns = change->at_ns,
                               .text = change->votes ? str("%s became a voter", node)
                                                     : str("%s stopped being a voter%s", node,
                                                           removal_reason_text(explain, change)),
                               .notable = !change->votes});
    }
}

/* ---- snapshots and connections ---- */

static const char *snapshot_text(const struct explain *explain,
                                 const struct snapshot_transfer *transfer)
{
    const char *sent = str("%s sent %s a snapshot%s", name_of(explain, transfer->from),
                           name_of(explain, transfer->to),
                           IF(transfer->bytes, " of %s", format_byte_size(transfer->bytes)));
    if (transfer->end_ns == NS_MAX)
        return str("%s, which was never restored.", sent);
    return SENTENCES(
        str("%s, which was %s %s later.", sent, transfer->restored ? "restored" : "abandoned",
            str_span(transfer->end_ns - transfer->sent_ns)),
        IF(transfer->outdated_by,
           "It was already out of date: %s entries were written meanwhile, and %s keeps only %s.",
           str_count(transfer->written), name_of(explain, transfer->from),
           str_count(explain->cluster->nodes[transfer->from]->host.snapshot.keep)));
}

static void add_snapshots(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct catch_ups *all = measures_catch_ups(explain->run->measures);
    const struct catch_up *worst = worst_failing_catch_up(explain->run);
    for (size_t i = 0; i < all->snapshot_transfer_count; i++) {
        const struct snapshot_transfer *transfer = &all->snapshot_transfers[i];
        if (overlaps_period(timeline->period, transfer->sent_ns, transfer->end_ns))
            timeline_add_event(
                timeline, (struct timeline_event){.at_ns = transfer->sent_ns,
                                                  .text = snapshot_text(explain, transfer),
                                                  .repeat = str("%s was sent a snapshot",
                                                                name_of(explain, transfer->to))});
    }
    if (worst && timeline_covers(timeline, worst->end_ns))
        timeline_require(timeline, worst->end_ns, catch_up_text(explain->cluster, worst));
}

/* Only -v lists these. */
static void add_disconnects(struct timeline *timeline)
{
    const struct waits *waits = &timeline->explain->watch->waits;
    for (size_t i = 0; i < waits->disconnects.count; i++)
        if (timeline_covers(timeline, waits->disconnects.items[i].at_ns))
            timeline_add(timeline, waits->disconnects.items[i].at_ns,
                         disconnect_text(timeline->explain, &waits->disconnects.items[i]));
}

/* Only -v lists this. The timeline of an outage has the delays that mattered to it instead. */
static void add_longest_delay(struct timeline *timeline)
{
    const struct waits *waits = &timeline->explain->watch->waits;
    const struct message_wait *longest = NULL;
    for (size_t i = 0; i < waits->list_count; i++)
        for (size_t k = 0; k < waits->lists[i].count; k++)
            if (timeline_covers(timeline, wait_sent_ns(&waits->lists[i].items[k])))
                longest = longer_wait(longest, &waits->lists[i].items[k]);
    if (longest && longest->stall.value > 0)
        timeline_add(timeline, wait_sent_ns(longest),
                     delayed_message_text(timeline->explain, longest));
}

void timeline_add_raft_events(struct timeline *timeline)
{
    add_steady_leader(timeline);
    for (uint32_t i = 0; i < timeline->explain->page.episode_count; i++)
        if (shows_outage(timeline, i))
            add_outage_start(timeline, i);
    add_quorum_losses(timeline);
    add_memberships(timeline);
    add_campaigns(timeline);
    for (uint32_t i = 0; i < timeline->explain->page.episode_count; i++)
        if (shows_outage(timeline, i))
            add_outage_end(timeline, i);
    add_lock_failures(timeline);
    add_snapshots(timeline);
    if (is_brief(timeline->explain))
        return;
    add_disconnects(timeline);
    if (timeline->part.kind != PART_LEADER)
        add_longest_delay(timeline);
}
