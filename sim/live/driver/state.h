/* The state of a live run, and the functions on it that several of the driver's files need. */
#ifndef SIM_LIVE_DRIVER_STATE_H
#define SIM_LIVE_DRIVER_STATE_H

#include "sim/cluster/world/broker_hooks.h"
#include "sim/live/driver/facts.h"
#include "sim/live/driver/plan.h"
#include "sim/live/member/report.h"

enum process_phase { PROCESS_NONE, PROCESS_STARTS, PROCESS_RUNS, PROCESS_DIES };
enum { LAST_LINES = 8, LAST_LINE_SIZE = 400 };

/* The process of a node or client. */
struct node_process {
    enum process_phase phase;
    bool killed, terminated, stopped; /* whether it was sent SIGKILL, SIGTERM, SIGSTOP */
    uint64_t launch_ns;   /* when to launch it (monotonic clock); 0 if no launch is planned */
    uint64_t launched_ns; /* when it was launched (monotonic clock) */
    /* campaigned_ns is when it last campaigned. closes_ns is when its shutdown began: at SIGTERM,
     * or at the end of its leadership hand-over. */
    uint64_t campaigned_ns, closes_ns;
    struct text line; /* the incomplete last line of its output */
    char last_lines[LAST_LINES][LAST_LINE_SIZE];
    uint64_t line_count;
};

/* The progress of a node that was added to a running cluster. JOIN_ADDED: the node is a member, but
 * its process has yet to be started with an empty disk. JOIN_STARTS: the process is starting, but
 * its Raft does not run yet. The process exits if it reaches no peer that knows of the addition,
 * and is then restarted. */
enum joining { JOIN_NONE, JOIN_ADDED, JOIN_STARTS };

/* A copy of a node's Raft state, as far as its process has reported it. The simulator reads it in
 * place of a Raft backend. */
struct mirror {
    struct live *live;
    uint32_t id;
    struct raft_view view;
    /* The events that mirror_emit_trace_events is currently passing to the simulator, such as a
     * refused vote. */
    const struct raft_note *notes;
    uint32_t note_count;
    /* The next fields are for built-in nodes, which report their log entries. */
    struct raft_entry *log;
    size_t log_room;
    /* The lowest log index whose entry the node has replaced with a different one since it last
     * reported its `view`, or 0. */
    uint64_t rewritten_from;
    /* Set when the process ends: the entries up to this index were durable, and no pending write
     * would have overwritten them. After a restart, the node's Raft log file must still hold
     * them. */
    uint64_t must_survive_index;
    /* The next fields are for other servers, such as etcd. Their log entries are not visible, so
     * the log indexes in `view` are estimated by counting the writes sent to them. */
    uint64_t committed_term; /* the last term in which the node committed as the leader */
    uint64_t probe_ns;       /* when to test with a write whether the node commits; 0 for never */
    uint64_t transfer_ns;    /* when its latest transfer began */
    /* Vault only: the new leader has committed its lock, but has acknowledged no client write yet.
     * A Vault leader must finish its post-unseal setup before it serves clients. */
    bool in_leader_setup;
    bool takes_over;             /* a leader has asked the node to take over the leadership */
    struct raft_members members; /* what `view.members` points to after a membership change */
    enum joining joining;
    uint64_t join_again_ns;
};

struct held_sync {
    uint64_t sync; /* the id to pass to lab_resume_fsync */
    uint64_t began_ns, due_ns;
};

/* The intercepted fsync calls that a node is waiting for, oldest first. */
struct held_syncs {
    struct held_sync *items;
    size_t count, room;
    uint64_t syncs; /* how many syncs the node has begun, over all its restarts */
};

/* A write to a server. */
struct write {
    uint64_t command; /* 0 for a probe */
    uint64_t term;    /* the leader's term when the write was sent */
    /* The leader's estimated last log index just after the write was sent. If the write is
     * acknowledged, the leader counts as having committed up to this index. */
    uint64_t index;
    uint64_t sent_ns;
    uint32_t leader; /* the leader when the write was sent, or 0 */
};

struct live {
    struct live_plan plan;
    struct live_facts facts;
    struct world *world;
    struct processes hooks;
    struct broker_hooks broker_hooks;
    struct raft_backend backend;
    struct deployment deployment;
    struct lab *lab;
    uint32_t host_count;
    /* When the processes began to start (the warm-up), and when the run's clock started at 0. Both
     * are by the monotonic clock. zero_ns is 0 during the warm-up. */
    uint64_t opened_ns, zero_ns;
    uint64_t outage_ns; /* when the current outage began; 0 if a leader works or none ever has */
    uint64_t
        linger_term;    /* requests of this leader's term may outlast their timeouts; 0 for none */
    uint32_t effective; /* the leader that runs and reaches a quorum, or 0 */
    struct node_process processes[LAB_HOSTS_MAX + 1];
    struct mirror mirrors[LAB_HOSTS_MAX + 1];
    struct held_syncs disks[LAB_HOSTS_MAX + 1];
    struct write *writes; /* indexed by the write's id - 1 */
    size_t write_count, write_room;
};

/* Aborts the run; the caller has put the reason in facts.failure. The last output of `host` is
 * saved with it, unless `host` is 0. */
void live_fail(struct live *live, uint32_t host);
/* Counts one occurrence of an unexpected event, and returns its entry in the run's results. Repeats
 * with the same node, peer and reason share one entry, unless `event` has other words. */
struct unexpected_event *live_count_unexpected_event(struct live *live,
                                                     struct unexpected_event event);
/* Records that a node's Raft is running, or that a client is ready. */
void live_mark_host_started(struct live *live, uint32_t id);
/* Sends "write ID TARGET BYTES" to a client's process. Returns false if the line could not be
 * sent. */
bool live_send_write(struct live *live, uint32_t client, uint64_t id, uint32_t target);

#endif
