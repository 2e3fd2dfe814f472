/* Builds the JSON for `sweep --curves`: the percentiles of failover and startup times, for
 * charts. */
#include "sim/show/json/tree.h"
#include "sim/study/sweep/page.h"

/* Adds the percentiles of the failover times or of the startup times. A percentile is null if it
 * falls on a failover or startup that was unfinished when the run ended. */
static void add_curve(cJSON *list, const char *name, const struct result_times *times,
                      const double percentiles[CURVE_POINTS])
{
    cJSON *points = cJSON_CreateArray();
    for (size_t i = 0; i < CURVE_POINTS; i++)
        ADD_ITEM(points, percentiles[i]);
    ADD_ITEM(list, OBJECT(KEY("name", name), KEY("count", times->count),
                          KEY("not_ended", times->unended), KEY("percentiles_ms", points)));
}

/* Adds one curve of percentiles for each cause of failover, named "GROUP[CAUSE]". */
static void add_failover_curves(cJSON *list, const char *group,
                                const struct leader_results *leaders, double curves[][CURVE_POINTS])
{
    for (uint32_t i = 0; i < leaders->cause_count; i++) {
        const struct result_cause *cause = &leaders->failover[i];
        add_curve(list, str("%s[%s]", group, cause->name), &cause->times, curves[cause->id]);
    }
}

/* Adds the seed and the reason `why` to the list, unless the seed is already listed. */
static void add_seed_with_reason(cJSON *list, uint64_t seed, const char *why)
{
    cJSON *item = OBJECT(KEY("seed", seed), KEY("why", why));
    for (const cJSON *listed = list->child; listed; listed = listed->next)
        if (cJSON_Compare(listed->child, item->child, true)) {
            cJSON_Delete(item);
            return;
        }
    cJSON_AddItemToArray(list, item);
}

/* Lists the seeds to look at: a failed run, then a missed objective, then the longest outage. */
static cJSON *worst_seeds_json(const struct sweep *sweep)
{
    cJSON *list = cJSON_CreateArray();
    const struct objective_answer *missed = objectives_find(&sweep->objectives, OBJECTIVE_MISSED);
    if (sweep->group_count)
        add_seed_with_reason(list, sweep->groups->seed,
                             str("did not pass (%s)%s", store_verdict(sweep->groups->verdict),
                                 sweep_group_text(sweep->groups)));
    if (missed && missed->has_seed)
        add_seed_with_reason(list, missed->seed, str("worst %s", missed->objective->metric));
    if (sweep->worst_count)
        add_seed_with_reason(list, sweep->worst->seed,
                             str("longest outage: %s", sweep_worst_text(sweep->worst)));
    return list;
}

cJSON *sweep_curves_json(const struct sweep *sweep)
{
    struct result_curves curves;
    const struct results results = results_of_pool(sweep->pool, &curves);
    cJSON *list = cJSON_CreateArray();
    add_failover_curves(list, "partition", &results.partitions, curves.failover[1]);
    add_failover_curves(list, "failover", &results.raft, curves.failover[0]);
    if (results.cold_starts.count)
        add_curve(list, "startup", &results.cold_starts, curves.cold_start);
    return OBJECT(KEY("schema", "raftsim-curves/1"), KEY("runs", sweep->runs), KEY("curves", list),
                  KEY("worst", worst_seeds_json(sweep)));
}
