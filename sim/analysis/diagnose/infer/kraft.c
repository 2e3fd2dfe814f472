/* Rules for KRaft's controllers.
 *
 * Followers fetch from the leader, and campaign exactly one fetch timeout after its last answer.
 * The leader resigns after one and a half fetch timeouts without requests from a majority. So these
 * lines tell the time of a fault better than the random timeouts of other systems do. */
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/diagnose/infer/incident.h"
#include "sim/analysis/diagnose/infer/kafka.h"
#include "sim/base/paths.h"
#include "sim/logs/kafka_line.h"

#define BIT(cause) (UINT32_C(1) << LOST_##cause)

/* The leader answers a fetch after this time at the latest. */
#define FETCH_WAIT_NS (500 * NS_PER_MS)

/* By the line with which a node began to follow, which may be NULL. */
static uint64_t fetch_timeout_ns(const struct fact *follows)
{
    enum { DEFAULT_MS = 2000, MOST_MS = 3600000 };
    bool said = follows && follows->count && follows->count <= MOST_MS;
    return (said ? follows->count : DEFAULT_MS) * NS_PER_MS;
}

/* ---- facts ---- */

/* Until remove_dropped, a dropped fact has no kind. */
static void drop(struct fact *fact)
{
    fact->kind = FACT_COUNT;
}

static void remove_dropped(struct logs *logs)
{
    size_t kept = 0;
    for (size_t i = 0; i < logs->count; i++)
        if (logs->facts[i].kind == FACT_COUNT)
            free(logs->facts[i].text);
        else
            logs->facts[kept++] = logs->facts[i];
    logs->count = kept;
}

static bool is_exception(const struct fact *fact)
{
    return fact->kind == FACT_DISCONNECTED && !starts_with(fact->text, "[RaftManager ");
}

/* "Error connecting to node" has its reason on the next line. The reader thins out both kinds of
 * line, so the nearest exception of the node counts, in the direction of `step`. */
static void take_exceptions(struct logs *logs, int step)
{
    struct map nearest = {0};
    for (size_t i = 0; i < logs->count; i++) {
        struct fact *fact = &logs->facts[step > 0 ? i : logs->count - 1 - i];
        if (is_exception(fact))
            *map_put(&nearest, fact->node, 0, 0) = (uint64_t)(fact - logs->facts);
        const uint64_t *at = map_find(&nearest, fact->node, 0);
        if (!at || fact->reason != REASON_FAILED || !strstr(fact->text, "] Error connecting "))
            continue;
        const struct fact *exception = &logs->facts[*at];
        if (max_u64(fact->low_ns, exception->low_ns) - min_u64(fact->low_ns, exception->low_ns) <=
            NS_PER_S)
            fact->reason = exception->reason;
    }
    map_close(&nearest);
}

/* Reads what the table of texts cannot. False: the line says nothing about a link. */
static bool complete_link(struct fact *fact)
{
    uint64_t number;
    const char *address = kafka_after(fact->text, "] Error connecting to node ");
    if (is_exception(fact))
        return false;
    if (strstr(fact->text, "] Unexpected error ")) {
        if (kafka_number(fact->text, " (id: ", &number) ||
            kafka_number(fact->text, "sourceId=", &number))
            fact->peer = number + 1;
        fact->port = 0;
        return fact->reason != REASON_OTHER;
    }
    if (kafka_number(address, ":", &number) && number <= UINT16_MAX)
        fact->port = (uint16_t)number;
    if (fact->reason == REASON_OTHER)
        fact->reason = REASON_FAILED;
    return fact->peer != fact->node; /* a node that starts tries its own address, too */
}

/* "Node 2 disconnected" also precedes the line about each failed attempt. Only the first of a
 * series can be the end of an open connection. */
