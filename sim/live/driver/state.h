/* The state of a live run, and the changes to it that several parts of the driver make. */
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
    bool killed, terminated, stopped; /* it got SIGKILL; SIGTERM; SIGSTOP */
    uint64_t launch_ns;               /* by wall_ns; 0: no launch is planned */
    uint64_t launched_ns;             /* by wall_ns */
    uint64_t campaigned_ns,
        closes_ns;    /* its last candidacy; SIGTERM, or the end of its hand-over */
    struct text line; /* printed so far */
    char last_lines[LAST_LINES][LAST_LINE_SIZE];
    uint64_t line_count;
};

/* A node that was added to a running cluster is started anew, until its Raft runs. */
enum joining { JOIN_NONE, JOIN_ADDED, JOIN_STARTS };

/* A node's Raft as far as its process has told it. The world takes it for a backend. */
struct mirror {
    struct live *live;
    uint32_t id;
    struct raft_view view;
    const struct raft_note *notes; /* of the step being told */
    uint32_t note_count;
    /* Of a node that reports its steps: */
    struct raft_entry *log;
    size_t log_room;
    uint64_t rewritten_from; /* least index that differs from the log of `view`; 0: none */
    uint64_t untouched;      /* its file must still hold what was durable up to this index */
    /* Of a server. Its log is not seen, so `view` counts the writes that were sent to it. */
    uint64_t committed_term; /* the last in which it committed as the leader */
    uint64_t probe_ns;       /* when to write to it, to see whether it commits; 0: not */
    uint64_t transfer_ns;    /* when its latest transfer began */
    bool sets_up;    /* a leader that has committed, and has acknowledged no write yet (Vault) */
    bool takes_over; /* a leader has asked it to */
    struct raft_members members; /* of `view`, once it has applied a change */
    enum joining joining;
    uint64_t join_again_ns;
};

struct held_sync {
    uint64_t sync; /* as the lab names it */
    uint64_t began_ns, due_ns;
};

/* The syncs of a node that wait, oldest first. */
struct held_syncs {
    struct held_sync *items;
    size_t count, room;
    uint64_t syncs; /* that it has begun, in all its processes */
};

/* A write to a server. */
struct write {
    uint64_t command; /* 0: a probe */
    uint64_t term;    /* of the leader when it was sent */
    uint64_t index;   /* what the acknowledgement shows that leader to have committed */
    uint64_t sent_ns;
    uint32_t leader; /* 0: there was none */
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
    uint64_t opened_ns, zero_ns; /* by wall_ns; zero_ns 0: the cluster still warms up */
    uint64_t outage_ns; /* since when no leader has worked; 0: one does, or none ever has */
    struct node_process processes[LAB_HOSTS_MAX + 1];
    struct mirror mirrors[LAB_HOSTS_MAX + 1];
    struct held_syncs disks[LAB_HOSTS_MAX + 1];
    bool has_leader;      /* a leader runs and reaches a quorum */
    bool clients_linger;  /* they wait for replies beyond their timeouts */
    struct write *writes; /* [id - 1] */
    size_t write_count, write_room;
};

/* Ends the run; the reason stands in facts.failure. `host`: whose last lines show why, or 0. */
void live_fail(struct live *live, uint32_t host);
/* The incident of this node, peer and refusal, counted once more. */
struct live_incident *live_incident(struct live *live, uint32_t node, uint32_t peer,
                                    uint8_t refusal);
/* Adds one that happens now for the first time. */
struct live_incident *live_add_incident(struct live *live, const struct live_incident *incident);
/* The node's Raft runs, or the client is ready. */
void live_host_started(struct live *live, uint32_t id);
/* Sends "write ID TARGET BYTES" to a client's process. False: it did not take the line. */
bool live_send_write(struct live *live, uint32_t client, uint64_t id, uint32_t target);

#endif
