/* Defines the incident, the history that is reconstructed from the parsed lines ("facts") of all
 * logs: who led when, who campaigned, and why each leader was lost. infer.h builds it. */
#ifndef SIM_DIAGNOSE_INFER_INCIDENT_H
#define SIM_DIAGNOSE_INFER_INCIDENT_H

#include "sim/base/map.h"
#include "sim/diagnose/infer/end_state.h"
#include "sim/logs/search.h"
#include "sim/observe/measure/measure.h"

/* The reasons why a leader was lost, as X(id, name, row, sentence, noun). `row` is the label that
 * tables print before the leader's name. `sentence` continues "m1, the leader, "; an @ in it stands
 * for the member that made the leader step down. `noun` is used in lists of possible causes. */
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

/* Returns true if the line may be one of a new process's first lines, which come before its
 * FACT_START line. Examples are the lines that give the member's name or list the voters. */
bool is_startup_preamble(const struct logs *logs, const struct fact *fact);

/* Returns true if the line about a lost connection suggests that the peer's process has ended. */
bool suggests_peer_exited(const struct fact *fact);

/* A row of LOST_CAUSES. */
struct cause_texts {
    const char *name, *row, *sentence, *noun;
};
const struct cause_texts *leader_loss_texts(enum lost_cause cause);

/* A leader and its term. */
struct logged_leadership {
    uint64_t term, leader;
    size_t at; /* index of the first log line that shows this leadership */
    /* how many times the term numbers had restarted (after data loss) before this leadership */
    size_t era;
};

/* A member that restarted after losing its data. */
struct wipe {
    const struct fact *start;
    uint64_t term; /* the term that it had reached, or 0 if unknown */
    /* the term numbers then restarted: a leader was elected in a term that was already used */
    bool begins_era;
};

enum { VOTES_MAX = 16, QUOTED_MAX = 6 };

/* A member that asks for votes, or pre-votes, in one term. */
struct logged_campaign {
    uint64_t node, term; /* for a pre-vote, the term that the member would begin */
    size_t at;           /* index of the campaign's first log line */
    /* `seen`: the candidate itself logged the campaign. Otherwise only a voter logged it. */
    bool prevote, seen;
    enum trigger trigger;
    uint64_t votes[VOTES_MAX];
    uint32_t vote_count, log_refusals, lease_refusals, refusals;
    bool won, known;      /* `known`: the logs show how the campaign ended */
    enum failure failure; /* valid if `known` and not `won` */
};

/* A time without a leader. */
struct logged_outage {
    const struct logged_leadership *before; /* NULL if the logs begin without a leader */
    const struct logged_leadership *after;  /* NULL if the logs end without a leader */
    size_t first;                           /* index of its first campaign, or SIZE_MAX */
    uint64_t low_ns, high_ns;               /* the most likely range for when the leader was lost */
    uint64_t earliest_ns, latest_ns;        /* the widest range that the logs allow */
    uint64_t least_ns, most_ns;             /* bounds on its duration, if there is a next leader */
    /* A log line says when the leader was lost, so that time is no estimate. */
    bool is_dated;
    uint32_t possible;           /* a bit for each enum lost_cause that the logs allow */
    bool is_proven;              /* only one cause is possible, and a line proves it */
    bool unseen;                 /* none of the given logs covers that time */
    size_t evidence[QUOTED_MAX]; /* indexes into logs->facts */
    uint32_t evidence_count;
    uint64_t rival; /* the member that made the leader step down, or 0 */
    /* True if the server that wrote the logs may log a shutdown in words that raftsim does not
     * recognise. A missing shutdown line then does not prove a crash. */
    bool may_hide_shutdown;
    /* A line that names a leader after this outage began, or NULL. Set only if the logs show no
     * later election. */
    const struct fact *later_naming;
};

/* A process that ended and was started again later. */
struct down {
    uint64_t node, from_ns, to_ns;
    size_t start; /* index of the log line of its next start */
};

/* A cluster's history, as reconstructed from its logs. */
struct incident {
    const struct logs *logs;
    struct end end;
    struct logged_brokers *brokers; /* Kafka's brokers, or NULL */
    struct down *downs;             /* in the order of the starts */
    size_t down_count, down_room;
    struct wipe *wipes;
    size_t wipe_count, wipe_room;
    size_t *eras; /* indexes of the log lines at which term numbers restart */
    size_t era_count, era_room;
    struct logged_leadership *leaderships; /* sorted by era and term */
    size_t leadership_count, leadership_room;
    struct map leaders;                /* maps (term, era) to the leader */
    struct logged_campaign *campaigns; /* in the order of their log lines */
    size_t campaign_count, campaign_room;
    struct map latest; /* maps (node, term) to 1 + the index of its latest campaign */
    struct logged_outage *outages;
    size_t outage_count, outage_room;
    uint64_t heartbeat_ns, election_ns; /* as logged, or the program's defaults */
    uint32_t voters;                    /* the number of voters at the end */
    bool voters_known;                  /* if false, `voters` is an estimate */
    bool quorum_known;                  /* a line gives the quorum size, but not the voters */
    uint32_t most_voters;               /* the largest number of voters that the logs allow */
    bool begins_cold;                   /* the first election followed the start of the members */
    /* The server or its version may log a shutdown in words that raftsim does not recognise. */
    bool is_unfamiliar;
    bool declared_gone;      /* the user says that missing members never return */
    uint64_t from_ns, to_ns; /* the time range that is reported */
    /* For each cause of a lost leader, the advice to show to the user. prepare_outage_advice fills
     * it. */
    char *advice[LOST_COUNT];
    /* If the logs begin with a restart of a majority, this stands for the unknown leader before
     * that restart. */
    struct logged_leadership earlier;
};

uint32_t count_voters(const struct end *end, const struct incident *incident,
                      enum activity activity);
/* Returns true if the line reports a stall that was long enough to cause an election. */
bool is_long_stall(const struct incident *incident, const struct fact *fact);
/* Returns the node's latest campaign for that term, or NULL. Use it only during
 * incident_reconstruct_from_logs. */
struct logged_campaign *campaign_of(const struct incident *incident, uint64_t node, uint64_t term,
                                    bool prevote);

/* Returns the outage's cause if exactly one is possible, or else LOST_COUNT. */
enum lost_cause outage_sole_possible_cause(const struct logged_outage *outage);

/* Finds a host reboot that follows the member's last parsed log line, and so ended its process.
 * Only `source` and `line` are set in the result, to give the reboot's place in the logs. `line` is
 * 0 if there is no such reboot. Defined in needs.c. */
struct fact final_reboot(const struct incident *incident, uint64_t node);

#endif
