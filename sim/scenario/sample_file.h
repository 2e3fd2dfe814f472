/* Parses a file of measured durations: one per line, a table with a header, or ping's output. */
#ifndef SIM_SCENARIO_SAMPLE_FILE_H
#define SIM_SCENARIO_SAMPLE_FILE_H

#include "sim/base/text.h"

enum { SAMPLES_MAX = 1000000 };

struct sample_file {
    uint64_t *samples; /* ns, in the file's order; the caller frees them */
    size_t count, room;
    bool is_ping;
    uint64_t empty, lost, duplicates; /* cells and packets that gave no sample */
    uint64_t bounds;                  /* samples such as "time<1ms", read as the bound */
};

/* `text` has '\n' as its line ending, and is overwritten. False: `error` says
 * "NAME:LINE:COLUMN: what is wrong". */
bool sample_file_parse(const char *name, char *text, struct sample_file *file, struct error *error);

#endif
