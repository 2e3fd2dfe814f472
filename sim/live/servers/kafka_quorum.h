/* Reads the elections of Kafka's controllers (KRaft) from a node's log. An epoch is a term. */
#ifndef SIM_LIVE_SERVERS_KAFKA_QUORUM_H
#define SIM_LIVE_SERVERS_KAFKA_QUORUM_H

#include "sim/live/servers/system.h"

/* A node's state according to its log so far. Kafka logs no reason when it refuses a vote, so the
 * reason is derived from this state. */
struct kafka_voter {
    uint64_t epoch;
    enum raft_role role;
    bool knows_leader, voted; /* both refer to the current epoch */
    bool has_fetched;         /* hasFetchedFromLeader, as logged for the pre-vote being refused */
    bool lost_quorum;         /* it leads, and is about to resign because it lost the quorum */
};

void kafka_quorum_read_log_line(struct kafka_voter *voter, const struct deployment *deployment,
                                uint32_t id, const char *line);

#endif
