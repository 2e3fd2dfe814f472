/* Creates and removes the root folder of a live run, which contains one folder per host. */
#ifndef SIM_LIVE_LAB_FOLDERS_H
#define SIM_LIVE_LAB_FOLDERS_H

#include "sim/base/base.h"

/* Creates a new folder in `data`. If `data` is NULL, mounts a ramfs instead; the caller must then
 * have its own mount namespace. Returns the absolute path, or NULL on failure. */
char *folders_create_root(const char *data, struct error *error);
/* Removes the folder with its contents, and frees the path. */
void folders_remove_root(char *root);

/* Creates an empty folder, replacing any existing one. */
bool folder_recreate(const char *path, struct error *error);

#endif
