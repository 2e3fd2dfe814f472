/* Searches for fixes worth advising. Every candidate is rerun on a few seeds, and those that help
 * on all seeds. The search budget counts simulated events and packets, not time, so the result is
 * the same on every machine. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/explain/advice/advice.h"
#include "sim/explain/advice/reject.h"
#include "sim/explain/end_state.h"
#include "sim/explain/long_wait.h"
#include "sim/explain/subject.h"
#include "sim/explain/watch.h"
#include "sim/observe/measure/silent_node.h"
#include "sim/scenario/key_roles.h"
#include "sim/show/objectives.h"
#include "sim/study/batch/batch.h"
#include "sim/study/batch/checks.h"
#include "sim/study/change/change.h"

/* The search may simulate a limited number of events, which grows with --runs. A long scenario gets
 * at least RUNS_LEAST reruns, and as many again for each further SEEDS_USUAL seeds. */
enum { EVENTS_PER_SEED = 400000, EVENTS_LEAST = 2000000, RUNS_LEAST = 12, SEEDS_USUAL = 20 };
enum { SEEDS_BUDGETED_MAX = 10000 }; /* so that the budget cannot overflow */
/* The budget is spent in order: on the cause, single fixes, pairs, and more seeds. These are the
 * percentages that may be spent once the cause is known, and once the pairs are tried. */
enum { CAUSE_SHARE = 50, PAIRS_SHARE = 70 };
enum { SCREENING_TRIALS = 4, FIRSTS_MAX = 4, LAST_TURN = 2 };
/* A rerun is stopped once it costs this many times as much as the run without a fix. */
enum { EVENTS_TIMES = 6 };

struct search {
    const struct explain *explain;
    struct advice *advice;
    const struct run *base; /* the run that the advice is about: explain->run or `staged` */
    struct observed seen;   /* of that run */
    struct run *staged;     /* a run of advice->scenario, if that differs from the user's */
    struct run *run;        /* any other rerun on the original seed; its memory is reused */
    uint64_t budget;        /* the number of events that all reruns together may simulate */
    struct subject subject;
    struct goal goal; /* what the explanation reports about the original run */
    uint32_t untried_pairs;
    uint64_t staging_events; /* spent on choosing the run that the advice is about */
    /* without a fix, once they are needed: of the user's scenario, and of advice->scenario */
    struct objective_answers objectives[2];
};

/* ---- which run the advice is about ---- */

/* Tests whether the advice should be about a variant of the user's scenario, such as a shorter one.
 * Applies `changes`, and runs it if it differs. If `accepts` is NULL or returns true for that run,
 * keeps the variant as advice->scenario and returns true. */
static bool try_basing_advice_on(struct search *search, struct trial_variant changes,
                                 bool (*accepts)(const struct run *run,
                                                 const struct goal *original))
{
    struct advice *advice = search->advice;
    const struct run *original = search->explain->run;
    if (!original->scenario->duration_given && !changes.sets.count)
        variant_add_override(
            &changes, "duration=%s",
            duration_write(round_up(2 * original->duration_ns + NS_PER_S, 2)).text);
    bool ok = apply_variant(&changes, original->scenario, &advice->scenario);
    const struct run *run = changes.sets.count ? search->staged : original;
    search->seen = search->explain->watch->observed;
    if (ok && run != original) {
        run_execute(
            search->staged, &advice->scenario, original->seed,
            &(struct run_options){.event_limit = search->budget / 4 + 2 * run_cost(original),
                                  .subscribe = observed_open,
                                  .context = &search->seen});
        search->staging_events += run_cost(run);
    }
    if (ok && (!accepts || accepts(run, &search->goal))) {
        search->base = run;
        advice->staging = changes;
        return true;
    }
    scenario_close(&advice->scenario);
    return false;
}

/* Returns true if `run`, which has an added client, has a more serious problem than the user's
 * original run. Lost Kafka records count, but lost Raft entries do not. Entries are normally lost
 * only when a quorum fails for good, and then the loss is no surprise. */
static bool shows_worse_problem(const struct run *run, const struct goal *original)
{
    struct goal goal = goal_of(run, GAUGE_WAIT);
    if (goal.harm == HARM_data_lost && !goal.of_partitions)
        return false;
    return goal.harm < original->harm ||
           (original->gauge == GAUGE_NOTHING && !score_of(run, &goal).ordinary);
}

/* Returns true if `run` elected at least two leaders after its first. */
static bool changes_leader_repeatedly(const struct run *run, const struct goal *original)
{
    return score_of(run, original).changes >= 2;
}

/* Builds a long variant of the scenario without injected faults, to see whether permanent
 * conditions such as a slow disk, CPU or network cause leader losses. The variant uses about 1/40
 * of the search's budget of simulated events. Returns false if the scenario has no such condition,
 * or if the variant would be less than twice as long as the original run. */
static bool make_fault_free_variant(const struct search *search, struct trial_variant *fault_free)
{
    enum { SHARE = 40 };
    const struct run *original = search->explain->run;
    const struct goal any = {.harm = HARM_COUNT};
    const struct fixes fixes = list_candidate_fixes(original, &any);
    bool fixable = false;
    for (size_t i = 0; i < fixes.count; i++)
        fixable |= fixes.items[i].traits & REMOVES_FAULTS && fixes.items[i].condition;
    uint64_t length_ns =
        min_u64(original->duration_ns / (run_cost(original) + 1) * (search->budget / SHARE),
                3600 * NS_PER_S);
    if (!fixable || length_ns < 2 * original->duration_ns)
        return false;
    fault_free->sets = changes_removing_keys(original->scenario, KEYS_OF_INCIDENT);
    variant_add_override(fault_free, "duration=%s", duration_write(round_down(length_ns, 1)).text);
    return true;
}

