/* The results of a live run that are not in its trace, such as scheduling delays and unexpected
 * exits. */
#ifndef SIM_LIVE_DRIVER_FACTS_H
#define SIM_LIVE_DRIVER_FACTS_H

#include "sim/live/driver/stalls.h"
#include "sim/live/driver/times.h"
#include "sim/live/servers/system.h"

/* An unexpected event in a live run: a node exited by itself or refused an operator's request, or a
 * peer refused a connection. */
struct unexpected_event {
    uint64_t at_ns; /* the time of the first occurrence */
    uint32_t count;
    /* If `peer` is not 0, `peer` refused a connection from `node`, for the reason in `refusal`.
     * Otherwise `words` describes what `node` did. */
    uint32_t node, peer;
    uint8_t refusal; /* enum disconnect */
    char words[240]; /* escaped text; for an exit, the status and the last line of output */
};

struct live_facts {
    const struct server *server;
    struct settings changes; /* the overrides applied to the scenario */
    uint64_t warm_up_ns;     /* from the launch of the first process to time 0 */
    /* The machine's scheduling delays: how late it woke a test process or ran an action. */
    struct lateness lateness;
    struct machine_stalls stalls;
    bool spoiled; /* scheduling delays were too long to trust the election times */
    struct process_times times;
    struct unexpected_event *unexpected_events;
    size_t unexpected_count, unexpected_room;
    /* `failed` is set if the run had to be aborted; it then has no result. */
    bool failed;
    struct error failure;
    struct text last_lines; /* the escaped last output of the process that caused the failure */
};

/* Returns true for raftsim's built-in nodes, which report each step of their Raft state machine.
 * Other servers, such as etcd, only write a log. */
static inline bool server_reports_steps(const struct server *server)
{
    return server->system->read == NULL;
}

#endif
