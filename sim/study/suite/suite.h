/* Many scenarios, each with all that is expected of it: `expect` by its own seed and by every seed
 * of its sweep, `sweep.expect` by all of them together, the run that was accepted, and the baseline
 * beside it.
 *
 * Every run is a job of its own, so that one large sweep keeps all workers busy, and a worker that
 * dies names the seed at which it did. */
#ifndef SIM_STUDY_SUITE_SUITE_H
#define SIM_STUDY_SUITE_SUITE_H

#include "sim/base/selection.h"
#include "sim/study/suite/cases.h"

struct suite_plan {
    uint32_t workers; /* 0: one for each processor */
    void *context;
    /* Called some ten times a second. Returns false to stop the suite. */
    bool (*tick)(void *context, const struct suite *suite);
};

/* Adds the scenarios of a file or a folder. A scenario that is refused becomes a case as well;
 * one of a folder is skipped if it needs what the Raft library does not support. "swarm" is a
 * name too, and the folder of suite_folder_for_user_code includes it. False: as
 * suite_files_open. */
bool suite_add(struct suite *suite, const char *path, struct error *error);
/* The same without an operand: scenarios/, or the shipped scenarios for the user's code. */
bool suite_add_default(struct suite *suite, struct error *error);
/* Skips the added scenarios that are not selected by their own name or their file's. Fails if a
 * pattern matches none. */
bool suite_select(struct suite *suite, const struct selection *selection, struct error *error);
/* Adds the file to each name that several scenarios share. suite_run does this too. */
void suite_qualify_names(struct suite *suite);
/* Runs everything. Cases that were not over when it was interrupted are SUITE_NOT_RUN. */
void suite_run(struct suite *suite, const struct suite_plan *plan);
void suite_close(struct suite *suite);

#endif
