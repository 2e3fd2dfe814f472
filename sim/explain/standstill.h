/* Records what the nodes did since the cluster last had a working leader: their latest requests for
 * votes, and the state in which each voter received them. These are observations only. A user's
 * library gives no reason for a rejection, and may have none that Raft allows.
 *
 * A message belongs to the step that produced it. It may leave many rounds later, because raftsim
 * holds it until the sender's vote is durable.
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
    uint64_t timer_ns;  /* when its timer fires */
    uint64_t durable;   /* the ticket of its latest durable write */
    uint64_t sync_ns;   /* how long its disk has been busy with the current sync, or 0 */
};

enum vote_stage {
    ASKING_UNSENT,
    ASKING_HELD, /* the candidate produced the request, which has not left yet */
    ASKING_SENT,
    ASKING_DELIVERED,
    ASKING_REPLY_HELD,
    ASKING_ANSWERED, /* the reply was sent */
    ASKING_COMPLETE  /* the reply was delivered */
};

/* One request for a vote or pre-vote, and its reply. */
struct vote_request {
    enum vote_stage stage;
    bool lost;        /* the message of this stage never arrives */
    uint8_t loss;     /* enum loss_reason */
    bool crashed;     /* its sender crashed while that message waited */
    uint64_t message; /* the number of that message, once it has left */
    uint64_t wait;    /* the ticket of the write that it waits for, until then */
    uint64_t term, index, reply_term;
    uint64_t reply_disk_ns; /* how long the reply waited for the voter's disk */
    bool rejected;
    bool late;         /* the candidate had left this round when the reply arrived */
    bool stays_behind; /* the reply had a higher term, which the candidate did not adopt */
    bool is_stranger;  /* the candidate was not a voter in the voter's configuration */
    /* The voter had a write pending when the request arrived, and after each of its steps since. A
     * library may hold replies itself for that long. */
    bool was_writing, is_writing;
    /* How long before the request the voter last heard from the leader that it followed, by its own
     * clock. NS_MAX if it never did. */
    uint64_t leader_silent_ns;
    struct node_facts before, after; /* the voter, around the step that handled the request */
};

struct vote_round {
    bool begun, prevote, won;
    bool stored;              /* the candidate's writes were durable before its next round began */
    bool crashed;             /* the candidate crashed before its next round began */
    bool has_quorum;          /* enough grants arrived in time */
    uint64_t number;          /* unique in the run */
    uint64_t at_ns, term;     /* a pre-vote has the term that it would start */
    uint64_t last, last_term; /* the candidate's last entry */
    uint64_t repeats;         /* requests to a voter that it had already asked */
    uint64_t disk_ns;         /* the longest that a request waited for the candidate's disk */
    struct raft_members members;   /* the candidate's, when the round began */
    struct vote_request *requests; /* by voter */
};

/* A message, and the step that produced it. */
struct step_message {
    struct raft_message label;
    uint64_t at_ns;
    uint64_t round; /* the number of the round to which a request or reply belongs, or 0 */
};

struct standstill_node {
    /* These three are valid once recording has ended. */
    struct node_facts facts;
    struct raft_members members;
    bool reaches_quorum; /* it runs, and its links to and from a running quorum are up */
    /* The latest round, and the one before it. An election replaces the pre-vote that it won. */
    struct vote_round round, previous;
    uint64_t timeouts, wins; /* a pre-vote and its election count as one timeout */
    uint64_t timeout_ns[STANDSTILL_CAMPAIGNS]; /* a ring of the latest */
    uint64_t postponed; /* how often a vote that it did not grant restarted its timer */
    uint64_t elected_ns;
    uint64_t term; /* after its latest step */
    /* Its latest reason to restart the election timer: it started, campaigned, led, granted a vote
     * or heard from its leader. The second time is by its own clock, as is its timer's deadline. */
    uint64_t restart_ns, restart_own_ns, deadline_own_ns;
    bool has_reason_to_restart;               /* in its current step */
    struct step_message append, append_reply; /* its latest, if `label.from` is set */
    struct record acknowledged; /* its highest acknowledgement that reached a leader in its term */
    struct record vote, heartbeat; /* the latest that it cast and received, if `peer` is set */
    uint32_t followed;             /* the leader that it last heard from and accepted, or 0 */
    uint64_t followed_own_ns;
    uint64_t ticket;     /* of its latest write */
    uint64_t durable_ns; /* when a write last became durable */
    /* Its requests and replies that have not left, oldest first from `held_first` on. */
    struct step_message *held;
    size_t held_first, held_end, held_room;
};

struct standstill {
    const struct run *run;
    struct standstill_node *nodes; /* by id */
    uint32_t node_count;
    uint64_t since_ns, at_ns; /* when the last working leader was lost, and recording ended */
    uint64_t quiet_ns;        /* when a fault last changed anything before that */
    bool led, ended;
    uint64_t rounds, last_message; /* the highest numbers so far */
    /* The round of the request or reply that was just delivered, until the receiver's step. */
    struct vote_round *delivered;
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
