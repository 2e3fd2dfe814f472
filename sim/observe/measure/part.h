/* The part of a run that a metric's value comes from: the wait or outage that was the longest, or
 * the one that adds most to a total, a count or a share. The family that measures a value also
 * finds its part, so the two cannot disagree. */
#ifndef SIM_OBSERVE_MEASURE_PART_H
#define SIM_OBSERVE_MEASURE_PART_H

#include "sim/base/interval.h"

enum part_kind {
    PART_NONE,      /* the value has no known time, as for a count of messages */
    PART_LEADER,    /* there was no working Raft leader */
    PART_PARTITION, /* a partition's leader was lost, stuck or being replaced */
    PART_WRITES,    /* a partition could not acknowledge writes */
    PART_WAIT,      /* a client, or all producers of a partition, had no success */
    PART_REQUEST,   /* one request was slow, while others may have succeeded */
    PART_FAILURES,  /* a client's requests failed */
    PART_OTHER      /* any other period, or the instant at which a rule was broken */
};

struct run_part {
    enum part_kind kind;
    struct interval time; /* ends with the run if the wait or outage never ended */
    uint32_t client;      /* from 1; 0 if no single client is concerned */
    uint32_t partition;   /* 1 + its index; 0 if no single partition is concerned */
};

/* Replaces `*longest` if `part` is longer, or if there is none yet. */
static inline void keep_longest_part(struct run_part *longest, struct run_part part)
{
    if (part.kind &&
        (!longest->kind || interval_length_ns(part.time) > interval_length_ns(longest->time)))
        *longest = part;
}

#endif
