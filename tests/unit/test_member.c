/* Tests live nodes, which run as processes on loopback. Most have election timeouts of an hour and
 * campaign only on command, so a busy machine cannot change the outcome. */
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/stopwatch.h"
#include "sim/base/system.h"
#include "sim/live/member/member.h"
#include "sim/live/member/report.h"
#include "sim/live/servers/system.h"
#include "tests/unit/loopback.h"
#include "tests/unit/quoted.h"

enum { NODES = 3, LOG_MAX = 2 * MEMBER_ENTRIES_MAX, TICKETS_MAX = 4096 };

#define LONG_TIMEOUTS "'election_timeout': ['1h', '1h'], 'heartbeat': '10ms'"
#define SHORT_TIMEOUTS "'tick': '1ms', 'election_ticks': 2, 'heartbeat_ticks': 1"

/* The state of a node, built from the reports that it has sent since it last started. */
struct seen {
    bool opened, panicked, exited;
    int status;
    char error_output[200];
    struct raft_view view;
    struct raft_entry log[1 + LOG_MAX];
    uint64_t last, applied, campaigns;
    struct raft_write writes[TICKETS_MAX], durable;
    uint32_t counts[RECORD_KINDS];
    struct record latest[RECORD_KINDS];
};

static struct process {
    pid_t pid;
    int listener, socket;
    uint32_t starts;
    uint8_t spoiled[NODES + 1]; /* by peer: why dials to it are made to fail; 0 if they work */
    char file[64];
    struct seen seen;
} nodes[NODES + 1];

static struct scenario scenario;
static struct member_keys *keys;
static struct sockaddr_in addresses[NODES + 1];
static char folder[32];
static uint64_t give_up_ns;

static struct seen *observations_of(uint32_t id)
{
    return &nodes[id].seen;
}

static struct node_options options_of(uint32_t id)
{
    const struct node_plan *node = &scenario.nodes[id];
    return (struct node_options){.raft = node->options, .burst = node->burst, .host = node->host};
}

/* Creates a temporary folder, the nodes' keys and a loopback socket for each node, and gives the
 * test a deadline of 30 s. Starts no node. */
static void set_up(void)
{
    snprintf(folder, sizeof folder, "/tmp/raftsim-member-XXXXXX");
    ck_assert_ptr_nonnull(mkdtemp(folder));
    keys = member_keys_new(NODES);
    give_up_ns = wall_ns() + 30 * NS_PER_S;
    memset(nodes, 0, sizeof nodes);
    for (uint32_t id = 1; id <= NODES; id++) {
        nodes[id].listener = loopback_socket(&addresses[id]);
        snprintf(nodes[id].file, sizeof nodes[id].file, "%s/%u", folder, id);
    }
}

static void wait_for_exit(struct process *node)
{
    ck_assert_int_eq(waitpid(node->pid, &node->seen.status, 0), node->pid);
    close(node->socket);
    node->pid = 0;
    node->seen.exited = true;
}

static void kill_node(uint32_t id)
{
    if (nodes[id].pid && kill(nodes[id].pid, SIGKILL) == 0)
        wait_for_exit(&nodes[id]);
}

static void tear_down(void)
{
    for (uint32_t id = 1; id <= NODES; id++) {
        kill_node(id);
        close(nodes[id].listener);
        remove(nodes[id].file);
    }
    remove(folder);
    member_keys_free(keys);
    scenario_close(&scenario);
}

/* Stores a trace event that a node reported. Checks that a node grants a vote or acknowledges an
 * append only after it has reported the matching write as durable. */
static void on_trace_event(struct seen *seen, const struct record *record)
{
    bool promises = record->kind == RECORD_SENT && !record->reject;
    seen->counts[record->kind]++;
    seen->latest[record->kind] = *record;
    if (record->kind == RECORD_DURABLE)
        seen->durable = seen->writes[record->value % TICKETS_MAX];
    if (promises && record->message == RAFT_MSG_VOTE_REPLY)
        assert_quietly(seen->durable.term == record->term && seen->durable.vote == record->peer);
    if (promises && record->message == RAFT_MSG_APPEND_REPLY)
        assert_quietly(seen->durable.last_index >= record->index);
    if (record->kind == RECORD_APPLIED) {
        assert_quietly(record->value == seen->applied && record->index <= seen->view.commit);
        seen->applied = record->index;
    }
}

