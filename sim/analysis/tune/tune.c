/* The runs: crashes under every setting, then long quiet times, most of them for the best. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/batch/deposed.h"
#include "sim/analysis/batch/runs.h"
#include "sim/analysis/batch/shorter.h"
#include "sim/analysis/batch/silence.h"
#include "sim/analysis/tune/tune.h"
#include "sim/base/interrupt.h"
#include "sim/base/quantity.h"

/* What two processors do in a second, about. */
#define EVENTS_A_SECOND 10e6
/* Shares of the budget: the crashes; the quiet time that all settings share, each alike; that of
 * the settings that lead; and the whole scenario under one setting. */
#define CRASH_SHARE 0.45
#define SHARED 0.1
#define LEADING_SHARE 0.15
#define WHOLE_SHARE 0.05
enum { QUIET_SEEDS = 16, LEADING_ROUNDS = 3 };
/* A run that finds out what others will cost lasts so many heartbeats; quiet ones so many timeouts
 * at least. */
enum { PILOT_BEATS = 300, QUIET_TIMEOUTS = 10 };
/* Crashes under each setting, where the user does not say how many. */
enum { CRASHES_LEAST = 200, CRASHES_MOST = 2000 };
/* Opening and judging a run takes as long as so many events for each node. */
enum { EVENTS_A_NODE = 50 };

/* Positions among a sweep's quantiles. */
enum { P50 = 0, P99 = 2 };

static double events_of(const struct tune *tune)
{
    return (double)tune->budget_ns / 1e9 * EVENTS_A_SECOND;
}

static double longest_ns(const struct raft_options *timers)
{
    return (double)timers->election_max * (double)timer_unit_ns(timers);
}

/* Packets step no node, but take time to simulate. */
static double events_in(const struct run *run)
{
    uint64_t events = run->scenario->tcp ? run->cluster->popped : run->events;
    return (double)(events + (uint64_t)EVENTS_A_NODE * run->scenario->node_count);
}

/* ---- one experiment: a plan for each candidate, a run for each seed ---- */

enum { TOTAL, SPLIT }; /* metrics, in the order in which they are asked for */

static void execute(struct tune *tune, struct runs *runs, const char *what)
{
    runs->metrics_only = true;
    runs_execute(runs, tune->jobs, what);
    tune->lost += runs->lost;
    for (uint32_t side = 0; side < runs->side_count; side++)
        for (uint64_t i = 0; i <= runs->last - runs->first; i++)
            tune->broken += runs->sides[side].facts[i].broken;
}

/* ---- crashes ---- */

static void count_crashes(const struct runs *runs, uint32_t side, struct candidate *candidate)
{
    struct samples samples = {0};
    double *times = allocate((size_t)(runs->last - runs->first + 1), sizeof *times);
    for (uint64_t seed = runs->first; seed <= runs->last; seed++) {
        if (!runs_has(runs, seed) || !runs_rows(runs, side, TOTAL, seed))
            continue;
        double total = runs_value(runs, side, TOTAL, seed, 0);
        double split = runs_value(runs, side, SPLIT, seed, 0);
        candidate->crashes++;
        candidate->split += split > 0;
        if (isinf(total))
            candidate->unended++;
        else
            times[samples.count++] = total;
    }
    statistics_sort(times, samples.count);
    samples.items = times;
    samples.unended = (uint32_t)candidate->unended;
    candidate->p50 = estimate_of(&samples, candidate->crashes, P50);
    candidate->p99 = estimate_of(&samples, candidate->crashes, P99);
    free(times);
}

/* As many as the budget allows, by what the first seed costs. */
static uint64_t crash_seeds(const struct tune *tune, const struct scenario *plans, uint32_t count)
{
    struct run *run = run_new();
    double events = 0;
    for (uint32_t i = 0; i < count; i++) {
        run_execute(run, &plans[i], tune->first, &(struct run_options){.stops_at_duration = true});
        events += events_in(run);
    }
    run_free(run);
    double crashes =
        fmin(fmax(events_of(tune) * CRASH_SHARE / events, CRASHES_LEAST), CRASHES_MOST);
    return round_down((uint64_t)crashes, 2);
}

