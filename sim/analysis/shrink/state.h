/* A scenario while it is being shrunk, and the result of one run of it. */
#ifndef SIM_ANALYSIS_SHRINK_STATE_H
#define SIM_ANALYSIS_SHRINK_STATE_H

#include <cjson/cJSON.h>

#include "sim/observe/run/run.h"

enum { SHRINK_WORD = 160 };

/* What one run of a plan came to; a worker hands it on as bytes. */
struct shrink_trial {
    bool refused; /* the scenario is invalid, or its run crashed or took too many events */
    enum verdict verdict;
    enum run_end end;
    uint64_t missed; /* 1 + key of the item that hit nothing; 0: none */
    bool absent;     /* liveness was owed and absent */
    uint64_t faults; /* actions that took effect */
    uint64_t nodes;
    uint64_t events, simulated_ns;
    uint64_t popped;        /* taken from the queue, also while the run went on */
    uint64_t broken_ns;     /* when the rule was broken */
    bool below;             /* too little happened, or nothing: what missed its bound is under it */
    char rule[SHRINK_WORD]; /* broken or "" */
    char key[SHRINK_WORD];  /* of the first expectation missed, or "" */
    char wanted[SHRINK_WORD]; /* it was, */
    char turned[SHRINK_WORD]; /* and the bound that what came meets */
    char got[48];
    char why[240]; /* undecided; liveness absent; the user's code failed */
    struct last_output last_output;
    uint32_t harms, expected, outweighed; /* of its account */
    uint32_t late_harms; /* those that are harms only by what came after the duration */
    char harm_text[240]; /* the words for shrink_harm_of */
    uint64_t ran_on_ns;
    bool strict_missed;
    bool all_held;     /* every expectation was checked and met */
    bool in_doubt;     /* an expectation could not be judged, because a harm had not ended */
    bool absent_late;  /* liveness was absent only after the duration */
    bool of_objective; /* `key` names an objective */
    bool ends_well; /* given time to run on, it meets the expectation that the first run missed */
};

/* How large a plan is. */
struct shrink_size {
    uint64_t faults, nodes, events, simulated_ns, bytes;
};

struct shrink {
    char *file;            /* where samples are found, and for messages */
    struct scenario given; /* as the user wrote it */
    cJSON *plan;           /* the smallest so far; its expectations are what fails, turned round */
    struct shrink_trial first, outcome; /* of the plan as it was, and as it is */
    struct shrink_size before;
    enum harm_id harm; /* must stay the gravest, besides graver ones that were expected; HARM_COUNT:
                          none */
    bool may_be_late;  /* the failure shows only after the duration, however long that is */
    uint64_t seed;     /* of the failure */
    uint64_t runs;     /* plans tried */
    bool program;      /* its Raft is a program, which a second worker would start for each batch */
    uint32_t jobs;     /* workers; 0: one for each processor, but one alone for a program */
    bool ended_early;
    bool lists_harms; /* shrink_finish has listed the harms of the run as expected */
    bool keeps; /* faults, nodes, options and time: something is missing that they should cause */
    /* Asked again and again; false: that will do. May be NULL. */
    bool (*go_on)(const struct shrink *shrink);
    void *context;
    struct shrink_state *state;
};

#endif
