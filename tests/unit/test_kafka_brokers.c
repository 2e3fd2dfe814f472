/* Tests the rules of Kafka's brokers for the ISR, for requests to the controller, and for starting
 * and stopping. Each expected range follows from Kafka's source and default timeouts. */
#include <math.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/observe/run/run.h"
#include "tests/unit/quoted.h"
#include "tests/unit/unit.h"

/* n1 to n3 are brokers, and n1 leads the only partition. */
struct story {
    const char *release; /* default: 4.3 */
    bool three_controllers;
    const char *elector, *topic, *produce; /* keys; without `produce` there is no producer */
    const char *timeline;
};

struct range {
    double least, most;
};

#define BUSY "'every': '200ms', 'from': '5s'"
#define CUT(at, from, to) "{'at': '" at "', 'do': 'cut', 'both': true, 'from': " from ", 'to': " to
#define HIT(at, action, node) "{'at': '" at "', 'do': '" action "', 'node': " node
#define SLOW(to, one_way)                                                                          \
    "{'at': '10s', 'do': 'delay', 'both': true, 'from': 'n1', 'to': " to ", 'add': '" one_way "'}" \
    ","
#define FOR(time) ", 'for': '" time "'},"
#define FOR_EVER "},"

static void read_story(const struct story *story, bool tcp, struct scenario *scenario)
{
    struct text json = {0};
    struct error error;
    int controllers = story->three_controllers ? 3 : 1;
    text_add(&json,
             "{'duration': '130s', 'cluster': {'nodes': %d, 'controllers': %d, 'raft': {'preset': "
             "'kraft-%s'}}, 'network': {'transport': '%s', 'latency': '1ms'}, 'elector': {%s}, "
             "'topics': [{'name': 't', 'partitions': 1, %s}], ",
             3 + controllers, controllers, story->release ? story->release : "4.3",
             tcp ? "tcp" : "messages", story->elector ? story->elector : "",
             story->topic ? story->topic : "'min_insync_replicas': 2");
    if (story->produce)
        text_add(&json, "'clients': [{'produce': {'topic': 't', %s}}], ", story->produce);
    text_add(&json, "'timeline': [%.*s]}", (int)strlen(story->timeline) - 1, story->timeline);
    ck_assert_msg(quoted_read(text_of(&json), scenario, &error), "%s", error.text);
    text_close(&json);
}

/* Returns the metric's range over ten seeds on each transport. All runs must be safe. */
static struct range range_of(const struct story *story, const char *metric)
{
    struct range range = {INFINITY, -INFINITY};
    for (uint64_t tcp = 0; tcp < 2; tcp++) {
        struct scenario scenario;
        struct run *run = run_new();
        read_story(story, tcp, &scenario);
        for (uint64_t seed = 1; seed <= 10; seed++) {
            run_execute(run, &scenario, 10 * tcp + seed, NULL);
            ck_assert(!run->cluster->stream->judge.broken);
            range.least = fmin(range.least, run_metric(run, metric));
            range.most = fmax(range.most, run_metric(run, metric));
        }
        run_free(run);
        scenario_close(&scenario);
    }
    return range;
}

static struct range assert_within(const struct story *story, const char *metric, double least,
                                  double most)
{
    struct range got = range_of(story, metric);
    ck_assert_msg(got.least >= least && got.most <= most, "%s is %g to %g, but should be %g to %g",
                  metric, got.least, got.most, least, most);
    return got;
}

/* ---- the ISR ---- */

TEST(a_follower_that_never_fetches_stays_out_of_the_isr_and_never_leads)
{
    struct story story = {.release = "3.9", /* without eligible leader replicas */
                          .produce = BUSY,
                          .timeline = CUT("20s", "'n1'", "['n2', 'n3']")
                              FOR_EVER HIT("85s", "crash", "'n1'") FOR_EVER};
    assert_within(&story, "partition.isr_expands", 0, 0);
    assert_within(&story, "partition.leaderless", 1, 1);
}

