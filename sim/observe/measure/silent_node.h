/* Detects a node of a user's Raft library that never sends requests, never replies or never
 * campaigns. If there is no such node, it looks for one that campaigns before its election timeout.
 * raftsim's built-in Raft implementations are not watched.
 *
 * "Does a library's node never send, reply or campaign, or campaign early?" is decided only here,
 * and checked by tests/cli/silent-nodes.sh. */
#ifndef SIM_OBSERVE_MEASURE_SILENT_NODE_H
#define SIM_OBSERVE_MEASURE_SILENT_NODE_H

#include "sim/cluster/state.h"

struct silence_watch;

/* A finding, such as "n3 campaigned 9 times and sent no message." The text is empty if there is
 * nothing to report. */
struct silent_node {
    char text[240];
    bool early; /* the text is about an early campaign, and no node was silent */
};

/* Starts watching a run. `*watch` is NULL or the previous run's watch, which is reused. A watch is
 * allocated only when a run uses a user's library. */
void silence_watch_open(struct silence_watch **watch, const struct cluster_state *cluster);
void silence_watch_free(struct silence_watch *watch);
/* Returns true if the finding is about a node that failed to send a required message or to
 * campaign, rather than one that campaigned too early. */
static inline bool node_was_silent(struct silent_node found)
{
    return found.text[0] && !found.early;
}
/* Looks in the run so far for a node of a user's library that never sends a required message or
 * never campaigns, or else for one that campaigned too early. Returns a description of the node,
 * which is empty if nothing was found. */
struct silent_node silent_node_find(const struct silence_watch *watch,
                                    const struct cluster_state *cluster);

#endif
