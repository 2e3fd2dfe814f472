/* Who takes part, and how that changes (thesis chapter 4, etcd/raft's confchange). */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raft/membership.h"
#include "tests/unit/cluster.h"
#include "tests/unit/unit.h"

static const uint64_t MS = 1000000;

/* ---- arithmetic ---- */

/* "v4 r1": node 4 becomes a voter, node 1 leaves; l: a learner. "joint" and "stay" ask for a joint
 * configuration, which ends by itself or does not. */
static struct raft_change change_of(const char *text)
{
    struct raft_change change = {.transition = RAFT_TRANSITION_AUTO};
    for (; *text; text += strcspn(text, " "), text += *text == ' ') {
        if (strncmp(text, "joint", 5) == 0)
            change.transition = RAFT_TRANSITION_JOINT;
        else if (strncmp(text, "stay", 4) == 0)
            change.transition = RAFT_TRANSITION_EXPLICIT;
        else
            change.steps[change.count++] =
                (struct raft_step){*text == 'v'   ? RAFT_ADD_VOTER
                                   : *text == 'l' ? RAFT_ADD_LEARNER
                                                  : RAFT_REMOVE,
                                   (uint32_t)strtoul(text + 1, NULL, 10)};
    }
    return change;
}

static void add_set(char *text, size_t room, const char *head, const struct raft_set *set)
{
    for (uint32_t id = raft_set_next(set, 0); id; id = raft_set_next(set, id)) {
        size_t used = strlen(text);
        snprintf(text + used, room - used, "%s%u", head, id);
        head = " ";
    }
}

/* "2 3 4 and 1 2 3, learners 5, then 1" */
static const char *members_text(const struct raft_members *members, char *text, size_t room)
{
    text[0] = '\0';
    add_set(text, room, "", &members->voters);
    add_set(text, room, " and ", &members->outgoing);
    add_set(text, room, ", learners ", &members->learners);
    add_set(text, room, ", then ", &members->learners_next);
    return text;
}

static const struct {
    const char *changes[3]; /* one after the other, of voters 1, 2 and 3 */
    const char *members;    /* what they make; NULL: the last is refused */
} changes[] = {
    {{"v4"}, "1 2 3 4"},
    {{"r1"}, "2 3"},
    {{"l4", "v4"}, "1 2 3 4"},
    {{"l3"}, "1 2, learners 3"},
    {{"r9"}, "1 2 3"},
    {{"v4 r1"}, "2 3 4 and 1 2 3"},
    {{"v4 r1", ""}, "2 3 4"},
    {{"joint v4"}, "1 2 3 4 and 1 2 3"},
    {{"stay l1 v4"}, "2 3 4 and 1 2 3, then 1"},
    {{"stay l1 v4", ""}, "2 3 4, learners 1"},
    {{"r1", "r2", "r3"}, NULL}, /* nobody would vote */
    {{""}, NULL},               /* there is nothing to leave */
    {{"v4 r1", "v5"}, NULL},
    {{"v4 r1", "joint v5"}, NULL},
};

TEST_EACH(a_change_makes_other_members_or_is_refused, 0, sizeof changes / sizeof *changes)
{
    struct raft_members members = {0};
    struct raft_set fresh = {{0}};
    char text[128];
    const char *why = NULL;
    for (uint32_t id = 1; id <= 3; id++)
        raft_set_add(&members.voters, id);
    for (size_t i = 0; i < 3 && changes[_i].changes[i]; i++) {
        struct raft_change change = change_of(changes[_i].changes[i]);
        ck_assert_ptr_null(why);
        struct raft_change again = raft_change_of(raft_change_id(&change));
        why = members_change(&members, &again, &fresh);
    }
    if (changes[_i].members)
        ck_assert_str_eq(members_text(&members, text, sizeof text), changes[_i].members);
    ck_assert_int_eq(why == NULL, changes[_i].members != NULL);
}

TEST(no_more_may_vote_than_a_quorum_has_room_for)
{
    struct raft_members members = {.auto_leave = false};
    struct raft_set fresh = {{0}};
    struct raft_step more = {RAFT_ADD_VOTER, RAFT_VOTERS_MAX + 1};
    for (uint32_t id = 1; id <= RAFT_VOTERS_MAX; id++)
        raft_set_add(&members.voters, id);
    ck_assert_ptr_nonnull(members_simple(&members, &more, 1, &fresh));
    ck_assert_ptr_nonnull(members_enter(&members, &more, 1, &fresh));
    ck_assert_uint_eq(raft_set_count(&members.voters), RAFT_VOTERS_MAX);
}

/* ---- in a cluster ---- */

/* Nodes 1 .. count, of which the last does not take part yet. */
static struct cluster *with_spare(uint32_t count, struct raft_options options)
{
    struct cluster *c = cluster_new(count, options);
    raft_set_remove(&c->members.voters, count);
    cluster_start(c);
    elect(c, 1);
    return c;
}