/* Of the candidates from this position on. Later ones get no more seeds than the first. */
static void run_crashes(struct tune *tune, uint32_t from)
{
    struct candidate *candidates = tune->candidates + from;
    uint32_t count = tune->count - from;
    struct scenario *plans = allocate(count, sizeof *plans);
    struct runs runs;
    for (uint32_t i = 0; i < count; i++) {
        uint64_t most_ns = (uint64_t)(CRASH_TIMEOUTS * longest_ns(&candidates[i].timers));
        bool ok =
            experiment_plan(tune->scenario, &candidates[i], CRASH_OF_LEADER, most_ns, &plans[i]);
        must(ok);
    }
    uint64_t last =
        tune->seeds_given ? tune->last : tune->first + crash_seeds(tune, plans, count) - 1;
    if (from == 0)
        tune->last = last;
    runs_open(&runs, tune->first, min_u64(last, tune->last));
    runs_ask(&runs, "failover[crash].total_ms");
    runs_ask(&runs, "failover[crash].split_votes");
    for (uint32_t i = 0; i < count; i++)
        runs_add_side(&runs, &plans[i]);
    execute(tune, &runs, "crashes");
    for (uint32_t i = 0; i < count; i++)
        count_crashes(&runs, i, &candidates[i]);
    runs_close(&runs);
    for (uint32_t i = 0; i < count; i++)
        scenario_close(&plans[i]);
    free(plans);
}

/* ---- the whole scenario ---- */

/* Seeds, and the events that they get however small the budget is: harm must not pass unseen. */
enum { WHOLE_LEAST = 2, WHOLE_MOST = 400, WHOLE_EVENTS_LEAST = 100000 };

/* As many as the budget allows, by what the first seed costs. */
static uint64_t whole_seeds(const struct tune *tune, const struct scenario *plan)
{
    double events = fmax(events_of(tune) * WHOLE_SHARE, WHOLE_EVENTS_LEAST);
    struct run *run = run_new();
    run_execute(run, plan, tune->first,
                &(struct run_options){.event_limit = 1 + (uint64_t)(events / WHOLE_LEAST),
                                      .stops_at_duration = true});
    double seeds = events / events_in(run);
    run_free(run);
    return (uint64_t)fmin(fmax(seeds, WHOLE_LEAST), WHOLE_MOST);
}

/* The runs are those of the whole scenario, under the present timers and the candidate's. */
static void veto_deposing(const struct runs *runs, struct candidate *candidate)
{
    struct deposals deposals = {0};
    for (uint64_t i = 0; i <= runs->last - runs->first; i++)
        if (runs_has(runs, runs->first + i))
            deposals_add(&deposals, runs->sides[0].facts[i].deposed,
                         runs->sides[1].facts[i].deposed);
    if (deposals_forbid(&deposals))
        snprintf(candidate->veto, sizeof candidate->veto,
                 "The scenario's faults forbid a timeout of %s: it lost more running leaders than "
                 "the present one in %s of %s.",
                 short_duration(least_timeout_ns(&candidate->timers)).text,
                 short_count(deposals.more).text, short_counted(runs->done, "run").text);
}

/* Runs the scenario as it is, and with the candidate's timers unless these are the present ones. */
static void run_whole(struct tune *tune, struct candidate *candidate)
{
    struct scenario plan;
    bool ok = experiment_plan(tune->scenario, candidate, WHOLE_SCENARIO, 0, &plan);
    must(ok);
    struct change_trial *trial =
        change_try(tune->scenario, candidate->present ? tune->scenario : &plan, tune->first,
                   whole_seeds(tune, &plan), tune->jobs);
    const struct harm_comparison *harms = &trial->verdict.harms;
    tune->lost += trial->runs.lost;
    candidate->adds = harms_added(harms);
    candidate->undecides = harms->undecided.worth == WORTH_UNSURE ||
                           (harms->undecided.runs[1] && !harms->undecided.runs[0]);
    if (candidate->present) {
        tune->whole_runs = harms->seeds;
        tune->outweighed = harms->outweighed;
        memcpy(tune->harms, harms->rows, sizeof tune->harms);
    } else if (shortens_timeouts(tune->scenario, &plan) && !candidate->adds) {
        veto_deposing(&trial->runs, candidate);
    }
    if (trial->verdict.worth == WORTH_WORSE) {
        struct text loss = {0};
        change_loss_text(&trial->verdict, "now", &loss);
        snprintf(candidate->loss, sizeof candidate->loss, "%s", text_of(&loss));
        text_close(&loss);
    }
    change_trial_free(trial);
    scenario_close(&plan);
}

/* Keeps the sentence of one of the vetoes of shorter.h. */
static bool ask_veto(const struct tune *tune, struct candidate *candidate,
                     bool (*vetoes)(const struct scenario *, const struct scenario *,
                                    struct text *))
{
    struct scenario plan;
    struct text why = {0};
    bool ok = experiment_plan(tune->scenario, candidate, WHOLE_SCENARIO, 0, &plan);
    must(ok);
    bool vetoed = vetoes(tune->scenario, &plan, &why);
    snprintf(candidate->veto, sizeof candidate->veto, "%s", text_of(&why));
    text_close(&why);
    scenario_close(&plan);
    return vetoed;
}

