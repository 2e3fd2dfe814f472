/* Runs one fault on the idle cluster for each figure. Times are multiples of the longest election
 * timeout, so that the figures of slow and fast timers mean the same. */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/interrupt.h"
#include "sim/base/quantity.h"
#include "sim/observe/judge/stall.h"
#include "sim/scenario/behaviour.h"
#include "sim/scenario/key_roles.h"
#include "sim/study/batch/batch.h"
#include "sim/study/needless/quiet.h"
#include "sim/study/stability/stability.h"

/* With 400 crashes, a fall of ten points is significant from any share. */
enum { PAUSE_SEEDS = 30, CUT_SEEDS = 12, CRASH_SEEDS = 400, CRASHES_PER_JOB = 50 };
enum { START_TIMEOUTS = 4, PAUSE_TIMEOUTS = 2, CUT_TIMEOUTS = 10, AFTER_TIMEOUTS = 2 };

/* On a faster network, votes are hardly ever split, however narrow the range of timeouts is. */
#define LEAST_ROUND_TRIP_NS (20 * NS_PER_MS)

/* Reads the scenario's cluster alone, with this timeline. The caller closes `idle` either way. */
static bool read_idle(struct scenario *idle, const struct scenario *cluster, const char *timeline,
                      uint64_t length_ns)
{
    struct strs changes =
        changes_removing_keys(cluster, KEY_LABEL | KEY_REFERENCE | KEY_SEED | KEY_EXCUSE);
    strs_add(&changes, "clients=[]");
    strs_add(&changes, "chaos=[]");
    strs_add(&changes, str("timeline=[%s]", timeline));
    const struct quiet_plan plan = {distribution_high(&cluster->startup) + length_ns,
                                    .changes = {(uint32_t)changes.count, changes.items}};
    return crash_free_scenario_read(cluster, &plan, idle);
}

bool scenario_runs_user_raft(const struct scenario *scenario)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (scenario->nodes[id].backend.build)
            return true;
    return false;
}

bool stability_may_differ(const struct scenario *a, const struct scenario *b)
{
    struct scenario idle[2] = {0};
    bool same = a->digest == b->digest ||
                (read_idle(&idle[0], a, "", NS_PER_S) && read_idle(&idle[1], b, "", NS_PER_S) &&
                 idle[0].digest == idle[1].digest);
    scenario_close(&idle[0]);
    scenario_close(&idle[1]);
    return !same;
}

static bool read_probe(struct scenario *probe, const struct scenario *cluster,
                       enum stability_figure figure)
{
    static const char *const faults[] = {
        "\"do\": \"pause\", \"node\": \"leader\"",
        "\"do\": \"cut\", \"from\": \"leader\", \"to\": \"follower\", \"both\": true",
        "\"do\": \"crash\", \"node\": \"leader\""};
    const struct raft_set *voters = &cluster->members.voters;
    uint64_t timeout_ns = longest_timeout_ns(cluster),
             trip_ns = quorum_trip_ns(cluster, voters, raft_set_next(voters, 0)),
             fault_ns = timeout_ns * (figure == STABILITY_PAUSE ? PAUSE_TIMEOUTS : CUT_TIMEOUTS),
             length_ns = fault_ns + timeout_ns * (START_TIMEOUTS + AFTER_TIMEOUTS);
    const char *when = "\"when\": {\"record\": \"serving\"}";
    const char *fault =
        str("{%s, \"after\": {\"uniform\": [\"%s\", \"%s\"]}, "
            "\"wait_for_leader\": true, %s, \"for\": \"%s\"}",
            when, duration_write(timeout_ns / 2).text, duration_write(timeout_ns).text,
            faults[figure], duration_write(fault_ns).text);
    if (figure == STABILITY_FIRST_TERM && trip_ns < LEAST_ROUND_TRIP_NS)
        fault = str("%s, {%s, \"do\": \"delay\", \"add\": \"%s\", \"for\": \"%s\"}", fault, when,
                    duration_write((LEAST_ROUND_TRIP_NS - trip_ns) / 2).text,
                    duration_write(length_ns).text);
    bool read = read_idle(probe, cluster, fault, length_ns);
    probe->until_failover = figure == STABILITY_FIRST_TERM;
    /* If the user's code missed its ticks, its own check of the quorum would not see the pause. */
    for (uint32_t id = 1; read && id <= probe->node_count; id++)
        probe->nodes[id].burst |= probe->nodes[id].backend.build != 0;
    return read;
}

