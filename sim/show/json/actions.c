#include "sim/cluster/faults.h"
#include "sim/cluster/sets.h"
#include "sim/show/json/tree.h"

cJSON *tree_of_nodes(const struct scenario *scenario, const struct raft_set *nodes)
{
    cJSON *list = cJSON_CreateArray();
    for (uint32_t id = 0; (id = raft_set_next(nodes, id));)
        cJSON_AddItemToArray(list, cJSON_CreateString(scenario->nodes[id].name));
    return list;
}

static void add_targets(cJSON *item, const struct scenario *scenario, const struct deed *deed)
{
    cJSON_AddItemToObject(item, "nodes", tree_of_nodes(scenario, &deed->hit));
    if (set_empty(&deed->hit) && !set_empty(&deed->from)) {
        cJSON_AddItemToObject(item, "from", tree_of_nodes(scenario, &deed->from));
        cJSON_AddItemToObject(item, "to", tree_of_nodes(scenario, &deed->to));
    }
    cJSON *sides = deed->side_count ? cJSON_AddArrayToObject(item, "sides") : NULL;
    for (uint32_t i = 0; i < deed->side_count; i++)
        cJSON_AddItemToArray(sides, tree_of_nodes(scenario, &deed->sides[i]));
}

static cJSON *tree_of_action(const struct cluster_state *cluster, const struct deed *deed)
{
    const struct scenario *scenario = cluster->scenario;
    enum changed change = action_changed(cluster, deed);
    cJSON *item = cJSON_CreateObject();
    tree_add_text(item, "do", deed->action->name);
    tree_add_text(item, "id", scenario->items[deed->item].id);
    tree_add_ms(item, "at_ms", deed->began_ns);
    if (fault_end_ns(deed) < NS_MAX)
        tree_add_ms(item, "end_ms", fault_end_ns(deed));
    else
        cJSON_AddNullToObject(item, "end_ms");
    add_targets(item, scenario, deed);
    tree_add_text(item, "leader", deed->leader ? node_name(cluster, deed->leader) : NULL);
    if (change == CHANGED_UNKNOWN)
        cJSON_AddNullToObject(item, "changed");
    else
        cJSON_AddBoolToObject(item, "changed", change == CHANGED_SOMETHING);
    if (change == CHANGED_NOTHING)
        tree_add_text(item, "why", no_effect_info(deed->no_effect)->words);
    return item;
}

void tree_add_actions(cJSON *object, const struct run *run)
{
    cJSON *list = cJSON_AddArrayToObject(object, "actions");
    for (uint32_t i = 0; i < run->cluster->deed_count; i++)
        cJSON_AddItemToArray(list, tree_of_action(run->cluster, &run->cluster->deeds[i]));
}