/* The best of those that pass the veto and that the judge of a change lets pass. The present timers
 * do, so there is one. */
static uint32_t choose_harmless(struct tune *tune)
{
    for (;;) {
        uint32_t best = choose(tune->candidates, tune->count, &tune->demands);
        struct candidate *candidate = &tune->candidates[best];
        if (candidate->present || candidate->tried || interrupt_signal())
            return best;
        candidate->tried = true;
        if (!ask_veto(tune, candidate, shorter_is_vetoed))
            run_whole(tune, candidate);
    }
}

/* ---- quiet times ---- */

/* Every leader elected after the first is one too many. One that only stood still has no time of
 * election, and who would have led after the run's end is not known. */
static void count_unplanned(const struct runs *runs, uint32_t side, struct candidate *candidate)
{
    for (uint64_t seed = runs->first; seed <= runs->last; seed++) {
        if (!runs_has(runs, seed))
            continue;
        uint64_t simulated_ns = runs->sides[side].facts[seed - runs->first].simulated_ns;
        candidate->days += (double)simulated_ns / 86400e9;
        uint64_t elected = 0;
        for (uint32_t row = 0; row < runs_rows(runs, side, TOTAL, seed); row++)
            elected += isfinite(runs_value(runs, side, TOTAL, seed, row)) ? 1 : 0;
        run_hits_add(&candidate->unplanned, elected, 1);
    }
}

struct quiet {
    struct scenario *plans; /* [tune->count] */
    double *events;         /* [tune->count], of a run */
    uint64_t seed;          /* the next that has not run */
};

/* Runs so many seeds more under some of the candidates. */
static void run_quiet(struct tune *tune, struct quiet *quiet, const uint32_t *which, uint32_t count,
                      uint64_t seeds)
{
    struct runs runs;
    runs_open(&runs, quiet->seed, quiet->seed + seeds - 1);
    runs_ask(&runs, "failover.elected_ms");
    for (uint32_t i = 0; i < count; i++)
        runs_add_side(&runs, &quiet->plans[which[i]]);
    execute(tune, &runs, count == 1 ? "quiet runs of the best" : "quiet runs");
    for (uint32_t i = 0; i < count; i++)
        count_unplanned(&runs, i, &tune->candidates[which[i]]);
    runs_close(&runs);
    quiet->seed += seeds;
}

/* Runs as long as their share of the budget allows, but for some timeouts at least. */
static void open_quiet(struct quiet *quiet, const struct tune *tune)
{
    double events = events_of(tune) * SHARED / QUIET_SEEDS / tune->count;
    *quiet = (struct quiet){.plans = allocate(tune->count, sizeof *quiet->plans),
                            .events = allocate(tune->count, sizeof *quiet->events),
                            .seed = tune->first + tune->quiet_seeds};
    for (uint32_t i = 0; i < tune->count; i++) {
        const struct candidate *candidate = &tune->candidates[i];
        double least_ns = QUIET_TIMEOUTS * longest_ns(&candidate->timers);
        double ns = fmin(fmax(events / candidate->events_a_ns, least_ns), (double)NS_MAX / 16);
        bool ok = experiment_plan(tune->scenario, candidate, QUIET, (uint64_t)ns, &quiet->plans[i]);
        must(ok);
        quiet->events[i] = ns * candidate->events_a_ns;
    }
}

/* First all from this position on alike; then the best must prove itself, and may fall. */
static void run_all_quiet(struct tune *tune, uint32_t from)
{
    uint32_t all[CANDIDATES_MAX];
    struct quiet quiet;
    open_quiet(&quiet, tune);
    for (uint32_t i = from; i < tune->count; i++)
        all[i - from] = i;
    run_quiet(tune, &quiet, all, tune->count - from, QUIET_SEEDS);
    for (int round = 0; round < LEADING_ROUNDS && !interrupt_signal(); round++) {
        uint32_t best = choose_harmless(tune);
        double events = events_of(tune) * LEADING_SHARE / LEADING_ROUNDS;
        run_quiet(tune, &quiet, &best, 1, 1 + (uint64_t)(events / quiet.events[best]));
    }
    for (uint32_t i = 0; i < tune->count; i++)
        scenario_close(&quiet.plans[i]);
    tune->quiet_seeds = quiet.seed - tune->first;
    free(quiet.plans);
    free(quiet.events);
}

/* ---- what is known without a run ---- */

/* Options that the file gives, to some nodes alone or beside the timers, may forbid some timers. */
static bool can_be_read(const struct tune *tune, const struct candidate *candidate)
{
    struct scenario plan, whole = {0};
    bool ok = experiment_plan(tune->scenario, candidate, QUIET, NS_PER_S, &plan) &&
              experiment_plan(tune->scenario, candidate, WHOLE_SCENARIO, 0, &whole);
    scenario_close(&plan);
    scenario_close(&whole);
    return ok;
}

