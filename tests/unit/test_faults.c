/* Tests the queries for which fault was in effect at a given time. The queries are made after the
 * run has ended, as in `raftsim explain`. */
#include "sim/cluster/faults.h"
#include "tests/unit/rig.h"
#include "tests/unit/unit.h"

#define MS NS_PER_MS

/* Runs a cluster with the given timeline entries on seed 1, and returns its final state. */
static const struct cluster_state *run_timeline(struct rig *rig, const char *timeline)
{
    rig_open_led(rig, "", timeline);
    rig_run(rig, 1, RIG_DEEDS);
    return &rig->world->state;
}

static bool node_has_fault(const struct cluster_state *cluster, uint32_t node, uint64_t at_ms)
{
    return fault_find(
        cluster,
        (struct fault_query){.during = timespan_at(at_ms * MS), .node = node, .lasting = true});
}

static bool link_has_fault(const struct cluster_state *cluster, uint32_t from, uint32_t to,
                           uint64_t at_ms)
{
    return fault_find(
        cluster, (struct fault_query){.during = timespan_at(at_ms * MS), .from = from, .to = to});
}

TEST(a_fault_is_in_effect_from_its_beginning_up_to_its_end)
{
    struct rig rig;
    const struct cluster_state *cluster =
        run_timeline(&rig, "{'at': '2s', 'do': 'pause', 'node': 'n2', 'for': '1s'}");
    ck_assert(!node_has_fault(cluster, 2, 1999) && node_has_fault(cluster, 2, 2000));
    ck_assert(node_has_fault(cluster, 2, 2999) && !node_has_fault(cluster, 2, 3000));
    ck_assert(!node_has_fault(cluster, 3, 2500));
    rig_close(&rig);
}

TEST(an_action_without_a_duration_is_in_effect_at_its_instant_only)
{
    struct rig rig;
    const struct cluster_state *cluster =
        run_timeline(&rig, "{'at': '2s', 'do': 'restart', 'node': 'n2'}");
    struct fault_query query = {.during = timespan_at(2000 * MS), .effects = EFFECT(KILLS)};
    ck_assert_ptr_nonnull(fault_find(cluster, query));
    query.during = timespan_since(2001 * MS);
    ck_assert_ptr_null(fault_find(cluster, query));
    rig_close(&rig);
}

TEST(a_heal_ends_a_fault_before_its_planned_end)
{
    struct rig rig;
    const struct cluster_state *cluster = run_timeline(
        &rig, "{'at': '2s', 'do': 'pause', 'node': 'n2', 'for': '6s'}, {'at': '3s', 'do': 'heal'}");
    ck_assert(node_has_fault(cluster, 2, 2500) && !node_has_fault(cluster, 2, 3000));
    ck_assert_uint_eq(fault_end_ns(fault_find(cluster, (struct fault_query){.lasting = true})),
                      3000 * MS);
    rig_close(&rig);
}

TEST(a_healed_link_was_still_cut_before_the_heal)
{
    struct rig rig;
    const struct cluster_state *cluster = run_timeline(
        &rig, "{'at': '2s', 'do': 'cut', 'from': 'n1', 'to': 'n2'}, {'at': '3s', 'do': 'heal'}");
    ck_assert(link_has_fault(cluster, 1, 2, 2500) && !link_has_fault(cluster, 1, 2, 3000));
    ck_assert(!link_has_fault(cluster, 2, 1, 2500));
    rig_close(&rig);
}

TEST(a_heal_of_some_nodes_ends_the_fault_for_those_only)
{
    struct rig rig;
    const struct cluster_state *cluster =
        run_timeline(&rig, "{'at': '2s', 'do': 'pause', 'node': ['n2', 'n3']},"
                           "{'at': '3s', 'do': 'heal', 'node': 'n2'}");
    const struct fault_query of_n2 = {.node = 2, .lasting = true};
    ck_assert(node_has_fault(cluster, 2, 2500) && !node_has_fault(cluster, 2, 3500) &&
              node_has_fault(cluster, 3, 3500));
    ck_assert_uint_eq(fault_end_for_ns(cluster, fault_find(cluster, of_n2), &of_n2), 3000 * MS);
    ck_assert_ptr_null(fault_find(cluster, (struct fault_query){.running = true, .node = 2}));
    ck_assert_ptr_nonnull(fault_find(cluster, (struct fault_query){.running = true, .node = 3}));
    rig_close(&rig);
}

TEST(a_node_counts_as_isolated_until_all_its_links_are_healed)
{
    struct rig rig;
    const struct cluster_state *cluster =
        run_timeline(&rig, "{'at': '2s', 'do': 'isolate', 'node': 'n2'},"
                           "{'at': '3s', 'do': 'heal', 'node': ['n1', 'n2']}, {'at': '4s', 'do': "
                           "'heal', 'node': 'n3'}");
    ck_assert(!link_has_fault(cluster, 1, 2, 3500) && link_has_fault(cluster, 3, 2, 3500));
    ck_assert(node_has_fault(cluster, 2, 3500) && !node_has_fault(cluster, 2, 4000));
    rig_close(&rig);
}

TEST(a_heal_is_partial_only_if_it_ends_some_but_not_all_of_a_fault)
{
    struct rig rig;
    const struct cluster_state *cluster =
        run_timeline(&rig, "{'at': '2s', 'do': 'isolate', 'node': 'n2'},"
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

/* Queries skip groups of ended faults. One fault here never ends, and the others overlap. */
TEST(among_many_faults_a_query_finds_exactly_those_that_match)
{
    struct rig rig;
    rig_open(&rig, "'duration': '60s', 'timeline': [{'at': '20s', 'do': 'pause', 'node': 'n3'}], "
                   "'chaos': [{'every': '10ms', 'do': 'delay', 'add': '1us', "
                   "'for': {'exponential': '30ms'}}]");
    rig_run(&rig, 1, RIG_DEEDS);
    const struct cluster_state *cluster = &rig.world->state;
    ck_assert_uint_gt(cluster->deed_count, 4096);
    for (uint64_t at_ms = 0; at_ms < 62000; at_ms += 795) {
        const struct fault_query query = {.during = timespan(at_ms * MS, (at_ms + 25) * MS),
                                          .running = at_ms > 60000};
        const struct deed *next = NULL, *previous = NULL;
        uint32_t wrong = 0;
        for (uint32_t i = 0; i < cluster->deed_count; i++) {
            const struct deed *early = &cluster->deeds[i];
            const struct deed *late = &cluster->deeds[cluster->deed_count - 1 - i];
            if (fault_matches(cluster, early, &query))
                wrong += (next = fault_next(cluster, &query, next)) != early;
            if (fault_matches(cluster, late, &query))
                wrong += (previous = fault_previous(cluster, &query, previous)) != late;
        }
        ck_assert_uint_eq(wrong, 0);
        ck_assert_ptr_null(fault_next(cluster, &query, next));
        ck_assert_ptr_null(fault_previous(cluster, &query, previous));
    }
    rig_close(&rig);
}
