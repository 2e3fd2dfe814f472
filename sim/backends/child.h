/* Runs a user's program as a child process, with pipes to its standard input and output. A keeper
 * process makes sure that no process is left behind. */
#ifndef SIM_BACKENDS_CHILD_H
#define SIM_BACKENDS_CHILD_H

#include <stdbool.h>
#include <sys/types.h>

#include "sim/base/last_output.h"

/* A child process. {0} means that no process is running. */
struct child {
    pid_t owner;  /* the process that started it */
    pid_t keeper; /* outlives the owner, and ends the child with all that it started */
    int life;     /* a socket to the keeper; closing its last copy ends the child */
    int to, from;
};

/* Starts the program. The keeper ends it when this process exits or is killed. Returns false and
 * sets errno on failure. */
bool child_start(struct child *child, const char *file);
/* Closes the child's input, and kills the child unless it exits within a second. In a forked
 * process, this only closes the descriptors of the parent's child. */
void child_end(struct child *child);
/* Copies the end of the child's standard error into `output`. If `exits` is set, first waits up to
 * a second for the child to finish printing and exit. */
void child_last_output(const struct child *child, bool exits, struct last_output *output);
/* Kills the child immediately, to simulate a crash. */
void child_kill(struct child *child);

#endif