/* Stores the state that a node reported at its start, or after it handled one input. */
static void on_step_report(struct seen *seen, const struct member_step *step)
{
    assert_quietly(step->view.last == seen->last && step->view.applied == seen->applied);
    seen->view = step->view;
    seen->panicked = step->panicked;
    if (step->has_write)
        seen->writes[step->write.ticket % TICKETS_MAX] = step->write;
    if (!seen->opened)
        seen->durable = (struct raft_write){
            .term = step->view.term, .vote = step->view.vote, .last_index = step->view.last};
    for (uint32_t i = 0; i < step->note_count; i++)
        seen->campaigns += step->notes[i].kind == RAFT_NOTE_CAMPAIGN_TIMEOUT;
    seen->opened = true;
}

/* Reads one report from the node's process, checks it against the earlier ones, and updates
 * `node->seen`. Stores other output as error text, and reaps the process if the socket has
 * ended. */
static void read_report(struct process *node)
{
    struct member_report report;
    struct seen *seen = &node->seen;
    const struct member_entries *entries = &report.entries;
    ssize_t size = read(node->socket, &report, sizeof report);
    if (size <= 0) {
        wait_for_exit(node);
    } else if (report.zero != 0) {
        snprintf(seen->error_output, sizeof seen->error_output, "%.*s", (int)size, (char *)&report);
    } else if (report.kind == MEMBER_RECORD) {
        on_trace_event(seen, &report.record);
    } else if (report.kind == MEMBER_ENTRIES) {
        assert_quietly(entries->from <= seen->last + 1);
        seen->last = entries->from - 1 + entries->count;
        assert_quietly(seen->last <= LOG_MAX);
        memcpy(seen->log + entries->from, entries->items, entries->count * sizeof *seen->log);
    } else {
        assert_quietly(seen->opened == (report.kind == MEMBER_STEPPED));
        on_step_report(seen, &report.step);
    }
}

/* Waits up to 100 ms, and reads one report from each node that has sent one. Fails the test if its
 * deadline has passed. */
static void poll_nodes(void)
{
    struct pollfd sockets[NODES];
    assert_quietly(wall_ns() < give_up_ns);
    for (uint32_t id = 1; id <= NODES; id++)
        sockets[id - 1] =
            (struct pollfd){.fd = nodes[id].pid ? nodes[id].socket : -1, .events = POLLIN};
    poll(sockets, NODES, 100);
    for (uint32_t id = 1; id <= NODES; id++)
        if (sockets[id - 1].revents)
            read_report(&nodes[id]);
}

#define RUN_UNTIL(condition)                                                                       \
    while (!(condition))                                                                           \
    poll_nodes()

/* Forks the process of node `id`, forgets its earlier reports, and waits until it reports its
 * initial state or exits. */
static void start_node(uint32_t id)
{
    struct process *node = &nodes[id];
    const struct node_options options = options_of(id);
    const struct member_plan plan = {.scenario = &scenario,
                                     .options = &options,
                                     .keys = keys,
                                     .addresses = addresses,
                                     .spoiled = node->spoiled,
                                     .file = node->file,
                                     .origin_ns = wall_ns(),
                                     .id = id,
                                     .start = node->starts++,
                                     .listener = STDERR_FILENO + 1};
    int pair[2];
    ck_assert_int_eq(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, pair), 0);
    memset(&node->seen, 0, sizeof node->seen);
    node->pid = fork();
    if (node->pid == 0) {
        for (int standard = 0; standard <= STDERR_FILENO; standard++)
            dup2(pair[1], standard);
        dup2(node->listener, plan.listener);
        system_close_fds_from(plan.listener + 1);
        member_run(&plan);
    }
    ck_assert_int_gt(node->pid, 0);
    close(pair[1]);
    node->socket = pair[0];
    RUN_UNTIL(node->seen.opened || node->seen.exited);
}

/* Parses a scenario of `count` nodes into the global `scenario`. `raft` holds the keys of "raft",
 * and `more` holds extra keys of "cluster", each preceded by a comma. */
static void read_scenario(uint32_t count, const char *raft, const char *more)
{
    struct text plan = {0};
    struct error error;
    text_add(&plan, "{'cluster': {'nodes': %u, 'raft': {%s}%s}, 'disk': {'fsync': '1ms'}}", count,
             raft, more);
    ck_assert_msg(quoted_read(text_of(&plan), &scenario, &error), "%s", error.text);
    text_close(&plan);
}

static void start_cluster(uint32_t count, const char *raft, const char *more)
{
    read_scenario(count, raft, more);
    for (uint32_t id = 1; id <= count; id++)
        start_node(id);
}

