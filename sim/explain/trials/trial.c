/* Builds variants of a scenario, and runs them on several seeds. */
#include "sim/explain/trials/trial.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/scenario/key_roles.h"
#include "sim/study/batch/batch.h"

/* ---- variants ---- */

void variant_append_changes(struct trial_variant *variant, const struct trial_variant *more)
{
    for (size_t i = 0; i < more->sets.count; i++)
        strs_add(&variant->sets, more->sets.items[i]);
}

/* Compares only the overrides, in order. */
bool variant_equals(const struct trial_variant *a, const struct trial_variant *b)
{
    return strcmp(strs_join(a->sets, "\n"), strs_join(b->sets, "\n")) == 0;
}

struct trial_variant without_incident(const struct scenario *scenario)
{
    const uint32_t roles = KEYS_OF_INCIDENT | KEY_EXCUSE | KEY_LENGTH;
    return (struct trial_variant){.sets = changes_removing_keys(scenario, roles)};
}

bool apply_variant(const struct trial_variant *variant, const struct scenario *scenario,
                   struct scenario *changed)
{
    const struct settings settings = {(uint32_t)variant->sets.count, variant->sets.items};
    struct error error;
    return variant_read(changed, scenario->file, scenario->text, &settings, &error);
}

/* Returns the change without the spaces in its JSON value, so that more flags fit on a line. */
static const char *compact_set(const char *set)
{
    size_t key = strcspn(set, "=") + 1;
    char *value = copy_text(set + key);
    if (*value == '{' || *value == '[')
        cJSON_Minify(value);
    const char *compact = str("%.*s%s", (int)key, set, value);
    free(value);
    return compact;
}

const char *set_flags_text(struct strs sets)
{
    struct strs flags = {0};
    for (size_t i = 0; i < sets.count; i++)
        strs_add(&flags, str("--set %s", str_shell(compact_set(sets.items[i]))));
    return strs_join(flags, " ");
}

uint32_t timeline_count(const struct scenario *scenario)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++)
        count += !scenario->items[i].chaos;
    return count;
}

uint32_t entry_index(const struct scenario *scenario, const struct item *entry)
{
    return (uint32_t)(entry - scenario->items) - (entry->chaos ? timeline_count(scenario) : 0);
}

const char *timeline_entry_path(const struct scenario *scenario, const struct item *entry)
{
    return str("%s[%u]", entry->chaos ? "chaos" : "timeline", entry_index(scenario, entry));
}

void add_writing_client(const struct scenario *scenario, struct trial_variant *variant)
{
    enum { WRITES_MAX = 1000, TOPICS_MAX = 4 };
    uint32_t topics = scenario->layout.topic_count, next = scenario->client_count;
    uint64_t every_ns =
        max_u64(longest_timeout_ns(scenario) / 8, scenario->duration_ns / WRITES_MAX);
    const struct short_text every = duration_write(round_near(max_u64(every_ns, NS_PER_MS), 1));
    struct trial_variant clients = {0};
    struct scenario changed = {0};
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_PRODUCES ||
            (!topics && scenario->clients[i].kind == CLIENT_PROPOSES))
            return;
    if (!topics)
        variant_add_override(&clients,
                             "clients[%u]={\"propose\": {\"every\": \"%s\", \"ask\": \"leader\"}}",
                             next, every.text);
    for (uint32_t i = 0; i < topics && i < TOPICS_MAX; i++)
        variant_add_override(&clients,
                             "clients[%u]={\"produce\": {\"topic\": \"%s\", \"every\": \"%s\"}}",
                             next++, scenario->topic_names[i], every.text);
    /* A user's library may accept no commands. */
    if (apply_variant(&clients, scenario, &changed))
        variant_append_changes(variant, &clients);
    scenario_close(&changed);
}

/* ---- trials ---- */

