/* Finds the verdict of a sweep, and the reason that decided it. */
#include <string.h>

#include "sim/base/paths.h"
#include "sim/show/objectives.h"
#include "sim/show/run_judgement.h"
#include "sim/study/sweep/page.h"

const char *sweep_check_reason(const struct expectation_result *finding)
{
    const char *name = finding->expectation->text;
    const char *wanted = finding->bound ? finding->bound->text : finding->expectation->word;
    if (finding->why_in_doubt)
        return str("the check %s %s could not be judged: %s", name, wanted, finding->why_in_doubt);
    if (finding->runs_needed)
        return str("the check %s %s needs %s", name, wanted,
                   str_counted(finding->runs_needed, "run"));
    return str("%s%s%s%s; the check expects %s", name, finding->got.known ? " was " : ": ",
               finding->got_text, summed_note(finding->expectation), wanted);
}

const char *sweep_failure_words(uint32_t verdict)
{
    static const char *const words[] = {[VERDICT_NONDETERMINISTIC] = "one seed gave two results",
                                        [VERDICT_SAFETY] = "a safety rule was violated",
                                        [VERDICT_LIVENESS] = "liveness was violated",
                                        [VERDICT_EXPECTATION] = "a check failed",
                                        [VERDICT_UNDECIDED] = "raftsim cannot tell",
                                        [VERDICT_DIED] = "raftsim crashed"};
    must(verdict < countof(words) && words[verdict]);
    return words[verdict];
}

/* Returns the check that the runs of a group failed, or NULL. */
static const struct expectation *sweep_group_check(const struct sweep *sweep,
                                                   const struct failure_group *group)
{
    return group->verdict == VERDICT_EXPECTATION ? expectation_find(sweep->scenario, group->detail)
                                                 : NULL;
}

const char *sweep_group_failure(const struct sweep *sweep, const struct failure_group *group)
{
    const struct expectation *check = sweep_group_check(sweep, group);
    if (group->verdict == VERDICT_EXPECTATION)
        return str("the check %s failed", check ? check_with_limits_text(check) : group->detail);
    return group->verdict == VERDICT_SAFETY ? broken_rule_text(sweep->scenario, group->rule)
                                            : sweep_failure_words(group->verdict);
}

static const char *group_reason(const struct sweep *sweep, const struct failure_group *group)
{
    if (group->harm < HARM_COUNT)
        return str("%s%s", sweep_harm_text(sweep, group->harm), harm_failure_note(group->harm));
    bool has_detail = group_is_of_own_code(group) || group->verdict == VERDICT_UNDECIDED;
    return str("%s %s%s", sweep_group_failure(sweep, group), sweep_runs_text(sweep, group->runs),
               IF(has_detail, ": %s", group->detail));
}

/* Returns the first group of runs that failed with this exit status, or NULL. */
static const struct failure_group *sweep_deciding_group(const struct sweep *sweep, int status)
{
    for (size_t i = 0; i < sweep->group_count; i++) {
        uint32_t verdict = sweep->groups[i].verdict;
        if (status == (verdict == VERDICT_DIED ? MUST_STATUS : verdict_status(verdict)))
            return &sweep->groups[i];
    }
    return NULL;
}

/* Returns the first failed check, or the undecided check that needs the most runs. */
static const struct expectation_result *deciding_check(const struct sweep *sweep, bool in_doubt)
{
    const struct expectation_result *found = NULL;
    for (uint32_t i = 0; i < sweep->finding_count; i++) {
        const struct expectation_result *finding = &sweep->findings[i];
        if (!finding->held && finding->in_doubt == in_doubt &&
            (!found || finding->runs_needed > found->runs_needed))
            found = finding;
    }
    return found;
}

static struct sweep_grounds failure_grounds(const struct sweep *sweep, int status)
{
    const struct failure_group *group = sweep_deciding_group(sweep, status);
    const struct expectation_result *check =
        deciding_check(sweep, status == verdict_status(VERDICT_UNDECIDED));
    bool missed = status == verdict_status(VERDICT_EXPECTATION) &&
                  objectives_find(&sweep->objectives, OBJECTIVE_MISSED);
    const struct objective_answer *objective = deciding_objective(&sweep->objectives);
    bool needs_more_runs =
        check && check->in_doubt && objective && objective->runs_needed > check->runs_needed;
    if (missed || (!group && (!check || needs_more_runs)))
        return (struct sweep_grounds){.objective = objective, .harm = HARM_COUNT};
    return group ? (struct sweep_grounds){.group = group, .harm = group->harm}
                 : (struct sweep_grounds){.check = check, .harm = HARM_COUNT};
}

struct sweep_grounds sweep_grounds(const struct sweep *sweep)
{
    int status = sweep_status_of_runs(sweep);
    enum light light = sweep_light(sweep, status);
    if (light == LIGHT_RED)
        return failure_grounds(sweep, status);
    struct sweep_grounds grounds = {
        .harm = harms_most_serious(sweep_primary_harms(sweep), sweep->outweighed)};
    bool met = light == LIGHT_GREEN && objectives_find(&sweep->objectives, OBJECTIVE_MET);
    if (grounds.harm == HARM_COUNT && (met || objectives_amber_reason(&sweep->objectives)))
        grounds.objective = deciding_objective(&sweep->objectives);
    return grounds;
}