static void refine_links(struct logs *logs)
{
    const uint64_t series_ns = 15 * NS_PER_S;
    struct map failed = {0}, closed = {0}; /* by node and peer: when last */
    take_exceptions(logs, -1);
    take_exceptions(logs, 1);
    for (struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        if (fact->kind != FACT_DISCONNECTED)
            continue;
        bool is_link = complete_link(fact);
        uint64_t failed_ns = *map_put(&failed, fact->node, fact->peer, 0);
        bool is_closed = fact->reason == REASON_GONE;
        bool repeats =
            is_closed && *map_put(&closed, fact->node, fact->peer, 0) + series_ns > fact->low_ns;
        if (is_link)
            *map_put(is_closed ? &closed : &failed, fact->node, fact->peer, 0) = fact->low_ns;
        if (!is_link || (is_closed && failed_ns + series_ns > fact->low_ns))
            fact->reason = REASON_OTHER;
        else if (repeats)
            fact->reason = REASON_FAILED;
    }
    map_close(&failed);
    map_close(&closed);
}

/* Kafka does not log why an attempt failed, but the peer's log may show that it runs and listens on
 * other ports. */
static void find_wrong_ports(struct logs *logs)
{
    struct map listens = {0}; /* by node and port; port 0: on any */
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        uint64_t port;
        if (fact->kind != FACT_KAFKA || !starts_with(fact->text, "Awaiting socket "))
            continue;
        for (const char *at = fact->text; (at = kafka_after(at, ":")) != NULL;)
            if (kafka_number(at, "", &port))
                map_put(&listens, fact->node, port, 1);
        map_put(&listens, fact->node, 0, 1);
    }
    for (struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++)
        if (fact->kind == FACT_DISCONNECTED && fact->reason == REASON_FAILED && fact->port &&
            map_find(&listens, fact->peer, 0) && !map_find(&listens, fact->peer, fact->port) &&
            logs_cover(logs, fact->peer, fact->low_ns, fact->low_ns))
            fact->reason = REASON_REFUSED;
    map_close(&listens);
}

static bool changes_state(const struct fact *fact)
{
    return fact->kind == FACT_FOLLOWS || fact->kind == FACT_LEADER_LOST ||
           fact->kind == FACT_FOLLOWER || fact->kind == FACT_START;
}

/* In Kafka 4 a node whose pre-vote fails follows its old leader again, whether or not it has heard
 * from it. It has heard from it only if it does not time out once more. */
static void refine_returns(struct logs *logs)
{
    struct map followed = {0}, doubted = {0}; /* by node: the term; 1 + position of its return */
    for (size_t i = 0; i < logs->count; i++) {
        struct fact *fact = &logs->facts[i];
        if (!changes_state(fact))
            continue;
        uint64_t *doubt = map_put(&doubted, fact->node, 0, 0);
        uint64_t *term = map_put(&followed, fact->node, 0, 0);
        struct fact *back = *doubt ? &logs->facts[*doubt - 1] : NULL;
        *doubt = 0;
        if (back && fact->kind == FACT_LEADER_LOST &&
            fact->low_ns < back->high_ns + fetch_timeout_ns(back) + FETCH_WAIT_NS) {
            drop(back);
            drop(fact);
        } else if (fact->kind == FACT_FOLLOWS && *term == fact->term) {
            *doubt = i + 1;
            if (!logs_cover(logs, fact->node, fact->low_ns, fact->low_ns + fetch_timeout_ns(fact)))
                drop(fact);
        } else if (fact->kind == FACT_FOLLOWS || fact->kind == FACT_LEADER_LOST) {
            *term = fact->term;
        } else if (fact->kind == FACT_START) {
            *term = 0;
        }
    }
    map_close(&followed);
    map_close(&doubted);
}

/* Does the line show that a broker has received metadata? */
static bool applies_metadata(const struct fact *fact)
{
    enum kafka_event event = kafka_fact_read(fact).event;
    return event >= KAFKA_OPENS && event <= KAFKA_KEEPS_ROLE;
}

