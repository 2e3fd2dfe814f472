/* The runs: crashes under every setting, then long quiet times, most of them for the best. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/batch/runs.h"
#include "sim/analysis/tune/silence.h"
#include "sim/analysis/tune/tune.h"
#include "sim/base/interrupt.h"

/* What two processors do in a second, about. */
#define EVENTS_A_SECOND 10e6
/* Of the quiet time: what all settings share, each alike; the rest is for those that lead. */
#define SHARED 0.4
enum { QUIET_SEEDS = 16, LEADING_ROUNDS = 3 };
/* A run that finds out what others will cost lasts so many heartbeats; quiet ones so many timeouts
 * at least. */
enum { PILOT_BEATS = 300, QUIET_TIMEOUTS = 10 };
/* Crashes under each setting, where the user does not say how many; the start, the crash and the
 * failover take some so many timeouts together. */
enum { CRASHES_LEAST = 200, CRASHES_MOST = 2000, CRASH_LASTS = 5 };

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
    candidate->p50 = estimate_of(&samples, P50);
    candidate->p99 = estimate_of(&samples, P99);
    free(times);
}

static void run_crashes(struct tune *tune)
{
    struct scenario *plans = allocate(tune->count, sizeof *plans);
    struct runs runs;
    runs_open(&runs, tune->first, tune->last);
    runs_ask(&runs, "failover[crash].total_ms");
    runs_ask(&runs, "failover[crash].split_votes");
    for (uint32_t i = 0; i < tune->count; i++) {
        const struct raft_options *timers = &tune->candidates[i].timers;
        uint64_t most_ns = (uint64_t)(CRASH_TIMEOUTS * longest_ns(timers));
        bool ok = experiment_plan(tune->scenario, &tune->candidates[i], CRASH_OF_LEADER, most_ns,
                                  &plans[i]);
        must(ok);
        runs_add_side(&runs, &plans[i]);
    }
    execute(tune, &runs, "crashes");
    for (uint32_t i = 0; i < tune->count; i++)
        count_crashes(&runs, i, &tune->candidates[i]);
    runs_close(&runs);
    for (uint32_t i = 0; i < tune->count; i++)
        scenario_close(&plans[i]);
    free(plans);
}

/* ---- the whole scenario ---- */

/* The share of the budget for one setting, and the limits of its seeds. */
#define WHOLE_SHARE 0.05
enum { WHOLE_LEAST = 2, WHOLE_MOST = 400 };

static uint64_t whole_seeds(const struct tune *tune, const struct candidate *candidate)
{
    const struct scenario *scenario = tune->scenario;
    double ns = (double)(scenario->duration_given ? scenario->duration_ns : 3600 * NS_PER_S);
    double seeds = events_of(tune) * WHOLE_SHARE / (candidate->events_a_ns * ns);
    return (uint64_t)fmin(fmax(seeds, WHOLE_LEAST), WHOLE_MOST);
}

/* Runs the scenario as it is, and with the candidate's timers unless these are the present ones. */
static struct harm_comparison run_whole(struct tune *tune, const struct candidate *candidate)
{
    struct scenario plan;
    struct runs runs;
    bool ok = experiment_plan(tune->scenario, candidate, WHOLE_SCENARIO, 0, &plan);
    must(ok);
    runs_open(&runs, tune->first, tune->first + whole_seeds(tune, candidate) - 1);
    runs_add_side(&runs, tune->scenario);
    if (!candidate->present)
        runs_add_side(&runs, &plan);
    runs_execute(&runs, tune->jobs, "runs of the whole scenario");
    tune->lost += runs.lost;
    struct harm_comparison harms = harms_compare(&runs, 0, runs.side_count - 1, 0);
    harms.runs = NULL;
    if (candidate->present) {
        tune->whole_runs = harms.seeds;
        memcpy(tune->harms, harms.rows, sizeof tune->harms);
    }
    runs_close(&runs);
    scenario_close(&plan);
    return harms;
}

/* The seeds may be too few for significance, so one run with a new harm is enough. */
static uint32_t added_harms(const struct harm_comparison *harms)
{
    uint32_t added = 0;
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        const struct harm_change *change = &harms->rows[id];
        bool worse = change->worth == WORTH_WORSE || change->worth == WORTH_UNSURE ||
                     (!change->runs[0] && change->against[1] > change->against[0]);
        if (worse && change->runs[1] > change->runs[0])
            added |= 1U << id;
    }
    return added;
}

