/* Runs a user's partition elector: a program that answers each line of JSON with one line.
 * docs/own-elector.md describes the calls. */
#ifndef SIM_BACKENDS_ELECTOR_PROGRAM_H
#define SIM_BACKENDS_ELECTOR_PROGRAM_H

#include "raft/electors/elector.h"
#include "sim/base/base.h"
#include "sim/base/last_output.h"

/* Starts the program, sends it the "hello" call, and returns rules that forward each step to it.
 * `build` is the hash of the file. Returns NULL and sets `error` on failure. One process runs the
 * electors of all nodes. */
const struct elector_rules *elector_program_open(const char *file, uint64_t build,
                                                 struct error *error);
/* Tells raftsim to give up on a broken elector program, so that a test suite does not take hours.
 * Once the program has hung, each later run fails without calling it. A worker process (one of
 * those that run tests in parallel) also gives up after many restarts of the program. Do not call
 * this function in a search for failing runs: each skipped run would look like the same hang. */
void elector_program_skip_after_hang(const struct elector_rules *rules);
/* Returns the buffer that receives the end of the program's standard error when the program fails,
 * such as by crashing. Later failures do not overwrite the text until the caller has emptied the
 * buffer. */
struct last_output *elector_program_last_output(const struct elector_rules *rules);
void elector_program_close(const struct elector_rules *rules);

#endif