bool sweep_deciding_seed(const struct sweep *sweep, uint64_t *seed)
{
    const struct sweep_grounds grounds = sweep_grounds(sweep);
    const struct blame *blame =
        grounds.check ? blames_find(&sweep->blames, grounds.check->bound) : NULL;
    if (grounds.group && grounds.group->verdict != VERDICT_DIED)
        *seed = grounds.harm < HARM_COUNT ? grounds.group->worst.seed : grounds.group->seed;
    else if (grounds.objective && grounds.objective->has_seed)
        *seed = grounds.objective->seed;
    else if (blame)
        *seed = blame->seed;
    else if (!grounds.group && grounds.harm < HARM_COUNT)
        *seed = sweep->news[grounds.harm].worst.seed;
    else
        return false;
    return true;
}

static struct subject subject_of_group(const struct sweep *sweep, const struct failure_group *group)
{
    if (group->harm < HARM_COUNT)
        return subject_of_harm(NULL, group->harm);
    const struct expectation *check = sweep_group_check(sweep, group);
    return check ? subject_of_failed_check(check)
                 : subject_of_failed_runs((enum verdict)group->verdict, group->rule);
}

/* `objective` is the one to quote, or NULL. */
static const char *pass_reason(const struct sweep *sweep, const struct objective_answer *objective)
{
    bool has_checks = sweep->scenario->expect.count || sweep->scenario->sweep_expect.count;
    bool accepts = sweep->scenario->accept.count;
    const char *runs = str_counted(sweep->runs, "run"), *reason;
    if (objective)
        reason = objective_reason_text(objective);
    else if (accepts)
        reason = str("no check failed in %s", runs);
    else
        reason = str("%sno harm was found in %s", IF(has_checks, "every check passed, and "), runs);
    const double notable_share = 0.05;
    double leaderless = sweep->results.topics ? 0 : sweep->results.leaderless_share.number;
    if (!objective && leaderless >= notable_share)
        reason =
            str("%s; each outage was short enough to pass, but there was no leader %s of the time",
                reason, result_share_text(sweep->results.leaderless_share));
    return str("%s%s%s", reason, IF(accepts, "; accepted rules may have been violated"),
               unjudged_objective_text(&sweep->objectives));
}

/* Judges the runs that the sweep has, however many are missing. */
static struct judgement judge_runs(const struct sweep *sweep)
{
    int status = sweep_status_of_runs(sweep);
    enum light light = sweep_light(sweep, status);
    if (light == LIGHT_AMBER)
        return sweep_warning(sweep);
    enum judgement_word word = judgement_word_for(status, light);
    const struct sweep_grounds grounds = sweep_grounds(sweep);
    if (grounds.group)
        return judgement_about(subject_of_group(sweep, grounds.group), word,
                               group_reason(sweep, grounds.group));
    if (grounds.check)
        return judgement_about(subject_of_check(NULL, grounds.check), word,
                               sweep_check_reason(grounds.check));
    return judgement_about(grounds.objective ? subject_of_objective(NULL, grounds.objective)
                                             : (struct subject){0},
                           word,
                           light == LIGHT_RED ? objective_reason_text(grounds.objective)
                                              : pass_reason(sweep, grounds.objective));
}

struct judgement sweep_judgement(const struct sweep_report *report)
{
    const struct sweep *sweep = report->sweep;
    struct judgement judgement = judge_runs(sweep);
    uint64_t all = range_count(&sweep->range);
    if (report->reused)
        judgement.reason =
            str("%s%s %s from the results file %s not run again", judgement.reason,
                ends_with(judgement.reason, ".") ? "" : ";", str_counted(report->reused, "run"),
                report->reused == 1 ? "was" : "were");
    if (sweep_status(sweep) != sweep_status_of_runs(sweep))
        judgement.word = judgement_word_for(sweep_status(sweep), LIGHT_AMBER);
    if (sweep->runs >= all && !report->signal_status)
        return judgement;
    const char *missing =
        IF(sweep->missing.count, "; %s %s missing", seed_set_text(&sweep->missing),
           seed_set_size(&sweep->missing) == 1 ? "is" : "are");
    const char *opening =
        str("the sweep has only %s of %s%s%s; so far, ", str_count(sweep->runs),
            str_counted(all, "run"), IF(report->ended, " (%s)", report->ended), missing);
    judgement.word = judgement_word_for(
        report->signal_status ? report->signal_status : sweep_status(sweep), LIGHT_AMBER);
    judgement.reason = str("%s%s", opening, judgement.reason);
    judgement.deciding_length += judgement.deciding_length ? strlen(opening) : 0;
    return judgement;
}
