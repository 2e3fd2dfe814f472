/* Builds the parts of a run's page that a reader needs who has not seen the scenario. */
#ifndef SIM_EXPLAIN_PAGE_PICTURE_PLAIN_H
#define SIM_EXPLAIN_PAGE_PICTURE_PLAIN_H

#include "sim/explain/page/picture/parts.h"

/* Adds "simulated", a sentence on what was simulated, and the list "checks". */
void add_system_and_checks_json(const struct run *run, cJSON *tree);
/* Returns the label of a fault's bar, without the symbols that the terminal uses for links. */
const char *fault_label(const struct page *page, const struct deed *fault);

#endif
