/* The second stage of reading logs: removes envelopes, the text that journals, container runtimes
 * and collectors put around a program's line. docs/logs.md lists the forms. */
#ifndef SIM_LOGS_ENVELOPE_H
#define SIM_LOGS_ENVELOPE_H

#include "sim/logs/entry.h"

/* Strips colours and all envelopes from the entry's line, and stores their origin and time. `today`
 * supplies missing years. Returns false if the line is JSON but is not itself a record; it may
 * still contain records. */
bool envelope_strip(struct log_entry *entry, const struct date *today);

/* A container runtime may write a line in parts, and lines of its other stream between them. */
struct line_part {
    const char *text, *end;
    bool is_error; /* written to standard error */
    bool is_last;
    bool is_tagged; /* explicitly marked as a part, rather than just lacking a newline */
};
/* Fills `part` from the line up to `end`. Returns false if the line is not in a container runtime's
 * envelope. */
bool envelope_part(const char *line, const char *end, struct line_part *part);

#endif
