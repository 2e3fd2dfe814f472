/* Runs a user's partition elector: a program that answers each line of JSON with one line.
 * docs/own-elector.md describes the calls. */
#ifndef SIM_BACKENDS_ELECTOR_PROGRAM_H
#define SIM_BACKENDS_ELECTOR_PROGRAM_H

#include "raft/electors/elector.h"
#include "sim/base/base.h"
#include "sim/base/last_output.h"

/* Starts the program and reads its greeting. Returns NULL and sets `error` on failure. One process
 * runs the electors of all nodes. */
const struct elector_rules *elector_program_open(const char *file, uint64_t build,
                                                 struct error *error);
/* Makes later runs fail immediately once the program has hung, or has failed many times in a
 * worker. Otherwise a test suite could take hours. Do not call this function in a search for
 * failing runs: each skipped run would look like the same hang. */
void elector_program_skip_after_hang(const struct elector_rules *rules);
/* Returns the buffer for the program's standard error. A failure fills the buffer only if it is
 * empty. */
struct last_output *elector_program_last_output(const struct elector_rules *rules);
void elector_program_close(const struct elector_rules *rules);

#endif
