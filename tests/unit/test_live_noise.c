/* Tests `raftsim live --runs` on a busy machine: how stalls of the machine affect the verdict, and
 * how many runs execute in parallel. */
#include <stdlib.h>

#include "sim/base/json.h"
#include "sim/live/compare/concurrency_limit.h"
#include "sim/live/compare/study.h"
#include "tests/unit/unit.h"

TEST(a_stall_that_two_processes_saw_counts_once)
{
    struct machine_stalls stalls = {0};
    const struct interval seen[] = {{100, 150}, {300, 310}, {160, 170}, {10, 20}, {140, 165}};
    for (size_t i = 0; i < countof(seen); i++)
        stalls_add(&stalls, seen[i]);
    ck_assert_uint_eq(stalls.count, 3);
    ck_assert_uint_eq(stalls_longest_ns(&stalls), 70);
    ck_assert_uint_eq(stalls_during_ns(&stalls, (struct interval){169, 400}), 80);
    ck_assert_uint_eq(stalls_during_ns(&stalls, (struct interval){30, 90}), 0);
    free(stalls.items);
}

/* Each case compares 20 real client waits of `real_ms` with simulated waits of 10 ms. `late_ms` is
 * how long the machine stalled during each real wait. `calm_noise_ms` is how much longer real
 * clients wait even without faults. */
static const struct {
    double real_ms, late_ms, calm_noise_ms;
    bool differs, noisy;
} waits[] = {
    {60, 0, 0, false, false},   /* the difference is within the 100 ms tolerance */
    {200, 0, 0, true, false},   /* no noise explains the difference */
    {200, 150, 0, false, true}, /* a stall explains the difference */
    {200, 0, 150, false, true}, /* the noise in fault-free waits explains the difference */
    {10, 150, 0, false, true},  /* the noise could hide a difference */
    {60, 90, 0, false, true},   /* stall plus difference exceed the tolerance */
    {900, 150, 150, true, false},
};

TEST_EACH(a_difference_that_noise_can_explain_is_inconclusive, 0, countof(waits))
{
    struct metric_sample_list real = {0}, simulated = {0};
    while (real.count < 20)
        metric_sample_list_add(&real, waits[_i].real_ms, waits[_i].late_ms);
    while (simulated.count < 1000)
        metric_sample_list_add(&simulated, 10, 0);
    struct distance distance = compare_real_with_simulated(
        &real, &simulated,
        (struct live_metric_tolerance){.slack = 100, .calm_noise_ms = waits[_i].calm_noise_ms});
    ck_assert_int_eq(distance.differs, waits[_i].differs);
    ck_assert_int_eq(distance.noisy, waits[_i].noisy);
    metric_sample_list_close(&real);
    metric_sample_list_close(&simulated);
}

/* ---- samples recorded from real runs (see tests/live/README.md) ---- */

/* Adds the samples in a JSON recording of real runs to `real`, an array with one list per
 * metric. */
static void read_samples(const char *path, struct metric_sample_list *real)
{
    char *text = file_text(path);
    cJSON *root = cJSON_Parse(text);
    ck_assert_msg(root, "cannot read %s", path);
    for (const cJSON *metric = json_member(root, "figures")->child; metric; metric = metric->next) {
        const cJSON *late = json_member(metric, "late_ms")->child;
        for (const cJSON *one = json_member(metric, "samples")->child; one;
             one = one->next, late = late->next)
            metric_sample_list_add(&real[live_metric_index_by_name(metric->string)],
                                   one->valuedouble, late->valuedouble);
    }
    cJSON_Delete(root);
    free(text);
}

/* Simulates seeds 1 to 1000, and adds the samples to `simulated`, which has one list per metric. */
static void collect_simulated_samples(const struct scenario *scenario,
                                      struct metric_sample_list *simulated)
{
    struct run *run = run_new();
    struct bytes packed = {0};
    for (uint64_t seed = 1; seed <= 1000; seed++) {
        run_execute(run, scenario, seed, &(struct run_options){.stops_at_duration = true});
        live_metrics_serialise_samples(run, NULL, &packed);
    }
    live_metrics_deserialise_samples(&packed, simulated);
    free(packed.data);
    run_free(run);
}

#define RECORDING(scenario, samples)                                                               \
    "tests/live/" scenario ".json", "tests/live/" samples ".samples"

static const struct {
    const char *scenario, *samples;
    const struct system *system;
    enum agreement agreement;
} recordings[] = {
    {RECORDING("idle", "idle-quiet"), &system_builtin, AGREEMENT_AGREES},
    {RECORDING("idle", "idle-stalls"), &system_builtin, AGREEMENT_NOISY},
    {RECORDING("crash", "crash-quiet"), &system_etcd, AGREEMENT_AGREES},
    {RECORDING("crash", "crash-stalls"), &system_etcd, AGREEMENT_AGREES},
    {RECORDING("crash", "slower-quiet"), &system_etcd, AGREEMENT_DIFFERS},
    {RECORDING("crash", "slower-stalls"), &system_etcd, AGREEMENT_DIFFERS},
};

TEST_EACH(machine_stalls_neither_cause_a_false_alarm_nor_hide_a_longer_timeout, 0,
          countof(recordings))
{
    struct scenario scenario;
    struct error error;
    struct server server = {.system = recordings[_i].system};
    struct live_study study = {.plan.server = &server, .scenario = &scenario, .done = 20};
    ck_assert_msg(scenario_read(&scenario, recordings[_i].scenario, NULL, &error), "%s",
                  error.text);
    study.results.followers_unseen = !server_reports_steps(&server);
    read_samples(recordings[_i].samples, study.real);
    collect_simulated_samples(&scenario, study.simulated);
    live_study_judge(&study);
    ck_assert_str_eq(live_verdict_name(study.agreement),
                     live_verdict_name(recordings[_i].agreement));
    live_study_close(&study);
    scenario_close(&scenario);
}

/* ---- parallel runs ---- */

TEST(runs_that_were_disturbed_together_halve_the_parallelism_only_once)
{
    struct concurrency_limit pace = concurrency_limit_initial(16, 2);
    pace.begun = pace.limit;
    for (uint32_t number = 0; number < 8; number++)
        concurrency_limit_update(&pace, number, 8 - number, true);
    ck_assert_uint_eq(pace.limit, 4);
    concurrency_limit_update(&pace, pace.begun++, 4, false);
    ck_assert_uint_eq(pace.limit, 5);
    concurrency_limit_update(&pace, pace.begun++, 1, true);
    ck_assert_uint_eq(pace.limit, 1);
}

TEST(steal_time_counts_as_load)
{
    struct concurrency_limit pace = concurrency_limit_initial(16, 2);
    struct system_load load = {.ticks = 100, .idle_ticks = 70, .free_bytes = UINT64_MAX};
    ck_assert(concurrency_limit_allows_run(&pace, 1, (struct system_load){0}, load));
    load.steal_ticks = 15;
    ck_assert(!concurrency_limit_allows_run(&pace, 1, (struct system_load){0}, load));
}
