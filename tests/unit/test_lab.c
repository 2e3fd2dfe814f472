/* Tests the lab, the private network in which `raftsim live` runs real processes: link faults,
 * process control and cleanup. */
#include "tests/unit/unit.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/stopwatch.h"
#include "sim/live/lab/lab.h"

enum { HOSTS = 3, PORT = 7000, HOPS = 300, LARGE = 200000, WRITES = 5000 };

#define PATIENCE_NS (30 * NS_PER_S)

static const struct distribution millisecond = {.a = NS_PER_MS};
static const struct distribution jitter = {.kind = DISTRIBUTION_UNIFORM, .b = 5 * NS_PER_MS};
static const struct distribution long_way = {.a = 20 * NS_PER_MS};

/* Indexes of an agent's sockets. An agent is the test process that runs on each host and executes
 * commands from its standard input. */

enum { COMMANDS, DATAGRAMS, LISTENER, ACCEPTED, DIALLED, SOCKETS };

struct agent {
    struct pollfd sockets[SOCKETS];
    uint32_t host;
    long received, last;
    bool reordered;
};

static struct sockaddr_in address_of(uint32_t host)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
    inet_pton(AF_INET, lab_address(host).text, &address.sin_addr);
    return address;
}

static int bound_socket(uint32_t host, int type)
{
    struct sockaddr_in address = address_of(host);
    int bound = socket(AF_INET, type, 0);
    must(!bind(bound, (struct sockaddr *)&address, sizeof address));
    return bound;
}

/* Sends a datagram to host `to`. `kind` selects what the receiver does with it: 'm' (message)
 * prints it, 'h' (hop) prints it and forwards it to the next host, and 'c' counts it. */
static void send_datagram(const struct agent *agent, uint32_t to, char kind, long number)
{
    struct sockaddr_in address = address_of(to);
    long datagram[] = {kind, number};
    sendto(agent->sockets[DATAGRAMS].fd, datagram, sizeof datagram, 0, (struct sockaddr *)&address,
           sizeof address);
}

static void receive_datagram(struct agent *agent)
{
    long datagram[2];
    must(read(agent->sockets[DATAGRAMS].fd, datagram, sizeof datagram) == sizeof datagram);
    if (datagram[0] == 'c') {
        agent->received++;
        agent->reordered |= datagram[1] < agent->last;
        agent->last = datagram[1];
        return;
    }
    dprintf(1, "got %ld", datagram[1]);
    if (datagram[0] == 'h' && datagram[1] < HOPS)
        send_datagram(agent, agent->host % HOSTS + 1, 'h', datagram[1] + 1);
}

static void start_connecting(struct agent *agent, uint32_t to)
{
    struct sockaddr_in address = address_of(to);
    int dialled = socket(AF_INET, SOCK_STREAM, 0);
    fcntl(dialled, F_SETFL, O_NONBLOCK);
    must(!connect(dialled, (struct sockaddr *)&address, sizeof address) || errno == EINPROGRESS);
    agent->sockets[DIALLED] = (struct pollfd){.fd = dialled, .events = POLLOUT};
}

static void print_connection_result(struct pollfd *dialled)
{
    int failure = 0;
    getsockopt(dialled->fd, SOL_SOCKET, SO_ERROR, &failure, &(socklen_t){sizeof failure});
    dprintf(1, "%s", !failure ? "connected" : failure == ECONNREFUSED ? "refused" : "reset");
    *dialled = (struct pollfd){.fd = failure ? -1 : dialled->fd, .events = POLLIN};
}

enum verb { SEND, HOP, BURST, COUNT, DIAL, WRITE };

struct command {
    enum verb verb;
    uint32_t to;
    long number;
};

static void execute_command(struct agent *agent)
{
    struct command command;
    must(read(0, &command, sizeof command) == sizeof command);
    switch (command.verb) {
    case SEND:
    case HOP:
        send_datagram(agent, command.to, command.verb == HOP ? 'h' : 'm', command.number);
        break;
    case BURST:
        for (long i = 0; i < command.number; i++)
            send_datagram(agent, command.to, 'c', i);
        break;
    case COUNT:
        dprintf(1, "%ld%s", agent->received, agent->reordered ? " reordered" : "");
        break;
    case DIAL:
        start_connecting(agent, command.to);
        break;
    case WRITE:
        must(write(agent->sockets[DIALLED].fd, "odd", 3) == 3);
        break;
    }
}

