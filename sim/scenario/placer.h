/* Assigns the replicas of new partitions to brokers. */
#ifndef SIM_SCENARIO_PLACER_H
#define SIM_SCENARIO_PLACER_H

#include "sim/scenario/scenario.h"

struct placer_rack {
    uint32_t first, count;  /* the range of this rack's brokers in placer.brokers */
    uint32_t taken, offset; /* brokers used for the current partition, and the first one's index */
    uint32_t round;         /* the value of placer.round for which `taken` is valid */
};

struct placer {
    uint32_t rack_count, broker_count;
    uint32_t offset; /* the rack where the next partition begins */
    uint32_t round;  /* partitions placed since the racks were shuffled */
    bool shuffles;
    uint64_t key, draws; /* the shuffles' seed, and how many random numbers they have used */
    struct placer_rack *racks;
    uint16_t *brokers;
};

/* Starts placing a topic's partitions on `brokers`, by the rules of the scenario's elector. `topic`
 * is an index into the scenario's topics. */
void placer_open(struct placer *placer, const struct scenario *scenario,
                 const struct raft_set *brokers, uint32_t topic);
/* Chooses `count` replicas for the next partition, the preferred one first. `count` must not exceed
 * the number of brokers. */
void placer_next(struct placer *placer, uint32_t count, uint16_t *replicas);
void placer_close(struct placer *placer);

#endif
