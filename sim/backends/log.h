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

/* Initialise this with {0}, then call hosted_log_load. */
struct hosted_log {
    struct raft_entry *entries; /* indexed from 1 to `last`; [0] is a sentinel with term 0 */
    size_t room;
    uint64_t last;
    uint64_t *changes; /* indexes of the entries that change members, ascending */
    size_t change_count, change_room;
    struct payload *payloads;
    size_t payload_count, payload_room;
    struct map payload_at; /* maps (entry id, 0) to a position in `payloads` */
};

/* Replaces the log with the entries on the node's disk. */
void hosted_log_load(struct hosted_log *log, const struct raft_durable *durable);
void hosted_log_close(struct hosted_log *log);

/* Removes the entries from index `from` on. */
void hosted_log_truncate(struct hosted_log *log, uint64_t from);
/* Appends the entry. Returns false if it breaks the rules of raftsim_node.h. */
bool hosted_log_append(struct hosted_log *log, const struct raftsim_entry *entry);
/* Returns the entry at `index` as the library wrote it. Its data is valid until the log changes. */
struct raftsim_entry hosted_log_entry(const struct hosted_log *log, uint64_t index);

/* Returns the membership as of entry `index`, starting from the initial membership `first`. Sets
 * `from` to the index of the last membership change applied, or to 0 if there is none. */
struct raft_members hosted_log_members(const struct hosted_log *log,
                                       const struct raft_members *first, uint64_t index,
                                       uint64_t *from);

/* The next two functions measure and serialise the log entries up to `index`, which are attached to
 * a snapshot message. The library never sees these entries. The safety rules need them to compare
 * logs after a restore. */
size_t hosted_log_packed_size(const struct hosted_log *log, uint64_t index);
void hosted_log_pack(const struct hosted_log *log, uint64_t index, unsigned char *to);
/* Replaces the log with the packed entries. Returns the index of the first entry that changed, or
 * last + 1 if none did. */
uint64_t hosted_log_unpack(struct hosted_log *log, uint64_t index, const unsigned char *from);

#endif
