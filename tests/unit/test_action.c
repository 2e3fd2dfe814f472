#include <stdlib.h>
#include <string.h>

#include "sim/cluster/world/deed.h"
#include "tests/unit/rig.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

TEST(a_stalled_disk_gets_nothing_done)
{
    struct rig rig;
    rig_open_led(&rig, "'disk': {'fsync': '2ms'},",
                 "{'at': '2s', 'do': 'disk-stall', 'node': 'n1', 'blocks': 'writes', 'for': '1s'},"
                 "{'at': '2500ms', 'do': 'propose', 'node': 'n1'}");
    rig_run(&rig, 1, KINDS(RECORD_WRITE, RECORD_DURABLE));
    const char *write = strstr(text_of(&rig.story), "2500 write n1\n");
    ck_assert_ptr_nonnull(write);
    ck_assert_ptr_nonnull(strstr(write, "3000 durable n1\n"));
    rig_close(&rig);
}

TEST(a_write_that_outlasts_the_election_timeout_holds_the_node_that_waits_for_it)
{
    struct rig rig;
    rig_open_whole(
        &rig, "'duration': '5s', 'cluster': {'nodes': 1, 'raft': {'election_timeout': "
              "['300ms', '400ms'], 'heartbeat': '50ms'}}, 'disk': {'fsync': '2ms'}, 'timeline': ["
              "{'at': '2s', 'do': 'disk-stall', 'node': 'n1', 'blocks': 'node', 'for': '1s'},"
              "{'at': '2500ms', 'do': 'propose', 'node': 'n1'}]");
    ck_assert_str_eq(rig_run(&rig, 1, KINDS(RECORD_PAUSED, RECORD_RESUMED)),
                     "2800 paused n1\n3000 resumed n1\n");
    rig_close(&rig);
}

TEST(a_slow_disk_takes_the_time_given)
{
    struct rig rig;
    rig_open_led(&rig, "'disk': {'fsync': '2ms'},",
                 "{'at': '2s', 'do': 'disk-slow', 'node': 'n1', 'fsync': '700ms', 'for': '1s'},"
                 "{'at': '2200ms', 'do': 'propose', 'node': 'n1'}");
    rig_run(&rig, 1, KINDS(RECORD_WRITE, RECORD_DURABLE));
    const char *write = strstr(text_of(&rig.story), "2200 write n1\n");
    ck_assert_ptr_nonnull(write);
    ck_assert_ptr_nonnull(strstr(write, "2900 durable n1\n"));
    rig_close(&rig);
}

TEST(a_full_disk_stops_the_node_until_there_is_room)
{
    struct rig rig;
    rig_open_led(&rig, "",
                 "{'at': '2s', 'do': 'disk-full', 'node': 'n1', 'for': '1s'},"
                 "{'at': '2500ms', 'do': 'propose', 'node': 'n1'}");
    ck_assert_str_eq(rig_run(&rig, 1, KINDS(RECORD_CRASHED, RECORD_ACTION_END, RECORD_STARTED)),
                     "0 started n1\n0 started n2\n0 started n3\n"
                     "2500 crashed n1\n3000 action_end n1\n3000 started n1\n");
    rig_close(&rig);
}

TEST(a_lie_is_lost_in_a_crash_and_true_at_its_end)
{
    struct rig rig;
    rig_open_led(&rig, "",
                 "{'at': '2s', 'do': 'disk-lie', 'node': ['n1', 'n2'], 'for': '2s'},"
                 "{'at': '2500ms', 'do': 'propose', 'node': 'n1'},"
                 "{'at': '3s', 'do': 'crash', 'node': 'n2', 'for': '5s'}");
    rig_begin(&rig, 1, KINDS(RECORD_WRITE_LOST));
    rig_run_to(&rig, 2000);
    uint64_t before = rig.world->nodes[1].state.disk.durable.count;
    rig_run_to(&rig, 3500);
    ck_assert_uint_eq(rig.world->nodes[1].state.disk.durable.count, before);
    ck_assert_ptr_nonnull(strstr(text_of(&rig.story), "3000 write_lost n2\n"));
    rig_run_to(&rig, 4500);
    ck_assert_uint_eq(rig.world->nodes[1].state.disk.durable.count, before + 1);
    rig_close(&rig);
}

