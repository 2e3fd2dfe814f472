#include "sim/study/suite/cases.h"

#include <string.h>

#include "sim/base/sorted.h"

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

uint64_t suite_first_seed(const struct suite_case *one)
{
    return one->swarm || one->scenario.seeds_given ? one->scenario.sweep_first : 1;
}

uint64_t suite_seed_of(const struct suite_case *one, uint64_t job)
{
    if (job >= suite_first_baseline_job(one)) {
        uint64_t seed = one->baseline.baseline.first + (job - suite_first_baseline_job(one));
        return seed < one->first_shared ? seed : seed + one->shared;
    }
    if (job == one->first_job)
        return one->swarm ? suite_first_seed(one) : one->scenario.seed;
    return suite_first_seed(one) + (job - one->first_job - 1);
}

bool suite_job_counts_for_baseline(const struct suite_case *one, uint64_t job)
{
    return job != one->first_job && suite_seed_of(one, job) - one->first_shared < one->shared;
}

const char *suite_keep(struct suite_case *one, const char *text)
{
    if (!text)
        return NULL;
    paths_add(&one->kept, text);
    return one->kept.items[one->kept.count - 1];
}

struct suite_failure *suite_add_failure(struct suite_case *one, struct suite_failure failure)
{
    const char **texts[] = {&failure.key, &failure.reason, &failure.detail, &failure.cause_name};
    for (size_t i = 0; i < countof(texts); i++)
        *texts[i] = suite_keep(one, *texts[i]);
    one->failures =
        make_room(one->failures, &one->failure_room, one->failure_count + 1, sizeof failure);
    one->failures[one->failure_count] = failure;
    return &one->failures[one->failure_count++];
}

struct suite_failure *suite_failed_runs(struct suite_case *one, enum suite_kind kind,
                                        const char *key, enum failure_cause cause,
                                        const char *cause_name)
{
    for (uint32_t i = 0; i < one->failure_count; i++) {
        struct suite_failure *at = &one->failures[i];
        if (at->source == SUITE_OF_RUNS && at->kind == kind && strcmp(at->key, key) == 0 &&
            (cause == FAILED_UNGROUPED ||
             (at->cause == cause && strcmp(at->cause_name, cause_name) == 0)))
            return at;
    }
    return suite_add_failure(one, (struct suite_failure){kind, SUITE_OF_RUNS, key, .detail = "",
                                                         .seed = UINT64_MAX, .cause = cause,
                                                         .cause_name = cause_name});
}

struct suite_accepted *suite_acceptance(struct suite *suite, const char *argument)
{
    for (size_t i = 0; i < suite->acceptance_count; i++)
        if (strcmp(suite->acceptances[i].argument, argument) == 0)
            return &suite->acceptances[i];
    suite->acceptances = make_room(suite->acceptances, &suite->acceptance_room,
                                   suite->acceptance_count + 1, sizeof *suite->acceptances);
    suite->acceptances[suite->acceptance_count] = (struct suite_accepted){argument, 0, UINT64_MAX};
    return &suite->acceptances[suite->acceptance_count++];
}

void suite_set_harm(struct suite_case *one, enum harm_id id, const char *words, uint64_t seed)
{
    must(id < HARM_COUNT);
    one->harm[id] = (struct suite_harm){suite_keep(one, words), seed};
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
    return one->kind == SUITE_PASSED && one->has_gain;
}
