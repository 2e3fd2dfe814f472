#include "sim/show/setup.h"

#include "sim/scenario/system_title.h"
#include "sim/show/amounts.h"

const char *describe_system_and_size(const struct scenario *scenario)
{
    uint32_t voters = raft_set_count(&scenario->members.voters);
    const char *system = scenario->nodes[1].backend.build ? "Your Raft library"
                         : scenario->preset               ? system_title(scenario->preset)
                                                          : "Generic Raft";
    return str("%s, %s%s", system, str_counted(scenario->node_count, "node"),
               IF(voters != scenario->node_count, " (%u voting)", voters));
}

const char *describe_early_client_stop(const struct scenario *scenario)
{
    uint64_t stop_ns = 0;
    for (uint32_t i = 0; i < scenario->client_count; i++)
        stop_ns = max_u64(stop_ns, scenario->clients[i].until_ns);
    for (uint32_t i = 0; scenario->client_count && i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        if (item->at_given && !item->skip && !action_does(item->action, EFFECT(HEALS)) &&
            distribution_median(&item->at) >= stop_ns)
            return str("sending stops at %s, so this leaves out the %s at %s",
                       rounded_time(stop_ns), item->action->name, distribution_brief(&item->at));
    }
    return "";
}