TEST(the_last_drift_that_runs_counts)
{
    struct rig rig;
    rig_open_led(
        &rig, "'clock': {'n2': {'drift_ppm': 50}},",
        "{'at': '2s', 'do': 'clock-drift', 'node': 'n2', 'ppm': 100, 'for': '3s'},"
        "{'at': '3s', 'do': 'clock-drift', 'node': ['n2', 'n3'], 'ppm': -200, 'for': '1s'}");
    static const struct {
        uint64_t at_ms;
        int64_t ppm;
    } course[] = {{1500, 50}, {2500, 100}, {3500, -200}, {4500, 100}, {5500, 50}};
    rig_begin(&rig, 1, 0);
    for (size_t i = 0; i < countof(course); i++) {
        rig_run_to(&rig, course[i].at_ms);
        ck_assert_int_eq(rig.world->nodes[2].state.clock.ppm, course[i].ppm);
    }
    ck_assert_int_eq(rig.world->nodes[3].state.clock.ppm, 0);
    rig_close(&rig);
}

TEST(a_clock_jumps_as_far_as_told)
{
    struct rig rig;
    rig_open_led(&rig, "",
                 "{'at': '2s', 'do': 'clock-jump', 'node': 'n2', 'by': '3s'},"
                 "{'at': '2s', 'do': 'clock-jump', 'node': 'n3', 'by': '-3ms'}");
    rig_begin(&rig, 1, 0);
    rig_run_to(&rig, 2500);
    const struct node *nodes = rig.world->nodes;
    ck_assert_uint_eq(nodes[2].state.clock.base_own_ns - nodes[2].state.clock.base_ns -
                          (nodes[1].state.clock.base_own_ns - nodes[1].state.clock.base_ns),
                      3 * NS_PER_S);
    ck_assert_uint_eq(nodes[1].state.clock.base_own_ns - nodes[1].state.clock.base_ns -
                          (nodes[3].state.clock.base_own_ns - nodes[3].state.clock.base_ns),
                      3 * NS_PER_MS);
    rig_close(&rig);
}

TEST(a_wiped_node_has_forgotten_everything)
{
    struct rig rig;
    rig_open_led(&rig, "",
                 "{'at': '2s', 'do': 'isolate', 'node': 'n2'},"
                 "{'at': '3s', 'do': 'wipe', 'node': 'n2'}");
    rig_begin(&rig, 1, 0);
    rig_run_to(&rig, 2500);
    ck_assert_uint_gt(rig.world->nodes[2].state.disk.durable.term, 0);
    ck_assert_uint_gt(rig.world->nodes[2].state.disk.durable.count, 0);
    rig_run_to(&rig, 3500);
    ck_assert_uint_eq(rig.world->nodes[2].state.disk.durable.term, 0);
    ck_assert_uint_eq(rig.world->nodes[2].state.disk.durable.count, 0);
    rig_close(&rig);
}

/* Its only replica is gone. The high watermark begins at 0 again, as it must. */
TEST(a_wiped_broker_breaks_the_rule_about_lost_records)
{
    struct stage stage;
    stage_open(&stage,
               "'duration': '40s', 'cluster': {'nodes': 3, 'raft': {'preset': 'kraft-4.0'}}, "
               "'topics': [{'name': 'a', 'partitions': 3, 'replication_factor': 1}], 'elector': "
               "{'rules': 'kraft'}, 'clients': [{'produce': {'topic': 'a', 'every': '20ms', "
               "'acks': 1, 'from': '5s'}}], 'timeline': [{'at': '20s', 'do': 'wipe', 'node': "
               "'n2'}]");
    stage_run(&stage);
    ck_assert_str_eq(stage_rule(&stage), "read-never-lost");
    stage_close(&stage);
}

TEST(healing_forgives_a_disk_that_was_to_lose)
{
    struct rig rig;
    rig_open_led(&rig, "",
                 "{'at': '2s', 'do': 'disk-lose', 'node': 'n2'},"
                 "{'at': '2s', 'do': 'disk-tear', 'node': ['n2', 'n3']},"
                 "{'at': '3s', 'do': 'heal', 'node': ['n1', 'n2']}");
    rig_begin(&rig, 1, 0);
    rig_run_to(&rig, 2500);
    ck_assert(rig.world->nodes[2].state.disk.lose && rig.world->nodes[2].state.disk.tear);
    rig_run_to(&rig, 3500);
    ck_assert(!rig.world->nodes[2].state.disk.lose && !rig.world->nodes[2].state.disk.tear);
    ck_assert(rig.world->nodes[3].state.disk.tear);
    rig_close(&rig);
}

/* etcd's follower: "tocommit is out of range". */
TEST(a_process_that_ends_itself_stays_down_until_it_is_restarted)
{
    struct rig rig;
    rig_open_whole(&rig, "'duration': '10s', 'cluster': {'nodes': 3, 'raft': {'preset': 'etcd'}},"
                         "'timeline': [{'at': '1ms', 'do': 'campaign', 'node': 'n1'},"
                         "{'at': '3s', 'do': 'wipe', 'node': 'n2'},"
                         "{'at': '6s', 'do': 'restart', 'node': 'n2'}]");
    rig_begin(&rig, 1, 0);
    rig_run_to(&rig, 5000);
    ck_assert(!rig.world->nodes[2].state.running);
    ck_assert_uint_eq(rig.world->nodes[2].state.incarnation, 2);
    rig_run_to(&rig, 9000);
    ck_assert_uint_eq(rig.world->nodes[2].state.incarnation, 3);
    ck_assert(!rig.world->nodes[2].state.running); /* its disk still lacks the log */
    rig_close(&rig);
}

