/* Summarises whether the runs of a report passed, and what failed. */
#ifndef SIM_STUDY_REPORT_VERDICT_H
#define SIM_STUDY_REPORT_VERDICT_H

#include "sim/study/report/study.h"

/* Prints the sweep's verdict, the lost records and the notes, for the page and the terminal. */
void report_print_verdict(const struct study *study, struct doc *doc);

#endif
