#include "sim/analysis/batch/sampler.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/batch/batch.h"

/* The number of jobs per round is fixed, so that the result does not depend on the number of
 * workers. */
enum { ROUND_JOBS = 8 };
/* How many long delays the first biased round aims to inject at each stage of an incident (a
 * series of long delays). Element 0 is for the first delay, and counts per time window in which
 * an incident may begin. Element 1 is for the second delay and element 2 for later delays; both
 * count per election timeout. */
static const double first_delays[TILT_STAGES] = {1.5, 0.7, 0.5};
/* These three limits keep any one run from getting an extreme weight. CHANCE_MAX caps the
 * probability that a draw is biased. The two learning rates cap how far earlier rounds can move
 * the sampling probabilities. */
#define CHANCE_MAX 0.8
#define ELECTION_LEARNING_RATE 0.6
#define NEAR_MISS_LEARNING_RATE 0.25

/* The start of a job's result. An array of doubles, arranged by struct layout, follows it. */
struct job_head {
    struct tilt_sums sums;
    double largest;
    uint64_t largest_seed;
};

/* Offsets into a job's array of sums, which has three parts. `by_elections` has the runs'
 * `draws` and `taken` counts, weighted by their elections. `by_danger` has the same counts,
 * weighted by near misses. `causes` has the elections per delay source. */
struct layout {
    size_t draw_count, range_count;
    size_t by_elections, by_danger, causes, count;
};

static struct layout layout_of_sums(const struct tilt *tilt)
{
    const struct delays *delays = tilt_delays(tilt);
    size_t draws = (size_t)TILT_STAGES * delays->source_count;
    size_t ranges = (size_t)TILT_STAGES * delays->range_count, both = draws + ranges;
    return (struct layout){draws, ranges, 0, both, 2 * both, 2 * both + delays->source_count};
}

static void add_sums(struct tilt_sums *sums, const struct tilt_sums *more)
{
    sums->runs += more->runs;
    sums->events += more->events;
    sums->cut_short += more->cut_short;
    sums->found_busy += more->found_busy;
    sums->sum += more->sum;
    sums->squares += more->squares;
    sums->danger += more->danger;
    sums->least += more->least;
    sums->least_squares += more->least_squares;
    sums->extra_time += more->extra_time;
    sums->danger_squares += more->danger_squares;
}

/* ---- a round ---- */

struct round {
    struct sampler *sampler;
    uint64_t job_runs;
    struct job_head heads[ROUND_JOBS];
    double *weighted; /* [ROUND_JOBS * layout.count] */
};

/* Adds how often this run drew from each delay source, and whether it drew from it at all. Only
 * the first round, which is unbiased, calls this. */
static void count_unbiased_draws(const struct sampler *sampler,
                                 const struct tilted_result *incident, double *sums)
{
    const struct layout at = layout_of_sums(sampler->tilt);
    uint32_t count = tilt_delays(sampler->tilt)->source_count;
    for (uint32_t id = 0; id < count; id++) {
        double draws = incident->draws[id] > 0 ? incident->draws[id] : incident->draws[count + id];
        sums[id] += draws;
        sums[at.causes + id] += draws > 0;
    }
}

static void add_weighted_draws(const struct layout *at, const struct tilted_result *incident,
                               double weight, double *sums)
{
    for (size_t i = 0; i < at->draw_count; i++)
        sums[i] += weight * incident->draws[i];
    for (size_t i = 0; i < at->range_count; i++)
        sums[at->draw_count + i] += weight * incident->taken[i];
}

static void add_run_to_weighted_sums(const struct sampler *sampler,
                                     const struct tilted_result *incident, double *sums)
{
    const struct layout at = layout_of_sums(sampler->tilt);
    const struct long_delay *longest = incident->delays;
    add_weighted_draws(&at, incident, incident->elections, sums + at.by_elections);
    add_weighted_draws(&at, incident, incident->danger, sums + at.by_danger);
    for (uint32_t i = 1; i < incident->delay_count; i++)
        if (incident->delays[i].length_ns > longest->length_ns)
            longest = &incident->delays[i];
    sums[at.causes + longest->source] += incident->elections;
}

