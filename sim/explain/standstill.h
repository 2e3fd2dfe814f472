/* Records what the nodes did since the cluster last had a working leader: their latest requests for
 * votes, and the state in which each voter received them. These are observations only. A user's
 * library gives no reason for a rejection, and may have none that Raft allows.
 *
 * Recording ends when liveness is violated, because a healthy quorum is connected at that time. */
#ifndef SIM_EXPLAIN_STANDSTILL_H
#define SIM_EXPLAIN_STANDSTILL_H

#include "sim/observe/run/state.h"

enum { STANDSTILL_NODES = 15, STANDSTILL_CAMPAIGNS = 6 };

/* A node's state at one instant. */
struct node_facts {
    bool up, runs;
    bool has_timer;
    enum raft_role role;
    uint64_t term, last, last_term, commit;
    uint32_t vote, leader;
    uint64_t vote_term; /* the term in which the node was last seen to cast a vote, or 0 */
    uint32_t heard;     /* the leader that it last heard from, or 0 */
    uint64_t heard_ns;
    uint64_t timer_ns; /* when its timer fires */
};

enum vote_stage {
    ASKING_UNSENT,
    ASKING_SENT,
    ASKING_DELIVERED,
    ASKING_ANSWERED, /* the reply was sent */
    ASKING_COMPLETE  /* the reply was delivered */
};

/* One request for a vote or pre-vote, and its reply. */
struct vote_request {
    enum vote_stage stage;
    bool lost;        /* the message of this stage never arrives */
    uint8_t loss;     /* enum loss_reason */
    uint64_t message; /* the number of that message */
    uint64_t term, index, reply_term;
    bool rejected;
    bool late;        /* the candidate had left this round when the reply arrived */
    bool is_stranger; /* the candidate was not a voter in the voter's configuration */
    uint64_t delivered_ns;
    struct node_facts before, after; /* the voter, around the step that handled the request */
};

struct vote_round {
    bool begun, prevote, won;
    uint64_t at_ns, term;          /* a pre-vote has the term that it would start */
    uint64_t last, last_term;      /* the candidate's last entry */
    uint64_t repeats;              /* requests to a voter that it had already asked */
    struct vote_request *requests; /* by voter */
};

struct standstill_node {
    struct node_facts facts;     /* valid once recording has ended */
    struct raft_members members; /* the same */
    /* The latest round, and the one before it. An election replaces the pre-vote that it won. */
    struct vote_round round, previous;
    uint64_t timeouts, wins; /* a pre-vote and its election count as one timeout */
    uint64_t timeout_ns[STANDSTILL_CAMPAIGNS]; /* a ring of the latest */
    uint64_t postponed; /* how often a vote that it did not grant restarted its timer */
    uint64_t elected_ns;
    uint64_t sent_append_ns;       /* as leader, or 0 */
    struct record append_reply;    /* its latest, if `node` is set */
    struct record vote, heartbeat; /* the latest that it cast and received, if `peer` is set */
};

struct standstill {
    const struct run *run;
    struct standstill_node *nodes; /* by id */
    uint32_t node_count;
    uint64_t since_ns, at_ns; /* when the last working leader was lost, and recording ended */
    bool led, ended;
    /* The request that was delivered last, until the state and the timer that it left are known. */
    struct vote_request *handled, *timed;
    uint64_t handled_event;
    uint32_t handled_by, handled_for;
    bool handled_prevote;
};

/* Subscribes to the run, and forgets the previous one. `standstill` begins zeroed. */
void standstill_open(struct standstill *standstill, const struct run *run,
                     const struct cluster_state *cluster);
void standstill_close(struct standstill *standstill);

/* Returns true if the node is up but paused. Waiting for its disk does not count. */
static inline bool node_is_paused(const struct node_state *node)
{
    return node->running && node->holds > (node->disk.holds_node ? 1u : 0u);
}

#endif
