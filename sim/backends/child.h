/* A program that is asked and answers through pipes, and that leaves no process behind. */
#ifndef SIM_BACKENDS_CHILD_H
#define SIM_BACKENDS_CHILD_H

#include <stdbool.h>
#include <sys/types.h>

#include "sim/base/last_output.h"

/* {0} is one that does not run. */
struct child {
    pid_t owner;  /* the process that started it */
    pid_t keeper; /* outlives the owner, and ends the child with all that it started */
    int life;     /* a socket to the keeper, which ends the child once nobody has it open */
    int to, from;
};

/* Runs the file; the keeper ends it when this process ends, however that happens. False: errno. */
bool child_start(struct child *child, const char *file);
/* Ends it: it has a second to do so itself when its input ends. After a fork, the parent's child is
 * only let go. */
void child_end(struct child *child);
/* The end of its standard error. If it `exits`, it first has a second to finish printing. */
void child_last_output(const struct child *child, bool exits, struct last_output *output);
/* Kills it at once, as a crash would. */
void child_kill(struct child *child);

#endif
