/* A process of a user's program, which answers each line with one line. */
#ifndef SIM_BACKENDS_LINK_H
#define SIM_BACKENDS_LINK_H

#include <string.h>

#include "sim/backends/child.h"
#include "sim/base/text.h"

/* {0} has no process. */
struct program_link {
    struct child child;
    struct lease *lease; /* in memory that forked processes share */
};

/* An answer, without its line break. */
struct answer_line {
    char *bytes;
    size_t size, room;
};

/* A process runs, nobody else talks to it, and it has answered all that it was asked. */
bool link_is_ready(const struct program_link *link);
/* Ends the process that it has, and starts another. */
bool link_start(struct program_link *link, const char *file, struct error *error);
/* Ends the question's line, and sends it. False: `error` says what the program did instead. */
bool link_ask(const struct program_link *link, struct text *question, struct answer_line *answer,
              struct error *error);
/* For an answer that was rejected: if it is a stray print, replaces `error` with a quote of it. */
void link_name_stray_line(const struct answer_line *answer, struct error *error);
/* After a failure: fills `output` from its standard error, unless an earlier failure has. */
void link_keep_output(const struct program_link *link, struct last_output *output);
/* Its answer was wrong, so the next run gets a new process. */
void link_spoil(const struct program_link *link);
void link_end(struct program_link *link);

/* The numbers by which a program knows its nodes. {0} has none. */
struct node_numbers {
    bool *taken;
    size_t count, room;
};

/* Takes the lowest free number. Reusing numbers lets the program drop the state of old nodes. */
size_t node_number_take(struct node_numbers *numbers);

/* ---- questions: printf would take most of the time ---- */

static inline void question_add(struct text *text, const char *words)
{
    text_bytes(text, words, strlen(words));
}

static inline void question_add_number(struct text *text, const char *before, uint64_t value)
{
    char digits[20];
    size_t at = sizeof digits;
    do
        digits[--at] = (char)('0' + value % 10);
    while (value /= 10);
    question_add(text, before);
    text_bytes(text, digits + at, sizeof digits - at);
}

static inline void question_add_bool(struct text *text, const char *before, bool truth)
{
    question_add(text, before);
    question_add(text, truth ? "true" : "false");
}

#endif
