#include "sim/show/tally.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/spool.h"
#include "sim/base/statistics.h"
#include "sim/show/ending.h"

/* A rate or a share of time says little about shorter runs. */
#define RATE_MIN_NS (60 * NS_PER_S)

/* Times in ms. Those that had not ended are kept with their length so far. */
struct times {
    struct spool ended, unended;
};

struct leaders {
    struct times convergence, failover[RESULT_CAUSES_MAX];
    uint64_t unconverged;
    uint64_t elections, changes; /* of the open run */
};

struct results_tally {
    const struct scenario *scenario;
    struct results results; /* the counts */
    struct leaders raft, partitions;
    struct times cold_starts, waits;
    struct spool_file file;
    struct tallied_run run; /* the open one */
    bool has_until;
    bool whole_runs; /* each lasted its whole duration, which is long enough for a rate */
    uint64_t outage_ms, outage_rest_ns; /* sums of integers do not depend on the order */
    /* The last election of the open run, if not all followers had learnt of it; else NaN. */
    double unannounced_ms;
    uint64_t simulated_ms, first_elections; /* of all runs */
    bool cold;                              /* the last election was the cold start's */
};

struct results_tally *results_tally_new(const struct scenario *scenario)
{
    struct results_tally *tally = allocate(1, sizeof *tally);
    bool topics = scenario->layout.partition_count > 0;
    tally->scenario = scenario;
    tally->results = (struct results){.topics = topics,
                                      .controller = topics && scenario->elector->controller,
                                      .epochs = scenario_is_kraft(scenario)};
    tally->has_until = scenario->until.given || scenario->until_failover || scenario->recovered_ns;
    tally->whole_runs = !tally->has_until && scenario->duration_ns >= RATE_MIN_NS;
    return tally;
}

const char *results_wait_metric(const struct scenario *scenario)
{
    return scenario->layout.partition_count ? "produce.stall_ms" : "client.outage_ms";
}

/* ---- one run ---- */

static void add_count(struct results_tally *tally, struct result_count *count, uint64_t in_run)
{
    count->total += in_run;
    if (tally->results.runs == 1 || in_run > count->most ||
        (in_run == count->most && tally->run.seed < count->seed)) {
        count->most = in_run;
        count->seed = tally->run.seed;
    }
}

/* A store is a file that anybody may have written, so the number may be anything. */
static uint64_t whole_of(double number)
{
    return number > 0 && number < 0x1p63 ? (uint64_t)(int64_t)(number + 0.5) : 0;
}

static void add_time(struct results_tally *tally, struct times *times, double ms, bool unended)
{
    if (!isnan(ms))
        spool_add(unended ? &times->unended : &times->ended, &tally->file, ms);
}

void results_begin_run(struct results_tally *tally, const struct tallied_run *run)
{
    struct results *results = &tally->results;
    tally->run = *run;
    tally->unannounced_ms = NAN;
    results->runs++;
    tally->simulated_ms += run->simulated_ns / NS_PER_MS;
    results->followers_unseen |= run->followers_unseen;
    add_count(tally, &results->terms, whole_of(run->terms));
    add_count(tally, &results->failed_terms, whole_of(run->failed_terms));
    add_time(tally, &tally->waits, run->wait_ms, run->still_waits);
    tally->whole_runs &= run->simulated_ns >= tally->scenario->duration_ns;
    if (tally->whole_runs) {
        uint64_t outage_ns = whole_of(run->outage_total_ms * NS_PER_MS);
        tally->outage_ms += outage_ns / NS_PER_MS;
        tally->outage_rest_ns += outage_ns % NS_PER_MS;
    }
}

static void add_failover(struct results_tally *tally, struct leaders *leaders,
                         const struct tallied_episode *episode, bool open)
{
    uint64_t end_ns = max_u64(tally->run.simulated_ns, episode->begin_ns);
    must(episode->cause < RESULT_CAUSES_MAX);
    add_time(tally, &leaders->failover[episode->cause],
             open ? value_ms(end_ns - episode->begin_ns).number : episode->outage_ms, open);
    leaders->unconverged += open;
}

