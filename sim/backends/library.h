/* The Raft libraries and programs that the command line names (--backend). Scenarios can only refer
 * to them, so reading somebody's scenario never runs code. */
#ifndef SIM_BACKENDS_LIBRARY_H
#define SIM_BACKENDS_LIBRARY_H

#include "raft/electors/elector.h"
#include "raft/raft.h"
#include "sim/base/base.h"
#include "sim/base/last_output.h"

/* Loads the file, which runs code of it: only for files that the command line names. It stays
 * loaded, and scenarios call it by that name. False: `error` says what is wrong with it. */
bool library_load(const char *name, const char *file, struct error *error);
/* The backend that was loaded under that name, or NULL. */
const struct raft_backend *library_find(const char *name);
/* A copy of that name which lasts until the process exits, or NULL. */
const char *library_name(const char *name);
/* Does the file share raftsim's process? Programs do not. Then runs are rehearsed (guard.h). */
bool library_shares_process(const struct raft_backend *backend);

/* The same for the program of a partition elector (--elector). */
bool library_load_elector(const char *file, struct error *error);
const struct elector_rules *library_find_elector(const char *file);

/* Moves the standard error of the program that has just failed into `output`. Leaves `output`
 * unchanged if no program has failed since the last call. */
void library_take_last_output(struct last_output *output);

#endif
