/* Runs a user's program as a child process, with pipes to its standard input and output. A small
 * supervisor process, the keeper, kills the program and its children when raftsim exits. */
#ifndef SIM_BACKENDS_CHILD_H
#define SIM_BACKENDS_CHILD_H

#include <stdbool.h>
#include <sys/types.h>

#include "sim/base/last_output.h"

/* A child process. {0} means that no process is running. */
struct child {
    pid_t owner;  /* the process that started the child */
    pid_t keeper; /* supervisor that kills the child and its descendants */
    int life;     /* socket to the keeper; closing it kills the child */
    int to, from;
};

/* Starts the program. The keeper ends it when this process exits or is killed. Returns false and
 * sets errno on failure. */
bool child_start(struct child *child, const char *file);
/* Closes the child's input, and kills the child unless it exits within a second. In a fork of the
 * process that started the child, this only closes the inherited descriptors. */
void child_end(struct child *child);
/* Copies the end of the child's standard error into `output`. If `exits` is set, first waits up to
 * a second for the child to finish printing and exit. */
void child_last_output(const struct child *child, bool exits, struct last_output *output);
/* Kills the child immediately, to simulate a crash. */
void child_kill(struct child *child);

#endif
