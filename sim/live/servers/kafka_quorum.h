/* Reads the elections of Kafka's controllers (KRaft) from a node's log. An epoch is a term. */
#ifndef SIM_LIVE_SERVERS_KAFKA_QUORUM_H
#define SIM_LIVE_SERVERS_KAFKA_QUORUM_H

#include "sim/live/servers/system.h"

/* What a node's lines have said so far. A refusal of a vote names no reason: this gives it. */
struct kafka_voter {
    uint64_t epoch;
    enum raft_role role;
    bool knows_leader, voted; /* in this epoch */
    bool has_fetched;         /* it said so of the pre-vote that it is refusing */
    bool lost_quorum;         /* it leads, and is about to resign for that reason */
};

void kafka_quorum_read(struct kafka_voter *voter, const struct deployment *deployment, uint32_t id,
                       const char *line);

#endif