TEST(writes_resume_only_when_a_follower_has_fetched_again)
{
    struct story story = {.produce = BUSY,
                          .timeline = CUT("20s", "'n1'", "['n2', 'n3']") FOR("50s")};
    assert_within(&story, "partition.longest_stuck_ms", 50000, 50000);
    assert_within(&story, "partition.longest_outage_ms", 50001, 56000);
}

TEST(fetches_without_records_keep_a_follower_caught_up)
{
    struct story story = {.produce = "'every': '55s', 'acks': 1",
                          .timeline = CUT("50s", "'n1'", "['n2', 'n3']") FOR("20s")};
    assert_within(&story, "partition.isr_shrinks", 0, 0);
}

TEST(a_follower_that_never_reaches_a_new_leader_lags_even_if_the_log_is_empty)
{
    struct story story = {.timeline = CUT("10s", "'n2'", "'n3'")
                              FOR_EVER HIT("15s", "crash", "'n1'") FOR_EVER};
    assert_within(&story, "partition.isr_shrinks", 1, 1);
}

TEST(a_lost_follower_at_the_end_of_an_idle_log_stays_in_sync_under_a_reelected_leader)
{
    struct story story = {
        .timeline = CUT("10s", "'n1'", "'n2'") FOR_EVER
        "{'at': '15s', 'do': 'reassign', 'topic': 't', 'partition': 0, 'to': ['n1', 'n2']},"};
    assert_within(&story, "partition.isr_shrinks", 0, 0);
}

TEST(a_lost_follower_leaves_the_isr_at_any_time_from_one_to_one_and_a_half_lag_limits)
{
    struct story story = {.elector = "'replica_lag': '10s'",
                          .produce = BUSY,
                          .timeline = CUT("10s", "'n1'", "'n2'") FOR_EVER};
    struct range got = assert_within(&story, "produce.stall_ms", 9600, 15100);
    ck_assert_double_gt(got.most - got.least, 3000);
}

TEST(a_late_request_does_not_admit_a_follower_that_was_wiped_since)
{
    struct story story = {
        .topic = "'replication_factor': 2",
        .produce = BUSY,
        .timeline = HIT("5s", "crash", "'n2'")
            FOR("15s") "{'at': '19s', 'do': 'delay', 'from': 'n1', 'kinds': ['alter_partition'], "
                       "'add': '20s'" FOR("30s") CUT("25s", "'n1'", "'n2'") FOR("40s")
                           HIT("26s", "wipe", "'n2'") FOR_EVER HIT("45s", "crash", "'n1'")
                               FOR("20s")};
    assert_within(&story, "produce.lost", 0, 0);
    assert_within(&story, "partition.leader_changes", 0, 0);
}

TEST(a_follower_with_a_round_trip_of_seconds_stays_in_sync)
{
    struct story story = {.produce = BUSY, .timeline = SLOW("'n2'", "800ms")};
    assert_within(&story, "partition.isr_shrinks", 0, 0);
}

/* ---- requests to the controller ---- */

static const struct {
    const char *fault;
    double timeout_ms;
} old_controllers[] = {{"crash", 0}, {"isolate", 10000}, {"pause", 30000}};

TEST_EACH(an_isr_change_first_waits_for_the_old_controller, 0, countof(old_controllers))
{
    struct text timeline = {0};
    text_add(&timeline,
             HIT("8s", "%s", "'controller'") FOR_EVER CUT("20s", "'n1'", "'n2'") FOR_EVER,
             old_controllers[_i].fault);
    struct story story = {.three_controllers = true,
                          .elector = "'replica_lag': '10s'",
                          .produce = BUSY,
                          .timeline = text_of(&timeline)};
    assert_within(&story, "partition.longest_outage_ms", 9600 + old_controllers[_i].timeout_ms,
                  15100 + old_controllers[_i].timeout_ms);
    text_close(&timeline);
}

TEST(heartbeats_that_wait_for_the_old_controller_can_outlast_a_short_session)
{
    struct story story = {.three_controllers = true,
                          .timeline = HIT("10s", "pause", "'controller'") FOR_EVER};
    assert_within(&story, "broker.fenced", 0, 0);
    story.elector = "'timeout': '3s', 'heartbeat': '2s'";
    ck_assert_double_gt(range_of(&story, "broker.fenced").most, 0);
}

