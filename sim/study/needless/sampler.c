#include "sim/study/needless/sampler.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/study/batch/batch.h"

/* The number of jobs per round is fixed, so that the result does not depend on the number of
 * workers. */
enum { ROUND_JOBS = 8 };
/* How many long delays to inject into a run, until results show better probabilities. Long delays
 * come in bursts. Element 0 is for a burst's first delay, and is the number per window in which the
 * burst may begin. Elements 1 and 2 are for the second and for later delays, and are numbers per
 * election timeout. */
static const double first_delays[BURST_STAGES] = {1.5, 0.7, 0.5};
/* Importance sampling replaces some random delays with long ones, and gives each run a weight that
 * corrects for this. These three limits keep any one weight from becoming extreme. CHANCE_MAX caps
 * the probability that a delay is replaced. The two learning rates cap how far the results of
 * earlier rounds can move that probability. */
#define CHANCE_MAX 0.8
#define ELECTION_LEARNING_RATE 0.6
#define NEAR_MISS_LEARNING_RATE 0.25

/* The start of a job's result. An array of doubles follows it; see `struct sums_layout`. */
struct job_head {
    struct biased_run_sums sums;
    double largest;
    uint64_t largest_seed;
};

/* Offsets into a job's array of sums over its runs, which has three parts. `by_elections` counts
 * how often each delay distribution was drawn from, and then how often each range of long delays
 * came up. Each run's counts are multiplied by its weighted elections. `by_near_misses` has the
 * same counts for runs whose delays came close to the timeout or exceeded it, multiplied by the
 * run's weight. `causes` has the weighted elections per delay distribution. */
struct sums_layout {
    size_t draw_count, range_count;
    size_t by_elections, by_near_misses, causes, count;
};

/* Returns the sizes and offsets of the parts of a job's array of sums. */
static struct sums_layout job_sums_layout(const struct biased_simulator *sim)
{
    const struct delays *delays = biased_simulator_delays(sim);
    size_t draws = (size_t)BURST_STAGES * delays->source_count;
    size_t ranges = (size_t)BURST_STAGES * delays->range_count, both = draws + ranges;
    return (struct sums_layout){draws, ranges, 0, both, 2 * both, 2 * both + delays->source_count};
}

static void add_sums(struct biased_run_sums *sums, const struct biased_run_sums *more)
{
    sums->runs += more->runs;
    sums->events += more->events;
    sums->cut_short += more->cut_short;
    sums->found_busy += more->found_busy;
    sums->sum += more->sum;
    sums->squares += more->squares;
    sums->near_miss += more->near_miss;
    sums->least += more->least;
    sums->least_squares += more->least_squares;
    sums->extra_windows += more->extra_windows;
    sums->near_miss_squares += more->near_miss_squares;
}

/* ---- a round: a batch of runs with the same sampling probabilities ---- */

struct round {
    struct sampler *sampler;
    uint64_t job_runs;
    struct job_head heads[ROUND_JOBS];
    double *weighted; /* each job's array of sums, one after another: [ROUND_JOBS * layout.count] */
};

/* Adds to `sums` how often this run drew from each delay distribution, and whether it did so at
 * all. Only the sampler's first batch of runs calls this. Those runs inject no long delays yet. */
static void count_unbiased_draws(const struct sampler *sampler, const struct biased_result *burst,
                                 double *sums)
{
    const struct sums_layout at = job_sums_layout(sampler->sim);
    uint32_t count = biased_simulator_delays(sampler->sim)->source_count;
    for (uint32_t id = 0; id < count; id++) {
        double draws = burst->draws[id] > 0 ? burst->draws[id] : burst->draws[count + id];
        sums[id] += draws;
        sums[at.causes + id] += draws > 0;
    }
}

/* Adds a run's counts of random delays to `sums`, multiplied by `weight`: first the count for each
 * distribution, then the count for each range of long delays. */
static void add_weighted_delay_counts(const struct sums_layout *at,
                                      const struct biased_result *burst, double weight,
                                      double *sums)
{
    for (size_t i = 0; i < at->draw_count; i++)
        sums[i] += weight * burst->draws[i];
    for (size_t i = 0; i < at->range_count; i++)
        sums[at->draw_count + i] += weight * burst->taken[i];
}

/* Adds a run's delay counts to `sums`, weighted once by its elections and once by its near miss.
 * Its elections are attributed to the distribution of its longest delay. */