/* A node that is only a broker fetches the metadata log, but has no part in elections. It still
 * shows who led, and whom it has failed to reach since it last received metadata. */
static void refine_observers(struct logs *logs)
{
    struct map controllers = {0}, brokers = {0};
    for (size_t i = 0; i < logs->member_count; i++)
        if (logs->members[i].is_voter)
            map_put(&controllers, logs->members[i].id, 0, 1);
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++)
        if (is_election(fact) || fact->kind == FACT_VOTED)
            map_put(&controllers, fact->node, 0, 1);
        else if (fact->kind == FACT_FOLLOWS)
            map_put(&controllers, fact->peer, 0, 1);
        else if (applies_metadata(fact) || starts_with(fact->text, "Broker"))
            map_put(&brokers, fact->node, 0, 0);

    size_t kept = 0;
    for (size_t i = 0; i < logs->member_count; i++) {
        const struct member member = logs->members[i];
        if (member.has_log || map_find(&controllers, member.id, 0))
            logs->members[kept++] = member;
    }
    logs->member_count = kept;
    for (size_t i = logs->count; i-- > 0;) {
        struct fact *fact = &logs->facts[i];
        uint64_t *hears_later = map_find(&brokers, fact->node, 0);
        if (!hears_later || map_find(&controllers, fact->node, 0))
            continue;
        if (fact->kind == FACT_FOLLOWS || fact->kind == FACT_KAFKA)
            *hears_later |= fact->kind == FACT_FOLLOWS || applies_metadata(fact);
        else if (fact->kind != FACT_VOTERS && fact->kind != FACT_FATAL &&
                 (fact->kind != FACT_DISCONNECTED || *hears_later))
            drop(fact);
    }
    map_close(&controllers);
    map_close(&brokers);
}

void kraft_refine_facts(struct logs *logs)
{
    if (logs->format != &log_kraft || !logs->count)
        return;
    refine_links(logs);
    find_wrong_ports(logs);
    refine_returns(logs);
    refine_observers(logs);
    remove_dropped(logs);
}

/* ---- outages ---- */

/* The followers that timed out on a leader and did not return to it. */
struct timeouts {
    const struct fact *last; /* NULL: there are none */
    uint32_t count;
    uint64_t fetch_ns;
};

static struct timeouts find_timeouts(const struct logs *logs, const struct logged_outage *outage)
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

