/* The latencies of a run, for their quantiles: exact up to a million, then counted in buckets so
 * that memory does not grow. */
#ifndef SIM_BASE_LATENCIES_H
#define SIM_BASE_LATENCIES_H

#include "sim/base/base.h"

enum { LATENCIES_EXACT = 1000000 };

/* {0} is empty. */
struct latencies {
    uint64_t count;
    double *items; /* each of them, while there are at most LATENCIES_EXACT */
    size_t room;
    struct latency_bucket *buckets; /* after that */
};

void latencies_add(struct latencies *latencies, uint64_t ns);
/* The latency of this rank, from 1 to `count`. Beyond LATENCIES_EXACT it may be a latency that is
 * up to 0.1 % longer. Reorders the items. */
uint64_t latencies_at(const struct latencies *latencies, uint64_t rank);
/* Forgets all and keeps the memory of the items. */
void latencies_clear(struct latencies *latencies);
void latencies_close(struct latencies *latencies);

#endif
