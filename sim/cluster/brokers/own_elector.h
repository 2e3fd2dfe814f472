/* The host of a user's elector with broker sessions. It keeps each node's view, shows every call,
 * command and change to the rules of the contract, and remembers where each command came from. */
#ifndef SIM_CLUSTER_BROKERS_OWN_ELECTOR_H
#define SIM_CLUSTER_BROKERS_OWN_ELECTOR_H

#include "sim/base/text.h"
#include "sim/cluster/brokers/controller_view.h"
#include "sim/cluster/exchange.h"

struct command_origin {
    uint64_t at_ns;
    uint32_t node;
    size_t call;    /* offset in `calls` */
    size_t reasons; /* offset in `reasons` of its first change */
    struct void_change void_change;
};

struct own_elector {
    struct controller_view *views; /* [node] */
    uint32_t node_count;
    /* What the current ELECTOR_ record is about. Its command is set for a command or a change. */
    const struct elector_input *input;
    struct exchange_source source;
    struct metadata_partition before; /* a change; the view has the state after it */

    struct command_origin *origins; /* in the order of brokers.commands */
    size_t origin_count, origin_room;
    struct text calls; /* each ends with a NUL */
    uint8_t *reasons;  /* enum metadata_reason, for each change of each command */
    size_t reason_count, reason_room;
};

struct world;
struct node;

struct own_elector *own_elector_new(uint32_t node_count);
void own_elector_forget_run(struct own_elector *own);
void own_elector_free(struct own_elector *own);

/* Takes the elector's answer to `input`, and gives each command and change its reason. Call it
 * before the commands are added to brokers.commands. */
void own_elector_answered(struct world *world, struct node *node, const struct elector_input *input,
                          struct elector_output *output);
/* Returns the reason for this command's change at `position`. */
enum metadata_reason own_elector_reason(const struct own_elector *own, uint64_t id,
                                        uint32_t position);
/* If a rule broke since `was_broken` was read, blames this command and its change of `partition`,
 * which may be ELECTOR_ALL. */
void own_elector_blame(const struct world *world, bool was_broken, uint64_t id, uint32_t partition);

#endif
