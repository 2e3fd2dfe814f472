#include "sim/show/run_judgement.h"

#include <string.h>

#include "sim/observe/run/run.h"
#include "sim/show/objectives.h"
#include "sim/show/tally.h"

void run_checks_text(const struct run *run, struct text *text)
{
    size_t rules = invariants_judging(run->scenario), checked = invariants_checking(run->cluster);
    bool broken = run->cluster->stream->judge.broken;
    const struct expectation_result *strict = NULL;
    uint32_t passed = 0;
    if (!broken && run->cluster->stream->accepted_count)
        text_add(text, "safe except for accepted rules, ");
    else if (!broken && checked < rules)
        text_add(text, "safe (%zu of %zu rules could be checked), ", checked, rules);
    else if (!broken || judge_library_failed(&run->cluster->stream->judge))
        text_add(text, "safe, ");
    else
        text_add(text, "not safe, ");
    if (run->liveness_absent)
        text_add(text, "not live, ");
    else if (run->liveness_holds)
        text_add(text,
                 run_stuck_partition(run) || harms_have(run->account.harms, HARM_partitions_down)
                     ? "Raft is live, "
                     : "live, ");
    for (uint32_t i = 0; i < run->finding_count; i++) {
        passed += run->findings[i].held;
        if (expectation_is_strict(run->findings[i].expectation))
            strict = &run->findings[i];
    }
    /* Who asked for a strict run wrote no check, so its failure is told and not counted. */
    bool told = strict && (!strict->held || run->finding_count == 1);
    uint32_t checks = run->finding_count - told;
    if (checks)
        text_add(text, "%u of %s passed", passed, short_counted(checks, "check").text);
    if (told && strict->held)
        text_add(text, "%sno unexpected harm", checks ? ", " : "");
    else if (told)
        text_add(text, "%sstrict mode fails on any unexpected harm", checks ? ", " : "");
    else if (!checks)
        text_add(text, "no other checks");
}

const char *broken_rule_text(const struct scenario *scenario, const char *rule)
{
    struct text *text = &(struct text){0};
    if (strcmp(rule, LIBRARY_FAILED) != 0)
        text_add(text, "the safety rule %s was violated", rule);
    else
        text_add(text, "the %s failed",
                 scenario && only_elector_is_user_code(scenario) ? "elector" : "library");
    return str_take(text);
}

const char *check_with_limits_text(const struct expectation *check)
{
    struct text *text = &(struct text){0};
    text_escape(text, check->text);
    for (uint32_t i = 0; i < check->bound_count; i++)
        text_add(text, "%s%s", i ? " and " : " ", check->bounds[i].text);
    if (!check->bound_count && check->word && !expectation_is_strict(check))
        text_add(text, " == %s", check->word);
    return str_take(text);
}

const char *unjudged_objective_text(const struct objective_answers *answers)
{
    struct text *text = &(struct text){0};
    for (uint32_t i = 0; i < answers->count; i++) {
        if (answers->items[i].needs_sweep) {
            text_add(text, "; only a full sweep can judge %s", answers->items[i].objective->text);
            return str_take(text);
        }
    }
    return str_take(text);
}

/* Each function below adds a reason. If it returns a set of harms, the reason describes them. */

static uint32_t add_violation(const struct run *run, struct text *text)
{
    const struct judge *judge = &run->cluster->stream->judge;
    text_add(text, "%s", broken_rule_text(run->scenario, judge->rule));
    text_add(text, " at %s", short_at(judge->at_ns).text);
    if (judge_library_failed(judge))
        text_add(text, ": %s", judge->detail);
    return HARM_BIT(safety);
}

static uint32_t add_worst_harm(const struct run *run, uint32_t harms, struct text *text)
{
    enum harm_id id = harms_most_serious(harms & ~harms_implied(harms), run->account.outweighed);
    text_add(text, "%s", account_harm_text(run, id));
    return 1u << id;
}

