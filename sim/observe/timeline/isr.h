/* Who led each partition and which of its replicas were in sync, at any time of a run: for pictures
 * and explanations. An observer; it changes nothing. */
#ifndef SIM_OBSERVE_TIMELINE_ISR_H
#define SIM_OBSERVE_TIMELINE_ISR_H

#include "sim/observe/measure/measure.h"

/* A partition from an instant on. */
struct isr_change {
    uint64_t at_ns;
    uint32_t partition;
    uint32_t before; /* 1 + position of the partition's change before this one; 0: none */
    uint16_t isr;    /* bits of replicas, by the metadata as first applied anywhere */
    uint16_t elr;
    uint16_t leading; /* bits of replicas that act as leader; those of older epochs do so until they
                         hear of the latest */
    uint16_t leader;  /* the broker that took over in the latest epoch, acts as leader and runs; 0:
                         none */
    uint16_t agreed;  /* the leader that the metadata names; 0: none */
    uint8_t factor;   /* how many replicas it has: a reassignment may change that */
    uint8_t reason;   /* enum metadata_reason of the latest change of the metadata */
    bool metadata;    /* the metadata changed at this instant */
};

struct isr_history;

struct isr_history *isr_history_new(void);
/* Subscribes, if the scenario has topics. Forgets the run before. */
void isr_history_open(struct isr_history *history, const struct cluster_state *cluster);
void isr_history_free(struct isr_history *history);

/* The change in force at that time; NULL: the partition had none yet. A loan until the next. */
const struct isr_change *isr_at(const struct isr_history *history, uint32_t partition,
                                uint64_t at_ns);
/* The partition's change before this one, or NULL. */
const struct isr_change *isr_before(const struct isr_history *history,
                                    const struct isr_change *change);

/* What operators watch: how many partitions are so. X(id, words) */
#define ISR_GAUGES(X)                                                                              \
    X(NO_ACKS, "cannot acknowledge")                                                               \
    X(WAITING, "producer waits")                                                                   \
    X(NO_LEADER, "without a leader")                                                               \
    X(UNDER_MIN_ISR, "under min ISR")                                                              \
    X(UNDER_REPLICATED, "under-replicated")                                                        \
    X(UNREAD, "consumer waits")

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

/* The gauges wherever one of them changes, oldest first. A partition counts from its first leader
 * on. The caller frees *readings. */
size_t isr_readings(const struct isr_history *history, const struct scenario *scenario,
                    const struct measures *measures, struct isr_reading **readings);

#endif