static int run_agent(void *context, uint32_t host)
{
    (void)context;
    struct agent agent = {.host = host,
                          .sockets = {[COMMANDS] = {0, POLLIN, 0},
                                      [DATAGRAMS] = {bound_socket(host, SOCK_DGRAM), POLLIN, 0},
                                      [LISTENER] = {bound_socket(host, SOCK_STREAM), POLLIN, 0},
                                      [ACCEPTED] = {-1, POLLIN, 0},
                                      [DIALLED] = {-1, 0, 0}}};
    struct pollfd *sockets = agent.sockets;
    listen(sockets[LISTENER].fd, 4);
    dprintf(1, "ready");
    while (poll(sockets, SOCKETS, -1) > 0) {
        char word[8] = "";
        if (sockets[DATAGRAMS].revents)
            receive_datagram(&agent);
        else if (sockets[LISTENER].revents)
            sockets[ACCEPTED].fd = accept(sockets[LISTENER].fd, NULL, NULL);
        else if (sockets[ACCEPTED].revents && read(sockets[ACCEPTED].fd, word, 3) > 0)
            dprintf(1, "read %s", word);
        else if (sockets[DIALLED].revents)
            print_connection_result(&sockets[DIALLED]);
        else if (sockets[COMMANDS].revents)
            execute_command(&agent);
    }
    return 1;
}

/* The state of one test script. The script runs in a child process, because a process can open only
 * one lab (private test network). It writes a transcript that the parent checks. */

struct story {
    struct lab *lab;
    struct lab_link links[HOSTS + 1][HOSTS + 1];
    int transcript;
};

static struct lab_event next_event(struct story *story)
{
    return lab_wait(story->lab, wall_ns() + PATIENCE_NS);
}

static struct short_text output_of(struct lab_event event)
{
    struct short_text text = {""};
    if (event.kind == LAB_OUTPUT)
        memcpy(text.text, event.bytes, min_u64(event.size, sizeof text.text - 1));
    return text;
}

static void add_event_to_transcript(struct story *story, struct lab_event event)
{
    if (event.kind == LAB_OUTPUT)
        dprintf(story->transcript, "n%u %s; ", event.host, output_of(event).text);
    else if (event.kind != LAB_EXIT)
        dprintf(story->transcript, "%s; ", event.kind == LAB_TIME ? "time" : "interrupt");
    else if (WIFEXITED(event.status))
        dprintf(story->transcript, "n%u exit %d; ", event.host, WEXITSTATUS(event.status));
    else
        dprintf(story->transcript, "n%u signal %d; ", event.host, WTERMSIG(event.status));
}

static void log_whether_holds(struct story *story, bool holds, const char *what)
{
    dprintf(story->transcript, "%s%s; ", holds ? "" : "NOT ", what);
}

static void send_command(struct story *story, uint32_t host, struct command command)
{
    must(lab_send(story->lab, host, &command, sizeof command));
}

/* Sends a command to a host's agent, and writes the next event to the transcript. */
static void send_and_log(struct story *story, uint32_t host, struct command command)
{
    send_command(story, host, command);
    add_event_to_transcript(story, next_event(story));
}

/* Waits until every packet that `host` has sent has arrived or is lost. It does so by sending one
 * more packet to n3, which no test cuts off. */
static void wait_for_delivery(struct story *story, uint32_t host)
{
    send_command(story, host, (struct command){SEND, 3, 0});
    for (struct lab_event event; (event = next_event(story)).host != 3 && event.kind != LAB_TIME;)
        add_event_to_transcript(story, event);
}

static void apply_link_settings(struct story *story)
{
    struct error error;
    uint64_t since_ns = 0, before_ns = wall_ns();
    must(lab_set_links(story->lab, (struct lab_link *)story->links, &since_ns, &error));
    must(since_ns >= before_ns && since_ns <= wall_ns());
}

static void start_process(struct story *story, uint32_t host, struct lab_process process)
{
    struct error error;
    if (!lab_start(story->lab, host, &process, &error))
        dprintf(story->transcript, "%s; ", error.text);
}

static void start_agents(struct story *story)
{
    for (uint32_t host = 1; host <= HOSTS; host++) {
        start_process(story, host, (struct lab_process){.function = run_agent});
        must(!strcmp(output_of(next_event(story)).text, "ready"));
    }
}

