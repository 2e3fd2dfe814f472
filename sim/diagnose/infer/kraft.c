/* Refines the time and cause of an outage of KRaft's controllers.
 *
 * Followers fetch from the leader, and campaign exactly one fetch timeout after the leader's last
 * answer. The leader resigns after one and a half fetch timeouts without requests from a majority.
 * These timeouts are fixed, so KRaft's logs date a fault more precisely than the logs of systems
 * with random timeouts. */
#include "sim/logs/formats/kraft.h"
#include "sim/diagnose/infer/parts.h"

#define BIT(cause) (UINT32_C(1) << LOST_##cause)

/* The followers that timed out on a leader and did not return to it. */
struct timeouts {
    const struct fact *last; /* the last timeout, or NULL if there was none */
    uint32_t count;
    uint64_t fetch_ns;
};

/* Counts the followers that timed out on the outage's old leader and did not return to it. Also
 * returns the last such log line and the fetch timeout. */
static struct timeouts find_follower_timeouts(const struct logs *logs,
                                              const struct logged_outage *outage)
{
    const struct logged_leadership *before = outage->before;
    struct timeouts timeouts = {.fetch_ns = fetch_timeout_ns(NULL)};
    struct map seen = {0};
    for (size_t i = outage->after ? outage->after->at : logs->count; i-- > before->at;) {
        const struct fact *fact = &logs->facts[i];
        bool follows = fact->kind == FACT_FOLLOWS && fact->term == before->term;
        bool lost = fact->kind == FACT_LEADER_LOST && fact->old == before->leader;
        if (follows)
            timeouts.fetch_ns = fetch_timeout_ns(fact);
        if (!(follows || lost) || fact->node == before->leader || map_find(&seen, fact->node, 0))
            continue;
        map_put(&seen, fact->node, 0, 1);
        timeouts.count += lost;
        if (lost && !timeouts.last)
            timeouts.last = fact;
    }
    map_close(&seen);
    return timeouts;
}

/* Returns the leader's first line that shows that it no longer leads, or NULL. */
static const struct fact *find_leadership_end(const struct logs *logs,
                                              const struct logged_leadership *before)
{
    const struct search search = {.kinds = KIND(STOPPED) | KIND(START) | KIND(QUORUM_LOST) |
                                           KIND(FOLLOWER) | KIND(FOLLOWS),
                                  .node = before->leader,
                                  .from = before->at + 1,
                                  .to = logs->count};
    const struct fact *fact = search_first(logs, &search);
    while (fact && (fact->kind == FACT_FOLLOWER || fact->kind == FACT_FOLLOWS) &&
           fact->term <= before->term)
        fact = search_next(logs, &search, fact);
    return fact;
}

/* Stores the outage's possible causes, one bit each, and two log lines as evidence. If only one
 * cause is possible, it counts as proven. */
static void set_possible_causes_and_evidence(const struct logs *logs, struct logged_outage *outage,
                                             uint32_t possible, const struct fact *one,
                                             const struct fact *other)
{
    outage->possible = possible;
    outage->is_proven = (possible & (possible - 1)) == 0;
    outage->evidence[0] = (size_t)(one - logs->facts);
    outage->evidence[1] = (size_t)(other - logs->facts);
    outage->evidence_count = 2;
}

/* Records as the outage's cause that a member rejoined with a higher epoch. Does nothing unless
 * that member's campaign is logged. The outage then begins at `higher_term_line`, where the leader
 * learned of the epoch, because the leader worked normally until then. */
static void diagnose_as_rejoined_member(const struct incident *incident,
                                        struct logged_outage *outage,
                                        const struct fact *higher_term_line)
{
    const struct logs *logs = incident->logs;
    const struct search campaigns = {.kinds = KIND(CANDIDATE),
                                     .above_term = higher_term_line->term - 1,
                                     .from = outage->before->at,
                                     .to = (size_t)(higher_term_line - logs->facts)};
    const struct fact *rival = search_first(logs, &campaigns);
    if (!rival)
        return;
    outage->low_ns = higher_term_line->low_ns;
    outage->high_ns = higher_term_line->high_ns;
    outage->rival = rival->node;
    set_possible_causes_and_evidence(logs, outage, BIT(REJOIN), rival, higher_term_line);
    for (size_t i = 0; i < logs->member_count; i++)
        outage->is_proven &= !logs->members[i].is_voter || logs->members[i].has_log;
}

/* Returns true if the writer of the line `resigned` followed a leader within FETCH_WAIT_NS of that
 * line. */
static bool followed_new_leader_at_once(const struct logs *logs, const struct fact *resigned)
{
    const struct search follows = {
        .kinds = KIND(FOLLOWS), .node = resigned->node, .to = logs->count};
    const struct fact *next = search_next(logs, &follows, resigned);
    return next && next->low_ns < resigned->high_ns + FETCH_WAIT_NS;
}

