/* Collects labelled paragraphs, and prints them to the terminal or converts them to JSON. */
#ifndef SIM_ANALYSIS_EXPLAIN_LINES_H
#define SIM_ANALYSIS_EXPLAIN_LINES_H

#include <cjson/cJSON.h>

#include "sim/show/terminal/page.h"

struct labelled_line {
    char label[16];
    struct text text;
    bool command; /* the text is a shell command, so it is wrapped in a way that a shell accepts */
    cJSON *edits; /* what JSON shows instead of the command (sim/scenario/file_edits.h), or NULL */
    const char *hint; /* a last sentence that only a terminal shows, or NULL */
};

/* A list of labelled paragraphs. A zeroed struct is empty. */
struct lines {
    struct labelled_line *items;
    uint32_t count;
    size_t room;
};

/* Appends a line and returns its text, which is valid until the next call. */
struct text *lines_add(struct lines *lines, const char *label);
/* Gives the last line a sentence that names a flag or command. `hint` is not copied. */
void lines_add_hint(struct lines *lines, const char *hint);
void lines_close(struct lines *lines);
void lines_print(const struct page *page, const struct lines *lines);
/* Moves the lines into a JSON array of {what, text} objects, which the caller owns. */
cJSON *lines_to_json(struct lines *lines);

#endif
