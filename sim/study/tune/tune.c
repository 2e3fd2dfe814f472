/* The runs: needless elections and crashes under each setting, then the whole scenario under the
 * best. */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/interrupt.h"
#include "sim/base/quantity.h"
#include "sim/study/needless/quiet.h"
#include "sim/study/needless/shorter.h"
#include "sim/study/sides/deposed.h"
#include "sim/study/sides/runs.h"
#include "sim/study/tune/tune.h"

/* What two processors do in a second, about. */
#define EVENTS_A_SECOND 10e6
/* Shares of the budget: the crashes, and the whole scenario under one setting. */
#define CRASH_SHARE 0.45
#define WHOLE_SHARE 0.05
/* The objectives and sweep checks, under a setting that could be recommended. */
#define LIMITS_SHARE 0.5
/* Needless elections take next to nothing, unless delays have long tails. Then one setting may take
 * this share, and no longer timeouts are added once all have taken the second. */
#define NEEDLESS_SHARE 0.5
#define NEEDLESS_SHARES 2.0
/* The rate of the present setting is measured more precisely, by one election for so many events of
 * the budget. */
#define EVENTS_A_HIT 500e3
/* Crashes under each setting, where the user does not say how many. */
enum { CRASHES_LEAST = 200, CRASHES_MOST = 2000 };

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

/* ---- one experiment: a scenario for each candidate, a run for each seed ---- */

/* The crash is at a random instant of a heartbeat interval, soon after the first leader serves. */
static const char *crash_setting(const struct raft_options *timers)
{
    uint64_t heartbeat_ns = timers->heartbeat * timer_unit_ns(timers);
    return str("timeline=[{\"id\": \"tune\", \"when\": {\"record\": \"serving\"}, "
               "\"after\": {\"uniform\": [\"%" PRIu64 "ns\", \"%" PRIu64 "ns\"]}, "
               "\"do\": \"crash\", \"node\": \"leader\", \"optional\": true}]",
               3 * heartbeat_ns, 4 * heartbeat_ns);
}

bool experiment_plan(const struct scenario *scenario, const struct candidate *candidate,
                     enum experiment experiment, uint64_t duration_ns, struct scenario *plan)
{
    const char *items[TIMER_OPTIONS_MAX + 1];
    struct option_text options[TIMER_OPTIONS_MAX];
    struct error error;
    uint32_t count = candidate->present ? 0 : timer_options(&candidate->timers, options);
    for (uint32_t i = 0; i < count; i++)
        items[i] = str("cluster.raft.%s=%s", options[i].key, options[i].value.text);
    if (experiment == CRASH_OF_LEADER)
        items[count++] = crash_setting(&candidate->timers);
    const struct quiet_plan quiet = {.duration_ns = duration_ns, .changes = {count, items}};
    bool ok = experiment == WHOLE_SCENARIO
                  ? variant_read(plan, scenario->file, scenario->text, &quiet.changes, &error)
                  : crash_free_scenario_read(scenario, &quiet, plan);
    /* Not by the key "until", which is refused with topics: tune measures the Raft leader alone. */
    plan->until_failover |= experiment == CRASH_OF_LEADER;
    return ok;
}

void read_with_timers(const struct tune *tune, const struct candidate *candidate,
                      struct scenario *plan)
{
    bool ok = experiment_plan(tune->scenario, candidate, WHOLE_SCENARIO, 0, plan);
    must(ok);
}

enum { TOTAL, SPLIT }; /* metrics, in the order in which they are asked for */

static void count_broken_runs(struct tune *tune, const struct side *side)
{
    if (!*tune->rule && strcmp(side->rule, LIBRARY_FAILED) != 0)
        snprintf(tune->rule, sizeof tune->rule, "%s", side->rule);
    tune->library_failures += side->library_failures;
    tune->broken += side->sweep.unsafe;
}

/* ---- crashes ---- */

static void count_crashes(const struct runs *runs, uint32_t side, struct candidate *candidate)
{
    struct samples samples = {0};
    double *times = allocate((size_t)runs_seeds(runs), sizeof *times);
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
        events += (double)run_cost(run);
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
    struct runs *runs = runs_new(tune->first, min_u64(last, tune->last));
    runs_ask(runs, "failover[crash].total_ms");
    runs_ask(runs, "failover[crash].split_votes");
    for (uint32_t i = 0; i < count; i++)
        runs_add_side(runs, &plans[i]);
    runs->metrics_only = true;
    runs_execute(runs, tune->jobs, "crashes");
    tune->lost += runs->lost;
    for (uint32_t i = 0; i < count; i++) {
        count_broken_runs(tune, &runs->sides[i]);
        count_crashes(runs, i, &candidates[i]);
    }
    runs_free(runs);
    for (uint32_t i = 0; i < count; i++)
        scenario_close(&plans[i]);
    free(plans);
}