/* Returns true if `run` misses the same limit as the user's original run. For any other goal, it
 * must have the same harm and quantity to reduce, and be worse than a normal failover. */
static bool reproduces_original_problem(const struct run *run, const struct goal *original)
{
    if (original->gauge == GAUGE_LIMIT) {
        const struct reading reading = read_limited_measure(run, &original->limit);
        return reading.is_measured && !reading.meets;
    }
    struct goal goal = goal_of(run, original->gauge);
    return goal.harm == original->harm && goal.gauge == original->gauge &&
           !score_of(run, &goal).ordinary;
}

/* Builds a shorter variant of a long scenario, so that reruns are cheaper. It ends `timeouts`
 * election timeouts after `end_ns`, the last fault or the first few leader losses, whichever is
 * later. Returns false if that would save little. */
static bool make_shortened_variant(const struct search *search, uint64_t end_ns, uint64_t timeouts,
                                   struct trial_variant *shorter)
{
    enum { LOSSES = 3, SHARE = 200 };
    const struct run *original = search->explain->run;
    const struct page *page = &search->explain->page;
    end_ns = max_u64(end_ns, page->episodes[min_u64(LOSSES, page->episode_count - 1)].begin_ns);
    for (const struct deed *fault = NULL;
         (fault = fault_next(original->cluster, &(struct fault_query){0}, fault));)
        if (!original->scenario->items[fault->item].chaos)
            end_ns = max_u64(end_ns,
                             fault_end_ns(fault) < NS_MAX ? fault_end_ns(fault) : fault->began_ns);
    end_ns = round_up(end_ns + timeouts * longest_timeout_ns(original->scenario), 2);
    if (run_cost(original) < search->budget / SHARE || end_ns * 2 > original->duration_ns)
        return false;
    variant_add_override(shorter, "duration=%s", duration_write(end_ns).text);
    return true;
}

/* Bases the advice on the beginning of a long run, if that reproduces the problem. A run for which
 * even a minimal search would exceed the budget may also end soon after the clients' longest wait.
 * That at least halves the run, so half the budget then pays for as many reruns. */
static bool try_basing_advice_on_beginning(struct search *search)
{
    enum { TIMEOUTS = 60, FEW_TIMEOUTS = 5, RUNS_OF_MINIMAL_SEARCH = 24 };
    const struct run *original = search->explain->run;
    const struct service_wait *wait = longest_unexplained_wait(original);
    struct trial_variant shorter = {0};
    uint64_t least_ns = search->goal.gauge == GAUGE_LIMIT ? search->subject.part.time.to_ns : 0;
    if (make_shortened_variant(search, least_ns, TIMEOUTS, &shorter))
        return try_basing_advice_on(search, shorter, reproduces_original_problem);
    if (!wait || run_cost(original) < search->budget / RUNS_OF_MINIMAL_SEARCH ||
        !make_shortened_variant(search, max_u64(least_ns, wait->to_ns), FEW_TIMEOUTS, &shorter) ||
        !try_basing_advice_on(search, shorter, reproduces_original_problem))
        return false;
    search->budget /= 2;
    return true;
}

/* Chooses the run that the advice is about. Takes the first of these that applies:
 * - the beginning of a long run, if that reproduces the problem;
 * - the user's original run, if it misses a limit;
 * - the run with a waiting client added, if the original has no harm and that reveals a problem;
 * - a long run without faults, if that changes leaders repeatedly while the original was normal;
 * - the user's original run.
 * Returns false if the scenario cannot be run again. */
static bool choose_run_to_advise_on(struct search *search)
{
    const struct run *original = search->explain->run;
    const struct goal goal = search->goal;
    struct trial_variant probe = {0}, fault_free = {0};
    enum advised_run *subject = &search->advice->subject;
    if (goal.gauge != GAUGE_NOTHING && try_basing_advice_on_beginning(search))
        *subject = ADVISED_BEGINNING;
    else if (goal.gauge == GAUGE_LIMIT)
        *subject = ADVISED_ORIGINAL;
    else if (goal.harm == HARM_COUNT && original->scenario->duration_given &&
             run_cost(original) < search->budget / RUNS_LEAST &&
             add_waiting_client(original->scenario, &probe) &&
             try_basing_advice_on(search, probe, shows_worse_problem))
        *subject = ADVISED_CLIENT_ADDED;
    else if (score_of(original, &goal).ordinary && make_fault_free_variant(search, &fault_free) &&
             try_basing_advice_on(search, fault_free, changes_leader_repeatedly))
        *subject = ADVISED_FAULT_FREE;
    return *subject != ADVISED_ORIGINAL ||
           try_basing_advice_on(search, (struct trial_variant){0}, NULL);
}

uint64_t least_reruns(uint64_t seeds)
{
    return max_u64(RUNS_LEAST, RUNS_LEAST * min_u64(seeds, SEEDS_BUDGETED_MAX) / SEEDS_USUAL);
}

/* Decides on how many seeds a fix is rerun at most:
 * twice as many for a safety violation, where the faults are also shifted in time. Then runs the
 * first few seeds without any fix, as the baseline for comparisons. */
