#include "sim/cluster/faults.h"
#include "sim/cluster/sets.h"
#include "sim/show/json/tree.h"

cJSON *tree_of_nodes(const struct scenario *scenario, const struct raft_set *nodes)
{
    cJSON *list = cJSON_CreateArray();
    for (uint32_t id = 0; (id = raft_set_next(nodes, id));)
        ADD_ITEM(list, scenario->nodes[id].name);
    return list;
}

cJSON *tree_of_node(const struct scenario *scenario, uint32_t node)
{
    return tree_of_text(node ? scenario->nodes[node].name : NULL);
}

static cJSON *tree_of_action(const struct cluster_state *cluster, const struct deed *deed)
{
    const struct scenario *scenario = cluster->scenario;
    enum changed change = action_changed(cluster, deed);
    bool on_links = set_empty(&deed->hit) && !set_empty(&deed->from);
    cJSON *sides = deed->side_count ? cJSON_CreateArray() : NULL;
    for (uint32_t i = 0; i < deed->side_count; i++)
        ADD_ITEM(sides, tree_of_nodes(scenario, &deed->sides[i]));
    return OBJECT(
        KEY("do", deed->action->name), KEY("id", scenario->items[deed->item].id),
        KEY("at_ms", tree_of_ms(deed->began_ns)),
        KEY_OR_NULL(fault_end_ns(deed) < NS_MAX, "end_ms", tree_of_ms(fault_end_ns(deed))),
        KEY("nodes", tree_of_nodes(scenario, &deed->hit)),
        KEY_IF(on_links, "from", tree_of_nodes(scenario, &deed->from)),
        KEY_IF(on_links, "to", tree_of_nodes(scenario, &deed->to)), KEY("sides", sides),
        KEY("leader", tree_of_node(scenario, deed->leader)),
        KEY_OR_NULL(change != CHANGED_UNKNOWN, "changed", (bool)(change == CHANGED_SOMETHING)),
        KEY_IF(change == CHANGED_NOTHING, "why", no_effect_info(deed->no_effect)->words));
}

void tree_add_actions(cJSON *object, const struct run *run)
{
    cJSON *list = cJSON_AddArrayToObject(object, "actions");
    for (uint32_t i = 0; i < run->cluster->deed_count; i++)
        ADD_ITEM(list, tree_of_action(run->cluster, &run->cluster->deeds[i]));
}
