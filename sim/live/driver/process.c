/* Starts and signals the processes of nodes and clients, and handles their output and their
 * exits. */
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

#include "sim/base/rng.h"
#include "sim/base/stopwatch.h"
#include "sim/base/str.h"
#include "sim/cluster/world/node.h"
#include "sim/live/driver/parts.h"

static bool is_node(const struct live *live, uint32_t host)
{
    return host <= live->world->state.node_count;
}

const char *process_name(const struct live *live, uint32_t host)
{
    const struct scenario *scenario = live->world->state.scenario;
    if (is_node(live, host))
        return scenario->nodes[host].name;
    uint32_t client = host - scenario->node_count;
    return client <= scenario->client_count ? str("client %u", client) : "raftsim's own client";
}

/* ---- starting and signalling ---- */

static bool needs_start(const struct live *live, uint32_t host)
{
    return is_node(live, host)
               ? live->world->nodes[host].starting && !must_be_added_first(live, host)
               : live->processes[host].phase != PROCESS_RUNS;
}

/* Returns the host's sort key in the start order. The node that starts first is more likely to
 * become the first leader, so the order is drawn from the seed. Clients come last. */
static uint64_t start_order_key(const struct live *live, uint32_t host)
{
    uint64_t key = rng_key(live->world->seed, RNG_START_ORDER, host, 0);
    return is_node(live, host) ? chance_draw(key, 0) : UINT64_MAX;
}

uint32_t processes_next_to_start(const struct live *live)
{
    uint32_t first = 0;
    for (uint32_t host = 1; host <= live->host_count; host++)
        if (needs_start(live, host) &&
            (!first || start_order_key(live, host) < start_order_key(live, first)))
            first = host;
    return first;
}

/* Starts the node's process, after emptying its folder if its disk was wiped. Returns false on
 * failure. */
static bool launch_node(struct live *live, const struct node *node)
{
    struct node_options options = {
        .raft = node->state.options, .burst = node->burst, .host = node->state.host};
    struct error *error = &live->facts.failure;
    return (!node->state.disk.wiped || lab_clear_folder(live->lab, node->state.id, error)) &&
           live->plan.server->system->start_member(&live->deployment, node->state.id, &options,
                                                   error);
}

/* Starts a node's or client's process and updates the links. Aborts the run if the start fails. */
static void launch_process(struct live *live, uint32_t host)
{
    struct node_process *process = &live->processes[host];
    uint32_t nodes = live->world->state.node_count;
    struct str_scope scope = str_scope_begin();
    text_clear(&process->line);
    *process = (struct node_process){
        .phase = PROCESS_STARTS, .launched_ns = wall_ns(), .line = process->line};
    if (is_node(live, host) ? launch_node(live, &live->world->nodes[host])
                            : live->plan.server->system->start_client(
                                  &live->deployment, host - nodes, &live->facts.failure))
        links_update(live);
    else
        live_fail(live, 0);
    str_scope_end(scope);
}

/* Launches the host's process if its launch time has come, and returns NS_MAX. Otherwise returns
 * the launch time. Before time 0, each node of a server such as etcd is launched a random fraction
 * of a tick late, as in the simulation: nodes that tick together would split votes more often than
 * in a real cluster. */
static uint64_t launch_when_due(struct live *live, uint32_t host)
{
    struct node_process *process = &live->processes[host];
    bool waits = !live->zero_ns && is_node(live, host) && !server_reports_steps(live->plan.server);
    if (!process->launch_ns)
        process->launch_ns =
            wall_ns() + (waits ? node_tick_phase(live->world, &live->world->nodes[host]) : 0);
    if (wall_ns() < process->launch_ns)
        return process->launch_ns;
    launch_process(live, host);
    return NS_MAX;
}