/* Runs a shell command on n1, and writes its output and exit status to the transcript. */
static void run_shell(struct story *story, const char *command)
{
    char *argv[] = {(char[]){"sh"}, (char[]){"-c"}, copy_text(command), NULL};
    char *environment[] = {(char[]){"GIVEN=yes"}, NULL};
    start_process(story, 1, (struct lab_process){.argv = argv, .environment = environment});
    free(argv[2]);
    struct lab_event event;
    do
        add_event_to_transcript(story, event = next_event(story));
    while (event.kind == LAB_OUTPUT);
}

static _Noreturn void run_script(void (*script)(struct story *), struct lab_plan plan,
                                 int transcript)
{
    struct error error;
    plan.host_count = HOSTS;
    struct story story = {.lab = lab_open(&plan, &error), .transcript = transcript};
    if (!story.lab) {
        fprintf(stderr, "a test of the lab was NOT RUN: %s\n", error.text);
        _exit(0);
    }
    dprintf(transcript, ">");
    for (uint32_t from = 1; from <= HOSTS; from++)
        for (uint32_t to = 1; to <= HOSTS; to++)
            story.links[from][to].delays[0] = plan.delays ? &millisecond : NULL;
    apply_link_settings(&story);
    script(&story);
    lab_close(story.lab);
    _exit(0);
}

/* Starts `script` in a child process, and returns a stream of its transcript. Returns NULL if this
 * machine does not allow creating the lab's private network. */
static FILE *start_script(void (*script)(struct story *), struct lab_plan plan, pid_t *child)
{
    int ends[2];
    ck_assert(!pipe(ends));
    *child = fork();
    ck_assert_int_ge(*child, 0);
    if (!*child)
        run_script(script, plan, ends[1]);
    close(ends[1]);
    FILE *transcript = fdopen(ends[0], "r");
    if (fgetc(transcript) == '>')
        return transcript;
    int status = -1;
    fclose(transcript);
    waitpid(*child, &status, 0);
    ck_assert_int_eq(status, 0);
    return NULL;
}

static void expect_transcript(void (*script)(struct story *), struct lab_plan plan,
                              const char *expected)
{
    pid_t child;
    FILE *transcript = start_script(script, plan, &child);
    if (!transcript)
        return;
    char actual[1000] = "";
    int status = -1;
    actual[fread(actual, 1, sizeof actual - 1, transcript)] = '\0';
    fclose(transcript);
    waitpid(child, &status, 0);
    ck_assert_str_eq(actual, expected);
    ck_assert_int_eq(status, 0);
}

/* The link tests below run twice: without and with the relay process, which delays packets. */

static void cut_and_heal_link(struct story *story)
{
    start_agents(story);
    story->links[1][2].packets = LINK_DROPS;
    apply_link_settings(story);
    send_command(story, 1, (struct command){SEND, 2, 1});
    wait_for_delivery(story, 1);
    send_and_log(story, 2, (struct command){SEND, 1, 2});
    story->links[2][1].packets = LINK_DROPS;
    apply_link_settings(story);
    send_command(story, 2, (struct command){SEND, 1, 3});
    wait_for_delivery(story, 2);
    story->links[1][2].packets = story->links[2][1].packets = LINK_PASSES;
    apply_link_settings(story);
    send_and_log(story, 1, (struct command){SEND, 2, 4});
    send_and_log(story, 2, (struct command){SEND, 1, 5});
}

TEST_EACH(a_cut_drops_the_packets_of_its_direction_until_it_heals, 0, 2)
{
    expect_transcript(cut_and_heal_link, (struct lab_plan){.delays = _i},
                      "n1 got 2; n2 got 4; n1 got 5; ");
}

static void reset_connection(struct story *story)
{
    start_agents(story);
    send_and_log(story, 1, (struct command){DIAL, 2, 0});
    send_and_log(story, 1, (struct command){WRITE, 0, 0});
    story->links[1][2].packets = LINK_RESETS;
    story->links[2][1].packets = LINK_DROPS;
    apply_link_settings(story);
    send_and_log(story, 1, (struct command){WRITE, 0, 0});
    send_and_log(story, 1, (struct command){DIAL, 2, 0});
}

TEST_EACH(a_reset_reaches_the_sender_although_the_way_back_is_cut, 0, 2)
{
    expect_transcript(reset_connection, (struct lab_plan){.delays = _i},
                      "n1 connected; n2 read odd; n1 reset; n1 refused; ");
}

