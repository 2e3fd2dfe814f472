/* Files without a name, which vanish when they are closed. */
#ifndef SIM_BASE_TEMPORARY_H
#define SIM_BASE_TEMPORARY_H

#include <stdio.h>

/* A new one in TMPDIR, for writing and reading. NULL, with errno set: it cannot be made. */
FILE *open_temporary(void);

#endif
