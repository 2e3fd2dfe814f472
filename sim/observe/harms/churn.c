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

/* A fault's first occurrence that has not yet excused an election of `leader`. */
struct unused_occurrence {
    uint32_t leader;
    struct fault_occurrence next;
};

/* Judges one leader after the other, and the elections of each in the order of time. */
struct excuses {
    const struct cluster_state *cluster;
    uint32_t leader;                  /* identifies the one being judged; never 0 */
    struct unused_occurrence *unused; /* for each fault */
};

static struct excuses excuses_open(const struct cluster_state *cluster)
{
    return (struct excuses){cluster, 1,
                            allocate(cluster->deed_count + 1U, sizeof(struct unused_occurrence))};
}

/* Uses up an occurrence of the fault. Returns false if it had no unused one by `at_ns`. */
static bool use_occurrence(struct excuses *excuses, const struct deed *fault, uint64_t at_ns)
{
    struct unused_occurrence *unused = &excuses->unused[fault->number];
    if (unused->leader != excuses->leader)
        *unused = (struct unused_occurrence){excuses->leader, fault_first_occurrence(fault)};
    if (unused->next.at_ns > at_ns)
        return false;
    unused->next = fault_next_occurrence(fault, unused->next);
    return true;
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

/* Returns true if faults took down the leader `lost`, but earlier elections have used up all their
 * occurrences. Otherwise uses up one. `item` is the blamed timeline entry, counted from 1, or 0.
 * Other faults count too, because a lasting fault may get the blame for a brief one's election. */
static bool has_no_excuse_left(struct excuses *excuses, uint32_t lost, struct timespan during,
                               uint32_t item)
{
    bool had_fault = false;
    for (uint32_t i = count_faults_until(excuses->cluster, during.to_ns); i-- > 0;) {
        const struct deed *fault = &excuses->cluster->deeds[i];
        if (fault->item + 1 == item)
            item = 0; /* the entry's earlier faults are like any other */
        else if (!could_depose(excuses->cluster, fault, lost, during))
            continue;
        if (use_occurrence(excuses, fault, during.to_ns))
            return false;
        had_fault = true;
    }
    return had_fault;
}

/* ---- Raft ---- */

static bool is_unnecessary_raft_election(struct excuses *excuses, const struct episode *election)
{
    if (!election->item || election->outcome == OUTCOME_RESUMED)
        return is_unplanned_election(election);
    return election->cause != CAUSE_TRANSFER &&
           has_no_excuse_left(excuses, election->lost,
                              timespan(election->begin_ns, election->noticed_ns), election->item);
}

bool *find_unnecessary_raft_elections(const struct cluster_state *cluster,
                                      const struct episode *elections, uint32_t count)
{
    bool *unnecessary = allocate(count + 1U, sizeof *unnecessary);
    struct excuses excuses = excuses_open(cluster);
    for (uint32_t i = 0; i < count; i++)
        unnecessary[i] = is_unnecessary_raft_election(&excuses, &elections[i]);
    free(excuses.unused);
    return unnecessary;
}

uint32_t raft_leader_churn(const struct harm_view *view)
{
    const struct episode *outages;
    uint32_t count = measures_episodes(view->measures, &outages);
    if (count < UNPLANNED_LIMIT)
        return 0;
    bool *unnecessary = find_unnecessary_raft_elections(view->cluster, outages, count);
    struct election_history history = {0};
    for (uint32_t i = 0; i < count; i++)
        if (unnecessary[i])
            add_election(&history, outages[i].begin_ns);
    free(unnecessary);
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
    struct excuses excuses = excuses_open(cluster);
    for (uint32_t partition = 0; partition < partitions; partition++, excuses.leader++)
        for (uint32_t link = first[partition]; link; link = next[link - 1])
            unnecessary[link - 1] =
                is_unnecessary_partition_election(&excuses, &elections[link - 1]);
    free(excuses.unused);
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
