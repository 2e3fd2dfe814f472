/* Presents a suite as a table of judged cells, for the exit status and for CI. */
#ifndef SIM_STUDY_SUITE_CI_H
#define SIM_STUDY_SUITE_CI_H

#include "sim/study/suite/overview.h"

/* The caller adds the head with suite_summary_head, and closes `junit`. */
struct study_table suite_table(const struct suite *suite);
struct head suite_summary_head(const struct overview *overview);
/* Prints the folded part of the summary: the figures of all scenarios, then the failures. */
void suite_print_summary_details(const void *overview, struct doc *doc);

#endif
