#ifndef SIM_LIVE_DRIVER_PARTS_H
#define SIM_LIVE_DRIVER_PARTS_H

#include "sim/cluster/world/broker_hooks.h"
#include "sim/live/driver/live.h"
#include "sim/live/member/report.h"

enum process_phase { PROCESS_NONE, PROCESS_STARTS, PROCESS_RUNS, PROCESS_DIES };
enum { LAST_LINES = 8, LAST_LINE_SIZE = 400 };

/* The process of a node or client. */
struct process {
    enum process_phase phase;
    bool killed, terminated, stopped;   /* it got SIGKILL; SIGTERM; SIGSTOP */
    uint64_t launch_ns;                 /* by wall_ns; 0: no launch is planned */
    uint8_t spoiled[LAB_HOSTS_MAX + 1]; /* [peer]: its last order of MEMBER_SPOIL_DIALS */
    struct text line;                   /* printed so far */
    char last_lines[LAST_LINES][LAST_LINE_SIZE];
    uint64_t line_count;
};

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
    bool takes_over;         /* a leader has asked it to */
};

/* A write to a server. */
struct write {
    uint64_t command; /* 0: a probe */
    uint64_t term;    /* of the leader when it was sent */
    uint64_t index;   /* what the acknowledgement shows that leader to have committed */
    uint32_t leader;  /* 0: there was none */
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
    uint64_t latest_ns;          /* the most that an action was late */
    struct process processes[LAB_HOSTS_MAX + 1];
    struct mirror mirrors[LAB_HOSTS_MAX + 1];
    struct write *writes; /* [id - 1] */
    size_t write_count, write_room;
};

/* ---- live.c ---- */

/* Takes all that the processes have printed so far, at the present instant of the run. */
void live_catch_up(struct live *live);
/* Ends the run; the reason stands in facts.failure. `host`: whose last lines show why, or 0. */
void live_fail(struct live *live, uint32_t host);
/* The incident of this node, peer and refusal, counted once more. */
struct incident *live_incident(struct live *live, uint32_t node, uint32_t peer, uint8_t refusal);

/* ---- process.c ---- */

/* Starts, stops and continues processes as the world wants. Returns when it wants to be called
 * again, by wall_ns; NS_MAX: only after a change. */
uint64_t processes_follow(struct live *live);
/* A host that is still to start; 0: none. */
uint32_t processes_awaited(const struct live *live);
void process_kill(void *live, uint32_t id);
/* Its Raft runs. */
void process_started(struct live *live, uint32_t id);
void process_printed(struct live *live, const struct lab_event *event);
void process_exited(struct live *live, const struct lab_event *event);
/* "n1", "client 2" */
struct short_text process_name(const struct live *live, uint32_t host);

/* ---- links.c ---- */

/* Gives all links the delays and faults that the world has for them. */
void links_follow(struct live *live);

/* ---- mirror.c ---- */

struct raft_backend mirror_backend(struct live *live);
/* The mirror's view has changed, with these notes: the world makes the records. */
void mirror_tell(struct mirror *mirror, const struct raft_note *notes, uint32_t count);
void mirror_order(struct live *live, uint32_t id, struct member_order order);
void mirror_take_report(struct mirror *mirror, const struct member_report *report);
/* The process is gone. Its file will show what became of its last writes. */
void mirror_forget_writes(struct mirror *mirror);

/* ---- server.c ---- */

/* deployment.tell */
void server_tells(void *live, struct record record);
/* The leader has committed in its term, as far as `index`. */
void server_commits(struct mirror *leader, uint64_t index);

/* ---- clients.c ---- */

/* hooks.propose */
void clients_propose(void *live, uint32_t id, uint32_t client, uint64_t command);
/* Sends "write ID TARGET BYTES" to a client's process. False: it did not take the line. */
bool clients_write(struct live *live, uint32_t client, uint64_t id, uint32_t target);
void clients_take_line(struct live *live, uint32_t client, const char *line);
/* One of raftsim's own nodes is gone, and will not answer what it was sent. */
void clients_disconnect(struct live *live, uint32_t id);
/* Writes to new leaders. Returns when to be called again, in the run's time; NS_MAX: not. */
uint64_t clients_probe(struct live *live);

/* ---- partitions.c ---- */

/* The simulator's brokers keep the state; none of them acts. */
struct broker_hooks partitions_hooks(void);
void partitions_take(struct live *live, struct record record);
void partitions_answered(struct live *live, uint64_t number, enum call_outcome outcome);

#endif
