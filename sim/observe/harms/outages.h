/* For the rows on outages: which are ordinary, and what a client waits for now. */
#ifndef SIM_OBSERVE_HARMS_OUTAGES_H
#define SIM_OBSERVE_HARMS_OUTAGES_H

#include "sim/observe/harms/harm.h"
#include "sim/observe/measure/service.h"

/* The metrics that a wait of a client or partition adds to. */
#define CLIENT_WAITS                                                                               \
    "client.outage_ms client.wait_ms client.unserved_ms produce.stall_ms commit_gap_ms "           \
    "partition.longest_outage_ms consume.stall_ms"

/* The metrics that a time without a leader adds to. */
#define OUTAGE_TIMES                                                                               \
    "startup.* failover* outage.total_ms outage.longest_ms leaderless_ms partition.total_ms "      \
    "partition[* partition.unavailable_ms partition.longest_outage_ms"

/* The earliest start by which a quorum of the first voters has started. */
uint64_t quorum_start_ns(const struct scenario *scenario);
/* The time that counts of the episode at this position. The cold start begins when a majority of
 * the voters has been started. */
struct interval outage_of_episode(const struct harm_view *view, uint32_t position);
/* Do the leader's outages take so much of the run that together they are a harm? */
bool outages_are_many(const struct harm_view *view);

/* How long an ordinary failover may leave the flow waiting. */
uint64_t flow_limit_ns(const struct harm_view *view, struct flow_id id);
/* The same for one wait. It is less if no failover explains the wait. */
uint64_t wait_limit_ns(const struct harm_view *view, const struct service_wait *wait);
/* Returns how much of the wait is explained by leaders' outages and by the client's timeout. */
uint64_t wait_failover_ns(const struct harm_view *view, const struct service_wait *wait);
/* Since when the flow of a client has waited; NS_MAX: its last request succeeded, or it has stopped
 * sending. One that stopped still waits if it was never served, or if its requests kept failing
 * under the faults that are in effect now. */
uint64_t flow_waits_since_ns(const struct harm_view *view, struct flow_id id);

/* A flow as the subject of a harm's sign, which is never 0; and back. */
uint32_t flow_subject(struct flow_id id);
struct flow_id flow_of_subject(uint32_t subject);
/* Returns the flow's consumer, or NULL. A consumer's FLOW_COMMANDS stands for its requests to its
 * coordinator. */
const struct client_plan *flow_consumer(const struct scenario *scenario, struct flow_id id);
/* Adds "the client", "client 2", "group billing" or the partition's name. */
void flow_text(const struct scenario *scenario, struct flow_id id, struct text *text);

#endif
