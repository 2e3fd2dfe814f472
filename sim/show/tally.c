#include "sim/show/tally.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/spool.h"
#include "sim/base/statistics.h"
#include "sim/show/ending.h"

/* The shortest run for which a rate or a share of time is meaningful. */
#define RATE_MIN_NS (60 * NS_PER_S)

/* Samples of a duration, in ms. A duration is unfinished if it was still going on when its run
 * ended; its length so far is kept. A spool is a list of numbers that overflows to a file. */
struct times {
    struct spool ended, unended;
    struct spool sizes;      /* for each run that has samples: how many ended, how many did not */
    uint64_t run, in_run[2]; /* the latest run and its counts, not yet in `sizes` */
};

struct leaders {
    struct times convergence, failover[RESULT_CAUSES_MAX], convergence_of[RESULT_CAUSES_MAX];
    /* For each cause: its longest outage in the latest run that had one, and the sum of those. */
    uint64_t longest_us[RESULT_CAUSES_MAX], slowness_us[RESULT_CAUSES_MAX];
};

struct results_tally {
    const struct scenario *scenario;
    struct results results; /* the counts so far; times are filled in at the end */
    struct leaders raft, partitions;
    struct times cold_starts, waits, cold_waits;
    struct spool_file file;
    struct result_curves *curves; /* or NULL */
    struct tallied_run run;       /* the run being added */
    bool whole_runs;              /* every run lasted its whole duration, long enough for a rate */
    uint64_t outage_ms, outage_rest_ns; /* integers, so that the order of runs cannot matter */
    uint64_t timed_terms;               /* terms begun within the duration */
    uint64_t elections;                 /* Raft elections in the current run */
    uint64_t simulated_ms;              /* sum over all runs */
    struct run_hits changes;            /* Raft elections, except each run's first */
    /* For each cause of failover, the lowest limit that the scenario's "expect" puts on
     * failover.total_ms, the time until a new leader's first commit. */
    double total_bounds_ms[CAUSE_COUNT];
};

/* Records, for each cause of failover, the lowest upper limit that `expect` puts on the metric
 * failover.total_ms (the time until a new leader's first commit). */
static void collect_total_ms_limits(struct results_tally *tally, const struct expectations *expect)
{
    for (uint32_t i = 0; i < expect->count; i++) {
        const struct expectation *one = &expect->items[i];
        struct metric_ref ref;
        const char *statistic;
        if (one->word || !expectation_resolve(one, &ref, &statistic) || ref.startup ||
            ref.metric->kind != METRIC_EPISODE || strcmp(ref.metric->name, "total_ms") != 0)
            continue;
        for (const struct bound *bound = one->bounds; bound < one->bounds + one->bound_count;
             bound++)
            for (uint32_t cause = 0; cause < CAUSE_COUNT; cause++)
                if (bound->time && (bound->op == BOUND_LE || bound->op == BOUND_LT) &&
                    (!ref.one_cause || ref.cause == cause))
                    tally->total_bounds_ms[cause] =
                        fmin(tally->total_bounds_ms[cause], bound->number);
    }
}

struct results_tally *results_tally_new(const struct scenario *scenario)
{
    struct results_tally *tally = allocate(1, sizeof *tally);
    bool topics = scenario->layout.partition_count > 0;
    tally->scenario = scenario;
    tally->results = (struct results){.topics = topics,
                                      .producers = topics && !scenario->consumer_count,
                                      .controller = topics && scenario->elector->controller,
                                      .epochs = scenario_is_kraft(scenario)};
    tally->whole_runs = !scenario->until.given && !scenario->until_failover &&
                        !scenario->recovered_ns && scenario->duration_ns >= RATE_MIN_NS;
    for (uint32_t cause = 0; cause < CAUSE_COUNT; cause++)
        tally->total_bounds_ms[cause] = INFINITY;
    collect_total_ms_limits(tally, &scenario->expect);
    collect_total_ms_limits(tally, &scenario->sweep_expect);
    return tally;
}

void results_keep_curves(struct results_tally *tally, struct result_curves *curves)
{
    tally->curves = curves;
}

