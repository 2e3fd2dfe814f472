/* One plan, one seed, one verdict. */
#ifndef SIM_OBSERVE_RUN_RUN_H
#define SIM_OBSERVE_RUN_RUN_H

#include "sim/observe/run/verdict.h"

struct run_options {
    uint64_t event_limit;               /* besides the scenario's max_events; 0: none */
    uint64_t time_limit_ns;             /* simulated, when the plan has no duration; 0: one hour */
    const struct raft_backend *backend; /* NULL: the scenario's */
    const struct scenario *yardstick;   /* see struct cluster_state; a loan until the run is over */
    const struct driver *driver;        /* NULL: the simulation; only for run_execute */
    /* More observers (traces, strips): called after the invariants are subscribed. */
    void (*subscribe)(void *context, const struct cluster_state *cluster);
    void *context;
};

struct run *run_new(void);
/* Runs to the end. Everything in `run` is good until the next call. */
void run_execute(struct run *run, const struct scenario *scenario, uint64_t seed,
                 const struct run_options *options);
/* Runs twice side by side; sets VERDICT_NONDETERMINISTIC and `why` at the first record that
 * differs. */
void run_verify(struct run *run, const struct scenario *scenario, uint64_t seed,
                const struct run_options *options);
void run_free(struct run *run);

/* Parts of run_execute, for those who step worlds themselves. Prepare, then step until it is
 * over, then judge. */
void run_prepare(struct run *run, const struct scenario *scenario, uint64_t seed,
                 const struct run_options *options);
bool run_step(struct run *run);
void run_judge(struct run *run);

/* A metric of the whole run, by a name that must exist; 0 if it has no value. */
double run_metric(const struct run *run, const char *name);

/* "holds", "not required: no quorum ...", "absent: ..." */
struct liveness_words run_liveness(const struct run *run);

#endif
