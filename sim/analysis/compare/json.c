#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/analysis/compare/report.h"
#include "sim/show/json/tree.h"
#include "sim/show/light.h"
#include "sim/show/notes.h"

static void add_bounds(cJSON *object, const char *prefix, bool known, struct confidence bounds)
{
    char name[40];
    snprintf(name, sizeof name, "%slow", prefix);
    tree_add_number(object, name, known ? bounds.low : (double)NAN);
    snprintf(name, sizeof name, "%shigh", prefix);
    tree_add_number(object, name, known ? bounds.high : (double)NAN);
}

static cJSON *tree_of_side(const struct compare_report *report, uint32_t side)
{
    const struct variant *variant = &report->variants[side];
    cJSON *object = cJSON_CreateObject();
    cJSON_AddStringToObject(object, "name", side_id(report, side).text);
    cJSON_AddStringToObject(object, "file", variant->file);
    cJSON *settings = cJSON_AddArrayToObject(object, "settings");
    for (uint32_t i = 0; i < variant->settings.count; i++)
        cJSON_AddItemToArray(settings, cJSON_CreateString(variant->items[i]));
    tree_add_hash(object, "plan", variant->scenario.digest);
    tree_add_hash(object, "trace_hash", report->runs->sides[side].hash);
    objectives_add_json(object, &variant->objectives);
    if (*variant->missed.name)
        tree_add_text(object, "misses", variant->missed.name);
    notes_add_json(object, &variant->scenario);
    return object;
}

/* Names of changes as programs read them: "p999", "seed_p50". */
static const char *key_of(int row)
{
    static const char *const keys[CHANGES] = {"p50", "p90", "p99", "p999", "mean", "seed_p50"};
    return keys[row];
}

static cJSON *tree_of_changes(const struct comparison *c)
{
    cJSON *object = cJSON_CreateObject();
    for (int row = 0; row < CHANGES; row++) {
        const struct change *change = &c->changes[row];
        cJSON *one = cJSON_AddObjectToObject(object, key_of(row));
        if (row != CHANGE_SEED) {
            tree_add_value(one, "a", change->a);
            tree_add_value(one, "b", change->b);
        }
        tree_add_value(one, "change", change->gap);
        add_bounds(one, "", change->bounded, change->paired);
        if (row != CHANGE_SEED)
            add_bounds(one, "unpaired_", change->bounded, change->apart);
        cJSON_AddStringToObject(one, "worth", rating_name(change->rating));
        cJSON_AddStringToObject(one, "worth_99", rating_name(change->sure));
    }
    return object;
}

static cJSON *tree_of_movers(const struct comparison *c, const struct movers *movers)
{
    cJSON *object = cJSON_CreateObject();
    double pairs = (double)movers->pairs;
    tree_add_count(object, "pairs", movers->pairs);
    tree_add_number(object, "mean", movers->sum / pairs);
    for (uint32_t i = 0; c->has_phases && i < PHASE_COUNT; i++)
        tree_add_number(object, phase_name(i), movers->phases[i] / pairs);
    if (c->has_terms)
        tree_add_number(object, "terms", movers->terms / pairs);
    return object;
}

static cJSON *tree_of_rates(const struct comparison *c)
{
    static const char *const keys[RATES] = {"several_terms", "rising_terms", "disrupted",
                                            "safety_broken", "never_elected"};
    cJSON *object = cJSON_CreateObject();
    for (int i = c->has_terms ? 0 : 1; i < RATES; i++) {
        const struct rate *rate = &c->rates[i];
        if (i == RATE_DISRUPTED && c->until_failover)
            continue;
        cJSON *one = cJSON_AddObjectToObject(object, keys[i]);
        cJSON_AddStringToObject(one, "of", rate->of);
        for (int which = 0; which < 2; which++) {
            cJSON *side = cJSON_AddObjectToObject(one, which ? "b" : "a");
            tree_add_count(side, "hits", rate->sides[which].hits);
            tree_add_count(side, "count", rate->sides[which].count);
            add_bounds(side, "", true, hit_rate_interval(&rate->sides[which]));
            tree_add_count(side, "alone", rate->only[which]);
        }
        cJSON_AddStringToObject(one, "worth_99", rating_name(rate->sure));
    }
    return object;
}

static void add_extreme(cJSON *list, const struct compare_report *report,
                        const struct comparison *c, const struct extreme *extreme)
{
    if (extreme->seed == UINT64_MAX)
        return;
    cJSON *one = cJSON_CreateObject();
    tree_add_count(one, "seed", extreme->seed);
    tree_add_number(one, "a", extreme->a);
    tree_add_number(one, "b", extreme->b);
    for (int which = 0; which < 2; which++) {
        struct text command = {0};
        text_add(&command, "%s", compare_seed_command(report, c->sides[which], extreme->seed));
        cJSON_AddStringToObject(one, which ? "why_b" : "why_a", text_of(&command));
        text_close(&command);
    }
    cJSON_AddItemToArray(list, one);
}