/* ---- the runs ---- */

struct probe_result {
    uint64_t runs; /* in which the fault began */
    double sum, leaders;
    bool failed;
    uint64_t seed; /* these three describe the run that failed */
    enum verdict verdict;
    char why[200];
};

/* Returns how many terms the fault caused, or NaN if it found no leader. */
static double count_new_terms(struct run *run, const struct scenario *probe, uint64_t seed,
                              struct probe_result *result)
{
    run_execute(run, probe, seed,
                &(struct run_options){.stops_at_duration = true, .ignores_survival = true});
    if (run->verdict <= VERDICT_SAFETY) {
        *result = (struct probe_result){.failed = true, .seed = seed, .verdict = run->verdict};
        const struct judge *judge = &run->cluster->stream->judge;
        const char *why = judge->broken ? judge->sentence : verdict_name(run->verdict);
        snprintf(result->why, sizeof result->why, "%s", str_shortened(why, 150));
    }
    for (uint32_t i = 0; i < run->cluster->deed_count; i++)
        if (run->cluster->deeds[i].item == 0)
            return run_metric(run, "fault.new_terms");
    return NAN;
}

/* Shortens the pause step by step, until every seed has survived it or a longer one. One of the
 * steps is the default of --stall. */
static void find_longest_pause(struct run *run, struct scenario *probe, struct probe_result *result)
{
    uint64_t *pause_ns = &probe->items->length.a, rest_ns = probe->duration_ns - *pause_ns;
    double step_ms = value_ms(USUAL_PAUSE_NS).number;
    while (step_ms < value_ms(*pause_ns).number)
        step_ms *= STABILITY_PAUSE_STEP;
    for (uint64_t seed = 1; seed <= PAUSE_SEEDS && !result->failed && !interrupt_signal();) {
        *pause_ns = (uint64_t)(step_ms + 0.5) * NS_PER_MS;
        probe->duration_ns = rest_ns + *pause_ns;
        double terms = *pause_ns ? count_new_terms(run, probe, seed, result) : 0;
        if (terms > 0) {
            step_ms /= STABILITY_PAUSE_STEP;
        } else {
            result->runs += terms == 0;
            seed++;
        }
    }
    result->sum = value_ms(*pause_ns).number * (double)result->runs;
}

/* There is a job for each figure, and then further jobs for the crashes. */
struct measurement_jobs {
    struct scenario probes[STABILITY_FIGURES];
    uint32_t figures; /* as in struct stability_request */
    struct stability found;
};

static enum stability_figure figure_of_job(uint64_t job)
{
    return (enum stability_figure)min_u64(job, STABILITY_FIRST_TERM);
}

static void run_probe(void *context, struct run **slots, uint64_t job, struct bytes *bytes)
{
    struct measurement_jobs *jobs = context;
    enum stability_figure figure = figure_of_job(job);
    struct probe_result result = {0};
    uint64_t seeds = figure == STABILITY_CUT ? CUT_SEEDS : CRASHES_PER_JOB;
    if (!(jobs->figures >> figure & 1) || jobs->found.figures[figure].why_not)
        seeds = 0;
    else if (figure == STABILITY_PAUSE)
        find_longest_pause(*slots, &jobs->probes[figure], &result);
    for (uint64_t i = 1; figure != STABILITY_PAUSE && i <= seeds && !result.failed; i++) {
        double terms =
            count_new_terms(*slots, &jobs->probes[figure], (job - figure) * seeds + i, &result);
        if (isnan(terms))
            continue;
        result.runs++;
        result.leaders += run_metric(*slots, "leaders.count") - 1;
        result.sum +=
            figure == STABILITY_CUT ? terms : terms == 1 && cluster_leader((*slots)->cluster);
    }
    bytes_add(bytes, &result, sizeof result);
}

