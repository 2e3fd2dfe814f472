/* Raft implementations that can be simulated: those of the table, and libraries (sim/backends/). */
#ifndef SIM_BACKENDS_BACKEND_H
#define SIM_BACKENDS_BACKEND_H

#include <stddef.h>

#include "raft/raft.h"

#define ROW(name) extern const struct raft_backend name;
#include "sim/backends/backends.def"
#undef ROW

size_t backend_count(void);
const struct raft_backend *backend_at(size_t index);
/* Is it the path of a file, not a name of the table? */
bool backend_is_file(const char *name);
/* The backend of that name, which may be one that library_load has loaded; NULL: there is none.
 * Nothing is loaded here, so reading a scenario runs no foreign code. */
const struct raft_backend *backend_find(const char *name);

#endif