TEST(a_transfer_makes_its_target_lead)
{
    struct rig rig;
    rig_open_led(&rig, "", "{'at': '2s', 'do': 'transfer', 'to': 'n3'}");
    const char *story = rig_run(&rig, 1, KINDS(RECORD_BECAME_LEADER));
    ck_assert_ptr_nonnull(strstr(story, "became_leader n3\n"));
    rig_close(&rig);
}

TEST(a_timeout_is_set_in_whole_ticks)
{
    struct rig rig;
    rig_open_whole(&rig, "'duration': '10s', 'cluster': {'nodes': 2, 'raft': {'tick': '100ms',"
                         "'election_ticks': 500, 'heartbeat_ticks': 1}}, 'timeline': ["
                         "{'at': '1s', 'do': 'set-timeout', 'node': 'n2', 'to': '2210ms'}]");
    rig_begin(&rig, 1, KINDS(RECORD_BECAME_CANDIDATE));
    rig_run_to(&rig, 1500);
    ck_assert_uint_eq(rig.world->nodes[2].state.view->timeout, 23);
    ck_assert_uint_ge(rig.world->nodes[1].state.view->timeout, 500);
    rig_run_to(&rig, 9000);
    ck_assert_ptr_nonnull(strstr(text_of(&rig.story), "became_candidate n2\n"));
    rig_close(&rig);
}

static const char *const untellable[] = {
    "{'at': '3s', 'do': 'campaign', 'node': 'n2'}",
    "{'at': '3s', 'do': 'propose', 'node': 'n2'}",
    "{'at': '3s', 'do': 'set-timeout', 'node': 'n2', 'to': '1s'}",
};

TEST_EACH(a_node_that_does_not_run_can_be_told_nothing, 0, countof(untellable))
{
    struct rig rig;
    struct text plan = {0};
    text_add(&plan, "{'at': '2s', 'do': 'crash', 'node': 'n2'}, %s", untellable[_i]);
    rig_open_led(&rig, "", text_of(&plan));
    ck_assert_str_eq(rig_run(&rig, 1, KINDS(RECORD_ACTION_SKIPPED)), "3000 action_skipped 2\n");
    ck_assert_int_eq(rig.end, RUN_MISSED_TARGET);
    text_close(&plan);
    rig_close(&rig);
}

TEST(proposals_go_to_the_leader)
{
    struct rig rig;
    rig_open_led(&rig, "", "{'at': '2s', 'do': 'propose', 'count': 3}");
    ck_assert_str_eq(rig_run(&rig, 1, KINDS(RECORD_PROPOSED, RECORD_PROPOSAL_DROPPED)),
                     "2000 proposed n1\n2000 proposed n1\n2000 proposed n1\n");
    rig_close(&rig);
}

TEST(a_node_comes_back_with_what_was_set)
{
    struct rig rig;
    rig_open_led(&rig, "",
                 "{'at': '2s', 'do': 'restart', 'node': 'n2', 'set': {'pre_vote': true}},"
                 "{'at': '2s', 'do': 'crash', 'node': 'n3', 'for': '1s',"
                 " 'set': {'check_quorum': true}}");
    rig_begin(&rig, 1, 0);
    rig_run_to(&rig, 2500);
    ck_assert(rig.world->nodes[2].state.options.pre_vote);
    ck_assert(!rig.world->nodes[3].state.options.check_quorum);
    rig_run_to(&rig, 3500);
    ck_assert(rig.world->nodes[3].state.options.check_quorum &&
              !rig.world->nodes[1].state.options.pre_vote);
    rig_close(&rig);
}

TEST(a_slow_node_answers_late)
{
    struct rig rig;
    rig_open_led(&rig, "",
                 "{'at': '2s', 'do': 'slow', 'node': 'n1', 'add': '300ms', 'for': '1s'},"
                 "{'at': '2001ms', 'do': 'propose', 'node': 'n1'}");
    const char *story = rig_run(&rig, 1, KINDS(RECORD_PROPOSED));
    ck_assert_uint_ge(strtoull(story, NULL, 10), 2300);
    rig_close(&rig);
}

