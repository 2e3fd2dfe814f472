/* Tests how `raftsim live` compares real samples with simulated ones: the distance between them,
 * and the verdict. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/file.h"
#include "sim/base/json.h"
#include "sim/base/object.h"
#include "sim/base/paths.h"
#include "sim/live/compare/page.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

/* Returns `count` samples that are evenly spaced over [from, from + width). */
static struct metric_sample_list evenly_spaced_samples(size_t count, double from, double width)
{
    struct metric_sample_list samples = {0};
    for (size_t i = 0; i < count; i++)
        metric_sample_list_add(&samples, from + width * ((double)i + 0.5) / (double)count, 0);
    return samples;
}

/* Returns the distance between the real samples `a` and the simulated samples `b`, with `slack` as
 * the tolerance, and frees both lists. */
static struct distance compare_and_free_samples(struct metric_sample_list a,
                                                struct metric_sample_list b, double slack)
{
    struct distance distance =
        compare_real_with_simulated(&a, &b, (struct live_metric_tolerance){.slack = slack});
    metric_sample_list_close(&a);
    metric_sample_list_close(&b);
    return distance;
}

TEST(samples_shifted_by_a_quarter_of_their_range_have_a_ks_distance_of_a_quarter)
{
    struct distance later = compare_and_free_samples(evenly_spaced_samples(100, 250, 1000),
                                                     evenly_spaced_samples(100, 0, 1000), 0);
    ck_assert_double_eq_tol(later.ks, 0.25, 1e-9);
    ck_assert_double_eq_tol(later.critical, 0.2302, 1e-4);
    ck_assert(later.differs);
    ck_assert(compare_and_free_samples(evenly_spaced_samples(100, 0, 1000),
                                       evenly_spaced_samples(100, 250, 1000), 0)
                  .differs);
    ck_assert(!compare_and_free_samples(evenly_spaced_samples(20, 250, 1000),
                                        evenly_spaced_samples(20, 0, 1000), 0)
                   .differs);
}

TEST(equal_values_have_no_distance_however_often_they_repeat)
{
    ck_assert_double_eq(compare_and_free_samples(evenly_spaced_samples(7, 3, 0),
                                                 evenly_spaced_samples(1000, 3, 0), 0)
                            .ks,
                        0);
}

TEST(a_shift_within_the_tolerance_is_not_a_difference)
{
    struct distance near = compare_and_free_samples(evenly_spaced_samples(300, 8, 2),
                                                    evenly_spaced_samples(300, 2, 2), 20);
    ck_assert_double_eq(near.ks, 1);
    ck_assert(!near.differs);
}

TEST(outages_that_never_ended_are_longer_than_any_other)
{
    struct metric_sample_list real = evenly_spaced_samples(100, 0, 1000);
    for (size_t i = 60; i < real.count; i++)
        real.items[i] = INFINITY;
    ck_assert(isinf(quantile_with_confidence(&real, 90).value));
    ck_assert(compare_and_free_samples(real, evenly_spaced_samples(1000, 0, 1000), 20).differs);
}

/* Returns the samples with the last `count` of them set to `value`. */
static struct metric_sample_list with_last_replaced(struct metric_sample_list samples, size_t count,
                                                    double value)
{
    for (size_t i = samples.count - count; i < samples.count; i++)
        samples.items[i] = value;
    return samples;
}

TEST(a_few_outliers_are_a_difference_even_if_the_ks_distance_is_small)
{
    struct distance rare =
        compare_and_free_samples(with_last_replaced(evenly_spaced_samples(24, 4, 5), 5, 1100),
                                 evenly_spaced_samples(1000, 4, 5), 20);
    ck_assert(rare.ks < rare.critical && rare.differs && rare.large);
    ck_assert(rare.tail.from == 1100 && rare.tail.real == 5 && rare.tail.simulated == 0);
    ck_assert(
        compare_and_free_samples(with_last_replaced(evenly_spaced_samples(20, 4, 5), 2, INFINITY),
                                 evenly_spaced_samples(1000, 4, 5), 20)
            .large);
    ck_assert(
        !compare_and_free_samples(with_last_replaced(evenly_spaced_samples(20, 4, 5), 1, 1100),
                                  evenly_spaced_samples(1000, 4, 5), 20)
             .differs);
    ck_assert(!compare_and_free_samples(with_last_replaced(evenly_spaced_samples(24, 4, 5), 5, 25),
                                        evenly_spaced_samples(1000, 4, 5), 20)
                   .differs);
}

