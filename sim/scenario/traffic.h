/* Works out which kinds of message can travel on each link of a scenario, for any seed. When in
 * doubt, a kind counts as possible. */
#ifndef SIM_SCENARIO_TRAFFIC_H
#define SIM_SCENARIO_TRAFFIC_H

#include "sim/scenario/scenario.h"

struct traffic {
    const struct scenario *scenario;
    uint64_t effects;       /* union of the effects of all the scenario's actions */
    uint64_t raft_kinds;    /* the kinds of message that the scenario's Raft can send */
    struct raft_set nodes;  /* nodes that can ever run */
    struct raft_set voters; /* nodes that can ever vote */
};

struct traffic possible_traffic_of(const struct scenario *scenario);
/* Returns the kinds of message that can travel on the link, as a set of RAFT_MSG_BIT. */
uint64_t message_kinds_on_link(const struct traffic *traffic, uint32_t from, uint32_t to);

#define BOTH_WAYS(id) (RAFT_MSG_BIT(id) | RAFT_MSG_BIT(id##_REPLY))
#define VOTING_MESSAGES (BOTH_WAYS(VOTE) | BOTH_WAYS(PREVOTE))

#endif
