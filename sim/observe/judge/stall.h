/* What one leader waits for: the commit of its entries, and answers to its appends and heartbeats.
 * No action is looked at here, so it does not matter what holds the messages up. */
#ifndef SIM_OBSERVE_JUDGE_STALL_H
#define SIM_OBSERVE_JUDGE_STALL_H

#include "sim/cluster/stream.h"

struct stall_watch {
    uint32_t leader; /* the last that worked, also during an outage; 0: none yet */
    uint64_t term;
    uint64_t appended_ns, committed_ns; /* when it last did so */
    uint64_t commit;                    /* the last entry whose commit has counted */
    uint64_t deferred;   /* the last entry whose commit counts only once it is applied */
    uint64_t waiting_ns; /* entries have waited since then without any commit; NS_MAX: none wait */
    uint64_t behind_ns, noted_ns; /* since when it was behind with its work, as of noted_ns */
    uint64_t timeout_ns;          /* the longest election timeout of any node */
    uint64_t typical_timeout_ns;  /* the same of the median voter */
    uint64_t heartbeat_ns;        /* between two of its heartbeats */
    uint64_t usual_ns; /* a wait up to this length is normal for the network and the disks */
    uint64_t tolerated_pause_ns; /* the usual wait and the shortest election timeout */
    uint64_t commit_patience_ns, answer_patience_ns; /* a longer wait for a commit, or for answers,
                                                        is an outage; at most tolerated_pause_ns */
};

void stall_open(struct stall_watch *stall, const struct cluster_state *cluster);
/* Turns to a leader that has just committed. */
void stall_follow(struct stall_watch *stall, const struct cluster_state *cluster, uint32_t leader);
/* Is this the watched leader, still in its term? */
bool stall_watches(const struct stall_watch *stall, const struct cluster_state *cluster,
                   uint32_t id);
/* To be called before a crash, or the end of a fault, may clear the leader's backlog. */
void stall_note_backlog(struct stall_watch *stall, const struct cluster_state *cluster);
void stall_appended(struct stall_watch *stall, const struct cluster_state *cluster);
void stall_committed(struct stall_watch *stall, const struct cluster_state *cluster,
                     uint64_t index);

/* Since when too few voters for a quorum have answered; NS_MAX: enough have. */
uint64_t stall_unanswered_ns(const struct stall_watch *stall, const struct cluster_state *cluster,
                             const struct raft_members *members);

/* The leader's wait for that, for a commit or for its own backlog. */
struct stall_wait {
    uint64_t since_ns; /* NS_MAX: it does not wait */
    uint64_t limit_ns; /* when the wait, or one that begins now, becomes an outage */
};
struct stall_wait stall_wait(const struct stall_watch *stall, const struct cluster_state *cluster,
                             const struct raft_members *members);

/* How long a healthy leader may need to get an answer if it takes so many heartbeats. */
static inline uint64_t stall_rounds_ns(const struct stall_watch *stall, uint32_t heartbeats)
{
    return heartbeats * stall->heartbeat_ns + stall->usual_ns;
}

/* The greatest election timeout of any node. */
uint64_t longest_timeout_ns(const struct scenario *scenario);
/* The longest election timeout of the median voter. */
uint64_t typical_timeout_ns(const struct scenario *scenario);

#endif
