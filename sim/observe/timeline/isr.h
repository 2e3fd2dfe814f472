/* Keeps the history of each partition's leader and in-sync replicas over a whole run, for diagrams
 * and explanations. */
#ifndef SIM_OBSERVE_TIMELINE_ISR_H
#define SIM_OBSERVE_TIMELINE_ISR_H

#include "sim/observe/measure/measure.h"

/* The state of a partition from `at_ns` until its next change. */
struct isr_change {
    uint64_t at_ns;
    uint32_t partition;
    uint32_t before; /* 1 + the index of the partition's previous change; 0: none */
    uint16_t isr;    /* bit mask of replicas, from the metadata when any node first applied it */
    uint16_t elr, replicas;
    uint16_t took_over; /* bit mask of replicas that began to lead an epoch at this instant */
    /* bit mask of replicas that act as leader, including old leaders that have not learned of the
     * latest epoch */
    uint16_t leading;
    /* The broker that took over in the latest epoch. 0 if that broker is not running or no longer
     * leads. */
    uint16_t leader;
    uint16_t agreed; /* the leader that the metadata names; 0: none */
    uint8_t factor;  /* the replication factor, which a reassignment may change */
    uint8_t reason;  /* enum metadata_reason of the latest change of the metadata */
    bool metadata;   /* the metadata changed at this instant */
};

struct isr_history;

struct isr_history *isr_history_new(void);
/* Discards the previous run's data, and subscribes to the cluster if the scenario has topics. */
void isr_history_open(struct isr_history *history, const struct cluster_state *cluster);
void isr_history_free(struct isr_history *history);

/* Returns the partition's state at that time, or NULL if it had none yet. The pointer is valid
 * until the history next changes. */
const struct isr_change *isr_at(const struct isr_history *history, uint32_t partition,
                                uint64_t at_ns);
/* Returns the partition's previous change, or NULL. */
const struct isr_change *isr_previous_change(const struct isr_history *history,
                                             const struct isr_change *change);

/* The gauges that operators monitor, as X(id, label). Each counts the partitions in one
 * condition. */
#define ISR_GAUGES(X)                                                                              \
    X(NO_ACKS, "cannot commit writes")                                                             \
    X(NO_LEADER, "without a working leader")                                                       \
    X(UNDER_MIN_ISR, "under min ISR")                                                              \
    X(UNDER_REPLICATED, "under-replicated")

enum isr_gauge {
#define X(id, words) GAUGE_##id,
    ISR_GAUGES(X)
#undef X
        ISR_GAUGE_COUNT
};

const char *isr_gauge_words(enum isr_gauge gauge);

struct isr_reading {
    uint64_t at_ns;
    uint32_t counts[ISR_GAUGE_COUNT];
};

/* Builds the time series of the ISR_GAUGES, such as the number of under-replicated partitions.
 * `*readings` gets one entry per change, oldest first. Returns the number of entries. A partition
 * counts only once it has had a leader. The caller frees *readings. */
size_t isr_readings(const struct isr_history *history, const struct scenario *scenario,
                    const struct measures *measures, struct isr_reading **readings);

#endif
