/* Writes comma-separated values (RFC 4180), for spreadsheets and data frames. */
#ifndef SIM_BASE_CSV_H
#define SIM_BASE_CSV_H

#include <stdio.h>

#include "sim/base/text.h"

/* To start writing, set `out` and leave the other fields zero. */
struct csv {
    FILE *out;
    size_t cells; /* cells written so far in the current row */
};

/* Writes a cell of untrusted text. Prefixes an apostrophe if a spreadsheet would read the text as a
 * formula. Quotes the cell if it contains a comma, a quote or a line break. */
void csv_write_text(struct csv *csv, const char *words);
/* Writes a number with at most six decimal places, as in JSON. NaN and infinity give an empty
 * cell. */
void csv_write_number(struct csv *csv, double number);
void csv_write_count(struct csv *csv, uint64_t count);
/* Ends the row with CR LF. */
void csv_end_row(struct csv *csv);

#endif
