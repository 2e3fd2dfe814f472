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
 * worker. A test suite needs this, or it could take hours. A search must not use it: it would
 * mistake each skipped run for the same hang. */
void elector_program_skip_after_hang(const struct elector_rules *rules);
/* Returns the buffer that receives the program's standard error at a failure, if it is empty
 * then. */
struct last_output *elector_program_last_output(const struct elector_rules *rules);
void elector_program_close(const struct elector_rules *rules);

#endif
