/* The rules by which search.c rejects a fix, given the results of its reruns. */
#ifndef SIM_EXPLAIN_ADVICE_REJECT_H
#define SIM_EXPLAIN_ADVICE_REJECT_H

#include "sim/explain/advice/advice.h"
#include "sim/study/change/change.h"

/* Returns true if the fix shortens a timeout so much that healthy leaders may be deposed. Reruns
 * cannot show this risk, because a scenario has far fewer faults than a real cluster. If `cheaply`
 * is set, skips the part of the check that needs a long simulation. Keeps the first reason for a
 * rejection in advice->why_not_shorter. */
bool shortens_timeout_too_much(struct advice *advice, const struct fix *fix, bool cheaply);
/* Returns true if the fix reduces the problem in comparable runs, adds no harm, and does not shrink
 * the cluster to one voter. */
bool is_safe_improvement(const struct fix_result *judgement);
/* Returns true if the fix is not worth advising beside the others, for one of these reasons:
 * - a fix of the same kind is already advised;
 * - the fix combines two fixes, and does no better than one of them alone;
 * - the fix lengthens the election timeout, and so does a fix that is already advised. */
bool is_fix_redundant(const struct fixes *fixes, const struct fix *fix);
/* Returns true if the reruns show that the fix reduces the harm, even if it adds a lesser one. If
 * the run's problem occurs only on the original seed, the fix must end that problem completely and
 * restore service. The fix must then also not be a timer change, which could succeed by luck. */
bool reduces_harm(const struct advice *advice, const struct fix *fix);
/* Repeats this seed with a reaction's late steps. Returns true if they add a harm, leave an outage
 * open, or give no comparable run. An outage that ends with its fault counts as open if the late
 * steps do not shorten the longest wait, although they had time to. */
bool fails_late_in_fault(struct advice *advice, const struct fix *fix);
/* Returns true if the fix shortens a timeout so that more running leaders are, or may be,
 * deposed. */
bool deposes_leaders(struct advice *advice, const struct fix *fix);
/* Returns true if the objective is missed only with the fix, or by a tenth more: of the value, or
 * of the shortfall from a lower limit. Any change of a scenario moves a value a little, because it
 * changes the random numbers. */
bool is_objective_worse(const struct objective_answer *before,
                        const struct objective_answer *after);
/* Returns why the fix makes the scenario worse on the trial's seeds, or NULL if it does not. */
const char *why_trial_rejects_fix(const struct change_trial *trial, const struct goal *goal,
                                  const struct fix *fix);

#endif
