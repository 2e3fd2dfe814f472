/* Decides which fault caused an outage, of Raft's leader or of a partition's. The episode stores
 * the answer, and metrics, term churn and `explain` read it there.
 *
 * A crash, a cut, a pause, a transfer or a removal shows in the cluster's state. Any other cause is
 * what held up heartbeats or commits longest (held_up.h). Only a run on real processes, which
 * cannot see packets, guesses. */
#ifndef SIM_OBSERVE_MEASURE_CAUSE_H
#define SIM_OBSERVE_MEASURE_CAUSE_H

#include "sim/observe/measure/measure.h"

struct campaigns;
struct partition_health;

struct loss {
    enum cause cause;
    const struct deed *fault; /* NULL: none */
    uint32_t node; /* another that deposed the leader, or whose fault did; 0: none, or unknown */
    struct hindrance silence; /* what made a rival campaign, if that is the cause */
};

/* Why `leader`, who served in `term` until now, serves no longer. `before` is the last episode,
 * or NULL: a leader deposed soon after it resumed was taken away by what made it pause. */
struct loss cause_find(const struct cluster_state *cluster, const struct campaigns *campaigns,
                       uint32_t leader, uint64_t term, const struct episode *before);

/* Returns true if the leader exited, or if an operator asked for another one. */
bool is_direct_loss(const struct cluster_state *cluster, const struct episode *outage);
/* Sets `silence`. A fault may begin an outage and another cost the leader its office, so call this
 * when the outage is noticed, and when a follower detects it. */
void update_cause_of_election(const struct cluster_state *cluster, struct episode *outage);

/* Why an elector has not heard from a running broker. */
struct broker_silence {
    struct hindrance longest;
    uint64_t since_ns; /* when a fault silenced the broker; the present time if none did */
    bool cut;          /* that fault cut the links between them */
};

/* Call this when the elector times the broker out. */
struct broker_silence cause_of_broker_silence(const struct partition_health *health,
                                              const struct cluster_state *cluster, uint32_t broker,
                                              uint32_t elector);

/* What the leader that was lost just now had been waiting for. */
enum awaited cause_awaited(const struct cluster_state *cluster);

/* The running node of the highest term above `term` that has a link to or from the leader, and of
 * several one that campaigned in it; 0: none. */
uint32_t cause_rival(const struct cluster_state *cluster, uint32_t leader, uint64_t term);

#endif
