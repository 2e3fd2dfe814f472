#include "sim/diagnose/objective.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/explain/trials/trial.h"
#include "sim/study/batch/batch.h"

/* The metrics that an objective may limit, in the order of preference. */
static const struct candidate {
    const char *metric;
    bool is_time, needs_client;
} candidates[] = {
    {.metric = "elections.unnecessary"},  {"client.wait_ms", .is_time = true, .needs_client = true},
    {"outage.total_ms", .is_time = true}, {.metric = "leaders.disrupted"},
    {.metric = "outage.count"},           {.metric = "terms.begun"},
};

enum { CANDIDATES = countof(candidates) };
/* The events that all runs may take together. A long scenario gets fewer seeds. */
enum { EVENTS_BUDGET = 4000000 };
enum side { LOGGED, ADVISED, WITH_FILE, SIDES };

/* ---- measuring ---- */

struct measured_run {
    /* Each candidate's value as an objective sees it, or NAN if it cannot be judged. */
    double values[CANDIDATES];
    uint32_t fired; /* faults that found a target */
    bool passes;
};

struct measured_seed {
    struct measured_run sides[SIDES];
    uint64_t events;
};

struct sampled_runs {
    struct scenario scenarios[SIDES];
    uint32_t side_count;
    struct measured_seed *runs; /* the first is of the scenario's own seed, the others of 1, 2 .. */
    size_t count, room;
    uint64_t events;
};

/* Applies the overrides, and adds an objective for each candidate that any finite value meets. */
static bool add_side(struct sampled_runs *sampled, const struct scenario *scenario,
                     struct strs overrides)
{
    struct strs limits = {0};
    for (const struct candidate *one = candidates; one < candidates + CANDIDATES; one++)
        if (scenario->client_count || !one->needs_client)
            strs_add(&limits, str("\"%s\": \"<= 1000000%s\"", one->metric, IF(one->is_time, "s")));
    struct trial_variant variant = {0};
    variant_append_changes(&variant, &(struct trial_variant){.sets = overrides});
    variant_add_override(&variant, "objectives={%s}", strs_join(limits, ", "));
    return apply_variant(&variant, scenario, &sampled->scenarios[sampled->side_count++]);
}

static double judged_value(const struct objective_answers *answers, const char *metric)
{
    for (const struct objective_answer *one = answers->items; one < answers->items + answers->count;
         one++)
        if (strcmp(one->objective->metric, metric) == 0 && one->state == OBJECTIVE_MET &&
            one->value.known && !one->at_least && !one->caution)
            return one->value.number;
    return NAN;
}

static void measure_seed(void *context, struct run **slots, uint64_t job, struct bytes *result)
{
    const struct sampled_runs *sampled = context;
    struct measured_seed measured = {0};
    struct run *run = slots[0];
    for (uint32_t side = 0; side < sampled->side_count; side++) {
        const struct scenario *scenario = &sampled->scenarios[side];
        struct observed seen = {0};
        run_execute(run, scenario, job ? job : scenario->seed,
                    &(struct run_options){.subscribe = observed_open, .context = &seen});
        const struct objective_answers answers = run_objectives(run);
        for (size_t i = 0; i < CANDIDATES; i++)
            measured.sides[side].values[i] = judged_value(&answers, candidates[i].metric);
        measured.sides[side].fired = seen.fired;
        measured.sides[side].passes = run->verdict == VERDICT_PASS;
        /* The file's runs do not count, so that the number of seeds does not depend on them. */
        measured.events += side == WITH_FILE ? 0 : run_cost(run);
    }
    bytes_add(result, &measured, sizeof measured);
}

static bool keep_seed(void *context, uint64_t job, const struct bytes *result)
{
    struct sampled_runs *sampled = context;
    sampled->runs =
        make_room(sampled->runs, &sampled->room, sampled->count + 1, sizeof *sampled->runs);
    struct measured_seed *measured = &sampled->runs[sampled->count++];
    memcpy(measured, result->data, sizeof *measured);
    sampled->events += measured->events;
    return job == 0 || sampled->events < EVENTS_BUDGET;
}

/* Counts the scenario's own seed only once if it is among the others. */
static void drop_repeated_seed(struct sampled_runs *sampled)
{
    uint64_t own = sampled->scenarios[LOGGED].seed;
    if (own >= 1 && own < sampled->count)
        sampled->runs[0] = sampled->runs[--sampled->count];
}

/* ---- choosing ---- */

/* Returns a limit that every run meets with the advice, or NAN. A time gets a margin of a tenth,
 * so that an unrelated change does not fail the test. */
static double limit_met_with_advice(const struct sampled_runs *sampled, size_t candidate)
{
    double most = 0;
    for (size_t i = 0; i < sampled->count; i++) {
        double value = sampled->runs[i].sides[ADVISED].values[candidate];
        if (isnan(value))
            return NAN;
        most = fmax(most, value);
    }
    if (!candidates[candidate].is_time)
        return most;
    return (double)round_up((uint64_t)ceil(most * 1.1) * NS_PER_MS, 2) / NS_PER_MS;
}

static uint32_t count_misses(const struct sampled_runs *sampled, enum side side, size_t candidate,
                             double limit)
{
    uint32_t count = 0;
    for (size_t i = 0; i < sampled->count; i++) {
        const struct measured_run *run = &sampled->runs[i].sides[side];
        count += run->values[candidate] > limit;
    }
    return count;
}

/* Counts the runs that miss the limit only without the advice. A run in which fewer faults fire
 * with the advice proves nothing. */
