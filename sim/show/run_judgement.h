/* Gives the verdict of a single run, and the reason that decided it. */
#ifndef SIM_SHOW_RUN_JUDGEMENT_H
#define SIM_SHOW_RUN_JUDGEMENT_H

#include "sim/observe/run/state.h"
#include "sim/show/head.h"

/* The word agrees with the exit status of `raftsim run`. */
struct judgement run_judgement(const struct run *run);
/* For a command that judges the objectives over many runs. */
const char *run_reason_without_objectives(const struct run *run);

/* Returns true if the deciding check or objective measures this harm, and gave the same figure. */
bool run_verdict_has_figure_of(const struct run *run, enum harm_id id);
/* Returns what such a harm adds to its figure, which is "" unless the cluster did not recover. */
const char *harm_without_figure(enum harm_id id);
/* Describes the run's harms without what the judgement's reason says, the most serious first. */
struct findings run_further_harms(const struct run *run);
/* Returns a summary such as "safe, live, 4 of 4 checks passed". */
const char *run_checks_text(const struct run *run);
/* Returns "the safety rule RULE was violated", "the library failed" or "the elector failed".
 * Without a scenario, the user's code is called a library. */
const char *broken_rule_text(const struct scenario *scenario, const char *rule);
/* Returns a check's name and what it expects: "produce.lost == 0". */
const char *check_with_limits_text(const struct expectation *check);
/* Ends the reason of a pass with the first objective that these runs cannot judge, if any. */
const char *unjudged_objective_text(const struct objective_answers *answers);

#endif
