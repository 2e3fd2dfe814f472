/* Collects the errors of one file, sorted by position and without duplicates. */
#ifndef SIM_BASE_ERROR_LIST_H
#define SIM_BASE_ERROR_LIST_H

#include "sim/base/place.h"
#include "sim/base/text.h"

enum {
    ERRORS_SHOWN = 50,
    /* Reading a file stops at ERRORS_MAX errors or FAILURES_MAX failed checks, so that a huge
     * invalid file is refused quickly. */
    ERRORS_MAX = 100,
    FAILURES_MAX = 1000,
};

struct listed_error {
    uint64_t order;       /* sort key: line, then column; errors in flags come last */
    char *text;           /* the whole error line */
    const char *sentence; /* the part of `text` after the position */
};

/* A zeroed struct is an empty list. */
struct error_list {
    struct listed_error *items;
    size_t count, room;
    /* Counts every failed check. This can exceed `count`, because a duplicate error is not listed,
     * and a value that contains an invalid value fails too, without an error of its own. */
    size_t failures;
};

static inline bool error_list_is_full(const struct error_list *errors)
{
    return errors->count >= ERRORS_MAX || errors->failures >= FAILURES_MAX;
}

/* Inserts an error in order of position, unless it is a duplicate or the list is full. `error` must
 * come from refuse_place for this `place`. The first error added is also copied to `first`, for
 * callers that show only one error. */
void error_list_add(struct error_list *errors, const struct place *place, const struct error *error,
                    struct error *first);
/* Writes the first ERRORS_SHOWN errors, one per line. If needed, a last line says how many more
 * there are, or that the rest of the file was not checked. */
void error_list_write(const struct error_list *errors, const char *file, struct text *lines);
void error_list_close(struct error_list *errors);

#endif
