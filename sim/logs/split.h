/* Splits a file into entries and removes their envelopes.
 *
 * Decoding every line of a large file would take too long. After the first block, only these lines
 * are decoded: those that pass the sieve, the last line of each origin in a block, and the errors
 * and warnings that skim.h picks. */
#ifndef SIM_LOGS_SPLIT_H
#define SIM_LOGS_SPLIT_H

#include "sim/logs/entry.h"
#include "sim/logs/sieve.h"
#include "sim/logs/stream.h"
#include "sim/logs/unread.h"

enum { SPLIT_BLOCK = 1 << 20 }; /* bytes read at once; a longer line is cut there */

struct splitting {
    const struct sieve *sieve;
    struct date today; /* supplies the year for timestamps without one */
    /* Returns true if the entry was recognised; the last line of its origin is then decoded too. */
    bool (*take)(void *context, struct log_entry *entry);
    void *context;
    /* Lines that yield no entry are counted here. */
    struct unread_table *unread;
    uint64_t *fates;
};

/* Returns false, with the reason in `why`, if the file is empty, is not UTF-8 text or cannot be
 * read to its end. */
bool split_stream(struct log_stream *stream, const struct splitting *splitting, struct error *why);

#endif
