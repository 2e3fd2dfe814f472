/* The first stage of reading logs: from a path to the plain files that it holds, through folders,
 * archives and compression. Nothing is written to disk. */
#ifndef SIM_LOGS_CONTAINER_H
#define SIM_LOGS_CONTAINER_H

#include "sim/logs/stream.h"

/* For one path. An archive may unpack to CONTAINER_FREE bytes and CONTAINER_RATIO times its size.
 */
enum {
    CONTAINER_DEPTH = 6, /* layers of packing: a .tar.gz has two */
    CONTAINER_FILES = 10000,
    CONTAINER_FREE = 256 << 20,
    CONTAINER_RATIO = 500,
};

struct container_visitor {
    void (*file)(void *context, struct log_stream *stream);
    void (*skip)(void *context, const char *name, const char *why);
    void *context;
};

/* Visits the files in the order of their archive, or of their names in a folder. "-" is standard
 * input. False: the path cannot be opened or is past a limit. */
bool container_walk(const char *path, const struct container_visitor *visitor, struct error *error);
/* The same for bytes that are already open. */
bool container_open(struct log_stream *stream, const struct container_visitor *visitor,
                    struct error *error);

#endif