TEST(extra_elections_are_a_difference_in_either_real_or_simulated_runs)
{
    ck_assert(compare_and_free_samples(with_last_replaced(evenly_spaced_samples(20, 0, 0), 6, 1),
                                       with_last_replaced(evenly_spaced_samples(1000, 0, 0), 1, 1),
                                       0)
                  .large);
    ck_assert(
        compare_and_free_samples(evenly_spaced_samples(20, 0, 0),
                                 with_last_replaced(evenly_spaced_samples(1000, 0, 0), 330, 1), 0)
            .large);
    ck_assert(
        !compare_and_free_samples(with_last_replaced(evenly_spaced_samples(20, 0, 0), 2, 1),
                                  with_last_replaced(evenly_spaced_samples(1000, 0, 0), 50, 1), 0)
             .differs);
}

/* ---- verdicts ---- */

static const struct {
    size_t runs, spoiled; /* usable runs; runs discarded because the machine was too busy */
    double detect_later, vote_later; /* ms by which each phase is longer in real runs */
    enum agreement agreement;
    const char *reason;
} verdicts[] = {
    {30, 0, 0, 5, AGREEMENT_AGREES, "a difference of 344 ms in failover or 253 ms in client wait"},
    {19, 0, 0, 0, AGREEMENT_TOO_FEW, "has only 19"},
    {30, 0, 700, 100, AGREEMENT_DIFFERS, "the \"detect\" phase"},
    {30, 0, 400, 1500, AGREEMENT_DIFFERS, "the \"vote\" phase"},
    {5, 0, 0, 1500, AGREEMENT_DIFFERS, "the \"vote\" phase"},
    {30, 0, -40, 40, AGREEMENT_AGREES, "could have detected"}, /* the two shifts cancel out */
    {30, 11, 0, 1500, AGREEMENT_DIFFERS, "the \"vote\" phase"},
    {19, 11, 0, 0, AGREEMENT_LATE, "in 11 of 30 runs"},
    {14, 16, 0, 1500, AGREEMENT_LATE, "in 16 of 30 runs"},
};

TEST_EACH(the_verdict_names_the_phase_that_is_farthest_off, 0, countof(verdicts))
{
    struct stage stage;
    stage_open(&stage, "'duration': '1s', 'cluster': {'nodes': 3, 'raft': {'preset': 'etcd-3.6'}}");
    struct server server = {.system = &system_etcd};
    struct live_study study = {.plan.server = &server,
                               .scenario = &stage.scenario,
                               .done = verdicts[_i].runs + verdicts[_i].spoiled,
                               .spoiled = verdicts[_i].spoiled};
    const struct {
        const char *name;
        double from, width, later;
    } rows[] = {
        {"failover.detect_ms", 1000, 900, verdicts[_i].detect_later},
        {"failover.vote_ms", 2, 2, verdicts[_i].vote_later},
        {"failover.outage_ms", 1002, 902, verdicts[_i].detect_later + verdicts[_i].vote_later}};
    for (size_t i = 0; i < countof(rows); i++) {
        size_t at = live_metric_index_by_name(rows[i].name);
        study.real[at] =
            evenly_spaced_samples(verdicts[_i].runs, rows[i].from + rows[i].later, rows[i].width);
        study.simulated[at] = evenly_spaced_samples(1000, rows[i].from, rows[i].width);
    }
    /* Add 100 client waits. They must not count towards the number of failovers that a verdict
     * needs, so 19 runs are still too few. */
    size_t waits = live_metric_index_by_name("client.outage_ms");
    study.real[waits] = evenly_spaced_samples(100, 1000, 900);
    study.simulated[waits] = evenly_spaced_samples(1000, 1000, 900);
    live_study_judge(&study);
    const char *reason = live_study_describe_verdict(&study);
    ck_assert_int_eq(study.agreement, verdicts[_i].agreement);
    ck_assert_msg(strstr(reason, verdicts[_i].reason), "%s", reason);
    live_study_close(&study);
    stage_close(&stage);
}

