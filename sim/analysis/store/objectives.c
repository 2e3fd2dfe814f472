#include "sim/analysis/store/objectives.h"

#include <math.h>
#include <string.h>

#include "sim/observe/run/account.h"
#include "sim/observe/run/objective_samples.h"
#include "sim/scenario/settings.h"

bool stored_objectives_change(struct columns *columns, struct scenario *scenario,
                              const struct settings *settings, struct error *error)
{
    const char *items[OBJECTIVES_MAX];
    struct settings flags = {.items = items};
    for (uint32_t i = 0; i < settings->count && flags.count < OBJECTIVES_MAX; i++)
        if (setting_is_objective(settings->items[i]))
            items[flags.count++] = settings->items[i];
    if (!flags.count)
        return true;
    struct scenario *copy = columns->stored = allocate(1, sizeof *copy);
    if (!scenario_change(copy, scenario, &flags, error) || !expectations_check(copy, error))
        return false;
    const struct expectations changed = copy->objectives;
    copy->objectives = scenario->objectives;
    scenario->objectives = changed;
    return true;
}

static bool have_same_metric_and_window(const struct expectation *a, const struct expectation *b)
{
    struct metric_ref x, y;
    const char *statistic;
    return a->window == b->window && strcmp(a->metric, b->metric) == 0 &&
           expectation_resolve(a, &x, &statistic) && expectation_resolve(b, &y, &statistic) &&
           x.metric == y.metric;
}

bool stored_objective_find(const struct columns *columns, const struct expectation *objective,
                           uint32_t *position)
{
    const struct expectations *stored =
        &(columns->stored ? columns->stored : columns->scenario)->objectives;
    for (*position = 0; *position < stored->count; ++*position)
        if (have_same_metric_and_window(objective, &stored->items[*position]))
            return true;
    return false;
}

/* This is the state while one run is read for one objective. */
struct sampling {
    struct objective_tally *tally;
    uint32_t position;
    struct metric_ref ref;
    struct unpacking unpacking;
    struct result run;
    bool from_column, cut_off;
    uint32_t column;
    bool never_led, any_open; /* the startup election, or any outage, did not end */
};

static void add_sample(const struct sampling *at, uint32_t kind, double value)
{
    objectives_add_sample(at->tally, at->run.seed,
                          (struct expectation_sample){at->position, kind, value, 0});
}

/* Adds a duration as a sample, unless it is NaN. If the outage is `unended`, adds NaN instead, or
 * nothing if the run was cut off. */
static void add_duration_sample(const struct sampling *at, double value, bool unended)
{
    if (unended ? !at->cut_off : !isnan(value))
        add_sample(at, SAMPLE_MEASURED, unended ? (double)NAN : value);
}

static bool metric_times_all_leaders(const struct metric_ref *ref)
{
    return ref->metric->kind == METRIC_RUN &&
           metric_list_contains("failover_ms convergence_ms", ref->metric->name);
}

/* Returns true if an older raftsim stored this run and its value cannot be used. Older versions
 * counted lost data differently, and did not record which random faults fired. Up to 0.6.0,
 * failover times also left out stuck partition leaders. */
static bool is_stored_value_outdated(const struct sampling *at)
{
    const struct scenario *scenario = at->tally->scenario;
    bool chaos = scenario->item_count && scenario->items[scenario->item_count - 1].chaos;
    bool of_partitions =
        scenario->layout.partition_count &&
        (at->ref.metric->kind == METRIC_PARTITION || metric_times_all_leaders(&at->ref));
    if (!at->run.settled && of_partitions && !at->ref.one_cause)
        return true;
    return at->run.older && (chaos || !at->run.harms_known || at->ref.metric->unit != UNIT_MS);
}

/* Sets at->column to the column that stores the objective's metric. Returns false if there is
 * none. */
static bool find_column(struct sampling *at)
{
    const struct columns *all = at->unpacking.columns;
    const struct column *const lists[] = {[METRIC_RUN] = all->run,
                                          [METRIC_EPISODE] = all->episode,
                                          [METRIC_PARTITION] = all->partition};
    const uint32_t counts[] = {[METRIC_RUN] = all->run_count,
                               [METRIC_EPISODE] = all->episode_count,
                               [METRIC_PARTITION] = all->partition_count};
    enum metric_kind kind = at->ref.metric->kind;
    for (at->column = 0; kind != METRIC_REQUEST && at->column < counts[kind]; at->column++)
        if (lists[kind][at->column].ref.metric == at->ref.metric)
            return true;
    return false;
}

/* Unpacks the run's Raft outages, and notes in `at` whether any did not end. Adds their values as
 * samples if the objective is judged from one of their columns. */
static void sample_raft_outages(struct sampling *at)
{
    bool wanted = at->from_column && at->ref.metric->kind == METRIC_EPISODE;
    for (uint32_t i = 0; i < at->run.episode_count; i++) {
        struct episode_result row = unpack_episode(&at->unpacking);
        bool open = row.outcome == OUTCOME_OPEN;
        at->any_open |= open;
        at->never_led |= open && i == 0;
        if (wanted && episode_counts(&at->ref, &(struct episode){.cause = row.cause}, i))
            add_duration_sample(at, row.values[at->column], open);
    }
}

