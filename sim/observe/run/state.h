/* The state of one run, and its result. */
#ifndef SIM_OBSERVE_RUN_STATE_H
#define SIM_OBSERVE_RUN_STATE_H

#include "sim/base/last_output.h"
#include "sim/base/terminal.h"
#include "sim/cluster/driver.h"
#include "sim/observe/harms/harm.h"
#include "sim/observe/judge/liveness.h"
#include "sim/observe/judge/observer.h"
#include "sim/observe/measure/measure.h"
#include "sim/observe/run/pace.h"
#include "sim/observe/run/partition_liveness.h"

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
struct expectation_result {
    const struct expectation *expectation;
    const struct bound *bound; /* NULL: safety or liveness */
    struct value got;
    bool held;
    bool unchecked; /* neither held nor missed: the driver cannot see it, or no more time would tell
                     */
    bool in_doubt;  /* the latter */
    bool unended;   /* an episode that it is about has not ended */
    bool nothing_happened; /* an upper bound failed only because there was no failover */
    bool at_least;         /* `got` is of a time that has not ended */
    uint64_t runs_needed;  /* not 0: in doubt, because its percentile needs this many runs */
    char got_text[48];     /* "326.4 ms", "holds", "no failover happened" */
};

/* An expectation's metric, found by its name once a plan. */
struct asked {
    struct metric_ref ref;
    bool whole; /* the statistic is part of the metric's name */
};

/* Objectives are judged by these samples. sweep.expect is judged by a store's columns, which these
 * samples correct. */
enum asked_kind {
    ASKED_SAMPLE,
    ASKED_AT_LEAST,   /* its time has not ended */
    ASKED_REPLACED,   /* of the columns: the run's other samples count in its place */
    ASKED_CUT_OFF,    /* no value: the run was stopped early */
    ASKED_UNMEASURED, /* no value: the run cannot measure the metric */
    ASKED_NOT_STORED, /* no value: the objective was added after the run was stored */
    ASKED_NOT_FIRED,  /* for all objectives; the value is a chaos item that never began */
    ASKED_KINDS
};

struct asked_result {
    uint32_t expectation; /* its position; in a packed run, the objectives follow sweep.expect */
    uint32_t kind;        /* enum asked_kind */
    double value;         /* NaN: an episode that has not ended */
};

struct liveness_words {
    char text[320];
};

struct run_options {
    uint64_t event_limit;               /* besides the scenario's max_events; 0: none */
    uint64_t time_limit_ns;             /* simulated, when the plan has no duration; 0: one hour */
    const struct raft_backend *backend; /* NULL: the scenario's */
    const struct scenario *yardstick;   /* see struct cluster_state; a loan until the run is over */
    const struct driver *driver;        /* NULL: the simulation; only for run_execute */
    bool stops_at_duration; /* has no sequel: for callers that read metrics, and no verdict */
    uint64_t run_on_ns;     /* of a sequel: how long it may go on after the duration */
    uint64_t rehearse_ns;   /* of a sequel: where a library's rehearsal stops; 0: at the end */
    /* More observers (traces, strips): called after the invariants are subscribed. */
    void (*subscribe)(void *context, const struct cluster_state *cluster);
    void *context;
};

/* What harm the run had: see account.h. All sets are of enum harm_id, a bit each. */
struct account {
    uint32_t harms;      /* 0: the run is green */
    uint32_t expected;   /* those of them that the scenario states, or that an expectation admits */
    uint32_t outweighed; /* see harms_outweighed */
    struct harm_sign signs[HARM_COUNT]; /* as found at the run's end */
    /* States, whether or not they count as harms: */
    uint32_t open_at_end;
    uint32_t open;                     /* those that had not ended when the sequel ended either */
    uint64_t lasted_on_ns[HARM_COUNT]; /* how long after the run's end each was last seen */
    uint64_t ran_on_ns;                /* 0: the run has no sequel */
    uint32_t from_sequel;              /* harms that only the sequel had */
};

/* A run's machinery: world, observers, measures. Kept and reused from run to run. */
struct run {
    struct world *world;                 /* simulates the runs that have no other driver */
    const struct cluster_state *cluster; /* of the last run */
    struct observers observers;
    struct measures *measures;
    void **invariant_states;
    struct liveness liveness;
    struct partition_liveness partition_liveness;
    struct silence_watch *silence;
    const struct scenario *scenario;
    uint64_t seed;
    enum run_end end;
    enum verdict verdict;
    char why[240];                  /* undecided: what limit, or which item hit nothing */
    struct last_output last_output; /* of a user's program that failed */
    const char *linearizable;       /* "holds", "broken", "unknown"; the first if nobody asks */
    bool liveness_absent;           /* owed and absent */
    bool liveness_holds;            /* else it is absent, or not required */
    struct liveness_words absence;  /* only if it is absent */
    /* Undecided only because "liveness": "holds" could not be judged. A sweep passes such a run,
     * unless all its runs are so. */
    bool only_unjudged;
    const struct expectation_result *doubt; /* the first that is in doubt; NULL: none */
    struct account account;
    bool may_run_on;
    struct run_options sequel_options;
    struct run *sequel; /* NULL until a run needs one; of this run only if account.ran_on_ns */
    struct run *replay; /* NULL until run_complete needs one */
    bool completed;     /* run_complete has been called */
    uint64_t trace_hash;
    uint64_t events, simulated_ns;
    uint64_t edge_ns; /* the next edge of a window */
    uint32_t finding_count, missed_count;
    struct expectation_result *findings;
    size_t finding_room;
    struct asked *asked; /* what the plan's expectations are about */
    size_t asked_room;
    uint64_t asked_by; /* the digest of that plan */
    struct asked_result *objective_samples;
    size_t objective_sample_count, objective_sample_room;
    double wall_ms;
    struct pace pace;
    uint64_t pace_due;   /* the pace is looked at after this many events */
    bool shows_progress; /* of a long run; set by whoever made the run */
    struct progress progress;
};

#endif
