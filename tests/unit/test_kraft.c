/* Tests the KRaft protocol without the simulator. Each test feeds inputs to node 1, whose disk
 * writes complete at once. */
#include <string.h>

#include "raft/kraft/kraft.h"
#include "sim/base/base.h"
#include "tests/unit/unit.h"

#define MS(count) ((uint64_t)(count)*NS_PER_MS)

enum { SENT_MAX = 64, RECORDS_MAX = 8 };

struct payload {
    struct kraft_body body;
    struct raft_entry records[RECORDS_MAX];
};

struct sent {
    struct raft_message label;
    struct payload payload;
};

/* The node under test, with its clock and the messages that it has sent. */
struct bench {
    void *node;
    const struct raft_view *view;
    struct raft_output output;
    uint64_t now_ns, deadline_ns;
    struct sent sent[SENT_MAX]; /* messages sent since the last delivery or wait_until() */
    uint32_t sent_count;
    struct sent fetch; /* the last fetch request that the node sent */
    struct raft_write written;
};

/* Feeds one input to the node, and stores its next deadline and the messages that it sends. */
static void step_once(struct bench *bench, struct raft_input input)
{
    struct raft_output *output = &bench->output;
    input.now_ns = bench->now_ns;
    input.chance_key = 7;
    raft_output_clear(output);
    raft_kraft.step(bench->node, &input, output);
    bench->deadline_ns = output->deadline_ns;
    for (uint32_t i = 0; i < output->message_count; i++) {
        ck_assert(bench->sent_count < SENT_MAX);
        struct sent *sent = &bench->sent[bench->sent_count++];
        sent->label = output->messages[i];
        ck_assert(sent->label.body_size <= sizeof sent->payload);
        memcpy(&sent->payload, output->bodies + sent->label.body, sent->label.body_size);
        if (sent->label.kind == RAFT_MSG_METADATA_FETCH)
            bench->fetch = *sent;
    }
}

static void step_and_complete_writes(struct bench *bench, struct raft_input input)
{
    step_once(bench, input);
    while (bench->output.has_write) {
        bench->written = bench->output.write;
        step_once(bench, (struct raft_input){.kind = RAFT_PERSISTED, .write = &bench->written});
    }
}

/* Advances the clock to `at_ns`, and fires each of the node's timeouts on the way. */
static void wait_until(struct bench *bench, uint64_t at_ns)
{
    bench->sent_count = 0;
    while (bench->deadline_ns <= at_ns) {
        bench->now_ns = bench->deadline_ns;
        step_and_complete_writes(bench, (struct raft_input){.kind = RAFT_TIMEOUT});
    }
    bench->now_ns = at_ns;
}

/* Resets the bench and starts node 1 from the `durable` state. Nodes 1 to `voters` are the voters,
 * and the cluster has one more node that is not a member. */
static void start_node(struct bench *bench, enum raft_protocol protocol, uint32_t voters,
                       struct raft_durable durable)
{
    struct raft_members members = {0};
    for (uint32_t id = 1; id <= voters; id++)
        raft_set_add(&members.voters, id);
    struct raft_config config = {.id = 1,
                                 .nodes = voters + 1,
                                 .members = &members,
                                 .options = {.protocol = protocol,
                                             .election_min = MS(2000),
                                             .election_max = MS(2000),
                                             .candidate_min = MS(1000),
                                             .candidate_max = MS(2000),
                                             .heartbeat = MS(500),
                                             .quorum_timeout = MS(3000),
                                             .pre_vote = protocol != RAFT_KRAFT_3_9}};
    durable.first = 1;
    *bench = (struct bench){.node = raft_kraft.open(NULL, &config, &durable)};
    bench->view = raft_kraft.view(bench->node);
    step_and_complete_writes(bench, (struct raft_input){.kind = RAFT_START});
}

static void close_bench(struct bench *bench)
{
    raft_kraft.close(bench->node);
    raft_output_close(&bench->output);
}

