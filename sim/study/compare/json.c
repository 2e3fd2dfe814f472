#include <inttypes.h>

#include "sim/show/json/tree.h"
#include "sim/show/light.h"
#include "sim/show/notes.h"
#include "sim/study/compare/report.h"

static cJSON *tree_of_side(const struct compare_report *report, uint32_t side)
{
    const struct variant *variant = &report->variants[side];
    cJSON *object = OBJECT(KEY("name", side_id(report, side)), KEY("file", variant->file),
                           KEY("settings", strs_of(variant->items, variant->settings.count)),
                           KEY("plan", tree_of_hash(variant->scenario.digest)),
                           KEY("trace_hash", tree_of_hash(report->runs->sides[side].sweep.hash)));
    objectives_add_json(object, &variant->objectives);
    ADD_KEYS(object, KEY_IF(*variant->missed.name, "misses", variant->missed.name));
    notes_add_json(object, &variant->scenario);
    return object;
}

static cJSON *tree_of_change(const struct change *change, bool has_sides)
{
    bool known = change->bounded;
    return OBJECT(
        KEY_IF(has_sides, "a", tree_of_value(change->a)),
        KEY_IF(has_sides, "b", tree_of_value(change->b)), KEY("change", tree_of_value(change->gap)),
        KEY_OR_NULL(known, "low", change->paired.low),
        KEY_OR_NULL(known, "high", change->paired.high),
        KEY_IF(has_sides, "unpaired_low", tree_of_value((struct value){known, change->apart.low})),
        KEY_IF(has_sides, "unpaired_high",
               tree_of_value((struct value){known, change->apart.high})),
        KEY("worth", rating_name(change->rating)), KEY("worth_99", rating_name(change->sure)));
}

static cJSON *tree_of_changes(const struct comparison *c)
{
    static const char *const keys[CHANGES] = {"p50", "p90", "p99", "p999", "mean", "seed_p50"};
    cJSON *object = cJSON_CreateObject();
    for (int row = 0; row < CHANGES; row++)
        ADD_KEYS(object, KEY(keys[row], tree_of_change(&c->changes[row], row != CHANGE_SEED)));
    return object;
}

static cJSON *tree_of_movers(const struct comparison *c, const struct movers *movers)
{
    double pairs = (double)movers->pairs;
    cJSON *object = OBJECT(KEY("pairs", movers->pairs), KEY("mean", movers->sum / pairs));
    for (uint32_t i = 0; c->has_phases && i < PHASE_COUNT; i++)
        ADD_KEYS(object, KEY(phase_name(i), movers->phases[i] / pairs));
    return ADD_KEYS(object, KEY_IF(c->has_terms, "terms", movers->terms / pairs));
}

static cJSON *tree_of_hits(const struct rate *rate, int which)
{
    struct confidence bounds = hit_rate_interval(&rate->sides[which]);
    return OBJECT(KEY("hits", rate->sides[which].hits), KEY("count", rate->sides[which].count),
                  KEY("low", bounds.low), KEY("high", bounds.high),
                  KEY("alone", rate->only[which]));
}

static cJSON *tree_of_rates(const struct comparison *c)
{
    static const char *const keys[RATES] = {"several_terms", "rising_terms",  "disrupted",
                                            "safety_broken", "never_elected", "partition_disrupted",
                                            "unnecessary"};
    cJSON *object = cJSON_CreateObject();
    for (int i = c->has_terms ? 0 : 1; i < RATES; i++) {
        const struct rate *rate = &c->rates[i];
        if ((i == RATE_DISRUPTED && c->until_failover) ||
            (i >= RATE_SPURIOUS && !rate->sides[0].count))
            continue;
        cJSON *one = OBJECT(KEY("of", rate == &c->rates[RATE_TERMS] ? "episodes" : "runs"),
                            KEY("a", tree_of_hits(rate, 0)), KEY("b", tree_of_hits(rate, 1)),
                            KEY("worth_99", rating_name(rate->sure)));
        ADD_KEYS(object, KEY(keys[i], one));
    }
    return object;
}

static void add_extreme(cJSON *list, const struct compare_report *report,
                        const struct comparison *c, const struct extreme *extreme)
{
    uint64_t seed = extreme->seed;
    if (seed != UINT64_MAX)
        ADD_ITEM(list, OBJECT(KEY("seed", seed), KEY("a", extreme->a), KEY("b", extreme->b),
                              KEY("why_a", compare_seed_command(report, c->sides[0], seed)),
                              KEY("why_b", compare_seed_command(report, c->sides[1], seed))));
}

