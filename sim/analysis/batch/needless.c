#include "sim/analysis/batch/needless.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/analysis/batch/batch.h"
#include "sim/analysis/batch/loss.h"
#include "sim/analysis/batch/quiet.h"
#include "sim/analysis/batch/sampler.h"
#include "sim/base/interrupt.h"
#include "sim/base/quantity.h"

enum { PLAIN_RUNS = 8, PLAIN_EVENTS = 25000 };
/* A rate needs at least this many (effective) elections; with fewer, one run could dominate it. */
enum { MIN_HITS = 10 };
/* With this many counted elections, the count is more informative than a bound. */
enum { MIN_COUNTED_HITS = 4 };
/* The number of importance-sampled runs in the first round, and the minimum number needed to
 * conclude that a rate is low. */
enum { FIRST_RUNS = 48, MIN_TILTED_RUNS = 250 };
/* Estimates with consecutive seeds use run seeds that are this far apart. */
#define SEED_STRIDE (UINT64_C(1) << 32)

static uint32_t required_election_count(const struct needless_request *request)
{
    return (uint32_t)max_u64(request->hits, MIN_HITS);
}

/* ---- ordinary runs ---- */

struct plain_run {
    uint64_t elections, ns, events;
};

struct plain {
    struct tilt *tilt;
    uint64_t seed, lost;
    struct plain_run runs[PLAIN_RUNS];
};

static void execute_unbiased_run(void *context, struct run **worlds, uint64_t job,
                                 struct bytes *result)
{
    const struct plain *plain = context;
    struct plain_run one = {0};
    one.elections = tilt_count_unbiased_elections(plain->tilt, worlds[0], plain->seed + job,
                                                  PLAIN_EVENTS, &one.ns);
    one.events = run_cost(worlds[0]);
    bytes_add(result, &one, sizeof one);
}

static bool receive_unbiased_run(void *context, uint64_t job, const struct bytes *result)
{
    struct plain *plain = context;
    memcpy(&plain->runs[job], result->data, sizeof plain->runs[job]);
    return true;
}

static void count_crashed_run(void *context, uint64_t job, const char *why)
{
    struct plain *plain = context;
    (void)job, (void)why;
    plain->lost++;
}

/* Executes the ordinary runs from `first` up to `end`, and adds their counts to `needless`. */
static void add_unbiased_runs(const struct needless_request *request, struct tilt *tilt,
                              uint64_t first, uint64_t end, struct needless *needless)
{
    struct plain plain = {.tilt = tilt, .seed = request->seed * SEED_STRIDE + first};
    batch_run(&(struct job_batch){"runs without a crash", end - first, request->jobs, &plain,
                                  execute_unbiased_run, receive_unbiased_run,
                                  .lost = count_crashed_run});
    for (size_t i = 0; i < end - first; i++) {
        run_hits_add(&needless->seen, plain.runs[i].elections, 1);
        needless->days += (double)plain.runs[i].ns / (double)DAY_NS;
        needless->events += plain.runs[i].events;
    }
    needless->lost += plain.lost;
}

/* Counts elections in up to PLAIN_RUNS ordinary runs, whose delays are not oversampled. If
 * packet loss alone may exceed request->limit, only the first run is certain, and the others are
 * done as far as the event budget allows. In that case more runs only narrow the confidence
 * interval, and runs with a long timeout are expensive. */
static void count_in_unbiased_runs(const struct needless_request *request, struct tilt *tilt,
                                   struct needless *needless)
{
    uint64_t done = needless->loss_bound > request->limit ? 1 : PLAIN_RUNS, runs = PLAIN_RUNS;
    uint64_t events = max_u64(request->events, (uint64_t)2 * PLAIN_RUNS * PLAIN_EVENTS);
    add_unbiased_runs(request, tilt, 0, done, needless);
    if (needless->days > 0)
        runs = min_u64(runs, events / max_u64(needless->events, 1));
    if (runs > done)
        add_unbiased_runs(request, tilt, done, runs, needless);
}

/* Adds ordinary runs to count the elections caused by consecutive lost packets, which importance
 * sampling cannot find. Does nothing if request->events is too small to expect even one such
 * election. */
static void count_loss_elections(const struct needless_request *request, struct tilt *tilt,
                                 struct needless *needless)
{
    double days = needless->days * (double)request->events / (double)(needless->events + 1);
    if (needless->loss_bound <= request->limit || needless->loss_bound * days < 1)
        return;
    for (uint64_t first = SEED_STRIDE / 2;
         needless->seen.hits < MIN_HITS && needless->events < request->events && !needless->lost &&
         !interrupt_signal();
         first += PLAIN_RUNS)
        add_unbiased_runs(request, tilt, first, first + PLAIN_RUNS, needless);
}