/* Returns the last message of this kind that was sent to node `to`, or NULL. */
static const struct sent *last_message_sent_to(const struct bench *bench,
                                               enum raft_message_kind kind, uint32_t to)
{
    for (uint32_t i = bench->sent_count; i-- > 0;)
        if (bench->sent[i].label.kind == kind && bench->sent[i].label.to == to)
            return &bench->sent[i];
    return NULL;
}

/* Returns the last message of this kind sent to node `to`, and fails the test if there is none. */
static struct sent expect_sent(const struct bench *bench, enum raft_message_kind kind, uint32_t to)
{
    const struct sent *sent = last_message_sent_to(bench, kind, to);
    ck_assert_msg(sent, "no %s to n%u", raft_message_name(kind), to);
    return sent ? *sent : (struct sent){0};
}

/* Delivers a message to node 1. Sets the sender's epoch to label.term. For a pre-vote request or a
 * granted pre-vote it subtracts 1, because their `term` is the next epoch. */
static void deliver_message(struct bench *bench, struct raft_message label, struct payload payload)
{
    label.to = 1;
    label.body_size = sizeof payload;
    payload.body.epoch = label.term - (label.kind == RAFT_MSG_PREVOTE ||
                                       (label.kind == RAFT_MSG_PREVOTE_REPLY && !label.reject));
    bench->sent_count = 0;
    step_and_complete_writes(
        bench, (struct raft_input){.kind = RAFT_RECEIVE, .message = &label, .body = &payload});
}

/* Delivers a message to node 1 with request id 1 and no log entries. */
static void deliver_request(struct bench *bench, struct raft_message label)
{
    deliver_message(bench, label, (struct payload){.body.request = 1});
}

static void answer_vote_request(struct bench *bench, const struct sent *asked, bool reject)
{
    bool prevote = asked->label.kind == RAFT_MSG_PREVOTE;
    deliver_message(
        bench,
        (struct raft_message){.kind = prevote ? RAFT_MSG_PREVOTE_REPLY : RAFT_MSG_VOTE_REPLY,
                              .from = asked->label.to,
                              .term = reject ? asked->payload.body.epoch : asked->label.term,
                              .reject = reject},
        (struct payload){.body.request = asked->payload.body.request});
}

/* Starts node 1 as one of three voters, and makes it the leader with the vote of n2. */
static void start_as_leader(struct bench *bench, enum raft_protocol protocol,
                            struct raft_durable durable)
{
    start_node(bench, protocol, 3, durable);
    step_and_complete_writes(bench, (struct raft_input){.kind = RAFT_CAMPAIGN});
    for (int round = protocol == RAFT_KRAFT_3_9; round < 2; round++) {
        struct sent asked = expect_sent(bench, round ? RAFT_MSG_VOTE : RAFT_MSG_PREVOTE, 2);
        answer_vote_request(bench, &asked, false);
    }
    ck_assert_int_eq(bench->view->role, RAFT_LEADER);
}

/* Delivers a fetch from follower `from`, whose log matches node 1's log and ends at `index`. */
static void deliver_fetch_from(struct bench *bench, uint32_t from, uint64_t index)
{
    deliver_request(bench,
                    (struct raft_message){.kind = RAFT_MSG_METADATA_FETCH,
                                          .from = from,
                                          .term = bench->view->term,
                                          .index = index,
                                          .log_term = raft_kraft.entry(bench->node, index).term,
                                          .commit = bench->view->commit});
}

/* Starts node 1 as one of three voters, and makes it follow n2 in epoch 5. */
static void start_as_follower(struct bench *bench, enum raft_protocol protocol,
                              struct raft_durable durable)
{
    start_node(bench, protocol, 3, durable);
    deliver_request(bench,
                    (struct raft_message){.kind = RAFT_MSG_BEGIN_EPOCH, .from = 2, .term = 5});
    ck_assert_uint_eq(bench->view->lead, 2);
}

/* Delivers the reply of n2, the leader in epoch 5, to the node's last fetch. With `diverges`, the
 * reply says that the two logs diverge. */
