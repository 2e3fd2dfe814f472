#include "sim/backends/progress.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/base.h"

void library_progress_open(struct library_progress *progress, uint32_t nodes)
{
    progress->shown =
        make_room(progress->shown, &progress->shown_room, nodes + 1u, sizeof *progress->shown);
    progress->changed =
        make_room(progress->changed, &progress->changed_room, nodes, sizeof *progress->changed);
    memset(progress->shown, 0, (nodes + 1u) * sizeof *progress->shown);
    progress->step = 1;
}

void library_progress_close(struct library_progress *progress)
{
    free(progress->shown);
    free(progress->changed);
}

void library_progress_update(struct library_progress *progress, const struct raftsim_state *state,
                             uint32_t leader, struct raft_view *view)
{
    /* List all followers after a new term or a membership change, because the leader may then have
     * reset their progress. */
    bool anew = view->term != progress->term || view->configured != progress->configured;
    progress->step += anew ? 2 : 1;
    progress->term = view->term;
    progress->configured = view->configured;
    view->progress = progress->changed;
    view->progress_count = 0;
    for (uint32_t i = 0; view->role == RAFT_LEADER && i < state->progress_count; i++) {
        const struct raftsim_progress *now = &state->progress[i];
        struct shown_progress *before = &progress->shown[now->node];
        bool known = before->step + 1 == progress->step;
        if (now->node != leader &&
            (!known || now->next != before->next || now->match != before->match))
            progress->changed[view->progress_count++] =
                (struct raft_progress){now->node, now->next, now->match, known ? before->match : 0};
        *before = (struct shown_progress){now->next, now->match, progress->step};
    }
}