/* Unpacks the run's partition outages, and notes in `at` whether any did not end. Adds their values
 * as samples if the objective is judged from one of their columns. */
static void sample_partition_outages(struct sampling *at)
{
    bool wanted = at->from_column && at->ref.metric->kind == METRIC_PARTITION;
    for (uint32_t i = 0; i < at->run.partition_count; i++) {
        struct episode_result row = unpack_partition(&at->unpacking);
        bool open = row.outcome == PARTITION_OPEN;
        at->any_open |= open;
        if (!wanted ||
            !partition_counts(&at->ref, &(struct partition_episode){.cause = (uint8_t)row.cause}))
            continue;
        bool missing = isnan(row.values[at->column]);
        add_duration_sample(at, row.values[at->column], open && missing);
        /* The run ended in a bad state, so a time such as acked_ms may be missing only because the
         * run ended first. The file then does not have the true value. */
        if (missing && !open && at->run.open && !at->run.settled)
            add_sample(at, SAMPLE_NOT_STORED, 0);
    }
}

/* Adds the value of a per-run metric as a sample. NaN is ambiguous: what the metric times, such as
 * a failover, either never began or never ended. If it may have been still going on when the run
 * ended, the sample is marked SAMPLE_NOT_STORED, which means that the file lacks the value. */
static void add_run_metric_sample(const struct sampling *at, double value)
{
    const struct column *column = &at->unpacking.columns->run[at->column];
    bool growing = column->grows_in & at->run.open;
    if (!isnan(value))
        add_sample(at, growing ? SAMPLE_AT_LEAST : SAMPLE_MEASURED, value);
    else if (at->run.settled && at->any_open && metric_times_all_leaders(&at->ref))
        add_duration_sample(at, value, true);
    else if (growing || at->run.older || (metric_is_of_failovers(&at->ref) && at->any_open))
        add_sample(at, SAMPLE_NOT_STORED, 0);
}

/* Unpacks the run's outages. If at->from_column is true, also adds the values that the results file
 * has in the metric's column as samples for the objective. */
static void add_samples_from_metric_column(struct sampling *at)
{
    bool of_run = at->from_column && at->ref.metric->kind == METRIC_RUN;
    /* Copy the value now, before the run's outages are unpacked. */
    double value = of_run ? at->run.values[at->column] : 0;
    at->cut_off = at->run.broken || at->run.verdict == VERDICT_UNDECIDED;
    sample_raft_outages(at);
    sample_partition_outages(at);
    if (of_run)
        add_run_metric_sample(at, value);
    else if (at->from_column && at->never_led && !at->ref.startup)
        add_duration_sample(at, NAN, true);
    if (at->from_column && at->cut_off)
        add_sample(at, SAMPLE_CUT_OFF, 0);
}

/* Collects one run's samples for the objective. Prefers samples that were stored for an objective
 * with the same metric and window. The fallback is the metric's column in the results file, which
 * knows no windows and may lack times that were unfinished when the run ended. */
static void collect_run_samples(struct sampling *at, bool counts_faults)
{
    const struct scenario *scenario = at->tally->scenario;
    const struct expectation *objective = &scenario->objectives.items[at->position];
    uint32_t stored;
    bool sampled = stored_objective_find(at->unpacking.columns, objective, &stored);
    if (why_objective_is_unmeasurable(scenario, objective, &at->ref)) {
        add_sample(at, SAMPLE_UNMEASURED, 0);
        if (objective_must_be_decided(scenario, objective))
            add_sample(at, SAMPLE_CUT_OFF, 0);
    } else if (!sampled) {
        bool omitted = at->run.lacks_starts && metric_is_of_starts(&at->ref);
        at->from_column =
            !objective->window && !omitted && !is_stored_value_outdated(at) && find_column(at);
        if (!at->from_column)
            add_sample(at, SAMPLE_NOT_STORED, 0);
    }
    add_samples_from_metric_column(at);
    for (uint32_t i = 0; i < at->run.asked_count; i++) {
        struct expectation_sample sample = unpack_asked(&at->unpacking);
        bool own = sampled && sample.expectation == scenario->sweep_expect.count + stored;
        sample.expectation = at->position;
        if (sample.kind == SAMPLE_NOT_FIRED ? counts_faults : own)
            objectives_add_sample(at->tally, at->run.seed, sample);
    }
}

void stored_objectives_add(struct objective_tally *tally, const struct columns *columns,
                           const struct bytes *packed)
{
    if (!columns->stored) {
        packed_objectives_add(tally, columns, packed);
        return;
    }
    tally->runs++;
    packed_note_partition_outages(tally, columns, packed);
    for (uint32_t i = 0, done = 0; i < tally->scenario->objectives.count; i++) {
        struct sampling at = {.tally = tally, .position = i};
        const char *statistic;
        if (!expectation_resolve(&tally->scenario->objectives.items[i], &at.ref, &statistic))
            continue;
        unpack_begin(&at.unpacking, columns, packed);
        at.run = unpack_head(&at.unpacking);
        collect_run_samples(&at, done++ == 0);
        unpack_close(&at.unpacking);
    }
}