/* Ten commands, of 300 ms each, and a second later one is no longer slow. */
TEST(what_waits_for_a_slow_node_happens_when_it_is_slow_no_longer)
{
    struct rig rig;
    rig_open_led(&rig, "",
                 "{'at': '2s', 'do': 'slow', 'node': 'n1', 'add': '300ms', 'for': '1s'},"
                 "{'at': '2001ms', 'do': 'propose', 'node': 'n1', 'count': 10}");
    const char *story = rig_run(&rig, 1, KINDS(RECORD_PROPOSED));
    const char *last = "3000 proposed n1\n";
    ck_assert_uint_gt(strlen(story), strlen(last));
    ck_assert_str_eq(story + strlen(story) - strlen(last), last);
    rig_close(&rig);
}

TEST(a_node_stays_slow_while_another_action_slows_it)
{
    struct rig rig;
    rig_open_led(&rig, "",
                 "{'at': '2s', 'do': 'slow', 'node': 'n1', 'add': '300ms', 'for': '1s'},"
                 "{'at': '2s', 'do': 'slow', 'node': ['n1', 'n2'], 'add': '400ms', 'for': '2s'},"
                 "{'at': '2001ms', 'do': 'propose', 'node': 'n1', 'count': 10}");
    const char *story = rig_run(&rig, 1, KINDS(RECORD_PROPOSED));
    ck_assert_ptr_nonnull(strstr(story, "4000 proposed n1\n"));
    ck_assert_ptr_null(strstr(story, "3000 proposed n1\n"));
    rig_close(&rig);
}

TEST(a_node_that_panics_while_it_stops_starts_when_the_stop_ends)
{
    struct rig rig;
    rig_open_whole(&rig, "'duration': '10s', 'cluster': {'nodes': 3, 'raft': {'election_timeout': "
                         "['50s', '90s'], 'heartbeat': '100ms', 'stop_hands_over': true}}, "
                         "'timeline': [{'at': '1s', 'do': 'campaign', 'node': 'n1'}]");
    rig_begin(&rig, 1, 0);
    rig_run_to(&rig, 2000);
    const struct node *node = &rig.world->nodes[1];
    node_shut_down(rig.world, 1);
    ck_assert(node->state.running);
    node_panic(rig.world, 1, CRASH_PANIC);
    ck_assert(!node->state.running);
    node_start_up(rig.world, 1, NULL);
    ck_assert(node->state.running);
    rig_close(&rig);
}

TEST(a_node_added_again_while_its_process_starts_starts_once)
{
    struct rig rig;
    rig_open_whole(&rig, "'duration': '20s', 'cluster': {'nodes': 4, 'startup': '2s', 'raft': "
                         "{'preset': 'etcd-3.5'}, 'overrides': {'n4': {'start': 'never'}}}, "
                         "'timeline': [{'at': '8s', 'do': 'add-node', 'node': 'n4'}, "
                         "{'at': '9s', 'do': 'add-node', 'node': 'n4'}]");
    rig_run(&rig, 1, 0);
    ck_assert_uint_eq(rig.world->nodes[4].state.incarnation, 1);
    rig_close(&rig);
}

TEST(two_nodes_replaced_at_once_are_replaced_by_two)
{
    struct rig rig;
    rig_open_whole(&rig, "'cluster': {'nodes': 6, 'voters': 3, 'raft': {'preset': 'etcd-3.5'}}, "
                         "'duration': '20s', 'timeline': ["
                         "{'at': '8s', 'do': 'replace-node', 'node': 'n1'}, "
                         "{'at': '8s', 'do': 'replace-node', 'node': 'n2'}]");
    rig_run(&rig, 1, 0);
    ck_assert_uint_eq(rig.world->state.members.voters.bits[0], 1 << 3 | 1 << 4 | 1 << 5);
    rig_close(&rig);
}

TEST(a_voter_and_a_learner_swap_places_in_one_change)
{
    struct rig rig;
    rig_open_whole(&rig, "'cluster': {'nodes': 4, 'learners': 1}, 'duration': '3s', 'timeline': ["
                         "{'at': '1s', 'do': 'replace-node', 'node': 'n1', 'demote': true}]");
    rig_run(&rig, 1, 0);
    ck_assert_uint_eq(rig.world->state.members.voters.bits[0], 1 << 2 | 1 << 3 | 1 << 4);
    ck_assert_uint_eq(rig.world->state.members.learners.bits[0], 1 << 1);
    rig_close(&rig);
}

TEST(healing_forgets_no_change_of_members)
{
    struct rig rig;
    rig_open_whole(&rig, "'cluster': {'nodes': 4, 'raft': {'preset': 'etcd-3.5'}}, "
                         "'duration': '20s', 'timeline': ["
                         "{'at': '8s', 'do': 'remove-node', 'node': 'n4'}, "
                         "{'at': '8s', 'do': 'heal'}]");
    rig_run(&rig, 1, 0);
    ck_assert_uint_eq(raft_set_count(&rig.world->state.members.voters), 3);
    rig_close(&rig);
}
