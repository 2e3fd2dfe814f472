/* Selects a broker's messages, and finds a fault that could delay them. */
#ifndef SIM_EXPLAIN_BLAME_H
#define SIM_EXPLAIN_BLAME_H

#include "sim/explain/words.h"

struct message_filter select_replication_messages(uint32_t follower, uint32_t leader,
                                                  struct timespan when);
struct message_filter select_broker_heartbeats(uint32_t broker, uint32_t controller,
                                               struct timespan when);

/* Returns NULL, or a fault that could delay the selected heartbeats: one on messages.node, or on
 * its link with messages.peer. It need not be the cause of any delay, so no sentence may call it
 * that. */
const struct deed *fault_delaying_messages(const struct explain *explain,
                                           struct message_filter messages);

#endif