/* Returns the name of the metric that supplies this per-run count. */
const char *tallied_metric(enum tallied_count count)
{
    static const char *const names[TALLIED_COUNTS] = {
        [TALLIED_TERMS] = "terms.begun",
        [TALLIED_FAILED_TERMS] = "terms.failed",
        [TALLIED_CHANGES] = "leader_changes",
        [TALLIED_UNCONVERGED] = "not_converged",
        [TALLIED_PARTITION_CHANGES] = "partition.leader_changes",
        [TALLIED_PARTITION_REELECTIONS] = "partition.reelections",
        [TALLIED_PARTITION_UNCONVERGED] = "partition.not_converged"};
    return names[count];
}

/* ---- one run ---- */

/* Adds the current run's count, `in_run`, to the total, the sum of squares, the minimum and the
 * maximum. Remembers the seed of the run with the maximum. */
static void add_per_run_count(struct results_tally *tally, struct result_count *count,
                              uint64_t in_run)
{
    count->total += in_run;
    count->squares += in_run * in_run;
    count->least = tally->results.runs == 1 ? in_run : min_u64(count->least, in_run);
    if (tally->results.runs == 1 || in_run > count->most ||
        (in_run == count->most && tally->run.seed < count->seed)) {
        count->most = in_run;
        count->seed = tally->run.seed;
    }
}

/* Rounds to an integer, or returns 0 if the number is NaN or out of range. The number may come from
 * a results file, which cannot be trusted. */
static uint64_t round_to_count(double number)
{
    return number > 0 && number < 0x1p63 ? (uint64_t)(int64_t)(number + 0.5) : 0;
}

/* Moves the latest run's counts of finished and unfinished samples into times->sizes. */
static void flush_run_counts(struct results_tally *tally, struct times *times)
{
    for (int i = 0; i < 2 && times->run; i++) {
        spool_add(&times->sizes, &tally->file, (double)times->in_run[i]);
        times->in_run[i] = 0;
    }
}

/* Records a duration for the current run, unless it is NaN. `unended` means that it was still going
 * on when the run ended. */
static void add_time_sample(struct results_tally *tally, struct times *times, double ms,
                            bool unended)
{
    if (isnan(ms))
        return;
    if (times->run != tally->results.runs)
        flush_run_counts(tally, times);
    times->run = tally->results.runs;
    times->in_run[unended]++;
    spool_add(unended ? &times->unended : &times->ended, &tally->file, ms);
}

/* Begins a run in the tally, and adds its whole-run figures, such as term counts and client waits.
 * The caller then adds its outages, and calls results_end_run. */
void results_begin_run(struct results_tally *tally, const struct tallied_run *run)
{
    struct results *results = &tally->results;
    tally->run = *run;
    tally->elections = 0;
    results->runs++;
    results->followers_unseen |= run->of_servers;
    tally->simulated_ms += run->simulated_ns / NS_PER_MS;
    add_per_run_count(tally, &results->terms, round_to_count(run->counts[TALLIED_TERMS]));
    add_per_run_count(tally, &results->failed_terms,
                      round_to_count(run->counts[TALLIED_FAILED_TERMS]));
    add_per_run_count(tally, &results->raft.changes, round_to_count(run->counts[TALLIED_CHANGES]));
    results->raft.unconverged += round_to_count(run->counts[TALLIED_UNCONVERGED]);
    if (results->topics) {
        uint64_t changes = round_to_count(run->counts[TALLIED_PARTITION_CHANGES]);
        add_per_run_count(tally, &results->partitions.changes, changes);
        add_per_run_count(tally, &results->partitions.elections,
                          changes + round_to_count(run->counts[TALLIED_PARTITION_REELECTIONS]));
        results->partitions.unconverged +=
            round_to_count(run->counts[TALLIED_PARTITION_UNCONVERGED]);
    }
    add_time_sample(tally, &tally->waits, run->wait_ms, run->still_waits);
    add_time_sample(tally, &tally->cold_waits, run->cold_wait_ms, false);
    tally->whole_runs &= run->simulated_ns >= tally->scenario->duration_ns;
    if (tally->whole_runs) {
        uint64_t outage_ns = round_to_count(run->leaderless_share * (double)run->simulated_ns);
        tally->timed_terms +=
            round_to_count(run->terms_per_minute * value_ms(run->simulated_ns).number / 60e3);
        tally->outage_ms += outage_ns / NS_PER_MS;
        tally->outage_rest_ns += outage_ns % NS_PER_MS;
    }
}

