/* Helpers for the harms that concern outages. They tell how long an ordinary outage may last, and
 * how long a client has been waiting. */
#ifndef SIM_OBSERVE_HARMS_OUTAGES_H
#define SIM_OBSERVE_HARMS_OUTAGES_H

#include "sim/observe/harms/harm.h"
#include "sim/observe/measure/service.h"

/* The metrics that grow while a client or partition waits. */
#define CLIENT_WAITS                                                                               \
    "client.outage_ms client.wait_ms client.unserved_ms produce.stall_ms commit_gap_ms "           \
    "partition.longest_outage_ms consume.stall_ms"

/* The metrics that grow while there is no leader. */
#define OUTAGE_TIMES                                                                               \
    "startup.* failover* outage.total_ms outage.longest_ms leaderless_ms partition.total_ms "      \
    "partition[* partition.unavailable_ms partition.longest_outage_ms"

/* Returns the time by which a quorum of the initial voters has started. */
uint64_t quorum_start_ns(const struct scenario *scenario);
/* Returns the start and end of the run's leaderless period number `position` (0 is the startup
 * election). A long startup is counted only from when a majority of the voters had started. */
struct interval leader_outage_interval(const struct harm_view *view, uint32_t position);
/* Returns true if the leader's outages together take so much of the run that they are a harm. */
bool short_outages_add_up(const struct harm_view *view);

/* Returns how long an ordinary failover may keep this client or partition waiting, including the
 * client's request timeout. */
uint64_t failover_wait_limit_ns(const struct harm_view *view, struct flow_id id);
/* Returns how long this wait may last before it is a harm. The client's request timeout is included
 * only if a node failure or an outage explains the wait. */
uint64_t wait_limit_ns(const struct harm_view *view, const struct service_wait *wait);
/* Returns how much of the wait is explained by leaders' outages and by the client's timeout. */
uint64_t wait_explained_ns(const struct harm_view *view, const struct service_wait *wait);
/* Returns since when a client has been waiting for a successful request, or NS_MAX if it is not
 * waiting. A client that has stopped sending counts as waiting only if it was never served, or if
 * its requests kept failing under the current faults. */
uint64_t flow_waits_since_ns(const struct harm_view *view, struct flow_id id);

/* Convert a flow_id to and from the nonzero number that is stored in harm_sign.subject. */
uint32_t flow_id_encode(struct flow_id id);
struct flow_id flow_id_decode(uint32_t subject);
/* Returns the consumer that `id` refers to, or NULL if it refers to a partition or another kind of
 * client. For a consumer, FLOW_COMMANDS means its requests to the group coordinator. */
const struct client_plan *flow_consumer(const struct scenario *scenario, struct flow_id id);
/* Appends a name for `id`: "the client", "client 2", "group billing" or the partition's name. */
void flow_text(const struct scenario *scenario, struct flow_id id, struct text *text);

#endif
