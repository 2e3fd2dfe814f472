/* Tests the columns of requests behind the clients' chart, and the chart's layout. */
#include <string.h>

#include "raft/chance.h"
#include "sim/show/plot/client_view.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

static void see(struct request_columns *columns, struct client_request request)
{
    const struct request_watcher watcher = request_columns_watcher(columns);
    watcher.see(watcher.state, &request);
}

static struct client_request random_request(uint64_t key, uint64_t number, uint64_t end_ns)
{
    uint64_t sent_ns = chance_between(chance_draw(key, 2 * number), 0, end_ns);
    uint64_t bits = chance_draw(key, 2 * number + 1);
    return (struct client_request){.sent_ns = number ? sent_ns : end_ns,
                                   .ended_ns =
                                       (number ? sent_ns : end_ns) + (1 + bits % 999) * NS_PER_MS,
                                   .outcome = bits >> 20 & 3 ? REQUEST_OK : REQUEST_TIMEOUT,
                                   .is_cold = !(bits >> 30 & 7)};
}

TEST_EACH(each_column_has_the_requests_that_were_sent_in_it_however_long_the_run, 0, 24)
{
    const uint64_t key = chance_mix((uint64_t)_i + 1), count = _i % 2 ? 2500 : 100;
    const uint64_t end_ns = chance_between(key, NS_PER_MS, 2 * NS_PER_MS) << _i;
    struct request_columns columns = {0};
    for (uint64_t i = count; i-- > 0;)
        see(&columns, random_request(key, i, end_ns));
    request_columns_finish(&columns, end_ns);
    ck_assert_uint_le(columns.count, count == 100 ? 61 : REQUEST_COLUMNS_MAX);
    for (uint32_t k = 0; k < columns.count; k++) {
        const struct request_column *column = &columns.items[k];
        uint64_t counts[CLASS_COUNT] = {0}, fastest_ns = NS_MAX, slowest_ns = 0, below = 0,
                 above = 0;
        for (uint64_t i = 0; i < count; i++) {
            const struct client_request one = random_request(key, i, end_ns);
            if (min_u64(one.sent_ns / columns.width_ns, columns.count - 1) != k)
                continue;
            counts[one.is_cold ? CLASS_COLD : one.outcome]++;
            if (one.is_cold || one.outcome != REQUEST_OK)
                continue;
            fastest_ns = min_u64(fastest_ns, request_latency_ns(&one));
            slowest_ns = max_u64(slowest_ns, request_latency_ns(&one));
            below += request_latency_ns(&one) < request_column_median_ns(column);
            above += request_latency_ns(&one) > request_column_median_ns(column);
        }
        assert_quietly(memcmp(counts, column->counts, sizeof counts) == 0);
        assert_quietly(slowest_ns == column->slowest_ns);
        assert_quietly(!slowest_ns || fastest_ns == column->fastest_ns);
        assert_quietly(2 * max_u64(below, above) <= counts[REQUEST_OK]);
    }
    request_columns_close(&columns);
}

TEST(a_request_is_slow_or_overdue_only_after_a_second_and_never_in_the_cold_start)
{
    struct request_columns columns = {0};
    for (uint64_t ns = NS_PER_S; ns <= NS_PER_S + 1; ns++) {
        see(&columns, (struct client_request){.ended_ns = ns, .outcome = REQUEST_OK});
        see(&columns, (struct client_request){.ended_ns = ns, .outcome = REQUEST_UNDER_WAY});
        see(&columns, (struct client_request){.ended_ns = ns, .outcome = REQUEST_LOST});
        see(&columns, (struct client_request){.ended_ns = ns, .is_cold = true});
    }
    const uint64_t wanted[CLASS_COUNT] = {
        [REQUEST_OK] = 1,    [CLASS_SLOW] = 1,   [REQUEST_UNDER_WAY] = 1,
        [CLASS_OVERDUE] = 1, [REQUEST_LOST] = 2, [CLASS_COLD] = 2};
    request_columns_finish(&columns, 2 * NS_PER_S);
    ck_assert_mem_eq(columns.items[0].counts, wanted, sizeof wanted);
    request_columns_close(&columns);
}

static struct client_view view_of(const char *plan)
{
    struct stage stage;
    struct request_columns columns = {0};
    stage_open(&stage, plan);
    stage_run(&stage);
    run_execute(stage.run, &stage.scenario, 1,
                &(struct run_options){.requests = request_columns_watcher(&columns)});
    request_columns_finish(&columns, stage.run->simulated_ns);
    const struct client_view view = lay_out_client_view(stage.run, &columns);
    request_columns_close(&columns);
    stage_close(&stage);
    return view;
}

static const struct view_label *find_label(const struct client_view *view, const char *start)
{
    for (size_t i = 0; i < view->label_count; i++)
        if (strncmp(view->labels[i].words, start, strlen(start)) == 0)
            return &view->labels[i];
    return NULL;
}

#define ETCD "'duration': '10s', 'cluster': {'nodes': 3, 'raft': {'preset': 'etcd'}}, "
#define CLIENT "'clients': [{'propose': {'every': '50ms'}}], "

TEST(the_extra_time_and_the_longest_wait_are_marked_where_they_begin)
{
    const struct client_view view =
        view_of(ETCD CLIENT "'timeline': [{'at': '9900ms', 'do': 'crash', 'node': 'leader'}]");
    ck_assert_uint_eq(find_label(&view, "extra time")->at_ns, 10 * NS_PER_S);
    ck_assert_uint_eq(find_label(&view, "longest wait")->at_ns / NS_PER_S, 9);
}

TEST(a_run_without_a_success_says_so_and_one_without_a_client_has_no_view)
{
    const struct client_view view =
        view_of(ETCD CLIENT "'timeline': [{'at': '0s', 'do': 'crash', 'node': ['n1', 'n2']}]");
    ck_assert(find_label(&view, "No request succeeded") && find_label(&view, "longest wait"));
    ck_assert_str_eq(view.keys[view.key_count - 1].name, "failed: timeout");
    ck_assert_uint_eq(view_of(ETCD "'seed': 1").height, 0);
}

TEST(a_few_failures_among_many_successes_are_visible)
{
    const struct client_view view = view_of(ETCD "'clients': [{'propose': {'every': '2ms'}}, "
                                                 "{'propose': {'every': '4s'}, 'timeout': '1us'}]");
    const struct view_key *failed = &view.keys[view.key_count - 1];
    ck_assert_str_eq(failed->name, "failed: timeout");
    for (size_t i = 0; i < view.box_count; i++)
        if (strcmp(view.boxes[i].colour.rgb, failed->colour.rgb) == 0)
            ck_assert_double_ge(view.boxes[i].bottom - view.boxes[i].top, 3);
}