static cJSON *tree_of_downtime(const struct change *change)
{
    return OBJECT(KEY("a", tree_of_value(change->a)), KEY("b", tree_of_value(change->b)),
                  KEY("change", tree_of_value(change->gap)),
                  KEY("worth_99", rating_name(change->sure)));
}

static cJSON *tree_of_unplanned(const struct run_hits *elections, double days)
{
    struct confidence bounds = hit_total_interval(elections);
    return OBJECT(KEY("count", elections->hits), KEY("days", days),
                  KEY("a_day", (double)elections->hits / days), KEY("low", bounds.low / days),
                  KEY("high", bounds.high / days));
}

static cJSON *tree_of_comparison(const struct compare_report *report, const struct comparison *c)
{
    bool is_whole = !c->until_failover;
    cJSON *extremes = cJSON_CreateArray();
    add_extreme(extremes, report, c, &c->fell);
    add_extreme(extremes, report, c, &c->rose);
    return OBJECT(
        KEY("a", side_id(report, c->sides[0])), KEY("b", side_id(report, c->sides[1])),
        KEY("metric", c->runs->metrics[c->metric].name), KEY("verdict", rating_name(c->verdict)),
        KEY("sentence", change_sentence(&report->variants[c->sides[1]].change, c)),
        KEY("seeds", c->seeds), KEY_IF(c->seeds_needed, "seeds_needed", c->seeds_needed),
        KEY("pairs", c->pairs), KEY("unpaired", c->unpaired), KEY("a_count", c->samples[0].count),
        KEY("a_unended", c->unended[0]), KEY("b_count", c->samples[1].count),
        KEY("b_unended", c->unended[1]), KEY("changes", tree_of_changes(c)),
        KEY_IF(c->outage.name, "outages_ms", tree_of_downtime(&c->outage)),
        KEY("moved", tree_of_movers(c, &c->all)), KEY("gained", tree_of_movers(c, &c->gained)),
        KEY("lost", tree_of_movers(c, &c->lost)), KEY("rates", tree_of_rates(c)),
        KEY_IF(is_whole, "a_unplanned", tree_of_unplanned(&c->unplanned[0], c->simulated_days[0])),
        KEY_IF(is_whole, "b_unplanned", tree_of_unplanned(&c->unplanned[1], c->simulated_days[1])),
        KEY("most_changed", extremes));
}

static cJSON *tree_of_failures(const struct compare_report *report)
{
    static const enum verdict verdicts[] = {VERDICT_NONDETERMINISTIC, VERDICT_SAFETY,
                                            VERDICT_LIVENESS, VERDICT_UNDECIDED};
    const struct runs *runs = report->runs;
    cJSON *list = cJSON_CreateArray();
    for (size_t i = 0; i < countof(verdicts); i++)
        for (uint32_t side = 0; side < runs->side_count; side++) {
            struct side_failure failure = side_failure(runs, side, verdicts[i]);
            if (failure.runs == 0)
                continue;
            const char *rule = runs->sides[side].rule;
            cJSON *one = OBJECT(KEY("verdict", verdict_name(verdicts[i])),
                                KEY("side", side_id(report, side)), KEY("runs", failure.runs),
                                KEY("seed", failure.seed),
                                KEY_OR_NULL(verdicts[i] == VERDICT_SAFETY && *rule, "rule", rule));
            if (verdicts[i] == VERDICT_SAFETY)
                last_output_add_json(one, runs->sides[side].last_output.text);
            ADD_KEYS(one, KEY("why", compare_seed_command(report, side, failure.seed)));
            ADD_ITEM(list, one);
        }
    return list;
}

/* One row of the table of harms, for each side that has it or whose A has it. */
static void add_harm_row(cJSON *list, const struct compare_report *report, uint32_t row)
{
    for (uint32_t side = 1; side < report->runs->side_count; side++) {
        const struct harm_comparison *harms = &report->variants[side].change.harms;
        if (harms->rows[row].runs[0] || harms->rows[row].runs[1])
            ADD_ITEM(list,
                     ADD_KEYS(harm_change_to_json(harms, row), KEY("b", side_id(report, side))));
    }
}

