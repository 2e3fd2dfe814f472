/* Computes lower and upper bounds on an outage when no log line says when the leader was lost, or
 * when the next leader was elected.
 *
 * An idle cluster logs nothing, so the evidence is silence: a follower that was running and did not
 * campaign still heard its leader. The silence of a member that was down proves nothing. */
#include "sim/diagnose/infer/parts.h"

#define BIT(cause) (UINT32_C(1) << LOST_##cause)

/* Returns the member's last line from before the restart that `start` logs, or NULL. */
static const struct fact *line_before_start(const struct logs *logs,
                                            const struct logged_outage *outage,
                                            const struct fact *start)
{
    for (const struct fact *fact = start; fact-- > logs->facts + outage->before->at;)
        if (fact->node == start->node && !is_startup_preamble(logs, fact))
            return fact;
    return NULL;
}

/* Returns the line up to which the member's log shows that the member was running and still
 * regarded the old leader as its leader. Returns NULL if the log does not show that. */
static const struct fact *followed_leader_until(const struct incident *incident,
                                                const struct logged_outage *outage, uint64_t member)
{
    const struct logs *logs = incident->logs;
    const size_t end = outage->after ? outage->after->at + 1 : logs->count;
    const struct search signs = {.kinds = KIND(START) | KIND(STOPPED) | KIND(FOLLOWS) |
                                          KIND(LEADER_LOST) | KIND(TIMEOUT) | KIND(PRECANDIDATE) |
                                          KIND(CANDIDATE) | KIND(CAMPAIGN) | KIND(VOTED) |
                                          KIND(HIGHER_TERM) | KIND(QUORUM_LOST),
                                 .node = member,
                                 .from = outage->before->at + 1,
                                 .to = end};
    const bool leads = member == outage->before->leader;
    const struct fact *until = NULL;
    bool still_follows =
        member_log_covers(logs, member, logs->facts[outage->before->at].high_ns + NS_PER_S, 0);
    for (const struct fact *fact = NULL; (fact = search_next(logs, &signs, fact));) {
        bool follows = fact->kind == FACT_FOLLOWS && fact->peer == outage->before->leader &&
                       fact->term == outage->before->term;
        bool is_old = (fact->kind == FACT_VOTED || fact->kind == FACT_HIGHER_TERM) &&
                      fact->term <= outage->before->term;
        if (is_old)
            continue;
        if (still_follows && fact->kind == FACT_START) {
            const struct fact *last = line_before_start(logs, outage, fact);
            until = last ? last : until;
        } else if (follows || fact->old == outage->before->leader || (still_follows && !leads) ||
                   (leads && fact->kind == FACT_QUORUM_LOST)) {
            until = fact;
        }
        still_follows = follows;
    }
    return until;
}

/* Returns the latest time at which some member is known to have heard from the old leader, or 0. A
 * member notices a silent leader within `notice_ns`. So a member that still followed the leader at
 * time T had heard from it at T - notice_ns or later. */
static uint64_t leader_last_heard_ns(const struct incident *incident,
                                     const struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    const uint64_t notice_ns = (logs->format->polls_heartbeats ? 3 : 2) * incident->election_ns;
    uint64_t heard_ns = 0;
    for (size_t i = 0; i < logs->member_count; i++) {
        const struct fact *until = followed_leader_until(incident, outage, logs->members[i].id);
        if (until && until->low_ns > notice_ns)
            heard_ns = max_u64(heard_ns, until->low_ns - notice_ns);
    }
    return heard_ns;
}

/* Returns true if the leader may have kept leading after the first campaign began. The candidate
 * may have been a member that was cut off. Or the leader may have been healthy until the
 * campaign itself deposed it. */
static bool may_have_kept_leading(const struct incident *incident,
                                  const struct logged_outage *outage, uint32_t possible)
{
    const struct fact *facts = incident->logs->facts;
    if (possible & (BIT(REJOIN) | BIT(STARTER) | BIT(TRANSFER) | BIT(STOP)) || !outage->after ||
        outage->first == SIZE_MAX)
        return true;
    return facts[incident->campaigns[outage->first].at].high_ns + incident->election_ns <
           facts[outage->after->at].low_ns;
}

