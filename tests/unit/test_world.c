#include "sim/cluster/world/world.h"

#include "sim/cluster/world/disk.h"
#include "tests/unit/probe.h"
#include "tests/unit/rig.h"
#include "tests/unit/unit.h"

#define THREE "'cluster': {'nodes': 3}, 'duration': '100s', "

static struct probe *begin(struct rig *rig, const char *plan, const uint8_t *kinds)
{
    rig_open_whole(rig, plan);
    rig->world->forced_backend = &probe_backend;
    rig_begin(rig, 1, kinds);
    rig_run_to(rig, 1);
    return probe_of(rig->world, 1);
}

/* Steps node 1 now, with what the test has put into its probe. */
static void poke(struct rig *rig)
{
    node_input(rig->world, 1, (struct raft_input){.kind = RAFT_CAMPAIGN});
}

static void write_and_send(struct rig *rig, struct probe *probe, bool waits)
{
    probe->write = true;
    probe->entry_count = 2;
    probe->entries[0] = (struct raft_entry){.term = 1, .id = 11};
    probe->entries[1] = (struct raft_entry){.term = 1, .id = 12};
    probe->send_to = 2;
    probe->send_waits = waits;
    poke(rig);
}

#define TELL (KINDS(RECORD_SENT, RECORD_LOST, RECORD_DURABLE, RECORD_WRITE_LOST, RECORD_DELIVERED))

static void expect_story(struct rig *rig, const char *story)
{
    ck_assert_str_eq(text_of(&rig->story), story);
}

TEST(a_message_waits_for_its_write)
{
    struct rig rig;
    struct probe *probe = begin(&rig, THREE "'disk': {'fsync': '10ms'}", TELL);
    write_and_send(&rig, probe, true);
    rig_run_to(&rig, 50);
    expect_story(&rig, "11 durable n1\n11 sent n1\n12 delivered n2\n");
    ck_assert_uint_eq(probe->heard[RAFT_PERSISTED], 1);
    rig_close(&rig);
}

TEST(a_message_that_need_not_wait_leaves_before_the_write_is_durable)
{
    struct rig rig;
    struct probe *probe = begin(&rig, THREE "'disk': {'fsync': '10ms'}", TELL);
    write_and_send(&rig, probe, false);
    rig_run_to(&rig, 50);
    expect_story(&rig, "1 sent n1\n2 delivered n2\n11 durable n1\n");
    rig_close(&rig);
}

TEST(a_disk_that_takes_no_time_is_durable_before_anything_leaves)
{
    struct rig rig;
    struct probe *probe = begin(&rig, THREE "'disk': {'fsync': '0s'}", TELL);
    write_and_send(&rig, probe, true);
    expect_story(&rig, "1 durable n1\n1 sent n1\n");
    ck_assert_uint_eq(probe->heard[RAFT_PERSISTED], 1);
    ck_assert_uint_eq(rig.world->nodes[1].state.disk.durable.count, 2);
    rig_close(&rig);
}

TEST(a_crash_loses_the_write_and_what_waited_for_it)
{
    struct rig rig;
    struct probe *probe = begin(&rig, THREE "'disk': {'fsync': '10ms'}", TELL);
    write_and_send(&rig, probe, true);
    rig_run_to(&rig, 5);
    node_take_down(rig.world, 1);
    node_let_up(rig.world, 1);
    rig_run_to(&rig, 50);
    expect_story(&rig, "5 write_lost n1\n");
    ck_assert_uint_eq(probe->durable.count, 0);
    ck_assert_uint_eq(probe->heard[RAFT_PERSISTED], 0);
    rig_close(&rig);
}

TEST(what_is_durable_survives_a_crash)
{
    struct rig rig;
    struct probe *probe = begin(&rig, THREE "'disk': {'fsync': '10ms'}", 0);
    write_and_send(&rig, probe, true);
    rig_run_to(&rig, 20);
    node_take_down(rig.world, 1);
    node_let_up(rig.world, 1);
    ck_assert_uint_eq(probe->durable.count, 2);
    ck_assert_uint_eq(probe->durable.entries[1].id, 12);
    ck_assert_uint_eq(probe->durable.vote, 1);
    rig_close(&rig);
}

TEST(writes_issued_during_a_sync_share_the_next_one)
{
    struct rig rig;
    struct probe *probe = begin(&rig, THREE "'disk': {'fsync': '10ms'}", KINDS(RECORD_DURABLE));
    for (int i = 0; i < 4; i++) {
        probe->write = true;
        poke(&rig);
    }
    rig_run_to(&rig, 50);
    expect_story(&rig, "11 durable n1\n21 durable n1\n21 durable n1\n21 durable n1\n");
    rig_close(&rig);
}

TEST(a_lying_disk_forgets_at_a_crash_what_it_called_durable)
{
    struct rig rig;
    struct probe *probe = begin(&rig, THREE "'disk': {'fsync': '10ms'}", TELL);
    rig.world->nodes[1].state.disk.lies++;
    disk_changed(rig.world, 1);
    write_and_send(&rig, probe, true);
    node_take_down(rig.world, 1);
    node_let_up(rig.world, 1);
    expect_story(&rig, "1 durable n1\n1 sent n1\n1 write_lost n1\n");
    ck_assert_uint_eq(probe->durable.count, 0);
    rig_close(&rig);
}

TEST(a_lie_that_ends_in_time_has_done_no_harm)
{
    struct rig rig;
    struct probe *probe = begin(&rig, THREE "'disk': {'fsync': '10ms'}", 0);
    rig.world->nodes[1].state.disk.lies++;
    disk_changed(rig.world, 1);
    write_and_send(&rig, probe, true);
    rig.world->nodes[1].state.disk.lies--;
    disk_settle(rig.world, 1);
    disk_changed(rig.world, 1);
    node_take_down(rig.world, 1);
    node_let_up(rig.world, 1);
    ck_assert_uint_eq(probe->durable.count, 2);
    rig_close(&rig);
}