/* ---- the whole scenario ---- */

/* Seeds, and the events that they get however small the budget is: harm must not pass unseen. */
enum { WHOLE_LEAST = 2, WHOLE_MOST = 400, WHOLE_EVENTS_LEAST = 100000 };

/* Returns the cost of the first seed, including the time that its run needs to settle. */
static uint64_t whole_run_cost(const struct tune *tune, const struct scenario *plan)
{
    double events = fmax(events_of(tune) * LIMITS_SHARE, WHOLE_EVENTS_LEAST);
    struct run *run = run_new();
    run_execute(run, plan, tune->first,
                &(struct run_options){.event_limit = 1 + (uint64_t)(events / WHOLE_LEAST)});
    uint64_t cost = run_cost(run);
    run_free(run);
    return cost;
}

static uint64_t affordable_seeds(const struct tune *tune, double share, uint64_t cost)
{
    double events = fmax(events_of(tune) * share, WHOLE_EVENTS_LEAST);
    return max_u64((uint64_t)(events / (double)cost), WHOLE_LEAST);
}

/* The runs are those of the whole scenario, under the present timers and the candidate's. */
static void veto_deposing(const struct runs *runs, struct candidate *candidate)
{
    struct deposals deposals = {0};
    for (uint64_t i = 0; i < runs_seeds(runs); i++)
        if (runs_has(runs, runs->first + i))
            deposals_add(&deposals, runs->sides[0].facts[i].deposed,
                         runs->sides[1].facts[i].deposed);
    if (deposals_have_increased(&deposals))
        snprintf(candidate->veto, sizeof candidate->veto,
                 "A timeout of %s is too short for the scenario's faults: it deposed more running "
                 "leaders than the current timeout in %s of %s.",
                 short_duration(least_timeout_ns(&candidate->timers)).text,
                 short_count(deposals.more).text, short_counted(runs->done, "run").text);
}

/* An objective that holds on some of the seeds of `raftsim test` may still fail there. */
static void leave_objectives_to_test(struct candidate *candidate)
{
    for (uint32_t i = 0; i < candidate->objectives.count; i++) {
        struct objective_answer *answer = &candidate->objectives.items[i];
        bool holds = answer->state == OBJECTIVE_MET ||
                     (answer->runs_needed && answer->runs_needed <= candidate->test_seeds);
        if (!holds || objective_is_needless(answer->objective))
            continue;
        answer->state = OBJECTIVE_UNDECIDED;
        answer->needs_sweep = true;
        snprintf(answer->reason, sizeof answer->reason, "in the runs made so far");
    }
}

/* Judges the objectives and sweep checks on the seeds of `raftsim test`, but on at most `seeds`. */
static void judge_objectives(struct tune *tune, struct candidate *candidate,
                             const struct scenario *plan, uint64_t seeds)
{
    if (!plan->objectives.count && !plan->sweep_expect.count)
        return;
    struct runs *runs = runs_new_as_test(plan);
    const uint64_t first = runs->first;
    candidate->test_seeds =
        plan->seeds_given ? plan->sweep_last - first + 1 : runs->last - first + 1;
    candidate->checked_seeds = min_u64(seeds, runs->last - first + 1);
    runs->last = first + candidate->checked_seeds - 1;
    runs->with_results = true;
    runs->yardstick = tune->scenario;
    runs->shared = &tune->known_runs;
    runs_execute(runs, tune->jobs, "seeds");
    candidate->missed = describe_first_failed_check(&runs->sides[0].sweep);
    runs->sides[0].pool->objectives.scenario =
        tune->scenario; /* the answers must outlive the plan */
    candidate->objectives = runs_objectives(runs, 0);
    tune->lost += runs->lost;
    bool is_unsafe = runs_verdict(runs, 0) == VERDICT_SAFETY;
    if (is_unsafe && !candidate->present) {
        candidate->adds |= HARM_BIT(safety);
        candidate->adds_seed = runs->sides[0].sweep.first_seeds[VERDICT_SAFETY];
    } else if (is_unsafe && !tune->broken) {
        count_broken_runs(tune, runs->sides);
    }
    runs_free(runs);
    if (is_partly_checked(candidate))
        leave_objectives_to_test(candidate);
    /* Too many needless elections have their own flaw, which makes tune try longer timeouts. */
    struct objective_answers others = {0};
    for (uint32_t i = 0; i < candidate->objectives.count; i++)
        if (!objective_is_needless(candidate->objectives.items[i].objective) ||
            meets_demands(candidate, &tune->demands))
            others.items[others.count++] = candidate->objectives.items[i];
    if (objectives_find(&others, OBJECTIVE_MISSED))
        candidate->missed = describe_first_missed_objective(&others);
}

