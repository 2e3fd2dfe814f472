/* The arithmetic of changing who takes part (thesis chapter 4; etcd/raft's confchange): one voter
 * at a time, or any number through a joint configuration. It knows of sets alone. */
#ifndef RAFT_MEMBERSHIP_H
#define RAFT_MEMBERSHIP_H

#include "raft/raft.h"

enum raft_change_kind { RAFT_ADD_VOTER, RAFT_ADD_LEARNER, RAFT_REMOVE, RAFT_KEEP };

struct raft_step {
    uint8_t kind; /* enum raft_change_kind */
    uint32_t node;
};

/* How several voters change: AUTO through a joint configuration if need be, which ends by itself;
 * the others through one always, and EXPLICIT stays in it until a change without steps. */
enum raft_transition { RAFT_TRANSITION_AUTO, RAFT_TRANSITION_JOINT, RAFT_TRANSITION_EXPLICIT };

enum { RAFT_STEPS_MAX = 4 };

/* What one entry changes. AUTO without steps leaves the joint configuration. */
struct raft_change {
    enum raft_transition transition;
    uint32_t count;
    struct raft_step steps[RAFT_STEPS_MAX];
};

/* An entry's id says what it changes, so that a log needs no other memory; and back. */
uint64_t raft_change_id(const struct raft_change *change);
struct raft_change raft_change_of(uint64_t id);

/* Each changes `members`, or leaves them as they are and says why it cannot be. Nodes that take
 * part now and did not a moment before are added to `fresh`. NULL: it is done. */
const char *members_simple(struct raft_members *members, const struct raft_step *steps,
                           uint32_t count, struct raft_set *fresh);
const char *members_enter(struct raft_members *members, const struct raft_step *steps,
                          uint32_t count, struct raft_set *fresh);
const char *members_leave(struct raft_members *members);
/* Whichever of them the change means. */
const char *members_change(struct raft_members *members, const struct raft_change *change,
                           struct raft_set *fresh);

static inline bool members_joint(const struct raft_members *members)
{
    return raft_set_next(&members->outgoing, 0) != RAFT_NONE;
}

static inline bool members_vote(const struct raft_members *members, uint32_t id)
{
    return raft_set_has(&members->voters, id) || raft_set_has(&members->outgoing, id);
}

static inline bool members_have(const struct raft_members *members, uint32_t id)
{
    return members_vote(members, id) || raft_set_has(&members->learners, id);
}

/* The copies that commit an entry: as many as a majority of all voters, or one on each voter with a
 * log if those are fewer. Either way, each later leader has the entry or needs a vote from a copy.
 */
static inline size_t quorum_copies(size_t voters, size_t arbiters)
{
    size_t majority = voters / 2 + 1, with_log = voters - arbiters;
    return majority < with_log ? majority : with_log;
}

/* The same for this many voters with these roles. Beside delayed voters, it can be more copies than
 * the others can make. */
static inline size_t quorum_copies_with(const struct raft_restrictions *roles, size_t voters)
{
    return quorum_copies(voters,
                         raft_set_count(&roles->arbiters) - raft_set_count(&roles->delayed));
}

#endif
