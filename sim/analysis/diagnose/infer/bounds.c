/* How long a cluster was without a leader at least and at most, where no line dates the loss or the
 * next election.
 *
 * An idle cluster logs nothing, so the evidence is silence: a follower that ran and did not
 * campaign still heard its leader. A member that was down proves nothing about that time. */
#include "sim/analysis/diagnose/infer/story.h"

#define BIT(cause) (UINT32_C(1) << LOST_##cause)

/* The member's last line before the process that wrote `start`, or NULL. */
static const struct fact *line_before_start(const struct logs *logs, const struct loss *loss,
                                            const struct fact *start)
{
    for (const struct fact *fact = start; fact-- > logs->facts + loss->before->at;)
        if (fact->node == start->node && !is_before_start(logs, fact))
            return fact;
    return NULL;
}

/* Until when the member's log shows that it ran and kept to the leader; NULL: it does not. */
static const struct fact *kept_until(const struct story *story, const struct loss *loss,
                                     uint64_t member)
{
    const struct logs *logs = story->logs;
    const size_t end = loss->after ? loss->after->at + 1 : logs->count;
    const struct search signs = {.kinds = KIND(START) | KIND(STOPPED) | KIND(FOLLOWS) |
                                          KIND(LEADER_LOST) | KIND(TIMEOUT) | KIND(PRECANDIDATE) |
                                          KIND(CANDIDATE) | KIND(CAMPAIGN) | KIND(VOTED) |
                                          KIND(HIGHER_TERM) | KIND(QUORUM_LOST),
                                 .node = member,
                                 .from = loss->before->at + 1,
                                 .to = end};
    const bool leads = member == loss->before->leader;
    const struct fact *until = NULL;
    bool keeps = logs_cover(logs, member, logs->facts[loss->before->at].high_ns + NS_PER_S, 0);
    for (const struct fact *fact = search_first(logs, &signs); fact;
         fact = search_next(logs, &signs, fact)) {
        bool follows = fact->kind == FACT_FOLLOWS && fact->peer == loss->before->leader &&
                       fact->term == loss->before->term;
        bool is_old = (fact->kind == FACT_VOTED || fact->kind == FACT_HIGHER_TERM) &&
                      fact->term <= loss->before->term;
        if (is_old)
            continue;
        if (keeps && fact->kind == FACT_START) {
            const struct fact *last = line_before_start(logs, loss, fact);
            until = last ? last : until;
        } else if (follows || fact->old == loss->before->leader || (keeps && !leads) ||
                   (leads && fact->kind == FACT_QUORUM_LOST)) {
            until = fact;
        }
        keeps = follows;
    }
    return until;
}

/* The last time at which a member is known to have heard the leader. Members that left it later
 * than the first may have had it for longer, but they may also have been held up. */
static uint64_t last_heard_ns(const struct story *story, const struct loss *loss)
{
    const struct logs *logs = story->logs;
    /* Followers of hashicorp/raft look for heartbeats only when their timers fire. */
    const uint64_t notice_ns = (logs->format->hides_votes ? 3 : 2) * story->election_ns;
    uint64_t heard_ns = 0;
    for (size_t i = 0; i < logs->member_count; i++) {
        const struct fact *until = kept_until(story, loss, logs->members[i].id);
        if (until && until->low_ns > notice_ns)
            heard_ns = max_u64(heard_ns, until->low_ns - notice_ns);
    }
    return heard_ns;
}

/* Does the first campaign not show that the leader was gone? It may be that of a member that was
 * cut off, or the very thing that ended the leader's term. */
static bool may_have_led_on(const struct story *story, const struct loss *loss, uint32_t possible)
{
    const struct fact *facts = story->logs->facts;
    if (possible & (BIT(REJOIN) | BIT(STARTER) | BIT(TRANSFER) | BIT(STOP)) || !loss->after ||
        loss->first == SIZE_MAX)
        return true;
    return facts[story->candidacies[loss->first].at].high_ns + story->election_ns <
           facts[loss->after->at].low_ns;
}

/* When its own log says that it leads no more, or its successor is elected, or the logs end. */
static uint64_t surely_lost_ns(const struct story *story, const struct loss *loss)
{
    const struct logs *logs = story->logs;
    const struct search ends = {.kinds = KIND(QUORUM_LOST) | KIND(START) | KIND(FOLLOWER) |
                                         KIND(CANDIDATE),
                                .node = loss->before->leader,
                                .from = loss->before->at + 1,
                                .to = loss->after ? loss->after->at : logs->count - 1};
    const struct fact *end = search_first(logs, &ends);
    return (end ? end : &logs->facts[ends.to])->high_ns;
}

static void bound_begin(const struct story *story, struct loss *loss)
{
    const struct fact *facts = story->logs->facts;
    const uint32_t possible = loss->possible ? loss->possible : UINT32_MAX;
    const bool has_cause = loss_cause(loss) != LOST_COUNT;
    loss->earliest_ns = loss->low_ns;
    loss->latest_ns = loss->high_ns;
    if (!loss->before || !loss->before->leader || (loss->is_dated && has_cause))
        return;
    uint64_t heard_ns = last_heard_ns(story, loss);
    if (possible & (BIT(QUORUM) | BIT(LATE))) /* it sends heartbeats until it notices */
        heard_ns -= min_u64(heard_ns, 2 * story->election_ns);
    heard_ns = max_u64(heard_ns, facts[loss->before->at].low_ns);
    if (heard_ns < loss->low_ns && (!has_cause || heard_ns + NS_PER_S < loss->low_ns))
        loss->earliest_ns = heard_ns;
    if (!has_cause && may_have_led_on(story, loss, possible))
        loss->latest_ns = max_u64(loss->high_ns, surely_lost_ns(story, loss));
}

/* Can members whose logs are missing have elected a leader in a term between the two? Where votes
 * are not logged, the winner's log is the only one that would say so. */
static bool may_hide_leader(const struct story *story, const struct loss *loss)
{
    const struct logs *logs = story->logs;
    uint32_t logged = 0;
    for (size_t i = 0; i < logs->member_count; i++)
        logged += logs_cover(logs, logs->members[i].id, loss->latest_ns, 0);
    uint32_t missing = story->voters > logged ? story->voters - logged : 0;
    bool skips =
        loss->after->term > loss->before->term + 1 || logs->facts[loss->after->at].term_at_least;
    return skips && missing > (logs->format->hides_votes ? 0 : story->voters / 2);
}

/* A member that was away hears of the next leader long after its election. */
static uint64_t earliest_election_ns(const struct story *story, const struct loss *loss)
{
    const struct fact *facts = story->logs->facts, *known = &facts[loss->after->at];
    const struct candidacy *won =
        candidacy_of(story, loss->after->leader, loss->after->term, false);
    if (may_hide_leader(story, loss))
        return 0;
    if (known->kind == FACT_LEADER)
        return known->low_ns;
    /* The old leader may have read the request for its vote only when it woke up. */
    bool is_timely = won && (won->seen || facts[won->at].node != loss->before->leader);
    return is_timely ? min_u64(facts[won->at].low_ns, known->low_ns) : 0;
}

void bound_loss(const struct story *story, struct loss *loss)
{
    bound_begin(story, loss);
    if (!loss->before || !loss->after)
        return;
    const struct fact *known = &story->logs->facts[loss->after->at];
    uint64_t elected_ns = earliest_election_ns(story, loss);
    loss->least_ns = elected_ns - min_u64(loss->latest_ns, elected_ns);
    loss->most_ns = known->high_ns - min_u64(loss->earliest_ns, known->high_ns);
}
