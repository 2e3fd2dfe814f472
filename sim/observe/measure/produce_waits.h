/* How long clients waited until their records were acknowledged. */
#ifndef SIM_OBSERVE_MEASURE_PRODUCE_WAITS_H
#define SIM_OBSERVE_MEASURE_PRODUCE_WAITS_H

#include "sim/base/latencies.h"
#include "sim/observe/measure/metric.h"

/* Followers fetch at least each half second: a healthy acknowledgement takes no longer. */
#define STALL_MIN_NS NS_PER_S

/* A time in which records of a partition waited and none of them was acknowledged. */
struct stall {
    uint64_t from_ns, to_ns;
    bool open; /* it lasted to the end of the run */
};

/* One partition. */
struct stalled {
    uint32_t waiting; /* records without an acknowledgement that are not given up */
    bool acked;       /* one was acknowledged */
    uint64_t since_ns;
    struct stall longest; /* from = to: none */
};

/* {0} is empty. */
struct produce_waits {
    /* From first sent to acknowledged or given up. [0] of the run, [1 + window] of the records
     * that were first sent in it. */
    struct latencies *latencies;
    size_t latency_room;
    bool any; /* some record has waited for an acknowledgement */
    struct stalled *partitions;
    size_t partition_room;
    uint32_t partition_count;
    const struct scenario *scenario;
    uint64_t *longest_ns; /* [0] of the run, [1 + window] */
    size_t longest_room;
    struct stall *long_waits; /* of STALL_MIN_NS or more, in the order in which they ended */
    size_t long_count, long_room;
};

void produce_waits_open(void *waits, const struct cluster_state *cluster);
void produce_waits_observe(void *waits, const struct cluster_state *cluster,
                           const struct record *record);
/* Records that still wait have waited until now. */
void produce_waits_finish(void *waits, const struct cluster_state *cluster);
void produce_waits_close(void *waits);

/* Of each partition; returns how many there are. */
uint32_t measures_stalls(const struct measures *measures, const struct stalled **partitions);
/* All waits of STALL_MIN_NS or more, of any partition; returns how many there are. */
size_t measures_long_waits(const struct measures *measures, const struct stall **stalls);

#endif