static struct confidence counted_rate_interval(const struct needless *needless)
{
    struct confidence count = hit_total_interval(&needless->seen);
    return needless->days > 0
               ? (struct confidence){count.low / needless->days, count.high / needless->days}
               : (struct confidence){0, INFINITY};
}

/* ---- importance-sampled runs ---- */

/* Returns true if sampling can stop. `left` is the remaining budget, as a multiple of the events
 * spent so far. */
static bool can_stop_sampling(const struct needless_request *request,
                              const struct sampled_rate *found, double limit, double left)
{
    uint32_t hits = required_election_count(request);
    if (found->bounds.high <= limit)
        return found->hits >= hits || found->bounds.high <= limit / 10 || found->hits == 0;
    if (found->bounds.low > limit)
        return found->hits >= hits;
    /* Give up if no election was seen and the remaining events are too few to prove that the rate
     * is below `limit`. */
    return found->hits == 0 && found->unseen > limit * (1 + left) * 4;
}

/* Runs rounds of doubling size until the election rate is known well enough or the event budget is
 * spent. */
static struct sampled_rate sample_until_settled(const struct needless_request *request,
                                                struct sampler *sampler,
                                                const struct needless *needless)
{
    /* Subtract the rate of elections that packet loss may cause from the allowed rate. If packet
     * loss alone reaches the allowed rate, subtract nothing, so that sampling still measures the
     * effect of delays. */
    double limit =
        request->limit - (needless->loss_bound < request->limit ? needless->loss_bound : 0);
    const struct tilt_sums *all = &sampler->all;
    struct sampled_rate found = sampler_rate(sampler);
    for (uint64_t runs = FIRST_RUNS; !found.obstacle && !interrupt_signal(); runs *= 2) {
        bool enough = sampler->last[0].runs + sampler->last[1].runs >= MIN_TILTED_RUNS;
        uint64_t events = max_u64(request->events, enough ? 0 : NEEDLESS_EVENTS);
        double left = (double)events / all->events - 1;
        if ((enough || found.bounds.low > limit) && can_stop_sampling(request, &found, limit, left))
            break;
        if (left * all->runs < (double)runs / 2) {
            if (!enough && found.bounds.low <= limit)
                found.obstacle = "the runs are too long for this budget";
            break;
        }
        sampler_run_round(sampler, min_u64(runs, (uint64_t)(left * all->runs)));
        found = sampler_rate(sampler);
    }
    if (found.obstacle)
        found = (struct sampled_rate){.bounds.high = INFINITY, .obstacle = found.obstacle};
    return found;
}

static void replay_example_election(const struct needless_replay *wanted,
                                    const struct sampler *sampler)
{
    struct text text = {0};
    const struct tilted_result *incident =
        tilt_replay(sampler->tilt, wanted->run, sampler->example.chances, sampler->example.seed,
                    &wanted->options);
    for (uint32_t i = 0; i < incident->delay_count; i++) {
        const struct long_delay *delay = &incident->delays[i];
        text_add(&text, "%s%s at %s (", i ? ", " : "", short_span(delay->length_ns).text,
                 short_at(delay->at_ns).text);
        delay_source_text(wanted->run->scenario,
                          &tilt_delays(sampler->tilt)->sources[delay->source], &text);
        text_add(&text, ")");
    }
    wanted->show(wanted->options.context, text_of(&text));
    text_close(&text);
}

static struct sampled_rate estimate_by_sampling(const struct needless_request *request,
                                                struct tilt *tilt, const struct scenario *quiet,
                                                struct needless *needless)
{
    const struct delays *delays = tilt_delays(tilt);
    if (delays->obstacle)
        return (struct sampled_rate){.bounds.high = INFINITY, .obstacle = delays->obstacle};
    if (!delays->source_count)
        return (struct sampled_rate){0};
    struct sampler sampler;
    sampler_open(&sampler, tilt, request->seed * SEED_STRIDE + PLAIN_RUNS, request->jobs);
    struct sampled_rate found = sample_until_settled(request, &sampler, needless);
    needless->tilted_runs = (uint64_t)sampler.all.runs;
    needless->events += (uint64_t)sampler.all.events;
    needless->lost += sampler.lost;
    if (sampler_main_election_cause(&sampler)) {
        struct text cause = {0};
        delay_source_text(quiet, sampler_main_election_cause(&sampler), &cause);
        snprintf(needless->cause, sizeof needless->cause, "%s", text_of(&cause));
        text_close(&cause);
    }
    if (request->replay && sampler.example.weight > 0)
        replay_example_election(request->replay, &sampler);
    sampler_close(&sampler);
    return found;
}

/* ---- the estimate ---- */

static const char *why_rate_is_unknown(const struct sampled_rate *found)
{
    if (found->obstacle)
        return found->obstacle;
    if (found->vague)
        return "the faults last too long to simulate";
    return found->hits > 0 ? "a few runs dominate the estimate"
                           : "no run had an election, but delays often come close to the timeout";
}

