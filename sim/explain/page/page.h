/* Lets the JSON of an explanation include the page that people read. */
#ifndef SIM_EXPLAIN_PAGE_PAGE_H
#define SIM_EXPLAIN_PAGE_PAGE_H

#include "sim/explain/advice/advice.h"

/* Adds the member "page" (sim/show/document.h). */
void explain_add_page_json(struct explain explain, const struct advice *advice, cJSON *tree);

#endif