static uint32_t count_fixed(const struct sampled_runs *sampled, size_t candidate, double limit)
{
    uint32_t count = 0;
    for (size_t i = 0; i < sampled->count; i++) {
        const struct measured_run *sides = sampled->runs[i].sides;
        count +=
            sides[LOGGED].values[candidate] > limit && sides[ADVISED].fired >= sides[LOGGED].fired;
    }
    return count;
}

/* Returns true if so many fixed runs are unlikely to be chance. */
static bool is_clear_difference(uint32_t fixed, size_t runs)
{
    enum { FIXED_MIN = 5, FIXED_ENOUGH = 10 };
    uint64_t needed = max_u64(FIXED_MIN, min_u64(runs / 10, FIXED_ENOUGH));
    return fixed >= min_u64(needed, runs);
}

/* Returns the first candidate that the advice fixes in most runs, or else the one with the most
 * fixed runs. Returns CANDIDATES if none differs clearly. */
static size_t choose_candidate(const struct sampled_runs *sampled)
{
    size_t best = CANDIDATES;
    uint32_t most = 0;
    for (size_t i = 0; i < CANDIDATES && most * UINT64_C(2) <= sampled->count; i++) {
        uint32_t fixed = count_fixed(sampled, i, limit_met_with_advice(sampled, i));
        if (fixed > most && is_clear_difference(fixed, sampled->count)) {
            best = i;
            most = fixed;
        }
    }
    return best;
}

static void choose_objective(const struct sampled_runs *sampled,
                             struct incident_objective *objective)
{
    for (size_t i = 0; i < sampled->count; i++)
        if (!sampled->runs[i].sides[ADVISED].passes)
            return;
    size_t chosen = choose_candidate(sampled);
    objective->result = chosen == CANDIDATES ? INCIDENT_NOT_SEPARATED : INCIDENT_SEPARATED;
    if (chosen == CANDIDATES)
        return;
    double limit = limit_met_with_advice(sampled, chosen);
    objective->metric = candidates[chosen].metric;
    objective->limit = str("<= %.0f%s", limit, IF(candidates[chosen].is_time, "ms"));
    objective->missed = count_misses(sampled, LOGGED, chosen, limit);
    objective->file_differs = sampled->side_count > WITH_FILE;
    objective->missed_with_file = count_misses(sampled, WITH_FILE, chosen, limit);
}

struct incident_objective find_incident_objective(const struct scenario *logged,
                                                  const struct scenario *with_file,
                                                  struct advised_settings advised, uint32_t seeds)
{
    struct incident_objective objective = {INCIDENT_NO_ADVICE, .advised = advised};
    if (!advised.overrides.count)
        return objective;
    struct sampled_runs *sampled = allocate(1, sizeof *sampled);
    objective.result = INCIDENT_ADVICE_FAILS;
    if (add_side(sampled, logged, (struct strs){0}) &&
        add_side(sampled, logged, advised.overrides) &&
        (!with_file || add_side(sampled, with_file, (struct strs){0}))) {
        batch_run_in_order(&(struct job_batch){"seeds", max_u64(seeds, 1) + 1, .context = sampled,
                                               .work = measure_seed, .take = keep_seed});
        objective.seeds = (uint32_t)sampled->count - 1;
        drop_repeated_seed(sampled);
        objective.runs = (uint32_t)sampled->count;
        choose_objective(sampled, &objective);
    }
    for (uint32_t side = 0; side < sampled->side_count; side++)
        scenario_close(&sampled->scenarios[side]);
    free(sampled->runs);
    free(sampled);
    return objective;
}

/* ---- output ---- */

static const char *result_with_file(const struct incident_objective *objective)
{
    if (!objective->missed_with_file)
        return "No run misses it with the settings file as it is now.";
    return str("With the settings file as it is now, %s of them miss it.",
               str_count(objective->missed_with_file));
}

const char *describe_incident_objective(const struct incident_objective *objective)
{
#define NO_TEST "The scenario has no objective, so it does not test for this incident: "
    const char *advice = strs_and(objective->advised.words);
    const char *runs = str_counted(objective->runs, "run");
    switch (objective->result) {
    case INCIDENT_NO_ADVICE:
        return NO_TEST "no setting is advised.";
    case INCIDENT_NO_LEADER:
        return "The scenario needs none: it fails until you edit its faults to match the repair.";
    case INCIDENT_ADVICE_FAILS:
        return str(NO_TEST "it would not pass even with %s.", advice);
    case INCIDENT_NOT_SEPARATED:
        return str(NO_TEST "in %s, no limit clearly separates the logged settings from %s.", runs,
                   advice);
    case INCIDENT_SEPARATED:
        break;
    }
#undef NO_TEST
    return SENTENCES(str("The scenario requires %s %s. With the logged settings, %s of %s missed "
                         "that. With %s, none did.",
                         objective->metric, objective->limit, str_count(objective->missed), runs,
                         advice),
                     objective->file_differs ? result_with_file(objective) : "");
}

cJSON *incident_objective_to_json(const struct incident_objective *objective)
{
    return OBJECT(
        KEY_OR_NULL(objective->result == INCIDENT_SEPARATED, "objective",
                    OBJECT(KEY("metric", objective->metric), KEY("limit", objective->limit),
                           KEY("runs", objective->runs), KEY("missed", objective->missed),
                           KEY_IF(objective->file_differs, "missed_with_file",
                                  objective->missed_with_file))),
        KEY("advised", objective->advised.words), KEY("advised_set", objective->advised.overrides));
}
