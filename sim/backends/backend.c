#include "sim/backends/backend.h"

#include <string.h>

#include "sim/backends/library.h"
#include "sim/base/base.h"

#define ROW(name) &name,
static const struct raft_backend *const backends[] = {
#include "sim/backends/backends.def"
};
#undef ROW

size_t backend_count(void)
{
    return countof(backends);
}

const struct raft_backend *backend_at(size_t index)
{
    must(index < countof(backends));
    return backends[index];
}

bool backend_is_file(const char *name)
{
    return strchr(name, '/') != NULL;
}

const struct raft_backend *backend_find(const char *name)
{
    for (size_t i = 0; i < countof(backends); i++)
        if (strcmp(backends[i]->name, name) == 0)
            return backends[i];
    return library_find(name);
}
