#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/analysis/baseline/baseline.h"
#include "sim/base/json.h"

enum { SAVED_VALUES, NOW, SAVED_AGAIN };

bool baseline_exists(const char *scenario)
{
    char *path = baseline_path(scenario);
    bool exists = access(path, F_OK) == 0;
    free(path);
    return exists;
}

/* ---- the saved scenario ---- */

/* The first key of what is done to the cluster that differs, or NULL. Runs that differ in it cannot
 * tell whether the cluster became worse. */
static const char *other_experiment(const struct scenario *saved, const struct scenario *now)
{
    static const char *const keys[] = {"duration", "clients", "timeline", "chaos", "until"};
    const char *differs = NULL;
    struct error ignored;
    struct json trees[2];
    bool read[2] = {json_open(&trees[0], "", saved->text, strlen(saved->text), &ignored),
                    json_open(&trees[1], "", now->text, strlen(now->text), &ignored)};
    must(read[0] && read[1]);
    for (size_t i = 0; i < countof(keys) && !differs; i++) {
        const cJSON *a = json_member(trees[0].root, keys[i]);
        const cJSON *b = json_member(trees[1].root, keys[i]);
        char *old = a ? json_text(a) : NULL, *new = b ? json_text(b) : NULL;
        if (!old != !new || (old && strcmp(old, new) != 0))
            differs = keys[i];
        free(old);
        free(new);
    }
    json_close(&trees[0]);
    json_close(&trees[1]);
    return differs;
}

/* Reads the scenario again without the keys that only say how harms are judged. */
static bool drop_judging_keys(struct scenario *scenario, const char *file, struct error *error)
{
    struct json json;
    bool read = json_open(&json, "", scenario->text, strlen(scenario->text), error);
    must(read);
    cJSON_DeleteItemFromObjectCaseSensitive(json.root, STRICT_KEY);
    cJSON_DeleteItemFromObjectCaseSensitive(json.root, "expected_harms");
    char *text = json_text(json.root);
    json_close(&json);
    scenario_close(scenario);
    read = variant_read(scenario, file, text, NULL, error);
    free(text);
    return read;
}

/* Raftsim 0.2.0 kept only the digest of the scenario: its text is known if the file has not
 * changed since, whatever --set changes now. */
static bool read_saved(struct baseline_check *check, struct error *error)
{
    const struct baseline *baseline = &check->baseline;
    const struct scenario *now = check->now;
    const char *file = now->file;
    bool same = baseline->plan == now->digest;
    if (!variant_read(&check->saved, file, same ? now->text : baseline->text, NULL, error) ||
        (!baseline->text && check->saved.digest != baseline->plan &&
         !drop_judging_keys(&check->saved, file, error)))
        return refuse(error, "%s: this raftsim cannot read the saved scenario; save it again",
                      check->path);
    if (check->saved.digest != baseline->plan)
        return refuse(error, "%s: saved for another version of %s; save it again", check->path,
                      file);
    const char *other = other_experiment(&check->saved, now);
    return !other ||
           refuse(error, "%s: saved with another \"%s\" than %s has now%s; save it again",
                  check->path, other, file, check->settings->count ? " with these flags" : "");
}

bool baseline_check_open(struct baseline_check *check, struct error *error)
{
    const struct baseline *baseline = &check->baseline;
    check->path = baseline_path(check->now->file);
    if (!baseline_open(&check->baseline, check->path, error))
        return false;
    if (check->is_fresh &&
        check->fresh_last - check->fresh_first != baseline->last - baseline->first)
        return refuse(error, "--seeds: expected as many as were saved, %s",
                      short_count(baseline->last - baseline->first + 1).text);
    bool runs_saved = check->is_fresh || baseline->plan != check->now->digest;
    if (runs_saved && !read_saved(check, error))
        return false;
    check->runs = allocate(1, sizeof *check->runs);
    runs_open(check->runs, baseline->first, baseline->last);
    runs_add_side(check->runs, NULL);
    runs_add_side(check->runs, check->now);
    if (runs_saved) {
        runs_add_side(check->runs, &check->saved);
        check->runs->yardstick = &check->saved;
    }
    if (check->is_fresh)
        check->runs->sides[NOW].shift = check->fresh_first - baseline->first;
    baseline_ask(baseline, check->runs, check->metrics);
    for (uint32_t i = 0; i < baseline->gated_count; i++)
        runs_note_compared(check->runs, check->metrics[i]);
    return baseline_read(baseline, check->path, check->runs, error);
}

