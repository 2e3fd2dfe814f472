/* Clients that read: what a read costs, what becomes of calls, and what is judged of them. */
#include <stdio.h>
#include <string.h>

#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

static void expect_of(struct stage *stage, const char *const *known)
{
    stage_run(stage);
    ck_assert_str_eq(stage_rule(stage), "holds");
    for (; known[0]; known += 2) {
        struct metric_ref ref;
        char text[32];
        ck_assert(metric_resolve(known[0], &ref, NULL));
        struct value value = measure_value(stage->run->measures, &ref, 0);
        snprintf(text, sizeof text, value.known ? "%.10g" : "null", value.number);
        ck_assert_msg(strcmp(text, known[1]) == 0, "%s: %s, not %s", known[0], text, known[1]);
    }
    stage_close(stage);
}

/* n1 leads from 1 s on; one way is 1 ms, a disk takes no time. */
static void expect_values(const char *more, const char *timeline, const char *const *known)
{
    struct stage stage;
    stage_open_led(&stage, more, timeline);
    expect_of(&stage, known);
}

#define CALLS                                                                                      \
    "'clients': [{'propose': {'every': '1s', 'from': '2s', 'until': '6500ms'}, "                   \
    "'read': {'every': '1s', 'from': '2500ms', 'until': '7s'}}],"

TEST(a_read_and_a_command_cost_a_way_there_and_back_and_a_round_trip_to_a_quorum)
{
    static const char *const known[] = {
        "read.count",   "4", "read.latency_ms", "4", "read.slowest_ms",    "4", "read.stale", "0",
        "read.refused", "0", "command.acked",   "4", "command.latency_ms", "4", NULL};
    expect_values(CALLS, "", known);
}

TEST(what_a_leader_alone_is_asked_stays_unknown_and_is_no_fault)
{
    static const char *const known[] = {
        "read.count", "1", "read.unknown", "3", "command.acked", "1", "command.unknown", "3", NULL};
    expect_values(CALLS, "{'at': '3600ms', 'do': 'isolate', 'node': 'n1'}", known);
}

TEST(who_knows_no_leader_refuses)
{
    static const char *const known[] = {
        "read.count", "0", "read.refused", "4", "command.acked", "0", "command.refused", "4", NULL};
    struct stage stage;
    stage_open(&stage,
               "'duration': '900ms', 'cluster': {'nodes': 3, 'raft': {'election_timeout': "
               "['1s', '2s'], 'heartbeat': '50ms'}}, 'clients': [{'propose': {'every': "
               "'200ms', 'until': '900ms'}, 'read': {'every': '200ms', 'until': '900ms'}}]");
    expect_of(&stage, known);
}

TEST(whoever_reads_adds_no_draw_to_the_others)
{
    static const char *const plans[] = {
        "'clients': [{'propose': {'every': {'exponential': '100ms'}}}],",
        "'clients': [{'propose': {'every': {'exponential': '100ms'}}, 'read': {'every': '30ms', "
        "'from': '9s'}}],"};
    uint64_t commits[2];
    for (size_t i = 0; i < countof(plans); i++) {
        struct stage stage;
        stage_open_led(&stage, plans[i], "");
        stage_run(&stage);
        commits[i] = stage.run->cluster->nodes[1]->view->commit;
        stage_close(&stage);
    }
    ck_assert_uint_gt(commits[0], 50);
    ck_assert_uint_eq(commits[0], commits[1]);
}

/* ---- clients that listen ---- */

/* Beside n2, which it asks first; n1 leads. */
#define BESIDE_N2                                                                                  \
    "'clients': [{'propose': {'every': '1s', 'from': '2s', 'until': '6500ms'}, 'at': 'n2'}],"

/* The paper's follower hears with the next heartbeat that the first one is committed. */
TEST(a_client_beside_a_follower_is_answered_when_that_has_applied_its_command)
{
    static const char *const known[] = {
        "command.acked", "4", "command.latency_ms", "29", "client.outage_ms", "4", NULL};
    expect_values(BESIDE_N2, "", known);
}

TEST(a_client_cannot_reach_a_leader_through_a_cut)
{
    static const char *const known[] = {
        "command.acked", "1", "command.unknown", "3", "client.outage_ms", "3000", NULL};
    expect_values(BESIDE_N2, "{'at': '3600ms', 'do': 'isolate', 'node': 'n1'}", known);
}

TEST(after_a_timeout_a_client_asks_another_node)
{
    static const char *const known[] = {"command.acked", "3", "command.unknown", "1", NULL};
    expect_values(BESIDE_N2, "{'at': '3600ms', 'for': '2s', 'do': 'cut', 'from': 'n2', 'to': 'n1'}",
                  known);
}

TEST(an_answer_that_is_lost_leaves_a_command_unknown)
{
    static const char *const known[] = {"command.acked", "3", "command.unknown", "1", NULL};
    expect_values(
        BESIDE_N2,
        "{'at': '3600ms', 'for': '1s', 'do': 'drop', 'from': 'n1', 'kinds': ['call_reply']}",
        known);
}

TEST(a_machine_without_its_node_refuses_at_once)
{
    static const char *const known[] = {"command.acked", "3", "command.refused", "1", NULL};
    expect_values("'clients': [{'propose': {'every': '1s', 'from': '2s', 'until': '6500ms', "
                  "'ask': 'same'}, 'at': 'n2'}],",
                  "{'at': '3600ms', 'do': 'crash', 'node': 'n2'}", known);
}

TEST(a_client_notices_that_its_node_has_stopped)
{
    static const char *const known[] = {"command.acked", "0", "command.unknown", "1", NULL};
    expect_values("'clients': [{'propose': {'every': '1s', 'from': '2s', 'until': '3500ms', "
                  "'one_at_a_time': true}, "
                  "'timeout': '60s'}],",
                  "{'at': '3002ms', 'do': 'crash', 'node': 'n1'}", known);
}

/* 4 ms for the answer, 1 ms to the next command. */
TEST(a_client_may_send_one_command_at_a_time)
{
    static const char *const known[] = {"command.acked", "20", "command.latency_ms", "4", NULL};
    expect_values("'clients': [{'propose': {'every': '1ms', 'from': '2s', 'until': '2100ms', "
                  "'one_at_a_time': true}}],",
                  "", known);
}

/* Five commands wait for a leader. n1 has become it when its disk turns out to be full. */
TEST(a_node_that_stops_at_a_command_takes_none_of_those_behind_it)
{
    struct stage stage;
    stage_open(&stage,
               "'duration': '5s', 'cluster': {'nodes': 1, 'step': '10ms', 'raft': "
               "{'election_timeout': ['50s', '90s'], 'heartbeat': '100ms', 'request_timeout': "
               "'9s'}}, 'clients': [{'propose': {'every': '100ms', 'from': '500ms', 'until': "
               "'950ms'}, 'at': 'n1', 'timeout': '60s'}], 'timeline': ["
               "{'at': '1s', 'do': 'campaign', 'node': 'n1'}, "
               "{'at': '1015ms', 'do': 'disk-full', 'node': 'n1', 'for': '1s'}]");
    stage_run(&stage);
    ck_assert_uint_eq(stage.run->cluster->nodes[1]->incarnation, 2);
    stage_close(&stage);
}
