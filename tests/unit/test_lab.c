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
static const struct distribution long_delay = {.a = 20 * NS_PER_MS};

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

/* Reads one datagram. A 'c' datagram is counted and its order is noted. Any other is printed, and
 * an 'h' datagram is also passed on to the next host until its number reaches HOPS. */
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

/* Prints "connected", "refused" or "reset" for the dialled socket. From then on the socket is
 * polled for input, or not at all if it has failed. */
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

/* Reads one command from standard input and executes it. */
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

/* Runs the test process of one host: prints "ready", then serves datagrams, connections and
 * commands from standard input. Returns exit status 1 if polling fails. */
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
struct script_state {
    struct lab *lab;
    struct lab_link links[HOSTS + 1][HOSTS + 1];
    int transcript;
};

/* Waits up to PATIENCE_NS for the lab's next event, such as output or the exit of a process. */
static struct lab_event next_event(struct script_state *state)
{
    return lab_wait(state->lab, wall_ns() + PATIENCE_NS);
}

/* Returns the output that the event carries, cut to fit, or "" for another kind of event. */
static struct short_text output_of(struct lab_event event)
{
    struct short_text text = {""};
    if (event.kind == LAB_OUTPUT)
        memcpy(text.text, event.bytes, min_u64(event.size, sizeof text.text - 1));
    return text;
}

static void add_event_to_transcript(struct script_state *state, struct lab_event event)
{
    if (event.kind == LAB_OUTPUT)
        dprintf(state->transcript, "n%u %s; ", event.host, output_of(event).text);
    else if (event.kind != LAB_EXIT)
        dprintf(state->transcript, "%s; ", event.kind == LAB_TIME ? "time" : "interrupt");
    else if (WIFEXITED(event.status))
        dprintf(state->transcript, "n%u exit %d; ", event.host, WEXITSTATUS(event.status));
    else
        dprintf(state->transcript, "n%u signal %d; ", event.host, WTERMSIG(event.status));
}

/* Writes the result of a check to the transcript: `description`, preceded by "NOT " if the check
 * failed. */
static void add_check_to_transcript(struct script_state *state, bool passed,
                                    const char *description)
{
    dprintf(state->transcript, "%s%s; ", passed ? "" : "NOT ", description);
}

static void send_command(struct script_state *state, uint32_t host, struct command command)
{
    must(lab_send(state->lab, host, &command, sizeof command));
}

/* Sends a command to a host's agent, and writes the next event to the transcript. */
static void send_and_log(struct script_state *state, uint32_t host, struct command command)
{
    send_command(state, host, command);
    add_event_to_transcript(state, next_event(state));
}

/* Waits until every packet that `host` has sent has arrived or is lost. It does so by sending one
 * more packet to n3, which no test cuts off. Events of other hosts go to the transcript. */
static void wait_for_delivery(struct script_state *state, uint32_t host)
{
    send_command(state, host, (struct command){SEND, 3, 0});
    for (struct lab_event event; (event = next_event(state)).host != 3 && event.kind != LAB_TIME;)
        add_event_to_transcript(state, event);
}

/* Applies `state->links` to the lab. */
static void apply_link_settings(struct script_state *state)
{
    struct error error;
    must(lab_set_links(state->lab, (struct lab_link *)state->links, &error));
}

/* Starts the process on `host`. If that fails, writes the error to the transcript. */
static void start_process(struct script_state *state, uint32_t host, struct lab_process process)
{
    struct error error;
    if (!lab_start(state->lab, host, &process, &error))
        dprintf(state->transcript, "%s; ", error.text);
}

/* Starts run_agent() on each host, and waits for each to print "ready". */
static void start_agents(struct script_state *state)
{
    for (uint32_t host = 1; host <= HOSTS; host++) {
        start_process(state, host, (struct lab_process){.function = run_agent});
        must(!strcmp(output_of(next_event(state)).text, "ready"));
    }
}

/* Runs a shell command on n1, and writes its output and exit status to the transcript. */
static void run_shell(struct script_state *state, const char *command)
{
    struct strs argv = STRS("sh", "-c", command);
    char *environment[] = {(char[]){"GIVEN=yes"}, NULL};
    start_process(state, 1, (struct lab_process){.argv = argv, .environment = environment});
    struct lab_event event;
    do
        add_event_to_transcript(state, event = next_event(state));
    while (event.kind == LAB_OUTPUT);
}

