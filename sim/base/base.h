/* Words that every module shares: simulated time, refusals, facts, memory. */
#ifndef SIM_BASE_BASE_H
#define SIM_BASE_BASE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "raft/heap.h"
#include "raft/minmax.h"
#include "raft/must.h"

/* Of the program: stands in stores and reports. */
#define RAFTSIM_VERSION "2.1.0-dev"

#define NS_PER_US UINT64_C(1000)
#define NS_PER_MS UINT64_C(1000000)
#define NS_PER_S UINT64_C(1000000000)

/* Later than anything that happens: 146 years. Sums of two such times do not overflow. */
#define NS_MAX (UINT64_C(1) << 62)

#define countof(array) (sizeof(array) / sizeof *(array))

/* Why a person's request was refused: one sentence, made where it was found. */
struct error {
    char text[480];
    /* Where the key's path and the reason begin in `text`. Both are 0 if it names no place. */
    uint16_t path_at, reason_at;
};

/* Writes the sentence, on one line and without control characters, whatever it quotes. Returns
 * false, so that a refusal is one statement. */
bool refuse(struct error *error, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* A copy of the text; the caller frees it. */
char *copy_text(const char *text);

/* Room for `need` items of `size` bytes in a growing array (doubling); new room is not zeroed. */
void *make_room(void *array, size_t *room, size_t need, size_t size);
/* The same, and sets the first `need` items to zero: for an array that each run uses again. */
void *zeroed_room(void *array, size_t *room, size_t need, size_t size);

/* Like qsort, but equal items keep their order, so that the result does not depend on the C
 * library. `items` may be NULL if `count` is 0. */
void stable_sort(void *items, size_t count, size_t size,
                 int (*compare)(const void *, const void *));

/* For stable_sort: uint64_t, ascending. */
int compare_numbers(const void *a, const void *b);

#endif
