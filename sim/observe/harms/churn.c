#include "sim/observe/harms/churn.h"

#include <stdlib.h>

#include "sim/cluster/faults.h"
#include "sim/cluster/occurrences.h"

#define UNPLANNED_WITHIN_NS (3600 * NS_PER_S)

/* The unnecessary elections of one leader. */
struct election_history {
    uint64_t recent_ns[UNPLANNED_LIMIT]; /* ring buffer of the latest start times */
    uint32_t count;
    bool churns;
};

static void add_election(struct election_history *history, uint64_t at_ns)
{
    history->recent_ns[history->count++ % UNPLANNED_LIMIT] = at_ns;
    uint64_t oldest_ns = history->recent_ns[history->count % UNPLANNED_LIMIT];
    history->churns |=
        history->count >= UNPLANNED_LIMIT && at_ns <= oldest_ns + UNPLANNED_WITHIN_NS;
}

/* ---- each occurrence of a fault excuses one election of each leader ---- */

/* How far the elections of `leader` have used up a fault. */
struct fault_use {
    uint32_t leader;
    struct fault_occurrence current; /* earlier ones excuse nothing any more */
    uint32_t elections;              /* how many `current` has excused */
};

/* Judges one leader after the other, and the elections of each in the order of time. */
struct excuses {
    const struct cluster_state *cluster;
    uint64_t timeout_ns;    /* the silence after which such a leader is replaced */
    uint32_t leader;        /* identifies the one being judged; never 0 */
    struct fault_use *uses; /* for each fault */
};

static struct excuses excuses_open(const struct cluster_state *cluster, uint64_t timeout_ns)
{
    return (struct excuses){cluster, timeout_ns, 1,
                            allocate(cluster->deed_count + 1U, sizeof(struct fault_use))};
}

/* Returns the fault's use, moved on to its last occurrence that began by `at_ns`, if any did. */
static struct fault_use *use_at(struct excuses *excuses, const struct deed *fault, uint64_t at_ns)
{
    struct fault_use *use = &excuses->uses[fault->number];
    if (use->leader != excuses->leader)
        *use = (struct fault_use){excuses->leader, fault_first_occurrence(fault), 0};
    for (struct fault_occurrence next;
         (next = fault_next_occurrence(fault, use->current)).from_ns <= at_ns;)
        *use = (struct fault_use){excuses->leader, next, 0};
    return use;
}

/* Charges an election at `at_ns` to the occurrence's start or repair. Returns false if those that
 * have happened by then are used up. */
static bool charge(struct fault_use *use, struct fault_occurrence occurrence, uint64_t at_ns)
{
    bool is_repaired = occurrence.from_ns < occurrence.to_ns && occurrence.to_ns <= at_ns;
    uint32_t elections = occurrence.number == use->current.number ? use->elections : 0;
    if (occurrence.from_ns > at_ns || elections >= 1U + is_repaired)
        return false;
    *use = (struct fault_use){use->leader, occurrence, elections + 1};
    return true;
}

/* Returns true if the occurrence was still in effect at `from_ns`, and can silence the leader until
 * its timeout. Half of the timeout is enough, because TCP's backoff can double a silence. */
static bool is_likely_cause(const struct excuses *excuses, const struct deed *fault,
                            struct fault_occurrence occurrence, uint64_t from_ns)
{
    return occurrence.to_ns >= from_ns &&
           occurrence_longest_delay_ns(fault, occurrence) >= excuses->timeout_ns / 2;
}

