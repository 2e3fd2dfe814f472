#include "sim/observe/run/objective_samples.h"
#include "sim/observe/run/account.h"

#include <math.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/observe/measure/outage.h"
#include "sim/observe/measure/repair.h"
#include "sim/observe/measure/service.h"
#include "sim/observe/metrics/items.h"
#include "sim/observe/run/disturbance.h"
#include "sim/observe/run/expectation.h"
#include "sim/observe/run/untested.h"
#include "sim/observe/run/verdict.h"
#include "sim/observe/run/waiting.h"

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
    if (runs_may_end_early(scenario) && !objective->window &&
        metric_list_contains("availability leaderless_share terms.per_minute", name))
        return "a rate needs whole runs; remove \"until\"";
    if (family_at(ref->family)->of_topics && !scenario->layout.partition_count)
        return "the scenario has no topics";
    if (metric_list_contains("produce.* produce_ms acked_ms", name) && !has_producer(scenario))
        return "the scenario has no producer";
    if (family_at(ref->family)->of_consumers && !scenario->consumer_count)
        return "the scenario has no consumer";
    if (metric_list_contains("read.*", name) && !scenario->any_reads)
        return "no client reads";
    if (metric_list_contains("client.* clients.* command.* request.* commit_gap_ms", name) &&
        !scenario->client_count)
        return "the scenario has no client";
    return why_window_has_no_value(objective, ref);
}

bool next_request_sample(const struct time_counts *requests, size_t *bucket,
                         struct expectation_sample *sample)
{
    while (requests && *bucket <= requests->size) {
        size_t at = (*bucket)++;
        sample->requests = at < requests->size ? requests->counts[at] : requests->unended;
        if (sample->requests) {
            sample->value = at < requests->size ? time_counts_bucket_ms(at) : (double)NAN;
            return true;
        }
    }
    return false;
}

static void append_sample(struct run *run, struct expectation_sample sample)
{
    run->objective_samples =
        make_room(run->objective_samples, &run->objective_sample_room,
                  run->objective_sample_count + 1, sizeof *run->objective_samples);
    run->objective_samples[run->objective_sample_count++] = sample;
}

static void add_sample(struct run *run, uint32_t position, enum expectation_sample_kind kind,
                       double value)
{
    append_sample(run, (struct expectation_sample){position, kind, value, 0});
}

/* Returns true if the run ended normally. If the scenario's `until` condition ended it, the
 * objective's time window, if any, must have begun by then. */
static bool is_run_complete_for(const struct run *run, const struct expectation *objective)
{
    if (run->end == RUN_UNTIL)
        return !objective->window ||
               run->scenario->windows[objective->window - 1].from_ns < run->duration_ns;
    return run->end == RUN_DURATION || run->end == RUN_NOTHING_LEFT;
}

/* Returns true if a leader that the metric is about never came. Such a run may have no failover
 * time, but must not pass a limit on it. */
static bool is_needed_failover_missing(const struct run *run, const struct metric_ref *ref,
                                       uint32_t window)
{
    const struct period period = measures_period(run->measures, window);
    if (window && ref->is_counted)
        return false;
    uint32_t subjects =
        ref->metric->kind == METRIC_EPISODE ? OUTAGES_OF(LEADER) : OUTAGES_OF_LEADERS;
    for (struct outage one = {0}; outage_next(run->measures, subjects, &one);)
        if (one.ending == ENDED_NEVER && (one.cold_start || one.subject == OUTAGE_OF_PARTITION) &&
            (!window || one.from_ns < period.to_ns))
            return true;
    return false;
}

/* Once a fault has fired, an objective on convergence is about that fault. */
static bool leaves_out_cold_start(const struct run *run, const struct expectation *objective)
{
    const struct period period = measures_period(run->measures, objective->window);
    for (uint32_t i = 0; i < run->cluster->deed_count; i++)
        if (action_disturbs(run->cluster->deeds[i].action))
            return convergence_is_cold_start(run->measures, &period);
    return false;
}

#define COUNTS_OF_TERMS "term.last terms.begun terms.failed* split_votes fault.new_terms"
#define COUNTS_OF_FAILED_REQUESTS                                                                  \
    "client.failed_share produce.unknown command.refused command.unknown read.refused "            \
    "read.unknown request.failed*"

bool count_may_keep_growing(const struct scenario *scenario, const struct metric *metric,
                            uint32_t open, uint32_t harms)
{
    if (!open || metric->kind != METRIC_RUN)
        return false;
    uint32_t unended = scenario_has_repairs(scenario) ? open & harms : open;
    return (harms_have(unended, HARM_no_leader) &&
            metric_list_contains(COUNTS_OF_TERMS " campaigns", metric->name)) ||
           (harms_have(unended, HARM_clients_unserved) &&
            metric_list_contains(COUNTS_OF_FAILED_REQUESTS, metric->name));
}

