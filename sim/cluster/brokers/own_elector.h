/* Hosts a user's elector that has broker sessions. It keeps each node's controller_view, passes
 * every call, command and change to the contract rules, and records where each command came
 * from. */
#ifndef SIM_CLUSTER_BROKERS_OWN_ELECTOR_H
#define SIM_CLUSTER_BROKERS_OWN_ELECTOR_H

#include "sim/base/text.h"
#include "sim/cluster/brokers/controller_view.h"
#include "sim/cluster/exchange.h"

struct command_origin {
    uint64_t at_ns;
    uint32_t node;
    size_t call;    /* offset of the call's text in own_elector.calls */
    size_t reasons; /* offset of the first change's reason in own_elector.reasons */
    struct void_change void_change;
};

struct own_elector {
    struct controller_view *views; /* indexed by node */
    uint32_t node_count;
    /* The input and exchange that the current ELECTOR_ record refers to. source.command is set if
     * the record is about a command or a change. */
    const struct elector_input *input;
    struct exchange_source source;
    struct metadata_partition before; /* the partition before the current change */

    struct command_origin *origins; /* in the order of brokers.commands */
    size_t origin_count, origin_room;
    struct text calls; /* the texts of the calls, each ending with a NUL */
    uint8_t *reasons;  /* enum metadata_reason, for each change of each command */
    size_t reason_count, reason_room;
};

struct world;
struct node;

struct own_elector *own_elector_new(uint32_t node_count);
void own_elector_forget_run(struct own_elector *own);
void own_elector_free(struct own_elector *own);

/* Processes the elector's answer to `input`, and infers a reason for each command and change. Call
 * it before the commands are added to brokers.commands. */
void own_elector_answered(struct world *world, struct node *node, const struct elector_input *input,
                          struct elector_output *output);
/* Returns the reason for this command's change at `position`. */
enum metadata_reason own_elector_reason(const struct own_elector *own, uint64_t id,
                                        uint32_t position);
/* If a rule broke since `was_broken` was read, blames this command and its change of `partition`,
 * which may be ELECTOR_ALL. */
void own_elector_blame(const struct world *world, bool was_broken, uint64_t id, uint32_t partition);

#endif
