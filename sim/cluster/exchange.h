/* Formats one exchange, a call to a user's elector and its answer, for a failure report. */
#ifndef SIM_CLUSTER_EXCHANGE_H
#define SIM_CLUSTER_EXCHANGE_H

#include "raft/electors/elector.h"
#include "sim/cluster/state.h"

/* The first partition change in an elector's answer that was ignored because its partition epoch
 * was stale. */
struct void_change {
    bool exists;
    uint32_t partition, epoch; /* the epoch that the partition had */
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
    uint32_t partition; /* show only this partition's changes; ELECTOR_ALL shows the first ones */
    struct void_change void_change;
};

struct exchange_text exchange_describe(const struct cluster_state *cluster,
                                       const struct exchange_source *source);

#endif
