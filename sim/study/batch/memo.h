/* Keeps results that one command would otherwise compute again. Nothing outlives the command. */
#ifndef SIM_STUDY_BATCH_MEMO_H
#define SIM_STUDY_BATCH_MEMO_H

#include "sim/base/bytes.h"
#include "sim/base/map.h"

/* A hash of what was computed, and a number such as a seed. */
struct memo_key {
    uint64_t hash, number;
};

/* {0} is empty. Functions accept a NULL memo, which keeps nothing. */
struct memo {
    struct map offsets;
    struct bytes results; /* each after its size */
};

/* Returns the result, or {0}. Its bytes may be unaligned, and are valid until the next memo_add. */
struct bytes memo_find(const struct memo *memo, struct memo_key key);
/* Does nothing if the memo has the key already, or is full. */
void memo_add(struct memo *memo, struct memo_key key, const void *result, size_t size);
void memo_close(struct memo *memo);

#endif
