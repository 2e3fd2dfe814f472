/* Summarises whether the runs of a report passed, and what failed. */
#ifndef SIM_ANALYSIS_REPORT_VERDICT_H
#define SIM_ANALYSIS_REPORT_VERDICT_H

#include "sim/analysis/report/study.h"

/* Appends a summary of all runs, their harms and their outages, such as "Passed. All 1,000 runs
 * ...". Returns the matching traffic light. */
enum light report_verdict(const struct study *study, struct text *words);

#endif