static void plan_reruns_and_run_baseline(struct search *search, struct goal goal,
                                         enum gauge harmless)
{
    enum { RUNS_PER_SCREENING_SEED = 100 };
    struct advice *advice = search->advice;
    const struct run *run = search->base;
    uint64_t events = run_cost(run) + 1, seeds = search->explain->options->seeds;
    search->budget = max_u64(search->budget, events * least_reruns(seeds));
    const struct episode *outages; /* outages[0] is the startup election */
    struct trials *trials = &advice->trials;
    measures_episodes(run->measures, &outages);
    *trials =
        (struct trials){&advice->scenario,
                        goal,
                        run->seed,
                        .jobs = (uint32_t)search->explain->options->jobs,
                        .explained = search->explain->cluster,
                        .worst_harm = goal_of(run, harmless),
                        .event_limit = max_u64(run_cost(run) * EVENTS_TIMES, search->budget / 10)};
    if (trials->worst_harm.gauge == GAUGE_NOTHING)
        trials->worst_harm = goal;
    bool broken = trials->goal.harm == HARM_safety;
    uint64_t wanted = 1 + min_u64(seeds, TRIALS_MAX) * (broken ? 2 : 1);
    trials->count = (uint32_t)min_u64(wanted, TRIALS_MAX);
    trials->moved_ns = broken ? longest_timeout_ns(&advice->scenario) : 0;
    bool staged = fault_find(run->cluster, (struct fault_query){timespan_until(outages[0].end_ns),
                                                                .effects = EFFECT(FORCES_CAMPAIGN) |
                                                                           EFFECT(SETS_TIMEOUT)});
    /* A limit holds for the user's own runs, in which any node may lead first. */
    if (!broken && !staged && !goal.with_start && goal.gauge != GAUGE_LIMIT &&
        advice->scenario.item_count)
        trials->first_leader = outages[0].leader;
    uint64_t affordable = search->budget / RUNS_PER_SCREENING_SEED / events;
    trials_adopt_run(trials, &advice->before, run, &search->seen);
    trials_run(trials, &advice->before,
               (uint32_t)min_u64(min_u64(trials->count, SCREENING_TRIALS), max_u64(affordable, 1)));
    /* A trial's actions are optional, so it may stop waiting for an endless outage sooner. */
    const struct score own = score_of(run, &goal);
    advice->before.scores->reading = own.reading;
    /* A trial also goes on where the run stopped for lack of a target. The run's figures are then
     * not comparable, and a limit that only they miss gives nothing to fix. */
    if (own.decided) {
        advice->before.scores->client_wait_ns = own.client_wait_ns;
        advice->before.scores->failed = own.failed;
    } else if (goal.gauge == GAUGE_LIMIT) {
        advice->before.scores->decided = false;
    }
}

/* ---- screening ---- */

/* Returns true if the fix only changes a fault that is no cause, but held up a helpful operation.
 * Such a fix helps only if that operation happens to be in progress next time too. */
static bool changes_only_incidental_faults(const struct advice *advice, const struct fix *fix)
{
    size_t count = 0;
    for (size_t i = 0; i < fix->variant.sets.count; i++)
        for (size_t k = 0; k < advice->incidental.count; k++) {
            const char *path = advice->incidental.items[k];
            count += strncmp(fix->variant.sets.items[i], path, strlen(path)) == 0;
        }
    return count && count == fix->variant.sets.count;
}

/* Returns true if the fix is not worth a rerun. Only a harm justifies giving up a
 * protection, and an ordinary failover is no reason to remove its fault or a server. Shorter
 * timeouts are skipped if they are risky. Unless a limit is missed, they are also skipped if a
 * running leader was already deposed with the current ones. The fixes of a pair have passed the
 * first of these tests on their own. */
static bool should_skip_fix(struct advice *advice, const struct fix *fix)
{
    return (advice->trials.goal.harm == HARM_COUNT && fix->effort == EFFORT_RISKY) ||
           (advice->is_ordinary_failover && fix->traits & (REMOVES_FAULTS | LOSES_SERVER) &&
            !fix->condition) ||
           changes_only_incidental_faults(advice, fix) ||
           (!fix->second && shortens_timeout_too_much(advice, fix, true)) ||
           (fix->shortens && advice->before.scores[0].deposed &&
            advice->trials.goal.gauge != GAUGE_LIMIT);
}

static void sort_by_rank(struct fixes *fixes)
{
    stable_sort(fixes->items, fixes->count, sizeof *fixes->items, compare_fixes_by_rank);
}

/* Returns false if the fix changes a part of the system that had no share in the subject: a
 * controller quorum that kept its leader, or the clients if the subject is the servers' outage. */
static bool concerns_subject(const struct advice *advice, const struct fix *fix)
{
    const struct goal *goal = &advice->trials.goal;
    const struct score *before = advice->before.scores;
    if (starts_with(fix->variant.sets.items[0], "clients["))
        return goal->gauge != GAUGE_LEADERLESS && goal->gauge != GAUGE_PARTITION &&
               !goal->of_writes && !goal->limit.of_failovers;
    return !goal->of_partitions || before->losses || before->leaderless_ns ||
           concerns_brokers(&advice->scenario, fix);
}

/* Returns when to try the fix, from 0 to LAST_TURN. One that removes a condition goes first,
 * because it may also reveal the cause. Pairs keep their order. */