/* The best of those that add no harm. The present timers add none, so there is one. */
static uint32_t choose_harmless(struct tune *tune)
{
    for (;;) {
        uint32_t best = choose(tune->candidates, tune->count, &tune->demands);
        struct candidate *candidate = &tune->candidates[best];
        if (candidate->present || candidate->tried || interrupt_signal())
            return best;
        struct harm_comparison harms = run_whole(tune, candidate);
        candidate->tried = true;
        candidate->adds = added_harms(&harms);
        candidate->undecides = harms.undecided.worth == WORTH_UNSURE ||
                               (harms.undecided.runs[1] && !harms.undecided.runs[0]);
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
        for (uint32_t row = 0; row < runs_rows(runs, side, TOTAL, seed); row++)
            candidate->unplanned += isfinite(runs_value(runs, side, TOTAL, seed, row)) ? 1 : 0;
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
                            .seed = tune->first};
    for (uint32_t i = 0; i < tune->count; i++) {
        const struct candidate *candidate = &tune->candidates[i];
        double least_ns = QUIET_TIMEOUTS * longest_ns(&candidate->timers);
        double ns = fmin(fmax(events / candidate->events_a_ns, least_ns), (double)(NS_MAX / 16));
        bool ok = experiment_plan(tune->scenario, candidate, QUIET, (uint64_t)ns, &quiet->plans[i]);
        must(ok);
        quiet->events[i] = ns * candidate->events_a_ns;
    }
}

/* First all alike; then whoever leads must prove itself, and may fall. */
static void run_all_quiet(struct tune *tune)
{
    uint32_t all[CANDIDATES_MAX];
    struct quiet quiet;
    open_quiet(&quiet, tune);
    for (uint32_t i = 0; i < tune->count; i++)
        all[i] = i;
    run_quiet(tune, &quiet, all, tune->count, QUIET_SEEDS);
    for (int round = 0; round < LEADING_ROUNDS && !interrupt_signal(); round++) {
        uint32_t best = choose_harmless(tune);
        double events = events_of(tune) * (1 - SHARED) / LEADING_ROUNDS;
        run_quiet(tune, &quiet, &best, 1, 1 + (uint64_t)(events / quiet.events[best]));
    }
    for (uint32_t i = 0; i < tune->count; i++)
        scenario_close(&quiet.plans[i]);
    free(quiet.plans);
    free(quiet.events);
}

/* ---- all of it ---- */

/* Options that the file gives, to some nodes alone or beside the timers, may forbid some timers. */
static void leave_out_refused(struct tune *tune)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < tune->count; i++) {
        struct scenario plan, whole = {0};
        if (experiment_plan(tune->scenario, &tune->candidates[i], QUIET, NS_PER_S, &plan) &&
            experiment_plan(tune->scenario, &tune->candidates[i], WHOLE_SCENARIO, 0, &whole))
            tune->candidates[kept++] = tune->candidates[i];
        scenario_close(&plan);
        scenario_close(&whole);
    }
    tune->count = kept;
}

/* Events a simulated ns, found out by a short run. */
static double cost_of(const struct tune *tune, const struct candidate *candidate, struct run *run)
{
    const struct raft_options *timers = &candidate->timers;
    struct scenario plan;
    bool ok = experiment_plan(tune->scenario, candidate, QUIET,
                              PILOT_BEATS * timers->heartbeat * timer_unit_ns(timers), &plan);
    must(ok);
    run_execute(run, &plan, tune->first, &(struct run_options){.stops_at_duration = true});
    scenario_close(&plan);
    /* Packets step no node, but take time to simulate. */
    uint64_t events = tune->scenario->tcp ? run->cluster->popped : run->events;
    return (double)(events + 1) / (double)run->simulated_ns;
}

/* All that is known of the candidates before they run; and how many crashes can be afforded. */
static void prepare(struct tune *tune)
{
    struct run *run = run_new();
    double crash = 0;
    for (uint32_t i = 0; i < tune->count; i++) {
        struct candidate *candidate = &tune->candidates[i];
        candidate->calculated = unplanned_calculated(tune->scenario, &candidate->timers);
        candidate->patience_ns = patience_ns(tune->scenario, &candidate->timers);
        candidate->events_a_ns = cost_of(tune, candidate, run);
        crash += candidate->events_a_ns * CRASH_LASTS * longest_ns(&candidate->timers);
    }
    run_free(run);
    double crashes = fmin(fmax(events_of(tune) / crash, CRASHES_LEAST), CRASHES_MOST);
    if (!tune->seeds_given)
        tune->last = tune->first + (uint64_t)crashes - 1;
}

bool tune_run(struct tune *tune)
{
    uint64_t stall = stall_ns(tune->scenario, tune->demands.a_day);
    if (stall > tune->demands.stall_ns)
        tune->demands.stall_ns = stall;
    tune->count = candidates_list(tune->scenario, &tune->demands, tune->candidates);
    leave_out_refused(tune);
    must(tune->count > 0); /* the plan's own timers are among them */
    prepare(tune);
    for (uint32_t i = 0; i < tune->count; i++)
        if (tune->candidates[i].present)
            run_whole(tune, &tune->candidates[i]);
    run_crashes(tune);
    if (!interrupt_signal())
        run_all_quiet(tune);
    tune->chosen = choose_harmless(tune);
    return !interrupt_signal();
}
