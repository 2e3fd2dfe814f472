/* Detects what the user's terminal supports, and shows the progress of long commands. */
#ifndef SIM_BASE_TERMINAL_H
#define SIM_BASE_TERMINAL_H

#include "sim/base/base.h"

enum { COLUMNS_LEAST = 60, COLUMNS_USUAL = 80, COLUMNS_MOST = 200 };

/* Returns the width for output on stdout: the terminal's, clamped to 60..200, or 80 without one. */
size_t terminal_columns(void);
/* Returns true if stdout is a terminal, TERM is not "dumb", and NO_COLOR is unset or empty. */
bool terminal_has_colours(void);
/* Returns true if stderr is a terminal on which a progress line can be overwritten. */
bool terminal_can_rewrite_line(void);

/* Shows the progress of a long command on stderr. A terminal gets one line that is rewritten four
 * times per second; a log gets a new line every 15 seconds. */
struct progress {
    const char *what; /* what is counted, such as "seeds" */
    double since_s, shown_s;
    bool rewrites;
};
struct progress progress_begin(const char *what);
/* Prints a progress line to stderr, unless the previous one was printed too recently. */
void progress_line(struct progress *progress, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Prints how many of `all` units are done and the estimated time left, unless a progress line was
 * printed too recently. */
void progress_show(struct progress *progress, uint64_t done, uint64_t all);
/* Returns true in the first second, in which a run shows no progress. */
bool progress_has_just_begun(const struct progress *progress);
/* Erases the progress line from a terminal. */
void progress_end(struct progress *progress);

#endif
