#include "sim/show/tally.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/statistics.h"
#include "sim/show/ending.h"

/* The shortest run for which a rate or a share of time is meaningful. */
#define RATE_MIN_NS (60 * NS_PER_S)

/* Rounds to an integer, or returns 0 if the number is NaN or out of range. The number may come from
 * a results file, which cannot be trusted. */
static uint64_t round_to_count(double number)
{
    return number > 0 && number < 0x1p63 ? (uint64_t)(int64_t)(number + 0.5) : 0;
}

/* ---- times ---- */

/* Returns a percentile of the times. Unfinished times (still going on when their run ended) rank
 * above all finished times. If the percentile falls on an unfinished time, the result is a lower
 * bound, computed from the lengths so far. `items` must begin with the finished times, sorted. */
static struct result_time quantile_of(double *items, const struct result_times *times,
                                      uint64_t percent, bool of_repairs)
{
    uint64_t rank = quantile_rank(times->count, percent, 100);
    uint64_t ended = times->count - times->unended;
    return (struct result_time){true, rank > ended,
                                rank > ended ? statistics_select(items, times->count, rank)
                                             : items[rank - 1],
                                rank > ended && of_repairs};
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

/* Computes the percentiles of a metric's samples and their confidence intervals, and frees the
 * samples. Also writes the percentiles 0 to 100 to `curve`, unless it is NULL. */
static struct result_times summarise_samples(const struct pool *pool, struct metric_ref ref,
                                             struct pooled samples, double *curve)
{
    struct result_times result = {.count = samples.all, .unended = samples.all - samples.ended};
    double *items = samples.items;
    if (result.count == 0) {
        free(items);
        return result;
    }
    const struct sorted_values sorted = {items, samples.ended, samples.all};
    uint64_t independent = pool_independent(pool, &ref, samples);
    bool of_repairs = unended_means_until_repaired(&pool->objectives);
    result.p50_bounds = result_quantile_bounds(sorted, independent, 50);
    result.p99_bounds = result_quantile_bounds(sorted, independent, 99);
    for (uint64_t percent = 0; curve && percent < CURVE_POINTS; percent++)
        curve[percent] =
            value_at_rank(sorted, percent ? quantile_rank(result.count, percent, 100) : 1);
    /* Go from the lowest percentile to the highest. quantile_of needs `items` sorted, but reorders
     * them if a percentile falls on an unfinished time. All higher percentiles then fall on
     * unfinished times too, and need no order. */
    result.p50 = quantile_of(items, &result, 50, of_repairs);
    if (result.count >= RESULT_P99_SAMPLES)
        result.p99 = quantile_of(items, &result, 99, of_repairs);
    result.longest = quantile_of(items, &result, 100, of_repairs);
    result.p50_bounds.known &= !result.p50.at_least;
    result.p99_bounds.known &= !result.p99.at_least;
    free(items);
    return result;
}

/* Summarises a metric, with or without the times that never ended. */
static struct result_times summarise_times(const struct pool *pool, struct metric_ref ref,
                                           bool with_unended, double *curve)
{
    struct pooled samples = pool_samples(pool, &ref);
    if (!with_unended)
        samples.all = samples.ended;
    return summarise_samples(pool, ref, samples, curve);
}

/* Raises each run's entry in `longest` to its outages' values of the metric, or their lower bounds.
 * A cold start counts only if it never ended. */
static void raise_to_longest_outage(const struct pool *pool, const char *name, double *longest)
{
    struct metric_ref ref = metric_named(name);
    for (ref.cause = CAUSE_START; ref.cause < CAUSES_MAX; ref.cause++) {
        ref.startup = ref.cause == CAUSE_START;
        ref.one_cause = !ref.startup;
        size_t rows = pool_rows(pool, &ref);
        if (!rows)
            continue;
        double *values = pool_values(pool, &ref), *runs = pool_field(pool, &ref, POOL_RUN);
        double *bounds = pool_field(pool, &ref, POOL_UNTIL_END_MS);
        for (size_t i = 0; i < rows; i++)
            if (!ref.startup || isinf(values[i]))
                longest[(size_t)runs[i]] =
                    fmax(longest[(size_t)runs[i]], isinf(values[i]) ? bounds[i] : values[i]);
        free(values);
        free(runs);
        free(bounds);
    }
}

/* Summarises failover_ms or convergence_ms over the runs that lost a leader. The metric is null if
 * an outage never ended; the run's outages then give a lower bound. */
static struct result_times summarise_runs(const struct pool *pool, const char *name,
                                          const char *of_raft, const char *of_partitions)
{
    const struct metric_ref ref = metric_named(name);
    double *longest = allocate((size_t)pool->runs + 1, sizeof *longest);
    for (size_t run = 0; run < pool->runs; run++)
        longest[run] = NAN;
    raise_to_longest_outage(pool, of_raft, longest);
    raise_to_longest_outage(pool, of_partitions, longest);
    bool is_stored = columns_find(pool->columns, &ref) != NO_COLUMN; /* not in the oldest stores */
    double *values = pool_values(pool, &ref);
    size_t ended = 0, unended = 0;
    for (size_t run = 0; run < pool->runs; run++) {
        if (isnan(longest[run]))
            continue;
        if (isfinite(values[run]) || (!is_stored && !pool->has_unended))
            values[ended++] = is_stored ? values[run] : longest[run];
        else
            longest[unended++] = longest[run];
    }
    statistics_sort(values, ended);
    for (size_t i = 0; i < unended; i++)
        values[ended + i] = longest[i];
    free(longest);
    return summarise_samples(pool, ref, (struct pooled){values, ended, ended + unended}, NULL);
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

/* Returns what the scenario can do to a leader that counts under the cause "pause". */
static const char *pause_label(const struct scenario *scenario)
{
    bool pauses = false, slows = false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        pauses |= action_does(scenario->items[i].action, EFFECT(PAUSES));
        slows |= action_does(scenario->items[i].action, EFFECT(SLOWS_STEPS));
    }
    return !pauses ? "slowness" : slows ? "pause or slowness" : "pause";
}

/* Sets the words that are printed for a cause, such as "stop" or "crash or wipe" for "crash". */
static void set_label(struct leader_results *leaders, const char *cause, const char *words)
{
    for (struct result_cause *one = leaders->failover;
         one < leaders->failover + leaders->cause_count; one++)
        if (strcmp(one->name, cause) == 0)
            snprintf(one->words.text, sizeof one->words.text, "%s", words);
}

/* Computes the percentiles of convergence and of each cause's failovers, and sorts the causes. */
static void summarise_leaders(const struct pool *pool, bool raft, struct result_curves *curves,
                              struct leader_results *results)
{
    struct metric_ref length = metric_named(raft ? "failover.outage_ms" : "partition.failover_ms");
    results->convergence =
        summarise_times(pool, metric_beside(&length, "convergence_ms"), false, NULL);
    length.one_cause = true;
    for (uint32_t id = CAUSE_START + 1; id < CAUSES_MAX; id++) {
        length.cause = id;
        double *curve = curves ? curves->failover[!raft][id] : NULL;
        struct result_cause cause = {.id = id, .times = summarise_times(pool, length, true, curve)};
        if (!cause.times.count)
            continue;
        cause.convergence =
            summarise_times(pool, metric_beside(&length, "convergence_ms"), false, NULL);
        cause.slowness_us = pool_weigh(pool, &length).slowness_us;
        cause.name =
            raft ? cause_name((enum cause)id) : partition_cause_name((enum partition_cause)id);
        snprintf(cause.words.text, sizeof cause.words.text, "%s", cause.name);
        cause.planned = raft ? id == CAUSE_TRANSFER
                             : id == PARTITION_LOST_PREFERRED || id == PARTITION_LOST_MANUAL ||
                                   id == PARTITION_LOST_STOP;
        results->failover[results->cause_count++] = cause;
    }
    stable_sort(results->failover, results->cause_count, sizeof *results->failover, compare_causes);
    const struct scenario *scenario = pool->columns->scenario;
    set_label(results, cause_name(CAUSE_CRASH),
              process_end_label(ways_leader_process_can_end(scenario, !raft)).text);
    set_label(results, cause_name(CAUSE_PAUSE), pause_label(scenario));
    set_label(results, partition_cause_name(PARTITION_LOST_STUCK), "stall");
}

/* ---- counts ---- */

static double *values_of(const struct pool *pool, const char *name)
{
    const struct metric_ref ref = metric_named(name);
    return pool_values(pool, &ref);
}

/* Sums up a count that each run has, and frees `counts`. */
static struct result_count summarise_counts(const struct pool *pool, const uint64_t *seeds,
                                            double *counts)
{
    struct result_count sum = {0};
    for (size_t run = 0; run < pool->runs; run++) {
        uint64_t count = round_to_count(counts[run]);
        sum.total += count;
        sum.squares += count * count;
        sum.least = run ? min_u64(sum.least, count) : count;
        if (!run || count > sum.most || (count == sum.most && seeds[run] < sum.seed)) {
            sum.most = count;
            sum.seed = seeds[run];
        }
    }
    free(counts);
    return sum;
}

/* Counts the elections among the cold starts or among the other outages, in all and for each run.
 */
static void count_elections(const struct pool *pool, bool cold, struct results *results,
                            double *per_run)
{
    const struct metric_ref ref =
        metric_named(cold ? "startup.won_in_first_term" : "failover.won_in_first_term");
    struct first_terms *first = cold ? &results->cold_first_terms : &results->first_terms;
    double *won = pool_values(pool, &ref), *runs = pool_field(pool, &ref, POOL_RUN);
    double *outcomes = pool_field(pool, &ref, POOL_OUTCOME);
    double *converged =
        values_of(pool, cold ? "startup.convergence_ms" : "failover.convergence_ms");
    double *announced = values_of(pool, cold ? "startup.announce_ms" : "failover.announce_ms");
    for (size_t i = 0, rows = pool_rows(pool, &ref); i < rows; i++) {
        results->resumed += outcomes[i] == OUTCOME_RESUMED;
        if (outcomes[i] != OUTCOME_ELECTED)
            continue;
        per_run[(size_t)runs[i]]++;
        first->elections++;
        first->won += won[i] > 0;
        results->followers_unseen |= !isnan(converged[i]) && isnan(announced[i]);
    }
    free(won);
    free(runs);
    free(outcomes);
    free(converged);
    free(announced);
}

/* Returns the lowest upper limit that `expect` puts on failover.total_ms for this cause. */
static double total_ms_limit(const struct expectations *expect, uint32_t cause)
{
    double limit = INFINITY;
    for (const struct expectation *one = expect->items; one && one < expect->items + expect->count;
         one++) {
        struct metric_ref ref;
        const char *statistic;
        if (one->word || !expectation_resolve(one, &ref, &statistic) ||
            ref.metric->kind != METRIC_EPISODE || !metric_covers_cause(&ref, cause) ||
            strcmp(ref.metric->name, "total_ms") != 0)
            continue;
        for (const struct bound *bound = one->bounds; bound < one->bounds + one->bound_count;
             bound++)
            if (bound->time && (bound->op == BOUND_LE || bound->op == BOUND_LT))
                limit = fmin(limit, bound->number);
    }
    return limit;
}

/* See results.unchecked_failovers. */
static uint64_t count_unchecked_failovers(const struct pool *pool, uint32_t cause)
{
    const struct scenario *scenario = pool->columns->scenario;
    double limit = fmin(total_ms_limit(&scenario->expect, cause),
                        total_ms_limit(&scenario->sweep_expect, cause));
    struct metric_ref ref = metric_named("failover.outage_ms");
    ref.one_cause = true;
    ref.cause = cause;
    double *lengths = pool_values(pool, &ref), *outcomes = pool_field(pool, &ref, POOL_OUTCOME);
    uint64_t count = 0;
    for (size_t i = 0, rows = pool_rows(pool, &ref); i < rows; i++)
        count += outcomes[i] == OUTCOME_RESUMED && lengths[i] > limit;
    free(lengths);
    free(outcomes);
    return count;
}

/* Computes the rates that only whole runs have, and the rate of leader changes to compare with the
 * scenario's "measured". All sums are integers, so that the order of runs cannot matter. */
static void summarise_rates(const struct pool *pool, const double *elections,
                            struct results *results)
{
    const struct scenario *scenario = pool->columns->scenario;
    bool whole =
        pool->runs && !runs_may_end_early(scenario) && scenario->duration_ns >= RATE_MIN_NS;
    if (!whole && !scenario->measured.given)
        return;
    double *durations_ns = pool_field(pool, &pool->columns->run->ref, POOL_DURATION_NS);
    double *shares = values_of(pool, "leaderless_share"),
           *rates = values_of(pool, "terms.per_minute");
    uint64_t terms = 0, outage_ms = 0, rest_ns = 0, all_ms = 0;
    struct run_hits changes = {0};
    for (size_t run = 0; run < pool->runs; run++) {
        durations_ns[run] = (double)rate_divisor_ns(scenario, round_to_count(durations_ns[run]));
        uint64_t outage_ns = round_to_count(shares[run] * durations_ns[run]);
        whole &= durations_ns[run] >= (double)scenario->duration_ns;
        terms += round_to_count(rates[run] * durations_ns[run] / 60e9);
        outage_ms += outage_ns / NS_PER_MS;
        rest_ns += outage_ns % NS_PER_MS;
        all_ms += round_to_count(durations_ns[run]) / NS_PER_MS;
        run_hits_add(&changes, round_to_count(elections[run] - 1), 1);
    }
    if (whole) {
        double ms = value_ms(scenario->duration_ns).number * (double)pool->runs;
        results->terms_per_minute = value_of((double)terms * 60e3 / ms);
        results->leaderless_share = value_of(((double)outage_ms + value_ms(rest_ns).number) / ms);
    }
    results->rates = (struct change_rates){
        .given = scenario->measured.given,
        .has_faults = scenario->item_count > 0,
        .leaderless = !results->first_terms.elections || results->leaderless_share.number > 0.5,
        .measured = {{.runs = 1, .hits = scenario->measured.leader_changes, .count = 1},
                     scenario->measured.over_ns / NS_PER_MS},
        .simulated = {changes, all_ms}};
    free(durations_ns);
    free(shares);
    free(rates);
}

static void summarise_churn(const struct pool *pool, struct results *results)
{
    double *elections = allocate((size_t)pool->runs + 1, sizeof *elections);
    count_elections(pool, true, results, elections);
    count_elections(pool, false, results, elections);
    if (!results->first_terms.elections)
        results->first_terms = results->cold_first_terms;
    summarise_rates(pool, elections, results);
    uint64_t *seeds = pool_seeds(pool);
    results->raft.elections = summarise_counts(pool, seeds, elections);
    results->terms = summarise_counts(pool, seeds, values_of(pool, "terms.begun"));
    results->failed_terms = summarise_counts(pool, seeds, values_of(pool, "terms.failed"));
    results->raft.changes = summarise_counts(pool, seeds, values_of(pool, "leader_changes"));
    results->raft.unconverged =
        summarise_counts(pool, seeds, values_of(pool, "not_converged")).total;
    if (results->topics) {
        double *changes = values_of(pool, "partition.leader_changes");
        elections = values_of(pool, "partition.reelections");
        for (size_t run = 0; run < pool->runs; run++)
            elections[run] = fmax(elections[run], 0) + fmax(changes[run], 0);
        results->partitions.changes = summarise_counts(pool, seeds, changes);
        results->partitions.elections = summarise_counts(pool, seeds, elections);
        results->partitions.unconverged =
            summarise_counts(pool, seeds, values_of(pool, "partition.not_converged")).total;
    }
    free(seeds);
}

/* ---- all results ---- */

static struct value mean_share(const struct pool *pool, const char *metric)
{
    const struct metric_ref ref = metric_named(metric);
    struct pooled shares = pool_samples(pool, &ref);
    double sum = 0;
    statistics_sort(shares.items, shares.all); /* rounding must not depend on the order of runs */
    for (size_t i = 0; i < shares.all; i++)
        sum += shares.items[i];
    free(shares.items);
    return shares.all ? value_of(sum / (double)shares.all) : (struct value){0};
}

static uint64_t total_of(const struct pool *pool, struct metric_ref ref)
{
    struct pooled counts = pool_samples(pool, &ref);
    uint64_t total = 0;
    for (size_t i = 0; i < counts.all; i++)
        total += round_to_count(counts.items[i]);
    free(counts.items);
    return total;
}

static struct request_results summarise_requests(const struct pool *pool)
{
    const struct metric_ref count = metric_named("request.count");
    struct request_results requests = {
        .counted = summarise_times(pool, count, true, NULL).count > 0,
        .total = total_of(pool, count),
        .unfinished = total_of(pool, metric_named("request.unfinished")),
        .failed_share = mean_share(pool, "request.failed_share"),
        .median = summarise_samples(pool, count, pool_latencies(pool, KEPT_MEDIAN), NULL),
        .p99 = summarise_samples(pool, count, pool_latencies(pool, KEPT_P99), NULL),
        .slowest = summary_of_metric(pool, RESULTS_SLOWEST)};
    const uint32_t first = metric_named("request.failed.timeout").index;
    for (enum request_result kind = REQUEST_TIMEOUT; kind < REQUEST_RESULT_COUNT; kind++)
        requests.failed[kind] = total_of(pool, metric_ref_at(first + kind - REQUEST_TIMEOUT));
    return requests;
}

struct results results_of_pool(const struct pool *pool, struct result_curves *curves)
{
    const struct scenario *scenario = pool->columns->scenario;
    bool topics = scenario->layout.partition_count > 0;
    struct results results = {.runs = pool->runs,
                              .topics = topics,
                              .producers = topics && !scenario->consumer_count,
                              .controller = topics && scenario->elector->controller,
                              .epochs = scenario_is_kraft(scenario),
                              .followers_unseen = pool->of_servers};
    summarise_churn(pool, &results);
    summarise_leaders(pool, true, curves, &results.raft);
    if (topics)
        summarise_leaders(pool, false, curves, &results.partitions);
    for (uint32_t i = 0; results.resumed && i < results.raft.cause_count; i++)
        results.unchecked_failovers += count_unchecked_failovers(pool, results.raft.failover[i].id);
    if (!pool->of_servers) {
        results.cold_starts = summarise_times(pool, metric_named("startup.convergence_ms"), false,
                                              curves ? curves->cold_start : NULL);
        results.cold_waits =
            summarise_times(pool, metric_named("client.cold_start_wait_ms"), true, NULL);
    }
    results.only_cold_starts = !results.raft.convergence.count && results.cold_starts.count;
    if (results.only_cold_starts)
        results.raft.convergence = results.cold_starts;
    results.run_failover =
        summarise_runs(pool, "failover_ms", "failover.outage_ms", "partition.failover_ms");
    results.run_convergence = summarise_runs(pool, "convergence_ms", "failover.convergence_ms",
                                             "partition.convergence_ms");
    results.waits = summarise_times(pool, metric_named(RESULTS_WAIT), true, NULL);
    results.stopped = pool->stopped;
    results.failed_share = mean_share(pool, "client.failed_share");
    if (scenario->client_count)
        results.requests = summarise_requests(pool);
    return results;
}

struct result_times summary_of_metric(const struct pool *pool, const char *name)
{
    return summarise_times(pool, metric_named(name), true, NULL);
}

struct results results_of_run(const struct run *run)
{
    struct columns columns;
    columns_open(&columns, run->scenario);
    struct pool *pool = pool_new(&columns);
    pool->omits_starts = true;
    pool->of_servers = !cluster_knows(run->cluster, KNOWS_START);
    struct bytes packed = {0};
    struct unpacking unpacking = {0};
    columns_pack(&columns, run, &packed);
    pool_add(pool, unpack_run(&unpacking, &columns, &packed));
    unpack_close(&unpacking);
    free(packed.data);
    struct results results = results_of_pool(pool, NULL);
    pool_free(pool);
    columns_close(&columns);
    results.rates.given &=
        cluster_knows(run->cluster, KNOWS_EVENTS); /* real runs have no simulated rate */
    set_label(&results.raft, cause_name(CAUSE_CRASH),
              process_end_label(ways_leader_processes_ended(run)).text);
    set_label(&results.partitions, cause_name(CAUSE_CRASH), broker_process_end_label(run).text);
    return results;
}
