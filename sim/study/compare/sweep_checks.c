#include "sim/study/compare/sweep_checks.h"

#include <stdio.h>
#include <stdlib.h>

#include "sim/study/batch/checks.h"
#include "sim/study/sweep/sweep.h"

/* Returns true if the scenario has checks in sweep.expect. */
bool sweep_checks_exist(const struct scenario *scenario)
{
    return scenario->sweep_expect.count > 0;
}

static struct missed_limit describe_missed_limit(const char *kind, const struct expectation *check,
                                                 const struct bound *bound, const char *value)
{
    struct missed_limit missed;
    snprintf(missed.name, sizeof missed.name, "the %s %s %s", kind, check->text, bound->text);
    snprintf(missed.value, sizeof missed.value, "%s", value);
    return missed;
}

/* Describes the first check of sweep.expect whose value is clearly worse
 * than its limit. The name is empty if there is none. */
static struct missed_limit first_failed_check(const struct sweep *sweep)
{
    struct missed_limit missed = {.name = ""};
    const struct expectations *checks = &sweep->scenario->sweep_expect;
    struct expectation_result *findings =
        allocate(checks->count * countof(checks->items->bounds), sizeof *findings);
    for (uint32_t i = sweep_findings(sweep, findings); i-- > 0;) {
        const struct expectation_result *one = &findings[i];
        bool happened = sweep->answers[one->expectation - checks->items].samples > 0;
        if (happened && !one->held && !one->in_doubt && one->bound &&
            check_side(one) == CHECK_WORSE)
            missed = describe_missed_limit("check", one->expectation, one->bound, one->got_text);
    }
    free(findings);
    return missed;
}

void sweep_checks_execute(struct runs *runs, uint32_t jobs, struct missed_limit *missed)
{
    must(runs->with_results);
    runs_execute(runs, jobs, "seeds");
    for (uint32_t i = 0; i < runs->side_count; i++)
        if (sweep_checks_exist(runs->sides[i].plan))
            missed[i] = first_failed_check(&runs->sides[i].sweep);
}

struct missed_limit describe_first_missed_objective(const struct objective_answers *answers)
{
    const struct objective_answer *answer = objectives_find(answers, OBJECTIVE_MISSED);
    return answer ? describe_missed_limit("objective", answer->objective, answer->limit,
                                          answer->value_text)
                  : (struct missed_limit){.name = ""};
}