/* Records the outage's length under its cause. An `open` outage lasts until the end of the run, and
 * is recorded as unfinished. */
static void add_failover(struct results_tally *tally, struct leaders *leaders,
                         const struct tallied_outage *outage, bool open)
{
    uint64_t end_ns = max_u64(tally->run.end_ns, outage->begin_ns);
    must(outage->cause < RESULT_CAUSES_MAX);
    double ms = open ? value_ms(end_ns - outage->begin_ns).number : outage->outage_ms;
    uint64_t *longest_us = &leaders->longest_us[outage->cause];
    uint64_t before_us =
        leaders->failover[outage->cause].run == tally->results.runs ? *longest_us : 0;
    *longest_us = max_u64(before_us, round_to_count(ms * 1000));
    leaders->slowness_us[outage->cause] += *longest_us - before_us;
    add_time_sample(tally, &leaders->failover[outage->cause], ms, open);
    add_time_sample(tally, &leaders->convergence_of[outage->cause], outage->convergence_ms, false);
}

/* Adds one Raft outage or startup election of the current run to the tally. */
void results_add_raft_outage(struct results_tally *tally, const struct tallied_outage *outage)
{
    struct results *results = &tally->results;
    bool cold = outage->cause == CAUSE_START;
    if (!cold)
        add_failover(tally, &tally->raft, outage, outage->outcome == OUTCOME_OPEN);
    if (outage->outcome == OUTCOME_RESUMED)
        results->unchecked_failovers += outage->outage_ms > tally->total_bounds_ms[outage->cause];
    results->resumed += outage->outcome == OUTCOME_RESUMED;
    if (outage->outcome != OUTCOME_ELECTED)
        return;
    struct first_terms *first = cold ? &results->cold_first_terms : &results->first_terms;
    tally->elections++;
    first->elections++;
    first->won += outage->won_in_first_term > 0;
    results->followers_unseen |= !isnan(outage->convergence_ms) && isnan(outage->announce_ms);
    if (!cold || !tally->run.of_servers)
        add_time_sample(tally, cold ? &tally->cold_starts : &tally->raft.convergence,
                        outage->convergence_ms, false);
}

/* Adds one partition outage of the current run to the tally. */
void results_add_partition_outage(struct results_tally *tally, const struct tallied_outage *outage)
{
    if (outage->cause == PARTITION_LOST_START || outage->outcome == PARTITION_KEPT)
        return;
    add_failover(tally, &tally->partitions, outage, outage->outcome == PARTITION_OPEN);
    add_time_sample(tally, &tally->partitions.convergence, outage->convergence_ms, false);
}

/* Adds the current run's counts of Raft elections and leader changes to the tally. */
void results_end_run(struct results_tally *tally)
{
    run_hits_add(&tally->changes, tally->elections ? tally->elections - 1 : 0, 1);
    add_per_run_count(tally, &tally->results.raft.elections, tally->elections);
}

/* ---- a finished run ---- */

static double number_or_nan(struct value value)
{
    return value.known ? value.number : (double)NAN;
}

static struct metric_ref resolve_builtin_metric(const char *name)
{
    struct metric_ref ref;
    bool known = metric_resolve(name, &ref, NULL);
    must(known);
    return ref;
}

/* Returns the metric's value in the run, or NaN if it was not measured or has no value. */
static double metric_value_or_nan(const struct run *run, const struct metric_ref *ref)
{
    bool seen =
        metric_is_measured(ref->metric, run->scenario) && measure_is_seen(run->measures, ref);
    return seen ? number_or_nan(measure_value(run->measures, ref, 0)) : (double)NAN;
}

