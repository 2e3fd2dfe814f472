/* Real samples against simulated ones: distances and the verdict. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/live/page.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

/* Evenly spread over [from, from + width). */
static struct figure_samples spread(size_t count, double from, double width)
{
    struct figure_samples samples = {allocate(count, sizeof(double)), count, count};
    for (size_t i = 0; i < count; i++)
        samples.items[i] = from + width * ((double)i + 0.5) / (double)count;
    return samples;
}

static struct distance distance_of(struct figure_samples a, struct figure_samples b, double slack)
{
    struct distance distance = figure_distance(&a, &b, slack);
    free(a.items);
    free(b.items);
    return distance;
}

START_TEST(a_shift_by_a_quarter_of_the_width_has_that_distance_either_way)
{
    struct distance later = distance_of(spread(100, 250, 1000), spread(100, 0, 1000), 0);
    ck_assert_double_eq_tol(later.ks, 0.25, 1e-9);
    ck_assert_double_eq_tol(later.critical, 0.2302, 1e-4);
    ck_assert(later.differs);
    ck_assert(distance_of(spread(100, 0, 1000), spread(100, 250, 1000), 0).differs);
    ck_assert(!distance_of(spread(20, 250, 1000), spread(20, 0, 1000), 0).differs);
}
END_TEST

START_TEST(equal_values_have_no_distance_however_often_they_repeat)
{
    ck_assert_double_eq(distance_of(spread(7, 3, 0), spread(1000, 3, 0), 0).ks, 0);
}
END_TEST

START_TEST(a_shift_within_the_slack_does_not_differ)
{
    struct distance near = distance_of(spread(300, 8, 2), spread(300, 2, 2), 20);
    ck_assert_double_eq(near.ks, 1);
    ck_assert(!near.differs);
}
END_TEST

START_TEST(outages_that_never_ended_are_longer_than_any_other)
{
    struct figure_samples real = spread(100, 0, 1000);
    for (size_t i = 60; i < real.count; i++)
        real.items[i] = INFINITY;
    ck_assert(isinf(figure_quantile(&real, 90).value));
    ck_assert(distance_of(real, spread(1000, 0, 1000), 20).differs);
}
END_TEST

/* ---- verdicts ---- */

static size_t figure_named(const char *name)
{
    size_t at = 0;
    while (strcmp(figure_at(at)->name, name) != 0)
        at++;
    return at;
}

static const struct {
    size_t runs, spoiled;
    double detect_later, vote_later; /* ms */
    enum agreement agreement;
    const char *reason;
} verdicts[] = {
    {30, 0, 0, 5, AGREEMENT_AGREES, "chance and 20 ms"},
    {19, 0, 0, 0, AGREEMENT_TOO_FEW, "there are 19"},
    {30, 0, 700, 100, AGREEMENT_DIFFERS, "the phase \"detect\""},
    {30, 0, 400, 1500, AGREEMENT_DIFFERS, "the phase \"vote\""},
    {5, 0, 0, 1500, AGREEMENT_DIFFERS, "the phase \"vote\""},
    {30, 11, 0, 1500, AGREEMENT_LATE, "in 11 of 41 runs"},
};

START_TEST(the_verdict_names_the_phase_that_is_farthest_off)
{
    struct stage stage;
    struct text reason = {0};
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
        {"failover.elected_ms", 1002, 902, verdicts[_i].detect_later + verdicts[_i].vote_later}};
    for (size_t i = 0; i < countof(rows); i++) {
        size_t at = figure_named(rows[i].name);
        study.real[at] = spread(verdicts[_i].runs, rows[i].from + rows[i].later, rows[i].width);
        study.simulated[at] = spread(1000, rows[i].from, rows[i].width);
    }
    size_t waits = figure_named("client.outage_ms"); /* many samples, but of no failover */
    study.real[waits] = spread(100, 1000, 900);
    study.simulated[waits] = spread(1000, 1000, 900);
    live_study_judge(&study);
    live_study_reason(&study, &reason);
    ck_assert_int_eq(study.agreement, verdicts[_i].agreement);
    ck_assert_msg(strstr(text_of(&reason), verdicts[_i].reason), "%s", text_of(&reason));
    text_close(&reason);
    live_study_close(&study);
    stage_close(&stage);
}
END_TEST

START_TEST(a_run_gives_one_sample_a_failover_and_counts_no_cold_start)
{
    struct stage stage;
    struct bytes packed = {0};
    struct live_study study = {.scenario = &stage.scenario};
    stage_open(&stage, "'duration': '9s', 'cluster': {'nodes': 3}, 'timeline': ["
                       "{'at': '2s', 'do': 'crash', 'node': 'leader', 'for': '2s'},"
                       "{'at': '6s', 'do': 'crash', 'node': 'all'}]");
    stage_run(&stage);
    figures_pack(stage.run, &packed);
    figures_unpack(packed.data, study.real);
    const struct figure_samples *elected = &study.real[figure_named("failover.elected_ms")];
    ck_assert_uint_eq(elected->count, 2);
    ck_assert(isfinite(elected->items[0]) && isinf(elected->items[1]));
    ck_assert_double_eq(study.real[figure_named("elections")].items[0], 1);
    free(packed.data);
    live_study_close(&study);
    stage_close(&stage);
}
END_TEST

START_TEST(partitions_that_lose_one_broker_give_one_sample)
{
    struct stage stage;
    struct bytes packed = {0};
    struct live_study study = {.scenario = &stage.scenario};
    stage_open(&stage,
               "'duration': '20s', 'cluster': {'nodes': 3, 'raft': {'preset': 'kraft-4.3'}},"
               "'topics': [{'name': 't', 'partitions': 30}], 'elector': {'rules': 'kraft'},"
               "'timeline': [{'at': '7s', 'do': 'crash', 'node': 'follower'}]");
    stage_run(&stage);
    figures_pack(stage.run, &packed);
    figures_unpack(packed.data, study.real);
    const struct figure_samples *total = &study.real[figure_named("partition.total_ms")];
    ck_assert_uint_eq(total->count, 1);
    ck_assert_double_eq(total->items[0], run_metric(stage.run, "partition.total_ms"));
    free(packed.data);
    live_study_close(&study);
    stage_close(&stage);
}
END_TEST

Suite *suite_live_figures(void)
{
    Suite *suite = suite_create("live_figures");
    TCase *tests = tcase_create("live_figures");
    tcase_add_test(tests, a_shift_by_a_quarter_of_the_width_has_that_distance_either_way);
    tcase_add_test(tests, equal_values_have_no_distance_however_often_they_repeat);
    tcase_add_test(tests, a_shift_within_the_slack_does_not_differ);
    tcase_add_test(tests, outages_that_never_ended_are_longer_than_any_other);
    tcase_add_loop_test(tests, the_verdict_names_the_phase_that_is_farthest_off, 0,
                        (int)countof(verdicts));
    tcase_add_test(tests, a_run_gives_one_sample_a_failover_and_counts_no_cold_start);
    tcase_add_test(tests, partitions_that_lose_one_broker_give_one_sample);
    suite_add_tcase(suite, tests);
    return suite;
}