static void answer_fetch(struct bench *bench, struct raft_message label, bool diverges)
{
    label.kind = RAFT_MSG_METADATA_FETCH_REPLY;
    label.from = 2;
    label.term = 5;
    deliver_message(
        bench, label,
        (struct payload){.body = {.request = bench->fetch.payload.body.request,
                                  .leader = 2,
                                  .answer = diverges ? KRAFT_DIVERGES : KRAFT_RECORDS}});
}

static const struct raft_durable empty = {0};

/* ---- followers ---- */

TEST(a_follower_campaigns_exactly_one_fetch_timeout_after_its_last_fetch_was_answered)
{
    struct bench bench;
    start_as_follower(&bench, RAFT_KRAFT_3_9, empty);
    wait_until(&bench, MS(300));
    answer_fetch(&bench, (struct raft_message){0}, false);
    wait_until(&bench, MS(1500));
    deliver_request(&bench,
                    (struct raft_message){.kind = RAFT_MSG_BEGIN_EPOCH, .from = 2, .term = 5});
    wait_until(&bench, MS(2300) - 1);
    ck_assert_int_eq(bench.view->role, RAFT_FOLLOWER);
    wait_until(&bench, MS(2300));
    ck_assert_int_eq(bench.view->role, RAFT_CANDIDATE);
    ck_assert_uint_eq(bench.view->term, 6);
    close_bench(&bench);
}

TEST(a_follower_grants_pre_votes_only_until_its_first_fetch_is_answered)
{
    struct bench bench;
    const struct raft_message prevote = {.kind = RAFT_MSG_PREVOTE, .from = 3, .term = 6};
    start_as_follower(&bench, RAFT_KRAFT_4_0, empty);
    deliver_request(&bench, prevote);
    ck_assert(!expect_sent(&bench, RAFT_MSG_PREVOTE_REPLY, 3).label.reject);
    answer_fetch(&bench, (struct raft_message){0}, false);
    deliver_request(&bench, prevote);
    ck_assert(expect_sent(&bench, RAFT_MSG_PREVOTE_REPLY, 3).label.reject);
    ck_assert_uint_eq(bench.view->term, 5);
    close_bench(&bench);
}

TEST(a_follower_truncates_its_log_where_it_diverges_from_the_leader)
{
    static const struct raft_entry log[] = {{1, 0}, {1, 0}, {3, 0}, {3, 0}};
    struct bench bench;
    start_as_follower(&bench, RAFT_KRAFT_4_3,
                      (struct raft_durable){.term = 3, .count = 4, .entries = log});
    answer_fetch(&bench, (struct raft_message){.index = 3, .log_term = 2}, true);
    ck_assert_uint_eq(bench.fetch.label.index, 2);
    answer_fetch(&bench, (struct raft_message){.index = 1, .log_term = 1}, true);
    ck_assert_uint_eq(bench.fetch.label.index, 1);
    ck_assert_uint_eq(bench.written.last_index, 1);
    close_bench(&bench);
}

TEST(a_follower_whose_fetch_fails_asks_another_voter_who_leads)
{
    struct bench bench;
    start_as_follower(&bench, RAFT_KRAFT_4_3, empty);
    step_and_complete_writes(&bench, (struct raft_input){.kind = RAFT_UNREACHABLE, .node = 2});
    wait_until(&bench, KRAFT_RETRY_NS);
    ck_assert_uint_eq(bench.fetch.label.to, 3);
    deliver_message(
        &bench,
        (struct raft_message){
            .kind = RAFT_MSG_METADATA_FETCH_REPLY, .from = 3, .term = 6, .reject = true},
        (struct payload){.body = {.request = bench.fetch.payload.body.request, .leader = 3}});
    ck_assert_uint_eq(bench.view->lead, 3);
    ck_assert_uint_eq(bench.fetch.label.term, 6);
    close_bench(&bench);
}

/* ---- votes ---- */

