/* A written page is meant to be shared, so it must not reveal where the user keeps their files. */
#ifndef SIM_SHOW_FOLDER_PRIVATE_H
#define SIM_SHOW_FOLDER_PRIVATE_H

#include "sim/base/base.h"
#include "sim/base/paths.h"

/* Rewrites an HTML file so that each absolute path of `paths` stands there without its folder. Does
 * nothing if the file does not exist. */
bool hide_folders_in_page(const char *page, const struct paths *paths, struct error *error);

#endif