static void ask(struct cluster *c, uint32_t leader, const char *text)
{
    struct raft_change change = change_of(text);
    propose(c, leader, raft_change_id(&change));
}

static const char *known_to(const struct cluster *c, uint32_t id)
{
    static _Thread_local char text[128];
    return members_text(c->node[id].view->members, text, sizeof text);
}

TEST(in_the_libraries_a_change_counts_when_it_is_applied)
{
    struct cluster *c = with_spare(4, etcd_options());
    ask(c, 1, "v4");
    ck_assert_str_eq(known_to(c, 1), "1 2 3");
    settle(c);
    for (uint32_t id = 1; id <= 4; id++)
        ck_assert_str_eq(known_to(c, id), "1 2 3 4");
    ck_assert_uint_eq(c->node[4].view->last, c->node[1].view->last);
    cluster_free(c);
}

TEST(in_the_paper_a_change_counts_while_it_is_in_the_log)
{
    struct cluster *c = with_spare(4, paper_options());
    isolate(c, 1);
    ask(c, 1, "v4");
    ck_assert_str_eq(known_to(c, 1), "1 2 3 4");
    elect(c, 2);
    heal(c);
    pass(c, 100 * MS); /* two heartbeats */
    ck_assert_str_eq(known_to(c, 1), "1 2 3");
    cluster_free(c);
}

TEST_EACH(a_change_is_sent_once, 0, 2)
{
    struct cluster *c = with_spare(4, _i ? paper_options() : etcd_options());
    ask(c, 1, "r3");
    ck_assert_uint_eq(flying(c, RAFT_MSG_APPEND), _i ? 1 : 2); /* the paper's has left 3 already */
    cluster_free(c);
}

TEST(a_change_that_replaces_another_in_the_log_replaces_its_members)
{
    struct cluster *c = with_spare(5, paper_options());
    isolate(c, 1);
    propose(c, 1, 7);
    ask(c, 1, "v5"); /* entry 3 */
    elect(c, 2);
    ask(c, 2, "r3"); /* entry 3 of the next term */
    ck_assert_str_eq(known_to(c, 1), "1 2 3 4 5");
    heal(c);
    pass(c, 100 * MS);
    ck_assert_str_eq(known_to(c, 1), "1 2 4");
    cluster_free(c);
}

/* The single-server bug of 2015: https://groups.google.com/g/raft-dev/c/t4xj6dJTP6E */
TEST(a_new_leader_changes_nothing_before_it_has_committed_an_entry)
{
    struct cluster *c = with_spare(4, paper_options());
    campaign(c, 2);
    lose_all(c);
    receive(c,
            (struct raft_message){
                .kind = RAFT_MSG_VOTE_REPLY, .from = 3, .to = 2, .term = c->node[2].view->term},
            NULL);
    lose_all(c);
    ck_assert_int_eq(c->node[2].view->role, RAFT_LEADER);
    ask(c, 2, "r1");
    ck_assert(said(c, RAFT_NOTE_INPUT_REFUSED));
    ck_assert_str_eq(known_to(c, 2), "1 2 3");
    cluster_free(c);
}

TEST(a_leader_takes_one_change_at_a_time)
{
    struct cluster *c = with_spare(5, etcd_options());
    ask(c, 1, "v5");
    ask(c, 1, "r2");
    ck_assert(said(c, RAFT_NOTE_INPUT_REFUSED));
    settle(c);
    ck_assert_str_eq(known_to(c, 1), "1 2 3 4 5");
    cluster_free(c);
}

/* etcd and raft-rs: "not in joint state; refusing empty conf change". */
TEST(a_change_without_steps_is_taken_only_in_a_joint_configuration)
{
    struct cluster *c = with_spare(4, etcd_options());
    ask(c, 1, "joint");
    ck_assert(said(c, RAFT_NOTE_INPUT_REFUSED));
    settle(c);
    c->note_count = 0;
    ask(c, 1, "stay v4");
    settle(c);
    ck_assert_str_eq(known_to(c, 1), "1 2 3 4 and 1 2 3");
    ask(c, 1, "");
    settle(c);
    ck_assert(!said(c, RAFT_NOTE_INPUT_REFUSED));
    ck_assert_str_eq(known_to(c, 1), "1 2 3 4");
    cluster_free(c);
}

TEST_EACH(a_joint_configuration_ends_by_itself, 0, 2)
{
    struct cluster *c = with_spare(4, _i ? paper_options() : etcd_options());
    ask(c, 1, "v4 r2");
    settle(c);
    ck_assert_str_eq(known_to(c, 1), "1 3 4");
    ck_assert_uint_eq(leader_of(c), 1);
    cluster_free(c);
}

