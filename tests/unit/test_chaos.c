#include <stdlib.h>
#include <string.h>

#include "sim/cluster/world/deed.h"
#include "tests/unit/rig.h"
#include "tests/unit/unit.h"

/* Faults of every kind until 20 s; `rest` may end them. */
#define FAULTS(rest)                                                                               \
    "'duration': '25s', 'disk': {'fsync': {'uniform': ['1ms', '4ms']}},"                           \
    "'clients': [{'propose': {'every': '50ms'}}], 'chaos': ["                                      \
    "{'every': {'exponential': '2s'}, 'until': '20s', 'do': 'crash', 'node': 'random',"            \
    " 'for': {'uniform': ['50ms', '3s']}},"                                                        \
    "{'every': {'exponential': '4s'}, 'until': '20s', 'do': 'crash', 'node': 'leader'},"           \
    "{'every': {'exponential': '2s'}, 'until': '20s', 'do': 'pause', 'node': 'random',"            \
    " 'for': {'uniform': ['50ms', '9s']}},"                                                        \
    "{'every': {'exponential': '3s'}, 'until': '20s', 'do': 'isolate', 'node': 'random'},"         \
    "{'every': {'exponential': '3s'}, 'until': '20s', 'do': 'partition',"                          \
    " 'sides': [['minority'], ['others']], 'for': {'uniform': ['500ms', '9s']}},"                  \
    "{'every': {'exponential': '3s'}, 'until': '20s', 'do': 'flap', 'node': 'random',"             \
    " 'down': {'exponential': '300ms'}, 'up': {'exponential': '200ms'}},"                          \
    "{'every': {'exponential': '3s'}, 'until': '20s', 'do': 'loss', 'probability': 1},"            \
    "{'every': {'exponential': '5s'}, 'until': '20s', 'do': 'hold'},"                              \
    "{'every': {'exponential': '5s'}, 'until': '20s', 'do': 'delay', 'add': '20ms'},"              \
    "{'every': {'exponential': '5s'}, 'until': '20s', 'do': 'disk-stall', 'node': 'random',"       \
    " 'blocks': 'node'},"                                                                          \
    "{'every': {'exponential': '5s'}, 'until': '20s', 'do': 'disk-slow', 'node': 'random',"        \
    " 'fsync': '30ms', 'blocks': 'writes'},"                                                       \
    "{'every': {'exponential': '5s'}, 'until': '20s', 'do': 'disk-full', 'node': 'random'},"       \
    "{'every': {'exponential': '5s'}, 'until': '20s', 'do': 'disk-lie', 'node': 'random'},"        \
    "{'every': {'exponential': '5s'}, 'until': '20s', 'do': 'clock-drift', 'node': 'random',"      \
    " 'ppm': 90000},"                                                                              \
    "{'every': {'exponential': '5s'}, 'until': '20s', 'do': 'slow', 'node': 'random',"             \
    " 'add': '1ms'}], 'timeline': [" rest "]"

static void expect_whole_node(const struct node *node)
{
    ck_assert(node->state.running);
    ck_assert_uint_eq(node->downs, 0);
    ck_assert_uint_eq(node->state.holds, node->state.disk.holds_node);
    ck_assert_uint_eq(node->state.disk.stalls + node->state.disk.full + node->state.disk.lies, 0);
    ck_assert_uint_eq(node->state.disk.blocks + node->state.disk.unblocks, 0);
    ck_assert_int_eq(node->state.clock.ppm, 0);
}

/* Nothing is left of any fault: every count is what it was at the start. */
static void expect_whole(const struct world *world)
{
    for (uint32_t from = 1; from <= world->state.node_count; from++) {
        expect_whole_node(&world->nodes[from]);
        for (uint32_t to = 1; to <= world->state.node_count; to++)
            ck_assert(link_up(&world->state, from, to));
    }
    for (uint32_t i = 0; i < world->state.deed_count; i++)
        ck_assert(!world->state.deeds[i].running && !world->state.deeds[i].held);
    ck_assert_uint_eq(
        world->state.sender_count + world->state.writer_count + world->state.stepper_count, 0);
}

TEST_EACH(healing_everything_leaves_nothing_broken, 0, 20)
{
    struct rig rig;
    rig_open(&rig, FAULTS("{'at': '20s', 'do': 'heal'}"));
    rig_begin(&rig, (uint64_t)_i, 0);
    rig_run_to(&rig, 20001);
    ck_assert_uint_gt(rig.world->state.deed_count, 20);
    expect_whole(rig.world);
    rig_run_to(&rig, 26000);
    ck_assert_int_eq(rig.end, RUN_DURATION);
    rig_close(&rig);
}

TEST_EACH(healing_some_and_then_all_leaves_nothing_broken, 0, 20)
{
    struct rig rig;
    rig_open(&rig, FAULTS("{'at': '5s', 'do': 'heal', 'node': 'majority'},"
                          "{'at': '9s', 'do': 'heal', 'node': ['n1', 'n2']},"
                          "{'at': '12s', 'do': 'heal', 'node': ['n2', 'n3', 'n4']},"
                          "{'at': '20s', 'do': 'heal'}"));
    rig_begin(&rig, (uint64_t)_i, 0);
    rig_run_to(&rig, 20001);
    expect_whole(rig.world);
    rig_close(&rig);
}

