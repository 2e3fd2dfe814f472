#include "sim/study/suite/cases.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/sorted.h"
#include "sim/study/baseline/baseline.h"

/* Returns the name of a test case's outcome, such as "passed" or "safety broken". */
const char *suite_kind_name(enum suite_kind kind)
{
#define X(id, name, grade) name,
    static const char *const names[] = {SUITE_KINDS(X)};
#undef X
    return names[kind];
}

enum grade suite_kind_grade(enum suite_kind kind)
{
#define X(id, name, grade) GRADE_##grade,
    static const enum grade grades[] = {SUITE_KINDS(X)};
#undef X
    return grades[kind];
}

/* Converts a run's verdict to the outcome of a test case. */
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

struct suite_case *suite_case_of(const struct suite *suite, uint64_t job)
{
    /* Find the last test case whose first_job is at most `job`. This skips invalid scenarios, which
     * have no jobs and share their first_job with the next test case. */
    return &suite->cases[COUNT_UP_TO(suite->cases, suite->count, first_job, job) - 1];
}

const char *suite_plain_name(const struct suite_case *one)
{
    return one->refusal || one->swarm ? one->scenario.file : one->scenario.name;
}

const char *suite_name(const struct suite_case *one)
{
    return one->qualified ? one->qualified : suite_plain_name(one);
}

uint64_t suite_first_baseline_job(const struct suite_case *one)
{
    return one->first_job + 1 + one->seeds;
}

uint64_t suite_seed_of(const struct suite_case *one, uint64_t job)
{
    if (job >= suite_first_baseline_job(one)) {
        uint64_t seed = one->baseline->baseline.first + (job - suite_first_baseline_job(one));
        return seed < one->first_shared ? seed : seed + one->shared;
    }
    if (one->swarm)
        return one->scenario.sweep_first + max_u64(job - one->first_job, 1) - 1;
    uint64_t first = one->scenario.seeds_given ? one->scenario.sweep_first : 1;
    return job == one->first_job ? one->scenario.seed : first + (job - one->first_job - 1);
}

bool suite_job_counts_for_baseline(const struct suite_case *one, uint64_t job)
{
    return job != one->first_job && suite_seed_of(one, job) - one->first_shared < one->shared;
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

struct suite_failure *suite_find_or_add_failure(struct suite_case *one, enum suite_kind kind,
                                                const char *key)
{
    for (uint32_t i = 0; i < one->failure_count; i++)
        if (one->failures[i].source == SUITE_OF_RUNS && one->failures[i].kind == kind &&
            strcmp(one->failures[i].key, key) == 0)
            return &one->failures[i];
    return suite_add_failure(one, kind, SUITE_OF_RUNS, key);
}

struct suite_accepted *suite_add_acceptance(struct suite *suite, const char *argument)
{
    suite->acceptances = make_room(suite->acceptances, &suite->acceptance_room,
                                   suite->acceptance_count + 1, sizeof *suite->acceptances);
    suite->acceptances[suite->acceptance_count] = (struct suite_accepted){argument, 0, UINT64_MAX};
    return &suite->acceptances[suite->acceptance_count++];
}

void suite_set_harm(struct suite_case *one, enum harm_id id, const char *words, uint64_t seed)
{
    must(id < HARM_COUNT);
    free(one->harm[id].words);
    one->harm[id] = (struct suite_harm){copy_text(words), seed};
    one->harms |= 1U << id;
}

/* Counts the test cases with this outcome. */
uint32_t suite_count(const struct suite *suite, enum suite_kind kind)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < suite->count; i++)
        count += suite->cases[i].kind == kind;
    return count;
}

uint32_t suite_count_harm(const struct suite *suite, enum harm_id id)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < suite->count; i++)
        count += harms_have(suite->cases[i].unexpected, id);
    return count;
}

uint32_t suite_count_passed(const struct suite *suite)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < suite->count; i++)
        count += suite_kind_passes(suite->cases[i].kind);
    return count;
}

uint32_t suite_count_failed(const struct suite *suite)
{
    return suite->count - suite_count_passed(suite) - suite_count(suite, SUITE_SKIPPED) -
           suite_count(suite, SUITE_NOT_RUN);
}

bool suite_case_lost_data(const struct suite_case *one)
{
    for (uint32_t i = 0; i < one->failure_count; i++)
        if (one->failures[i].loses)
            return true;
    return false;
}

bool suite_case_is_partly_checked(const struct suite_case *one)
{
    return !one->refusal &&
           (one->unchecked[TIMED_LIVENESS].why ||
            (one->unchecked[TIMED_RECOVERY].why && one->scenario.nodes[1].backend.build));
}

bool suite_case_has_gain_to_keep(const struct suite_case *one)
{
    return one->kind == SUITE_PASSED && one->save_command;
}

/* Returns a sort key that is lowest for data loss, then follows the outcome, then the harms. */
static uint32_t severity_rank(const struct suite_case *one)
{
    uint32_t kind = suite_case_lost_data(one) ? 0 : 1U + one->kind;
    return kind * (HARM_COUNT + 1U) +
           harms_first_in_table(one->unexpected ? one->unexpected : one->harms);
}

void suite_sort(struct suite *suite)
{
    suite->sorted = allocate(suite->count + 1U, sizeof *suite->sorted);
    uint32_t count = 0;
    for (uint32_t rank = 0; count < suite->count; rank++)
        for (uint32_t i = 0; i < suite->count; i++)
            if (severity_rank(&suite->cases[i]) == rank)
                suite->sorted[count++] = &suite->cases[i];
}