uint64_t run_past_missing_targets(struct run *run, struct scenario *scenario, uint64_t seed,
                                  const struct run_options *options)
{
    uint64_t targetless = 0;
    run_execute(run, scenario, seed, options);
    while (run->end == RUN_MISSED_TARGET) {
        uint64_t bit = entry_bit(run->cluster->missed_item - 1);
        must(!(targetless & bit));
        targetless |= bit;
        for (uint32_t i = 0; i < scenario->item_count; i++)
            scenario->items[i].optional |= !scenario->items[i].chaos && entry_bit(i) == bit;
        run_execute(run, scenario, seed, options);
    }
    return targetless;
}

/* A batch of parallel trials, with a job for each. */
struct round {
    struct trials *trials;
    struct trial_job {
        struct trial_variant *variant;
        uint32_t number;
    } * jobs;
    uint64_t budget; /* in simulated events */
    /* A worker's latest scenario. Reading it again would take a sixth as long as a run. */
    const struct trial_variant *applied;
    struct scenario scenario;
};

/* Runs the changed scenario once, and returns its score. */
static struct score run_trial(struct round *round, struct run *run, struct trial_job job)
{
    const struct trials *trials = round->trials;
    struct observed seen;
    if (round->applied != job.variant) {
        round->applied = NULL;
        scenario_close(&round->scenario);
        if (!apply_variant(job.variant, trials->scenario, &round->scenario))
            return (struct score){0};
    }
    bool waits_longer = longest_timeout_ns(&round->scenario) > longest_timeout_ns(trials->scenario);
    uint64_t targetless = run_past_missing_targets(
        run, &round->scenario, (trials->seed + job.number) & WHOLE_MAX,
        &(struct run_options){.event_limit = trials->event_limit,
                              .yardstick = waits_longer ? trials->scenario : NULL,
                              .subscribe = observed_open,
                              .context = &seen});
    struct score score = score_of(run, &trials->goal);
    score.seen = seen;
    score.targetless = targetless;
    round->applied = targetless ? NULL : job.variant; /* an entry has become optional */
    return score;
}

static void run_job(void *context, struct run **worlds, uint64_t job, struct bytes *result)
{
    struct round *round = context;
    const struct score score = run_trial(round, worlds[0], round->jobs[job]);
    bytes_add(result, &score, sizeof score);
}

/* Appends a finished job's score to its variant. Returns false once the event budget is spent. */
static bool collect_score(void *context, uint64_t job, const struct bytes *result)
{
    const struct round *round = context;
    struct trial_variant *variant = round->jobs[job].variant;
    must(variant->tried == round->jobs[job].number && result->size == sizeof *variant->scores);
    memcpy(&variant->scores[variant->tried], result->data, result->size);
    round->trials->spent += variant->scores[variant->tried++].events;
    return round->trials->spent < round->budget;
}

/* Call it before the batch begins, because collect_score runs in a shorter scope. */
static void reserve_scores(struct trial_variant *variant, uint32_t count)
{
    while (variant->score_room < count)
        variant->scores =
            str_scope_grow(variant->scores, variant->score_room++, sizeof(struct score));
}

void trials_adopt_run(const struct trials *trials, struct trial_variant *baseline,
                      const struct run *run, const struct observed *seen)
{
    reserve_scores(baseline, 1);
    baseline->scores[0] = score_of(run, &trials->goal);
    baseline->scores[0].seen = *seen;
    baseline->tried = 1;
}

void trials_run_each(struct trials *trials, struct trial_variant *const *variants,
                     size_t variant_count, uint32_t count, uint64_t budget)
{
    struct round round = {trials, .budget = budget};
    size_t job_count = 0;
    for (size_t i = 0; i < variant_count; i++) {
        reserve_scores(variants[i], count);
        for (uint32_t number = variants[i]->tried; number < count; number++) {
            round.jobs = str_scope_grow(round.jobs, job_count, sizeof *round.jobs);
            round.jobs[job_count++] = (struct trial_job){variants[i], number};
        }
    }
    if (job_count && trials->spent < budget)
        batch_run_in_order(&(struct job_batch){"reruns", job_count, trials->jobs, &round,
                                               .work = run_job, .take = collect_score});
    scenario_close(&round.scenario);
}

void trials_run(struct trials *trials, struct trial_variant *variant, uint32_t count)
{
    trials_run_each(trials, &variant, 1, count, UINT64_MAX);
}
