/* Tracks the next and match indexes that a library's leader reports for its followers, and finds
 * the followers whose indexes changed in each step. */
#ifndef SIM_BACKENDS_PROGRESS_H
#define SIM_BACKENDS_PROGRESS_H

#include "raft/raft.h"
#include "sim/backends/raftsim_node.h"

/* The progress reported so far. Initialise it with {0}. */
struct hosted_progress {
    struct shown_progress {
        uint64_t next, match;
        uint64_t step; /* the last step that reported this follower */
    } * shown;         /* indexed by the follower's id */
    struct raft_progress *changed;
    size_t shown_room, changed_room;
    uint64_t step; /* rises by 1 per update, or by 2 to mark all of `shown` as stale */
    uint64_t term, configured;
};

/* Resets the progress when the node starts. `nodes` is the highest node id in the cluster. */
void hosted_progress_open(struct hosted_progress *progress, uint32_t nodes);
void hosted_progress_close(struct hosted_progress *progress);

/* Fills view->progress with the followers whose progress changed since the previous step. Update
 * the other fields of `view` first. `state` must not list a follower twice. */
void hosted_progress_update(struct hosted_progress *progress, const struct raftsim_state *state,
                            uint32_t leader, struct raft_view *view);

#endif
