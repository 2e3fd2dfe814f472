/* Rows of comma-separated values (RFC 4180), for spreadsheets and data frames. */
#ifndef SIM_BASE_CSV_H
#define SIM_BASE_CSV_H

#include <stdio.h>

#include "sim/base/text.h"

/* Set `out`; the rest begins as zero. */
struct csv {
    FILE *out;
    size_t cells; /* of the open row */
};

/* Text that anybody may have written. It gets a leading apostrophe if a spreadsheet would take it
 * for a formula, and quotes if it has a comma, a quote or a line break. */
void csv_text(struct csv *csv, const char *words);
/* Plain decimals, at most six after the point, as in JSON. NaN and infinity are an empty cell. */
void csv_number(struct csv *csv, double number);
void csv_count(struct csv *csv, uint64_t count);
/* Ends the row with CR LF. */
void csv_end_row(struct csv *csv);

#endif
