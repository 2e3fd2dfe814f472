/* What a worker does: one run of a scenario, and the words for it when it failed. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/stopwatch.h"
#include "sim/observe/judge/evidence.h"
#include "sim/show/run_judgement.h"
#include "sim/show/tally.h"
#include "sim/study/baseline/baseline.h"
#include "sim/study/suite/parts.h"
#include "sim/study/suite/swarm.h"

/* The failures that this worker has put into words: of runs that fail alike, the lowest seed. */
struct worded {
    const struct suite_case *one;
    enum suite_kind kind;
    const char *key;
    uint64_t seed;
};

struct worker_state {
    struct run *run;
    struct evidence *evidence;
    struct run *worlds[SIDES_MAX]; /* for baselines */
    struct worded *worded;
    size_t worded_count, worded_room;
};

void *suite_worker_open(void *context)
{
    (void)context;
    struct worker_state *state = allocate(1, sizeof *state);
    state->run = run_new();
    state->evidence = evidence_new();
    return state;
}

static enum suite_kind kind_of(const struct run *run)
{
    struct run_failure failure = run_failure(run);
    return failure.library             ? SUITE_LIBRARY
           : failure.harm < HARM_COUNT ? SUITE_HARM
                                       : suite_kind_of(failure.verdict);
}

/* The line of the file that the key stands in. */
static uint32_t line_of(const struct run *run)
{
    if (run->verdict == VERDICT_EXPECTATION)
        return run_first_missed(run)->place.line;
    if (run->verdict != VERDICT_UNDECIDED)
        return 0;
    if (run->end == RUN_MISSED_TARGET)
        return run->scenario->items[run->cluster->missed_item - 1].place.line;
    return run->doubt ? run->doubt->expectation->place.line : 0;
}

/* Returns the lowest seed that this worker has described with the same failure, or UINT64_MAX. */
static uint64_t *lowest_described_seed(struct worker_state *state, const struct suite_case *one,
                                       enum suite_kind kind, const char *key)
{
    for (size_t i = 0; i < state->worded_count; i++) {
        struct worded *before = &state->worded[i];
        if (before->one == one && before->kind == kind && strcmp(before->key, key) == 0)
            return &before->seed;
    }
    state->worded = make_room(state->worded, &state->worded_room, state->worded_count + 1,
                              sizeof *state->worded);
    state->worded[state->worded_count] = (struct worded){one, kind, copy_text(key), UINT64_MAX};
    return &state->worded[state->worded_count++].seed;
}

/* Lines for a person about the run that the report is of. */
static const char *words_for(const struct suite *suite, const struct suite_case *one,
                             const struct report *report, enum suite_kind kind)
{
    struct doc doc = {.columns = COLUMNS_USUAL};
    if (kind == SUITE_CHANGED)
        suite_write_change(suite, report, &doc);
    else
        suite_write_failure(suite, one, report, &doc);
    return str_take(doc_text(&doc));
}

static const char *reason_for(const struct run *run, enum suite_kind kind)
{
    if (kind == SUITE_CHANGED)
        return "the run differs from its saved trace hash";
    return str("%s%s", run_reason_without_objectives(run),
               IF(run_failure(run).loses, ", and data was lost"));
}

/* The own seed runs twice, side by side, and is compared with the accepted run. */
static enum suite_kind try_own(struct worker_state *state, const struct suite_case *one,
                               const struct scenario *scenario, const struct report *report)
{
    struct run_options options = {.subscribe = evidence_open, .context = state->evidence};
    uint64_t accepted;
    run_verify(state->run, scenario, scenario->seed, &options);
    baseline_excuse_run(one->baseline, state->run, scenario->seed);
    enum suite_kind kind = kind_of(state->run);
    bool changed =
        kind == SUITE_PASSED && !one->swarm && golden_compare(report, &accepted) == GOLDEN_DIFFERS;
    return changed ? SUITE_CHANGED : kind;
}

static void pack(struct bytes *result, const struct suite_result *head, const char *key,
                 const char *reason, const char *detail)
{
    struct suite_result fixed = *head;
    fixed.key_size = (uint32_t)strlen(key) + 1;
    fixed.reason_size = (uint32_t)strlen(reason) + 1;
    fixed.detail_size = detail ? (uint32_t)strlen(detail) + 1 : 0;
    bytes_add(result, &fixed, sizeof fixed);
    bytes_add(result, key, fixed.key_size);
    bytes_add(result, reason, fixed.reason_size);
    if (detail)
        bytes_add(result, detail, fixed.detail_size);
}

