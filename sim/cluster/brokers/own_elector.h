/* Checks a user's elector that tracks brokers by heartbeats. This module keeps each node's
 * controller_view, passes every call, command and partition change to the rules for electors, and
 * remembers which call produced each command. */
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
    /* The elector call and answer that the current RECORD_ELECTOR_* trace event is about.
     * source.command is set if the event is about one command or partition change. */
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
/* Makes the failure report quote command `id` if checking it has just caused the run's first
 * violation. `was_broken` tells whether a rule was already broken before that check. Only the
 * command's change to `partition` is quoted, unless that is ELECTOR_ALL. */
void own_elector_blame(const struct world *world, bool was_broken, uint64_t id, uint32_t partition);

#endif
