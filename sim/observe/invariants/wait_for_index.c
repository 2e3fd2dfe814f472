#include <inttypes.h>

#include "sim/observe/judge/contract.h"

static void check_controller_caught_up(void *state, const struct cluster_state *cluster,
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
    .observe = check_controller_caught_up,
};
