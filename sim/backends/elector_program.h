/* A user's partition elector: a program that answers each line of JSON with one line.
 * docs/own-elector.md has the calls. */
#ifndef SIM_BACKENDS_ELECTOR_PROGRAM_H
#define SIM_BACKENDS_ELECTOR_PROGRAM_H

#include "raft/electors/elector.h"
#include "sim/base/base.h"
#include "sim/base/last_output.h"

/* Starts the program and reads its greeting. NULL: `error` says what is wrong with it. One process
 * runs the electors of all nodes. */
const struct elector_rules *elector_program_open(const char *file, uint64_t build,
                                                 struct error *error);
/* After one hang, or many failures in a worker, later runs of that process fail without waiting.
 * For a suite, which would take hours otherwise; not for a search, which would take each of them
 * for the same hang. */
void elector_program_skip_after_hang(const struct elector_rules *rules);
/* Filled at a failure, if it is empty. */
struct last_output *elector_program_last_output(const struct elector_rules *rules);
void elector_program_close(const struct elector_rules *rules);

#endif
