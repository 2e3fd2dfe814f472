/* Charts a failed baseline check as `compare` would. */
#ifndef SIM_STUDY_SUITE_CHARTS_H
#define SIM_STUDY_SUITE_CHARTS_H

#include "sim/show/folder/writer.h"
#include "sim/study/suite/cases.h"

/* Builds the charts of a case's baseline check. They outlive the check and its runs. */
struct suite_charts *suite_charts_new(const struct suite_case *one);
void suite_charts_free(struct suite_charts *charts);
/* Draws the charts of the most serious cases into the folder, and adds them to the page. */
bool suite_charts_draw(const struct suite *suite, const char *folder, struct doc *page,
                       struct error *error);
void suite_charts_declare(struct out_folder *folder);

#endif
