/* Finds the verdict of a sweep, and the reason that decided it. */
#include <string.h>

#include "sim/analysis/sweep/page.h"
#include "sim/show/objectives.h"
#include "sim/show/run_judgement.h"

void sweep_check_reason(const struct expectation_result *finding, struct text *text)
{
    const char *name = finding->expectation->text;
    const char *wanted = finding->bound ? finding->bound->text : finding->expectation->word;
    if (finding->runs_needed)
        text_add(text, "the check %s %s needs %s", name, wanted,
                 short_counted(finding->runs_needed, "run").text);
    else
        text_add(text, "%s%s%s; the check expects %s", name, finding->got.known ? " was " : ": ",
                 finding->got_text, wanted);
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

/* A stored run has only the name of the check that it failed. */
static void add_failed_check(const struct scenario *scenario, const char *name, struct text *text)
{
    uint32_t i = 0;
    while (i < scenario->expect.count && strcmp(scenario->expect.items[i].text, name) != 0)
        i++;
    text_add(text, "the check ");
    if (i < scenario->expect.count)
        text_add(text, "%s", check_with_limits_text(&scenario->expect.items[i]));
    else
        text_add(text, "%s", name);
    text_add(text, " failed");
}

static void add_group(const struct sweep *sweep, const struct failure_group *group,
                      struct text *text)
{
    if (group->harm < HARM_COUNT) {
        sweep_harm_text(sweep, group->harm, text);
        text_add(text, "; strict mode fails on any unexpected harm");
        return;
    }
    bool own_code = group->rule && strcmp(group->rule, LIBRARY_FAILED) == 0;
    if (group->verdict == VERDICT_SAFETY)
        text_add(text, "%s", broken_rule_text(sweep->scenario, group->rule));
    else if (group->verdict == VERDICT_EXPECTATION)
        add_failed_check(sweep->scenario, group->detail, text);
    else
        text_add(text, "%s", sweep_failure_words(group->verdict));
    sweep_runs_text(sweep, group->runs, text);
    if (own_code || group->verdict == VERDICT_UNDECIDED)
        text_add(text, ": %s", group->detail);
}

const struct failure_group *sweep_deciding_group(const struct sweep *sweep, int status)
{
    for (size_t i = 0; i < sweep->group_count; i++) {
        uint32_t verdict = sweep->groups[i].verdict;
        if (status == (verdict == VERDICT_DIED ? MUST_STATUS : verdict_status(verdict)))
            return &sweep->groups[i];
    }
    return NULL;
}

/* Returns the first failed check, or the undecided check that needs the most runs. */
static const struct expectation_result *deciding_check(const struct sweep_report *report,
                                                       bool in_doubt)
{
    const struct expectation_result *found = NULL;
    for (uint32_t i = 0; i < report->finding_count; i++) {
        const struct expectation_result *finding = &report->findings[i];
        if (!finding->held && finding->in_doubt == in_doubt &&
            (!found || finding->runs_needed > found->runs_needed))
            found = finding;
    }
    return found;
}

static void add_failure(const struct sweep_report *report, int status, struct text *text)
{
    const struct sweep *sweep = report->sweep;
    const struct failure_group *group = sweep_deciding_group(sweep, status);
    const struct expectation_result *check =
        deciding_check(report, status == verdict_status(VERDICT_UNDECIDED));
    bool missed = status == verdict_status(VERDICT_EXPECTATION) &&
                  objectives_find(&sweep->objectives, OBJECTIVE_MISSED);
    const struct objective_answer *objective = deciding_objective(&sweep->objectives);
    bool needs_more_runs =
        check && check->in_doubt && objective && objective->runs_needed > check->runs_needed;
    if (missed || (!group && (!check || needs_more_runs)))
        text_add(text, "%s", objective_reason_text(objective));
    else if (group)
        add_group(sweep, group, text);
    else
        sweep_check_reason(check, text);
}

static void add_pass(const struct sweep *sweep, struct text *text)
{
    bool has_checks = sweep->scenario->expect.count || sweep->scenario->sweep_expect.count;
    if (objectives_find(&sweep->objectives, OBJECTIVE_MET))
        text_add(text, "%s", objective_reason_text(deciding_objective(&sweep->objectives)));
    else if (sweep->scenario->accept.count)
        text_add(text, "no check failed in %s", short_counted(sweep->runs, "run").text);
    else
        text_add(text, "%sno harm was found in %s", has_checks ? "every check passed, and " : "",
                 short_counted(sweep->runs, "run").text);
    if (sweep->scenario->accept.count)
        text_add(text, "; accepted rules may have been violated");
    text_add(text, "%s", unjudged_objective_text(&sweep->objectives));
}

struct judgement sweep_judgement(const struct sweep_report *report)
{
    const struct sweep *sweep = report->sweep;
    int status = sweep_status(sweep, report->findings, report->finding_count);
    enum light light = sweep_light(sweep, status);
    uint64_t all = range_count(&sweep->range);
    bool whole = sweep->runs >= all && !report->signal_status;
    struct judgement judgement = {
        .word = judgement_word_for(report->signal_status ? report->signal_status : status,
                                   whole ? light : LIGHT_AMBER)};
    struct text *reason = &judgement.reason;
    if (!whole) {
        text_add(reason, "the sweep has only %s of %s", short_count(sweep->runs).text,
                 short_counted(all, "run").text);
        if (report->ended)
            text_add(reason, " (%s)", report->ended);
        text_add(reason, "; so far, ");
    }
    if (light == LIGHT_RED)
        add_failure(report, status, reason);
    else if (light == LIGHT_AMBER)
        text_add(reason, "%s", sweep_describe_pass_warning(sweep));
    else
        add_pass(sweep, reason);
    return judgement;
}
