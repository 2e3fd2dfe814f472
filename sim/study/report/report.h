/* A page of all that a sweep found, with its charts, in a folder. */
#ifndef SIM_STUDY_REPORT_REPORT_H
#define SIM_STUDY_REPORT_REPORT_H

#include "sim/study/report/study.h"

void report_declare_files(struct out_folder *folder, const struct scenario *scenario);
/* For these three, `study` points to a struct study. The page has its charts, and links to runs. */
void report_write_page(const void *study, struct site *site);
/* Prints the verdict and the main results. */
void report_print(const void *study, struct doc *doc);
/* Writes a row for each metric of each sweep. */
void report_write_csv(const void *study, FILE *out);

#endif
