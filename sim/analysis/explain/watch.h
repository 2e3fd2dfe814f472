/* What explain keeps of a run while it goes on. */
#ifndef SIM_ANALYSIS_EXPLAIN_WATCH_H
#define SIM_ANALYSIS_EXPLAIN_WATCH_H

#include "sim/analysis/explain/brokers.h"
#include "sim/analysis/explain/explain.h"
#include "sim/analysis/explain/flights.h"
#include "sim/analysis/explain/waits.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/measure/campaign.h"
#include "sim/observe/measure/partition_episode.h"

#define NONE_NS UINT64_MAX /* a time at which nothing happened */

/* Why a node's election timer last restarted. */
enum restart_how {
    RESTART_STARTED,
    RESTART_HEARD,
    RESTART_VOTED,
    RESTART_TERM,
    RESTART_STEPPED_DOWN,
    RESTART_CAMPAIGN
};

struct restart {
    enum restart_how how;
    uint64_t at_ns;
    uint32_t who; /* heard from, voted for */
};

/* One voter's vote in one campaign. Times: NONE_NS, it did not happen. */
struct watched_vote {
    uint32_t voter;
    uint8_t lost; /* 1 + enum loss_reason, of the request; 0: it was not */
    bool answer_lost;
    uint8_t note;                /* enum raft_note_kind of the refusal, if `refused` */
    bool refused, granted, held; /* held: the voter stood still when it was asked */
    bool writing, written;       /* the voter asked its disk to store the vote; the disk has it */
    uint64_t sent_ns, arrived_ns, answered_ns, heard_ns;
    /* refusals. voted: for whom; log: the voter's last term and index; lease, leader: whom it
     * follows, and since when it has not heard from it; stale: its term; priority: its own */
    uint64_t a, b;
};

/* What stopped a candidate during its campaign. */
enum stop { STOP_NONE, STOP_DOWN, STOP_PAUSE, STOP_DISK, STOP_SLOW };

/* The state in which a node began a campaign; at the position of the campaign in the measures. */
struct campaign_start {
    uint32_t first, count;              /* its ballots */
    uint64_t drawn, low, high, unit_ns; /* the timeout that ran out, of [low, high], in units */
    struct restart restart;
    uint32_t heard; /* the leader that it last heard from; 0: none */
    uint64_t heard_ns;
    uint32_t leader;     /* whose heartbeats it missed; 0: none */
    bool after_prevote;  /* it began because a pre-vote was won, not by a timeout */
    bool fetch_timeout;  /* KRaft: what ran out was the fetch timeout, */
    bool backed_off;     /* or the back-off after a lost election */
    bool made_up;        /* it followed another in one step, for ticks that the node had missed */
    bool polled;         /* its timer only looks whether the leader has been silent */
    uint64_t skipped;    /* ticks that its host skipped since the restart */
    uint64_t started_ns; /* its process */
    uint64_t blocked_from_ns,
        blocked_to_ns; /* when it was last blocked; 0: never; NONE_NS: still */
    enum stop stop;
    uint64_t log_term, log_last;
    uint64_t committed_ns; /* when it first committed in the term that it won; 0: never */
};

/* A time without a quorum, in which the same voters ran and reached each other. */
struct no_quorum {
    uint64_t from_ns;                /* when the quorum was lost */
    uint64_t since_ns, to_ns;        /* of this state; to: NONE_NS: to the end of the run */
    struct raft_members members;     /* then */
    struct raft_set running, most;   /* voters that ran; the most of them that one voter reached */
    uint32_t hub;                    /* that voter; 0: none ran */
    struct raft_set near;            /* nodes that were up and had links to it, voters or not */
    struct raft_set up;              /* nodes that were not down */
    struct raft_set paused, writing; /* blocked by a pause; else by a disk write */
};

/* A node that got its vote, or lost it. */
struct membership {
    uint32_t node;
    uint64_t at_ns;
    bool votes, member;
    enum departure departure; /* why it lost it */
    uint32_t leader;          /* that committed the change */
};

