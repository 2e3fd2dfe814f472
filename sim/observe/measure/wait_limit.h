/* Says how long a client, a partition's producers or a consumer may wait for service. */
#ifndef SIM_OBSERVE_MEASURE_WAIT_LIMIT_H
#define SIM_OBSERVE_MEASURE_WAIT_LIMIT_H

#include "sim/observe/measure/overlap.h"

/* Returns the topic that the client or partition depends on, or NULL for a client of Raft. */
const struct metadata_topic *flow_topic(const struct measures *measures, struct flow_id id);
/* Returns the consumer that `id` refers to, or NULL if it refers to a partition or another kind of
 * client. For a consumer, FLOW_COMMANDS means its requests to the group coordinator. */
const struct client_plan *find_consumer_plan(const struct scenario *scenario, struct flow_id id);
/* Returns the request timeout of a client, or the longest among a partition's producers. Clients
 * that do not wait for replies are ignored. */
uint64_t longest_request_timeout_ns(const struct scenario *scenario, struct flow_id id);
/* Returns how long an ordinary failover may keep this client or partition waiting, including the
 * client's request timeout. */
uint64_t failover_wait_limit_ns(const struct measures *measures, struct flow_id id);
/* Returns how long a client or partition may wait for a successful request before the wait counts
 * as an outage. The client's request timeout is included only if a node failure, or an outage of
 * the Raft leader or of a partition, explains the wait. */
uint64_t limit_of_wait_ns(struct outage_index *outages, const struct service_wait *wait);

#endif