TEST(a_vote_is_sent_only_after_it_is_stored_and_is_granted_only_once)
{
    struct bench bench;
    struct payload payload = {.body.epoch = 1};
    struct raft_message vote = {
        .kind = RAFT_MSG_VOTE, .from = 2, .term = 1, .body_size = sizeof payload};
    start_node(&bench, RAFT_KRAFT_4_3, 3, empty);
    step_and_complete_writes(
        &bench, (struct raft_input){.kind = RAFT_RECEIVE, .message = &vote, .body = &payload});
    ck_assert_uint_eq(bench.written.vote, 2);
    ck_assert_uint_eq(expect_sent(&bench, RAFT_MSG_VOTE_REPLY, 2).label.wait, bench.written.ticket);
    vote.from = 3;
    deliver_request(&bench, vote);
    ck_assert(expect_sent(&bench, RAFT_MSG_VOTE_REPLY, 3).label.reject);
    close_bench(&bench);
}

TEST(a_refused_candidate_of_a_later_epoch_deposes_the_leader)
{
    struct bench bench;
    start_as_leader(&bench, RAFT_KRAFT_3_9, empty);
    deliver_request(&bench, (struct raft_message){.kind = RAFT_MSG_VOTE, .from = 3, .term = 9});
    ck_assert(expect_sent(&bench, RAFT_MSG_VOTE_REPLY, 3).label.reject);
    ck_assert_int_eq(bench.view->role, RAFT_FOLLOWER);
    ck_assert_uint_eq(bench.view->term, 9);
    close_bench(&bench);
}

TEST_EACH(a_candidate_that_a_majority_refuses_backs_off_only_before_4_1, RAFT_KRAFT_3_9,
          RAFT_KRAFT_4_3 + 1)
{
    enum raft_protocol protocol = (enum raft_protocol)_i;
    struct bench bench;
    start_node(&bench, protocol, 3, empty);
    step_and_complete_writes(&bench, (struct raft_input){.kind = RAFT_CAMPAIGN});
    if (protocol != RAFT_KRAFT_3_9) {
        struct sent asked = expect_sent(&bench, RAFT_MSG_PREVOTE, 2);
        answer_vote_request(&bench, &asked, false);
    }
    struct sent asked[] = {expect_sent(&bench, RAFT_MSG_VOTE, 2),
                           expect_sent(&bench, RAFT_MSG_VOTE, 3)};
    answer_vote_request(&bench, &asked[0], true);
    answer_vote_request(&bench, &asked[1], true);
    wait_until(&bench, MS(100));
    bool waits = bench.view->role == RAFT_CANDIDATE && bench.view->term == 1;
    ck_assert(waits == (protocol >= RAFT_KRAFT_4_1));
    close_bench(&bench);
}

/* Returns the back-off of node 1 after both voters have granted its pre-vote and refused its vote.
 */
static uint64_t lose_election(struct bench *bench)
{
    struct sent prevote = expect_sent(bench, RAFT_MSG_PREVOTE, 2);
    answer_vote_request(bench, &prevote, false);
    struct sent asked[] = {expect_sent(bench, RAFT_MSG_VOTE, 2),
                           expect_sent(bench, RAFT_MSG_VOTE, 3)};
    answer_vote_request(bench, &asked[0], true);
    answer_vote_request(bench, &asked[1], true);
    ck_assert_int_eq(bench->view->role, RAFT_CANDIDATE);
    return bench->deadline_ns - bench->now_ns;
}

TEST(the_back_off_of_4_0_grows_from_50_ms_to_a_second_with_jitter)
{
    struct bench bench;
    uint64_t longest_ns = 0;
    start_node(&bench, RAFT_KRAFT_4_0, 3, empty);
    step_and_complete_writes(&bench, (struct raft_input){.kind = RAFT_CAMPAIGN});
    for (uint32_t defeats = 1; defeats <= 20; defeats++) {
        uint64_t wait_ns = lose_election(&bench);
        ck_assert_uint_ge(wait_ns, MS(50));
        ck_assert_uint_le(wait_ns, MS(50) * ((UINT64_C(1) << defeats) - 1));
        longest_ns = max_u64(longest_ns, wait_ns);
        wait_until(&bench, bench.deadline_ns);
    }
    ck_assert(longest_ns > MS(1000) && longest_ns < MS(1050));
    close_bench(&bench);
}