static void send_command(uint32_t id, struct member_order order)
{
    assert_quietly(send(nodes[id].socket, &order, sizeof order, MSG_NOSIGNAL) == sizeof order);
}

/* Makes node `id` campaign, and waits until it leads and each running node has applied its log. */
static void elect_and_await_followers(uint32_t id)
{
    send_command(id, (struct member_order){.input = RAFT_CAMPAIGN});
    RUN_UNTIL(observations_of(id)->view.role == RAFT_LEADER);
    for (uint32_t other = 1; other <= scenario.node_count; other++)
        RUN_UNTIL(!nodes[other].pid ||
                  observations_of(other)->applied == observations_of(id)->last);
}

static void propose_and_await_apply(uint32_t id, uint64_t command)
{
    send_command(id, (struct member_order){.input = RAFT_PROPOSE, .node = 7, .value = command});
    RUN_UNTIL(observations_of(id)->log[observations_of(id)->applied].id == command);
}

/* Waits for the node's process to end, and returns true if it exited with `status`. */
static bool exits_with_status(uint32_t id, int status)
{
    RUN_UNTIL(observations_of(id)->exited);
    return WIFEXITED(observations_of(id)->status) &&
           WEXITSTATUS(observations_of(id)->status) == status;
}

static const char *const hosts[] = {
    LONG_TIMEOUTS ", 'flavor': 'paper'",
    LONG_TIMEOUTS ", 'flavor': 'etcd', 'sync_blocks': 'loop'",
    LONG_TIMEOUTS ", 'flavor': 'raft-rs', 'sync_blocks': 'node', 'pre_vote': true",
};

TEST_EACH(a_command_outlives_the_leader_that_committed_it, 0, countof(hosts))
{
    start_cluster(3, hosts[_i], "");
    elect_and_await_followers(1);
    propose_and_await_apply(2, 42);
    const struct record *proposed = &observations_of(2)->latest[RECORD_PROPOSED];
    ck_assert(proposed->node == 2 && proposed->index == 7 && proposed->value == 42);
    kill_node(1);
    elect_and_await_followers(2);
    propose_and_await_apply(2, 43);
    start_node(1);
    RUN_UNTIL(observations_of(1)->applied == 4);
    ck_assert(observations_of(1)->log[2].id == 42 && observations_of(1)->log[4].id == 43 &&
              observations_of(1)->view.lead == 2);
}

TEST(sender_and_receiver_report_the_same_fields_of_a_message)
{
    start_cluster(2, "'election_timeout': ['1h', '1h'], 'heartbeat': '30min', 'flavor': 'etcd'",
                  "");
    elect_and_await_followers(1);
    RUN_UNTIL(observations_of(2)->counts[RECORD_DELIVERED] ==
              observations_of(1)->counts[RECORD_SENT]);
    const struct record *sent = &observations_of(1)->latest[RECORD_SENT];
    const struct record *got = &observations_of(2)->latest[RECORD_DELIVERED];
    ck_assert(sent->node == 1 && sent->peer == 2 && got->node == 2 && got->peer == 1);
    ck_assert(got->value == sent->value && got->message == sent->message && got->term == 1);
    ck_assert_uint_ne(observations_of(2)->latest[RECORD_SENT].value, sent->value);
}

TEST(a_restart_reports_term_vote_and_a_long_log)
{
    start_cluster(1, LONG_TIMEOUTS, "");
    elect_and_await_followers(1);
    for (uint64_t command = 1; command <= MEMBER_ENTRIES_MAX; command++) {
        send_command(1, (struct member_order){.input = RAFT_PROPOSE, .value = command});
        RUN_UNTIL(observations_of(1)->last > command);
    }
    propose_and_await_apply(1, 5000);
    kill_node(1);
    start_node(1);
    ck_assert(observations_of(1)->view.term == 1 && observations_of(1)->view.vote == 1);
    ck_assert_uint_eq(observations_of(1)->last, MEMBER_ENTRIES_MAX + 2);
    ck_assert_uint_eq(observations_of(1)->log[observations_of(1)->last].id, 5000);
}

TEST(the_scenarios_initial_log_survives_a_restart_but_not_a_wipe)
{
    start_cluster(1, LONG_TIMEOUTS, ", 'overrides': {'n1': {'start': {'term': 5, 'log': [1, 4]}}}");
    for (int again = 0; again <= 1; again++) {
        ck_assert(observations_of(1)->view.term == 5 && observations_of(1)->last == 2 &&
                  observations_of(1)->log[2].term == 4);
        kill_node(1);
        if (again)
            remove(nodes[1].file);
        start_node(1);
    }
    ck_assert(observations_of(1)->opened && observations_of(1)->view.term == 0 &&
              observations_of(1)->last == 0);
}

