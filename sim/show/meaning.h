/* Says what a check or objective measures, for a reader who does not know raftsim's metrics. */
#ifndef SIM_SHOW_MEANING_H
#define SIM_SHOW_MEANING_H

#include "sim/observe/run/expectation.h"
#include "sim/show/subject.h"

/* Returns "" if the check names no known metric. */
const char *check_meaning(const struct expectation *check);
/* States a broken safety rule, or the limit of a harm that is a matter of degree; otherwise "". */
const char *subject_meaning(const struct subject *subject, const struct scenario *scenario);

#endif
