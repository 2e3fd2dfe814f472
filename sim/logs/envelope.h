/* The second stage of reading logs: what journals, container runtimes and collectors put around a
 * program's line. docs/logs.md lists the forms. */
#ifndef SIM_LOGS_ENVELOPE_H
#define SIM_LOGS_ENVELOPE_H

#include "sim/logs/entry.h"

/* Takes colours and all envelopes off the entry's line, and keeps their origin and time. `today`
 * dates the times that have no year. False: the line is JSON, but no record; it may hold some. */
bool envelope_open(struct log_entry *entry, const struct date *today);

/* A container runtime may write a line in parts, and lines of its other stream between them. */
struct line_part {
    const char *text, *end;
    bool is_error; /* of standard error */
    bool is_last;
    bool is_tagged; /* as a part; else it only lacks a newline, which other tools strip too */
};
/* False: the line up to `end` is not in the envelope of a runtime. */
bool envelope_part(const char *line, const char *end, struct line_part *part);

#endif
