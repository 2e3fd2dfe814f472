/* Keeps the last lines that a user's program wrote to standard error before it failed. */
#ifndef SIM_BASE_LAST_OUTPUT_H
#define SIM_BASE_LAST_OUTPUT_H

#include <stdbool.h>

/* Holds the escaped lines, each ending in a newline. The text is empty if there are none. */
struct last_output {
    char text[2048];
    bool has_exited; /* the program ended, rather than hanging or answering wrongly */
};

/* Keeps the last lines of `raw` that are not blank, escaped for display. Long lines are cut. */
void last_output_set(struct last_output *output, const char *raw);

#endif
