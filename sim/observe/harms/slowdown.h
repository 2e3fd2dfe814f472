/* Recognises a lasting slowdown that a scenario injects in pieces. A slowdown is a fault that
 * delays or loses single messages, writes or steps, so it may depose a leader at any time.
 *
 * A piece is nothing new to a leader that has spent most of its time in office under such pieces.
 * Only harmful pieces count, so that a light fault does not join the heavy ones around it. */
#ifndef SIM_OBSERVE_HARMS_SLOWDOWN_H
#define SIM_OBSERVE_HARMS_SLOWDOWN_H

#include "sim/cluster/hindrances.h"

/* A zeroed value is ready for use in one run. */
struct slowdowns {
    /* For each timeline entry: it is at least as strong as one that has caused an election. */
    bool *is_harmful;
    uint64_t charged;   /* the effects that have caused an election of the leader being judged */
    uint64_t struck_ns; /* when one last did */
    uint32_t oldest;    /* no earlier fault is a piece for its remaining elections */
};

/* Call this before judging the elections of another partition. */
void slowdowns_next_leader(struct slowdowns *slowdowns);
/* Notes that `cause` deposed a leader that had been in office since `elected_ns`. Returns true if
 * its fault only continues a slowdown. Elections must come in the order of time. */
bool slowdowns_note_election(struct slowdowns *slowdowns, const struct cluster_state *cluster,
                             const struct hindrance *cause, uint64_t elected_ns);
void slowdowns_close(struct slowdowns *slowdowns);

#endif
