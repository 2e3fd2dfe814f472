#include "sim/analysis/change/exercise.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/interrupt.h"
#include "sim/base/json.h"
#include "sim/observe/measure/metric.h"

/* ---- the runs with one setting undone ---- */

struct trial {
    const struct runs *runs;
    const struct side *side;
    const struct scenario *undone;
    bool differs;
};

static void work(void *context, struct run **worlds, uint64_t job, struct bytes *result)
{
    const struct trial *trial = context;
    const struct run_options options = {.yardstick = trial->runs->yardstick,
                                        .stops_at_duration = true};
    run_execute(worlds[0], trial->undone, trial->runs->first + trial->side->shift + job, &options);
    uint64_t print = run_fingerprint(worlds[0], &trial->side->columns);
    bytes_add(result, &print, sizeof print);
}

static bool take(void *context, uint64_t job, const struct bytes *result)
{
    struct trial *trial = context;
    uint64_t print = 0;
    memcpy(&print, result->data, sizeof print);
    trial->differs = print != trial->side->facts[job].fingerprint;
    return !trial->differs;
}

/* It stops at the first seed that differs, so a setting that matters costs little. */
static bool any_run_differs(const struct runs *runs, uint32_t side, const struct scenario *undone)
{
    struct trial trial = {runs, &runs->sides[side], undone, false};
    batch_run_in_order(&(struct job_batch){"seeds with one setting undone", runs->done, runs->jobs,
                                           &trial, .work = work, .take = take});
    return trial.differs || interrupt_signal();
}

/* ---- what a setting's row asks for ---- */

/* Metrics that the runs do not measure cannot show that something did not happen. */
static bool lacks_sign(const struct runs *runs, const struct side *side, const char *signs)
{
    bool measured = false;
    for (uint32_t i = 0; i < side->columns.run_count; i++) {
        if (!harm_lists(signs, side->columns.run[i].name))
            continue;
        if (side->largest[i] > 0)
            return false;
        measured = true;
    }
    for (uint32_t i = 0; i < runs->metric_count; i++)
        if (runs->metrics[i].compared && harm_lists(signs, runs->metrics[i].name))
            return false;
    return measured;
}

static bool is_unexercised(const struct runs *runs, uint32_t before, uint32_t after,
                           const struct key_difference *difference)
{
    const struct scenario *changed = runs->sides[after].plan;
    const struct exercise *exercise = difference->field ? difference->field->exercise : NULL;
    const char *signs = exercise ? exercise->signs : NULL;
    struct scenario undone;
    struct error ignored;
    /* Some settings cannot be undone alone, as a tick without the numbers of ticks. */
    bool valid = variant_read(&undone, changed->file, difference->undone, NULL, &ignored);
    bool unexercised = false;
    if (!valid || !scenarios_have_same_settings(&undone, changed))
        unexercised = runs_are_identical(runs, before, after) ||
                      (lacks_sign(runs, &runs->sides[before], signs) &&
                       lacks_sign(runs, &runs->sides[after], signs)) ||
                      (valid && !any_run_differs(runs, after, &undone));
    scenario_close(&undone);
    return unexercised;
}

struct differences unexercised_find(const struct runs *runs, uint32_t before, uint32_t after)
{
    const struct scenario *first = runs->sides[before].plan;
    const struct scenario *second = runs->sides[after].plan;
    bool complete = runs->done > runs->last - runs->first;
    if (!complete || scenarios_have_same_settings(first, second))
        return (struct differences){0};
    struct differences all = differences_find(first, second);
    size_t kept = 0;
    for (size_t i = 0; i < all.count; i++) {
        if (is_unexercised(runs, before, after, &all.items[i])) {
            all.items[kept++] = all.items[i];
        } else {
            free(all.items[i].path);
            free(all.items[i].undone);
        }
    }
    all.count = kept;
    return all;
}

/* ---- in words ---- */

static const char *fault_of(const struct key_difference *difference)
{
    const struct field *field = difference->field;
    return field && field->exercise ? field->exercise->fault : "different faults";
}

void unexercised_text(const struct differences *unexercised, struct text *text)
{
    const struct key_difference *items = unexercised->items;
    for (size_t i = 0; i < unexercised->count; i++) {
        bool continues = i > 0 && fault_of(&items[i - 1]) == fault_of(&items[i]);
        text_add(text, "%s", continues ? ", " : i ? " No run exercised " : "no run exercised ");
        text_escape(text, items[i].path);
        if (i + 1 == unexercised->count || fault_of(&items[i + 1]) != fault_of(&items[i]))
            text_add(text, ". To test that, the scenario needs %s.", fault_of(&items[i]));
    }
}

void unexercised_add_json(cJSON *object, const struct differences *unexercised, const char *side)
{
    cJSON *list = json_member(object, "not_judged");
    if (!list)
        list = cJSON_AddArrayToObject(object, "not_judged");
    for (size_t i = 0; i < unexercised->count; i++) {
        cJSON *one = cJSON_CreateObject();
        if (side)
            cJSON_AddStringToObject(one, "side", side);
        cJSON_AddStringToObject(one, "setting", unexercised->items[i].path);
        cJSON_AddStringToObject(one, "needs", fault_of(&unexercised->items[i]));
        cJSON_AddItemToArray(list, one);
    }
}