/* They point to constants and to the scenario, which a forked worker shares with its parent. */
static void pack_results(struct run *run, struct bytes *result)
{
    struct results results = results_of_run(run);
    bytes_add(result, &results, sizeof results);
    struct objective_answers answers = run_objectives(run);
    bytes_add(result, &answers, sizeof answers);
}

static uint32_t restated_harms(const struct run *run, uint32_t harms)
{
    uint32_t restated = 0;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (harms_have(harms, id) && run_verdict_has_figure_of(run, id))
            restated |= 1U << id;
    return restated;
}

static void pack_harms(const struct run *run, uint32_t harms, struct bytes *result)
{
    for (; harms; harms &= harms - 1) {
        const char *words = account_harm_text(run, harms_first_in_table(harms));
        bytes_add(result, words, strlen(words) + 1);
    }
}

/* A seed of the baseline: only its values count, and they are judged when all are in. */
static void work_baseline(struct worker_state *state, const struct suite_case *one, uint64_t number,
                          struct bytes *result)
{
    struct suite_result head = {.kind = SUITE_PASSED};
    struct bytes values = {0};
    uint64_t began_ns = wall_ns();
    runs_work(one->baseline->runs, state->worlds, number, NULL, &values);
    head.work_ns = wall_ns() - began_ns;
    pack(result, &head, "", "", NULL);
    bytes_add(result, values.data, values.size);
    free(values.data);
}

static void note_accepted(const struct run *run, struct suite_result *head)
{
    const struct stream *stream = run->cluster->stream;
    for (uint32_t i = 0; i < stream->accepted_count && i < SUITE_ACCEPTED_MAX; i++)
        head->accepted[i] = stream->accepted[i].rule;
}

/* A refused membership change stays unfinished, and brings no new members or leader. It explains
 * nothing else. */
static struct suite_refusals refusals_of(const struct run *run, enum suite_kind kind)
{
    bool other = (kind != SUITE_PASSED && run->verdict != VERDICT_EXPECTATION) || run->doubt ||
                 (kind != SUITE_PASSED && !run->cluster->changes_refused) ||
                 account_unexpected(&run->account) & ~HARM_BIT(step_unfinished);
    for (uint32_t i = 0; i < run->finding_count; i++) {
        const struct expectation_result *check = &run->findings[i];
        const char *name = check->expectation->text;
        bool counts_effect =
            starts_with(name, "leaders.count") || starts_with(name, "members.changed");
        if (!check->held && !expectation_is_strict(check->expectation))
            other |= !counts_effect || check->bound->op != BOUND_GE;
    }
    return (struct suite_refusals){run->cluster->changes_refused, run->cluster->changes_accepted,
                                   other};
}

/* A seed of the sweep runs again when it failed, for the records that show why. If only its
 * liveness could not be judged, the sweep as a whole decides. */
