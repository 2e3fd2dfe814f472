/* Creates unnamed temporary files, which are deleted when they are closed. */
#ifndef SIM_BASE_TEMPORARY_H
#define SIM_BASE_TEMPORARY_H

#include <stdio.h>

/* Opens a new file in TMPDIR for writing and reading. Returns NULL and sets errno on failure. */
FILE *open_temporary(void);

#endif