/* The leader's first line that shows it no longer leads, or NULL. */
static const struct fact *find_own_end(const struct logs *logs,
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

static void set_cause(const struct logs *logs, struct logged_outage *outage, uint32_t possible,
                      const struct fact *one, const struct fact *other)
{
    outage->possible = possible;
    outage->sure = (possible & (possible - 1)) == 0;
    outage->evidence[0] = (size_t)(one - logs->facts);
    outage->evidence[1] = (size_t)(other - logs->facts);
    outage->evidence_count = 2;
}

/* The leader had its quorum until it learned of a later epoch. */
static void explain_deposal(const struct incident *incident, struct logged_outage *outage,
                            const struct fact *told)
{
    const struct logs *logs = incident->logs;
    const struct search campaigns = {.kinds = KIND(CANDIDATE),
                                     .above_term = told->term - 1,
                                     .from = outage->before->at,
                                     .to = (size_t)(told - logs->facts)};
    const struct fact *rival = search_first(logs, &campaigns);
    if (!rival)
        return;
    outage->low_ns = told->low_ns;
    outage->high_ns = told->high_ns;
    outage->rival = rival->node;
    set_cause(logs, outage, BIT(REJOIN), rival, told);
    for (size_t i = 0; i < logs->member_count; i++)
        outage->sure &= !logs->members[i].is_voter || logs->members[i].has_log;
}

static bool found_leader_at_once(const struct logs *logs, const struct fact *resigned)
{
    const struct search follows = {
        .kinds = KIND(FOLLOWS), .node = resigned->node, .to = logs->count};
    const struct fact *next = search_next(logs, &follows, resigned);
    return next && next->low_ns < resigned->high_ns + FETCH_WAIT_NS;
}

/* A leader that runs resigns on time. One that was blocked resigns when it wakes up, and then finds
 * its successor at once. */
static void explain_resignation(const struct logs *logs, struct logged_outage *outage,
                                const struct fact *resigned, const struct timeouts *timeouts)
{
    bool late = resigned->low_ns > outage->high_ns + timeouts->fetch_ns / 2 * 3 + NS_PER_S;
    uint32_t possible = late ? BIT(PAUSE) | BIT(DISK) : BIT(ISOLATE);
    if (late != found_leader_at_once(logs, resigned))
        possible = BIT(PAUSE) | BIT(DISK) | BIT(ISOLATE);
    set_cause(logs, outage, possible, resigned, timeouts->last);
}

/* No follower's log shows a timeout, so they may not have run. A cut network swallows attempts to
 * connect, whereas a machine without the process rejects them at once. */
static void explain_lone_resignation(const struct incident *incident, struct logged_outage *outage,
                                     const struct fact *resigned, uint64_t fetch_ns)
{
    const struct logs *logs = incident->logs;
    const struct search links = {.kinds = KIND(DISCONNECTED),
                                 .node = resigned->node,
                                 .from = outage->before->at,
                                 .to = search_end(logs, resigned->high_ns + 2 * fetch_ns)};
    if (found_leader_at_once(logs, resigned) || resigned->low_ns < 2 * fetch_ns + FETCH_WAIT_NS)
        return;
    outage->low_ns = resigned->low_ns - fetch_ns / 2 * 3 - FETCH_WAIT_NS;
    outage->high_ns = resigned->high_ns - fetch_ns / 2 * 3 + FETCH_WAIT_NS;
    struct map rejected = {0};
    const struct fact *first = NULL;
    for (const struct fact *fact = search_first(logs, &links); fact;
         fact = search_next(logs, &links, fact))
        if (fact->low_ns >= outage->low_ns && fact->reason == REASON_FAILED) {
            first = first ? first : fact;
            map_put(&rejected, fact->peer, 0, 1);
        }
    if (first && rejected.count + incident->voters / 2 >= incident->voters && !outage->sure) {
        set_cause(logs, outage, BIT(QUORUM), resigned, first);
        outage->sure = false;
    }
    map_close(&rejected);
}

/* The line with which a node left the lost leader for a later epoch without a timeout, or NULL. */
static const struct fact *find_desertion(const struct logs *logs,
                                         const struct logged_outage *outage, uint64_t node)
{
    const struct search states = {.kinds = KIND(FOLLOWS) | KIND(LEADER_LOST) | KIND(FOLLOWER) |
                                           KIND(START) | KIND(STOPPED),
                                  .node = node,
                                  .from = outage->before->at,
                                  .to = outage->after->at};
    bool follows = false;
    for (const struct fact *fact = search_first(logs, &states); fact;
         fact = search_next(logs, &states, fact)) {
        if (fact->term > outage->before->term)
            return follows && fact->kind == FACT_FOLLOWER ? fact : NULL;
        follows = fact->kind == FACT_FOLLOWS;
    }
    return NULL;
}

/* The first line about a failed connection of the node around the loss, or NULL. */
static const struct fact *find_break(const struct logs *logs, const struct logged_outage *outage,
                                     uint64_t node, uint64_t peer, uint64_t until_ns)
{
    const struct search links = {
        .kinds = KIND(DISCONNECTED),
        .node = node,
        .peer = peer,
        .from = search_end(logs, outage->low_ns - min_u64(outage->low_ns, NS_PER_S)),
        .to = search_end(logs, until_ns)};
    return search_first(logs, &links);
}

/* A closed connection is no sign of a crash if another follower's stayed open, or if its node lost
 * all other voters at once although they went on to elect a leader. */
static void doubt_crash(const struct incident *incident, struct logged_outage *outage)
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
        const struct fact *left = find_desertion(logs, outage, id);
        stayed_open |= left && !find_break(logs, outage, id, leader, left->high_ns + NS_PER_S);
        unreachable +=
            find_break(logs, outage, witness, id, outage->high_ns + FETCH_WAIT_NS) != NULL;
    }
    if (stayed_open || (unreachable && unreachable + 2 >= incident->voters))
        outage->possible |= BIT(STOP) | BIT(ISOLATE) | BIT(REJOIN);
}

