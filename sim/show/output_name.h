/* Chooses the names of output files, based on the scenario's name. */
#ifndef SIM_SHOW_OUTPUT_NAME_H
#define SIM_SHOW_OUTPUT_NAME_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* Adds the name that the outputs of the scenario, read from `file`, begin with in `folder`: the
 * scenario's name, or NAME-2, NAME-3 ... if that belongs to another file. A name belongs to the
 * first file that uses it there, as recorded in FOLDER/.raftsim-names; a copy under another file
 * name never takes the name of a scenario in scenarios/.
 *
 * Creates the folder. If it cannot be written, the caller's own write reports that. */
void output_name(const struct scenario *scenario, const char *file, const char *folder,
                 struct text *name);

#endif