static void note_failure(struct stability *found, uint64_t job, enum verdict verdict,
                         const char *what)
{
    static const char *const faults[] = {"a pause of the leader", "a cut link",
                                         "a crash of the leader"};
    found->figures[figure_of_job(job)].failed = true;
    if (verdict >= stability_verdict(found))
        return;
    found->failure.verdict = verdict;
    snprintf(found->failure.why, sizeof found->failure.why, "the idle cluster's run with %s %s",
             faults[figure_of_job(job)], what);
}

static bool take_result(void *context, uint64_t job, const struct bytes *bytes)
{
    struct stability *found = &((struct measurement_jobs *)context)->found;
    struct probe_result result;
    memcpy(&result, bytes->data, sizeof result);
    found->figures[figure_of_job(job)].runs += result.runs;
    found->figures[figure_of_job(job)].value += result.sum;
    found->figures[figure_of_job(job)].leaders += result.leaders;
    if (result.failed)
        note_failure(found, job, result.verdict,
                     str("failed on seed %" PRIu64 " (%s)", result.seed, result.why));
    return true;
}

static void take_crash(void *context, uint64_t job, const char *why)
{
    note_failure(&((struct measurement_jobs *)context)->found, job, VERDICT_UNDECIDED,
                 str("crashed (%s)", why));
}

enum verdict stability_verdict(const struct stability *stability)
{
    return *stability->failure.why ? stability->failure.verdict : VERDICT_PASS;
}

static const char *why_not_measurable(const struct scenario *cluster, enum stability_figure figure)
{
    if (raft_set_count(&cluster->members.voters) < 3)
        return "the cluster has fewer than three voters";
    if (figure == STABILITY_FIRST_TERM)
        return scenario_why_unknown(cluster, BEHAVIOUR_DETECTS_CRASH)
                   ? "it is unknown how this system notices a crash"
                   : NULL;
    return scenario_why_unknown(cluster, BEHAVIOUR_DETECTS_SILENCE)
               ? "it is unknown how this system notices a pause or a cut"
               : NULL;
}

struct stability stability_measure(const struct scenario *cluster,
                                   const struct stability_request *request)
{
    struct measurement_jobs jobs = {.figures = request->figures};
    struct stability_value *const figures = jobs.found.figures;
    uint64_t count = 0;
    for (enum stability_figure i = 0; i < STABILITY_FIGURES; i++) {
        if (!(request->figures >> i & 1))
            continue;
        count = i + 1;
        figures[i].why_not = why_not_measurable(cluster, i);
        if (!figures[i].why_not && !read_probe(&jobs.probes[i], cluster, i))
            figures[i].why_not = "the cluster cannot run without its clients and faults";
    }
    const uint64_t crash_jobs = CRASH_SEEDS / CRASHES_PER_JOB;
    if (count == STABILITY_FIGURES)
        count += (request->runs ? min_u64(request->runs, crash_jobs) : crash_jobs) - 1;
    if (count)
        batch_run(&(struct job_batch){"tests of stability", count, request->jobs, &jobs, run_probe,
                                      take_result, .lost = take_crash});
    for (enum stability_figure i = 0; i < STABILITY_FIGURES; i++) {
        if (!(request->figures >> i & 1))
            continue;
        const char *failure = interrupt_signal()  ? "the runs were interrupted"
                              : figures[i].failed ? "a run crashed or broke a safety rule"
                              : !figures[i].runs  ? "the idle cluster elected no leader in time"
                                                  : NULL;
        if (!failure) {
            figures[i].value /= (double)figures[i].runs;
            figures[i].leaders /= (double)figures[i].runs;
        } else if (!figures[i].why_not) {
            figures[i] = (struct stability_value){.why_not = failure, .failed = true};
        }
        scenario_close(&jobs.probes[i]);
    }
    return jobs.found;
}