TEST(a_run_gives_one_sample_per_failover_and_none_for_the_cold_start)
{
    struct stage stage;
    struct bytes packed = {0};
    struct live_study study = {.scenario = &stage.scenario};
    stage_open(&stage, "'duration': '9s', 'cluster': {'nodes': 3}, 'timeline': ["
                       "{'at': '2s', 'do': 'crash', 'node': 'leader', 'for': '2s'},"
                       "{'at': '6s', 'do': 'crash', 'node': 'all'}]");
    stage_run(&stage);
    live_metrics_serialise_samples(stage.run, NULL, &packed);
    live_metrics_deserialise_samples(&packed, study.real);
    const struct metric_sample_list *elected =
        &study.real[live_metric_index_by_name("failover.elected_ms")];
    ck_assert_uint_eq(elected->count, 2);
    ck_assert(isfinite(elected->items[0]) && isinf(elected->items[1]));
    ck_assert_double_eq(study.real[live_metric_index_by_name("elections")].items[0], 1);
    free(packed.data);
    live_study_close(&study);
    stage_close(&stage);
}

TEST(partitions_that_lose_one_broker_give_one_sample)
{
    struct stage stage;
    struct bytes packed = {0};
    struct live_study study = {.scenario = &stage.scenario};
    stage_open(&stage,
               "'duration': '20s', 'cluster': {'nodes': 3, 'raft': {'preset': 'kraft-4.3'}},"
               "'topics': [{'name': 't', 'partitions': 30}], 'elector': {'rules': 'kraft'},"
               "'timeline': [{'at': '7s', 'do': 'crash', 'node': 'follower'}]");
    stage_run(&stage);
    live_metrics_serialise_samples(stage.run, NULL, &packed);
    live_metrics_deserialise_samples(&packed, study.real);
    const struct metric_sample_list *total =
        &study.real[live_metric_index_by_name("partition.total_ms")];
    ck_assert_uint_eq(total->count, 1);
    ck_assert_double_eq(total->items[0], run_metric(stage.run, "partition.total_ms"));
    free(packed.data);
    live_study_close(&study);
    stage_close(&stage);
}

/* Compares simulated failovers of 1,000 to 1,020 ms with real failovers that take `factor` times as
 * long. Checks that the verdict is "differs", and that the difference is called slight (under 10 %)
 * exactly if `expect_slight` is set. Returns the verdict's explanation. */
static const char *expect_scaled_failovers_differ(size_t runs, double factor, bool expect_slight)
{
    struct stage stage;
    stage_open(&stage, "'duration': '1s', 'cluster': {'nodes': 3, 'raft': {'preset': 'etcd-3.6'}}");
    struct server server = {.system = &system_etcd};
    struct live_study study = {.plan.server = &server, .scenario = &stage.scenario, .done = runs};
    size_t at = live_metric_index_by_name("failover.outage_ms");
    study.real[at] = evenly_spaced_samples(runs, 1000 * factor, 20 * factor);
    study.simulated[at] = evenly_spaced_samples(1000, 1000, 20);
    live_study_judge(&study);
    const char *reason = live_study_describe_verdict(&study);
    ck_assert_int_eq(study.agreement, AGREEMENT_DIFFERS);
    ck_assert_int_eq(study.slight, expect_slight);
    live_study_close(&study);
    stage_close(&stage);
    return reason;
}

