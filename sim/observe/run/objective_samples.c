#include "sim/observe/run/objective_samples.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/paths.h"
#include "sim/observe/measure/stuck_leader.h"
#include "sim/observe/metrics/items.h"
#include "sim/observe/run/account.h"
#include "sim/observe/run/complete.h"
#include "sim/observe/run/expectation.h"
#include "sim/observe/run/verdict.h"

static bool has_producer(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_PRODUCES)
            return true;
    return false;
}

const char *why_objective_is_unmeasurable(const struct scenario *scenario,
                                          const struct expectation *objective,
                                          const struct metric_ref *ref)
{
    /* Check explicitly that the scenario has the kind of client that the metric needs. Without one,
     * some client metrics are 0, which would meet any upper limit. */
    const char *name = ref->metric->name;
    if (!expectation_is_measured(scenario, objective, ref))
        return "runs stop at their failover";
    if (family_at(ref->family)->of_topics && !scenario->layout.partition_count)
        return "the scenario has no topics";
    if (metric_list_contains("produce.* produce_ms acked_ms", name) && !has_producer(scenario))
        return "the scenario has no producer";
    if (family_at(ref->family)->of_consumers && !scenario->consumer_count)
        return "the scenario has no consumer";
    if (metric_list_contains("read.*", name) && !scenario->any_reads)
        return "no client reads";
    if (metric_list_contains("client.* clients.* command.* commit_gap_ms", name) &&
        !scenario->client_count)
        return "the scenario has no client";
    return NULL;
}

bool objective_must_be_decided(const struct scenario *scenario, const struct expectation *objective)
{
    /* Count "strict" only if it came from the command line, because every scenario that `raftsim
     * new` generates sets it in its file. */
    const struct expectation *strict = expectation_find(scenario, STRICT_KEY);
    return (strict && starts_with(strict->place.path, "--")) ||
           starts_with(objective->place.path, "--");
}

static void add_sample(struct run *run, uint32_t position, enum expectation_sample_kind kind,
                       double value)
{
    run->objective_samples =
        make_room(run->objective_samples, &run->objective_sample_room,
                  run->objective_sample_count + 1, sizeof *run->objective_samples);
    run->objective_samples[run->objective_sample_count++] =
        (struct expectation_sample){position, kind, value};
}

/* Returns true if the run ended normally. If the scenario's `until` condition ended it, the
 * objective's time window, if any, must have begun by then. */
static bool is_run_complete_for(const struct run *run, const struct expectation *objective)
{
    if (run->end == RUN_UNTIL)
        return !objective->window ||
               run->scenario->windows[objective->window - 1].from_ns < run->simulated_ns;
    return run->end == RUN_DURATION || run->end == RUN_NOTHING_LEFT;
}

/* Returns true if the scenario's `until` condition ended the run during an outage or wait that the
 * objective's metric measures. The metric's value is then only a lower bound. The outage or wait
 * need not be long enough to be a harm. */
static bool was_metric_still_growing_at_end(const struct run *run,
                                            const struct expectation *objective,
                                            const struct metric_ref *ref)
{
    if (run->end != RUN_UNTIL || objective->window || metric_is_completed(ref))
        return false;
    return account_ongoing_conditions(&run->account) & run->account.open &
           harms_that_lengthen(ref->metric);
}

/* Returns true if the run has the harm partitions-down, and that harm was not seen to end. */
static bool partitions_stay_down(const struct run *run)
{
    return harms_have(run->account.harms & run->account.open, HARM_partitions_down);
}

/* Returns true if a needed failover never happened: no leader was ever elected, or a partition's
 * stuck leader was never replaced. Such a run has no failover time, but must not pass a limit on
 * it. */
static bool is_needed_failover_missing(const struct run *run, const struct metric_ref *ref)
{
    if (ref->metric->kind != METRIC_EPISODE && partitions_stay_down(run))
        return true;
    const struct episode *elections;
    return measures_completed_episodes(run->measures, &elections) &&
           elections[0].outcome == OUTCOME_OPEN;
}

/* Adds a failover time for each partition leader that was stuck: unable to acknowledge writes, but
 * not replaced. The time lasts until the partition has a working leader again, as for a stuck Raft
 * leader. If the simulation was continued past the run's end, the end times come from that
 * continuation. */