static uint32_t turn_of(const struct advice *advice, const struct fix *fix)
{
    return fix->second || !concerns_subject(advice, fix) ? LAST_TURN : !fix->condition;
}

/* Reruns each fix on a few seeds, and moves the fixes that had any effect into the advice. Stops
 * once the search has spent `budget`. Returns the number of fixes that gave no result. */
static uint32_t try_fixes_on_few_seeds(struct advice *advice, struct fixes *fixes, uint64_t budget)
{
    struct trial_variant **variants = allocate(fixes->count, sizeof(struct trial_variant *));
    uint32_t count = 0, untried = 0;
    for (uint32_t turn = 0; turn <= LAST_TURN; turn++)
        for (struct fix *fix = fixes->items; fix < fixes->items + fixes->count; fix++)
            if (turn_of(advice, fix) == turn && !should_skip_fix(advice, fix))
                variants[count++] = &fix->variant;
    run_variants_against_baseline(&advice->trials, variants, count, &advice->before, budget);
    for (size_t i = 0; i < count; i++)
        untried += !variants[i]->scores->decided;
    for (size_t i = 0; i < fixes->count; i++) {
        struct fix *fix = &fixes->items[i];
        const struct score *after = fix->variant.scores, *before = advice->before.scores;
        if (!fix->variant.tried || (after->hash == before->hash && after->amount == before->amount))
            continue;
        fix->judgement = judge_fix(&advice->trials, &advice->before, fix);
        *fix_add(&advice->fixes, fix->kind) = *fix;
    }
    free((void *)variants);
    sort_by_rank(&advice->fixes);
    return untried;
}

/* Returns true if the fix ends every harm and is easy enough for an operator to apply. A missed
 * limit must be met with the faults in place. */
static bool is_complete_and_easy_fix(const struct goal *goal, const struct fix *fix)
{
    uint32_t excluded = HINDSIGHT | (goal->gauge == GAUGE_LIMIT ? REMOVES_FAULTS : 0);
    return is_safe_improvement(&fix->judgement) && fix->judgement.level == LEVEL_GONE &&
           fix->judgement.left == HARM_COUNT && fix->effort <= EFFORT_SHAPE &&
           !(fix->traits & excluded);
}

/* Returns true if screening has run the fix on its own, so that no veto skipped it. */
static bool was_tried_alone(const struct advice *advice, const struct fix *fix)
{
    for (size_t i = 0; i < advice->fixes.count; i++)
        if (variant_equals(&advice->fixes.items[i].variant, &fix->variant))
            return true;
    return false;
}

/* Returns true if `fix` may be combined with `first`. There are two cases:
 * - `fix` removes faults. It must be more than a mitigation, and `first` must be another removal of
 *   faults that helps on its own. Such a pair covers a problem with two sources, such as slow disks
 *   and packet loss.
 * - Any other fix must be easy to apply. Only a missed limit justifies a shorter timeout in a pair,
 *   such as Kafka's session timeout with the clients' request timeout. */
static bool may_be_paired(const struct advice *advice, const struct fix *fix,
                          const struct fix *first)
{
    if (fix->traits & HINDSIGHT)
        return false;
    if (fix->traits & REMOVES_FAULTS)
        return first->traits & REMOVES_FAULTS && is_safe_improvement(&first->judgement) &&
               !fix->only_mitigates;
    if (fix->shortens || fix->effort == EFFORT_SHORTER)
        return advice->trials.goal.gauge == GAUGE_LIMIT && was_tried_alone(advice, fix);
    return fix->effort <= EFFORT_SHAPE;
}

static bool has_reversed_pair(const struct fixes *pairs, const struct fix *first,
                              const struct fix *second)
{
    struct trial_variant reversed = {0};
    variant_append_changes(&reversed, &second->variant);
    variant_append_changes(&reversed, &first->variant);
    for (size_t i = 0; i < pairs->count; i++)
        if (variant_equals(&pairs->items[i].variant, &reversed))
            return true;
    return false;
}

/* Applies `first`, lists the fixes for the resulting scenario, and pairs `first` with each suitable
 * one. */
static void list_fix_combinations(struct search *search, const struct fix *first,
                                  struct fixes *pairs)
{
    struct advice *advice = search->advice;
    struct scenario changed = {0};
    struct fixes seconds = {0};
    if (apply_variant(&first->variant, &advice->scenario, &changed)) {
        run_execute(search->run, &changed, advice->trials.seed,
                    &(struct run_options){.event_limit = advice->trials.event_limit});
        advice->trials.spent += run_cost(search->run);
        struct goal left = goal_of(search->run, advice->trials.goal.gauge);
        left.limit = advice->trials.goal.limit;
        seconds = list_candidate_fixes(search->run, &left);
    }
    for (size_t i = 0; i < seconds.count; i++)
        if (may_be_paired(advice, &seconds.items[i], first) &&
            !is_same_kind_of_fix(&seconds.items[i], first) &&
            !fixes_set_same_key(first, &seconds.items[i]) &&
            !has_reversed_pair(pairs, first, &seconds.items[i]))
            fix_add_pair(pairs, first, &seconds.items[i])->variant.rival =
                is_safe_improvement(&first->judgement) ? first->variant.scores : NULL;
    scenario_close(&changed);
}

