#include "tests/unit/rig.h"
#include "tests/unit/unit.h"

enum { NODES = 3 };

/* What a run was seen to do. */
struct seen {
    uint64_t counts[RECORD_KINDS][NODES + 1]; /* by node */
    uint64_t applied, discarded;              /* entries, by whatever node */
    uint64_t first_sent_ns, last_sent_ns, first_campaign_ns;
    uint64_t silence_ns;         /* the longest from n1 to n3 */
    uint64_t off_grid, phase_ns; /* messages sent elsewhere than 100 ms apart, from this on */
};

static void see_sent(struct seen *seen, const struct record *record)
{
    if (seen->first_sent_ns == 0)
        seen->first_sent_ns = record->at_ns;
    seen->off_grid += record->at_ns % (100 * NS_PER_MS) != seen->phase_ns;
    if (record->node != 1 || record->peer != 3)
        return;
    if (seen->last_sent_ns && record->at_ns - seen->last_sent_ns > seen->silence_ns)
        seen->silence_ns = record->at_ns - seen->last_sent_ns;
    seen->last_sent_ns = record->at_ns;
}

static void see(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct seen *seen = state;
    (void)cluster;
    seen->counts[record->kind][record->node]++;
    if (record->kind == RECORD_SENT)
        see_sent(seen, record);
    if (record->kind == RECORD_CAMPAIGN && seen->first_campaign_ns == 0)
        seen->first_campaign_ns = record->at_ns;
    if (record->kind == RECORD_APPLIED)
        seen->applied += record->index - record->value;
    if (record->kind == RECORD_APPLY_DISCARDED)
        seen->discarded += record->index - record->value;
}

/* Runs a plan of 20 s to its end. */
static void run(struct rig *rig, struct seen *seen, const char *cluster, const char *more)
{
    struct text plan = {0};
    text_add(&plan, "'duration': '20s', 'cluster': %s, %s", cluster, more);
    rig_open_whole(rig, text_of(&plan));
    text_close(&plan);
    rig_begin(rig, 1, 0);
    cluster_subscribe(&rig->world->state, record_all_kinds,
                      (struct subscription){.observe = see, .state = seen});
    while (rig->end == RUN_GOES_ON)
        rig->end = world_step(rig->world);
    ck_assert_int_eq(rig->end, RUN_DURATION);
}

static uint64_t count(const struct seen *seen, enum record_kind kind)
{
    uint64_t sum = 0;
    for (uint32_t id = 1; id <= NODES; id++)
        sum += seen->counts[kind][id];
    return sum;
}

/* Three nodes whose timers do not fire within the plan, with this fault; n1 campaigns at 1 s. */
#define LED(fault)                                                                                 \
    "{'nodes': 3, 'raft': {'election_timeout': ['50s', '90s'], 'heartbeat': '100ms'" fault "}}"
#define CAMPAIGN "{'at': '1s', 'do': 'campaign', 'node': 'n1'}"

TEST(without_transport_nothing_is_sent_and_nobody_is_elected)
{
    struct rig rig;
    struct seen seen = {0};
    run(&rig, &seen, LED(", 'no_transport': true"), "'timeline': [" CAMPAIGN "]");
    ck_assert_uint_eq(count(&seen, RECORD_SENT), 0);
    ck_assert_uint_eq(seen.counts[RECORD_LOST][1], 2);
    ck_assert_uint_eq(count(&seen, RECORD_BECAME_LEADER), 0);
    rig_close(&rig);
}

TEST(a_restart_may_bring_the_transport_back)
{
    struct rig rig;
    struct seen seen = {0};
    run(&rig, &seen, LED(", 'no_transport': true"),
        "'timeline': [" CAMPAIGN ", {'at': '2s', 'do': 'restart', 'node': 'all', 'set': "
        "{'no_transport': false}}, {'at': '3s', 'do': 'campaign', 'node': 'n1'}]");
    ck_assert_uint_eq(seen.counts[RECORD_BECAME_LEADER][1], 1);
    rig_close(&rig);
}

TEST(without_its_loop_a_node_never_asks_answers_or_takes_a_proposal)
{
    struct rig rig;
    struct seen seen = {0};
    run(&rig, &seen,
        "{'nodes': 3, 'raft': {'election_timeout': ['1s', '2s'], 'heartbeat': '100ms'}, "
        "'overrides': {'n1': {'no_loop': true}}}",
        "'timeline': [{'at': '5s', 'do': 'propose', 'node': 'n1', 'count': 7}]");
    ck_assert_uint_eq(seen.counts[RECORD_CAMPAIGN][1], 0);
    ck_assert_uint_eq(seen.counts[RECORD_SENT][1], 0);
    ck_assert_uint_eq(seen.counts[RECORD_WRITE][1], 0);
    ck_assert_uint_eq(seen.counts[RECORD_PROPOSED][1], 7);
    ck_assert_uint_eq(count(&seen, RECORD_BECAME_LEADER), 1);
    ck_assert_uint_eq(rig.world->nodes[2].commit, 1);
    rig_close(&rig);
}

