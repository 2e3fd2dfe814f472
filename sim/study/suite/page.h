/* Prints a suite's results for the terminal, and as Markdown for CI. */
#ifndef SIM_STUDY_SUITE_PAGE_H
#define SIM_STUDY_SUITE_PAGE_H

#include <stdio.h>

#include "sim/study/suite/overview.h"

/* Prints the suite's verdict. With several cases, the command that replays the deciding one
 * follows. */
void suite_page_verdict(const struct overview *overview, FILE *out);
/* The page ends with the time taken, the files written and "N passed, N failed". */
struct suite_end {
    double elapsed_s;
    uint32_t workers;
    bool verbose;
    int signal;           /* that ended it early, or 0 */
    const char *files[3]; /* that were written; or NULL */
};
/* Prints a library's failures by cause, then the other cases that need a look, or all if `verbose`.
 * A single cause is followed by a shrunk scenario. */
void suite_page_cases(const struct overview *overview, const struct suite_end *end, FILE *out);
void suite_page_end(const struct suite *suite, const struct suite_end *end, FILE *out);
/* The table of results, then the details of failures, folded. */
void suite_markdown(const struct overview *overview, const struct suite_end *end, FILE *out);

#endif