TEST(a_difference_is_reported_with_its_size_and_called_slight_only_with_enough_samples)
{
    static const struct {
        size_t runs;
        double factor;
        bool slight;
        const char *words;
    } rows[] = {
        {30, 1.08, true, "(8 % more); no figure differs by 10 % or more"},
        {10, 1.08, false, "(8 % more)"},
        {30, 1.5, false,
         "the median is 1.51 s in real runs, against 1.01 s in the simulation (50 % more)"},
        {30, 0.5, false, "(50 % less)"},
        {30, 3.2, false, "(3.2 times as much)"},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        const char *reason =
            expect_scaled_failovers_differ(rows[i].runs, rows[i].factor, rows[i].slight);
        ck_assert_msg(strstr(reason, rows[i].words), "%s", reason);
    }
}

/* Each real run has a long outage and a quick handover. Each simulated run has one outage. The loop
 * index _i is 1 if the real runs have twice the downtime, and 0 if they have the same. */
TEST_EACH(quick_handovers_do_not_make_real_runs_look_better, 0, 2)
{
    struct stage stage;
    stage_open(&stage, "'duration': '1s', 'cluster': {'nodes': 3, 'raft': {'preset': 'etcd-3.6'}}");
    struct server server = {.system = &system_etcd};
    struct live_study study = {.plan.server = &server, .scenario = &stage.scenario, .done = 20};
    size_t failover = live_metric_index_by_name("failover.outage_ms");
    size_t downtime = live_metric_index_by_name("outage.total_ms");
    double outage_ms = _i ? 12000 : 6000;
    study.real[failover] = with_last_replaced(evenly_spaced_samples(40, 100, 20), 20, outage_ms);
    study.real[downtime] = evenly_spaced_samples(20, outage_ms, 200);
    study.simulated[failover] = evenly_spaced_samples(1000, 6000, 200);
    study.simulated[downtime] = evenly_spaced_samples(1000, 6000, 200);
    live_study_judge(&study);
    const char *reason = live_study_describe_verdict(&study);
    ck_assert_int_eq(study.agreement, AGREEMENT_DIFFERS);
    ck_assert_msg(strstr(reason, _i ? "differ in downtime per run: the median is 12.1 s"
                                    : "no difference was found in downtime per run"),
                  "%s", reason);
    live_study_close(&study);
    stage_close(&stage);
}

/* ---- simulated runs in place of real ones ---- */

/* Simulates `count` runs with consecutive seeds, and adds their samples to `samples`, an array with
 * one list per live metric. */
static void add_samples_from_runs(struct stage *stage, uint64_t first_seed, uint64_t count,
                                  struct metric_sample_list *samples)
{
    for (uint64_t seed = first_seed; seed < first_seed + count; seed++) {
        struct bytes packed = {0};
        run_execute(stage->run, &stage->scenario, seed,
                    &(struct run_options){.stops_at_duration = true});
        live_metrics_serialise_samples(stage->run, NULL, &packed);
        live_metrics_deserialise_samples(&packed, samples);
        free(packed.data);
    }
}

#define ETCD "'duration': '9s', 'cluster': {'nodes': 3, 'raft': {'preset': 'etcd-3.6'}}, "
#define WRITER(from)                                                                               \
    "'clients': [{'propose': {'every': '200ms', 'from': '" from "'}, 'timeout': '1s'}], "
#define CRASH "{'at': {'uniform': ['3s', '4s']}, 'do': 'crash', 'node': 'leader'}"

/* The number of batches of runs that count_differing_batches() compares with the simulation. */
enum { BATCHES = 100 };
/* Simulates batches of 20 runs of the scenario `real`, as stand-ins for real runs. Returns how many
 * batches are judged to differ from the scenario `simulated`. The first `rare_runs` runs of each
 * batch use the scenario `rare` instead of `real`. */