TEST(without_voters_the_term_stays_zero_and_proposals_are_dropped)
{
    struct rig rig;
    struct seen seen = {0};
    run(&rig, &seen,
        "{'nodes': 3, 'raft': {'election_timeout': ['1s', '2s'], 'heartbeat': '100ms', "
        "'no_voters': true}}",
        "'timeline': [{'at': '1s', 'do': 'campaign', 'node': 'all'}, "
        "{'at': '5s', 'do': 'propose', 'node': 'n2', 'count': 7}]");
    ck_assert_uint_eq(count(&seen, RECORD_TERM), 0);
    ck_assert_uint_eq(count(&seen, RECORD_SENT), 0);
    ck_assert_uint_eq(seen.counts[RECORD_PROPOSAL_DROPPED][2], 7);
    rig_close(&rig);
}

TEST(a_lone_voter_that_discards_its_light_ready_commits_and_applies_nothing)
{
    static const struct {
        const char *cluster;
        uint64_t applied, discarded;
    } rows[] = {
        {"{'nodes': 1, 'raft': {'preset': 'chronik-2.2.3'}}", 31, 0},
        {"{'nodes': 1, 'raft': {'preset': 'chronik-2.2.3', 'discard_light_ready': true}}", 0, 31},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct rig rig;
        struct seen seen = {0};
        run(&rig, &seen, rows[i].cluster,
            "'timeline': [{'at': '5s', 'do': 'propose', 'node': 'n1', 'count': 30}]");
        ck_assert_uint_eq(rig.world->nodes[1].commit, 31);
        ck_assert_uint_eq(rig.world->nodes[1].state.view->applied, 31);
        ck_assert_uint_eq(seen.applied, rows[i].applied);
        ck_assert_uint_eq(seen.discarded, rows[i].discarded);
        rig_close(&rig);
    }
}

TEST(a_follower_that_discards_its_light_ready_catches_up_and_applies_nothing)
{
    struct rig rig;
    struct seen seen = {0};
    run(&rig, &seen,
        "{'nodes': 3, 'raft': {'preset': 'chronik-2.2.3'}, 'overrides': {'n3': {'start': '10s', "
        "'discard_light_ready': true}}}",
        "'timeline': [{'at': '5s', 'do': 'propose', 'node': 'leader', 'count': 50}]");
    ck_assert_uint_eq(rig.world->nodes[3].state.view->applied, 51);
    ck_assert_uint_eq(seen.counts[RECORD_APPLIED][3], 0);
    ck_assert_uint_eq(seen.discarded, 51);
    ck_assert_uint_eq(seen.applied, 2 * 51);
    rig_close(&rig);
}

TEST(a_host_that_persists_after_it_sends_does_not_wait_for_its_disk)
{
    static const struct {
        const char *cluster;
        uint64_t sent_ms;
    } rows[] = {{LED(""), 1050},
                {LED(", 'persist_after_send': true"), 1000},
                {LED(", 'persist_after_send': true, 'sync_blocks': 'loop'"), 1000}};
    for (size_t i = 0; i < countof(rows); i++) {
        struct rig rig;
        struct seen seen = {0};
        run(&rig, &seen, rows[i].cluster, "'disk': {'fsync': '50ms'}, 'timeline': [" CAMPAIGN "]");
        ck_assert_uint_eq(seen.first_sent_ns, rows[i].sent_ms * NS_PER_MS);
        rig_close(&rig);
    }
}

TEST(a_dead_peer_holds_up_a_shared_send_queue_for_6550_ms_a_message)
{
    static const struct {
        const char *cluster;
        uint64_t silence_ms;
    } rows[] = {{LED(""), 100}, {LED(", 'shared_send_queue': true"), 6550}};
    for (size_t i = 0; i < countof(rows); i++) {
        struct rig rig;
        struct seen seen = {0};
        run(&rig, &seen, rows[i].cluster,
            "'timeline': [" CAMPAIGN ", {'at': '5s', 'do': 'crash', 'node': 'n2'}]");
        ck_assert_uint_ge(seen.silence_ns, rows[i].silence_ms * NS_PER_MS);
        ck_assert_uint_lt(seen.silence_ns, (rows[i].silence_ms + 110) * NS_PER_MS);
        rig_close(&rig);
    }
}

