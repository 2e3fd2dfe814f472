#include <stdlib.h>
#include <string.h>

#include "tests/unit/rig.h"
#include "tests/unit/unit.h"

/* What clients' commands met with. */
struct tally {
    uint32_t proposed[8]; /* at each node */
    uint32_t dropped, committed;
    uint64_t first_ns; /* when the first came */
    uint64_t last_command;
    uint32_t clients; /* a bit for each that was heard of */
};

static void count(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct tally *tally = state;
    (void)cluster;
    if (record->kind == RECORD_PROPOSAL_DROPPED) {
        tally->dropped++;
        return;
    }
    if (tally->first_ns == 0)
        tally->first_ns = record->at_ns;
    tally->proposed[record->node]++;
    tally->clients |= 1u << record->index;
    ck_assert_uint_ne(record->value, tally->last_command);
    tally->last_command = record->value;
}

static struct tally tallied(const char *cluster, const char *rest)
{
    struct rig rig;
    struct text plan = {0};
    struct tally tally = {0};
    text_add(&plan,
             "'duration': '20s', 'cluster': {%s 'raft': {'election_timeout': ['150ms', '300ms'],"
             "'heartbeat': '50ms'}}, %s",
             cluster, rest);
    rig_open_whole(&rig, text_of(&plan));
    rig_begin(&rig, 1, 0);
    cluster_subscribe(&rig.world->state, KINDS(RECORD_PROPOSED, RECORD_PROPOSAL_DROPPED),
                      (struct subscription){.observe = count, .state = &tally});
    rig_run_to(&rig, 30000);
    uint32_t leader = cluster_leader(&rig.world->state);
    ck_assert_uint_ne(leader, RAFT_NONE);
    tally.committed = (uint32_t)rig.world->nodes[leader].commit;
    text_close(&plan);
    rig_close(&rig);
    return tally;
}

static uint32_t all(const struct tally *tally)
{
    uint32_t sum = 0;
    for (size_t i = 0; i < countof(tally->proposed); i++)
        sum += tally->proposed[i];
    return sum;
}

static uint32_t most(const struct tally *tally)
{
    uint32_t best = 0;
    for (size_t i = 0; i < countof(tally->proposed); i++)
        best = tally->proposed[i] > best ? tally->proposed[i] : best;
    return best;
}

TEST(commands_find_the_leader_and_stay_with_it)
{
    struct tally tally =
        tallied("'nodes': 5,", "'clients': [{'propose': {'every': '10ms', 'from': '1s'}}]");
    ck_assert_uint_ge(tally.first_ns, 1011 * NS_PER_MS);
    ck_assert_uint_eq(all(&tally), 1899);
    ck_assert_uint_ge(most(&tally), 1897);
    ck_assert_uint_ge(tally.committed + tally.dropped, 1899);
}

TEST(a_client_looks_for_the_next_leader)
{
    struct tally tally =
        tallied("'nodes': 5,", "'clients': [{'propose': {'every': '10ms', 'from': '1s'}}],"
                               "'timeline': [{'at': '5s', 'do': 'crash', 'node': 'leader'},"
                               "{'at': '10s', 'do': 'pause', 'node': 'leader'}]");
    uint32_t served = 0;
    for (uint32_t id = 1; id <= 5; id++)
        served += tally.proposed[id] > 300;
    ck_assert_uint_eq(served, 3);
    ck_assert_uint_gt(tally.committed, 1700);
}

TEST(each_client_has_its_own_times)
{
    struct tally tally = tallied("'nodes': 3,", "'clients': [{'propose': {'every': '1s'}},"
                                                "{'propose': {'every': '100ms',"
                                                " 'until': '10s'}}]");
    ck_assert_uint_eq(tally.clients, 6);
    ck_assert(all(&tally) > 110 && all(&tally) < 120);
}

TEST(a_client_in_a_zone_asks_there_first_and_is_as_far_as_the_zone)
{
    struct tally tally =
        tallied("'nodes': 4, 'zones': {'a': ['n1', 'n2'], 'b': ['n3', 'n4']},",
                "'clients': [{'propose': {'every': '2ms', 'until': '3ms'}, 'at': 'zone:b'}]");
    ck_assert_uint_eq(tally.proposed[3], 1);
    ck_assert_uint_eq(all(&tally), 1);
}

/* ---- a client's place in the network ---- */

/* Records of a producer in zone b, whose partition n1 leads alone in zone a. */
struct produced_tally {
    uint32_t cut, dropped, acked_by[4];
};

static void count_produced(void *state, const struct cluster_state *cluster,
                           const struct record *record)
{
    struct produced_tally *tally = state;
    (void)cluster;
    if (record->kind == RECORD_ACKED)
        tally->acked_by[record->node]++;
    else if (record->message == RAFT_MSG_PRODUCE || record->message == RAFT_MSG_PRODUCE_REPLY)
        *(record->detail == LOSS_CUT ? &tally->cut : &tally->dropped) += 1;
}

static struct produced_tally produced(const char *client, const char *timeline)
{
    struct rig rig;
    struct text plan = {0};
    struct produced_tally tally = {0};
    text_add(&plan,
             "'duration': '30s', 'cluster': {'nodes': 3, 'zones': {'a': ['n1'], 'b': ['n2', 'n3']},"
             "'raft': {'election_timeout': ['150ms', '300ms'], 'heartbeat': '50ms'}},"
             "'topics': [{'name': 't', 'partitions': 1, 'min_insync_replicas': 1}],"
             "'clients': [{'produce': {'topic': 't', 'every': '50ms', 'from': '5s', 'acks': 1,"
             "'timeout': '1s'}%s}], 'timeline': [%s]",
             client, timeline);
    rig_open_whole(&rig, text_of(&plan));
    rig_begin(&rig, 1, 0);
    cluster_subscribe(&rig.world->state, KINDS(RECORD_LOST, RECORD_ACKED),
                      (struct subscription){.observe = count_produced, .state = &tally});
    rig_run_to(&rig, 30000);
    text_close(&plan);
    rig_close(&rig);
    return tally;
}

TEST(a_producer_cannot_write_through_a_cut_and_finds_the_next_leader)
{
    struct produced_tally tally =
        produced(", 'at': 'zone:b'", "{'at': '10s', 'do': 'isolate', 'node': 'zone:a'}");
    ck_assert_uint_gt(tally.cut, 10);
    ck_assert_uint_lt(tally.acked_by[1], 110);
    ck_assert_uint_gt(tally.acked_by[2] + tally.acked_by[3], 300);
}

TEST(a_producer_without_a_place_cannot_be_cut_off)
{
    struct produced_tally tally = produced("", "{'at': '10s', 'do': 'isolate', 'node': 'zone:a'}");
    ck_assert_uint_eq(tally.cut + tally.dropped, 0);
}

TEST(drops_of_a_kind_reach_the_client_too)
{
    struct produced_tally tally =
        produced(", 'at': 'zone:b'", "{'at': '10s', 'for': '5s', 'do': 'drop', 'to': 'n1', "
                                     "'kinds': ['produce']}");
    ck_assert_uint_eq(tally.cut, 0);
    ck_assert_uint_gt(tally.dropped, 10);
}