/* Tries pairs of fixes. Does nothing if one easy fix already solves the problem completely. */
static void try_fix_combinations(struct search *search)
{
    struct advice *advice = search->advice;
    struct fixes pairs = {0};
    uint32_t firsts = 0;
    uint64_t budget = search->budget / 100 * PAIRS_SHARE;
    for (size_t i = 0; i < advice->fixes.count; i++)
        if (is_complete_and_easy_fix(&advice->trials.goal, &advice->fixes.items[i]))
            return;
    for (size_t i = 0; i < advice->fixes.count && firsts < FIRSTS_MAX; i++) {
        const struct fix *first = &advice->fixes.items[i];
        /* A second fix could look good just by cancelling the first one's damage. */
        bool only_damages =
            (advice->trials.goal.harm == HARM_COUNT || advice->trials.goal.gauge == GAUGE_LIMIT) &&
            first->variant.scores->amount > advice->before.scores->amount;
        if (!may_be_paired(advice, first, first) ||
            ((first->traits & TIMERS || only_damages) && !is_safe_improvement(&first->judgement)))
            continue;
        if (advice->trials.spent < budget)
            list_fix_combinations(search, first, &pairs);
        else
            search->untried_pairs++;
        firsts++;
    }
    search->untried_pairs += try_fixes_on_few_seeds(advice, &pairs, budget);
}

/* ---- confirming ---- */

static void rerun_and_judge(struct advice *advice, struct fix *fix, uint32_t count)
{
    trials_run(&advice->trials, &advice->before, count);
    trials_run(&advice->trials, &fix->variant, count);
    fix->judgement = judge_fix(&advice->trials, &advice->before, fix);
}

/* Reruns the fix on all seeds, and returns true if it reduces the harm and chance does not explain
 * that. A rare harm gets more seeds, until twice as many show it as the sign test needs at least.
 * Only the runs without the fix decide when to stop, so that stopping favours no fix. */
static bool test_whether_fix_works(struct search *search, struct fix *fix)
{
    enum { HARMED_WANTED = 12, MORE_SEEDS = 20 };
    struct advice *advice = search->advice;
    struct trials *trials = &advice->trials;
    const struct fix_result *judgement = &fix->judgement;
    rerun_and_judge(advice, fix, trials->count);
    if (!reduces_harm(advice, fix))
        return false;
    bool adds_seeds =
        search->explain->options->may_add_seeds && evidence_of(judgement) != EVIDENCE_CONFIRMED;
    while (adds_seeds && judgement->harmed < HARMED_WANTED && fix->variant.tried < TRIALS_MAX) {
        uint64_t left = search->budget - min_u64(search->budget, trials->spent);
        uint64_t more = left / (advice->before.scores->events + fix->variant.scores->events + 1);
        /* Seeds that an earlier fix has added count for this one too, even beyond the budget. */
        more = max_u64(min_u64(more, MORE_SEEDS), advice->before.tried - fix->variant.tried);
        if (!more)
            break;
        rerun_and_judge(advice, fix, (uint32_t)min_u64(fix->variant.tried + more, TRIALS_MAX));
    }
    return reduces_harm(advice, fix) && evidence_of(judgement) != EVIDENCE_CHANCE;
}

/* Returns true if the fix makes the scenario worse across ordinary seeds, and stores the reason in
 * fix->loss. The earlier reruns can miss this, because they force the first leader and add a
 * client. */
static bool is_worse_across_seeds(struct advice *advice, struct fix *fix)
{
    struct trials *trials = &advice->trials;
    struct scenario changed;
    bool valid = apply_variant(&fix->variant, &advice->scenario, &changed);
    must(valid);
    const struct scenario *const plans[2] = {&advice->scenario, &changed};
    struct change_trial *trial = run_change_trial(plans, trials->seed, trials->count, trials->jobs,
                                                  (struct tolerance){.with_paired_median = true});
    trials->spent += trials->count * (advice->before.scores->events + fix->variant.scores->events);
    fix->loss = why_trial_rejects_fix(trial, &trials->goal, fix);
    change_trial_free(trial);
    scenario_close(&changed);
    return fix->loss;
}

/* Judges the objectives on the first advice->objective_seeds of the seeds that `test` uses. */
static struct objective_answers sample_objectives(const struct search *search,
                                                  const struct scenario *scenario)
{
    struct advice *advice = search->advice;
    struct runs *runs = runs_new_as_test(scenario);
    advice->objective_seeds = min_u64(advice->objective_seeds, runs->last - runs->first + 1);
    runs->last = runs->first + advice->objective_seeds - 1;
    runs_execute(runs, advice->trials.jobs, "seeds for the objectives");
    advice->trials.spent += advice->objective_seeds * run_cost(search->explain->run);
    const struct objective_answers answers = runs_objectives(runs, 0);
    runs_free(runs);
    return answers;
}

/* Returns how far the value is outside its limit, or -1 if it is not. */
static double excess_over_limit(const struct objective_answer *answer)
{
    if (!answer->beyond && answer->state != OBJECTIVE_MISSED)
        return -1;
    return answer->value.known ? fabs(answer->value.number - answer->limit->number) : HUGE_VAL;
}

bool is_objective_worse(const struct objective_answer *before, const struct objective_answer *after)
{
    double was = excess_over_limit(before), is = excess_over_limit(after);
    /* A tenth of an availability would be a long outage, so its shortfall is the scale. */
    double scale = before->value.number < before->limit->number ? was : fabs(before->value.number);
    return is > was && (was < 0 || is - was >= scale / 10);
}