static void block_dials(struct story *story)
{
    start_agents(story);
    send_and_log(story, 1, (struct command){DIAL, 2, 0});
    story->links[1][2].dials = LINK_RESETS;
    apply_link_settings(story);
    send_and_log(story, 1, (struct command){WRITE, 0, 0});
    send_and_log(story, 1, (struct command){DIAL, 2, 0});
    send_and_log(story, 2, (struct command){DIAL, 1, 0});
    story->links[1][2].dials = LINK_DROPS;
    apply_link_settings(story);
    send_command(story, 1, (struct command){DIAL, 2, 0});
    wait_for_delivery(story, 1);
    send_and_log(story, 2,
                 (struct command){WRITE, 0, 0}); /* a reply to the dial would be logged first */
    wait_for_delivery(story, 1);
}

TEST_EACH(blocking_dials_affects_neither_open_connections_nor_the_other_direction, 0, 2)
{
    expect_transcript(block_dials, (struct lab_plan){.delays = _i},
                      "n1 connected; n2 read odd; n1 refused; n2 connected; n1 read odd; ");
}

static void lose_a_quarter_of_packets(struct story *story)
{
    start_agents(story);
    story->links[1][2].loss = UINT64_MAX / 4;
    apply_link_settings(story);
    long received = 0;
    for (int burst = 0; burst < 10; burst++) {
        send_command(story, 1, (struct command){BURST, 2, 100});
        wait_for_delivery(story, 1);
        send_command(story, 2, (struct command){COUNT, 0, 0});
        received = strtol(output_of(next_event(story)).text, NULL, 10);
    }
    log_whether_holds(story, received > 650 && received < 850,
                      "about 750 of 1000"); /* the margin is 7 standard deviations */
}

TEST_EACH(a_lossy_link_drops_the_configured_share_of_packets, 0, 2)
{
    expect_transcript(lose_a_quarter_of_packets, (struct lab_plan){.delays = _i},
                      "about 750 of 1000; ");
}

static void delay_packets(struct story *story)
{
    start_agents(story);
    story->links[1][2] = (struct lab_link){.delays = {&long_way, &jitter, &long_way}};
    apply_link_settings(story);
    uint64_t sent_ns = wall_ns();
    send_command(story, 1, (struct command){SEND, 2, 1});
    log_whether_holds(story, next_event(story).at_ns >= sent_ns + 2 * long_way.a, "delayed");
    send_command(story, 1, (struct command){BURST, 2, 100});
    send_and_log(story, 1, (struct command){SEND, 2, 2});
    send_and_log(story, 2, (struct command){COUNT, 0, 0});
}

/* Sends four packets, and checks that the last one waits for the other three. At 8,000 bits per
 * second, each takes at least 28 ms, because it has at least 28 bytes. */
static void limit_bandwidth(struct story *story)
{
    start_agents(story);
    story->links[1][2] = (struct lab_link){.bandwidth = 8000};
    apply_link_settings(story);
    uint64_t sent_ns = wall_ns();
    send_command(story, 1, (struct command){BURST, 2, 3});
    send_command(story, 1, (struct command){SEND, 2, 1});
    log_whether_holds(story, next_event(story).at_ns >= sent_ns + NS_PER_MS * 4 * 28, "queued");
}

TEST(packets_queue_for_the_bandwidth_of_a_link)
{
    expect_transcript(limit_bandwidth, (struct lab_plan){.delays = true, .buffer_bytes = 10000},
                      "queued; ");
}

TEST(delays_add_up_and_keep_the_order_of_a_link)
{
    expect_transcript(delay_packets, (struct lab_plan){.delays = true},
                      "delayed; n2 got 2; n2 100; ");
}

static void list_routes(struct story *story)
{
    run_shell(story,
              "while read -r device to gateway _ _ _ _ mask _; do "
              "[ $device = Iface ] || printf %s \"$device $to/$mask\"; done </proc/net/route");
    char line[256];
    FILE *routes = fopen("/proc/self/net/route", "r");
    int count = -1;
    while (fgets(line, sizeof line, routes))
        count++;
    fclose(routes);
    log_whether_holds(story, count == HOSTS, "a route to each host");
}

TEST_EACH(no_route_leads_out_of_the_lab, 0, 2)
{
    char expected[100];
    snprintf(expected, sizeof expected, "n1 eth0 %08X/%08X; n1 exit 0; a route to each host; ",
             address_of(0).sin_addr.s_addr, htonl(0xffffff00));
    expect_transcript(list_routes, (struct lab_plan){.delays = _i}, expected);
}

