/* The next and match indexes that a library's leader shows, and what each step changed of them. */
#ifndef SIM_BACKENDS_PROGRESS_H
#define SIM_BACKENDS_PROGRESS_H

#include "raft/raft.h"
#include "sim/backends/raftsim_node.h"

/* {0}: nothing was shown yet. */
struct hosted_progress {
    struct shown_progress {
        uint64_t next, match;
        uint64_t step; /* the last that showed it */
    } * shown;         /* [follower] */
    struct raft_progress *changed;
    size_t shown_room, changed_room;
    uint64_t step; /* counts those with progress; skips one to forget what was shown */
    uint64_t term, configured;
};

/* Forgets what was shown: the node starts. Its cluster has ids up to `nodes`. */
void hosted_progress_open(struct hosted_progress *progress, uint32_t nodes);
void hosted_progress_close(struct hosted_progress *progress);

/* Puts into `view` what differs from the step before. The rest of the view must be current, and
 * the followers in `state` must be distinct nodes. */
void hosted_progress_update(struct hosted_progress *progress, const struct raftsim_state *state,
                            uint32_t leader, struct raft_view *view);

#endif