static void calculate(const struct tune *tune, struct candidate *candidate)
{
    const struct scenario *scenario = tune->scenario;
    const struct raft_options *timers = &candidate->timers;
    candidate->calculated = needless_a_day(scenario, timers);
    candidate->patience_ns = patience_ns(scenario, timers);
    candidate->below_floor = timeout_is_below_floor(scenario, least_timeout_ns(timers), NULL);
    ask_veto(tune, candidate, shorter_is_ruled_out);
}

static bool is_ruled_out(const struct tune *tune, const struct candidate *candidate)
{
    return *candidate->veto || candidate->below_floor ||
           candidate->patience_ns < tune->demands.stall_ns ||
           candidate->calculated > tune->demands.a_day;
}

/* Calculates the candidates from this position on, and adds longer ones until two are worth
 * running. */
static void calculate_all(struct tune *tune, uint32_t from)
{
    uint32_t open = 0;
    for (uint32_t i = from; i < tune->count; i++) {
        struct candidate *one = &tune->candidates[i];
        one->unreadable = !one->present && !can_be_read(tune, one);
        if (!one->unreadable)
            calculate(tune, one);
        open += !one->unreadable && !is_ruled_out(tune, one);
        if (i + 1 == tune->count && open < 2)
            tune->count =
                candidates_extend(tune->scenario, &tune->demands, tune->candidates, i + 1);
    }
}

/* Of the candidates that are ruled out, the longest on either side of the present one stays, to
 * show where the search ends. On placeholder delays no shorter one stays: its figures would tempt.
 */
static void screen(struct tune *tune, uint32_t from)
{
    uint32_t kept = tune->count;
    bool ended = false;
    for (uint32_t i = tune->count; i-- > from;) {
        const struct candidate *one = &tune->candidates[i];
        bool out = !one->present && is_ruled_out(tune, one);
        if (one->unreadable || (out && ended) || (tune->placeholders && *one->veto))
            continue;
        ended = out || (ended && !one->present);
        tune->candidates[--kept] = *one;
    }
    memmove(tune->candidates + from, tune->candidates + kept,
            (tune->count - kept) * sizeof *tune->candidates);
    tune->count -= kept - from;
}

/* ---- all of it ---- */

/* Events a simulated ns, found out by a short run. */
static double cost_of(const struct tune *tune, const struct candidate *candidate)
{
    const struct raft_options *timers = &candidate->timers;
    struct run *run = run_new();
    struct scenario plan;
    bool ok = experiment_plan(tune->scenario, candidate, QUIET,
                              PILOT_BEATS * timers->heartbeat * timer_unit_ns(timers), &plan);
    must(ok);
    run_execute(run, &plan, tune->first, &(struct run_options){.stops_at_duration = true});
    double cost = events_in(run) / (double)run->simulated_ns;
    run_free(run);
    scenario_close(&plan);
    return cost;
}

/* Measures the candidates from this position on, and chooses among all. False: there are none. */
static bool search(struct tune *tune, uint32_t from)
{
    calculate_all(tune, from);
    screen(tune, from);
    if (tune->count == from)
        return false;
    for (uint32_t i = from; i < tune->count; i++) {
        tune->candidates[i].events_a_ns = cost_of(tune, &tune->candidates[i]);
        if (tune->candidates[i].present)
            run_whole(tune, &tune->candidates[i]);
    }
    run_crashes(tune, from);
    if (!interrupt_signal())
        run_all_quiet(tune, from);
    tune->chosen = choose_harmless(tune);
    return true;
}

/* Longer timeouts cure neither a harm that a long one adds, nor crashes that no leader follows even
 * after 20 answers. */
static bool longer_may_help(const struct tune *tune)
{
    const struct candidate *chosen = &tune->candidates[tune->chosen];
    const struct candidate *last = &tune->candidates[tune->count - 1];
    return chosen->flaw != FLAW_NONE && chosen->flaw != FLAW_UNENDED &&
           !meets_demands(last, &tune->demands);
}

bool tune_run(struct tune *tune)
{
    uint64_t stall = stall_ns(tune->scenario, tune->demands.a_day);
    tune->demands.stall_ns = max_u64(tune->demands.stall_ns, stall);
    tune->placeholders = delays_are_placeholders(tune->scenario);
    tune->count = candidates_list(tune->scenario, &tune->demands, tune->candidates);
    for (uint32_t from = 0; search(tune, from) && longer_may_help(tune) && !interrupt_signal();) {
        from = tune->count;
        tune->count = candidates_extend(tune->scenario, &tune->demands, tune->candidates, from);
    }
    return !interrupt_signal();
}
