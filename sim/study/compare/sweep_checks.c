#include "sim/study/compare/sweep_checks.h"

#include <stdio.h>

#include "sim/show/objectives.h"
#include "sim/study/batch/checks.h"
#include "sim/study/sweep/sweep.h"

static struct first_miss describe_missed_limit(const char *kind, const struct expectation *check,
                                               const struct bound *bound, const char *value)
{
    struct first_miss missed;
    snprintf(missed.name, sizeof missed.name, "the %s %s %s", kind, check->text, bound->text);
    snprintf(missed.value, sizeof missed.value, "%s", value);
    return missed;
}

bool is_failed_check(const struct sweep *sweep, const struct expectation_result *one)
{
    const struct expectations *checks = &sweep->scenario->sweep_expect;
    bool happened = sweep->answers[one->expectation - checks->items].samples > 0;
    return happened && !one->held && !one->in_doubt && one->bound && check_side(one) == CHECK_WORSE;
}

const struct expectation_result *first_failed_check(const struct sweep *sweep)
{
    for (uint32_t i = 0; i < sweep->finding_count; i++)
        if (is_failed_check(sweep, &sweep->findings[i]))
            return &sweep->findings[i];
    return NULL;
}

struct first_miss describe_first_failed_check(const struct sweep *sweep)
{
    const struct expectation_result *one = first_failed_check(sweep);
    return one ? describe_missed_limit("check", one->expectation, one->bound, one->got_text)
               : (struct first_miss){.name = ""};
}

struct first_miss describe_first_missed_objective(const struct objective_answers *answers)
{
    const struct objective_answer *answer = objectives_find(answers, OBJECTIVE_MISSED);
    return answer ? describe_missed_limit("objective", answer->objective, answer->limit,
                                          objective_brief_text(answer))
                  : (struct first_miss){.name = ""};
}
