/* Finds the fault that delayed the messages of a broker or a producer. */
#ifndef SIM_EXPLAIN_BLAME_H
#define SIM_EXPLAIN_BLAME_H

#include "sim/explain/words.h"

/* A fault that may have delayed some messages, with a score for comparing it with other faults. */
struct blamed_fault {
    const struct deed *fault; /* NULL if no fault was found */
    struct fault_query query; /* the query that found the fault */
    /* the score: higher for a more severe fault, and for a fault that was in effect for more of the
     * period `query.during` */
    uint64_t weight;
};

static inline struct blamed_fault likelier_fault(struct blamed_fault a, struct blamed_fault b)
{
    return b.weight > a.weight ? b : a;
}

struct message_filter select_replication_messages(uint32_t follower, uint32_t leader,
                                                  struct timespan when);
struct message_filter select_broker_heartbeats(uint32_t broker, uint32_t controller,
                                               struct timespan when);

/* Returns the link fault that most likely delayed the selected messages between messages.node and
 * messages.peer. With TCP, a fault in either direction counts, because acknowledgements travel the
 * other way. */
struct blamed_fault fault_of_link(const struct explain *explain, struct message_filter messages);
/* Returns the fault that most likely delayed the messages that the filter `messages` selects: a
 * fault on messages.node, or on its link with messages.peer. If the filter names no message kinds,
 * only process and disk faults count. */
struct blamed_fault fault_delaying_messages(const struct explain *explain,
                                            struct message_filter messages);
/* Returns the link fault that most likely delayed the messages between `client` and the node
 * messages.node. The filter `messages` gives the message kinds and the period; its peer is
 * ignored. */
struct blamed_fault fault_delaying_client(const struct explain *explain, uint32_t client,
                                          struct message_filter messages);
/* Returns a sentence that blames the fault, such as "The likely cause was the crash of n1 (line 11,
 * from 20.000 s to 40.000 s)." */
const char *blame_sentence(const struct explain *explain, const struct blamed_fault *blamed);

#endif
