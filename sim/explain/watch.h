/* Declares the data that `raftsim explain` collects during a run: votes, timers, lost leaders,
 * periods without a quorum, and recent trace events. */
#ifndef SIM_EXPLAIN_WATCH_H
#define SIM_EXPLAIN_WATCH_H

#include "sim/explain/brokers.h"
#include "sim/explain/events.h"
#include "sim/explain/explain.h"
#include "sim/explain/flights.h"
#include "sim/explain/observed.h"
#include "sim/explain/slow_requests.h"
#include "sim/explain/standstill.h"
#include "sim/explain/waits.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/measure/campaign.h"
#include "sim/observe/measure/partition_episode.h"

#define NONE_NS UINT64_MAX /* the time of an event that did not happen */

/* Why a node's election timer last restarted. */
enum restart_how {
    RESTART_OTHER, /* it started, voted, entered a new term or stepped down */
    RESTART_HEARD,
    RESTART_REFUSED, /* it refused a vote to an older log, and has a newer_log_timeout */
    RESTART_CAMPAIGN
};

struct restart {
    enum restart_how how;
    uint64_t at_ns;
    uint32_t who;            /* the node that this node heard from, voted for or refused */
    struct raft_range range; /* if set, the timeout was drawn from it, not from the role's range */
};

/* One voter's vote in one campaign. A time is NONE_NS if the event did not happen. */
struct watched_vote {
    uint32_t voter, campaign; /* `campaign` is an index in watch->starts */
    uint8_t lost;             /* 1 + enum loss_reason if the request was lost, else 0 */
    bool answer_lost;
    uint8_t note;                /* enum raft_note_kind of the refusal, if `refused` */
    bool refused, granted, held; /* held: the voter was blocked when it was asked */
    bool writing, written;       /* the voter began to store the vote; the vote is durable */
    uint64_t sent_ns, arrived_ns, answered_ns, heard_ns;
    uint64_t lost_ns; /* if `lost` */
    /* `a` and `b` give the details of a refusal, depending on its reason:
     * - already voted: the node voted for;
     * - newer log: the voter's last term and index;
     * - lease or known leader: the voter's leader, and when the voter last heard from it;
     * - stale request: the voter's term. */
    uint64_t a, b;
};

/* A node's state when it began a campaign. watch->starts[i] belongs to the run's campaign i. */
struct campaign_start {
    uint32_t first, count; /* the campaign's votes: a slice of watch->ballots */
    /* the expired timeout, chosen at random from [low, high], in units of unit_ns */
    uint64_t drawn, low, high, unit_ns;
    struct restart restart;
    uint32_t heard; /* the leader that it last heard from; 0: none */
    uint64_t heard_ns;
    uint32_t leader;    /* the leader whose heartbeats it missed; 0: none */
    bool after_prevote; /* a won pre-vote started the campaign, not a timeout */
    bool fetch_timeout; /* KRaft: the fetch timeout expired */
    bool backed_off;    /* KRaft: the back-off after a lost election expired */
    /* the campaign directly followed another at the same instant, because the node was catching up
     * on missed ticks */
    bool made_up;
    /* the node's election timer fires periodically to check whether the leader has been silent,
     * instead of being reset by each heartbeat */
    bool polled;
    /* ticks by which the application fast-forwarded the node's Raft clock since the timer
     * restarted */
    uint64_t skipped;
    uint64_t started_ns; /* when the node's process started */
    uint64_t blocked_from_ns,
        /* Start and end of the node's last blocked period, or 0 if it was never blocked. The end is
         * NONE_NS while the node is still blocked. */
        blocked_to_ns;
    uint64_t log_term, log_last;
};

/* A period without a quorum, in which the same voters were running and connected. When those voters
 * change, a new period begins, so one quorum loss can consist of several periods. */
struct no_quorum {
    uint64_t from_ns; /* when the quorum was lost */
    /* start and end of this period; to_ns is NONE_NS if it has not ended */
    uint64_t since_ns, to_ns;
    struct raft_members members; /* the configuration at that time */
    /* `running`: voters that were up and not blocked. `most`: the largest group of them that a
     * single voter could reach. */
    struct raft_set running, most;
    /* the voter that could reach the group `most`; 0 if no voter was running */
    uint32_t hub;
    bool lacks_role;    /* `most` is a majority, but has too few copies or no voter that may lead */
    struct raft_set up; /* nodes that were not down, except those that are only brokers */
    struct raft_set paused, writing; /* voters blocked by a pause; voters blocked by a disk write */
};

/* A membership change in which a node became a voter or stopped being one. */
struct membership {
    uint32_t node;
    uint64_t at_ns;
    bool votes, member;
    enum departure departure; /* why it stopped being a voter */
    uint32_t leader;          /* the leader that committed the change */
};

/* The state of the old leader at the beginning of an outage. A leader counts as lost once it stops
 * working, even if it still has the leader role. */
