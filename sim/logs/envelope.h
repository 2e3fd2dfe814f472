/* The second stage of reading logs: what journals, container runtimes and collectors put around a
 * program's line. docs/log-formats.md lists the forms. */
#ifndef SIM_LOGS_ENVELOPE_H
#define SIM_LOGS_ENVELOPE_H

#include "sim/logs/entry.h"

/* Takes colours and all envelopes off the entry's line, and keeps their origin and time. `today`
 * dates the times that have no year. False: the line is JSON, but no record; it may hold some. */
bool envelope_open(struct log_entry *entry, const struct date *today);

/* A container runtime may write a line in parts. If `line` is such a part and the `size` bytes at
 * `next` are the following one, appends that and returns true. */
bool envelope_join(char line[LINE_SIZE], const char *next, size_t size);

#endif