/* Returns true if the fix makes an objective worse than in the unchanged scenario. Stores that
 * objective in fix->misses. Applies the fix to the user's original scenario. That fails if the fix
 * changes a client that exists only in advice->scenario, which is then used for both sides. */
static bool worsens_objective(struct search *search, struct fix *fix)
{
    const struct scenario *base = search->explain->run->scenario;
    const struct missed_limit *limit = &search->goal.limit;
    struct objective_answers *before = search->objectives;
    struct scenario changed;
    if (!base->objectives.count)
        return false;
    if (!apply_variant(&fix->variant, base, &changed)) {
        scenario_close(&changed);
        base = &search->advice->scenario;
        before = &search->objectives[1];
        bool valid = apply_variant(&fix->variant, base, &changed);
        must(valid);
    }
    if (!before->count)
        *before = sample_objectives(search, base);
    const struct objective_answers answers = sample_objectives(search, &changed);
    for (uint32_t i = 0; i < answers.count && !fix->misses; i++) {
        const struct objective_answer *after = &answers.items[i];
        if (is_objective_worse(&before->items[i], after))
            fix->misses = str("%s (%s)", objective_name_text(after), after->value_text);
        else if (excess_over_limit(after) >= 0 && limit->is_objective && i == limit->position)
            fix->misses_limit_elsewhere = true;
        else if (excess_over_limit(after) >= 0)
            strs_add(&fix->still_misses,
                     JOIN(" ", objective_name_text(after),
                          IF(after->runs_missed < after->runs, "in some runs")));
    }
    scenario_close(&changed);
    return fix->misses;
}

/* Returns true if a check fails on its bad side after a fix, and was met or closer before. */
static bool is_check_worse(const struct expectation_result *before,
                           const struct expectation_result *after)
{
    if (!before->bound || after->held || after->unchecked || check_side(after) != CHECK_WORSE)
        return false;
    if (before->held)
        return true;
    if (before->at_least || !before->got.known)
        return false;
    double limit = before->bound->number;
    return !after->got.known || fabs(after->got.number - limit) > fabs(before->got.number - limit);
}

/* Runs `changed` in search->run, so that the caller can compare its checks with the run `own`.
 * A fix may leave a later fault without a target. That would stop the run before its checks, so the
 * fault is skipped. */
static void rerun_for_checks(struct search *search, const struct run *own, struct scenario *changed)
{
    struct trials *trials = &search->advice->trials;
    struct run *run = search->run;
    uint64_t limit = trials->event_limit + EVENTS_TIMES * run_cost(own);
    run_execute(run, changed, own->seed, &(struct run_options){.event_limit = limit});
    if (run->end == RUN_MISSED_TARGET && own->end != RUN_MISSED_TARGET) {
        trials->spent += run_cost(run);
        for (uint32_t i = 0; i < changed->item_count; i++)
            changed->items[i].optional = true;
        run_execute(run, changed, own->seed, &(struct run_options){.event_limit = limit});
    }
    trials->spent += run_cost(run);
    trials->check_undecided |= run->end == RUN_LIMIT && own->end != RUN_LIMIT;
}

/* Returns true if the fix makes a failed check worse, and stores it in fix->misses. A check that
 * passes often asserts the very problem, such as a hung leader that is never replaced. So a fix may
 * break it, and names it in fix->breaks. */
static bool worsens_check(struct search *search, struct fix *fix)
{
    const struct run *own = search->explain->run;
    struct scenario changed = {0};
    if (!own->finding_count)
        return false;
    if (!apply_variant(&fix->variant, own->scenario, &changed)) { /* as in worsens_objective */
        scenario_close(&changed);
        own = search->base;
        bool valid = apply_variant(&fix->variant, own->scenario, &changed);
        must(valid);
    }
    rerun_for_checks(search, own, &changed);
    uint32_t count = (uint32_t)min_u64(own->finding_count, search->run->finding_count);
    for (uint32_t i = 0; i < count && !fix->misses; i++) {
        const struct expectation_result *before = &own->findings[i];
        if (!is_check_worse(before, &search->run->findings[i]))
            continue;
        const char *check = str("%s %s", before->expectation->text, before->bound->text);
        if (before->held)
            strs_add(&fix->breaks, check);
        else
            fix->misses = check;
    }
    scenario_close(&changed);
    fix->misses_check = fix->misses != NULL;
    return fix->misses_check;
}

/* Puts the goal's limit first in fix->still_misses, if this run or another still misses it. */
static void note_if_limit_is_still_missed(const struct goal *goal, struct fix *fix)
{
    bool meets_here = fix->variant.scores->reading.meets;
    if (goal->gauge != GAUGE_LIMIT ||
        (fix->judgement.level == LEVEL_GONE && !fix->misses_limit_elsewhere))
        return;
    const char *where = fix->judgement.level == LEVEL_GONE ? " in some runs" : " in many runs";
    struct strs all = STRS(str("%s %s%s", str_escaped(goal->limit.check->text),
                               goal->limit.bound->text, meets_here ? where : ""));
    for (size_t i = 0; i < fix->still_misses.count; i++)
        strs_add(&all, fix->still_misses.items[i]);
    fix->still_misses = all;
}

/* A harm that a fix added on the first few seeds does not rule it out: that may be chance. */
static bool is_worth_confirming(const struct fixes *fixes, const struct fix *fix)
{
    return fix->judgement.level != LEVEL_SAME && !fix->judgement.single_voter &&
           !fix->judgement.other_faults && !is_fix_redundant(fixes, fix);
}