TEST(a_torn_last_record_is_truncated_so_that_later_records_can_be_read)
{
    start_cluster(1, LONG_TIMEOUTS, "");
    elect_and_await_followers(1);
    propose_and_await_apply(1, 42);
    kill_node(1);
    int file = open(nodes[1].file, O_WRONLY);
    ck_assert_int_eq(ftruncate(file, lseek(file, 0, SEEK_END) - 3), 0);
    close(file);
    start_node(1);
    ck_assert_uint_eq(observations_of(1)->last, 1);
    elect_and_await_followers(1);
    propose_and_await_apply(1, 43);
    kill_node(1);
    start_node(1);
    ck_assert(observations_of(1)->last == 3 && observations_of(1)->log[3].id == 43);
}

TEST(a_damaged_log_prevents_the_start_and_the_error_gives_the_offset)
{
    start_cluster(1, LONG_TIMEOUTS, "");
    elect_and_await_followers(1);
    kill_node(1);
    int file = open(nodes[1].file, O_WRONLY);
    ck_assert_int_eq(pwrite(file, "!", 1, 50), 1);
    close(file);
    start_node(1);
    ck_assert(exits_with_status(1, 1) && !observations_of(1)->opened);
    ck_assert_ptr_nonnull(strstr(observations_of(1)->error_output, "is damaged at byte 49"));
}

TEST(a_follower_that_lost_acknowledged_entries_panics)
{
    start_cluster(2, LONG_TIMEOUTS ", 'flavor': 'etcd'", "");
    elect_and_await_followers(1);
    kill_node(2);
    remove(nodes[2].file);
    start_node(2);
    ck_assert(exits_with_status(2, 1) && observations_of(2)->panicked);
}

TEST_EACH(a_failing_dial_is_reported_once_with_its_reason_and_succeeds_after_the_fault_ends,
          DISCONNECT_CERTIFICATE, DISCONNECT_VERSION + 1)
{
    start_cluster(3, LONG_TIMEOUTS, "");
    send_command(
        1, (struct member_order){.kind = MEMBER_SPOIL_DIALS, .node = 3, .value = (uint64_t)_i});
    send_command(1, (struct member_order){.input = RAFT_CAMPAIGN});
    RUN_UNTIL(observations_of(1)->counts[RECORD_DISCONNECTED] > 0);
    const struct record *record = &observations_of(1)->latest[RECORD_DISCONNECTED];
    ck_assert(record->node == 1 && record->peer == 3 && record->detail == _i);
    ck_assert_uint_eq(observations_of(3)->counts[RECORD_DELIVERED], 0);
    send_command(1, (struct member_order){.kind = MEMBER_SPOIL_DIALS, .node = 3});
    RUN_UNTIL(observations_of(1)->counts[RECORD_CONNECTED] > 0 &&
              observations_of(3)->view.lead == 1);
    ck_assert_uint_eq(observations_of(1)->counts[RECORD_DISCONNECTED], 1);
}

/* The dial fault is passed in the node's start options, not as a command. A command could arrive
 * after the first dial, and that connection would then stay open. */
TEST(a_dial_fault_in_the_start_plan_applies_from_the_first_dial)
{
    nodes[1].spoiled[2] = DISCONNECT_VERSION;
    start_cluster(2, LONG_TIMEOUTS, "");
    send_command(1, (struct member_order){.input = RAFT_CAMPAIGN});
    RUN_UNTIL(observations_of(1)->counts[RECORD_DISCONNECTED] > 0);
    ck_assert_int_eq(observations_of(1)->latest[RECORD_DISCONNECTED].detail, DISCONNECT_VERSION);
}

TEST(a_follower_refuses_a_proposal_only_if_the_client_awaits_a_reply)
{
    start_cluster(2, LONG_TIMEOUTS ", 'followers': 'refuse'", "");
    elect_and_await_followers(1);
    send_command(2, (struct member_order){.input = RAFT_PROPOSE, .awaited = true, .value = 41});
    propose_and_await_apply(2, 42);
    const struct record *dropped = &observations_of(2)->latest[RECORD_PROPOSAL_DROPPED];
    ck_assert(dropped->value == 41 && dropped->peer == 1 && observations_of(2)->last == 2);
}

