/* The state of a cluster where its logs end: whether it has a leader, what each member does, and
 * who cannot reach whom. */
#ifndef SIM_ANALYSIS_DIAGNOSE_INFER_END_STATE_H
#define SIM_ANALYSIS_DIAGNOSE_INFER_END_STATE_H

#include "sim/logs/match.h"
#include "sim/logs/search.h"

enum stance {
    STANCE_UNKNOWN, /* no log of it is at hand */
    STANCE_QUIET,   /* it does not campaign, and no line names its leader */
    STANCE_FOLLOWS,
    STANCE_LEADS,
    STANCE_SEEKS, /* it campaigns, or says that it has no leader */
    STANCE_WAITS, /* it is in no configuration, so it must not campaign */
    STANCE_DOWN,
};

/* What the lines of all logs prove of a member's process. */
enum presence {
    PRESENCE_UNKNOWN,     /* no line near the end tells of it */
    PRESENCE_RUNS,        /* its log goes on, or others hear from it */
    PRESENCE_UNREACHABLE, /* others fail to reach it; it may run, and even lead */
    PRESENCE_DOWN,        /* it was shut down or exited, or its port is closed */
    PRESENCE_COUNT
};

/* Slow writes or late heartbeats of one member. */
struct stalls {
    const struct fact *longest; /* NULL: there are none */
    uint32_t count;
};

struct standing {
    uint64_t id;
    bool is_voter; /* all count as voters until a line lists them */
    enum stance stance;
    enum presence presence;
    uint64_t missing_ns;       /* for how long it has been down or unreachable */
    const struct fact *wiped;  /* the start at which it had lost its data, or NULL */
    const struct fact *since;  /* the line that shows the stance; NULL with STANCE_UNKNOWN */
    const struct fact *doubt;  /* it stopped following the last leader and has not returned */
    uint64_t sought_ns;        /* when it last showed that it has no leader */
    const struct fact *denial; /* the last connection that it refused for a lasting reason */
    const struct fact *configuration; /* its latest list of voters, or NULL */
    uint64_t voters[VOTERS_MAX];
    uint32_t voter_count;
    const struct fact
        *naming; /* its last line that names its leader, unless it has left that one */
    struct stalls disk, late;
    const struct fact *strain; /* as the leader: its latest stall or unanswered heartbeat */
    bool has_settled; /* it stopped campaigning and ran on, so it hears a leader that no line names
                       */
};

/* `node` fails to reach `peer`, and no later line shows that the two exchanged a message. */
struct broken_link {
    uint64_t node, peer;        /* peer 0: only `host` is known */
    char host[NAME_SIZE];       /* as logged, without a port */
    const struct fact *first;   /* of this series of failures; NULL: the link works */
    const struct fact *shown;   /* the one with the most telling reason */
    const struct fact *contact; /* the last sign that it worked, or NULL */
    uint64_t last_ns;
    uint32_t count; /* of failures in this series, at most one a second for each reason */
};

enum leading {
    LEADING_UNKNOWN,
    LEADING_YES,
    LEADING_NO, /* not even among the members whose logs are missing */
};

struct end {
    uint64_t at_ns;
    enum leading leading;
    uint64_t leader, term; /* the last that was elected; 0: none */
    uint64_t elected_ns;   /* when a line first shows that leader */
    bool leader_is_lost;
    bool voters_known;               /* a line lists them or the size of a quorum */
    uint32_t voters[PRESENCE_COUNT]; /* how many voters are in each state */
    /* The voters are known, and so many have been down or unreachable for several election timeouts
     * that the rest is no quorum. Unreachable members may still have a leader among themselves, and
     * no log proves that a member is gone for good. */
    bool majority_is_lost;
    struct standing *standings; /* in the order of the logs' members */
    struct broken_link *links;  /* the broken ones, by node and peer */
    size_t link_count, link_room;
};

/* A failure that lasts is logged again within this time. */
#define REPEAT_NS (120 * NS_PER_S)

/* NULL: the id is no member's. */
struct standing *standing_of(const struct end *end, const struct logs *logs, uint64_t id);
/* The time of the member's last line, of any kind; 0: it has no log. Id 0 stands for all. */
uint64_t last_line_ns(const struct end *end, const struct logs *logs, uint64_t id);
/* How much a reason says about what to mend: from 0 to TELLS_MISTAKE. */
enum { TELLS_MISTAKE = 4 }; /* a mistake of configuration, which does not pass by itself */
int reason_tells(enum reason reason);
/* Did the peer get the request, and refuse it? */
bool reason_is_refusal(enum reason reason);

#endif
