/* Prints the standard faults to stdout as lines of JSON while they run, for programs that show the
 * table, such as the playground. Each "page" has the terminal's words; see doc_json. */
#ifndef SIM_STUDY_STANDARD_LINES_H
#define SIM_STUDY_STANDARD_LINES_H

#include "sim/study/standard/standard.h"

/* The event "begin" has a page with the table's head, and the titles of the faults to test. */
void fault_lines_begin(const struct standard *standard);
/* The event "row" is a row of raftsim-faults/1. If it was tested, it also has a page with its
 * cells, and the "scenario" of the run that its "replay" explains. */
void fault_lines_row(const struct standard *standard, const struct standard_row *row);
/* The event "end" has the other members of raftsim-faults/1, and a page of three sections: the
 * findings, the legend and the cluster. */
void fault_lines_end(const struct standard *standard);

#endif
