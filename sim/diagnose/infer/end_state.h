/* Describes a cluster at the end of its logs: whether it has a leader, what each member is doing,
 * and which members cannot reach each other. end.h computes this state. */
#ifndef SIM_DIAGNOSE_INFER_END_STATE_H
#define SIM_DIAGNOSE_INFER_END_STATE_H

#include "sim/logs/match.h"
#include "sim/logs/search.h"

/* What a member is doing, according to the logs. */
enum activity {
    ACTIVITY_UNKNOWN, /* its log is missing */
    ACTIVITY_QUIET,   /* it does not campaign, and no line names its leader */
    ACTIVITY_FOLLOWING,
    ACTIVITY_LEADING,
    ACTIVITY_LEADERLESS, /* it campaigns, or says that it has no leader */
    ACTIVITY_NOT_VOTER,  /* it is in no configuration, so it must not campaign */
    ACTIVITY_DOWN,
};

/* Whether a member's process is running, as far as all logs together prove it. */
enum presence {
    PRESENCE_UNKNOWN,     /* no line near the end mentions it */
    PRESENCE_RUNS,        /* its log goes on, or others hear from it */
    PRESENCE_UNREACHABLE, /* others fail to reach it; it may run, and even lead */
    PRESENCE_DOWN,        /* it was shut down or exited, or its port is closed */
    PRESENCE_COUNT
};

/* Slow writes or late heartbeats of one member. */
struct stalls {
    const struct fact *longest; /* the longest stall, or NULL if there was none */
    uint32_t count;
};

/* The state of one member at the end of the logs. */
struct member_state {
    uint64_t id;
    /* True if the member is a voter. If the voters are unknown, every member counts as one. */
    bool is_voter;
    enum activity activity;
    enum presence presence;
    uint64_t missing_ns;      /* for how long it has been down or unreachable */
    const struct fact *wiped; /* its restart with lost data, or NULL */
    const struct fact *since; /* the line that shows its activity, or NULL if that is unknown */
    /* the first line that shows the member no longer following the last leader, or NULL */
    const struct fact *doubt;
    uint64_t last_leaderless_ns; /* when it last showed that it has no leader */
    /* the last line in which the member refused a connection because of a configuration error */
    const struct fact *denial;
    const struct fact *configuration; /* its latest list of voters, or NULL */
    uint64_t voters[VOTERS_MAX];
    uint32_t voter_count;
    const struct fact *naming; /* its last line that names its current leader, or NULL */
    struct stalls disk, late;
    const struct fact *last_warning; /* as the leader: its latest stall or unanswered heartbeat */
    /* True if the member stopped campaigning and kept running. It is then assumed to have a leader,
     * although no line names that leader. */
    bool has_settled;
};

/* `node` fails to reach `peer`, and no later line shows that the two exchanged a message. */
struct broken_link {
    uint64_t node, peer;        /* `peer` is 0 if only `host` is known */
    char host[NAME_SIZE];       /* as logged, without a port */
    const struct fact *first;   /* the first failure of this series; NULL if the link works */
    const struct fact *shown;   /* the failure with the most informative reason */
    const struct fact *contact; /* the last line that shows the link working, or NULL */
    uint64_t last_ns;
    uint32_t count; /* failures in this series, at most one per second for each reason */
};

enum leading {
    LEADING_UNKNOWN,
    LEADING_YES,
    LEADING_NO, /* no member leads, not even one whose log is missing */
};

struct end {
    uint64_t at_ns;
    enum leading leading;
    uint64_t leader, term; /* the last elected leader and its term, or 0 */
    uint64_t elected_ns;   /* when a line first shows that leader */
    bool leader_is_lost;
    bool voters_known;               /* a line lists the voters or gives the quorum size */
    uint32_t voters[PRESENCE_COUNT]; /* how many voters are in each state */
    /* True if the voters are known, and so many have been down or unreachable for several election
     * timeouts that no quorum remains. This is no proof of a permanent loss: unreachable members
     * may have a leader among themselves, or may return. */
    bool majority_is_lost;
    struct member_state *member_states; /* in the order of the logs' members */
    struct broken_link *links;          /* the broken links, sorted by node and peer */
    size_t link_count, link_room;
};

/* A persistent failure is logged again within this time, so older failures count as resolved. */
#define REPEAT_NS (120 * NS_PER_S)

/* Returns the end state of the member with this id, or NULL if there is no such member. */
struct member_state *member_state_of(const struct end *end, const struct logs *logs, uint64_t id);
bool is_link_broken(const struct end *end, uint64_t node, uint64_t peer);
/* Returns last_logged_ns, capped at end->at_ns. */
uint64_t last_line_ns(const struct end *end, const struct logs *logs, uint64_t id);
/* Returns the time of the writer's last line in a group of unrecognised lines, corrected for clock
 * skew. */
uint64_t last_unread_ns(const struct logs *logs, const struct line_writer *writer);
/* The highest result of reason_specificity: a configuration error, which does not go away by
 * itself. */
enum { SPECIFICITY_CONFIG_ERROR = 4 };
/* Rates how precisely a failure reason shows what to fix, from 0 to SPECIFICITY_CONFIG_ERROR. */
int reason_specificity(enum reason reason);
/* Returns true if the peer received the request and answered with an error. */
bool reason_is_error_reply_from_peer(enum reason reason);
/* Returns true if this failure reason shows that the failing member still exists. Such a member
 * rejects requests, or logs why it exits. */
bool shows_member_exists(enum reason reason);

#endif