static uint32_t count_faults_until(const struct cluster_state *cluster, uint64_t at_ns)
{
    uint32_t low = 0, high = cluster->deed_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (cluster->deeds[middle].began_ns <= at_ns)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Returns true if the fault was of a kind that takes leaders down, and hit the node or its links.
 */
static bool could_depose(const struct cluster_state *cluster, const struct deed *fault,
                         uint32_t node, struct timespan during)
{
    const struct fault_query active = {.during = during,
                                       .causes = ~(CAUSE_BIT(START) | CAUSE_BIT(TRANSFER))};
    return (raft_set_has(&fault->hit, node) || raft_set_has(&fault->from, node) ||
            raft_set_has(&fault->to, node) || fault->side_count) &&
           fault_matches(cluster, fault, &active);
}

/* Iterates over the faults that may have taken down the leader `lost`, the latest first. */
struct suspects {
    uint32_t lost;
    struct timespan during;
    uint32_t item; /* the blamed timeline entry, counted from 1, or 0 */
    uint32_t left; /* the number of faults that are still to be looked at */
};

/* The blamed fault is not the only suspect, because a lasting fault may get the blame for a brief
 * one's election, and the other way round. */
static const struct deed *next_suspect(const struct cluster_state *cluster,
                                       struct suspects *suspects)
{
    while (suspects->left > 0) {
        const struct deed *fault = &cluster->deeds[--suspects->left];
        if (fault->item + 1 == suspects->item) {
            suspects->item = 0; /* the entry's earlier faults are like any other */
            return fault;
        }
        if (could_depose(cluster, fault, suspects->lost, suspects->during))
            return fault;
    }
    return NULL;
}

enum excuse { NO_CAUSE, USED_UP, EXCUSED };

static enum excuse charge_likely_cause(struct excuses *excuses, struct suspects suspects)
{
    const struct timespan during = suspects.during;
    enum excuse excuse = NO_CAUSE;
    for (const struct deed *fault; (fault = next_suspect(excuses->cluster, &suspects));) {
        struct fault_use *use = use_at(excuses, fault, during.from_ns);
        for (struct fault_occurrence one = use->current; one.from_ns <= during.to_ns;
             one = fault_next_occurrence(fault, one)) {
            if (!is_likely_cause(excuses, fault, one, during.from_ns))
                continue;
            if (charge(use, one, during.to_ns))
                return EXCUSED;
            excuse = USED_UP;
        }
    }
    return excuse;
}

/* Even a brief fault can depose a leader, for example if a connection is slow to come back. */
static enum excuse charge_latest_occurrence(struct excuses *excuses, struct suspects suspects)
{
    enum excuse excuse = NO_CAUSE;
    for (const struct deed *fault; (fault = next_suspect(excuses->cluster, &suspects));) {
        struct fault_use *use = use_at(excuses, fault, suspects.during.to_ns);
        if (charge(use, use->current, suspects.during.to_ns))
            return EXCUSED;
        excuse = USED_UP;
    }
    return excuse;
}

/* Returns true if faults took down the leader `lost`, but earlier elections have used up the
 * occurrences that can have done so. Otherwise uses up one. */
static bool has_no_excuse_left(struct excuses *excuses, uint32_t lost, struct timespan during,
                               uint32_t item)
{
    const struct suspects suspects = {lost, during, item,
                                      count_faults_until(excuses->cluster, during.to_ns)};
    enum excuse excuse = charge_likely_cause(excuses, suspects);
    if (excuse == NO_CAUSE)
        excuse = charge_latest_occurrence(excuses, suspects);
    return excuse == USED_UP;
}

/* ---- Raft ---- */

static bool is_unnecessary_raft_election(struct excuses *excuses, const struct episode *election)
{
    if (!election->item || election->outcome == OUTCOME_RESUMED)
        return is_unplanned_election(election);
    /* A follower's timeout may already have been running when the outage began. */
    uint64_t from_ns = election->begin_ns - min_u64(election->begin_ns, excuses->timeout_ns);
    return election->cause != CAUSE_TRANSFER &&
           has_no_excuse_left(excuses, election->lost, timespan(from_ns, election->noticed_ns),
                              election->item);
}

bool *find_unnecessary_raft_elections(const struct cluster_state *cluster,
                                      const struct episode *elections, uint32_t count)
{
    bool *unnecessary = allocate(count + 1U, sizeof *unnecessary);
    struct excuses excuses = excuses_open(cluster, cluster->shortest_timeout_ns);
    for (uint32_t i = 0; i < count; i++)
        unnecessary[i] = is_unnecessary_raft_election(&excuses, &elections[i]);
    free(excuses.uses);
    return unnecessary;
}

static struct election_history raft_history(const struct harm_view *view)
{
    const struct episode *outages;
    uint32_t count = measures_episodes(view->measures, &outages);
    bool *unnecessary = find_unnecessary_raft_elections(view->cluster, outages, count);
    struct election_history history = {0};
    for (uint32_t i = 0; i < count; i++)
        if (unnecessary[i])
            add_election(&history, outages[i].begin_ns);
    free(unnecessary);
    return history;
}

uint32_t count_unnecessary_raft_elections(const struct harm_view *view)
{
    return raft_history(view).count;
}

uint32_t raft_leader_churn(const struct harm_view *view)
{
    const struct episode *outages;
    if (measures_episodes(view->measures, &outages) < UNPLANNED_LIMIT)
        return 0;
    const struct election_history history = raft_history(view);
    return history.churns ? history.count : 0;
}

/* ---- partitions ---- */

/* Returns the time in which a fault can have caused the election: its outage until the decision,
 * and the session timeout before that decision. */
static struct timespan time_before_decision(const struct cluster_state *cluster,
                                            const struct partition_episode *election)
{
    uint64_t to_ns = election->decided_ns == UINT64_MAX ? election->begin_ns : election->decided_ns;
    uint64_t from_ns = to_ns - min_u64(to_ns, cluster->scenario->elector_options.timeout_ns);
    return timespan(min_u64(from_ns, election->begin_ns), max_u64(to_ns, election->begin_ns));
}

static bool is_unnecessary_partition_election(struct excuses *excuses,
                                              const struct partition_episode *election)
{
    if (election->outcome == PARTITION_RESUMED)
        return false;
    struct fault_query stops = {.during = time_before_decision(excuses->cluster, election),
                                .node = election->lost,
                                .causes = CAUSE_BIT(CRASH) | CAUSE_BIT(PAUSE)};
    switch ((enum partition_cause)election->cause) {
    case PARTITION_LOST_SPURIOUS:
        return true;
    case PARTITION_LOST_UNPLANNED: /* a new epoch without a decision is not an election */
        return election->outcome != PARTITION_KEPT;
    case PARTITION_LOST_PAUSE: /* the scenario's normal hardware can block a broker too */
        stops.causes |= CAUSE_BIT(DISK);
        /* fall through */
    case PARTITION_LOST_UNCLEAN:
    case PARTITION_LOST_SESSION: /* a session can expire just after its broker has returned */
        if (!fault_find(excuses->cluster, stops))
            return true;
        /* fall through */
    case PARTITION_LOST_CRASH:
    case PARTITION_LOST_ISOLATE:
    case PARTITION_LOST_STUCK:
        return has_no_excuse_left(excuses, election->lost, stops.during, 0);
    case PARTITION_LOST_START:
    case PARTITION_LOST_PREFERRED:
    case PARTITION_LOST_MANUAL:
    case PARTITION_LOST_STOP:
    case PARTITION_CAUSE_COUNT:
        break;
    }
    return false;
}

bool *find_unnecessary_partition_elections(const struct cluster_state *cluster,
                                           const struct partition_episode *elections,
                                           uint32_t count)
{
    uint32_t partitions = cluster->scenario->layout.partition_count;
    bool *unnecessary = allocate(count + 1U, sizeof *unnecessary);
    /* A linked list of each partition's later elections. A link is 1 + a position, or 0. */
    uint32_t *first = allocate(partitions + 1U, sizeof *first);
    uint32_t *next = allocate(count + 1U, sizeof *next);
    for (uint32_t at = count; at-- > 0;) {
        if (elections[at].cause == PARTITION_LOST_START)
            continue;
        next[at] = first[elections[at].partition];
        first[elections[at].partition] = 1 + at;
    }
    struct excuses excuses = excuses_open(cluster, cluster->scenario->elector_options.timeout_ns);
    for (uint32_t partition = 0; partition < partitions; partition++, excuses.leader++)
        for (uint32_t link = first[partition]; link; link = next[link - 1])
            unnecessary[link - 1] =
                is_unnecessary_partition_election(&excuses, &elections[link - 1]);
    free(excuses.uses);
    free(next);
    free(first);
    return unnecessary;
}

struct partition_churn partition_churn_until(const struct harm_view *view, uint64_t until_ns)
{
    /* The second family tracks the leaders of the offsets topic. */
    const struct family *const families[] = {&family_partitions, &family_consume};
    uint32_t partitions = view->cluster->scenario->layout.partition_count;
    struct partition_churn churn = {0};
    struct election_history *histories = NULL; /* most runs need none */
    for (size_t i = 0; i < countof(families) && family_takes_part(families[i], view->measures);
         i++) {
        const struct partition_episodes *all = measures_state(view->measures, families[i]);
        bool *unnecessary =
            find_unnecessary_partition_elections(view->cluster, all->items, all->count);
        for (uint32_t at = 0; at < all->count; at++) {
            const struct partition_episode *one = &all->items[at];
            if (one->begin_ns > until_ns || !unnecessary[at])
                continue;
            if (!histories)
                histories = allocate(partitions, sizeof *histories);
            add_election(&histories[one->partition], one->begin_ns);
        }
        free(unnecessary);
    }
    for (uint32_t partition = 0; histories && partition < partitions; partition++) {
        const struct election_history *history = &histories[partition];
        churn.partitions += history->churns;
        if (history->churns && history->count > churn.elections) {
            churn.worst = partition;
            churn.elections = history->count;
        }
    }
    free(histories);
    return churn;
}
