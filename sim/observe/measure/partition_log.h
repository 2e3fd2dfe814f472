/* What became of clients' records: acknowledged, and then lost; stored against each other. */
#ifndef SIM_OBSERVE_MEASURE_PARTITION_LOG_H
#define SIM_OBSERVE_MEASURE_PARTITION_LOG_H

#include "sim/base/packed.h"
#include "sim/observe/measure/metric.h"

/* One partition. */
struct partition_log {
    struct packed acked;  /* records in the order in which they were acknowledged */
    struct packed stored; /* [offset]: record and broker of the leader that was first */
    uint64_t lost;        /* acknowledged records, in all its losses */
    size_t current_loss;  /* its last loss under the present leader: 1 + an index, or 0 */
};

/* The broker that took a partition over last. Kept apart from the logs: the first elections come in
 * no order, and so few bytes stay in the processor's cache. */
struct last_leader {
    uint32_t epoch;
    uint16_t id; /* 0: none */
};

/* Acknowledged records that a leader did not hold when it took over, or that were acknowledged by
 * one that had been replaced. */
struct records_lost {
    uint64_t at_ns, last_ns;     /* when the first and the last of them went missing */
    uint64_t sent_ns;            /* when the application sent the oldest of them */
    uint64_t count, first_count; /* in all, and at at_ns */
    uint32_t partition;
    uint16_t from, to; /* brokers: the leader before, and the one that lacks them */
    bool acks_1;       /* every one of these records was written with acks=1 */
};

/* Returns the largest loss that began within `time`, or NULL. */
const struct records_lost *largest_loss(const struct measures *measures, struct interval time);
/* Returns that loss as a part, or PART_NONE. The part lasts from when the oldest lost record was
 * sent until the last one went missing. */
struct run_part largest_loss_part(const struct measures *measures, struct interval time);

/* Counted in all (tally). WAITED: from first sent to acknowledged, all records together. */
enum produce_count {
    COUNT_ACKED,
    COUNT_UNKNOWN,
    COUNT_LOST,
    COUNT_CONFLICTING,
    COUNT_WAITED_NS,
    PRODUCE_COUNTS
};

/* {0} is empty. */
struct partition_logs {
    struct arena arena;
    struct partition_log *items; /* [partition] */
    struct last_leader *leaders; /* [partition] */
    struct packed offsets; /* [record - 1]: 1 + the least offset at which a leader stored it */
    size_t room;
    uint32_t partition_count;
    struct tally tally;
    struct records_lost *losses; /* oldest first */
    size_t loss_count, loss_room;
};

void partition_logs_open(void *logs, const struct cluster_state *cluster);
void partition_logs_observe(void *logs, const struct cluster_state *cluster,
                            const struct record *record);
/* Looks once more for what the leaders do not hold. */
void partition_logs_finish(void *logs, const struct cluster_state *cluster);
void partition_logs_close(void *logs);
/* How many acknowledged records only these brokers hold. */
uint64_t partition_logs_stranded(const struct partition_logs *logs,
                                 const struct cluster_state *cluster, const struct raft_set *gone);

/* Returns how many there are. */
size_t measures_records_lost(const struct measures *measures, const struct records_lost **losses);
/* Counts lost records that were found in the files of real servers. */
void measures_add_records_lost(struct measures *measures, uint64_t count);

#endif