/* ---- leaders ---- */

TEST(a_waiting_fetch_is_answered_when_the_leader_appends_its_idle_record)
{
    struct bench bench;
    start_as_leader(&bench, RAFT_KRAFT_3_9, empty);
    wait_until(&bench, MS(100));
    deliver_fetch_from(&bench, 2, 1);
    ck_assert_uint_eq(bench.view->commit, 1);
    wait_until(&bench, MS(500) + KRAFT_LINGER_NS - 1);
    ck_assert(!last_message_sent_to(&bench, RAFT_MSG_METADATA_FETCH_REPLY, 2));
    wait_until(&bench, MS(500) + KRAFT_LINGER_NS);
    ck_assert_uint_eq(expect_sent(&bench, RAFT_MSG_METADATA_FETCH_REPLY, 2).label.entry_count, 1);
    close_bench(&bench);
}

TEST_EACH(a_new_high_watermark_answers_the_fetch_of_an_observer_since_4_1, RAFT_KRAFT_3_9,
          RAFT_KRAFT_4_3 + 1)
{
    struct bench bench;
    start_as_leader(&bench, (enum raft_protocol)_i, empty);
    deliver_fetch_from(&bench, 4, 1);
    ck_assert_uint_eq(bench.view->commit, 0);
    deliver_fetch_from(&bench, 2, 1);
    const struct sent *reply = last_message_sent_to(&bench, RAFT_MSG_METADATA_FETCH_REPLY, 4);
    ck_assert((reply && reply->label.commit == 1) == (_i >= RAFT_KRAFT_4_1));
    close_bench(&bench);
}

TEST_EACH(a_leader_announces_its_epoch_to_a_fetching_voter_except_in_4_3, RAFT_KRAFT_3_9,
          RAFT_KRAFT_4_3 + 1)
{
    struct bench bench;
    start_as_leader(&bench, (enum raft_protocol)_i, empty);
    wait_until(&bench, MS(1900));
    deliver_fetch_from(&bench, 2, 1);
    wait_until(&bench, MS(2000));
    expect_sent(&bench, RAFT_MSG_BEGIN_EPOCH, 3);
    ck_assert(!last_message_sent_to(&bench, RAFT_MSG_BEGIN_EPOCH, 2) == (_i == RAFT_KRAFT_4_3));
    close_bench(&bench);
}

TEST(the_high_watermark_waits_for_the_first_record_of_the_epoch)
{
    static const struct raft_entry log[] = {{1, 0}, {1, 0}};
    struct bench bench;
    start_as_leader(&bench, RAFT_KRAFT_4_0,
                    (struct raft_durable){.term = 1, .count = 2, .entries = log});
    deliver_fetch_from(&bench, 2, 2);
    ck_assert_uint_eq(bench.view->commit, 0);
    deliver_fetch_from(&bench, 2, 3);
    ck_assert_uint_eq(bench.view->commit, 3);
    close_bench(&bench);
}

TEST(a_leader_resigns_when_no_majority_has_fetched_for_the_quorum_timeout)
{
    struct bench bench;
    start_as_leader(&bench, RAFT_KRAFT_4_0, empty);
    wait_until(&bench, MS(1000));
    deliver_fetch_from(&bench, 3, 1);
    wait_until(&bench, MS(4000) - 1);
    deliver_fetch_from(&bench, 4, 1);
    ck_assert_int_eq(bench.view->role, RAFT_LEADER);
    wait_until(&bench, MS(4000));
    ck_assert_int_eq(bench.view->role, RAFT_FOLLOWER);
    ck_assert_uint_eq(expect_sent(&bench, RAFT_MSG_END_EPOCH, 3).payload.body.place, 0);
    ck_assert_uint_eq(expect_sent(&bench, RAFT_MSG_END_EPOCH, 2).payload.body.place, 1);
    close_bench(&bench);
}