/* One follower's timeout does not date the loss if a majority went on following: each of them had
 * an answer from the leader less than a fetch timeout before it left. */
static void time_by_majority(const struct incident *incident, struct logged_outage *outage,
                             uint64_t fetch_ns)
{
    const struct logs *logs = incident->logs;
    const struct fact *first = NULL;
    uint32_t loyal = 1; /* the leader */
    for (size_t i = 0; i < logs->member_count; i++) {
        const struct fact *left = find_desertion(logs, outage, logs->members[i].id);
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

/* A node that is a broker too leads the quorum until its partitions have moved. */
static void time_shutdown(const struct logs *logs, struct logged_outage *outage)
{
    const struct search resigns = {.kinds = KIND(LEADER_LOST),
                                   .node = outage->before->leader,
                                   .from = outage->before->at,
                                   .to = outage->after ? outage->after->at : logs->count};
    const struct fact *resigned = search_first(logs, &resigns);
    if (resigned && resigned->low_ns > outage->high_ns + FETCH_WAIT_NS) {
        outage->low_ns = resigned->low_ns;
        outage->high_ns = resigned->high_ns;
    }
}

/* A leader is not lost before it has won, although the next campaign may have begun by then. */
static void keep_after_win(const struct incident *incident, struct logged_outage *outage)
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
    if (logs->format != &log_kraft || !outage->before || !outage->before->leader)
        return;
    if (outage_cause(outage) == LOST_STOP)
        time_shutdown(logs, outage);
    if (outage->sure && outage_cause(outage) != LOST_ISOLATE && outage_cause(outage) != LOST_QUORUM)
        return;
    const struct timeouts timeouts = find_timeouts(logs, outage);
    const struct fact *own = find_own_end(logs, outage->before);
    const struct fact *elected = outage->after ? &logs->facts[outage->after->at] : NULL;
    bool resigned = own && own->kind == FACT_QUORUM_LOST;
    bool had_quorum = incident->voters > timeouts.count + incident->voters / 2;
    if (elected && !own && outage_cause(outage) == LOST_EXIT && outage->evidence_count)
        doubt_crash(incident, outage);
    if (own && own->kind == FACT_FOLLOWER && (!elected || own < elected) && had_quorum) {
        explain_deposal(incident, outage, own);
    } else if (timeouts.last && outage_cause(outage) != LOST_EXIT &&
               timeouts.last->low_ns > timeouts.fetch_ns) {
        outage->low_ns = timeouts.last->low_ns - timeouts.fetch_ns;
        outage->high_ns = timeouts.last->high_ns - timeouts.fetch_ns + FETCH_WAIT_NS;
        if (resigned && elected && elected->low_ns < own->high_ns + 4 * timeouts.fetch_ns)
            explain_resignation(logs, outage, own, &timeouts);
        if (own && own->kind == FACT_START && elected) {
            set_cause(logs, outage, BIT(EXIT), timeouts.last, own);
            outage->sure = false; /* it may have hung before it was killed */
        }
    } else if (resigned && !timeouts.last) {
        explain_lone_resignation(incident, outage, own, timeouts.fetch_ns);
    }
    if (elected && !own && outage_cause(outage) != LOST_EXIT)
        time_by_majority(incident, outage, timeouts.fetch_ns);
    keep_after_win(incident, outage);
}
