#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/analysis/baseline/baseline.h"
#include "sim/analysis/batch/shorter.h"
#include "sim/base/json.h"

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
    text_close(&check->veto);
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
    if (check->judgement.look_worse)
        return "cannot tell: far worse, but in too few runs; save more seeds";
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
    if (before == SAVED_AGAIN)
        shorter_is_vetoed(&check->saved, check->now, &check->veto);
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

void baseline_veto_text(const struct baseline_check *check, struct text *text)
{
    if (check->veto.count)
        text_add(text, "A shorter timeout is not advised. %s", text_of(&check->veto));
}
