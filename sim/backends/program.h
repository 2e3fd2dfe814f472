/* A Raft in any language: a program that answers each line of JSON with one line.
 * docs/own-raft.md has the calls. */
#ifndef SIM_BACKENDS_PROGRAM_H
#define SIM_BACKENDS_PROGRAM_H

#include "sim/backends/raftsim_node.h"
#include "sim/base/base.h"
#include "sim/base/last_output.h"

/* Starts the program and reads its greeting. NULL: `error` says what is wrong with it. The library
 * runs all nodes of a process in one child, which it starts again after a fork. */
const struct raftsim_library *program_open(const char *file, struct error *error);
/* Filled at a failure, if it is empty. */
struct last_output *program_last_output(const struct raftsim_library *library);
/* Ends the child, and all that it started. */
void program_close(const struct raftsim_library *library);

#endif
