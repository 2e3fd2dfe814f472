/* Logs that do not reach back to their beginning, and who lacks what they have forgotten. */
#include "raft/membership.h"
#include "tests/unit/cluster.h"
#include "tests/unit/unit.h"

static const uint64_t MS = 1000000;

TEST(who_lacks_what_the_leader_has_forgotten_is_sent_a_snapshot)
{
    struct cluster *c = cluster_of(3, etcd_options());
    elect(c, 1);
    isolate(c, 3);
    for (uint64_t command = 1; command <= 5; command++)
        propose(c, 1, command);
    settle(c);
    tell(c, 1, (struct raft_input){.kind = RAFT_COMPACT, .value = 5});
    heal(c);
    pass(c, 300 * MS);
    ck_assert_uint_eq(c->node[1].view->first, 6);
    ck_assert_uint_gt(c->node[3].view->first, 5);
    ck_assert_uint_eq(c->node[3].view->commit, 6);
    propose(c, 1, 6);
    settle(c);
    ck_assert_uint_eq(c->node[3].view->last, 7);
    cluster_free(c);
}

/* A heartbeat of the paper is an append: its answer shows that the follower is reachable again. */
TEST(in_the_paper_a_snapshot_that_was_lost_is_sent_again)
{
    struct cluster *c = cluster_of(3, paper_options());
    elect(c, 1);
    isolate(c, 3);
    for (uint64_t command = 1; command <= 5; command++)
        propose(c, 1, command);
    settle(c);
    tell(c, 1, (struct raft_input){.kind = RAFT_COMPACT, .value = 5});
    receive(c,
            (struct raft_message){.kind = RAFT_MSG_APPEND_REPLY,
                                  .from = 3,
                                  .to = 1,
                                  .term = 1,
                                  .reject = true,
                                  .index = 6,
                                  .entry_count = 1},
            &(struct raft_entry){0}); /* a hint: at 0 the logs may agree */
    ck_assert_uint_eq(flying(c, RAFT_MSG_SNAPSHOT), 1);
    lose_all(c);
    tell(c, 1, (struct raft_input){.kind = RAFT_SNAPSHOT_LOST, .node = 3});
    propose(c, 1, 6);
    ck_assert_uint_eq(flying(c, RAFT_MSG_SNAPSHOT), 0);
    heal(c);
    pass(c, 140 * MS);
    ck_assert_uint_eq(c->node[3].view->last, 7);
    ck_assert_uint_eq(leader_of(c), 1);
    ck_assert_uint_eq(c->node[1].view->term, 1);
    cluster_free(c);
}

TEST(in_the_paper_a_snapshot_goes_to_who_has_not_been_heard_of_too)
{
    struct cluster *c = cluster_of(3, paper_options());
    isolate(c, 3);
    elect(c, 1);
    propose(c, 1, 7);
    settle(c);
    tell(c, 1, (struct raft_input){.kind = RAFT_COMPACT, .value = 2});
    heal(c);
    pass(c, 140 * MS);
    ck_assert_uint_eq(c->node[3].view->last, 2);
    cluster_free(c);
}

TEST_EACH(who_joins_is_sent_a_snapshot_that_does_not_know_of_it, 0, 2)
{
    const struct raft_change joins = {.count = 1, .steps = {{RAFT_ADD_VOTER, 2}}};
    struct cluster *c = cluster_new(2, _i ? paper_options() : etcd_options());
    raft_set_remove(&c->members.voters, 2);
    cluster_start(c);
    elect(c, 1);
    propose(c, 1, 7);
    tell(c, 1, (struct raft_input){.kind = RAFT_COMPACT, .value = 2});
    propose(c, 1, raft_change_id(&joins));
    pass(c, 140 * MS);
    ck_assert_uint_eq(c->node[2].view->commit, 3);
    cluster_free(c);
}