static void add_run_to_weighted_sums(const struct sampler *sampler,
                                     const struct biased_result *burst, double *sums)
{
    const struct sums_layout at = job_sums_layout(sampler->sim);
    const struct long_delay *longest = burst->delays;
    add_weighted_delay_counts(&at, burst, burst->elections, sums + at.by_elections);
    add_weighted_delay_counts(&at, burst, burst->near_miss, sums + at.by_near_misses);
    for (uint32_t i = 1; i < burst->delay_count; i++)
        if (burst->delays[i].length_ns > longest->length_ns)
            longest = &burst->delays[i];
    sums[at.causes + longest->source] += burst->elections;
}

/* In a worker process, executes one job's importance-sampled runs, stopping after a run that was
 * cut short. Writes a `struct job_head` and the weighted sums to `result`. */
static void run_sampling_job(void *context, struct run **run_slots, uint64_t job,
                             struct bytes *result)
{
    const struct round *round = context;
    const struct sampler *sampler = round->sampler;
    size_t count = job_sums_layout(sampler->sim).count;
    double *weighted = allocate(count, sizeof *weighted);
    struct job_head head = {0};
    for (uint64_t i = 0; i < round->job_runs && head.sums.cut_short == 0; i++) {
        uint64_t seed = sampler->seed + job * round->job_runs + i;
        const struct biased_result *one =
            biased_simulator_run(sampler->sim, run_slots[0], sampler->chances, seed);
        add_sums(&head.sums,
                 &(struct biased_run_sums){
                     1, (double)run_cost(run_slots[0]), one->cut_short, one->found_busy,
                     one->elections, one->elections * one->elections, one->near_miss,
                     one->near_miss * one->near_miss, one->extra_windows, one->least_elections,
                     one->least_elections * one->least_elections});
        if (!sampler->rounds)
            count_unbiased_draws(sampler, one, weighted);
        else if (one->elections > 0 || one->near_miss > 0)
            add_run_to_weighted_sums(sampler, one, weighted);
        if (one->elections > head.largest) {
            head.largest = one->elections;
            head.largest_seed = seed;
        }
    }
    bytes_add(result, &head, sizeof head);
    bytes_add(result, weighted, count * sizeof *weighted);
    free(weighted);
}

/* Copies a worker's sums into the round. Returns true so that the batch continues. */
static bool store_job_result(void *context, uint64_t job, const struct bytes *result)
{
    struct round *round = context;
    size_t count = job_sums_layout(round->sampler->sim).count;
    memcpy(&round->heads[job], result->data, sizeof round->heads[job]);
    memcpy(round->weighted + job * count, (const char *)result->data + sizeof round->heads[job],
           count * sizeof(double));
    return true;
}

/* Counts the crash, and marks the job as cut short, which leaves the sampled rate unknown. */
static void count_crashed_job(void *context, uint64_t job, const char *why)
{
    struct round *round = context;
    (void)why;
    round->heads[job].sums.cut_short = 1;
    round->sampler->lost++;
}

/* Executes at least `runs` runs with the current probabilities, and adds their results to the
 * sampler. The run with the most weighted elections, if any, becomes the example to replay. */
static void run_round(struct sampler *sampler, uint64_t runs)
{
    const struct sums_layout at = job_sums_layout(sampler->sim);
    struct round round = {sampler, (runs + ROUND_JOBS - 1) / ROUND_JOBS,
                          .weighted = allocate(ROUND_JOBS * at.count, sizeof(double))};
    batch_run(&(struct job_batch){"batches of runs with long delays", ROUND_JOBS, sampler->jobs,
                                  &round, run_sampling_job, store_job_result,
                                  .lost = count_crashed_job});
    struct biased_run_sums sums = {0};
    const struct job_head *largest = round.heads;
    for (size_t job = 0; job < ROUND_JOBS; job++) {
        add_sums(&sums, &round.heads[job].sums);
        largest = round.heads[job].largest > largest->largest ? &round.heads[job] : largest;
        for (size_t i = 0; i < at.count; i++)
            sampler->learned[i] += round.weighted[job * at.count + i];
    }
    free(round.weighted);
    if (largest->largest > 0) {
        sampler->example.weight = largest->largest;
        sampler->example.seed = largest->largest_seed;
        memcpy(sampler->example.chances, sampler->chances, at.range_count * sizeof(double));
    }
    sampler->last[0] = sampler->last[1];
    sampler->last[1] = sums;
    add_sums(&sampler->all, &sums);
    sampler->seed += round.job_runs * ROUND_JOBS;
    sampler->rounds++;
}

