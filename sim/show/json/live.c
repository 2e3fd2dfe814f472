#include "sim/live/driver/facts.h"
#include "sim/show/json/tree.h"
#include "sim/show/times.h"

cJSON *server_to_json(const struct server *server)
{
    cJSON *object = cJSON_CreateObject();
    tree_add_text(object, "name", server->system->name);
    tree_add_text(object, "version", server->version);
    return object;
}

void tree_add_unchecked_harms(cJSON *object, uint32_t harms)
{
    cJSON *list = cJSON_AddArrayToObject(object, "harms_not_checked");
    for (; harms; harms &= harms - 1)
        cJSON_AddItemToArray(list, cJSON_CreateString(harm_at(harms_first_in_table(harms))->name));
}

void tree_add_live_changes(cJSON *object, const struct settings *changes)
{
    cJSON *list = cJSON_AddArrayToObject(object, "changed");
    for (uint32_t i = 0; i < changes->count; i++)
        cJSON_AddItemToArray(list, cJSON_CreateString(changes->items[i]));
}

void tree_add_overridden_defaults(cJSON *object, const struct server *server,
                                  const struct scenario *scenario)
{
    if (!server->system->overridden_defaults)
        return;
    struct settings overrides = server->system->overridden_defaults(scenario);
    cJSON_AddItemToObject(object, "overridden_defaults",
                          cJSON_CreateStringArray(overrides.items, (int)overrides.count));
}

static cJSON *unexpected_event_to_json(const struct cluster_state *cluster,
                                       const struct unexpected_event *event)
{
    struct record refused = {.kind = RECORD_DISCONNECTED, .detail = event->refusal};
    cJSON *object = cJSON_CreateObject();
    tree_add_ms(object, "at_ms", event->at_ns);
    tree_add_text(object, "node", node_name(cluster, event->node));
    tree_add_text(object, "refused_by", event->peer ? node_name(cluster, event->peer) : NULL);
    tree_add_text(object, "what", event->peer ? record_detail_name(&refused) : event->words);
    tree_add_count(object, "count", event->count);
    return object;
}

void tree_add_live(cJSON *object, const struct run *run, const struct live_facts *details)
{
    cJSON *live = cJSON_AddObjectToObject(object, "live");
    cJSON_AddItemToObject(live, "server", server_to_json(details->server));
    tree_add_live_changes(live, &details->changes);
    tree_add_ms(live, "warm_up_ms", details->warm_up_ns);
    tree_add_ms(live, "late_p99_ms", details->lateness.p99_ns);
    tree_add_ms(live, "late_max_ms", details->lateness.max_ns);
    cJSON_AddBoolToObject(live, "spoiled", details->spoiled);
    times_add_json(&details->times, live);
    cJSON *list = cJSON_AddArrayToObject(live, "rules_not_checked");
    for (size_t i = 0; i < invariant_count(); i++)
        if (invariant_judges(invariant_at(i), run->scenario) &&
            !invariant_checks(invariant_at(i), run->cluster))
            cJSON_AddItemToArray(list, cJSON_CreateString(invariant_at(i)->name));
    list = cJSON_AddArrayToObject(live, "incidents");
    for (size_t i = 0; i < details->unexpected_count; i++)
        cJSON_AddItemToArray(
            list, unexpected_event_to_json(run->cluster, &details->unexpected_events[i]));
    tree_add_overridden_defaults(live, details->server, run->scenario);
}
