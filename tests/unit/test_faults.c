/* Which fault was in effect? Asked after the run, as explain asks. */
#include "sim/cluster/faults.h"
#include "tests/unit/rig.h"
#include "tests/unit/unit.h"

#define MS NS_PER_MS

static const struct cluster_state *after_run(struct rig *rig, const char *timeline)
{
    rig_open_led(rig, "", timeline);
    rig_run(rig, 1, RIG_DEEDS);
    return &rig->world->state;
}

static bool on_node(const struct cluster_state *cluster, uint32_t node, uint64_t at_ms)
{
    return fault_find(
        cluster,
        (struct fault_query){.during = timespan_at(at_ms * MS), .node = node, .lasting = true});
}

static bool on_link(const struct cluster_state *cluster, uint32_t from, uint32_t to, uint64_t at_ms)
{
    return fault_find(
        cluster, (struct fault_query){.during = timespan_at(at_ms * MS), .from = from, .to = to});
}

TEST(a_fault_is_in_effect_from_its_beginning_up_to_its_end)
{
    struct rig rig;
    const struct cluster_state *cluster =
        after_run(&rig, "{'at': '2s', 'do': 'pause', 'node': 'n2', 'for': '1s'}");
    ck_assert(!on_node(cluster, 2, 1999) && on_node(cluster, 2, 2000));
    ck_assert(on_node(cluster, 2, 2999) && !on_node(cluster, 2, 3000));
    ck_assert(!on_node(cluster, 3, 2500));
    rig_close(&rig);
}

TEST(an_action_without_a_duration_is_in_effect_at_its_instant_only)
{
    struct rig rig;
    const struct cluster_state *cluster =
        after_run(&rig, "{'at': '2s', 'do': 'restart', 'node': 'n2'}");
    struct fault_query query = {.during = timespan_at(2000 * MS), .effects = EFFECT(KILLS)};
    ck_assert_ptr_nonnull(fault_find(cluster, query));
    query.during = timespan_since(2001 * MS);
    ck_assert_ptr_null(fault_find(cluster, query));
    rig_close(&rig);
}

TEST(a_heal_ends_a_fault_before_its_planned_end)
{
    struct rig rig;
    const struct cluster_state *cluster = after_run(
        &rig, "{'at': '2s', 'do': 'pause', 'node': 'n2', 'for': '6s'}, {'at': '3s', 'do': 'heal'}");
    ck_assert(on_node(cluster, 2, 2500) && !on_node(cluster, 2, 3000));
    ck_assert_uint_eq(fault_end_ns(fault_find(cluster, (struct fault_query){.lasting = true})),
                      3000 * MS);
    rig_close(&rig);
}

TEST(a_healed_link_was_still_cut_before_the_heal)
{
    struct rig rig;
    const struct cluster_state *cluster = after_run(
        &rig, "{'at': '2s', 'do': 'cut', 'from': 'n1', 'to': 'n2'}, {'at': '3s', 'do': 'heal'}");
    ck_assert(on_link(cluster, 1, 2, 2500) && !on_link(cluster, 1, 2, 3000));
    ck_assert(!on_link(cluster, 2, 1, 2500));
    rig_close(&rig);
}

TEST(a_heal_of_some_nodes_ends_the_fault_for_those_only)
{
    struct rig rig;
    const struct cluster_state *cluster =
        after_run(&rig, "{'at': '2s', 'do': 'pause', 'node': ['n2', 'n3']},"
                        "{'at': '3s', 'do': 'heal', 'node': 'n2'}");
    const struct fault_query of_n2 = {.node = 2, .lasting = true};
    ck_assert(on_node(cluster, 2, 2500) && !on_node(cluster, 2, 3500) && on_node(cluster, 3, 3500));
    ck_assert_uint_eq(fault_end_for_ns(cluster, fault_find(cluster, of_n2), &of_n2), 3000 * MS);
    ck_assert_ptr_null(fault_find(cluster, (struct fault_query){.running = true, .node = 2}));
    ck_assert_ptr_nonnull(fault_find(cluster, (struct fault_query){.running = true, .node = 3}));
    rig_close(&rig);
}

TEST(an_isolated_node_stays_so_until_all_its_links_are_healed)
{
    struct rig rig;
    const struct cluster_state *cluster =
        after_run(&rig, "{'at': '2s', 'do': 'isolate', 'node': 'n2'},"
                        "{'at': '3s', 'do': 'heal', 'node': ['n1', 'n2']}, {'at': '4s', 'do': "
                        "'heal', 'node': 'n3'}");
    ck_assert(!on_link(cluster, 1, 2, 3500) && on_link(cluster, 3, 2, 3500));
    ck_assert(on_node(cluster, 2, 3500) && !on_node(cluster, 2, 4000));
    rig_close(&rig);
}

TEST(only_a_heal_that_frees_something_and_leaves_something_is_partial)
{
    struct rig rig;
    const struct cluster_state *cluster =
        after_run(&rig, "{'at': '2s', 'do': 'isolate', 'node': 'n2'},"
                        "{'at': '2s', 'do': 'pause', 'node': 'n2'},"
                        "{'at': '3s', 'do': 'heal', 'node': 'n2'},"
                        "{'at': '4s', 'do': 'heal', 'node': 'n1'}");
    const struct deed *isolate =
        fault_find(cluster, (struct fault_query){.effects = EFFECT(PARTITIONS)});
    const struct deed *pause = fault_find(cluster, (struct fault_query){.effects = EFFECT(PAUSES)});
    ck_assert_uint_eq(fault_partly_healed_ns(cluster, isolate), 4000 * MS);
    ck_assert_uint_eq(fault_partly_healed_ns(cluster, pause), NS_MAX);
    rig_close(&rig);
}
