/* Builds variants of a scenario, and runs them on several seeds. */
#include "sim/explain/trials/trial.h"

#include <inttypes.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/base/rng.h"
#include "sim/explain/trials/missing_target.h"
#include "sim/scenario/key_roles.h"
#include "sim/study/batch/batch.h"

/* ---- variants ---- */

void variant_append_changes(struct trial_variant *variant, const struct trial_variant *more)
{
    for (size_t i = 0; i < more->sets.count; i++)
        strs_add(&variant->sets, more->sets.items[i]);
}

/* Returns true if both variants have the same overrides in the same order. Ignores other fields. */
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

void add_rerun_command_line(const struct explain *explain, const struct trial_variant *first,
                            const struct trial_variant *second, struct lines *lines)
{
    struct strs sets = {0};
    struct strs words = STRS(report_command(explain->page.report, "run"),
                             str("--seed %" PRIu64, explain->run->seed));
    for (size_t i = 0; i < first->sets.count + second->sets.count; i++) {
        const char *set = i < first->sets.count ? first->sets.items[i]
                                                : second->sets.items[i - first->sets.count];
        strs_add(&sets, set);
        strs_add(&words, str("--set %s", str_shell(set)));
    }
    struct labelled_line *line = lines_add(lines, "", strs_join(words, " "));
    line->command = true;
    line->sets = sets;
}

uint32_t timeline_count(const struct scenario *scenario)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++)
        count += !scenario->items[i].chaos;
    return count;
}

/* ---- the scenario of a trial ---- */

/* Adds a client that proposes commands, or a producer for each of the first four topics. Returns
 * false if the scenario already has such a client. */
static bool add_writing_client(const struct scenario *scenario, struct trial_variant *variant)
{
    enum { WRITES_MAX = 1000, TOPICS_MAX = 4 };
    uint32_t topics = scenario->layout.topic_count, next = scenario->client_count;
    uint64_t every_ns =
        max_u64(longest_timeout_ns(scenario) / 8, scenario->duration_ns / WRITES_MAX);
    const struct short_text every = duration_write(round_near(max_u64(every_ns, NS_PER_MS), 1));
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_PRODUCES ||
            (!topics && scenario->clients[i].kind == CLIENT_PROPOSES))
            return false;
    if (!topics)
        variant_add_override(variant,
                             "clients[%u]={\"propose\": {\"every\": \"%s\", \"ask\": \"leader\"}}",
                             next, every.text);
    for (uint32_t i = 0; i < topics && i < TOPICS_MAX; i++)
        variant_add_override(variant,
                             "clients[%u]={\"produce\": {\"topic\": \"%s\", \"every\": \"%s\"}}",
                             next++, scenario->topic_names[i], every.text);
    return true;
}

bool add_waiting_client(const struct scenario *scenario, struct trial_variant *variant)
{
    /* A leader whose disk hangs may keep committing entries without answering clients, which only a
     * waiting client reveals. A Raft client is made to wait by giving it a timeout. */
    const struct short_text timeout =
        duration_write(round_up(max_u64(longest_timeout_ns(scenario), NS_PER_S), 1));
    bool probes = add_writing_client(scenario, variant);
    if (scenario->layout.topic_count)
        return probes;
    bool changes = false;
    for (uint32_t i = 0; i < scenario->client_count + probes; i++) {
        if (i < scenario->client_count && client_needs_replies(&scenario->clients[i]))
            continue;
        variant_add_override(variant, "clients[%u].timeout=%s", i, timeout.text);
        changes = true;
    }
    return changes;
}

/* Applies the changes in `more` to the scenario, unless the result is invalid, and empties `more`.
 * For example, adding a writing client is invalid if the user's library accepts no commands. */
static void apply_changes_if_valid(struct scenario *scenario, struct trial_variant *more)
{
    struct scenario changed = {0};
    if (more->sets.count && apply_variant(more, scenario, &changed)) {
        scenario_close(scenario);
        *scenario = changed;
    } else {
        scenario_close(&changed);
    }
    more->sets = (struct strs){0};
}

/* Seeds each timeline entry's randomness from its action and time, not from its position in the
 * file. Reordering the entries then does not change the advice. */
static void seed_entries_by_action_and_time(struct scenario *scenario,
                                            const struct scenario *original)
{
    for (uint32_t i = 0; i < original->item_count; i++) {
        const struct item *entry = &original->items[i];
        uint64_t at_ns = distribution_min(entry->chaos ? &entry->every : &entry->at), rank = 0;
        for (uint32_t k = 0; k < i; k++) {
            const struct item *other = &original->items[k];
            rank += other->action == entry->action &&
                    distribution_min(other->chaos ? &other->every : &other->at) == at_ns;
        }
        for (uint32_t k = 0; k < scenario->item_count; k++)
            if (strcmp(scenario->items[k].id, entry->id) == 0)
                scenario->items[k].key = chance_draw(name_hash(entry->action->name) + rank, at_ns);
    }
}