TEST(a_transfer_makes_the_leader_resign_with_the_target_as_first_successor)
{
    struct bench bench;
    start_as_leader(&bench, RAFT_KRAFT_4_3, empty);
    deliver_fetch_from(&bench, 2, 1);
    step_and_complete_writes(&bench, (struct raft_input){.kind = RAFT_TRANSFER, .node = 3});
    ck_assert_uint_eq(expect_sent(&bench, RAFT_MSG_END_EPOCH, 3).payload.body.place, 0);
    ck_assert_uint_eq(expect_sent(&bench, RAFT_MSG_END_EPOCH, 2).payload.body.place, 1);
    close_bench(&bench);
}

TEST(the_second_of_two_successors_waits_half_a_second)
{
    struct bench bench;
    start_as_follower(&bench, RAFT_KRAFT_3_9, empty);
    deliver_message(&bench, (struct raft_message){.kind = RAFT_MSG_END_EPOCH, .from = 2, .term = 5},
                    (struct payload){.body = {.place = 1, .successors = 2}});
    ck_assert_uint_eq(bench.deadline_ns, MS(500));
    close_bench(&bench);
}

TEST(a_leader_that_restarts_has_resigned)
{
    const struct raft_entry log[] = {{4, kraft_leader_change_id(1)}};
    struct bench bench;
    start_node(&bench, RAFT_KRAFT_3_9, 3,
               (struct raft_durable){.term = 4, .vote = 1, .count = 1, .entries = log});
    ck_assert_int_eq(bench.view->role, RAFT_FOLLOWER);
    ck_assert_uint_eq(expect_sent(&bench, RAFT_MSG_END_EPOCH, 2).label.term, 4);
    close_bench(&bench);
}

/* ---- changes to the set of voters ---- */

/* Proposes the change, and returns the number of voters afterwards. */
static uint32_t propose_voter_change(struct bench *bench, enum raft_change_kind kind, uint32_t node)
{
    struct raft_change one = {.count = 1, .steps = {{(uint8_t)kind, node}}};
    step_and_complete_writes(
        bench, (struct raft_input){.kind = RAFT_PROPOSE, .value = raft_change_id(&one)});
    return raft_set_count(&bench->view->members->voters);
}

TEST(a_voter_is_added_once_it_has_caught_up_and_one_change_waits_for_the_other)
{
    struct bench bench;
    start_as_leader(&bench, RAFT_KRAFT_4_3, empty);
    ck_assert_uint_eq(propose_voter_change(&bench, RAFT_REMOVE, 3), 3);
    deliver_fetch_from(&bench, 2, 1);
    ck_assert_uint_eq(propose_voter_change(&bench, RAFT_ADD_VOTER, 4), 3);
    deliver_fetch_from(&bench, 4, 1);
    ck_assert_uint_eq(propose_voter_change(&bench, RAFT_ADD_VOTER, 4), 4);
    deliver_fetch_from(&bench, 2, 2);
    ck_assert_uint_eq(propose_voter_change(&bench, RAFT_REMOVE, 3), 4);
    deliver_fetch_from(&bench, 4, 2);
    ck_assert_uint_eq(propose_voter_change(&bench, RAFT_REMOVE, 3), 3);
    close_bench(&bench);
}

TEST(a_leader_that_removes_itself_resigns_when_the_removal_is_committed)
{
    struct bench bench;
    start_as_leader(&bench, RAFT_KRAFT_4_3, empty);
    deliver_fetch_from(&bench, 2, 1);
    ck_assert_uint_eq(propose_voter_change(&bench, RAFT_REMOVE, 1), 2);
    deliver_fetch_from(&bench, 2, 2);
    ck_assert_int_eq(bench.view->role, RAFT_LEADER);
    deliver_fetch_from(&bench, 3, 2);
    ck_assert_uint_eq(bench.view->commit, 2);
    ck_assert_int_eq(bench.view->role, RAFT_FOLLOWER);
    close_bench(&bench);
}
