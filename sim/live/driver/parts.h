/* The parts of the driver. Each calls only those that are listed after it, and state.h. */
#ifndef SIM_LIVE_DRIVER_PARTS_H
#define SIM_LIVE_DRIVER_PARTS_H

#include "sim/live/driver/state.h"

/* ---- process.c ---- */

/* Starts, stops and continues processes as the world wants. Returns when it wants to be called
 * again, by wall_ns; NS_MAX: only after a change. */
uint64_t processes_follow(struct live *live);
/* Of the hosts that are still to start, the one whose turn is first; 0: none. */
uint32_t processes_awaited(const struct live *live);
void process_kill(void *live, uint32_t id);
/* Takes the output or the exit of a process, or Ctrl-C. */
void processes_take(struct live *live, const struct lab_event *event);
/* "n1", "client 2" */
struct short_text process_name(const struct live *live, uint32_t host);

/* ---- measure.c ---- */

/* Fills facts.times from the records of the run. */
void measure_times(struct live *live);

/* ---- links.c ---- */

/* Gives all links the delays and faults that the world has for them. */
void links_follow(struct live *live);

/* ---- disks.c ---- */

/* Do the nodes' syncs have to wait for the driver in this scenario? */
bool disks_are_held(const struct live_plan *plan, const struct scenario *scenario);
void disks_take(struct live *live, const struct lab_event *event);
/* Releases the syncs that are due. Returns when to be called again, in the run's time. */
uint64_t disks_follow(struct live *live);

/* ---- clients.c ---- */

/* hooks.propose */
void clients_propose(void *live, uint32_t id, uint32_t client, uint64_t command);
void clients_take_line(struct live *live, uint32_t client, const char *line);
/* One of raftsim's own nodes is gone, and will not answer what it was sent. */
void clients_disconnect(struct live *live, uint32_t id);
/* Observes RECORD_SERVING and RECORD_EFFECTIVE. */
void clients_see_leader(void *self, const struct cluster_state *cluster,
                        const struct record *record);
/* Writes to new leaders. Returns when to be called again, in the run's time; NS_MAX: not. */
uint64_t clients_probe(struct live *live);

/* ---- server.c ---- */

/* deployment.tell */
void server_tells(void *live, struct record record);
/* A leader gives up a transfer after an election timeout, and etcd does not log that.
 * Returns when to be called again, in the run's time. */
uint64_t servers_end_transfers(struct live *live);
/* The leader has committed in its term, as far as `index`. */
void server_commits(struct mirror *leader, uint64_t index);

/* ---- members.c ---- */

/* The node is no member of a cluster whose members can change. */
bool members_exclude(const struct live *live, uint32_t id);
/* Its process cannot start yet, because it has to be added first. */
bool members_hold_back(const struct live *live, uint32_t id);
/* The server's RECORD_MEMBERS. */
void members_take(struct mirror *mirror, const struct record *record);
/* Starts the nodes that were added. Returns when to be called again, in the run's time. */
uint64_t members_follow(struct live *live);
/* The node has refused a request of the operator. */
void members_denied(struct live *live, uint32_t id, const char *why);

/* ---- mirror.c ---- */

struct raft_backend mirror_backend(struct live *live);
/* The mirror's view has changed, with these notes: the world makes the records. */
void mirror_tell(struct mirror *mirror, const struct raft_note *notes, uint32_t count);
void mirror_order(struct live *live, uint32_t id, struct member_order order);
/* False: the node's Raft has panicked, and its process must be killed. */
bool mirror_take_report(struct mirror *mirror, const struct member_report *report);
/* The process is gone. Its file will show what became of its last writes. */
void mirror_forget_writes(struct mirror *mirror);

/* ---- partitions.c ---- */

/* The simulator's brokers keep the state; none of them acts. */
struct broker_hooks partitions_hooks(void);
/* `words` are the record and the client of a "consumed" line. */
void partitions_consumed(struct live *live, const char *words);
/* Tells the clients that it is time 0. */
void partitions_begin(struct live *live);
void partitions_take(struct live *live, struct record record);
void partitions_answered(struct live *live, uint64_t number, enum call_outcome outcome);

#endif
