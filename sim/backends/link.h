/* Talks to a user's program over pipes: raftsim writes a one-line request, and reads a one-line
 * answer. */
#ifndef SIM_BACKENDS_LINK_H
#define SIM_BACKENDS_LINK_H

#include <string.h>

#include "sim/backends/child.h"
#include "sim/base/text.h"

/* The error of a program that closes its output instead of answering. */
#define LINK_NO_ANSWER "ended without an answer"

/* The pipes to a running instance of a user's program. {0} means that none is running. */
struct program_link {
    struct child child;
    /* Records which of raftsim's forked processes may send requests to the user's program. It is in
     * memory that those processes share. */
    struct lease *lease;
};

/* A line that the program answered with, without its line break. */
struct answer_line {
    char *bytes;
    size_t size, room;
};

/* Reserves the user's program for the calling process, and returns true on success. Fails if the
 * program is not running, has failed to answer a request, or is in use by another raftsim
 * process. */
bool link_try_reserve(const struct program_link *link);
/* Ends the link's current process, if any, and starts a new one. */
bool link_start(struct program_link *link, const char *file, struct error *error);
/* Appends a newline to `request`, sends it to the program and reads the answer. Returns false and
 * sets `error` if the program does not answer with exactly one line. */
bool link_send_and_receive(const struct program_link *link, struct text *request,
                           struct answer_line *answer, struct error *error);
/* Call this for a rejected answer. If it contains stray output, such as a debug print, replaces
 * `error` with a message that quotes that line. */
void link_report_stray_line(const struct answer_line *answer, struct error *error);
/* Copies the end of the program's standard error into `output`, unless `output` already holds text
 * from an earlier failure, or the program is not reserved for this process. */
void link_copy_stderr_tail(const struct program_link *link, struct last_output *output);
/* Marks the process as unusable after an invalid answer, so that the next run starts a new one. */
void link_mark_failed(const struct program_link *link);
/* Call this after the program's last answer. Closes its input, and lets link_copy_stderr_tail wait
 * for it to exit, because it may still print a stack trace. The next run starts a new process. */
void link_expect_exit(struct program_link *link);
void link_end(struct program_link *link);

/* ---- building JSON requests without printf, which would dominate the run time ---- */

/* Appends `words` to the JSON request in `text`. */
static inline void request_add(struct text *text, const char *words)
{
    text_bytes(text, words, strlen(words));
}

/* Appends the string `before`, such as a JSON key, and then `value` in decimal. */
static inline void request_add_number(struct text *text, const char *before, uint64_t value)
{
    char digits[20];
    size_t at = sizeof digits;
    do
        digits[--at] = (char)('0' + value % 10);
    while (value /= 10);
    request_add(text, before);
    text_bytes(text, digits + at, sizeof digits - at);
}

/* Appends the string `before`, such as a JSON key, and then "true" or "false". */
static inline void request_add_bool(struct text *text, const char *before, bool truth)
{
    request_add(text, before);
    request_add(text, truth ? "true" : "false");
}

#endif
