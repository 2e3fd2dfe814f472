/* How a run failed, as a value: runs with equal values show the same problem. */
#ifndef SIM_OBSERVE_RUN_FAILURE_H
#define SIM_OBSERVE_RUN_FAILURE_H

#include "sim/observe/run/state.h"

enum { FAILURE_KEY_SIZE = 240 };

struct run_failure {
    enum verdict verdict; /* VERDICT_PASS: the run did not fail */
    enum harm_id harm;    /* fails a strict run that missed nothing else; otherwise HARM_COUNT */
    bool library;         /* the library could not go on */
    bool loses;           /* committed data was lost, and `key` is the rule that shows it */
    /* The rule, harm or expectation, the library's message, or why the run is undecided. */
    char key[FAILURE_KEY_SIZE];
};

struct run_failure run_failure(const struct run *run);
/* The same for a broken rule, even one that the scenario expects. */
struct run_failure failure_of_rule(const struct judge *judge);
bool failure_equals(const struct run_failure *a, const struct run_failure *b);
/* The first expectation that the run has missed, or NULL. */
const struct expectation *run_first_missed(const struct run *run);

#endif