/* ---- sampling probabilities ---- */

/* Scales the probabilities down in proportion if their sum exceeds CHANCE_MAX. */
static void cap_probability_sum(double *chances, uint32_t count)
{
    double total = 0;
    for (uint32_t i = 0; i < count; i++)
        total += chances[i];
    for (uint32_t i = 0; total > CHANCE_MAX && i < count; i++)
        chances[i] *= CHANCE_MAX / total;
}

/* Sets the initial probabilities of replacing a random delay with a long one. The long delays to
 * inject are divided equally among the distributions that are drawn from for each message, sync or
 * input. Each distribution's share is divided equally among its ranges of delay lengths. */
static void set_initial_probabilities(struct sampler *sampler)
{
    const struct delays *delays = biased_simulator_delays(sampler->sim);
    const struct sums_layout at = job_sums_layout(sampler->sim);
    double drawn = 0;
    for (uint32_t id = 0; id < delays->source_count; id++)
        drawn += delays->sources[id].role == DELAY_PER_EVENT;
    for (size_t stage = 0; stage < BURST_STAGES; stage++)
        for (uint32_t id = 0; id < delays->source_count; id++) {
            const struct delay_source *source = &delays->sources[id];
            double *chances =
                sampler->first_chances + stage * delays->range_count + source->first_range;
            double draws = sampler->learned[id] / fmax(sampler->learned[at.causes + id], 1);
            draws = fmax(draws / (stage ? first_delay_window_in_timeouts(sampler->sim) : 1), 1);
            double total =
                first_delays[stage] / (source->role == DELAY_PER_EVENT ? drawn * draws : 1);
            for (uint32_t i = 0; i < source->range_count; i++)
                chances[i] = total / source->range_count;
            cap_probability_sum(chances, source->range_count);
        }
}

static double effective_sample_size(double sum, double squares)
{
    return sum > 0 ? sum * sum / squares : 0;
}

/* Does one update of the cross-entropy method. Each range of long delays has a probability of being
 * injected. The best probability is how often that range came up in the runs that led to elections
 * or near misses, as counted in `sums`. This moves each probability towards the best one, by at
 * most `learning_rate` of the way. It moves less if `hits`, the effective number of those runs, is
 * small. */
static void shift_probabilities(struct sampler *sampler, const double *sums, double hits,
                                double learning_rate)
{
    enum { HITS_HALF_TRUSTED = 4 };
    const struct delays *delays = biased_simulator_delays(sampler->sim);
    const double *taken = sums + job_sums_layout(sampler->sim).draw_count;
    double trust = learning_rate * hits / (hits + HITS_HALF_TRUSTED);
    for (size_t stage = 0; stage < BURST_STAGES; stage++)
        for (uint32_t id = 0; id < delays->source_count; id++) {
            const struct delay_source *source = &delays->sources[id];
            size_t first = stage * delays->range_count + source->first_range;
            double draws = sums[stage * delays->source_count + id];
            for (size_t i = first; draws > 0 && i < first + source->range_count; i++)
                sampler->chances[i] += trust * (taken[i] / draws - sampler->first_chances[i]);
        }
}

/* Recomputes the probabilities of injecting long delays: starts from the initial ones, and shifts
 * them towards the delays that have led to elections and near misses. */
static void update_probabilities(struct sampler *sampler)
{
    const struct sums_layout at = job_sums_layout(sampler->sim);
    const struct biased_run_sums *all = &sampler->all;
    const struct delays *delays = biased_simulator_delays(sampler->sim);
    memcpy(sampler->chances, sampler->first_chances, at.range_count * sizeof(double));
    shift_probabilities(sampler, sampler->learned + at.by_elections,
                        effective_sample_size(all->sum, all->squares), ELECTION_LEARNING_RATE);
    shift_probabilities(sampler, sampler->learned + at.by_near_misses,
                        effective_sample_size(all->near_miss, all->near_miss_squares),
                        NEAR_MISS_LEARNING_RATE);
    for (size_t stage = 0; stage < BURST_STAGES; stage++)
        for (uint32_t id = 0; id < delays->source_count; id++)
            cap_probability_sum(sampler->chances + stage * delays->range_count +
                                    delays->sources[id].first_range,
                                delays->sources[id].range_count);
}

