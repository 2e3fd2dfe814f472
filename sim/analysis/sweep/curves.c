/* Builds the JSON for `sweep --curves`: the percentiles of failover and startup times, for
 * charts. */
#include "sim/analysis/sweep/page.h"
#include "sim/show/json/tree.h"
#include "sim/show/objectives.h"

/* Adds the percentiles of the failover times or of the startup times. A percentile is null if it
 * falls on a failover or startup that was unfinished when the run ended. */
static void add_curve(cJSON *list, const char *name, const struct result_times *times,
                      const double percentiles[CURVE_POINTS])
{
    cJSON *curve = cJSON_CreateObject();
    cJSON_AddStringToObject(curve, "name", name);
    tree_add_count(curve, "count", times->count);
    tree_add_count(curve, "not_ended", times->unended);
    cJSON *points = cJSON_AddArrayToObject(curve, "percentiles_ms");
    for (size_t i = 0; i < CURVE_POINTS; i++)
        cJSON_AddItemToArray(points, tree_of_value((struct value){true, percentiles[i]}));
    cJSON_AddItemToArray(list, curve);
}

/* Adds one curve of percentiles for each cause of failover, named "GROUP[CAUSE]". */
static void add_failover_curves(cJSON *list, const char *group,
                                const struct leader_results *leaders, double curves[][CURVE_POINTS])
{
    for (uint32_t i = 0; i < leaders->cause_count; i++) {
        const struct result_cause *cause = &leaders->failover[i];
        struct text name = {0};
        text_add(&name, "%s[%s]", group, cause->name);
        add_curve(list, text_of(&name), &cause->times, curves[cause->id]);
        text_close(&name);
    }
}

/* Adds the seed and the reason `why` to the list, unless the seed is already listed. Clears
 * `why`. */
static void add_seed_with_reason(cJSON *list, uint64_t seed, struct text *why)
{
    cJSON *item = cJSON_CreateObject();
    tree_add_count(item, "seed", seed);
    cJSON_AddStringToObject(item, "why", text_of(why));
    text_clear(why);
    for (const cJSON *listed = list->child; listed; listed = listed->next)
        if (cJSON_Compare(listed->child, item->child, true)) {
            cJSON_Delete(item);
            return;
        }
    cJSON_AddItemToArray(list, item);
}

/* Lists the seeds to look at: a failed run, then a missed objective, then the longest outage. */
static void add_worst_seeds(cJSON *list, const struct sweep *sweep)
{
    struct text why = {0};
    if (sweep->group_count) {
        text_add(&why, "did not pass (%s)", store_verdict(sweep->groups[0].verdict));
        text_add(&why, "%s", sweep_group_text(&sweep->groups[0]));
        add_seed_with_reason(list, sweep->groups[0].seed, &why);
    }
    const struct objective_answer *missed = objectives_find(&sweep->objectives, OBJECTIVE_MISSED);
    if (missed && missed->has_seed) {
        text_add(&why, "worst %s", missed->objective->metric);
        add_seed_with_reason(list, missed->seed, &why);
    }
    if (sweep->worst_count) {
        text_add(&why, "longest outage: ");
        sweep_worst_text(&sweep->worst[0], &why);
        add_seed_with_reason(list, sweep->worst[0].seed, &why);
    }
    text_close(&why);
}

cJSON *sweep_curves_json(const struct sweep *sweep)
{
    struct result_curves curves;
    const struct results results = results_of_pool(sweep->pool, &curves);
    cJSON *tree = cJSON_CreateObject();
    cJSON_AddStringToObject(tree, "schema", "raftsim-curves/1");
    tree_add_count(tree, "runs", sweep->runs);
    cJSON *list = cJSON_AddArrayToObject(tree, "curves");
    add_failover_curves(list, "partition", &results.partitions, curves.failover[1]);
    add_failover_curves(list, "failover", &results.raft, curves.failover[0]);
    if (results.cold_starts.count)
        add_curve(list, "startup", &results.cold_starts, curves.cold_start);
    add_worst_seeds(cJSON_AddArrayToObject(tree, "worst"), sweep);
    return tree;
}
