#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/analysis/tune/report.h"
#include "sim/scenario/system_settings.h"
#include "sim/show/json/tree.h"
#include "sim/show/light.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/system.h"

static void add_bounds(cJSON *object, struct confidence bounds)
{
    tree_add_number(object, "low", bounds.low);
    tree_add_number(object, "high", bounds.high);
}

static void add_estimate(cJSON *object, const char *name, const struct estimate *estimate)
{
    cJSON *one = cJSON_AddObjectToObject(object, name);
    tree_add_value(one, "at", estimate->at);
    tree_add_value(one, "low", (struct value){estimate->bounded, estimate->low});
    tree_add_value(one, "high",
                   (struct value){estimate->bounded && isfinite(estimate->high), estimate->high});
}

/* Options as a scenario's "raft" takes them. */
static void add_options(cJSON *object, const struct raft_options *timers)
{
    struct option_text options[TIMER_OPTIONS_MAX];
    uint32_t count = timer_options(timers, options);
    cJSON *raft = cJSON_AddObjectToObject(object, "raft");
    for (uint32_t i = 0; i < count; i++)
        cJSON_AddItemToObject(raft, options[i].key, cJSON_Parse(options[i].value.text));
}

/* What the ordinary runs had. */
static void add_unplanned(cJSON *object, const struct needless *needless)
{
    cJSON *unplanned = cJSON_AddObjectToObject(object, "unplanned");
    struct confidence bounds = hit_total_interval(&needless->seen);
    double days = needless->days;
    tree_add_count(unplanned, "count", needless->seen.hits);
    tree_add_number(unplanned, "days", days);
    tree_add_number(unplanned, "a_day", (double)needless->seen.hits / days);
    add_bounds(unplanned, (struct confidence){bounds.low / days, bounds.high / days});
    tree_add_number(unplanned, "below_a_day",
                    needless->seen.hits ? (double)NAN : count_below(0) / days);
    tree_add_number(unplanned, "calculated_a_day", needless->loss_bound);
}

void tree_add_needless(cJSON *object, const struct needless *needless)
{
    cJSON *one = cJSON_AddObjectToObject(object, "needless");
    cJSON_AddStringToObject(one, "method", needless_method_name(needless->method));
    tree_add_value(one, "per_month",
                   (struct value){needless_is_measured(needless), needless->rate * DAYS_A_MONTH});
    add_bounds(one, (struct confidence){needless->bounds.low * DAYS_A_MONTH,
                                        needless->bounds.high * DAYS_A_MONTH});
    tree_add_count(one, "tilted_runs", needless->tilted_runs);
    tree_add_count(one, "events", needless->events);
    tree_add_text(one, "cause", *needless->cause ? needless->cause : NULL);
    tree_add_text(one, "why_unknown", needless->obstacle);
}

static cJSON *tree_of_candidate(const struct tune *tune, const struct candidate *candidate)
{
    cJSON *object = cJSON_CreateObject();
    const struct raft_options *timers = &candidate->timers;
    add_options(object, timers);
    tree_add_ms(object, "timeout_ms", timers->election_min * timer_unit_ns(timers));
    tree_add_ms(object, "timeout_max_ms", timers->election_max * timer_unit_ns(timers));
    tree_add_ms(object, "heartbeat_ms", timers->heartbeat * timer_unit_ns(timers));
    cJSON_AddBoolToObject(object, "present", candidate->present);
    cJSON_AddBoolToObject(object, "recommended", candidate == &tune->candidates[tune->chosen]);
    cJSON_AddStringToObject(object, "flaw", flaw_name(candidate->flaw));
    tree_add_text(object, "veto", *candidate->veto ? candidate->veto : NULL);
    objectives_add_json(object, &candidate->objectives);
    tree_add_count(object, "checked_seeds", candidate->checked_seeds);
    tree_add_count(object, "test_seeds", candidate->test_seeds);
    if (*candidate->missed.name)
        tree_add_text(object, "misses", candidate->missed.name);
    cJSON *adds = cJSON_AddArrayToObject(object, "adds_harms");
    for (uint32_t left = candidate->adds; left; left &= left - 1)
        cJSON_AddItemToArray(adds, cJSON_CreateString(harm_at(harms_first_in_table(left))->name));
    cJSON_AddBoolToObject(object, "dominated", candidate->dominated);
    cJSON *failover = cJSON_AddObjectToObject(object, "failover_ms");
    tree_add_count(failover, "count", candidate->crashes);
    tree_add_count(failover, "unended", candidate->unended);
    add_estimate(failover, "p50", &candidate->p50);
    add_estimate(failover, "p99", &candidate->p99);
    cJSON *split = cJSON_AddObjectToObject(object, "split_votes");
    tree_add_count(split, "count", candidate->split);
    tree_add_number(split, "share", (double)candidate->split / (double)candidate->crashes);
    add_bounds(split, rate_interval((double)candidate->split, (double)candidate->crashes));
    add_unplanned(object, &candidate->needless);
    tree_add_needless(object, &candidate->needless);
    tree_add_ms(object, "stall_outlasted_ms", candidate->tolerated_pause_ns);
    return object;
}

