/* What the logs hold, by hash, so that any two prefixes compare in one step.
 *
 * Entry i of a log has a chain: a hash of the chain before it, its term and its id. Two logs with
 * the same chain at an index hold the same entries up to there. Old chains that the ledger gives as
 * well are dropped, and read from there. */
#ifndef SIM_OBSERVE_JUDGE_CHAIN_H
#define SIM_OBSERVE_JUDGE_CHAIN_H

#include "sim/base/map.h"
#include "sim/observe/judge/observers.h"

/* A membership change in a log, and the configuration that follows from it. */
struct log_change {
    uint64_t index;
    struct raft_members members;
};

/* A node's log: the chain at each index, 0 before the first entry. */
struct log_chain {
    uint64_t base;    /* up to here the log is the ledger */
    uint64_t *chains; /* [index - base] */
    size_t room;
    struct log_change *changes; /* by ascending index */
    size_t change_count, change_room;
    uint64_t last;
    uint64_t last_before;  /* as it was before the last change */
    uint64_t commit;       /* as the records have told it */
    uint64_t restored;     /* index of the last snapshot that replaced the log */
    uint64_t lost_from;    /* least index of a write that the last crash lost; 0: none */
    uint64_t led_term;     /* of its latest leadership */
    uint64_t conflict;     /* least index of the last change whose chain is not the one of all */
    uint64_t crashed_with; /* the greatest `last` at any of its crashes */
    /* Kept by quorum.c: */
    uint64_t configured; /* index of the entry that its members came from before this step */
    uint64_t replicated, replicated_chain; /* the last entry on a quorum of its earlier members */
};

/* An entry when it was first committed anywhere. */
struct committed {
    uint64_t chain;
    uint64_t term;    /* of the log entry */
    uint64_t by_term; /* of the node that committed it */
    uint32_t by;
};

/* A node that was the first to commit the entries from an index on, up to the next committer's. */
struct committer {
    uint64_t from, term;
    uint32_t node;
};

struct chains {
    struct log_chain *logs; /* [node] */
    uint32_t log_room;
    struct map entries; /* (index, term) -> chain: one of all logs; but see `forgotten` */
    uint64_t
        forgotten; /* committed entries up to here are only in the ledger, and in `committers` */
    struct committed *committed; /* [index - forgotten] */
    size_t committed_room;
    struct committer *committers; /* by ascending index */
    size_t committer_count, committer_room;
    uint64_t committed_last;
    uint64_t fresh_from; /* the last `committed` record made these new: from here to the last */
    /* Kept by quorum.c: (node, term) -> the term's last index on the node's disk at a crash. */
    struct map stored_at_crash;
};

/* Subscribes; before the invariants, which look at what it keeps. */
void chains_open(const struct cluster_state *cluster);
void chains_close(struct observers *observers);
static inline const struct chains *chains_of(const struct cluster_state *cluster)
{
    return cluster->observers->chains;
}

/* The chain of a node's log at an index; 0: the log does not reach it. */
uint64_t chain_at(const struct cluster_state *cluster, uint32_t node, uint64_t index);
/* 1 <= index <= committed_last. */
struct committed committed_at(const struct cluster_state *cluster, uint64_t index);
/* The configuration that follows from the changes in a node's log up to an index. The pointer is
 * valid until the log changes. */
const struct raft_members *members_at(const struct cluster_state *cluster, uint32_t node,
                                      uint64_t index);
/* The term of the entry at an index on a node's disk, or 0. A lying disk's writes count. */
uint64_t disk_term(const struct cluster_state *cluster, uint32_t node, uint64_t index);
/* Is the entry of this index and term on a node's disk, and will it still be there when all pending
 * writes are done? Writes that a disk falsely reported as durable count as durable. */
bool disk_holds(const struct cluster_state *cluster, uint32_t node, uint64_t index, uint64_t term);

#endif
