/* Is progress owed, and is it made? Judged only where nothing stands in its way: see
 * docs/measures.md, "When a leader is required". */
#ifndef SIM_OBSERVE_JUDGE_LIVENESS_H
#define SIM_OBSERVE_JUDGE_LIVENESS_H

#include "sim/observe/judge/health.h"

struct liveness {
    bool absent;              /* it was owed, and nobody served in time */
    uint64_t absent_from_ns;  /* nobody served from here, though it was owed, */
    uint64_t absent_until_ns; /* to here: when somebody served again; NS_MAX: nobody did */
    uint64_t quiet_since_ns;  /* when what it depends on last changed */
    uint64_t fault_ns;        /* when a fault last did that */
    uint32_t idle_leader;     /* absent: it led, and had appended no entry of its term; 0: none */
    const char *partition;    /* absent because a partition got no leader: why; or NULL */
};

/* Subscribes; call after health_open. */
void liveness_open(struct liveness *liveness, const struct cluster_state *cluster);
/* To be called when health->due_ns has come: an alarm of the world's makes that an event. */
void liveness_due(struct liveness *liveness, const struct cluster_state *cluster);
/* Is the node well, with links to and from the other that are fast and hardly lose anything? */
bool liveness_can_talk(const struct cluster_state *cluster, uint32_t id, uint32_t other);
/* So long may progress that is owed take in this cluster; longer only where round trips are near
 * the spread of the timeouts and few can win. */
uint64_t liveness_longest_ns(const struct scenario *scenario);
/* Returns why the timers of the initial voters rule out the check even without a fault, as a
 * constant string, or NULL if they do not. */
const char *liveness_timing_obstacle(const struct cluster_state *cluster);
/* Does a leader work now, and was one there whenever it was owed? */
bool liveness_holds(const struct liveness *liveness, const struct cluster_state *cluster);
/* Of a run that is not live: why liveness is absent, or else why no leader is required. */
const char *liveness_reason(const struct liveness *liveness, const struct cluster_state *cluster);

/* In a run without a leader so far: why progress cannot be judged as things stand, or NULL; then a
 * run up to *until_ns would judge it. */
const char *liveness_needs(const struct liveness *liveness, const struct cluster_state *cluster,
                           uint64_t *until_ns);

#endif
