/* The folder that holds a folder for each host. */
#ifndef SIM_LIVE_LAB_FOLDERS_H
#define SIM_LIVE_LAB_FOLDERS_H

#include "sim/base/base.h"

/* Makes a new folder in `data`; NULL: mounts a ramfs, for which the caller must have a mount
 * namespace of its own. Returns the absolute path, or NULL. */
char *folders_open(const char *data, struct error *error);
/* Removes the folder with all in it, and frees the path. */
void folders_close(char *root);

/* Makes an empty folder, in place of the one that may be there. */
bool folder_renew(const char *path, struct error *error);

#endif
