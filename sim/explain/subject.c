#include "sim/explain/subject.h"

#include "sim/observe/run/account.h"
#include "sim/show/run_judgement.h"
#include "sim/study/batch/checks.h"

/* Returns true if the value misses a limit on its bad side, so that a fix could bring it closer. */
static bool is_miss_to_fix(const struct expectation_result *result)
{
    if (!result->bound || result->held || result->unchecked || result->bound->op == BOUND_NE ||
        result->bound->op == BOUND_NULL)
        return false;
    return result->got.known ? check_side(result) != CHECK_BETTER
                             : check_side(result) == CHECK_WORSE;
}

static bool is_objective_to_fix(const struct objective_answer *answer)
{
    return is_miss_to_fix(&(struct expectation_result){answer->objective, answer->limit,
                                                       answer->value, .held = !answer->beyond,
                                                       .unended = !answer->value.known});
}

/* Returns the first miss that a fix could reduce, in the order in which a verdict looks at them. */
static struct subject first_missed_limit(const struct run *run)
{
    const struct objective_answers answers = run_objectives(run);
    const struct objective_answer *unproven = NULL;
    for (const struct objective_answer *one = answers.items; one < answers.items + answers.count;
         one++) {
        if (!is_objective_to_fix(one))
            continue;
        if (one->state == OBJECTIVE_MISSED)
            return subject_of_objective(run, one);
        unproven = unproven ? unproven : one;
    }
    for (uint32_t i = 0; i < run->finding_count; i++)
        if (is_miss_to_fix(&run->findings[i]))
            return subject_of_check(run, &run->findings[i]);
    return unproven ? subject_of_objective(run, unproven) : (struct subject){0};
}

struct subject subject_to_explain(const struct run *run)
{
    const struct account *account = &run->account;
    if (run->cluster->stream->judge.broken)
        return subject_of_broken_rule(run);
    if (harms_have(account->harms, HARM_data_lost))
        return subject_of_harm(run, HARM_data_lost);
    const struct subject missed = first_missed_limit(run), deciding = run_judgement(run).subject;
    if (missed.kind != SUBJECT_NONE)
        return missed;
    if (!deciding.check)
        return deciding;
    return account->harms ? subject_of_harm(run, account_most_serious(account))
                          : (struct subject){0};
}

struct subject subject_of_text(const struct explain *explain)
{
    return explain->pictured ? *explain->pictured : subject_to_explain(explain->run);
}
