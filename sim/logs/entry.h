/* An entry is one line that a program logged, with the origin and time that tools such as journald
 * or Docker added to it. */
#ifndef SIM_LOGS_ENTRY_H
#define SIM_LOGS_ENTRY_H

#include "sim/logs/fate.h"
#include "sim/logs/stamp.h"

enum { LINE_SIZE = 16384 /* the rest of a line is ignored */, ORIGIN_SIZE = 128 };

/* Where a line came from, according to a log collector such as journald or Docker. A field is "" if
 * unknown. */
struct log_origin {
    char label[ORIGIN_SIZE]; /* the pod, host or service */
    char unit[ORIGIN_SIZE];  /* the container or program there */
};

struct log_entry {
    struct log_origin origin;
    struct stamp received; /* the collector's time; grain_ns is 0 if there is none */
    /* The UTC offset to assume for timestamps that have no zone. It is inferred from the first
     * lines of the file, and is 0 if unknown. */
    int64_t east_ns;
    uint64_t number;          /* the line number at which it begins in the file */
    bool is_long, is_damaged; /* is_long: too long for `line`; is_damaged: cut off or has zeros */
    char line[LINE_SIZE];
};

#endif