/* The leader that was lost, as an episode began. */
struct lost_leader {
    uint32_t lost;
    uint64_t heard_ns; /* when a follower last heard from it, before the episode or in it */
    bool up, runs, paused, quorum;
    bool quit;                 /* it stepped down for want of answers */
    bool silent;               /* a write or a step has kept it from sending */
    uint64_t led_ns, led_term; /* when it first worked in its term, and that term */
    uint64_t deposing_term;    /* the higher term that it lost its leadership to; 0: none did */
    uint64_t write_from_ns, write_to_ns; /* the disk write in progress; NONE_NS: none, or no end */
    bool write_lost;                     /* a crash ended it */
    uint64_t step;                       /* in which it was lost */
    uint32_t transferee;                 /* the target of its leadership transfer; 0: none */
    bool by_up, by_held;                 /* episode->by: it was not down; it was held */
    bool leads;                          /* it still leads, and its heartbeats still arrive */
    struct raft_set hung;                /* voters whose disk writes hang */
    enum raft_role role;
    uint64_t term;
    uint32_t rival; /* by cause_rival */
    uint64_t rival_term;
};

struct seen {
    struct record record;
    uint64_t step;
};
enum { SEEN_MAX = 1 << 18 };

struct decision {
    uint64_t at_ns;
    uint32_t partition;
    uint16_t elector, chosen;
    uint8_t detail;
    bool note; /* of an elector, that came to nothing; else a reason */
};

/* What a node has acknowledged and granted. */
struct promised {
    uint64_t last; /* entries up to here */
    uint64_t term; /* in which it last voted */
    bool released; /* the node has been outside the voters since it stored its last entry */
};

/* A node restarted with less than it had acknowledged or granted. */
struct memory_loss {
    uint32_t node;
    uint64_t at_ns;
    struct promised before, after;
};

struct watched_node {
    struct promised promised;
    uint32_t writing; /* 1 + the first lost leader whose write is still in progress */
    /* As before the step under way: */
    uint64_t timeout;  /* drawn */
    uint64_t ahead_ns; /* of its Raft, by skipped ticks */
    bool follows;
    struct restart restart;
    uint32_t heard;
    uint64_t heard_ns;   /* when it last heard from its leader */
    uint64_t quit_ns;    /* when it stepped down for want of a quorum */
    uint64_t stopped_ns; /* crashed or stands still since */
    uint64_t skipped;    /* ticks since the restart */
    uint64_t started_ns, blocked_from_ns, blocked_to_ns; /* as in a campaign_start */
    uint64_t led_ns, led_term;                           /* as in a lost_leader */
    uint32_t last;                                       /* 1 + its last campaign */
};

struct watch {
    struct run *run;
    const struct run_options *more; /* others that observe it; only while it begins */
    struct watched_node *nodes;     /* [1 .. node_count] */
    struct campaign_start *starts;
    struct watched_vote *ballots;
    struct lost_leader *lost_leaders; /* as episodes */
    struct decision *decisions;
    struct seen *seen; /* a ring of SEEN_MAX */
    struct memory_loss *losses;
    struct no_quorum *no_quorums;
    struct membership *memberships;
    uint64_t slow_write_count, slowest_write_ns; /* of writes that hung, and ended */
    struct raft_set voters;                      /* as last seen */
    uint64_t members_from;
    bool connected; /* enough voters run and reach each other */
    bool stirred;   /* that may have changed in the step under way */
    uint32_t start_count, ballot_count, lost_leader_count, decision_count, loss_count;
    uint32_t no_quorum_count, membership_count;
    size_t node_room, start_room, ballot_room, lost_leader_room, decision_room, loss_room;
    size_t no_quorum_room, membership_room;
    struct map by_term; /* (term, pre-vote or not), node -> position of its start */
    struct map by_id;   /* message id, 0 -> position of its ballot; voter, candidate -> of its last
                           request */
    uint64_t seen_count, step;
    struct evidence *evidence;
    struct brokers_seen brokers;
    struct waits waits;
    struct record *blocks; /* a consumer began or ended a wait for its coordinator */
    size_t block_count, block_room;
    struct flights flights;
};

static inline bool node_is_paused(const struct node_state *node)
{
    return node->running && node->holds > (node->disk.holds_node ? 1u : 0u);
}

/* The ring's record at a position counted over the whole run; NULL: gone, or not there yet. */
const struct seen *watch_seen(const struct watch *watch, uint64_t position);
void quorum_watch(struct watch *watch, const struct cluster_state *cluster,
                  const struct record *record);
/* After each step. */
void quorum_review(struct watch *watch, const struct cluster_state *cluster);
void memory_watch(struct watch *watch, const struct cluster_state *cluster,
                  const struct record *record);

#endif
