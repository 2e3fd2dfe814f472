/* Collects the latencies of a run in order to compute quantiles. Up to a million are stored
 * exactly; beyond that they are counted in buckets, so that memory does not grow. */
#ifndef SIM_BASE_LATENCIES_H
#define SIM_BASE_LATENCIES_H

#include "sim/base/base.h"

enum { LATENCIES_EXACT = 1000000 };

/* A zeroed struct is empty. */
struct latencies {
    uint64_t count;
    double *items; /* every latency in ns, while count <= LATENCIES_EXACT */
    size_t room;
    struct latency_bucket *buckets; /* replaces `items` once count > LATENCIES_EXACT */
};

void latencies_add(struct latencies *latencies, uint64_t ns);
/* Returns the latency with this rank, from 1 (shortest) to `count`. With more than LATENCIES_EXACT
 * values, the result may be up to 0.1 % too long. Reorders `items`. */
uint64_t latencies_at(const struct latencies *latencies, uint64_t rank);
/* Removes all latencies, but keeps the memory of `items` for reuse. */
void latencies_clear(struct latencies *latencies);
void latencies_close(struct latencies *latencies);

#endif
