#include "sim/cluster/calls.h"

uint64_t call_value(const struct cluster_state *cluster, const struct call *call)
{
    const struct prefix *items = cluster->calls->prefixes.items;
    uint32_t at = call->prefix;
    while (at && (items[at].command > cluster->commands ||
                  call_at(cluster, items[at].command)->key != call->key))
        at = items[at].parent;
    return at ? items[at].command : 0;
}
