/* Helpers for the rules that check a user's elector (the controller logic) against the contract in
 * docs/own-elector.md. raftsim calls the elector with one input, such as a heartbeat. The elector
 * answers with metadata commands, and a command may contain changes to partitions.
 *
 * The rules read struct controller_view, raftsim's copy of what the controller knows.
 * - A rule about a command runs before the command is applied to that view.
 * - A rule about a partition change runs after the change is applied to the view.
 * - A rule with a deadline runs after each answer of the active controller's elector.
 *
 * "Does a user's elector keep its contract?" is decided only here, and checked by
 * tests/cli/elector-contract.sh. */
#ifndef SIM_OBSERVE_JUDGE_CONTRACT_H
#define SIM_OBSERVE_JUDGE_CONTRACT_H

#include "sim/base/quantity.h"
#include "sim/cluster/brokers/own_elector.h"
#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

#define CONTRACT_RULE .source = "docs/own-elector.md", .of_topics = true, .of_electors = true
/* A rule that applies only if brokers have sessions. */
#define SESSION_RULE CONTRACT_RULE, .of_sessions = true

static inline const struct own_elector *own_elector_of(const struct cluster_state *cluster)
{
    return brokers_of(cluster)->own;
}

static inline const struct controller_view *view_of(const struct cluster_state *cluster,
                                                    const struct record *record)
{
    return &own_elector_of(cluster)->views[record->node];
}

/* The change that a RECORD_ELECTOR_CHANGE is about. */
struct proposed_change {
    const struct controller_view *view;
    const struct metadata_partition *before, *after;
    uint32_t partition;
    /* The new leader as a bit mask of the partition's replicas, like after->isr; 0 if there is no
     * leader. */
    uint16_t leader;
};
struct proposed_change proposed_change_of(const struct cluster_state *cluster,
                                          const struct record *record);
/* Returns true if the partition's leader asked for these replicas to be added to and removed from
 * the ISR. Only a request from the partition epoch just before this change counts. */
bool was_isr_change_requested(const struct proposed_change *change, uint16_t added,
                              uint16_t removed);

/* A name such as "b2 (broker 2)" or "orders/0 (partition 3)". It includes the number because the
 * elector protocol uses only numbers. */
const char *broker_name_with_id(const struct cluster_state *cluster, uint32_t broker);
const char *partition_name_with_id(const struct cluster_state *cluster, uint32_t partition);
/* Returns the name of the first broker in `set`, a non-empty bit mask of the partition's
 * replicas. */
const char *first_replica_name_with_id(const struct cluster_state *cluster, uint32_t partition,
                                       uint16_t set);

/* ---- commands that are due ---- */

/* The deadline for a command that the user's elector must propose, such as fencing a broker whose
 * session has expired. Only idle time counts toward the deadline. That is time in which the node is
 * the active controller and is free to act. */
struct deadline {
    bool is_open;
    /* controller_view.round and deadline_update.stamp when the command became due. If either
     * changes, the deadline is cancelled. */
    uint32_t round, stamp;
    uint64_t idle_ns; /* the controller's total idle time when the command became due */
    /* A description of the call to the elector that started the deadline, for the violation report.
     * NULL until the deadline first starts. */
    struct exchange_text *starting_call;
};

/* The state of a deadline rule: one deadline per node and per broker or partition. */
struct deadlines {
    struct deadline *items;
    size_t count, per_node;
};
void deadlines_open(void *state, const struct cluster_state *cluster);
void deadlines_close(void *state);
#define WITH_DEADLINES                                                                             \
    .state_size = sizeof(struct deadlines), .open = deadlines_open, .close = deadlines_close

/* A rule's findings after one call to the elector. They decide whether the deadline of one broker
 * or partition starts, continues or is cancelled. */
struct deadline_update {
    uint32_t subject; /* the broker or partition */
    bool is_due;      /* the command is due now */
    bool starts;      /* this call may start the deadline */
    /* The partition state for which the command is due, such as the partition epoch; 0 if the rule
     * needs none. A different stamp cancels the deadline. */
    uint32_t stamp;
};
/* Starts, keeps or cancels the deadline of one broker or partition on the controller record->node.
 * Returns the deadline if it has been missed, or else NULL. A deadline is missed once the elector
 * has been idle for longer than view_grace_ns since the deadline started, and has no command in
 * flight and no timer due. */
const struct deadline *deadline_update_and_get_overdue(void *state,
                                                       const struct cluster_state *cluster,
                                                       const struct record *record,
                                                       struct deadline_update update);
/* Reports a missed deadline as a violation of `rule`. The message is `what`, followed by how long
 * ago the command was due. The report quotes the call to the elector that started the deadline. */
__attribute__((format(printf, 4, 5))) void
deadline_store_violation(const struct cluster_state *cluster, const struct invariant *rule,
                         const struct deadline *deadline, const char *what, ...);
#define deadline_report_missed(...) IN_OWN_SCOPE(deadline_store_violation(__VA_ARGS__))

/* Returns true if the input that the elector is handling is a heartbeat from this broker. */
bool is_handling_heartbeat_from(const struct cluster_state *cluster, uint32_t broker);
/* Returns true if the broker's latest heartbeat is younger than the session timeout and comes from
 * its newest incarnation, and that incarnation has never asked to shut down. */
bool is_broker_alive_and_not_stopping(const struct controller_view *view, uint32_t broker);

#endif