static struct tallied_run read_run_metrics(const struct run *run)
{
    struct metric_ref wait = resolve_builtin_metric(RESULTS_WAIT),
                      cold_wait = resolve_builtin_metric(RESULTS_COLD_WAIT);
    struct tallied_run metrics = {.seed = run->seed,
                                  .simulated_ns = run->duration_ns,
                                  .end_ns = run->simulated_ns,
                                  .leaderless_share = run_metric(run, "leaderless_share"),
                                  .terms_per_minute = run_metric(run, "terms.per_minute"),
                                  .wait_ms = metric_value_or_nan(run, &wait),
                                  .cold_wait_ms = cluster_knows(run->cluster, KNOWS_START)
                                                      ? metric_value_or_nan(run, &cold_wait)
                                                      : (double)NAN,
                                  .still_waits =
                                      harms_that_lengthen(wait.metric) & run->account.open,
                                  .of_servers = !cluster_knows(run->cluster, KNOWS_START)};
    for (enum tallied_count i = 0; i < TALLIED_COUNTS; i++)
        metrics.counts[i] = run_metric(run, tallied_metric(i));
    return metrics;
}

void results_add_run(struct results_tally *tally, const struct run *run)
{
    const struct metric_ref outage = resolve_builtin_metric("failover.outage_ms");
    const struct metric_ref convergence = resolve_builtin_metric("failover.convergence_ms");
    const struct metric_ref first_term = resolve_builtin_metric("failover.won_in_first_term");
    const struct metric_ref announce = resolve_builtin_metric("failover.announce_ms");
    const struct metric_ref partition_failover = resolve_builtin_metric("partition.failover_ms");
    const struct metric_ref partition_convergence =
        resolve_builtin_metric("partition.convergence_ms");
    const struct episode *one;
    const struct partition_episode *partition;
    struct tallied_run metrics = read_run_metrics(run);
    bool unended;
    results_begin_run(tally, &metrics);
    for (uint32_t left = measures_episodes(run->measures, &one); left; left--, one++)
        results_add_raft_outage(
            tally,
            &(struct tallied_outage){one->begin_ns, one->cause, one->outcome,
                                     number_or_nan(episode_value(&outage, one, &unended)),
                                     number_or_nan(episode_value(&convergence, one, &unended)),
                                     number_or_nan(episode_value(&first_term, one, &unended)),
                                     number_or_nan(episode_value(&announce, one, &unended))});
    for (uint32_t left = measures_partitions(run->measures, &partition); left; left--, partition++)
        results_add_partition_outage(
            tally, &(struct tallied_outage){.begin_ns = partition->begin_ns,
                                            .cause = partition->cause,
                                            .outcome = partition->outcome,
                                            .outage_ms = number_or_nan(partition_value(
                                                &partition_failover, partition, &unended)),
                                            .convergence_ms = number_or_nan(partition_value(
                                                &partition_convergence, partition, &unended))});
    results_end_run(tally);
}

/* Sets the words that are printed for the cause "crash", such as "stop" or "crash or wipe". */
static void set_crash_label(struct leader_results *leaders, struct short_text words)
{
    for (uint32_t i = 0; i < leaders->cause_count; i++)
        if (strcmp(leaders->failover[i].name, cause_name(CAUSE_CRASH)) == 0)
            leaders->failover[i].words = words;
}

struct results results_of_run(const struct run *run)
{
    struct results_tally *tally = results_tally_new(run->scenario);
    results_add_run(tally, run);
    struct results results = results_tally_finish(tally);
    results.rates.given &=
        cluster_knows(run->cluster, KNOWS_EVENTS); /* real runs have no simulated rate */
    set_crash_label(&results.raft, process_end_label(ways_leader_processes_ended(run)));
    set_crash_label(&results.partitions, broker_process_end_label(run));
    return results;
}

/* ---- all runs ---- */

/* Returns a percentile of the times. Unfinished times (still going on when their run ended) rank
 * above all finished times. If the percentile falls on an unfinished time, the result is a lower
 * bound, computed from the lengths so far. `items` must begin with the finished times, sorted. */
static struct result_time quantile_of(double *items, const struct result_times *times,
                                      uint64_t percent)
{
    uint64_t rank = quantile_rank(times->count, percent, 100);
    uint64_t ended = times->count - times->unended;
    return (struct result_time){true, rank > ended,
                                rank > ended ? statistics_select(items, times->count, rank)
                                             : items[rank - 1]};
}