static struct times *convergence_of(struct results_tally *tally, struct leaders *leaders)
{
    return leaders == &tally->raft && tally->cold ? &tally->cold_starts : &leaders->convergence;
}

/* False: not all learnt of the new leader. */
static bool add_election(struct results_tally *tally, struct leaders *leaders,
                         const struct tallied_episode *episode, bool unseen)
{
    bool converged = unseen || !isnan(episode->known_ms);
    bool later = !unseen && episode->known_ms > episode->outage_ms;
    leaders->elections++;
    leaders->changes += episode->changed;
    leaders->unconverged += !converged;
    if (converged && !(leaders == &tally->raft && tally->cold && tally->run.start_unseen))
        add_time(tally, convergence_of(tally, leaders),
                 later ? episode->known_ms : episode->outage_ms, false);
    return converged;
}

void results_add_episode(struct results_tally *tally, const struct tallied_episode *episode)
{
    bool open = episode->outcome == OUTCOME_OPEN;
    tally->unannounced_ms = NAN;
    tally->cold = episode->cause == CAUSE_START;
    if (tally->cold)
        tally->raft.unconverged += open;
    else
        add_failover(tally, &tally->raft, episode, open);
    if (episode->outcome != OUTCOME_ELECTED)
        return;
    tally->results.first_term += episode->terms <= 1;
    if (!add_election(tally, &tally->raft, episode, tally->run.followers_unseen))
        tally->unannounced_ms = episode->outage_ms;
}

void results_add_partition(struct results_tally *tally, const struct tallied_episode *episode)
{
    bool open = episode->outcome == PARTITION_OPEN;
    if (episode->cause == PARTITION_LOST_START)
        tally->partitions.unconverged += open;
    else if (episode->outcome == PARTITION_KEPT)
        tally->partitions.elections++;
    else
        add_failover(tally, &tally->partitions, episode, open);
    if (episode->cause != PARTITION_LOST_START && episode->outcome == PARTITION_ELECTED)
        add_election(tally, &tally->partitions, episode, tally->run.brokers_unseen);
}

static void count_elections(struct results_tally *tally, struct leaders *leaders,
                            struct leader_results *results)
{
    add_count(tally, &results->elections, leaders->elections);
    add_count(tally, &results->changes, leaders->changes);
    leaders->elections = leaders->changes = 0;
}

void results_end_run(struct results_tally *tally)
{
    /* `until` may stop a run before the last follower has heard from a leader that works. That
     * election has not failed to converge: it counts up to its first commit. */
    if (tally->has_until && !isnan(tally->unannounced_ms) &&
        (!tally->scenario->duration_given ||
         tally->run.simulated_ns < tally->scenario->duration_ns)) {
        tally->raft.unconverged--;
        add_time(tally, convergence_of(tally, &tally->raft), tally->unannounced_ms, false);
    }
    tally->first_elections += tally->raft.elections > 0;
    count_elections(tally, &tally->raft, &tally->results.raft);
    if (tally->results.topics)
        count_elections(tally, &tally->partitions, &tally->results.partitions);
}

/* ---- a finished run ---- */

static double number_of(struct value value)
{
    return value.known ? value.number : (double)NAN;
}

static struct metric_ref resolved(const char *name)
{
    struct metric_ref ref;
    bool known = metric_resolve(name, &ref, NULL);
    must(known);
    return ref;
}

static bool is_seen(const struct run *run, const struct metric_ref *ref)
{
    return metric_is_measured(ref->metric, run->scenario) && measure_is_seen(run->measures, ref);
}