/* An outage begins no terms if pre-vote prevents them, and no campaigns if all voters are down. */
static bool count_keeps_growing(const struct run *run, const struct metric *metric)
{
    if (!count_may_keep_growing(run->scenario, metric, run->account.open, run->account.harms))
        return false;
    if (metric_list_contains(COUNTS_OF_FAILED_REQUESTS, metric->name))
        return true;
    const struct episode *outages;
    const struct campaign *campaigns;
    uint32_t last = measures_episodes(run->measures, &outages) - 1;
    bool of_terms = metric_list_contains(COUNTS_OF_TERMS, metric->name);
    for (uint32_t i = measures_campaigns(run->measures, &campaigns);
         i-- > 0 && campaigns[i].at_ns >= outages[last].begin_ns;)
        if (!of_terms || !campaigns[i].prevote)
            return true;
    return false;
}

/* Adds this run's values for the objective at `position` to run->objective_samples, with markers if
 * it was unmeasurable or cut off. */
static void collect_objective_samples(struct run *run, uint32_t position,
                                      const struct metric_ref *ref)
{
    const struct expectation *objective = &run->scenario->objectives.items[position];
    bool finished = is_run_complete_for(run, objective);
    if (why_objective_is_unmeasurable(run->scenario, objective, ref) ||
        !measure_is_seen(run->measures, ref)) {
        add_sample(run, position, SAMPLE_UNMEASURED, 0);
        return;
    }
    struct samples samples = measure_samples(run->measures, ref, objective->window);
    if (!finished)
        add_sample(run, position, SAMPLE_CUT_OFF, 0);
    if (samples.requests) {
        struct expectation_sample sample = {.expectation = position, .kind = SAMPLE_MEASURED};
        for (size_t bucket = 0; next_request_sample(samples.requests, &bucket, &sample);)
            if (finished || !isnan(sample.value))
                append_sample(run, sample);
        return;
    }
    if (metric_is_convergence(ref) && leaves_out_cold_start(run, objective))
        samples = (struct samples){0};
    bool at_least = run_has_lower_bound(run, objective, ref) ||
                    (!objective->window && count_keeps_growing(run, ref->metric));
    for (uint32_t i = 0; i < samples.count; i++)
        add_sample(run, position, at_least ? SAMPLE_AT_LEAST : SAMPLE_MEASURED, samples.items[i]);
    if (!samples.count && !samples.unended && metric_is_of_failovers(ref))
        samples.unended = is_needed_failover_missing(run, ref, objective->window);
    for (uint32_t i = 0; finished && i < samples.unended; i++)
        add_sample(run, position, SAMPLE_MEASURED, NAN);
}

/* Adds a SAMPLE_NOT_FIRED marker for each random fault that never changed anything. This is done
 * even without objectives, because objectives can be applied to a results file later. */
static void record_unfired_random_faults(struct run *run)
{
    const struct action_outcomes *outcomes = measures_state(run->measures, &family_items);
    for (uint32_t i = 0; i < run->scenario->item_count; i++) {
        const struct item *entry = &run->scenario->items[i];
        if (entry->chaos && !entry->optional && !action_does(entry->action, EFFECT(HEALS)) &&
            (!outcomes->items[i].first ||
             judge_item_effect(outcomes, run->cluster, i) != ITEM_FINE))
            add_sample(run, 0, SAMPLE_NOT_FIRED, i);
    }
}

static void record_wait(struct run *run)
{
    const struct wait_effects effects = wait_effects_of(run);
    struct expectation_sample sample;
    for (uint32_t at = 0; wait_effects_next_sample(&effects, run->scenario, &at, &sample);)
        append_sample(run, sample);
    if (health_wait_is_unfinished(&run->cluster->health_wait))
        add_sample(run, 0, SAMPLE_NOT_FIRED, run->cluster->health_wait.item - 1);
}

static void record_missed_faults(struct run *run)
{
    struct expectation_sample samples[MISSED_FAULTS_SAMPLES];
    if (missed_faults_of(run, samples))
        for (size_t i = 0; i < countof(samples); i++)
            append_sample(run, samples[i]);
}

static void record_untested_actions(struct run *run)
{
    if (!harms_have(account_unexpected(&run->account), HARM_fault_not_fired))
        return;
    const struct harm_view view = harm_view_of(run->cluster, run->measures);
    for (uint32_t i = 0; i < run->scenario->item_count; i++)
        if (action_tested_nothing(&view, i))
            add_sample(run, 0, SAMPLE_NO_EFFECT, i);
}

void run_sample_objectives(struct run *run)
{
    const struct expectations *objectives = &run->scenario->objectives;
    run->objective_sample_count = 0;
    record_unfired_random_faults(run);
    if (run->scenario->waits_for_health)
        record_wait(run);
    record_missed_faults(run);
    record_untested_actions(run);
    for (uint32_t i = 0; i < objectives->count; i++) {
        struct metric_ref ref;
        const char *statistic;
        if (expectation_resolve(&objectives->items[i], &ref, &statistic))
            collect_objective_samples(run, i, &ref);
    }
}
