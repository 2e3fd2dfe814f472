#include "sim/study/needless/needless.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/interrupt.h"
#include "sim/study/batch/batch.h"
#include "sim/study/needless/loss.h"
#include "sim/study/needless/quiet.h"
#include "sim/study/needless/sampler.h"

/* The number and length of the ordinary runs, which use no importance sampling. */
enum { ORDINARY_RUNS = 8, ORDINARY_EVENTS = 25000 };
/* A rate from importance sampling needs an effective sample size of at least this many elections.
 * With fewer, one heavily weighted run could dominate the rate. */
enum { MIN_ELECTIONS = 10 };
/* If runs without importance sampling had at least this many elections, their rate is reported
 * instead of just an upper bound on it. */
enum { MIN_COUNTED_ELECTIONS = 4 };
/* The number of importance-sampled runs in the first round, and the minimum number needed to
 * conclude that a rate is low. */
enum { FIRST_RUNS = 48, MIN_BIASED_RUNS = 250 };
/* Estimates with consecutive seeds use run seeds that are this far apart. */
#define SEED_STRIDE (UINT64_C(1) << 32)

static uint32_t required_election_count(const struct needless_request *request)
{
    return (uint32_t)max_u64(request->hits, MIN_ELECTIONS);
}

/* ---- ordinary runs, without importance sampling ---- */

struct ordinary_run {
    uint64_t elections, ns, events;
};

struct ordinary_runs {
    struct biased_simulator *sim;
    uint64_t seed, lost;
    struct ordinary_run runs[ORDINARY_RUNS];
};

/* In a worker process, executes one run without importance sampling and counts its elections. */
static void execute_ordinary_run(void *context, struct run **run_slots, uint64_t job,
                                 struct bytes *result)
{
    const struct ordinary_runs *ordinary = context;
    struct ordinary_run one = {0};
    one.elections = count_elections_in_ordinary_run(ordinary->sim, run_slots[0],
                                                    ordinary->seed + job, ORDINARY_EVENTS, &one.ns);
    one.events = run_cost(run_slots[0]);
    bytes_add(result, &one, sizeof one);
}

/* Stores the counts that a worker process sent for one run without importance sampling. */
static bool receive_ordinary_run(void *context, uint64_t job, const struct bytes *result)
{
    struct ordinary_runs *ordinary = context;
    memcpy(&ordinary->runs[job], result->data, sizeof ordinary->runs[job]);
    return true;
}

static void count_crashed_run(void *context, uint64_t job, const char *why)
{
    struct ordinary_runs *ordinary = context;
    (void)job, (void)why;
    ordinary->lost++;
}

/* Executes the runs numbered from `first` to `end` - 1, without importance sampling. Adds their
 * elections, simulated time and events to the estimate `needless`. */
static void add_ordinary_runs(const struct needless_request *request, struct biased_simulator *sim,
                              uint64_t first, uint64_t end, struct needless *needless)
{
    struct ordinary_runs ordinary = {.sim = sim, .seed = request->seed * SEED_STRIDE + first};
    batch_run(&(struct job_batch){"runs without a crash", end - first, request->jobs, &ordinary,
                                  execute_ordinary_run, receive_ordinary_run,
                                  .lost = count_crashed_run});
    for (size_t i = 0; i < end - first; i++) {
        run_hits_add(&needless->seen, ordinary.runs[i].elections, 1);
        needless->days += (double)ordinary.runs[i].ns / (double)DAY_NS;
        needless->events += ordinary.runs[i].events;
    }
    needless->lost += ordinary.lost;
}

/* Counts needless elections in ORDINARY_RUNS runs without importance sampling. If packet loss alone
 * may exceed the allowed rate, does only as many runs as the budget of simulated events allows, but
 * at least one. Further runs would then only narrow the confidence interval, and runs with a long
 * timeout are expensive. */
static void count_elections_without_sampling(const struct needless_request *request,
                                             struct biased_simulator *sim,
                                             struct needless *needless)
{
    uint64_t done = needless->loss_bound > request->limit ? 1 : ORDINARY_RUNS, runs = ORDINARY_RUNS;
    uint64_t events = max_u64(request->events, (uint64_t)2 * ORDINARY_RUNS * ORDINARY_EVENTS);
    add_ordinary_runs(request, sim, 0, done, needless);
    if (needless->days > 0)
        runs = min_u64(runs, events / max_u64(needless->events, 1));
    if (runs > done)
        add_ordinary_runs(request, sim, done, runs, needless);
}

