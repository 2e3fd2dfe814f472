/* Finds the fault that delayed the messages of a broker or a producer. */
#ifndef SIM_ANALYSIS_EXPLAIN_BLAME_H
#define SIM_ANALYSIS_EXPLAIN_BLAME_H

#include "sim/analysis/explain/words.h"

struct node_fault {
    const struct deed *deed;  /* NULL if no fault was found */
    struct fault_query query; /* the query that found the fault */
    uint64_t weight;          /* higher for a fault that explains more of the time */
};

static inline struct node_fault likelier_fault(struct node_fault a, struct node_fault b)
{
    return b.weight > a.weight ? b : a;
}

struct exchange replication_exchange(uint32_t follower, uint32_t leader, struct timespan when);
struct exchange heartbeat_exchange(uint32_t broker, uint32_t controller, struct timespan when);

/* Returns the fault that most likely held up this message exchange: a fault on exchange.node, or on
 * its link with exchange.peer. If the exchange names no message kinds, only process and disk faults
 * count. */
struct node_fault fault_delaying_exchange(const struct explain *explain, struct exchange exchange);
/* Returns the most likely fault that affected these messages between exchange.node and a client. */
struct node_fault fault_delaying_client(const struct explain *explain, uint32_t client,
                                        struct exchange exchange);
/* Adds a sentence that blames the fault, such as " The likely cause was the crash of n1 (line 11,
 * from 20.000 s to 40.000 s)." */
void node_fault_text(const struct explain *explain, const struct node_fault *fault,
                     struct text *text);

#endif
