/* Timeouts that replace the usual ones after a failed election: RabbitMQ's and NATS's. */
#include "tests/unit/cluster.h"
#include "tests/unit/unit.h"

#define MS(count) ((count)*UINT64_C(1000000))

static struct raft_options short_votes(void)
{
    struct raft_options options = paper_options();
    options.pre_vote = true;
    options.candidate_min = MS(5000);
    options.candidate_max = MS(6000);
    options.vote_timeout_ns = (struct raft_range){MS(10), MS(60)};
    return options;
}

static bool waits_between(const struct cluster *c, uint32_t id, uint64_t min_ns, uint64_t max_ns)
{
    uint64_t left_ns = c->node[id].deadline_ns - c->now_ns;
    return left_ns >= min_ns && left_ns <= max_ns;
}

/* Node 1 wins a pre-vote, and its requests for votes are lost. */
static struct cluster *with_candidate(struct raft_options options)
{
    struct cluster *c = cluster_of(3, options);
    isolate(c, 1);
    campaign(c, 1);
    receive(c, (struct raft_message){.kind = RAFT_MSG_PREVOTE_REPLY, .from = 2, .to = 1, .term = 1},
            NULL);
    lose_all(c);
    ck_assert_int_eq(c->node[1].view->role, RAFT_CANDIDATE);
    return c;
}

TEST(an_unanswered_pre_vote_keeps_the_candidate_timeout)
{
    struct cluster *c = cluster_of(3, short_votes());
    campaign(c, 1);
    ck_assert_int_eq(c->node[1].view->role, RAFT_PRE_CANDIDATE);
    ck_assert(waits_between(c, 1, MS(5000), MS(6000)));
    cluster_free(c);
}

TEST(a_candidate_retries_after_the_vote_timeout_without_a_pre_vote)
{
    struct cluster *c = with_candidate(short_votes());
    ck_assert(waits_between(c, 1, MS(10), MS(60)));
    pass_for(c, 1, c->node[1].view->timeout);
    ck_assert_int_eq(c->node[1].view->role, RAFT_CANDIDATE);
    ck_assert_uint_eq(c->node[1].view->term, 2);
    cluster_free(c);
}

TEST(later_retries_wait_up_to_a_candidate_timeout_longer)
{
    struct cluster *c = with_candidate(short_votes());
    uint64_t longest = 0;
    for (int retry = 0; retry < 100; retry++) {
        c->note_count = 0;
        campaign(c, 1);
        lose_all(c);
        ck_assert(waits_between(c, 1, MS(10), MS(5010)));
        if (c->node[1].view->timeout > longest)
            longest = c->node[1].view->timeout;
    }
    ck_assert_uint_gt(longest, MS(4500));
    cluster_free(c);
}

TEST(without_a_vote_timeout_a_retry_begins_with_a_pre_vote)
{
    struct raft_options options = short_votes();
    options.vote_timeout_ns = (struct raft_range){0};
    struct cluster *c = with_candidate(options);
    ck_assert(waits_between(c, 1, MS(5000), MS(6000)));
    pass_for(c, 1, c->node[1].view->timeout);
    ck_assert_int_eq(c->node[1].view->role, RAFT_PRE_CANDIDATE);
    cluster_free(c);
}

/* Node 1, whose log ends in term 1, has rejected this request of node 2, whose log is empty. */
static struct cluster *after_rejecting(enum raft_message_kind kind, uint64_t term, uint32_t vote)
{
    struct raft_options options = paper_options();
    options.newer_log_timeout_ns = (struct raft_range){MS(10), MS(20)};
    struct cluster *c = cluster_new(3, options);
    cluster_load(c, 1, (struct raft_durable){.term = 1, .vote = vote}, "1");
    cluster_start(c);
    pass(c, MS(50));
    receive(c, (struct raft_message){.kind = (uint8_t)kind, .from = 2, .to = 1, .term = term},
            NULL);
    ck_assert(c->network.at[0].message.reject);
    return c;
}

TEST(a_follower_that_rejects_an_older_log_campaigns_after_the_newer_log_timeout)
{
    struct cluster *c = after_rejecting(RAFT_MSG_VOTE, 2, 3);
    ck_assert(waits_between(c, 1, MS(10), MS(20)));
    pass(c, MS(20));
    ck_assert_uint_eq(leader_of(c), 1);
    cluster_free(c);
}

TEST(a_follower_that_has_voted_in_that_term_keeps_its_timer)
{
    struct cluster *c = after_rejecting(RAFT_MSG_VOTE, 1, 3);
    ck_assert(waits_between(c, 1, MS(100), MS(250)));
    cluster_free(c);
}

TEST(rejecting_a_pre_vote_does_not_shorten_the_timer)
{
    struct cluster *c = after_rejecting(RAFT_MSG_PREVOTE, 2, 3);
    ck_assert(waits_between(c, 1, MS(100), MS(250)));
    cluster_free(c);
}
