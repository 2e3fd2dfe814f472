/* Writes a sweep as JSON. */
#include <inttypes.h>
#include <math.h>

#include "sim/show/json/tree.h"
#include "sim/show/notes.h"
#include "sim/study/sweep/page.h"

static cJSON *tree_of_summary(const struct summary *summary)
{
    bool correlated = summary->independent < summary->count + summary->unended;
    cJSON *object =
        OBJECT(KEY("count", summary->count), KEY_IF(summary->unended, "unended", summary->unended),
               KEY_IF(correlated, "independent", summary->independent),
               KEY("min", tree_of_value(summary->min)), KEY("max", tree_of_value(summary->max)),
               KEY_IF(summary->max_at_least, "max_at_least", summary->max_at_least),
               KEY("mean", tree_of_value(summary->mean)));
    for (size_t i = 0; i < QUANTILES; i++) {
        const struct estimate *estimate = &summary->quantiles[i];
        ADD_KEYS(object, KEY(quantile_names[i], tree_of_value(sweep_quantile(summary, i).at)),
                 KEY_OR_NULL(estimate->bounded, str("%s_interval", quantile_names[i]),
                             LIST(TREE(estimate->low), TREE(estimate->high))));
    }
    return object;
}

static cJSON *tree_of_group(const struct sweep_report *report, const struct failure_group *group)
{
    cJSON *item =
        OBJECT(KEY("seed", group->seed), KEY("verdict", store_verdict(group->verdict)),
               KEY("rule", group->rule), KEY("runs", group->runs), KEY("detail", group->detail));
    last_output_add_json(item, group->last_output.text);
    return ADD_KEYS(item, KEY_IF(group->harm < HARM_COUNT, "harm", harm_at(group->harm)->name),
                    KEY("replay", sweep_seed_command(report, "run", group->seed)));
}

static void add_harms(cJSON *object, const struct sweep_report *report)
{
    const struct sweep *sweep = report->sweep;
    sweep_add_harms_to_json(object, sweep, sweep_status(sweep));
    cJSON *item = cJSON_GetObjectItemCaseSensitive(object, "harms")->child;
    for (uint32_t left = sweep_harms(sweep); left; item = item->next) {
        uint64_t seed = sweep->harms[harms_pop_most_serious(&left, sweep->outweighed)].seed;
        ADD_KEYS(item, KEY("replay", sweep_seed_command(report, "run", seed)));
    }
}

static cJSON *tree_of_later_rules(const struct sweep *sweep)
{
    cJSON *list = cJSON_CreateArray();
    for (size_t i = 0; i < sweep->later_count; i++)
        ADD_ITEM(list, OBJECT(KEY("rule", sweep->later[i].rule), KEY("runs", sweep->later[i].runs),
                              KEY("seed", sweep->later[i].seed)));
    return list;
}

static cJSON *tree_of_seeds(const struct seed_set *seeds)
{
    cJSON *list = cJSON_CreateArray();
    for (size_t i = 0; i < seeds->count; i++)
        ADD_ITEM(list, seed_span_text(seeds->spans[i]));
    return list;
}

/* As a rate a day, with its interval. */
static cJSON *tree_of_unplanned(const struct sweep *sweep)
{
    double days = sweep->simulated_ms / 86400e3;
    struct confidence interval = hit_total_interval(&sweep->unplanned);
    bool whole = !sweep->scenario->until_failover, known = whole && days > 0;
    return OBJECT(KEY_OR_NULL(whole, "count", sweep->unplanned.hits), KEY("simulated_days", days),
                  KEY_OR_NULL(known, "per_day", (double)sweep->unplanned.hits / days),
                  KEY_OR_NULL(known, "low", interval.low / days),
                  KEY_OR_NULL(known, "high", interval.high / days));
}

/* A run that never had a working leader counts as one unfinished outage. A percentile is null if it
 * falls on such an outage. */
static cJSON *raft_outages_json(const struct sweep *sweep)
{
    const struct summary *each = sweep_find(sweep, "failover.outage_ms");
    const struct summary *count = sweep_find(sweep, "outage.count");
    const struct summary *total = sweep_find(sweep, "outage.total_ms");
    const struct summary *longest = sweep_find(sweep, "outage.longest_ms");
    bool known = count && count->mean.known && total && total->mean.known && longest;
    uint64_t open = summary_total(count) - (each ? each->count : 0);
    bool ranked = known && each && open == each->unended;
    double share = 0; /* of the simulated time */
    if (known && sweep->simulated_ms > 0)
        share = fmin(1, total->mean.number * (double)total->count / sweep->simulated_ms);
    return OBJECT(KEY_OR_NULL(known, "count", summary_total(count)),
                  KEY_OR_NULL(known, "not_ended", (double)open),
                  KEY_OR_NULL(ranked, "median_ms", tree_of_value(each->quantiles[0].at)),
                  KEY_OR_NULL(ranked, "p99_ms", tree_of_value(each->quantiles[2].at)),
                  KEY_OR_NULL(known, "longest_ms", tree_of_value(longest->max)),
                  KEY_OR_NULL(known && !sweep->scenario->until_failover, "share", share));
}