static void combine_estimates(struct needless *needless, const struct sampled_rate *found,
                              double limit)
{
    const struct confidence plain = counted_rate_interval(needless);
    uint64_t counted = needless->seen.hits;
    double high = found->bounds.high + needless->loss_bound;
    /* If the ordinary runs had significantly more elections than estimated, trust their count: they
     * include every cause of elections. */
    bool refuted = plain.low > high;
    bool has_rate = found->hits >= MIN_HITS && !found->vague && !refuted &&
                    needless->loss_bound <= found->rate / 10;
    if (has_rate && (double)counted <= found->hits) {
        needless->method = NEEDLESS_SAMPLED;
        needless->rate = found->rate;
        needless->bounds = (struct confidence){found->bounds.low, high};
    } else if (counted >= MIN_COUNTED_HITS) {
        needless->method = NEEDLESS_COUNTED;
        needless->rate = (double)counted / needless->days;
        needless->bounds = plain;
    } else {
        needless->bounds.high = refuted ? plain.high : fmin(high, plain.high);
        needless->bounds.low = fmin(fmax(found->bounds.low, plain.low), needless->bounds.high);
        needless->method = !refuted && needless->loss_bound > found->bounds.high
                               ? NEEDLESS_LOSS_BOUND
                           : needless->bounds.high <= limit ? NEEDLESS_BOUND
                                                            : NEEDLESS_UNKNOWN;
    }
    if (refuted)
        *needless->cause = '\0';
    if (needless->method == NEEDLESS_UNKNOWN)
        needless->obstacle = refuted ? "ordinary runs had more elections than sampling predicted"
                                     : why_rate_is_unknown(found);
}

/* Returns true if a long delay or packet loss could cause needless elections in this
 * scenario. */
static bool can_have_rare_elections(struct scenario *quiet, double limit)
{
    struct tilt *tilt = tilt_new(quiet, false);
    const struct delays *delays = tilt_delays(tilt);
    bool found = delays->source_count || delays->obstacle || delays->unseen;
    tilt_free(tilt);
    return found || worst_loss_bound_per_day(quiet) > limit;
}

/* Returns true if a change may alter the rate of needless elections. This is much cheaper than
 * estimating both rates. */
bool needless_may_differ(const struct scenario *before, const struct scenario *after)
{
    const struct quiet_plan plan = {.duration_ns = DAYS_A_MONTH * DAY_NS, .standing = true};
    struct scenario quiet_before, quiet_after;
    if (strcmp(before->text, after->text) == 0)
        return false;
    bool read = crash_free_scenario_read(before, &plan, &quiet_before);
    read = crash_free_scenario_read(after, &plan, &quiet_after) && read;
    bool differs = read && strcmp(quiet_before.text, quiet_after.text) != 0 &&
                   can_have_rare_elections(&quiet_after, needless_limit(after));
    scenario_close(&quiet_before);
    scenario_close(&quiet_after);
    return differs;
}

/* Estimates how many times per day the scenario replaces a healthy leader. */
struct needless needless_estimate(const struct needless_request *request)
{
    const struct quiet_plan plan = {
        .duration_ns = DAYS_A_MONTH * DAY_NS, .standing = true, .topics = request->of_elector};
    struct needless needless = {.bounds.high = INFINITY,
                                .obstacle = "the scenario cannot run without its faults"};
    struct scenario quiet;
    if (!crash_free_scenario_read(request->scenario, &plan, &quiet)) {
        scenario_close(&quiet);
        return needless;
    }
    needless.loss_bound = worst_loss_bound_per_day(&quiet);
    needless.obstacle = NULL;
    const struct item *left_out = fault_omitted_from_estimate(request->scenario);
    needless.left_out = left_out ? left_out->action->name : NULL;
    struct tilt *tilt = tilt_new(&quiet, request->of_elector);
    count_in_unbiased_runs(request, tilt, &needless);
    if (request->counts_longer)
        count_loss_elections(request, tilt, &needless);
    struct sampled_rate found = {.bounds.high = INFINITY};
    if (needless.days == 0)
        found.obstacle = "no leader is ever elected";
    else if (needless.seen.hits < required_election_count(request) || request->replay)
        found = estimate_by_sampling(request, tilt, &quiet, &needless);
    if (!found.obstacle && (tilt_delays(tilt)->unseen || isinf(needless.loss_bound)))
        found = (struct sampled_rate){
            .bounds = {found.bounds.low, INFINITY},
            .obstacle = tilt_delays(tilt)->unseen
                            ? tilt_delays(tilt)->unseen
                            : "a fault drops most packets for longer than the timeout"};
    combine_estimates(&needless, &found, request->limit);
    scenario_close(&quiet);
    tilt_free(tilt);
    return needless;
}