/* Adds runs without importance sampling, to count the elections that consecutive lost packets
 * cause. Importance sampling cannot find those. Does nothing if packet loss cannot exceed the
 * allowed rate, or if the budget of simulated events is too small to expect even one such
 * election. */
static void count_loss_elections(const struct needless_request *request,
                                 struct biased_simulator *sim, struct needless *needless)
{
    double days = needless->days * (double)request->events / (double)(needless->events + 1);
    if (needless->loss_bound <= request->limit || needless->loss_bound * days < 1)
        return;
    for (uint64_t first = SEED_STRIDE / 2;
         needless->seen.hits < MIN_ELECTIONS && needless->events < request->events &&
         !needless->lost && !interrupt_signal();
         first += ORDINARY_RUNS)
        add_ordinary_runs(request, sim, first, first + ORDINARY_RUNS, needless);
}

/* Returns the confidence interval of the elections per day, as counted in the runs without
 * importance sampling. */
static struct confidence counted_rate_confidence(const struct needless *needless)
{
    struct confidence count = hit_total_interval(&needless->seen);
    return needless->days > 0
               ? (struct confidence){count.low / needless->days, count.high / needless->days}
               : (struct confidence){0, INFINITY};
}

/* ---- importance-sampled runs ---- */

/* Returns true if importance sampling can stop. `limit` is the allowed rate of elections. `left` is
 * the remaining budget of simulated events, as a multiple of the events simulated so far. */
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
 * spent. If sampling meets an obstacle, the result has just that obstacle and no upper bound. */
