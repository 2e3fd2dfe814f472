/* The state of one run, and its result. */
#ifndef SIM_OBSERVE_RUN_STATE_H
#define SIM_OBSERVE_RUN_STATE_H

#include "sim/base/terminal.h"
#include "sim/cluster/driver.h"
#include "sim/observe/judge/liveness.h"
#include "sim/observe/judge/observer.h"
#include "sim/observe/measure/measure.h"
#include "sim/observe/run/pace.h"

/* The gravest first; the order in which they are tried. */
#define VERDICTS(X)                                                                                \
    X(NONDETERMINISTIC, "nondeterministic", 5)                                                     \
    X(SAFETY, "safety", 3)                                                                         \
    X(LIVENESS, "liveness", 4)                                                                     \
    X(EXPECTATION, "expectation", 1)                                                               \
    X(UNDECIDED, "undecided", 6)                                                                   \
    X(PASS, "pass", 0)

#define X(id, name, status) VERDICT_##id,
enum verdict { VERDICTS(X) VERDICT_COUNT };
#undef X

/* How one expectation came out. */
struct finding {
    const struct expectation *expectation;
    const struct bound *bound; /* NULL: safety or liveness */
    struct value got;
    bool held;
    bool unchecked;    /* the driver cannot see it: neither held nor missed */
    char got_text[48]; /* "326.4 ms", "holds", "no failover happened" */
};

/* An expectation's metric, found by its name once a plan. */
struct asked {
    struct metric_ref ref;
    bool whole; /* the statistic is part of the metric's name */
};

struct liveness_words {
    char text[240];
};

/* A run's machinery: world, observers, measures. Kept and reused from run to run. */
struct run {
    struct world *world;                 /* simulates the runs that have no other driver */
    const struct cluster_state *cluster; /* of the last run */
    struct observers observers;
    struct measures *measures;
    void **invariant_states;
    struct liveness liveness;
    const struct scenario *scenario;
    uint64_t seed;
    enum run_end end;
    enum verdict verdict;
    char why[240];                 /* undecided: what limit, or which item hit nothing */
    const char *linearizable;      /* "holds", "broken", "unknown"; the first if nobody asks */
    bool liveness_absent;          /* owed and absent */
    bool liveness_holds;           /* else it is absent, or not required */
    struct liveness_words absence; /* only if it is absent */
    uint64_t trace_hash;
    uint64_t events, simulated_ns;
    uint64_t edge_ns; /* the next edge of a window */
    uint32_t finding_count, missed_count;
    struct finding *findings;
    size_t finding_room;
    struct asked *asked; /* what the plan's expectations are about */
    size_t asked_room;
    uint64_t asked_by; /* the digest of that plan */
    double wall_ms;
    struct pace pace;
    uint64_t pace_due;   /* the pace is looked at after this many events */
    bool shows_progress; /* of a long run, on a terminal; set by whoever made the run */
    struct progress progress;
};

#endif