static void add_stuck_leader_samples(struct run *run, uint32_t position)
{
    const struct expectation *objective = &run->scenario->objectives.items[position];
    struct interval within = {0, run->simulated_ns}, *stuck;
    if (objective->window) {
        within.from_ns = run->scenario->windows[objective->window - 1].from_ns;
        within.to_ns = min_u64(within.to_ns, run->scenario->windows[objective->window - 1].to_ns);
    }
    const struct measures *measures = (run->account.ran_on_ns ? run->sequel : run)->measures;
    for (size_t i = 0, count = measures_stuck_leaders(measures, &stuck); i < count; i++) {
        uint64_t from_ns = stuck[i].from_ns;
        if (from_ns < within.from_ns || from_ns >= within.to_ns)
            continue;
        if (stuck[i].to_ns != NS_MAX)
            add_sample(run, position, SAMPLE_MEASURED, value_ms(stuck[i].to_ns - from_ns).number);
        else if (partitions_stay_down(run) && is_run_complete_for(run, objective))
            add_sample(run, position, SAMPLE_MEASURED, NAN);
        else
            add_sample(run, position, SAMPLE_AT_LEAST,
                       value_ms(measures_end_ns(measures) - from_ns).number);
    }
    free(stuck);
}

/* Replaces the samples from index `first` on by the longest of them. The result is a lower bound if
 * any of the samples was. */
static void keep_longest_sample(struct run *run, size_t first)
{
    while (run->objective_sample_count > first + 1) {
        struct expectation_sample *kept = &run->objective_samples[first];
        struct expectation_sample other = run->objective_samples[--run->objective_sample_count];
        if (isnan(other.value) || other.value > kept->value)
            kept->value = other.value;
        if (other.kind == SAMPLE_AT_LEAST)
            kept->kind = SAMPLE_AT_LEAST;
    }
}

/* Adds this run's values for the objective at `position` to run->objective_samples, with markers if
 * it was unmeasurable or cut off. A failover metric may first make the simulation continue past the
 * run's end, to finish the failovers in progress. */
static void collect_objective_samples(struct run *run, uint32_t position,
                                      const struct metric_ref *ref)
{
    const struct expectation *objective = &run->scenario->objectives.items[position];
    bool finished = is_run_complete_for(run, objective);
    if (why_objective_is_unmeasurable(run->scenario, objective, ref) ||
        !measure_is_seen(run->measures, ref)) {
        add_sample(run, position, SAMPLE_UNMEASURED, 0);
        if (objective_must_be_decided(run->scenario, objective))
            add_sample(run, position, SAMPLE_CUT_OFF, 0);
        return;
    }
    if (metric_is_completed(ref))
        run_complete(run);
    bool at_least;
    struct samples samples = run_samples(run, objective, ref, &at_least);
    at_least = at_least || run_was_cut_short(run, objective, ref) ||
               was_metric_still_growing_at_end(run, objective, ref);
    size_t first = run->objective_sample_count;
    for (uint32_t i = 0; i < samples.count; i++)
        add_sample(run, position, at_least ? SAMPLE_AT_LEAST : SAMPLE_MEASURED, samples.items[i]);
    if (objective_counts_stuck_leaders(ref))
        add_stuck_leader_samples(run, position);
    if (run->objective_sample_count == first && !samples.unended && metric_is_completed(ref))
        samples.unended = is_needed_failover_missing(run, ref);
    for (uint32_t i = 0; finished && i < samples.unended; i++)
        add_sample(run, position, SAMPLE_MEASURED, NAN);
    if (ref->metric->kind == METRIC_RUN) /* such a metric has one value per run */
        keep_longest_sample(run, first);
    if (!finished)
        add_sample(run, position, SAMPLE_CUT_OFF, 0);
}

/* Adds a SAMPLE_NOT_FIRED marker for each random fault that never fired. This is done even without
 * objectives, because objectives can be applied to a results file later. */
static void record_unfired_random_faults(struct run *run)
{
    const struct action_outcomes *outcomes = measures_state(run->measures, &family_items);
    for (uint32_t i = 0; i < run->scenario->item_count; i++) {
        const struct item *entry = &run->scenario->items[i];
        if (entry->chaos && !entry->optional && !action_does(entry->action, EFFECT(HEALS)) &&
            !outcomes->items[i].began)
            add_sample(run, 0, SAMPLE_NOT_FIRED, i);
    }
}

void run_sample_objectives(struct run *run)
{
    const struct expectations *objectives = &run->scenario->objectives;
    run->objective_sample_count = 0;
    record_unfired_random_faults(run);
    for (uint32_t i = 0; i < objectives->count; i++) {
        struct metric_ref ref;
        const char *statistic;
        if (expectation_resolve(&objectives->items[i], &ref, &statistic))
            collect_objective_samples(run, i, &ref);
    }
}