static cJSON *tree_of_comparison(const struct compare_report *report, const struct comparison *c)
{
    struct text sentence = {0};
    cJSON *object = cJSON_CreateObject();
    cJSON_AddStringToObject(object, "a", side_id(report, c->sides[0]).text);
    cJSON_AddStringToObject(object, "b", side_id(report, c->sides[1]).text);
    cJSON_AddStringToObject(object, "metric", c->runs->metrics[c->metric].name);
    cJSON_AddStringToObject(object, "verdict", rating_name(c->verdict));
    change_sentence(&report->variants[c->sides[1]].change, c, &sentence);
    cJSON_AddStringToObject(object, "sentence", text_of(&sentence));
    tree_add_count(object, "seeds", c->seeds);
    if (c->seeds_needed)
        tree_add_count(object, "seeds_needed", c->seeds_needed);
    tree_add_count(object, "pairs", c->pairs);
    tree_add_count(object, "unpaired", c->unpaired);
    for (int which = 0; which < 2; which++) {
        tree_add_count(object, which ? "b_count" : "a_count", c->samples[which].count);
        tree_add_count(object, which ? "b_unended" : "a_unended", c->unended[which]);
    }
    cJSON_AddItemToObject(object, "changes", tree_of_changes(c));
    if (c->outage.name) {
        cJSON *outages = cJSON_AddObjectToObject(object, "outages_ms");
        tree_add_value(outages, "a", c->outage.a);
        tree_add_value(outages, "b", c->outage.b);
        tree_add_value(outages, "change", c->outage.gap);
        cJSON_AddStringToObject(outages, "worth_99", rating_name(c->outage.sure));
    }
    cJSON_AddItemToObject(object, "moved", tree_of_movers(c, &c->all));
    cJSON_AddItemToObject(object, "gained", tree_of_movers(c, &c->gained));
    cJSON_AddItemToObject(object, "lost", tree_of_movers(c, &c->lost));
    cJSON_AddItemToObject(object, "rates", tree_of_rates(c));
    for (int which = 0; which < 2 && !c->until_failover; which++) {
        struct confidence bounds = hit_total_interval(&c->unplanned[which]);
        double days = c->simulated_days[which];
        cJSON *one = cJSON_AddObjectToObject(object, which ? "b_unplanned" : "a_unplanned");
        tree_add_count(one, "count", c->unplanned[which].hits);
        tree_add_number(one, "days", days);
        tree_add_number(one, "a_day", (double)c->unplanned[which].hits / days);
        add_bounds(one, "", true, (struct confidence){bounds.low / days, bounds.high / days});
    }
    cJSON *extremes = cJSON_AddArrayToObject(object, "most_changed");
    add_extreme(extremes, report, c, &c->fell);
    add_extreme(extremes, report, c, &c->rose);
    text_close(&sentence);
    return object;
}

static cJSON *tree_of_failures(const struct compare_report *report)
{
    static const enum verdict verdicts[] = {VERDICT_SAFETY, VERDICT_LIVENESS, VERDICT_UNDECIDED};
    const struct runs *runs = report->runs;
    cJSON *list = cJSON_CreateArray();
    for (size_t i = 0; i < countof(verdicts); i++)
        for (uint32_t side = 0; side < runs->side_count; side++) {
            struct side_failure failure = side_failure(runs, side, verdicts[i]);
            if (failure.runs == 0)
                continue;
            const char *rule = runs->sides[side].rule;
            struct text command = {0};
            cJSON *one = cJSON_CreateObject();
            cJSON_AddStringToObject(one, "verdict", verdict_name(verdicts[i]));
            cJSON_AddStringToObject(one, "side", side_id(report, side).text);
            tree_add_count(one, "runs", failure.runs);
            tree_add_count(one, "seed", failure.seed);
            tree_add_text(one, "rule", verdicts[i] == VERDICT_SAFETY && *rule ? rule : NULL);
            if (verdicts[i] == VERDICT_SAFETY)
                last_output_add_json(one, runs->sides[side].last_output.text);
            text_add(&command, "%s", compare_seed_command(report, side, failure.seed));
            cJSON_AddStringToObject(one, "why", text_of(&command));
            cJSON_AddItemToArray(list, one);
            text_close(&command);
        }
    return list;
}

/* One row of the table of harms, for each side that has it or whose A has it. */
static void add_harm_row(cJSON *list, const struct compare_report *report, uint32_t row)
{
    for (uint32_t side = 1; side < report->runs->side_count; side++) {
        const struct harm_comparison *harms = &report->variants[side].change.harms;
        if (!harms->rows[row].runs[0] && !harms->rows[row].runs[1])
            continue;
        cJSON *one = harm_change_to_json(harms, row);
        cJSON_AddStringToObject(one, "b", side_id(report, side).text);
        cJSON_AddItemToArray(list, one);
    }
}