static struct tallied_run facts_of(const struct run *run)
{
    struct metric_ref wait = resolved(results_wait_metric(run->scenario));
    struct metric_ref announce = resolved("failover.announce_ms");
    struct metric_ref publish = resolved("partition.publish_ms");
    return (struct tallied_run){
        .seed = run->seed,
        .simulated_ns = run->simulated_ns,
        .terms = run_metric(run, "terms.begun"),
        .failed_terms = run_metric(run, "terms.failed"),
        .outage_total_ms = run_metric(run, "outage.total_ms"),
        .wait_ms =
            is_seen(run, &wait) ? number_of(measure_value(run->measures, &wait, 0)) : (double)NAN,
        .still_waits = harms_that_lengthen(wait.metric) & account_open_states(&run->account),
        .followers_unseen = !is_seen(run, &announce),
        .brokers_unseen = !is_seen(run, &publish),
        .start_unseen = !cluster_knows(run->cluster, KNOWS_START)};
}

void results_add_run(struct results_tally *tally, const struct run *run)
{
    const struct episode *episodes;
    const struct partition_episode *partitions;
    struct tallied_run facts = facts_of(run);
    results_begin_run(tally, &facts);
    for (uint32_t i = 0, count = measures_episodes(run->measures, &episodes); i < count; i++) {
        const struct episode *one = &episodes[i];
        double known_ms = number_of(value_between(one->begin_ns, one->elected_ns)) +
                          number_of(value_between(one->elected_ns, one->announced_ns));
        results_add_episode(
            tally, &(struct tallied_episode){one->begin_ns, one->cause, one->outcome,
                                             one->lost && one->leader != one->lost,
                                             number_of(value_between(one->begin_ns, one->end_ns)),
                                             known_ms, one->terms});
    }
    for (uint32_t i = 0, count = measures_partitions(run->measures, &partitions); i < count; i++) {
        const struct partition_episode *one = &partitions[i];
        double known_ms = fmax(number_of(value_between(one->begin_ns, one->decided_ns)), 0) +
                          fmax(number_of(value_between(one->decided_ns, one->elected_ns)), 0) +
                          number_of(value_between(one->elected_ns, one->published_ns));
        results_add_partition(
            tally, &(struct tallied_episode){
                       one->begin_ns, one->cause, one->outcome, one->leader != one->lost,
                       number_of(value_between(one->begin_ns, one->end_ns)), known_ms, 0});
    }
    results_end_run(tally);
}

static void name_crashes(struct leader_results *leaders, struct short_text words)
{
    for (uint32_t i = 0; i < leaders->cause_count; i++)
        if (strcmp(leaders->failover[i].name, cause_name(CAUSE_CRASH)) == 0)
            leaders->failover[i].words = words;
}

struct results results_of_run(const struct run *run)
{
    struct results_tally *tally = results_tally_new(run->scenario);
    results_add_run(tally, run);
    struct results results = results_finish(tally);
    results.rates.given &=
        cluster_knows(run->cluster, KNOWS_EVENTS); /* a live run is no simulation */
    name_crashes(&results.raft, endings_name(leader_endings(run)));
    name_crashes(&results.partitions, broker_endings_name(run));
    return results;
}

/* ---- all runs ---- */

/* As everywhere, a time that has not ended counts above all that have. A quantile that falls on one
 * is at least that of all lengths so far. `items` has the ended times first. */
static struct result_time quantile_of(double *items, const struct result_times *times,
                                      uint64_t percent)
{
    uint64_t rank = quantile_rank(times->count, percent, 100);
    uint64_t ended = times->count - times->unended;
    return (struct result_time){
        true, rank > ended, statistics_select(items, rank > ended ? times->count : ended, rank)};
}

/* Closes the spools. */
static struct result_times finish_times(const struct results_tally *tally, struct times *times)
{
    size_t ended = spool_count(&times->ended), unended = spool_count(&times->unended);
    struct result_times result = {.count = ended + unended, .unended = unended};
    if (result.count == 0)
        return result;
    double *items = allocate(result.count, sizeof *items);
    spool_read(&times->ended, &tally->file, items);
    spool_read(&times->unended, &tally->file, items + ended);
    /* In ascending order: only a quantile above all ended times mixes the two parts. */
    result.p50 = quantile_of(items, &result, 50);
    if (result.count >= RESULT_P99_SAMPLES)
        result.p99 = quantile_of(items, &result, 99);
    result.longest = quantile_of(items, &result, 100);
    free(items);
    spool_close(&times->ended);
    spool_close(&times->unended);
    return result;
}

