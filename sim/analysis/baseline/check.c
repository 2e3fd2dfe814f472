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

/* Raftsim 0.2.0 kept only the digest of the scenario: its text is known if the file has not
 * changed since, whatever --set changes now. */
static bool read_saved(struct baseline_check *check, struct error *error)
{
    const struct baseline *baseline = &check->baseline;
    const struct scenario *now = check->now;
    const char *file = now->file;
    bool same = baseline->plan == now->digest;
    if (!variant_read(&check->saved, file, same ? now->text : baseline->text, NULL, error))
        return refuse(error, "%s: this raftsim cannot read the saved scenario; save it again",
                      check->path);
    if (check->saved.digest != baseline->plan)
        return refuse(error, "%s: saved for another version of %s; save it again", check->path,
                      file);
    if (same || check->settings->count > 0)
        return true;
    const char *other = other_experiment(&check->saved, now);
    return !other || refuse(error, "%s: saved with another \"%s\" than %s has now; save it again",
                            check->path, other, file);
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
    if (runs_saved)
        runs_add_side(check->runs, &check->saved);
    if (check->is_fresh)
        check->runs->sides[NOW].shift = check->fresh_first - baseline->first;
    baseline_ask(baseline, check->runs, check->metrics);
    return baseline_read(baseline, check->path, check->runs, error);
}

void baseline_check_close(struct baseline_check *check)
{
    if (check->runs)
        runs_close(check->runs);
    free(check->runs);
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

/* Does the saved scenario still behave as it did? Another version of raftsim may measure the same
 * runs otherwise, or hash runs otherwise that measure the same. */
static bool same_model(const struct baseline_check *check, uint32_t side)
{
    return check->runs->sides[side].hash == check->baseline.trace_hash || same_values(check, side);
}

/* Up to 0.3.0 a baseline kept the name of a file of samples, not the samples. */
static bool names_samples(const struct baseline *baseline)
{
    return baseline->text && strstr(baseline->text, "{\"empirical\":\"");
}

void baseline_check_judge(struct baseline_check *check, double tolerance)
{
    const struct runs *runs = check->runs;
    uint32_t before = runs->side_count > SAVED_AGAIN ? SAVED_AGAIN : SAVED_VALUES;
    for (uint32_t side = NOW; side < runs->side_count; side++)
        baseline_round(check->runs, side);
    bool same = same_model(check, before == SAVED_AGAIN ? SAVED_AGAIN : NOW);
    check->judgement =
        (struct judgement){.same_runs = runs->sides[before].hash == runs->sides[NOW].hash};
    /* Where the scenario and its runs are as they were, only this version's measures can differ. */
    baseline_compare(check, same && before == SAVED_VALUES ? NOW : before, tolerance);
    check->verdict = runs_verdict(runs, NOW);
    if (check->verdict != VERDICT_PASS)
        return;
    if (!same) {
        check->verdict = VERDICT_UNDECIDED;
        check->why = names_samples(&check->baseline)
                         ? "the model or a file of samples changed; save again"
                         : "the model changed; save again";
    } else if (check->judgement.worse_count > 0) {
        check->verdict = VERDICT_EXPECTATION;
    }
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

void baseline_write_changes(const struct baseline_check *check, struct doc *doc)
{
    const struct judgement *judgement = &check->judgement;
    if (check->verdict == VERDICT_UNDECIDED && judgement->alarm_count > 0)
        doc_print(doc,
                  check->runs->side_count > SAVED_AGAIN
                      ? "    the saved scenario against this one, both in this raftsim:\n"
                      : "    the same scenario in the raftsim that saved it, against this one:\n");
    for (uint32_t i = 0; i < judgement->alarm_count; i++) {
        const struct alarm *alarm = &judgement->alarms[i];
        struct text *text = doc_text(doc);
        text_add(text, "    %s  %s %s ", alarm->worse ? "worse " : "better", alarm->metric,
                 alarm->statistic ? alarm->statistic : "");
        add_share(text, alarm);
        text_add(text, ", %s pairs\n", short_count(alarm->pairs).text);
    }
}