void baseline_check_close(struct baseline_check *check)
{
    if (check->runs)
        runs_close(check->runs);
    free(check->runs);
    differences_close(&check->judgement.unexercised);
    baseline_close(&check->baseline);
    scenario_close(&check->saved);
    free(check->path);
    *check = (struct baseline_check){0};
}

/* ---- what came of it ---- */

static bool same_value(double a, double b)
{
    return a == b || (isnan(a) && isnan(b));
}

static bool same_values(const struct baseline_check *check, uint32_t side)
{
    const struct runs *runs = check->runs;
    for (uint32_t metric = 0; metric < check->baseline.kept_count; metric++)
        for (uint64_t seed = runs->first; seed <= runs->last; seed++) {
            uint32_t rows = runs_rows(runs, SAVED_VALUES, metric, seed);
            if (rows != runs_rows(runs, side, metric, seed))
                return false;
            for (uint32_t row = 0; row < rows; row++)
                if (!same_value(runs_value(runs, SAVED_VALUES, metric, seed, row),
                                runs_value(runs, side, metric, seed, row)))
                    return false;
        }
    return true;
}

static bool same_harms(const struct runs *runs, uint32_t side)
{
    const struct side *saved = &runs->sides[SAVED_VALUES];
    for (uint64_t job = 0; job <= runs->last - runs->first; job++) {
        const struct run_account *then = &saved->facts[job].account;
        const struct run_account *now = &runs->sides[side].facts[job].account;
        uint32_t rows = (then->harms ^ now->harms) | (uint32_t)(!then->missed != !now->missed)
                                                         << ROW_MISSED;
        if (rows & ~saved->lacks)
            return false;
    }
    return true;
}

/* Does the saved scenario still behave as it did? Another version of raftsim may measure the same
 * runs otherwise, or hash runs otherwise that measure the same. Its harms must stay in any case:
 * records can be lost under the same hash. */
static bool same_model(const struct baseline_check *check, uint32_t side)
{
    return same_harms(check->runs, side) &&
           (check->runs->sides[side].hash == check->baseline.trace_hash ||
            same_values(check, side));
}

/* Up to 0.3.0 a baseline kept the name of a file of samples, not the samples. */
static bool names_samples(const struct baseline *baseline)
{
    return baseline->text && strstr(baseline->text, "{\"empirical\":\"");
}

/* Why a check that found nothing worse still does not pass; NULL: it does. */
static const char *doubt_of(struct baseline_check *check)
{
    const struct harm_comparison *harms = &check->judgement.harms;
    if (harms->verdict == WORTH_UNSURE)
        return harms->rows[harms_leading_row(harms)].unseen
                   ? "cannot tell: the saved runs stop too early to compare with"
                   : "cannot tell: too few runs have the new harm; save more seeds";
    if (check->runs->side_count <= SAVED_AGAIN)
        return NULL;
    const struct harm_change *undecided = &harms->undecided;
    if (undecided->worth == WORTH_UNSURE || undecided->against[1] == check->runs->done)
        return "more runs are undecided than in the baseline";
    check->judgement.unexercised = unexercised_find(check->runs, SAVED_AGAIN, NOW);
    return check->judgement.unexercised.count ? "a changed setting is not judged" : NULL;
}

void baseline_check_judge(struct baseline_check *check, double tolerance)
{
    const struct runs *runs = check->runs;
    uint32_t before = runs->side_count > SAVED_AGAIN ? SAVED_AGAIN : SAVED_VALUES;
    for (uint32_t side = NOW; side < runs->side_count; side++)
        baseline_round(check->runs, side);
    bool same = same_model(check, before == SAVED_AGAIN ? SAVED_AGAIN : NOW);
    check->judgement = (struct judgement){.same_runs = before == SAVED_AGAIN
                                                           ? runs_are_identical(runs, before, NOW)
                                                           : same && runs->sides[before].hash ==
                                                                         runs->sides[NOW].hash};
    /* Where the scenario and its runs are as they were, only this version's measures can differ. */
    baseline_compare(check, same && before == SAVED_VALUES ? NOW : before, tolerance);
    check->verdict = runs_verdict(runs, NOW);
    if (check->verdict != VERDICT_PASS)
        return;
    check->model_changed = !same;
    if (!same)
        check->why = names_samples(&check->baseline)
                         ? "the model or a file of samples changed; save again"
                         : "the model changed; save again";
    else if (check->judgement.worse_count > 0)
        check->verdict = VERDICT_EXPECTATION;
    else
        check->why = doubt_of(check);
    if (check->why)
        check->verdict = VERDICT_UNDECIDED;
}