TEST_EACH(a_healed_core_is_whole_among_itself, 0, 20)
{
    struct rig rig;
    rig_open(&rig, FAULTS("{'at': '19s', 'do': 'heal', 'node': ['n1', 'n3', 'n5']}"));
    rig_begin(&rig, (uint64_t)_i, 0);
    rig_run_to(&rig, 19000);
    while (rig.world->state.deeds[rig.world->state.deed_count - 1].action != action_find("heal"))
        ck_assert_int_eq(world_step(rig.world), RUN_GOES_ON);
    for (uint32_t id = 1; id <= 5; id += 2) {
        expect_whole_node(&rig.world->nodes[id]);
        for (uint32_t to = 1; to <= 5; to += 2)
            ck_assert(link_up(&rig.world->state, id, to));
    }
    rig_close(&rig);
}

/* How many nodes were down at most, and how often something was skipped. */
struct toll {
    uint32_t down, most, begun, skipped;
};

static void count(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct toll *toll = state;
    (void)cluster;
    toll->begun += record->kind == RECORD_ACTION_BEGIN;
    toll->skipped += record->kind == RECORD_ACTION_SKIPPED;
    if (record->kind == RECORD_CRASHED && ++toll->down > toll->most)
        toll->most = toll->down;
    if (record->kind == RECORD_STARTED && toll->down > 0)
        toll->down--;
}

static struct toll toll_of(const char *plan, uint64_t seed)
{
    struct rig rig;
    struct toll toll = {0};
    rig_open(&rig, plan);
    rig_begin(&rig, seed, 0);
    cluster_subscribe(&rig.world->state, RIG_DEEDS,
                      (struct subscription){.observe = count, .state = &toll});
    rig_run_to(&rig, 100000);
    rig_close(&rig);
    return toll;
}

TEST_EACH(never_are_more_nodes_down_than_allowed, 0, 10)
{
    struct toll toll =
        toll_of("'duration': '60s', 'chaos': [{'every': {'exponential': '500ms'}, 'max_down': 2,"
                "'do': 'crash', 'node': 'random', 'for': {'uniform': ['1s', '3s']}}]",
                (uint64_t)_i);
    ck_assert_uint_eq(toll.most, 2);
    ck_assert_uint_gt(toll.begun, 20);
    ck_assert_uint_gt(toll.skipped, 20);
}

TEST(a_node_cut_off_counts_as_down)
{
    struct toll toll =
        toll_of("'duration': '9500ms', 'timeline': [{'at': '0s', 'do': 'isolate', 'node': 'n1'}],"
                "'chaos': [{'every': '1s', 'max_down': 1, 'do': 'crash', 'node': 'n2'}]",
                1);
    ck_assert_uint_eq(toll.most, 0);
    ck_assert_uint_eq(toll.skipped, 9);
}

TEST(a_partition_cuts_off_its_smaller_side)
{
    const char *plan = "'duration': '3s', 'chaos': [{'every': '2s', 'max_down': %d, 'do': "
                       "'partition', 'sides': [['n1', 'n2'], ['n3', 'n4', 'n5']]}]";
    struct text text = {0};
    for (int most = 1; most <= 2; most++) {
        text_clear(&text);
        text_add(&text, plan, most);
        struct toll toll = toll_of(text_of(&text), 1);
        ck_assert_uint_eq(toll.begun, most == 2);
        ck_assert_uint_eq(toll.skipped, most == 1);
    }
    text_close(&text);
}

TEST(chaos_comes_every_so_often_between_from_and_until)
{
    struct rig rig;
    rig_open(&rig, "'duration': '9s', 'chaos': [{'every': '1s', 'from': '2s', 'until': '6s',"
                   "'do': 'heal'}]");
    ck_assert_str_eq(rig_run(&rig, 1, KINDS(RECORD_ACTION_BEGIN)),
                     "3000 action_begin n1\n4000 action_begin n1\n5000 action_begin n1\n");
    rig_close(&rig);
}

TEST(a_miss_in_the_timeline_ends_the_run)
{
    struct rig rig;
    rig_open(&rig, "'duration': '9s', 'timeline': [{'at': '5s', 'do': 'disk-lose', 'node': 'n1'},"
                   "{'at': '10ms', 'do': 'pause', 'node': 'leader'}]");
    ck_assert_str_eq(rig_run(&rig, 1,
                             KINDS(RECORD_ACTION_BEGIN, RECORD_ACTION_SKIPPED, RECORD_CRASHED,
                                   RECORD_PAUSED, RECORD_LINKS)),
                     "10 action_skipped 1\n");
    ck_assert_int_eq(rig.end, RUN_MISSED_TARGET);
    ck_assert_uint_eq(rig.world->state.missed_item, 2);
    rig_close(&rig);
}

TEST(until_ends_the_run)
{
    struct rig rig;
    rig_open(&rig, "'duration': '9s', 'until': {'record': 'became_leader'}");
    rig_run(&rig, 1, KINDS(RECORD_BECAME_LEADER));
    ck_assert_int_eq(rig.end, RUN_UNTIL);
    ck_assert_uint_lt(rig.world->state.now_ns, 4 * NS_PER_S);
    rig_close(&rig);
}