TEST(a_peer_that_is_cut_off_holds_up_a_shared_send_queue_too)
{
    struct rig rig;
    struct seen seen = {0};
    run(&rig, &seen, LED(", 'shared_send_queue': true"),
        "'timeline': [" CAMPAIGN ", {'at': '5s', 'do': 'isolate', 'node': 'n2', 'for': '1s'}]");
    ck_assert_uint_ge(seen.silence_ns, 6550 * NS_PER_MS);
    rig_close(&rig);
}

TEST(output_at_ticks_leaves_only_on_the_nodes_own_grid)
{
    static const struct {
        const char *fault;
        bool off_grid;
    } rows[] = {{"", true}, {", 'output_at_ticks': true", false}};
    for (size_t i = 0; i < countof(rows); i++) {
        struct rig rig;
        struct text cluster = {0};
        struct seen seen = {.phase_ns = 30 * NS_PER_MS};
        text_add(&cluster,
                 "{'nodes': 3, 'raft': {'preset': 'chronik-2.2.3', 'tick_phase': '30ms'%s}}",
                 rows[i].fault);
        run(&rig, &seen, text_of(&cluster), "'seed': 1");
        ck_assert_uint_eq(count(&seen, RECORD_BECAME_LEADER), 1);
        ck_assert_uint_eq(seen.off_grid > 0, rows[i].off_grid);
        text_close(&cluster);
        rig_close(&rig);
    }
}

/* ---- what sound programs do around their raft ---- */

#define TICKS(more)                                                                                \
    "{'nodes': 3, 'raft': {'flavor': 'etcd', 'tick': '100ms', 'election_ticks': 500, "             \
    "'heartbeat_ticks': 1" more "}}"

/* One command at 5 s, whose sync takes the leader's disk 2 s. */
TEST(a_loop_that_waits_for_its_disk_sends_no_heartbeats)
{
    static const char *const clusters[] = {TICKS(", 'sync_blocks': 'writes'"),
                                           TICKS(", 'sync_blocks': 'loop'")};
    static const uint64_t silence_ms[] = {100, 2000};
    for (size_t i = 0; i < countof(clusters); i++) {
        struct rig rig;
        struct seen seen = {0};
        run(&rig, &seen, clusters[i],
            "'timeline': [" CAMPAIGN ", {'at': '4s', 'do': 'disk-slow', 'node': 'n1', 'fsync': "
            "'2s'}, {'at': '5s', 'do': 'propose', 'node': 'n1'}]");
        ck_assert_uint_eq(seen.silence_ns / (100 * NS_PER_MS), silence_ms[i] / 100);
        ck_assert_uint_eq(rig.world->nodes[2].commit, 2);
        rig_close(&rig);
    }
}

/* Nine commands come during each sync: one after the other they would take minutes. */
TEST(what_comes_while_a_loop_waits_is_saved_in_one_go)
{
    struct rig rig;
    struct seen seen = {0};
    run(&rig, &seen, TICKS(", 'sync_blocks': 'loop'"),
        "'disk': {'fsync': '900ms'}, 'clients': [{'propose': {'every': '100ms', 'from': '3s'}}],"
        "'timeline': [" CAMPAIGN "]");
    ck_assert_uint_gt(rig.world->nodes[1].commit, 130);
    rig_close(&rig);
}

static uint64_t first_campaign_ms(const char *cluster)
{
    struct rig rig;
    struct seen seen = {0};
    run(&rig, &seen, cluster, "'seed': 1");
    rig_close(&rig);
    return seen.first_campaign_ns / NS_PER_MS;
}

/* 10 to 19 ticks of 100 ms, less 8 once it has looked, after 50 ms; a single member skips 9. */
TEST(most_of_the_first_timeout_is_skipped_once_two_peers_are_connected)
{
    ck_assert_uint_eq(first_campaign_ms("{'nodes': 3, 'raft': {'preset': 'etcd', "
                                        "'skip_first_ticks': false}}") -
                          first_campaign_ms("{'nodes': 3, 'raft': {'preset': 'etcd'}}"),
                      800);
    ck_assert_uint_eq(first_campaign_ms("{'nodes': 1, 'raft': {'preset': 'etcd', "
                                        "'skip_first_ticks': false}}") -
                          first_campaign_ms("{'nodes': 1, 'raft': {'preset': 'etcd'}}"),
                      900);
    ck_assert_uint_ge(first_campaign_ms("{'nodes': 3, 'raft': {'preset': 'etcd'}, 'overrides': "
                                        "{'n3': {'start': 'never'}}}"),
                      900);
}

