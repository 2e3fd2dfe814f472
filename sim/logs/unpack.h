/* The streams within a packed stream. gzip is read by zlib; tar, zip, zstd, xz and bzip2 by
 * libarchive, which is loaded when it is first needed: linking it would slow every start. */
#ifndef SIM_LOGS_UNPACK_H
#define SIM_LOGS_UNPACK_H

#include "sim/logs/stream.h"

/* Does the stream's head show one of these formats? */
bool archive_recognised(const struct log_stream *stream);

/* Passes each regular file of a packed stream to `take`, until that returns false. False: the rest
 * of the stream cannot be read, and `why` says why. */
bool archive_unpack(struct log_stream *packed,
                    bool (*take)(void *context, struct log_stream *inner), void *context,
                    struct error *why);

#endif
