/* Turns missed or undecided objectives into failures of a test case, and prints the table of
 * objectives. */
#include <inttypes.h>

#include "sim/show/objectives.h"
#include "sim/study/needless/needless.h"
#include "sim/study/suite/parts.h"
#include "sim/study/suite/words.h"

static void add_objective_failure(const struct suite *suite, struct suite_case *one,
                                  const struct objective_answer *answer)
{
    const struct expectation *objective = answer->objective;
    bool missed = answer->state == OBJECTIVE_MISSED;
    struct doc doc = {.columns = COLUMNS_USUAL};
    struct suite_failure *failure =
        suite_add_failure(one, missed ? SUITE_OBJECTIVE : SUITE_UNDECIDED,
                          one->seeds ? SUITE_OF_SWEEP : SUITE_OF_RUNS, objective->text);
    if (objective->place.line)
        doc_print(&doc, "    %s  $.objectives\n", suite_place(&one->scenario, &objective->place));
    if (!one->seeds || (missed && answer->has_seed)) {
        failure->seed = one->seeds ? answer->seed : one->scenario.seed;
        suite_command_line(one->seeds ? "worst" : "again",
                           suite_seed_command(suite, one, failure->seed), &doc);
    }
    if (one->seeds) {
        uint64_t first = suite_seed_of(one, one->first_job + 1);
        const char *seeds = IF(one->added_seeds, "--seeds %" PRIu64 "..%" PRIu64, first,
                               first + one->objectives.runs - 1);
        suite_command_line("again", JOIN(" ", suite_command(suite, one, "sweep"), seeds), &doc);
    }
    failure->reason = copy_text(objective_reason_text(answer));
    failure->subject = subject_of_objective(NULL, answer);
    failure->runs_needed = answer->runs_needed;
    if (answer->runs_needed)
        failure->needs = copy_text(answer->reason);
    failure->line = objective->place.line;
    failure->detail = doc_take(&doc);
}

void suite_objectives_finish(const struct suite *suite, struct suite_case *one, uint32_t workers)
{
    if (one->seeds && !suite->runs && objectives_need_seeds(&one->objectives))
        suite_add_seeds_for_objectives(suite, one, workers);
    if (one->seeds && one->objectives.count)
        needless_evaluate_objective(&one->objectives, &one->scenario, workers);
    const struct objective_answer *answer = first_unmet_objective(&one->objectives);
    if (answer)
        add_objective_failure(suite, one, answer);
}

void suite_objectives_table(const struct suite *suite, struct doc *doc)
{
    enum { ROWS_MAX = 600 };
    struct objective_rows rows = {0};
    for (uint32_t i = 0; i < suite->count && rows.count < ROWS_MAX; i++) {
        const struct suite_case *one = suite->sorted[i];
        objective_rows_add(&rows, &one->objectives, suite_name(one));
    }
    objective_rows_print(&rows, doc);
}
