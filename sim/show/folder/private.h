/* A written page is meant to be shared, so it must not reveal where the user keeps their files. */
#ifndef SIM_SHOW_FOLDER_PRIVATE_H
#define SIM_SHOW_FOLDER_PRIVATE_H

#include "sim/base/base.h"
#include "sim/base/paths.h"

/* Removes the folder from each absolute path of `paths` in an HTML, JSON or CSV file. Does nothing
 * if the file does not exist. */
bool hide_folders_in_file(const char *file, const struct paths *paths, struct error *error);

#endif
