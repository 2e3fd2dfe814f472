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

/* Adds the scenarios of files and folders. A scenario that is refused becomes a case as well; one
 * in a folder is skipped if it needs what the Raft library does not support. "swarm" is a name too,
 * and the folder of suite_folder_for_user_code includes it. Without operands, adds scenarios/, or
 * the shipped scenarios for the user's code. Scenarios that are not selected by their own name or
 * their file's are skipped. `accepted` has the arguments of --accept. */
bool suite_open(struct suite *suite, struct strs operands, const struct selection *selection,
                struct strs accepted, struct error *error);

/* Is called about ten times per second. Returns false to stop the suite. */
typedef bool suite_tick(void *context, const struct suite *suite);
/* Runs everything. Cases that were not over when it was interrupted are SUITE_NOT_RUN. */
void suite_run(struct suite *suite, suite_tick *tick, void *context);
void suite_close(struct suite *suite);

#endif
