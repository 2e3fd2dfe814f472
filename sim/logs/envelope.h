/* The second stage of reading logs: removes envelopes, the text that journals, container runtimes
 * and collectors put around a program's line. docs/incident.md lists the forms. */
#ifndef SIM_LOGS_ENVELOPE_H
#define SIM_LOGS_ENVELOPE_H

#include "sim/logs/entry.h"

/* Strips colour codes and all collectors' wrappers from the entry's line, and stores the origin and
 * time that the wrappers give. `today` supplies missing years. Returns false if the line is JSON
 * but not a log record; it may still contain records. */
bool envelope_strip(struct log_entry *entry, const struct date *today);

/* One part of a long line that a container runtime split. Lines from the other stream (stdout or
 * stderr) may come between the parts. */
struct line_part {
    const char *text, *end;
    bool is_error; /* written to standard error */
    bool is_last;
    bool is_tagged; /* explicitly marked as a part, rather than just lacking a newline */
};
/* Parses the line up to `end` as a container runtime's output, and fills `part`. Returns false if
 * the line is in another format. */
bool envelope_parse_part(const char *line, const char *end, struct line_part *part);

#endif
