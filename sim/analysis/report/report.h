/* A page of all that a sweep found, with its charts, in a folder. */
#ifndef SIM_ANALYSIS_REPORT_REPORT_H
#define SIM_ANALYSIS_REPORT_REPORT_H

#include "sim/analysis/report/study.h"

/* Draws the charts into the study's folder and writes index.html there. DRAWN_FAILED: `error` says
 * what cannot be written or read. */
enum drawn report_write(const struct study *study, struct error *error);

#endif
