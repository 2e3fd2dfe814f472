#include <inttypes.h>

#include "sim/observe/judge/contract.h"

/* Reports a command that the elector proposes before its node is the active controller. A new Raft
 * leader becomes active once it has applied the log up to view->index. The elector is given that
 * index when its Raft role changes (the `role` call in docs/own-elector.md). */
static void check_proposer_is_active_controller(void *state, const struct cluster_state *cluster,
                                                const struct record *record)
{
    (void)state;
    const struct controller_view *view = view_of(cluster, record);
    if (!view->active)
        cluster_break(cluster, invariant_wait_for_index.name, record->node, 0,
                      "%s proposed when it had applied only index %" PRIu64
                      ", but its role call gave index %" PRIu64,
                      node_name(cluster, record->node), view->applied->applied, view->index);
}

const struct invariant invariant_wait_for_index = {
    .name = "wait-for-index",
    .help = "a new controller proposes nothing before it has applied all earlier entries",
    CONTRACT_RULE,
    .kinds = KINDS(RECORD_ELECTOR_COMMAND),
    .observe = check_proposer_is_active_controller,
};