static uint32_t count_differing_batches(const char *simulated, const char *real, const char *rare,
                                        uint64_t rare_runs)
{
    const char *plans[] = {simulated, real, rare};
    struct stage stages[countof(plans)];
    struct server server = {.system = &system_etcd};
    struct live_study study = {.plan.server = &server, .scenario = &stages[0].scenario, .done = 20};
    uint32_t alarms = 0;
    for (size_t i = 0; i < countof(plans); i++)
        stage_open(&stages[i], plans[i]);
    add_samples_from_runs(&stages[0], 1, 1000, study.simulated);
    for (uint64_t first = 1001; first < 1001 + BATCHES * study.done; first += study.done) {
        for (size_t i = 0; i < LIVE_METRICS; i++)
            study.real[i].count = 0;
        add_samples_from_runs(&stages[2], first, rare_runs, study.real);
        add_samples_from_runs(&stages[1], first + rare_runs, study.done - rare_runs, study.real);
        live_study_judge(&study);
        alarms += study.agreement == AGREEMENT_DIFFERS;
    }
    live_study_close(&study);
    for (size_t i = 0; i < countof(plans); i++)
        stage_close(&stages[i]);
    return alarms;
}

TEST_EACH(twenty_runs_rarely_raise_a_false_alarm_and_nearly_always_detect_a_real_difference, 0, 4)
{
    static const char *const crash = ETCD WRITER("2s") "'timeline': [" CRASH "]";
    static const char *const lossy =
        ETCD WRITER("2s") "'timeline': [{'at': '2s', 'do': 'loss', 'probability': 0.3}, " CRASH "]";
    static const char *const calm = ETCD WRITER("2s") "'timeline': []";
    static const char *const slower =
        "'duration': '9s', 'cluster': {'nodes': 3, 'raft': {'preset': 'etcd-3.6', 'tick': "
        "'130ms'}}, " WRITER("2s") "'timeline': [" CRASH "]";
    const struct {
        const char *simulated, *real, *rare;
        uint64_t rare_runs;
        uint32_t least, most;
    } rows[] = {
        {crash, crash, crash, 0, 0, 5},
        {lossy, lossy, lossy, 0, 0, 5},
        {crash, slower, slower, 0, 90, BATCHES},
        {calm, calm, crash, 2, 90, BATCHES},
    };
    uint32_t alarms = count_differing_batches(rows[_i].simulated, rows[_i].real, rows[_i].rare,
                                              rows[_i].rare_runs);
    ck_assert_uint_ge(alarms, rows[_i].least);
    ck_assert_uint_le(alarms, rows[_i].most);
}

TEST(a_membership_change_that_the_real_server_never_makes_is_a_difference)
{
    static const char *const made =
        ETCD "'timeline': [{'at': '3s', 'do': 'remove-node', 'node': 'follower'}]";
    static const char *const open = ETCD
        "'timeline': [{'when': {'record': 'crashed'}, 'do': 'remove-node', 'node': 'follower'}]";
    struct stage stages[2];
    struct server server = {.system = &system_etcd};
    struct live_study study = {.plan.server = &server, .scenario = &stages[0].scenario, .done = 20};
    stage_open(&stages[0], made);
    stage_open(&stages[1], open);
    add_samples_from_runs(&stages[0], 1, 40, study.simulated);
    add_samples_from_runs(&stages[1], 1, 20, study.real);
    live_study_judge(&study);
    ck_assert_int_eq(study.agreement, AGREEMENT_DIFFERS);
    ck_assert_uint_eq(study.culprit, live_metric_index_by_name("changed_members"));
    live_study_close(&study);
    stage_close(&stages[0]);
    stage_close(&stages[1]);
}

TEST(failovers_that_never_finish_are_kept_but_prove_no_agreement)
{
    struct stage stage;
    struct server server = {.system = &system_builtin};
    struct live_study study = {.plan.server = &server, .scenario = &stage.scenario, .done = 20};
    stage_open(&stage, ETCD "'timeline': [{'at': '8900ms', 'do': 'crash', 'node': 'leader'}]");
    add_samples_from_runs(&stage, 1, 20, study.simulated);
    add_samples_from_runs(&stage, 1, 20, study.real);
    live_study_judge(&study);
    ck_assert_uint_eq(study.real[live_metric_index_by_name("failover.convergence_ms")].count, 20);
    ck_assert_int_eq(study.agreement, AGREEMENT_TOO_FEW);
    live_study_close(&study);
    stage_close(&stage);
}

