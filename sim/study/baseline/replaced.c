/* Describes how a new baseline differs from the file that it replaces. The two files may have
 * different faults and seeds, so their results are listed but not judged. */
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/base/object.h"
#include "sim/stored/origin.h"
#include "sim/study/baseline/baseline.h"

_Static_assert((int)FIGURE_MEAN == CHANGE_MEAN, "a baseline shows each statistic that is judged");

/* A phase only explains a failover's time, unless the user asked to gate it. */
static bool is_judged(const struct baseline *baseline, const char *metric)
{
    const struct metric *known = metric_named(metric).metric;
    for (enum phase phase = 0; known->kind == METRIC_EPISODE && phase < PHASE_COUNT; phase++)
        if (strcmp(known->name, str("%s_ms", phase_name(phase))) == 0)
            return strcmp(metric, JOIN("", baseline_extra_metric(baseline))) == 0;
    return true;
}

static struct summary_metric summarise_metric(const struct baseline *baseline, const char *metric)
{
    struct summary_metric summary = {.name = str("%s", metric)};
    for (enum figure_id figure = 0; figure < FIGURES; figure++)
        summary.figures[figure] = baseline_figure(baseline, metric, figure);
    return summary;
}

struct baseline_summary baseline_summarise(const char *path)
{
    struct baseline baseline;
    bool is_read = baseline_open(&baseline, path, &(struct error){0});
    struct baseline_summary summary = {.is_read = is_read,
                                       .first = baseline.first,
                                       .last = baseline.last,
                                       .lacks = baseline.unknown_outcomes,
                                       .redefined_harms = baseline.redefined_outcomes,
                                       .has_old_figures = baseline.has_old_figures};
    for (uint32_t i = 0; is_read && i < baseline.kept_count; i++)
        if (is_judged(&baseline, baseline.kept[i]))
            summary.metrics[summary.metric_count++] = summarise_metric(&baseline, baseline.kept[i]);
    for (uint32_t row = 0; is_read && row < HARM_ROWS; row++)
        summary.harms[row] = baseline_runs_with(&baseline, row);
    baseline_close(&baseline);
    return summary;
}

/* ---- the differences ---- */

static const struct summary_metric *find_metric(const struct baseline_summary *summary,
                                                const char *name)
{
    for (uint32_t i = 0; i < summary->metric_count; i++)
        if (strcmp(summary->metrics[i].name, name) == 0)
            return &summary->metrics[i];
    return NULL;
}

/* Lists the metrics of both files, the new one's first: either those that the files define alike,
 * or the others. */
static struct strs metrics_of(const struct baseline_replacement *replacement, bool alike)
{
    const struct baseline_summary *const files[] = {&replacement->now, &replacement->old};
    bool may_differ = files[0]->has_old_figures != files[1]->has_old_figures;
    struct strs names = {0};
    for (size_t file = 0; file < countof(files); file++)
        for (uint32_t i = 0; i < files[file]->metric_count; i++) {
            const char *name = files[file]->metrics[i].name;
            bool differs =
                may_differ && metric_was_redefined(name) && find_metric(files[!file], name);
            if (differs != alike)
                strs_add_once(&names, name);
        }
    return names;
}

static double figure_of(const struct baseline_summary *file, const char *metric,
                        enum figure_id figure)
{
    const struct summary_metric *found = find_metric(file, metric);
    return found ? found->figures[figure] : (double)NAN;
}

static uint64_t seed_count(const struct baseline_summary *summary)
{
    return summary->last - summary->first + 1;
}

static const char *seeds_text(const struct baseline_summary *summary)
{
    return str("%" PRIu64 "..%" PRIu64, summary->first, summary->last);
}

static bool has_harm_changed(const struct baseline_replacement *replacement, uint32_t row)
{
    const struct baseline_summary *old = &replacement->old, *now = &replacement->now;
    return old->harms[row] * seed_count(now) != now->harms[row] * seed_count(old);
}

static bool is_harm_redefined(const struct baseline_replacement *replacement, uint32_t row)
{
    return (replacement->old.redefined_harms ^ replacement->now.redefined_harms) >> row & 1;
}

static const char *figure_text(const struct baseline_summary *file, const char *metric,
                               enum figure_id figure)
{
    double value = figure_of(file, metric, figure);
    if (!isfinite(value))
        return isnan(value) ? "no value" : "never ended";
    return metric_named(metric).metric->unit == UNIT_MS ? str_span_ms(value) : str_number(value, 3);
}

/* Returns the figures that differ as they are printed, or "". */
static const char *metric_change_text(const struct baseline_replacement *replacement,
                                      const char *metric)
{
    bool is_new = !find_metric(&replacement->old, metric);
    bool is_gone = !find_metric(&replacement->now, metric);
    struct strs parts = {0};
    for (enum figure_id figure = 0; figure < FIGURES; figure++) {
        const char *a = figure_text(&replacement->old, metric, figure);
        const char *b = figure_text(&replacement->now, metric, figure);
        strs_add(&parts, IF(strcmp(a, b) != 0, "%s: %s", figure_name(figure),
                            JOIN(" → ", is_new ? "" : a, is_gone ? "" : b)));
    }
    return IF(parts.count, "%s %s%s", metric, strs_join(parts, "; "),
              IF(is_new || is_gone, " (only the %s file has it)", is_new ? "new" : "old"));
}

void baseline_write_edits(struct strs edits, struct doc *doc)
{
    for (size_t i = 0; i < edits.count; i++)
        DOC_SAY(doc, edits.items[i], .label = "    change", .indent = 12);
}