/* Distinguishes an isolated leader from a blocked one. A running leader resigns on time. A blocked
 * one resigns when it wakes up, and then finds its successor at once. Stores the possible causes
 * and the evidence in `outage`. */
static void diagnose_isolated_or_blocked(const struct logs *logs, struct logged_outage *outage,
                                         const struct fact *resigned,
                                         const struct timeouts *timeouts)
{
    bool late = resigned->low_ns > outage->high_ns + timeouts->fetch_ns / 2 * 3 + NS_PER_S;
    uint32_t possible = late ? BIT(PAUSE) | BIT(DISK) : BIT(ISOLATE);
    if (late != followed_new_leader_at_once(logs, resigned))
        possible = BIT(PAUSE) | BIT(DISK) | BIT(ISOLATE);
    set_possible_causes_and_evidence(logs, outage, possible, resigned, timeouts->last);
}

/* Explains a leader's resignation when no follower logged a timeout. The followers were probably
 * down if the leader's connection attempts failed at once. A network partition would have made the
 * attempts hang. The result goes into the outage's start time and possible causes. */
static void diagnose_lone_resignation(const struct incident *incident, struct logged_outage *outage,
                                      const struct fact *resigned, uint64_t fetch_ns)
{
    const struct logs *logs = incident->logs;
    const struct search links = {.kinds = KIND(DISCONNECTED),
                                 .node = resigned->node,
                                 .from = outage->before->at,
                                 .to =
                                     search_position_after(logs, resigned->high_ns + 2 * fetch_ns)};
    if (followed_new_leader_at_once(logs, resigned) ||
        resigned->low_ns < 2 * fetch_ns + FETCH_WAIT_NS)
        return;
    outage->low_ns = resigned->low_ns - fetch_ns / 2 * 3 - FETCH_WAIT_NS;
    outage->high_ns = resigned->high_ns - fetch_ns / 2 * 3 + FETCH_WAIT_NS;
    struct map rejected = {0};
    const struct fact *first = NULL;
    for (const struct fact *fact = NULL; (fact = search_next(logs, &links, fact));)
        if (fact->low_ns >= outage->low_ns && fact->reason == REASON_FAILED) {
            first = first ? first : fact;
            map_put(&rejected, fact->peer, 0, 1);
        }
    if (first && rejected.count + incident->voters / 2 >= incident->voters && !outage->is_proven) {
        set_possible_causes_and_evidence(logs, outage, BIT(QUORUM), resigned, first);
        outage->is_proven = false;
    }
    map_close(&rejected);
}

/* Returns the line where the node left the old leader for a later epoch without a timeout, or
 * NULL. */
static const struct fact *find_epoch_change(const struct logs *logs,
                                            const struct logged_outage *outage, uint64_t node)
{
    const struct search states = {.kinds = KIND(FOLLOWS) | KIND(LEADER_LOST) | KIND(FOLLOWER) |
                                           KIND(START) | KIND(STOPPED),
                                  .node = node,
                                  .from = outage->before->at,
                                  .to = outage->after->at};
    bool follows = false;
    for (const struct fact *fact = NULL; (fact = search_next(logs, &states, fact));) {
        if (fact->term > outage->before->term)
            return follows && fact->kind == FACT_FOLLOWER ? fact : NULL;
        follows = fact->kind == FACT_FOLLOWS;
    }
    return NULL;
}

/* Returns the first line about a failed connection from `node` to `peer` around the time when the
 * leader was lost, or NULL. */
static const struct fact *find_failed_connection(const struct logs *logs,
                                                 const struct logged_outage *outage, uint64_t node,
                                                 uint64_t peer, uint64_t until_ns)
{
    const struct search links = {
        .kinds = KIND(DISCONNECTED),
        .node = node,
        .peer = peer,
        .from = search_position_after(logs, outage->low_ns - min_u64(outage->low_ns, NS_PER_S)),
        .to = search_position_after(logs, until_ns)};
    return search_first(logs, &links);
}

/* Adds other possible causes if a closed connection to the leader is only weak evidence of a crash.
 * The evidence is weak if another follower's connection stayed open. It is also weak if the
 * reporting node lost its connections to all other voters at once, although those voters went on to
 * elect a leader. */
static void allow_causes_besides_crash(const struct incident *incident,
                                       struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    const uint64_t leader = outage->before->leader;
    const uint64_t witness = logs->facts[outage->evidence[0]].node;
    uint32_t unreachable = 0;
    bool stayed_open = false;
    for (size_t i = 0; i < logs->member_count; i++) {
        uint64_t id = logs->members[i].id;
        if (id == leader || id == witness)
            continue;
        const struct fact *left = find_epoch_change(logs, outage, id);
        stayed_open |=
            left && !find_failed_connection(logs, outage, id, leader, left->high_ns + NS_PER_S);
        unreachable += find_failed_connection(logs, outage, witness, id,
                                              outage->high_ns + FETCH_WAIT_NS) != NULL;
    }
    if (stayed_open || (unreachable && unreachable + 2 >= incident->voters))
        outage->possible |= BIT(STOP) | BIT(ISOLATE) | BIT(REJOIN);
}

