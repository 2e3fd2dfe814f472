/* Tracks how long one leader has been waiting for an answer from each node. The code is inlined
 * into stream_emit, because calling an observer for every heartbeat would slow all runs by 5 %. */
#ifndef SIM_CLUSTER_UNANSWERED_H
#define SIM_CLUSTER_UNANSWERED_H

#include "raft/raft.h"
#include "sim/record.h"

#define ALL_ANSWERED UINT64_MAX

struct unanswered {
    uint32_t leader; /* the tracked leader, or 0 */
    uint64_t term;
    uint64_t sent_ns; /* when the leader last sent a message that shows it is alive */
    /* For each node id, when the oldest unanswered message was sent, or ALL_ANSWERED. */
    uint64_t since_ns[RAFT_NODES_MAX + 1];
};

/* Updates, from one trace event, when the tracked leader last showed that it is alive, and since
 * when it has waited for the peer's answer. */
__attribute__((always_inline)) static inline void
track_unanswered_messages(struct unanswered *unanswered, const struct record *record)
{
    if (record->node != unanswered->leader)
        return;
    if (record->kind == RECORD_SENT && RAFT_MSGS_OF_LEADER >> record->message & 1) {
        unanswered->sent_ns = record->at_ns;
        if (unanswered->since_ns[record->peer] == ALL_ANSWERED)
            unanswered->since_ns[record->peer] = record->at_ns;
    } else if (record->kind == RECORD_DELIVERED && RAFT_MSGS_OF_FOLLOWER >> record->message & 1 &&
               record->term <= unanswered->term) {
        unanswered->since_ns[record->peer] = ALL_ANSWERED;
    }
}

#endif