void baseline_write_replacement(const struct baseline_replacement *replacement, struct doc *doc)
{
    const struct baseline_summary *old = &replacement->old, *now = &replacement->now;
    if (!old->is_read || !now->is_read)
        return;
    const struct strs metrics = metrics_of(replacement, true);
    struct strs results = {0};
    for (size_t i = 0; i < metrics.count; i++)
        strs_add(&results, metric_change_text(replacement, metrics.items[i]));
    for (uint32_t row = 0; row < HARM_ROWS; row++)
        strs_add(&results,
                 IF(has_harm_changed(replacement, row), "%s: %s → %s of %s%s",
                    row == HARM_data_lost ? "acknowledged data destroyed or offline"
                                          : harm_row_title(row),
                    old->lacks >> row & 1 ? "not recorded"
                                          : str("%s of %s", str_count(old->harms[row]),
                                                str_counted(seed_count(old), "run")),
                    str_count(now->harms[row]), str_count(seed_count(now)),
                    IF(is_harm_redefined(replacement, row), " (its definition changed)")));
    const struct strs redefined = metrics_of(replacement, false);
    doc_print(doc, "    Compared with the baseline that it replaces:\n");
    baseline_write_edits(replacement->edits, doc);
    if (old->first != now->first || old->last != now->last)
        doc_print(doc, "    change  seeds: %s → %s\n", seeds_text(old), seeds_text(now));
    if (!results.count)
        strs_add(&results, "no figure or harm changed by more than rounding");
    strs_add(&results, IF(redefined.count, "not compared, because the definition changed: %s",
                          strs_join(redefined, ", ")));
    for (size_t i = 0; i < results.count; i++)
        DOC_SAY(doc, results.items[i], .label = "    result", .indent = 12);
}

cJSON *baseline_replacement_to_json(const struct baseline_replacement *replacement)
{
    const struct baseline_summary *old = &replacement->old, *now = &replacement->now;
    if (!old->is_read || !now->is_read)
        return cJSON_CreateNull();
    const struct strs metrics = metrics_of(replacement, true);
    cJSON *results = cJSON_CreateArray(), *harms = cJSON_CreateArray();
    for (size_t i = 0; i < metrics.count; i++)
        for (enum figure_id figure = 0; figure < FIGURES; figure++) {
            const char *metric = metrics.items[i];
            double a = figure_of(old, metric, figure), b = figure_of(now, metric, figure);
            if (a != b && !(isnan(a) && isnan(b)))
                ADD_ITEM(results,
                         OBJECT(KEY("metric", metric), KEY("statistic", figure_name(figure)),
                                KEY("saved", a), KEY("now", b)));
        }
    for (uint32_t row = 0; row < HARM_ROWS; row++)
        if (has_harm_changed(replacement, row))
            ADD_ITEM(harms, OBJECT(KEY("harm", harm_row_name(row)),
                                   KEY_OR_NULL(!(old->lacks >> row & 1), "saved", old->harms[row]),
                                   KEY("now", now->harms[row])));
    return OBJECT(KEY("seeds", seeds_text(old)), KEY("edits", replacement->edits),
                  KEY("results", results), KEY("harms", harms));
}

/* ---- two versions of a file ---- */

struct strs baseline_edits_for_review(const struct scenario *old, const struct scenario *now)
{
    struct strs edits = baseline_edits_between(old, now, &(struct settings){0});
    strs_add(&edits, IF(old->strict != now->strict, STRICT_KEY ": %s",
                        now->strict ? "false → true" : "true → false"));
    /* As a baseline check names them, without advice that only `compare` can follow. */
    cJSON *guards = guards_to_record(old);
    const struct strs risks = list_risks(find_risks_since_baseline(old, guards, true, now));
    cJSON_Delete(guards);
    for (size_t i = 0; i < risks.count; i++)
        strs_add(&edits, risks.items[i]);
    return edits;
}

/* Returns the version of raftsim that saved the file. */
static const char *saved_by(const char *path)
{
    struct baseline baseline;
    struct error ignored;
    const char *version =
        baseline_open(&baseline, path, &ignored) ? str_escaped(baseline.program) : "";
    baseline_close(&baseline);
    return version;
}

static struct strs without_items(struct strs list, struct strs unwanted)
{
    struct strs rest = {0};
    for (size_t i = 0; i < list.count; i++) {
        size_t at = 0;
        while (at < unwanted.count && strcmp(unwanted.items[at], list.items[i]) != 0)
            at++;
        if (at == unwanted.count)
            strs_add(&rest, list.items[i]);
    }
    return rest;
}

static void write_note(const char *words, struct doc *doc)
{
    DOC_SAY(doc, words, .label = "    note", .indent = 12);
}

void baseline_write_file_changes(const char *old_path, const char *path, const struct scenario *now,
                                 struct strs shown, struct doc *doc)
{
    struct baseline_replacement replacement = {.old = baseline_summarise(old_path),
                                               .now = baseline_summarise(path)};
    if (!replacement.old.is_read || !replacement.now.is_read) {
        write_note(str("raftsim cannot read the %s file, so the results are not compared",
                       replacement.now.is_read ? "old" : "new"),
                   doc);
        return;
    }
    struct scenario before = {0}, after = {0};
    bool has_scenarios = baseline_read_stored_scenario(&before, old_path, now) &&
                         baseline_read_stored_scenario(&after, path, now);
    if (has_scenarios)
        replacement.edits = without_items(baseline_edits_for_review(&before, &after), shown);
    const char *old_version = saved_by(old_path), *version = saved_by(path);
    strs_add(&replacement.edits,
             IF(strcmp(old_version, version) != 0, "raftsim: %s → %s", old_version, version));
    baseline_write_replacement(&replacement, doc);
    write_note(IF(!has_scenarios, "one of the files stores no scenario that raftsim can read, so "
                                  "their settings and faults are not compared"),
               doc);
    scenario_close(&before);
    scenario_close(&after);
}
