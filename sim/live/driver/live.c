#include "sim/live/driver/live.h"

#include <stdlib.h>

#include "sim/base/stopwatch.h"
#include "sim/live/driver/parts.h"

/* A run's timings are marked unreliable if the 99th percentile of the scheduling delay exceeds
 * timeout / OFTEN_LATE, or if any single delay exceeds timeout / ONCE_LATE. `timeout` is the
 * shortest election timeout. */
enum { OFTEN_LATE = 50, ONCE_LATE = 4 };
#define GATE_POLL_NS (50 * NS_PER_MS)

struct live *live_new(const struct live_plan *plan)
{
    struct live *live = allocate(1, sizeof *live);
    live->plan = *plan;
    live->facts.server = plan->server;
    live->facts.changes = plan->changes;
    live->hooks = (struct processes){live, process_kill, clients_propose};
    live->broker_hooks = partitions_hooks();
    live->world = world_new(&live->broker_hooks);
    live->world->processes = &live->hooks;
    return live;
}

/* ---- opening ---- */

/* Returns the KNOWS_* flags for what raftsim can observe of this server. */
static uint32_t observable_flags(const struct server *server)
{
    uint32_t knows = KNOWS_START | (server->system->shows_grants ? KNOWS_GRANTS : 0) |
                     (server->system->shows_snapshots ? KNOWS_SNAPSHOTS : 0);
    return knows | (server_reports_steps(server) ? KNOWS_MESSAGES | KNOWS_LOGS | KNOWS_DISKS : 0);
}

/* Counts the nodes' and clients' processes. Built-in nodes need no client process, and Kafka's
 * clients share one. Any other server that does not log its commits needs one more client, to probe
 * new leaders. */
static uint32_t count_processes_needed(const struct server *server, const struct scenario *scenario)
{
    if (server_reports_steps(server))
        return scenario->node_count;
    if (server->system->has_topics)
        return scenario->node_count + (scenario->layout.partition_count > 0);
    return scenario->node_count + scenario->client_count + !server->system->shows_commits;
}

/* Returns true if the scenario has any latency, bandwidth limit, or action that delays packets. */
static bool has_network_delays(const struct scenario *scenario)
{
    bool any = scenario->any_bandwidth;
    for (uint32_t i = 0; i < scenario->class_count; i++)
        any |= distribution_high(&scenario->classes[i].latency) > 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *entry = &scenario->items[i];
        any |= entry->action->link_effect && entry->action->link_effect(entry->params).delay;
    }
    return any;
}

/* If an election begins before all processes are ready (the warm-up), marks the startup time as
 * unknown: the run's clock is still stopped at 0, so the election cannot be timed. */
static void detect_warm_up_election(void *state, const struct cluster_state *cluster,
                                    const struct record *record)
{
    struct live *live = state;
    (void)cluster, (void)record;
    if (!live->zero_ns)
        live->world->state.knows &= ~(uint32_t)KNOWS_START;
}

/* Sets up the simulator's state and the isolated network (the lab) for a live run. */
static struct cluster_state *open_run(void *self, const struct scenario *scenario, uint64_t seed)
{
    struct live *live = self;
    const struct server *server = live->plan.server;
    struct world *world = live->world;
    live->host_count = count_processes_needed(server, scenario);
    live->backend = mirror_backend(live);
    world->forced_backend = &live->backend;
    world->state.knows = observable_flags(server);
    world_open(world, scenario, seed);
    cluster_subscribe(&world->state, KINDS(RECORD_CAMPAIGN),
                      (struct subscription){.observe = detect_warm_up_election, .state = live});
    cluster_subscribe(&world->state, KINDS(RECORD_SERVING, RECORD_EFFECTIVE),
                      (struct subscription){.observe = clients_observe_leader, .state = live});
    start_measuring_process_times(live);
    bool holds_syncs = must_intercept_syncs(&live->plan, scenario);
    live->lab = lab_open(&(struct lab_plan){.seed = seed,
                                            .data = live->plan.data,
                                            .host_count = live->host_count,
                                            .delays = has_network_delays(scenario),
                                            .holds_syncs = holds_syncs,
                                            .buffer_bytes = scenario->buffer_bytes},
                         &live->facts.failure);
    live->deployment = (struct deployment){.server = server,
                                           .scenario = scenario,
                                           .lab = live->lab,
                                           .seed = seed,
                                           .holds_syncs = holds_syncs,
                                           .state = allocate(1, server->system->state_size),
                                           .emit = server_apply_record,
                                           .context = live};
    if (!live->lab)
        live_fail(live, 0);
    return &world->state;
}

static void begin_run(void *self)
{
    struct live *live = self;
    world_begin(live->world);
    /* Schedule an event at the end of the run, so that the event queue is never empty. */
    cluster_schedule_wakeup(&live->world->state, live->world->state.end_ns);
    live->opened_ns = wall_ns();
}

/* ---- steps ---- */

/* Starts the run's clock if the caller's may_begin callback allows it. Otherwise waits briefly for
 * process output and handles it. */
static void start_clock_when_allowed(struct live *live)
{
    if (live->plan.may_begin && !live->plan.may_begin(live->plan.gate)) {
        struct lab_event event = lab_wait(live->lab, wall_ns() + GATE_POLL_NS);
        processes_handle_event(live, &event);
        return;
    }
    live->zero_ns = wall_ns();
    live->facts.warm_up_ns = live->zero_ns - live->opened_ns;
    lab_take_scheduling_delays(live->lab);
    partitions_start_clients(live);
}

/* Handles one event of the warm-up, in which the processes start. The run's clock stays at 0
 * until they are all ready, because scenarios do not allow for the seconds that real servers
 * need to start. */
