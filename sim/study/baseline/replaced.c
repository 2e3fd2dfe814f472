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

static bool has_metric(const struct baseline *baseline, const char *metric)
{
    for (uint32_t i = 0; i < baseline->kept_count; i++)
        if (strcmp(baseline->kept[i], metric) == 0)
            return is_judged(baseline, metric);
    return false;
}

/* Lists the metrics of both files, the new one's first: either those that the files define alike,
 * or the others. */
static struct strs metrics_of(const struct baseline_replacement *replacement, bool alike)
{
    const struct baseline *const files[] = {replacement->now, replacement->old};
    bool may_differ = files[0]->has_old_figures != files[1]->has_old_figures;
    struct strs names = {0};
    for (size_t file = 0; file < countof(files); file++)
        for (uint32_t i = 0; i < files[file]->kept_count; i++) {
            const char *name = files[file]->kept[i];
            bool differs =
                may_differ && metric_was_redefined(name) && has_metric(files[!file], name);
            if (is_judged(files[file], name) && differs != alike)
                strs_add_once(&names, name);
        }
    return names;
}

static double figure_of(const struct baseline *file, const char *metric, enum figure_id figure)
{
    return has_metric(file, metric) ? baseline_figure(file, metric, figure) : (double)NAN;
}

static const char *seeds_text(const struct baseline *file)
{
    return str("%" PRIu64 "..%" PRIu64, file->first, file->last);
}

static bool has_harm_changed(const struct baseline_replacement *replacement, uint32_t row)
{
    const struct baseline *old = replacement->old, *now = replacement->now;
    return baseline_runs_with(old, row) * baseline_seeds(now) !=
           baseline_runs_with(now, row) * baseline_seeds(old);
}

static const char *figure_text(const struct baseline *file, const char *metric,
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
    bool is_new = !has_metric(replacement->old, metric);
    bool is_gone = !has_metric(replacement->now, metric);
    struct strs parts = {0};
    for (enum figure_id figure = 0; figure < FIGURES; figure++) {
        const char *a = figure_text(replacement->old, metric, figure);
        const char *b = figure_text(replacement->now, metric, figure);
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
    const struct baseline *old = replacement->old, *now = replacement->now;
    const struct strs metrics = metrics_of(replacement, true);
    struct strs results = {0};
    for (size_t i = 0; i < metrics.count; i++)
        strs_add(&results, metric_change_text(replacement, metrics.items[i]));
    for (uint32_t row = 0; row < HARM_ROWS; row++)
        strs_add(&results,
                 IF(has_harm_changed(replacement, row), "%s: %s → %s of %s%s",
                    row == HARM_data_lost ? "acknowledged data destroyed or offline"
                                          : harm_row_title(row),
                    old->unknown_outcomes >> row & 1
                        ? "not recorded"
                        : str("%s of %s", str_count(baseline_runs_with(old, row)),
                              str_counted(baseline_seeds(old), "run")),
                    str_count(baseline_runs_with(now, row)), str_count(baseline_seeds(now)),
                    IF((old->redefined_outcomes ^ now->redefined_outcomes) >> row & 1,
                       " (its definition changed)")));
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
    const struct baseline *old = replacement->old, *now = replacement->now;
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
                                   KEY_OR_NULL(!(old->unknown_outcomes >> row & 1), "saved",
                                               baseline_runs_with(old, row)),
                                   KEY("now", baseline_runs_with(now, row))));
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

static void write_stored_changes(const struct stored_baseline *old,
                                 const struct stored_baseline *now, struct strs shown,
                                 struct doc *doc)
{
    struct baseline_replacement replacement = {&old->file, .now = &now->file};
    const struct strs edits = old->has_scenario && now->has_scenario
                                  ? baseline_edits_for_review(&old->scenario, &now->scenario)
                                  : (struct strs){0};
    for (size_t i = 0; i < edits.count; i++)
        if (!strs_contain(shown, edits.items[i]))
            strs_add(&replacement.edits, edits.items[i]);
    strs_add(&replacement.edits,
             IF(strcmp(old->file.program, now->file.program) != 0, "raftsim: %s → %s",
                str_escaped(old->file.program), str_escaped(now->file.program)));
    baseline_write_replacement(&replacement, doc);
}

void baseline_write_file_changes(const char *old_path, const char *path, const struct scenario *now,
                                 struct strs shown, struct doc *doc)
{
    struct stored_baseline before, after;
    stored_baseline_open(&before, old_path, now);
    stored_baseline_open(&after, path, now);
    const char *note = IF(!before.has_scenario || !after.has_scenario,
                          "one of the files stores no scenario that raftsim can read, so their "
                          "settings and faults are not compared");
    if (before.is_read && after.is_read)
        write_stored_changes(&before, &after, shown, doc);
    else
        note = str("raftsim cannot read the %s file, so the results are not compared",
                   after.is_read ? "old" : "new");
    DOC_SAY(doc, note, .label = "    note", .indent = 12);
    stored_baseline_close(&before);
    stored_baseline_close(&after);
}