/* Chooses the numbers of seeds, so that the remaining budget covers every promising fix. */
static void share_remaining_budget(struct search *search)
{
    enum { TRIALS_LEAST = 3, RUNS_PER_SEED = 3 }; /* one trial, and both sides of a comparison */
    struct advice *advice = search->advice;
    struct trials *trials = &advice->trials;
    const struct run *own = search->explain->run;
    uint64_t shares = 1, events = advice->before.scores[advice->before.tried - 1].events + 1;
    for (size_t i = 0; i < advice->fixes.count; i++)
        shares += is_worth_confirming(&advice->fixes, &advice->fixes.items[i]);
    uint64_t per_side = (search->budget - min_u64(search->budget, trials->spent)) / shares /
                        (RUNS_PER_SEED + (own->scenario->objectives.count ? 1U : 0U));
    trials->count = (uint32_t)min_u64(
        trials->count, max_u64(per_side / events, max_u64(TRIALS_LEAST, advice->before.tried)));
    advice->objective_seeds = max_u64(per_side / (run_cost(own) + 1), TRIALS_LEAST);
}

/* Withdraws the pairs that were confirmed before one of their fixes turned out to do as much. */
static void withdraw_needless_pairs(struct fixes *fixes)
{
    for (struct fix *pair = fixes->items; pair < fixes->items + fixes->count; pair++)
        for (const struct fix *one = fixes->items; one < pair; one++)
            pair->helps &=
                !(pair->second && !one->second && one->helps && fixes_share_a_kind(pair, one));
}

/* Reruns the promising fixes on all seeds, and sets fix->helps for those that are confirmed. Once
 * the budget is spent, goes on only in the groups that have no fix yet. */
static void confirm_fixes(struct search *search)
{
    struct advice *advice = search->advice;
    struct trials *trials = &advice->trials;
    bool has_fix[FIX_GROUP_COUNT] = {0};
    trials->spent += search->staging_events;
    share_remaining_budget(search);
    for (size_t i = 0; i < advice->fixes.count; i++) {
        struct fix *fix = &advice->fixes.items[i];
        if (!is_worth_confirming(&advice->fixes, fix))
            continue;
        if (trials->spent > search->budget && has_fix[fix_group_of(fix)]) {
            advice->untried++;
            continue;
        }
        fix->works = !fails_late_in_fault(advice, fix) && test_whether_fix_works(search, fix);
        if (!fix->works || fix->judgement.added != HARM_COUNT || deposes_leaders(advice, fix))
            continue;
        trials->check_undecided = false;
        fix->fatal_zone = find_fatal_zone(trials, search->base, fix);
        fix->helps = !fix->fatal_zone && !harms_routines(advice, fix) &&
                     !is_worse_across_seeds(advice, fix) && !worsens_objective(search, fix) &&
                     !worsens_check(search, fix);
        /* A check that gave no result has not shown that the fix is harmless. */
        fix->unchecked = fix->helps && trials->check_undecided;
        fix->helps &= !fix->unchecked;
        advice->untried += fix->unchecked;
        note_if_limit_is_still_missed(&trials->goal, fix);
        has_fix[fix_group_of(fix)] |= is_advised(fix);
    }
    advice->objective_seeds = max_u64(search->objectives[0].runs, search->objectives[1].runs);
    sort_by_rank(&advice->fixes);
    withdraw_needless_pairs(&advice->fixes);
    sort_by_rank(&advice->fixes);
    /* Pairs are far too many to try them all. That matters only if no fix was found. */
    if (!advice->fixes.count || !is_advised(advice->fixes.items))
        advice->untried += search->untried_pairs;
}

/* Returns true if only pairs of fixes meet the missed limit with the faults in place, and one of
 * them includes this fix. */
static bool completes_a_pair(const struct advice *advice, const struct fix *fix)
{
    bool completes = false;
    for (size_t i = 0; advice->trials.goal.gauge == GAUGE_LIMIT && i < advice->fixes.count; i++) {
        const struct fix *other = &advice->fixes.items[i];
        if (other->judgement.level != LEVEL_GONE || other->traits & (REMOVES_FAULTS | HINDSIGHT))
            continue;
        if (!other->second)
            return false;
        completes |= includes_kind(other, fix->kind, fix->undone);
    }
    return completes;
}

/* Returns true if removing the fix's condition alone ends the problem, whatever that costs. For a
 * missed limit, a gain is enough if a second fix completes it. */
static bool is_condition_a_cause(const struct advice *advice, const struct fix *fix)
{
    if (!fix->condition || fix->second)
        return false;
    if (fix->judgement.keeps_data_offline)
        return fix->effort == EFFORT_SETTING;
    /* A different procedure or layout counts only if it is the best fix, because there are many
     * ways around one problem. */
    bool counts = fix->traits & REMOVES_FAULTS || fix->effort == EFFORT_SETTING ||
                  (fix == advice->fixes.items && (fix->helps || fix->misses));
    return counts && fix->works && !fix->only_mitigates &&
           (fix->judgement.level == LEVEL_GONE || completes_a_pair(advice, fix));
}

static bool is_named_as_cause(const struct advice *advice, const char *condition)
{
    for (size_t i = 0; i < advice->necessary.count; i++)
        if (strcmp(advice->necessary.items[i], condition) == 0)
            return true;
    return false;
}