static int by_importance(const void *a, const void *b)
{
    const struct result_cause *x = a, *y = b;
    if (x->planned != y->planned)
        return x->planned - y->planned;
    if (x->times.count != y->times.count)
        return compare_numbers(&y->times.count, &x->times.count);
    if (x->times.longest.ms != y->times.longest.ms)
        return x->times.longest.ms < y->times.longest.ms ? 1 : -1;
    return strcmp(x->name, y->name);
}

static void finish_leaders(struct results_tally *tally, struct leaders *leaders,
                           struct leader_results *results)
{
    results->convergence = finish_times(tally, &leaders->convergence);
    results->unconverged = leaders->unconverged;
    for (uint32_t id = 0; id < RESULT_CAUSES_MAX; id++) {
        struct result_cause cause = {.times = finish_times(tally, &leaders->failover[id])};
        if (!cause.times.count)
            continue;
        bool raft = leaders == &tally->raft;
        cause.name =
            raft ? cause_name((enum cause)id) : partition_cause_name((enum partition_cause)id);
        snprintf(cause.words.text, sizeof cause.words.text, "%s", cause.name);
        cause.planned = raft ? id == CAUSE_TRANSFER
                             : id == PARTITION_LOST_PREFERRED || id == PARTITION_LOST_MANUAL ||
                                   id == PARTITION_LOST_STOP;
        results->failover[results->cause_count++] = cause;
    }
    stable_sort(results->failover, results->cause_count, sizeof *results->failover, by_importance);
}

/* A client that does not wait for answers is seen only when its command reaches a running node. So
 * a wait far below the longest outage is only a lower bound. */
static void doubt_waits(const struct scenario *scenario, struct results *results)
{
    for (uint32_t i = 0; !scenario->any_calls && !results->topics && i < results->raft.cause_count;
         i++)
        if (2 * results->waits.longest.ms < results->raft.failover[i].times.longest.ms)
            results->waits.p50.at_least = results->waits.longest.at_least =
                results->waits.count > 0;
}

static struct change_rates rates_of(const struct results_tally *tally,
                                    const struct results *results)
{
    uint64_t elections = results->raft.elections.total;
    return (struct change_rates){
        .given = true,
        .has_faults = tally->scenario->item_count > 0,
        .leaderless = !elections || results->leaderless_share.number > 0.5,
        .measured = {tally->scenario->measured.leader_changes,
                     tally->scenario->measured.over_ns / NS_PER_MS},
        .simulated = {elections - tally->first_elections, tally->simulated_ms}};
}

struct results results_finish(struct results_tally *tally)
{
    struct results results = tally->results;
    finish_leaders(tally, &tally->raft, &results.raft);
    finish_leaders(tally, &tally->partitions, &results.partitions);
    name_crashes(&results.raft, endings_name(endings_planned(tally->scenario, false)));
    name_crashes(&results.partitions, endings_name(endings_planned(tally->scenario, true)));
    results.cold_starts = finish_times(tally, &tally->cold_starts);
    results.only_cold_starts = !results.raft.convergence.count && results.cold_starts.count;
    if (results.only_cold_starts)
        results.raft.convergence = results.cold_starts;
    results.waits = finish_times(tally, &tally->waits);
    doubt_waits(tally->scenario, &results);
    if (tally->whole_runs && results.runs) {
        double all_ms = value_ms(tally->scenario->duration_ns).number * (double)results.runs;
        double outage_ms = (double)tally->outage_ms + value_ms(tally->outage_rest_ns).number;
        results.terms_per_minute = value_of((double)results.terms.total * 60e3 / all_ms);
        results.leaderless_share = value_of(outage_ms / all_ms);
    }
    if (tally->scenario->measured.given)
        results.rates = rates_of(tally, &results);
    spool_file_close(&tally->file);
    free(tally);
    return results;
}
