/* Describes a cluster that fails to elect a leader: the state of each node, and what became of its
 * latest requests for votes. A rejection comes with the voter's state, so that the reader can tell
 * whether Raft allows it. */
#ifndef SIM_EXPLAIN_END_STATE_H
#define SIM_EXPLAIN_END_STATE_H

#include "sim/explain/end_kind.h"
#include "sim/explain/lines.h"

/* Returns true if the run failed in a way that only a bug in the user's library explains. */
bool run_shows_library_bug(const struct run *run);

/* Returns a heading and a line for each node, or no lines unless the run failed to elect. Describes
 * the requests of at most `candidates` nodes: those with the newest logs, which ought to win.
 * `candidates` must be at least END_KIND_CANDIDATES. */
struct lines end_state_lines(const struct standstill *standstill, uint32_t candidates);

#endif
