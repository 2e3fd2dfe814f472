/* Compares the files of a suite with those in an older copy of the current folder, for the reviewer
 * of a change. It runs and judges nothing. */
#ifndef SIM_STUDY_SUITE_EARLIER_H
#define SIM_STUDY_SUITE_EARLIER_H

#include "sim/scenario/scenario.h"
#include "sim/show/document.h"

/* Prints the scenarios and baselines of `operands` that were changed, replaced, renamed or removed
 * since `copy`. New files are not listed. Fails, and prints nothing, if `copy` is no folder. */
bool suite_write_changes_since(const char *copy, struct strs operands,
                               const struct settings *settings, struct doc *doc,
                               struct error *error);

#endif
