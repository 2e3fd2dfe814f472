/* Writes the results of a scenario's objectives as JSON. */
#include "sim/show/objectives.h"
#include "sim/show/json/tree.h"

void objectives_add_json(cJSON *object, const struct objective_answers *answers)
{
    cJSON *list = answers->count ? cJSON_AddArrayToObject(object, OBJECTIVES_KEY) : NULL;
    for (uint32_t i = 0; i < answers->count; i++) {
        const struct objective_answer *answer = &answers->items[i];
        cJSON *item = cJSON_CreateObject();
        cJSON_AddItemToArray(list, item);
        tree_add_text(item, "name", answer->objective->text);
        tree_add_text(item, "answer", objective_state_name(answer->state));
        tree_add_value(item, "value", answer->value);
        tree_add_text(item, "value_text", answer->value_text);
        tree_add_value(item, "limit", (struct value){true, answer->limit->number});
        tree_add_text(item, "limit_text", answer->limit->text);
        cJSON_AddBoolToObject(item, "beyond_limit", answer->beyond);
        tree_add_text(item, "reason", *answer->reason ? answer->reason : NULL);
        if (answer->sample_unit) {
            tree_add_count(item, "samples", answer->samples);
            tree_add_text(item, "sample_unit", answer->sample_unit);
        }
        if (answer->too_close)
            cJSON_AddTrueToObject(item, "too_close");
        if (answer->without_cold_start)
            cJSON_AddTrueToObject(item, "without_cold_start");
        if (answer->caution) {
            tree_add_text(item, "caution", answer->caution);
            tree_add_text(item, "suggested_metric", answer->suggested_metric);
        }
        if (answer->has_seed)
            tree_add_count(item, "worst_seed", answer->seed);
        if (answer->runs_needed)
            tree_add_count(item, "runs_needed", answer->runs_needed);
    }
}
