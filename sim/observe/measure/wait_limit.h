/* Says how long a client, a partition's producers or a consumer may wait for service. */
#ifndef SIM_OBSERVE_MEASURE_WAIT_LIMIT_H
#define SIM_OBSERVE_MEASURE_WAIT_LIMIT_H

#include "sim/observe/measure/outage.h"

/* Returns the topic that the client or partition depends on, or NULL for a client of Raft. */
const struct metadata_topic *flow_topic(const struct measures *measures, struct flow_id id);
/* Returns the consumer that `id` refers to, or NULL if it refers to a partition or another kind of
 * client. For a consumer, FLOW_COMMANDS means its requests to the group coordinator. */
const struct client_plan *find_consumer_plan(const struct scenario *scenario, struct flow_id id);
/* Returns the request timeout of a client, or the longest among a partition's producers. Clients
 * that do not wait for replies are ignored. */
uint64_t longest_request_timeout_ns(const struct scenario *scenario, struct flow_id id);
/* Returns the time allowed for an ordinary failover of the flow's leader, but at least 1 s. */
uint64_t ordinary_failover_ns(const struct measures *measures, struct flow_id id);
/* Returns the limit of a silence: that time, plus the client's timeout and request interval. */
uint64_t failover_wait_limit_ns(const struct measures *measures, struct flow_id id);

#endif