/* Delays all faults by the same random time. In half of the trials, each fault is also delayed and
 * lengthened a little on its own. Clients are delayed too, so faults meet requests and timers at
 * different moments. */
static void delay_faults_and_clients(struct scenario *scenario, uint64_t key, uint64_t most_ns)
{
    enum { TOGETHER, APART, FIRST_CLIENT, APART_SHARE = 8 };
    uint64_t together_ns = chance_between(chance_draw(key, TOGETHER), 0, most_ns);
    uint64_t apart_ns = chance_draw(key, APART) % 2 ? most_ns / APART_SHARE : 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        struct item *entry = &scenario->items[i];
        uint64_t own_ns = chance_between(chance_draw(key, entry->key), 0, apart_ns);
        if (!entry->chaos && entry->after.kind == DISTRIBUTION_CONSTANT)
            entry->after.a += together_ns + own_ns;
        if (!entry->chaos && entry->length.kind == DISTRIBUTION_CONSTANT)
            entry->length.a += own_ns;
    }
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        struct client_plan *client = &scenario->clients[i];
        uint64_t by_ns = chance_between(chance_draw(key, FIRST_CLIENT + i), 0, most_ns);
        client->from_ns += by_ns;
        client->read.from_ns += by_ns;
        if (client->until_ns < NS_MAX)
            client->until_ns += by_ns;
        if (client->read.until_ns < NS_MAX)
            client->read.until_ns += by_ns;
    }
    if (scenario->duration_given)
        scenario->duration_ns += 2 * most_ns;
}

static bool is_left_out(const struct trials *trials, const struct trial_variant *variant,
                        const struct item *entry)
{
    const struct scenario *original = trials->scenario;
    if (variant->without != WITHOUT_ANY_FAULT)
        return variant->without && strcmp(entry->id, original->items[variant->without - 1].id) == 0;
    for (uint32_t i = 0; variant->kept && i < original->item_count; i++)
        if (variant->kept[i] && strcmp(entry->id, original->items[i].id) == 0)
            return false;
    return !is_setup_entry(entry);
}

/* Skips the entries that the variant leaves out. */
static void disable_timeline_entries(struct scenario *scenario, const struct trials *trials,
                                     const struct trial_variant *variant)
{
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (is_left_out(trials, variant, &scenario->items[i]))
            scenario->items[i].skip = scenario->items[i].optional = true;
}

/* Adapts the scenario for rerun `number`, and returns the rerun's seed. If trials->moved_ns is set,
 * most reruns start the faults later by a random time. The odd-numbered reruns then keep the
 * explained run's seed, so that only the timing differs. */
static uint64_t prepare_trial(const struct trials *trials, uint32_t number,
                              struct scenario *scenario)
{
    static const uint64_t shares[] = {4, 16, 0, 1};
    uint64_t share = shares[number % countof(shares)];
    bool moved = trials->moved_ns && share;
    struct trial_variant more = {0};
    if (number == 0)
        return trials->seed;
    if (!trials->moved_ns) {
        /* Writes would hide the churn of partitions that are re-elected for being idle. */
        if (trials->goal.harm != HARM_term_churn || !trials->goal.of_partitions)
            add_writing_client(scenario, &more);
        apply_changes_if_valid(scenario, &more);
        if (trials->first_leader && !trial_has_random_first_leader(number))
            variant_add_override(
                &more, "timeline[%u]={\"at\": \"1ms\", \"do\": \"campaign\", \"node\": \"%s\"}",
                timeline_count(scenario), scenario->nodes[trials->first_leader].name);
        apply_changes_if_valid(scenario, &more);
        seed_entries_by_action_and_time(scenario, trials->scenario);
    }
    if (moved)
        delay_faults_and_clients(scenario, rng_key(trials->seed, RNG_MOVE, number, 0),
                                 trials->moved_ns / share);
    return moved && number % 2 ? trials->seed : (trials->seed + number) & WHOLE_MAX;
}

/* ---- one trial ---- */

static struct score score_trial(const struct trials *trials, const struct run *run,
                                const struct observed *seen)
{
    struct score score = score_of(run, &trials->goal);
    score.json_size = harm_size_of(run, &trials->worst_harm);
    score.seen = *seen;
    /* A roll that waits for ever avoids its outages, but only by leaving its work undone. */
    if (run->cluster->health_wait.is_overdue)
        score.harms |= HARM_BIT(step_unfinished);
    return score;
}