static bool is_ruled_out(const struct tune *tune, const struct candidate *candidate)
{
    return *candidate->veto || candidate->below_floor ||
           candidate->tolerated_pause_ns < tune->demands.stall_ns ||
           needless_verdict(&candidate->needless, tune->demands.a_day) == NEEDLESS_TOO_MANY;
}

/* Runs the scenario as it is, and with the candidate's timers unless these are the present ones. */
static void run_whole(struct tune *tune, struct candidate *candidate)
{
    struct scenario plan;
    read_with_timers(tune, candidate, &plan);
    const uint64_t cost = whole_run_cost(tune, &plan);
    const uint64_t seeds = min_u64(affordable_seeds(tune, WHOLE_SHARE, cost), WHOLE_MOST);
    const struct scenario *const plans[2] = {tune->scenario,
                                             candidate->present ? tune->scenario : &plan};
    struct change_trial *trial = run_change_trial(
        plans, (struct seeds_request){tune->first, seeds, tune->jobs, .shared = &tune->known_runs},
        (struct tolerance){.with_paired_median = true});
    const struct harm_comparison *harms = &trial->verdict.harms;
    tune->lost += trial->runs->lost;
    candidate->shortens = shortens_timeouts(tune->scenario, &plan);
    candidate->adds = harms_added(harms);
    if (candidate->adds)
        candidate->adds_seed = harms->rows[harms_first_in_table(candidate->adds)].seed;
    candidate->ends = harms->harms[0] & ~harms->harms[1];
    candidate->undecides = harms->undecided.rating == RATING_UNSURE ||
                           (harms->undecided.runs[1] && !harms->undecided.runs[0]);
    if (candidate->present) {
        tune->whole_runs = harms->seeds;
        tune->outweighed = harms->outweighed;
        if (runs_verdict(trial->runs, 0) == VERDICT_SAFETY)
            count_broken_runs(tune, trial->runs->sides);
        tune->lost_writes = harms->lost[1];
        memcpy(tune->harms, harms->rows, sizeof tune->harms);
    } else if (candidate->shortens && !candidate->adds) {
        veto_deposing(trial->runs, candidate);
    }
    if (trial->verdict.rating == RATING_WORSE)
        sentence_copy(candidate->loss, describe_change_loss(&trial->verdict, "now").reason);
    change_trial_free(trial);
    bool is_eligible = candidate->present ? !is_ruled_out(tune, candidate)
                                          : meets_demands(candidate, &tune->demands) &&
                                                !candidate->adds && !candidate->undecides;
    candidate->affordable_seeds = affordable_seeds(tune, LIMITS_SHARE, cost);
    judge_objectives(tune, candidate, &plan, is_eligible ? candidate->affordable_seeds : seeds);
    scenario_close(&plan);
}

/* The best of those that pass the veto and that the judge of a change lets pass. The present timers
 * do, so there is one. */
static uint32_t choose_harmless(struct tune *tune)
{
    for (;;) {
        uint32_t best = tune_choose(tune->candidates, tune->count, &tune->demands);
        struct candidate *candidate = &tune->candidates[best];
        if (candidate->present || candidate->tried || interrupt_signal())
            return best;
        candidate->tried = true;
        struct scenario plan;
        read_with_timers(tune, candidate, &plan);
        const char *veto = why_shorter_is_vetoed(tune->scenario, &plan);
        sentence_copy(candidate->veto, veto ? veto : "");
        scenario_close(&plan);
        if (!veto)
            run_whole(tune, candidate);
    }
}

/* ---- which settings are worth their crashes ---- */

struct needless_request tune_request(const struct tune *tune)
{
    return (struct needless_request){.scenario = tune->scenario,
                                     .limit = tune->demands.a_day,
                                     .hits =
                                         (uint32_t)fmin(events_of(tune) / EVENTS_A_HIT, UINT16_MAX),
                                     .events = (uint64_t)(events_of(tune) * NEEDLESS_SHARE),
                                     .seed = tune->first,
                                     .jobs = tune->jobs};
}

/* Measures all that needs no crashes. Returns false if the candidate is to be dropped: options that
 * the file gives, to some nodes alone or beside the timers, may forbid its timers. On placeholder
 * delays no shorter timeout stays either, because its figures would tempt. */