static void pass_token_around_hosts(struct story *story)
{
    start_agents(story);
    send_command(story, 1, (struct command){HOP, 2, 1});
    poll(NULL, 0, 5); /* let output from all hosts accumulate before reading it */
    long hops = 0;
    while (hops < HOPS &&
           strtol(output_of(next_event(story)).text + strlen("got "), NULL, 10) == hops + 1)
        hops++;
    log_whether_holds(story, hops == HOPS, "in order");
}

TEST(output_of_all_hosts_comes_in_the_order_of_cause_and_effect)
{
    expect_transcript(pass_token_around_hosts, (struct lab_plan){0}, "in order; ");
}

static void stop_continue_and_restart(struct story *story)
{
    start_agents(story);
    lab_signal(story->lab, 1, SIGSTOP);
    send_command(story, 1, (struct command){COUNT, 0, 0});
    add_event_to_transcript(story, lab_wait(story->lab, wall_ns() + 20 * NS_PER_MS));
    lab_signal(story->lab, 1, SIGCONT);
    add_event_to_transcript(story, next_event(story));
    lab_signal(story->lab, 1, SIGTERM);
    add_event_to_transcript(story, next_event(story));
    log_whether_holds(story, !lab_send(story->lab, 1, "x", 1), "gone");
    start_process(story, 1, (struct lab_process){.function = run_agent});
    add_event_to_transcript(story, next_event(story));
}

TEST(a_process_stops_continues_ends_and_starts_again)
{
    expect_transcript(stop_continue_and_restart, (struct lab_plan){0},
                      "time; n1 0; n1 signal 15; gone; n1 ready; ");
}

static int write_then_wait(void *context, uint32_t host)
{
    (void)host;
    dprintf(1, "%s", (const char *)context);
    must(!write(2, "", 0));
    dprintf(2, "%s", fcntl(3, F_GETFD) < 0 && fcntl(4, F_GETFD) < 0 ? "alone" : "descriptors");
    mkdir("written", 0700);
    return pause();
}

static void kill_process_after_output(struct story *story)
{
    char word[] = "copied", path[100];
    start_process(story, 1, (struct lab_process){.function = write_then_wait, .context = word});
    snprintf(path, sizeof path, "%s/written", lab_folder(story->lab, 1));
    while (access(path, F_OK))
        poll(NULL, 0, 1);
    must(lab_send(story->lab, 1, "never read", 10));
    uint64_t killed_ns = wall_ns();
    lab_signal(story->lab, 1, SIGKILL);
    for (int i = 0; i < 4; i++) {
        struct lab_event event = lab_wait(story->lab, killed_ns);
        add_event_to_transcript(story, event);
        if (i == 1)
            log_whether_holds(story, event.at_ns < killed_ns, "stamped when written");
    }
}

TEST(output_of_a_killed_process_is_reported_before_its_exit_and_the_timeout)
{
    expect_transcript(kill_process_after_output, (struct lab_plan){0},
                      "n1 copied; n1 alone; stamped when written; n1 signal 9; time; ");
}

static int write_large_output(void *context, uint32_t host)
{
    (void)context, (void)host;
    char *bytes = allocate(LARGE, 1);
    bool written = write(1, bytes, LARGE) == LARGE;
    for (int i = 0; i < WRITES; i++)
        written &= write(1, bytes, 1000) == 1000;
    free(bytes);
    return !written;
}

static void read_large_output_slowly(struct story *story)
{
    start_process(story, 1, (struct lab_process){.function = write_large_output});
    poll(NULL, 0, 20);
    size_t size = 0;
    struct lab_event event;
    while ((event = next_event(story)).kind == LAB_OUTPUT && event.size <= LAB_MESSAGE_MAX)
        size += event.size;
    add_event_to_transcript(story, event);
    log_whether_holds(story, size == LARGE + WRITES * 1000, "whole");
}

TEST(large_writes_and_a_slow_reader_lose_no_output)
{
    expect_transcript(read_large_output_slowly, (struct lab_plan){0}, "n1 exit 0; whole; ");
}

static void run_missing_and_real_program(struct story *story)
{
    setenv("INHERITED", "yes", 1);
    start_process(story, 1, (struct lab_process){.argv = (char *[]){(char[]){"/no/server"}, NULL}});
    run_shell(story, "[ \"$HOME\" = \"$PWD\" ] && printf %s \"$GIVEN,$INHERITED\"; exit 3");
}

