/* Locks an output folder, and provides a hidden staging folder inside it for unfinished files. */
#ifndef SIM_SHOW_FOLDER_STAGE_H
#define SIM_SHOW_FOLDER_STAGE_H

#include "sim/base/text.h"

/* A locked folder with its staging area. {0} means that it is closed. */
struct staging {
    struct text root; /* FOLDER/.raftsim-stage, which holds the lock file and `path` */
    struct text path; /* this process's folder for new files */
    int lock;
};

/* Creates the folder, waits for its lock, and makes a staging folder in it for unfinished files. If
 * it gets the lock, also removes what a killed raftsim left unfinished. */
bool staging_open(struct staging *stage, const char *folder, struct error *error);
/* Removes the staging folder with its files, and unlocks the output folder. */
void staging_close(struct staging *stage);

#endif
