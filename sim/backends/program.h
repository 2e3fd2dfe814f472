/* Runs a user's Raft implementation in any language: a program that answers each line of JSON with
 * one line. docs/own-raft.md describes the calls. */
#ifndef SIM_BACKENDS_PROGRAM_H
#define SIM_BACKENDS_PROGRAM_H

#include "sim/backends/raftsim_node.h"
#include "sim/base/base.h"
#include "sim/base/last_output.h"

/* Starts the program and reads its greeting. Returns NULL and sets `error` on failure. The returned
 * library runs all nodes in one child process, which it starts again after a fork. */
const struct raftsim_library *program_open(const char *file, struct error *error);
/* Returns the buffer for the program's standard error. A failure fills the buffer only if it is
 * empty. */
struct last_output *program_last_output(const struct raftsim_library *library);
/* Ends the program's process and every process that it started. */
void program_close(const struct raftsim_library *library);

#endif