static void step_warm_up(struct live *live)
{
    uint32_t awaited = processes_next_to_start(live);
    const struct system *system = live->plan.server->system;
    if (!awaited && (!system->is_warm || system->is_warm(&live->deployment))) {
        start_clock_when_allowed(live);
        return;
    }
    uint64_t limit_ns = system->start_ns;
    if (wall_ns() > live->opened_ns + limit_ns) {
        refuse(&live->facts.failure, "%s was not ready within %s",
               awaited ? process_name(live, awaited) : "the cluster",
               short_duration(limit_ns).text);
        live_fail(live, awaited ? awaited : 1);
        return;
    }
    uint64_t until_ns = min_u64(processes_update(live), live->opened_ns + limit_ns + 1);
    if (live->facts.failed)
        return;
    struct lab_event event = lab_wait(live->lab, until_ns);
    processes_handle_event(live, &event);
}

/* Runs the next scheduled event, then updates the real links and processes to match. The trace
 * shows the event at its scheduled time; if it took effect much later, the delay is recorded as a
 * stall of the machine. */
static enum run_end run_scheduled_event(struct live *live)
{
    enum run_end end = world_step(live->world);
    if (end != RUN_GOES_ON)
        return end;
    links_update(live);
    if (!live->zero_ns)
        return end;
    processes_update(live);
    struct interval late = {live->world->state.now_ns, wall_ns() - live->zero_ns};
    if (late.to_ns >= late.from_ns + LAB_STALL_NS)
        stalls_add(&live->facts.stalls, late);
    return end;
}

/* Copies into the run's results the periods in which the machine was too busy to schedule
 * processes. Converts their times to the run's clock, and ignores anything before time 0. */
static void collect_machine_stalls(struct live *live)
{
    struct interval stall;
    uint64_t zero_ns = live->zero_ns;
    while (lab_pop_machine_stall(live->lab, &stall))
        if (zero_ns && stall.to_ns > zero_ns)
            stalls_add(&live->facts.stalls,
                       (struct interval){max_u64(stall.from_ns, zero_ns) - zero_ns,
                                         stall.to_ns - zero_ns});
}

static bool is_action_event(const struct event *event)
{
    return event && (event->kind == EVENT_BEGIN || event->kind == EVENT_END ||
                     event->kind == EVENT_SKIPPED_END || event->kind == EVENT_DEED);
}

/* Advances the run by one scheduled event or one piece of process output, whichever is earlier.
 * If raftsim is running late, the two are still handled in the order of their times. The
 * exception is an overdue action, such as a fault: it has not taken effect yet, so all output so
 * far is handled first. */
static enum run_end step_run(void *self)
{
    struct live *live = self;
    struct cluster_state *cluster = &live->world->state;
    uint64_t again_ns = members_start_added(live);
    again_ns = min_u64(again_ns, disks_update_delayed_syncs(live));
    again_ns = min_u64(again_ns, servers_end_transfers(live));
    uint64_t next_ns = min_u64(queue_next_ns(&live->world->queue), cluster->end_ns);
    if (live->world->stream.stopped || (!live->zero_ns && next_ns == 0))
        return run_scheduled_event(live);
    collect_machine_stalls(live);
    if (!live->zero_ns) {
        step_warm_up(live);
        return RUN_GOES_ON;
    }
    uint64_t due_ns = min_u64(next_ns, min_u64(again_ns, clients_probe_new_leader(live)));
    uint64_t until_ns = min_u64(processes_update(live), live->zero_ns + due_ns);
    bool world_is_next = until_ns == live->zero_ns + next_ns;
    struct lab_event event = world_is_next && is_action_event(queue_peek(&live->world->queue))
                                 ? lab_wait(live->lab, until_ns)
                                 : lab_wait_deferring_later_events(live->lab, until_ns);
    if (event.kind == LAB_TIME && world_is_next)
        return run_scheduled_event(live);
    uint64_t at_ns = event.kind == LAB_TIME ? until_ns : max_u64(event.at_ns, live->zero_ns);
    cluster->now_ns = max_u64(cluster->now_ns, min_u64(at_ns - live->zero_ns, next_ns));
    processes_handle_event(live, &event);
    return RUN_GOES_ON;
}

struct driver live_driver(struct live *live)
{
    return (struct driver){.self = live, .open = open_run, .begin = begin_run, .step = step_run};
}

/* ---- the end ---- */

const struct live_facts *live_finish(struct live *live)
{
    struct live_facts *facts = &live->facts;
    uint64_t timeout_ns = live->world->state.shortest_timeout_ns;
    if (!live->lab)
        return facts;
    collect_machine_stalls(live);
    facts->lateness = lab_take_scheduling_delays(live->lab);
    facts->lateness.max_ns = max_u64(facts->lateness.max_ns, stalls_longest_ns(&facts->stalls));
    facts->spoiled = facts->lateness.p99_ns > timeout_ns / OFTEN_LATE ||
                     facts->lateness.max_ns > timeout_ns / ONCE_LATE;
    partitions_read_leader_logs(live);
    lab_close(live->lab);
    live->lab = NULL;
    return facts;
}

void live_free(struct live *live)
{
    const struct system *system = live->plan.server->system;
    live_finish(live);
    if (live->deployment.state && system->close)
        system->close(&live->deployment);
    free(live->deployment.state);
    world_free(live->world);
    for (uint32_t host = 1; host <= live->host_count; host++) {
        text_close(&live->processes[host].line);
        free(live->mirrors[host].log);
        free(live->disks[host].items);
    }
    text_close(&live->facts.last_lines);
    free(live->facts.stalls.items);
    free(live->facts.unexpected_events);
    free(live->writes);
    free(live);
}
