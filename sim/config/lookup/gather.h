/* Gathers the files of one cluster from the files and folders that the user names. */
#ifndef SIM_CONFIG_LOOKUP_GATHER_H
#define SIM_CONFIG_LOOKUP_GATHER_H

#include "sim/base/paths.h"
#include "sim/config/lookup/lookup.h"

/* Owns the paths and texts of the files, which are in the order of merging. {0} is empty. */
struct gathered_files {
    struct source_file *items;
    size_t count, room;
    struct paths strings;
};

/* Adds a file, or the files below a folder that belong to the system of `lookup`. Only the inputs
 * of `lookup` may be set. Fails if a file of the system cannot be read, or if there is none. */
bool gather_files(struct gathered_files *files, const struct lookup *lookup, const char *path,
                  struct error *error);
void gathered_files_close(struct gathered_files *files);

#endif
