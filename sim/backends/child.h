/* Runs a user's program as a child process, with pipes to its standard input and output. A small
 * supervisor process kills the program and its children when raftsim exits. */
#ifndef SIM_BACKENDS_CHILD_H
#define SIM_BACKENDS_CHILD_H

#include <stdbool.h>
#include <sys/types.h>

#include "sim/base/last_output.h"

/* A child process. {0} means that no process is running. */
struct child {
    pid_t owner;        /* the process that started the child */
    pid_t supervisor;   /* the process that kills the child and its descendants */
    int control_socket; /* socket to the supervisor; closing it ends the child */
    int to, from;       /* pipes to the child's standard input and from its standard output */
};

/* Starts the program. A supervisor process ends the program when this process exits or is killed.
 * Returns false and sets errno on failure. */
bool child_start(struct child *child, const char *file);
/* Closes the child's input, and kills the child unless it exits within a second. In a fork of the
 * process that started the child, this only closes the inherited descriptors. */
void child_close_and_wait(struct child *child);
/* Closes the child's input, so that a child that reads until the end of its input exits. */
void child_close_input(struct child *child);
/* Copies the end of the child's standard error into `output`. If `exits` is set, first waits up to
 * a second for the child to finish printing and exit. */
void child_last_output(const struct child *child, bool exits, struct last_output *output);
/* Kills the child immediately, to simulate a crash. */
void child_kill(struct child *child);

#endif
