/* A page of all that a sweep found, with its charts, in a folder. */
#ifndef SIM_STUDY_REPORT_REPORT_H
#define SIM_STUDY_REPORT_REPORT_H

#include "sim/study/report/study.h"

void report_declare_files(struct out_folder *folder, const struct scenario *scenario);
/* Writes the HTML report into `folder`: its charts, the pages of single runs, and index.html. `of`
 * points to a struct study. This is a callback for drawing_wanted.of_folder. */
enum drawn report_write(const void *of, const char *folder, const char *name, struct error *error);

#endif
