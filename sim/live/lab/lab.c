#include "sim/live/lab/linux.h"

#include "sim/live/lab/lab.h"

#include <stdio.h>

#include "sim/live/lab/network.h"

struct short_text lab_address(uint32_t host)
{
    struct short_text address;
    snprintf(address.text, sizeof address.text, "%d.%d.0.%u", LAB_SUBNET >> 24,
             LAB_SUBNET >> 16 & 255, host);
    return address;
}

#ifdef LAB_LINUX
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "sim/base/interrupt.h"
#include "sim/base/stopwatch.h"
#include "sim/live/lab/delay_monitor.h"
#include "sim/live/lab/firewall.h"
#include "sim/live/lab/folders.h"
#include "sim/live/lab/process.h"
#include "sim/live/lab/relay.h"
#include "sim/live/lab/syncs.h"
#include "sim/live/lab/timing.h"

/* The private network in which real servers run. Arrays are indexed by host. */
struct lab {
    uint32_t host_count;
    bool holds_syncs;
    int networks[LAB_HOSTS_MAX + 1];
    struct text folders[LAB_HOSTS_MAX + 1];
    struct child_process processes[LAB_HOSTS_MAX + 1];
    char *root; /* the parent of the hosts' folders */
    struct firewall *firewall;
    struct relay *relay; /* delays packets; NULL if no link has a delay or a bandwidth limit */
    struct delay_monitor *delay_monitor;
    int timer;
    /* CLOCK_REALTIME minus CLOCK_MONOTONIC; a cache for realtime_to_monotonic_ns. */
    uint64_t offset_ns;
    uint64_t last_ns; /* the time of the last event */
    /* When lab_wait first noticed that its deadline had passed, or 0. lab_wait returns the output
     * written up to this time, then reports the timeout (LAB_TIME) and resets this to 0. */
    uint64_t due_ns;
};

/* Creates the private network's namespaces, folders, firewall and helper processes. */
static bool set_up_lab(struct lab *lab, const struct lab_plan *plan, struct error *error)
{
    if (lab->timer < 0)
        return refuse(error, "cannot create a timer: %s", strerror(errno));
    if (!network_create_namespaces(plan, lab->networks, error))
        return false;
    lab->root = folders_create_root(plan->data, error);
    if (!lab->root)
        return false;
    for (uint32_t host = 1; host <= lab->host_count; host++) {
        text_add(&lab->folders[host], "%s/n%u", lab->root, host);
        if (!lab_clear_folder(lab, host, error))
            return false;
    }
    lab->firewall = firewall_open(plan, error);
    if (!lab->firewall)
        return false;
    lab->relay = plan->delays ? relay_open(plan, error) : NULL;
    if (plan->delays && !lab->relay)
        return false;
    lab->delay_monitor = delay_monitor_open(error);
    return lab->delay_monitor != NULL;
}

bool lab_is_supported(struct error *error)
{
    (void)error;
    return true;
}

struct lab *lab_open(const struct lab_plan *plan, struct error *error)
{
    must(plan->host_count <= LAB_HOSTS_MAX);
    interrupt_watch();
    struct lab *lab = allocate(1, sizeof *lab);
    lab->host_count = plan->host_count;
    lab->holds_syncs = plan->holds_syncs;
    for (uint32_t host = 1; host <= lab->host_count; host++)
        lab->networks[host] = -1;
    lab->timer = alarm_open();
    if (set_up_lab(lab, plan, error))
        return lab;
    lab_close(lab);
    return NULL;
}

/* Kills all processes of the private network, deletes their folders, and frees `lab`. */
void lab_close(struct lab *lab)
{
    if (!lab)
        return;
    for (uint32_t host = 1; host <= lab->host_count; host++)
        lab_signal(lab, host, SIGKILL); /* kill all first, so that they exit in parallel */
    for (uint32_t host = 1; host <= lab->host_count; host++) {
        process_close(&lab->processes[host]);
        text_close(&lab->folders[host]);
        if (lab->networks[host] >= 0)
            close(lab->networks[host]);
    }
    folders_remove_root(lab->root);
    delay_monitor_close(lab->delay_monitor);
    relay_close(lab->relay);
    firewall_close(lab->firewall);
    if (lab->timer >= 0)
        close(lab->timer);
    free(lab);
}

static struct child_process *process_of(struct lab *lab, uint32_t host)
{
    must(host >= 1 && host <= lab->host_count);
    return &lab->processes[host];
}

const char *lab_folder(const struct lab *lab, uint32_t host)
{
    must(host >= 1 && host <= lab->host_count);
    return text_of(&lab->folders[host]);
}

bool lab_clear_folder(struct lab *lab, uint32_t host, struct error *error)
{
    struct child_process *process = process_of(lab, host);
    if (!process->open)
        process_close(process); /* a killed process may still be writing */
    return folder_recreate(lab_folder(lab, host), error);
}

bool lab_set_links(struct lab *lab, const struct lab_link *links, struct error *error)
{
    if (!firewall_set(lab->firewall, links, error))
        return false;
    if (lab->relay)
        relay_set(lab->relay, links);
    return true;
}

bool lab_start(struct lab *lab, uint32_t host, const struct lab_process *process,
               struct error *error)
{
    const char *folder = lab_folder(lab, host);
    return process_start(
        process_of(lab, host), process,
        (struct process_place){host, lab->networks[host], folder, lab->holds_syncs}, error);
}

void lab_signal(struct lab *lab, uint32_t host, int signal)
{
    process_signal(process_of(lab, host), signal);
    /* Forget any overdue deadline, so that lab_wait reports its next timeout only after it has
     * returned all output written up to this signal. */
    lab->due_ns = 0;
}

