/* Chooses which column of a table holds the samples, from the columns' names and values. */
#ifndef SIM_SCENARIO_SAMPLE_COLUMN_H
#define SIM_SCENARIO_SAMPLE_COLUMN_H

#include "sim/scenario/sample_file.h"

/* Returns true if a header cell ends in a unit, or is a word such as "latency". */
bool header_suggests_durations(struct sample_cell cell);

/* Sets the file's column and unit, or refuses an ambiguous table. `header` is the whole header; its
 * size is 0 if the table has none. `body` is the first row. */
bool sample_column_choose(struct sample_file *file, struct sample_cell header, const char *body);

#endif
