/* Holds the state for reading a file of measured durations, and parses its lines, cells and
 * numbers. sample_table.h and sample_ping.h build on it to read the formats. */
#ifndef SIM_SCENARIO_SAMPLE_FILE_H
#define SIM_SCENARIO_SAMPLE_FILE_H

#include "sim/base/text.h"

enum { SAMPLES_MAX = 1000000 };

/* Says what a scenario key, a column or a tool measures. */
enum sample_subject { SAMPLES_OF_ANYTHING, SAMPLES_OF_NETWORK, SAMPLES_OF_DISK };

/* Refers to `size` bytes at `at`, within `line`. */
struct sample_cell {
    const char *line, *at;
    size_t size;
};

struct sample_file {
    const char *name, *text, *end; /* each line of the text ends with '\0' */
    struct error error;
    struct {             /* what the scenario asks for */
        const char *key; /* the distribution's key, such as "rtt" or "fsync" */
        enum sample_subject subject;
        const char *column; /* the column's name, or NULL */
        uint32_t position;  /* the column's number from 1, or 0 if not given */
        uint64_t unit_ns;   /* 0 if no unit was given */
    } wanted;

    char separator;         /* between cells; ' ' means any blanks, and '\0' one cell per line */
    size_t column, columns; /* index of the sample column, and number of columns, in a table */
    uint64_t unit_ns;       /* unit of bare numbers, or 0 if each sample needs its own unit */
    bool has_point, has_comma;
    struct sample_cell doubtful; /* the first number whose comma may separate thousands */

    uint64_t *samples; /* ns, in the file's order; the caller frees them */
    size_t count, room;
    char column_name[200]; /* the quoted name or the number, or "" if the file is not a table */
    enum sample_subject subject;
    bool round_trips, is_cut, is_summary;
    uint64_t empty, lost, duplicates; /* cells and packets that gave no sample */
    uint64_t bounds;                  /* samples such as "time<1ms", which is read as 1 ms */
    uint64_t warmups, reads;          /* samples that are ioping's warm-up or read requests */
};

const char *sample_next_line(const char *line);
/* Returns true for a blank line or a comment. In a table, a spreadsheet's "#N/A" is not a
 * comment. */
bool sample_is_blank_or_comment(const char *line, bool in_table);
/* Returns the next cell without its quotes and blanks, and advances `*rest`. After the last cell,
 * `*rest` is NULL. */
struct sample_cell sample_next_cell(const char *line, const char **rest, char separator);
/* Returns the length in ns of a time unit such as "ms", ignoring case. Returns 0 unless the word is
 * a time unit between nanoseconds and seconds. */
uint64_t sample_unit(const char *word, size_t size);
/* Returns true if the cell is empty, or a placeholder such as NaN. */
bool sample_is_missing(struct sample_cell cell);
/* Parses a cell as a plain number, or as a duration, which is converted to ms. The result is
 * approximate, and is used only to classify columns. */
bool sample_parse_number(struct sample_cell cell, double *number, bool *has_unit);
bool sample_add(struct sample_file *file, struct sample_cell cell);
/* Sets the error to "NAME:LINE:COLUMN: sentence". Returns false. */
bool sample_refuse(struct sample_file *file, struct sample_cell cell, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#endif
