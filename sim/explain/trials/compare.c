/* Compares two variants of a scenario seed by seed.
 *
 * A comparison takes all seeds that both have run, not only those on which the first has the
 * problem. Any change draws other random numbers, and would seem to cure a rare problem. */
#include "sim/base/statistics.h"
#include "sim/explain/trials/trial.h"

struct paired {
    uint32_t wins, losses; /* the seeds on which the figure noticeably falls, and rises */
    double before, after;  /* the figure's totals */
    bool wins_here;        /* it falls in the first trial */
};

uint64_t amount_of(const struct goal *goal, const struct score *score, enum figure figure)
{
    return is_unended(score, figure) ? goal->endless_ns : score->figures[figure];
}

bool faults_hit_alike(const struct trials *trials, const struct trial_variant *before,
                      const struct trial_variant *after, uint32_t trial)
{
    const struct score *a = &before->scores[trial], *b = &after->scores[trial];
    uint64_t differing = 0;
    /* Which node leads at a later fault may be the change's merit. */
    if (after->sets_only)
        differing |= (a->seen.on_leader ^ b->seen.on_leader) & trials->first_faults;
    /* A fault on a role may go to an added node, which no client needs. */
    if (b->node_count > a->node_count)
        differing |= a->seen.on_replica & b->seen.off_replica;
    /* With a longer timeout, a fault may come before the cluster serves, or find no target. */
    if (b->server_timeouts_ns > a->server_timeouts_ns)
        differing |= (b->early_faults & ~a->early_faults) | dodged_faults(a, b);
    return !(differing & ~trials->bystanders);
}

/* Returns true if most of the requests that no longer fail are still waiting when the run ends. */
static bool postpones_failures(const struct score *a, const struct score *b)
{
    uint64_t was = a->figures[FIGURE_FAILED], is = b->figures[FIGURE_FAILED];
    return is < was && b->pending > a->pending && 2 * (b->pending - a->pending) > was - is;
}

/* Returns false if the two runs' figures differ for a reason that says nothing about the change. */
static bool are_comparable(const struct goal *goal, const struct score *a, const struct score *b,
                           enum figure figure)
{
    bool is_of_goal = figure == FIGURE_MEASURE || figure == FIGURE_PROBLEM;
    if (!a->decided || !b->decided)
        return false;
    if (broke_safety_rule(a) || broke_safety_rule(b))
        return is_of_goal && goal->harm == HARM_safety;
    if (figure == FIGURE_FAILOVER)
        return a->figures[figure] && b->figures[figure];
    if (postpones_failures(a, b) &&
        (figure == FIGURE_FAILED || (is_of_goal && !goal->measure.is_time)))
        return false;
    /* Requests fail for as long as a run waits for an outage to end. */
    if (figure == FIGURE_FAILED)
        return !is_unended(b, FIGURE_WAIT);
    /* A longer run dilutes a share, so its failed requests must fall too. */
    return !(is_of_goal && goal->measure.is_share && b->duration_ns > a->duration_ns) ||
           falls_by_a_tenth(a->figures[FIGURE_FAILED], b->figures[FIGURE_FAILED]) ||
           falls_by_a_tenth(a->figures[FIGURE_WAIT], b->figures[FIGURE_WAIT]);
}

static bool falls_noticeably(enum figure figure, uint64_t before, uint64_t after)
{
    static const uint64_t least[FIGURE_COUNT] = {
        [FIGURE_WAIT] = NS_PER_S / 4, [FIGURE_FAILED] = 3, [FIGURE_FAILOVER] = NS_PER_S / 10};
    return falls_by_a_tenth(before, after) && before - after >= least[figure];
}

static struct paired pair_up(const struct trials *trials, const struct trial_variant *before,
                             const struct trial_variant *after, enum figure figure)
{
    const struct goal *goal = &trials->goal;
    struct paired paired = {0};
    for (uint32_t i = 0; i < before->tried && i < after->tried; i++) {
        if (!faults_hit_alike(trials, before, after, i) ||
            !are_comparable(goal, &before->scores[i], &after->scores[i], figure))
            continue;
        uint64_t was = amount_of(goal, &before->scores[i], figure);
        uint64_t is = amount_of(goal, &after->scores[i], figure);
        paired.wins += falls_noticeably(figure, was, is);
        paired.losses += falls_noticeably(figure, is, was);
        paired.wins_here |= i == 0 && paired.wins;
        paired.before += (double)was;
        paired.after += (double)is;
    }
    return paired;
}