/* ---- the sampler ---- */

void sampler_open(struct sampler *sampler, struct biased_simulator *sim, uint64_t seed,
                  uint32_t jobs)
{
    const struct sums_layout at = job_sums_layout(sim);
    size_t count = at.range_count;
    *sampler = (struct sampler){.sim = sim,
                                .seed = seed,
                                .jobs = jobs,
                                .first_chances = allocate(count, sizeof(double)),
                                .chances = allocate(count, sizeof(double)),
                                .learned = allocate(at.count, sizeof(double)),
                                .example.chances = allocate(count, sizeof(double))};
    run_round(sampler, ROUND_JOBS + (uint64_t)2 * biased_simulator_delays(sim)->source_count);
    set_initial_probabilities(sampler);
    memset(sampler->learned, 0, at.count * sizeof(double));
    sampler->last[1] = (struct biased_run_sums){0};
}

void sampler_close(struct sampler *sampler)
{
    free(sampler->first_chances);
    free(sampler->chances);
    free(sampler->learned);
    free(sampler->example.chances);
}

void sampler_run_round(struct sampler *sampler, uint64_t runs)
{
    update_probabilities(sampler);
    run_round(sampler, runs);
}

/* Returns a confidence interval for a weighted count of elections. `sum` adds up each run's
 * weighted elections, and `squares` their squares. The sum is treated as a Poisson count of equally
 * weighted elections (a gamma interval). */
static struct confidence weighted_count_confidence(double sum, double squares)
{
    if (sum <= 0)
        return (struct confidence){0, 0};
    double hits = fmax(floor(effective_sample_size(sum, squares) + 1e-9), 1);
    return (struct confidence){count_interval((uint64_t)hits).low * sum / hits,
                               count_interval((uint64_t)hits - 1).high * sum / hits};
}

/* Estimates the election rate from the last two rounds (batches) of importance-sampled runs. The
 * upper bound assumes one more election than was seen (Fay and Feuer 1997). Each run has a weight
 * that corrects for its bias. The extra election gets the typical weight of a run whose delays came
 * close to the timeout or exceeded it. If runs with an election typically weigh more, it gets their
 * weight instead. Without the extra election, the bound would be too low whenever a run with a
 * large weight narrowly avoided an election. */
struct sampled_rate sampler_rate(const struct sampler *sampler)
{
    struct biased_run_sums sums = sampler->last[0];
    add_sums(&sums, &sampler->last[1]);
    double windows = sums.runs + sums.extra_windows;
    struct sampled_rate found = {.bounds.high = INFINITY};
    if (sampler->all.cut_short > 0)
        found.obstacle = "runs with long delays elected no leader, failed or hit the event limit";
    else if (2 * sampler->all.found_busy > sampler->all.runs || windows < sums.runs / 10)
        found.obstacle = "long delays or faults are in effect most of the time";
    if (found.obstacle || sums.runs == 0)
        return found;
    double more = fmax(sums.near_miss > 0 ? sums.near_miss_squares / sums.near_miss : 0,
                       sums.sum > 0 ? sums.squares / sums.sum : 0);
    found.rate = (sums.sum + sums.least) / 2 / windows;
    found.vague = sums.sum > 4 * sums.least;
    found.hits = effective_sample_size(sums.sum, sums.squares);
    found.bounds.low = weighted_count_confidence(sums.least, sums.least_squares).low / windows;
    found.bounds.high =
        weighted_count_confidence(sums.sum + more, sums.squares + more * more).high / windows;
    /* The runs omit some rare delays, such as those of snapshots. These could turn a near miss, a
     * run whose delays nearly reached the timeout, into an election. So the upper bound counts near
     * misses as elections. */
    if (biased_simulator_delays(sampler->sim)->has_unsimulated_delay)
        found.bounds.high += sums.near_miss / windows;
    found.unseen = count_interval(0).high * more / windows;
    return found;
}

const struct delay_source *sampler_main_election_cause(const struct sampler *sampler)
{
    const struct delays *delays = biased_simulator_delays(sampler->sim);
    const double *sums = sampler->learned + job_sums_layout(sampler->sim).causes;
    uint32_t most = 0;
    for (uint32_t id = 1; id < delays->source_count; id++)
        most = sums[id] > sums[most] ? id : most;
    return sums[most] > 0 ? &delays->sources[most] : NULL;
}