struct lost_leader {
    uint32_t lost;
    uint64_t heard_ns; /* when a follower last heard from it, before the outage or in it */
    bool up, runs, paused, quorum;
    bool quit;              /* it stepped down because too few followers answered */
    bool silent;            /* a slow disk write or processing step has kept it from sending */
    uint64_t led_term;      /* in which it worked as leader */
    uint64_t deposing_term; /* the higher term that deposed it, or 0 */
    /* Start and end of the leader's disk write in progress. The start is NONE_NS if there is no
     * such write. The end is NONE_NS if the write never finished. */
    uint64_t write_from_ns, write_to_ns;
    bool write_lost;     /* a crash interrupted that write */
    uint64_t step;       /* the simulation step in which it was lost */
    uint32_t transferee; /* the target of its leadership transfer; 0: none */
    /* These describe the other node, if any, that caused the outage by deposing the leader or by
     * failing. by_up: it was up. by_held: it was blocked, by something other than a hung disk. */
    bool by_up, by_held;
    /* the old leader makes no progress, but still has the leader role, and its heartbeats still
     * arrive */
    bool leads;
    struct raft_set hung; /* voters whose disk writes hang */
    /* When the outage was noticed, the leader's oldest heartbeat that was still in flight to the
     * node that deposed it, or else to any node. `node` is 0 if there was none. */
    struct record heartbeat;
};

/* A trace event, and the number of the simulation step that produced it. */
struct seen {
    struct record record;
    uint64_t step;
};
enum { SEEN_MAX = 1 << 18 };

/* The entries that a node has acknowledged and the vote that it has granted. Both must survive a
 * restart. */
struct promised {
    uint64_t last; /* the last entry that it acknowledged */
    uint64_t term; /* the last term in which it voted */
    /* the node has been a non-voter at some time since storing `last`, so no warning is given if it
     * loses those entries */
    bool released;
};

/* A restart in which a node lost entries that it had acknowledged, or a vote that it had
 * granted. */
struct memory_loss {
    uint32_t node;
    uint64_t at_ns;
    struct promised before, after;
};

struct watched_node {
    struct promised promised;
    /* Set if the node lost its leadership during a disk write that has still not finished: 1 + the
     * index in `lost_leaders` of the first such outage. Otherwise 0. */
    uint32_t writing;
    /* The following fields hold the values from before the current step. */
    uint64_t timeout; /* the randomly chosen election timeout */
    /* how far the node's Raft clock is ahead of its own clock: the ticks that the application
     * fast-forwarded, minus those missed while the node was blocked */
    uint64_t ahead_ns;
    bool follows, is_candidate;
    struct restart restart;
    uint32_t heard;
    uint64_t heard_ns; /* when it last heard from its leader */
    uint64_t quit_ns;  /* when it stepped down because it had no quorum */
    uint64_t skipped;  /* ticks fast-forwarded since the timer restarted */
    uint64_t started_ns, blocked_from_ns, blocked_to_ns; /* see struct campaign_start */
    uint64_t led_term;                                   /* see struct lost_leader */
    uint32_t last;                                       /* 1 + the index of its last campaign */
};

struct watch {
    struct run *run;
    /* the caller's options for attaching more observers, or NULL; used only inside watch_begin */
    const struct run_options *more;
    struct watched_node *nodes; /* [1 .. node_count] */
    struct campaign_start *starts;
    struct watched_vote *ballots;
    /* one per outage, indexed like the run's list of outages */
    struct lost_leader *lost_leaders;
    struct seen *seen; /* a ring buffer of the last SEEN_MAX trace events */
    struct memory_loss *losses;
    struct no_quorum *no_quorums;
    struct membership *memberships;
    struct observed observed;
    uint64_t slowest_write_ns; /* of the writes that hung and then finished */
    struct raft_set voters;    /* the voters at the last membership check */
    uint64_t members_from;
    bool connected;    /* enough voters run and reach each other */
    bool needs_review; /* `connected` may have changed in the current step */
    uint32_t start_count, ballot_count, lost_leader_count, loss_count;
    uint32_t no_quorum_count, membership_count;
    size_t start_room, ballot_room, lost_leader_room, loss_room;
    size_t no_quorum_room, membership_room;
    /* Finds a campaign's index in `starts`. The first key is 2 * term, plus 1 for a pre-vote. The
     * second key is the candidate. */
    struct map by_term;
    /* Finds an index in `ballots` by either of two keys: (message id, 0), or (voter, candidate) for
     * the latest request. */
    struct map by_id;
    uint64_t seen_count, step;
    struct evidence *evidence;
    struct brokers_seen brokers;
    struct waits waits;
    struct slow_requests requests;
    struct kept_events events;
    struct flights flights;
    struct standstill standstill;
};

/* Returns the run's trace event number `position`, or NULL if it is not in the ring buffer. */
const struct seen *trace_event_at(const struct watch *watch, uint64_t position);
void observe_quorum_event(struct watch *watch, const struct cluster_state *cluster,
                          const struct record *record);
/* Updates the periods without a quorum. Call it after each step. */
void quorum_update(struct watch *watch, const struct cluster_state *cluster);
void track_durable_state(struct watch *watch, const struct cluster_state *cluster,
                         const struct record *record);

#endif