/* Returns the effective sample size, allowing for correlation between the times of one run. */
static uint64_t effective_sample_size(const struct results_tally *tally, const struct times *times,
                                      struct sorted_values sorted)
{
    size_t runs = spool_count(&times->sizes) / 2;
    if (runs == sorted.all)
        return runs;
    struct size_estimator size_estimator = effective_size_begin(sorted, runs);
    double *sizes = allocate(2 * runs, sizeof *sizes);
    double *ended = allocate(sorted.count, sizeof *ended);
    spool_read(&times->sizes, &tally->file, sizes);
    spool_read(&times->ended, &tally->file, ended);
    for (size_t run = 0, at = 0; run < runs; run++) {
        for (size_t left = (size_t)sizes[2 * run]; left; left--)
            effective_size_add_value(&size_estimator, run, ended[at++]);
        for (size_t left = (size_t)sizes[2 * run + 1]; left; left--)
            effective_size_add_value(&size_estimator, run, INFINITY);
    }
    free(sizes);
    free(ended);
    return effective_size_finish(&size_estimator);
}

/* Returns the value at the 1-based `rank`, or infinity if the rank is beyond the finished
 * values. */
static double value_at_rank(struct sorted_values sorted, uint64_t rank)
{
    return rank <= sorted.count ? sorted.items[rank - 1] : (double)INFINITY;
}

struct result_bounds result_quantile_bounds(struct sorted_values sorted, uint64_t independent,
                                            uint64_t percent)
{
    struct ranks ranks;
    if (!quantile_interval_ranks(sorted.all, independent, percent, 100, &ranks) ||
        ranks.low > sorted.count)
        return (struct result_bounds){.known = false};
    return (struct result_bounds){true, value_at_rank(sorted, ranks.low),
                                  value_at_rank(sorted, ranks.high)};
}

/* Computes the percentiles and their confidence intervals, and frees the samples in `times`. Also
 * writes the percentiles 0 to 100 to `curve`, unless it is NULL. */
static struct result_times summarise_times(struct results_tally *tally, struct times *times,
                                           double *curve)
{
    size_t ended = spool_count(&times->ended), unended = spool_count(&times->unended);
    struct result_times result = {.count = ended + unended, .unended = unended};
    if (result.count == 0)
        return result;
    double *items = allocate(result.count, sizeof *items);
    const struct sorted_values sorted = {items, ended, result.count};
    flush_run_counts(tally, times);
    spool_read(&times->ended, &tally->file, items);
    spool_read(&times->unended, &tally->file, items + ended);
    statistics_sort(items, ended);
    uint64_t independent = effective_sample_size(tally, times, sorted);
    result.p50_bounds = result_quantile_bounds(sorted, independent, 50);
    result.p99_bounds = result_quantile_bounds(sorted, independent, 99);
    for (uint64_t percent = 0; curve && percent < CURVE_POINTS; percent++)
        curve[percent] =
            value_at_rank(sorted, percent ? quantile_rank(result.count, percent, 100) : 1);
    /* Go from the lowest percentile to the highest. quantile_of needs `items` sorted, but reorders
     * them if a percentile falls on an unfinished time. All higher percentiles then fall on
     * unfinished times too, and need no order. */
    result.p50 = quantile_of(items, &result, 50);
    if (result.count >= RESULT_P99_SAMPLES)
        result.p99 = quantile_of(items, &result, 99);
    result.longest = quantile_of(items, &result, 100);
    result.p50_bounds.known &= !result.p50.at_least;
    result.p99_bounds.known &= !result.p99.at_least;
    free(items);
    spool_close(&times->ended);
    spool_close(&times->unended);
    spool_close(&times->sizes);
    return result;
}

/* Orders causes of failover: the slowest first, then the longest, and by name. */
static int compare_causes(const void *a, const void *b)
{
    const struct result_cause *x = a, *y = b;
    if (x->slowness_us != y->slowness_us)
        return compare_numbers(&y->slowness_us, &x->slowness_us);
    if (x->times.longest.ms != y->times.longest.ms)
        return x->times.longest.ms < y->times.longest.ms ? 1 : -1;
    return strcmp(x->name, y->name);
}

/* Computes the percentiles of convergence and of each cause's failovers, sorts the causes, and
 * frees the samples in `leaders`. */
