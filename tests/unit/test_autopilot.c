/* Tests automatic membership changes, as in HashiCorp's autopilot: members leave on SIGTERM, are
 * removed when they are dead, and rejoin when they return. */
#include <inttypes.h>

#include "tests/unit/rig.h"
#include "tests/unit/unit.h"

struct changes {
    uint64_t seen;
    struct text text; /* a line per change; "20: 12 +3" is at 20 s, voters 1 and 2, learner 3 */
};

static void record_membership_change(void *state, const struct cluster_state *cluster,
                                     const struct record *record)
{
    struct changes *changes = state;
    if (!members_changed(cluster, &changes->seen))
        return;
    text_add(&changes->text, "%" PRIu64 ": ", record->at_ns / NS_PER_S);
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (is_voter(cluster, id))
            text_add(&changes->text, "%u", id);
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (raft_set_has(&cluster->members.learners, id))
            text_add(&changes->text, " +%u", id);
    text_add(&changes->text, "\n");
}

/* Opens a 45 s scenario in which n1 leads from the start and no election timeout expires. */
static void open_with_leader(struct rig *rig, uint32_t nodes, const char *raft,
                             const char *timeline)
{
    struct text plan = {0};
    text_add(&plan,
             "'duration': '45s', 'cluster': {'nodes': %u, 'raft': {'election_timeout': ['50s', "
             "'90s'], 'heartbeat': '100ms', %s}}, 'timeline': [{'at': '1ms', 'do': 'campaign', "
             "'node': 'n1'}, %s]",
             nodes, raft, timeline);
    rig_open_whole(rig, text_of(&plan));
    text_close(&plan);
}

#define LEAVES "'stop_leaves': true"
#define REMOVES "'remove_dead_after': '5s'"
#define AT_2S(action, rest) "{'at': '2s', 'do': '" action "', " rest "}"

static const struct {
    uint32_t nodes;
    const char *raft, *timeline, *changes;
} cases[] = {
    {3, "'stop_leaves': false", AT_2S("stop", "'node': 'n3'"), ""},
    {3, LEAVES, AT_2S("stop", "'node': 'n3'"), "2: 12\n"},
    {3, LEAVES, AT_2S("crash", "'node': 'n3'"), ""},
    {3, LEAVES, AT_2S("stop", "'node': 'n1'"), "2: 23\n"},
    {3, LEAVES ", 'stop_hands_over': true", AT_2S("stop", "'node': 'n1'"), "2: 23\n"},
    /* All nodes stop, but the last voter is never removed. */
    {3, LEAVES, AT_2S("stop", "'node': 'all'"), "2: 13\n2: 1\n"},
    /* n3 is isolated, so the leader never receives its request to leave. */
    {3, LEAVES, AT_2S("isolate", "'node': 'n3'") ", " AT_2S("stop", "'node': 'n3'"), ""},
    {3, LEAVES, AT_2S("stop", "'node': 'n3', 'for': '3s'"), "2: 12\n5: 12 +3\n20: 123\n"},
    {3, LEAVES ", 'flavor': 'etcd'", AT_2S("stop", "'node': 'n3', 'for': '3s'"),
     "2: 12\n5: 12 +3\n20: 123\n"},
    {3, LEAVES ", 'rejoin': false", AT_2S("stop", "'node': 'n3', 'for': '3s'"), "2: 12\n"},
    /* A node that an operator has removed does not rejoin when it restarts. */
    {3, LEAVES,
     AT_2S("stop", "'node': 'n3', 'for': '3s'") ", {'at': '4s', 'do': 'remove-node', 'node': 'n3'}",
     "2: 12\n"},
    {3, REMOVES, AT_2S("crash", "'node': 'n3'"), "10: 12\n"},
    {3, "'remove_dead_after': '9s'", AT_2S("crash", "'node': 'n3'"), "20: 12\n"},
    {3, REMOVES, AT_2S("crash", "'node': 'n3', 'for': '7s'"), ""},
    {3, REMOVES ", 'min_voters': 3", AT_2S("crash", "'node': 'n3'"), ""},
    {3, REMOVES, AT_2S("isolate", "'node': 'n3', 'for': '13s'"), "10: 12\n15: 12 +3\n30: 123\n"},
    /* n2 can still reach n3, so n3 does not count as dead. */
    {3, REMOVES, AT_2S("cut", "'from': 'n1', 'to': 'n3', 'both': true"), ""},
    {5, REMOVES, AT_2S("crash", "'node': ['n4', 'n5']"), "10: 1235\n10: 123\n"},
    /* Dead voters are removed only if they are fewer than half of all voters. */
    {2, REMOVES, AT_2S("crash", "'node': 'n2'"), ""},
    {5, REMOVES, AT_2S("crash", "'node': ['n3', 'n4', 'n5']"), ""},
};

TEST_EACH(members_that_leave_or_die_are_removed_by_the_rules_of_autopilot, 0, countof(cases))
{
    struct rig rig;
    struct changes changes = {0};
    open_with_leader(&rig, cases[_i].nodes, cases[_i].raft, cases[_i].timeline);
    rig_begin(&rig, 1, KINDS(RECORD_CRASHED));
    cluster_subscribe(
        &rig.world->state, MEMBERS_RECORDS,
        (struct subscription){.observe = record_membership_change, .state = &changes});
    rig_run_to(&rig, 45000);
    ck_assert_str_eq(text_of(&changes.text), cases[_i].changes);
    text_close(&changes.text);
    rig_close(&rig);
}

TEST(a_node_that_leaves_exits_once_it_is_removed_or_after_five_seconds)
{
    struct rig rig;
    open_with_leader(&rig, 3, LEAVES,
                     AT_2S("stop", "'node': 'n3'") ", {'at': '9s', 'do': 'isolate', 'node': 'n2'}, "
                                                   "{'at': '10s', 'do': 'stop', 'node': 'n2'}");
    ck_assert_str_eq(rig_run(&rig, 1, KINDS(RECORD_CRASHED)),
                     "2100 crashed n3\n15000 crashed n2\n");
    rig_close(&rig);
}

/* n3 restarts and receives no messages for 20 s. It does not use pre-vote, so it raises the term
 * unless it left the cluster when it stopped. */
TEST_EACH(a_node_that_left_does_not_raise_the_term_when_it_returns, 0, 2)
{
    struct rig rig;
    struct text plan = {0};
    text_add(&plan,
             "'duration': '30s', 'cluster': {'nodes': 3, 'raft': {'election_timeout': ['1s', "
             "'2s'], 'heartbeat': '100ms', 'sticky': true, 'stop_leaves': %s}}, 'timeline': ["
             "{'at': '1ms', 'do': 'campaign', 'node': 'n1'}, %s, "
             "{'at': '4s', 'do': 'cut', 'to': 'n3', 'for': '20s'}]",
             _i ? "true" : "false", AT_2S("stop", "'node': 'n3', 'for': '3s'"));
    rig_open_whole(&rig, text_of(&plan));
    rig_run(&rig, 1, KINDS(RECORD_CRASHED));
    ck_assert_int_eq(rig.world->nodes[1].state.term == 1, _i);
    ck_assert_uint_ne(rig.world->nodes[3].lead, RAFT_NONE);
    text_close(&plan);
    rig_close(&rig);
}
