/* Describes a cluster that fails to elect a leader: the state of each node, and what became of its
 * latest requests for votes. A rejection comes with the voter's state, so that the reader can tell
 * whether Raft allows it. */
#ifndef SIM_EXPLAIN_END_STATE_H
#define SIM_EXPLAIN_END_STATE_H

#include "sim/explain/lines.h"
#include "sim/explain/standstill.h"

/* Returns true if Raft's liveness was violated, or if a user's library ended the run without a
 * working leader although a quorum was connected. */
bool run_failed_to_elect(const struct run *run);
/* Returns true if the run failed in a way that only a bug in the user's library explains. */
bool run_shows_library_bug(const struct run *run);

/* Returns a heading and a line for each node, or no lines unless the run failed to elect. Describes
 * the requests of at most `candidates` nodes: those with the newest logs, which ought to win. */
struct lines end_state_lines(const struct standstill *standstill, uint32_t candidates);

#endif
