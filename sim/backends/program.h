/* Runs a user's Raft implementation in any language: a program that answers each line of JSON with
 * one line. docs/reference.md describes the calls. */
#ifndef SIM_BACKENDS_PROGRAM_H
#define SIM_BACKENDS_PROGRAM_H

#include "sim/backends/raftsim_node.h"
#include "sim/base/base.h"
#include "sim/base/last_output.h"

/* Starts the program and sends it the "hello" call. Returns NULL and sets `error` on failure. The
 * returned library runs all nodes in one child process, unless the program asks for one process per
 * node. */
const struct raftsim_library *program_open(const char *file, struct error *error);
/* Returns the buffer that receives the end of the program's standard error when the program fails,
 * such as by crashing. Later failures do not overwrite the text until the caller has emptied the
 * buffer. */
struct last_output *program_last_output(const struct raftsim_library *library);
/* Ends the program's process and every process that it started. */
void program_close(const struct raftsim_library *library);

#endif