/* Lists permanent conditions, such as slow disks, as causes. */
static void add_conditions_as_causes(struct advice *advice)
{
    for (size_t i = 0; i < advice->fixes.count; i++) {
        struct fix *fix = &advice->fixes.items[i];
        if (!is_condition_a_cause(advice, fix))
            continue;
        fix->undoes_cause = !advice->is_ordinary_failover; /* the text then names no cause */
        if (advice->needs_faults && !advice->necessary.count)
            strs_add(&advice->necessary, "the faults");
        if (!is_named_as_cause(advice, fix->condition))
            add_necessary_cause(advice, (struct cause_removal){fix->condition, NULL, fix->variant});
    }
}

static bool is_part_of_advised_fix(const struct advice *advice, const struct fix *prevention)
{
    const char *set = prevention->variant.sets.items[0];
    for (size_t k = 0; k < advice->fixes.count; k++) {
        const struct fix *fix = &advice->fixes.items[k];
        for (size_t i = 0; fix->helps && !fix->second && i < fix->variant.sets.count; i++)
            if (strcmp(fix->variant.sets.items[i], set) == 0)
                return true;
    }
    return false;
}

/* Reruns this seed without each named fault, unless an advised fix already removes it. Drops a
 * removal that leaves an invalid scenario, as when another entry refers to the fault. */
static void measure_preventions(struct advice *advice)
{
    struct fixes measured = {0};
    for (size_t i = 0; i < advice->preventions.count && !advice->buggy; i++) {
        struct fix *fix = &advice->preventions.items[i];
        if (is_part_of_advised_fix(advice, fix))
            continue;
        trials_run(&advice->trials, &fix->variant, 1);
        if (fix->variant.scores->decided)
            *fix_add(&measured, fix->kind) = *fix;
    }
    advice->preventions = measured;
}

/* Returns the number of events that the search may simulate. Every node applies a record for each
 * new partition and each of its failovers. These records come in batches, so they are charged here,
 * as one event each. */
static uint64_t event_budget(const struct explain *explain)
{
    const struct run *run = explain->run;
    const struct partition_episode *failovers;
    uint64_t events = run_cost(run) + 1;
    uint64_t records = (uint64_t)run->scenario->layout.partition_count +
                       measures_partitions(run->measures, &failovers);
    uint64_t budget = max_u64(EVENTS_LEAST, min_u64(explain->options->seeds, SEEDS_BUDGETED_MAX) *
                                                EVENTS_PER_SEED);
    return budget * events / (events + records * run->scenario->node_count);
}

static bool fails_only_once(const struct run *first, struct run *second)
{
    if (!run_needs_confirming(first))
        return false;
    run_execute(second, first->scenario, first->seed, NULL);
    return !run_check_repeats(second, first->trace_hash, first->verdict);
}

void advice_find(const struct explain *explain, struct advice *advice)
{
    const struct run *run = explain->run;
    const struct subject subject = subject_to_explain(run);
    const struct missed_limit limit = missed_limit_of(run, &subject);
    enum gauge harmless = harmless_gauge(explain);
    struct search search = {explain,
                            advice,
                            .staged = run_new(),
                            .run = run_new(),
                            .budget = event_budget(explain),
                            .subject = subject,
                            .goal = goal_of_subject(run, &subject, &limit, harmless)};
    struct goal goal = {0};
    bool stuck = (run_stuck_partition(run) && run->scenario->elector->build) ||
                 run->cluster->stream->blamed.node;
    *advice =
        (struct advice){.buggy = node_was_silent(silent_node_find(run->silence, explain->cluster))
                                     ? "the silent node"
                                 : stuck ? "the elector"
                                         : NULL};
    /* Try no fixes if the user's elector program failed: each rerun would have to start it
     * again. */
    if (judge_library_failed(&run->cluster->stream->judge) &&
        only_elector_is_user_code(run->scenario))
        advice->buggy = "the elector";
    else if (fails_only_once(run, search.run))
        advice->buggy = "the nondeterminism of your code";
    else if (run_shows_library_bug(run))
        advice->buggy = advice->buggy ? advice->buggy : "your library";
    else if (choose_run_to_advise_on(&search)) {
        harmless = advice->subject == ADVISED_CLIENT_ADDED ? GAUGE_WAIT
                   : advice->subject == ADVISED_FAULT_FREE ? GAUGE_LEADERLESS
                                                           : harmless;
        goal = goal_of_subject(search.base, &subject, &limit, harmless);
    }
    if (goal.gauge != GAUGE_NOTHING) {
        plan_reruns_and_run_baseline(&search, goal, harmless);
        const struct score *before = advice->before.scores;
        advice->is_ordinary_failover = search.goal.harm == HARM_COUNT && before->ordinary &&
                                       before->decided && !before->missed && !limit.check;
        find_necessary_faults(explain, advice, search.base, search.budget / 100 * CAUSE_SHARE);
    }
    if (advice->before.tried && !advice->buggy) {
        struct fixes singles = list_candidate_fixes(search.base, &advice->trials.goal);
        advice->untried += try_fixes_on_few_seeds(advice, &singles, search.budget);
        try_fix_combinations(&search);
        advice->untried += try_fixes_on_few_seeds(advice, &advice->undoings, UINT64_MAX);
        confirm_fixes(&search);
        add_conditions_as_causes(advice);
    }
    measure_preventions(advice);
    run_free(search.staged);
    run_free(search.run);
}

void advice_close(struct advice *advice)
{
    scenario_close(&advice->scenario);
}