/* Sends SIGTERM, SIGSTOP or SIGCONT if the scenario has stopped, paused or resumed the node. */
static void signal_node(struct live *live, uint32_t id)
{
    struct node_process *process = &live->processes[id];
    const struct node *node = &live->world->nodes[id];
    if (node->stops > 0 && !process->terminated) {
        process->terminated = true;
        process->closes_ns = live->world->state.now_ns;
        lab_signal(live->lab, id, SIGTERM);
    }
    if (process->stopped != (node->state.holds > 0)) {
        process->stopped = !process->stopped;
        lab_signal(live->lab, id, process->stopped ? SIGSTOP : SIGCONT);
    }
}

uint64_t processes_update(struct live *live)
{
    /* Before time 0, most servers start one after another, because new etcd members that start
     * together wait a second for each other. Their clients start once all nodes run. */
    const struct server *server = live->plan.server;
    uint32_t first =
        live->zero_ns || server_reports_steps(server) ? 0 : processes_next_to_start(live);
    uint64_t again_ns = NS_MAX;
    for (uint32_t host = 1; host <= live->host_count && !live->facts.failed; host++) {
        enum process_phase phase = live->processes[host].phase;
        bool its_turn = !first || host == first || !is_node(live, first) ||
                        (server->system->starts_together && is_node(live, host));
        if (phase == PROCESS_NONE && its_turn && needs_start(live, host))
            again_ns = min_u64(again_ns, launch_when_due(live, host));
        else if (phase == PROCESS_RUNS && is_node(live, host))
            signal_node(live, host);
    }
    return again_ns;
}

/* ---- output and exits ---- */

/* Passes the host's buffered line to the caller's callback, and to the client handler or the
 * server's log parser. Keeps a copy for error reports, and clears the buffer. */
static void dispatch_output_line(struct live *live, uint32_t host)
{
    struct node_process *process = &live->processes[host];
    const char *line = text_of(&process->line);
    snprintf(process->last_lines[process->line_count++ % LAST_LINES], LAST_LINE_SIZE, "%s", line);
    if (live->plan.line)
        live->plan.line(live->plan.context, is_node(live, host) ? host : 0, line);
    if (!is_node(live, host))
        clients_handle_line(live, host - live->world->state.node_count, line);
    else if (!server_reports_steps(live->plan.server))
        live->plan.server->system->read(&live->deployment, host, line);
    text_clear(&process->line);
}

/* Splits the output into lines and handles each complete one. Output that begins with a zero byte
 * is a built-in node's report instead; if it reports a panic, the node is killed. */
static void handle_process_output(struct live *live, const struct lab_event *event)
{
    const char *at = event->bytes, *end = at + event->size;
    struct text *line = &live->processes[event->host].line;
    if (at < end && *at == '\0' && server_reports_steps(live->plan.server)) {
        const uint32_t id = event->host;
        if (!mirror_apply_report(&live->mirrors[id], event->bytes)) {
            process_kill(live, id);
            node_panic(live->world, id, CRASH_PANIC);
        }
        return;
    }
    while (at < end) {
        const char *newline = memchr(at, '\n', (size_t)(end - at));
        if (line->count < LAB_MESSAGE_MAX)
            text_bytes(line, at, (size_t)((newline ? newline : end) - at));
        if (newline)
            dispatch_output_line(live, event->host);
        at = newline ? newline + 1 : end;
    }
}

static const char *describe_exit(int status)
{
    return WIFSIGNALED(status) ? str("was killed by signal %d", WTERMSIG(status))
                               : str("exited with status %d", WEXITSTATUS(status));
}

/* Marks the node as down after SIGTERM has ended its process. The `stop` action's duration may have
 * run out while the process was shutting down; the node then restarts at once. */
static void finish_graceful_stop(struct live *live, struct node *node)
{
    bool returns = node->stops == 0;
    node->stops -= !returns;
    node_take_down(live->world, node->state.id);
    if (returns)
        node_let_up(live->world, node->state.id);
}

