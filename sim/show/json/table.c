#include "sim/show/json/tree.h"

void tree_add_statistic(cJSON *object, const char *name, const char *unit,
                        struct table_statistic statistic)
{
    struct str_scope scope = str_scope_begin();
    ADD_KEYS(
        object, KEY_OR_NULL(statistic.known, str("%s%s", name, unit), statistic.value),
        KEY(str("%s_interval", name), tree_of_bounds(statistic.bounds)),
        KEY_IF(statistic.at_least, str("%s_at_least", name), statistic.at_least),
        KEY_IF(statistic.until_repaired, str("%s_until_repaired", name), statistic.until_repaired));
    str_scope_end(scope);
}

static const char *or_null(const struct text *words)
{
    return words->count ? text_of(words) : NULL;
}

static cJSON *tree_of_quantity(const struct table_row *row, enum quantity quantity)
{
    cJSON *object =
        OBJECT(KEY_IF(quantity == QUANTITY_FAILOVER, "cause", row->cause),
               KEY_IF(quantity == QUANTITY_CONVERGENCE, "not_converged", row->unconverged));
    for (int i = 0; i < TABLE_STATISTICS && table_statistic_name(quantity, i); i++)
        tree_add_statistic(object, table_statistic_name(quantity, i),
                           quantity == QUANTITY_CHURN ? "" : "_ms", row->figures[quantity][i]);
    return object;
}

static cJSON *tree_of_run_metric(const struct table_statistic both[TABLE_STATISTICS])
{
    cJSON *object = cJSON_CreateObject();
    tree_add_statistic(object, "p50", "", both[STATISTIC_TYPICAL]);
    tree_add_statistic(object, "p99", "", both[STATISTIC_TAIL]);
    return object;
}

cJSON *table_row_to_json(const struct results_table *table, const struct table_row *row)
{
    cJSON *keys = cJSON_CreateObject(), *figures = cJSON_CreateObject();
    for (uint32_t i = 0; i < table->key_count; i++)
        ADD_KEYS(keys, KEY(table->keys[i], or_null(&row->keys[i])));
    for (enum quantity quantity = 0; quantity < QUANTITIES; quantity++)
        ADD_KEYS(figures, KEY(quantity_key(quantity), tree_of_quantity(row, quantity)));
    return OBJECT(KEY("keys", keys), KEY("verdict", or_null(&row->verdict)),
                  KEY("light", light_name(row->light)), KEY("change", or_null(&row->change)),
                  KEY("details", or_null(&row->details)), KEY("replay", or_null(&row->command)),
                  KEY("picture", or_null(&row->link)), KEY("runs", row->runs), KEYS_OF(figures),
                  KEY("mean_failed_share", tree_of_value(row->failed_share)),
                  KEY("failover_ms", tree_of_run_metric(row->failover_ms)),
                  KEY("convergence_ms", tree_of_run_metric(row->convergence_ms)));
}
