/* Which messages a scenario can have on its links, whatever the seed. Where that is not certain, a
 * kind counts as possible. */
#ifndef SIM_SCENARIO_TRAFFIC_H
#define SIM_SCENARIO_TRAFFIC_H

#include "sim/scenario/scenario.h"

struct traffic {
    const struct scenario *scenario;
    uint64_t effects;       /* of all its items */
    uint64_t raft_kinds;    /* the kinds of message that its Raft can send */
    struct raft_set nodes;  /* that can ever run */
    struct raft_set voters; /* that can ever vote */
};

struct traffic traffic_of(const struct scenario *scenario);
/* The kinds of message that can take the link, a bit each. */
uint64_t traffic_on_link(const struct traffic *traffic, uint32_t from, uint32_t to);

#define BOTH_WAYS(id) (RAFT_MSG_BIT(id) | RAFT_MSG_BIT(id##_REPLY))
#define VOTING_MESSAGES (BOTH_WAYS(VOTE) | BOTH_WAYS(PREVOTE))

#endif