/* Records an exit that raftsim did not request. A server may exit for good reason, as etcd does
 * after a wipe. For a built-in node, an exit without a reported panic fails the run. */
static void record_unexpected_exit(struct live *live, const struct lab_event *event)
{
    const struct node_process *process = &live->processes[event->host];
    const char *last_line = process->last_lines[(process->line_count - 1) % LAST_LINES];
    const char *words = str("%s%s", describe_exit(event->status),
                            IF(process->line_count, ": %s", str_escaped(last_line)));
    struct unexpected_event *unexpected =
        live_count_unexpected_event(live, (struct unexpected_event){.node = event->host});
    size_t size =
        strlen(words) < sizeof unexpected->words ? strlen(words) : sizeof unexpected->words - 3;
    while ((words[size] & 0xc0) == 0x80) /* do not cut within a UTF-8 character */
        size--;
    snprintf(unexpected->words, sizeof unexpected->words, "%.*s%s", (int)size, words,
             words[size] ? ".." : "");
    if (server_reports_steps(live->plan.server))
        cluster_user_code_failed(&live->world->state, event->host, process_name(live, event->host),
                                 unexpected->words);
    node_panic(live->world, event->host, CRASH_EXITED);
}

/* Handles the process's last line and, unless raftsim killed it, its exit. The exit of a client, or
 * any exit before time 0, aborts the run. Otherwise the node goes down. */
static void handle_process_exit(struct live *live, const struct lab_event *event)
{
    uint32_t host = event->host;
    struct node_process *process = &live->processes[host];
    if (process->line.count > 0)
        dispatch_output_line(live, host);
    process->phase = PROCESS_NONE;
    if (process->killed || live->facts.failed)
        return;
    if (!is_node(live, host) || !live->zero_ns) {
        refuse(&live->facts.failure, "%s %s%s", process_name(live, host),
               describe_exit(event->status), live->zero_ns ? "" : " before the run began");
        live_fail(live, host);
        return;
    }
    mirror_drop_pending_writes(&live->mirrors[host]);
    clients_abandon_requests_to(live, host);
    if (process->terminated)
        finish_graceful_stop(live, &live->world->nodes[host]);
    else if (!is_non_member(live, host))
        record_unexpected_exit(live, event);
    else if (live->world->nodes[host].state.running)
        node_exit(live->world, host);
    else
        node_panic(live->world, host, CRASH_EXITED);
}

void processes_handle_event(struct live *live, const struct lab_event *event)
{
    if (event->kind == LAB_OUTPUT) {
        handle_process_output(live, event);
    } else if (event->kind == LAB_SYNC) {
        disks_handle_sync(live, event);
    } else if (event->kind == LAB_EXIT) {
        handle_process_exit(live, event);
    } else if (event->kind == LAB_INTERRUPT) {
        refuse(&live->facts.failure, "interrupted");
        live_fail(live, 0);
    }
}

/* Handles all output that the processes have printed so far, without advancing the run's clock. */
static void drain_output(struct live *live)
{
    uint64_t until_ns = wall_ns();
    struct lab_event event;
    do {
        event = lab_wait(live->lab, until_ns);
        processes_handle_event(live, &event);
    } while (event.kind != LAB_TIME && !live->facts.failed);
}

/* Sends SIGKILL to the node, and handles all output printed so far. Then forgets the node's
 * unsynced writes. Open requests to a built-in node end, unless it has lost power. */
void process_kill(void *self, uint32_t id)
{
    struct live *live = self;
    struct node_process *process = &live->processes[id];
    if (process->phase == PROCESS_NONE || process->killed)
        return;
    links_update(live); /* cut the links first: a machine without power sends no resets */
    lab_signal(live->lab, id, SIGKILL);
    process->killed = true;
    drain_output(live);
    if (process->phase != PROCESS_NONE)
        process->phase = PROCESS_DIES;
    mirror_drop_pending_writes(&live->mirrors[id]);
    clients_abandon_requests_to(live, id);
}
