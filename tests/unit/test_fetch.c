/* Tests which followers of a partition count as in sync (the ISR), at various loads and
 * latencies. */
#include "sim/base/text.h"
#include "sim/observe/run/run.h"
#include "tests/unit/quoted.h"
#include "tests/unit/unit.h"

/* The metrics of a 70 s run in which a producer writes from 5 s on. */
struct isr_metrics {
    double shrinks, expands, under_replicated_ms, unknown;
};

static double metric_of(const struct run *run, const char *name)
{
    struct metric_ref ref;
    ck_assert_msg(metric_resolve(name, &ref, NULL), "%s", name);
    return measure_value(run->measures, &ref, 0).number;
}

static struct isr_metrics run_and_measure_isr(const char *latency, const char *every,
                                              const char *timeline)
{
    struct text plan = {0};
    struct scenario scenario;
    struct error error;
    struct run *run = run_new();
    text_add(&plan,
             "{'duration': '70s', 'cluster': {'nodes': 3, 'raft': {'preset': 'kraft-4.0'}}, "
             "'network': {'latency': '%s'}, 'topics': [{'name': 'a', 'partitions': 1, "
             "'min_insync_replicas': 2}], 'elector': {'rules': 'kraft'}, 'clients': [{'produce': "
             "{'topic': 'a', 'every': '%s', 'acks': 'all', 'from': '5s'}}], 'timeline': [%s]}",
             latency, every, timeline);
    ck_assert_msg(quoted_read(text_of(&plan), &scenario, &error), "%s", error.text);
    run_execute(run, &scenario, 1, NULL);
    ck_assert(!run->cluster->stream->judge.broken);
    struct isr_metrics metrics = {
        metric_of(run, "partition.isr_shrinks"), metric_of(run, "partition.isr_expands"),
        metric_of(run, "partition.under_replicated_ms"), metric_of(run, "produce.unknown")};
    run_free(run);
    scenario_close(&scenario);
    text_close(&plan);
    return metrics;
}

static const char *const latencies[] = {"100us", "1ms", "10ms", "50ms"};
static const char *const produce_intervals[] = {"1s", "20ms", "1ms"};

TEST_EACH(the_isr_of_a_healthy_cluster_never_shrinks_at_any_rate_or_round_trip, 0, 12)
{
    struct isr_metrics metrics =
        run_and_measure_isr(latencies[_i % 4], produce_intervals[_i / 4], "");
    ck_assert_double_eq(metrics.shrinks, 0);
    ck_assert_double_eq(metrics.under_replicated_ms, 0);
    ck_assert_double_eq(metrics.unknown, 0);
}

/* The follower is down for 15 s, but the partition is under-replicated for at most 15 - 7 + 4 s.
 * The follower stays in the ISR for the first 7 s or more: it is fenced 9 s after its last
 * heartbeat, which was at most 2 s before the crash. After its restart it needs up to 4 s to
 * start, register and catch up. */
TEST_EACH(a_restarted_follower_rejoins_the_isr_under_load, 0, 4)
{
    struct isr_metrics metrics = run_and_measure_isr(
        latencies[_i], "2ms", "{'at': '20s', 'do': 'crash', 'node': 'n3', 'for': '15s'}");
    ck_assert_double_eq(metrics.expands, 1);
    ck_assert_double_le(metrics.under_replicated_ms, 15000 - 7000 + 4000);
}
