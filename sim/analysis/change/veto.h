/* What a shorter timeout's needless elections mean for the verdict on a change. */
#ifndef SIM_ANALYSIS_CHANGE_VETO_H
#define SIM_ANALYSIS_CHANGE_VETO_H

#include "sim/analysis/change/change.h"

/* Makes the verdict MIXED if the faster side's timeouts are too short. */
void veto_weigh(struct change_verdict *verdict, const struct scenario *const plans[2]);
/* Fills in `verdict->veto`. A rate of needless elections that rises above the limit makes the
 * verdict WORSE, and the reverse change is BETTER. */
void veto_judge(struct change_verdict *verdict, const struct scenario *before,
                const struct scenario *after);
/* The gate's answer, given what it would be without a veto. A mere warning passes, and so does a
 * longer timeout that is needed. */
enum verdict veto_gate(const struct change_verdict *verdict, enum verdict otherwise);

#endif
