/* Talks to a user's program over pipes: raftsim writes one line, the question, and reads one line,
 * the answer. */
#ifndef SIM_BACKENDS_LINK_H
#define SIM_BACKENDS_LINK_H

#include <string.h>

#include "sim/backends/child.h"
#include "sim/base/text.h"

/* A connection to a program's process. {0} means that there is no process. */
struct program_link {
    struct child child;
    struct lease *lease; /* which process uses the program; in shared memory */
};

/* An answer, without its line break. */
struct answer_line {
    char *bytes;
    size_t size, room;
};

/* Returns true if the program is running, has answered every request, and is not in use by another
 * worker. In that case, also claims the program for the calling process. */
bool link_is_ready(const struct program_link *link);
/* Ends the link's current process, if any, and starts a new one. */
bool link_start(struct program_link *link, const char *file, struct error *error);
/* Appends a newline to the request in `question`, sends the request and reads the answer. Returns
 * false and sets `error` if the program does not answer with exactly one line. */
bool link_ask(const struct program_link *link, struct text *question, struct answer_line *answer,
              struct error *error);
/* Call this for a rejected answer. If it contains stray output, such as a debug print, replaces
 * `error` with a message that quotes that line. */
void link_report_stray_line(const struct answer_line *answer, struct error *error);
/* Copies the program's standard error into `output`, unless an earlier failure has filled it. */
void link_capture_stderr(const struct program_link *link, struct last_output *output);
/* Marks the process as unusable after an invalid answer, so that the next run starts a new one. */
void link_mark_failed(const struct program_link *link);
void link_end(struct program_link *link);

/* Tracks the numbers that identify nodes in calls to a program. {0} means that none is in use. */
struct node_numbers {
    bool *taken;
    size_t count, room;
};

/* Allocates the lowest free number. Reusing numbers lets the program drop the state of old
 * nodes. */
size_t node_number_allocate(struct node_numbers *numbers);

/* ---- building questions without printf, which would dominate the run time ---- */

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
