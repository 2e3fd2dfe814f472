#include "raft/must.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

/* Whoever registers with at_quick_exit says that memory ran out: main, or a worker to its parent.
 */
void must_failed(const char *fact, const char *file, int line)
{
    if (errno == ENOMEM)
        quick_exit(MUST_STATUS);
    fprintf(stderr, "raftsim: a fault of its own: %s:%d: must hold: %s\n", file, line, fact);
    _Exit(MUST_STATUS);
}