bool clearly_cuts(const struct trials *trials, const struct trial_variant *before,
                  const struct trial_variant *after, enum figure figure)
{
    const double tail = 0.025;
    const struct paired paired = pair_up(trials, before, after, figure);
    /* A tiny gain can move a run across a limit, so half of the runs must lose the problem. */
    if (paired.after > paired.before * (figure == FIGURE_PROBLEM ? 0.5 : 0.75))
        return false;
    if (sign_test_rejects(paired.losses, paired.wins, tail))
        return true;
    /* With too few runs for that test, this seed decides, unless the others contradict it. */
    return trials->is_rare && paired.wins + paired.losses < PROBLEM_RUNS_WANTED &&
           paired.wins_here && paired.wins > 3 * paired.losses;
}

bool cuts_problem(const struct trials *trials, const struct trial_variant *before,
                  const struct trial_variant *after)
{
    return (!trials->goal.measure.is_masked &&
            clearly_cuts(trials, before, after, FIGURE_MEASURE)) ||
           clearly_cuts(trials, before, after, FIGURE_PROBLEM);
}

bool worsens_measure(const struct trials *trials, const struct trial_variant *before,
                     const struct trial_variant *after)
{
    const struct goal *goal = &trials->goal;
    const struct score *was = median_run(goal, before, FIGURE_MEASURE);
    const struct score *is = median_run(goal, after, FIGURE_MEASURE);
    const struct paired paired = pair_up(trials, before, after, FIGURE_MEASURE);
    return clearly_cuts(trials, after, before, FIGURE_MEASURE) ||
           (was && is && paired.losses > paired.wins &&
            amount_of(goal, was, FIGURE_MEASURE) < amount_of(goal, is, FIGURE_MEASURE) / 4 * 3);
}

bool clearly_helps(const struct trials *trials, const struct trial_variant *before,
                   const struct trial_variant *after)
{
    for (enum figure figure = 0; figure <= FIGURE_PROBLEM; figure++)
        if (clearly_cuts(trials, before, after, figure))
            return true;
    return false;
}

bool is_first_gain_undisputed(const struct trials *trials, const struct trial_variant *before,
                              const struct trial_variant *after)
{
    const struct paired paired = pair_up(trials, before, after, FIGURE_MEASURE);
    return paired.wins_here && paired.wins > 3 * paired.losses;
}

bool helps_first_seed(const struct trials *trials, const struct trial_variant *before,
                      const struct trial_variant *after)
{
    const struct goal *goal = &trials->goal;
    return !goal_is_harmless(goal) &&
           !(dodged_faults(before->scores, after->scores) & ~trials->bystanders) &&
           is_first_gain_undisputed(trials, before, after) &&
           2 * amount_of(goal, after->scores, FIGURE_MEASURE) <= goal->size;
}

bool may_help(const struct trials *trials, const struct trial_variant *before,
              const struct trial_variant *after)
{
    for (enum figure figure = 0; figure <= FIGURE_PROBLEM; figure++) {
        const struct paired paired = pair_up(trials, before, after, figure);
        if (paired.wins > paired.losses && paired.after <= paired.before * 0.85)
            return true;
    }
    return helps_first_seed(trials, before, after);
}

uint32_t count_other_problems(const struct trial_variant *variant)
{
    uint32_t count = 0;
    for (uint32_t i = 1; i < variant->tried; i++)
        count += has_problem(&variant->scores[i]);
    return count;
}

const struct score *median_run(const struct goal *goal, const struct trial_variant *variant,
                               enum figure figure)
{
    struct ranked_run {
        uint64_t amount; /* first, for compare_numbers */
        const struct score *score;
    } runs[TRIALS_MAX];
    uint32_t count = 0;
    must(variant->tried <= TRIALS_MAX);
    for (uint32_t i = 1; i < variant->tried; i++) {
        const struct score *score = &variant->scores[i];
        if (!score->decided)
            return NULL;
        runs[count] = (struct ranked_run){amount_of(goal, score, figure), score};
        /* All runs that meet a lower limit have the same shortfall, so rank them by value. */
        if (figure == FIGURE_MEASURE && goal->measure.is_too_low)
            runs[count].amount = (uint64_t)(score->reading.value.number * (double)NS_PER_MS);
        count++;
    }
    stable_sort(runs, count, sizeof *runs, compare_numbers);
    return count ? runs[(count - 1) / 2].score : NULL;
}
