/* Collects labelled paragraphs, and prints them to the terminal or converts them to JSON. */
#ifndef SIM_EXPLAIN_LINES_H
#define SIM_EXPLAIN_LINES_H

#include <cjson/cJSON.h>

#include "sim/show/terminal/page.h"

/* A list of labelled paragraphs, which belongs to the string scope. A zeroed struct is empty. */
struct lines {
    struct labelled_line *items;
    uint32_t count;
};

struct labelled_line {
    const char *label;
    const char *text;
    uint64_t at_ns; /* of a row of a timeline; otherwise NS_MAX */
    bool heading;   /* the text is the title of the lines below it */
    bool command; /* the text is a shell command, so it is wrapped in a way that a shell accepts */
    struct strs sets;      /* the command's overrides, which JSON shows as edits of the file */
    const char *hint;      /* a last sentence that only a terminal shows, or NULL */
    struct lines left_out; /* the rows that a gap in a timeline stands for */
};

/* Appends a line, which is valid until the next call. `text` is not copied. */
struct labelled_line *lines_add(struct lines *lines, const char *label, const char *text);
/* Gives the last line a sentence that names a flag or command. `hint` is not copied. */
void lines_add_hint(struct lines *lines, const char *hint);
void lines_print(const struct page *page, struct lines lines);
/* Returns a JSON array of {what, text} objects, which the caller owns. A row of a timeline
 * also has "at_ms", and a gap has "rows". */
cJSON *lines_to_json(struct lines lines);

#endif
