/* Decides which files raftsim wrote. A folder's manifest decides for the files that it lists.
 * Others are recognised by their content: versions up to 0.5.0 kept no manifest.
 *
 * "Did raftsim write this file?" is decided only here, and checked by tests/cli/folders.sh. */
#ifndef SIM_OWNERSHIP_RECOGNISE_H
#define SIM_OWNERSHIP_RECOGNISE_H

#include "sim/base/json.h"
#include "sim/base/text.h"
#include "sim/ownership/manifest.h"

/* OWNER_NONE: the file does not exist. OWNER_EDITOR: it was edited after raftsim wrote it. */
enum owner { OWNER_NONE, OWNER_RAFTSIM, OWNER_USER, OWNER_EDITOR };
/* Classifies a file of an output folder, given that folder's manifest. */
enum owner owner_of_file(const struct manifest *manifest, const char *folder, const char *name);

/* Returns true if a file that was found below `folder` is a result, or an unedited scenario that
 * belongs to a page. The findings of `explore` are neither: they are meant to be tests. `root` is
 * the parsed file, or NULL if it cannot be parsed. */
bool is_raftsim_output(const char *folder, const char *path, const cJSON *root);

/* Returns a comment line with the checksum of a gnuplot script's `commands`. raftsim writes this
 * line at the top of the script, to detect later edits. */
struct short_text script_checksum_line(const char *commands);

#endif