TEST(a_broker_is_fenced_if_its_round_trip_exceeds_the_heartbeat_timeout)
{
    struct story story = {.timeline = SLOW("'n4'", "1200ms")};
    assert_within(&story, "broker.fenced", 1, 1);
    assert_within(&story, "partition.isr_expands", 0, 0);
}

TEST(a_broker_registers_over_a_link_that_is_just_fast_enough)
{
    struct story story = {.timeline = SLOW("'n4'", "600ms") HIT("15s", "restart", "'n1'") FOR_EVER};
    assert_within(&story, "partition.isr_expands", 1, 1);
}

TEST(a_broker_stays_fenced_until_its_registration_is_answered)
{
    struct story story = {
        .timeline = HIT("10s", "crash", "'n1'") FOR(
            "15s") "{'at': '20s', 'do': 'drop', 'to': 'n1', 'kinds': ['broker_heartbeat_reply']},"};
    assert_within(&story, "partition.isr_expands", 0, 0);
}

/* The broker needs 1.4 s to start, and its old session ends 18 to 20 s after the crash. */
TEST(a_refused_broker_retries_at_doubling_intervals_only_in_kafka_3)
{
    struct story story = {.elector = "'timeout': '20s'",
                          .topic = "'replication_factor': 1",
                          .timeline = HIT("10s", "restart", "'n1'") FOR_EVER};
    assert_within(&story, "partition.longest_outage_ms", 18000, 22100);
    story.release = "3.9"; /* tries after 0.1, 0.3, 0.7 ... 12.7 and 25.5 s */
    assert_within(&story, "partition.longest_outage_ms", 26500, 28500);
}

TEST(the_check_for_expired_sessions_has_another_phase_in_each_seed)
{
    struct story story = {.elector = "'heartbeat': '100ms'",
                          .timeline = HIT("10500ms", "crash", "'n1'") FOR_EVER};
    struct range got = assert_within(&story, "partition.longest_outage_ms", 8850, 10200);
    ck_assert_double_gt(got.most - got.least, 700);
}

/* ---- starting and stopping ---- */

TEST(a_broker_exits_unless_it_registers_within_a_minute)
{
    struct story story = {.topic = "'replication_factor': 1",
                          .timeline = HIT("10s", "crash", "'n4'") FOR("40s")
                              HIT("10s", "restart", "'n1'") FOR_EVER};
    assert_within(&story, "partition.leaderless", 0, 0);
    story.timeline = HIT("10s", "crash", "'n4'") FOR("65s") HIT("10s", "restart", "'n1'") FOR_EVER;
    assert_within(&story, "partition.leaderless", 1, 1);
}

TEST(a_stopping_broker_copies_no_records_once_it_has_left_the_isr)
{
    struct story story = {.topic = "'replication_factor': 2, 'unclean_leader_election': true",
                          .produce = BUSY,
                          .timeline = HIT("8s", "stop", "'n1'") FOR("8s")
                              HIT("10s", "crash", "'n2'") FOR_EVER};
    assert_within(&story, "produce.lost", 9, 10);
}

TEST(a_stopping_leader_serves_on_while_there_is_no_controller)
{
    struct story story = {.produce = BUSY,
                          .timeline = HIT("10s", "crash", "'n4'") FOR("30s")
                              HIT("11s", "stop", "'n1'") FOR_EVER};
    assert_within(&story, "produce.stall_ms", 0, 1500);
    assert_within(&story, "partition.leader_changes", 1, 1);
}

TEST(a_stopping_leader_exits_only_when_a_silent_broker_is_fenced)
{
    struct story story = {.release = "3.9",
                          .topic = "'replication_factor': 1",
                          .timeline = HIT("10s", "stop", "'n1'") FOR("1s")};
    assert_within(&story, "partition.longest_outage_ms", 3000, 7000);
    story.timeline = HIT("10s", "crash", "'n3'") FOR_EVER HIT("10s", "stop", "'n1'") FOR("1s");
    assert_within(&story, "partition.longest_outage_ms", 8000, 13000);
}
