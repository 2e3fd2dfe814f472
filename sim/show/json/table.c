#include "sim/show/json/tree.h"

void tree_add_statistic(cJSON *object, const char *name, const char *unit,
                        struct table_statistic statistic)
{
    struct text key = {0};
    text_add(&key, "%s%s", name, unit);
    tree_add_value(object, text_of(&key), (struct value){statistic.known, statistic.value});
    text_clear(&key);
    text_add(&key, "%s_interval", name);
    tree_add_bounds(object, text_of(&key), statistic.bounds);
    text_clear(&key);
    text_add(&key, "%s_at_least", name);
    if (statistic.at_least)
        cJSON_AddTrueToObject(object, text_of(&key));
    text_clear(&key);
    text_add(&key, "%s_until_repaired", name);
    if (statistic.until_repaired)
        cJSON_AddTrueToObject(object, text_of(&key));
    text_close(&key);
}

static void add_text_or_null(cJSON *object, const char *name, const struct text *words)
{
    tree_add_text(object, name, words->count ? text_of(words) : NULL);
}

cJSON *table_row_to_json(const struct results_table *table, const struct table_row *row)
{
    cJSON *object = cJSON_CreateObject();
    cJSON *keys = cJSON_AddObjectToObject(object, "keys");
    for (uint32_t i = 0; i < table->key_count; i++)
        add_text_or_null(keys, table->keys[i], &row->keys[i]);
    add_text_or_null(object, "verdict", &row->verdict);
    tree_add_text(object, "light", light_name(row->light));
    add_text_or_null(object, "change", &row->change);
    add_text_or_null(object, "details", &row->details);
    add_text_or_null(object, "replay", &row->command);
    add_text_or_null(object, "picture", &row->link);
    tree_add_count(object, "runs", row->runs);
    for (enum quantity quantity = 0; quantity < QUANTITIES; quantity++) {
        cJSON *one = cJSON_AddObjectToObject(object, quantity_key(quantity));
        if (quantity == QUANTITY_FAILOVER)
            tree_add_text(one, "cause", row->cause);
        if (quantity == QUANTITY_CONVERGENCE)
            tree_add_count(one, "not_converged", row->unconverged);
        for (int statistic = 0;
             statistic < TABLE_STATISTICS && table_statistic_name(quantity, statistic); statistic++)
            tree_add_statistic(one, table_statistic_name(quantity, statistic),
                               quantity == QUANTITY_CHURN ? "" : "_ms",
                               row->figures[quantity][statistic]);
    }
    tree_add_value(object, "failed_share", row->failed_share);
    return object;
}