static cJSON *tree_of_vetoes(const struct compare_report *report)
{
    cJSON *list = cJSON_CreateArray();
    for (uint32_t side = 1; side < report->runs->side_count; side++)
        if (report->variants[side].change.veto.count)
            ADD_ITEM(list, OBJECT(KEY("b", side_id(report, side)),
                                  KEY("sentence", describe_risky_timeout(report, side, false))));
    return list;
}

/* Also those that have no table. */
static void add_criteria(cJSON *list, const struct compare_report *report, uint32_t side)
{
    for (uint32_t i = 0; i < report->criteria.count; i++) {
        const struct criterion *row = report->criteria.items[i].row;
        const struct comparison *c = &report->variants[side].change.comparisons[i];
        struct strs results = row ? strs_of(row->results, countof(row->results)) : (struct strs){0};
        ADD_ITEM(list, OBJECT(KEY("b", side_id(report, side)),
                              KEY("metric", c->runs->metrics[c->metric].name),
                              KEY("verdict", rating_name(c->verdict)), KEY("results", results)));
    }
}

static cJSON *tree_of_verdict(const struct compare_report *report)
{
    enum rating worst = RATING_SAME;
    uint32_t outweighed = 0;
    for (uint32_t side = 1; side < report->runs->side_count; side++) {
        worst = rating_worst(worst, report->variants[side].change.rating);
        outweighed |= report->variants[side].change.harms.outweighed;
    }
    cJSON *object = OBJECT(KEY("verdict", rating_name(worst)),
                           KEY("light", light_name(comparison_traffic_light(report))),
                           KEY("vetoes", tree_of_vetoes(report)));
    cJSON *criteria = cJSON_AddArrayToObject(object, "criteria");
    for (uint32_t side = 1; side < report->runs->side_count; side++)
        add_criteria(criteria, report, side);
    cJSON *harms = cJSON_AddArrayToObject(object, "harms");
    for (uint32_t left = HARMS_ALL; left;)
        add_harm_row(harms, report, harms_pop_most_serious(&left, outweighed));
    add_harm_row(cJSON_AddArrayToObject(object, "missed"), report, ROW_MISSED);
    for (uint32_t side = 1; side < report->runs->side_count; side++)
        add_untested_settings_json(object, &report->variants[side].change.unexercised,
                                   side_id(report, side));
    if (report->side_count != 2 || report->is_part)
        return object;
    const char *words = list_other_changes(report->variants[0].scenario.deployed_shape,
                                           report->variants[1].scenario.deployed_shape);
    return ADD_KEYS(object, KEY_OR_NULL(*words, "other_changes", words));
}

/* "results": {"A": ..., "B": ...}, each as `sweep` has it. */
static cJSON *tree_of_side_results(const struct compare_report *report)
{
    cJSON *all = cJSON_CreateObject();
    for (uint32_t side = 0; side < report->runs->side_count; side++) {
        cJSON *holder = cJSON_CreateObject();
        tree_add_results(holder, &report->runs->sides[side].sweep.results);
        cJSON_AddItemToObject(all, side_id(report, side),
                              cJSON_DetachItemFromObjectCaseSensitive(holder, "results"));
        cJSON_Delete(holder);
    }
    return all;
}

cJSON *compare_tree(const struct compare_report *report)
{
    const struct runs *runs = report->runs;
    const struct scenario *first = &report->variants[0].scenario;
    cJSON *sides = cJSON_CreateArray(), *comparisons = cJSON_CreateArray();
    for (uint32_t side = 0; side < runs->side_count; side++)
        ADD_ITEM(sides, tree_of_side(report, side));
    for (uint32_t side = 1; side < runs->side_count; side++)
        for (uint32_t i = 0; i < report->metric_count; i++)
            ADD_ITEM(comparisons, tree_of_comparison(report, report_comparison(report, side, i)));
    return OBJECT(KEY("schema", "raftsim-compare/1"), KEY("scenario", first->given_name),
                  KEYS_OF(tree_of_verdict(report)), KEY("failures", tree_of_failures(report)),
                  KEY("results", tree_of_side_results(report)),
                  KEY("tolerance", report_comparison(report, 1, 0)->tolerance.share),
                  KEY("seeds", str("%" PRIu64 "..%" PRIu64, runs->first, runs->last)),
                  KEY("done", runs->done), KEY("complete", runs_are_complete(runs)),
                  KEY_IF(first->until_failover, "until", "failover"), KEY("sides", sides),
                  KEY("comparisons", comparisons));
}