/* Runs the changed scenario once, as rerun `number`, and returns its score. */
static struct score run_and_score_variant(const struct trials *trials, struct run *run,
                                          const struct trial_variant *variant, uint32_t number)
{
    struct scenario scenario = {0};
    struct score score = {0};
    if (apply_variant(variant, trials->scenario, &scenario)) {
        uint64_t seed = prepare_trial(trials, number, &scenario);
        struct observed seen;
        disable_timeline_entries(&scenario, trials, variant);
        bool waits_longer = longest_timeout_ns(&scenario) > longest_timeout_ns(trials->scenario);
        uint64_t targetless = run_past_missing_targets(
            run, &scenario, seed,
            &(struct run_options){.event_limit = trials->event_limit,
                                  .yardstick = waits_longer ? trials->scenario : NULL,
                                  .subscribe = observed_open,
                                  .context = &seen});
        score = score_trial(trials, run, &seen);
        score.targetless = targetless;
        score.lacks_target = targetless != 0;
    }
    scenario_close(&scenario);
    return score;
}

/* ---- many trials ---- */

/* A batch of parallel reruns. If `baseline` is set, each job runs one of `variants` on all seeds
 * that the baseline has run. If `baseline` is NULL, each job runs variants[0] on one seed. */
struct round {
    struct trials *trials;
    struct trial_variant *const *variants;
    const struct trial_variant *baseline;
    uint32_t first;  /* without a baseline: the trial number of job 0 */
    uint64_t budget; /* in simulated events */
};

static bool earns_more_trials(const struct round *round, const struct trial_variant *variant,
                              const struct score *first)
{
    const struct score *before = round->baseline->scores;
    if (round->trials->goal.gauge == GAUGE_LIMIT)
        return is_clear_gain(variant->rival ? variant->rival : before, first);
    /* The hash does not cover partition logs, and so misses a change in the lost records. */
    return first->hash != before->hash || first->amount != before->amount;
}

/* Runs one job of a parallel batch, and appends the scores to `result`. The job is one variant on
 * the baseline's seeds, or on a single seed if there is no baseline. */
static void run_variant_in_worker(void *context, struct run **worlds, uint64_t job,
                                  struct bytes *result)
{
    const struct round *round = context;
    const struct trial_variant *variant = round->variants[round->baseline ? job : 0];
    uint32_t first = round->baseline ? 0 : round->first + (uint32_t)job;
    for (uint32_t number = first; number < (round->baseline ? round->baseline->tried : first + 1);
         number++) {
        struct score score = run_and_score_variant(round->trials, worlds[0], variant, number);
        bytes_add(result, &score, sizeof score);
        if (round->baseline && number == 0 && !earns_more_trials(round, variant, &score))
            return;
    }
}

/* Appends a finished job's scores to its variant. Returns false once the event budget is spent. */
static bool collect_scores(void *context, uint64_t job, const struct bytes *result)
{
    const struct round *round = context;
    struct trial_variant *variant = round->variants[round->baseline ? job : 0];
    size_t count = result->size / sizeof *variant->scores;
    must(variant->tried + count <= variant->score_room);
    memcpy(&variant->scores[variant->tried], result->data, result->size);
    for (size_t i = 0; i < count; i++)
        round->trials->spent += variant->scores[variant->tried++].events;
    return round->trials->spent < round->budget;
}

/* Call it before the batch begins, because collect_scores runs in a shorter scope. */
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
    if (run->end != RUN_MISSED_TARGET)
        baseline->scores[baseline->tried++] = score_trial(trials, run, seen);
}

void trials_run(struct trials *trials, struct trial_variant *variant, uint32_t count)
{
    struct round round = {trials, &variant, .first = variant->tried, .budget = UINT64_MAX};
    reserve_scores(variant, count);
    if (count > variant->tried)
        batch_run_in_order(&(struct job_batch){"runs", count - variant->tried, trials->jobs, &round,
                                               .work = run_variant_in_worker,
                                               .take = collect_scores});
}

void run_variants_against_baseline(struct trials *trials, struct trial_variant *const *variants,
                                   size_t variant_count, const struct trial_variant *baseline,
                                   uint64_t budget)
{
    struct round round = {trials, variants, baseline, .budget = budget};
    for (size_t i = 0; i < variant_count; i++)
        reserve_scores(variants[i], baseline->tried);
    if (variant_count && trials->spent < budget)
        batch_run_in_order(&(struct job_batch){"changes", variant_count, trials->jobs, &round,
                                               .work = run_variant_in_worker,
                                               .take = collect_scores});
}
