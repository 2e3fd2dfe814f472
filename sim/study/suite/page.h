/* Prints a suite's results for the terminal. */
#ifndef SIM_STUDY_SUITE_PAGE_H
#define SIM_STUDY_SUITE_PAGE_H

#include <stdio.h>

#include "sim/study/suite/overview.h"

/* The page ends with the time taken, the files written and "N passed, N failed". */
struct suite_end {
    double elapsed_s;
    uint32_t workers;
    bool verbose, colour;
    bool as_table;        /* the table of results stands for the cases */
    int signal;           /* that ended it early, or 0 */
    const char *files[3]; /* that were written; or NULL */
};
/* Prints the verdict, a library's failures by cause, and the other cases that need a look, or all
 * if `verbose`. A single cause is followed by a shrunk scenario. */
void suite_print(const struct overview *overview, const struct suite_end *end, FILE *out);

#endif
