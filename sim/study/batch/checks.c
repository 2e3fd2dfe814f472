#include "sim/study/batch/checks.h"

#include <string.h>

#include "sim/observe/run/expectation.h"

enum check_side check_side(const struct expectation_result *failed)
{
    const struct bound *bound = failed->bound;
    struct metric_ref ref;
    const char *statistic = NULL;
    if (!bound) {
        if (strcmp(failed->expectation->word, "holds") == 0)
            return CHECK_WORSE;
        return strcmp(failed->got_text, "holds") == 0 ? CHECK_BETTER : CHECK_NEUTRAL;
    }
    if (!expectation_resolve(failed->expectation, &ref, &statistic))
        return CHECK_NEUTRAL;
    if (!failed->got.known) {
        if (failed->unended || ref.startup)
            return CHECK_WORSE;
        return metric_is_of_failovers(&ref) ? CHECK_BETTER : CHECK_NEUTRAL;
    }
    double got = failed->got.number;
    if (ref.metric->worse == WORSE_NEITHER || (bound->op == BOUND_NE && got != 0))
        return CHECK_NEUTRAL;
    bool too_high = bound->op == BOUND_NULL || bound->op == BOUND_LT || got > bound->number;
    return too_high == (ref.metric->worse == WORSE_HIGHER) ? CHECK_WORSE : CHECK_BETTER;
}

bool same_expectation(const struct expectation *one, const struct expectation *other)
{
    bool same = strcmp(one->text, other->text) == 0 && one->bound_count == other->bound_count &&
                strcmp(one->word ? one->word : "", other->word ? other->word : "") == 0;
    for (uint32_t i = 0; same && i < one->bound_count; i++)
        same = one->bounds[i].op == other->bounds[i].op &&
               one->bounds[i].number == other->bounds[i].number;
    return same;
}
