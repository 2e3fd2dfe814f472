/* Declares the functions that the driver's files share. To avoid cycles, a file may call only the
 * files listed below it here, and the functions in state.h. */
#ifndef SIM_LIVE_DRIVER_PARTS_H
#define SIM_LIVE_DRIVER_PARTS_H

#include "sim/live/driver/state.h"

/* ---- process.c ---- */

/* Starts, stops and resumes processes to match the state that the scenario has given each node.
 * Returns when to call this again, by the monotonic clock, or NS_MAX if no launch is scheduled. */
uint64_t processes_update(struct live *live);
/* Returns the first host in start order that has not started yet, or 0 if all have. */
uint32_t processes_next_to_start(const struct live *live);
void process_kill(void *live, uint32_t id);
/* Handles a process's output, intercepted fsync or exit, or the user's Ctrl-C. */
void processes_handle_event(struct live *live, const struct lab_event *event);
/* Returns a name for messages, such as "n1" or "client 2". */
const char *process_name(const struct live *live, uint32_t host);

/* ---- measure.c ---- */

/* Starts measuring how long the processes take to handle a message, to start and to stop. The
 * samples go to facts.times. */
void start_measuring_process_times(struct live *live);

/* ---- links.c ---- */

/* Applies the scenario's current delays and faults to all links of the private network. */
void links_update(struct live *live);

/* ---- disks.c ---- */

/* Returns true if raftsim must intercept and delay the nodes' fsync calls in this scenario. */
bool must_intercept_syncs(const struct live_plan *plan, const struct scenario *scenario);
void disks_handle_sync(struct live *live, const struct lab_event *event);
/* Lets the delayed fsyncs that are due finish, unless the disk is stalled, and drops the fsyncs of
 * processes that have ended. Tells the simulator since when each node has been waiting, so that it
 * can report a hung disk. Returns when to call this again, by the run's clock. */
uint64_t disks_update_delayed_syncs(struct live *live);

/* ---- clients.c ---- */

/* Sends a client's command to node `id`. Implements hooks.propose. */
void clients_propose(void *live, uint32_t id, uint32_t client, uint64_t command);
void clients_handle_line(struct live *live, uint32_t client, const char *line);
/* Ends the open requests to a built-in node that has exited; their outcome is unknown. */
void clients_abandon_requests_to(struct live *live, uint32_t id);
/* Tracks whether there is a working leader, from RECORD_SERVING and RECORD_EFFECTIVE. */
void clients_observe_leader(void *self, const struct cluster_state *cluster,
                            const struct record *record);
/* Sends a test write to a new leader to find out whether the leader can commit. Returns when to
 * call this again, by the run's clock, or NS_MAX. */
uint64_t clients_probe_new_leader(struct live *live);

/* ---- server.c ---- */

/* Updates raftsim's copy of a node's Raft state from an event parsed from the server's log.
 * Implements deployment.emit. */
void server_apply_record(void *live, struct record record);
/* Ends the leadership transfers that have lasted an election timeout. An etcd leader gives up at
 * that point without logging it. Returns when to call this again, by the run's clock. */
uint64_t servers_end_transfers(struct live *live);
/* Marks the leader as having committed in its term, and emits the trace events. Advances its
 * estimated commit index to `index`, but at least by one. */
void server_advance_commit_index(struct mirror *leader, uint64_t index);

/* ---- members.c ---- */

/* Returns true if the server takes operator requests and the node is currently not a member. */
bool is_non_member(const struct live *live, uint32_t id);
/* Returns true if the node's process must not start until the node has been added to the
 * cluster. */
bool must_be_added_first(const struct live *live, uint32_t id);
/* Applies a RECORD_MEMBERS from a server's log to raftsim's copy of that server's Raft state. */
void members_apply_record(struct mirror *mirror, const struct record *record);
/* Starts the nodes that were added. Returns when to call it again, in run time. */
uint64_t members_start_added(struct live *live);
/* Adds to the run's unexpected events that node `id` refused an operator's request, such as adding
 * a member. */
void members_report_refused_request(struct live *live, uint32_t id, const char *why);

/* ---- mirror.c ---- */

struct raft_backend mirror_backend(struct live *live);
/* Makes the simulator emit trace events for changes in the node's reported state (mirror->view).
 * Each of the `notes` also becomes an event; a note describes what the state does not show, such as
 * a refused vote. */
void mirror_emit_trace_events(struct mirror *mirror, const struct raft_note *notes, uint32_t count);
void mirror_send_order(struct live *live, uint32_t id, struct member_order order);
/* Applies a built-in node's report. Returns false if its Raft has panicked; the caller must then
 * kill the process. */
bool mirror_apply_report(struct mirror *mirror, const struct member_report *report);
/* Drops the pending writes of a process that has ended. At the next start, the node's log file will
 * show which writes became durable. */
void mirror_drop_pending_writes(struct mirror *mirror);

/* ---- partitions.c ---- */

/* Returns the callbacks that replace the simulator's broker logic in a live run. The simulator's
 * broker structures then only store what the real brokers report, so that the usual checks and
 * metrics can read it. */
struct broker_hooks partitions_hooks(void);
/* Emits RECORD_CONSUMED for a client's line "consumed ID CLIENT". `words` is the "ID CLIENT" part;
 * ID is the number of the Kafka record. */
void partitions_handle_consumed(struct live *live, const char *words);
/* Notifies the Kafka clients that the run has reached time 0. */
void partitions_start_clients(struct live *live);
/* Copies the log of each partition's leader from its files, once the run has ended. */
void partitions_read_leader_logs(struct live *live);
/* Applies a broker or partition event from Kafka's log to the simulator's state. */
void partitions_apply_record(struct live *live, struct record record);
/* Stores whether the Kafka record `number` was acknowledged, and emits a trace event. */
void partitions_set_produce_outcome(struct live *live, uint64_t number, enum call_outcome outcome);

#endif
