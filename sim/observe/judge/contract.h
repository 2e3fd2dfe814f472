/* What the rules of the contract for users' electors share. docs/own-elector.md states the rules.
 *
 * A rule on a command sees it before the view has it. A rule on a change sees the view after the
 * change. A rule on a deadline sees the view after each answer of the active controller. */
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

/* Return "b2 (broker 2)" and "orders/0 (partition 3)": the protocol has only the numbers. */
struct contract_name {
    char text[100];
};
struct contract_name contract_broker(const struct cluster_state *cluster, uint32_t broker);
struct contract_name contract_partition(const struct cluster_state *cluster, uint32_t partition);
/* The same for the first replica in a set that is not empty. */
struct contract_name contract_replica(const struct cluster_state *cluster, uint32_t partition,
                                      uint16_t set);

/* ---- commands that are due ---- */

struct duty {
    bool is_open;
    uint32_t round, stamp;
    uint64_t idle_ns;            /* of the view, when the command became due */
    struct exchange_text *first; /* the call with which it did; NULL until then */
};

/* The state of a rule on a deadline: a duty for each node, and each broker or partition. */
struct duties {
    struct duty *items;
    size_t count, per_node;
};
void duties_open(void *state, const struct cluster_state *cluster);
void duties_close(void *state);

struct demand {
    uint32_t item;  /* the broker or partition */
    bool is_due;    /* now */
    bool starts;    /* this call may open the duty */
    uint32_t stamp; /* another value ends the duty */
};
/* Updates a duty of the record's node. Returns it if the command has been due for longer than the
 * grace period and the elector is idle; otherwise NULL. */
const struct duty *duty_overdue(void *state, const struct cluster_state *cluster,
                                const struct record *record, struct demand demand);
/* Breaks the rule with these words and the measured delay, and blames the call with which the duty
 * began. */
__attribute__((format(printf, 4, 5))) void duty_break(const struct cluster_state *cluster,
                                                      const struct invariant *rule,
                                                      const struct duty *duty, const char *what,
                                                      ...);

/* Is the current call a heartbeat of this broker? */
bool contract_hears(const struct cluster_state *cluster, uint32_t broker);
/* Is the broker's latest heartbeat recent, from its newest incarnation, and without `stops`? */
bool contract_wants_to_join(const struct controller_view *view, uint32_t broker);

#endif
