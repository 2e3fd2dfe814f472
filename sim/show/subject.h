/* The subject of a judgement: what decided it, as data. Code that needs to know what a verdict is
 * about compares subjects, never sentences. */
#ifndef SIM_SHOW_SUBJECT_H
#define SIM_SHOW_SUBJECT_H

#include "sim/observe/measure/part.h"
#include "sim/observe/run/objective.h"

enum subject_kind {
    SUBJECT_NONE, /* as for a PASS, or a run that reached a limit */
    SUBJECT_OBJECTIVE,
    SUBJECT_CHECK,
    SUBJECT_RULE, /* a safety rule was broken, or the user's code failed */
    SUBJECT_LIVENESS,
    SUBJECT_HARM,
    /* Only judgements that compare scenarios or settings have these. */
    SUBJECT_METRIC,        /* how `measure` changed */
    SUBJECT_FAILED_CHECKS, /* how many runs failed any check */
    SUBJECT_TIMEOUT,       /* the risk that a timeout deposes healthy leaders */
    SUBJECT_ACKS           /* how many replicas have a write when it is acknowledged */
};

/* The pointers belong to the scenario, to the run or to a constant table. */
struct subject {
    enum subject_kind kind;
    const struct expectation *check; /* the objective or check; otherwise NULL */
    const struct bound *limit;       /* its limit that decided; NULL for a check on a word */
    const char *rule;                /* only for SUBJECT_RULE */
    uint32_t harms;                  /* a set of at most one harm */
    /* The metric, as an expectation would name it, or NULL if nothing was measured. */
    const char *measure;
    struct value value; /* unknown without a measure, or if the measured time never ended */
    /* Only the subject of a single run has a part. */
    struct run_part part;
};

/* For these three, `run` is NULL if the judgement covers many runs. */
struct subject subject_of_objective(const struct run *run, const struct objective_answer *answer);
struct subject subject_of_check(const struct run *run, const struct expectation_result *check);
struct subject subject_of_harm(const struct run *run, enum harm_id id);
/* The run must have broken a rule. */
struct subject subject_of_broken_rule(const struct run *run);
struct subject subject_of_liveness(const struct run *run);
/* For a check of `expect` that some of many runs failed, each with its own value. */
struct subject subject_of_failed_check(const struct expectation *check);
/* Returns the subject of many runs with this verdict, which is empty unless they violated safety or
 * liveness. `rule` is the one that they broke, if any. */
struct subject subject_of_failed_runs(enum verdict verdict, const char *rule);

/* Compares what two subjects are about, not their values. They may be of different scenarios. An
 * empty subject equals none. */
bool subjects_are_same(const struct subject *one, const struct subject *other);

#endif
