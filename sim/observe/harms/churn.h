/* Counts the unnecessary elections of each leader, whether of Raft or of a partition.
 *
 * An election is charged to whatever held up the lost leader longest just before (cause.h).
 * Each occurrence of a fault excuses one election of each leader, and so does its repair. So
 * repeated crashes are no churn, but a lasting slowdown can be, also if it comes in pieces
 * (slowdown.h). Handovers and requested elections never count. */
#ifndef SIM_OBSERVE_HARMS_CHURN_H
#define SIM_OBSERVE_HARMS_CHURN_H

#include "sim/observe/harms/harm.h"
#include "sim/observe/measure/partition_episode.h"

/* An operator would investigate a leader that has this many unnecessary elections in an hour. */
enum { UNPLANNED_LIMIT = 4 };

/* The `subject` of term-churn says what was counted. Partition p is CHURN_OF_PARTITION + p. */
enum { CHURN_OF_TERMS, CHURN_OF_RAFT_LEADER, CHURN_OF_PARTITION };

static inline bool is_partition_churn(enum harm_id id, const struct harm_sign *sign)
{
    return id == HARM_term_churn && sign->count && sign->subject >= CHURN_OF_PARTITION;
}

/* Both return an array that says for each election whether it was unnecessary. The caller frees it.
 */
bool *find_unnecessary_raft_elections(const struct cluster_state *cluster,
                                      const struct episode *elections, uint32_t count);
bool *find_unnecessary_partition_elections(const struct cluster_state *cluster,
                                           const struct partition_episode *elections,
                                           uint32_t count);

uint32_t count_unnecessary_raft_elections(const struct harm_view *view);

/* Returns the number of Raft's unnecessary elections, or 0 if they never reached the limit. */
uint32_t raft_leader_churn(const struct harm_view *view);

struct partition_churn {
    uint32_t partitions; /* how many reached the limit */
    uint32_t worst;      /* the one of those with the most unnecessary elections */
    uint32_t elections;  /* how many that partition had, or 0 if none reached the limit */
    uint32_t most;       /* the most that any partition had */
};

/* Considers the elections that began by `until_ns`. */
struct partition_churn partition_churn_until(const struct harm_view *view, uint64_t until_ns);

#endif
