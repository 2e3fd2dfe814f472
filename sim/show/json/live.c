#include "sim/live/driver/facts.h"
#include "sim/show/json/tree.h"
#include "sim/show/times.h"

cJSON *server_to_json(const struct server *server)
{
    return OBJECT(KEY("name", server->system->name), KEY("version", server->version));
}

void tree_add_unchecked_harms(cJSON *object, uint32_t harms)
{
    cJSON *list = cJSON_AddArrayToObject(object, "harms_not_checked");
    for (; harms; harms &= harms - 1)
        ADD_ITEM(list, harm_at(harms_first_in_table(harms))->name);
}

void tree_add_live_changes(cJSON *object, const struct settings *changes)
{
    ADD_KEYS(object, KEY("changed", strs_of(changes->items, changes->count)));
}

void tree_add_overridden_defaults(cJSON *object, const struct server *server,
                                  const struct scenario *scenario)
{
    if (!server->system->overridden_defaults)
        return;
    struct settings overrides = server->system->overridden_defaults(scenario);
    ADD_KEYS(object, KEY("overridden_defaults",
                         cJSON_CreateStringArray(overrides.items, (int)overrides.count)));
}

static cJSON *unexpected_event_to_json(const struct cluster_state *cluster,
                                       const struct unexpected_event *event)
{
    struct record refused = {.kind = RECORD_DISCONNECTED, .detail = event->refusal};
    return OBJECT(KEY("at_ms", tree_of_ms(event->at_ns)),
                  KEY("node", node_name(cluster, event->node)),
                  KEY("refused_by", event->peer ? node_name(cluster, event->peer) : NULL),
                  KEY("what", event->peer ? record_detail_name(&refused) : event->words),
                  KEY("count", event->count));
}

void tree_add_live(cJSON *object, const struct run *run, const struct live_facts *details,
                   uint32_t unchecked_harms)
{
    cJSON *live = cJSON_AddObjectToObject(object, "live");
    ADD_KEYS(live, KEY("server", server_to_json(details->server)));
    tree_add_live_changes(live, &details->changes);
    ADD_KEYS(live, KEY("warm_up_ms", tree_of_ms(details->warm_up_ns)),
             KEY("late_p99_ms", tree_of_ms(details->lateness.p99_ns)),
             KEY("late_max_ms", tree_of_ms(details->lateness.max_ns)),
             KEY("spoiled", details->spoiled));
    times_add_json(&details->times, live);
    cJSON *list = cJSON_AddArrayToObject(live, "rules_not_checked");
    for (size_t i = 0; i < invariant_count(); i++)
        if (invariant_judges(invariant_at(i), run->scenario) &&
            !invariant_checks(invariant_at(i), run->cluster))
            ADD_ITEM(list, invariant_at(i)->name);
    tree_add_unchecked_harms(live, unchecked_harms);
    list = cJSON_AddArrayToObject(live, "incidents");
    for (size_t i = 0; i < details->unexpected_count; i++)
        ADD_ITEM(list, unexpected_event_to_json(run->cluster, &details->unexpected_events[i]));
    tree_add_overridden_defaults(live, details->server, run->scenario);
}
