/* All errors that were found in one file, in the order of their places and without duplicates. */
#ifndef SIM_BASE_ERROR_LIST_H
#define SIM_BASE_ERROR_LIST_H

#include "sim/base/place.h"
#include "sim/base/text.h"

enum {
    ERRORS_SHOWN = 20,
    ERRORS_MAX = 1000, /* reading stops here, so that a huge wrong file is refused quickly */
};

struct listed_error {
    uint64_t order;       /* line and column; the values of flags come last */
    char *text;           /* the whole line */
    const char *sentence; /* its end, after the place */
};

/* {0} is the empty list. */
struct error_list {
    struct listed_error *items;
    size_t count, room;
};

/* Adds the error that refuse_place wrote for this place. The first that is added is also copied to
 * `first`, for callers that show only one. */
void error_list_add(struct error_list *errors, const struct place *place, const struct error *error,
                    struct error *first);
/* A line for each of the first ERRORS_SHOWN errors, then one that counts the rest. */
void error_list_write(const struct error_list *errors, const char *file, struct text *lines);
void error_list_close(struct error_list *errors);

#endif
