/* The runs of an original scenario (A) and a changed one (B), made up from a row of a table. */
#ifndef TESTS_UNIT_MADE_RUNS_H
#define TESTS_UNIT_MADE_RUNS_H

#include "sim/study/change/change.h"

enum { MADE_SEEDS = 40, MADE_GROUPS = 3 };

enum {
    UNSAFE = HARM_BIT(safety),
    LOST = HARM_BIT(data_lost),
    NO_LEADER = HARM_BIT(no_leader),
    OUTAGE = HARM_BIT(long_outage),
    DROPPED = HARM_BIT(records_dropped),
    CHURN = HARM_BIT(term_churn)
};

/* One run. The default is a harmless run with a failover of 1 s, and no other measured time. */
struct made_run {
    double failover_ms, wait_ms, downtime_ms, longest_ms, convergence_ms, failed_share;
    uint32_t terms, failed_terms, disrupted, spurious, unnecessary, unplanned, partition_churn;
    uint32_t unexcused;                /* Raft's unnecessary elections that are blamed on a fault */
    uint32_t harms, expected, unended; /* sets of harms */
    float amount, size, limit;         /* of every harm; see struct harm_amount */
    uint32_t ack_risk;
    uint64_t missed, gone; /* sets of checks */
    bool undecided, stops_early;
};

/* The next few seeds. Seeds that no group covers have default runs. */
struct made_group {
    uint32_t seeds;
    struct made_run a, b;
};

/* Both scenarios last 10 s, and have an election timeout of 1 to 2 s, a crash and one client. */
struct made_sides {
    bool kafka;
    const char *a, *b;   /* changes as for --set, separated by ";" and with ' for " */
    bool saved, amounts; /* A is read from a baseline, which may record the amounts of harms */
    bool other_seeds;
    uint32_t seeds; /* default: MADE_SEEDS */
};

struct made_runs {
    struct scenario scenarios[2];
    struct runs *runs;
    struct criteria criteria;
};

/* The caller closes the scenario. `changes` may be NULL. */
void made_scenario(struct scenario *scenario, bool kafka, const char *changes);
/* The criteria are the metric `named`, unless it is NULL, and the defaults that have values. */
struct made_runs *made_runs_new(const struct made_group groups[MADE_GROUPS],
                                struct made_sides sides, const char *named);
void made_runs_free(struct made_runs *made);

/* Fails the test unless `text` contains `part`. NULL matches any text, and "" only an empty one. */
void assert_contains(const char *row, const char *text, const char *part);

#endif