bool lab_send(struct lab *lab, uint32_t host, const void *bytes, size_t size)
{
    const struct child_process *process = process_of(lab, host);
    return process->open && send(process->socket, bytes, size, MSG_DONTWAIT | MSG_NOSIGNAL) >= 0;
}

bool lab_can_delay_syncs(struct error *error)
{
    return fsync_filter_is_supported(error);
}

void lab_resume_fsync(struct lab *lab, uint32_t host, uint64_t sync)
{
    const struct child_process *process = process_of(lab, host);
    if (process->open)
        fsync_filter_resume_call(process->syncs, sync);
}

/* Fills sockets[1 .. host_count] with the hosts' output sockets. Fills the next host_count entries
 * with the seccomp descriptors that report the hosts' intercepted fsync calls. A host that already
 * has an event pending gets -1. */
static void fill_poll_set(const struct lab *lab, struct pollfd *sockets)
{
    for (uint32_t host = 1; host <= lab->host_count; host++) {
        const struct child_process *process = &lab->processes[host];
        bool wanted = process->open && !process->has_next;
        sockets[host] = (struct pollfd){.fd = wanted ? process->socket : -1, .events = POLLIN};
        sockets[lab->host_count + host] =
            (struct pollfd){.fd = wanted ? process->syncs : -1, .events = POLLIN};
    }
}

/* Reads each host's next event, if it has one, without waiting. Returns the host with the earliest
 * event, or 0. */
static uint32_t read_events(struct lab *lab)
{
    struct pollfd sockets[2 * LAB_HOSTS_MAX + 1];
    fill_poll_set(lab, sockets);
    while (poll(sockets + 1, 2 * (nfds_t)lab->host_count, 0) < 0 && errno == EINTR)
        continue;
    uint32_t first = 0;
    for (uint32_t host = 1; host <= lab->host_count; host++) {
        struct child_process *process = &lab->processes[host];
        if (sockets[host].revents || sockets[lab->host_count + host].revents)
            process_read(process, &lab->offset_ns);
        if (process->has_next && (!first || process->next.at_ns < lab->processes[first].next.at_ns))
            first = host;
    }
    return first;
}

static void sleep_until_event_or_time(const struct lab *lab, uint64_t until_ns)
{
    struct pollfd awaited[2 * LAB_HOSTS_MAX + 1] = {{.fd = lab->timer, .events = POLLIN}};
    fill_poll_set(lab, awaited);
    alarm_set(lab->timer, until_ns);
    /* Block signals, so that one that arrives between the check and ppoll still ends the sleep. */
    sigset_t all, before;
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, &before);
    if (!interrupt_signal())
        ppoll(awaited, 2 * (nfds_t)lab->host_count + 1, NULL, &before);
    sigprocmask(SIG_SETMASK, &before, NULL);
}

/* Waits for the next event, or until `until_ns`. Events after `latest_ns` are left for a later
 * call. */
static struct lab_event wait_for_event(struct lab *lab, uint64_t until_ns, uint64_t latest_ns)
{
    while (!interrupt_signal()) {
        uint64_t now_ns = wall_ns();
        /* Remember when the deadline was first seen to have passed. Output written after that is
         * left for a later call; otherwise a process that writes endlessly would block the timeout
         * (LAB_TIME) forever. */
        if (lab->due_ns < max_u64(until_ns, 1))
            lab->due_ns = now_ns >= until_ns ? now_ns : 0;
        /* To keep cause before effect, return only output written before the poll below began.
         * Later output may be a reaction to a write on another socket that the poll just missed. */
        uint64_t known_ns = min_u64(lab->due_ns ? lab->due_ns : now_ns, latest_ns);
        uint32_t host = read_events(lab);
        const struct lab_event *next = &lab->processes[host].next;
        if (host && next->at_ns <= (next->kind == LAB_EXIT ? latest_ns : known_ns)) {
            struct lab_event event = process_pop_event(&lab->processes[host]);
            event.host = host;
            event.at_ns = min_u64(event.at_ns, known_ns);
            return event;
        }
        if (lab->due_ns) {
            lab->due_ns = 0;
            return (struct lab_event){.kind = LAB_TIME, .at_ns = known_ns};
        }
        if (!host)
            sleep_until_event_or_time(lab, until_ns);
    }
    return (struct lab_event){.kind = LAB_INTERRUPT, .at_ns = wall_ns()};
}

/* Keeps event times from going backwards: an event stamped before the previous event gets that
 * event's time. Stamps can be out of order because a write is stamped just before it becomes
 * readable, or because the system clock was set. */
static struct lab_event make_time_monotonic(struct lab *lab, struct lab_event event)
{
    lab->last_ns = event.at_ns = max_u64(event.at_ns, lab->last_ns);
    return event;
}

struct lab_event lab_wait(struct lab *lab, uint64_t until_ns)
{
    return make_time_monotonic(lab, wait_for_event(lab, until_ns, NS_MAX));
}

struct lab_event lab_wait_deferring_later_events(struct lab *lab, uint64_t until_ns)
{
    return make_time_monotonic(lab, wait_for_event(lab, until_ns, until_ns));
}

bool lab_pop_machine_stall(struct lab *lab, struct interval *stall)
{
    return delay_monitor_pop_stall(lab->delay_monitor, stall);
}

struct lateness lab_take_scheduling_delays(struct lab *lab)
{
    return delay_monitor_read_and_reset(lab->delay_monitor);
}
#endif
