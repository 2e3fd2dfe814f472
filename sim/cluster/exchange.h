/* Formats one exchange, a call to a user's elector and its answer, for a failure report. */
#ifndef SIM_CLUSTER_EXCHANGE_H
#define SIM_CLUSTER_EXCHANGE_H

#include "raft/electors/elector.h"
#include "sim/cluster/state.h"

/* Describes a partition change that an elector requested with a stale partition epoch, and that was
 * therefore ignored. Only the first such change of a command or answer is kept. */
struct void_change {
    bool exists;
    uint32_t partition, epoch; /* `epoch` is the partition's actual epoch at that time */
};

/* A call to the elector and its answer as text, escaped and truncated to fit. */
struct exchange_text {
    uint64_t at_ns;
    uint32_t node; /* 0 if there is no exchange */
    char call[200], answer[320];
    struct void_change void_change;
};

/* The raw call and answer to format. The caller keeps ownership of all pointers. */
struct exchange_source {
    uint64_t at_ns;
    uint32_t node;
    const char *call, *answer;
    size_t answer_size;
    /* If it is not NULL, only this command of the answer is shown. */
    const struct metadata_command *command;
    /* Only changes that `command` makes to this partition are shown, and at most two of them.
     * ELECTOR_ALL shows the command's first two changes to any partition. */
    uint32_t partition;
    struct void_change void_change;
};

struct exchange_text exchange_describe(const struct cluster_state *cluster,
                                       const struct exchange_source *source);

#endif