static void add_words(cJSON *object, const char *name, struct text *words)
{
    cJSON_AddStringToObject(object, name, text_of(words));
    text_clear(words);
}

static void add_recommended(cJSON *object, const struct tune *tune)
{
    const struct candidate *chosen = &tune->candidates[tune->chosen];
    cJSON *one = cJSON_AddObjectToObject(object, "recommended");
    struct text text = {0};
    add_options(one, &chosen->timers);
    add_timer_flags(&text, &chosen->timers);
    cJSON_AddStringToObject(one, "flags", text.count ? text_of(&text) + 1 : "");
    text_clear(&text);
    text_add(&text, "%s",
             system_describe_raft_changes(tune->scenario->preset, NULL, &chosen->timers));
    tree_add_text(one, "own_names", text.count ? text_of(&text) : NULL);
    text_close(&text);
}

uint32_t tune_harms(const struct tune *tune)
{
    uint32_t harms = 0;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        harms |= tune->harms[id].runs[1] ? 1U << id : 0;
    return harms;
}

static void add_harms(cJSON *object, const struct tune *tune)
{
    uint32_t harms = tune_harms(tune);
    cJSON_AddStringToObject(object, "light", light_name(tune_light(tune)));
    cJSON *list = cJSON_AddArrayToObject(object, "harms");
    while (harms) {
        enum harm_id id = harms_pop_most_serious(&harms, tune->outweighed);
        const struct harm_change *harm = &tune->harms[id];
        cJSON *one = tree_of_harm(id, !harm->unexpected);
        tree_add_count(one, "runs", harm->runs[1]);
        tree_add_count(one, "of", tune->whole_runs);
        tree_add_count(one, "seed", harm->seed);
        cJSON_AddItemToArray(list, one);
    }
}

cJSON *tune_tree(const struct tune_report *report)
{
    const struct tune *tune = report->tune;
    const struct candidate *chosen = &tune->candidates[tune->chosen];
    struct text text = {0};
    cJSON *object = cJSON_CreateObject();
    cJSON_AddStringToObject(object, "schema", "raftsim-tune/1");
    struct judgement judgement = tune_judgement(tune);
    judgement_add_json(&judgement, object);
    judgement_close(&judgement);
    cJSON_AddStringToObject(object, "scenario", tune->scenario->given_name);
    text_add(&text, "%" PRIu64 "..%" PRIu64, tune->first, tune->last);
    add_words(object, "seeds", &text);
    cJSON_AddStringToObject(object, "verdict",
                            tune->broken                     ? "missed"
                            : chosen->flaw == FLAW_UNDECIDED ? "undecided"
                            : chosen->flaw != FLAW_NONE      ? "missed"
                            : chosen->present                ? "keep"
                                                             : "change");
    objectives_add_json(object, &chosen->objectives);
    add_conflict(tune, &text);
    if (text.count)
        add_words(object, "conflict", &text);
    add_harms(object, tune);
    notes_add_json(object, tune->scenario);
    cJSON_AddBoolToObject(object, "placeholder_delays", tune->placeholders);
    tree_add_number(object, "allowed_a_day", tune->demands.a_day);
    tree_add_ms(object, "stall_ms", tune->demands.stall_ns);
    tree_add_count(object, "safety_broken", tune->broken);
    tree_add_count(object, "lost", tune->lost);
    if (tune->broken)
        cJSON_AddNullToObject(object, "recommended");
    else
        add_recommended(object, tune);
    cJSON *candidates = cJSON_AddArrayToObject(object, "candidates");
    for (uint32_t i = 0; i < tune->count; i++)
        cJSON_AddItemToArray(candidates, tree_of_candidate(tune, &tune->candidates[i]));
    add_why_not_shorter(tune, &text);
    add_words(object, "why_not_shorter", &text);
    add_why_not_longer(tune, &text);
    add_words(object, "why_not_longer", &text);
    add_basis(tune, &text);
    add_words(object, "rests_on", &text);
    add_too_good(tune, &text);
    tree_add_text(object, "too_good", text.count ? text_of(&text) : NULL);
    text_clear(&text);
    add_few_samples(tune, &text);
    tree_add_text(object, "few_samples", text.count ? text_of(&text) : NULL);
    text_clear(&text);
    text_add(&text, "%s", describe_system_caveat(tune->scenario));
    tree_add_text(object, "system_caveat", text.count ? text_of(&text) : NULL);
    text_clear(&text);
    add_again(report, &text);
    add_words(object, "replay", &text);
    text_close(&text);
    return object;
}
