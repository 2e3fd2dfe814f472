#include "sim/base/csv.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

static void begin_cell(struct csv *csv)
{
    if (csv->cells++ > 0)
        fputc(',', csv->out);
}

void csv_write_text(struct csv *csv, const char *words)
{
    const char *quote = strpbrk(words, ",\"\r\n") ? "\"" : "";
    bool formula = words[0] && strchr("=+-@\t\r", words[0]);
    begin_cell(csv);
    fprintf(csv->out, "%s%s", quote, formula ? "'" : "");
    for (const char *at = words; *at; at++) {
        if (*at == '"')
            fputc('"', csv->out);
        fputc(*at, csv->out);
    }
    fputs(quote, csv->out);
}

void csv_write_number(struct csv *csv, double number)
{
    begin_cell(csv);
    if (isfinite(number))
        fputs(short_number(number, 6).text, csv->out);
}

/* Writes one cell that holds a whole number. */
void csv_write_count(struct csv *csv, uint64_t count)
{
    begin_cell(csv);
    fprintf(csv->out, "%" PRIu64, count);
}

void csv_end_row(struct csv *csv)
{
    fputs("\r\n", csv->out);
    csv->cells = 0;
}