static void add_vetoes(cJSON *object, const struct compare_report *report)
{
    cJSON *list = cJSON_AddArrayToObject(object, "vetoes");
    for (uint32_t side = 1; side < report->runs->side_count; side++) {
        if (!report->variants[side].change.veto.count)
            continue;
        struct text sentence = {0};
        cJSON *one = cJSON_CreateObject();
        describe_risky_timeout(report, side, &sentence);
        cJSON_AddStringToObject(one, "b", side_id(report, side).text);
        cJSON_AddStringToObject(one, "sentence", text_of(&sentence));
        cJSON_AddItemToArray(list, one);
        text_close(&sentence);
    }
}

/* Also those that have no table. */
static void add_criteria(cJSON *list, const struct compare_report *report, uint32_t side)
{
    for (uint32_t i = 0; i < report->criteria.count; i++) {
        const struct criterion *row = report->criteria.items[i].row;
        const struct comparison *c = &report->variants[side].change.comparisons[i];
        cJSON *one = cJSON_CreateObject();
        cJSON_AddStringToObject(one, "b", side_id(report, side).text);
        cJSON_AddStringToObject(one, "metric", c->runs->metrics[c->metric].name);
        cJSON_AddStringToObject(one, "verdict", rating_name(c->verdict));
        cJSON *results = cJSON_AddArrayToObject(one, "results");
        for (size_t at = 0; row && at < countof(row->results) && row->results[at]; at++)
            cJSON_AddItemToArray(results, cJSON_CreateString(row->results[at]));
        cJSON_AddItemToArray(list, one);
    }
}

static void add_verdict(cJSON *object, const struct compare_report *report)
{
    cJSON_AddStringToObject(object, "verdict", rating_name(compare_verdict(report)));
    cJSON_AddStringToObject(object, "light", light_name(comparison_traffic_light(report)));
    add_vetoes(object, report);
    cJSON *criteria = cJSON_AddArrayToObject(object, "criteria");
    for (uint32_t side = 1; side < report->runs->side_count; side++)
        add_criteria(criteria, report, side);
    cJSON *harms = cJSON_AddArrayToObject(object, "harms");
    uint32_t outweighed = 0;
    for (uint32_t side = 1; side < report->runs->side_count; side++)
        outweighed |= report->variants[side].change.harms.outweighed;
    for (uint32_t left = HARMS_ALL; left;)
        add_harm_row(harms, report, harms_pop_most_serious(&left, outweighed));
    add_harm_row(cJSON_AddArrayToObject(object, "missed"), report, ROW_MISSED);
    for (uint32_t side = 1; side < report->runs->side_count; side++)
        add_untested_settings_json(object, &report->variants[side].change.unexercised,
                                   side_id(report, side).text);
    if (report->side_count != 2 || report->is_part)
        return;
    struct text others = list_other_changes(report->variants[0].scenario.deployed_shape,
                                            report->variants[1].scenario.deployed_shape);
    tree_add_text(object, "other_changes", others.data);
    text_close(&others);
}

/* "results": {"A": ..., "B": ...}, each as `sweep` has it. */
static void add_results(cJSON *object, const struct compare_report *report)
{
    cJSON *all = cJSON_AddObjectToObject(object, "results");
    for (uint32_t side = 0; side < report->runs->side_count; side++) {
        cJSON *holder = cJSON_CreateObject();
        tree_add_results(holder, &report->runs->sides[side].results);
        cJSON_AddItemToObject(all, side_id(report, side).text,
                              cJSON_DetachItemFromObjectCaseSensitive(holder, "results"));
        cJSON_Delete(holder);
    }
}

cJSON *compare_tree(const struct compare_report *report)
{
    const struct runs *runs = report->runs;
    struct text seeds = {0};
    cJSON *object = cJSON_CreateObject();
    cJSON_AddStringToObject(object, "schema", "raftsim-compare/1");
    cJSON_AddStringToObject(object, "scenario", report->variants[0].scenario.given_name);
    add_verdict(object, report);
    cJSON_AddItemToObject(object, "failures", tree_of_failures(report));
    add_results(object, report);
    tree_add_number(object, "tolerance", report_comparison(report, 1, 0)->tolerance.share);
    text_add(&seeds, "%" PRIu64 "..%" PRIu64, runs->first, runs->last);
    cJSON_AddStringToObject(object, "seeds", text_of(&seeds));
    tree_add_count(object, "done", runs->done);
    cJSON_AddBoolToObject(object, "complete", runs->done > runs->last - runs->first);
    if (report->variants[0].scenario.until_failover)
        cJSON_AddStringToObject(object, "until", "failover");
    cJSON *sides = cJSON_AddArrayToObject(object, "sides");
    for (uint32_t i = 0; i < runs->side_count; i++)
        cJSON_AddItemToArray(sides, tree_of_side(report, i));
    cJSON *comparisons = cJSON_AddArrayToObject(object, "comparisons");
    for (uint32_t side = 1; side < runs->side_count; side++)
        for (uint32_t i = 0; i < report->metric_count; i++)
            cJSON_AddItemToArray(comparisons,
                                 tree_of_comparison(report, report_comparison(report, side, i)));
    text_close(&seeds);
    return object;
}