/* Returns the time by which the leader was certainly lost. That is when its own log shows that it
 * no longer leads. Without such a line, it is when the successor was elected. Without a successor,
 * it is the end of the logs. */
static uint64_t latest_leader_loss_ns(const struct incident *incident,
                                      const struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    const struct search ends = {.kinds = KIND(QUORUM_LOST) | KIND(START) | KIND(FOLLOWER) |
                                         KIND(CANDIDATE),
                                .node = outage->before->leader,
                                .from = outage->before->at + 1,
                                .to = outage->after ? outage->after->at : logs->count - 1};
    const struct fact *end = search_first(logs, &ends);
    return (end ? end : &logs->facts[ends.to])->high_ns;
}

/* Sets the earliest and the latest time at which the outage's old leader can have been lost. */
static void set_bounds_on_leader_loss_time(const struct incident *incident,
                                           struct logged_outage *outage)
{
    const struct fact *facts = incident->logs->facts;
    const uint32_t possible = outage->possible ? outage->possible : UINT32_MAX;
    const bool has_cause = outage_sole_possible_cause(outage) != LOST_COUNT;
    outage->earliest_ns = outage->low_ns;
    outage->latest_ns = outage->high_ns;
    if (!outage->before || !outage->before->leader || (outage->is_dated && has_cause))
        return;
    uint64_t heard_ns = leader_last_heard_ns(incident, outage);
    /* `heard_ns` is the lower bound on the start of the outage. If the leader may have lost its
     * quorum, move that bound two election timeouts earlier. Such a leader keeps sending heartbeats
     * until it notices that the quorum is gone, so it is still heard after the outage has begun. */
    if (possible & (BIT(QUORUM) | BIT(LATE)))
        heard_ns -= min_u64(heard_ns, 2 * incident->election_ns);
    heard_ns = max_u64(heard_ns, facts[outage->before->at].low_ns);
    if (heard_ns < outage->low_ns && (!has_cause || heard_ns + NS_PER_S < outage->low_ns))
        outage->earliest_ns = heard_ns;
    if (!has_cause && may_have_kept_leading(incident, outage, possible))
        outage->latest_ns = max_u64(outage->high_ns, latest_leader_loss_ns(incident, outage));
}

/* Returns true if members whose logs are missing could have elected a leader in a term between the
 * old and the new leader's. If votes are not logged, only the winner's log would show that. */
static bool may_have_unlogged_leader(const struct incident *incident,
                                     const struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    uint32_t logged = 0;
    for (size_t i = 0; i < logs->member_count; i++)
        logged += member_log_covers(logs, logs->members[i].id, outage->latest_ns, 0);
    uint32_t missing = incident->voters > logged ? incident->voters - logged : 0;
    bool skips = outage->after->term > outage->before->term + 1 ||
                 logs->facts[outage->after->at].term_at_least;
    return skips && missing > (logs->format->hides_votes ? 0 : incident->voters / 2);
}

/* Returns the earliest time at which the next leader can have been elected, or 0 if there is no
 * bound. A member that was away may log the new leader long after the election. */
static uint64_t earliest_election_ns(const struct incident *incident,
                                     const struct logged_outage *outage)
{
    const struct fact *facts = incident->logs->facts, *known = &facts[outage->after->at];
    const struct logged_campaign *won =
        campaign_of(incident, outage->after->leader, outage->after->term, false);
    if (may_have_unlogged_leader(incident, outage))
        return 0;
    if (known->kind == FACT_LEADER)
        return known->low_ns;
    /* Do not take the campaign's time from the old leader's log. A paused leader logs the vote
     * request only when it wakes up. */
    bool is_timely = won && (won->seen || facts[won->at].node != outage->before->leader);
    return is_timely ? min_u64(facts[won->at].low_ns, known->low_ns) : 0;
}

void compute_outage_bounds(const struct incident *incident, struct logged_outage *outage)
{
    set_bounds_on_leader_loss_time(incident, outage);
    if (!outage->before || !outage->after)
        return;
    const struct fact *known = &incident->logs->facts[outage->after->at];
    uint64_t elected_ns = earliest_election_ns(incident, outage);
    outage->least_ns = elected_ns - min_u64(outage->latest_ns, elected_ns);
    outage->most_ns = known->high_ns - min_u64(outage->earliest_ns, known->high_ns);
}