/* A torn write keeps its vote and a part of its entries, never all. */
TEST(a_torn_write_keeps_part_of_its_entries)
{
    struct rig rig;
    struct probe *probe = begin(&rig, THREE "'disk': {'fsync': '10ms'}", 0);
    rig.world->nodes[1].state.disk.tear = true;
    write_and_send(&rig, probe, true);
    node_take_down(rig.world, 1);
    node_let_up(rig.world, 1);
    ck_assert_uint_le(probe->durable.count, 1);
    ck_assert_uint_eq(probe->durable.vote, 1);
    rig_close(&rig);
}

TEST(a_stalled_disk_finishes_when_the_stall_ends)
{
    struct rig rig;
    struct probe *probe = begin(&rig,
                                THREE "'disk': {'fsync': '10ms'}, 'timeline': [{'at': '2ms', 'do': "
                                      "'disk-stall', 'node': 'n1', 'for': '100ms'}]",
                                TELL);
    write_and_send(&rig, probe, true);
    rig_run_to(&rig, 200);
    expect_story(&rig, "102 durable n1\n102 sent n1\n103 delivered n2\n");
    rig_close(&rig);
}

TEST(a_node_whose_disk_is_full_stops_until_there_is_room)
{
    struct rig rig;
    struct probe *probe =
        begin(&rig,
              THREE "'timeline': [{'at': '1ms', 'do': 'disk-full', 'node': 'n1', 'for': "
                    "'50ms'}]",
              KINDS(RECORD_CRASHED, RECORD_STARTED, RECORD_SENT));
    rig_run_to(&rig, 2);
    text_clear(&rig.story);
    write_and_send(&rig, probe, true);
    rig_run_to(&rig, 200);
    expect_story(&rig, "2 crashed n1\n51 started n1\n");
    rig_close(&rig);
}

TEST(a_node_held_by_its_disk_receives_when_the_write_is_durable)
{
    struct rig rig;
    struct probe *probe =
        begin(&rig, THREE "'disk': {'fsync': '10ms', 'blocks': 'node'}", KINDS(RECORD_DELIVERED));
    probe_of(rig.world, 2)->send_to = 1;
    node_input(rig.world, 2, (struct raft_input){.kind = RAFT_CAMPAIGN});
    probe->write = true;
    poke(&rig);
    rig_run_to(&rig, 50);
    expect_story(&rig, "11 delivered n1\n");
    rig_close(&rig);
}

TEST(a_timer_moved_later_or_earlier_fires_once_when_it_is_due)
{
    struct rig rig;
    struct probe *probe = begin(&rig, THREE "'seed': 1", 0);
    uint64_t own = probe->last_ns;
    static const uint64_t wanted_ms[] = {500, 900, 300, 700};
    for (size_t i = 0; i < countof(wanted_ms); i++) {
        probe->deadline_own_ns = own + wanted_ms[i] * NS_PER_MS;
        poke(&rig);
    }
    rig_run_to(&rig, 2000);
    ck_assert_uint_eq(probe->heard[RAFT_TIMEOUT], 1);
    ck_assert_uint_eq(probe->last_ns, own + 700 * NS_PER_MS);
    rig_close(&rig);
}

TEST(what_reaches_a_paused_node_waits_for_it)
{
    struct rig rig;
    struct probe *probe = begin(&rig, THREE "'seed': 1", TELL);
    node_hold(rig.world, 2);
    probe->send_to = 2;
    poke(&rig);
    rig_run_to(&rig, 20);
    node_release(rig.world, 2);
    rig_run_to(&rig, 30);
    expect_story(&rig, "1 sent n1\n20 delivered n2\n");
    rig_close(&rig);
}

/* Each of some 600 writes holds the node again. */
TEST(what_waits_for_a_node_is_not_gone_through_each_time_that_its_disk_holds_it)
{
    struct rig rig;
    rig_open_led(&rig,
                 "'disk': {'fsync': '1ms', 'blocks': 'node'},"
                 "'clients': [{'propose': {'every': '5ms'}}],",
                 "{'at': '2s', 'do': 'pause', 'node': 'n2', 'for': '3s'}");
    rig_run(&rig, 1, 0);
    ck_assert_uint_lt(rig.world->state.popped, 2 * rig.world->state.events);
    rig_close(&rig);
}

TEST(a_crash_loses_what_waited_for_a_paused_node)
{
    struct rig rig;
    struct probe *probe = begin(&rig, THREE "'seed': 1", TELL);
    node_hold(rig.world, 2);
    probe->send_to = 2;
    poke(&rig);
    rig_run_to(&rig, 20);
    node_take_down(rig.world, 2);
    node_release(rig.world, 2);
    node_let_up(rig.world, 2);
    rig_run_to(&rig, 30);
    expect_story(&rig, "1 sent n1\n20 lost n1\n");
    rig_close(&rig);
}

TEST(a_backend_is_opened_with_its_context_and_told_of_a_crash)
{
    struct rig rig;
    struct probe *probe =
        begin(&rig, THREE "'timeline': [{'at': '20ms', 'do': 'crash', 'node': 'n1'}]", 0);
    ck_assert_ptr_eq(probe->context, probe_backend.context);
    ck_assert_uint_eq(probe->crashes, 0);
    rig_run_to(&rig, 30);
    ck_assert_uint_eq(probe->crashes, 1);
    ck_assert_uint_eq(probe_of(rig.world, 2)->crashes, 0);
    rig_close(&rig);
}