TEST(the_wait_for_the_first_leader_does_not_hide_a_shorter_one)
{
    struct stage stage;
    struct live_study study = {.scenario = &stage.scenario};
    stage_open(
        &stage,
        "'duration': '30s', 'cluster': {'nodes': 3, 'raft': {'preset': 'vault'}}, " WRITER(
            "0s") "'timeline': [{'at': '20s', 'do': 'pause', 'node': 'leader', 'for': '700ms'}]");
    add_samples_from_runs(&stage, 1, 1, study.real);
    ck_assert_double_gt(run_metric(stage.run, "client.cold_start_wait_ms"), 4000);
    ck_assert_double_eq_tol(study.real[live_metric_index_by_name("client.outage_ms")].items[0], 700,
                            250);
    live_study_close(&study);
    stage_close(&stage);
}

#define SPIKE "'timeline': [{'at': '3s', 'do': 'delay', 'add': '3s', 'for': '2s'}]"

TEST_EACH(outages_are_not_compared_if_the_server_would_not_show_their_beginning, 0, 5)
{
    const struct {
        const char *plan;
        const struct system *system;
        bool compared;
    } rows[] = {
        {ETCD SPIKE, &system_etcd, false},
        {ETCD WRITER("7s") SPIKE, &system_etcd, false},
        {ETCD WRITER("2s") SPIKE, &system_etcd, true},
        {ETCD SPIKE, &system_builtin, true},
        {ETCD "'timeline': [" CRASH "]", &system_etcd, true},
    };
    struct stage stage;
    struct server server = {.system = rows[_i].system};
    struct live_study study = {.plan.server = &server, .scenario = &stage.scenario, .done = 20};
    stage_open(&stage, rows[_i].plan);
    add_samples_from_runs(&stage, 1, 20, study.simulated);
    add_samples_from_runs(&stage, 1, 20, study.real);
    live_study_judge(&study);
    ck_assert_int_eq(
        live_study_can_compare_metric(&study, live_metric_index_by_name("outage.total_ms")),
        rows[_i].compared);
    ck_assert_int_eq(
        live_study_can_compare_metric(&study, live_metric_index_by_name("elected_after_fault_ms")),
        !rows[_i].compared);
    ck_assert(live_study_can_compare_metric(&study, live_metric_index_by_name("elections")));
    live_study_close(&study);
    stage_close(&stage);
}

/* ---- recorded runs of real servers ---- */

static void open_recorded_scenario(struct stage *stage, const char *name)
{
    char *text = file_text(str("reports/data/spikes/%s.json", name));
    ck_assert_ptr_nonnull(text);
    for (char *quote = text; (quote = strchr(quote, '"'));)
        *quote = '\'';
    *strrchr(text, '}') = '\0';
    stage_open(stage, text + 1);
    free(text);
}

static void add_recorded_samples(struct live_study *study, const cJSON *result)
{
    const cJSON *figure, *sample;
    cJSON_ArrayForEach(figure, cJSON_GetObjectItem(result, "figures"))
    {
        const cJSON *real = cJSON_GetObjectItem(figure, "real");
        const cJSON *late = cJSON_GetObjectItem(real, "late_ms")->child;
        cJSON_ArrayForEach(sample, cJSON_GetObjectItem(real, "samples"))
        {
            metric_sample_list_add(&study->real[live_metric_index_by_name(figure->string)],
                                   cJSON_IsNull(sample) ? INFINITY : sample->valuedouble,
                                   late->valuedouble);
            late = late->next;
        }
    }
    study->done = study->real[live_metric_index_by_name("elections")].count;
}

