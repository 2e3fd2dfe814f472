/* Tracks the next and match indexes that a library's leader reports for its followers, and finds
 * the followers whose indexes changed in each step. */
#ifndef SIM_BACKENDS_PROGRESS_H
#define SIM_BACKENDS_PROGRESS_H

#include "raft/raft.h"
#include "sim/backends/raftsim_node.h"

/* The followers' next and match indexes that a user's library has reported so far. Initialise it
 * with {0}. */
struct library_progress {
    struct shown_progress {
        uint64_t next, match;
        uint64_t step; /* the value of the counter `step` when this follower was last reported */
    } * shown;         /* indexed by the follower's id */
    struct raft_progress *changed;
    size_t shown_room, changed_room;
    /* Counts the updates. An element of `shown` is valid only if its `step` is that of the previous
     * update. Adding 2 instead of 1 therefore invalidates all of `shown`. */
    uint64_t step;
    uint64_t term, configured;
};

/* Resets the progress when the node starts. `nodes` is the highest node id in the cluster. */
void library_progress_open(struct library_progress *progress, uint32_t nodes);
void library_progress_close(struct library_progress *progress);

/* Fills view->progress with the followers whose progress changed since the previous step. Update
 * the other fields of `view` first. `state` must not list a follower twice. */
void library_progress_update(struct library_progress *progress, const struct raftsim_state *state,
                             uint32_t leader, struct raft_view *view);

#endif
