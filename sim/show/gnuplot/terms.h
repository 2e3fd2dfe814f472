/* Ends a page with the meaning of its terms, for a reader who has never used raftsim. */
#ifndef SIM_SHOW_GNUPLOT_TERMS_H
#define SIM_SHOW_GNUPLOT_TERMS_H

#include "sim/observe/measure/measure.h"
#include "sim/scenario/scenario.h"
#include "sim/show/document.h"

/* Groups of terms that only some pages use. */
enum page_terms {
    TERMS_RESULTS = 1, /* convergence, term churn, client wait and harm */
    TERMS_PHASES = 2,
    TERMS_TIMEOUTS = 4
};

/* Returns the first clause of the metric's help, without the special cases that follow it. */
const char *metric_meaning(const struct metric *metric);
/* Adds the section. `groups` is a set of page_terms. The metrics that the scenario's objectives and
 * sweep.expect name are explained too; `scenario` is NULL for a page about several. */
void web_terms(unsigned groups, const struct scenario *scenario, struct doc *doc);

#endif