TEST(a_program_gets_only_its_own_environment_and_a_missing_one_is_refused)
{
    expect_transcript(run_missing_and_real_program, (struct lab_plan){0},
                      "cannot start /no/server: No such file or directory; n1 yes,; n1 exit 3; ");
}

static void wipe_a_folder(struct story *story)
{
    struct error error;
    run_shell(story, "mkdir log && : >log/1");
    run_shell(story, "printf %s */*");
    must(lab_clear_folder(story->lab, 1, &error));
    run_shell(story, "printf %s *; : >left");
}

TEST_EACH(a_folder_lasts_until_it_is_emptied_or_the_lab_closes, 0, 2)
{
    char data[] = "/tmp/raftsim-test-XXXXXX";
    ck_assert(mkdtemp(data));
    expect_transcript(wipe_a_folder, (struct lab_plan){.data = _i ? data : NULL},
                      "n1 exit 0; n1 log/1; n1 exit 0; n1 *; n1 exit 0; ");
    ck_assert(!rmdir(data));
}

static void press_ctrl_c(struct story *story)
{
    must(!setpgid(0, 0));
    start_agents(story);
    kill(0, SIGINT);
    add_event_to_transcript(story, next_event(story));
    poll(NULL, 0, 20);
    log_whether_holds(
        story, lab_send(story->lab, 1, &(struct command){COUNT, 0, 0}, sizeof(struct command)),
        "n1 runs");
}

TEST(ctrl_c_is_reported_as_an_event_and_does_not_stop_the_hosts)
{
    expect_transcript(press_ctrl_c, (struct lab_plan){0}, "interrupt; n1 runs; ");
}

static void measure_lateness(struct story *story)
{
    struct lateness lateness = {0};
    for (uint64_t end_ns = wall_ns() + PATIENCE_NS; !lateness.max_ns && wall_ns() < end_ns;) {
        uint64_t until_ns = wall_ns() + 20 * NS_PER_MS;
        must(lab_wait(story->lab, until_ns).at_ns >= until_ns);
        lateness = lab_take_scheduling_delays(story->lab);
    }
    log_whether_holds(story, lateness.max_ns && lateness.p99_ns <= lateness.max_ns, "measured");
}

TEST(the_lab_measures_how_late_the_machine_wakes_processes)
{
    expect_transcript(measure_lateness, (struct lab_plan){0}, "measured; ");
}

static int become_a_daemon(void *context, uint32_t host)
{
    (void)context, (void)host;
    if (!fork() && setsid() > 0)
        dprintf(1, "detached");
    return pause();
}

static void wait_to_be_killed(struct story *story)
{
    start_process(story, 1, (struct lab_process){.function = become_a_daemon});
    next_event(story);
    lab_signal(story->lab, 1, SIGSTOP);
    dprintf(story->transcript, "!");
    next_event(story);
}

/* Returns the number of processes in a mount namespace. When the last one exits, the namespace is
 * destroyed with its mounts and devices. */
static int count_processes_in(int namespace)
{
    struct stat wanted, found;
    glob_t all;
    int count = 0;
    ck_assert(!fstat(namespace, &wanted) && !glob("/proc/[0-9]*/ns/mnt", 0, NULL, &all));
    for (size_t i = 0; i < all.gl_pathc; i++)
        count += !stat(all.gl_pathv[i], &found) && found.st_ino == wanted.st_ino;
    globfree(&all);
    return count;
}

TEST(no_process_outlives_a_killed_caller)
{
    pid_t child;
    FILE *transcript = start_script(wait_to_be_killed, (struct lab_plan){.delays = true}, &child);
    if (!transcript)
        return;
    ck_assert_int_eq(fgetc(transcript), '!');
    fclose(transcript);
    char path[40];
    snprintf(path, sizeof path, "/proc/%d/ns/mnt", (int)child);
    int namespace = open(path, O_RDONLY);
    /* Expect six processes: the test script, the lab's two helpers (relay and sleeper), n1's
     * supervisor, n1's process, and the daemon that n1's process forked. */
    ck_assert_int_eq(count_processes_in(namespace), 6);
    kill(child, SIGKILL);
    waitpid(child, NULL, 0);
    for (uint64_t end_ns = wall_ns() + PATIENCE_NS;
         count_processes_in(namespace) && wall_ns() < end_ns;)
        poll(NULL, 0, 5);
    ck_assert_int_eq(count_processes_in(namespace), 0);
    close(namespace);
}