/* Moves the start of the outage later if a majority kept following the leader after one follower
 * timed out. The new start is at most one fetch timeout before the first of those followers entered
 * a later epoch. With a longer silence, that follower would have timed out too. */
static void date_leader_loss_by_majority(const struct incident *incident,
                                         struct logged_outage *outage, uint64_t fetch_ns)
{
    const struct logs *logs = incident->logs;
    const struct fact *first = NULL;
    uint32_t loyal = 1; /* the leader */
    for (size_t i = 0; i < logs->member_count; i++) {
        const struct fact *left = find_epoch_change(logs, outage, logs->members[i].id);
        if (!left || left->low_ns < outage->high_ns + fetch_ns)
            continue;
        loyal++;
        first = first && first < left ? first : left;
    }
    if (!first || loyal <= incident->voters / 2)
        return;
    outage->low_ns = first->low_ns - fetch_ns;
    outage->high_ns = first->high_ns;
}

/* Dates a shutdown by the leader's resignation, not by the shutdown signal. A controller that is
 * also a broker keeps leading after the signal, until its partitions have moved. */
static void date_leader_loss_by_resignation(const struct logs *logs, struct logged_outage *outage)
{
    const struct fact *resigned =
        first_line_of(logs, outage->before->leader, KIND(LEADER_LOST), outage->before->at,
                      outage->after ? outage->after->at : logs->count);
    if (resigned && resigned->low_ns > outage->high_ns + FETCH_WAIT_NS) {
        outage->low_ns = resigned->low_ns;
        outage->high_ns = resigned->high_ns;
    } else if (!resigned && outage->after &&
               logs->facts[outage->after->at].low_ns >
                   outage->high_ns + FETCH_WAIT_NS) { /* the resignation is not in the logs */
        outage->high_ns = max_u64(outage->high_ns, logs->facts[outage->after->at].low_ns);
    }
}

/* Ensures that a leader is not reported as lost before it was elected. The estimate can be that
 * early, because the next campaign may have begun before the win. */
static void clamp_leader_loss_after_win(const struct incident *incident,
                                        struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    const struct fact *won = &logs->facts[outage->before->at];
    if (outage->low_ns >= won->low_ns || won->kind != FACT_LEADER)
        return;
    outage->low_ns = won->low_ns;
    outage->high_ns = max_u64(outage->high_ns, won->high_ns);
}

void kraft_refine_outage(const struct incident *incident, struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    if (!logs->format->followers_fetch || !outage->before || !outage->before->leader)
        return;
    if (outage_sole_possible_cause(outage) == LOST_STOP)
        date_leader_loss_by_resignation(logs, outage);
    if (outage->is_proven && outage_sole_possible_cause(outage) != LOST_ISOLATE &&
        outage_sole_possible_cause(outage) != LOST_QUORUM)
        return;
    const struct timeouts timeouts = find_follower_timeouts(logs, outage);
    const struct fact *own = find_leadership_end(logs, outage->before);
    const struct fact *elected = outage->after ? &logs->facts[outage->after->at] : NULL;
    bool resigned = own && own->kind == FACT_QUORUM_LOST;
    bool had_quorum = incident->voters > timeouts.count + incident->voters / 2;
    if (elected && !own && outage_sole_possible_cause(outage) == LOST_EXIT &&
        outage->evidence_count)
        allow_causes_besides_crash(incident, outage);
    if (own && own->kind == FACT_FOLLOWER && (!elected || own < elected) && had_quorum) {
        diagnose_as_rejoined_member(incident, outage, own);
    } else if (timeouts.last && outage_sole_possible_cause(outage) != LOST_EXIT &&
               timeouts.last->low_ns > timeouts.fetch_ns) {
        outage->low_ns = timeouts.last->low_ns - timeouts.fetch_ns;
        outage->high_ns = timeouts.last->high_ns - timeouts.fetch_ns + FETCH_WAIT_NS;
        if (resigned && elected && elected->low_ns < own->high_ns + 4 * timeouts.fetch_ns)
            diagnose_isolated_or_blocked(logs, outage, own, &timeouts);
        if (own && own->kind == FACT_START && elected) {
            set_possible_causes_and_evidence(logs, outage, BIT(EXIT), timeouts.last, own);
            outage->is_proven = false; /* it may have hung before it was killed */
        }
    } else if (resigned && !timeouts.last) {
        diagnose_lone_resignation(incident, outage, own, timeouts.fetch_ns);
    }
    if (elected && !own && outage_sole_possible_cause(outage) != LOST_EXIT)
        date_leader_loss_by_majority(incident, outage, timeouts.fetch_ns);
    clamp_leader_loss_after_win(incident, outage);
}