/* ---- in words ---- */

static void add_share(struct text *text, const struct alarm *alarm)
{
    if (isinf(alarm->share) || isinf(alarm->bounds.high))
        text_add(text, "%s -> %s", short_number(alarm->a, 1).text, short_number(alarm->b, 1).text);
    else if (!alarm->statistic)
        text_add(text, "%.2f %% -> %.2f %%", 100 * alarm->a, 100 * alarm->b);
    else
        text_add(text, "%+.1f %% [%.1f, %.1f], %s -> %s", 100 * alarm->share,
                 floor(1000 * alarm->bounds.low) / 10, ceil(1000 * alarm->bounds.high) / 10,
                 short_number(alarm->a, 1).text, short_number(alarm->b, 1).text);
}

/* The changes of one worth: harms first, the gravest first. SAME: the harms that remain. */
static void write_changes(const struct judgement *judgement, enum worth worth, struct doc *doc)
{
    const struct harm_comparison *harms = &judgement->harms;
    char label[16];
    snprintf(label, sizeof label, "    %s", worth == WORTH_SAME ? "harm" : worth_name(worth));
    for (uint32_t row = 0; row < HARM_ROWS; row++) {
        const struct harm_change *change = &harms->rows[row];
        if (change->worth != worth || (worth == WORTH_SAME && !change->runs[1]))
            continue;
        struct text *text = doc_paragraph(doc, label, 12);
        harm_change_text(harms, row, "in the baseline", text);
        if (change->runs[1] || change->against[1])
            text_add(text, "; see seed %" PRIu64, change->seed);
    }
    for (uint32_t i = 0; i < judgement->alarm_count; i++) {
        const struct alarm *alarm = &judgement->alarms[i];
        if (alarm->of_harm || worth != (alarm->neutral ? WORTH_DIFFERS
                                        : alarm->worse ? WORTH_WORSE
                                                       : WORTH_BETTER))
            continue;
        struct text *text = doc_text(doc);
        text_add(text, "%-11s %s %s ", label, alarm->metric,
                 alarm->statistic ? alarm->statistic : "");
        add_share(text, alarm);
        text_add(text, ", %s pairs\n", short_count(alarm->pairs).text);
    }
}

static void write_lacks(const struct baseline_check *check, struct doc *doc)
{
    uint32_t lacks = check->runs->sides[SAVED_VALUES].lacks;
    if (!lacks)
        return;
    struct text *text = doc_paragraph(doc, "    note", 12);
    text_add(text, "the baseline lacks ");
    if (check->baseline.row_count == 0)
        text_add(text, "the harms and missed expectations of its runs");
    for (const char *gap = ""; check->baseline.row_count && lacks; lacks &= lacks - 1, gap = ", ")
        text_add(text, "%s%s", gap, harm_row_name((uint32_t)__builtin_ctz(lacks)));
    text_add(text, check->model_changed ? ", and this raftsim cannot repeat those runs"
                                        : "; the saved scenario was run again to get them");
}

void baseline_write_changes(const struct baseline_check *check, struct doc *doc)
{
    static const enum worth order[] = {WORTH_WORSE, WORTH_UNSURE, WORTH_SAME, WORTH_BETTER,
                                       WORTH_DIFFERS};
    const struct judgement *judgement = &check->judgement;
    if (check->model_changed && judgement->alarm_count > 0)
        doc_print(doc,
                  check->runs->side_count > SAVED_AGAIN
                      ? "    the saved scenario against this one, both in this raftsim:\n"
                      : "    the same scenario in the raftsim that saved it, against this one:\n");
    unexercised_text(&judgement->unexercised, doc_paragraph(doc, "    unsure", 12));
    for (size_t i = 0; i < countof(order); i++)
        write_changes(judgement, order[i], doc);
    write_lacks(check, doc);
}