static bool measure_at_rest(struct tune *tune, struct candidate *one)
{
    struct scenario plan, crash = {0};
    bool stays = experiment_plan(tune->scenario, one, WHOLE_SCENARIO, 0, &plan) &&
                 experiment_plan(tune->scenario, one, CRASH_OF_LEADER, NS_PER_S, &crash) &&
                 !(tune->placeholders && shortens_timeouts(tune->scenario, &plan));
    stays |= one->present;
    if (stays) {
        const char *veto = why_quick_checks_fail(tune->scenario, &plan);
        struct needless_request request = tune_request(tune);
        request.scenario = &plan;
        request.hits = one->present ? request.hits : 0;
        sentence_copy(one->veto, veto ? veto : "");
        one->tolerated_pause_ns = tolerated_pause_ns(tune->scenario, &one->timers);
        one->below_floor = why_below_recommended(tune->scenario, least_timeout_ns(&one->timers));
        one->needless = needless_estimate(&request);
        tune->sampled_events += one->needless.events;
        tune->lost += one->needless.lost;
    }
    scenario_close(&plan);
    scenario_close(&crash);
    return stays;
}

/* Goes from the longest timeout down. The first that is ruled out stays, to show where the search
 * ends, and those below it are dropped; so does the second whose rate is unknown. Returns how many
 * may do. */
static uint32_t screen(struct tune *tune, uint32_t from)
{
    uint32_t kept = tune->count, open = 0, unknown = 0;
    bool ended = false;
    for (uint32_t i = tune->count; i-- > from && !interrupt_signal();) {
        struct candidate *one = &tune->candidates[i];
        if ((ended && !one->present) || !measure_at_rest(tune, one))
            continue;
        bool out = is_ruled_out(tune, one),
             meets = one->needless.bounds.high <= tune->demands.a_day;
        open += !out && meets;
        unknown += !out && !meets && !one->present;
        ended |= !one->present && (out || unknown == 2);
        tune->candidates[--kept] = *one;
    }
    memmove(tune->candidates + from, tune->candidates + kept,
            (tune->count - kept) * sizeof *tune->candidates);
    tune->count -= kept - from;
    return open;
}

static bool may_extend(const struct tune *tune)
{
    return (double)tune->sampled_events <
               fmax(events_of(tune), NEEDLESS_EVENTS) * NEEDLESS_SHARES &&
           !interrupt_signal();
}

/* Screens the candidates from this position on, and adds longer ones until one may do. */
static void screen_all(struct tune *tune, uint32_t from)
{
    while (from < tune->count) {
        bool any = screen(tune, from) > 0;
        if (any || from == tune->count || !may_extend(tune))
            return;
        from = tune->count;
        tune->count = candidates_extend(tune->scenario, &tune->demands, tune->candidates, from);
    }
}

/* ---- all of it ---- */

/* Measures the candidates from this position on, and chooses among all. False: there are none. */
static bool search(struct tune *tune, uint32_t from)
{
    screen_all(tune, from);
    if (tune->count == from || interrupt_signal())
        return false;
    for (uint32_t i = from; i < tune->count; i++)
        if (tune->candidates[i].present)
            run_whole(tune, &tune->candidates[i]);
    run_crashes(tune, from);
    tune->chosen = choose_harmless(tune);
    return true;
}

/* Longer timeouts cure neither a harm that a long one adds, nor crashes that no leader follows even
 * after 20 answers. */
static bool longer_may_help(const struct tune *tune)
{
    const struct candidate *chosen = chosen_of(tune);
    const struct candidate *last = &tune->candidates[tune->count - 1];
    return !flaw_passes(chosen->flaw) && chosen->flaw != FLAW_UNENDED &&
           !meets_demands(last, &tune->demands);
}

/* If no setting passes, the present one competes with the others although it is ruled out. It then
 * needs all seeds of its objectives. */
static void reconsider_present(struct tune *tune)
{
    struct candidate *now = &tune->candidates[present_of(tune) - tune->candidates];
    if (flaw_passes(chosen_of(tune)->flaw) || !is_ruled_out(tune, now) || !is_partly_checked(now))
        return;
    judge_objectives(tune, now, tune->scenario, now->affordable_seeds);
    tune->chosen = choose_harmless(tune);
}

bool tune_run(struct tune *tune)
{
    tune->count = candidates_list(tune->scenario, &tune->demands, tune->candidates);
    for (uint32_t from = 0; search(tune, from) && longer_may_help(tune) && may_extend(tune);) {
        from = tune->count;
        tune->count = candidates_extend(tune->scenario, &tune->demands, tune->candidates, from);
    }
    if (!interrupt_signal())
        reconsider_present(tune);
    memo_close(&tune->known_runs);
    return !interrupt_signal();
}