static void summarise_leader_results(struct results_tally *tally, struct leaders *leaders,
                                     struct leader_results *results)
{
    results->convergence = summarise_times(tally, &leaders->convergence, NULL);
    bool raft = leaders == &tally->raft;
    for (uint32_t id = 0; id < RESULT_CAUSES_MAX; id++) {
        double *curve = tally->curves ? tally->curves->failover[!raft][id] : NULL;
        struct result_cause cause = {
            .id = id, .times = summarise_times(tally, &leaders->failover[id], curve)};
        if (!cause.times.count)
            continue;
        cause.convergence = summarise_times(tally, &leaders->convergence_of[id], NULL);
        cause.slowness_us = leaders->slowness_us[id];
        cause.name =
            raft ? cause_name((enum cause)id) : partition_cause_name((enum partition_cause)id);
        snprintf(cause.words.text, sizeof cause.words.text, "%s", cause.name);
        cause.planned = raft ? id == CAUSE_TRANSFER
                             : id == PARTITION_LOST_PREFERRED || id == PARTITION_LOST_MANUAL ||
                                   id == PARTITION_LOST_STOP;
        results->failover[results->cause_count++] = cause;
    }
    stable_sort(results->failover, results->cause_count, sizeof *results->failover, compare_causes);
}

/* Marks client.wait_ms as a lower bound if the clients send commands without expecting replies, and
 * the metric is less than half of the longest outage. For such clients the metric covers only
 * commands that reach a running node, so it can miss most of an outage. */
static void mark_waits_as_lower_bounds(const struct scenario *scenario, struct results *results)
{
    for (uint32_t i = 0; !scenario->any_calls && !results->topics && i < results->raft.cause_count;
         i++)
        if (2 * results->waits.longest.ms < results->raft.failover[i].times.longest.ms)
            results->waits.p50.at_least = results->waits.longest.at_least =
                results->waits.count > 0;
}

/* Returns the real cluster's rate of leader changes (the scenario's "measured") and the simulated
 * one, for comparison. */
static struct change_rates leader_change_rates(const struct results_tally *tally,
                                               const struct results *results)
{
    uint64_t elections = results->raft.elections.total;
    return (struct change_rates){
        .given = true,
        .has_faults = tally->scenario->item_count > 0,
        .leaderless = !elections || results->leaderless_share.number > 0.5,
        .measured = {{.runs = 1, .hits = tally->scenario->measured.leader_changes, .count = 1},
                     tally->scenario->measured.over_ns / NS_PER_MS},
        .simulated = {tally->changes, tally->simulated_ms}};
}

struct results results_tally_finish(struct results_tally *tally)
{
    struct results results = tally->results;
    summarise_leader_results(tally, &tally->raft, &results.raft);
    summarise_leader_results(tally, &tally->partitions, &results.partitions);
    set_crash_label(&results.raft,
                    process_end_label(ways_leader_process_can_end(tally->scenario, false)));
    set_crash_label(&results.partitions,
                    process_end_label(ways_leader_process_can_end(tally->scenario, true)));
    results.cold_starts = summarise_times(tally, &tally->cold_starts,
                                          tally->curves ? tally->curves->cold_start : NULL);
    results.only_cold_starts = !results.raft.convergence.count && results.cold_starts.count;
    if (results.only_cold_starts)
        results.raft.convergence = results.cold_starts;
    if (!results.first_terms.elections)
        results.first_terms = results.cold_first_terms;
    results.waits = summarise_times(tally, &tally->waits, NULL);
    results.cold_waits = summarise_times(tally, &tally->cold_waits, NULL);
    mark_waits_as_lower_bounds(tally->scenario, &results);
    if (tally->whole_runs && results.runs) {
        double all_ms = value_ms(tally->scenario->duration_ns).number * (double)results.runs;
        double outage_ms = (double)tally->outage_ms + value_ms(tally->outage_rest_ns).number;
        results.terms_per_minute = value_of((double)tally->timed_terms * 60e3 / all_ms);
        results.leaderless_share = value_of(outage_ms / all_ms);
    }
    if (tally->scenario->measured.given)
        results.rates = leader_change_rates(tally, &results);
    spool_file_close(&tally->file);
    free(tally);
    return results;
}