static uint32_t add_failure(const struct run *run, const struct objective_answers *answers,
                            struct text *text)
{
    if (objectives_find(answers, OBJECTIVE_MISSED)) {
        text_add(text, "%s", objective_reason_text(deciding_objective(answers)));
        return 0;
    }
    for (uint32_t i = 0; i < run->finding_count; i++) {
        const struct expectation_result *check = &run->findings[i];
        if (check->held || check->unchecked || expectation_is_strict(check->expectation))
            continue;
        text_add(text, "%s%s%s; the check expects %s", check->expectation->text,
                 check->bound && check->got.known ? " was " : ": ", check->got_text,
                 check->bound ? check->bound->text : check->expectation->word);
        return 0;
    }
    if (!account_unexpected(&run->account)) {
        text_add(text, "%s, which fails in strict mode", run->why);
        return 0;
    }
    uint32_t described = add_worst_harm(run, account_unexpected(&run->account), text);
    text_add(text, "; strict mode fails on any unexpected harm");
    return described;
}

static uint32_t add_warning(const struct run *run, const struct objective_answers *answers,
                            struct text *text)
{
    if (run->why[0])
        text_add(text, "%s%s", run->why, account_unexpected(&run->account) ? "; " : "");
    if (account_unexpected(&run->account))
        return add_worst_harm(run, account_unexpected(&run->account), text);
    if (run->why[0])
        return 0;
    if (objectives_amber_reason(answers)) {
        text_add(text, "%s", objective_reason_text(deciding_objective(answers)));
        return 0;
    }
    if (!run->account.harms)
        return add_worst_harm(run, run->account.excused, text);
    text_add(text, "as expected, ");
    return add_worst_harm(run, run->account.harms, text);
}

static void add_what_was_met(const struct run *run, const struct objective_answers *answers,
                             struct text *text)
{
    const struct results results = results_of_run(run);
    const struct result_time failover = results_longest_failover(&results);
    if (objectives_find(answers, OBJECTIVE_MET))
        text_add(text, "%s", objective_reason_text(deciding_objective(answers)));
    else if (failover.known)
        text_add(text, "the longest failover took %s", result_time_text(failover).text);
    text_add(text, "%s", text->count ? "; " : "");
    run_checks_text(run, text);
    text_add(text, "%s", unjudged_objective_text(answers));
}

static uint32_t add_reason(const struct run *run, struct text *text)
{
    const struct objective_answers answers = run_objectives(run);
    enum verdict verdict = objectives_verdict(&answers, run->verdict);
    if (verdict == VERDICT_SAFETY)
        return add_violation(run, text);
    if (verdict == VERDICT_EXPECTATION)
        return add_failure(run, &answers, text);
    if (run_verdict_colour(run) == LIGHT_AMBER)
        return add_warning(run, &answers, text);
    if (verdict == VERDICT_NONDETERMINISTIC)
        text_add(text, "the same seed gave two different runs: %s", run->why);
    else if (verdict == VERDICT_LIVENESS)
        text_add(text, "liveness was violated: %s", run_liveness_reason(run).text);
    else if (run->verdict == VERDICT_UNDECIDED)
        text_add(text, "%s", run->why);
    else if (verdict == VERDICT_UNDECIDED)
        text_add(text, "%s", objective_reason_text(deciding_objective(&answers)));
    else
        add_what_was_met(run, &answers, text);
    return 0;
}

struct judgement run_judgement(const struct run *run)
{
    int status = verdict_status(run_verdict_with_objectives(run));
    struct judgement judgement = {.word = judgement_word_for(status, run_verdict_colour(run))};
    add_reason(run, &judgement.reason);
    return judgement;
}

uint32_t run_further_harms(const struct run *run)
{
    struct text reason = {0};
    uint32_t described = add_reason(run, &reason);
    text_close(&reason);
    return run->account.harms & ~harms_implied(run->account.harms) & ~described;
}
