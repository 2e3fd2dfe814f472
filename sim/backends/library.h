/* Loads the Raft libraries and programs given on the command line (--backend). A scenario can only
 * refer to them by name, so reading somebody's scenario never runs code. */
#ifndef SIM_BACKENDS_LIBRARY_H
#define SIM_BACKENDS_LIBRARY_H

#include "raft/electors/elector.h"
#include "raft/raft.h"
#include "sim/base/base.h"
#include "sim/base/last_output.h"

/* Loads the file for the rest of the process, under the name that scenarios use for it. Loading
 * runs its code, so pass only files from the command line. Returns false and sets `error` on
 * failure. */
bool library_load(const char *name, const char *file, struct error *error);
/* Returns the backend that was loaded under that name, or NULL. */
const struct raft_backend *library_find(const char *name);
/* Returns a copy of the name that lasts until exit, or NULL if no such backend is loaded. */
const char *library_name(const char *name);
/* Returns true if user code may run inside raftsim's own process: this backend is user-supplied,
 * and at least one loaded backend, not necessarily this one, is a shared library. Such code could
 * kill raftsim, so each run must then be tried in a forked child first (guard.h). */
bool library_shares_process(const struct raft_backend *backend);
/* Unloads the shared libraries, so that their destructors run and write coverage data. Call it only
 * in a worker that is about to exit. */
void library_unload_all(void);

/* Loads the program of a partition elector (--elector), as library_load does for a backend. */
bool library_load_elector(const char *file, struct error *error);
const struct elector_rules *library_find_elector(const char *file);

/* Moves the standard error of the program that has just failed into `output`. Leaves `output`
 * unchanged if no program has failed since the last call. */
void library_take_last_output(struct last_output *output);

#endif
