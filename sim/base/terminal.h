/* What the terminal can do that a person reads at. */
#ifndef SIM_BASE_TERMINAL_H
#define SIM_BASE_TERMINAL_H

#include "sim/base/base.h"

enum { COLUMNS_LEAST = 60, COLUMNS_USUAL = 80, COLUMNS_MOST = 200 };

/* How wide pages on stdout are: as the terminal, from 60 to 200 columns; 80 without one. */
size_t terminal_columns(void);
/* Does stdout show colours: a terminal that is not dumb, and no NO_COLOR? */
bool terminal_has_colours(void);
/* Can a line on stderr be written again, as progress is: a terminal that is not dumb? */
bool terminal_rewrites(void);

/* How far a long command is, on stderr. A terminal gets one line that is rewritten four times per
 * second; a log gets a new line every 15 seconds. */
struct progress {
    const char *what; /* "seeds" */
    double since_s, shown_s;
    bool rewrites;
};
struct progress progress_begin(const char *what);
/* Prints the line, if it is time for one. */
void progress_line(struct progress *progress, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Such a line with how many are done, and how long the rest may take. */
void progress_show(struct progress *progress, uint64_t done, uint64_t all);
/* Removes the line from a terminal. */
void progress_end(struct progress *progress);

#endif
