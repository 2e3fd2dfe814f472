#include "sim/cluster/world/clock.h"

#include <string.h>

#include "tests/unit/probe.h"
#include "tests/unit/rig.h"
#include "tests/unit/unit.h"

static struct node *begin(struct rig *rig, const char *clock)
{
    struct text plan = {0};
    text_add(&plan,
             "'cluster': {'nodes': 1, 'raft': {'tick': '100ms', 'election_ticks': 10, "
             "'heartbeat_ticks': 1, 'tick_phase': '0ms'}}, 'duration': '1000s'%s",
             clock);
    rig_open_whole(rig, text_of(&plan));
    text_close(&plan);
    rig->world->forced_backend = &probe_backend;
    rig_begin(rig, 1, 0);
    return &rig->world->nodes[1];
}

static uint64_t own_after(struct rig *rig, struct node *node, uint64_t to_ms)
{
    uint64_t from = clock_own(rig->world, node);
    rig_run_to(rig, to_ms);
    return clock_own(rig->world, node) - from;
}

static const struct {
    int64_t ppm;
    uint64_t own_ms; /* shown after 1000 s */
} drifts[] = {{0, 1000000}, {200, 1000200}, {-200, 999800}, {9000000, 10000000}, {-916000, 84000}};

TEST_EACH(a_clock_that_drifts_gains_or_loses_its_share, 0, countof(drifts))
{
    struct rig rig;
    struct node *node = begin(&rig, "");
    clock_drift(rig.world, 1, drifts[_i].ppm);
    ck_assert_uint_eq(own_after(&rig, node, 1000000), drifts[_i].own_ms * NS_PER_MS);
    rig_close(&rig);
}

/* The first instant at which the clock shows a time, and not a nanosecond sooner. */
TEST_EACH(a_deadline_comes_when_the_own_clock_shows_it, 0, countof(drifts))
{
    struct rig rig;
    struct node *node = begin(&rig, "");
    clock_drift(rig.world, 1, drifts[_i].ppm);
    uint64_t wanted = clock_own(rig.world, node) + 1234567891;
    uint64_t at_ns = clock_when(rig.world, node, wanted);
    rig.world->state.now_ns = at_ns - 1;
    ck_assert_uint_lt(clock_own(rig.world, node), wanted);
    rig.world->state.now_ns = at_ns;
    ck_assert_uint_ge(clock_own(rig.world, node), wanted);
    rig_close(&rig);
}

TEST(a_clock_set_back_stands_still_until_it_has_caught_up)
{
    struct rig rig;
    struct node *node = begin(&rig, "");
    rig_run_to(&rig, 1000);
    clock_jump(rig.world, 1, -300 * (int64_t)NS_PER_MS);
    ck_assert_uint_eq(own_after(&rig, node, 1300), 0);
    ck_assert_uint_eq(own_after(&rig, node, 1400), 100 * NS_PER_MS);
    rig_close(&rig);
}

/* 9 s forward: all ticks of them at once, the one that a ticker keeps, or none. */
static const struct {
    bool burst, monotonic;
    uint32_t fired;
    uint64_t own_ms;
} leaps[] = {{true, false, 1, 9000}, {false, false, 0, 100}, {false, true, 0, 0}};

TEST_EACH(a_clock_set_forward_brings_the_deadline_nearer_if_ticks_are_made_up, 0, countof(leaps))
{
    struct rig rig;
    struct node *node = begin(&rig, "");
    node->burst = leaps[_i].burst;
    node->state.host.monotonic = leaps[_i].monotonic;
    rig_run_to(&rig, 1);
    struct probe *probe = probe_of(rig.world, 1);
    probe->deadline_own_ns = probe->last_ns + 10 * NS_PER_S;
    node_input(rig.world, 1, (struct raft_input){.kind = RAFT_CAMPAIGN});
    uint64_t before = clock_own(rig.world, node);
    clock_jump(rig.world, 1, (int64_t)(9 * NS_PER_S));
    ck_assert_uint_eq(clock_own(rig.world, node) - before, leaps[_i].own_ms * NS_PER_MS);
    rig_run_to(&rig, 1100);
    ck_assert_uint_eq(probe->heard[RAFT_TIMEOUT], leaps[_i].fired);
    rig_close(&rig);
}

/* The farthest that a plan can say, twice, and back. */
TEST(a_clock_set_as_far_as_can_be_runs_on)
{
    struct rig rig;
    rig_open(&rig, "'duration': '5s'");
    rig_begin(&rig, 1, 0);
    struct node *node = &rig.world->nodes[1];
    rig_run_to(&rig, 1000);
    clock_jump(rig.world, 1, -(int64_t)NS_MAX);
    ck_assert_uint_eq(own_after(&rig, node, 1100), 0);
    for (uint64_t i = 0; i < 3; i++) {
        clock_jump(rig.world, 1, (int64_t)NS_MAX);
        ck_assert_uint_ge(clock_own(rig.world, node), NS_MAX);
        ck_assert_uint_eq(own_after(&rig, node, 1200 + 100 * i), 100 * NS_PER_MS);
    }
    rig_close(&rig);
}

/* etcd's leader would make up for 46 thousand million ticks. */
TEST(a_leader_makes_up_for_a_century_in_no_time)
{
    struct rig rig;
    rig_open_whole(&rig, "'duration': '5s', 'cluster': {'nodes': 1, 'raft': {'preset': 'etcd', "
                         "'timer_clock': 'wall', 'missed_ticks': 'burst'}}, 'timeline': ["
                         "{'at': '3s', 'do': 'clock-jump', 'node': 'n1', 'by': '1277500h'}]");
    rig_run(&rig, 1, 0);
    ck_assert_int_eq(rig.end, RUN_DURATION);
    rig_close(&rig);
}

/* A pause from 1.05 s to 3.05 s misses 20 ticks; the one that a ticker keeps is still delivered. */
static const struct {
    const char *missed_ticks;
    uint64_t own_ms;
} pauses[] = {{"skip", 100}, {"burst", 2000}};

TEST_EACH(ticks_missed_in_a_pause_never_happened_or_are_made_up, 0, countof(pauses))
{
    struct rig rig;
    struct node *node = begin(&rig, "");
    node->burst = strcmp(pauses[_i].missed_ticks, "burst") == 0;
    rig_run_to(&rig, 1050);
    uint64_t from = clock_own(rig.world, node);
    node_hold(rig.world, 1);
    rig_run_to(&rig, 3050);
    node_release(rig.world, 1);
    ck_assert_uint_eq(clock_own(rig.world, node) - from, pauses[_i].own_ms * NS_PER_MS);
    rig_close(&rig);
}

TEST(an_offset_shows_from_the_start)
{
    struct rig rig, other;
    struct node *node = begin(&rig, ", 'clock': {'n1': {'offset': '-3ms'}}");
    struct node *plain = begin(&other, "");
    ck_assert_uint_eq(clock_own(other.world, plain) - clock_own(rig.world, node), 3 * NS_PER_MS);
    rig_close(&rig);
    rig_close(&other);
}
