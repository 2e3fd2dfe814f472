/* One plan, one seed, one verdict. */
#ifndef SIM_OBSERVE_RUN_RUN_H
#define SIM_OBSERVE_RUN_RUN_H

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

const char *verdict_name(enum verdict verdict);
int verdict_status(enum verdict verdict);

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

/* A run's machinery: world, observers, measures. Kept and reused from run to run. */
struct liveness_words {
    char text[240];
};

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

/* Are the metrics, statistics and rules that the plan expects known, and do the units fit? Call
 * once after reading. */
bool expectations_check(const struct scenario *scenario, struct error *error);
/* What an expectation is about; `statistic` may become NULL: "term.last" is a metric's name. */
bool expectation_resolve(const struct expectation *expectation, struct metric_ref *ref,
                         const char **statistic);
/* What did not happen (null) is missed, but for "== null". */
bool bound_holds(const struct bound *bound, struct value value);
/* "326.4 ms", "3", "0.998", "null". */
void value_text(char *text, size_t size, const struct metric *metric, const char *statistic,
                struct value value);
/* Why an expected value is null, for a person: "no failover happened". `episodes`: how many samples
 * the metric has that episodes_metric names; `unended`: some of them have not ended. */
void missing_text(char *text, size_t size, const struct metric_ref *ref, uint64_t episodes,
                  bool unended);
/* What counts the episodes that a metric is about: "failover[crash].total_ms". */
struct episodes_metric {
    char name[64];
};
struct episodes_metric episodes_metric(const char *metric);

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