/* etcd issue 11038: unless told otherwise it goes on leading, and takes no proposal. */
TEST_EACH(a_leader_that_is_removed_leads_on_or_steps_down, 0, 2)
{
    struct raft_options options = etcd_options();
    options.step_down_on_removal = _i;
    struct cluster *c = cluster_of(3, options);
    elect(c, 1);
    ask(c, 1, "r1");
    settle(c);
    ck_assert_int_eq(c->node[1].view->role, _i ? RAFT_FOLLOWER : RAFT_LEADER);
    propose(c, 1, 9);
    ck_assert(said(c, RAFT_NOTE_PROPOSAL_DROPPED));
    cluster_free(c);
}

/* A command follows the removal. Rows: the flavor, and whether the leader steps down. */
TEST_EACH(only_in_raft_rs_a_removed_leader_panics_at_its_next_commit, 0, 3)
{
    struct raft_options options = etcd_options();
    options.flavor = _i == 0 ? RAFT_ETCD : RAFT_RAFT_RS;
    options.step_down_on_removal = _i == 1;
    struct cluster *c = cluster_of(3, options);
    elect(c, 1);
    ask(c, 1, "r1");
    c->node[1].slow = true; /* so raft-rs takes no further step to apply the command */
    propose(c, 1, 9);
    lose_all(c);
    struct raft_message reply = {.kind = RAFT_MSG_APPEND_REPLY, .to = 1, .term = 1};
    for (reply.index = 2; reply.index <= 3; reply.index++) {
        for (reply.from = 2; reply.from <= 3; reply.from++) {
            ck_assert_int_eq(c->node[1].output.end, RAFT_GOES_ON);
            receive(c, reply, NULL);
        }
    }
    ck_assert_int_eq(c->node[1].output.end, _i == 2 ? RAFT_PANICKED : RAFT_GOES_ON);
    cluster_free(c);
}

TEST(in_the_paper_a_removed_leader_leads_on_only_if_told_to)
{
    struct raft_options options = paper_options();
    options.step_down_given = true;
    struct cluster *c = cluster_of(3, options);
    elect(c, 1);
    ask(c, 1, "r1");
    settle(c);
    ck_assert_str_eq(known_to(c, 1), "2 3");
    ck_assert_int_eq(c->node[1].view->role, RAFT_LEADER);
    propose(c, 1, 9);
    ck_assert(said(c, RAFT_NOTE_PROPOSAL_DROPPED));
    cluster_free(c);
}

TEST(in_the_paper_a_removed_leader_steps_down_when_that_is_committed)
{
    struct cluster *c = cluster_of(3, paper_options());
    elect(c, 1);
    ask(c, 1, "r1");
    ck_assert_int_eq(c->node[1].view->role, RAFT_LEADER);
    settle(c);
    ck_assert_int_eq(c->node[1].view->role, RAFT_FOLLOWER);
    cluster_free(c);
}

/* Thesis section 4.2.2, figure 4.6: of two servers the leader removes itself, and only its own log
 * says so. */
TEST(in_the_paper_a_removed_server_is_elected_while_its_removal_is_not_committed)
{
    struct cluster *c = cluster_of(2, paper_options());
    elect(c, 1);
    isolate(c, 1);
    ask(c, 1, "r1");
    cluster_restart(c, 1);
    heal(c);
    pass(c, 3000 * MS);
    ck_assert_uint_eq(leader_of(c), 2);
    ck_assert_str_eq(known_to(c, 2), "2");
    ck_assert_int_eq(c->node[1].view->role, RAFT_FOLLOWER);
    uint64_t term = c->node[1].view->term;
    pass(c, 3000 * MS);
    ck_assert_uint_eq(c->node[1].view->term, term);
    cluster_free(c);
}

/* Its log does not reach back to the change: the members of a snapshot are joint. */
TEST_EACH(a_joint_configuration_from_before_the_log_ends_by_itself_too, 0, 2)
{
    struct cluster *c = cluster_new(4, _i ? paper_options() : etcd_options());
    raft_set_remove(&c->members.voters, 2);
    for (uint32_t id = 1; id <= 3; id++)
        raft_set_add(&c->members.outgoing, id);
    c->members.auto_leave = true;
    for (uint32_t id = 1; id <= 4; id++)
        cluster_load(c, id, (struct raft_durable){.first = 11, .previous_term = 1, .term = 1}, "");
    cluster_start(c);
    elect(c, 1);
    ck_assert_str_eq(known_to(c, 1), "1 3 4");
    ck_assert(!said(c, RAFT_NOTE_INPUT_REFUSED));
    cluster_free(c);
}

/* The sanitizers see what is lost. */
TEST(a_restart_with_fewer_members_loses_no_memory)
{
    struct raft_options options = etcd_options();
    options.inflight_max = 8;
    struct cluster *c = with_spare(4, options);
    ask(c, 1, "v4");
    settle(c);
    propose(c, 1, 9);
    settle(c);
    cluster_restart(c, 1);
    ck_assert_str_eq(known_to(c, 1), "1 2 3 4");
    cluster_free(c);
}
