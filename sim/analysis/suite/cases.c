#include "sim/analysis/suite/cases.h"

#include "sim/analysis/baseline/baseline.h"

const char *suite_kind_name(enum suite_kind kind)
{
#define X(id, name, status, junit) name,
    static const char *const names[] = {SUITE_KINDS(X)};
#undef X
    return names[kind];
}

int suite_kind_status(enum suite_kind kind)
{
#define X(id, name, status, junit) status,
    static const int statuses[] = {SUITE_KINDS(X)};
#undef X
    return statuses[kind];
}

enum suite_kind suite_kind_of(enum verdict verdict)
{
    static const enum suite_kind kinds[VERDICT_COUNT] = {
        [VERDICT_NONDETERMINISTIC] = SUITE_NONDETERMINISTIC,
        [VERDICT_SAFETY] = SUITE_SAFETY,
        [VERDICT_LIVENESS] = SUITE_LIVENESS,
        [VERDICT_EXPECTATION] = SUITE_EXPECTATION,
        [VERDICT_UNDECIDED] = SUITE_UNDECIDED,
        [VERDICT_PASS] = SUITE_PASSED,
    };
    return kinds[verdict];
}

/* Cases without jobs (refused) begin where the next one does. */
uint32_t suite_case_of(const struct suite *suite, uint64_t job)
{
    uint32_t low = 0, high = suite->count;
    while (high - low > 1) {
        uint32_t middle = low + (high - low) / 2;
        if (suite->cases[middle].first_job <= job)
            low = middle;
        else
            high = middle;
    }
    return low;
}

uint64_t suite_baseline_job(const struct suite_case *one)
{
    return one->first_job + 1 + one->seeds;
}

uint64_t suite_seed_of(const struct suite_case *one, uint64_t job)
{
    if (job >= suite_baseline_job(one))
        return one->baseline->baseline.first + (job - suite_baseline_job(one));
    uint64_t first = one->scenario.seeds_given ? one->scenario.sweep_first : 1;
    return job == one->first_job ? one->scenario.seed : first + (job - one->first_job - 1);
}

struct suite_failure *suite_add_failure(struct suite_case *one, enum suite_kind kind,
                                        enum suite_source source, const char *key)
{
    one->failures =
        make_room(one->failures, &one->failure_room, one->failure_count + 1, sizeof *one->failures);
    struct suite_failure *failure = &one->failures[one->failure_count++];
    *failure = (struct suite_failure){
        .kind = kind, .source = source, .key = copy_text(key), .seed = UINT64_MAX};
    return failure;
}

uint32_t suite_count(const struct suite *suite, enum suite_kind kind)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < suite->count; i++)
        count += suite->cases[i].kind == kind;
    return count;
}

uint32_t suite_failed(const struct suite *suite)
{
    return suite->count - suite_count(suite, SUITE_PASSED) - suite_count(suite, SUITE_SKIPPED) -
           suite_count(suite, SUITE_NOT_RUN);
}

bool suite_loses(const struct suite_case *one)
{
    for (uint32_t i = 0; i < one->failure_count; i++)
        if (one->failures[i].loses)
            return true;
    return false;
}

enum suite_kind suite_gravest(const struct suite *suite)
{
    for (enum suite_kind kind = 0; kind < SUITE_PASSED; kind++)
        if (suite_count(suite, kind) > 0)
            return kind;
    return SUITE_PASSED;
}
