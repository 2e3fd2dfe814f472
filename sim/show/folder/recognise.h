/* Recognises raftsim's output by its content. Versions up to 0.5.0 kept no manifest, and a manifest
 * is lost when a folder is copied without its hidden files. */
#ifndef SIM_SHOW_FOLDER_RECOGNISE_H
#define SIM_SHOW_FOLDER_RECOGNISE_H

#include "sim/base/text.h"

/* Returns true if the file's content shows that raftsim wrote it. The extension only selects which
 * content to look for. */
bool is_raftsim_output(const char *path);
/* Returns a comment line with the checksum of a gnuplot script's `commands`. raftsim writes this
 * line at the top of the script, to detect later edits. */
struct short_text script_checksum_line(const char *commands);

#endif