/* n3 is down for 1 s, and its process starts for 2 s: 10 heartbeats are lost, 20 wait. */
TEST(what_reaches_a_process_that_is_starting_waits)
{
    struct rig rig;
    struct seen seen = {0};
    run(&rig, &seen,
        "{'nodes': 3, 'startup': '2s', 'raft': {'election_timeout': ['50s', '90s'], 'heartbeat': "
        "'100ms'}}",
        "'timeline': [{'at': '3s', 'do': 'campaign', 'node': 'n1'}, {'at': '5s', 'do': 'crash', "
        "'node': 'n3', 'for': '1s'}]");
    ck_assert_uint_eq(seen.counts[RECORD_STARTED][3], 2);
    ck_assert_uint_eq(seen.counts[RECORD_LOST][1], 10);
    ck_assert_uint_eq(rig.world->nodes[3].lead, 1);
    rig_close(&rig);
}

TEST(a_leader_may_wait_longer_and_longer_for_a_dead_peer)
{
    static const char *const clusters[] = {LED(""), LED(", 'peer_backoff': ['10ms', '4s']")};
    static const uint64_t silence_ms[] = {100, 4000};
    for (size_t i = 0; i < countof(clusters); i++) {
        struct rig rig;
        struct seen seen = {0};
        run(&rig, &seen, clusters[i],
            "'timeline': [" CAMPAIGN ", {'at': '2s', 'do': 'crash', 'node': 'n3', 'for': '15s'}]");
        ck_assert_uint_ge(seen.silence_ns / NS_PER_MS, silence_ms[i]);
        ck_assert_uint_le(seen.silence_ns / NS_PER_MS, silence_ms[i] + 100);
        ck_assert_uint_eq(rig.world->nodes[3].lead, 1);
        rig_close(&rig);
    }
}

TEST(a_leader_that_is_told_to_stop_hands_over_if_its_host_does)
{
    static const char *const rows[][2] = {
        {LED(""), "1002 became_leader n1\n5000 crashed n1\n"},
        {LED(", 'stop_hands_over': true"),
         "1002 became_leader n1\n5003 became_leader n2\n5100 crashed n1\n"}};
    for (size_t i = 0; i < countof(rows); i++) {
        struct rig rig;
        struct text plan = {0};
        text_add(&plan, "'duration': '9s', 'cluster': %s, 'timeline': [%s, %s]", rows[i][0],
                 CAMPAIGN, "{'at': '5s', 'do': 'stop', 'node': 'leader'}");
        rig_open_whole(&rig, text_of(&plan));
        ck_assert_str_eq(rig_run(&rig, 1, KINDS(RECORD_BECAME_LEADER, RECORD_CRASHED)), rows[i][1]);
        text_close(&plan);
        rig_close(&rig);
    }
}

TEST(a_leader_that_hands_over_exits_even_if_its_stop_ends_first)
{
    struct rig rig;
    rig_open_whole(&rig, "'duration': '9s', 'cluster': " LED(
                             ", 'stop_hands_over': true") ", 'timeline': [" CAMPAIGN
                                                          ", {'at': '5s', 'do': 'stop', 'node': "
                                                          "'leader', 'for': '50ms'}]");
    ck_assert_str_eq(rig_run(&rig, 1, KINDS(RECORD_CRASHED)), "5100 crashed n1\n");
    ck_assert(rig.world->nodes[1].state.running);
    rig_close(&rig);
}

TEST(a_removed_leader_exits_if_its_host_does_and_starts_again_when_it_is_added)
{
    static const char *const rows[][2] = {
        {LED(""), "1002 became_leader n1\n7002 became_leader n2\n"},
        {LED(", 'exit_on_removal': '1s'"),
         "1002 became_leader n1\n6002 crashed n1\n7002 became_leader n2\n"}};
    for (size_t i = 0; i < countof(rows); i++) {
        struct rig rig;
        struct text plan = {0};
        text_add(&plan, "'duration': '12s', 'cluster': %s, 'timeline': [%s, %s]", rows[i][0],
                 CAMPAIGN,
                 "{'at': '5s', 'do': 'remove-node', 'node': 'n1'}, "
                 "{'at': '7s', 'do': 'campaign', 'node': 'n2', 'optional': true}, "
                 "{'at': '9s', 'do': 'add-node', 'node': 'n1'}");
        rig_open_whole(&rig, text_of(&plan));
        ck_assert_str_eq(rig_run(&rig, 1, KINDS(RECORD_BECAME_LEADER, RECORD_CRASHED)), rows[i][1]);
        ck_assert(rig.world->nodes[1].state.running);
        rig_close(&rig);
        text_close(&plan);
    }
}