static cJSON *partition_outages_json(const struct sweep *sweep)
{
    const struct summary *longest = sweep_find(sweep, "partition.longest_outage_ms");
    if (!longest)
        return NULL;
    return OBJECT(KEY("runs", sweep->partition_outages),
                  KEY("median_ms", tree_of_value(longest->quantiles[0].at)),
                  KEY("p99_ms", tree_of_value(longest->quantiles[2].at)),
                  KEY("longest_ms", tree_of_value(longest->max)));
}

cJSON *sweep_tree(const struct sweep_report *report)
{
    const struct sweep *sweep = report->sweep;
    const struct seed_range *range = &sweep->range;
    cJSON *verdicts = cJSON_CreateObject(), *metrics = cJSON_CreateObject();
    cJSON *findings = cJSON_CreateArray(), *failures = cJSON_CreateArray();
    for (uint32_t verdict = 0; verdict <= VERDICT_DIED; verdict++)
        if (verdict < VERDICT_DIED || sweep->verdicts[verdict] > 0)
            ADD_KEYS(verdicts, KEY(store_verdict(verdict), sweep->verdicts[verdict]));
    for (uint32_t i = 0; i < sweep->finding_count; i++)
        ADD_ITEM(findings, tree_of_finding(&sweep->findings[i]));
    for (size_t i = 0; i < sweep->summary_count; i++)
        ADD_KEYS(metrics, KEY(sweep->summaries[i].name, tree_of_summary(&sweep->summaries[i])));
    for (size_t i = 0; i < sweep->group_count; i++)
        ADD_ITEM(failures, tree_of_group(report, &sweep->groups[i]));
    cJSON *object =
        OBJECT(KEY("schema", "raftsim-sweep/1"), KEY("scenario", sweep->scenario->given_name),
               KEY("judgement", tree_of_judgement(sweep_judgement(report))),
               KEY("seeds", str("%" PRIu64 "..%" PRIu64, range->first, range->last)),
               KEY_IF(range->shards > 1, "shard",
                      str("%" PRIu64 "/%" PRIu64, range->shard + 1, range->shards)),
               KEY("runs", sweep->runs), KEY("complete", (bool)(sweep->runs >= range_count(range))),
               KEY_IF(sweep->scenario->until_failover, "until", "failover"),
               KEY("trace_hash", tree_of_hash(sweep->hash)),
               KEY_IF(replays_other_version(report->replays), "run_by", report->replays->version));
    objectives_add_json(object, &sweep->objectives);
    ADD_KEYS(object, KEY("verdicts", verdicts));
    add_harms(object, report);
    notes_add_json(object, sweep->scenario);
    tree_add_results(object, &sweep->results);
    return ADD_KEYS(
        object, KEY("expectations", findings),
        KEY("partition_outages", partition_outages_json(sweep)),
        KEY("outages", raft_outages_json(sweep)), KEY("unplanned", tree_of_unplanned(sweep)),
        KEY("metrics", metrics), KEY("failures", failures),
        KEY_IF(sweep->scenario->continue_after.count, "later_rules", tree_of_later_rules(sweep)),
        KEY("elapsed_s", report->elapsed_s), KEY_IF(report->reused, "reused_runs", report->reused),
        KEY_IF(sweep->missing.count, "missing_seeds", tree_of_seeds(&sweep->missing)));
}

/* ---- `sweep --curves`: the percentiles of failover and startup times, for charts ---- */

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
    for (int partitions = 1; partitions >= 0; partitions--) {
        const struct leader_results *leaders = partitions ? &results.partitions : &results.raft;
        for (const struct result_cause *cause = leaders->failover;
             cause < leaders->failover + leaders->cause_count; cause++)
            add_curve(list, sweep_cause_group(partitions, cause->name), &cause->times,
                      curves.failover[partitions][cause->id]);
    }
    if (results.cold_starts.count)
        add_curve(list, "startup", &results.cold_starts, curves.cold_start);
    return OBJECT(KEY("schema", "raftsim-curves/1"), KEY("runs", sweep->runs), KEY("curves", list),
                  KEY("worst", worst_seeds_json(sweep)));
}
