/* Stores the log of a node that runs a library. The simulator knows an entry only by its id, so
 * this module also keeps the payload bytes for each id, which only the library understands. */
#ifndef SIM_BACKENDS_LOG_H
#define SIM_BACKENDS_LOG_H

#include "raft/membership.h"
#include "sim/backends/raftsim_node.h"
#include "sim/base/map.h"

struct payload {
    uint32_t size;
    void *data;
};

/* raftsim's copy of the whole log of a node that runs a user's library. Initialise it with {0},
 * then call library_log_load. */
struct library_log {
    struct raft_entry *entries; /* indexed from 1 to `last`; [0] is a sentinel with term 0 */
    size_t room;
    uint64_t last;
    uint64_t *changes; /* indexes of the entries that change members, ascending */
    size_t change_count, change_room;
    struct payload *payloads;
    size_t payload_count, payload_room;
    uint64_t payload_bytes; /* of all their data */
    struct map payload_at;  /* maps (entry id, 0) to a position in `payloads` */
};

/* Replaces the log with the entries on the node's disk. */
void library_log_load(struct library_log *log, const struct raft_durable *durable);
void library_log_close(struct library_log *log);

/* Removes the entries from index `from` on. */
void library_log_truncate(struct library_log *log, uint64_t from);
/* Appends the entry. Returns false if it breaks the rules of raftsim_node.h. */
bool library_log_append(struct library_log *log, const struct raftsim_entry *entry);
/* Returns the entry at `index` as the library wrote it. Its data is valid until the log changes. */
struct raftsim_entry library_log_entry(const struct library_log *log, uint64_t index);

/* Returns the membership as of entry `index`, starting from the initial membership `first`. Sets
 * `from` to the index of the last membership change applied, or to 0 if there is none. */
struct raft_members library_log_members(const struct library_log *log,
                                        const struct raft_members *first, uint64_t index,
                                        uint64_t *from);

/* The next two functions measure and serialise the log entries up to `index`, which are attached to
 * a snapshot message. The library never sees these entries. The safety rules need them to compare
 * logs after a restore. */
size_t library_log_packed_size(const struct library_log *log, uint64_t index);
void library_log_pack(const struct library_log *log, uint64_t index, unsigned char *to);
/* Replaces the log with the serialised entries from 1 to `index`. Returns the first index at which
 * the old log differed, or `index` + 1 if it already had all those entries. */
uint64_t library_log_unpack(struct library_log *log, uint64_t index, const unsigned char *from);

#endif