TEST_EACH(a_stopped_leader_transfers_leadership_only_if_stop_hands_over_is_set, 0, 2)
{
    start_cluster(3, _i ? LONG_TIMEOUTS ", 'stop_hands_over': true" : LONG_TIMEOUTS, "");
    elect_and_await_followers(1);
    propose_and_await_apply(1, 42);
    kill(nodes[1].pid, SIGTERM);
    ck_assert(exits_with_status(1, 0));
    ck_assert_int_eq(observations_of(1)->view.lead != 1, _i);
}

TEST(a_node_exits_at_the_end_of_its_input)
{
    start_cluster(1, LONG_TIMEOUTS, "");
    shutdown(nodes[1].socket, SHUT_WR);
    ck_assert(exits_with_status(1, 0));
}

/* Without skip_first_ticks, the election would take 100 s. */
TEST(a_single_member_skips_its_first_ticks)
{
    start_cluster(1,
                  "'tick': '10ms', 'election_ticks': 10000, 'max_election_ticks': 10001, "
                  "'heartbeat_ticks': 1, 'skip_first_ticks': true",
                  "");
    RUN_UNTIL(observations_of(1)->view.role == RAFT_LEADER);
    ck_assert_uint_eq(observations_of(1)->campaigns, 1);
}

TEST(a_node_skips_its_first_ticks_once_both_its_peers_are_up)
{
    start_cluster(3,
                  "'tick': '10ms', 'election_ticks': 10000, 'max_election_ticks': 10001, "
                  "'heartbeat_ticks': 1",
                  ", 'overrides': {'n1': {'skip_first_ticks': true}}");
    RUN_UNTIL(observations_of(1)->view.role == RAFT_LEADER);
    ck_assert_uint_eq(observations_of(1)->campaigns, 1);
}

/* Pauses the node so that its missed ticks arrive all at once. They cause more campaigns than fit
 * in one report message, and every campaign must still be reported. */
TEST(without_a_transport_terms_rise_and_each_campaign_is_reported)
{
    read_scenario(2, SHORT_TIMEOUTS ", 'no_transport': true, 'missed_ticks': 'burst'", "");
    start_node(1);
    RUN_UNTIL(observations_of(1)->view.term > 0);
    kill(nodes[1].pid, SIGSTOP);
    poll(NULL, 0, 50);
    kill(nodes[1].pid, SIGCONT);
    RUN_UNTIL(observations_of(1)->view.term >= 30);
    ck_assert_uint_eq(observations_of(1)->campaigns, observations_of(1)->view.term);
    ck_assert_uint_eq(observations_of(1)->counts[RECORD_SENT], 0);
    ck_assert_int_eq(observations_of(1)->latest[RECORD_LOST].detail, LOSS_NO_TRANSPORT);
}

TEST_EACH(a_node_without_loop_or_voters_neither_sends_nor_writes, 0, 2)
{
    read_scenario(2, _i ? SHORT_TIMEOUTS ", 'no_loop': true" : SHORT_TIMEOUTS ", 'no_voters': true",
                  "");
    start_node(1);
    send_command(1, (struct member_order){.input = RAFT_CAMPAIGN});
    poll(NULL, 0, 20);
    send_command(1, (struct member_order){.input = RAFT_PROPOSE, .value = 1});
    RUN_UNTIL(observations_of(1)->counts[RECORD_PROPOSED] > 0);
    ck_assert(observations_of(1)->counts[RECORD_SENT] == 0 &&
              observations_of(1)->writes[1].ticket == 0);
    ck_assert_int_eq(observations_of(1)->latest[RECORD_LOST].detail == LOSS_DISCARDED, _i);
}

TEST(host_faults_that_live_nodes_do_not_support_are_refused_with_their_key)
{
    const char *key = NULL;
    struct error error;
    read_scenario(1, LONG_TIMEOUTS, "");
    for (enum host_fault fault = 0; fault < HOST_FAULT_COUNT; fault++) {
        struct node_options options = options_of(1);
        bool has = fault == HOST_NO_TRANSPORT || fault == HOST_NO_LOOP || fault == HOST_NO_VOTERS;
        options.host.faults = 1u << fault;
        ck_assert_int_eq(system_builtin.accepts(NULL, &scenario, &options, &key, &error), has);
        if (!has)
            ck_assert_str_eq(key, host_fault_key(fault));
    }
}

FIXTURE(set_up, tear_down)
