/* Helpers for the rules that check a user's elector (the controller logic) against the contract in
 * docs/own-elector.md. The rules read struct controller_view, raftsim's copy of what the controller
 * knows. A rule that checks a command runs before the command is added to that view. A rule that
 * checks a partition change runs after the change is added. A rule with a deadline runs each time
 * the active controller's elector answers a call. */
#ifndef SIM_OBSERVE_JUDGE_CONTRACT_H
#define SIM_OBSERVE_JUDGE_CONTRACT_H

#include "sim/base/quantity.h"
#include "sim/cluster/brokers/own_elector.h"
#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

#define CONTRACT_RULE .source = "docs/own-elector.md", .of_topics = true, .of_electors = true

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
    uint16_t leader; /* the bit of the new leader, or 0 */
};
struct proposed_change proposed_change_of(const struct cluster_state *cluster,
                                          const struct record *record);

/* The next functions return names such as "b2 (broker 2)" and "orders/0 (partition 3)". The names
 * include the number because the elector protocol uses only numbers. */
struct contract_name {
    char text[100];
};
struct contract_name contract_broker_name(const struct cluster_state *cluster, uint32_t broker);
struct contract_name contract_partition_name(const struct cluster_state *cluster,
                                             uint32_t partition);
/* Returns the name of the first replica in `set`, which must not be empty. */
struct contract_name contract_first_replica_name(const struct cluster_state *cluster,
                                                 uint32_t partition, uint16_t set);

/* ---- commands that are due ---- */

/* The deadline for a command that the elector must propose. */
struct deadline {
    bool is_open;
    uint32_t round, stamp;
    uint64_t idle_ns;            /* the controller's total idle time when the command became due */
    struct exchange_text *first; /* the elector call that made the command due, or NULL */
};

/* The state of a deadline rule: one deadline per node and per broker or partition. */
struct deadlines {
    struct deadline *items;
    size_t count, per_node;
};
void deadlines_open(void *state, const struct cluster_state *cluster);
void deadlines_close(void *state);

/* What one call to the elector means for a deadline. */
struct deadline_update {
    uint32_t item;  /* the broker or partition */
    bool is_due;    /* the command is due now */
    bool starts;    /* this call may start the deadline */
    uint32_t stamp; /* the deadline is cancelled when this value changes */
};
/* Starts, keeps or cancels the deadline of one broker or partition on the controller record->node.
 * Returns the deadline if the command has been due for longer than the grace period and the elector
 * is idle. Otherwise returns NULL. */
const struct deadline *deadline_update_and_get_overdue(void *state,
                                                       const struct cluster_state *cluster,
                                                       const struct record *record,
                                                       struct deadline_update update);
/* Reports a violation with this message and the delay, and blames the call that started the
 * deadline. */
__attribute__((format(printf, 4, 5))) void
deadline_report_missed(const struct cluster_state *cluster, const struct invariant *rule,
                       const struct deadline *deadline, const char *what, ...);

/* Returns true if the current call to the elector is a heartbeat of this broker. */
bool contract_is_heartbeat_from(const struct cluster_state *cluster, uint32_t broker);
/* Returns true if the broker's latest heartbeat is recent, comes from its newest incarnation, and
 * does not have `stops` set. */
bool contract_wants_to_join(const struct controller_view *view, uint32_t broker);

#endif
