/* Finds the level at which a line was logged, in whatever form its logger writes it. */
#ifndef SIM_LOGS_LEVEL_H
#define SIM_LOGS_LEVEL_H

#include "sim/base/base.h"

/* A vector of 16 bytes, for scanning large files. A comparison yields -1 in each matching byte. */
typedef int8_t bytes16 __attribute__((vector_size(16)));

enum log_level { LEVEL_NONE, LEVEL_INFO, LEVEL_WARNING, LEVEL_ERROR, LEVEL_FATAL };

struct level_mark {
    enum log_level level;
    size_t at, end; /* where the level is in the line; empty if the message only implies it */
};

/* Finds the first log level, such as "WARN", in the line. The line may still have a collector's
 * prefix. It must have a zero byte at or after `size`. */
struct level_mark level_find_in_line(const char *line, size_t size);

const char *level_name(enum log_level level);

#endif