static struct sampled_rate sample_until_settled(const struct needless_request *request,
                                                struct sampler *sampler,
                                                const struct needless *needless)
{
    /* Subtract the rate of elections that packet loss may cause from the allowed rate. If packet
     * loss alone reaches the allowed rate, subtract nothing, so that sampling still measures the
     * effect of delays. */
    double limit =
        request->limit - (needless->loss_bound < request->limit ? needless->loss_bound : 0);
    const struct biased_run_sums *all = &sampler->all;
    struct sampled_rate found = sampler_rate(sampler);
    for (uint64_t runs = FIRST_RUNS; !found.obstacle && !interrupt_signal(); runs *= 2) {
        bool enough = sampler->last[0].runs + sampler->last[1].runs >= MIN_BIASED_RUNS;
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

/* Replays the sampler's example of a needless election, and passes a description of its long delays
 * to wanted->show. */
static void replay_example_election(const struct needless_replay *wanted,
                                    const struct sampler *sampler)
{
    const struct delay_source *sources = biased_simulator_delays(sampler->sim)->sources;
    struct strs delays = {0};
    const struct biased_result *burst =
        biased_simulator_replay(sampler->sim, wanted->run, sampler->example.chances,
                                sampler->example.seed, &wanted->options);
    for (uint32_t i = 0; i < burst->delay_count; i++) {
        const struct long_delay *delay = &burst->delays[i];
        strs_add(&delays,
                 str("%s at %s (%s)", str_span(delay->length_ns), str_at(delay->at_ns),
                     describe_delay_source(wanted->run->scenario, &sources[delay->source])));
    }
    wanted->show(wanted->options.context, strs_join(delays, ", "));
}

/* Estimates the rate of needless elections by importance sampling. Also stores the cost of the runs
 * and the main cause of the elections in `needless`. Replays one election if the request asks for
 * that. */
static struct sampled_rate sample_election_rate(const struct needless_request *request,
                                                struct biased_simulator *sim,
                                                const struct scenario *crash_free,
                                                struct needless *needless)
{
    const struct delays *delays = biased_simulator_delays(sim);
    if (delays->obstacle)
        return (struct sampled_rate){.bounds.high = INFINITY, .obstacle = delays->obstacle};
    if (!delays->source_count)
        return (struct sampled_rate){0};
    struct sampler sampler;
    sampler_open(&sampler, sim, request->seed * SEED_STRIDE + ORDINARY_RUNS, request->jobs);
    struct sampled_rate found = sample_until_settled(request, &sampler, needless);
    needless->tilted_runs = (uint64_t)sampler.all.runs;
    needless->events += (uint64_t)sampler.all.events;
    needless->lost += sampler.lost;
    if (sampler_main_election_cause(&sampler))
        snprintf(needless->cause, sizeof needless->cause, "%s",
                 describe_delay_source(crash_free, sampler_main_election_cause(&sampler)));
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

/* Sets the final rate and bounds in `needless`. Chooses between the result of importance sampling
 * (`found`), the count from ordinary runs and, if both had too few elections, bounds alone. */
static void choose_best_rate_estimate(struct needless *needless, const struct sampled_rate *found,
                                      double limit)
{
    const struct confidence ordinary = counted_rate_confidence(needless);
    uint64_t counted = needless->seen.hits;
    double high = found->bounds.high + needless->loss_bound;
    /* If the runs without importance sampling had significantly more elections than sampling and
     * the packet-loss formula predict, trust those runs: they include every cause of elections. */
    bool refuted = ordinary.low > high;
    bool has_rate = found->hits >= MIN_ELECTIONS && !found->vague && !refuted &&
                    needless->loss_bound <= found->rate / 10;
    if (has_rate && (double)counted <= found->hits) {
        needless->method = NEEDLESS_SAMPLED;
        needless->rate = found->rate;
        needless->bounds = (struct confidence){found->bounds.low, high};
    } else if (counted >= MIN_COUNTED_ELECTIONS) {
        needless->method = NEEDLESS_COUNTED;
        needless->rate = (double)counted / needless->days;
        needless->bounds = ordinary;
    } else {
        needless->bounds.high = refuted ? ordinary.high : fmin(high, ordinary.high);
        needless->bounds.low = fmin(fmax(found->bounds.low, ordinary.low), needless->bounds.high);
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

/* Returns true if a long delay could replace a healthy leader, or if packet loss could do so more
 * than `limit` times per day. Also returns true if the delays cannot be fully analysed. */
static bool can_have_needless_elections(struct scenario *crash_free, double limit)
{
    struct biased_simulator *sim = biased_simulator_new(crash_free, false);
    const struct delays *delays = biased_simulator_delays(sim);
    bool found = delays->source_count || delays->obstacle || delays->missed_cause;
    biased_simulator_free(sim);
    return found || worst_loss_bound_per_day(crash_free) > limit;
}

bool needless_elections_may_differ(const struct scenario *before, const struct scenario *after)
{
    const struct quiet_plan plan = {.duration_ns = DAYS_A_MONTH * DAY_NS, .standing = true};
    struct scenario crash_free_before, crash_free_after;
    if (strcmp(before->text, after->text) == 0)
        return false;
    bool read = crash_free_scenario_read(before, &plan, &crash_free_before);
    read = crash_free_scenario_read(after, &plan, &crash_free_after) && read;
    bool differs = read && strcmp(crash_free_before.text, crash_free_after.text) != 0 &&
                   can_have_needless_elections(&crash_free_after, needless_limit(after));
    scenario_close(&crash_free_before);
    scenario_close(&crash_free_after);
    return differs;
}

struct needless needless_estimate(const struct needless_request *request)
{
    const struct quiet_plan plan = {
        .duration_ns = DAYS_A_MONTH * DAY_NS, .standing = true, .topics = request->of_elector};
    struct needless needless = {.bounds.high = INFINITY,
                                .obstacle = "the scenario cannot run without its faults"};
    struct scenario crash_free;
    if (!crash_free_scenario_read(request->scenario, &plan, &crash_free)) {
        scenario_close(&crash_free);
        return needless;
    }
    needless.loss_bound = worst_loss_bound_per_day(&crash_free);
    needless.obstacle = NULL;
    const struct item *left_out = fault_omitted_from_estimate(request->scenario);
    needless.left_out = left_out ? left_out->action->name : NULL;
    struct biased_simulator *sim = biased_simulator_new(&crash_free, request->of_elector);
    count_elections_without_sampling(request, sim, &needless);
    if (request->counts_loss_elections)
        count_loss_elections(request, sim, &needless);
    struct sampled_rate found = {.bounds.high = INFINITY};
    if (needless.days == 0)
        found.obstacle = "no leader is ever elected";
    else if (needless.seen.hits < required_election_count(request) || request->replay)
        found = sample_election_rate(request, sim, &crash_free, &needless);
    if (!found.obstacle &&
        (biased_simulator_delays(sim)->missed_cause || isinf(needless.loss_bound)))
        found = (struct sampled_rate){
            .bounds = {found.bounds.low, INFINITY},
            .obstacle = biased_simulator_delays(sim)->missed_cause
                            ? biased_simulator_delays(sim)->missed_cause
                            : "a fault drops most packets for longer than the timeout"};
    choose_best_rate_estimate(&needless, &found, request->limit);
    scenario_close(&crash_free);
    biased_simulator_free(sim);
    return needless;
}
