/* Union, difference and intersection of node sets. Each changes its first argument in place. */
#ifndef SIM_CLUSTER_SETS_H
#define SIM_CLUSTER_SETS_H

#include "raft/raft.h"

enum { SET_WORDS = sizeof(struct raft_set) / sizeof(uint64_t) };

static inline void set_add_all(struct raft_set *set, const struct raft_set *more)
{
    for (int i = 0; i < SET_WORDS; i++)
        set->bits[i] |= more->bits[i];
}

static inline void set_remove_all(struct raft_set *set, const struct raft_set *less)
{
    for (int i = 0; i < SET_WORDS; i++)
        set->bits[i] &= ~less->bits[i];
}

static inline void set_intersect(struct raft_set *set, const struct raft_set *kept)
{
    for (int i = 0; i < SET_WORDS; i++)
        set->bits[i] &= kept->bits[i];
}

static inline bool set_empty(const struct raft_set *set)
{
    return raft_set_next(set, 0) == RAFT_NONE;
}

#endif