static void run_sampling_job(void *context, struct run **worlds, uint64_t job, struct bytes *result)
{
    const struct round *round = context;
    const struct sampler *sampler = round->sampler;
    size_t count = layout_of_sums(sampler->tilt).count;
    double *weighted = allocate(count, sizeof *weighted);
    struct job_head head = {0};
    for (uint64_t i = 0; i < round->job_runs && head.sums.cut_short == 0; i++) {
        uint64_t seed = sampler->seed + job * round->job_runs + i;
        const struct tilted_result *one =
            tilt_run(sampler->tilt, worlds[0], sampler->chances, seed);
        add_sums(&head.sums, &(struct tilt_sums){
                                 1, (double)run_cost(worlds[0]), one->cut_short, one->found_busy,
                                 one->elections, one->elections * one->elections, one->danger,
                                 one->danger * one->danger, one->extra_time, one->least_elections,
                                 one->least_elections * one->least_elections});
        if (!sampler->rounds)
            count_unbiased_draws(sampler, one, weighted);
        else if (one->elections > 0 || one->danger > 0)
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

static bool receive_result(void *context, uint64_t job, const struct bytes *result)
{
    struct round *round = context;
    size_t count = layout_of_sums(round->sampler->tilt).count;
    memcpy(&round->heads[job], result->data, sizeof round->heads[job]);
    memcpy(round->weighted + job * count, (const char *)result->data + sizeof round->heads[job],
           count * sizeof(double));
    return true;
}

static void count_crashed_job(void *context, uint64_t job, const char *why)
{
    struct round *round = context;
    (void)why;
    round->heads[job].sums.cut_short = 1;
    round->sampler->lost++;
}

static void run_round(struct sampler *sampler, uint64_t runs)
{
    const struct layout at = layout_of_sums(sampler->tilt);
    struct round round = {sampler, (runs + ROUND_JOBS - 1) / ROUND_JOBS,
                          .weighted = allocate(ROUND_JOBS * at.count, sizeof(double))};
    batch_run(&(struct job_batch){"batches of runs with long delays", ROUND_JOBS, sampler->jobs,
                                  &round, run_sampling_job, receive_result,
                                  .lost = count_crashed_job});
    struct tilt_sums sums = {0};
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

static void cap_probabilities(double *chances, uint32_t count)
{
    double total = 0;
    for (uint32_t i = 0; i < count; i++)
        total += chances[i];
    for (uint32_t i = 0; total > CHANCE_MAX && i < count; i++)
        chances[i] *= CHANCE_MAX / total;
}

/* Sets the first sampling probabilities. The long delays to inject are divided equally among the
 * sources that are drawn per event, and then among each source's ranges of lengths. */
static void set_initial_probabilities(struct sampler *sampler)
{
    const struct delays *delays = tilt_delays(sampler->tilt);
    const struct layout at = layout_of_sums(sampler->tilt);
    double drawn = 0;
    for (uint32_t id = 0; id < delays->source_count; id++)
        drawn += delays->sources[id].role == DELAY_PER_EVENT;
    for (size_t stage = 0; stage < TILT_STAGES; stage++)
        for (uint32_t id = 0; id < delays->source_count; id++) {
            const struct delay_source *source = &delays->sources[id];
            double *chances =
                sampler->first_chances + stage * delays->range_count + source->first_range;
            double draws = sampler->learned[id] / fmax(sampler->learned[at.causes + id], 1);
            draws = fmax(draws / (stage ? tilt_window_ratio(sampler->tilt) : 1), 1);
            double total =
                first_delays[stage] / (source->role == DELAY_PER_EVENT ? drawn * draws : 1);
            for (uint32_t i = 0; i < source->range_count; i++)
                chances[i] = total / source->range_count;
            cap_probabilities(chances, source->range_count);
        }
}

static double effective_sample_size(double sum, double squares)
{
    return sum > 0 ? sum * sum / squares : 0;
}

/* Does one cross-entropy update: moves each delay range's sampling probability towards its
 * weighted share of the draws, which is the optimum. The step is smaller if few runs (`hits`)
 * support it. */
static void shift_probabilities(struct sampler *sampler, const double *sums, double hits,
                                double share)
{
    enum { HITS_HALF_TRUSTED = 4 };
    const struct delays *delays = tilt_delays(sampler->tilt);
    const double *taken = sums + layout_of_sums(sampler->tilt).draw_count;
    double trust = share * hits / (hits + HITS_HALF_TRUSTED);
    for (size_t stage = 0; stage < TILT_STAGES; stage++)
        for (uint32_t id = 0; id < delays->source_count; id++) {
            const struct delay_source *source = &delays->sources[id];
            size_t first = stage * delays->range_count + source->first_range;
            double draws = sums[stage * delays->source_count + id];
            for (size_t i = first; draws > 0 && i < first + source->range_count; i++)
                sampler->chances[i] += trust * (taken[i] / draws - sampler->first_chances[i]);
        }
}

static void update_probabilities(struct sampler *sampler)
{
    const struct layout at = layout_of_sums(sampler->tilt);
    const struct tilt_sums *all = &sampler->all;
    const struct delays *delays = tilt_delays(sampler->tilt);
    memcpy(sampler->chances, sampler->first_chances, at.range_count * sizeof(double));
    shift_probabilities(sampler, sampler->learned + at.by_elections,
                        effective_sample_size(all->sum, all->squares), ELECTION_LEARNING_RATE);
    shift_probabilities(sampler, sampler->learned + at.by_danger,
                        effective_sample_size(all->danger, all->danger_squares),
                        NEAR_MISS_LEARNING_RATE);
    for (size_t stage = 0; stage < TILT_STAGES; stage++)
        for (uint32_t id = 0; id < delays->source_count; id++)
            cap_probabilities(sampler->chances + stage * delays->range_count +
                                  delays->sources[id].first_range,
                              delays->sources[id].range_count);
}

/* ---- the sampler ---- */

void sampler_open(struct sampler *sampler, struct tilt *tilt, uint64_t seed, uint32_t jobs)
{
    const struct layout at = layout_of_sums(tilt);
    size_t count = at.range_count;
    *sampler = (struct sampler){.tilt = tilt,
                                .seed = seed,
                                .jobs = jobs,
                                .first_chances = allocate(count, sizeof(double)),
                                .chances = allocate(count, sizeof(double)),
                                .learned = allocate(at.count, sizeof(double)),
                                .example.chances = allocate(count, sizeof(double))};
    run_round(sampler, ROUND_JOBS + (uint64_t)2 * tilt_delays(tilt)->source_count);
    set_initial_probabilities(sampler);
    memset(sampler->learned, 0, at.count * sizeof(double));
    sampler->last[1] = (struct tilt_sums){0};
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

/* Returns a confidence interval for a sum of weights, treating it as a Poisson count of equal
 * weights. */
static struct confidence gamma_interval(double sum, double squares)
{
    if (sum <= 0)
        return (struct confidence){0, 0};
    double hits = fmax(floor(effective_sample_size(sum, squares) + 1e-9), 1);
    return (struct confidence){count_interval((uint64_t)hits).low * sum / hits,
                               count_interval((uint64_t)hits - 1).high * sum / hits};
}

/* Estimates the election rate from the last two rounds. The upper bound assumes one more
 * election than was seen (Fay and Feuer 1997). That extra election gets the weight of a run that
 * nearly had an election. Otherwise the bound would be too low whenever a heavily weighted run
 * narrowly avoided an election. */
struct sampled_rate sampler_rate(const struct sampler *sampler)
{
    struct tilt_sums sums = sampler->last[0];
    add_sums(&sums, &sampler->last[1]);
    double windows = sums.runs + sums.extra_time;
    struct sampled_rate found = {.bounds.high = INFINITY};
    if (sampler->all.cut_short > 0)
        found.obstacle = "runs with long delays elected no leader, failed or hit the event limit";
    else if (2 * sampler->all.found_busy > sampler->all.runs || windows < sums.runs / 10)
        found.obstacle = "long delays or faults are in effect most of the time";
    if (found.obstacle || sums.runs == 0)
        return found;
    double more = fmax(sums.danger > 0 ? sums.danger_squares / sums.danger : 0,
                       sums.sum > 0 ? sums.squares / sums.sum : 0);
    found.rate = (sums.sum + sums.least) / 2 / windows;
    found.vague = sums.sum > 4 * sums.least;
    found.hits = effective_sample_size(sums.sum, sums.squares);
    found.bounds.low = gamma_interval(sums.least, sums.least_squares).low / windows;
    found.bounds.high = gamma_interval(sums.sum + more, sums.squares + more * more).high / windows;
    /* Add the near misses to the upper bound. Part of the delay was calculated rather than
     * simulated, and that part could turn near misses into elections. */
    if (tilt_delays(sampler->tilt)->assumes)
        found.bounds.high += sums.danger / windows;
    found.unseen = count_interval(0).high * more / windows;
    return found;
}

const struct delay_source *sampler_main_election_cause(const struct sampler *sampler)
{
    const struct delays *delays = tilt_delays(sampler->tilt);
    const double *sums = sampler->learned + layout_of_sums(sampler->tilt).causes;
    uint32_t most = 0;
    for (uint32_t id = 1; id < delays->source_count; id++)
        most = sums[id] > sums[most] ? id : most;
    return sums[most] > 0 ? &delays->sources[most] : NULL;
}
