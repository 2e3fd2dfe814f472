/* Says why a run failed, in a form that is the same in every scenario, and which of these causes
 * the user has accepted with --accept. A run can have several causes, and fails unless each of them
 * is accepted. */
#ifndef SIM_STUDY_SUITE_CAUSE_H
#define SIM_STUDY_SUITE_CAUSE_H

#include "sim/explain/standstill.h"
#include "sim/study/suite/cases.h"

struct run_cause {
    enum failure_cause type;
    const char *name;                       /* the rule, message, check or harm */
    enum suite_kind kind;                   /* the outcome that it gives a test case */
    bool loses;                             /* committed data */
    const struct judge *judge;              /* of a rule, message or crash */
    const struct expectation_result *check; /* the check that shows it, or NULL */
    /* If a program answered "fail": the cause that its exit would have been without that answer.
     * A flag for that cause accepts this one too. Otherwise the name is NULL. */
    enum failure_cause exit_type;
    const char *exit_name;
};

/* Belongs to the string scope, and points into the run. */
struct run_causes {
    struct run_cause *items;
    size_t count;
};

/* Returns the causes of a run, of which the first decided its verdict; none if it passed. A check
 * is left out if the early end of the run or its lack of a leader explains it. With a `standstill`,
 * each lack of a leader is named after its kind of end state, as in "no-leader=no-commit". */
struct run_causes suite_run_causes(const struct run *run, const struct standstill *standstill);
/* Returns the cause's name for JSON and JUnit, which is the same for every lack of a leader. */
const char *suite_cause_key(const struct run_cause *cause);
/* Returns a clause such as "the check transfers.done failed". */
const char *suite_cause_title(enum failure_cause type, const char *name);
/* Returns the argument of --accept for this cause in this test case, or "" if there is none. */
const char *suite_accept_argument(const struct suite_case *one, enum failure_cause type,
                                  const char *name);

/* Adds an argument of --accept, after all scenarios. Fails if no cause can have that name. */
bool suite_accept(struct suite *suite, const char *argument, struct error *error);
/* Returns the entry of suite->acceptances that covers the cause, or NULL. */
struct suite_accepted *suite_find_acceptance(const struct suite *suite,
                                             const struct suite_case *one, enum failure_cause type,
                                             const char *name);
/* The same for a cause of a run, which a wider flag may cover too. Its own flag comes first. */
struct suite_accepted *suite_find_acceptance_of_cause(const struct suite *suite,
                                                      const struct suite_case *one,
                                                      const struct run_cause *cause);
/* Returns a warning if the argument of --accept covers unrelated exits of a program, or "". */
const char *suite_warn_of_wide_acceptance(const char *argument);

#endif
