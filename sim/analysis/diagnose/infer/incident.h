/* What the facts of all logs add up to: who led when, who campaigned, and why each leader was lost.
 */
#ifndef SIM_ANALYSIS_DIAGNOSE_INFER_INCIDENT_H
#define SIM_ANALYSIS_DIAGNOSE_INFER_INCIDENT_H

#include "sim/analysis/diagnose/infer/end_state.h"
#include "sim/base/map.h"
#include "sim/logs/search.h"
#include "sim/observe/measure/measure.h"

/* Why a leader was lost. X(id, name, row, sentence, noun): `row` is for tables, before the leader's
 * name; `sentence` goes on after "m1, the leader, ", with @ for the member that made it step down;
 * `noun` is for lists of what is possible. */
#define LOST_CAUSES(X)                                                                             \
    X(EXIT, "exit", "crash of", "crashed or was killed", "a crashed or killed process")            \
    X(STOP, "stop", "shutdown of", "was shut down", "a shutdown")                                  \
    X(TRANSFER, "transfer", "transfer by", "transferred its leadership", "a leadership transfer")  \
    X(REMOVAL, "removal", "removal of", "was removed from the cluster", "the leader's removal")    \
    X(RESTART, "restart", "restart of all", "restarted together with most other members",          \
      "a restart of most members")                                                                 \
    X(QUORUM, "quorum", "no quorum for",                                                           \
      "stepped down because too few other members were running", "too few running members")        \
    X(ISOLATE, "isolate", "isolation of", "was cut off from the other members",                    \
      "a network partition")                                                                       \
    X(LATE, "late", "late replies to", "stepped down because too few members replied in time",     \
      "late replies")                                                                              \
    X(REJOIN, "rejoin", "return of",                                                               \
      "stepped down because @ had been campaigning on its own and rejoined with a higher term",    \
      "a member that came back with a higher term")                                                \
    X(STARTER, "starter", "start of", "stepped down because @ campaigned right after its start",   \
      "a member that campaigned right after its start")                                            \
    X(DISK, "disk", "disk of", "was blocked by its disk", "a slow disk")                           \
    X(PAUSE, "pause", "pause of", "was paused or too busy to send heartbeats",                     \
      "a paused or overloaded process")

#define X(id, name, row, sentence, noun) LOST_##id,
enum lost_cause { LOST_CAUSES(X) LOST_COUNT };
#undef X

/* Was the line written by a process that has not said yet that it starts? */
bool is_before_start(const struct logs *logs, const struct fact *fact);

/* Of a lost connection: does it look as if the peer's process ended? */
bool is_gone(const struct fact *fact);

const char *lost_name(enum lost_cause cause);
const char *lost_row(enum lost_cause cause);
const char *lost_sentence(enum lost_cause cause);
const char *lost_noun(enum lost_cause cause);

/* A leader and its term. */
struct logged_leadership {
    uint64_t term, leader;
    size_t at;  /* position of the first fact that tells of it */
    size_t era; /* how often terms had begun again before it */
};

/* A member that started again without the data that it had had. */
struct wipe {
    const struct fact *start;
    uint64_t term;   /* that it had reached; 0: no line says */
    bool begins_era; /* a leader was then elected in a term that had been used already */
};

enum { VOTES_MAX = 16, QUOTED_MAX = 6 };

/* A member that asks for votes, or pre-votes, in one term. */
struct logged_campaign {
    uint64_t node, term; /* a pre-vote: the term that it would begin */
    size_t at;           /* its fact */
    bool prevote, seen;  /* seen: by its own log; else only voters tell of it */
    enum trigger trigger;
    uint64_t votes[VOTES_MAX];
    uint32_t vote_count, log_refusals, lease_refusals, refusals;
    bool won, known;      /* known: the logs say how it ended */
    enum failure failure; /* if it is known and not won */
};

/* A time without a leader. */
struct logged_outage {
    const struct logged_leadership *before; /* NULL: the logs begin without a leader */
    const struct logged_leadership *after;  /* NULL: they end without one */
    size_t first;                           /* the first campaign in it, or SIZE_MAX */
    uint64_t low_ns, high_ns;               /* when the leader was lost, most likely */
    uint64_t earliest_ns, latest_ns;        /* and what the logs allow */
    uint64_t least_ns, most_ns;             /* without a leader, if there is a next one */
    bool is_dated;                          /* by a line about the cause, and not by timeouts */
    uint32_t possible;                      /* a bit for each enum lost_cause that the logs allow */
    bool sure;                              /* exactly one is, and a line says so */
    bool unseen;                            /* no log at hand was written then */
    size_t evidence[QUOTED_MAX];            /* positions of facts */
    uint32_t evidence_count;
    uint64_t rival; /* who made the leader step down; 0: nobody */
    /* The program may log a shutdown in words that raftsim does not read. */
    bool may_hide_shutdown;
    /* Without `after`: a later line that names a leader whose election is not logged; or NULL. */
    const struct fact *later_naming;
};

/* A process that ended and was started again later. */
struct down {
    uint64_t node, from_ns, to_ns;
    size_t start; /* position of the fact of its next start */
};

struct incident {
    const struct logs *logs;
    struct end end;
    struct logged_brokers *brokers; /* of Kafka, or NULL */
    struct down *downs;             /* in the order of the starts */
    size_t down_count, down_room;
    struct wipe *wipes;
    size_t wipe_count, wipe_room;
    size_t *eras; /* positions of the facts with which terms begin again */
    size_t era_count, era_room;
    struct logged_leadership *leaderships; /* by era and term */
    size_t leadership_count, leadership_room;
    struct map leaders;                /* by term and era: who led */
    struct logged_campaign *campaigns; /* in the order of their facts */
    size_t campaign_count, campaign_room;
    struct map latest; /* by node and term: 1 + position of its latest campaign */
    struct logged_outage *outages;
    size_t outage_count, outage_room;
    uint64_t heartbeat_ns, election_ns; /* as logged, or the program's defaults */
    uint32_t voters;                    /* as many as there are at the end */
    bool voters_known;                  /* else: everybody who was heard of, and at least 3 */
    bool quorum_known;                  /* a line gives its size, though not the voters */
    uint32_t most_voters;               /* that the logs allow */
    bool begins_cold;                   /* the first election followed the start of the members */
    bool is_unfamiliar;                 /* the program or version may have unknown lines */
    bool said_gone;                     /* the user says that missing members never return */
    uint64_t from_ns, to_ns;            /* what is told */
    struct text advice[LOST_COUNT];     /* by cause; see diagnose_advise */
    /* Of an unknown leader, before logs that begin with a restart of all members. */
    struct logged_leadership earlier;
};

uint32_t count_voters(const struct end *end, const struct incident *incident, enum stance stance);
/* Does the line say that something blocked the member long enough for an election? */
bool held_up(const struct incident *incident, const struct fact *fact);
/* The node's latest campaign for that term, or NULL. Only while the incident is being opened. */
struct logged_campaign *campaign_of(const struct incident *incident, uint64_t node, uint64_t term,
                                    bool prevote);

/* The cause if there is only one, else LOST_COUNT. */
enum lost_cause outage_cause(const struct logged_outage *outage);

/* Returns the source and line of a reboot that follows the member's last fact. The line is 0 if
 * there is none (needs.c). */
struct fact final_reboot(const struct incident *incident, uint64_t node);

#endif