static void work_seed(const struct suite *suite, struct worker_state *state,
                      const struct scenario *scenario, uint64_t job, struct bytes *result)
{
    struct run *run = state->run;
    const struct suite_case *one = suite_case_of(suite, job);
    struct run_options options = {.subscribe = evidence_open, .context = state->evidence};
    struct report report = suite_report(suite, run, state->evidence);
    struct suite_result head = {.own = job == one->first_job};
    uint64_t began_ns = wall_ns();
    const char *reason = "", *detail = NULL;
    uint64_t seed = suite_seed_of(one, job);
    if (suite_job_counts_for_baseline(one, job))
        options.yardstick = one->baseline->runs->yardstick;
    if (head.own) {
        head.kind = try_own(state, one, scenario, &report);
        head.harms = one->swarm ? 0 : run->account.harms & ~harms_implied(run->account.harms);
        head.stated = run->verdict == VERDICT_PASS ? 0 : run_judgement(run).subject.harms;
        head.restated = restated_harms(run, head.harms);
        head.silence = silent_node_find(run->silence, run->cluster);
        head.excused = !one->swarm && run->account.excused;
        head.outweighed = run->account.outweighed;
        head.unexpected = head.harms & account_unexpected(&run->account);
    } else {
        run_execute(run, scenario, seed, &(struct run_options){.yardstick = options.yardstick});
        baseline_excuse_run(one->baseline, run, seed);
        head.kind = run->only_unjudged ? SUITE_PASSED : kind_of(run);
    }
    struct run_failure failure = run_failure(run);
    uint64_t *lowest = lowest_described_seed(state, one, head.kind, failure.key);
    if (head.kind != SUITE_PASSED && (head.own || seed < *lowest)) {
        reason = reason_for(run, head.kind);
        if (head.own || run_repeat(run, &options)) {
            *lowest = head.own ? *lowest : seed;
            baseline_excuse_run(one->baseline, run, seed);
        } else {
            head.kind = SUITE_NONDETERMINISTIC;
            failure = run_failure(run);
            reason = reason_for(run, head.kind);
        }
        detail = words_for(suite, one, &report, head.kind);
    }
    head.line = one->swarm ? 0 : line_of(run);
    head.changes = refusals_of(run, head.kind);
    head.loses = failure.loses;
    note_accepted(run, &head);
    size_t head_at = result->size;
    pack(result, &head, failure.key, reason, detail);
    if (head.own)
        pack_results(run, result);
    pack_harms(run, head.harms, result);
    if (suite_job_counts_for_baseline(one, job))
        runs_work(one->baseline->runs, state->worlds, run->seed - one->baseline->runs->first, run,
                  result);
    else if (!head.own && !one->swarm)
        columns_pack(&one->columns, run, result);
    uint64_t work_ns = wall_ns() - began_ns; /* with the runs that a baseline added */
    memcpy(result->data + head_at + offsetof(struct suite_result, work_ns), &work_ns,
           sizeof work_ns);
}

static void pack_failure(struct bytes *result, enum suite_kind kind, const char *reason)
{
    pack(result, &(struct suite_result){.kind = kind}, "", reason, "");
}

/* Most clusters recover soon, and the long calm of their schedule would only cost time. Returns
 * false, without a result, if the full run is needed. A failure that does not repeat is reported
 * here, because the full run might pass. */
static bool work_briefly(const struct suite *suite, struct run *run, uint64_t seed,
                         struct bytes *result)
{
    const struct run_options brief = {.stops_at_duration = true};
    uint64_t began_ns = wall_ns();
    struct scenario scenario;
    struct error error;
    if (!suite_seed_allows_brief_run(suite->settings, seed))
        return false;
    bool done = suite_generate_random_scenario(suite->settings, seed, true, &scenario, &error);
    if (done) {
        run_execute(run, &scenario, seed, &brief);
        struct suite_result head = {.kind = SUITE_PASSED, .work_ns = wall_ns() - began_ns};
        note_accepted(run, &head);
        if (run->verdict == VERDICT_PASS)
            pack(result, &head, "", "", NULL);
        else if (scenario_runs_user_code(&scenario) && !run_repeat(run, &brief))
            pack_failure(result, SUITE_NONDETERMINISTIC,
                         str("schedule %s gave two different runs: %s", str_count(seed), run->why));
        else
            done = false;
    }
    scenario_close(&scenario);
    return done;
}

/* A change by --set may fit some drawn clusters and not others. */
static void work_schedule(const struct suite *suite, struct worker_state *state, uint64_t job,
                          struct bytes *result)
{
    const struct suite_case *one = suite_case_of(suite, job);
    struct scenario scenario;
    struct error error;
    uint64_t seed = suite_seed_of(one, job);
    if (job != one->first_job && work_briefly(suite, state->run, seed, result))
        return;
    if (suite_generate_random_scenario(suite->settings, seed, false, &scenario, &error))
        work_seed(suite, state, &scenario, job, result);
    else
        pack_failure(result, SUITE_REFUSED, error.text);
    scenario_close(&scenario);
}

void suite_work(const struct suite *suite, void *worker, uint64_t job, struct bytes *result)
{
    const struct suite_case *one = suite_case_of(suite, job);
    if (one->over) /* the case has ended early, and this worker began after that */
        bytes_add(result, "", 1);
    else if (job >= suite_first_baseline_job(one))
        work_baseline(worker, one, suite_seed_of(one, job) - one->baseline->runs->first, result);
    else if (one->swarm)
        work_schedule(suite, worker, job, result);
    else
        work_seed(suite, worker, &one->scenario, job, result);
}
