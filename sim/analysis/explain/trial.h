/* Runs that are compared: which faults each had, and its result. */
#ifndef SIM_ANALYSIS_EXPLAIN_TRIAL_H
#define SIM_ANALYSIS_EXPLAIN_TRIAL_H

#include "sim/observe/run/run.h"

/* What an item of the scenario's timeline hit, and where the leader was then. */
enum { MET_NODES = 1, MET_FROM = 2, MET_TO = 4, MET_SIDE = 8, MET_NOBODY = 255 };
enum item_state { ITEM_WAITS, ITEM_SKIPPED, ITEM_BEGAN };
struct met {
    uint8_t state; /* enum item_state */
    uint8_t where; /* MET_SIDE times 1 + the leader's side, and the others; MET_NOBODY: none led */
    bool drawn;    /* its targets are drawn by chance */
    struct raft_set nodes;
    uint64_t at_ns;  /* when it began or was skipped; NS_MAX: it still waits */
    uint32_t ousted; /* how many leaders had been lost for good by then */
};

/* What the scenario did to the cluster in one run. Of chaos, the number of faults alone: how often
 * they hit the leader is luck, which evens out over many seeds. */
struct faults {
    struct met *items;
    size_t room;
    uint32_t count;
    uint32_t drawn;
};

/* Which times advice is to shorten. */
enum focus {
    FOCUS_NOTHING,
    FOCUS_START,
    FOCUS_FAILOVER,
    FOCUS_PARTITIONS, /* times without a leader */
    FOCUS_ACKS,       /* the longest time in which no record of a partition was acknowledged */
    FOCUS_LOST,       /* acknowledged records that are gone, not a time */
    FOCUS_TERMS,      /* terms that began while a leader served, not a time */
    FOCUS_CATCH_UP,   /* the longest time in which a follower needed snapshots */
    FOCUS_LATENCY
};
struct aim {
    enum focus focus;
    uint32_t finding; /* LATENCY: position in the run's findings */
};
static inline bool is_about_partitions(const struct aim *aim)
{
    return aim->focus == FOCUS_PARTITIONS || aim->focus == FOCUS_ACKS || aim->focus == FOCUS_LOST;
}

/* The result of one run. */
struct score {
    uint64_t without_ns; /* of the times that are looked at, an unended one up to the run's end;
                            LATENCY: what was expected to be shorter; LOST: records; TERMS: terms */
    uint32_t episodes, terms, unended;
    uint32_t changes;     /* leaders elected after the first */
    uint32_t deposed;     /* leaders, also of partitions, that were lost although they ran */
    enum harm_id gravest; /* HARM_COUNT: no harm */
    bool cut_short;       /* it ends in a state that running on might end, or make worse */
    bool broken, decided, missed; /* missed: an expectation of the scenario */
};

/* A run that a setting is tried on. */
struct trial {
    uint64_t seed;
    uint64_t number;
    uint64_t moved_ns; /* faults and clients begin up to so much later, by chance; 0: as written */
    uint64_t event_limit;
    const struct scenario *shown; /* whose timeouts tell an outage from latency */
    bool runs_on;                 /* after its duration; trials that compare times do not */
};

struct tried {
    struct score score;
    struct faults faults;
    uint64_t trace_hash;
};

/* Moves the faults as the trial says, and runs the scenario. */
void trial_run(struct run *run, struct scenario *scenario, const struct trial *trial,
               const struct aim *aim, struct tried *tried);
struct score score_of(const struct run *run, const struct aim *aim);
void tried_close(struct tried *tried);
/* Did the other run have the faults of the original? 0: yes. Else 1 + the item of the timeline that
 * was skipped, or hit the leader in only one of them; UINT32_MAX: chaos began fewer faults. An item
 * may differ if the other run had lost fewer leaders by then: that is the cure, not luck.
 * `any_leader`: whom the items hit does not matter. */
uint32_t faults_differ(const struct faults *original, const struct faults *other, bool any_leader);

#endif
