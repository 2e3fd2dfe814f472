/* Labelled paragraphs, for the terminal and for JSON. */
#ifndef SIM_ANALYSIS_EXPLAIN_LINES_H
#define SIM_ANALYSIS_EXPLAIN_LINES_H

#include <cjson/cJSON.h>

#include "sim/show/terminal/page.h"

struct labelled_line {
    char label[16];
    struct text text;
    bool command; /* the text is a command, which is broken as a shell allows */
};

/* {0} is empty. */
struct lines {
    struct labelled_line *items;
    uint32_t count;
    size_t room;
};

/* A new line; the text is good until the next call. */
struct text *lines_add(struct lines *lines, const char *label);
void lines_close(struct lines *lines);
void lines_print(const struct page *page, const struct lines *lines);
/* [{what, text}, ..]; the caller owns it. Empties the lines. */
cJSON *tree_of_lines(struct lines *lines);

#endif