/* Opens the lab (private test network), runs `script` in it, and exits. Writes '>' to the
 * transcript first, to tell the parent that the lab is open. */
static _Noreturn void run_script(void (*script)(struct script_state *), struct lab_plan plan,
                                 int transcript)
{
    struct error error;
    plan.host_count = HOSTS;
    struct script_state state = {.lab = lab_open(&plan, &error), .transcript = transcript};
    if (!state.lab) {
        fprintf(stderr, "a test of the lab was NOT RUN: %s\n", error.text);
        _exit(0);
    }
    dprintf(transcript, ">");
    for (uint32_t from = 1; from <= HOSTS; from++)
        for (uint32_t to = 1; to <= HOSTS; to++)
            state.links[from][to].delays[0] = plan.delays ? &millisecond : NULL;
    apply_link_settings(&state);
    script(&state);
    lab_close(state.lab);
    _exit(0);
}

/* Starts `script` in a child process, and returns a stream of its transcript. Returns NULL if this
 * machine does not allow creating the lab's private network. */
static FILE *start_script(void (*script)(struct script_state *), struct lab_plan plan, pid_t *child)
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

/* Runs `script` in a child process, and checks that its transcript equals `expected`. Checks
 * nothing if this machine does not allow creating a private network. */
static void expect_transcript(void (*script)(struct script_state *), struct lab_plan plan,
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

/* ---- test scripts: each writes a transcript, which its test then checks ---- */

/* Cuts the link from n1 to n2, then also the reverse link, then heals both. Sends datagrams after
 * each change. The transcript shows which of them arrived. */
static void check_cut_and_healed_link(struct script_state *state)
{
    start_agents(state);
    state->links[1][2].packets = LINK_DROPS;
    apply_link_settings(state);
    send_command(state, 1, (struct command){SEND, 2, 1});
    wait_for_delivery(state, 1);
    send_and_log(state, 2, (struct command){SEND, 1, 2});
    state->links[2][1].packets = LINK_DROPS;
    apply_link_settings(state);
    send_command(state, 2, (struct command){SEND, 1, 3});
    wait_for_delivery(state, 2);
    state->links[1][2].packets = state->links[2][1].packets = LINK_PASSES;
    apply_link_settings(state);
    send_and_log(state, 1, (struct command){SEND, 2, 4});
    send_and_log(state, 2, (struct command){SEND, 1, 5});
}

/* This test and the next three run twice. In the second run, `delays` is set, so packets pass
 * through the relay process that delays them. */
TEST_EACH(a_cut_drops_the_packets_of_its_direction_until_it_heals, 0, 2)
{
    expect_transcript(check_cut_and_healed_link, (struct lab_plan){.delays = _i},
                      "n1 got 2; n2 got 4; n1 got 5; ");
}

/* Connects n1 to n2, then makes that link reset connections and the reverse link drop packets. The
 * transcript shows what n1 gets when it writes, and when it dials again. */
static void check_connection_reset(struct script_state *state)
{
    start_agents(state);
    send_and_log(state, 1, (struct command){DIAL, 2, 0});
    send_and_log(state, 1, (struct command){WRITE, 0, 0});
    state->links[1][2].packets = LINK_RESETS;
    state->links[2][1].packets = LINK_DROPS;
    apply_link_settings(state);
    send_and_log(state, 1, (struct command){WRITE, 0, 0});
    send_and_log(state, 1, (struct command){DIAL, 2, 0});
}

TEST_EACH(a_reset_reaches_the_sender_although_the_way_back_is_cut, 0, 2)
{
    expect_transcript(check_connection_reset, (struct lab_plan){.delays = _i},
                      "n1 connected; n2 read odd; n1 reset; n1 refused; ");
}

/* Blocks new connections from n1 to n2, first by resetting them and then by dropping their packets.
 * The transcript shows which dials and writes still succeed. */
static void check_blocked_dials(struct script_state *state)
{
    start_agents(state);
    send_and_log(state, 1, (struct command){DIAL, 2, 0});
    state->links[1][2].dials = LINK_RESETS;
    apply_link_settings(state);
    send_and_log(state, 1, (struct command){WRITE, 0, 0});
    send_and_log(state, 1, (struct command){DIAL, 2, 0});
    send_and_log(state, 2, (struct command){DIAL, 1, 0});
    state->links[1][2].dials = LINK_DROPS;
    apply_link_settings(state);
    send_command(state, 1, (struct command){DIAL, 2, 0});
    wait_for_delivery(state, 1);
    /* Check that the dial above got no reply. If it had, the next event would be that reply,
     * instead of n1 reading what n2 writes here. */
    send_and_log(state, 2, (struct command){WRITE, 0, 0});
    wait_for_delivery(state, 1);
}

TEST_EACH(blocking_dials_affects_neither_open_connections_nor_the_other_direction, 0, 2)
{
    expect_transcript(check_blocked_dials, (struct lab_plan){.delays = _i},
                      "n1 connected; n2 read odd; n1 refused; n2 connected; n1 read odd; ");
}

/* Sends 1,000 datagrams over a link with 25 % loss, and checks that about 750 arrive. */
static void check_packet_loss_rate(struct script_state *state)
{
    start_agents(state);
    state->links[1][2].loss = UINT64_MAX / 4;
    apply_link_settings(state);
    long received = 0;
    for (int burst = 0; burst < 10; burst++) {
        send_command(state, 1, (struct command){BURST, 2, 100});
        wait_for_delivery(state, 1);
        send_command(state, 2, (struct command){COUNT, 0, 0});
        received = strtol(output_of(next_event(state)).text, NULL, 10);
    }
    add_check_to_transcript(state, received > 650 && received < 850,
                            "about 750 of 1000"); /* the margin is 7 standard deviations */
}

TEST_EACH(a_lossy_link_drops_the_configured_share_of_packets, 0, 2)
{
    expect_transcript(check_packet_loss_rate, (struct lab_plan){.delays = _i},
                      "about 750 of 1000; ");
}

/* Gives a link two fixed delays and a random one. Checks that a datagram takes at least the sum of
 * the fixed delays, and that a burst of datagrams arrives in order. */
static void check_packet_delay_and_order(struct script_state *state)
{
    start_agents(state);
    state->links[1][2] = (struct lab_link){.delays = {&long_delay, &jitter, &long_delay}};
    apply_link_settings(state);
    uint64_t sent_ns = wall_ns();
    send_command(state, 1, (struct command){SEND, 2, 1});
    add_check_to_transcript(state, next_event(state).at_ns >= sent_ns + 2 * long_delay.a,
                            "delayed");
    send_command(state, 1, (struct command){BURST, 2, 100});
    send_and_log(state, 1, (struct command){SEND, 2, 2});
    send_and_log(state, 2, (struct command){COUNT, 0, 0});
}

/* Sends four packets, and checks that the last one waits for the other three. At 8,000 bits per
 * second, each takes at least 28 ms, because it has at least 28 bytes. */
static void check_queueing_on_slow_link(struct script_state *state)
{
    start_agents(state);
    state->links[1][2] = (struct lab_link){.bandwidth = 8000};
    apply_link_settings(state);
    uint64_t sent_ns = wall_ns();
    send_command(state, 1, (struct command){BURST, 2, 3});
    send_command(state, 1, (struct command){SEND, 2, 1});
    add_check_to_transcript(state, next_event(state).at_ns >= sent_ns + NS_PER_MS * 4 * 28,
                            "queued");
}

TEST(packets_queue_for_the_bandwidth_of_a_link)
{
    expect_transcript(check_queueing_on_slow_link,
                      (struct lab_plan){.delays = true, .buffer_bytes = 10000}, "queued; ");
}

TEST(delays_add_up_and_keep_the_order_of_a_link)
{
    expect_transcript(check_packet_delay_and_order, (struct lab_plan){.delays = true},
                      "delayed; n2 got 2; n2 100; ");
}

/* Writes n1's routing table to the transcript. Then checks that this process has exactly as many
 * routes as there are hosts. */
static void check_routing_tables(struct script_state *state)
{
    run_shell(state,
              "while read -r device to gateway _ _ _ _ mask _; do "
              "[ $device = Iface ] || printf %s \"$device $to/$mask\"; done </proc/net/route");
    char line[256];
    FILE *routes = fopen("/proc/self/net/route", "r");
    int count = -1;
    while (fgets(line, sizeof line, routes))
        count++;
    fclose(routes);
    add_check_to_transcript(state, count == HOSTS, "a route to each host");
}

TEST_EACH(no_route_leads_out_of_the_lab, 0, 2)
{
    char expected[100];
    snprintf(expected, sizeof expected, "n1 eth0 %08X/%08X; n1 exit 0; a route to each host; ",
             address_of(0).sin_addr.s_addr, htonl(0xffffff00));
    expect_transcript(check_routing_tables, (struct lab_plan){.delays = _i}, expected);
}

/* Passes a datagram with a rising number around the hosts, each of which prints the number. Checks
 * that the output of all hosts is reported in that order. */
static void check_output_order(struct script_state *state)
{
    start_agents(state);
    send_command(state, 1, (struct command){HOP, 2, 1});
    poll(NULL, 0, 5); /* let output from all hosts accumulate before reading it */
    long hops = 0;
    while (hops < HOPS &&
           strtol(output_of(next_event(state)).text + strlen("got "), NULL, 10) == hops + 1)
        hops++;
    add_check_to_transcript(state, hops == HOPS, "in order");
}

TEST(output_of_all_hosts_comes_in_the_order_of_cause_and_effect)
{
    expect_transcript(check_output_order, (struct lab_plan){0}, "in order; ");
}

/* Pauses, resumes, terminates and restarts n1's process, and writes the event after each of these
 * to the transcript. */
static void check_signals_and_restart(struct script_state *state)
{
    start_agents(state);
    lab_signal(state->lab, 1, SIGSTOP);
    send_command(state, 1, (struct command){COUNT, 0, 0});
    add_event_to_transcript(state, lab_wait(state->lab, wall_ns() + 20 * NS_PER_MS));
    lab_signal(state->lab, 1, SIGCONT);
    add_event_to_transcript(state, next_event(state));
    lab_signal(state->lab, 1, SIGTERM);
    add_event_to_transcript(state, next_event(state));
    add_check_to_transcript(state, !lab_send(state->lab, 1, "x", 1), "gone");
    start_process(state, 1, (struct lab_process){.function = run_agent});
    add_event_to_transcript(state, next_event(state));
}

TEST(a_process_stops_continues_ends_and_starts_again)
{
    expect_transcript(check_signals_and_restart, (struct lab_plan){0},
                      "time; n1 0; n1 signal 15; gone; n1 ready; ");
}

/* Prints the string `context`. Then prints "alone" if file descriptors 3 and 4 are closed, as they
 * must be unless the parent leaked them. Creates the folder "written" to show that it has finished
 * printing, and waits to be killed. */
static int run_process_to_be_killed(void *context, uint32_t host)
{
    (void)host;
    dprintf(1, "%s", (const char *)context);
    must(!write(2, "", 0));
    dprintf(2, "%s", fcntl(3, F_GETFD) < 0 && fcntl(4, F_GETFD) < 0 ? "alone" : "descriptors");
    mkdir("written", 0700);
    return pause();
}

/* Starts a process, kills it once it has printed, and writes the next four events to the
 * transcript. Also checks that output carries the time when it was written, not when it was
 * read. */
static void check_output_of_killed_process(struct script_state *state)
{
    char word[] = "copied", path[100];
    start_process(state, 1,
                  (struct lab_process){.function = run_process_to_be_killed, .context = word});
    snprintf(path, sizeof path, "%s/written", lab_folder(state->lab, 1));
    while (access(path, F_OK))
        poll(NULL, 0, 1);
    must(lab_send(state->lab, 1, "never read", 10));
    uint64_t killed_ns = wall_ns();
    lab_signal(state->lab, 1, SIGKILL);
    for (int i = 0; i < 4; i++) {
        struct lab_event event = lab_wait(state->lab, killed_ns);
        add_event_to_transcript(state, event);
        if (i == 1)
            add_check_to_transcript(state, event.at_ns < killed_ns, "stamped when written");
    }
}

TEST(output_of_a_killed_process_is_reported_before_its_exit_and_the_timeout)
{
    expect_transcript(check_output_of_killed_process, (struct lab_plan){0},
                      "n1 copied; n1 alone; stamped when written; n1 signal 9; time; ");
}

/* Prints LARGE bytes in one write, and then WRITES times 1,000 bytes. Returns 0 on success. */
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

/* Starts a process that prints megabytes, begins to read late, and checks that no byte is lost. */
static void check_large_output_is_complete(struct script_state *state)
{
    start_process(state, 1, (struct lab_process){.function = write_large_output});
    poll(NULL, 0, 20);
    size_t size = 0;
    struct lab_event event;
    while ((event = next_event(state)).kind == LAB_OUTPUT && event.size <= LAB_MESSAGE_MAX)
        size += event.size;
    add_event_to_transcript(state, event);
    add_check_to_transcript(state, size == LARGE + WRITES * 1000, "whole");
}

TEST(large_writes_and_a_slow_reader_lose_no_output)
{
    expect_transcript(check_large_output_is_complete, (struct lab_plan){0}, "n1 exit 0; whole; ");
}

/* Tries to start a program that does not exist. Then starts a shell that prints two environment
 * variables: GIVEN is passed to the shell, and INHERITED must not reach it. */
static void check_program_start(struct script_state *state)
{
    setenv("INHERITED", "yes", 1);
    start_process(state, 1, (struct lab_process){.argv = STRS("/no/server")});
    run_shell(state, "[ \"$HOME\" = \"$PWD\" ] && printf %s \"$GIVEN,$INHERITED\"; exit 3");
}

TEST(a_program_gets_only_its_own_environment_and_a_missing_one_is_refused)
{
    expect_transcript(check_program_start, (struct lab_plan){0},
                      "cannot start /no/server: No such file or directory; n1 yes,; n1 exit 3; ");
}

/* Creates a file in n1's folder, and lists the folder before and after it is emptied. */
static void check_folder_clearing(struct script_state *state)
{
    struct error error;
    run_shell(state, "mkdir log && : >log/1");
    run_shell(state, "printf %s */*");
    must(lab_clear_folder(state->lab, 1, &error));
    run_shell(state, "printf %s *; : >left");
}

TEST_EACH(a_folder_lasts_until_it_is_emptied_or_the_lab_closes, 0, 2)
{
    char data[] = "/tmp/raftsim-test-XXXXXX";
    ck_assert(mkdtemp(data));
    expect_transcript(check_folder_clearing, (struct lab_plan){.data = _i ? data : NULL},
                      "n1 exit 0; n1 log/1; n1 exit 0; n1 *; n1 exit 0; ");
    ck_assert(!rmdir(data));
}

/* Sends SIGINT to the script's process group, as Ctrl-C does, and writes the resulting event to the
 * transcript. Then checks that n1's process still accepts input. */
static void check_ctrl_c_handling(struct script_state *state)
{
    must(!setpgid(0, 0));
    start_agents(state);
    kill(0, SIGINT);
    add_event_to_transcript(state, next_event(state));
    poll(NULL, 0, 20);
    add_check_to_transcript(
        state, lab_send(state->lab, 1, &(struct command){COUNT, 0, 0}, sizeof(struct command)),
        "n1 runs");
}

TEST(ctrl_c_is_reported_as_an_event_and_does_not_stop_the_hosts)
{
    expect_transcript(check_ctrl_c_handling, (struct lab_plan){0}, "interrupt; n1 runs; ");
}

/* Waits until the lab has measured a scheduling delay above 0, and checks that the p99 is at most
 * the maximum. */
static void check_scheduling_delay_report(struct script_state *state)
{
    struct lateness lateness = {0};
    for (uint64_t end_ns = wall_ns() + PATIENCE_NS; !lateness.max_ns && wall_ns() < end_ns;) {
        uint64_t until_ns = wall_ns() + 20 * NS_PER_MS;
        must(lab_wait(state->lab, until_ns).at_ns >= until_ns);
        lateness = lab_take_scheduling_delays(state->lab);
    }
    add_check_to_transcript(state, lateness.max_ns && lateness.p99_ns <= lateness.max_ns,
                            "measured");
}

TEST(the_lab_measures_how_late_the_machine_wakes_processes)
{
    expect_transcript(check_scheduling_delay_report, (struct lab_plan){0}, "measured; ");
}

/* Forks a child that starts its own session and prints "detached". Both processes then wait for a
 * signal. */
static int become_a_daemon(void *context, uint32_t host)
{
    (void)context, (void)host;
    if (!fork() && setsid() > 0)
        dprintf(1, "detached");
    return pause();
}

/* Starts a process that forks a daemon, and pauses that process. Then writes '!' to the transcript,
 * and waits for the test to kill this script. */
static void wait_to_be_killed(struct script_state *state)
{
    start_process(state, 1, (struct lab_process){.function = become_a_daemon});
    next_event(state);
    lab_signal(state->lab, 1, SIGSTOP);
    dprintf(state->transcript, "!");
    next_event(state);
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