TEST_EACH(recorded_spikes_and_firewalls_of_vault_and_nomad_agree_with_the_simulation, 0, 3)
{
    static const char *const names[] = {"vault-spike", "vault-reset", "nomad-spike"};
    struct stage stage;
    struct server server = {.system = _i < 2 ? &system_vault : &system_nomad};
    struct live_study study = {.plan.server = &server, .scenario = &stage.scenario};
    char *text = file_text("reports/data/reality.json");
    cJSON *results = cJSON_Parse(text);
    open_recorded_scenario(&stage, names[_i]);
    add_recorded_samples(&study, cJSON_GetObjectItem(results, names[_i]));
    add_samples_from_runs(&stage, 1, 300, study.simulated);
    live_study_judge(&study);
    ck_assert_msg(study.agreement == AGREEMENT_AGREES, "%s", live_study_describe_verdict(&study));
    live_study_close(&study);
    stage_close(&stage);
    cJSON_Delete(results);
    free(text);
}

/* Reads the scenario NAME.json beside the result at `path`, with the changes that `live` made. */
static void open_scenario_of_result(struct stage *stage, const char *path, const cJSON *result)
{
    struct strs changes = {0};
    struct error error;
    for (const cJSON *one = json_member(result, "changed")->child; one; one = one->next)
        strs_add(&changes, one->valuestring);
    const char *file = str("%.*s.json", (int)(strrchr(path, '.') - path), path);
    *stage = (struct stage){.run = run_new()};
    ck_assert_msg(scenario_read(&stage->scenario, file,
                                &(struct settings){(uint32_t)changes.count, changes.items}, &error),
                  "%s", error.text);
}

static const struct system *system_of_result(const cJSON *result)
{
    const char *name = json_member(json_member(result, "server"), "name")->valuestring;
#define ROW(system)                                                                                \
    if (strcmp(name, #system) == 0)                                                                \
        return &system_##system;
#include "sim/live/servers/servers.def"
#undef ROW
    return NULL;
}

/* Compares the real samples in a result of `live --runs` with new simulated runs. Returns true if
 * the verdict is the recorded one. Prints the verdict if it is not, or if `always_print` is set. */
static bool keeps_verdict(const char *path, const cJSON *result, bool always_print)
{
    struct stage stage;
    struct server server = {.system = system_of_result(result)};
    struct live_study study = {.plan.server = &server,
                               .scenario = &stage.scenario,
                               .results.followers_unseen = !server_reports_steps(&server)};
    open_scenario_of_result(&stage, path, result);
    add_recorded_samples(&study, result);
    study.simulated_runs =
        (uint64_t)json_member(json_member(result, "runs"), "simulated")->valueint;
    add_samples_from_runs(&stage, 1, study.simulated_runs, study.simulated);
    live_study_judge(&study);
    const char *recorded = json_member(result, "verdict")->valuestring;
    const char *verdict = live_verdict_name(study.agreement);
    bool same = strcmp(verdict, recorded) == 0;
    if (always_print || !same) {
        printf("%s: %s (recorded: %s): %s\n", path, verdict, recorded,
               live_study_describe_verdict(&study));
        fflush(stdout);
    }
    live_study_close(&study);
    stage_close(&stage);
    return same;
}

/* SITUATIONS=FOLDER checks the results that `make situations` has saved there instead. */
TEST(each_recorded_situation_keeps_its_verdict)
{
    const char *wanted = getenv("SITUATIONS");
    struct paths files = {0};
    struct error error;
    uint32_t checked = 0, changed = 0;
    ck_assert(paths_add_entries(&files, wanted ? wanted : "tests/live/situations", &error));
    for (size_t i = 0; i < files.count; i++) {
        if (!ends_with(files.items[i], ".result"))
            continue;
        char *text = file_text(files.items[i]);
        cJSON *result = cJSON_Parse(text);
        ck_assert_msg(result, "cannot read %s", files.items[i]);
        /* Kafka's situations have no samples. test_outcome.c checks their outcomes. */
        if (json_member(result, "figures")) {
            checked++;
            changed += !keeps_verdict(files.items[i], result, wanted != NULL);
        }
        cJSON_Delete(result);
        free(text);
    }
    paths_close(&files);
    ck_assert_msg(checked && !changed, "%u of %u verdicts have changed", changed, checked);
}
